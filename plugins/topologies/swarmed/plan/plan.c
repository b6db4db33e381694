/* plan.c - a swarmed configuration to its spec: the checks that no schema can say, and the engines' bootstrap */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/packages.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "plugins/topologies/swarmed/plan/workload.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"
#include "sdk/kit/block.h"
#include "sdk/kit/spec.h"

#define MANAGERS_DEFAULT 3
#define MANAGERS_MAX 7
#define WORKERS_DEFAULT 3
#define WORKERS_MAX 1000
#define HEARTBEAT_PERIOD_S 2
#define ADDRESS_POOL "172.30.0.0/15"
/* Addresses of one network of services: each task takes one, and each node with such a task. */
#define POOL_SUBNET_PREFIX 20

struct wish {
    struct spec *spec;
    json_object *swarm; /* config.swarm */
    int managers;
    int workers;
    int min_workers;
    int max_workers;
    bool has_max;
    int engine_port;
    const char *address_pool;
    bool encrypted;
};

static void read_wish(struct wish *wish, struct spec *spec)
{
    json_object *swarm = json_get_object(spec->config, "swarm");
    bool has_no_workers = json_get_int(swarm, "worker_nodes", -1) == 0;
    int min_workers = (int)json_get_int(swarm, "min_nodes", has_no_workers ? 0 : 1);
    int max_workers = (int)json_get_int(swarm, "max_nodes", WORKERS_MAX);
    int workers = json_get(swarm, "min_nodes") ? min_workers : WORKERS_DEFAULT;
    /* A small max_nodes alone asks for a small swarm. */
    if (workers > max_workers)
        workers = max_workers;
    *wish = (struct wish){
        .spec = spec,
        .swarm = swarm,
        .managers = (int)json_get_int(swarm, "manager_nodes", MANAGERS_DEFAULT),
        .workers = (int)json_get_int(swarm, "worker_nodes", workers),
        .min_workers = min_workers,
        .max_workers = max_workers,
        .has_max = json_get(swarm, "max_nodes"),
        .engine_port = (int)json_get_int(swarm, "engine_port", ENGINE_PORT),
        .address_pool = json_get_string_or(swarm, "address_pool", ADDRESS_POOL),
        .encrypted = json_get_bool(swarm, "encrypted", false),
    };
}

static int32_t check_bounds(const struct wish *wish)
{
    struct memories_call *call = wish->spec->call;
    if (wish->min_workers > wish->max_workers)
        return plugin_fail(call, MEMORIES_INVALID, "config.swarm.min_nodes", "lower min_nodes or raise max_nodes",
                           "min_nodes is %d, which is more than max_nodes, %d", wish->min_workers, wish->max_workers);
    if (wish->workers < wish->min_workers)
        return plugin_fail(
            call, MEMORIES_INVALID, "config.swarm.worker_nodes", "raise worker_nodes, or lower config.swarm.min_nodes",
            "expected at least %d workers (config.swarm.min_nodes), found %d", wish->min_workers, wish->workers);
    if (wish->workers > wish->max_workers)
        return plugin_fail(
            call, MEMORIES_INVALID, "config.swarm.worker_nodes", "lower worker_nodes, or raise config.swarm.max_nodes",
            "expected at most %d workers (config.swarm.max_nodes), found %d", wish->max_workers, wish->workers);
    if (!wish->min_workers && json_get(json_get(wish->spec->config, "scaling"), "target_cpu_utilization"))
        return plugin_fail(call, MEMORIES_INVALID, "config.scaling.target_cpu_utilization",
                           "set config.swarm.worker_nodes and config.swarm.min_nodes to at least 1, or remove "
                           "scaling.target_cpu_utilization",
                           "autoscaling depends on the load of the workers, but this configuration allows a swarm "
                           "without workers");
    return MEMORIES_OK;
}

static int32_t check_address_pool(const struct wish *wish)
{
    struct memories_call *call = wish->spec->call;
    const char *cidr = json_get_string(json_get_object(wish->spec->config, "network"), "cidr");
    struct block pool, network;
    if (!block_parse(wish->address_pool, &pool) || pool.prefix > POOL_SUBNET_PREFIX)
        return plugin_fail(call, MEMORIES_INVALID, "config.swarm.address_pool",
                           "choose a private block such as " ADDRESS_POOL,
                           "expected a block of IPv4 addresses of /%d or larger, found \"%s\"", POOL_SUBNET_PREFIX,
                           wish->address_pool);
    if (!block_parse(cidr, &network) || !block_overlaps(pool, network))
        return MEMORIES_OK;
    return plugin_fail(call, MEMORIES_INVALID, "config.swarm.address_pool",
                       "choose another address_pool, or another network.cidr",
                       "the containers' addresses, %s, overlap the nodes' network, %s", wish->address_pool, cidr);
}

