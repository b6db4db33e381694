/*
 * probe.c - chooses the notes that are compared with a query, see by_vector.h
 *
 * The clusters of all layers are read by descending reach, until that is below the collector's aim. A filter, a large
 * limit, or a query that has no near notes keep the aim low, and more is read: in the worst case all signs.
 *
 * Reaches are calibrated with notes, which a query may be unlike. So reading also goes on until the second half of it
 * has found nothing better.
 */
#include "server/search/by_vector.h"

#include <sys/param.h>

#include "common/base/cleanup.h"
#include "server/index/vectors/clusters.h"

#define PROBED_NOTES_MIN 1024  /* of a layer: fewer are scanned sooner than its centres are compared */
#define PROBED_SHARE_MIN 0.025 /* of its slots: under a narrower filter, too many are tested in vain */
#define MARGIN_DEVIATIONS 2.7f /* of notes that only just reach the floor, their signs lose one in 300 */
#define CODES_SLACK 0.002f     /* signs estimate what the codes would give, which may be too low itself */
#define SIGNS_LANES_MIN 3      /* the codes of fewer notes are read sooner than their block of signs */
#define OFFER_ROWS_MIN 32      /* their codes come from memory side by side */
#define WAVE_CLUSTERS 16       /* as do their centres and slots */
#define BAND_GRADES 8          /* below the aim are listed at first, and then ever more */
#define REACH_GRADES 1024      /* between -1 and 1 */

struct probed_layer {
    const struct vector_layer *layer; /* NULL for one that is scanned */
    struct clusters clusters;
    const float *ceilings;                            /* of its centres' cosines */
    uint32_t nearest;                                 /* the cluster to which the query would belong */
    uint32_t selected[OFFER_ROWS_MIN + LOOKUP_LANES]; /* rows that are yet to be offered */
    size_t selected_count;
};

struct unread {
    uint32_t layer;
    uint16_t number, grade; /* of its reach, by the centre's ceiling */
};

/* Notes of one cluster. */
struct block {
    struct probed_layer *probed;
    const struct sign_block *signs;
    const uint32_t *slots;
    uint32_t lanes; /* those that are still of interest */
    float centre_cosine;
};

struct probe {
    struct comparison *comparison;
    struct collector *collector;
    struct sign_query query;
    struct probed_layer *layers;
    struct block waiting;          /* for its signs to come from memory; without lanes if there is none */
    size_t passed, passed_at_rise; /* notes that were read and pass the filter: by now, and when the floor last rose */
};

/* ---- Reading a cluster ---- */

/* A bit for each of so many slots, up to LOOKUP_LANES. */
static uint32_t passing_lanes(const struct vector_layer *layer, const uint32_t *slots, uint32_t count)
{
    const uint64_t *passing = layer->of_view->passing;
    if (!passing)
        return UINT32_MAX >> (LOOKUP_LANES - count);
    uint32_t lanes = 0, last = layer->set.slot_count - 1;
    while (count--)
        lanes = 2 * lanes + bits_has(passing, MIN(slots[count], last));
    return lanes;
}

static void offer_selected(struct probe *probe, struct probed_layer *probed)
{
    double floor = probe->collector->floor;
    comparison_offer(probe->comparison, probed->layer, probed->selected, probed->selected_count, probe->collector);
    probed->selected_count = 0;
    if (probe->collector->floor > floor)
        probe->passed_at_rise = probe->passed;
}

static void select_lanes(struct probe *probe, const struct block *block)
{
    struct probed_layer *probed = block->probed;
    for (uint32_t lanes = block->lanes; lanes; lanes &= lanes - 1)
        probed->selected[probed->selected_count++] =
            vector_row(&probed->layer->set, block->slots[__builtin_ctz(lanes)]);
    if (probed->selected_count >= OFFER_ROWS_MIN)
        offer_selected(probe, probed);
}

static void keep_wanted(const struct collector *collector, struct block *block, const float *cosines)
{
    const struct vector_layer *layer = block->probed->layer;
    block->lanes &= lanes_reaching(cosines, (float)collector->floor - CODES_SLACK);
    for (uint32_t lanes = collector->wants ? block->lanes : 0; lanes; lanes &= lanes - 1) {
        int lane = __builtin_ctz(lanes);
        struct spot spot = { layer->of_view->part, MIN(block->slots[lane], layer->set.slot_count - 1) };
        if (!collector->wants(collector, spot, cosines[lane] + CODES_SLACK))
            block->lanes &= ~(1u << lane);
    }
}

