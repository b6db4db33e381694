/* lowering.c - the slot `lower` of a cloud's provider, see lowering.h */
#include "plugins/common/cloud/lower/lowering.h"

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/prepare/disks.h"
#include "plugins/common/cloud/prepare/preparation.h"
#include "plugins/common/cloud/slots.h"

/* From here on the firewall's rules in the spec let in those who were chosen for them (prepare/operators.c). */
static struct lowering begin(struct memories_call *call, const char *deployment, json_object *spec,
                             json_object *choices, json_object *list)
{
    return (struct lowering){
        .call = call,
        .deployment = deployment,
        .spec = spec,
        .choices = choices,
        .network = json_get_object(spec, "network"),
        .balancer = json_get_object(spec, "load_balancer"),
        .subnets = json_get_array(choices, "subnets"),
        .resources = { .call = call,
                       .list = list,
                       .home = json_get_object(choices, "home"),
                       .failed = !list || operators_admit(spec, choices) },
    };
}

static int32_t place_nodes(struct lowering *lowering, const struct disk_types *disks)
{
    json_object *nodes = json_get_array(lowering->spec, "nodes"),
                *images = json_get_object(lowering->choices, "images");
    lowering->nodes = plugin_allocate(lowering->call, (json_count(nodes) + 1) * sizeof *lowering->nodes);
    if (!lowering->nodes)
        return plugin_no_memory(lowering->call);
    for (size_t i = 0; i < json_count(nodes); i++) {
        struct placed_node *node = &lowering->nodes[lowering->node_count++];
        node->spec = json_at(nodes, i);
        node->name = json_get_string(node->spec, "name");
        node->choice = json_get_object(json_get_object(lowering->choices, "nodes"), node->name);
        node->subnet = json_find(lowering->subnets, "key", json_get_string(node->choice, "subnet"));
        node->image = json_get_object(node->choice, "image");
        if (!node->image && node->subnet)
            node->image = json_get_object(images, json_get_string(node->choice, "architecture"));
        if (!node->subnet || !node->image)
            return plugin_fail(lowering->call, MEMORIES_INTERNAL, node->name, NULL,
                               "the provider has not chosen a machine for node %s", node->name);
        if (disks_complete(disks, node->spec, node->choice))
            return plugin_no_memory(lowering->call);
    }
    return MEMORIES_OK;
}

/* 0, or MEMORIES_NO_MEMORY. */
static int take_steps(struct lowering *lowering, lowering_step *const *steps)
{
    for (; !lowering->resources.failed && *steps; steps++)
        (*steps)(lowering);
    return lowering->resources.failed ? MEMORIES_NO_MEMORY : 0;
}

int32_t lowering_run(void *instance, struct memories_call *call, const char *request)
{
    const struct cloud *cloud = instance;
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of lower");
    if (!document)
        return MEMORIES_INTERNAL;
    AUTO_JSON json_object *result = json_object_new_object();
    struct lowering lowering = begin(call, json_get_string(document, "deployment"), json_get_object(document, "spec"),
                                     json_get_object(document, "choices"), json_set_new_array(result, "resources"));
    if (!lowering.deployment || !lowering.resources.home)
        return plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL,
                           "the request to the provider's `lower` callback lacks the field `deployment` or "
                           "`home`");
    lowering.config = cloud->config;
    int32_t code = place_nodes(&lowering, cloud->ops->disks);
    if (code)
        return code;
    if (json_set_int(result, "version", DOCUMENT_VERSION) || take_steps(&lowering, cloud->ops->lowering_steps))
        return plugin_no_memory(call);
    code = user_data_check_longest(&lowering.resources, json_get_array(lowering.spec, "nodes"),
                                   json_get_bool(document, "is_first", false), cloud->ops->check_user_data);
    return code ? code : plugin_result(call, STEAL(result));
}

json_object *lowering_preview(struct memories_call *call, json_object *spec, json_object *choices,
                              lowering_step *const *steps)
{
    AUTO_JSON json_object *list = json_object_new_array();
    struct lowering lowering = begin(call, "any", spec, choices, list);
    return take_steps(&lowering, steps) ? NULL : STEAL(list);
}

