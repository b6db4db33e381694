/* placement.c - which node is on which host, see preflight.h */
#include "preflight.h"

#include <string.h>

#include "claim.h"
#include "sites.h"

#define RECEIVER_SERVICE "memories-receiver"

struct placement {
    struct memories_call *call;
    json_object *request;
    const char *layout;
    const struct hosts *hosts;
};

static const char *name_of(json_object *node)
{
    return json_get_string(node, "name");
}

static json_object *earlier_place(const struct placement *placement, json_object *node)
{
    return json_get(json_get(json_get(placement->request, "choices"), "nodes"), name_of(node));
}

static bool is_among(const struct placement *placement, const char *list, json_object *node)
{
    return json_has_string(json_get_array(placement->request, list), name_of(node));
}

/* Whether it is seen to have no node of this deployment. */
static bool is_clean(const struct placement *placement, const struct host *host)
{
    return host->guests && !host_guest(host, placement->layout);
}

static bool was_abandoned(const struct placement *placement, const struct host *host)
{
    return host->address &&
           json_has_string(json_get(json_get(placement->request, "choices"), "abandoned"), host->address);
}

static const char *removal_line(const struct placement *placement)
{
    return plugin_format(placement->call, "memories heal %s --forget --allow-data-loss",
                         json_get_string(placement->request, "deployment"));
}

/* ---- Choosing ---- */

static struct host *fit_host(const struct placement *placement)
{
    for (size_t i = 0; i < placement->hosts->count; i++) {
        struct host *host = &placement->hosts->list[i];
        if (!host->node && !host->is_left && !host->is_unfit && is_clean(placement, host) &&
            ports_are_free(json_get(placement->request, "spec"), placement->layout, host))
            return host;
    }
    return NULL;
}

static struct host *next_host(const struct placement *placement)
{
    for (size_t i = 0; i < placement->hosts->count; i++) {
        struct host *host = &placement->hosts->list[i];
        if (!host->node && !host->is_left && !host_guest(host, placement->layout) &&
            (host->guests || !was_abandoned(placement, host)))
            return host;
    }
    return NULL;
}

static int32_t refuse_full(const struct placement *placement, json_object *node)
{
    struct memories_call *call = placement->call;
    const char *hint = "add a machine to `hosts`";
    if (json_says(placement->request, "reason", "heal") || json_says(placement->request, "reason", "scale"))
        hint = "add a machine to `hosts` with memories update, and run this command again";
    for (size_t i = 0; i < placement->hosts->count; i++) {
        const struct host *host = &placement->hosts->list[i];
        if (!host->node && was_abandoned(placement, host) && host_guest(host, placement->layout))
            hint = plugin_format(call, "add a machine to `hosts`, or delete the previous node on %s with its data: %s",
                                 host->ssh, removal_line(placement));
    }
    return plugin_fail(call, MEMORIES_INVALID, "config.hosts", hint,
                       "no host is free for %s: each node needs its own host", name_of(node));
}

/* A node that was not found may be on a host that has not answered, and must not be created a second time. */
static int32_t refuse_blind_recovery(const struct placement *placement, json_object *node)
{
    for (size_t i = 0; json_says(placement->request, "reason", "recover") && i < placement->hosts->count; i++) {
        const struct host *host = &placement->hosts->list[i];
        if (!host->guests)
            return plugin_fail(placement->call, MEMORIES_FAILED, host->where,
                               "try again when the host responds; if the host is permanently lost, list another host "
                               "instead",
                               "node %s was not found, and may be on the host %s, which can't be checked",
                               name_of(node), host->ssh);
    }
    return MEMORIES_OK;
}

/* An id is unique only in its state directory. */
static int32_t refuse_same_id(const struct placement *placement)
{
    for (size_t i = 0; !json_get(placement->request, "choices") && i < placement->hosts->count; i++) {
        const struct host *host = &placement->hosts->list[i];
        if (host_guest(host, placement->layout))
            return plugin_fail(
                placement->call, MEMORIES_CONFLICT, host->where, "run the command again",
                "%s already has another deployment with the same id, because both deployments were created "
                "in the same second",
                host->ssh);
    }
    return MEMORIES_OK;
}

