/* plan.c - turns a consensus configuration into a spec: checks that a schema can't express, and the nodes */
#include <inttypes.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/server.h"
#include "plugins/common/worker.h"
#include "plugins/topologies/consensus/consensus.h"

#define NODES_MAX 7
#define NODES_DEFAULT 3
#define NAME_BYTES_MAX 63

struct wish {
    struct spec *spec;
    json_object *consensus;  /* config.consensus */
    json_object *node_specs; /* NULL: none given */
    int min_nodes;
    int max_nodes;
    int client_port;
    int peer_port;
    int heartbeat_interval_ms;
    int election_timeout_ms;
    int count;
    const char *names[NODES_MAX];
    bool is_guarded;
    bool has_server;
    struct storage_settings storage;
    struct server_plan server;
    struct balancer_setup balancer;
};

static int majority(int count)
{
    return count / 2 + 1;
}

static json_object *node_spec(const struct wish *wish, int index)
{
    return json_at(wish->node_specs, (size_t)index);
}

static int32_t check_algorithm(const struct wish *wish)
{
    const char *algorithm = json_get_string(wish->consensus, "algorithm");
    if (!algorithm || !strcmp(algorithm, "raft"))
        return MEMORIES_OK;
    return plugin_fail(wish->spec->call, MEMORIES_INVALID, "config.consensus.algorithm",
                       "set `algorithm` to raft, or remove that key", "expected raft, found \"%s\"", algorithm);
}

static bool is_dns_label(const char *name)
{
    size_t length = strlen(name);
    return length > 0 && length <= NAME_BYTES_MAX && strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-") == length &&
           name[0] != '-' && name[length - 1] != '-';
}

static int32_t check_name(const struct wish *wish, int index)
{
    struct memories_call *call = wish->spec->call;
    const char *name = wish->names[index];
    const char *where = plugin_format(call, "config.node_specs[%d].id", index);
    if (!name || !is_dns_label(name))
        return plugin_fail(call, MEMORIES_INVALID, where, "choose a name such as node1",
                           "expected a DNS label (1 to 63 of a-z, 0-9 and -, no - at either end), found \"%s\"",
                           name ? name : "");
    for (int i = 0; i < index; i++)
        if (!strcmp(wish->names[i], name))
            return plugin_fail(call, MEMORIES_INVALID, where, "give each node a unique name",
                               "\"%s\" is already the id of config.node_specs[%d]", name, i);
    return MEMORIES_OK;
}

static int32_t check_names(const struct wish *wish)
{
    int32_t code = MEMORIES_OK;
    for (int i = 0; !code && wish->node_specs && i < wish->count; i++)
        code = check_name(wish, i);
    return code;
}

static int32_t check_count(const struct wish *wish)
{
    struct memories_call *call = wish->spec->call;
    if (wish->min_nodes > wish->max_nodes)
        return plugin_fail(call, MEMORIES_INVALID, "config.consensus.min_nodes", "lower min_nodes or raise max_nodes",
                           "min_nodes is %d, which is more than max_nodes, %d", wish->min_nodes, wish->max_nodes);
    if (wish->count < wish->min_nodes)
        return plugin_fail(
            call, MEMORIES_INVALID, "config.node_specs", "add nodes, or lower config.consensus.min_nodes",
            "expected at least %d nodes (config.consensus.min_nodes), found %d", wish->min_nodes, wish->count);
    if (wish->count > wish->max_nodes)
        return plugin_fail(
            call, MEMORIES_INVALID, wish->node_specs ? "config.node_specs" : "config.consensus.max_nodes",
            "remove nodes, or raise config.consensus.max_nodes",
            "expected at most %d nodes (config.consensus.max_nodes), found %d", wish->max_nodes, wish->count);
    return MEMORIES_OK;
}

