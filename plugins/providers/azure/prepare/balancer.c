/* balancer.c - checks what a load balancer is asked for, and chooses the address of an internal one */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/prepare/ranges.h"
#include "plugins/providers/azure/prepare/prepare.h"

#define WHERE "config.network.load_balancer"
#define PORT_MAX 65534
/* Two probes, five seconds apart, and as long again for the result to take effect. */
#define DRAIN_S 30

bool balancer_needs_new_address(const struct preparation *preparation)
{
    json_object *earlier = balancers_earlier(preparation);
    return balancers_asked(preparation) && !balancers_is_internal(preparation) &&
           (!earlier || json_get(earlier, "address"));
}

int balancer_keep_address(const struct preparation *preparation, json_object *taken)
{
    const char *address = json_get_string(balancers_earlier(preparation), "address");
    return address ? json_set_bool(taken, address, true) : 0;
}

static int32_t check_ports(struct preparation *preparation)
{
    json_each(json_get_array(balancers_asked(preparation), "ports"), port)
        if (json_get_int(port, "port", 0) > PORT_MAX)
            return plugin_fail(preparation->call, MEMORIES_INVALID, WHERE ".ports", "choose another port",
                               "an Azure load balancer supports only ports up to %d", PORT_MAX);
    return MEMORIES_OK;
}

static bool has_private_members(const struct preparation *preparation)
{
    json_object *members = json_get_array(balancers_asked(preparation), "nodes");
    array_each(preparation->demands, preparation->count, demand)
        if (!json_get_bool(demand->node, "public_ip", false) && json_has_string(members, demand->name))
            return true;
    return false;
}

static void note_way_out(struct preparation *preparation)
{
    if (!has_private_members(preparation))
        return;
    if (json_get(preparation->cloud->config, "subnet_id"))
        preparation_note(preparation, WHERE,
                         "behind a load balancer, nodes without a public address may lose Azure's default outbound "
                         "internet access: their subnet needs a NAT gateway or its own route");
    else if (!json_get_bool(json_get_object(preparation->spec, "network"), "nat", false))
        preparation_note(preparation, WHERE,
                         "Azure may allow the nodes behind a load balancer to reach the internet, although "
                         "network.nat is false");
}

/* A new address is in all zones if the first member is in one. Azure can't change the zones of one that exists. */
static void choose_zones(struct preparation *preparation, json_object *choice)
{
    static const char *const zones[] = { "1", "2", "3" };
    json_object *earlier = balancers_earlier(preparation);
    if (json_object_equal(json_get(earlier, "address"), json_get(choice, "address"))) {
        preparation->failed |= json_set_optional_ref(choice, "zones", json_get(earlier, "zones"));
        return;
    }
    const char *zone = json_get_string(balancers_member(preparation, 0), "zone");
    json_object *chosen = zone && *zone ? json_set_new_array(choice, "zones") : NULL;
    for (size_t i = 0; chosen && i < ARRAY_COUNT(zones); i++)
        preparation->failed |= json_add_string(chosen, zones[i]);
}

int32_t balancer_choose(struct preparation *preparation, json_object *taken)
{
    json_object *choice = balancers_choose(preparation, DRAIN_S);
    if (!choice)
        return MEMORIES_OK;
    note_way_out(preparation);
    int32_t code = check_ports(preparation);
    if (code || !balancers_is_internal(preparation))
        return code;
    code = balancers_choose_address(preparation, taken, "address", choice);
    if (!code)
        choose_zones(preparation, choice);
    return code;
}
