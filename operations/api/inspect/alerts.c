/* alerts.c - judges `monitoring.alerts` by the metrics of a provider that has no alerts of its own */
#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/api/inspect/metrics.h"
#include "operations/context/context.h"
#include "operations/record/care.h"
#include "operations/status/report.h"

/* A node's last point may be this old, since providers publish them late. */
#define DELAY_MS (10 * 60 * INT64_C(1000))
#define PERIOD_LEAST_S 60
#define PERIODS_IN_DURATION 10

struct judgement {
    struct session *session;
    int64_t now_ms;
    json_object *nodes;  /* of the spec, by name */
    json_object *raised; /* as a provider's slot `programs` has them */
    bool has_unsized;    /* nodes, of whose memory the size is not known */
};

static const char *metric_of(const char *type)
{
    return !strcmp(type, "cpu")      ? "cpu_utilization"
           : !strcmp(type, "memory") ? "memory_usage"
           : !strcmp(type, "disk")   ? "disk_io"
                                     : "network_traffic";
}

static int64_t time_of(json_object *points, size_t index)
{
    return json_get_int(json_object_array_get_idx(points, index), "timestamp_ms", 0);
}

/* The mean of the last points that fill the duration, and when these begin. false: they don't reach back so far. */
static bool find_mean(json_object *points, int64_t duration_ms, int64_t period_ms, double *mean, int64_t *since_ms)
{
    size_t count = json_count(points), first = count;
    int64_t end_ms = count ? time_of(points, count - 1) + period_ms : 0;
    double sum = 0;
    while (first) {
        sum += json_get_double(json_object_array_get_idx(points, --first), "value");
        *mean = sum / (double)(count - first);
        *since_ms = time_of(points, first);
        if (end_ms - *since_ms >= duration_ms)
            return true;
    }
    return false;
}

static int judge_node(struct judgement *judgement, json_object *rule, json_object *series, int64_t period_s)
{
    static const char *const copied[] = { "type", "threshold", "duration_s", NULL };
    const char *node = json_get_string(series, "node");
    double mean;
    int64_t since_ms;
    if (!node || !find_mean(json_get_array(series, "points"), json_get_int(rule, "duration_s", 0) * 1000,
                            period_s * 1000, &mean, &since_ms))
        return 0;
    if (!strcmp(json_get_string(rule, "type"), "memory")) {
        json_object *memory = json_get(json_get(json_get(judgement->nodes, node), "hardware"), "memory");
        json_object *capacity = json_get(series, "capacity");
        double ram_gb = json_object_get_double(capacity ? capacity : json_get(memory, "ram"));
        if (ram_gb <= 0)
            judgement->has_unsized = true;
        mean = ram_gb > 0 ? mean / ram_gb * 100 : 0;
    }
    if (mean <= json_get_double(rule, "threshold"))
        return 0;
    AUTO_JSON json_object *alert = json_object_new_object();
    return json_set_string(alert, "node", node) || json_take_members(alert, rule, copied) ||
           json_set_new(alert, "value", json_object_new_double(mean)) || json_set_int(alert, "since_ms", since_ms) ||
           json_add(judgement->raised, STEAL(alert));
}

static int judge_rule(struct judgement *judgement, json_object *rule, memories_error **error)
{
    int64_t duration_s = json_get_int(rule, "duration_s", 0), period_s = duration_s / PERIODS_IN_DURATION;
    if (period_s < PERIOD_LEAST_S)
        period_s = PERIOD_LEAST_S;
    AUTO_JSON json_object *all = metrics_of_nodes(judgement->session, metric_of(json_get_string(rule, "type")),
                                                  judgement->now_ms - duration_s * 1000 - DELAY_MS, judgement->now_ms,
                                                  (uint32_t)period_s, error);
    if (!all)
        return MEMORIES_FAILED;
    for (size_t i = 0; i < json_count(all); i++)
        if (judge_node(judgement, rule, json_object_array_get_idx(all, i), period_s))
            return error_no_memory(error);
    return 0;
}

char *memories_alerts(memories_context *context, const char *id, memories_error **error)
{
    context_begin(context);
    AUTO_SESSION struct session *session = session_find_partial(context, id, error);
    if (!session)
        return NULL;
    json_object *spec = record_spec(session->record);
    AUTO_JSON json_object *rules = care_alerts(spec);
    AUTO_JSON json_object *nodes = json_index(json_get_array(spec, "nodes"), "name");
    AUTO_JSON json_object *raised = json_object_new_array(), *result = json_object_new_object();
    if (!rules || !nodes || !raised)
        return error_null(error);
    struct judgement judgement = { .session = session, .now_ms = clock_now_ms(), .nodes = nodes, .raised = raised };
    json_each(rules, rule)
        if (!json_says(rule, "type", "space") && judge_rule(&judgement, rule, error))
            return NULL;
    if (!json_set_new_array(result, "alerts") || alerts_put(result, raised) ||
        (judgement.has_unsized &&
         json_set_string(result, "warning", "a memory alert requires the nodes' memory size: set hardware.memory.ram")))
        return error_null(error);
    return json_result(result, error);
}
