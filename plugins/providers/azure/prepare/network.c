/* network.c - chooses subnets, and the nodes' addresses in them */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/prepare/ranges.h"
#include "plugins/providers/azure/prepare/prepare.h"
#include "sdk/kit/plugin.h"

/* ---- An existing subnet ---- */

/* Adds the addresses that are in use in an existing subnet: those of its interfaces, which Azure lists with the
 * subnet. */
static int take_neighbours(json_object *subnet, json_object *taken)
{
    int failed = !taken;
    json_each_while(json_get_array(json_get_object(subnet, "properties"), "ipConfigurations"), element, !failed) {
        const char *address = json_get_string(json_get_object(element, "properties"), "privateIPAddress");
        failed = address ? json_set_bool(taken, address, true) : 0;
    }
    return failed;
}

size_t network_ask_ahead(struct preparation *preparation, struct question *questions)
{
    const char *id = json_get_string(preparation->cloud->config, "subnet_id");
    if (!id)
        return 0;
    *questions = (struct question){ .action = "subnets.get" };
    questions->path =
        url_query(preparation->call, id, "api-version", NETWORK_VERSION, "$expand", "ipConfigurations", NULL);
    return 1;
}

static int32_t take_existing(struct preparation *preparation, const char *id, json_object *taken)
{
    struct question question;
    network_ask_ahead(preparation, &question);
    int32_t code = preparation_find(preparation, &question, 1);
    if (code)
        return code;
    if (!question.answer)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.subnet_id",
                           "choose a subnet from the output of: az network vnet subnet list", "there is no subnet %s",
                           id);
    json_object *properties = json_get_object(question.answer, "properties");
    json_object *prefixes = json_get_array(properties, "addressPrefixes");
    const char *cidr = json_get_string(properties, "addressPrefix");
    json_object *chosen = json_add_new_object(json_set_new_array(preparation->choices, "subnets"));
    preparation->failed |= json_set_bool(json_set_new_object(preparation->choices, "network"), "existing", true) |
                           json_set_string(chosen, "key", EXISTING_SUBNET_KEY) | json_set_string(chosen, "id", id) |
                           json_set_string(chosen, "cidr", cidr ? cidr : json_string_at(prefixes, 0)) |
                           take_neighbours(question.answer, taken);
    return MEMORIES_OK;
}

/* ---- Nodes ---- */

int32_t network_choose(struct preparation *preparation)
{
    const char *existing = json_get_string(preparation->cloud->config, "subnet_id");
    AUTO_JSON json_object *taken = addresses_taken(preparation);
    if (!taken || balancer_keep_address(preparation, taken))
        return plugin_no_memory(preparation->call);
    int32_t code = existing ? take_existing(preparation, existing, taken) : subnets_choose(preparation);
    json_object *nodes = code ? NULL : json_set_new_object(preparation->choices, "nodes");
    array_each_while(preparation->demands, preparation->count, demand, !code && !preparation->failed) {
        json_object *choice = json_set_new_object(nodes, demand->name);
        preparation->failed |= json_set_string(choice, "zone", demand->chosen_zone);
        code = subnets_place_node(preparation, demand, taken, choice);
    }
    if (!code && !preparation->failed)
        code = balancer_choose(preparation, taken);
    return code || preparation->failed ? code : ranges_check_room(preparation);
}
