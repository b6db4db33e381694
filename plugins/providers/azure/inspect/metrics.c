/*
 * metrics.c - reads the four metrics from Azure Monitor, see inspect.h
 *
 * Azure measures all machines without an agent. One request asks for all metrics of several nodes.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/inspect/series.h"
#include "plugins/providers/azure/inspect/inspect.h"

/* Nodes in one request, as in Azure's own requests for several machines. */
#define NODES_MAX 50

/* One of Azure's metrics, which is a part of one of memories'. */
static const struct part {
    const char *metric, *name;
    const char *aggregation;
    double factor;
    bool is_rate; /* a total that is divided by the interval's seconds */
    bool is_rest; /* free memory, which is subtracted from the machine's */
} parts[] = {
    { "cpu_utilization", "Percentage CPU", "average", 1, false, false },
    { "memory_usage", "Available Memory Bytes", "average", -1e-9, false, true },
    { "disk_io", "Disk Read Bytes", "total", 1, true, false },
    { "disk_io", "Disk Write Bytes", "total", 1, true, false },
    { "network_traffic", "Network In Total", "total", 1, true, false },
    { "network_traffic", "Network Out Total", "total", 1, true, false },
};

/* The intervals that Azure can sum up. */
static const struct interval {
    int64_t length_s;
    const char *name;
} intervals[] = {
    { 86400, "P1D" },  { 43200, "PT12H" }, { 21600, "PT6H" }, { 3600, "PT1H" },
    { 1800, "PT30M" }, { 900, "PT15M" },   { 300, "PT5M" },   { 60, "PT1M" },
};

struct inquiry {
    struct azure_client *client;
    struct memories_call *call;
    json_object *resources; /* of the request */
    struct series *series;
    const struct interval *interval;
    json_object *nodes; /* of azure_nodes; owned */
    json_object *sizes; /* {size: GB of memory}; owned */
};

/* ---- Requests ---- */

/* The longest interval that divides the period. */
static const struct interval *choose_interval(int64_t period_s)
{
    size_t i = 0;
    while (i < ARRAY_COUNT(intervals) - 1 && intervals[i].length_s > period_s)
        i++;
    return &intervals[i];
}

static const char *names_of(struct inquiry *inquiry)
{
    struct buffer names = plugin_buffer(inquiry->call);
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        if (series_is_wanted(inquiry->series, parts[i].metric))
            buffer_printf(&names, "%s%s", names.length ? "," : "", parts[i].name);
    return buffer_text(&names);
}

/* Only the filter, which is too long for a URL, goes into the body. NULL: no memory. */
static const char *path_of(struct inquiry *inquiry, const char *names, const char *subscription, const char *region)
{
    struct memories_call *call = inquiry->call;
    const char *start = rfc3339_format(call, inquiry->series->start_ms);
    const char *end = rfc3339_format(call, inquiry->series->end_ms);
    const char *span = start && end ? plugin_format(call, "%s/%s", start, end) : NULL;
    return url_query(call, plugin_format(call, "/subscriptions/%s/providers/Microsoft.Insights/metrics", subscription),
                     "api-version", "2023-10-01", "region", region, "timespan", span, "interval",
                     inquiry->interval->name, "metricnamespace", "Microsoft.Compute/virtualMachines", "metricnames",
                     names, "aggregation", "average,total", "top", plugin_format(call, "%d", NODES_MAX), NULL);
}

/* The filter for up to NODES_MAX nodes from *next on. "": there are no more nodes; NULL: no memory. */
static const char *next_filter(struct inquiry *inquiry, size_t *next)
{
    struct buffer filter = plugin_buffer(inquiry->call);
    for (size_t count = 0; count < NODES_MAX && *next < json_count(inquiry->resources); ++*next) {
        json_object *resource = json_at(inquiry->resources, *next);
        const char *id = json_get_string(json_get_object(resource, "outputs"), "id");
        if (id && json_get_string(resource, "node"))
            buffer_printf(&filter, "%sMicrosoft.ResourceId eq '%s'", count++ ? " or " : "", id);
    }
    return buffer_text(&filter);
}

/* ---- Answers ---- */

/* Adds the mean of the points of each period. The points are in the order of time. */
static void take_points(struct inquiry *inquiry, const struct part *part, json_object *resource, json_object *data)
{
    struct series *series = inquiry->series;
    const char *size = json_get_string(json_get_object(resource, "outputs"), "vm_size");
    json_object *memory = part->is_rest && size ? json_get(inquiry->sizes, size) : NULL;
    double factor = part->is_rate ? part->factor / (double)inquiry->interval->length_s : part->factor, sum = 0;
    int64_t period_ms = series->period_s * 1000, current = -1;
    size_t count = 0;
    if (part->is_rest && !memory)
        return;
    for (size_t i = 0; i <= json_count(data); i++) {
        json_object *point = json_at(data, i), *value = json_get(point, part->aggregation);
        int64_t at_ms = rfc3339_parse(json_get_string(point, "timeStamp"));
        int64_t number = at_ms < series->start_ms ? 0 : (at_ms - series->start_ms) / period_ms;
        if (point && (!value || !at_ms))
            continue;
        if (count && (!point || number != current)) {
            series_add(series, part->metric, json_get_string(resource, "node"), series->start_ms + current * period_ms,
                       json_object_get_double(memory) + factor * sum / (double)count);
            sum = 0;
            count = 0;
        }
        current = number;
        sum += json_object_get_double(value);
        count++;
    }
}

