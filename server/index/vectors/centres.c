/*
 * centres.c - spherical k-means, see centres.h
 *
 * Each round has a sample of its own. With one sample, a vector would pull its centre so near that it never left it.
 */
#include "server/index/vectors/centres.h"

#include <errno.h>
#include <float.h>
#include <string.h>
#include <sys/param.h>

#define CLUSTER_ROWS_MIN 64 /* on average: the last block of each is half empty */
#define ROUNDS 4
#define SAMPLES_PER_CENTRE 20
#define RIVALS_AT_ONCE 8
#define CEILING_DEVIATIONS 1.5f

float centre_cosine(const struct centres *centres, size_t number, struct coded_vector vector)
{
    struct coded_vector centre = centre_at(centres, number);
    int32_t product;
    kernel_best()->multiply(vector.codes, &centre.codes, 1, codes_bytes(centres->dimensions), &product);
    return codes_estimate(*centre.coding, *vector.coding, product).cosine;
}

/* Compares so many centres by their codes, which come from memory side by side. */
static void compare_centres(const struct centres *centres, const struct sign_query *query, const uint32_t *numbers,
                            size_t count, float *cosines, struct near_centre *nearest)
{
    const int8_t *codes[2 * LOOKUP_LANES] = { 0 };
    int32_t products[2 * LOOKUP_LANES];
    for (size_t i = 0; i < count; i++)
        prefetch_bytes(codes[i] = centre_at(centres, numbers[i]).codes, codes_bytes(centres->dimensions));
    query->kernel->multiply(query->vector.codes, codes, count, codes_bytes(centres->dimensions), products);
    for (size_t i = 0; i < count; i++) {
        cosines[numbers[i]] = codes_estimate(centres->codings[numbers[i]], *query->vector.coding, products[i]).cosine;
        if (cosines[numbers[i]] > nearest->cosine)
            *nearest = (struct near_centre){ numbers[i], cosines[numbers[i]] };
    }
}

struct near_centre centres_nearest(const struct centres *centres, const struct sign_query *query, float *ceilings)
{
    float mean_cosine = centre_cosine(centres, centres->count, query->vector), tops[CENTRES_MAX / LOOKUP_LANES];
    for (uint32_t first = 0; first < centres->count; first += LOOKUP_LANES) {
        size_t later = MIN(first + LOOKUP_LANES, centres->count - 1);
        signs_estimate(query, sign_block_of(centres->blocks, first, centres->dimensions),
                       sign_block_of(centres->blocks, later, centres->dimensions), mean_cosine, CEILING_DEVIATIONS,
                       ceilings + first);
    }

    uint32_t likeliest = 0;
    for (uint32_t first = 0; first < centres->count; first += LOOKUP_LANES) {
        uint32_t top = first + best_lane(ceilings + first);
        tops[first / LOOKUP_LANES] = ceilings[top];
        likeliest = ceilings[top] > ceilings[likeliest] ? top : likeliest;
    }
    struct near_centre nearest = { likeliest, centre_cosine(centres, likeliest, query->vector) };
    uint32_t rivals[2 * LOOKUP_LANES], count = 0;
    for (uint32_t first = 0; first < centres->count; first += LOOKUP_LANES) {
        if (tops[first / LOOKUP_LANES] > nearest.cosine)
            for (uint32_t lanes = lanes_reaching(ceilings + first, nearest.cosine); lanes; lanes &= lanes - 1)
                rivals[count++] = first + (uint32_t)__builtin_ctz(lanes);
        if (count >= RIVALS_AT_ONCE || first + LOOKUP_LANES == centres->count) {
            compare_centres(centres, query, rivals, count, ceilings, &nearest);
            count = 0;
        }
    }
    return nearest;
}

struct training {
    const struct vector_set *set;
    struct sink *sink;
    struct partition *partition;
    int8_t *codes; /* of the centres */
    struct coding *codings;
    uint8_t *blocks;
    uint32_t *sample;
    uint32_t drawn;
};

