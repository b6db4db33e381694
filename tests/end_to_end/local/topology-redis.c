/*
 * topology-redis.c - three real Redis servers, by the installed kit alone: a cluster that speaks no HTTP
 *
 * A server starts as a replica of itself. `converge` promotes one if there is no primary, and the others follow it at
 * its public address, with a generated password. Operators have only the port with TLS.
 */
#include <memories/kit.h>
#include <stdlib.h>
#include <string.h>

#define NODES 3
#define END "end-of-answer"

static const int plain_port = 7379, tls_port = 7380;

MEMORIES_PLUGIN_DESCRIPTION(description, "{\"version\": 1, \"summary\": \"Redis\", \"schema\": {\"properties\": {"
                                         "\"open_check\": {\"type\": \"boolean\"}}}}")

static int32_t describe(struct memories_call *call)
{
    return plugin_host->result(call, description);
}

/* ---- The plan ---- */

static const char start[] = "exec redis-server - <<END\n"
                            "bind %a\nport 7379\ntls-port 7380\ndir %d\nsave 3600 1\nreplicaof %r 7379\n"
                            "repl-diskless-sync-delay 0\nshutdown-timeout 1\n"
                            "tls-ca-cert-file %c/ca.crt\ntls-cert-file %c/node.crt\ntls-key-file %c/node.key\n"
                            "tls-auth-clients optional\n"
                            "masterauth $(cat %c/password)\n"
                            "user default on >$(cat %c/password) >$(cat %c/spare) ~* &* +@all\n"
                            "user probe on nopass +role\n"
                            "END\n";

/* With QUIT a replica fails the check at once. */
static json_object *new_steps(bool is_open)
{
    return json_tokener_parse(is_open ? "[{'send': 'AUTH probe #$x\\r\\nROLE\\r\\n'}, {'send_hex': '515549540d0a'},"
                                        " {'expect_hex': '6d6173746572'}]"
                                      : "[{'send': 'AUTH %{secret:token/password}\\r\\n'}, {'expect': '+OK'},"
                                        " {'send': 'ROLE\\r\\nQUIT\\r\\n'}, {'expect': 'master'}]");
}

static void put_secret(struct memories_kit_spec *spec, json_object *bootstrap, const char *path, const char *reference)
{
    json_object *file = json_add_new_object(json_ensure_array(bootstrap, "files"));
    spec->failed |= json_set_string(file, "path", path) || json_set_string(file, "secret", reference) ||
                    json_set_string(file, "mode", "0600");
}

static void put_node(struct memories_kit_spec *spec, const char *name)
{
    json_object *bootstrap = spec_add_node(spec, name, "member", NULL);
    put_secret(spec, bootstrap, "%c/password", "secret:token/password");
    put_secret(spec, bootstrap, "%c/spare", "secret:token/spare");
    put_secret(spec, bootstrap, "%c/ca.crt", "secret:ca/certificate");
    put_secret(spec, bootstrap, "%c/node.crt", plugin_format(spec->call, "secret:node/%s/certificate", name));
    put_secret(spec, bootstrap, "%c/node.key", plugin_format(spec->call, "secret:node/%s/key", name));
    json_object *service = json_add_new_object(json_set_new_array(bootstrap, "services"));
    spec->failed |= json_set_string(service, "name", "redis") || json_set_string(service, "restart", "always") ||
                    json_set(bootstrap, "ports", json_tokener_parse("[7379, 7380]"));
    SPEC_ADD_WORDS(spec, json_set_new_array(service, "command"), "sh", "-c", start);
}

static int32_t put_balancer(struct memories_kit_spec *spec)
{
    static const char *const targets[] = { "%{node1}:7379", "%{node2}:7379", "%{node3}:7379" };
    bool is_open = json_get_bool(spec->config, "open_check", false);
    AUTO_JSON json_object *steps = new_steps(is_open);
    const struct memories_kit_balancer_primary primary = { targets, NODES, is_open ? tls_port : plain_port,
                                                           7381,    steps, is_open };
    const struct memories_kit_balancer_offer offer = { .port = plain_port, .primary = &primary };
    const struct memories_kit_balancer_options options = { &offer, 1, BALANCER_NODE_DIRECTORY, true };
    struct memories_kit_balancer_setup setup;
    int32_t code = balancer_plan(&setup, spec, &options);
    for (size_t i = 0; !code && i < NODES; i++) {
        balancer_add_to_node(&setup, spec, json_get(json_at(spec->nodes, i), "bootstrap"));
        balancer_add_member(spec, json_get_string(json_at(spec->nodes, i), "name"));
    }
    return code;
}

static int32_t plan(struct memories_call *call, const char *request)
{
    const struct memories_kit_spec_opening openings[] = {
        { "replicas", "tcp", SPEC_NODES, &plain_port, 1 },
        { "operators", "tcp", SPEC_OPERATORS, (int[]){ tls_port, SPEC_RECEIVER_PORT }, 2 },
    };
    AUTO_SPEC struct memories_kit_spec spec = { 0 };
    int32_t code = spec_begin(&spec, call, request, "redis");
    if (code || (code = spec_network(&spec, openings, 2)))
        return code;
    spec.failed |= json_set(spec.document, "tokens", json_tokener_parse("['password', 'spare']")) ||
                   json_set(spec.document, "rotation", json_tokener_parse("{'password': 'spare'}")) ||
                   json_set(spec.document, "rollout", json_tokener_parse("{'max_unavailable': 1}")) ||
                   json_set(spec.document, "client_ports", json_tokener_parse("[7379]"));
    for (int i = 1; i <= NODES; i++)
        put_node(&spec, plugin_format(call, "node%d", i));
    code = balancer_is_wanted(&spec) ? put_balancer(&spec) : MEMORIES_OK;
    return code ? code : spec_finish(&spec);
}

