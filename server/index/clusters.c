/*
 * clusters.c - the large sets of a segment's vectors as signs, see clusters.h
 *
 *     for each large set:
 *         for each cluster: its slots, filled up to 64 bytes | its blocks
 *         the centres' codes | their codings | a `struct cluster_extent` for each
 *     a `struct clusters_header` for each set, large or not, from the last to the first
 */
#include "server/index/clusters.h"

#include <errno.h>
#include <math.h>
#include <string.h>

#include "common/base/cleanup.h"

#define ALIGNMENT 64
#define TRIALS 128
#define TRIAL_NEIGHBOURS 10
#define TRIAL_RECALL 0.99

struct clusters_header {
    uint64_t centres_offset;
    uint32_t count, depth;
};

struct cluster_extent {
    uint32_t offset, count;
};

/* ---- Reading ---- */

bool clusters_open(const struct segment *segment, const struct vector_set *set, struct clusters *clusters)
{
    const struct section *section = &segment->sections[SECTION_CLUSTERS];
    const struct clusters_header *header =
        section->length ? section_read_end(section, (set->number + 1) * sizeof *header) : NULL;
    if (!header || !header->count || header->count > CENTRES_MAX)
        return false;
    size_t codings = header->centres_offset + header->count * codes_bytes(set->dimensions);
    size_t extents = codings + header->count * sizeof(struct coding);
    *clusters = (struct clusters){
        .centres.count = header->count,
        .centres.dimensions = set->dimensions,
        .centres.codes = section_read(section, header->centres_offset, codings - header->centres_offset),
        .centres.codings = section_read(section, codings, extents - codings),
        .depth = header->depth,
        .extents = section_slice(section, extents, header->count * sizeof(struct cluster_extent)),
        .members = *section,
    };
    return clusters->centres.codes && clusters->centres.codings;
}

