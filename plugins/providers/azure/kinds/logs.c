/*
 * logs.c - the nodes' logs: a workspace that stores them, a rule that selects them, and an agent on each node
 *
 * The agent is an extension of the node's machine. The association of the agent with the rule is not a resource of
 * its own: Azure has no list of associations, and deletes them with the machine. So it is created together with the
 * agent.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/azure/inspect/inspect.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "sdk/kit/plugin.h"

#define INSIGHTS_VERSION "2022-06-01"
#define STREAM "Microsoft-Syslog"
#define DESTINATION "workspace"

/* ---- Workspace ---- */

static int workspace_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *properties = json_set_new_object(body, "properties");
    return json_set_string(json_set_new_object(properties, "sku"), "name", "PerGB2018") |
           kind_copy(properties, "retentionInDays", object, "retention_days");
}

static int workspace_tell(const struct view *view, json_object *seen, json_object *outputs)
{
    return json_set_string(outputs, "customer_id", json_get_string(json_get_object(seen, "properties"), "customerId"));
}

static int workspace_compare(const struct object *object, json_object *seen, json_object *names)
{
    int64_t there = json_get_int(json_get_object(seen, "properties"), "retentionInDays", 0);
    return there == json_get_int(object->inputs, "retention_days", 0) ? 0 : json_add_string(names, "retention_days");
}

/* Without force Azure would keep the workspace for two weeks, and a new one of the same name would have the old
 * logs. */
const struct kind kind_workspace = {
    .type = AZURE_WORKSPACE,
    .provider = "Microsoft.OperationalInsights/workspaces",
    .version = "2022-10-01",
    .removal = "force",
    .fill = workspace_fill,
    .tell = workspace_tell,
    .compare = workspace_compare,
};

/* ---- Rule ---- */

static int rule_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *properties = json_set_new_object(body, "properties");
    json_object *sources = json_set_new_object(properties, "dataSources");
    json_object *source = json_add_new_object(json_set_new_array(sources, "syslog"));
    json_object *places = json_set_new_object(properties, "destinations");
    json_object *place = json_add_new_object(json_set_new_array(places, "logAnalytics"));
    json_object *flow = json_add_new_object(json_set_new_array(properties, "dataFlows"));
    return json_set_string(body, "kind", "Linux") | json_set_string(source, "name", "services") |
           json_add_string(json_set_new_array(source, "streams"), STREAM) |
           json_add_string(json_set_new_array(source, "facilityNames"), AZURE_LOG_FACILITY) |
           json_add_string(json_set_new_array(source, "logLevels"), "*") | json_set_string(place, "name", DESTINATION) |
           kind_copy(place, "workspaceResourceId", object, "workspace") |
           json_add_string(json_set_new_array(flow, "streams"), STREAM) |
           json_add_string(json_set_new_array(flow, "destinations"), DESTINATION);
}

const struct kind kind_rule = {
    .type = "azure.collection_rule",
    .provider = "Microsoft.Insights/dataCollectionRules",
    .version = INSIGHTS_VERSION,
    .fill = rule_fill,
};

/* ---- Agent ---- */

static int agent_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *properties = json_set_new_object(body, "properties");
    return json_set_string(properties, "publisher", "Microsoft.Azure.Monitor") |
           kind_copy(properties, "type", object, "name") | json_set_string(properties, "typeHandlerVersion", "1.0") |
           json_set_bool(properties, "autoUpgradeMinorVersion", true) |
           json_set_bool(properties, "enableAutomaticUpgrade", true);
}

static int32_t compose_tie(struct objects *objects, struct object *object, struct rest_request *request)
{
    AUTO_JSON json_object *body = json_object_new_object();
    const char *machine = json_get_string(object->inputs, "of");
    const char *path = plugin_format(
        objects->call, "%s/providers/Microsoft.Insights/dataCollectionRuleAssociations/memories", machine);
    bool filled = path && !kind_copy(json_set_new_object(body, "properties"), "dataCollectionRuleId", object, "rule");
    *request = (struct rest_request){ .method = "PUT", .body = STEAL(body) };
    request->path = filled ? url_query(objects->call, path, "api-version", INSIGHTS_VERSION, NULL) : NULL;
    return MEMORIES_OK;
}

static void take_tie(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (reply->error.code)
        object_fail(objects, object, &reply->error);
}

static int32_t agent_prepare(struct objects *objects)
{
    static const struct errand tie = { compose_tie, take_tie, NULL };
    return objects_run_errand(objects, &tie);
}

const struct kind kind_agent = {
    .type = "azure.agent",
    .provider = "Microsoft.Compute/virtualMachines/extensions",
    .version = "2023-09-01",
    .part = "extensions",
    .fill = agent_fill,
    .prepare_all = agent_prepare,
};
