/* subnets.c - subnets of a region, and the places of nodes in them, see ranges.h */
#include "plugins/common/cloud/prepare/ranges.h"

#include "common/base/json.h"

static size_t hosts_kept(const struct preparation *preparation)
{
    return preparation->terms->hosts_kept_first + preparation->terms->hosts_kept_last;
}

static json_object *chosen_subnets(const struct preparation *preparation)
{
    return json_get_array(preparation->choices, "subnets");
}

static const char *subnet_key(struct preparation *preparation, const char *name, bool pool)
{
    return plugin_format(preparation->call, "subnet/%s%s", name, pool ? "/pool" : "");
}

/* The number of nodes that belong into this subnet and are not placed yet. */
static size_t count_nodes(const struct preparation *preparation, const struct range *range, bool pool)
{
    size_t count = 0;
    array_each(preparation->demands, preparation->count, demand) {
        const char *earlier = json_get_string(demand->earlier, "subnet");
        count += json_says(demand->node, "subnet", range->name) && demand->has_address != pool &&
                 !json_find(chosen_subnets(preparation), "key", earlier);
    }
    return count;
}

/* Existing subnets keep their CIDRs, as long as the network is the same. */
static void take_earlier(struct preparation *preparation, const struct ranges *ranges)
{
    json_each(json_get_array(preparation->earlier, "subnets"), subnet) {
        struct block block;
        if (block_parse(json_get_string(subnet, "cidr"), &block) && block_holds(ranges->network, block))
            preparation->failed |= json_add(chosen_subnets(preparation), json_ref(subnet));
    }
}

/* The largest free part of a block with a prefix from `prefix` on that holds so many nodes. */
static bool find_part(const struct preparation *preparation, struct block whole, unsigned prefix, size_t nodes,
                      struct block *part)
{
    for (;
         prefix <= preparation->terms->block_bits_most && (size_t)1 << (32 - prefix) >= nodes + hosts_kept(preparation);
         prefix++)
        for (uint32_t i = 0; i < 1U << (prefix - whole.prefix) && block_part(whole, prefix, i, part); i++)
            if (!subnets_overlap(chosen_subnets(preparation), *part))
                return true;
    return false;
}

/* Takes a CIDR out of the configured subnet's. For a kind of nodes that was added later it may be a free one of the
 * network. */
static int32_t add_subnet(struct preparation *preparation, const struct ranges *ranges, const struct range *range,
                          bool pool, unsigned prefix)
{
    const char *key = subnet_key(preparation, range->name, pool), *name = range->name;
    size_t nodes = count_nodes(preparation, range, pool);
    struct block block;
    if (json_find(chosen_subnets(preparation), "key", key))
        return MEMORIES_OK;
    if (!find_part(preparation, range->block, prefix, nodes, &block) &&
        !find_part(preparation, ranges->network, range->block.prefix, nodes, &block))
        return plugin_fail(preparation->call, MEMORIES_INVALID,
                           range->is_fixed ? "config.network.subnets" : "config.network.cidr",
                           "give the subnet a larger CIDR block",
                           "the CIDR block of the subnet %s has too few addresses for %zu nodes", range->name, nodes);
    if (json_find(chosen_subnets(preparation), "name", name))
        name = plugin_format(preparation->call, "%.55s-%s", range->name, pool ? "pool" : "fixed");
    json_object *subnet = json_add_new_object(chosen_subnets(preparation));
    preparation->failed |=
        !key || !name ||
        json_fill(subnet, JSON_TEXT("key", key), JSON_TEXT("name", name), JSON_TEXT("cidr", BLOCK_TEXT(block)));
    return MEMORIES_OK;
}

static bool has_subnet(const struct preparation *preparation, const struct range *range)
{
    struct block subnet;
    json_each(chosen_subnets(preparation), entry)
        if (block_parse(json_get_string(entry, "cidr"), &subnet) && block_holds(range->block, subnet))
            return true;
    return false;
}

/* A configured subnet is created even if no node is in it. */
static int32_t cut_range(struct preparation *preparation, const struct ranges *ranges, const struct range *range)
{
    bool fixed = count_nodes(preparation, range, false), pool = count_nodes(preparation, range, true);
    unsigned prefix = range->block.prefix + (fixed && pool);
    int32_t code = MEMORIES_OK;
    if (fixed || (!pool && !has_subnet(preparation, range)))
        code = add_subnet(preparation, ranges, range, false, prefix);
    return code || !pool ? code : add_subnet(preparation, ranges, range, true, prefix);
}

int32_t subnets_choose(struct preparation *preparation)
{
    struct ranges ranges = { 0 };
    if (!json_set_new_array(preparation->choices, "subnets"))
        return plugin_no_memory(preparation->call);
    int32_t code = ranges_choose(preparation, &ranges);
    if (!code)
        take_earlier(preparation, &ranges);
    for (size_t i = 0; !code && i < ranges.count; i++)
        code = cut_range(preparation, &ranges, &ranges.items[i]);
    return code;
}

/* ---- Nodes ---- */

/* The subnet of a node: the same as before, if that still exists. A subnet that existed before the deployment takes all
 * nodes. */
static json_object *subnet_of(struct preparation *preparation, const struct demand *demand)
{
    json_object *subnets = chosen_subnets(preparation);
    json_object *subnet = json_find(subnets, "key", json_get_string(demand->earlier, "subnet"));
    if (!subnet && json_get(json_at(subnets, 0), "id"))
        subnet = json_at(subnets, 0);
    return subnet ? subnet
                  : json_find(subnets, "key",
                              subnet_key(preparation, json_get_string(demand->node, "subnet"), !demand->has_address));
}

int32_t subnets_place_node(struct preparation *preparation, const struct demand *demand, json_object *taken,
                           json_object *choice)
{
    json_object *subnet = subnet_of(preparation, demand);
    const char *address = address_of_earlier(demand), *cidr = json_get_string(subnet, "cidr");
    uint32_t number;
    struct block block;
    if (!subnet)
        return plugin_fail(preparation->call, MEMORIES_INTERNAL, preparation_where(preparation, demand), NULL,
                           "there is no subnet for the node %s", demand->name);
    /* The network may be another one now. */
    if (address && block_parse(cidr, &block) && block_address_parse(address, &number) && !block_contains(block, number))
        address = NULL;
    if (!address && demand->has_address)
        address = address_take_free(preparation, cidr, taken, json_get(subnet, "id"));
    if (!address && demand->has_address)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.subnets",
                           "give the subnet a larger CIDR block", "%s has too few addresses for the nodes", cidr);
    json_object *addresses = json_set_new_array(choice, "addresses");
    preparation->failed |= json_set_string(choice, "address", address); /* null: the cloud gives one */
    if (address)
        preparation->failed |= json_add_string(addresses, address);
    preparation->failed |= json_set_string(choice, "subnet", json_get_string(subnet, "key")) |
                           json_set_string(choice, preparation->terms->type_key, demand->chosen_type) |
                           json_set_string(choice, "architecture", demand->architecture);
    return MEMORIES_OK;
}
