/* watch.c - alerts of Azure Monitor: rules, and their receivers */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "sdk/kit/plugin.h"

/* ---- Who is told ---- */

static int receivers_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *properties = json_set_new_object(body, "properties");
    json_object *receivers = json_set_new_array(properties, "emailReceivers");
    int failed = json_fill(properties, JSON_TEXT("groupShortName", "memories"), JSON_BOOL("enabled", true));
    json_each_string(json_get_array(object->inputs, "addresses"), address)
        failed |= json_add_object(receivers, JSON_TEXT("name", address), JSON_TEXT("emailAddress", address),
                                  JSON_BOOL("useCommonAlertSchema", true));
    return failed;
}

const struct kind kind_receivers = {
    .type = "azure.action_group",
    .provider = "Microsoft.Insights/actionGroups",
    .version = "2023-01-01",
    .is_global = true,
    .fill = receivers_fill,
};

/* ---- Rules ---- */

/* The metrics of the configuration's alerts. Azure measures the free memory in per cent, and the bytes of a minute. */
static const struct watched {
    const char *name, *metrics[2], *operator, * aggregation;
    double factor, offset; /* the threshold is offset + factor * the wanted one */
} watched_things[] = {
    { "cpu", { "Percentage CPU" }, "GreaterThan", "Average", 1, 0 },
    { "memory", { "Available Memory Percentage" }, "LessThan", "Average", -1, 100 },
    { "disk", { "Disk Read Bytes", "Disk Write Bytes" }, "GreaterThan", "Average", 60, 0 },
    { "network", { "Network In Total", "Network Out Total" }, "GreaterThan", "Average", 60, 0 },
};

static const struct watched *find_watched(const struct object *object)
{
    const char *name = json_get_string(object->inputs, "watched");
    for (size_t i = 0; name && i < ARRAY_COUNT(watched_things); i++)
        if (!strcmp(watched_things[i].name, name))
            return &watched_things[i];
    return &watched_things[0];
}

static double threshold_of(const struct object *object)
{
    const struct watched *watched = find_watched(object);
    return watched->offset + watched->factor * json_get_double(object->inputs, "threshold");
}

/* A rule watches each machine of the resource group, also those that are added later. It fires when all of its criteria
 * are met, so that each direction of traffic needs a rule of its own. */
static int alert_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    const struct watched *watched = find_watched(object);
    json_object *properties = json_set_new_object(body, "properties");
    json_object *criteria = json_set_new_object(properties, "criteria");
    json_object *criterion = json_add_new_object(json_set_new_array(criteria, "allOf"));
    int64_t direction = json_get_int(object->inputs, "direction", 0);
    const char *receivers = json_get_string(object->inputs, "receivers");
    const char *window = plugin_format(objects->call, "PT%lldM", (long long)json_get_int(object->inputs, "minutes", 5));
    json_object *scopes = json_set_new_array(properties, "scopes"),
                *actions = json_set_new_array(properties, "actions");
    int failed = !window || json_fill(properties, JSON_INT("severity", 2), JSON_BOOL("enabled", true),
                                      JSON_TEXT("evaluationFrequency", "PT1M"), JSON_TEXT("windowSize", window),
                                      JSON_BOOL("autoMitigate", true));
    failed |= json_add_string(scopes, json_get_string(object->inputs, "scope")) |
              json_fill(properties, JSON_TEXT("targetResourceType", "Microsoft.Compute/virtualMachines"),
                        JSON_TEXT("targetResourceRegion", objects->region)) |
              json_set_string(criteria, "odata.type", "Microsoft.Azure.Monitor.MultipleResourceMultipleMetricCriteria");
    failed |= json_fill(criterion, JSON_TEXT("criterionType", "StaticThresholdCriterion"),
                        JSON_TEXT("name", "threshold"), JSON_TEXT("metricName", watched->metrics[direction ? 1 : 0]),
                        JSON_TEXT("metricNamespace", "Microsoft.Compute/virtualMachines"),
                        JSON_TEXT("operator", watched->operator),
                        JSON_NEW("threshold", json_object_new_double(threshold_of(object))),
                        JSON_TEXT("timeAggregation", watched->aggregation), JSON_BOOL("skipMetricValidation", true));
    if (receivers)
        failed |= json_set_string(json_add_new_object(actions), "actionGroupId", receivers);
    return failed;
}

static int alert_compare(const struct object *object, json_object *seen, json_object *names)
{
    json_object *criteria = json_get_object(json_get_object(seen, "properties"), "criteria");
    json_object *criterion = json_at(json_get_array(criteria, "allOf"), 0);
    double difference = json_get_double(criterion, "threshold") - threshold_of(object);
    return difference > 1e-9 || difference < -1e-9 ? json_add_string(names, "threshold") : 0;
}

const struct kind kind_alert = {
    .type = "azure.alert",
    .provider = "Microsoft.Insights/metricAlerts",
    .version = "2018-03-01",
    .is_global = true,
    .fill = alert_fill,
    .compare = alert_compare,
};
