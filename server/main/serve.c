/* serve.c - puts the server together, runs it, and takes it apart; see serve.h */
#include "server/main/serve.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

#include <memories/version.h>

#include "common/cleanup.h"
#include "server/api/api.h"
#include "server/base/clock.h"
#include "server/base/failure.h"
#include "server/base/local_socket.h"
#include "server/http/service.h"
#include "server/main/credentials.h"
#include "server/main/directories.h"
#include "server/main/front.h"
#include "server/main/routes.h"
#include "server/program/sockets.h"

#define IDLE_PAUSE_MS 3600000

struct server {
    const struct options *options;
    sigset_t signals;
    struct tokens tokens;
    char *primary_token;
    int listener; /* on --listen and --port; -1 once the service has it */
    long port;
    char haproxy[PATH_MAX]; /* empty without a gateway */
    struct arena arena;
    struct gateway *gateway;
    int inner_listener; /* behind the gateway; -1 once the service has it */
    struct scratch scratch;
    struct api api;
    struct service *service;
};

/* Before any thread exists, so that only sigtimedwait sees them. A write that fails is told by its result. */
static void block_signals(sigset_t *signals)
{
    sigemptyset(signals);
    sigaddset(signals, SIGTERM);
    sigaddset(signals, SIGINT);
    sigaddset(signals, SIGCHLD);
    pthread_sigmask(SIG_BLOCK, signals, NULL);
    signal(SIGCHLD, SIG_DFL);
    signal(SIGPIPE, SIG_IGN);
    signal(SIGXFSZ, SIG_IGN);
}

static void raise_open_files(void)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit))
        return;
    limit.rlim_cur = limit.rlim_max;
    setrlimit(RLIMIT_NOFILE, &limit);
}

/* NULL if the server can keep notes. */
static const char *what_is_missing(const struct server *server)
{
    if (!server->tokens.count)
        return "the server has no token";
    if (!server->options->data && !options_upstream(server->options))
        return "the server has no data directory: give it --data";
    if (server->options->gateway && !*server->haproxy)
        return "HAProxy is not installed: apt-get install haproxy, and restart the server";
    return NULL;
}

static int open_log(struct server *server, struct problem *problem)
{
    const struct options *options = server->options;
    struct api *api = &server->api;
    char tunnel[SCRATCH_PATH_BYTES + sizeof "/" GATEWAY_TUNNEL_SOCKET];
    snprintf(tunnel, sizeof tunnel, "%s/" GATEWAY_TUNNEL_SOCKET, server->scratch.path);
    const char *address = options->authority ? tunnel : options_upstream(options);
    if (options->etcd)
        return log_open_etcd(api->store, address, (int64_t)options->etcd_quota_mib << 20, &api->log, problem);
    if (!options->primary)
        return log_open_own(api->store, &api->log, problem);
    if (credentials_read_primary_token(options, &server->primary_token, problem))
        return problem->status;
    return log_open_primary(api->store, address, server->primary_token, &api->log, problem);
}

static int find_store(struct server *server, char directory[PATH_MAX], struct problem *problem)
{
    if (server->options->data)
        return data_find_store(server->options->data, directory, problem);
    if (scratch_ensure(&server->scratch, problem))
        return problem->status;
    snprintf(directory, PATH_MAX, "%s/notes", server->scratch.path);
    return 0;
}

static int open_store(struct server *server, struct problem *problem)
{
    struct api *api = &server->api;
    enum store_role role = options_upstream(server->options) ? STORE_REPLICA : STORE_PRIMARY;
    char directory[PATH_MAX];
    if (find_store(server, directory, problem) || store_open(directory, role, &api->store, problem))
        return problem->status;
    return search_open(api->store, &api->search, problem);
}

static const struct route *const *served_tables(const struct server *server)
{
    static const struct route *const none[] = { NULL };
    return server->api.missing ? none : route_tables;
}

static int start_gateway(struct server *server, struct problem *problem)
{
    struct gateway_settings settings;
    if (scratch_ensure(&server->scratch, problem) ||
        front_plan(server->options, served_tables(server), &server->arena, &settings, problem))
        return problem->status;
    settings.program = server->haproxy;
    settings.directory = server->scratch.path;
    settings.listener = server->listener;
    settings.tokens = &server->tokens;
    if (!settings.server_count &&
        local_socket_listen(settings.directory, GATEWAY_SERVICE_SOCKET, &server->inner_listener, problem))
        return problem->status;
    return gateway_start(&settings, &server->gateway, problem);
}

