/* health.c - /healthz and /v1/info: that the server lives, and what it is */
#include <unistd.h>

#include <memories/version.h>

#include "server/api/api.h"
#include "server/base/clock.h"

static void tell_of_notes(struct request *request, const struct api *api)
{
    if (api->missing) {
        request_add_header(request, "Memories-Notes", "missing: %s", api->missing);
        return;
    }
    struct log_figures log = log_figures(api->log);
    if (log.is_in_touch)
        request_add_header(request, "Memories-Notes", "ready");
    else
        request_add_header(request, "Memories-Notes", "waiting: %s", log.why);
}

static void tell_of_worker(struct request *request, struct relay *relay)
{
    struct relay_figures worker = relay_figures(relay);
    request_add_header(request, WORKER_HEALTH_HEADER, "%s%s", worker.is_ready ? "ready" : "waiting: ", worker.why);
}

/* A server that can't write to its data directory is no good to anybody. */
static int answer_health(struct request *request)
{
    const struct api *api = request->context;
    bool is_usable = !api->data || access(api->data, R_OK | W_OK | X_OK) == 0;
    request->status = is_usable ? 200 : 503;
    buffer_printf(&request->answer, "{\"status\":\"%s\"}", is_usable ? "ok" : "data directory not writable");
    tell_of_notes(request, api);
    if (api->relay)
        tell_of_worker(request, api->relay);
    return 0;
}

static int answer_info(struct request *request)
{
    const struct api *api = request->context;
    const struct parameter texts[] = {
        { "deployment", api->deployment },
        { "node", api->node },
        { "role", api->role },
        { "version", MEMORIES_VERSION },
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        buffer_printf(&request->answer, "%c\"%s\":", i ? ',' : '{', texts[i].name);
        buffer_add_string(&request->answer, texts[i].value);
    }
    buffer_printf(&request->answer, ",\"uptime_s\":%lld}", (long long)(monotonic_ms() - api->started_ms) / 1000);
    return 0;
}

const struct route health_routes[] = {
    { .method = "GET", .path = "/healthz", .answer = answer_health },
    { .method = "GET", .path = "/v1/info", .answer = answer_info },
    { 0 },
};
