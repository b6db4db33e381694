/* discover.c - finds deployments by their files, without a record of the core's */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/state.h"
#include "plugins/providers/local/balancer/balancer.h"
#include "plugins/providers/local/balancer/resources.h"
#include "plugins/providers/local/definition.h"
#include "plugins/providers/local/local.h"
#include "sdk/kit/plugin.h"

/* `outputs` is taken over. */
static int add_resource(json_object *resources, const struct local *local, const char *key, const char *type,
                        uint32_t state, json_object *outputs)
{
    return json_add_object(resources, JSON_TEXT("deployment", local->deployment), JSON_TEXT("key", key),
                           JSON_TEXT("type", type), JSON_TEXT("state", state_name(state)),
                           JSON_NEW("outputs", outputs));
}

static int add_network(json_object *resources, const struct local *local)
{
    AUTO_JSON json_object *network = NULL;
    uint32_t state = network_state(local, &network);
    /* The network may be absent while nodes exist, which wait for it. It is a resource all the same. */
    return add_resource(resources, local, LOCAL_NETWORK_KEY, LOCAL_NETWORK_TYPE, state, network_outputs(network));
}

static int add_node(json_object *resources, const struct local *local, const char *node)
{
    AUTO_JSON json_object *definition = NULL;
    AUTO_FREE char *key = text_format(LOCAL_NODE_PREFIX "%s", node);
    uint32_t state = node_state(local, node, &definition);
    return key ? add_resource(resources, local, key, LOCAL_NODE_TYPE, state, node_outputs(local, definition))
               : MEMORIES_NO_MEMORY;
}

static int add_balancer(json_object *resources, const struct local *local)
{
    AUTO_JSON json_object *record = NULL;
    uint32_t state = balancer_state(local, &record);
    if (state == MEMORIES_STATE_ABSENT)
        return 0;
    int failed =
        add_resource(resources, local, LOCAL_BALANCER_KEY, LOCAL_BALANCER_TYPE, state, balancer_outputs(record));
    bool is_late = false;
    AUTO_JSON json_object *seen = record ? balancer_see(local, &is_late) : NULL;
    json_each_member(json_get(record, "members"), node, address) {
        AUTO_FREE char *key = text_format(LOCAL_MEMBER_PREFIX "%s", node);
        failed |= !key || add_resource(resources, local, key, LOCAL_MEMBER_TYPE, MEMORIES_STATE_READY,
                                       member_outputs(record, seen, is_late, node));
    }
    return failed;
}

static int32_t add_deployment(json_object *resources, const struct local *local, struct problem *problem)
{
    AUTO_LOCAL_NAMES struct local_names nodes = { 0 };
    if (local_nodes_list(local, &nodes, problem))
        return problem->code;
    int failed = add_network(resources, local);
    for (size_t i = 0; !failed && i < nodes.count; i++)
        failed = add_node(resources, local, nodes.names[i]);
    return failed || add_balancer(resources, local) ? problem_no_memory(problem) : 0;
}

static int32_t find(const struct local *local, const char *wanted, json_object *resources, struct problem *problem)
{
    AUTO_LOCAL_NAMES struct local_names deployments = { 0 };
    if (local_directory_list(local->state, &deployments, problem))
        return problem->code;
    int32_t failed = 0;
    for (size_t i = 0; !failed && i < deployments.count; i++) {
        struct local one = { .state = local->state, .deployment = deployments.names[i] };
        if (strcmp(one.deployment, "claims") != 0 && (!wanted || !strcmp(one.deployment, wanted)))
            failed = add_deployment(resources, &one, problem);
    }
    return failed;
}

/* ---- what was chosen ---- */

static int add_choice(json_object *choices, json_object *nodes, const struct local *local, const char *node)
{
    struct problem ignored;
    AUTO_JSON json_object *definition = definition_read(local, node, &ignored);
    const char *access_address = json_get_string(json_get_object(definition, "inputs"), "access_address");
    const char *root = json_get_string(json_get_object(definition, "machine"), "root");
    if (!definition)
        return 0; /* the state tells that it can't be read */
    return json_fill(nodes, JSON_OBJECT(node, JSON_TEXT("address", json_get_string(definition, "address")),
                                        JSON_OPTIONAL_TEXT("access_address", access_address))) |
           json_set_optional_string(choices, "machine_root", root);
}

/* Reconstructs prepare's choices from the records. The subnets are computed again, with the same result. */
static int add_choices(json_object *choices, const struct local *local, json_object *network,
                       const struct local_names *names)
{
    const char *cidr = json_get_string(network, "cidr");
    json_object *nodes = json_set_new_object(choices, "nodes");
    int failed = json_set_string(choices, "isolation", json_get_string(network, "isolation"));
    failed |= json_set(choices, "blocks", json_ref(json_get_array(network, "blocks")));
    if (cidr)
        failed |= json_set_string(json_set_new_object(choices, "network"), "cidr", cidr);
    for (size_t i = 0; !failed && i < names->count; i++)
        failed = add_choice(choices, nodes, local, names->names[i]);
    return failed;
}

