/* ranges.c - the addresses of a deployment's own network, see ranges.h */
#include "plugins/common/cloud/prepare/ranges.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

#define DEFAULT_CIDR "10.0.0.0/16"
/* A network's block holds 4 of the spec's subnets. */
#define SUBNET_BITS 2
/* The prefix of a network whose CIDR follows from one of its subnets. */
#define BITS_ROUND_SUBNET 16

static bool parse_at(json_object *cidrs, size_t at, struct block *block)
{
    const char *text = json_string_at(cidrs, at);
    block->prefix = 32;
    return text && (strchr(text, '/') ? block_parse(text, block) : block_address_parse(text, &block->address));
}

void ranges_drop_covered(json_object *cidrs)
{
    for (size_t i = json_count(cidrs); i-- > 0;) {
        struct block inner, outer;
        bool is_block = parse_at(cidrs, i, &inner), is_covered = false;
        for (size_t k = 0; is_block && !is_covered && k < json_count(cidrs); k++)
            is_covered = k != i && parse_at(cidrs, k, &outer) && block_holds(outer, inner);
        if (is_covered)
            json_object_array_del_idx(cidrs, i, 1);
    }
}

/* When the configuration has CIDRs of subnets and none of the network, the network gets the /16 around the first
 * subnet: usually all of them are in it. */
static bool block_round(json_object *subnets, struct block *block)
{
    json_each(subnets, subnet) {
        struct block given;
        if (!block_parse(json_get_string(subnet, "cidr"), &given) || given.prefix < BITS_ROUND_SUBNET)
            continue;
        *block = (struct block){ given.address & 0xffff0000u, BITS_ROUND_SUBNET };
        return true;
    }
    return false;
}

static int32_t choose_block(struct preparation *preparation, struct block *block)
{
    const struct preparation_terms *terms = preparation->terms;
    json_object *network = json_get_object(preparation->spec, "network");
    const char *asked = json_get_string(network, "cidr"), *where = "config.network.cidr";
    const char *earlier = json_get_string(json_get_object(preparation->earlier, "network"), "cidr");
    if (!asked && earlier)
        asked = earlier;
    if (asked && !block_parse(asked, block))
        return plugin_fail(preparation->call, MEMORIES_INVALID, where, "give a CIDR block such as 10.0.0.0/16",
                           "%s needs an IPv4 CIDR block as the network's address range", preparation->cloud->name);
    if (!asked && !block_round(json_get_array(network, "subnets"), block))
        block_parse(DEFAULT_CIDR, block);
    if (block->prefix < terms->block_bits_least || block->prefix > terms->block_bits_most)
        return plugin_fail(preparation->call, MEMORIES_INVALID, where,
                           plugin_format(preparation->call, "choose a prefix length between /%u and /%u",
                                         terms->block_bits_least, terms->block_bits_most),
                           "%s does not support a network of size /%u", preparation->cloud->name, block->prefix);
    preparation->failed |=
        json_set_string(json_set_new_object(preparation->choices, "network"), "cidr", BLOCK_TEXT(*block));
    return MEMORIES_OK;
}

static const char *subnet_path(struct preparation *preparation, json_object *subnet)
{
    return plugin_format(preparation->call, "config.network.subnets.%s.cidr",
                         json_get_bool(subnet, "public", false) ? "public" : "private");
}

static int32_t choose_range(struct preparation *preparation, struct block network, json_object *subnet, size_t index,
                            struct range *range)
{
    const char *asked = json_get_string(subnet, "cidr");
    *range = (struct range){ .name = json_get_string(subnet, "name"),
                             .is_public = json_get_bool(subnet, "public", false),
                             .is_fixed = asked != NULL };
    if (asked && !block_parse(asked, &range->block))
        return plugin_fail(preparation->call, MEMORIES_INVALID, subnet_path(preparation, subnet),
                           "give a CIDR block such as 10.0.1.0/24",
                           "%s needs an IPv4 CIDR block as the subnet's address range", preparation->cloud->name);
    if (!asked && !block_part(network, network.prefix + SUBNET_BITS, (uint32_t)index, &range->block))
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.cidr", "choose a larger CIDR block",
                           "the network's CIDR block is too small to be divided into subnets");
    if (!block_holds(network, range->block))
        return plugin_fail(preparation->call, MEMORIES_INVALID, subnet_path(preparation, subnet),
                           "choose a block within the network's CIDR block, or set config.network.cidr",
                           "%s is not within the network's CIDR block", asked);
    return MEMORIES_OK;
}

