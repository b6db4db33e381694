/* serve.c - puts the server together, runs it, and takes it apart; see serve.h */
#include "server/main/serve.h"

#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "common/product/shipped_version.h"
#include "common/service/gateway/gateway.h"
#include "common/service/http/tokens.h"
#include "common/service/program/daemon.h"
#include "common/service/program/text_file.h"
#include "server/budget/budget.h"

#define TUNNEL_PATH_BYTES (SCRATCH_PATH_BYTES + 32)
#define LIMIT_PAUSE_MS 900
#define REPLICA_TEND_PAUSE_MS 1000
/* GDAL reads ten notes a request, as fast as it gets them, and takes a refusal for their end. */
#define DEFAULT_RATE 20000
#define DEFAULT_WRITE_RATE 10000
/* All servers and workers of a deployment have this name. */
#define WORKER_CERTIFICATE_NAME "memories-server"

enum tunnel { TUNNEL_LOG, TUNNEL_WORKER };

struct server {
    const struct options *options;
    struct daemon daemon;
    char *primary_token;
    struct api api;
    struct search_queue searches, builds;
    struct guard guard;
    int64_t next_limit_ms;
};

/* NULL if the server can keep notes. */
static const char *what_is_missing(const struct server *server)
{
    if (!server->daemon.tokens.count)
        return SERVER_WITHOUT_TOKEN;
    if (!server->options->data && !options_upstream(server->options))
        return "the server has no data directory: start it with --data";
    if (server->options->gateway && !*server->daemon.haproxy)
        return "HAProxy is not installed: apt-get install haproxy, and restart the server";
    return NULL;
}

static int plan_other_service(const struct options *options, struct arena *arena, struct gateway_settings *settings,
                              struct problem *problem)
{
    const struct gateway_rule rules[] = {
        { "GET", options->health_path, RIGHT_NONE, OPEN_BODY_BYTES_MAX, false },
        { "GET", NULL, RIGHT_READ, BULK_BYTES_MAX, false },
        { "OPTIONS", NULL, RIGHT_READ, BULK_BYTES_MAX, false },
        { NULL, NULL, RIGHT_WRITE, BULK_BYTES_MAX, false },
    };
    struct gateway_rule *copy = arena_take(arena, 1, sizeof rules);
    struct endpoint *servers = arena_take(arena, options->gateway_for.count, sizeof *servers);
    if (!copy || !servers)
        return problem_no_memory(problem);
    memcpy(copy, rules, sizeof rules);
    size_t first = options->health_path ? 0 : 1;
    settings->rules = copy + first;
    settings->rule_count = sizeof rules / sizeof rules[0] - first;
    for (size_t i = 0; i < options->gateway_for.count; i++)
        endpoint_parse(options->gateway_for.items[i], &servers[i]);
    settings->servers = servers;
    settings->server_count = options->gateway_for.count;
    return 0;
}

static int plan_log_tunnel(const struct options *options, struct arena *arena, struct gateway_tunnel *tunnel,
                           struct problem *problem)
{
    *tunnel = (struct gateway_tunnel){ .name = options->upstream_name,
                                       .authority = options->authority,
                                       .client = { options->client_certificate, options->client_key } };
    endpoint_parse(options_upstream(options), &tunnel->upstream);
    if (!tunnel->name && !(tunnel->name = arena_copy(arena, tunnel->upstream.host, strlen(tunnel->upstream.host))))
        return problem_no_memory(problem);
    return 0;
}

/* Sets all that daemon_start_gateway does not. The settings' parts lie in the arena. */
static int plan_gateway(const struct options *options, struct arena *arena, struct gateway_settings *settings,
                        struct problem *problem)
{
    *settings = (struct gateway_settings){
        .identity = { options->certificate, options->key },
        .site = { .certificate = options->site_certificate },
        .takes_plain_tokens = options->plain,
        .rate = options->rate ? options->rate : DEFAULT_RATE,
        .write_rate = options->write_rate ? options->write_rate : DEFAULT_WRITE_RATE,
        .timeout_s = options->request_timeout_s,
        .health_path = options->health_path,
        .requests_max = SERVICE_REQUESTS_MAX,
        .tunnels[TUNNEL_WORKER] = { .name = WORKER_CERTIFICATE_NAME, .authority = options->worker_authority },
    };
    if (options->worker_authority)
        endpoint_parse(options->worker, &settings->tunnels[TUNNEL_WORKER].upstream);
    if (options->authority && plan_log_tunnel(options, arena, &settings->tunnels[TUNNEL_LOG], problem))
        return problem->status;
    return options->gateway_for.count ? plan_other_service(options, arena, settings, problem) : 0;
}

static const char *tunnel_path(const struct server *server, enum tunnel tunnel, char path[TUNNEL_PATH_BYTES])
{
    snprintf(path, TUNNEL_PATH_BYTES, "%s/" GATEWAY_TUNNEL_SOCKET, server->daemon.scratch.path, (size_t)tunnel);
    return path;
}

