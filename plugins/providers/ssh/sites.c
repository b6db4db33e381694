/* sites.c - the names by which deployments share a host's ports 80 and 443, see sites.h */
#include "sites.h"

#include <stdio.h>
#include <string.h>

#include "claim.h"
#include "firewall.h"

bool sites_are_shared(json_object *spec)
{
    return json_get_bool(json_get(spec, "load_balancer"), "shared", false);
}

static json_object *shared_list(json_object *spec, const char *member)
{
    return sites_are_shared(spec) ? json_get_array(json_get(spec, "load_balancer"), member) : NULL;
}

static bool has_port(json_object *spec, const char *member, json_object *listener)
{
    json_object *ports = json_says(listener, "protocol", "tcp") ? shared_list(spec, "ports") : NULL;
    for (size_t i = 0; i < json_count(ports); i++)
        if (json_get_bool(json_at(ports, i), "sites", false) &&
            json_get_int(json_at(ports, i), member, 0) == json_get_int(listener, "port", -1))
            return true;
    return false;
}

bool sites_is_outer(json_object *spec, json_object *listener)
{
    return has_port(spec, "port", listener);
}

bool sites_is_inner(json_object *spec, json_object *listener)
{
    return has_port(spec, "node_port", listener);
}

/* Each once. New reference; NULL: no memory. */
static json_object *list_names(json_object *spec)
{
    json_object *sites = shared_list(spec, "sites");
    AUTO_JSON json_object *all = json_object_new_array();
    for (size_t i = 0; i < json_count(sites); i++) {
        json_object *names = json_get_array(json_at(sites, i), "names");
        for (size_t k = 0; k < json_count(names); k++) {
            const char *name = json_string_at(names, k);
            if (name && !json_has_string(all, name) && json_add_string(all, name))
                return NULL;
        }
    }
    return json_ref(all);
}

/* ---- The claim. Its words get into a configuration on which the neighbours depend. ---- */

static bool is_name(const char *name)
{
    const char *rest = text_begins_with(name, "*.") ? name + 2 : name;
    return *rest && !rest[strspn(rest, "abcdefghijklmnopqrstuvwxyz0123456789.-_")];
}

static bool add_source(struct memories_call *call, struct buffer *text, int port, const char *range)
{
    const char *cidr = rules_cidr(call, range);
    if (cidr)
        buffer_printf(text, "from %d %s\n", port, cidr);
    return cidr;
}

static bool add_port(struct memories_call *call, struct buffer *text, json_object *entry, json_object *nodes,
                     json_object *places)
{
    int port = (int)json_get_int(entry, "port", 0);
    json_object *sources = json_get_array(entry, "source_ranges");
    bool is_valid = true, admits_nodes = json_has_string(sources, "network");
    for (size_t i = 0; i < json_count(sources); i++)
        if (!text_equals(json_string_at(sources, i), "network"))
            is_valid &= add_source(call, text, port, json_string_at(sources, i));
    for (size_t i = 0; admits_nodes && i < json_count(nodes); i++) {
        json_object *place = json_get(places, json_get_string(json_at(nodes, i), "name"));
        is_valid &= add_source(call, text, port, json_get_string(place, "address"));
    }
    buffer_printf(text, "port %d %d\n", port, (int)json_get_int(entry, "node_port", 0));
    return is_valid;
}

int32_t sites_write_claim(struct memories_call *call, json_object *spec, json_object *choices, const char **result)
{
    *result = NULL;
    if (!sites_are_shared(spec))
        return MEMORIES_OK;
    AUTO_JSON json_object *names = list_names(spec);
    json_object *ports = shared_list(spec, "ports");
    struct buffer text = plugin_buffer(call);
    bool is_valid = json_count(names);
    buffer_add(&text, "format 1\n");
    for (size_t i = 0; i < json_count(names); i++) {
        is_valid &= is_name(json_string_at(names, i));
        buffer_printf(&text, "name %s\n", json_string_at(names, i));
    }
    for (size_t i = 0; i < json_count(ports); i++)
        if (json_get_bool(json_at(ports, i), "sites", false))
            is_valid &= add_port(call, &text, json_at(ports, i), json_get(spec, "nodes"), json_get(choices, "nodes"));
    if (!names || !buffer_text(&text))
        return plugin_no_memory(call);
    if (!is_valid)
        return plugin_fail(call, MEMORIES_INVALID, "config.network",
                           "write names like shop.example.org, and sources like 192.0.2.0/24",
                           "a site has an invalid name or source address range");
    *result = text.data;
    return MEMORIES_OK;
}

/* ---- The neighbours' claims ---- */

struct held_name {
    char layout[16], name[256];
};

static bool next_held(const struct preflight *preflight, const char **cursor, struct held_name *held)
{
    for (const char *fact; (fact = facts_next(preflight->call, cursor, "site"));)
        if (sscanf(fact, "%15s %255s", held->layout, held->name) == 2 &&
            !text_equals(held->layout, preflight->layout) &&
            !text_equals(held->layout, preflight_predecessor(preflight->request)))
            return true;
    return false;
}

static const char *holder_of(const struct preflight *preflight, const struct host *host, const struct held_name *held)
{
    const struct linux_report *guest = host_guest(host, held->layout);
    struct claim claim;
    return plugin_copy(preflight->call, guest && claim_parse(guest->claim, &claim) ? claim.deployment : held->layout);
}

/* A wildcard stands for one label. */
static bool overlap(const char *one, const char *other)
{
    return *one == '*' || *other == '*' ? text_equals(strchr(one, '.'), strchr(other, '.')) : text_equals(one, other);
}

int32_t sites_judge(const struct preflight *preflight, struct host *host)
{
    static const char remedy[] =
        "choose another domain name or host, or remove the name from the deployment that already "
        "uses it";
    AUTO_JSON json_object *names = list_names(json_get(preflight->request, "spec"));
    struct held_name held;
    for (const char *cursor = host->login->result->output; next_held(preflight, &cursor, &held);)
        for (size_t i = 0; i < json_count(names); i++) {
            const char *name = json_string_at(names, i);
            if (!overlap(name, held.name))
                continue;
            const char *holder = holder_of(preflight, host, &held);
            if (!holder)
                return plugin_no_memory(preflight->call);
            if (text_equals(name, held.name))
                preflight_add(preflight, host, FINDING_CLASH, remedy, "the domain name %s belongs to the deployment %s",
                              name, holder);
            else
                preflight_add(preflight, host, FINDING_CLASH, remedy,
                              "the domain name %s overlaps %s of the deployment %s", name, held.name, holder);
        }
    return names ? MEMORIES_OK : plugin_no_memory(preflight->call);
}

const char *sites_neighbour(const struct preflight *preflight, const struct host *host)
{
    const char *cursor = host->login->result->output;
    struct held_name held;
    return next_held(preflight, &cursor, &held) ? holder_of(preflight, host, &held) : NULL;
}
