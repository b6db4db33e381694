/*
 * network.c - subnets, and addresses in them
 *
 * A subnet of AWS is in one zone. A subnet of the spec is therefore a range of addresses, with one subnet of AWS
 * for each zone in which it has nodes. Nodes whose address must be known beforehand and nodes that get theirs from AWS
 * are in subnets of their own, so that AWS gives nobody's address away.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/prepare/ranges.h"
#include "plugins/providers/aws/prepare/prepare.h"
#include "sdk/kit/plugin.h"

#define HOSTS_KEPT (AWS_HOSTS_KEPT_FIRST + AWS_HOSTS_KEPT_LAST)
/* If there is room, a range holds 8 subnets: in each zone one for nodes with a fixed address, and one for the others.
 * In a small network, a range without a configured CIDR also uses free parts of the VPC. */
#define SUBNET_BITS 3

/* ---- The ranges of the spec's subnets ---- */

/* Nodes without public addresses reach the internet through a NAT gateway, which needs a public subnet. */
static int32_t add_nat_range(struct preparation *preparation, struct ranges *ranges)
{
    struct range *range = &ranges->items[ranges->count];
    bool any_public = false;
    for (size_t i = 0; i < ranges->count; i++)
        any_public |= ranges->items[i].is_public;
    if (any_public || !json_get_bool(json_get_object(preparation->spec, "network"), "nat", false))
        return MEMORIES_OK;
    *range = (struct range){
        .name = plugin_format(preparation->call, "%.59s-nat",
                              json_get_string(json_get_object(preparation->spec, "network"), "name")),
        .is_public = true,
    };
    if (ranges_find_free(ranges, &range->block)) {
        ranges->count++;
        return range->name ? MEMORIES_OK : plugin_no_memory(preparation->call);
    }
    return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.nat",
                       "enable config.network.subnets.public, give a larger config.network.cidr, or set nat: false",
                       "the network has no free block for the subnet of the NAT gateway");
}

/* Nodes without public addresses reach nothing through an internet gateway: their subnet counts as a private one. */
static void judge_publicness(struct preparation *preparation, struct ranges *ranges)
{
    for (size_t i = 0; i < ranges->count; i++)
        array_each(preparation->demands, preparation->count, demand)
            if (json_says(demand->node, "subnet", ranges->items[i].name) &&
                !json_get_bool(demand->node, "public_ip", false))
                ranges->items[i].is_public = false;
}

static int32_t choose_ranges(struct preparation *preparation, struct ranges *ranges)
{
    int32_t code = ranges_choose(preparation, ranges);
    if (code)
        return code;
    judge_publicness(preparation, ranges);
    return add_nat_range(preparation, ranges);
}

/* ---- Pieces ---- */

static json_object *chosen_subnets(const struct preparation *preparation)
{
    return json_get_array(preparation->choices, "subnets");
}

static const char *subnet_key(struct preparation *preparation, const char *name, const char *zone, bool pool)
{
    return plugin_format(preparation->call, "subnet/%s/%s%s", name, zone, pool ? "/pool" : "");
}

static bool is_pool(json_object *subnet)
{
    return strstr(json_get_string(subnet, "key"), "/pool");
}

static json_object *find_subnet(json_object *subnets, const char *name, const char *zone, bool pool)
{
    json_each(subnets, subnet)
        if (json_says(subnet, "name", name) && !strcmp(json_get_string(subnet, "zone"), zone) &&
            is_pool(subnet) == pool)
            return subnet;
    return NULL;
}

/* The first one with a way out through the internet gateway, or without. */
static json_object *find_kind(json_object *subnets, bool is_public)
{
    json_each(subnets, subnet)
        if (json_get_bool(subnet, "public", false) == is_public)
            return subnet;
    return NULL;
}

/* The key of a subnet that has moved to another zone is taken. */
static const char *free_key(struct preparation *preparation, const char *name, const char *zone, bool pool)
{
    const char *key = subnet_key(preparation, name, zone, pool), *free = key;
    for (int number = 2; free && json_find(chosen_subnets(preparation), "key", free); number++)
        free = plugin_format(preparation->call, "%s/%d", key, number);
    return free;
}

/* Where a subnet has to move with its nodes; NULL: it stays. */
static const char *new_zone_of(const struct preparation *preparation, const char *key)
{
    array_each(preparation->demands, preparation->count, demand)
        if (demand->displaced && demand->has_address && json_says(demand->earlier, "subnet", key))
            return demand->chosen_zone;
    return NULL;
}