/* ---- The running servers ---- */

struct server {
    const char *name, *address, *info;
    bool answers, is_primary, follows;
    long long offset;
};

/* The answer, or why there is none. */
static const char *ask(struct memories_call *call, const struct server *server, const char *command)
{
    const char *password = plugin_host->secret(call, "secret:token/password", &(size_t){ 0 });
    const char *text = password ? plugin_format(call, "AUTH %s\r\n%s\r\nECHO " END "\r\n", password, command) : NULL;
    if (!text || !server->address)
        return "not asked";
    struct memories_http_request request =
        tcp_node_request(call, http_authority(call, server->address, tls_port), text, strlen(text), END "\r\n");
    request.url = plugin_format(call, "tls://%s", server->name);
    request.identity = "deployment";
    const struct memories_http_response *response;
    return http_send_all(call, &request, 1, &response) ? "not sent"
           : response->status                          ? response->body
                                                       : response->error;
}

/* Returns the primary, or else the one that is furthest. */
static struct server *survey(struct memories_call *call, json_object *request, struct server servers[NODES])
{
    struct server *best = servers;
    for (size_t i = 0; i < NODES; i++) {
        json_object *node = json_at(json_get(request, "nodes"), i);
        struct server *server = &servers[i];
        server->name = json_get_string(node, "name");
        server->address = json_get_string(json_get(node, "outputs"), "address");
        server->info = ask(call, server, "INFO replication");
        const char *offset = strstr(server->info, "master_repl_offset:");
        server->answers = offset;
        server->offset = offset ? atoll(strchr(offset, ':') + 1) : -1;
        server->is_primary = strstr(server->info, "role:master");
        server->follows = strstr(server->info, "master_link_status:up");
        if (!best->is_primary && (server->is_primary || server->offset > best->offset))
            best = server;
    }
    return best;
}

static int32_t converge(struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request");
    if (!request)
        return MEMORIES_INTERNAL;
    struct server servers[NODES], *best = survey(call, request, servers);
    const char *waiting = NULL;
    for (struct server *server = servers; server < servers + NODES; server++) {
        if (server == best ? server->is_primary : server->follows)
            continue;
        waiting = server->answers ? "waiting for the replicas" : server->info;
        ask(call, server,
            server == best ? "REPLICAOF NO ONE" : plugin_format(call, "REPLICAOF %s 7379", best->address));
    }
    json_object *answer = json_object_new_object();
    json_set_bool(answer, "done", !waiting);
    json_set_int(answer, "poll_after_ms", 100);
    if (waiting)
        json_set_string(answer, "message", waiting);
    return plugin_result(call, answer);
}

static void put_route(struct memories_call *call, const struct server servers[NODES], json_object *answer)
{
    json_object *route = json_set_new_object(answer, "route");
    json_set_string(route, "protocol", "tcp");
    json_set_int(route, "primary_check_port", plain_port);
    json_set(route, "check_steps", new_steps(false));
    for (size_t i = 0; i < NODES; i++)
        json_add_string(json_ensure_array(route, "targets"), http_authority(call, servers[i].address, plain_port));
    json_set_string(json_get(answer, "environment"), "REDIS_URL", "redis://memories-route-host:memories-route-port");
}

static int32_t status(struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request");
    if (!request)
        return MEMORIES_INTERNAL;
    struct server servers[NODES], *best = survey(call, request, servers);
    json_object *answer = json_object_new_object();
    int working = 0;
    for (const struct server *server = servers; server < servers + NODES && server->name; server++) {
        json_object *member = json_add_new_object(json_ensure_array(answer, "members"));
        json_set_string(member, "name", server->name);
        json_set_string(member, "role", "member");
        json_set_string(member, "address", server->address);
        json_set_bool(member, "healthy", server->is_primary || server->follows);
        working += server->is_primary || server->follows;
    }
    json_set_string(answer, "status", working == NODES ? "running" : working ? "degraded" : "unavailable");
    json_set_string(answer, "leader", best->is_primary ? best->name : NULL);
    json_set_string(json_set_new_object(answer, "environment"), "REDISCLI_AUTH", "secret:token/password");
    if (json_get_bool(json_get(request, "user"), "takes_route", false))
        put_route(call, servers, answer);
    return plugin_result(call, answer);
}

static const struct memories_topology_ops ops = {
    .size = sizeof ops, .init = plugin_init, .describe = describe, .plan = plan, .converge = converge, .status = status
};

MEMORIES_PLUGIN(topology, redis, "1.0.0", "Apache-2.0", NULL, MEMORIES_THREADS_CONCURRENT, 0, &ops, sizeof ops)
