/* watch.c - watching the nodes: alarms, and who is told */
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/kinds/kinds.h"
#include "sdk/kit/plugin.h"

/* ---- Topic and who listens to it: "topic" is its ARN, which follows from its name ---- */

const struct kind kind_topic = {
    .type = "aws.topic",
    .list = LIST_TOPIC,
    .listed_by = "topic",
    .service = &aws_sns,
    .create = "CreateTopic",
    .destroy = "DeleteTopic",
    .takes_tags = true,
    .created_with = { { "Name", "name" } },
    .deleted_by = { { "TopicArn", "topic" } },
    .kept = { "topic" },
    .find = kind_find_only,
};

static int subscription_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    return kind_copy(parameters, "TopicArn", object, "topic") | json_set_string(parameters, "Protocol", "email") |
           kind_copy(parameters, "Endpoint", object, "address");
}

/* A subscription is ready once it was requested, whether or not the recipient has confirmed it. AWS deletes an
 * unconfirmed one after some days, and the others with their topic. */
static json_object *subscription_find(const struct snapshot *snapshot, const struct object *object)
{
    json_object *listed = snapshot_find(snapshot, LIST_SUBSCRIPTIONS, "Endpoint", object_text(object, "address"));
    return listed ? listed : object->outputs;
}

const struct kind kind_subscription = {
    .type = "aws.subscription",
    .list = LIST_SUBSCRIPTIONS,
    .listed_by = "topic",
    .service = &aws_sns,
    .create = "Subscribe",
    .fill = subscription_fill,
    .kept = { "topic", "address" },
    .find = subscription_find,
};

/* ---- Alarms ---- */

/* One metric of an instance; id names it in an expression. */
static int fill_metric(json_object *metric, const char *metric_namespace, const char *name, const char *instance)
{
    json_object *dimension = json_add_new_object(json_set_new_array(metric, "Dimensions"));
    return json_set_string(metric, "Namespace", metric_namespace) | json_set_string(metric, "MetricName", name) |
           json_set_string(dimension, "Name", "InstanceId") | json_set_string(dimension, "Value", instance);
}

static int add_query(json_object *queries, const char *id, const char *name, const char *instance, int64_t period_s)
{
    json_object *query = json_add_new_object(queries), *stat = json_set_new_object(query, "MetricStat");
    return json_set_string(query, "Id", id) |
           fill_metric(json_set_new_object(stat, "Metric"), "AWS/EC2", name, instance) |
           json_set_int(stat, "Period", period_s) | json_set_string(stat, "Stat", "Sum") |
           json_set_bool(query, "ReturnData", false);
}

/* Bytes a second, both directions: two sums over a period. */
static int fill_rate(json_object *parameters, const char *one, const char *other, const char *instance,
                     int64_t period_s)
{
    json_object *queries = json_set_new_array(parameters, "Metrics");
    int failed =
        add_query(queries, "one", one, instance, period_s) | add_query(queries, "other", other, instance, period_s);
    return failed |
           json_add_object(queries, JSON_TEXT("Id", "rate"), JSON_TEXT("Expression", "(one + other) / PERIOD(one)"),
                           JSON_TEXT("Label", "bytes a second"), JSON_BOOL("ReturnData", true));
}

static int alarm_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    const char *watched = json_get_string(object->inputs, "watched"), *topic = json_get_string(object->inputs, "topic");
    const char *instance = json_get_string(object->inputs, "instance");
    int64_t period_s = json_get_int(object->inputs, "period_s", 60);
    if (!watched || !instance)
        return MEMORIES_INTERNAL;
    int failed = kind_copy(parameters, "AlarmName", object, "name") |
                 kind_copy(parameters, "EvaluationPeriods", object, "periods") |
                 kind_copy(parameters, "Threshold", object, "threshold") |
                 json_set_string(parameters, "ComparisonOperator", "GreaterThanThreshold") |
                 json_set_string(parameters, "TreatMissingData", "missing") |
                 object_add_tags(objects, object, json_set_new_array(parameters, "Tags"));
    if (topic)
        failed |= json_add_string(json_set_new_array(parameters, "AlarmActions"), topic);
    if (!strcmp(watched, "disk"))
        return failed | fill_rate(parameters, "EBSReadBytes", "EBSWriteBytes", instance, period_s);
    if (!strcmp(watched, "network"))
        return failed | fill_rate(parameters, "NetworkIn", "NetworkOut", instance, period_s);
    bool is_memory = !strcmp(watched, "memory");
    return failed | json_set_int(parameters, "Period", period_s) | json_set_string(parameters, "Statistic", "Average") |
           fill_metric(parameters, is_memory ? "CWAgent" : "AWS/EC2", is_memory ? "mem_used_percent" : "CPUUtilization",
                       instance);
}

/* All in one request, a hundred at a time; those that are gone already are no matter. */
#define ALARMS_DELETED_AT_ONCE 100

static int32_t delete_alarms(struct objects *objects, size_t first, size_t count)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    json_object *names = json_set_new_array(parameters, "AlarmNames");
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    int failed = 0;
    for (size_t i = first; i < first + count; i++)
        if (!objects->items[i].answered)
            failed |= json_add_string(names, object_text(&objects->items[i], "name"));
    if (failed || !names)
        return plugin_no_memory(objects->call);
    int32_t code =
        json_count(names) ? objects_request(objects, &aws_cloudwatch, "DeleteAlarms", parameters, &reply) : MEMORIES_OK;
    if (failure_is(reply.code, FAILURE_NOT_FOUND))
        reply.error.code = MEMORIES_OK;
    for (size_t i = first; !code && i < first + count; i++)
        if (!objects->items[i].answered)
            object_conclude(objects, &objects->items[i], &reply.error, MEMORIES_STATE_ABSENT);
    return code;
}

static int32_t alarm_destroy(struct objects *objects)
{
    int32_t code = MEMORIES_OK;
    for (size_t first = 0; !code && first < objects->count; first += ALARMS_DELETED_AT_ONCE)
        code = delete_alarms(objects, first, MIN(objects->count - first, ALARMS_DELETED_AT_ONCE));
    return code;
}

static int alarm_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    size_t updated = operations_count(operations, "update"), deleted = operations_count(operations, "delete");
    return calls_add(calls, "create", "PutMetricAlarm", json_count(operations) - updated - deleted) |
           calls_add(calls, "update", "PutMetricAlarm", updated) |
           calls_add(calls, "delete", "DeleteAlarms", deleted > 0);
}

const struct kind kind_alarm = {
    .type = "aws.alarm",
    .list = LIST_ALARMS,
    .service = &aws_cloudwatch,
    .create = "PutMetricAlarm",
    .update = "PutMetricAlarm", /* which replaces the definition of an existing one */
    .calls_per_s = 3,
    .fill = alarm_fill,
    .fill_update = alarm_fill,
    .kept = { "name" },
    .found_by = { "AlarmName", "name" },
    .compared = { { "Threshold", "threshold" }, { "EvaluationPeriods", "periods" } },
    .count_calls = alarm_count_calls,
    .destroy_all = alarm_destroy,
};