static int take_earlier_subnet(struct preparation *preparation, const struct range *range, json_object *subnet)
{
    const char *zone = new_zone_of(preparation, json_get_string(subnet, "key"));
    AUTO_JSON json_object *taken = NULL;
    if (json_object_deep_copy(subnet, &taken, NULL) || json_set_string(taken, "name", range->name) ||
        (zone && json_set_string(taken, "zone", zone)))
        return MEMORIES_NO_MEMORY;
    return json_add(chosen_subnets(preparation), STEAL(taken));
}

/* The range that an earlier subnet belongs to: the one that contains its CIDR, whatever its name is now. For a subnet
 * that was placed outside of its range, the range of the same name, or else of the same kind. NULL: there is none any
 * more. */
static const struct range *range_of(const struct ranges *ranges, json_object *subnet, struct block block)
{
    const char *name = json_get_string(subnet, "name");
    const struct range *alike = NULL;
    if (!block_holds(ranges->network, block)) /* the network is another one now */
        return NULL;
    for (size_t i = 0; i < ranges->count; i++)
        if (block_holds(ranges->items[i].block, block))
            return &ranges->items[i];
    array_each(ranges->items, ranges->count, range) {
        if (range->is_fixed)
            continue;
        if (name && !strcmp(name, range->name))
            return range;
        if (!alike && json_get_bool(subnet, "public", range->is_public) == range->is_public)
            alike = range;
    }
    return alike;
}

/* Earlier subnets keep their addresses; the next one is behind them. */
static void take_earlier_subnets(struct preparation *preparation, const struct ranges *ranges, struct range *range)
{
    json_each(json_get_array(preparation->earlier, "subnets"), subnet) {
        struct block block;
        if (balancer_has_subnet_key(json_get_string(subnet, "key")) ||
            !block_parse(json_get_string(subnet, "cidr"), &block) || range_of(ranges, subnet, block) != range)
            continue;
        uint32_t number = (block.address - range->block.address) / block_size(block);
        range->subnet_bits = block.prefix;
        if (block_holds(range->block, block) && number >= range->next)
            range->next = number + 1;
        if (!json_get(subnet, "public"))
            preparation->failed |= json_set_bool(subnet, "public", range->is_public);
        preparation->failed |= take_earlier_subnet(preparation, range, subnet);
    }
}

/* Chooses the size of a range's subnets. There is room for those that are needed now, and for zones and kinds of nodes
 * that come later, as long as each holds its nodes and is not smaller than AWS allows. */
static unsigned subnet_bits(const struct range *range, size_t subnets, size_t nodes_in_one)
{
    unsigned bits = 0;
    while ((size_t)1 << bits < subnets)
        bits++;
    while (bits < SUBNET_BITS && range->block.prefix + bits < AWS_BLOCK_BITS_MOST &&
           (size_t)1 << (31 - range->block.prefix - bits) >= nodes_in_one + HOSTS_KEPT)
        bits++;
    return range->block.prefix + bits;
}

static void choose_subnet_bits(struct preparation *preparation, struct range *range)
{
    AUTO_JSON json_object *nodes = json_object_new_object(); /* how many in each subnet */
    size_t most = 0;
    array_each(preparation->demands, preparation->count, demand) {
        if (!json_says(demand->node, "subnet", range->name))
            continue;
        const char *key = subnet_key(preparation, range->name, demand->chosen_zone, !demand->has_address);
        int64_t count = key ? json_get_int(nodes, key, 0) + 1 : 0;
        preparation->failed |= key ? json_set_int(nodes, key, count) : MEMORIES_NO_MEMORY;
        most = (size_t)count > most ? (size_t)count : most;
    }
    range->subnet_bits = subnet_bits(range, nodes ? (size_t)json_object_object_length(nodes) : 0, most);
    /* If the zones' subnets do not fit into the configured CIDR, they become as small as the number of nodes allows. */
    if (!range->is_fixed &&
        (range->subnet_bits > AWS_BLOCK_BITS_MOST || (size_t)1 << (32 - range->subnet_bits) < most + HOSTS_KEPT))
        for (range->subnet_bits = AWS_BLOCK_BITS_MOST; (size_t)1 << (32 - range->subnet_bits) < most + HOSTS_KEPT;)
            range->subnet_bits--;
}

