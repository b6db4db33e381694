/* lower.c - turns a spec and its choices into the network, the nodes and the balancer; pure */

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/openings.h"
#include "plugins/providers/local/balancer/resources.h"
#include "plugins/providers/local/local.h"
#include "sdk/kit/plugin.h"

#define ALERT_DURATION_S 300
#define DAY_S 86400

struct lowering {
    json_object *spec;
    json_object *choices;
    json_object *resources;
    bool has_namespaces;
};

static json_object *choice_of(const struct lowering *lowering, const char *node)
{
    return json_get_object(json_get_object(lowering->choices, "nodes"), node);
}

/* {"cidr", "gateway"}: the gateway is the first address. The subnet's name is left out, so that nodes are not replaced
 * when it changes. */
static json_object *subnet_input(json_object *subnet)
{
    struct block block = { 0 };
    if (!block_parse(json_get_string(subnet, "cidr"), &block))
        return NULL;
    return json_build(JSON_TEXT("cidr", json_get_string(subnet, "cidr")),
                      JSON_TEXT("gateway", ADDRESS_TEXT(block.address + 1)));
}

static json_object *hosts_input(const struct lowering *lowering)
{
    AUTO_JSON json_object *hosts = json_object_new_object();
    json_each(json_get_array(lowering->spec, "nodes"), node) {
        const char *name = json_get_string(node, "name");
        if (json_set_string(hosts, name, json_get_string(choice_of(lowering, name), "address")))
            return NULL;
    }
    return STEAL(hosts);
}

/* Only this machine can reach the nodes, so that it is the only operator. */
static int admit_this_machine(const struct lowering *lowering)
{
    AUTO_JSON json_object *anywhere = json_object_new_array();
    if (!json_get(json_get_object(lowering->spec, "operators"), "source_ranges"))
        return 0;
    return json_add_string(anywhere, "0.0.0.0/0") | openings_admit(lowering->spec, anywhere);
}

static int add_namespace_inputs(const struct lowering *lowering, json_object *inputs)
{
    json_object *network = json_get_object(lowering->choices, "network");
    json_object *firewall = json_get_object(json_get_object(lowering->spec, "network"), "firewall");
    int failed = admit_this_machine(lowering) | json_set_string(inputs, "cidr", json_get_string(network, "cidr"));
    json_object *subnets = json_set_new_array(inputs, "subnets");
    json_each(json_get_array(network, "subnets"), chosen) {
        json_object *subnet = subnet_input(chosen);
        failed |= subnet ? json_add(subnets, subnet) : MEMORIES_NO_MEMORY;
    }
    failed |= balancer_admit(lowering->spec, lowering->choices, firewall);
    failed |= json_fill(inputs, JSON_REF("firewall", firewall), JSON_NEW("hosts", hosts_input(lowering)));
    json_object *joins = json_get_array(lowering->choices, "joins");
    if (json_count(joins))
        failed |= json_set(inputs, "joins", json_ref(joins));
    return failed;
}

static int lower_network(const struct lowering *lowering)
{
    json_object *resource = json_add_new_object(lowering->resources);
    json_object *network = json_get_object(lowering->spec, "network");
    int failed = json_fill(resource, JSON_TEXT("key", LOCAL_NETWORK_KEY), JSON_TEXT("type", LOCAL_NETWORK_TYPE));
    json_object *inputs = json_set_new_object(resource, "inputs");
    failed |= json_fill(inputs, JSON_TEXT("isolation", json_get_string(lowering->choices, "isolation")),
                        JSON_TEXT("name", json_get_string_or(network, "name", "default")),
                        JSON_REF("blocks", json_get_array(lowering->choices, "blocks")));
    if (json_get_bool(lowering->choices, "yielded", false))
        failed |= json_set_bool(inputs, "yielded", true);
    if (lowering->has_namespaces)
        failed |= add_namespace_inputs(lowering, inputs);
    return json_set_new_array(resource, "depends_on") ? failed : MEMORIES_NO_MEMORY;
}

/* The number of the node's port in the network. It stays unique, because new networks of access addresses are only
 * added after the existing ones. */
static int64_t port_number(const struct lowering *lowering, const char *access_address)
{
    uint32_t address;
    json_object *blocks = json_get_array(lowering->choices, "blocks");
    for (size_t i = 0; block_address_parse(access_address, &address) && i < json_count(blocks); i++) {
        struct block block;
        if (block_parse(json_string_at(blocks, i), &block) && block_contains(block, address))
            return (int64_t)(i * block_size(block) + (address - block.address));
    }
    return 0;
}

static const char *machine_type(json_object *machine)
{
    static const char *const keys[] = { "machine_type", "instance_type", "vm_size" };
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (json_get_string(machine, keys[i]))
            return json_get_string(machine, keys[i]);
    return NULL;
}