static int open_relay(struct server *server, struct problem *problem)
{
    const struct options *options = server->options;
    struct api *api = &server->api;
    AUTO_FREE char *token = NULL;
    char tunnel[TUNNEL_PATH_BYTES];
    if (!options->worker)
        return 0;
    if (text_file_read_token("--worker-token", options->worker_token, &token, problem))
        return problem->status;
    const char *address = options->worker_authority ? tunnel_path(server, TUNNEL_WORKER, tunnel) : options->worker;
    return FIRST_FAILURE(relay_open(address, token, &api->relay, problem),
                         embedder_open(api->store, api->log, api->relay, &api->embedder, problem));
}

static int open_kind_of_log(struct server *server, struct problem *problem)
{
    const struct options *options = server->options;
    struct api *api = &server->api;
    char tunnel[TUNNEL_PATH_BYTES];
    const char *address = options->authority ? tunnel_path(server, TUNNEL_LOG, tunnel) : options_upstream(options);
    if (options->etcd)
        return log_open_etcd(api->store, address, (int64_t)options->etcd_quota_mib << 20, options->node, &api->log,
                             problem);
    if (!options->primary)
        return log_open_own(api->store, &api->log, problem);
    if (text_file_read_token("--primary-token", options->primary_token, &server->primary_token, problem))
        return problem->status;
    return log_open_primary(api->store, address, server->primary_token, &api->log, problem);
}

static int open_log(struct server *server, struct problem *problem)
{
    if (open_kind_of_log(server, problem))
        return problem->status;
    log_hold_requests(server->api.log, (int64_t)server->options->hold_s * 1000);
    return 0;
}

static int find_store(struct server *server, struct finding *finding, struct problem *problem)
{
    if (server->options->data)
        return data_find_store(server->options->data, finding, problem);
    if (scratch_ensure(&server->daemon.scratch, problem))
        return problem->status;
    snprintf(finding->store, PATH_MAX, "%s/notes", server->daemon.scratch.path);
    return 0;
}

/* A cgroup's limit can change at any time. */
static void follow_memory_limit(struct server *server)
{
    if (clock_monotonic_ms() < server->next_limit_ms)
        return;

    limit_apply((size_t)server->options->memory_mib << 20);
    server->next_limit_ms = clock_monotonic_ms() + LIMIT_PAUSE_MS;
}

/* A store that has failed its check is opened again, which refuses it or sets it aside. */
static int64_t tend_store(void *context)
{
    struct server *server = context;
    follow_memory_limit(server);
    if (server->api.store && store_is_suspect(server->api.store))
        return -1;
    return options_upstream(server->options) ? REPLICA_TEND_PAUSE_MS : guard_tend(&server->guard);
}

static int open_store(struct server *server, struct problem *problem)
{
    struct api *api = &server->api;
    enum store_role role = options_upstream(server->options) ? STORE_REPLICA : STORE_PRIMARY;
    struct finding finding = { 0 };
    if (find_store(server, &finding, problem) ||
        (role == STORE_PRIMARY &&
         guard_judge(&server->guard, server->options, &finding, &server->daemon.arena, problem)))
        return problem->status;
    server->daemon.tend = tend_store;
    server->daemon.context = server;
    if (api->awaits_notes)
        return 0;
    return FIRST_FAILURE(store_open(finding.store, role, &api->store, problem),
                         search_open(api->store, &api->search, problem));
}

static const struct route *const *served_tables(const struct server *server)
{
    static const struct route *const none[] = { NULL };
    return server->api.missing ? none : server->api.awaits_notes ? server->guard.tables : route_tables;
}

static int start_gateway(struct server *server, struct problem *problem)
{
    const struct options *options = server->options;
    struct gateway_settings settings;
    if (options->proxy_port &&
        daemon_listen_for_proxies(&server->daemon, options->address, options->proxy_port, problem))
        return problem->status;
    if (plan_gateway(options, &server->daemon.arena, &settings, problem))
        return problem->status;
    return daemon_start_gateway(&server->daemon, &settings, served_tables(server), problem);
}

static struct service_memory memory_of_service(void)
{
    return (struct service_memory){ budget_of(SHARE_BODIES), budget_of(SHARE_ANSWERS) };
}

static int start_service(struct server *server, struct problem *problem)
{
    struct service_settings settings = {
        .probes = health_routes,
        .tables = served_tables(server),
        .context = &server->api,
        .takes_plain_tokens = server->options->plain,
        .spool = server->options->data ? server->options->data : server->daemon.scratch.path,
        .timeout_ms = (int64_t)server->options->request_timeout_s * 1000,
        .memory = memory_of_service,
    };
    return daemon_start_service(&server->daemon, &settings, problem);
}

/* A server without notes needs its gateway only for TLS. */
static int start_own_service(struct server *server, struct problem *problem)
{
    const struct options *options = server->options;
    bool has_notes = !(server->api.missing = what_is_missing(server));
    bool has_gateway = *server->daemon.haproxy && (has_notes || options->certificate || options->site_certificate);
    if ((has_notes && open_store(server, problem)) || (has_gateway && start_gateway(server, problem)) ||
        (server->api.store && (open_log(server, problem) || open_relay(server, problem))))
        return problem->status;
    server->api.started_ms = clock_monotonic_ms();
    return start_service(server, problem);
}

