/* metrics.c - the slot metrics: what the sampler of each node has recorded of its host */
#include <inttypes.h>
#include <stdio.h>

#include "facts.h"
#include "host_services.h"

#define OUTPUT_BYTES_MAX (8u << 20)
#define COLUMN_COUNT 4

extern const char script_ssh_metrics[];

/* The script prints whole numbers, which no locale reads in another way. */
static const struct {
    const char *metric;
    double unit;
} columns[COLUMN_COUNT] = {
    { "cpu_utilization", 1e4 }, { "memory_usage", 1e9 }, { "disk_io", 1 }, { "network_traffic", 1 }
};

struct question {
    struct memories_call *call;
    json_object *metrics; /* of the result */
    int64_t start_ms, end_ms, period_s;
};

static int add_series(const struct question *question, size_t column, const char *node, const char *output)
{
    json_object *series = json_add_new_object(json_get(question->metrics, columns[column].metric));
    int failed = json_set_string(series, "node", node);
    json_object *points = json_set_new_array(series, "points");
    int64_t period_ms = question->period_s * 1000, period, values[COLUMN_COUNT], memory_bytes;
    const char *fact = facts_next(question->call, &output, "memory");
    if (text_equals(columns[column].metric, "memory_usage") && fact && sscanf(fact, "%18" SCNd64, &memory_bytes) == 1)
        failed |= json_set_new(series, "capacity", json_object_new_double((double)memory_bytes / columns[column].unit));
    while (!failed && (fact = facts_next(question->call, &output, "point"))) {
        int count = sscanf(fact, "%18" SCNd64 " %18" SCNd64 " %18" SCNd64 " %18" SCNd64 " %18" SCNd64, &period,
                           &values[0], &values[1], &values[2], &values[3]);
        if (count != 1 + COLUMN_COUNT || period < 0 || period > (question->end_ms - question->start_ms) / period_ms)
            continue;
        json_object *point = json_add_new_object(points);
        failed = json_set_int(point, "timestamp_ms", question->start_ms + period * period_ms) ||
                 json_set_new(point, "value", json_object_new_double((double)values[column] / columns[column].unit));
    }
    return failed || !points;
}

static int32_t ask(const struct question *question, struct provider *provider, json_object *resources,
                   struct login *logins)
{
    struct memories_call *call = question->call;
    struct hosts hosts = { 0 };
    for (size_t i = 0; i < json_count(resources); i++) {
        json_object *outputs = json_get(json_at(resources, i), "outputs");
        const char *layout = json_get_string(outputs, "layout");
        if (!layout || !json_get_string(json_at(resources, i), "node"))
            continue;
        logins[i].max_output_bytes = OUTPUT_BYTES_MAX;
        logins[i].script = plugin_format(
            call, "directory=" HOST_SAMPLES " start_ms=%" PRId64 " end_ms=%" PRId64 " period_s=%" PRId64 "\n%s", layout,
            question->start_ms, question->end_ms, question->period_s, script_ssh_metrics);
        int32_t code = hosts_destination(call, provider, &hosts, outputs, &logins[i].ssh);
        if (code)
            return code;
    }
    return login_run(call, provider, logins, json_count(resources));
}

/* A silent host has no points. If all are silent, that is an error: no alert may count as over then. */
static int32_t add_answers(const struct question *question, json_object *resources, const struct login *logins)
{
    struct memories_call *call = question->call;
    const struct login *silent = NULL;
    bool is_answered = false;
    for (size_t i = 0; i < json_count(resources); i++) {
        if (!logins[i].ssh)
            continue;
        const struct memories_command_result *result = logins[i].result;
        is_answered |= !result->exit_code;
        if (result->exit_code) {
            silent = &logins[i];
            plugin_log(call, MEMORIES_LOG_WARNING, "the metrics of %s are unknown: %s", silent->ssh,
                       login_problem(call, silent));
        }
        for (size_t column = 0; column < COLUMN_COUNT; column++)
            if (json_get(question->metrics, columns[column].metric) &&
                add_series(question, column, json_get_string(json_at(resources, i), "node"),
                           result->exit_code ? "" : result->output))
                return plugin_no_memory(call);
    }
    if (silent && !is_answered)
        return plugin_fail(call, login_code(silent), NULL, NULL, "can't read the metrics on %s: %s", silent->ssh,
                           login_problem(call, silent));
    return MEMORIES_OK;
}

int32_t provider_metrics(void *instance, struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request of metrics");
    if (!request)
        return MEMORIES_INVALID;
    AUTO_JSON json_object *result = json_object_new_object();
    const struct question question = { .call = call,
                                       .metrics = json_set_new_object(result, "metrics"),
                                       .start_ms = json_get_int(request, "start_ms", 0),
                                       .end_ms = json_get_int(request, "end_ms", 0),
                                       .period_s = json_get_int(request, "period_s", 0) };
    if (question.period_s < 1)
        return plugin_fail(call, MEMORIES_INVALID, "period_s", NULL,
                           "the period of a metrics query must be at least one second");
    json_object *resources = json_get_array(request, "resources");
    struct login *logins = plugin_allocate(call, (json_count(resources) + 1) * sizeof *logins);
    bool failed = !logins || !question.metrics;
    for (size_t column = 0; column < COLUMN_COUNT; column++)
        if (json_has_string(json_get(request, "metrics"), columns[column].metric))
            failed |= !json_set_new_array(question.metrics, columns[column].metric);
    int32_t code = failed ? plugin_no_memory(call) : ask(&question, instance, resources, logins);
    if (!code)
        code = add_answers(&question, resources, logins);
    return code ? code : plugin_result(call, json_ref(result));
}
