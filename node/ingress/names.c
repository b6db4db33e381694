/* names.c - asks DNS for the targets' names again and again, see servers.h */
#include "node/ingress/servers.h"

#include <ifaddrs.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/service/program/sockets.h"
#include "node/acme/lookup.h"

#define DOCKER_DNS "127.0.0.11"
#define ASK_EVERY_MS 150
#define ASK_UNKNOWN_EVERY_MS 500 /* such questions may leave the machine */
#define SILENCE_MAX_MS 500
#define ANSWERS_AT_ONCE_MAX 1024

struct name *names_find(const struct names *names, const char *host)
{
    return ARRAY_FIND(names->items, names->count, host, host);
}

static bool is_name(const struct endpoint *endpoint)
{
    return endpoint->family == AF_UNSPEC && !endpoint_is_loopback(endpoint);
}

static void add_name(struct names *names, struct names *former, const char *host, bool is_outside)
{
    struct name *name = &names->items[names->count++], *known = names_find(former, host);
    if (known) {
        *name = *known;
        known->addresses = NULL;
        return;
    }
    name->is_outside = is_outside;
    snprintf(name->host, sizeof name->host, "%s", host);
    if (getrandom(&name->asked_id, sizeof name->asked_id, GRND_NONBLOCK) > 0)
        name->answered_id = name->asked_id;
}

int names_set(struct names *names, const struct settings *settings, struct problem *problem)
{
    struct names former = *names;
    size_t capacity = 1;
    for (size_t i = 0; i < settings->route_count; i++)
        capacity += settings->routes[i].target_count;
    struct name *items = calloc(capacity, sizeof *items);
    if (!items)
        return problem_no_memory(problem);
    *names = (struct names){ .fd = -1, .items = items };
    names->server = settings->resolver.port ? settings->resolver : lookup_system_resolver(NULL).servers[0];
    array_each(settings->routes, settings->route_count, route)
        for (const struct target *target = route->targets; target < route->targets + route->target_count; target++)
            if (is_name(&target->endpoint) && !names_find(names, target->endpoint.host))
                add_name(names, &former, target->endpoint.host, route->leads_to_database);
    names_clear(&former);
    return 0;
}

void names_clear(struct names *names)
{
    for (size_t i = 0; i < names->count; i++)
        free(names->items[i].addresses);
    free(names->items);
    cleanup_fd(&names->fd);
    *names = (struct names){ .fd = -1 };
}

static in_addr_t address_in(const struct sockaddr *address)
{
    return ((const struct sockaddr_in *)(const void *)address)->sin_addr.s_addr;
}

static bool is_on_link(const struct ifaddrs *interfaces, struct in_addr address)
{
    for (const struct ifaddrs *own = interfaces; own; own = own->ifa_next)
        if (own->ifa_addr && own->ifa_netmask && own->ifa_addr->sa_family == AF_INET &&
            !((address_in(own->ifa_addr) ^ address.s_addr) & address_in(own->ifa_netmask)))
            return true;
    return false;
}

/* Docker's own answers are about the networks that this container is in. Any other address comes from a server outside.
 */
static void drop_off_link(struct dns_answer *answer)
{
    struct ifaddrs *interfaces;
    size_t kept = 0;
    if (getifaddrs(&interfaces))
        return;
    for (size_t i = 0; i < answer->count; i++)
        if (is_on_link(interfaces, answer->addresses[i]))
            answer->addresses[kept++] = answer->addresses[i];
    answer->count = kept;
    freeifaddrs(interfaces);
}

static int compare_addresses(const void *left, const void *right)
{
    return memcmp(left, right, sizeof(struct in_addr));
}

/* Returns whether the name's addresses have changed. */
static bool take_addresses(struct name *name, struct dns_answer *answer)
{
    size_t bytes = answer->count * sizeof *answer->addresses;
    qsort(answer->addresses, answer->count, sizeof *answer->addresses, compare_addresses);
    if (answer->count == name->count && (!bytes || !memcmp(answer->addresses, name->addresses, bytes)))
        return false;
    free(name->addresses);
    name->addresses = bytes ? malloc(bytes) : NULL;
    name->count = name->addresses ? answer->count : 0;
    if (name->addresses)
        memcpy(name->addresses, answer->addresses, bytes);
    return true;
}

/* An answer that was passed on may come after a later one, and must not undo that. */
static bool is_latest_answer(const struct name *name, uint16_t id)
{
    return (uint16_t)(name->asked_id - id) < (uint16_t)(name->asked_id - name->answered_id);
}

static bool take_answers(struct names *names)
{
    uint8_t message[DNS_ANSWER_BYTES_MAX];
    struct dns_answer answer;
    bool has_changed = false;
    for (int i = 0; names->fd >= 0 && i < ANSWERS_AT_ONCE_MAX; i++) {
        ssize_t length = recv(names->fd, message, sizeof message, 0);
        if (length < 0)
            break;
        for (struct name *name = names->items; name < names->items + names->count; name++) {
            if (!dns_read_answer(name->host, ns_t_a, message, (size_t)length, &answer) ||
                !is_latest_answer(name, answer.id))
                continue;
            name->answered_id = answer.id;
            name->silent_since_ms = 0;
            if (!strcmp(names->server.host, DOCKER_DNS) && !name->is_outside)
                drop_off_link(&answer);
            has_changed |= take_addresses(name, &answer);
        }
    }
    return has_changed;
}

/* A question that can't be sent is one without an answer. */
static void ask(struct names *names, struct name *name, int64_t now_ms)
{
    uint8_t query[DNS_QUERY_BYTES_MAX];
    size_t length = dns_write_query(name->host, ns_t_a, ++name->asked_id, query);
    name->asked_ms = now_ms;
    if (!name->silent_since_ms)
        name->silent_since_ms = now_ms;
    if (names->fd < 0)
        names->fd = socket_connect_datagrams(names->server.host, names->server.port);
    if (length && names->fd >= 0)
        send(names->fd, query, length, 0);
}

bool names_refresh(struct names *names)
{
    int64_t now_ms = clock_monotonic_ms();
    bool has_changed = take_answers(names);
    array_each(names->items, names->count, name) {
        if (name->count && name->silent_since_ms && now_ms - name->silent_since_ms >= SILENCE_MAX_MS) {
            name->count = 0;
            has_changed = true;
        }
        if (now_ms - name->asked_ms >= (name->count ? ASK_EVERY_MS : ASK_UNKNOWN_EVERY_MS))
            ask(names, name, clock_monotonic_ms());
    }
    return has_changed;
}