static void warn(const struct wish *wish)
{
    int tolerated = (wish->managers - 1) / 2;
    if (wish->managers % 2 == 0)
        spec_warn(wish->spec,
                  "a swarm with %d managers tolerates the loss of only %d, as does a smaller swarm with %d; "
                  "use an odd number: %d managers would tolerate the loss of %d",
                  wish->managers, tolerated, wish->managers - 1, wish->managers + 1, tolerated + 1);
    else if (wish->managers == 1)
        spec_warn(wish->spec, "the swarm has only one manager: if that manager is lost, the swarm can't be managed; "
                              "3 managers tolerate the loss of one");
}

/* Whether a service with a volume may run on the node that was added last. */
static bool may_hold_volume(struct spec *spec)
{
    json_object *node = json_at(spec->nodes, json_count(spec->nodes) - 1);
    json_each(json_get_array(spec->document, "services"), service)
        if (json_count(json_get(service, "volumes")) && placement_may_allow(service, node))
            return true;
    return false;
}

/* Workers are alike to the last byte, so that a cloud makes many of them by one request: none knows its name or address
 * beforehand, and all share one certificate. No node's certificate opens an engine: only clients have one that does. */
static void add_node(struct wish *wish, const char *role, int number, json_object *machine)
{
    struct spec *spec = wish->spec;
    bool manager = !strcmp(role, "manager");
    const char *name = plugin_format(spec->call, "%s-%d", role, number);
    json_object *bootstrap = spec_add_node(spec, name, role, machine);
    spec_add_data(spec, "%d/docker"); /* the managers' decisions, the volumes of services */
    spec->failed |= name ? MEMORIES_OK : MEMORIES_NO_MEMORY;
    if (manager || (!spec->failed && may_hold_volume(spec)))
        spec_keep_data(spec); /* other workers have nothing to keep, and are created many at a time */
    spec_limit_certificate(spec);
    if (manager)
        spec_expect_clients(spec);
    json_object *package = packages_add(bootstrap, "docker.io", "dockerd");
    spec->failed |= json_add_string(json_get_array(package, "commands"), "iptables");

    memories_kit_spec_add_secret_file(spec, "%c/tls/ca.crt", "secret:ca/certificate");
    const char *holder = manager ? plugin_format(spec->call, "node/%s", name) : "group/" WORKERS;
    memories_kit_spec_add_secret_file(spec, "%c/tls/node.crt",
                                      holder ? plugin_format(spec->call, "secret:%s/certificate", holder) : NULL);
    memories_kit_spec_add_secret_file(spec, "%c/tls/node.key",
                                      holder ? plugin_format(spec->call, "secret:%s/key", holder) : NULL);
    spec->failed |= json_add_object(json_get(bootstrap, "files"), JSON_TEXT("path", "%c/daemon.json"),
                                    JSON_TEXT("content", "{}\n"), JSON_TEXT("mode", "0644"));
    server_mark_node(spec, name, bootstrap);
    const struct engine engine = { .port = wish->engine_port, .is_manager = manager, .is_encrypted = wish->encrypted };
    plan_engine(spec, bootstrap, &engine);

    json_object *ports = json_set_new_array(bootstrap, "ports");
    spec->failed |= json_add(ports, json_object_new_int(wish->engine_port));

    /* What dockerd keeps at fixed places, whatever its options say. */
    SPEC_ADD_WORDS(spec, json_set_new_array(bootstrap, "private_directories"), "/etc/docker", "/var/lib/docker");
}

static void add_nodes(struct wish *wish)
{
    json_object *specs = json_get_object(wish->spec->config, "node_specs");
    for (int i = 1; i <= wish->managers; i++)
        add_node(wish, "manager", i, json_get_object(specs, "manager_specs"));
    for (int i = 1; i <= wish->workers; i++)
        add_node(wish, WORKERS, i, json_get_object(specs, "worker_specs"));
}

/* ESP has no ports. */
static void add_encryption(struct wish *wish)
{
    json_object *firewall = json_get_object(json_get_object(wish->spec->document, "network"), "firewall");
    json_object *rule = json_add_new_object(json_get_array(firewall, "rules"));
    wish->spec->failed |= json_fill(rule, JSON_TEXT("name", "memories-encrypted"), JSON_TEXT("protocol", ESP_PROTOCOL));
    wish->spec->failed |= !json_set_new_array(rule, "ports");
    wish->spec->failed |= json_add_string(json_set_new_array(rule, "source_ranges"), "network");
}