/* Fills the partition with so many rows of the sample. */
static bool assign(struct training *training, uint32_t count)
{
    struct partition *partition = training->partition;
    memset(partition->firsts, 0, sizeof partition->firsts);
    memset(partition->tightness, 0, sizeof partition->tightness);
    for (uint32_t i = 0; i < count; i++) {
        if (i % 64 == 0 && !sink_is_sound(training->sink))
            return false;
        struct sign_query query;
        float ceilings[CENTRES_MAX];
        sign_query_init(&query, vector_at(training->set, training->sample[i]), training->set->dimensions);
        struct near_centre nearest = centres_nearest(&partition->centres, &query, ceilings);
        partition->cluster_of[i] = (uint16_t)nearest.number;
        uint32_t members = ++partition->firsts[nearest.number];
        partition->tightness[nearest.number] +=
            (nearest.cosine - partition->tightness[nearest.number]) / (float)members;
    }
    for (size_t cluster = 0; cluster < partition->centres.count; cluster++)
        partition->firsts[cluster + 1] += partition->firsts[cluster];
    for (uint32_t i = count; i--;)
        partition->rows[--partition->firsts[partition->cluster_of[i]]] = training->sample[i];
    return true;
}

static void set_centre(struct training *training, size_t number, float *sum)
{
    size_t dimensions = training->set->dimensions;
    if (sum[0] == 0)
        sum[0] = FLT_MIN; /* vectors may cancel out */
    training->codings[number] = codes_make(sum, dimensions, training->codes + number * codes_bytes(dimensions));
}

/* To the mean of its cluster; if that is empty, to some vector of the set. */
static void move_centre(struct training *training, size_t cluster)
{
    const struct vector_set *set = training->set;
    const struct partition *partition = training->partition;
    float sum[NOTE_DIMENSIONS_MAX] = { 0 };
    for (uint32_t i = partition->firsts[cluster]; i < partition->firsts[cluster + 1]; i++)
        codes_add_to(sum, vector_at(set, partition->rows[i]), set->dimensions);
    if (partition->firsts[cluster] == partition->firsts[cluster + 1])
        codes_add_to(sum, vector_at(set, scattered(training->drawn++, set->count)), set->dimensions);
    set_centre(training, cluster, sum);
}

static void move_centres(struct training *training)
{
    const struct centres *centres = &training->partition->centres;
    struct coded_vector moved[CENTRES_MAX];
    float sum[NOTE_DIMENSIONS_MAX] = { 0 };
    for (size_t i = 0; i < centres->count; i++) {
        move_centre(training, i);
        moved[i] = centre_at(centres, i);
        codes_add_to(sum, moved[i], centres->dimensions);
    }
    set_centre(training, centres->count, sum);
    uint8_t *block = training->blocks;
    for (size_t first = 0; first < centres->count;
         first += LOOKUP_LANES, block += sign_block_bytes(centres->dimensions))
        signs_make(moved + first, LOOKUP_LANES, centre_at(centres, centres->count), centres->dimensions, block);
}

static bool train(struct training *training)
{
    uint32_t count = (uint32_t)training->partition->centres.count;
    for (int round = 0;; round++) {
        move_centres(training);
        if (round == ROUNDS)
            return true;
        for (uint32_t i = 0; i < count * SAMPLES_PER_CENTRE; i++)
            training->sample[i] = scattered(training->drawn++, training->set->count);
        if (!assign(training, count * SAMPLES_PER_CENTRE))
            return false;
    }
}

struct partition *partition_make(const struct vector_set *set, struct arena *arena, struct sink *sink)
{
    size_t blocks = sign_blocks_for(MIN(set->count / CLUSTER_ROWS_MIN, CENTRES_MAX)), count = blocks * LOOKUP_LANES;
    struct training training = {
        .set = set,
        .sink = sink,
        .partition = arena_take(arena, 1, sizeof(struct partition)),
        .codes = arena_take(arena, count + 1, codes_bytes(set->dimensions)),
        .codings = arena_take(arena, count + 1, sizeof(struct coding)),
        .blocks = arena_take(arena, blocks, sign_block_bytes(set->dimensions)),
        .sample = arena_take(arena, set->count, sizeof(uint32_t)),
    };
    uint16_t *cluster_of = arena_take(arena, set->count, sizeof *cluster_of);
    uint32_t *rows = arena_take(arena, set->count, sizeof *rows);
    if (!training.partition || !training.codes || !training.codings || !training.blocks || !training.sample ||
        !cluster_of || !rows) {
        sink_fail(sink, ENOMEM);
        return NULL;
    }
    *training.partition = (struct partition){
        .centres = { count, set->dimensions, training.codes, training.codings, training.blocks },
        .cluster_of = cluster_of,
        .rows = rows,
    };
    if (!train(&training))
        return NULL;
    for (uint32_t row = 0; row < set->count; row++)
        training.sample[row] = row;
    return assign(&training, set->count) ? training.partition : NULL;
}