/* The tokens that the options and the environment name. */
static int read_client_tokens(const struct options *options, struct tokens *tokens, struct problem *problem)
{
    AUTO_FREE char *lines = NULL;
    AUTO_FREE char *digests = NULL;
    if (options->tokens && (text_file_read(options->tokens, &lines, problem) || tokens_parse(tokens, lines, problem)))
        return FAIL(problem, "--tokens %s: %s", options->tokens, problem->message);
    if (options->digests &&
        (text_file_read(options->digests, &digests, problem) || tokens_parse_digests(tokens, digests, problem)))
        return FAIL(problem, "--digests %s: %s", options->digests, problem->message);
    if (options->tokens && tokens_check(tokens, problem))
        return FAIL(problem, "--tokens %s: %s", options->tokens, problem->message);
    const char *secret = text_of_variable("MEMORIES_SERVER_TOKEN");
    return secret ? tokens_add_secret(tokens, "MEMORIES_SERVER_TOKEN", secret, problem) : 0;
}

static int start(struct server *server, struct problem *problem)
{
    const struct options *options = server->options;
    follow_memory_limit(server);
    if (options->data && access(options->data, R_OK | W_OK | X_OK))
        return FAIL(problem, "--data %s: %m", options->data);
    if (read_client_tokens(options, &server->daemon.tokens, problem) ||
        daemon_listen(&server->daemon, options->address, options->port, problem))
        return problem->status;
    if ((options->gateway || options->gateway_for.count) && !haproxy_find_program(server->daemon.haproxy))
        *server->daemon.haproxy = '\0';
    if (!options->gateway_for.count)
        return start_own_service(server, problem);
    if (!*server->daemon.haproxy)
        return FAIL(problem, "--gateway-for needs HAProxy: apt-get install haproxy");
    server->api.started_ms = clock_monotonic_ms();
    return start_gateway(server, problem);
}

static void announce(const struct server *server)
{
    const struct options *options = server->options;
    fprintf(stderr, "memories-server %s listens on %s port %ld (deployment %s, node %s)\n", SHIPPED_VERSION,
            options->address, server->daemon.port, options->deployment ? options->deployment : "-",
            options->node ? options->node : "-");
    if (server->api.missing && server->daemon.tokens.count)
        fprintf(stderr, "memories-server: can't store notes, because %s\n", server->api.missing);
}

/* Long polls are answered at once, and their clients ask elsewhere. */
static void let_clients_finish(struct server *server)
{
    if (!server->daemon.gateway || !(server->options->proxy_port || server->options->hold_s))
        return;
    daemon_close_ports(&server->daemon);
    if (server->api.store)
        store_interrupt(server->api.store);
    daemon_await_clients(&server->daemon);
}

/* Takes apart as much as start has put together. */
static void stop(struct server *server)
{
    struct api *api = &server->api;
    embedder_interrupt(api->embedder);
    log_interrupt(api->log);
    relay_interrupt(api->relay);
    daemon_stop(&server->daemon);
    embedder_close(api->embedder);
    relay_close(api->relay);
    log_close(api->log);
    guard_end(&server->guard);
    if (api->search)
        search_close(api->search);
    store_close(api->store);
    daemon_clear(&server->daemon);
    free(server->primary_token);
}

/* *received stays 0 if the server has to begin again. */
static int serve_once(struct options *options, int *received, struct problem *problem)
{
    struct server server = {
        .options = options,
        .api = { .deployment = options->deployment,
                 .node = options->node,
                 .role = options->role,
                 .data = options->data,
                 .may_approximate = options->approximate_search,
                 .import_keeps_both = options->import_keeps_both,
                 .import_converts_numbers = options->import_converts_numbers,
                 .forget_needs_count = options->forget_needs_count,
                 .refuses_empty_filters = options->refuses_empty_filters,
                 .searches = &server.searches,
                 .builds = &server.builds },
        .guard.api = &server.api,
    };
    daemon_init(&server.daemon);
    search_queue_init(&server.searches, SEARCHES_RUNNING_MAX, SEARCH_BURST_MS);
    search_queue_init(&server.builds, SEARCHES_BUILDING_MAX, SEARCH_BURST_MS);
    int status = start(&server, problem);
    if (!status) {
        announce(&server);
        options->port = server.daemon.port;
        status = daemon_run(&server.daemon, received, problem);
    }
    if (!status && *received)
        let_clients_finish(&server);
    stop(&server);
    if (!status && *received)
        fprintf(stderr, "memories-server: ended by SIG%s after %lld s\n", sigabbrev_np(*received),
                (long long)(clock_monotonic_ms() - server.api.started_ms) / 1000);
    return status;
}

int serve(const struct options *given, struct problem *problem)
{
    struct options options = *given;
    int received = 0, status = 0;
    while (!status && !received)
        status = serve_once(&options, &received, problem);
    return status;
}
