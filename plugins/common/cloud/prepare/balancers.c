/* balancers.c - what every cloud has to choose for a load balancer, see ranges.h */
#include "plugins/common/cloud/prepare/ranges.h"

#include "common/base/json.h"

json_object *balancers_asked(const struct preparation *preparation)
{
    return json_get_object(preparation->spec, "load_balancer");
}

json_object *balancers_earlier(const struct preparation *preparation)
{
    return json_get_object(preparation->earlier, "load_balancer");
}

bool balancers_is_internal(const struct preparation *preparation)
{
    return json_get_bool(balancers_asked(preparation), "internal", false);
}

json_object *balancers_member(const struct preparation *preparation, size_t index)
{
    const char *name = json_string_at(json_get_array(balancers_asked(preparation), "nodes"), index);
    return name ? json_get_object(json_get_object(preparation->choices, "nodes"), name) : NULL;
}

json_object *balancers_choose(struct preparation *preparation, int64_t drain_s)
{
    if (!balancers_asked(preparation))
        return NULL;
    json_object *choice = json_set_new_object(preparation->choices, "load_balancer");
    preparation->failed |= json_set_int(choice, "drain_s", drain_s);
    return choice;
}

static json_object *find_subnet_with(json_object *subnets, const char *address)
{
    struct block block;
    uint32_t number;
    if (!address || !block_address_parse(address, &number))
        return NULL;
    json_each(subnets, subnet)
        if (block_parse(json_get_string(subnet, "cidr"), &block) && block_contains(block, number))
            return subnet;
    return NULL;
}

int32_t balancers_choose_address(struct preparation *preparation, json_object *taken, const char *name,
                                 json_object *choice)
{
    const char *address = json_get_string(balancers_earlier(preparation), name);
    json_object *subnets = json_get_array(preparation->choices, "subnets"),
                *subnet = find_subnet_with(subnets, address);
    if (!subnet) {
        subnet = json_find(subnets, "key", json_get_string(balancers_member(preparation, 0), "subnet"));
        address = address_take_free(preparation, json_get_string(subnet, "cidr"), taken, true);
    }
    if (!address)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.subnets",
                           "give the subnet a larger CIDR block", "%s has no address left for the load balancer",
                           json_get_string(subnet, "cidr"));
    preparation->failed |=
        json_set_string(choice, name, address) | json_set_string(choice, "subnet", json_get_string(subnet, "key"));
    return MEMORIES_OK;
}
