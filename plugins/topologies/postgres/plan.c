/* plan.c - turns a configuration into a spec: the network, and nodes that all run etcd and Patroni */
#include "data.h"

#define LAUNCHER "%c/postgres/launcher.py"
/* Another path: a shipment that goes, as in a rollback, takes its files with it. */
#define SHIPPED_LAUNCHER "%c/postgres/shipped_launcher.py"
/* A shutdown writes all dirty buffers. */
#define STOP_TIMEOUT_MS 90000
#define COMPACT_AFTER_S 3600
/* From this revision on, idle connections are kept alive, and the launcher is shipped where bootstraps are small. */
#define REVISION_FOR_CLOUDS 1

extern const char script_postgresql_launcher[], script_postgresql_adopting_launcher[], script_fetch_launcher[];

/* sh -c SCRIPT FILE COMMAND…. The file stays on the node, so a later start needs no receiver. */
static const char await_script[] = "[ -e \"$0\" ] || echo \"memories: waiting for the shipment of $0\"; "
                                   "until [ -e \"$0\" ]; do sleep 0.2; done; exec \"$@\"";

static const char *const node_names[NODES_MAX] = { "node1", "node2", "node3", "node4", "node5", "node6", "node7" };
static const char *const tokens[] = { "superuser", "replicator", "app" };

struct plan {
    struct spec *spec;
    json_object *config;   /* config.postgres */
    json_object *settings; /* spec.postgres */
    size_t count;
    int receiver_port;
    const char *launcher; /* the script that the service runs */
    bool ships_launcher;  /* the provider has no space for it in a bootstrap */
};

static int32_t add_network(const struct plan *plan)
{
    int ports[PORT_COUNT];
    for (enum port port = 0; port < PORT_COUNT; port++)
        ports[port] = postgres_port(plan->settings, port);
    const int managing[] = { ports[PORT_PATRONI], ports[PORT_ETCD_CLIENT] };
    const struct spec_opening openings[] = {
        { "memories-members", "tcp", "network", ports, PORT_COUNT },
        { "memories-clients", "tcp", SPEC_OPERATORS, &ports[PORT_POSTGRES], 1 },
        { "memories-patroni", "tcp", SPEC_OPERATORS, managing, COUNT_OF(managing) },
    };
    json_object *for_users = json_set_new_array(plan->spec->document, "client_ports"); /* they ask who is the primary */
    plan->spec->failed |= json_add(for_users, json_object_new_int(ports[PORT_POSTGRES])) ||
                          json_add(for_users, json_object_new_int(ports[PORT_PATRONI]));
    return spec_network(plan->spec, openings, COUNT_OF(openings));
}

/* A cluster's ports can't change, so the receiver makes way. */
static int find_receiver_port(const struct plan *plan, int usual)
{
    for (enum port port = 0; port < PORT_COUNT; port++)
        if (postgres_port(plan->settings, port) == usual)
            return find_receiver_port(plan, usual + 1);
    return usual;
}

static void add_packages(struct spec *spec, json_object *bootstrap)
{
    static const char *const names[] = { "patroni", "python3-etcd" };
    postgresql_plan_packages(spec, bootstrap, false);
    for (size_t i = 0; i < COUNT_OF(names); i++) {
        json_object *package = json_add_new_object(json_ensure_array(bootstrap, "packages"));
        spec->failed |= json_set_string(package, "name", names[i]);
        SPEC_ADD_WORDS(spec, json_set_new_array(package, "commands"), "patroni");
    }
}

/* A file in which a per cent sign is no specifier. */
static void add_text(struct spec *spec, json_object *files, const char *path, const char *text)
{
    struct buffer content = plugin_buffer(spec->call);
    for (; text && *text; text++) {
        buffer_add_bytes(&content, text, 1);
        if (*text == '%')
            buffer_add(&content, "%");
    }
    json_object *file = json_add_new_object(files);
    spec->failed |= json_set_string(file, "path", path);
    spec->failed |= json_set_string(file, "content", buffer_text(&content));
}

