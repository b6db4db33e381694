/* server_plan.c - turns config.server into tokens, options and a service, see server.h */
#include <inttypes.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/notes.h"
#include "common/product/packages.h"
#include "common/product/rules.h"
#include "plugins/common/server.h"
#include "plugins/common/worker.h"

#define SERVICE "memories-server"
#define TITLE "the Memories Server"
#define PLACE "%c/server/"
#define REPLICA_TOKEN "replica"

static json_object *gateway_of(const struct spec *spec)
{
    return json_get_object(json_get_object(spec->config, "server"), "gateway");
}

/* ---- Tokens ---- */

bool server_token_is_internal(const char *name)
{
    return !strcmp(name, REPLICA_TOKEN) || !strcmp(name, WORKER_NAME) || !strcmp(name, MODEL_TOKEN_NAME);
}

/* sha256: NULL for a token that the core makes. */
static void grant(struct server_plan *plan, const char *name, const char *right, const char *space, const char *sha256)
{
    struct spec *spec = plan->spec;
    const char *tokens = plugin_format(spec->call, "%s%s %s %s%s%s\n", plan->tokens, name, right, space,
                                       sha256 ? " " : "", sha256 ? sha256 : "");
    spec->failed |= !tokens;
    plan->tokens = tokens ? tokens : "";
    if (!sha256)
        spec->failed |= json_add_string(json_get(spec->document, "tokens"), name);
}

static int32_t check_token(struct memories_call *call, json_object *tokens, size_t index)
{
    json_object *token = json_at(tokens, index);
    const char *name = json_get_string(token, "name"), *sha256 = json_get_string(token, "sha256");
    const char *where = plugin_format(call, "config.server.gateway.tokens[%zu]", index);
    if (!name && !sha256)
        return plugin_fail(call, MEMORIES_INVALID, where,
                           "give the token a `name`; memories then generates the token's value",
                           "expected the token's `name` or `sha256`, found neither");
    if (name && (!strcmp(name, SERVER_FIRST_TOKEN) || server_token_is_internal(name)))
        return plugin_fail(call, MEMORIES_INVALID, where, "choose another name",
                           "the token name \"%s\" is reserved for a token that memories creates", name);
    for (size_t i = 0; i < index; i++) {
        json_object *other = json_at(tokens, i);
        bool has_its_name = name && json_object_equal(json_get(token, "name"), json_get(other, "name"));
        if (has_its_name || (sha256 && json_object_equal(json_get(token, "sha256"), json_get(other, "sha256"))))
            return plugin_fail(call, MEMORIES_INVALID, where, "list each token once",
                               "config.server.gateway.tokens[%zu] has the same %s", i,
                               has_its_name ? "name" : "sha256");
    }
    return MEMORIES_OK;
}

static int32_t read_tokens(struct server_plan *plan, json_object *tokens)
{
    struct memories_call *call = plan->spec->call;
    for (size_t i = 0; i < json_count(tokens); i++) {
        int32_t code = check_token(call, tokens, i);
        if (code)
            return code;
        json_object *token = json_at(tokens, i);
        const char *name = json_get_string(token, "name"), *sha256 = json_get_string(token, "sha256");
        name = name ? name : plugin_format(call, "sha256-%.16s", sha256);
        if (!name)
            return plugin_no_memory(call);
        grant(plan, name, json_get_string_or(token, "right", SERVER_DEFAULT_RIGHT),
              json_get_string_or(token, "space", SERVER_DEFAULT_SPACE), sha256);
    }
    return MEMORIES_OK;
}

/* "memories_server" is for the topology's other slots. Its tokens are the same array as the spec's, because a core of
 * 1.0.0 that gets the record looks for them there, and would else revoke them. */
static void describe_program(struct spec *spec)
{
    json_object *server = json_set_new_object(spec->document, "memories_server");
    json_object *program = json_set_new_object(spec->document, "own_program");
    spec->failed |= json_set_string(program, "name", SERVICE) | json_set_string(program, "title", TITLE) |
                    json_set_string(program, "cache", SERVER_INDEX_PATH) |
                    json_set_new(server, "tokens", json_ref(json_set_new_array(spec->document, "tokens")));
}

int32_t server_plan_read(struct server_plan *plan, struct spec *spec, bool has_replicas)
{
    json_object *gateway = gateway_of(spec), *tokens = json_get_array(gateway, "tokens");
    bool has_first = json_get_bool(gateway, "first_token", true);
    *plan = (struct server_plan){ spec, "", .site_certificate = json_get_string(gateway, "certificate") };
    if (!has_replicas && json_get(json_get(spec->config, "server"), "replicas"))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.server.replicas", "remove the key",
                           "`replicas` is supported only in a swarm; in this topology, each node runs one server");
    if (!has_first && !json_count(tokens))
        return plugin_fail(
            spec->call, MEMORIES_INVALID, "config.server.gateway.first_token",
            "add a token to config.server.gateway.tokens, such as {name: second, right: write, space: \"*\"}",
            "with `first_token` disabled and no other token configured, the server would have no token "
            "that clients can use");
    describe_program(spec);
    if (has_first)
        grant(plan, SERVER_FIRST_TOKEN, "write", "*", NULL);
    if (has_replicas)
        grant(plan, REPLICA_TOKEN, "replicate", "*", NULL);
    return FIRST_FAILURE(read_tokens(plan, tokens), worker_plan_read(spec));
}

