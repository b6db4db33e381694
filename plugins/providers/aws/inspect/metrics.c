/*
 * metrics.c - the four metrics, out of CloudWatch
 *
 * EC2 itself measures processors, network and volumes; memory is measured by the agent on the node, when the
 * configuration asked for it. Sums over a period become rates.
 */
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/inspect/series.h"
#include "plugins/providers/aws/aws.h"
#include "sdk/kit/plugin.h"

#define QUERIES_MAX 500
#define PERIOD_LEAST_S 60
#define BYTES_PER_GB 1e9

/* One of CloudWatch's metrics that goes into one of ours. */
static const struct part {
    const char *metric, *metric_namespace, *name, *statistic;
    bool is_rate; /* a sum over the period, to be divided by it */
    double divisor;
} parts[] = {
    { "cpu_utilization", "AWS/EC2", "CPUUtilization", "Average", false, 1 },
    { "memory_usage", "CWAgent", "mem_used", "Average", false, BYTES_PER_GB },
    { "disk_io", "AWS/EC2", "EBSReadBytes", "Sum", true, 1 },
    { "disk_io", "AWS/EC2", "EBSWriteBytes", "Sum", true, 1 },
    { "network_traffic", "AWS/EC2", "NetworkIn", "Sum", true, 1 },
    { "network_traffic", "AWS/EC2", "NetworkOut", "Sum", true, 1 },
};

/* What one query asks: a part, of a node. */
struct asked {
    const struct part *part;
    const char *node;
};

struct inquiry {
    struct aws *aws;
    struct memories_call *call;
    json_object *resources; /* of the request */
    const char *region;
    struct series *series;
    int64_t step_s; /* of CloudWatch's values, no shorter than the period */
    struct asked *asked;
    size_t count;
    json_object *queries; /* array of arrays, each for one list of answers; owned */
    int failed;
};

static int add_query(struct inquiry *inquiry, const struct part *part, const char *node, const char *instance)
{
    json_object *last = json_at(inquiry->queries, json_count(inquiry->queries) - 1);
    if (!last || json_count(last) == QUERIES_MAX) {
        last = json_object_new_array();
        inquiry->failed |= json_add(inquiry->queries, last);
    }
    json_object *query = json_add_new_object(last), *stat = json_set_new_object(query, "MetricStat");
    json_object *metric = json_set_new_object(stat, "Metric");
    json_object *dimension = json_add_new_object(json_set_new_array(metric, "Dimensions"));
    const char *id = plugin_format(inquiry->call, "q%zu", inquiry->count);
    inquiry->asked[inquiry->count++] = (struct asked){ part, node };
    int failed = id ? 0 : MEMORIES_NO_MEMORY;
    return failed | json_set_string(query, "Id", id) | json_set_string(metric, "Namespace", part->metric_namespace) |
           json_set_string(metric, "MetricName", part->name) | json_set_string(dimension, "Name", "InstanceId") |
           json_set_string(dimension, "Value", instance) | json_set_int(stat, "Period", inquiry->step_s) |
           json_set_string(stat, "Stat", part->statistic);
}

static int32_t make_queries(struct inquiry *inquiry)
{
    json_object *resources = inquiry->resources;
    inquiry->asked =
        plugin_host->allocate(inquiry->call, (json_count(resources) + 1) * ARRAY_COUNT(parts) * sizeof *inquiry->asked);
    inquiry->queries = json_object_new_array();
    if (!inquiry->asked || !inquiry->queries)
        return plugin_no_memory(inquiry->call);
    json_each(resources, resource) {
        json_object *outputs = json_get_object(resource, "outputs");
        const char *node = json_get_string(resource, "node"), *instance = json_get_string(outputs, "instance_id");
        if (!node || !instance)
            continue;
        inquiry->region = aws_region_of(outputs);
        for (size_t k = 0; k < ARRAY_COUNT(parts); k++)
            if (series_is_wanted(inquiry->series, parts[k].metric))
                inquiry->failed |= add_query(inquiry, &parts[k], node, instance);
    }
    return inquiry->failed ? plugin_no_memory(inquiry->call) : MEMORIES_OK;
}