struct cluster clusters_at(const struct clusters *clusters, uint32_t number)
{
    const struct cluster_extent *extent = SECTION_ITEMS(&clusters->extents, struct cluster_extent, number, 1);
    if (!extent)
        return (struct cluster){ 0 };
    size_t count = extent->count, slots_bytes = (count * sizeof(uint32_t) + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    size_t blocks_bytes = (count + LOOKUP_LANES - 1) / LOOKUP_LANES * sign_block_bytes(clusters->centres.dimensions);
    const void *bytes = section_read(&clusters->members, extent->offset, slots_bytes + blocks_bytes);
    if (!bytes)
        return (struct cluster){ 0 };
    return (struct cluster){ extent->count, bytes, (const uint8_t *)bytes + slots_bytes };
}

/* ---- Calibration: some of the vectors serve as queries ---- */

struct trial {
    uint32_t row;
    struct neighbour {
        float nearness;
        uint32_t row;
    } neighbours[TRIAL_NEIGHBOURS]; /* the farthest first */
};

static void offer_neighbour(struct trial *trial, struct neighbour neighbour)
{
    if (neighbour.nearness <= trial->neighbours[0].nearness || neighbour.row == trial->row)
        return;
    size_t at = 0;
    for (; at + 1 < TRIAL_NEIGHBOURS && trial->neighbours[at + 1].nearness < neighbour.nearness; at++)
        trial->neighbours[at] = trial->neighbours[at + 1];
    trial->neighbours[at] = neighbour;
}

static void find_neighbours(const struct vector_set *set, struct trial *trials, struct sink *sink)
{
    const int8_t *queries[TRIALS];
    for (uint32_t i = 0; i < TRIALS; i++) {
        trials[i] = (struct trial){ .row = scattered_row(set, set->count - 1 - i) }; /* k-means draws these last */
        queries[i] = vector_at(set, trials[i].row).codes;
    }
    const struct kernel *kernel = kernel_best();
    for (uint32_t row = 0; row < set->count && (row % 512 || sink_is_sound(sink)); row++) {
        struct coded_vector vector = vector_at(set, row);
        int32_t products[TRIALS];
        kernel->multiply(vector.codes, queries, TRIALS, codes_bytes(set->dimensions), products);
        for (size_t i = 0; i < TRIALS; i++)
            offer_neighbour(&trials[i], (struct neighbour){ vector.coding->scale * (float)products[i], row });
    }
}

/* How many notes a search goes through until it has seen this row's cluster. */
static uint32_t depth_of(const struct partition *partition, const float *centre_cosines, uint32_t row)
{
    uint32_t depth = 0;
    for (size_t cluster = 0; cluster < partition->centres.count; cluster++)
        if (centre_cosines[cluster] >= centre_cosines[partition->cluster_of[row]])
            depth += partition->firsts[cluster + 1] - partition->firsts[cluster];
    return depth;
}

static int compare_depths(const void *left, const void *right)
{
    const uint32_t *a = left, *b = right;
    return (*a > *b) - (*a < *b);
}

static uint32_t calibrate(const struct vector_set *set, const struct partition *partition, struct sink *sink)
{
    struct trial trials[TRIALS];
    find_neighbours(set, trials, sink);
    uint32_t depths[TRIALS * TRIAL_NEIGHBOURS], count = 0;
    for (const struct trial *trial = trials; trial < trials + TRIALS; trial++) {
        float cosines[CENTRES_MAX];
        centres_compare(&partition->centres, vector_at(set, trial->row), cosines);
        for (size_t i = 0; i < TRIAL_NEIGHBOURS; i++)
            depths[count++] = depth_of(partition, cosines, trial->neighbours[i].row);
    }
    qsort(depths, count, sizeof *depths, compare_depths);
    return depths[(size_t)(TRIAL_RECALL * count)];
}

/* ---- Writing ---- */

static struct cluster_extent write_cluster(const struct vector_set *set, const struct partition *partition,
                                           size_t number, struct sign_block *block, struct sink *sink)
{
    const uint32_t *rows = partition->rows + partition->firsts[number];
    uint32_t count = partition->firsts[number + 1] - partition->firsts[number];
    sink_align(sink, ALIGNMENT);
    struct cluster_extent extent = { (uint32_t)sink_offset(sink), count };
    for (uint32_t i = 0; i < count; i++)
        sink_write(sink, &(uint32_t){ vector_slot(set, rows[i]) }, sizeof(uint32_t));
    sink_align(sink, ALIGNMENT);

    float centre[NOTE_DIMENSIONS_MAX];
    signs_rotate(centre_at(&partition->centres, number), set->dimensions, centre);
    for (uint32_t first = 0; first < count && sink_is_sound(sink); first += LOOKUP_LANES) {
        memset(block, 0, sign_block_bytes(set->dimensions));
        for (uint32_t lane = 0; lane < LOOKUP_LANES && first + lane < count; lane++)
            signs_make(vector_at(set, rows[first + lane]), centre, set->dimensions, block, lane);
        sink_write(sink, block, sign_block_bytes(set->dimensions));
    }
    return extent;
}

static struct clusters_header write_set(const struct vector_set *set, struct sink *sink)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct sign_block *block = arena_take(&arena, 1, sign_block_bytes(set->dimensions));
    const struct partition *partition = block ? partition_make(set, &arena, sink) : NULL;
    if (!partition) {
        sink_fail(sink, ENOMEM);
        return (struct clusters_header){ 0 };
    }
    const struct centres *centres = &partition->centres;
    struct cluster_extent extents[CENTRES_MAX];
    for (size_t i = 0; i < centres->count; i++)
        extents[i] = write_cluster(set, partition, i, block, sink);
    struct clusters_header header = { sink_offset(sink), (uint32_t)centres->count, calibrate(set, partition, sink) };
    sink_write(sink, centres->codes, centres->count * codes_bytes(set->dimensions));
    sink_write(sink, centres->codings, centres->count * sizeof *centres->codings);
    sink_write(sink, extents, centres->count * sizeof *extents);
    return header;
}

bool clusters_are_wanted(const struct segment *segment)
{
    if (segment->summary.count < CLUSTERED_ROWS_MIN || segment->sections[SECTION_CLUSTERS].length)
        return false;
    struct vector_set set;
    for (uint32_t number = 0; vectors_open(segment, number, &set); number++)
        if (set.count >= CLUSTERED_ROWS_MIN)
            return true;
    return false;
}

void clusters_write(const struct segment *segment, struct sink *sink)
{
    uint32_t count = vectors_count_sets(segment);
    AUTO_FREE struct clusters_header *headers = calloc(count ?: 1, sizeof *headers);
    if (!headers) {
        sink_fail(sink, ENOMEM);
        return;
    }
    struct vector_set set;
    for (uint32_t number = 0; number < count; number++)
        if (vectors_open(segment, number, &set) && set.count >= CLUSTERED_ROWS_MIN)
            headers[count - 1 - number] = write_set(&set, sink);
    sink_write(sink, headers, count * sizeof *headers);
}