static void note_plain_traffic(struct wish *wish)
{
    wish->spec->failed |= json_add_object(
        json_set_new_array(wish->spec->document, "cloud_notes"), JSON_TEXT("where", "config.swarm.encrypted"),
        JSON_TEXT("text", "traffic between services on different nodes is not encrypted; make the services use TLS, or "
                          "set swarm.encrypted to true"));
}

/* Mutual TLS guards the engines. What they say among themselves stays inside of the network. */
static int32_t add_network(struct wish *wish)
{
    const int engine[] = { wish->engine_port }, swarm[] = { SWARM_PORT, GOSSIP_PORT };
    const int datagrams[] = { GOSSIP_PORT, VXLAN_PORT };
    struct spec_opening openings[] = {
        { "memories-engines", "tcp", SPEC_OPERATORS, engine, 1 },
        { "memories-swarm", "tcp", "network", swarm, 2 },
        { "memories-swarm-udp", "udp", "network", datagrams, 2 },
        { "memories-services", "tcp", SPEC_ANYWHERE, NULL, 0 },
        { "memories-services-udp", "udp", SPEC_ANYWHERE, NULL, 0 },
    };
    int32_t code = FIRST_FAILURE(plan_published_ports(wish->spec, "tcp", &openings[3].ports, &openings[3].port_count),
                                 plan_published_ports(wish->spec, "udp", &openings[4].ports, &openings[4].port_count),
                                 spec_network(wish->spec, openings, ARRAY_COUNT(openings)));
    if (!code && wish->encrypted)
        add_encryption(wish);
    else if (!code)
        note_plain_traffic(wish);
    return code;
}

/* For converge: what the swarm is made with. */
static void add_swarm(struct wish *wish)
{
    json_object *swarm = json_set_new_object(wish->spec->document, "swarm");
    wish->spec->failed |=
        json_fill(swarm, JSON_INT("engine_port", wish->engine_port), JSON_TEXT("address_pool", wish->address_pool),
                  JSON_INT("subnet_prefix", POOL_SUBNET_PREFIX),
                  JSON_INT("heartbeat_period_s", json_get_int(wish->swarm, "heartbeat_period_s", HEARTBEAT_PERIOD_S)));
    if (wish->encrypted)
        wish->spec->failed |= json_set_bool(swarm, "encrypted", true);
}

/* For the core, which scales: which key holds which number, and how far it may go by itself. */
static void add_scaling(struct wish *wish)
{
    static const char *const keys[] = { "target_cpu_utilization", "scale_up_cooldown", "scale_down_cooldown", NULL };
    json_object *scaling = json_set_new_object(wish->spec->document, "scaling");
    json_object *groups = json_set_new_object(scaling, "groups");
    wish->spec->failed |=
        json_fill(groups,
                  JSON_OBJECT("manager", JSON_TEXT("config", "swarm.manager_nodes"), JSON_INT("count", wish->managers),
                              JSON_INT("min", 1), JSON_INT("max", MANAGERS_MAX)),
                  JSON_OBJECT("worker", JSON_TEXT("config", "swarm.worker_nodes"), JSON_INT("count", wish->workers),
                              JSON_INT("min", wish->min_workers), JSON_TEXT("max_config", "swarm.max_nodes")));
    if (wish->has_max)
        wish->spec->failed |= json_set_int(json_get(groups, "worker"), "max", wish->max_workers);
    wish->spec->failed |= json_set_string(scaling, "automatic", "worker");
    wish->spec->failed |= json_take_members(scaling, json_get(wish->spec->config, "scaling"), keys);
}

int32_t swarmed_plan(struct memories_call *call, const char *request)
{
    AUTO_SPEC struct spec spec;
    AUTO_WORKLOAD struct workload workload = { 0 };
    struct wish wish;
    int32_t code = spec_begin(&spec, call, request, "swarmed");
    if (code)
        return code;
    read_wish(&wish, &spec);
    code = FIRST_FAILURE(check_bounds(&wish), check_address_pool(&wish), plan_workload(&workload, &spec, wish.managers + wish.workers),
                         plan_services(&spec, wish.managers, wish.workers, wish.engine_port), registry_plan(&spec),
                         add_network(&wish));
    if (code)
        return code;
    spec_require_isolation(&spec);
    add_nodes(&wish);
    code = FIRST_FAILURE(builder_plan(&workload), plan_gateway(&spec, wish.managers, wish.engine_port),
                         plan_route(&spec, wish.managers));
    if (code)
        return code;
    add_swarm(&wish);
    add_scaling(&wish);
    /* One at a time, so that a majority of the managers always runs. */
    json_object *rollout = json_set_new_object(spec.document, "rollout");
    spec.failed |= json_set_int(rollout, "max_unavailable", 1) | json_set_bool(rollout, "replace", false);
    warn(&wish);
    return FIRST_FAILURE(volumes_check_placement(&spec), spec_finish(&spec));
}