/* ---- Answers ---- */

static void take_result(struct inquiry *inquiry, json_object *result)
{
    const char *id = json_get_string(result, "Id");
    size_t index = id && *id == 'q' ? strtoul(id + 1, NULL, 10) : SIZE_MAX;
    json_object *times = json_get_array(result, "Timestamps"), *values = json_get_array(result, "Values");
    if (index >= inquiry->count)
        return;
    const struct asked *asked = &inquiry->asked[index];
    for (size_t i = 0; i < json_count(times) && i < json_count(values); i++) {
        int64_t at_ms = (int64_t)(json_object_get_double(json_at(times, i)) * 1000);
        double value = json_object_get_double(json_at(values, i)) / asked->part->divisor;
        if (asked->part->is_rate)
            value /= (double)inquiry->step_s;
        series_add(inquiry->series, asked->part->metric, asked->node, at_ms, value);
    }
}

/* ---- The slot ---- */

static json_object *list_parameters(struct inquiry *inquiry, json_object *queries)
{
    json_object *parameters = json_object_new_object();
    inquiry->failed |= json_fill(
        parameters, JSON_REF("MetricDataQueries", queries), JSON_INT("StartTime", inquiry->series->start_ms / 1000),
        JSON_INT("EndTime", (inquiry->series->end_ms + 999) / 1000), JSON_TEXT("ScanBy", "TimestampAscending"));
    return parameters;
}

static int32_t ask(struct inquiry *inquiry)
{
    size_t count = json_count(inquiry->queries);
    struct aws_list *lists = plugin_host->allocate(inquiry->call, (count + 1) * sizeof *lists);
    if (!lists)
        return plugin_no_memory(inquiry->call);
    for (size_t i = 0; i < count; i++)
        lists[i] = (struct aws_list){
            .service = &aws_cloudwatch,
            .action = "GetMetricData",
            .parameters = list_parameters(inquiry, json_at(inquiry->queries, i)),
            .member = "MetricDataResults",
            .token_parameter = "NextToken",
            .token_member = "NextToken",
        };
    int32_t code = inquiry->failed ? plugin_no_memory(inquiry->call) : MEMORIES_OK;
    if (!code && count)
        code = aws_collect(&inquiry->aws->client, inquiry->call, inquiry->region, lists, count);
    for (size_t i = 0; !code && i < count; i++) {
        if (lists[i].error.code)
            code = plugin_host->fail(inquiry->call, &lists[i].error);
        json_each(lists[i].items, item)
            take_result(inquiry, item);
    }
    aws_lists_clear(lists, count);
    return code;
}

/* CloudWatch has values for whole minutes, and of what is older in coarser steps only: then there are fewer points than
 * were asked for. */
static int64_t step_of(const struct inquiry *inquiry)
{
    static const struct {
        int64_t days, step_s;
    } steps[] = { { 63, 3600 }, { 15, 300 } };
    int64_t age_ms = plugin_host->now_ms(inquiry->call) - inquiry->series->start_ms, least_s = PERIOD_LEAST_S;
    for (size_t i = 0; i < ARRAY_COUNT(steps); i++)
        if (age_ms > steps[i].days * 24 * 3600 * 1000 && steps[i].step_s > least_s)
            least_s = steps[i].step_s;
    return series_step_s(inquiry->series, least_s);
}

static int32_t inquire(struct series *series, json_object *resources, void *aws)
{
    struct inquiry inquiry = { .aws = aws, .call = series->call, .resources = resources, .series = series };
    inquiry.step_s = step_of(&inquiry);
    int32_t code = FIRST_FAILURE(make_queries(&inquiry), ask(&inquiry));
    json_object_put(inquiry.queries);
    return code;
}

int32_t aws_metrics_slot(void *instance, struct memories_call *call, const char *request)
{
    return series_run(call, request, inquire, instance);
}