int32_t server_plan_read_for_nodes(struct server_plan *plan, struct spec *spec)
{
    return FIRST_FAILURE(server_plan_read(plan, spec, false), worker_check_for_nodes(spec));
}

void server_plan_guard(struct server_plan *plan)
{
    json_object *token = json_set_new_object(json_get(plan->spec->document, "memories_server"), "order_token");
    plan->spec->failed |= json_set_string(token, "content", "secret:token/" REPLICA_TOKEN);
    grant(plan, REPLICA_TOKEN, "replicate", "*", NULL);
    plan->is_guarded = true;
}

/* ---- Behind a load balancer ---- */

bool server_is_balanced(const struct spec *spec)
{
    return balancer_takes(spec, SERVER_PORT);
}

bool server_steps_aside(const struct spec *spec)
{
    return balancer_is_always_direct(spec) && server_is_balanced(spec);
}

int server_node_port(const struct spec *spec)
{
    return server_steps_aside(spec) ? spec_inner_port(spec, SERVER_ASIDE_PORT) : SERVER_PORT;
}

void server_open_aside(struct spec *spec)
{
    json_object *server = json_get(spec->document, "memories_server");
    if (!server || !server_steps_aside(spec))
        return;
    int port = spec_use_inner_port(spec, SERVER_ASIDE_PORT);
    spec->failed |= json_set_int(server, "port", port);
    spec_open_bypass(spec, port, SERVER_PORT);
}

const char *server_target(struct spec *spec, const char *host)
{
    const char *target =
        host ? plugin_format(spec->call, "%s:%d", host, spec_inner_port(spec, SERVER_PROXY_PORT)) : NULL;
    spec->failed |= !target;
    return target;
}

struct balancer_offer server_offer(struct spec *spec, const char *host)
{
    return (struct balancer_offer){
        .port = SERVER_PORT,
        .target = server_target(spec, host),
        .check = SERVER_READY_PATH,
        .is_server = true,
    };
}

void server_add_hold_option(struct spec *spec, json_object *command)
{
    if (server_is_balanced(spec))
        SPEC_ADD_WORDS(spec, command, "--hold", plugin_format(spec->call, "%" PRId64, balancer_hold_s(spec)));
}

void server_stop_before(struct spec *spec, json_object *bootstrap, const char *service)
{
    json_object *server = json_find(json_get_array(bootstrap, "services"), "name", SERVICE);
    spec->failed |= json_set_string(server, "stops_before", service);
}

void server_open_proxy_port(struct spec *spec)
{
    spec_open(spec, &(struct spec_opening){ "memories-proxies", "tcp", "network", (int[]){ SERVER_PROXY_PORT }, 1 });
}

/* ---- Commands ---- */

void server_add_gateway_options(const struct server_plan *plan, json_object *command)
{
    static const char *const rates[][2] = { { "rate", "--rate" }, { "write_rate", "--write-rate" } };
    struct spec *spec = plan->spec;
    spec->failed |= json_add_string(command, "--gateway");
    if (json_get_bool(spec->request, "on_this_machine", false))
        spec->failed |= json_add_string(command, "--plain");
    for (size_t i = 0; i < ARRAY_COUNT(rates); i++) {
        int64_t rate = json_get_int(gateway_of(spec), rates[i][0], 0);
        if (rate)
            SPEC_ADD_WORDS(spec, command, rates[i][1], plugin_format(spec->call, "%" PRId64, rate));
    }
    if (server_is_balanced(spec))
        SPEC_ADD_WORDS(spec, command, "--proxy-port",
                       plugin_format(spec->call, "%d", spec_inner_port(spec, SERVER_PROXY_PORT)));
    server_add_hold_option(spec, command);
    if (!json_get_bool(json_get_object(spec->config, "server"), "exact_search", true))
        spec->failed |= json_add_string(command, "--approximate-search");
}

void server_add_rules(struct spec *spec, json_object *service, const char *field)
{
    static const struct {
        const char *rule, *variable;
    } later_rules[] = {
        { RULE_FORGET_NEEDS_COUNT, SERVER_FORGET_NEEDS_COUNT },
        { RULE_REFUSE_EMPTY_FILTERS, SERVER_REFUSE_EMPTY_FILTERS },
        { RULE_IMPORT_CONVERTS_NUMBERS, SERVER_IMPORT_CONVERTS_NUMBERS },
    };

    if (!rule_applies(spec->request, RULE_IMPORT_KEEPS_BOTH))
        spec->failed |= json_set_string(json_ensure_object(service, field), SERVER_IMPORT_KEEPS_BOTH, "false");
    for (size_t i = 0; i < ARRAY_COUNT(later_rules); i++)
        if (later_rule_applies(spec->request, later_rules[i].rule))
            spec->failed |= json_set_string(json_ensure_object(service, field), later_rules[i].variable, "true");
}