static int add_connection(const struct lowering *lowering, json_object *node, json_object *inputs)
{
    json_object *choice = choice_of(lowering, json_get_string(node, "name"));
    const char *access_address = json_get_string(choice, "access_address");
    json_object *subnets = json_get_array(json_get_object(lowering->choices, "network"), "subnets");
    const char *wanted = json_get_string(choice, "subnet");
    int failed = json_set_new(inputs, "subnet", subnet_input(json_find(subnets, "name", wanted ? wanted : "")));
    failed |= json_set_string(inputs, "access_address", access_address);
    failed |= json_set_int(inputs, "port", port_number(lowering, access_address));
    return failed;
}

/* Only what is wanted beside the defaults, so that the nodes of most deployments know nothing of it. */
static int add_monitoring(const struct lowering *lowering, json_object *inputs)
{
    json_object *wanted = json_get_object(lowering->spec, "monitoring");
    json_object *alerts = json_get_array(wanted, "alerts");
    int64_t days = json_get_int(json_get_object(lowering->spec, "logging"), "retention_days", 0);
    bool is_enabled = json_get_bool(wanted, "enabled", true);
    /* Their number follows what they use. */
    bool is_scaled = json_get(json_get_object(lowering->spec, "scaling"), "target_cpu_utilization");
    if (is_enabled && !json_count(alerts) && !days)
        return 0;
    json_object *monitoring = json_set_new_object(inputs, "monitoring");
    int failed = is_enabled || is_scaled ? 0 : json_set_bool(monitoring, "enabled", false);
    json_object *all = is_enabled && json_count(alerts) ? json_set_new_array(monitoring, "alerts") : NULL;
    json_each_while(alerts, alert, all)
        failed |= json_add_object(all, JSON_REF("type", json_get(alert, "type")),
                                  JSON_REF("threshold", json_get(alert, "threshold")),
                                  JSON_INT("duration_s", json_get_int(alert, "duration", ALERT_DURATION_S)));
    return failed | (days ? json_set_int(monitoring, "log_keep_s", days * DAY_S) : 0) | !monitoring;
}

static int lower_node(const struct lowering *lowering, json_object *node, struct memories_call *call)
{
    const char *name = json_get_string(node, "name");
    json_object *choice = choice_of(lowering, name);
    json_object *machine = json_get_object(node, "machine");
    json_object *cpu = json_get_object(json_get_object(node, "hardware"), "cpu");
    json_object *resource = json_add_new_object(lowering->resources);
    char *key = plugin_format(call, LOCAL_NODE_PREFIX "%s", name);
    int failed =
        json_fill(resource, JSON_TEXT("key", key), JSON_TEXT("type", LOCAL_NODE_TYPE), JSON_TEXT("node", name));
    json_object *inputs = json_set_new_object(resource, "inputs");
    failed |= json_set_string(inputs, "isolation", json_get_string(lowering->choices, "isolation"));
    failed |= json_set_optional_string(inputs, "shield", json_get_string(lowering->choices, "shield"));
    if (json_get(lowering->choices, "machine_root"))
        failed |= json_set_string(inputs, "machine_root", json_get_string(lowering->choices, "machine_root"));
    failed |= json_set_string(inputs, "address", json_get_string(choice, "address"));
    if (lowering->has_namespaces)
        failed |= add_connection(lowering, node, inputs);
    failed |=
        json_fill(inputs, JSON_BOOL("public_ip", json_get_bool(node, "public_ip", false)),
                  JSON_TEXT("zone", json_get_string(machine, "zone")), JSON_TEXT("machine_type", machine_type(machine)),
                  JSON_INT("vcpus", json_get_int(cpu, "vcpus", 0)));
    failed |= add_monitoring(lowering, inputs);
    failed |= json_set(inputs, "bootstrap", json_ref(json_get_object(node, "bootstrap")));
    failed |= json_add_string(json_set_new_array(resource, "depends_on"), LOCAL_NETWORK_KEY);
    return key ? failed : MEMORIES_NO_MEMORY;
}

int32_t local_lower(void *instance, struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of lower");
    if (!document)
        return MEMORIES_INTERNAL;
    AUTO_JSON json_object *result = json_object_new_object();
    int failed = json_set_int(result, "version", DOCUMENT_VERSION);
    struct lowering lowering = {
        .spec = json_get_object(document, "spec"),
        .choices = json_get_object(document, "choices"),
        .resources = json_set_new_array(result, "resources"),
    };
    lowering.has_namespaces = local_has_namespaces(json_get_string(lowering.choices, "isolation"));
    failed |= lower_network(&lowering);
    json_each_while(json_get_array(lowering.spec, "nodes"), node, !failed) {
        const char *name = json_get_string(node, "name");
        if (!name || !choice_of(&lowering, name))
            return plugin_fail(call, MEMORIES_INTERNAL, name, NULL, "no address was chosen for the node %s",
                               name ? name : "");
        failed = lower_node(&lowering, node, call);
    }
    failed |= balancer_lower(lowering.spec, lowering.choices, lowering.resources);
    return failed ? plugin_no_memory(call) : plugin_result(call, STEAL(result));
}
