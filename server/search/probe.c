/*
 * probe.c - chooses the notes that are compared with a query, see probe.h
 *
 * Each layer's clusters are read from the nearest on, in rounds. After the second round, as many notes have passed the
 * filter as the layer's calibration asks for. Each round doubles that number, until one has found nothing better. So a
 * query that is unlike the notes, or whose neighbours the filter excludes, reads on: in the worst case all signs.
 */
#include "server/search/probe.h"

#include <math.h>

#include "common/base/cleanup.h"
#include "server/index/clusters.h"

#define DEPTH_MIN 256
#define SCAN_COST 12      /* of a note's codes, where that of its signs is 1 */
#define OFFER_ROWS_MIN 32 /* their codes come from memory side by side */

struct near_cluster {
    float cosine;
    uint32_t number;
};

struct probe {
    const struct vector_layer *layer;
    struct clusters clusters;
    struct near_cluster *unread; /* a heap with the nearest in front */
    size_t unread_count;
    size_t passed;
    uint32_t selected[OFFER_ROWS_MIN + LOOKUP_LANES]; /* rows that are yet to be offered */
    size_t selected_count;
};

struct probing {
    struct comparison *comparison;
    struct collector *collector;
    struct sign_query query;
    struct probe *probes; /* by layer; without `unread` for one that is scanned */
};

static void sift_down(struct probe *probe, size_t at, struct near_cluster cluster)
{
    struct near_cluster *heap = probe->unread;
    for (size_t child; (child = 2 * at + 1) < probe->unread_count; at = child) {
        child += child + 1 < probe->unread_count && heap[child + 1].cosine > heap[child].cosine;
        if (heap[child].cosine <= cluster.cosine)
            break;
        heap[at] = heap[child];
    }
    heap[at] = cluster;
}

static struct near_cluster take_nearest(struct probe *probe)
{
    struct near_cluster nearest = probe->unread[0];
    probe->unread_count--;
    sift_down(probe, 0, probe->unread[probe->unread_count]);
    return nearest;
}

static bool order_clusters(struct probe *probe, struct coded_vector query, struct arena *arena)
{
    const struct centres *centres = &probe->clusters.centres;
    if (!(probe->unread = arena_take(arena, centres->count, sizeof *probe->unread)))
        return false;
    float cosines[CENTRES_MAX];
    centres_compare(centres, query, cosines);
    probe->unread_count = centres->count;
    for (uint32_t number = (uint32_t)centres->count; number--;)
        sift_down(probe, number, (struct near_cluster){ cosines[number], number });
    return true;
}

static size_t depth_of(const struct probe *probe)
{
    return probe->clusters.depth > DEPTH_MIN ? probe->clusters.depth : DEPTH_MIN;
}

/* Under a narrow filter, many signs are read for each note that passes. */
static bool beats_scan(const struct probe *probe)
{
    const struct vector_set *set = &probe->layer->set;
    double passing = fmin(probe->layer->of_view->count, set->count);
    double signs = set->count * fmin(1, (double)depth_of(probe) / passing);
    return signs / SCAN_COST + (double)probe->clusters.centres.count < passing;
}

/* A bit for each of so many slots, up to LOOKUP_LANES. */
static uint32_t passing_lanes(const struct vector_layer *layer, const uint32_t *slots, uint32_t count)
{
    const uint64_t *passing = layer->of_view->passing;
    count = count < LOOKUP_LANES ? count : LOOKUP_LANES;
    if (!passing)
        return UINT32_MAX >> (LOOKUP_LANES - count);
    uint32_t lanes = 0;
    while (count--)
        lanes = 2 * lanes + (slots[count] < layer->set.slot_count && bits_has(passing, slots[count]));
    return lanes;
}

static void offer_selected(const struct probing *probing, struct probe *probe)
{
    comparison_offer(probing->comparison, probe->layer, probe->selected, probe->selected_count, probing->collector);
    probe->selected_count = 0;
}

static void read_nearest(const struct probing *probing, struct probe *probe)
{
    const struct vector_set *set = &probe->layer->set;
    struct near_cluster nearest = take_nearest(probe);
    struct cluster cluster = clusters_at(&probe->clusters, nearest.number);
    /* Signs estimate what the codes would give, which may be too low itself. */
    float slack = probing->comparison->coding.residue * 6 / sqrtf((float)set->dimensions);
    for (uint32_t first = 0; first < cluster.count; first += LOOKUP_LANES) {
        uint32_t lanes = passing_lanes(probe->layer, cluster.slots + first, cluster.count - first);
        if (!lanes)
            continue;
        probe->passed += (size_t)count_bits(lanes);
        const void *block = cluster.blocks + first / LOOKUP_LANES * sign_block_bytes(set->dimensions);
        lanes &= signs_select(&probing->query, block, nearest.cosine, (float)probing->collector->floor - slack);
        for (; lanes; lanes &= lanes - 1)
            probe->selected[probe->selected_count++] = vector_row(set, cluster.slots[first + __builtin_ctz(lanes)]);
        if (probe->selected_count >= OFFER_ROWS_MIN)
            offer_selected(probing, probe);
    }
}

static void read_until(const struct probing *probing, struct probe *probe, size_t passed)
{
    while (probe->unread_count && probe->passed < passed)
        read_nearest(probing, probe);
    offer_selected(probing, probe);
}

static void read_rounds(const struct probing *probing)
{
    struct probe *probes = probing->probes, *end = probes + probing->comparison->layer_count;
    /* The nearest cluster of each layer comes first: the sooner the floor is high, the fewer codes are read. */
    for (struct probe *probe = probes; probe < end; probe++)
        read_until(probing, probe, 1);
    for (struct probe *probe = probes; probe < end; probe++)
        read_until(probing, probe, depth_of(probe) / 2);
    for (bool goes_on = true; goes_on;) {
        double floor = probing->collector->floor;
        size_t unread = 0;
        for (struct probe *probe = probes; probe < end; probe++) {
            read_until(probing, probe, 2 * probe->passed);
            unread += probe->unread_count;
        }
        goes_on = unread && (probing->collector->floor > floor || isinf(floor));
    }
}

int probe_view(struct comparison *comparison, struct collector *collector, struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct coded_vector query = { comparison->codes, &comparison->coding };
    AUTO_FREE struct probe *probes = calloc(comparison->layer_count ?: 1, sizeof *probes);
    if (!probes)
        return problem_no_memory(problem);
    for (size_t i = 0; comparison->may_approximate && i < comparison->layer_count; i++) {
        const struct vector_layer *layer = probes[i].layer = &comparison->layers[i];
        if (!clusters_open(layer->of_view->segment, &layer->set, &probes[i].clusters) || !beats_scan(&probes[i]))
            continue;
        if (!order_clusters(&probes[i], query, &arena))
            return problem_no_memory(problem);
        comparison->is_approximate = true;
    }
    if (comparison->is_approximate) {
        struct probing probing = { .comparison = comparison, .collector = collector, .probes = probes };
        sign_query_init(&probing.query, query, comparison->dimensions);
        read_rounds(&probing);
    }
    /* These come last, or a floor from all their notes would make the first rounds look fruitless. */
    for (size_t i = 0; i < comparison->layer_count; i++)
        if (!probes[i].unread)
            comparison_scan(comparison, &comparison->layers[i], collector);
    return 0;
}