static void take_series(struct inquiry *inquiry, const struct part *part, json_object *series)
{
    json_each(json_get_array(series, "metadatavalues"), label) {
        const char *id = json_get_string(label, "value");
        json_object *resource = azure_node(inquiry->call, inquiry->nodes, id);
        if (resource)
            take_points(inquiry, part, resource, json_get_array(series, "data"));
    }
}

static void take_metrics(struct inquiry *inquiry, json_object *metrics)
{
    json_each(metrics, metric) {
        json_object *all = json_get_array(metric, "timeseries");
        const char *name = json_get_string(json_get_object(metric, "name"), "value");
        for (size_t j = 0; name && j < ARRAY_COUNT(parts); j++)
            for (size_t k = 0; !strcmp(parts[j].name, name) && k < json_count(all); k++)
                take_series(inquiry, &parts[j], json_at(all, k));
    }
}

/* ---- The slot ---- */

/* How much memory each size has. */
static int32_t ask_sizes(struct inquiry *inquiry, const char *subscription, const char *region)
{
    struct memories_call *call = inquiry->call;
    struct rest_list list = azure_list_at(
        plugin_format(call, "/subscriptions/%s/providers/Microsoft.Compute/locations/%s/vmSizes?api-version=2023-09-01",
                      subscription, region));
    int failed = 0;
    int32_t code = azure_collect(inquiry->client, call, &list, 1);
    if (!code && list.error.code)
        code = plugin_host->fail(call, &list.error);
    json_each_while(list.items, item, !code) {
        const char *name = json_get_string(item, "name");
        double mib = (double)json_get_int(item, "memoryInMB", 0);
        failed |= name ? json_set_new(inquiry->sizes, name, json_object_new_double(mib * 1048576e-9)) : 0;
    }
    rest_lists_clear(&list, 1);
    return failed ? plugin_no_memory(call) : code;
}

/* Composes as many requests as the nodes need; *count: their number. */
static int32_t compose(struct inquiry *inquiry, const char *path, struct rest_request *requests, size_t *count)
{
    for (size_t next = 0;;) {
        const char *filter = next_filter(inquiry, &next);
        if (!filter || !*filter) /* there is no further node */
            return filter ? MEMORIES_OK : plugin_no_memory(inquiry->call);
        /* The filter is "Microsoft.ResourceId eq 'ID' or …". */
        requests[*count] =
            (struct rest_request){ .method = "POST", .path = path, .body = json_build(JSON_TEXT("filter", filter)) };
        if (!requests[(*count)++].body)
            return plugin_no_memory(inquiry->call);
    }
}

/* All at once. */
static int32_t ask_metrics(struct inquiry *inquiry, const char *names, const char *subscription, const char *region)
{
    struct memories_call *call = inquiry->call;
    size_t most = json_count(inquiry->resources) / NODES_MAX + 1, count = 0;
    struct rest_request *requests = plugin_allocate(call, most * sizeof *requests);
    struct rest_reply *replies = plugin_allocate(call, most * sizeof *replies);
    const char *path = path_of(inquiry, names, subscription, region);
    if (!requests || !replies || !path)
        return plugin_no_memory(call);
    int32_t code = FIRST_FAILURE(compose(inquiry, path, requests, &count),
                                 azure_send(inquiry->client, call, requests, count, replies));
    for (size_t i = 0; i < count; i++) {
        if (!code && replies[i].error.code)
            code = plugin_host->fail(call, &replies[i].error);
        if (!code)
            take_metrics(inquiry, json_get_array(replies[i].document, "value"));
        json_object_put(requests[i].body);
    }
    rest_replies_clear(replies, count);
    return code;
}

static int32_t ask(struct inquiry *inquiry)
{
    json_object *home = NULL;
    json_each_while(inquiry->resources, resource, !home)
        home = json_get_object(json_get_object(resource, "outputs"), "home");
    const char *subscription = json_get_string(home, "subscription"), *region = json_get_string(home, "region");
    const char *names = names_of(inquiry);
    if (!names)
        return plugin_no_memory(inquiry->call);
    if (!subscription || !region || !*names)
        return MEMORIES_OK; /* there is no machine yet, or no metric of Azure's is wanted */
    int32_t code = MEMORIES_OK;
    if (series_is_wanted(inquiry->series, "memory_usage"))
        code = ask_sizes(inquiry, subscription, region);
    return code ? code : ask_metrics(inquiry, names, subscription, region);
}

static int32_t inquire(struct series *series, json_object *resources, void *client)
{
    AUTO_JSON json_object *nodes = azure_nodes(series->call, resources), *sizes = json_object_new_object();
    struct inquiry inquiry = {
        .client = client,
        .call = series->call,
        .resources = resources,
        .series = series,
        .interval = choose_interval(series->period_s),
        .nodes = nodes,
        .sizes = sizes,
    };
    return nodes && sizes ? ask(&inquiry) : plugin_no_memory(series->call);
}

int32_t azure_metrics(void *instance, struct memories_call *call, const char *request)
{
    return series_run(call, request, inquire, &((struct azure *)instance)->client);
}