static void choose_launcher(struct plan *plan, bool is_revised)
{
    json_object *request = plan->spec->request;
    plan->launcher =
        postgres_adopts_slots(plan->settings) ? script_postgresql_adopting_launcher : script_postgresql_launcher;
    if (!is_revised || !json_get_bool(request, "small_bootstraps", false))
        return;

    plan->ships_launcher = postgres_has_rule(request, "ship_launcher");
    if (!plan->ships_launcher) {
        postgres_plan_launcher_in_etcd(plan->spec, plan->launcher);
        plan->launcher = script_fetch_launcher;
    }
}

static void ship_launcher(struct spec *spec, json_object *bootstrap, int port, const char *script)
{
    json_object *shipment = json_set_new_object(bootstrap, "shipment");
    spec->failed |= json_set_int(shipment, "port", port);
    spec->failed |= json_set_bool(shipment, "only_files", true);
    add_text(spec, json_set_new_array(shipment, "files"), SHIPPED_LAUNCHER, script);
}

static void add_files(const struct plan *plan, json_object *bootstrap)
{
    struct spec *spec = plan->spec;
    json_object *files = json_ensure_array(bootstrap, "files");
    if (plan->ships_launcher)
        ship_launcher(spec, bootstrap, plan->receiver_port, plan->launcher);
    else
        add_text(spec, files, LAUNCHER, plan->launcher);
    add_text(spec, files, "%c/postgres/settings.json", plugin_json_text(spec->call, plan->settings));
    for (size_t i = 0; i < COUNT_OF(tokens); i++) {
        json_object *file = json_add_new_object(files);
        spec->failed |= json_set_string(file, "path", plugin_format(spec->call, "%%c/postgres/%s.password", tokens[i]));
        spec->failed |= json_set_string(file, "secret", plugin_format(spec->call, "secret:token/%s", tokens[i]));
        spec->failed |= json_set_string(file, "mode", "0600");
        spec->failed |= json_set_string(file, "service", PATRONI_SERVICE);
    }
}

/* PostgreSQL refuses to run as root, so it needs an account also where other services get none. */
static void add_patroni(const struct plan *plan, json_object *bootstrap)
{
    struct spec *spec = plan->spec;
    json_object *service = json_add_new_object(json_ensure_array(bootstrap, "services"));
    spec->failed |= json_set_string(service, "name", PATRONI_SERVICE);
    json_object *command = json_set_new_array(service, "command");
    const char *launcher = plan->ships_launcher ? SHIPPED_LAUNCHER : LAUNCHER;
    if (plan->ships_launcher)
        SPEC_ADD_WORDS(spec, command, "sh", "-c", await_script, launcher);
    SPEC_ADD_WORDS(spec, command, "python3", "-I", "-S", launcher, "serve", "%n", "%a");
    spec->failed |= json_set_string(service, "restart", "always");
    spec->failed |= json_set_string(service, "user", "own");
    spec->failed |= json_set_string(service, "default_user", "own");
    spec->failed |= json_set_string(service, "stops_before", "etcd");
    spec->failed |= json_set_int(service, "stop_timeout_ms", STOP_TIMEOUT_MS);
    spec->failed |= json_set_bool(service, "manages_children", true);
    json_object *ports = json_ensure_array(bootstrap, "ports");
    spec->failed |= json_add(ports, json_object_new_int(postgres_port(plan->settings, PORT_POSTGRES)));
    spec->failed |= json_add(ports, json_object_new_int(postgres_port(plan->settings, PORT_PATRONI)));
}