static int32_t check_quorum(const struct wish *wish)
{
    int needed = majority(wish->count);
    int quorum = (int)json_get_int(wish->consensus, "quorum_size", needed);
    if (quorum == needed)
        return MEMORIES_OK;
    const char *why = quorum < needed
                          ? "with a smaller quorum, the two sides of a network partition could make "
                            "conflicting decisions"
                          : "with a larger quorum, the cluster would tolerate fewer failures and gain nothing";
    return plugin_fail(wish->spec->call, MEMORIES_INVALID, "config.consensus.quorum_size",
                       plugin_format(wish->spec->call, "set quorum_size to %d, or remove the key", needed),
                       "expected %d, the majority of %d members, found %d: Raft decides by majority; %s", needed,
                       wish->count, quorum, why);
}

static int32_t check_ports(const struct wish *wish)
{
    const int taken[] = { server_node_port(wish->spec), RECEIVER_PORT };
    for (size_t i = 0; wish->has_server && i < ARRAY_COUNT(taken); i++)
        if (wish->client_port == taken[i] || wish->peer_port == taken[i])
            return plugin_fail(wish->spec->call, MEMORIES_INVALID,
                               wish->client_port == taken[i] ? "config.consensus.client_port"
                                                             : "config.consensus.peer_port",
                               "choose another port for etcd", "port %d is already used by config.server", taken[i]);
    if (wish->client_port != wish->peer_port)
        return MEMORIES_OK;
    return plugin_fail(wish->spec->call, MEMORIES_INVALID, "config.consensus.peer_port",
                       "set client_port and peer_port to different ports", "client_port and peer_port are both %d",
                       wish->peer_port);
}

/* etcd's own rule: it refuses to start otherwise. */
static int32_t check_timers(const struct wish *wish)
{
    int heartbeat = wish->heartbeat_interval_ms, election = wish->election_timeout_ms;
    if (election >= 5 * heartbeat)
        return MEMORIES_OK;
    return plugin_fail(wish->spec->call, MEMORIES_INVALID, "config.consensus.election_timeout_ms",
                       plugin_format(wish->spec->call,
                                     "set election_timeout_ms to %d or more, or lower "
                                     "heartbeat_interval_ms",
                                     5 * heartbeat),
                       "expected an election timeout of at least 5 heartbeats of %d ms, found %d ms", heartbeat,
                       election);
}

static int32_t check(const struct wish *wish)
{
    return FIRST_FAILURE(check_algorithm(wish), check_count(wish), check_names(wish), check_quorum(wish),
                         check_ports(wish), check_timers(wish));
}

static void warn_even(const struct wish *wish)
{
    if (wish->count % 2)
        return;
    int tolerated = (wish->count - 1) / 2;
    spec_warn(wish->spec,
              "a cluster of %d members tolerates the loss of only %d, as does a smaller cluster of %d; use "
              "an odd number: %d members would tolerate the loss of %d",
              wish->count, tolerated, wish->count - 1, wish->count + 1, tolerated + 1);
}

static const char *zone_of(const struct wish *wish, int index)
{
    return json_get_string_or(node_spec(wish, index), "zone", json_get_string(wish->spec->config, "zone"));
}

static int count_in_zone(const struct wish *wish, const char *zone, int from, int to)
{
    int count = 0;
    for (int i = from; i < to; i++)
        count += text_equals(zone_of(wish, i), zone);
    return count;
}

/* With two zones one of them always holds a majority; with three that can be avoided. */
static void warn_zones(const struct wish *wish)
{
    int zones = 0;
    for (int i = 0; i < wish->count; i++)
        if (zone_of(wish, i) && !count_in_zone(wish, zone_of(wish, i), 0, i))
            zones++;
    for (int i = 0; zones >= 3 && i < wish->count; i++) {
        int inside = count_in_zone(wish, zone_of(wish, i), 0, wish->count);
        if (inside < majority(wish->count) || count_in_zone(wish, zone_of(wish, i), 0, i))
            continue;
        spec_warn(wish->spec,
                  "zone %s contains %d of %d members: if the zone fails, the cluster loses its quorum; put at most "
                  "%d in one zone",
                  zone_of(wish, i), inside, wish->count, majority(wish->count) - 1);
    }
}

