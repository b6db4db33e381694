/*
 * addresses.c - chooses the nodes' public addresses for network.static_ips
 *
 * A node that exists with a fixed private address has a resource for its public one, which stays. Other nodes get a
 * reserved address. They keep it when the key is turned off, because any other address would cost the same.
 */
#include "common/base/json.h"
#include "plugins/providers/azure/nodes/machines.h"
#include "plugins/providers/azure/prepare/prepare.h"
#include "sdk/kit/plugin.h"

/* Asks whether the machine still has the address that was created with it, and no reserved one was created: then the
 * update that turned the key on has failed, perhaps for the quota, and turning it off must not try again. */
static int32_t ask_never_reserved(struct preparation *preparation, const struct demand *demand, bool *never)
{
    struct memories_call *call = preparation->call;
    const char *machine = azure_machine_name(call, preparation->cloud->deployment, demand->name);
    if (!machine)
        return plugin_no_memory(call);
    const char *own = plugin_format(call, "%s" OWN_ADDRESS_ENDING, machine);
    const char *reserved = plugin_format(call, "%s" RESERVED_ADDRESS_ENDING, machine);
    struct question question;
    int32_t code = own && reserved ? preparation_list(preparation, &kind_address, "publicIPAddresses.list", &question)
                                   : plugin_no_memory(call);
    *never = !code && address_find(question.answer, own) && !address_find(question.answer, reserved);
    return code;
}

static int32_t choose(struct preparation *preparation, const struct demand *demand, json_object *choice)
{
    bool is_static = json_get_bool(demand->node, "static_ip", false), never = false;
    bool has_resource = demand->earlier && demand->has_address;
    bool was_reserved = json_get_bool(demand->earlier, "reserved_address", false);
    int32_t code = was_reserved && !is_static && !has_resource ? ask_never_reserved(preparation, demand, &never) : 0;
    if ((was_reserved && !never) || (is_static && !has_resource))
        preparation->failed |= json_set_bool(choice, "reserved_address", true);
    if (is_static)
        preparation->failed |= json_set_format(choice, "access_resource", ADDRESS_PREFIX "%s", demand->name);
    return code;
}

int32_t addresses_demand_interfaces(struct preparation *preparation)
{
    array_each(preparation->demands, preparation->count, demand)
        if (!demand->earlier && json_get_bool(demand->node, "static_ip", false))
            demand->has_address = true;
    return MEMORIES_OK;
}

int32_t addresses_choose(struct preparation *preparation)
{
    json_object *nodes = json_get_object(preparation->choices, "nodes");
    int32_t code = MEMORIES_OK;
    array_each_while(preparation->demands, preparation->count, demand, !code)
        if (json_get_bool(demand->node, "public_ip", false))
            code = choose(preparation, demand, json_get_object(nodes, demand->name));
    return code;
}