static void add_node(const struct plan *plan, size_t index)
{
    struct spec *spec = plan->spec;
    const struct spec_etcd etcd = {
        .names = node_names,
        .count = plan->count,
        .client_port = postgres_port(plan->settings, PORT_ETCD_CLIENT),
        .peer_port = postgres_port(plan->settings, PORT_ETCD_PEER),
        .compact_after_s = COMPACT_AFTER_S,
    };
    json_object *zones = json_get_array(plan->config, "zones");
    AUTO_JSON json_object *machine = json_object_new_object();
    if (json_count(zones))
        spec->failed |= json_set_string(machine, "zone", json_string_at(zones, index % json_count(zones)));
    json_object *bootstrap = spec_add_node(spec, node_names[index], "member", machine);
    spec_add_etcd(spec, bootstrap, &etcd, index);
    spec_add_data(spec, "%d/postgres");
    spec_keep_data(spec);
    postgres_plan_data(spec, bootstrap, node_names[index], index == 0);
    spec_expect_clients(spec);
    add_packages(spec, bootstrap);
    add_files(plan, bootstrap);
    add_patroni(plan, bootstrap);
}

static void add_scaling(const struct plan *plan)
{
    struct spec *spec = plan->spec;
    json_object *groups = json_set_new_object(json_set_new_object(spec->document, "scaling"), "groups");
    json_object *group = json_set_new_object(groups, "member");
    spec->failed |= json_set_string(group, "config", "postgres.nodes");
    spec->failed |= json_set_int(group, "count", (int64_t)plan->count) | json_set_int(group, "fewest", NODES_MIN);
    if (plan->count % 2 == 0)
        spec_warn(spec,
                  "a cluster of %zu nodes tolerates no more failures than a cluster of %zu, because failover "
                  "needs a majority",
                  plan->count, plan->count - 1);
}

static void add_archive(const struct plan *plan)
{
    static const char archive[] = "{\"place\": \"%d/postgres\", \"database\": {\"seed\": \"" SEED "\"}}";
    struct spec *spec = plan->spec;
    spec->failed |= json_set_new(spec->document, "archive", json_tokener_parse(archive));
    postgresql_plan_archive(spec, PATRONI_SERVICE, "postgres/data", postgres_port(plan->settings, PORT_POSTGRES));
}

int32_t postgres_plan(struct memories_call *call, const char *request)
{
    AUTO_SPEC struct spec spec;
    int32_t code = spec_begin(&spec, call, request, "postgres");
    if (code)
        return code;
    struct plan plan = { .spec = &spec, .config = json_get_object(spec.config, "postgres") };
    plan.count = (size_t)json_get_int(plan.config, "nodes", NODES_MIN);
    if (plan.count < NODES_MIN || plan.count > NODES_MAX)
        return plugin_fail(call, MEMORIES_INVALID, "config.postgres.nodes", "use 3 or 5 nodes, as most clusters do",
                           "expected %d to %d nodes", NODES_MIN, NODES_MAX);
    bool is_revised = spec_revision(&spec, REVISION_FOR_CLOUDS) >= REVISION_FOR_CLOUDS;
    if ((code = postgres_plan_settings(&spec, plan.count, is_revised)))
        return code;
    plan.settings = json_get_object(spec.document, "postgres");
    if (json_get(json_get(spec.config, "backup"), "archive"))
        add_archive(&plan);
    choose_launcher(&plan, is_revised);
    plan.receiver_port = find_receiver_port(&plan, SPEC_RECEIVER_PORT);
    if ((code = add_network(&plan)))
        return code;
    for (size_t i = 0; i < plan.count; i++)
        add_node(&plan, i);
    spec_add_words(&spec, json_set_new_array(spec.document, "tokens"), tokens, COUNT_OF(tokens));
    spec.failed |= json_set_bool(spec.document, "accounts", true);
    spec.failed |= json_set_string(spec.document, "certificate_name", "memories-route"); /* its host in a swarm */
    spec_set_etcd_rollout(&spec);
    add_scaling(&plan);
    if (balancer_is_wanted(&spec) && (code = postgres_plan_balancer(&spec)))
        return code;
    if (balancer_is_wanted(&spec) || plan.ships_launcher)
        spec_open(&spec, &(struct spec_opening){ "memories-receiver", "tcp", SPEC_OPERATORS, &plan.receiver_port, 1 });
    return spec_finish(&spec);
}
