/* telemetry.c - cases for a provider's metrics and logs */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "core/base/json.h"
#include "sdk/check/rehearsal.h"
#include "sdk/check/scene.h"
#include "sdk/check/watch/probe.h"

/* ---- metrics ----------------------------------------------------------------------------------------------------- */

enum { CLOCK_SKEW_MS = 30000 };

static void check_point(struct check *check, const char *metric, json_object *point, json_object *request,
                        int64_t *last_ms)
{
    int64_t at_ms = json_get_int(point, "timestamp_ms", -1), start_ms = json_get_int(request, "start_ms", 0);
    int64_t end_ms = json_get_int(request, "end_ms", 0), period_ms = 1000 * json_get_int(request, "period_s", 1);
    json_object *value = json_get(point, "value");
    double number = value ? json_object_get_double(value) : NAN;
    if (at_ms < start_ms || at_ms >= end_ms || (at_ms - start_ms) % period_ms)
        check_fail(check, "metrics",
                   "give each data point a timestamp that is `start_ms` plus a multiple of the period, and "
                   "earlier than `end_ms`",
                   "a data point of %s is %lld ms after `start_ms`, which is outside the requested range or not "
                   "a multiple of the period (%lld ms)",
                   metric, (long long)(at_ms - start_ms), (long long)period_ms);
    else if (at_ms <= *last_ms)
        check_fail(check, "metrics", NULL, "the data points of %s are not in ascending order of time", metric);
    else if (!(number >= 0) || isinf(number))
        check_fail(check, "metrics", "omit the data point for a period without a sample",
                   "a data point of %s has the value %g", metric, number);
    else if (!strcmp(metric, "cpu_utilization") && number > 100)
        check_fail(check, "metrics", "report the value as a percentage of all of the node's CPUs",
                   "cpu_utilization is %g per cent", number);
    else if (at_ms > clock_now_ms() + CLOCK_SKEW_MS)
        check_advise(check, "metrics", "omit the data point for a period without a sample",
                     "the result contains data points in the future");
    *last_ms = at_ms;
}

static void check_series(struct rehearsal *rehearsal, const char *metric, json_object *list, json_object *request)
{
    struct check *check = rehearsal->check;
    AUTO_JSON json_object *resources = rehearsal_resources(rehearsal);
    for (size_t i = 0; i < json_count(list); i++) {
        json_object *series = json_object_array_get_idx(list, i), *points = json_get_array(series, "points");
        int64_t last_ms = -1;
        if (!json_find(resources, "node", json_get_string(series, "node")) || !points)
            check_fail(check, "metrics", "{\"node\": NAME, \"points\": [{\"timestamp_ms\", \"value\"}]}",
                       "entry %zu of the metric %s has no data points, or belongs to no node of the deployment", i,
                       metric);
        json_each_while(points, point, !check->failed)
            check_point(check, metric, point, request, &last_ms);
    }
}

void case_metrics(struct check *check)
{
    AUTO_SCENE struct scene scene;
    if (scene_begin(&scene, check, "metrics") && rehearsal_create(&scene.rehearsal)) {
        AUTO_JSON json_object *request = scene_request(&scene, "metrics");
        AUTO_JSON json_object *answer = request ? check_ask(check, "metrics", scene.rehearsal.instance, request) : NULL;
        json_object *names = json_get_array(request, "metrics"), *metrics = json_get_object(answer, "metrics");
        json_each_string_while(names, name, answer) {
            json_object *list = json_get_array(metrics, name);
            if (!list)
                check_fail(check, "metrics", "return an empty list for a metric that is not available",
                           "the result has no list metrics.%s", name);
            check_series(&scene.rehearsal, name, list, request);
        }
    }
}

/* ---- logs -------------------------------------------------------------------------------------------------------- */

enum { PIECES_AFTER_END = 2 };

static json_object *ask_logs(struct check *check, struct scene *scene, const char *node, bool follow)
{
    AUTO_JSON json_object *request = scene_request(scene, "logs");
    check->streamed = check->streamed_lines = check->streamed_headers = 0;
    free(STEAL(check->streamed_node));
    if (!request || json_set_string(request, "node", node) || json_set_int(request, "lines", node ? 1 : 10) ||
        json_set_bool(request, "follow", follow))
        return NULL;
    return check_ask(check, "logs", scene->rehearsal.instance, request);
}

static void check_logs(struct check *check, struct scene *scene, const char *node)
{
    /* All nodes; one node; a listener who stops; and following the log until it is stopped. */
    AUTO_JSON json_object *all = ask_logs(check, scene, NULL, false);
    if (check->streamed_node)
        check_fail(check, "logs", NULL, "the plugin sent log output for \"%s\", which is not a node of the deployment",
                   check->streamed_node);
    json_replace(&check->stream_nodes, json_object_new_object());
    json_set_bool(check->stream_nodes, node, true);
    AUTO_JSON json_object *one = all ? ask_logs(check, scene, node, false) : NULL;
    if (check->streamed_node)
        check_fail(check, "logs", NULL,
                   "the request was for the logs of node %s, but the plugin sent log output for \"%s\"", node,
                   check->streamed_node);
    if (check->streamed_lines > 1 && check->streamed_lines > check->streamed_headers)
        check_fail(check, "logs", NULL, "the request was for one line of each log, but the plugin sent %zu",
                   check->streamed_lines);
    check->stream_end = 1;
    AUTO_JSON json_object *left = one ? ask_logs(check, scene, NULL, false) : NULL;
    if (check->streamed > PIECES_AFTER_END)
        check_break(check, RULE_CANCELLATION, "logs", "return when host->stream returns non-zero",
                    "the reader stopped after the first chunk, but the plugin sent %zu more", check->streamed - 1);
    check->stream_end = 0;
    probe_reset_counts();
    probe.cancel = &check->cancel;
    probe.cancel_at = 2;
    AUTO_JSON json_object *followed = left ? ask_logs(check, scene, node, true) : NULL;
    probe.cancel_at = 0;
    atomic_store(&check->cancel, 0);
}

void case_logs(struct check *check)
{
    AUTO_SCENE struct scene scene;
    if (scene_begin(&scene, check, "logs") && rehearsal_create(&scene.rehearsal)) {
        const char *node = NULL;
        check->stream_nodes = json_object_new_object();
        for (size_t i = 0; i < scene.rehearsal.count; i++)
            if (scene.rehearsal.objects[i].node) {
                node = scene.rehearsal.objects[i].node;
                json_set_bool(check->stream_nodes, node, true);
            }
        if (node)
            check_logs(check, &scene, node);
    }
}