static bool overlaps(const struct ranges *ranges, size_t count, struct block block)
{
    for (size_t i = 0; i < count; i++)
        if (block_overlaps(ranges->items[i].block, block))
            return true;
    return false;
}

int32_t ranges_choose(struct preparation *preparation, struct ranges *ranges)
{
    json_object *subnets = json_get_array(json_get_object(preparation->spec, "network"), "subnets");
    int32_t code = choose_block(preparation, &ranges->network);
    ranges->count = json_count(subnets);
    ranges->items = plugin_allocate(preparation->call, (ranges->count + 2) * sizeof *ranges->items);
    if (!ranges->items)
        return plugin_no_memory(preparation->call);
    for (size_t i = 0; !code && i < ranges->count; i++)
        code = choose_range(preparation, ranges->network, json_at(subnets, i), i, &ranges->items[i]);
    for (size_t i = 0; !code && i < ranges->count; i++)
        if (overlaps(ranges, i, ranges->items[i].block))
            code = plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.subnets",
                               "give the subnets CIDR blocks that don't overlap",
                               "the CIDR blocks of the subnets overlap");
    return code;
}

bool ranges_find_free(const struct ranges *ranges, struct block *block)
{
    for (uint32_t number = 0; block_part(ranges->network, ranges->network.prefix + SUBNET_BITS, number, block);
         number++)
        if (!overlaps(ranges, ranges->count, *block))
            return true;
    return false;
}

/* ---- Addresses ---- */

const char *address_of_earlier(const struct demand *demand)
{
    const char *address = json_get_string(demand->earlier, "address");
    return address ? address : demand->has_address ? json_get_string(demand->earlier, "present") : NULL;
}

json_object *addresses_taken(struct preparation *preparation)
{
    AUTO_JSON json_object *taken = json_object_new_object();
    int failed = !taken;
    array_each_while(preparation->demands, preparation->count, demand, !failed) {
        const char *address = address_of_earlier(demand);
        failed = address ? json_set_bool(taken, address, true) : 0;
    }
    return failed ? NULL : STEAL(taken);
}

const char *address_take_free(struct preparation *preparation, const char *cidr, json_object *taken, bool from_end)
{
    const struct preparation_terms *terms = preparation->terms;
    struct block block;
    if (!block_parse(cidr, &block))
        return NULL;
    uint32_t size = block_size(block), kept = terms->hosts_kept_first + terms->hosts_kept_last;
    for (uint32_t i = 0; i + kept < size; i++) {
        uint32_t place = from_end ? size - 1 - terms->hosts_kept_last - i : terms->hosts_kept_first + i;
        const char *text = ADDRESS_TEXT(block.address + place);
        if (json_get(taken, text))
            continue;
        preparation->failed |= json_set_bool(taken, text, true);
        return plugin_format(preparation->call, "%s", text);
    }
    return NULL;
}

int32_t ranges_check_room(struct preparation *preparation)
{
    json_object *nodes = json_get_object(preparation->choices, "nodes");
    uint32_t kept = preparation->terms->hosts_kept_first + preparation->terms->hosts_kept_last;
    json_each(json_get_array(preparation->choices, "subnets"), subnet) {
        const char *key = json_get_string(subnet, "key"), *zone = json_get_string(subnet, "zone");
        struct block block;
        uint32_t count = 0;
        json_each_member(nodes, name, node)
            count += !strcmp(json_get_string(node, "subnet"), key);
        if (!block_parse(json_get_string(subnet, "cidr"), &block) || count + kept <= block_size(block))
            continue;
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.subnets",
                           zone ? "give the subnet a larger CIDR block, or spread the nodes over more zones"
                                : "give the subnet a larger CIDR block",
                           "%u nodes are planned in %s (%s), which has addresses for only %u", count, zone ? zone : key,
                           json_get_string(subnet, "cidr"), block_size(block) - kept);
    }
    return MEMORIES_OK;
}