/* The balancer's subnets are chosen last (balancer.c), and those that it has keep their CIDRs. */
static bool is_of_balancer(const struct preparation *preparation, struct block block)
{
    json_each(json_get_array(preparation->earlier, "subnets"), entry) {
        struct block subnet;
        if (balancer_has_subnet_key(json_get_string(entry, "key")) &&
            block_parse(json_get_string(entry, "cidr"), &subnet) && block_overlaps(subnet, block))
            return true;
    }
    return false;
}

/* Whether a CIDR is taken: by a subnet, or by another range that has room for subnets. */
static bool is_taken(const struct preparation *preparation, const struct ranges *ranges, const struct range *range,
                     struct block block)
{
    array_each(ranges->items, ranges->count, other)
        if (other != range && (other->is_fixed || other->block.prefix <= AWS_BLOCK_BITS_MOST) &&
            block_overlaps(other->block, block))
            return true;
    return subnets_overlap(chosen_subnets(preparation), block) || is_of_balancer(preparation, block);
}

/* The next free CIDR in the range, or else a free one in the VPC. */
static bool find_block(const struct preparation *preparation, const struct ranges *ranges, struct range *range,
                       struct block *block)
{
    if (range->subnet_bits > AWS_BLOCK_BITS_MOST)
        return false;
    if (block_part(range->block, range->subnet_bits, range->next, block) && !is_of_balancer(preparation, *block)) {
        range->next++;
        return true;
    }
    for (uint32_t i = 0; !range->is_fixed && block_part(ranges->network, range->subnet_bits, i, block); i++)
        if (!is_taken(preparation, ranges, range, *block))
            return true;
    return false;
}

static int32_t add_subnet(struct preparation *preparation, const struct ranges *ranges, struct range *range,
                          const char *zone, bool pool)
{
    const char *key = free_key(preparation, range->name, zone, pool);
    struct block block;
    if (find_subnet(chosen_subnets(preparation), range->name, zone, pool))
        return MEMORIES_OK;
    if (!find_block(preparation, ranges, range, &block))
        return plugin_fail(
            preparation->call, MEMORIES_INVALID, range->is_fixed ? "config.network.subnets" : "config.network.cidr",
            "use a larger CIDR block, or fewer zones",
            "the CIDR block of the %s is too small to extend the subnet %s to one more availability zone "
            "(%s)",
            range->is_fixed ? "subnet" : "network", range->name, zone);
    preparation->failed |= json_add_object(chosen_subnets(preparation), JSON_TEXT("key", key),
                                           JSON_TEXT("name", range->name), JSON_TEXT("zone", zone),
                                           JSON_TEXT("cidr", BLOCK_TEXT(block)), JSON_BOOL("public", range->is_public));
    return MEMORIES_OK;
}

/* The range of the nodes gets the subnets that they need. Each other range gets one subnet, in which the NAT gateway
 * may be. */
static int32_t cut_range(struct preparation *preparation, const struct ranges *ranges, struct range *range)
{
    int32_t code = MEMORIES_OK;
    if (!range->subnet_bits)
        choose_subnet_bits(preparation, range);
    bool used = false;
    array_each_while(preparation->demands, preparation->count, demand, !code) {
        if (!json_says(demand->node, "subnet", range->name))
            continue;
        used = true;
        code = add_subnet(preparation, ranges, range, demand->chosen_zone, !demand->has_address);
    }
    if (!code && !used && preparation->count)
        code = add_subnet(preparation, ranges, range, preparation->demands[0].chosen_zone, false);
    return code;
}

/* The NAT gateway is in the first public subnet (lower/network.c). If nodes have fixed addresses there, it gets the last
 * address, which they would need last. An existing gateway keeps the address that AWS gave it. */
static void choose_nat_address(struct preparation *preparation)
{
    json_object *subnets = chosen_subnets(preparation), *earlier = json_get_array(preparation->earlier, "subnets");
    json_object *network = json_get_object(preparation->choices, "network");
    const char *address = json_get_string(json_get_object(preparation->earlier, "network"), "nat_address");
    json_object *subnet = find_kind(subnets, true);
    char text[BLOCK_TEXT_BYTES];
    struct block block;
    bool beside_nodes = false;
    array_each_while(preparation->demands, preparation->count, demand, subnet)
        beside_nodes |= json_says(demand->node, "subnet", json_get_string(subnet, "name"));
    bool is_new = !find_kind(earlier, true) || !find_kind(earlier, false);
    if (!address && is_new && beside_nodes && !is_pool(subnet) && find_kind(subnets, false) &&
        json_get_bool(json_get_object(preparation->spec, "network"), "nat", false) &&
        block_parse(json_get_string(subnet, "cidr"), &block)) {
        block_address_format(block.address + block_size(block) - 2, text);
        address = text;
    }
    preparation->failed |= json_set_optional_string(network, "nat_address", address);
}

