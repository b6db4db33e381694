/* serve.c - puts the worker and its routes together, runs it, and takes it apart; see serve.h */
#include "server/worker/main/serve.h"

#include <stdio.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/product/shipped_version.h"
#include "common/service/http/relayed.h"
#include "common/service/program/daemon.h"
#include "common/service/program/text_file.h"
#include "server/worker/fetch/fetch.h"
#include "server/worker/models/models.h"
#include "server/worker/sources/sources.h"

#define REQUEST_TIMEOUT_S 10
#define ANY_RATE 1000000000 /* the servers' gateways limit the clients */

/* The context of all routes. No request changes it. */
struct worker {
    struct settings settings; /* first, since it is the context of the models' routes */
    struct sources *sources;
    int64_t started_ms; /* of the monotonic clock */
    bool has_landlock;
};

#ifdef HAVE_GDAL
#define HAS_GDAL "true"
#else
#define HAS_GDAL "false"
#endif

static int answer_health(struct request *request)
{
    request_add_header(request, WORKER_HEALTH_HEADER, "ready");
    buffer_add(&request->answer, "{\"status\":\"ok\"}");
    return 0;
}

static int answer_info(struct request *request)
{
    const struct worker *worker = request->context;
    buffer_printf(&request->answer,
                  "{\"role\":\"worker\",\"version\":\"" SHIPPED_VERSION "\",\"gdal\":" HAS_GDAL
                  ",\"landlock\":%s,\"uptime_s\":%lld}",
                  worker->has_landlock ? "true" : "false",
                  (long long)(clock_monotonic_ms() - worker->started_ms) / 1000);
    return 0;
}

static int answer_sources(struct request *request)
{
    const struct worker *worker = request->context;
    return sources_answer_list(worker->sources, request);
}

static int answer_source(struct request *request)
{
    const struct worker *worker = request->context;
    return sources_answer(worker->sources, request);
}

static const struct route probe_routes[] = {
    { .method = "GET", .path = "/healthz", .answer = answer_health },
    { .method = "GET", .path = "/v1/info", .answer = answer_info },
    { 0 },
};

static const struct route own_routes[] = {
    { .method = "GET", .path = WORKER_READY_PATH, .right = RIGHT_READ, .answer = answer_health },
    { .method = "GET", .path = "/v1/sources", .right = RIGHT_READ, .answer = answer_sources },
    { .method = "GET", .path = "/v1/sources/*", .right = RIGHT_READ, .answer = answer_source, .is_abortable = true },
    /* The same with a note's place, which is too long for a URL. */
    { .method = "POST", .path = "/v1/sources/*", .right = RIGHT_READ, .answer = answer_source, .is_abortable = true },
    { 0 },
};

/* All but the probes. The last one is NULL. */
static const struct route *const worker_tables[] = { own_routes, model_routes, NULL };

struct program {
    const struct options *options;
    struct daemon daemon;
    bool can_fetch;
    struct worker worker;
};

static int blame_settings(const struct program *program, struct problem *problem)
{
    return FAIL(problem, "--settings %s: %s%s%s", program->options->settings, problem->where,
                *problem->where ? ": " : "", problem->message);
}

/* The libraries get the cache for their temporary files. */
static int confine(struct program *program, const char *cache, struct problem *problem)
{
    if (access(cache, R_OK | W_OK | X_OK) || setenv("TMPDIR", cache, true))
        return FAIL(problem, "--cache %s: %m", cache);
    return FIRST_FAILURE(confine_memory(program->options->memory_mib, problem),
                         confine_writing(cache, program->daemon.scratch.path, &program->worker.has_landlock, problem));
}

static int open_worker(struct program *program, struct problem *problem)
{
    const struct options *options = program->options;
    struct worker *worker = &program->worker;
    const char *cache = options->cache ? options->cache : program->daemon.scratch.path;
    if (((options->gateway || !options->cache) && scratch_ensure(&program->daemon.scratch, problem)) ||
        confine(program, cache, problem) || fetch_set_up(problem))
        return problem->status;
    program->can_fetch = true;
    if (settings_read(options->settings, &worker->settings, problem) ||
        sources_open(&worker->settings, cache, &worker->sources, problem))
        return blame_settings(program, problem);
    return 0;
}

static int read_token(struct program *program, struct problem *problem)
{
    AUTO_FREE char *token = NULL;
    return FIRST_FAILURE(text_file_read_token("--token", program->options->token, &token, problem),
                         tokens_add_secret(&program->daemon.tokens, "--token", token, problem));
}

static int start_gateway(struct program *program, struct problem *problem)
{
    const struct options *options = program->options;
    struct gateway_settings settings = {
        .identity = { options->certificate, options->key },
        .takes_plain_tokens = options->plain,
        .rate = ANY_RATE,
        .write_rate = ANY_RATE,
        .timeout_s = REQUEST_TIMEOUT_S,
        .requests_max = SERVICE_REQUESTS_MAX,
    };
    if (!haproxy_find_program(program->daemon.haproxy))
        return FAIL(problem, "--gateway needs HAProxy: apt-get install haproxy");
    return daemon_start_gateway(&program->daemon, &settings, worker_tables, problem);
}

static int start(struct program *program, struct problem *problem)
{
    const struct options *options = program->options;
    struct service_settings settings = {
        .probes = probe_routes,
        .tables = worker_tables,
        .context = &program->worker,
        .takes_plain_tokens = options->plain,
        .is_relayed = true,
        .timeout_ms = REQUEST_TIMEOUT_S * 1000,
    };
    if (read_token(program, problem) || open_worker(program, problem) ||
        daemon_listen(&program->daemon, options->address, options->port, problem) ||
        (options->gateway && start_gateway(program, problem)))
        return problem->status;
    program->worker.started_ms = clock_monotonic_ms();
    return daemon_start_service(&program->daemon, &settings, problem);
}

/* Takes apart as much as has been put together. */
static void stop(struct program *program)
{
    if (program->can_fetch)
        fetch_interrupt();
    daemon_stop(&program->daemon);
    sources_close(program->worker.sources);
    settings_clear(&program->worker.settings);
    if (program->can_fetch)
        fetch_tear_down();
    daemon_clear(&program->daemon);
}

int serve(const struct options *options, struct problem *problem)
{
    struct program program = { .options = options };
    daemon_init(&program.daemon);
    int received = 0, status = start(&program, problem);
    if (!status) {
        fprintf(stderr, "memories-worker %s listens on %s port %ld (sources: %zu, models: %zu)\n", SHIPPED_VERSION,
                options->address, program.daemon.port, program.worker.settings.source_count,
                program.worker.settings.model_count);
        status = daemon_run(&program.daemon, &received, problem);
    }
    stop(&program);
    if (!status)
        fprintf(stderr, "memories-worker: ended by SIG%s after %lld s\n", sigabbrev_np(received),
                (long long)(clock_monotonic_ms() - program.worker.started_ms) / 1000);
    return status;
}

int check_settings(const struct options *options, struct problem *problem)
{
    struct program program = { .options = options };
    daemon_init(&program.daemon);
    int status = open_worker(&program, problem);
    if (!status && sources_check_files(program.worker.sources, problem))
        status = blame_settings(&program, problem);
    stop(&program);
    return status;
}
