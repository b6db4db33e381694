/*
 * clusters.c - the large sets of a segment's vectors as signs, see clusters.h
 *
 *     for each large set:
 *         for each cluster: its slots, filled up to 64 bytes | its blocks
 *         the centres' blocks | their codes | their codings | a `struct cluster_header` for each
 *         since format 3: filled up to 64 bytes | a `struct sign_row` for each row
 *     a `struct set_header` for each set, large or not, from the last to the first
 */
#include "server/index/vectors/clusters.h"

#include <errno.h>
#include <sys/param.h>

#include "common/base/cleanup.h"

#define ALIGNMENT 64
#define TRIALS 192
#define TRIAL_NEIGHBOURS 10
#define TRIAL_RECALL 0.995
#define COPY_DISTANCE 0.25f
#define COPIES_MARGIN 0.2f     /* on the share: neighbours that are copies make a small sample */
#define CHANCE_DEVIATIONS 4.5f /* of the cosine of two random directions: the least share */

struct set_header {
    uint32_t centres_offset, count;
};

/* ---- Reading ---- */

bool clusters_open(const struct segment *segment, const struct vector_set *set, struct clusters *clusters)
{
    const struct section *section = &segment->sections[SECTION_CLUSTERS];
    const struct set_header *header =
        section->length ? section_read_end(section, (set->number + 1) * sizeof *header) : NULL;
    if (!header || !header->count || header->count > CENTRES_MAX || header->count % LOOKUP_LANES)
        return false;
    size_t codes = header->centres_offset + header->count / LOOKUP_LANES * sign_block_bytes(set->dimensions);
    size_t codings = codes + (header->count + 1) * codes_bytes(set->dimensions);
    size_t headers = codings + (header->count + 1) * sizeof(struct coding);
    size_t end = headers + header->count * sizeof(struct cluster_header);
    *clusters = (struct clusters){
        .centres.count = header->count,
        .centres.dimensions = set->dimensions,
        .centres.blocks = section_read(section, header->centres_offset, codes - header->centres_offset),
        .centres.codes = section_read(section, codes, codings - codes),
        .centres.codings = section_read(section, codings, headers - codings),
        .headers = section_read(section, headers, end - headers),
        .section = section,
    };
    if (segment->format >= 3)
        clusters->rows = section_slice(section, roundup(end, ALIGNMENT), set->count * sign_row_bytes(set->dimensions));
    return clusters->centres.blocks && clusters->centres.codes && clusters->centres.codings && clusters->headers;
}

struct cluster clusters_at(const struct clusters *clusters, uint32_t number)
{
    const struct cluster_header *header = &clusters->headers[number];
    size_t slots_bytes = roundup(header->count * sizeof(uint32_t), ALIGNMENT);
    size_t blocks_bytes = sign_blocks_for(header->count) * sign_block_bytes(clusters->centres.dimensions);
    const void *bytes = section_read(clusters->section, header->offset, slots_bytes + blocks_bytes);
    if (!bytes)
        return (struct cluster){ 0 };
    return (struct cluster){ header->count, bytes, (const uint8_t *)bytes + slots_bytes };
}

/* A sine is at most 1 - cosine² / 2. Without the root, the loop is vectorized. */
ALSO_WITH_AVX2 VECTORIZED_WITH_GAPS void clusters_reach(const struct cluster_header *restrict headers,
                                                        float *restrict cosines)
{
    for (size_t i = 0; i < LOOKUP_LANES; i++) {
        float least = MIN(cosines[i], headers[i].tightness);
        cosines[i] = headers[i].tightness * cosines[i] + headers[i].spread * (1 - least * least / 2);
    }
}

/* ---- Calibration: some of the vectors serve as queries ---- */

struct trial {
    uint32_t row;
    float copy_nearness; /* from which on a vector is a copy of the query */
    uint32_t copies;     /* with itself */
    struct neighbour {
        float nearness; /* the cosine, but for the scale of the query */
        uint32_t row;
    } neighbours[TRIAL_NEIGHBOURS]; /* the farthest first */
};

static void offer_neighbour(struct trial *trial, struct neighbour neighbour)
{
    if (neighbour.nearness <= trial->neighbours[0].nearness)
        return;
    if (neighbour.nearness >= trial->copy_nearness || neighbour.row == trial->row) {
        trial->copies++;
        return;
    }
    size_t at = 0;
    for (; at + 1 < TRIAL_NEIGHBOURS && trial->neighbours[at + 1].nearness < neighbour.nearness; at++)
        trial->neighbours[at] = trial->neighbours[at + 1];
    trial->neighbours[at] = neighbour;
}

static int compare_floats(const void *left, const void *right)
{
    const float *a = left, *b = right;
    return (*a > *b) - (*a < *b);
}

/* Real queries have no copies among the notes, so those of a trial are left out. A copy is much nearer than the last
 * of the centres whose clusters each search reads. */
static struct trial begin_trial(const struct vector_set *set, const struct centres *centres, uint32_t row)
{
    struct coded_vector query = vector_at(set, row);
    float distances[CENTRES_MAX];
    for (size_t i = 0; i < centres->count; i++)
        distances[i] = 1 - centre_cosine(centres, i, query);
    qsort(distances, centres->count, sizeof *distances, compare_floats);
    return (struct trial){ row, .copy_nearness =
                                    (1 - COPY_DISTANCE * distances[CLUSTERS_READ_MIN - 1]) / query.coding->scale };
}

