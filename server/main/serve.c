/* serve.c - puts the server together, runs it, and takes it apart; see serve.h */
#include "server/main/serve.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>

#include <memories/version.h>

#include "common/cleanup.h"
#include "server/api/api.h"
#include "server/base/clock.h"
#include "server/base/failure.h"
#include "server/http/service.h"
#include "server/main/credentials.h"
#include "server/main/directories.h"
#include "server/main/routes.h"
#include "server/main/sockets.h"

struct server {
    const struct options *options;
    sigset_t signals;
    struct tokens tokens;
    char *primary_token;
    int listener; /* on --listen and --port; -1 once the service has it */
    long port;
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
    pthread_sigmask(SIG_BLOCK, signals, NULL);
    signal(SIGPIPE, SIG_IGN);
    signal(SIGXFSZ, SIG_IGN);
}

/* NULL if the server can keep notes. */
static const char *what_is_missing(const struct server *server)
{
    if (!server->tokens.count)
        return "the server has no token";
    if (!server->options->data && !options_upstream(server->options))
        return "the server has no data directory: give it --data";
    return NULL;
}

static int open_log(struct server *server, struct problem *problem)
{
    const struct options *options = server->options;
    struct api *api = &server->api;
    const char *address = options_upstream(options);
    if (options->etcd)
        return log_open_etcd(api->store, address, (int64_t)options->etcd_quota_mib << 20, &api->log, problem);
    if (!options->primary)
        return log_open_own(api->store, &api->log, problem);
    if (credentials_read_primary_token(options, &server->primary_token, problem))
        return problem->status;
    return log_open_primary(api->store, address, server->primary_token, &api->log, problem);
}

static const char *notes_parent(const struct server *server)
{
    return server->options->data ? server->options->data : server->scratch.path;
}

static int open_notes(struct server *server, struct problem *problem)
{
    struct api *api = &server->api;
    enum store_role role = options_upstream(server->options) ? STORE_REPLICA : STORE_PRIMARY;
    char directory[PATH_MAX];
    if ((!api->data && scratch_ensure(&server->scratch, problem)) ||
        data_find_store(notes_parent(server), directory, problem) ||
        store_open(directory, role, &api->store, problem) || search_open(api->store, &api->search, problem))
        return problem->status;
    return open_log(server, problem);
}

static int start_service(struct server *server, struct problem *problem)
{
    static const struct route *const no_tables[] = { NULL };
    const struct service_settings settings = {
        .probes = health_routes,
        .tables = server->api.missing ? no_tables : route_tables,
        .context = &server->api,
        .tokens = &server->tokens,
        .takes_plain_tokens = server->options->plain,
        .spool = notes_parent(server),
        .timeout_ms = (int64_t)server->options->request_timeout_s * 1000,
    };
    int listener = server->listener;
    server->listener = -1;
    return service_start(&settings, listener, &server->service, problem);
}

static int start(struct server *server, struct problem *problem)
{
    const struct options *options = server->options;
    if (options->data && access(options->data, R_OK | W_OK | X_OK))
        return FAIL(problem, "--data %s: %m", options->data);
    if (credentials_read_tokens(options, &server->tokens, problem) ||
        socket_listen(options->address, &server->port, &server->listener, problem))
        return problem->status;
    server->api.missing = what_is_missing(server);
    if (!server->api.missing && open_notes(server, problem))
        return problem->status;
    server->api.started_ms = monotonic_ms();
    return start_service(server, problem);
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

/* Waits for the signal to end, and meanwhile ends requests that take too long. */
static int run(struct server *server, int *received)
{
    for (;;) {
        int64_t left_ms = service_enforce_deadlines(server->service);
        struct timespec left = { .tv_sec = left_ms / 1000, .tv_nsec = left_ms % 1000 * 1000000 };
        if ((*received = sigtimedwait(&server->signals, NULL, &left)) > 0)
            return 0;
    }
}

/* Takes apart as much as start has put together. */
static void stop(struct server *server)
{
    struct api *api = &server->api;
    log_interrupt(api->log);
    if (server->service)
        service_stop(server->service);
    log_close(api->log);
    if (api->search)
        search_close(api->search);
    if (api->store)
        store_close(api->store);
    cleanup_fd(&server->listener);
    scratch_remove(&server->scratch);
    tokens_clear(&server->tokens);
    free(server->primary_token);
}

int serve(const struct options *options, struct problem *problem)
{
    struct server server = {
        .options = options,
        .listener = -1,
        .port = options->port,
        .api = { .deployment = options->deployment,
                 .node = options->node,
                 .role = options->role,
                 .data = options->data },
    };
    block_signals(&server.signals);
    int received = 0, status = start(&server, problem);
    if (!status) {
        announce(&server);
        status = run(&server, &received);
    }
    stop(&server);
    if (!status)
        fprintf(stderr, "memories-server: ended by SIG%s after %lld s\n", sigabbrev_np(received),
                (long long)(monotonic_ms() - server.api.started_ms) / 1000);
    return status;
}
