/* balancer.c - what a load balancer needs to be chosen: its groups, and its address if that is a private one */
#include <string.h>

#include "common/base/json.h"
#include "plugins/providers/gcp/prepare/prepare.h"

/* Two failed checks take up to 13 s (kinds/balancer.c). The rest is for the news to reach all of Google's routers. */
#define DRAIN_S 30
/* So many rules can share a private address
 * (cloud.google.com/load-balancing/docs/internal/multiple-forwarding-rules-same-ip). */
#define INTERNAL_PORTS_MAX 10

static void add_group(struct preparation *preparation, json_object *groups, const char *zone, const char *subnet)
{
    const char *place = plugin_format(preparation->call, "%s/%s", zone, subnet);
    if (!place || !json_has_string(groups, place))
        preparation->failed |= !place || json_add_string(groups, place);
}

/* There is one wherever a member may come to be. A group stays as long as its subnet: Google would cut the connections
 * of a node that is still in it. */
static void choose_groups(struct preparation *preparation, json_object *groups)
{
    json_object *earlier = json_get_array(balancers_earlier(preparation), "groups"), *member;
    json_each_string(earlier, place) {
        const char *slash = place ? strchr(place, '/') : NULL;
        if (slash && json_find(json_get_array(preparation->choices, "subnets"), "key", slash + 1))
            preparation->failed |= json_add_string(groups, place);
    }
    for (size_t i = 0; (member = balancers_member(preparation, i)); i++) {
        const char *subnet = json_get_string(member, "subnet"), *zone = json_get_string(member, "zone");
        json_object *zones = json_get_array(member, "zones");
        if (zone)
            add_group(preparation, groups, zone, subnet);
        for (size_t k = 0; k < json_count(zones); k++)
            add_group(preparation, groups, json_string_at(zones, k), subnet);
    }
}

const char *balancer_earlier_address(const struct preparation *preparation)
{
    return json_get_string(balancers_earlier(preparation), "private_ip");
}

int32_t balancer_choose(struct preparation *preparation, json_object *taken)
{
    json_object *choice = balancers_choose(preparation, DRAIN_S);
    size_t ports = json_count(json_get_array(balancers_asked(preparation), "ports"));
    if (!choice)
        return MEMORIES_OK;
    choose_groups(preparation, json_set_new_array(choice, "groups"));
    if (!balancers_is_internal(preparation))
        return MEMORIES_OK;
    if (ports > INTERNAL_PORTS_MAX)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.load_balancer",
                           "list only the ports that need the load balancer in config.network.load_balancer.ports",
                           "an internal Google Cloud load balancer supports at most %d ports, but %zu are configured",
                           INTERNAL_PORTS_MAX, ports);
    return balancers_choose_address(preparation, taken, "private_ip", choice);
}