/* Existing subnets are used as they are. */
static void take_existing(struct preparation *preparation)
{
    json_object *subnets = questions_items(questions_of(preparation), ASK_SUBNETS);
    preparation->failed |=
        json_fill(preparation->choices, JSON_OBJECT("network", JSON_BOOL("existing", true),
                                                    JSON_TEXT("vpc", json_get_string(json_at(subnets, 0), "vpcId"))));
    json_each(subnets, entry) {
        json_object *subnet = json_add_new_object(chosen_subnets(preparation));
        const char *id = json_get_string(entry, "subnetId");
        const char *key = id ? plugin_format(preparation->call, "subnet/%s", id) : NULL;
        preparation->failed |= key ? json_set_string(subnet, "key", key) : MEMORIES_NO_MEMORY;
        preparation->failed |= json_set_string(subnet, "id", id);
        if (public_access_is_blocked(entry) && preparation_has_public_nodes(preparation))
            preparation_note(preparation, key, PUBLIC_ACCESS_BLOCKED);
        preparation->failed |= json_fill(subnet, JSON_TEXT("zone", json_get_string(entry, "availabilityZone")),
                                         JSON_TEXT("cidr", json_get_string(entry, "cidrBlock")));
    }
}

static int32_t check_existing(struct preparation *preparation)
{
    json_object *subnets = questions_items(questions_of(preparation), ASK_SUBNETS);
    const char *vpc = json_get_string(json_at(subnets, 0), "vpcId");
    const char *wanted = json_get_string(preparation->cloud->config, "vpc_id");
    const struct aws_list *failed = questions_error(questions_of(preparation), ASK_GROUPS);
    failed = failed ? failed : questions_error(questions_of(preparation), ASK_INTERFACES);
    if (failed)
        return plugin_host->fail(preparation->call, &failed->error);
    json_each_while(subnets, subnet, vpc)
        if (strcmp(json_get_string(subnet, "vpcId"), vpc) != 0)
            return plugin_fail(preparation->call, MEMORIES_INVALID, "config.subnet_ids",
                               "choose subnets that all belong to the same VPC", "the subnets are not all in one VPC");
    if (wanted && vpc && strcmp(wanted, vpc) != 0)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.vpc_id",
                           "correct the key `vpc_id`, or remove it",
                           "the subnets are in %s, which is not the VPC given in vpc_id", vpc);
    json_each_while(questions_items(questions_of(preparation), ASK_GROUPS), group, vpc)
        if (strcmp(json_get_string(group, "vpcId"), vpc) != 0)
            return plugin_fail(preparation->call, MEMORIES_INVALID, "config.security_group_ids",
                               "choose security groups in the same VPC as the subnets",
                               "the security group %s is not in %s, the VPC of the subnets",
                               json_get_string(group, "groupId"), vpc);
    return MEMORIES_OK;
}

/* ---- Addresses ---- */

/* The subnet of a node: the same as before, if that is in the zone. After moves a zone may have two subnets with the
 * same name. */
static json_object *subnet_of(const struct preparation *preparation, const struct demand *demand, const char *zone)
{
    json_object *subnets = chosen_subnets(preparation);
    const char *name = json_get_string(demand->node, "subnet");
    json_object *subnet = json_find(subnets, "key", json_get_string(demand->earlier, "subnet"));
    if (subnet && !strcmp(json_get_string(subnet, "zone"), zone))
        return subnet;
    subnet = find_subnet(subnets, name, zone, !demand->has_address);
    for (size_t i = 0; !subnet && i < json_count(subnets); i++)
        if (json_get_string(json_at(subnets, i), "id") && !strcmp(json_get_string(json_at(subnets, i), "zone"), zone))
            subnet = json_at(subnets, i);
    return subnet;
}

static void take_address(struct preparation *preparation, json_object *taken, const char *address)
{
    if (address)
        preparation->failed |= json_set_bool(taken, address, true);
}