/* ---- For the steps ---- */

bool lowering_has_existing_network(const struct lowering *lowering)
{
    return json_get_bool(json_get_object(lowering->choices, "network"), "existing", false);
}

bool lowering_needs_nat(const struct lowering *lowering)
{
    json_each(json_get_array(lowering->spec, "nodes"), node)
        if (!json_get_bool(node, "public_ip", false))
            return json_get_bool(lowering->network, "nat", false);
    return false;
}

int lowering_add_network_ranges(const struct lowering *lowering, json_object *sources)
{
    const char *cidr = json_get_string(json_get_object(lowering->choices, "network"), "cidr");
    int failed = cidr ? json_add_string(sources, cidr) : 0;
    json_each_while(lowering->subnets, subnet, !cidr)
        failed |= json_add_string(sources, json_get_string(subnet, "cidr"));
    return failed;
}

const char *lowering_disk_name(const struct lowering *lowering, const struct placed_node *node, const char *machine)
{
    int adoptions = (int)json_get_int(json_get(lowering->choices, "adoptions"), node->name, 0);
    if (!adoptions)
        return plugin_format(lowering->call, "%s-data", machine);
    return plugin_format(lowering->call, "%s-data-%d", machine, adoptions + 1);
}

void lowering_set_system(struct lowering *lowering, json_object *inputs, const struct placed_node *node)
{
    if (json_get_bool(node->choice, "gpu_driver", false))
        lowering->resources.failed |= json_set_bool(inputs, "gpu_driver", true);

    json_object *swap = json_get(json_get_object(json_get_object(node->spec, "hardware"), "memory"), "swap");
    if (json_object_get_double(swap) > 0)
        lowering->resources.failed |= json_set(inputs, "swap_gb", json_ref(swap));
}

bool lowering_is_member(const struct lowering *lowering, const struct placed_node *node)
{
    return json_has_string(json_get_array(lowering->balancer, "nodes"), node->name);
}

void lowering_add_members(struct lowering *lowering, const char *type, lowering_member_fn *complete)
{
    struct resources *resources = &lowering->resources;
    array_each(lowering->nodes, lowering->node_count, node) {
        if (!lowering_is_member(lowering, node))
            continue;
        json_object *inputs =
            resources_add(resources, plugin_format(lowering->call, MEMBER_PREFIX "%s", node->name), type);
        resources_set_text(resources, inputs, "node", node->name);
        resources_depend(resources, plugin_format(lowering->call, NODE_PREFIX "%s", node->name));
        complete(lowering, inputs, node);
    }
}

/* ---- What a spec asks of a cloud's services for metrics, alerts and logs ---- */

#define ALERT_DURATION_S 300

static json_object *if_enabled(json_object *settings)
{
    return json_get_bool(settings, "enabled", true) ? settings : NULL;
}

json_object *monitoring_alerts(json_object *spec)
{
    return json_get_array(if_enabled(json_get_object(spec, "monitoring")), "alerts");
}

bool monitoring_needs_memory(json_object *spec)
{
    json_object *monitoring = if_enabled(json_get_object(spec, "monitoring"));
    json_object *metrics = json_get_array(monitoring, "metrics");
    if (json_find(monitoring_alerts(spec), "type", "memory"))
        return true;
    return monitoring && (!metrics || json_has_string(metrics, "memory_usage"));
}

json_object *monitoring_receivers(json_object *spec)
{
    AUTO_JSON json_object *receivers = json_object_new_array();
    json_each(monitoring_alerts(spec), alert)
        if (json_add_missing(receivers, json_get_array(alert, "notify")))
            return NULL;
    return STEAL(receivers);
}

int64_t alert_duration_s(json_object *alert)
{
    return json_get_int(alert, "duration", ALERT_DURATION_S);
}

json_object *logging_settings(json_object *spec, const char *service)
{
    return if_enabled(json_get_object(json_get_object(spec, "logging"), service));
}
