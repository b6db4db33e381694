/*
 * balancer.c - the subnets of a load balancer, see prepare.h
 *
 * A balancer reaches nodes only in zones in which it has a subnet. It keeps a zone that the nodes have left, because
 * clients may still use its address there. In a deployment's own VPC it has subnets of its own: in those of the nodes
 * it could take an address that is planned for one, and would keep them from moving to another zone.
 */
#include <string.h>

#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/prepare/ranges.h"
#include "plugins/providers/aws/prepare/prepare.h"
#include "sdk/kit/block.h"

/* Two failed checks take up to 15 s, but new connections may come for two minutes more. OpenShift's API server waits
 * this long behind the same balancer (tests/simulators/aws/evidence.toml). */
#define DRAIN_S 135

#define SUBNET_NAME "memories-balancer"
#define SUBNETS_KEY "load_balancer_subnet_ids"
#define SUBNETS_WHERE "config." SUBNETS_KEY

/* ---- In the deployment's own VPC ---- */

/* The smallest block that AWS takes, from the end of the network, which the nodes need last. */
static bool find_block(json_object *subnets, struct block network, struct block *block)
{
    for (uint32_t i = 1U << (AWS_BLOCK_BITS_MOST - network.prefix); i-- > 0;)
        if (block_part(network, AWS_BLOCK_BITS_MOST, i, block) && !subnets_overlap(subnets, *block))
            return true;
    return false;
}

/* It is among the network's subnets too, so that it is created and routed like them. An internal balancer's is of the
 * nodes' kind, and so needs no route table. */
static void add_own(struct preparation *preparation, json_object *chosen, const char *zone, struct block block)
{
    const char *key = plugin_format(preparation->call, BALANCER_SUBNET_PREFIX "%s", zone);
    bool is_public = !balancers_is_internal(preparation) || preparation_has_public_nodes(preparation);
    json_object *subnet = json_add_new_object(chosen);
    preparation->failed |=
        !key ||
        json_fill(subnet, JSON_TEXT("key", key), JSON_TEXT("name", SUBNET_NAME), JSON_TEXT("zone", zone),
                  JSON_TEXT("cidr", BLOCK_TEXT(block)), JSON_BOOL("public", is_public)) ||
        json_add(json_get_array(preparation->choices, "subnets"), json_ref(subnet));
}

static int32_t choose_own(struct preparation *preparation, json_object *chosen)
{
    json_object *subnets = json_get_array(preparation->choices, "subnets");
    json_object *earlier = json_get_array(preparation->earlier, "subnets");
    size_t count = json_count(subnets);
    struct block network, block;
    if (!block_parse(json_get_string(json_get_object(preparation->choices, "network"), "cidr"), &network))
        return plugin_no_memory(preparation->call);
    json_each(earlier, subnet)
        if (balancer_has_subnet_key(json_get_string(subnet, "key")) &&
            block_parse(json_get_string(subnet, "cidr"), &block) && block_holds(network, block))
            add_own(preparation, chosen, json_get_string(subnet, "zone"), block);
    for (size_t i = 0; i < count; i++) {
        const char *zone = json_get_string(json_at(subnets, i), "zone");
        if (json_find(chosen, "zone", zone))
            continue;
        if (!find_block(subnets, network, &block))
            return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.cidr",
                               "give the network a larger CIDR block, or give its subnets smaller blocks",
                               "the network has no free /%d block for the load balancer in %s", AWS_BLOCK_BITS_MOST,
                               zone);
        add_own(preparation, chosen, zone, block);
    }
    return MEMORIES_OK;
}

/* ---- In an existing VPC ---- */

int balancer_ask(struct preparation *preparation)
{
    json_object *ids = json_get_array(preparation->cloud->config, SUBNETS_KEY);
    if (!ids || !balancers_asked(preparation))
        return 0;
    return questions_add(questions_of(preparation), ASK_BALANCER_SUBNETS, json_build(JSON_REF("SubnetId", ids)));
}

static json_object *earlier_subnets(const struct preparation *preparation)
{
    json_object *network = json_get_object(preparation->choices, "network");
    bool is_same =
        json_object_equal(json_get(json_get_object(preparation->earlier, "network"), "vpc"), json_get(network, "vpc"));
    return is_same ? json_get_array(balancers_earlier(preparation), "subnets") : NULL;
}

/* `seen`: as AWS lists it. */
static int32_t add_named(struct preparation *preparation, json_object *chosen, json_object *seen)
{
    const char *vpc = json_get_string(json_get_object(preparation->choices, "network"), "vpc");
    const char *id = json_get_string(seen, "subnetId"), *zone = json_get_string(seen, "availabilityZone");
    const char *before = json_get_string(json_find(earlier_subnets(preparation), "zone", zone), "id");
    if (!text_equals(json_get_string(seen, "vpcId"), vpc))
        return plugin_fail(preparation->call, MEMORIES_INVALID, SUBNETS_WHERE,
                           "choose load balancer subnets in the same VPC as the subnets in `subnet_ids`",
                           "the subnet %s is not in %s, the VPC of the subnets in `subnet_ids`", id, vpc);
    if (json_find(chosen, "zone", zone))
        return plugin_fail(preparation->call, MEMORIES_INVALID, SUBNETS_WHERE, "list only one subnet for each zone",
                           "two of the load balancer's subnets are in the same zone, %s", zone);
    bool was_internal = json_get_bool(balancers_earlier(preparation), "internal", false);
    if (before && strcmp(before, id) != 0 && was_internal == balancers_is_internal(preparation))
        return plugin_fail(
            preparation->call, MEMORIES_INVALID, SUBNETS_WHERE,
            "keep the load balancer's current subnet, or remove network.load_balancer and add it again, which "
            "changes the load balancer's address",
            "the load balancer is in %s, and can't move to another subnet of the zone %s", before, zone);
    preparation->failed |= json_add_object(chosen, JSON_TEXT("id", id), JSON_TEXT("zone", zone),
                                           JSON_TEXT("cidr", json_get_string(seen, "cidrBlock")));
    return MEMORIES_OK;
}

