/* health.c - /healthz, /readyz and /v1/info: that the server lives, that it can serve notes, and what it is */
#include <inttypes.h>
#include <unistd.h>

#include "common/base/clock.h"
#include "common/product/gateway.h"
#include "common/product/notes.h"
#include "common/product/room.h"
#include "common/product/shipped_version.h"
#include "server/api/api.h"

static void tell_of_lineage(struct request *request, const struct api *api, const struct log_figures *log)
{
    char lineage[HISTORY_BYTES];
    struct checkpoint checkpoint = store_checkpoint(api->store);
    const char *remark = log->is_detached ? " " SERVER_LINEAGE_DETACHED : "";
    if (store_check_files(api->store, &(struct problem){ 0 }))
        remark = " " SERVER_LINEAGE_DISPLACED;
    if (*checkpoint.history)
        request_add_header(request, SERVER_LINEAGE_HEADER, "%s %" PRId64 "%s", store_lineage(api->store, lineage),
                           checkpoint.revision, remark);
}

static void tell_of_notes(struct request *request, const struct api *api)
{
    if (api->missing) {
        request_add_header(request, "Memories-Notes", "missing: %s", api->missing);
        return;
    }
    if (api->awaits_notes) {
        request_add_header(request, "Memories-Notes", "waiting: " API_WITHOUT_NOTES);
        request_add_header(request, SERVER_LINEAGE_HEADER, SERVER_LINEAGE_NONE);
        return;
    }
    struct log_figures log = log_figures(api->log);
    tell_of_lineage(request, api, &log);
    if (log.is_in_touch)
        request_add_header(request, "Memories-Notes", "ready");
    else
        request_add_header(request, "Memories-Notes", "waiting: %s", log.why);
}

static void tell_of_worker(struct request *request, struct relay *relay)
{
    struct problem problem;
    if (relay_check_worker(relay, &problem))
        request_add_header(request, WORKER_HEALTH_HEADER, "waiting: %s", problem.message);
    else
        request_add_header(request, WORKER_HEALTH_HEADER, "ready");
}

/* A server that can't write to its data directory is no good to anybody. */
static bool can_use_data(const struct api *api)
{
    return !api->data || access(api->data, R_OK | W_OK | X_OK) == 0;
}

static int answer_health(struct request *request)
{
    const struct api *api = request->context;
    bool is_usable = can_use_data(api);
    request->status = is_usable ? 200 : 503;
    buffer_printf(&request->answer, "{\"status\":\"%s\"}", is_usable ? "ok" : "data directory not writable");
    tell_of_notes(request, api);
    struct log_room room;
    if (api->log && log_room(api->log, api->data, &room))
        request_add_header(request, ROOM_HEADER, "%" PRId64 " %" PRId64 " %" PRId64, room.note_bytes, room.disk_notes,
                           room_round((int64_t)sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE) >> 20));
    if (api->relay)
        tell_of_worker(request, api->relay);
    return 0;
}

/* For a balancer. A replica whose primary is away is ready: it answers reads, and no other could do more. */
static int answer_readiness(struct request *request)
{
    const struct api *api = request->context;
    bool is_ready = api->log && can_use_data(api) && log_figures(api->log).can_read;
    request->status = is_ready ? 200 : 503;
    buffer_printf(&request->answer, "{\"status\":\"%s\"}", is_ready ? "ok" : "not ready");
    tell_of_notes(request, api);
    return 0;
}

static int answer_info(struct request *request)
{
    const struct api *api = request->context;
    const struct parameter texts[] = {
        { "deployment", api->deployment },
        { "node", api->node },
        { "role", api->role },
        { "version", SHIPPED_VERSION },
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        buffer_printf(&request->answer, "%c\"%s\":", i ? ',' : '{', texts[i].name);
        buffer_add_string(&request->answer, texts[i].value);
    }
    struct log_room room;
    if (api->log && log_room(api->log, api->data, &room))
        buffer_printf(&request->answer, ",\"notes_left\":%" PRId64,
                      room.quota_notes < room.disk_notes ? room.quota_notes : room.disk_notes);
    buffer_printf(&request->answer, ",\"uptime_s\":%lld}", (long long)(clock_monotonic_ms() - api->started_ms) / 1000);
    return 0;
}

const struct route health_routes[] = {
    { .method = "GET", .path = "/healthz", .answer = answer_health },
    { .method = "GET", .path = SERVER_READY_PATH, .answer = answer_readiness },
    { .method = "GET", .path = "/v1/info", .answer = answer_info },
    { 0 },
};
