/*
 * places.c - finds the notes in a box without testing all, see facets.h
 *
 * It is a packed R-tree (Sort-Tile-Recursive: Leutenegger, Lopez and Edgington, 1997). The places are divided into
 * strips from west to east, and each strip into leaves from south to north. Since format 3, a large segment has this
 * behind its extents:
 *
 *     how many notes have a place | the bounds of each strip | those of each leaf | a `struct placed` for each note
 */
#include <errno.h>
#include <math.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/index/segment/bits.h"
#include "server/index/segment/facets.h"

#define TREE_SLOTS_MIN 1024
#define LEAF_PLACES 64u
#define LEAVES_MAX (SEGMENT_NOTES_MAX / LEAF_PLACES)

struct placed {
    struct bounds bounds;
    uint32_t slot;
};

/* The last strip and the last leaf may have less. */
struct tiling {
    uint32_t places, leaves, strips, strip_leaves;
};

static struct tiling tiling_for(uint32_t places)
{
    uint32_t leaves = howmany(places, LEAF_PLACES), strip_leaves = 1;
    while (strip_leaves * strip_leaves < leaves)
        strip_leaves++;
    return (struct tiling){ places, leaves, howmany(leaves, strip_leaves), strip_leaves };
}

/* ---- Writing ---- */

static int compare_longitudes(const void *left, const void *right)
{
    const struct bounds *a = left, *b = right;
    return (a->west + a->east > b->west + b->east) - (a->west + a->east < b->west + b->east);
}

static int compare_latitudes(const void *left, const void *right)
{
    const struct bounds *a = left, *b = right;
    return (a->south + a->north > b->south + b->north) - (a->south + a->north < b->south + b->north);
}

/* Returns how many they are. */
static uint32_t gather_places(const struct source *sources, size_t count, struct placed *places)
{
    uint32_t found = 0;
    array_each(sources, count, source) {
        uint32_t slots = source->segment->summary.count;
        const struct bounds *bounds =
            SECTION_ITEMS(&source->segment->sections[SECTION_BOUNDS], struct bounds, 0, slots);
        for (uint32_t slot = 0; bounds && slot < slots; slot++)
            if (source->new_slots[slot] != NO_SLOT && bounds[slot].west <= bounds[slot].east)
                places[found++] = (struct placed){ bounds[slot], source->new_slots[slot] };
    }
    return found;
}

static void write_bounds_of_runs(const struct placed *places, uint32_t count, uint32_t run, struct sink *sink)
{
    for (uint32_t first = 0; first < count; first += run) {
        struct bounds all = places[first].bounds;
        array_each(places + first, MIN(run, count - first), place)
            all = bounds_unite(all, place->bounds);
        sink_write(sink, &all, sizeof all);
    }
}

void places_write(const struct source *sources, size_t count, uint32_t slots, struct sink *sink)
{
    if (slots < TREE_SLOTS_MIN)
        return;
    AUTO_FREE struct placed *places = reallocarray(NULL, slots, sizeof *places);
    if (!places) {
        sink_fail(sink, ENOMEM);
        return;
    }

    uint32_t found = gather_places(sources, count, places), strip = tiling_for(found).strip_leaves * LEAF_PLACES;
    array_sort(places, found, sizeof *places, compare_longitudes);
    for (uint32_t first = 0; first < found; first += strip)
        array_sort(places + first, MIN(strip, found - first), sizeof *places, compare_latitudes);

    sink_write(sink, &found, sizeof found);
    write_bounds_of_runs(places, found, strip, sink);
    write_bounds_of_runs(places, found, LEAF_PLACES, sink);
    sink_write(sink, places, found * sizeof *places);
}

/* ---- Reading ---- */

struct tree {
    struct tiling tiling;
    const struct bounds *strips, *leaves;
    struct section places;
};

static bool tree_open(const struct segment *segment, struct tree *tree)
{
    const struct section *section = &segment->sections[SECTION_EXTENTS];
    size_t at = facets_extents_bytes(segment->summary.count);
    const uint32_t *count = at < section->length ? section_read(section, at, sizeof *count) : NULL;
    if (!count || *count > segment->summary.count)
        return false;

    tree->tiling = tiling_for(*count);
    at += sizeof *count;
    size_t bounds_bytes = (tree->tiling.strips + tree->tiling.leaves) * sizeof(struct bounds);
    if (!(tree->strips = section_read(section, at, bounds_bytes)))
        return false;
    tree->leaves = tree->strips + tree->tiling.strips;
    tree->places = section_slice(section, at + bounds_bytes, *count * sizeof(struct placed));
    return true;
}

static inline bool meets_either(const struct bounds *bounds, const struct bounds parts[2])
{
    bool meets_first = bounds_meet(bounds, &parts[0]);
    bool meets_second = bounds_meet(bounds, &parts[1]);
    return meets_first | meets_second; /* without a branch */
}

/* Returns how many they are. */
static uint32_t list_leaves(const struct tree *tree, const struct bounds parts[2], uint16_t leaves[LEAVES_MAX])
{
    uint32_t count = 0;
    for (uint32_t strip = 0; strip < tree->tiling.strips; strip++) {
        if (!meets_either(&tree->strips[strip], parts))
            continue;
        uint32_t first = strip * tree->tiling.strip_leaves;
        for (uint32_t leaf = first; leaf < MIN(first + tree->tiling.strip_leaves, tree->tiling.leaves); leaf++)
            if (meets_either(&tree->leaves[leaf], parts))
                leaves[count++] = (uint16_t)leaf;
    }
    return count;
}

bool places_mark(const struct segment *segment, const struct box *box, size_t tests_max, uint64_t *within,
                 uint64_t *doubtful)
{
    struct tree tree;
    if (!tree_open(segment, &tree))
        return false;
    struct bounds parts[2];
    uint16_t leaves[LEAVES_MAX];
    bounds_of_box(box, parts);
    uint32_t leaf_count = list_leaves(&tree, parts, leaves);
    if (leaf_count * LEAF_PLACES > tests_max)
        return false;

    array_each(leaves, leaf_count, leaf) {
        uint32_t first = *leaf * LEAF_PLACES, count = MIN(LEAF_PLACES, tree.tiling.places - first);
        const struct placed *places = SECTION_ITEMS(&tree.places, struct placed, first, count);
        bool are_all_within = box->west <= box->east && bounds_are_within(&tree.leaves[*leaf], box);
        array_each(places, places ? count : 0, place) {
            uint32_t slot = MIN(place->slot, segment->summary.count - 1);
            bool is_within = are_all_within || bounds_are_within(&place->bounds, box);
            within[slot / 64] |= (uint64_t)is_within << slot % 64; /* a branch could not be predicted */
            if (!are_all_within && meets_either(&place->bounds, parts) > is_within)
                bits_add(doubtful, slot);
        }
    }
    return true;
}
