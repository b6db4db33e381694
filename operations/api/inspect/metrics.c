/*
 * metrics.c - the provider's measurements, merged over the nodes
 *
 * The provider is asked for one part at a time: for some of the nodes, and some of the time. So a week of a large
 * cluster takes no more memory than an hour. Only the sums of each period are kept.
 */
#include "operations/api/inspect/metrics.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/api/outcome.h"
#include "operations/session/resources.h"

static const struct metric {
    const char *name;
    const char *unit;
    bool mean; /* the mean over the nodes; otherwise their sum */
} known_metrics[] = {
    { "cpu_utilization", "Percent", true },
    { "memory_usage", "GB", false },
    { "disk_io", "Bytes/Second", false },
    { "network_traffic", "Bytes/Second", false },
};

static const struct metric *find_metric(const char *name)
{
    return ARRAY_FIND(known_metrics, ARRAY_COUNT(known_metrics), name, name);
}

static json_object *metric_names(const char *const *names, memories_error **error)
{
    AUTO_JSON json_object *array = json_object_new_array();
    for (size_t i = 0; !names && i < ARRAY_COUNT(known_metrics); i++)
        if (json_add_string(array, known_metrics[i].name))
            return NULL;
    for (size_t i = 0; names && names[i]; i++) {
        if (json_has_string(array, names[i]))
            continue;
        if (!find_metric(names[i])) {
            error_set(error, MEMORIES_INVALID, "there is no metric \"%s\"", names[i]);
            error_hint(error, "the available metrics are cpu_utilization, memory_usage, disk_io, network_traffic");
            return NULL;
        }
        if (json_add_string(array, names[i]))
            return NULL;
    }
    return STEAL(array);
}

struct range {
    int64_t start_ms;
    int64_t end_ms;
    uint32_t period_s;
};

/* More points than this for one metric and node are refused. A month with a period of 5 minutes has 8,928. */
#define POINTS_MAX 100000

static int parse_range(const char *start, const char *end, uint32_t period_s, struct range *range,
                       memories_error **error)
{
    *range = (struct range){ .end_ms = clock_now_ms(), .period_s = period_s ? period_s : 300 };
    if (end && clock_parse(end, &range->end_ms))
        return error_set(error, MEMORIES_INVALID, "the end time \"%s\" is not a time like 2026-02-25T00:00:00Z", end);
    range->start_ms = range->end_ms - 3600 * 1000;
    if (start && clock_parse(start, &range->start_ms))
        return error_set(error, MEMORIES_INVALID, "the start time \"%s\" is not a time like 2026-02-24T00:00:00Z",
                         start);
    if (range->start_ms >= range->end_ms) {
        const char *last = CLOCK_TEXT(range->end_ms, false);
        return error_with_hint(
            error, MEMORIES_INVALID,
            "the end of the time range defaults to now, and its start defaults to one hour before the end",
            "the start, %s, is not before the end, %s", CLOCK_TEXT(range->start_ms, false), last);
    }
    if ((range->end_ms - range->start_ms) / 1000 / range->period_s <= POINTS_MAX)
        return 0;
    return error_with_hint(error, MEMORIES_INVALID, "request a shorter time range or a longer period per data point",
                           "the query would return more than %d data points", POINTS_MAX);
}

/* ---- Asking ---- */

static json_object *ask(struct session *session, json_object *names, json_object *resources, const struct range *range,
                        memories_error **error)
{
    const struct plugin *provider = session->provider;
    if (!provider->ops.provider.metrics) {
        error_set(error, MEMORIES_UNSUPPORTED, "provider %s has no metrics", provider->name);
        return NULL;
    }
    AUTO_JSON json_object *request = json_object_new_object();
    if (json_set_int(request, "version", 1) || json_set(request, "metrics", json_ref(names)) ||
        json_set_int(request, "start_ms", range->start_ms) || json_set_int(request, "end_ms", range->end_ms) ||
        json_set_int(request, "period_s", range->period_s) || json_set(request, "resources", json_ref(resources)))
        return error_null(error);
    json_object *answer = NULL;
    if (call_instance_question(provider, &session->environment, "metrics", session->instance, request, &answer, error))
        return NULL;
    return answer;
}

