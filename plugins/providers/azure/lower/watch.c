/* watch.c - the resources that watch the nodes: alerts with their receivers, and what collects logs; see lower.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/azure/inspect/inspect.h"
#include "plugins/providers/azure/lower/lower.h"

#define MINUTE_S 60
#define WORKSPACE_NAME_MAX 63
#define RETENTION_DAYS_LEAST 30
#define RETENTION_DAYS_MOST 730

/* ---- Alerts ---- */

static void lower_alert(struct lowering *lowering, json_object *alert, size_t number, int direction,
                        const char *receivers)
{
    struct resources *resources = &lowering->resources;
    const char *type = json_get_string(alert, "type"), *watched = type ? type : "cpu";
    const char *suffix = direction ? "-out" : "";
    int64_t minutes = (alert_duration_s(alert) + MINUTE_S - 1) / MINUTE_S;
    static const int64_t windows[] = { 1, 5, 15, 30, 60, 360, 720, 1440 };
    size_t window = 0;
    while (window + 1 < ARRAY_COUNT(windows) && windows[window] < minutes)
        window++;
    json_object *rule = add_to_group(
        lowering, plugin_format(lowering->call, "alert/%zu-%s%s", number + 1, watched, suffix), "azure.alert",
        plugin_format(lowering->call, "memories-%s-%zu-%s%s", lowering->deployment, number + 1, watched, suffix));
    resources_set_text(resources, rule, "watched", watched);
    resources_set_text(resources, rule, "scope", group_id(lowering->call, resources->home));
    resources->failed |= json_set(rule, "threshold", json_ref(json_get(alert, "threshold"))) |
                         json_set_int(rule, "minutes", windows[window]) | json_set_int(rule, "direction", direction);
    if (receivers)
        resources_set_reference(resources, rule, "receivers", receivers, "id");
}

void lower_alerts(struct lowering *lowering)
{
    json_object *alerts = monitoring_alerts(lowering->spec);
    for (size_t i = 0; i < json_count(alerts); i++) {
        json_object *alert = json_at(alerts, i), *people = json_get_array(alert, "notify");
        const char *type = json_get_string(alert, "type");
        const char *key = json_count(people) ? plugin_format(lowering->call, "receivers/%zu", i + 1) : NULL;
        if (key) {
            const char *name = plugin_format(lowering->call, "memories-%s-%zu", lowering->deployment, i + 1);
            json_object *receivers = add_to_group(lowering, key, "azure.action_group", name);
            lowering->resources.failed |= json_set(receivers, "addresses", json_ref(people));
        }
        lower_alert(lowering, alert, i, 0, key);
        if (type && (!strcmp(type, "disk") || !strcmp(type, "network")))
            lower_alert(lowering, alert, i, 1, key);
    }
}

/* ---- Logs ---- */

bool collects_logs(const struct lowering *lowering)
{
    return logging_settings(lowering->spec, "log_analytics");
}

/* A workspace stores the logs, and a rule tells the nodes' agents what to send to it. */
void lower_logs(struct lowering *lowering)
{
    if (!collects_logs(lowering))
        return;
    struct resources *resources = &lowering->resources;
    json_object *logging = json_get_object(lowering->spec, "logging");
    const char *asked = json_get_string(json_get_object(logging, "log_analytics"), "workspace");
    const char *own = plugin_format(lowering->call, "memories-%s", lowering->deployment);
    int64_t days = json_get_int(logging, "retention_days", RETENTION_DAYS_LEAST);
    json_object *workspace = add_to_group(lowering, "logs", AZURE_WORKSPACE,
                                          asked ? asked : resource_name(lowering->call, own, WORKSPACE_NAME_MAX));
    resources->failed |= json_set_int(workspace, "retention_days",
                                      days < RETENTION_DAYS_LEAST  ? RETENTION_DAYS_LEAST
                                      : days > RETENTION_DAYS_MOST ? RETENTION_DAYS_MOST
                                                                   : days);
    json_object *rule = add_to_group(lowering, "logs/rule", "azure.collection_rule",
                                     resource_name(lowering->call, own, WORKSPACE_NAME_MAX));
    resources_set_reference(resources, rule, "workspace", "logs", "id");
    for (size_t i = 0; i < lowering->node_count; i++) {
        const char *name = lowering->nodes[i].name;
        json_object *agent = add_to_group(lowering, plugin_format(lowering->call, "agent/%s", name), "azure.agent",
                                          "AzureMonitorLinuxAgent");
        resources_set_reference(resources, agent, "of", plugin_format(lowering->call, "node/%s", name), "id");
        resources_set_reference(resources, agent, "rule", "logs/rule", "id");
    }
}