/* Besides its first address an interface may have others, and blocks of 16 out of which containers get theirs. */
static void take_interface(struct preparation *preparation, json_object *taken, json_object *interface)
{
    json_object *addresses = json_get_array(interface, "privateIpAddressesSet");
    json_object *prefixes = json_get_array(interface, "ipv4PrefixSet");
    take_address(preparation, taken, json_get_string(interface, "privateIpAddress"));
    json_each(addresses, address)
        take_address(preparation, taken, json_get_string(address, "privateIpAddress"));
    json_each(prefixes, prefix) {
        struct block block;
        if (!block_parse(json_get_string(prefix, "ipv4Prefix"), &block) || block.prefix < AWS_BLOCK_BITS_LEAST)
            continue;
        for (uint32_t k = 0; k < block_size(block); k++)
            take_address(preparation, taken, ADDRESS_TEXT(block.address + k));
    }
}

/* The addresses of the nodes, and in existing subnets also those of all other network interfaces. */
static json_object *all_taken(struct preparation *preparation)
{
    json_object *taken = addresses_taken(preparation);
    json_object *interfaces = questions_items(questions_of(preparation), ASK_INTERFACES);
    take_address(preparation, taken, json_get_string(json_get_object(preparation->choices, "network"), "nat_address"));
    json_each(interfaces, interface)
        take_interface(preparation, taken, interface);
    return taken;
}

static int32_t add_node(struct preparation *preparation, json_object *nodes, const struct demand *demand,
                        json_object *taken)
{
    const char *zone = demand->chosen_zone;
    json_object *subnet = subnet_of(preparation, demand, zone);
    const char *before = json_get_string(demand->earlier, "zone");
    /* Addresses belong to zones, unless their subnet moves. */
    bool stays = before && (!strcmp(before, zone) || demand->displaced);
    const char *address = stays ? address_of_earlier(demand) : NULL;
    if (!subnet)
        return plugin_fail(preparation->call, MEMORIES_INTERNAL, preparation_where(preparation, demand), NULL,
                           "there is no subnet for the node %s in %s", demand->name, zone);
    if (!address && demand->has_address)
        /* In an existing subnet from its end: AWS itself gives from anywhere, and people from the beginning. */
        address = address_take_free(preparation, json_get_string(subnet, "cidr"), taken, json_get(subnet, "id"));
    if (!address && demand->has_address)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.subnets",
                           "give the subnet a larger CIDR block, or spread the nodes over more zones",
                           "%s (%s) has too few addresses for the nodes", zone, json_get_string(subnet, "cidr"));
    json_object *choice = json_set_new_object(nodes, demand->name);
    preparation->failed |= json_set_string(choice, "address", address);
    json_object *addresses = json_set_new_array(choice, "addresses");
    preparation->failed |= address ? json_add_string(addresses, address) : !addresses;
    preparation->failed |=
        json_fill(choice, JSON_TEXT("zone", zone), JSON_TEXT("subnet", json_get_string(subnet, "key")),
                  JSON_TEXT("instance_type", demand->chosen_type), JSON_TEXT("architecture", demand->architecture));
    return MEMORIES_OK;
}

int32_t network_choose(struct preparation *preparation)
{
    struct ranges ranges = { 0 };
    bool existing = json_get_array(preparation->cloud->config, "subnet_ids");
    if (!json_set_new_array(preparation->choices, "subnets"))
        return plugin_no_memory(preparation->call);
    int32_t code = MEMORIES_OK;
    if (existing) {
        code = check_existing(preparation);
        take_existing(preparation);
    } else {
        code = choose_ranges(preparation, &ranges);
    }
    for (size_t i = 0; !code && i < ranges.count; i++)
        take_earlier_subnets(preparation, &ranges, &ranges.items[i]);
    for (size_t i = 0; !code && i < ranges.count; i++)
        code = cut_range(preparation, &ranges, &ranges.items[i]);
    if (!code && !existing)
        choose_nat_address(preparation);
    json_object *nodes = code ? NULL : json_set_new_object(preparation->choices, "nodes");
    AUTO_JSON json_object *taken = all_taken(preparation);
    array_each_while(preparation->demands, preparation->count, demand, !code)
        code = add_node(preparation, nodes, demand, taken);
    return code ? code : ranges_check_room(preparation);
}