/* A first deployment goes by the list alone. A replaced node prefers another host, since its own may be the cause. */
static int32_t place_node(const struct placement *placement, json_object *node)
{
    int32_t code = refuse_blind_recovery(placement, node);
    if (code)
        return code;
    struct host *former = hosts_find(placement->hosts, earlier_place(placement, node));
    struct host *host = json_get(placement->request, "choices") ? fit_host(placement) : NULL;
    if (!host && former && !former->node && former->guests && !is_among(placement, "given_up", node))
        host = former;
    if (!host && !(host = next_host(placement)))
        return refuse_full(placement, node);
    host->node = node;
    host->is_new = host != former;
    return MEMORIES_OK;
}

/* A replaced node stays with a clean host: that was reinstalled, or chosen by an attempt that has not ended. */
static bool stays(const struct placement *placement, json_object *node)
{
    struct host *host = hosts_find(placement->hosts, earlier_place(placement, node));
    if (!host || host->node)
        return false;
    host->is_new = is_clean(placement, host);
    host->is_left = !host->is_new && is_among(placement, "replaced", node);
    host->node = host->is_left ? NULL : node;
    return !host->is_left;
}

static bool is_inherited(const struct placement *placement, const struct host *host)
{
    const char *layout = preflight_predecessor(placement->request);
    return layout && host_guest(host, layout);
}

static bool has_receiver(json_object *node)
{
    return json_find(json_get_array(json_get(node, "bootstrap"), "services"), "name", RECEIVER_SERVICE);
}

/* Clients know the predecessor's host, so it gets an early node, which no `scale` removes. It is installed only while
 * they wait, so it is not the one node that builds. */
static void place_heir(const struct placement *placement, json_object *nodes, bool *is_placed)
{
    bool first_builds = json_count(nodes) > 1 && has_receiver(json_at(nodes, 0)) && !has_receiver(json_at(nodes, 1));
    size_t heir = first_builds ? 1 : 0;
    for (size_t i = 0; i < placement->hosts->count && !is_placed[heir]; i++) {
        struct host *host = &placement->hosts->list[i];
        if (!is_inherited(placement, host))
            continue;
        host->node = json_at(nodes, heir);
        host->is_new = is_placed[heir] = true;
    }
}

/* Nodes know each other by one address each. */
static int32_t refuse_mixed(const struct placement *placement)
{
    const struct host *first = NULL, *end = placement->hosts->list + placement->hosts->count;
    for (const struct host *host = placement->hosts->list; host < end; host++) {
        if (!host->node || !host->address)
            continue;
        if (first && !strchr(first->address, ':') != !strchr(host->address, ':'))
            return plugin_fail(placement->call, MEMORIES_INVALID, host->where,
                               "give all hosts an IPv4 `address`, or give all hosts an IPv6 address",
                               "nodes can't mix IPv4 and IPv6: %s has the address %s, and %s has %s", first->ssh,
                               first->address, host->ssh, host->address);
        first = first ? first : host;
    }
    return MEMORIES_OK;
}

int32_t placement_choose(struct memories_call *call, json_object *request, const char *layout, struct hosts *hosts)
{
    const struct placement placement = { call, request, layout, hosts };
    json_object *nodes = json_get_array(json_get(request, "spec"), "nodes");
    bool *is_placed = plugin_allocate(call, (json_count(nodes) + 1) * sizeof *is_placed);
    if (!is_placed)
        return plugin_no_memory(call);
    for (size_t i = 0; i < json_count(nodes); i++)
        is_placed[i] = stays(&placement, json_at(nodes, i));
    place_heir(&placement, nodes, is_placed);
    int32_t code = refuse_same_id(&placement);
    for (size_t i = 0; !code && i < json_count(nodes); i++)
        if (!is_placed[i])
            code = place_node(&placement, json_at(nodes, i));
    return code ? code : refuse_mixed(&placement);
}

/* ---- Recording ---- */

/* `host` is what replaces a node when it changes, so it stays when the login or the address does. Only an update
 * follows a name to another address. */
