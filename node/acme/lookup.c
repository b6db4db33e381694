/* lookup.c - questions for a resolver, or for a zone's own server; see lookup.h */
#include "node/acme/lookup.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/service/program/sockets.h"
#include "common/service/program/text_file.h"

#define TRIES 2
#define ANSWER_TIMEOUT_MS 2000

static void add_server(struct resolver *resolver, const char *address)
{
    struct endpoint *server = &resolver->servers[resolver->count++];
    snprintf(server->host, sizeof server->host, "%s", address);
    server->port = NS_DEFAULTPORT;
}

struct resolver lookup_system_resolver(const atomic_int *cancel)
{
    struct resolver resolver = { .cancel = cancel };
    struct problem ignored;
    AUTO_FREE char *text = NULL;
    char *rest = text_file_read("/etc/resolv.conf", &text, &ignored) ? NULL : text, address[INET6_ADDRSTRLEN];
    while (rest && resolver.count < LOOKUP_SERVERS_MAX)
        if (sscanf(strsep(&rest, "\n"), "nameserver %45s", address) == 1 && socket_is_address(address))
            add_server(&resolver, address);
    if (!resolver.count)
        add_server(&resolver, "127.0.0.1");
    return resolver;
}

static bool ask_server(const struct endpoint *server, const atomic_int *cancel, const char *name, ns_type type,
                       struct dns_answer *answer)
{
    uint8_t query[DNS_QUERY_BYTES_MAX], message[DNS_ANSWER_BYTES_MAX];
    uint16_t id = (uint16_t)arc4random();
    size_t query_bytes = dns_write_query(name, type, id, query);
    AUTO_FD int fd = query_bytes ? socket_connect_datagrams(server->host, server->port) : -1;
    for (int i = 0; i < TRIES && fd >= 0 && send(fd, query, query_bytes, 0) > 0; i++) {
        int64_t deadline_ms = clock_monotonic_ms() + ANSWER_TIMEOUT_MS;
        while (await_ready(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, deadline_ms, cancel)) {
            ssize_t length = recv(fd, message, sizeof message, 0);
            if (length < 0)
                return false;
            if (dns_read_answer(name, type, message, (size_t)length, answer) && answer->id == id)
                return answer->code == ns_r_noerror || answer->code == ns_r_nxdomain;
        }
    }
    return false;
}

static bool ask(const struct resolver *resolver, const char *name, ns_type type, struct dns_answer *answer)
{
    for (size_t i = 0; i < resolver->count; i++)
        if (ask_server(&resolver->servers[i], resolver->cancel, name, type, answer))
            return true;
    return false;
}

static int compare_texts(const void *one, const void *other)
{
    return strverscmp(one, other);
}

/* Sorts the addresses, since servers shuffle them. */
static void add_addresses(const struct dns_answer *answer, struct addresses *found)
{
    for (size_t i = 0; i < answer->count && found->count < LOOKUP_ADDRESSES_MAX; i++)
        inet_ntop(AF_INET, &answer->addresses[i], found->items[found->count++], sizeof *found->items);
    for (size_t i = 0; i < answer->ipv6_count && found->count < LOOKUP_ADDRESSES_MAX; i++)
        inet_ntop(AF_INET6, &answer->ipv6_addresses[i], found->items[found->count++], sizeof *found->items);
    qsort(found->items, found->count, sizeof *found->items, compare_texts);
    if (*answer->canonical_name)
        memcpy(found->canonical_name, answer->canonical_name, sizeof found->canonical_name);
}

bool lookup(const struct resolver *resolver, const char *name, ns_type type, struct addresses *found)
{
    struct dns_answer answer;
    if (!ask(resolver, name, type, &answer))
        return false;
    add_addresses(&answer, found);
    return true;
}

/* The first one to which this machine has a route: it may lack IPv4 or IPv6. */
static bool pick_address(const struct resolver *resolver, const char *name, struct endpoint *server)
{
    for (int i = 0; i < 2; i++) {
        struct addresses found = { 0 };
        lookup(resolver, name, i ? ns_t_aaaa : ns_t_a, &found);
        AUTO_FD int fd = found.count ? socket_connect_datagrams(found.items[0], server->port) : -1;
        if (fd >= 0)
            return snprintf(server->host, sizeof server->host, "%s", found.items[0]) > 0;
    }
    return false;
}

/* The zone is the longest end of the name that has a record NS. Top-level domains are left alone. */
static bool find_source(const struct resolver *resolver, const char *name, struct endpoint *server)
{
    struct dns_answer zone;
    for (const char *dot; (dot = strchr(name, '.')) && ask(resolver, name, ns_t_ns, &zone); name = dot + 1)
        if (*zone.name_server && !*zone.canonical_name)
            return pick_address(resolver, zone.name_server, server);
    return false;
}

bool lookup_at_source(const struct resolver *resolver, const char *name, struct addresses *found)
{
    static const ns_type types[] = { ns_t_a, ns_t_aaaa };
    struct endpoint source = { .port = NS_DEFAULTPORT };
    struct dns_answer answer;
    if (!find_source(resolver, name, &source))
        return false;
    for (size_t i = 0; i < ARRAY_COUNT(types); i++) {
        if (!ask_server(&source, resolver->cancel, name, types[i], &answer) || !answer.is_authoritative)
            return false;
        add_addresses(&answer, found);
        bool leaves_zone = *answer.canonical_name && !answer.count && !answer.ipv6_count;
        if (leaves_zone && !lookup(resolver, answer.canonical_name, types[i], found))
            return false;
    }
    return true;
}
