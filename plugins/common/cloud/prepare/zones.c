/* zones.c - a zone for each node, see preparation.h */
#include <stdlib.h>
#include <string.h>

#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/common/cloud/prepare/preparation.h"

size_t preparation_zones_in_use(const struct preparation *preparation, const char *zones[ZONES_USED])
{
    size_t count = 0;
    bool any_lost = place_any_is_refused(preparation->cloud);
    array_each_while(preparation->demands, preparation->count, demand, !any_lost) {
        const char *zone = json_get_string(demand->earlier, "zone");
        if (!zone || text_is_among(zone, zones, count))
            continue;
        if (count == ZONES_USED)
            return 0;
        zones[count++] = zone;
    }
    array_each(preparation->demands, preparation->count, demand)
        if (demand->zone && !text_is_among(demand->zone, zones, count))
            return 0;
    return count == ZONES_USED ? count : 0;
}

struct placing {
    struct preparation *preparation;
    const char **available;
    size_t available_count;
};

static const char *role_of(const struct demand *demand)
{
    return json_get_string_or(demand->node, "role", "");
}

static bool can_have(struct placing *placing, const struct demand *demand, const char *zone)
{
    const struct preparation *preparation = placing->preparation;
    return !place_is_refused(preparation->cloud, zone, demand->chosen_type) &&
           preparation->terms->is_offered(preparation, demand, zone);
}

/* The nodes with this one's role in a zone; NULL: anywhere. */
static size_t alike_in(const struct placing *placing, const struct demand *demand, const char *zone)
{
    size_t count = 0;
    array_each(placing->preparation->demands, placing->preparation->count, other)
        count += (!zone || text_equals(other->chosen_zone, zone)) && !strcmp(role_of(other), role_of(demand));
    return count;
}

/* Among the first few available zones, the one with the fewest nodes of the same role. So with three zones, none has a
 * majority of a role. */
static const char *emptiest_zone(struct placing *placing, const struct demand *demand)
{
    const char *best = NULL;
    size_t least = 0, seen = 0;
    for (size_t i = 0; i < placing->available_count && seen < ZONES_USED; i++) {
        const char *zone = placing->available[i];
        if (!can_have(placing, demand, zone))
            continue;
        size_t count = alike_in(placing, demand, zone);
        if (!best || count < least) {
            best = zone;
            least = count;
        }
        seen++;
    }
    return best;
}

static int32_t place_where_wanted(struct placing *placing)
{
    struct preparation *preparation = placing->preparation;
    const char *existing = preparation->terms->existing_key;
    array_each(preparation->demands, preparation->count, demand) {
        if (!demand->zone)
            continue;
        if (text_is_among(demand->zone, placing->available, placing->available_count)) {
            demand->chosen_zone = demand->zone;
            continue;
        }
        const char *where = preparation_where(preparation, demand),
                   *hint = "choose another zone, or remove the key `zone`";
        return !preparation->terms->is_regional && json_get(preparation->cloud->config, existing)
                   ? plugin_fail(preparation->call, MEMORIES_INVALID, where, hint,
                                 "no subnet in config.%s is in the zone %s", existing, demand->zone)
                   : plugin_fail(preparation->call, MEMORIES_INVALID, where, hint,
                                 "%s is not one of the region's zones that this account can use", demand->zone);
    }
    return MEMORIES_OK;
}

/* Where those went that share its subnet, and its fate; NULL: they have not been placed yet. */
static const char *zone_of_companions(const struct preparation *preparation, const struct demand *demand)
{
    const char *subnet = json_get_string(demand->earlier, "subnet");
    bool moves = !preparation->terms->is_regional && demand->displaced && demand->has_address;
    array_each_while(preparation->demands, preparation->count, other, moves)
        if (other->chosen_zone && json_says(other->earlier, "subnet", subnet))
            return other->chosen_zone;
    return NULL;
}

static void note_move(struct preparation *preparation, const struct demand *demand)
{
    const char *earlier = json_get_string(demand->earlier, "zone"), *where = preparation_where(preparation, demand);
    bool lacks_disks = demand->has_data_disk && place_is_refused(preparation->cloud, earlier, DISK_CAPACITY);
    if (demand->displaced && earlier)
        preparation_note(preparation, where, "%s currently has no capacity for %s: the node is placed in %s instead",
                         earlier, lacks_disks ? "a data disk" : demand->chosen_type, demand->chosen_zone);
    else if (demand->displaced) /* the cloud chooses its zone */
        preparation_note(preparation, where,
                         "a zone currently has no capacity for %s: the node is placed in another zone",
                         demand->chosen_type);
}

/* Nodes with fixed addresses are those that form a quorum. One note is enough. */
static void note_majority(const struct placing *placing)
{
    struct preparation *preparation = placing->preparation;
    array_each(preparation->demands, preparation->count, demand) {
        if (!demand->displaced || !demand->has_address || !demand->chosen_zone)
            continue;
        size_t all = alike_in(placing, demand, NULL), there = alike_in(placing, demand, demand->chosen_zone);
        if (all < ZONES_USED || 2 * there < all)
            continue;
        preparation_note(preparation, "zones",
                         "because other zones lack capacity, %zu of the %zu nodes that form a quorum are in %s: if "
                         "this zone fails, the cluster loses its quorum",
                         there, all, demand->chosen_zone);
        return;
    }
}

int32_t preparation_choose_zones(struct preparation *preparation, const char **available, size_t count)
{
    struct placing placing = { preparation, available, count };
    qsort(available, count, sizeof *available, text_compare_elements);
    int32_t code = place_where_wanted(&placing);
    array_each_while(preparation->demands, preparation->count, demand, !code) {
        if (demand->chosen_zone)
            continue;
        const char *with_others = zone_of_companions(preparation, demand);
        demand->chosen_zone = with_others ? with_others : emptiest_zone(&placing, demand);
        if (demand->chosen_zone)
            note_move(preparation, demand);
        else
            code = plugin_fail(preparation->call, MEMORIES_CAPACITY, preparation_where(preparation, demand),
                               plugin_format(preparation->call, "choose another %s or region, or try again later",
                                             preparation->terms->type_key),
                               "no zone has capacity for %s", demand->chosen_type);
    }
    if (!code)
        note_majority(&placing);
    return code;
}
