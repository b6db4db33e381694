/* series.c - the result of a provider's `metrics`, see series.h */
#include "plugins/common/cloud/inspect/series.h"

#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

#define PERIOD_DEFAULT_S 60

int32_t series_begin(struct series *series, struct memories_call *call, json_object *request)
{
    *series = (struct series){
        .call = call,
        .start_ms = json_get_int(request, "start_ms", 0),
        .end_ms = json_get_int(request, "end_ms", 0),
        .period_s = json_get_int(request, "period_s", PERIOD_DEFAULT_S),
        .metrics = json_get_array(request, "metrics"),
        .sums = json_object_new_object(),
    };
    if (!series->sums)
        return plugin_no_memory(call);
    if (series->period_s <= 0 || series->end_ms < series->start_ms)
        return plugin_fail(
            call, MEMORIES_INVALID, "period", NULL,
            "the metrics query needs a period above 0, and an end time that is not before its start time");
    return MEMORIES_OK;
}

void series_clear(struct series *series)
{
    json_object_put(STEAL(series->sums));
}

bool series_is_wanted(const struct series *series, const char *metric)
{
    return json_has_string(series->metrics, metric);
}

int64_t series_step_s(const struct series *series, int64_t least_s)
{
    return (series->period_s + least_s - 1) / least_s * least_s;
}

/* ---- The points of a node's metric by time: {"metric": {"node": {"ms": value}}} ---- */

void series_add(struct series *series, const char *metric, const char *node, int64_t at_ms, double value)
{
    json_object *points = json_ensure_object(json_ensure_object(series->sums, metric), node);
    int64_t period_ms = series->period_s * 1000, number = (at_ms - series->start_ms) / period_ms;
    at_ms = series->start_ms + (at_ms < series->start_ms ? 0 : number) * period_ms;
    const char *key = SHORT_TEXT(32, "%lld", (long long)at_ms);
    value += json_get_double(points, key);
    series->failed |= json_set_new(points, key, json_object_new_double(value));
}

static int compare_points(const void *one, const void *other)
{
    int64_t at = json_get_int(*(json_object *const *)one, "timestamp_ms", 0);
    int64_t other_at = json_get_int(*(json_object *const *)other, "timestamp_ms", 0);
    return at < other_at ? -1 : at > other_at;
}

static json_object *points_of(struct series *series, json_object *by_time)
{
    json_object *points = json_object_new_array();
    json_each_member(by_time, key, value) {
        int64_t at_ms = strtoll(key, NULL, 10);
        if (at_ms >= series->end_ms)
            continue;
        series->failed |= json_add_object(points, JSON_INT("timestamp_ms", at_ms), JSON_REF("value", value));
    }
    if (points)
        json_object_array_sort(points, compare_points);
    return points;
}

int32_t series_finish(struct series *series)
{
    AUTO_JSON json_object *result = json_object_new_object();
    json_object *metrics = json_set_new_object(result, "metrics");
    json_each_string(series->metrics, name) {
        json_object *list = json_set_new_array(metrics, name), *nodes = json_get_object(series->sums, name);
        series->failed |= !list;
        json_each_member(nodes, node, by_time)
            series->failed |=
                json_add_object(list, JSON_TEXT("node", node), JSON_NEW("points", points_of(series, by_time)));
    }
    return plugin_result(series->call, series->failed ? NULL : STEAL(result));
}

int32_t series_run(struct memories_call *call, const char *request,
                   int32_t (*ask)(struct series *series, json_object *resources, void *context), void *context)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of metrics");
    if (!document)
        return MEMORIES_INTERNAL;
    struct series series;
    int32_t code = FIRST_FAILURE(series_begin(&series, call, document),
                                 ask(&series, json_get_array(document, "resources"), context), series_finish(&series));
    series_clear(&series);
    return code;
}