static int32_t choose_named(struct preparation *preparation, json_object *chosen)
{
    json_object *subnets = json_get_array(preparation->choices, "subnets");
    int32_t code = machines_fail_question(preparation, ASK_BALANCER_SUBNETS, SUBNETS_WHERE);
    json_each_while(questions_items(questions_of(preparation), ASK_BALANCER_SUBNETS), entry, !code)
        code = add_named(preparation, chosen, entry);
    json_each_while(subnets, subnet, !code && !preparation->failed) {
        const char *zone = json_get_string(subnet, "zone");
        if (!json_find(chosen, "zone", zone))
            code = plugin_fail(
                preparation->call, MEMORIES_INVALID, SUBNETS_WHERE,
                "add a subnet for the load balancer in each zone that may have nodes",
                "nodes may be placed in the zone %s, but the load balancer has no subnet there and would not "
                "reach those nodes",
                zone);
    }
    return code;
}

/* Takes the first of subnet_ids in each zone in which the balancer has no subnet yet. */
static int32_t choose_among_nodes(struct preparation *preparation, json_object *chosen)
{
    json_object *ids = json_get_array(preparation->cloud->config, "subnet_ids");
    json_object *subnets = json_get_array(preparation->choices, "subnets");
    if (!balancers_is_internal(preparation) && !preparation_has_public_nodes(preparation))
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.load_balancer",
                           "name subnets with a route to an internet gateway in " SUBNETS_KEY ", or set internal: true",
                           "a public load balancer needs public subnets, but the subnets in subnet_ids are used for "
                           "nodes without public addresses");
    preparation->failed |= json_add_all(chosen, earlier_subnets(preparation));
    json_each_string(ids, id) {
        json_object *subnet = json_find(subnets, "id", id);
        if (subnet && !json_find(chosen, "zone", json_get_string(subnet, "zone")))
            preparation->failed |= json_add(chosen, json_ref(subnet));
    }
    return MEMORIES_OK;
}

/* ---- Existing security groups ---- */

static bool opens(json_object *permission, int64_t port)
{
    const char *protocol = json_get_string(permission, "ipProtocol");
    bool has_port = json_get_double(permission, "fromPort") <= (double)port &&
                    (double)port <= json_get_double(permission, "toPort");
    bool has_ranges =
        json_count(json_get_array(permission, "ipRanges")) || json_count(json_get_array(permission, "prefixListIds"));
    return has_ranges && (text_equals(protocol, "-1") || (text_equals(protocol, "tcp") && has_port));
}

static void warn_if_closed(struct preparation *preparation, int64_t port, const char *whom)
{
    json_each(questions_items(questions_of(preparation), ASK_GROUPS), group)
        json_each(json_get_array(group, "ipPermissions"), permission)
            if (opens(permission, port))
                return;
    preparation_note(preparation, "config.security_group_ids",
                     "none of the security groups opens TCP port %d: open the port for %s", (int)port, whom);
    preparation_stress_note(preparation);
}

static void check_groups(struct preparation *preparation)
{
    json_object *ports = json_get_array(balancers_asked(preparation), "ports");
    warn_if_closed(preparation, json_get_int(balancers_asked(preparation), "check_port", 0),
                   "the load balancer's subnets, from which its health checks reach the nodes");
    json_each(ports, port)
        warn_if_closed(preparation, json_get_int(port, "node_port", 0), "the load balancer's clients");
}

/* ---- The step ---- */

static int by_zone(const void *one, const void *other)
{
    return strcmp(json_get_string(*(json_object *const *)one, "zone"),
                  json_get_string(*(json_object *const *)other, "zone"));
}

int32_t balancer_choose(struct preparation *preparation)
{
    json_object *config = preparation->cloud->config, *choice = balancers_choose(preparation, DRAIN_S);
    if (!choice)
        return MEMORIES_OK;
    json_object *chosen = json_set_new_array(choice, "subnets");
    if (!chosen || json_set_bool(choice, "internal", balancers_is_internal(preparation)))
        return plugin_no_memory(preparation->call);
    int32_t code = json_get_array(config, SUBNETS_KEY)    ? choose_named(preparation, chosen)
                   : json_get_array(config, "subnet_ids") ? choose_among_nodes(preparation, chosen)
                                                          : choose_own(preparation, chosen);
    if (code || preparation->failed)
        return code;
    json_object_array_sort(chosen, by_zone);
    if (json_get_array(config, "security_group_ids"))
        check_groups(preparation);
    json_object *was_internal = json_get(balancers_earlier(preparation), "internal");
    if (was_internal && json_object_get_boolean(was_internal) != balancers_is_internal(preparation)) {
        preparation_note(preparation, "config.network.load_balancer.internal",
                         "the load balancer will be replaced: its address changes, and there is no load balancer for "
                         "a few minutes");
        preparation_stress_note(preparation);
    }
    return MEMORIES_OK;
}
