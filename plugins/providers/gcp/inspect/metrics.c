/*
 * metrics.c - the four metrics, out of Cloud Monitoring, see inspect.h
 *
 * Google itself measures processors, disks and network, and the memory of E2 machines; that of others is measured by
 * the Ops Agent, where one runs. A request is about one of Google's metrics, for some nodes.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/inspect/series.h"
#include "plugins/providers/gcp/inspect/inspect.h"

#define STEP_LEAST_S 60
/* A filter has 2,048 characters at most, and an id takes 22 of them. */
#define NODES_MAX 80

enum machines { ALL, E2, OTHERS };

/* One of Google's metrics that goes into one of ours. */
static const struct part {
    const char *metric, *type;
    const char *more; /* of the filter */
    const char *aligner;
    double factor;
    enum machines machines; /* that have it */
} parts[] = {
    { "cpu_utilization", "compute.googleapis.com/instance/cpu/utilization", "", "ALIGN_MEAN", 100, ALL },
    { "memory_usage", "compute.googleapis.com/instance/memory/balloon/ram_used", "", "ALIGN_MEAN", 1e-9, E2 },
    { "memory_usage", "agent.googleapis.com/memory/bytes_used", " AND metric.labels.state = \"used\"", "ALIGN_MEAN",
      1e-9, OTHERS },
    { "disk_io", "compute.googleapis.com/instance/disk/read_bytes_count", "", "ALIGN_RATE", 1, ALL },
    { "disk_io", "compute.googleapis.com/instance/disk/write_bytes_count", "", "ALIGN_RATE", 1, ALL },
    { "network_traffic", "compute.googleapis.com/instance/network/received_bytes_count", "", "ALIGN_RATE", 1, ALL },
    { "network_traffic", "compute.googleapis.com/instance/network/sent_bytes_count", "", "ALIGN_RATE", 1, ALL },
};

struct inquiry {
    struct gcp_client *client;
    struct memories_call *call;
    json_object *resources; /* of the request */
    struct series *series;
    int64_t step_s;
    json_object *nodes; /* {instance id: node}; owned */
    struct rest_list *lists;
    const struct part **asked; /* of each list */
    size_t count;
};

/* ---- Requests ---- */

/* The id of the node's instance, when it is one with this metric. */
static const char *instance_with(const struct part *part, json_object *resource)
{
    json_object *outputs = json_get_object(resource, "outputs");
    const char *id = json_get_string(resource, "node") ? json_get_string(outputs, "instance_id") : NULL;
    const char *type = json_get_string(outputs, "machine_type");
    bool is_e2 = type && !strncmp(type, "e2-", 3);
    return part->machines == ALL || is_e2 == (part->machines == E2) ? id : NULL;
}

static int32_t add_request(struct inquiry *inquiry, const struct part *part, const char *project, const char *ids)
{
    struct memories_call *call = inquiry->call;
    const struct series *series = inquiry->series;
    int64_t steps = (series->end_ms - series->start_ms + inquiry->step_s * 1000 - 1) / (inquiry->step_s * 1000);
    const char *filter = plugin_format(call,
                                       "metric.type = \"%s\" AND resource.type = \"gce_instance\" AND "
                                       "resource.labels.instance_id = one_of(%s)%s",
                                       part->type, ids, part->more);
    const char *path = plugin_format(call, "projects/%s/timeSeries", project);
    const char *start = rfc3339_format(call, series->start_ms);
    const char *end = rfc3339_format(call, series->start_ms + steps * inquiry->step_s * 1000);
    const char *period = plugin_format(call, "%llds", (long long)inquiry->step_s);
    path = url_query(call, path, "filter", filter, "interval.startTime", start, "interval.endTime", end,
                     "aggregation.alignmentPeriod", period, "aggregation.perSeriesAligner", part->aligner, "view",
                     "FULL", NULL);
    inquiry->asked[inquiry->count] = part;
    inquiry->lists[inquiry->count++] =
        (struct rest_list){ .request = { .service = GCP_MONITORING, .method = "GET", .path = path },
                            .member = "timeSeries" };
    return path ? MEMORIES_OK : plugin_no_memory(call);
}