static int32_t choices_of(const struct local *local, json_object *result, struct problem *problem)
{
    AUTO_JSON json_object *network = NULL;
    AUTO_LOCAL_NAMES struct local_names names = { 0 };
    if (local_nodes_list(local, &names, problem))
        return problem->code;
    network_state(local, &network);
    int failed = network ? add_choices(json_set_new_object(result, "choices"), local, network, &names) : 0;
    return failed ? problem_no_memory(problem) : 0;
}

/* ---- what differs ---- */

static int add_difference(json_object *changed, const char *key, const char *name)
{
    return json_add_string(json_ensure_array(changed, key), name);
}

/* Names the members of `wanted` that are missing in the record or differ. */
static int compare_members(json_object *changed, const char *key, json_object *wanted, json_object *record)
{
    int failed = 0;
    json_each_member(wanted, name, value) {
        if (!json_object_equal(value, json_get(record, name)))
            failed |= add_difference(changed, key, name);
    }
    return failed;
}

/* A node's record contains the definition for its supervisor. So a definition is made of the wanted inputs, and
 * compared. */
static int compare_node(json_object *changed, const struct local *local, const char *key, json_object *inputs)
{
    static const char *const told[] = { "isolation", "address", "vcpus", "bootstrap", "machine" };
    struct problem problem = { 0 };
    AUTO_JSON json_object *present = definition_read(local, local_node_of_key(key), &problem);
    const struct memories_operation operation = { .size = sizeof operation,
                                                  .key = key,
                                                  .type = LOCAL_NODE_TYPE,
                                                  .token = "",
                                                  .inputs = json_object_to_json_string(inputs) };
    problem = (struct problem){ 0 };
    AUTO_JSON json_object *wanted = present ? definition_make(local, &operation, &problem) : NULL;
    if (!present || !wanted)
        return present ? MEMORIES_NO_MEMORY : 0;
    int failed = compare_members(changed, key, json_get_object(wanted, "inputs"), json_get_object(present, "inputs"));
    for (size_t i = 0; i < ARRAY_COUNT(told); i++)
        if (!json_object_equal(json_get(wanted, told[i]), json_get(present, told[i])))
            failed |= add_difference(changed, key, told[i]);
    return failed;
}

static int compare_balancer(json_object *changed, const struct local *local, const char *key, json_object *inputs)
{
    AUTO_JSON json_object *record = NULL;
    balancer_state(local, &record);
    if (!record)
        return 0;
    if (!strcmp(key, LOCAL_BALANCER_KEY))
        return compare_members(changed, key, inputs, json_get(record, "inputs"));
    json_object *address = json_get(json_get(record, "members"), member_of_key(key));
    return json_object_equal(json_get(inputs, "address"), address) ? 0 : add_difference(changed, key, "address");
}

static int compare(json_object *changed, const struct local *local, json_object *resources)
{
    int failed = 0;
    json_each_while(resources, resource, !failed) {
        const char *key = json_get_string(resource, "key");
        json_object *inputs = json_get_object(resource, "inputs"), *network = NULL;
        if (key && inputs && local_node_of_key(key)) {
            failed = compare_node(changed, local, key, inputs);
        } else if (key && inputs && (member_of_key(key) || !strcmp(key, LOCAL_BALANCER_KEY))) {
            failed = compare_balancer(changed, local, key, inputs);
        } else if (key && inputs) {
            network_state(local, &network);
            failed = network ? compare_members(changed, key, inputs, network) : 0;
            json_object_put(network);
        }
    }
    return failed;
}

/* ---- the slot ---- */

int32_t local_discover(void *instance, struct memories_call *call, const char *request)
{
    const struct local *local = instance;
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of discover");
    if (!document)
        return MEMORIES_INTERNAL;
    AUTO_JSON json_object *result = json_object_new_object();
    json_object *resources = json_set_new_array(result, "resources");
    struct problem problem = { 0 };
    if (!resources)
        return plugin_no_memory(call);
    const char *deployment = json_get_string(document, "deployment");
    json_object *asked = json_get_array(document, "resources");
    if (find(instance, deployment, resources, &problem))
        return problem_fail(call, &problem);
    struct local one = { .state = local->state, .deployment = (char *)deployment };
    if (deployment && choices_of(&one, result, &problem))
        return problem_fail(call, &problem);
    if (deployment && asked && compare(json_set_new_object(result, "changed"), &one, asked))
        return plugin_no_memory(call);
    return plugin_result(call, STEAL(result));
}
