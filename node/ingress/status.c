/* status.c - /healthz and /status, see status.h */
#include "node/ingress/status.h"

#include <inttypes.h>

#include "common/base/clock.h"

#define REQUEST_TIMEOUT_MS 10000

static struct report read_report(struct status *status)
{
    pthread_mutex_lock(&status->lock);
    struct report report = status->report;
    pthread_mutex_unlock(&status->lock);
    return report;
}

void status_publish(struct status *status, const struct report *report)
{
    pthread_mutex_lock(&status->lock);
    status->report = *report;
    pthread_mutex_unlock(&status->lock);
}

static int answer_health(struct request *request)
{
    enum state state = read_report(request->context).phase.state;
    request->status = state == STATE_SERVING ? 200 : 503;
    buffer_printf(&request->answer, "{\"state\":\"%s\"}", state_name(state));
    return 0;
}

static int answer_status(struct request *request)
{
    struct report report = read_report(request->context);
    struct buffer *text = &request->answer;
    buffer_printf(text, "{\"state\":\"%s\",\"since_ms\":%" PRId64 ",\"message\":", state_name(report.phase.state),
                  clock_monotonic_ms() - report.phase.since_ms);
    buffer_add_string(text, *report.message ? report.message : NULL);
    buffer_add(text, ",\"routes\":[");
    for (size_t i = 0; i < report.traffic.route_count; i++) {
        const struct route_traffic *route = &report.traffic.routes[i];
        buffer_printf(text, "%s{\"port\":%u,", i ? "," : "", route->port);
        if (*route->site)
            buffer_printf(text, "\"site\":\"%s\",", route->site);
        buffer_printf(text, "\"targets\":%u,\"working\":%u,\"held\":%u}", route->targets, route->working, route->held);
    }
    buffer_add(text, "]}");
    return 0;
}

int status_serve(struct status *status, struct daemon *daemon, struct problem *problem)
{
    static const struct route probes[] = {
        { .method = "GET", .path = GATEWAY_CHECK_PATH, .answer = answer_health },
        { .method = "GET", .path = GATEWAY_STATUS_PATH, .answer = answer_status },
        { 0 },
    };
    static const struct route *const none[] = { NULL };
    struct service_settings settings = {
        .probes = probes, .tables = none, .context = status, .spool = "", .timeout_ms = REQUEST_TIMEOUT_MS
    };
    return daemon_start_service(daemon, &settings, problem);
}
