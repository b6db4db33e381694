/*
 * centres.c - spherical k-means, see centres.h
 *
 * Each round has a sample of its own. With one sample, a vector would pull its centre so near that it never left it.
 */
#include "server/index/centres.h"

#include <errno.h>
#include <math.h>
#include <string.h>

#include "server/notes/note.h"

#define CLUSTER_ROWS_MIN 128 /* on average: the last block of each is half empty */
#define ROUNDS 6
#define SAMPLES_PER_CENTRE 24

void centres_compare(const struct centres *centres, struct coded_vector vector, float *cosines)
{
    const int8_t *codes[CENTRES_MAX];
    int32_t products[CENTRES_MAX];
    for (size_t i = 0; i < centres->count; i++)
        codes[i] = centre_at(centres, i).codes;
    kernel_best()->multiply(vector.codes, codes, centres->count, codes_bytes(centres->dimensions), products);
    struct coding coding = *vector.coding;
    for (size_t i = 0; i < centres->count; i++)
        cosines[i] = codes_estimate(centres->codings[i], coding, products[i]).cosine;
}

static uint16_t nearest_centre(const struct centres *centres, struct coded_vector vector)
{
    float cosines[CENTRES_MAX], highest = -INFINITY;
    centres_compare(centres, vector, cosines);
    size_t nearest = 0;
    for (size_t i = 0; i < centres->count; i++) {
        if (__builtin_expect(cosines[i] > highest, false)) {
            highest = cosines[i];
            nearest = i;
        }
    }
    return (uint16_t)nearest;
}

struct training {
    const struct vector_set *set;
    struct sink *sink;
    struct partition *partition;
    int8_t *codes; /* of the centres */
    struct coding *codings;
    uint32_t *sample;
    uint32_t drawn;
};

static uint32_t draw_row(struct training *training)
{
    return scattered_row(training->set, training->drawn++);
}

/* Fills the partition with so many rows of the sample. */
static bool assign(struct training *training, uint32_t count)
{
    struct partition *partition = training->partition;
    memset(partition->firsts, 0, sizeof partition->firsts);
    for (uint32_t i = 0; i < count; i++) {
        if (i % 64 == 0 && !sink_is_sound(training->sink))
            return false;
        partition->cluster_of[i] = nearest_centre(&partition->centres, vector_at(training->set, training->sample[i]));
        partition->firsts[partition->cluster_of[i]]++;
    }
    for (size_t cluster = 0; cluster < partition->centres.count; cluster++)
        partition->firsts[cluster + 1] += partition->firsts[cluster];
    for (uint32_t i = count; i--;)
        partition->rows[--partition->firsts[partition->cluster_of[i]]] = training->sample[i];
    return true;
}

static bool is_zero(const float *numbers, size_t count)
{
    while (count && numbers[count - 1] == 0)
        count--;
    return !count;
}

/* To the mean of its cluster; without one, to some vector of the set. */
static void move_centre(struct training *training, size_t cluster)
{
    const struct partition *partition = training->partition;
    size_t dimensions = training->set->dimensions;
    float sum[NOTE_DIMENSIONS_MAX] = { 0 };
    for (uint32_t i = partition->firsts[cluster]; i < partition->firsts[cluster + 1]; i++)
        codes_add_to(sum, vector_at(training->set, partition->rows[i]), dimensions);
    if (is_zero(sum, dimensions))
        codes_add_to(sum, vector_at(training->set, draw_row(training)), dimensions);
    if (is_zero(sum, dimensions))
        sum[0] = 1; /* that row is damaged */
    training->codings[cluster] = codes_make(sum, dimensions, training->codes + cluster * codes_bytes(dimensions));
}

static bool train(struct training *training)
{
    uint32_t count = (uint32_t)training->partition->centres.count;
    for (int round = 0;; round++) {
        for (uint32_t cluster = 0; cluster < count; cluster++)
            move_centre(training, cluster);
        if (round == ROUNDS)
            return true;
        for (uint32_t i = 0; i < count * SAMPLES_PER_CENTRE; i++)
            training->sample[i] = draw_row(training);
        if (!assign(training, count * SAMPLES_PER_CENTRE))
            return false;
    }
}

struct partition *partition_make(const struct vector_set *set, struct arena *arena, struct sink *sink)
{
    size_t count = (size_t)fmin(CENTRES_MAX, fmin(2 * sqrt(set->count), (double)set->count / CLUSTER_ROWS_MIN));
    struct training training = {
        .set = set,
        .sink = sink,
        .partition = arena_take(arena, 1, sizeof(struct partition)),
        .codes = arena_take(arena, count, codes_bytes(set->dimensions)),
        .codings = arena_take(arena, count, sizeof(struct coding)),
        .sample = arena_take(arena, set->count, sizeof(uint32_t)),
    };
    uint16_t *cluster_of = arena_take(arena, set->count, sizeof *cluster_of);
    uint32_t *rows = arena_take(arena, set->count, sizeof *rows);
    if (!training.partition || !training.codes || !training.codings || !training.sample || !cluster_of || !rows) {
        sink_fail(sink, ENOMEM);
        return NULL;
    }
    *training.partition = (struct partition){
        .centres = { count, set->dimensions, training.codes, training.codings },
        .cluster_of = cluster_of,
        .rows = rows,
    };
    if (!train(&training))
        return NULL;
    for (uint32_t row = 0; row < set->count; row++)
        training.sample[row] = row;
    return assign(&training, set->count) ? training.partition : NULL;
}