static int32_t read_wish(struct wish *wish, struct spec *spec)
{
    json_object *consensus = json_get_object(spec->config, "consensus");
    json_object *node_specs = json_get_array(spec->config, "node_specs");
    int min_nodes = (int)json_get_int(consensus, "min_nodes", node_specs ? 1 : NODES_DEFAULT);
    int max_nodes = (int)json_get_int(consensus, "max_nodes", NODES_MAX);
    /* Where only max_nodes is given, and is below the default size, it is the size. */
    if (!node_specs && !json_get(consensus, "min_nodes") && max_nodes < min_nodes)
        min_nodes = max_nodes;
    *wish = (struct wish){
        .spec = spec,
        .consensus = consensus,
        .node_specs = node_specs,
        .min_nodes = min_nodes,
        .max_nodes = max_nodes,
        .is_guarded = spec_revision(spec, CONSENSUS_REVISION_GUARDED) >= CONSENSUS_REVISION_GUARDED,
        .has_server = json_get(spec->config, "server"),
        .storage = storage_read(spec),
        .client_port = (int)json_get_int(consensus, "client_port", CONSENSUS_CLIENT_PORT),
        .peer_port = (int)json_get_int(consensus, "peer_port", CONSENSUS_PEER_PORT),
        .heartbeat_interval_ms = (int)json_get_int(consensus, "heartbeat_interval_ms", ETCD_HEARTBEAT_INTERVAL_MS),
        .election_timeout_ms = (int)json_get_int(consensus, "election_timeout_ms", ETCD_ELECTION_TIMEOUT_MS),
        .count = node_specs ? (int)json_count(node_specs) : min_nodes,
    };
    if (wish->count < 1 || wish->count > NODES_MAX)
        return plugin_fail(spec->call, MEMORIES_INVALID,
                           node_specs ? "config.node_specs" : "config.consensus.min_nodes",
                           "use 3, 5 or 7 nodes; each additional member makes every write slower",
                           "expected 1 to %d nodes, found %d", NODES_MAX, wish->count);
    for (int i = 0; i < wish->count; i++) {
        wish->names[i] =
            node_specs ? json_get_string(node_spec(wish, i), "id") : plugin_format(spec->call, "node%d", i + 1);
        if (!wish->names[i] && !node_specs)
            return plugin_no_memory(spec->call);
    }
    return MEMORIES_OK;
}

/* Beside a worker, etcd and the server have a copy each of the node's key, which no other service can read. It is etcd
 * that gets another path: a node restarts with the server's former command, until the new one is shipped. */
static bool has_own_keys(const struct wish *wish)
{
    return wish->has_server && worker_is_wanted(wish->spec);
}

/* Its log of changes is in the member beside it, whose client it is with the node's certificate. */
static void add_server(struct wish *wish, json_object *bootstrap)
{
    struct memories_call *call = wish->spec->call;
    json_object *arguments = server_add_to_node(&wish->server, bootstrap, "member");
    if (server_is_balanced(wish->spec)) /* the gateways of other nodes may have sent it clients */
        server_stop_before(wish->spec, bootstrap, "etcd");
    SPEC_ADD_WORDS(wish->spec, arguments, "--etcd", plugin_format(call, "%%a:%d", wish->client_port));
    SPEC_ADD_WORDS(wish->spec, arguments, "--etcd-quota-mib", plugin_format(call, "%" PRId64, wish->storage.quota_mib));
    SPEC_ADD_WORDS(wish->spec, arguments, "--upstream-name", "%n");
    SPEC_ADD_WORDS(wish->spec, arguments, "--authority", SPEC_ETCD_AUTHORITY);
    SPEC_ADD_WORDS(wish->spec, arguments, "--client-certificate", SPEC_ETCD_CERTIFICATE);
    SPEC_ADD_WORDS(wish->spec, arguments, "--client-key", SPEC_ETCD_KEY);
    wish->spec->failed |=
        json_add(json_get_array(bootstrap, "ports"), json_object_new_int(server_node_port(wish->spec)));
}