static int32_t record_node(const struct placement *placement, const struct host *host, json_object *nodes)
{
    struct memories_call *call = placement->call;
    json_object *earlier = earlier_place(placement, host->node);
    if (hosts_find(placement->hosts, earlier) != host)
        earlier = NULL;
    const char *former = json_get_string(earlier, "address"), *identity = json_get_string(earlier, "host");
    bool keeps = former && !host->is_new && (!host->address || !json_says(placement->request, "reason", "update"));
    const char *address = keeps ? former : host->address;
    const char *access = keeps ? json_get_string(earlier, "access_address") : host->access_address;
    if (!address)
        return plugin_fail(call, MEMORIES_INVALID, host->where, "set the address: {ssh: …, address: 192.0.2.7}",
                           "the address of %s is unknown", host->ssh);
    bool has_peers = json_count(json_get(json_get(placement->request, "spec"), "nodes")) > 1;
    if (former && !host->is_new && has_peers && !text_equals(former, address))
        return plugin_fail(
            call, MEMORIES_INVALID, host->where,
            plugin_format(call,
                          "keep the current address with `address: %s`, or first replace the node: memories heal ID "
                          "--node %s",
                          former, name_of(host->node)),
            "the address of %s can't change to %s while the other nodes use the current address", host->ssh, address);
    const char *architecture = host->architecture ? host->architecture : json_get_string(earlier, "architecture");
    json_object *place = json_set_new_object(nodes, name_of(host->node));
    json_object *addresses = json_set_new_array(place, "addresses");
    int failed =
        json_set_string(place, "host", identity ? identity : plugin_format(call, "%s (%s)", host->ssh, address)) ||
        json_set_string(place, "ssh", host->ssh) || json_set_string(place, "address", address) ||
        json_add_string(addresses, address) || (architecture && json_set_string(place, "architecture", architecture));
    if (access && !text_equals(access, address))
        failed |= json_set_string(place, "access_address", access) | json_add_string(addresses, access);
    const char *other_family = strchr(access ? access : address, ':') ? "public 4" : "public 6";
    const char *second =
        host->guests ? host_fact(call, host, other_family) : json_get_string(earlier, "second_address");
    if (second)
        failed |= json_set_string(place, "second_address", second);
    return failed ? plugin_no_memory(call) : MEMORIES_OK;
}

/* Whether it has a node that is known to be elsewhere, as when it was off the list for a time. */
static bool has_stray(const struct placement *placement, const struct host *host)
{
    const struct linux_report *guest = host_guest(host, placement->layout);
    struct claim claim;
    const char *name = guest && claim_parse(guest->claim, &claim) ? text_after(claim.key, "node/") : NULL;
    json_object *place = name ? json_get(json_get(json_get(placement->request, "choices"), "nodes"), name) : NULL;
    const struct host *home = place ? hosts_find(placement->hosts, place) : NULL;
    const struct linux_report *present = home ? host_guest(home, placement->layout) : NULL;
    return present && present->claimed_s > guest->claimed_s;
}

static int record_abandoned(const struct placement *placement, const struct host *host, json_object *result)
{
    bool is_former = host->is_left || was_abandoned(placement, host) || has_stray(placement, host);
    if (!host->address || is_clean(placement, host) || !is_former)
        return 0;
    int failed = json_add_string(json_ensure_array(json_get(result, "choices"), "abandoned"), host->address);
    if (host->is_left || !host->guests)
        return failed;
    const char *text =
        plugin_format(placement->call,
                      "the host %s still has an old node that was replaced; to delete that node and its data, run: "
                      "%s",
                      host->ssh, removal_line(placement));
    return failed || preflight_note(result, host->where, text, true);
}

int32_t placement_record(struct memories_call *call, json_object *request, const char *layout,
                         const struct hosts *hosts, json_object *result)
{
    const struct placement placement = { call, request, layout, hosts };
    json_object *nodes = json_set_new_object(json_get(result, "choices"), "nodes");
    int32_t code = MEMORIES_OK;
    for (const struct host *host = hosts->list; !code && host < hosts->list + hosts->count; host++) {
        if (host->node && is_inherited(&placement, host) &&
            json_add_string(json_ensure_array(json_get(result, "choices"), "inherited"), name_of(host->node)))
            return plugin_no_memory(call);
        if (host->node)
            code = record_node(&placement, host, nodes);
        else if (record_abandoned(&placement, host, result))
            code = plugin_no_memory(call);
    }
    return code;
}
