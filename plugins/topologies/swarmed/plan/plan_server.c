/*
 * plan_server.c - the Memories Server as three services of the spec
 *
 * memories-db has the notes in its volume. Each task of memories-api keeps a copy, answers reads from it, and passes
 * writes on. Each of them has a gateway in its container, so that tokens and notes go from node to node by TLS.
 */
#include <string.h>

#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/plan/plan.h"

#define API_REPLICAS 3
#define NOTES_ON_MANAGER "notes_on_manager"
#define PORT MEMORIES_STRINGIFY(SERVER_PORT)
/* All tasks of memories-api share one token, and their own gateways have limited their clients. */
#define DATABASE_RATE "10000000"

bool server_is_outdated(json_object *spec)
{
    return json_get_int(spec, "revision", 0) < REVISION_NOTES;
}

const char *server_database_node(json_object *spec)
{
    json_object *database = json_find(json_get_array(spec, "services"), "name", SERVER_DATABASE);
    return json_get_string_or(json_get(database, "placement"), "node", SERVER_DATABASE_WORKER);
}

bool server_has_service(const char *name)
{
    return !strcmp(name, SERVER_API) || !strcmp(name, SERVER_WORKER) || !strcmp(name, SERVER_DATABASE);
}

/* ---- Beside other services ---- */

static int32_t refuse_clash(struct spec *spec, size_t index, const char *key, const char *hint, const char *what)
{
    json_object *service = json_at(json_get(spec->document, "services"), index);
    return plugin_fail(spec->call, MEMORIES_INVALID, plan_service_key(spec->call, service, index, key), hint,
                       "%s is reserved for the Memories Server, which config.server enables", what);
}

static int32_t check_neighbour(struct spec *spec, json_object *service, size_t index)
{
    const char *name = json_get_string(service, "name");
    json_object *ports = json_get_array(service, "ports"), *volumes = json_get_array(service, "volumes");
    if (server_has_service(name))
        return refuse_clash(spec, index, "name", "give the service another name, or remove the key `server`",
                            SHORT_TEXT(64, "the name %s", name));
    json_each(ports, port)
        if (json_get_int(port, "published", 0) == SERVER_PORT && !strcmp(json_get_string(port, "protocol"), "tcp"))
            return refuse_clash(spec, index, "ports", "publish another port, or remove the key `server`",
                                "port " PORT "/tcp");
    if (json_find(volumes, "name", SERVER_DATABASE))
        return refuse_clash(spec, index, "volumes", "give the volume another name, or remove the key `server`",
                            "the volume " SERVER_DATABASE);
    return MEMORIES_OK;
}

/* ---- The services ---- */

#define ADD_WORDS(spec, service, ...) SPEC_ADD_WORDS(spec, json_get_array(service, "command"), __VA_ARGS__)

static json_object *add_service(struct spec *spec, const char *name, const char *role)
{
    json_object *service = json_add_new_object(json_get_array(spec->document, "services"));
    spec->failed |= json_set_string(service, "name", name) | json_set_string(service, "image", BUILTIN_IMAGE);
    spec->failed |= !json_set_new_array(service, "command");
    ADD_WORDS(spec, service, SERVER_PROGRAM, "--listen", "0.0.0.0", "--port", PORT, "--deployment", spec->deployment,
              "--role", role);
    return service;
}

static json_object *add_api(struct spec *spec, int64_t replicas)
{
    json_object *api = add_service(spec, SERVER_API, "api");
    spec->failed |= json_fill(api, JSON_TEXT("mode", "replicated"), JSON_INT("replicas", replicas));
    spec->failed |= json_add_object(json_set_new_array(api, "ports"), JSON_INT("published", SERVER_PORT),
                                    JSON_INT("target", SERVER_PORT), JSON_TEXT("protocol", "tcp"));
    return api;
}

/* Without sources and models the service is there too, but has nothing to do. */
static void add_idle_worker(struct spec *spec, const char *role)
{
    json_object *worker = add_service(spec, SERVER_WORKER, "worker");
    spec->failed |= json_set_string(worker, "mode", "global");
    spec->failed |= json_set_string(json_set_new_object(worker, "placement"), "role", role);
}

/* A swarm that may be without workers keeps the notes on a manager. The spec's `defaults` keep them there when workers
 * are added. `recover` finds these defaults by a file in that manager's bootstrap. */
static const char *choose_database_node(struct spec *spec, int workers)
{
    bool needs_no_worker = !workers || json_get_int(json_get(spec->config, "swarm"), "min_nodes", 1) == 0;
    if (!needs_no_worker && !json_get_bool(json_get(spec->request, "defaults"), NOTES_ON_MANAGER, false)) {
        spec->failed |=
            json_add_object(json_set_new_array(spec->document, "former_defaults"), JSON_BOOL(NOTES_ON_MANAGER, true));
        return SERVER_DATABASE_WORKER;
    }

    spec->failed |= json_set_bool(json_ensure_object(spec->document, "defaults"), NOTES_ON_MANAGER, true);
    return SERVER_DATABASE_MANAGER;
}

void server_mark_node(struct spec *spec, const char *node, json_object *bootstrap)
{
    if (text_equals(node, SERVER_DATABASE_MANAGER) && json_get(json_get(spec->document, "defaults"), NOTES_ON_MANAGER))
        spec->failed |= json_add_object(json_get(bootstrap, "files"), JSON_TEXT("path", "%c/has-notes"),
                                        JSON_TEXT("content", SERVER_DATABASE "\n"), JSON_TEXT("mode", "0644"));
}