static void find_neighbours(const struct vector_set *set, const struct centres *centres, struct trial *trials,
                            struct sink *sink)
{
    const int8_t *queries[TRIALS];
    for (uint32_t i = 0; i < TRIALS; i++) {
        trials[i] = begin_trial(set, centres, scattered(set->count - 1 - i, set->count)); /* k-means draws these last */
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

/* The share with which the reach of this neighbour's cluster is that of the farthest neighbour. */
static float share_needed(const struct vector_set *set, const struct partition *partition, const struct trial *trial,
                          uint32_t row)
{
    size_t cluster = partition->cluster_of[row];
    if (cluster == partition->cluster_of[trial->row])
        return 0; /* the nearest cluster is read anyway */
    struct coded_vector query = vector_at(set, trial->row);
    float tightness = partition->tightness[cluster], cosine = centre_cosine(&partition->centres, cluster, query);
    float lacking = trial->neighbours[0].nearness * query.coding->scale - tightness * cosine;
    return fminf(1, lacking / (sine_for(tightness) * sine_for(fminf(cosine, tightness))));
}

/* Returns the share for `spread`. */
static float calibrate(const struct vector_set *set, const struct partition *partition, struct sink *sink)
{
    struct trial trials[TRIALS];
    find_neighbours(set, &partition->centres, trials, sink);
    float shares[TRIALS * TRIAL_NEIGHBOURS];
    size_t count = 0;
    float margin = 1;
    for (const struct trial *trial = trials; trial < trials + TRIALS; trial++) {
        margin += trial->copies > 1 ? COPIES_MARGIN / TRIALS : 0;
        for (size_t i = 0; i < TRIAL_NEIGHBOURS; i++)
            shares[count++] = share_needed(set, partition, trial, trial->neighbours[i].row);
    }
    qsort(shares, count, sizeof *shares, compare_floats);
    return margin *
           fmaxf(shares[(size_t)(TRIAL_RECALL * (double)count)], CHANCE_DEVIATIONS / sqrtf((float)set->dimensions));
}

/* ---- Writing ---- */

static struct cluster_header write_cluster(const struct vector_set *set, const struct partition *partition,
                                           size_t number, struct sign_block *block, struct sink *sink)
{
    const uint32_t *rows = partition->rows + partition->firsts[number];
    uint32_t count = partition->firsts[number + 1] - partition->firsts[number];
    sink_align(sink, ALIGNMENT);
    struct cluster_header header = { (uint32_t)sink_offset(sink), count, .tightness = partition->tightness[number] };
    for (uint32_t i = 0; i < count; i++)
        sink_write(sink, &(uint32_t){ vector_slot(set, rows[i]) }, sizeof(uint32_t));
    sink_align(sink, ALIGNMENT);

    for (uint32_t first = 0; first < count && sink_is_sound(sink); first += LOOKUP_LANES) {
        struct coded_vector vectors[LOOKUP_LANES];
        size_t lanes = MIN(LOOKUP_LANES, count - first);
        for (size_t lane = 0; lane < lanes; lane++)
            vectors[lane] = vector_at(set, rows[first + lane]);
        signs_make(vectors, lanes, centre_at(&partition->centres, number), set->dimensions, block);
        sink_write(sink, block, sign_block_bytes(set->dimensions));
    }
    return header;
}

/* `block` and `row` are room for one each. */
static void write_rows(const struct vector_set *set, struct coded_vector mean, struct sign_block *block,
                       struct sign_row *row, struct sink *sink)
{
    sink_align(sink, ALIGNMENT);
    for (uint32_t first = 0; first < set->count && sink_is_sound(sink); first += LOOKUP_LANES) {
        struct coded_vector vectors[LOOKUP_LANES];
        uint32_t lanes = MIN(LOOKUP_LANES, set->count - first);
        for (uint32_t lane = 0; lane < lanes; lane++)
            vectors[lane] = vector_at(set, first + lane);
        signs_make(vectors, lanes, mean, set->dimensions, block);

        for (uint32_t lane = 0; lane < lanes; lane++) {
            sign_row_copy(block, lane, set->dimensions, row);
            sink_write(sink, row, sign_row_bytes(set->dimensions));
        }
    }
}

static struct set_header write_set(const struct vector_set *set, struct sink *sink)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct sign_block *block = arena_take(&arena, 1, sign_block_bytes(set->dimensions));
    struct sign_row *row = arena_take(&arena, 1, sign_row_bytes(set->dimensions));
    const struct partition *partition = block && row ? partition_make(set, &arena, sink) : NULL;
    if (!partition) {
        sink_fail(sink, ENOMEM);
        return (struct set_header){ 0 };
    }
    const struct centres *centres = &partition->centres;
    float share = calibrate(set, partition, sink);
    struct cluster_header headers[CENTRES_MAX];
    for (size_t i = 0; i < centres->count; i++) {
        headers[i] = write_cluster(set, partition, i, block, sink);
        headers[i].spread = share * sine_for(headers[i].tightness);
    }
    struct set_header header = { (uint32_t)sink_offset(sink), (uint32_t)centres->count };
    sink_write(sink, centres->blocks, centres->count / LOOKUP_LANES * sign_block_bytes(set->dimensions));
    sink_write(sink, centres->codes, (centres->count + 1) * codes_bytes(set->dimensions));
    sink_write(sink, centres->codings, (centres->count + 1) * sizeof *centres->codings);
    sink_write(sink, headers, centres->count * sizeof *headers);
    write_rows(set, centre_at(centres, centres->count), block, row, sink);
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
    AUTO_FREE struct set_header *headers = calloc(count ?: 1, sizeof *headers);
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
