/* routes.c - all that the worker answers, see routes.h */
#include "server/worker/main/routes.h"

#include "common/base/clock.h"
#include "common/product/shipped_version.h"
#include "common/service/http/relayed.h"
#include "server/worker/models/models.h"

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

const struct route probe_routes[] = {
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

const struct route *const worker_tables[] = { own_routes, model_routes, NULL };