static void add_node(struct wish *wish, int index)
{
    struct spec *spec = wish->spec;
    const struct spec_etcd etcd = {
        .names = wish->names,
        .count = (size_t)wish->count,
        .client_port = wish->client_port,
        .peer_port = wish->peer_port,
        .heartbeat_interval_ms = wish->heartbeat_interval_ms,
        .election_timeout_ms = wish->election_timeout_ms,
        .compact_after_s = wish->storage.compact_after_s,
        .quota_mib = wish->storage.quota_mib,
        .account = wish->consensus,
        .key_service = has_own_keys(wish) ? "memories-server" : NULL,
        .is_unguarded = !wish->is_guarded,
    };
    json_object *bootstrap = spec_add_node(spec, wish->names[index], "member", node_spec(wish, index));
    spec_add_etcd(spec, bootstrap, &etcd, (size_t)index);
    spec_keep_data(spec);
    json_object *command = json_get(json_find(json_get(bootstrap, "services"), "name", "etcd"), "command");
    if (wish->storage.snapshot_count)
        SPEC_ADD_WORDS(spec, command, "--snapshot-count",
                       plugin_format(spec->call, "%" PRId64, wish->storage.snapshot_count));
    if (wish->storage.purge_after_s != PURGE_UNABLE) /* etcd keeps the files that it needs all the same */
        SPEC_ADD_WORDS(spec, command, "--max-wals", "1");
    spec_expect_clients(spec);
    if (wish->has_server)
        add_server(wish, bootstrap);
    if (balancer_is_wanted(spec))
        plan_gateway(&wish->balancer, spec, bootstrap, wish->names, wish->count, index);
}

/* All nodes of a spec have the same ports, in the order of spec_add_etcd. */
static int port_at(json_object *spec, size_t index, int otherwise)
{
    json_object *bootstrap = json_get_object(json_at(json_get_array(spec, "nodes"), 0), "bootstrap");
    json_object *port = json_at(json_get_array(bootstrap, "ports"), index);
    return port ? json_object_get_int(port) : otherwise;
}

int consensus_client_port(json_object *spec)
{
    return port_at(spec, 0, CONSENSUS_CLIENT_PORT);
}

int consensus_peer_port(json_object *spec)
{
    return port_at(spec, 1, CONSENSUS_PEER_PORT);
}

/* Mutual TLS protects the client port, so that it may be open to all operators (SPEC_OPERATORS). */
static int32_t add_network(struct wish *wish)
{
    const int inside[] = { wish->client_port, wish->peer_port };
    const char *server_clients = server_is_balanced(wish->spec) ? SPEC_OPERATORS : SPEC_ANYWHERE;
    const struct spec_opening openings[] = {
        { "memories-members", "tcp", "network", inside, 2 },
        { "memories-clients", "tcp", SPEC_OPERATORS, inside, 1 },
        { "memories-server", "tcp", server_clients, (const int[]){ SERVER_PORT }, !server_steps_aside(wish->spec) },
        { "memories-receiver", "tcp", SPEC_OPERATORS, (const int[]){ RECEIVER_PORT }, 1 },
    };
    return spec_network(wish->spec, openings, wish->has_server ? 4 : 2);
}

int32_t consensus_plan(struct memories_call *call, const char *request)
{
    AUTO_SPEC struct spec spec;
    struct wish wish;
    int32_t code =
        FIRST_FAILURE(spec_begin(&spec, call, request, "consensus"), read_wish(&wish, &spec), check(&wish),
                      wish.has_server ? server_plan_read_for_nodes(&wish.server, &spec) : 0, add_network(&wish));
    if (!code && balancer_is_wanted(&spec))
        code = plan_balancer(&wish.balancer, &spec, wish.client_port, wish.peer_port);
    if (code)
        return code;
    for (int i = 0; i < wish.count; i++)
        add_node(&wish, i);
    spec_set_etcd_rollout(&spec);
    storage_add_to_spec(&spec);
    warn_even(&wish);
    warn_zones(&wish);
    return spec_finish(&spec);
}