/* Reads the signs of the block that waits, and lets the next one wait. */
static void advance(struct probe *probe, struct block next)
{
    struct block *block = &probe->waiting;
    if (block->lanes) {
        float cosines[LOOKUP_LANES];
        signs_estimate(&probe->query, block->signs, next.signs ?: block->signs, block->centre_cosine, MARGIN_DEVIATIONS,
                       cosines);
        keep_wanted(probe->collector, block, cosines);
        select_lanes(probe, block);
    }
    *block = next;
}

static void read_cluster(struct probe *probe, struct probed_layer *probed, struct cluster cluster, float centre_cosine)
{
    for (uint32_t first = 0; first < cluster.count; first += LOOKUP_LANES) {
        struct block block = {
            .probed = probed,
            .signs = sign_block_of(cluster.blocks, first, probe->comparison->dimensions),
            .slots = cluster.slots + first,
            .lanes = passing_lanes(probed->layer, cluster.slots + first, MIN(cluster.count - first, LOOKUP_LANES)),
            .centre_cosine = centre_cosine,
        };
        size_t passing = (size_t)count_bits(block.lanes);
        probe->passed += passing;
        if (passing >= SIGNS_LANES_MIN)
            advance(probe, block);
        else
            select_lanes(probe, &block);
    }
}

static void flush(struct probe *probe)
{
    advance(probe, (struct block){ 0 });
    for (size_t i = 0; i < probe->comparison->layer_count; i++)
        if (probe->layers[i].selected_count)
            offer_selected(probe, &probe->layers[i]);
}

/* ---- Choosing the clusters ---- */

static uint16_t grade_of(float reach)
{
    float grade = (reach + 1) * (REACH_GRADES / 2);
    return grade > 0 ? (uint16_t)MIN(grade, REACH_GRADES - 1) : 0;
}

static bool is_promising(const struct probe *probe, int grade)
{
    return grade >= grade_of((float)probe->collector->aim) || probe->passed < 2 * probe->passed_at_rise;
}

/* Reads the nearest cluster. `ceilings` has room for all of the layer. */
static void begin_layer(struct probe *probe, struct probed_layer *probed, float *ceilings)
{
    struct near_centre nearest = centres_nearest(&probed->clusters.centres, &probe->query, ceilings);
    probed->ceilings = ceilings;
    probed->nearest = nearest.number;
    read_cluster(probe, probed, clusters_at(&probed->clusters, nearest.number), nearest.cosine);
}

/* Lists the layer's other clusters with a grade from `low` on and below `high`, and returns how many they are. */
static size_t list_band(const struct probe *probe, uint32_t layer, int low, int high, struct unread *unread)
{
    const struct probed_layer *probed = &probe->layers[layer];
    const struct cluster_header *headers = probed->clusters.headers;
    float too_low = low ? (float)(low - 1) / (REACH_GRADES / 2) - 1 : -INFINITY;
    size_t count = 0;
    for (uint32_t first = 0; first < probed->clusters.centres.count; first += LOOKUP_LANES)
        for (uint32_t lanes = clusters_may_reach(headers + first, probed->ceilings + first, too_low); lanes;
             lanes &= lanes - 1) {
            uint32_t i = first + (uint32_t)__builtin_ctz(lanes);
            uint16_t grade = grade_of(cluster_reach(&headers[i], probed->ceilings[i]));
            if (grade >= low && grade < high && i != probed->nearest)
                unread[count++] = (struct unread){ layer, (uint16_t)i, grade };
        }
    return count;
}

/* The highest grade first, by counting. */
static void sort_unread(const struct unread *unread, size_t count, struct unread *sorted)
{
    uint32_t ends[REACH_GRADES] = { 0 };
    for (size_t i = 0; i < count; i++)
        ends[unread[i].grade]++;
    for (size_t grade = REACH_GRADES - 1; grade--;)
        ends[grade] += ends[grade + 1];
    while (count--)
        sorted[--ends[unread[count].grade]] = unread[count];
}