json_object *metrics_of_nodes(struct session *session, const char *metric, int64_t start_ms, int64_t end_ms,
                              uint32_t period_s, memories_error **error)
{
    const struct range range = { start_ms, end_ms, period_s };
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *names = json_object_new_array();
    if (!resources)
        return NULL;
    if (json_add_string(names, metric))
        return error_null(error);
    AUTO_JSON json_object *answer = ask(session, names, resources, &range, error);
    json_object *nodes = json_get_array(json_get_object(answer, "metrics"), metric);
    return nodes ? json_ref(nodes) : answer ? json_object_new_array() : NULL;
}

/* An answer with this many points takes about 50 MB as JSON. */
#define ANSWER_POINTS_MAX 50000

/* The resources in groups with at most this many nodes: [[…], …]. Resources that belong to no node are in each group.
 */
static json_object *group_by_node(json_object *resources, size_t nodes_max)
{
    AUTO_JSON json_object *groups = json_object_new_array();
    AUTO_JSON json_object *group_of = json_object_new_object(), *shared = json_object_new_array();
    int failed = !groups || !group_of || !shared;
    json_each_while(resources, resource, !failed) {
        const char *node = resource_node(resource);
        if (!node) {
            failed = json_add(shared, json_ref(resource));
            continue;
        }
        if (!json_get(group_of, node)) {
            size_t number = (size_t)json_object_object_length(group_of) / nodes_max;
            if (number == json_count(groups))
                failed = json_add(groups, json_object_new_array());
            failed = failed || json_set(group_of, node, json_ref(json_object_array_get_idx(groups, number)));
        }
        failed = failed || json_add(json_get(group_of, node), json_ref(resource));
    }
    json_each_while(groups, group, !failed)
        failed = json_add_all(group, shared);
    return failed ? NULL : STEAL(groups);
}

/* ---- Merging ---- */

/* The sums of one metric over all nodes, by period. */
struct series {
    const struct metric *metric;
    double *sums;
    uint32_t *counts;
};

struct merger {
    struct range range;
    size_t length; /* the length of the arrays: the number of periods */
    json_object *names;
    struct series series[ARRAY_COUNT(known_metrics)]; /* one for each of `names` */
};