static int32_t add_requests(struct inquiry *inquiry, const struct part *part)
{
    struct buffer ids = plugin_buffer(inquiry->call);
    const char *project = NULL;
    int32_t code = MEMORIES_OK;
    size_t count = 0;
    json_each_while(inquiry->resources, resource, !code) {
        json_object *outputs = json_get_object(resource, "outputs");
        const char *id = instance_with(part, resource);
        project = project ? project : json_get_string(json_get_object(outputs, "home"), "project");
        if (!id)
            continue;
        buffer_printf(&ids, "%s\"%s\"", count ? "," : "", id);
        if (json_set_string(inquiry->nodes, id, json_get_string(resource, "node")))
            return plugin_no_memory(inquiry->call);
        if (++count < NODES_MAX)
            continue;
        code = add_request(inquiry, part, project, buffer_text(&ids));
        ids = plugin_buffer(inquiry->call);
        count = 0;
    }
    return code || !count ? code : add_request(inquiry, part, project, buffer_text(&ids));
}

/* ---- Answers ---- */

/* A point stands at the end of its step, in whole seconds as the request's times were written. */
static void take_series(struct inquiry *inquiry, const struct part *part, json_object *series)
{
    json_object *labels = json_get_object(json_get_object(series, "resource"), "labels");
    const char *node = json_get_string(inquiry->nodes, json_get_string(labels, "instance_id"));
    json_each_while(json_get_array(series, "points"), point, node) {
        json_object *value = json_get_object(point, "value");
        json_object *number = json_get(value, "doubleValue");
        int64_t end_ms = rfc3339_parse(json_get_string(json_get_object(point, "interval"), "endTime"));
        number = number ? number : json_get(value, "int64Value");
        int64_t at_ms = end_ms - inquiry->step_s * 1000 + inquiry->series->start_ms % 1000;
        if (number && end_ms)
            series_add(inquiry->series, part->metric, node, at_ms, json_object_get_double(number) * part->factor);
    }
}

/* Google answers "not found" for a metric that was never sent to the project. */
static int32_t take_list(struct inquiry *inquiry, const struct part *part, const struct rest_list *list)
{
    if (list->error.code && list->reason != REASON_NOT_FOUND)
        return plugin_host->fail(inquiry->call, &list->error);
    json_each(list->items, item)
        take_series(inquiry, part, item);
    return MEMORIES_OK;
}

/* ---- The slot ---- */

static int32_t ask(struct inquiry *inquiry)
{
    size_t most = ARRAY_COUNT(parts) * (json_count(inquiry->resources) / NODES_MAX + 1);
    inquiry->lists = plugin_allocate(inquiry->call, most * sizeof *inquiry->lists);
    inquiry->asked = plugin_allocate(inquiry->call, most * sizeof *inquiry->asked);
    inquiry->nodes = json_object_new_object();
    if (!inquiry->lists || !inquiry->asked || !inquiry->nodes)
        return plugin_no_memory(inquiry->call);
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < ARRAY_COUNT(parts); i++)
        if (series_is_wanted(inquiry->series, parts[i].metric))
            code = add_requests(inquiry, &parts[i]);
    if (!code && inquiry->count)
        code = gcp_collect(inquiry->client, inquiry->call, inquiry->lists, inquiry->count);
    for (size_t i = 0; !code && i < inquiry->count; i++)
        code = take_list(inquiry, inquiry->asked[i], &inquiry->lists[i]);
    rest_lists_clear(inquiry->lists, inquiry->count);
    return code;
}

static int32_t inquire(struct series *series, json_object *resources, void *client)
{
    struct inquiry inquiry = { .client = client, .call = series->call, .resources = resources, .series = series };
    inquiry.step_s = series_step_s(series, STEP_LEAST_S);
    int32_t code = ask(&inquiry);
    json_object_put(inquiry.nodes);
    return code;
}

int32_t gcp_metrics(void *instance, struct memories_call *call, const char *request)
{
    return series_run(call, request, inquire, &((struct gcp *)instance)->client);
}
