/* hosts.c - the machines of config.hosts, see hosts.h */
#include "hosts.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>

#define FORMS "write HOST, USER@HOST, ssh://USER@HOST:PORT, or an alias of ~/.ssh/config"

static const char *destination_of(json_object *entry)
{
    return json_object_is_type(entry, json_type_string) ? json_object_get_string(entry) : json_get_string(entry, "ssh");
}

/* ssh puts parts of it into the shell line of a ProxyCommand. One colon is a port, which only a URI can have. */
static bool is_destination(const char *ssh)
{
    static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-+@:[]%";
    const char *uri = text_after(ssh, "ssh://"), *rest = uri ? uri : ssh;
    const char *at = strrchr(rest, '@'), *name = at ? at + 1 : rest, *colon = strchr(name, ':');
    if (rest[strspn(rest, allowed)] || *rest == '-' || *rest == '@' || *name == '-' || !*name)
        return false;
    return uri || (*name != '[' && (!colon || strchr(colon + 1, ':')));
}

/* An address of IPv4 or IPv6 as ip(8) and DNS write it; NULL if the text is NULL or no address. */
static const char *normal_address(struct memories_call *call, const char *text)
{
    int family = text && strchr(text, ':') ? AF_INET6 : AF_INET;
    struct in6_addr parsed;
    char normal[INET6_ADDRSTRLEN];
    if (!text || inet_pton(family, text, &parsed) != 1)
        return NULL;
    return plugin_copy(call, inet_ntop(family, &parsed, normal, sizeof normal));
}

/* The lowest address of a name, so that the order of the answers does not matter; or NULL. One that holds only on a
 * link, such as fe80::7%eth0, is none. */
static const char *look_up(struct memories_call *call, const char *name, int family)
{
    const struct addrinfo wanted = { .ai_family = family, .ai_socktype = SOCK_STREAM };
    struct addrinfo *found;
    if (!name || getaddrinfo(name, NULL, &wanted, &found))
        return NULL;
    const struct addrinfo *lowest = found;
    for (const struct addrinfo *each = found; each; each = each->ai_next)
        if (memcmp(each->ai_addr, lowest->ai_addr, each->ai_addrlen) < 0)
            lowest = each;
    char text[INET6_ADDRSTRLEN];
    int failed = getnameinfo(lowest->ai_addr, lowest->ai_addrlen, text, sizeof text, NULL, 0, NI_NUMERICHOST);
    freeaddrinfo(found);
    return failed ? NULL : normal_address(call, text);
}

/* A name stands for its IPv4 address, unless it has none or `address` is of IPv6. A jump host, or a port that is
 * forwarded from loopback, carries nothing but ssh. */
static void find_addresses(struct memories_call *call, struct provider *provider, struct host *host)
{
    if (host->address && host->access_address)
        return;
    const char *name = login_setting(call, provider, host->ssh, "hostname");
    const char *connected = look_up(call, name, host->address && strchr(host->address, ':') ? AF_INET6 : AF_INET);
    if (!connected && !host->address)
        connected = look_up(call, name, AF_INET6);
    bool is_loopback = text_begins_with(connected, "127.") || text_equals(connected, "::1");
    bool is_direct = connected && !is_loopback && login_is_direct(call, provider, host->ssh);
    if (!host->address)
        host->address = connected;
    if ((host->has_default_access = !host->access_address))
        host->access_address = is_direct ? connected : host->address;
}

bool hosts_is_indirect(struct memories_call *call, struct provider *provider, const char *ssh, const char *access)
{
    const char *target = login_setting(call, provider, ssh, "hostname");
    bool may_differ = access && json_find(provider->hosts, "ssh", ssh);
    if (may_differ)
        target = look_up(call, target, strchr(access, ':') ? AF_INET6 : AF_INET);
    return !login_is_direct(call, provider, ssh) || (may_differ && !text_equals(access, target)) ||
           text_equals(target, "localhost") || text_equals(target, "::1") || text_begins_with(target, "127.");
}

/* ---- The indexes ---- */

struct host_key {
    const char *text;
    struct host *host;
};

static int compare_keys(const void *left, const void *right)
{
    const struct host_key *one = left, *other = right;
    int order = strcmp(one->text, other->text);
    return order ? order : (one->host > other->host) - (one->host < other->host);
}

/* Of hosts with the same key the first one stays, and becomes the twin of the others. */
static void sort_index(struct host_index *index)
{
    qsort(index->keys, index->count, sizeof *index->keys, compare_keys);
    size_t kept = 0;
    for (const struct host_key *key = index->keys; key < index->keys + index->count; key++)
        if (!kept || !text_equals(key->text, index->keys[kept - 1].text))
            index->keys[kept++] = *key;
        else if (!key->host->twin)
            key->host->twin = index->keys[kept - 1].host;
    index->count = kept;
}

static int compare_with_key(const void *text, const void *key)
{
    return strcmp(text, ((const struct host_key *)key)->text);
}

static struct host *find_in(const struct host_index *index, const char *text)
{
    const struct host_key *key =
        text && index->count ? bsearch(text, index->keys, index->count, sizeof *key, compare_with_key) : NULL;
    return key ? key->host : NULL;
}

/* ---- The list ---- */