static int merger_begin(struct merger *merger, json_object *names, const struct range *range)
{
    *merger = (struct merger){ .range = *range, .names = names };
    merger->length = (size_t)((range->end_ms - range->start_ms) / 1000 / range->period_s + 1);
    for (size_t i = 0; i < json_count(names); i++) {
        struct series *series = &merger->series[i];
        series->metric = find_metric(json_string_at(names, i));
        series->sums = calloc(merger->length, sizeof *series->sums);
        series->counts = calloc(merger->length, sizeof *series->counts);
        if (!series->sums || !series->counts)
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* Adds the periods from `first` up to `end`, without `end` itself: a point at the border of two parts is in both
 * answers. */
static void add_node(struct merger *merger, struct series *series, json_object *points, size_t first, size_t end)
{
    json_each(points, point) {
        json_object *value = json_get(point, "value");
        int64_t offset = json_get_int(point, "timestamp_ms", -1) - merger->range.start_ms;
        size_t index = offset < 0 ? end : (size_t)(offset / 1000 / merger->range.period_s);
        if (!value || index < first || index >= end)
            continue;
        series->sums[index] += json_object_get_double(value);
        series->counts[index]++;
    }
}

static int add_part(struct merger *merger, struct session *session, json_object *resources, size_t first, size_t end,
                    memories_error **error)
{
    struct range part = merger->range;
    part.start_ms += (int64_t)first * part.period_s * 1000;
    if (end < merger->length)
        part.end_ms = merger->range.start_ms + (int64_t)end * part.period_s * 1000;
    AUTO_JSON json_object *answer = ask(session, merger->names, resources, &part, error);
    json_object *by_name = json_get_object(answer, "metrics");
    for (size_t i = 0; i < json_count(merger->names); i++) {
        json_each(json_get_array(by_name, merger->series[i].metric->name), node)
            add_node(merger, &merger->series[i], json_get_array(node, "points"), first, end);
    }
    return answer ? 0 : MEMORIES_FAILED;
}

/* Asks for many nodes at once if the time is short. If it is long, asks for one node at a time, and for a part of the
 * time. */
static int add_all(struct merger *merger, struct session *session, memories_error **error)
{
    size_t metrics = json_count(merger->names);
    if (!metrics)
        return 0;
    size_t nodes_max = ANSWER_POINTS_MAX / metrics / merger->length;
    size_t periods_max = nodes_max ? merger->length : ANSWER_POINTS_MAX / metrics;
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *groups = resources ? group_by_node(resources, nodes_max ? nodes_max : 1) : NULL;
    if (!groups)
        return resources ? error_no_memory(error) : MEMORIES_FAILED;
    int failed = 0;
    json_each_while(groups, group, !failed)
        for (size_t first = 0; !failed && first < merger->length; first += periods_max) {
            size_t end = merger->length - first > periods_max ? first + periods_max : merger->length;
            failed = add_part(merger, session, group, first, end, error);
        }
    return failed;
}

static json_object *merged_points(const struct merger *merger, const struct series *series)
{
    AUTO_JSON json_object *points = json_object_new_array();
    for (size_t i = 0; points && i < merger->length; i++) {
        if (!series->counts[i])
            continue;
        double value = series->metric->mean ? series->sums[i] / series->counts[i] : series->sums[i];
        int64_t at = merger->range.start_ms + (int64_t)i * merger->range.period_s * 1000;
        /* four decimals are enough for every unit here */
        if (json_add_object(points, JSON_TEXT("timestamp", CLOCK_TEXT(at, false)),
                            JSON_NEW("value", json_object_new_double(round(value * 1e4) / 1e4)),
                            JSON_TEXT("unit", series->metric->unit)))
            return NULL;
    }
    return STEAL(points);
}

static json_object *merged(const struct merger *merger)
{
    AUTO_JSON json_object *metrics = json_object_new_object();
    array_each(merger->series, json_count(merger->names), series) {
        json_object *points = merged_points(merger, series);
        if (!points || json_set(metrics, series->metric->name, points))
            return NULL;
    }
    return STEAL(metrics);
}

static json_object *merge_metrics(struct session *session, json_object *names, const struct range *range,
                                  memories_error **error)
{
    struct merger merger;
    json_object *metrics = NULL;
    if (merger_begin(&merger, names, range) || (!add_all(&merger, session, error) && !(metrics = merged(&merger))))
        error_no_memory(error);
    for (size_t i = 0; i < ARRAY_COUNT(merger.series); i++) {
        free(merger.series[i].sums);
        free(merger.series[i].counts);
    }
    return metrics;
}

memories_metrics *memories_metrics_get(memories_context *context, const char *id, const char *const *names,
                                       const char *start_time, const char *end_time, uint32_t period_seconds,
                                       memories_error **error)
{
    context_begin(context);
    struct range range;
    AUTO_JSON json_object *wanted = metric_names(names, error);
    if (!wanted || parse_range(start_time, end_time, period_seconds, &range, error))
        return error_null(error); /* this changes nothing if there is another error already */
    AUTO_SESSION struct session *session = session_find_partial(context, id, error);
    json_object *metrics = session ? merge_metrics(session, wanted, &range, error) : NULL;
    return metrics ? metrics_new(metrics, error) : NULL;
}