/* Those of up to WAVE_CLUSTERS that are still promising once their centres' cosines are known. */
static void read_wave(struct probe *probe, const struct unread *wave, size_t count)
{
    struct coded_vector centres[WAVE_CLUSTERS] = { 0 };
    struct estimate estimates[WAVE_CLUSTERS];
    for (size_t i = 0; i < count; i++)
        centres[i] = centre_at(&probe->layers[wave[i].layer].clusters.centres, wave[i].number);
    comparison_estimate(probe->comparison, centres, count, estimates);

    struct cluster chosen[WAVE_CLUSTERS] = { 0 };
    for (size_t i = 0; i < count; i++) {
        const struct probed_layer *probed = &probe->layers[wave[i].layer];
        if (is_promising(probe,
                         grade_of(cluster_reach(&probed->clusters.headers[wave[i].number], estimates[i].cosine))))
            chosen[i] = clusters_at(&probed->clusters, wave[i].number);
        if (probed->layer->of_view->passing || probe->collector->wants)
            prefetch_bytes(chosen[i].slots, chosen[i].count * sizeof *chosen[i].slots);
    }
    for (size_t i = 0; i < count; i++)
        read_cluster(probe, &probe->layers[wave[i].layer], chosen[i], estimates[i].cosine);
    flush(probe);
}

/* Few clusters are ever read, so they are sorted one band of grades at a time. Both arrays have room for all. */
static void read_bands(struct probe *probe, struct unread *unread, struct unread *sorted)
{
    for (int high = REACH_GRADES, low, width = BAND_GRADES; high && is_promising(probe, high - 1);
         high = low, width *= 2) {
        low = MAX(0, MIN(high, grade_of((float)probe->collector->aim)) - width);
        size_t count = 0;
        for (uint32_t i = 0; i < probe->comparison->layer_count; i++)
            if (probe->layers[i].layer)
                count += list_band(probe, i, low, high, unread + count);
        sort_unread(unread, count, sorted);
        for (size_t at = 0; at < count && is_promising(probe, sorted[at].grade); at += WAVE_CLUSTERS)
            read_wave(probe, sorted + at, MIN(WAVE_CLUSTERS, count - at));
    }
}

/* False if memory runs out. */
static bool read_clusters(struct comparison *comparison, struct probed_layer *layers, struct collector *collector)
{
    size_t total = 0;
    for (size_t i = 0; i < comparison->layer_count; i++)
        total += layers[i].clusters.centres.count;
    AUTO_FREE float *ceilings = reallocarray(NULL, total, sizeof *ceilings);
    AUTO_FREE struct unread *unread = reallocarray(NULL, total, sizeof *unread);
    AUTO_FREE struct unread *sorted = reallocarray(NULL, total, sizeof *sorted);
    if (!ceilings || !unread || !sorted)
        return false;

    struct probe probe = { .comparison = comparison, .collector = collector, .layers = layers };
    struct coded_vector query = { comparison->codes, &comparison->coding };
    sign_query_init(&probe.query, query, comparison->dimensions);
    for (size_t i = 0, first = 0; i < comparison->layer_count; first += layers[i++].clusters.centres.count)
        if (layers[i].layer)
            begin_layer(&probe, &layers[i], ceilings + first);
    flush(&probe);
    read_bands(&probe, unread, sorted);
    return true;
}

static bool is_worth_probing(const struct vector_layer *layer)
{
    return layer->of_view->count >= MAX(PROBED_NOTES_MIN, PROBED_SHARE_MIN * layer->set.count);
}

int probe_view(struct comparison *comparison, struct collector *collector, struct problem *problem)
{
    AUTO_FREE struct probed_layer *layers = calloc(comparison->layer_count ?: 1, sizeof *layers);
    if (!layers)
        return problem_no_memory(problem);
    for (size_t i = 0; i < comparison->layer_count; i++) {
        const struct vector_layer *layer = &comparison->layers[i];
        if (comparison->may_approximate && is_worth_probing(layer) &&
            clusters_open(layer->of_view->segment, &layer->set, &layers[i].clusters)) {
            layers[i].layer = layer;
            comparison->is_approximate = true;
        } else {
            comparison_scan(comparison, layer, collector);
        }
    }
    return !comparison->is_approximate || read_clusters(comparison, layers, collector) ? 0 : problem_no_memory(problem);
}
