/*
 * probe.c - chooses the notes that are compared with a query, see probe.h
 *
 * The clusters of all layers are read by descending reach, until that is below the collector's floor. A filter, a large
 * limit, or a query that has no near notes keep the floor low, and more is read: in the worst case all signs.
 *
 * Reaches are calibrated with notes, which a query may be unlike. So reading also goes on until the second half of it
 * has found nothing better.
 */
#include "server/search/probe.h"

#include <sys/param.h>

#include "common/base/cleanup.h"
#include "server/index/array.h"
#include "server/index/clusters.h"

#define PROBED_NOTES_MIN 1024  /* of a layer: fewer are scanned sooner than its centres are compared */
#define PROBED_SHARE_MIN 0.025 /* of its slots: under a narrower filter, too many are tested in vain */
#define MARGIN_DEVIATIONS 2.7f /* of notes that only just reach the floor, their signs lose one in 300 */
#define CODES_SLACK 0.002f     /* signs estimate what the codes would give, which may be too low itself */
#define OFFER_ROWS_MIN 16      /* their codes come from memory side by side */
#define PREFETCH_BYTES 2048

struct probed_layer {
    const struct vector_layer *layer; /* NULL for one that is scanned */
    struct clusters clusters;
    uint32_t selected[OFFER_ROWS_MIN + LOOKUP_LANES]; /* rows that are yet to be offered */
    size_t selected_count;
};

struct unread {
    float reach;
    float cosine; /* of the centre; NAN while the reach is that of its ceiling */
    uint32_t layer, number;
};

struct probe {
    struct comparison *comparison;
    struct collector *collector;
    struct sign_query query;
    struct probed_layer *layers;
    struct unread *unread; /* a heap with the highest reach in front */
    size_t count, capacity;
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

static void read_cluster(struct probe *probe, struct probed_layer *probed, struct near_centre centre)
{
    const struct vector_set *set = &probed->layer->set;
    struct cluster cluster = clusters_at(&probed->clusters, centre.number);
    for (uint32_t first = 0; first < cluster.count; first += LOOKUP_LANES) {
        uint32_t lanes = passing_lanes(probed->layer, cluster.slots + first, MIN(cluster.count - first, LOOKUP_LANES));
        if (!lanes)
            continue;
        probe->passed += (size_t)count_bits(lanes);
        float cosines[LOOKUP_LANES];
        const uint8_t *block = cluster.blocks + first / LOOKUP_LANES * sign_block_bytes(set->dimensions);
        signs_estimate(&probe->query, block, 1, centre.cosine, MARGIN_DEVIATIONS, cosines);
        for (lanes &= lanes_reaching(cosines, (float)probe->collector->floor - CODES_SLACK); lanes; lanes &= lanes - 1)
            probed->selected[probed->selected_count++] = vector_row(set, cluster.slots[first + __builtin_ctz(lanes)]);
        if (probed->selected_count >= OFFER_ROWS_MIN)
            offer_selected(probe, probed);
    }
    if (probed->selected_count)
        offer_selected(probe, probed);
}

/* ---- Choosing the clusters ---- */

static void sift_down(struct probe *probe, size_t at, struct unread cluster)
{
    struct unread *heap = probe->unread;
    for (size_t child; (child = 2 * at + 1) < probe->count; at = child) {
        child += child + 1 < probe->count && heap[child + 1].reach > heap[child].reach;
        if (heap[child].reach <= cluster.reach)
            break;
        heap[at] = heap[child];
    }
    heap[at] = cluster;
}

/* Reads the cluster to which the query would belong, and lists the others. False if memory runs out. */
static bool begin_layer(struct probe *probe, uint32_t layer)
{
    const struct clusters *clusters = &probe->layers[layer].clusters;
    if (!ARRAY_RESERVE(probe->unread, probe->capacity, probe->count + clusters->centres.count))
        return false;
    float ceilings[CENTRES_MAX];
    struct near_centre nearest = centres_nearest(&clusters->centres, &probe->query, ceilings);
    read_cluster(probe, &probe->layers[layer], nearest);
    for (uint32_t i = 0; i < clusters->centres.count; i++)
        if (i != nearest.number)
            probe->unread[probe->count++] =
                (struct unread){ cluster_reach(&clusters->headers[i], ceilings[i]), NAN, layer, i };
    return true;
}

static void read_by_reach(struct probe *probe)
{
    for (size_t at = probe->count / 2; at--;)
        sift_down(probe, at, probe->unread[at]);
    while (probe->count &&
           (probe->unread[0].reach >= probe->collector->floor || probe->passed < 2 * probe->passed_at_rise)) {
        struct unread next = probe->unread[0];
        struct probed_layer *probed = &probe->layers[next.layer];
        if (isnan(next.cosine)) {
            next.cosine = fmaxf(-1, centre_cosine(&probed->clusters.centres, next.number, probe->query.vector));
            next.reach = cluster_reach(&probed->clusters.headers[next.number], next.cosine);
            sift_down(probe, 0, next);
        } else {
            sift_down(probe, 0, probe->unread[--probe->count]);
            read_cluster(probe, probed, (struct near_centre){ next.number, next.cosine });
        }
    }
}

static bool read_clusters(struct comparison *comparison, struct probed_layer *layers, struct collector *collector)
{
    struct probe probe = { .comparison = comparison, .collector = collector, .layers = layers };
    sign_query_init(&probe.query, (struct coded_vector){ comparison->codes, &comparison->coding },
                    comparison->dimensions);
    bool is_sound = true;
    for (uint32_t i = 0; is_sound && i < comparison->layer_count; i++)
        is_sound = !layers[i].layer || begin_layer(&probe, i);
    if (is_sound)
        read_by_reach(&probe);
    free(probe.unread);
    return is_sound;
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