static int start_service(struct server *server, struct problem *problem)
{
    const struct service_settings settings = {
        .probes = health_routes,
        .tables = served_tables(server),
        .context = &server->api,
        .tokens = &server->tokens,
        .is_behind_gateway = server->gateway,
        .takes_plain_tokens = server->options->plain,
        .spool = server->options->data ? server->options->data : server->scratch.path,
        .timeout_ms = (int64_t)server->options->request_timeout_s * 1000,
    };
    int *owner = server->gateway ? &server->inner_listener : &server->listener, listener = *owner;
    *owner = -1;
    return service_start(&settings, listener, &server->service, problem);
}

/* A server without notes needs its gateway only for TLS. */
static int start_own_service(struct server *server, struct problem *problem)
{
    const struct options *options = server->options;
    bool has_notes = !(server->api.missing = what_is_missing(server));
    bool has_gateway = *server->haproxy && (has_notes || options->certificate || options->site_certificate);
    if ((has_notes && open_store(server, problem)) || (has_gateway && start_gateway(server, problem)) ||
        (has_notes && open_log(server, problem)))
        return problem->status;
    server->api.started_ms = monotonic_ms();
    return start_service(server, problem);
}

static int start(struct server *server, struct problem *problem)
{
    const struct options *options = server->options;
    if (options->data && access(options->data, R_OK | W_OK | X_OK))
        return FAIL(problem, "--data %s: %m", options->data);
    if (credentials_read_tokens(options, &server->tokens, problem) ||
        socket_listen(options->address, &server->port, &server->listener, problem))
        return problem->status;
    if ((options->gateway || options->gateway_for.count) && !gateway_find_program(server->haproxy))
        *server->haproxy = '\0';
    if (!options->gateway_for.count)
        return start_own_service(server, problem);
    if (!*server->haproxy)
        return FAIL(problem, "--gateway-for needs HAProxy: apt-get install haproxy");
    server->api.started_ms = monotonic_ms();
    return start_gateway(server, problem);
}

static void announce(const struct server *server)
{
    const struct options *options = server->options;
    fprintf(stderr, "memories-server %s listens on %s port %ld (deployment %s, node %s)\n", MEMORIES_VERSION,
            options->address, server->port, options->deployment ? options->deployment : "-",
            options->node ? options->node : "-");
    if (server->api.missing && server->tokens.count)
        fprintf(stderr, "memories-server: keeps no notes, since %s\n", server->api.missing);
}

/* Waits for the signal to end, and meanwhile looks after slow clients and the gateway. */
static int run(struct server *server, int *received, struct problem *problem)
{
    for (;;) {
        int64_t left_ms = server->service ? service_enforce_deadlines(server->service) : IDLE_PAUSE_MS;
        struct timespec left = { .tv_sec = left_ms / 1000, .tv_nsec = left_ms % 1000 * 1000000 };
        *received = sigtimedwait(&server->signals, NULL, &left);
        if (*received == SIGTERM || *received == SIGINT)
            return 0;
        if (*received == SIGCHLD && server->gateway && gateway_supervise(server->gateway, problem))
            return problem->status;
    }
}

/* Takes apart as much as start has put together. */
static void stop(struct server *server)
{
    struct api *api = &server->api;
    log_interrupt(api->log);
    if (server->service)
        service_stop(server->service);
    gateway_stop(server->gateway);
    log_close(api->log);
    if (api->search)
        search_close(api->search);
    if (api->store)
        store_close(api->store);
    cleanup_fd(&server->listener);
    cleanup_fd(&server->inner_listener);
    arena_clear(&server->arena);
    scratch_remove(&server->scratch);
    tokens_clear(&server->tokens);
    free(server->primary_token);
}

int serve(const struct options *options, struct problem *problem)
{
    struct server server = {
        .options = options,
        .listener = -1,
        .inner_listener = -1,
        .port = options->port,
        .api = { .deployment = options->deployment,
                 .node = options->node,
                 .role = options->role,
                 .data = options->data },
    };
    block_signals(&server.signals);
    raise_open_files();
    int received = 0, status = start(&server, problem);
    if (!status) {
        announce(&server);
        status = run(&server, &received, problem);
    }
    stop(&server);
    if (!status)
        fprintf(stderr, "memories-server: ended by SIG%s after %lld s\n", sigabbrev_np(received),
                (long long)(monotonic_ms() - server.api.started_ms) / 1000);
    return status;
}