static int32_t read_entries(struct memories_call *call, struct provider *provider, json_object *entries,
                            struct hosts *hosts)
{
    size_t count = json_count(entries);
    *hosts = (struct hosts){ .list = plugin_allocate(call, (count + 1) * sizeof *hosts->list),
                             .by_ssh.keys = plugin_allocate(call, (count + 1) * sizeof(struct host_key)) };
    if (!hosts->list || !hosts->by_ssh.keys)
        return plugin_no_memory(call);
    if (!count && !provider->are_rented)
        return plugin_fail(call, MEMORIES_INVALID, "config.hosts",
                           "list the hosts in the configuration, for example with --set 'hosts=[USER@HOST]'",
                           "no hosts are configured for the provider ssh");
    for (size_t i = 0; i < count; i++) {
        json_object *entry = json_at(entries, i);
        struct host *host = &hosts->list[hosts->count++];
        *host = (struct host){ .ssh = destination_of(entry),
                               .where = plugin_format(call, "config.hosts[%zu]", i),
                               .address = normal_address(call, json_get_string(entry, "address")),
                               .access_address = normal_address(call, json_get_string(entry, "access_address")) };
        if (provider->are_rented)
            host->where = NULL;
        if (!host->ssh || !is_destination(host->ssh))
            return plugin_fail(call, MEMORIES_INVALID, host->where, FORMS,
                               "this is not a valid SSH destination for a host");
        hosts->by_ssh.keys[hosts->by_ssh.count++] = (struct host_key){ host->ssh, host };
    }
    sort_index(&hosts->by_ssh);
    return MEMORIES_OK;
}

static int32_t add_addresses(struct memories_call *call, struct provider *provider, struct hosts *hosts)
{
    struct host_index *index = &hosts->by_address;
    struct login *logins = plugin_allocate(call, (hosts->count + 1) * sizeof *logins);
    if (!logins || !(index->keys = plugin_allocate(call, (hosts->count + 1) * sizeof *index->keys)))
        return plugin_no_memory(call);
    for (size_t i = 0; i < hosts->count; i++)
        logins[i].ssh = hosts->list[i].ssh;
    int32_t code = login_configure(call, provider, logins, hosts->count);
    for (struct host *host = hosts->list; !code && host < hosts->list + hosts->count; host++) {
        find_addresses(call, provider, host);
        if (host->address)
            index->keys[index->count++] = (struct host_key){ host->address, host };
    }
    sort_index(index);
    return code;
}

int32_t hosts_list(struct memories_call *call, struct provider *provider, json_object *entries, struct hosts *hosts)
{
    int32_t code = read_entries(call, provider, entries, hosts);
    return code ? code : add_addresses(call, provider, hosts);
}

int32_t hosts_visit(struct memories_call *call, struct provider *provider, struct hosts *hosts, const char *script)
{
    const char *listing;
    int32_t code = linux_script(call, &(struct linux_node){ 0 }, LINUX_LIST, &listing);
    if (code)
        return code;
    const char *both = plugin_format(call, "%s\n%s", script, listing);
    struct login *logins = plugin_allocate(call, (hosts->count + 1) * sizeof *logins);
    if (!both || !logins)
        return plugin_no_memory(call);
    for (size_t i = 0; i < hosts->count; i++)
        logins[i] = (struct login){ .ssh = hosts->list[i].ssh, .script = both };
    code = login_run(call, provider, logins, hosts->count);
    for (size_t i = 0; !code && i < hosts->count; i++) {
        struct host *host = &hosts->list[i];
        host->login = &logins[i];
        code = linux_parse_list(call, logins[i].result->output, &host->guests, &host->guest_count);
    }
    return code;
}

struct host *hosts_find(const struct hosts *hosts, json_object *place)
{
    const char *ssh = json_get_string(place, "ssh"), *address = json_get_string(place, "private_address");
    if (!address)
        address = json_get_string(place, "address");
    struct host *found = find_in(&hosts->by_ssh, ssh);
    return found ? found : find_in(&hosts->by_address, address);
}

int32_t hosts_destination(struct memories_call *call, struct provider *provider, struct hosts *hosts,
                          json_object *place, const char **ssh)
{
    *ssh = json_get_string(place, "ssh");
    if (!*ssh || provider->are_rented)
        return MEMORIES_OK;
    int32_t code = hosts->list ? MEMORIES_OK : read_entries(call, provider, provider->hosts, hosts);
    if (!code && !hosts->by_address.keys && !find_in(&hosts->by_ssh, *ssh))
        code = add_addresses(call, provider, hosts);
    const struct host *renamed = code ? NULL : hosts_find(hosts, place);
    if (renamed)
        *ssh = renamed->ssh;
    return code;
}

const struct linux_report *host_guest(const struct host *host, const char *layout)
{
    for (size_t i = 0; i < host->guest_count; i++)
        if (text_equals(host->guests[i].layout, layout))
            return &host->guests[i];
    return NULL;
}

const struct linux_report *host_reserver(const struct host *host, const char *entry)
{
    for (size_t i = 0; entry && i < host->guest_count; i++)
        if (strstr(host->guests[i].reserved, entry))
            return &host->guests[i];
    return NULL;
}