/* It stays with its volume. */
static json_object *add_database(struct spec *spec, const char *node)
{
    json_object *database = add_service(spec, SERVER_DATABASE, "db");
    ADD_WORDS(spec, database, "--data", SERVER_DATA);
    spec->failed |= json_set_string(database, "mode", "replicated") | json_set_int(database, "replicas", 1);
    spec->failed |= json_set_string(json_set_new_object(database, "placement"), "node", node);
    json_object *volume = json_add_new_object(json_set_new_array(database, "volumes"));
    spec->failed |= json_set_string(volume, "name", SERVER_DATABASE) | json_set_string(volume, "path", SERVER_DATA);
    return database;
}

/* ---- Their keys and tokens ---- */

/* One of Docker's secrets, and the option that names it. */
static void add_secret(struct spec *spec, json_object *service, const char *option, const char *path,
                       const char *content)
{
    plan_secret(spec, service, path, content);
    ADD_WORDS(spec, service, option, path);
}

static void add_gateway_secrets(struct spec *spec, json_object *service, const char *tokens)
{
    add_secret(spec, service, "--tokens", SERVER_TOKENS_PATH, tokens);
    add_secret(spec, service, "--digests", SERVER_DIGESTS_PATH, "secret:tokens/digests");
    add_secret(spec, service, "--certificate", SECRETS_DIRECTORY "gateway.pem", "secret:gateway/pem");
}

/* It knows no client's token, and so goes on when these change. */
static void make_primary(struct spec *spec, json_object *database)
{
    ADD_WORDS(spec, database, "--gateway", "--rate", DATABASE_RATE, "--write-rate", DATABASE_RATE);
    server_add_hold_option(spec, json_get_array(database, "command"));
    add_gateway_secrets(spec, database, "replica replicate *\n");
}

static void make_replica(const struct server_plan *plan, json_object *api)
{
    struct spec *spec = plan->spec;
    server_add_gateway_options(plan, json_get_array(api, "command"));
    server_add_rules(spec, api, "env");
    add_gateway_secrets(spec, api, plan->tokens);
    if (plan->site_certificate)
        add_secret(spec, api, "--site-certificate", SECRETS_DIRECTORY "site.pem", plan->site_certificate);
    ADD_WORDS(spec, api, "--primary", SERVER_DATABASE ":" PORT, "--upstream-name", "memories-server");
    add_secret(spec, api, "--authority", SECRETS_DIRECTORY "authority.crt", "secret:gateway/authority");
    add_secret(spec, api, "--primary-token", SECRETS_DIRECTORY "replica-token", "secret:token/replica");
}

static void use_worker(struct spec *spec, json_object *service)
{
    ADD_WORDS(spec, service, "--worker", SERVER_WORKER ":" PORT);
    add_secret(spec, service, "--worker-authority", SECRETS_DIRECTORY "worker-authority.crt",
               "secret:gateway/authority");
    add_secret(spec, service, "--worker-token", SECRETS_DIRECTORY "worker-token", WORKER_TOKEN);
}

/* ---- All of it ---- */

static int32_t add_services(struct spec *spec, int managers, int workers, bool keeps_notes)
{
    int nodes = managers + workers;
    const char *worker_role = workers ? WORKERS : "manager";
    json_object *asked = json_get_object(spec->config, "server");
    int64_t replicas = json_get_int(asked, "replicas", nodes < API_REPLICAS ? nodes : API_REPLICAS);
    if (replicas > nodes && !server_is_balanced(spec))
        return plugin_fail(
            spec->call, MEMORIES_INVALID, "config.server.replicas", "add nodes, or lower the value of `replicas`",
            "each node can run only one server: expected at most %d replicas, found %lld", nodes, (long long)replicas);
    json_object *api = add_api(spec, replicas);
    if (!worker_is_wanted(spec))
        add_idle_worker(spec, worker_role);
    json_object *database = add_database(spec, choose_database_node(spec, workers));
    if (!keeps_notes)
        return MEMORIES_OK;
    struct server_plan plan;
    int32_t code = server_plan_read(&plan, spec, true);
    if (code)
        return code;
    make_primary(spec, database);
    make_replica(&plan, api);
    if (spec_revision(spec, REVISION_LATEST) >= REVISION_GUARD) {
        ADD_WORDS(spec, database, "--expect-notes");
        ADD_WORDS(spec, api, "--data", SERVER_DATA); /* in its container, where a backup finds the copy */
    }
    if (server_is_balanced(spec))
        spec->failed |= json_set_int(database, "stop_timeout_s", SERVER_STOP_TIMEOUT_MS / 1000) |
                        json_set_int(api, "stop_timeout_s", SERVER_STOP_TIMEOUT_MS / 1000);
    if (!worker_is_wanted(spec))
        return MEMORIES_OK;
    use_worker(spec, database);
    use_worker(spec, api);
    return plan_worker(spec, worker_role);
}

int32_t plan_server(struct spec *spec, int managers, int workers)
{
    json_object *services = json_get_array(spec->document, "services");
    bool is_asked_for = json_get(spec->config, "server");
    bool keeps_notes = spec_revision(spec, REVISION_LATEST) >= REVISION_NOTES || is_asked_for;
    if (json_get(spec->config, "services") && !is_asked_for)
        return MEMORIES_OK;
    int32_t code = spec->failed ? plugin_no_memory(spec->call) : MEMORIES_OK;
    for (size_t i = 0; !code && i < json_count(services); i++)
        code = check_neighbour(spec, json_at(services, i), i);
    return code ? code : add_services(spec, managers, workers, keeps_notes);
}