void server_add_bare(struct spec *spec, json_object *bootstrap, const char *role)
{
    spec->failed |= !packages_add(bootstrap, SERVICE, SERVICE);
    json_object *service = json_add_new_object(json_ensure_array(bootstrap, "services"));
    spec->failed |= json_set_string(service, "name", SERVICE);
    SPEC_ADD_WORDS(spec, json_set_new_array(service, "command"), SERVICE, "--listen", "%a", "--port",
                   plugin_format(spec->call, "%d", server_node_port(spec)), "--deployment", spec->deployment, "--node",
                   "%n", "--role", role, "--data", "%d");
    spec->failed |= json_set_string(service, "restart", "always");
    if (server_is_balanced(spec))
        spec->failed |= json_set_int(service, "stop_timeout_ms", SERVER_STOP_TIMEOUT_MS);
    spec_set_user(spec, service, NULL);
}

/* The bare service becomes the stand-in of a shipped one, whose command this returns. */
static json_object *add_shipment(struct spec *spec, json_object *bootstrap)
{
    json_object *shipment = json_set_new_object(bootstrap, "shipment");
    json_object *stand_in = json_set_new_object(shipment, "stand_in");
    json_object *program = json_add_new_object(json_set_new_array(shipment, "files"));
    spec->failed |= json_set_int(shipment, "port", spec_use_inner_port(spec, RECEIVER_PORT)) |
                    json_set_bool(shipment, "needs_haproxy", true) | json_set_string(stand_in, "for", TITLE) |
                    json_set_string(stand_in, "where", "config.server") |
                    json_set_string(stand_in, "lack", "answers only /healthz and /v1/info") |
                    json_set_string(program, "path", PLACE SERVICE) | json_set_string(program, "program", SERVICE);
    json_object *bare = json_find(json_get(bootstrap, "services"), "name", SERVICE);
    json_object *service = json_add_new_object(json_set_new_array(shipment, "services"));
    spec->failed |=
        json_take_members(service, bare, (const char *const[]){ "name", "restart", "stop_timeout_ms", NULL });
    spec->failed |=
        json_set_string(json_set_new_object(service, "environment"), "MEMORIES_SERVER_PROGRAM", PLACE SERVICE);
    server_add_rules(spec, service, "environment");
    json_object *command = json_set_new_array(service, "command");
    SPEC_ADD_WORDS(spec, command, PLACE SERVICE);
    for (size_t i = 1; i < json_count(json_get(bare, "command")); i++)
        SPEC_ADD_WORDS(spec, command, json_string_at(json_get(bare, "command"), i));
    return command;
}

struct file {
    const char *option, *path, *member, *value;
};

/* No other service may read the server's keys. */
static void add_file(struct spec *spec, json_object *bootstrap, json_object *command, const struct file *given)
{
    spec->failed |= json_add_object(json_get(json_get(bootstrap, "shipment"), "files"), JSON_TEXT("path", given->path),
                                    JSON_TEXT(given->member, given->value), JSON_TEXT("mode", "0600"),
                                    JSON_TEXT("service", SERVICE));
    SPEC_ADD_WORDS(spec, command, given->option, given->path);
}

json_object *server_add_to_node(const struct server_plan *plan, json_object *bootstrap, const char *role)
{
    static const struct file worker_token = { "--worker-token", PLACE "worker-token", "secret", WORKER_TOKEN };
    const struct file files[] = {
        { "--tokens", PLACE "tokens", "content", plan->tokens },
        { "--digests", PLACE "digests", "secret", "secret:tokens/digests" },
        { "--certificate", PLACE "gateway.crt", "secret", "secret:gateway/certificate" },
        { "--key", PLACE "gateway.key", "secret", "secret:gateway/key" },
        { "--site-certificate", PLACE "site.pem", "content", plan->site_certificate },
    };
    struct spec *spec = plan->spec;
    server_add_bare(spec, bootstrap, role);
    json_object *arguments = add_shipment(spec, bootstrap);
    if (server_is_balanced(spec))
        spec_use_inner_port(spec, SERVER_PROXY_PORT);
    server_add_gateway_options(plan, arguments);
    if (plan->is_guarded) /* where its account can't write there, the first store too waits for `converge` */
        SPEC_ADD_WORDS(spec, arguments, "--witness", "%c/notes.witness");
    for (size_t i = 0; i < ARRAY_COUNT(files); i++)
        if (files[i].value)
            add_file(spec, bootstrap, arguments, &files[i]);
    if (worker_is_wanted(spec)) {
        SPEC_ADD_WORDS(spec, arguments, "--worker", worker_endpoint(spec));
        add_file(spec, bootstrap, arguments, &worker_token);
        worker_add_to_node(spec, bootstrap);
    }
    return arguments;
}
