/*
 * probe.c - chooses the notes that are compared with a query, see by_vector.h
 *
 * It is a best-first search over all layers. A centre's signs, then its codes, tell how high its cluster may reach; a
 * note's signs tell whether its codes are worth reading. Each step takes several items, so that they come from memory
 * side by side. The floor and the aim (comparison.h) are about the cosine of the last of the best notes so far.
 *
 * Clusters are read until their reach is below the collector's aim. A filter, a large limit, or a query that has no
 * near notes keep the aim low, and more is read: in the worst case all signs. Reaches are calibrated with notes, which
 * a query may be unlike. So reading also goes on for a while after the last cluster that had a better note.
 *
 * Under a narrow filter, most clusters would reach the aim, for a note or two in each. Then the signs of all notes that
 * pass are read instead, row by row.
 */
#include "server/search/by_vector.h"

#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/index/segment/facets.h"
#include "server/index/vectors/clusters.h"
#include "server/search/probe_queue.h"

#define PROBED_NOTES_MIN 1024  /* of a layer: fewer are read by rows sooner than its centres are compared */
#define ROWS_READ_MIN 256      /* the codes of fewer are read sooner than their signs and then some codes */
#define MARGIN_DEVIATIONS 2.7f /* of notes that only just reach the floor, their signs lose one in 300 */
#define CODES_SLACK 0.002f     /* signs estimate what the codes would give, which may be too low itself */
#define OVERSHOOT 1.5          /* times the clusters that were read when the floor last rose */
#define CENTRES_AT_ONCE 16
#define CLUSTERS_AT_ONCE 8
#define NOTES_AT_ONCE 16
#define SPARSE_NOTES_MAX 3
#define UNTESTED_MAX 64

/* How far choose_aim moves the aim, in spreads, for each factor e by which a filter reduces the notes. */
#define THINNING_SHIFT 0.015f
#define EXCLUDING_SHIFT (-0.04f)
#define SMALL_LAYER_SHIFT 0.07f /* of a layer's reaches, for each factor e by which it is below the mean size */

struct probed_layer {
    const struct vector_layer *layer;
    struct clusters clusters;
    bool is_read_by_rows;
    float bonus;                /* on all its reaches */
    float reaches[CENTRES_MAX]; /* by the centres' signs; -INFINITY once their codes are compared */
};

/* ---- Notes ---- */

struct probe {
    struct comparison *comparison;
    struct collector *collector;
    struct sign_query query;
    struct queue centres;  /* the best of each block that was not compared by its codes yet */
    struct queue clusters; /* that were, and are unread */
    struct queue notes;    /* that pass the filter, and wait to be offered */
    struct item untested[UNTESTED_MAX + LOOKUP_LANES]; /* notes whose facets are on their way from memory */
    size_t untested_count;
    size_t read, read_at_rise; /* clusters: by now, and when the floor last rose */
    size_t tested, passed;     /* notes near the query, by the filter */
    float share, spread;       /* means of all layers: how many of the notes pass, and the nearest cluster's spread */
    int aim;                   /* the grade that a cluster has to reach */
};

static void test_notes(struct probe *probe)
{
    const struct collector *collector = probe->collector;
    array_each(probe->untested, probe->untested_count, note) {
        struct spot spot = { note->probed->layer->of_view->part, note->number };
        if (spot.part->deferred && !facet_test_passes(spot.part->deferred, spot.slot))
            continue;
        probe->passed++;
        if (!collector->wants || collector->wants(collector, spot, note->cosine))
            queue_push(&probe->notes, note->cosine, *note);
    }
    probe->untested_count = 0;
}

/* Offers the best few of the queued notes that may reach the floor. Returns whether it has risen. */
static bool offer_notes(struct probe *probe)
{
    struct coded_vector vectors[NOTES_AT_ONCE];
    struct spot spots[NOTES_AT_ONCE];
    size_t count = 0;
    double floor = probe->collector->floor;
    for (int grade = grade_of(floor); count < NOTES_AT_ONCE && probe->notes.top >= grade; count++) {
        struct item note = queue_pop(&probe->notes);
        const struct vector_layer *layer = note.probed->layer;
        vectors[count] = vector_at(&layer->set, vector_row(&layer->set, note.number));
        spots[count] = (struct spot){ layer->of_view->part, note.number };
    }

    comparison_offer(probe->comparison, vectors, spots, count, probe->collector);
    bool has_risen = probe->collector->floor > floor;
    if (has_risen)
        probe->read_at_rise = probe->read;
    return has_risen;
}

/* Once the floor stands still, notes with an estimate wait: most will be below it by the end. */
static void raise_floor(struct probe *probe)
{
    test_notes(probe);
    while (probe->notes.top &&
           (offer_notes(probe) || probe->collector->floor == -INFINITY || probe->notes.top == GRADES))
        continue;
}

/* ---- Clusters ---- */

/* `next` is the first block of the cluster that is read next. */
static void read_cluster(struct probe *probe, struct item item, struct cluster cluster, const void *next)
{
    const struct vector_layer *layer = item.probed->layer;
    const uint64_t *passing = layer->of_view->passing;
    const struct facet_test *deferred = layer->of_view->part->deferred;
    size_t dimensions = probe->comparison->dimensions;
    for (uint32_t first = 0, end; first < cluster.count; first = end) {
        float cosines[LOOKUP_LANES];
        end = MIN(first + LOOKUP_LANES, cluster.count);
        signs_estimate(&probe->query, sign_block_of(cluster.blocks, first, dimensions),
                       end < cluster.count ? sign_block_of(cluster.blocks, end, dimensions) : next, item.cosine,
                       MARGIN_DEVIATIONS, cosines);
        uint32_t lanes = lanes_reaching(cosines, (float)probe->collector->floor - CODES_SLACK);
        for (lanes &= UINT32_MAX >> (first + LOOKUP_LANES - end); lanes; lanes &= lanes - 1) {
            uint32_t lane = (uint32_t)__builtin_ctz(lanes);
            uint32_t slot = MIN(cluster.slots[first + lane], layer->set.slot_count - 1);
            probe->untested[probe->untested_count] = (struct item){ item.probed, slot, cosines[lane] + CODES_SLACK };
            probe->untested_count += !passing || bits_has(passing, slot);
            probe->tested++;
            if (deferred)
                facet_test_prefetch(deferred, slot);
        }
        if (probe->untested_count >= UNTESTED_MAX)
            test_notes(probe);
    }
}

/* Whether the filter leaves so few of the cluster's notes that their codes are read sooner than all signs. These notes
 * are taken then. */
static bool take_if_sparse(struct probe *probe, struct item item, struct cluster cluster)
{
    const struct vector_layer *layer = item.probed->layer;
    uint32_t slots[SPARSE_NOTES_MAX + 1], count = 0;
    if (!layer->of_view->passing)
        return false;

    for (uint32_t i = 0; i < cluster.count; i++) {
        slots[count] = MIN(cluster.slots[i], layer->set.slot_count - 1);
        if ((count += bits_has(layer->of_view->passing, slots[count])) > SPARSE_NOTES_MAX)
            return false;
    }

    probe->tested += cluster.count;
    probe->passed += count;
    array_each(slots, count, slot)
        queue_push(&probe->notes, 1, (struct item){ item.probed, *slot, 1 });
    return true;
}

/* A filter that thins out all clusters alike shortens their reach. One that excludes the query's surroundings leaves
 * stray notes as the best, which lie beyond their clusters' reach more often. */
static int choose_aim(const struct probe *probe)
{
    float expected = probe->share * (float)probe->tested, passed = (float)probe->passed;
    float shift = 0;
    if (passed < expected / 2)
        shift = EXCLUDING_SHIFT;
    else if (passed < 2 * expected)
        shift = THINNING_SHIFT;

    return grade_of(probe->collector->aim - shift * logf(probe->share) * probe->spread);
}

static bool is_promising(const struct probe *probe, int grade)
{
    return grade && (grade >= probe->aim || probe->read < CLUSTERS_READ_MIN ||
                     (double)probe->read < OVERSHOOT * (double)probe->read_at_rise);
}

/* The first steps are small: without a floor, each note has to be queued. */
static void read_clusters(struct probe *probe)
{
    struct item items[CLUSTERS_AT_ONCE];
    struct cluster clusters[CLUSTERS_AT_ONCE + 1] = { 0 };
    size_t count = 0;
    for (; count < MIN(probe->read + 1, CLUSTERS_AT_ONCE) && is_promising(probe, probe->clusters.top); count++) {
        items[count] = queue_pop(&probe->clusters);
        clusters[count] = clusters_at(&items[count].probed->clusters, items[count].number);
        prefetch_bytes(clusters[count].slots, clusters[count].count * sizeof *clusters[count].slots);
    }

    probe->read += count;
    size_t dense = 0;
    for (size_t i = 0; i < count; i++) {
        items[dense] = items[i];
        clusters[dense] = clusters[i];
        dense += !take_if_sparse(probe, items[i], clusters[i]);
    }

    for (size_t i = 0; i < dense; i++)
        read_cluster(probe, items[i], clusters[i], clusters[i + 1].blocks ?: clusters[i].blocks);
    raise_floor(probe);
    probe->aim = choose_aim(probe);
}

/* ---- Centres ---- */

static void push_best_centre(struct probe *probe, struct probed_layer *probed, uint32_t first)
{
    uint32_t best = first + best_lane(probed->reaches + first);
    if (probed->reaches[best] > -INFINITY)
        queue_push(&probe->centres, probed->reaches[best] + probed->bonus, (struct item){ probed, .number = best });
}

static void compare_centres(struct probe *probe)
{
    struct item items[CENTRES_AT_ONCE];
    struct coded_vector centres[CENTRES_AT_ONCE] = { 0 };
    size_t count = 0;
    for (; count < CENTRES_AT_ONCE && probe->centres.top; count++) {
        struct item item = items[count] = queue_pop(&probe->centres);
        centres[count] = centre_at(&item.probed->clusters.centres, item.number);
        prefetch_bytes(centres[count].codes, codes_bytes(probe->comparison->dimensions));
        item.probed->reaches[item.number] = -INFINITY;
        push_best_centre(probe, item.probed, item.number - item.number % LOOKUP_LANES);
    }

    struct estimate estimates[CENTRES_AT_ONCE];
    comparison_estimate(probe->comparison, centres, count, estimates);
    for (size_t i = 0; i < count; i++) {
        items[i].cosine = estimates[i].cosine;
        float reach = cluster_reach(&items[i].probed->clusters.headers[items[i].number], items[i].cosine);
        queue_push(&probe->clusters, reach + items[i].probed->bonus, items[i]);
    }
}

/* The cluster to which the query would belong is read whatever its reach. A layer is calibrated with its own
 * nearest notes. Beside larger layers only the very nearest count, which lie beyond a reach more often. */
static void begin_layer(struct probe *probe, struct probed_layer *probed, float weight)
{
    const struct view_layer *layer = probed->layer->of_view;
    float share = fminf(1, (float)layer->count / (float)probed->layer->set.count);
    probe->share += weight * share * (layer->part->deferred ? layer->part->deferred->share : 1);
    struct near_centre nearest = centres_nearest(&probed->clusters.centres, &probe->query, probed->reaches);
    float spread = probed->clusters.headers[nearest.number].spread;
    probe->spread += weight * spread;
    probed->bonus = SMALL_LAYER_SHIFT * spread *
                    fmaxf(0, logf(weight * (float)probe->comparison->view->count / (float)layer->count));
    queue_push(&probe->clusters, INFINITY, (struct item){ probed, nearest.number, nearest.cosine });

    /* In two passes, so that no step waits for the result of the one before. */
    for (uint32_t first = 0; first < probed->clusters.centres.count; first += LOOKUP_LANES)
        clusters_reach(probed->clusters.headers + first, probed->reaches + first);
    probed->reaches[nearest.number] = -INFINITY;
    for (uint32_t first = 0; first < probed->clusters.centres.count; first += LOOKUP_LANES)
        push_best_centre(probe, probed, first);
}

/* ---- Rows ---- */

static void read_rows(struct probe *probe, struct probed_layer *probed)
{
    const struct vector_layer *layer = probed->layer;
    const struct clusters *clusters = &probed->clusters;
    const uint8_t *signs = section_read(&clusters->rows, 0, clusters->rows.length);
    float mean_cosine = centre_cosine(&clusters->centres, clusters->centres.count, probe->query.vector);
    struct sign_planes planes;
    sign_planes_init(&planes, &probe->query);

    uint32_t next = 0, rows[BATCH_ROWS];
    for (size_t count;
         signs && (count = vector_rows_within(&layer->set, layer->of_view->passing, &next, rows, BATCH_ROWS));) {
        float cosines[BATCH_ROWS], floor = (float)probe->collector->floor - CODES_SLACK;
        sign_rows_estimate(&planes, signs, rows, count, mean_cosine, MARGIN_DEVIATIONS, cosines);
        for (size_t i = 0; i < count; i++) {
            if (cosines[i] < floor)
                continue;
            uint32_t slot = MIN(vector_slot(&layer->set, rows[i]), layer->set.slot_count - 1);
            probe->untested[probe->untested_count++] = (struct item){ probed, slot, cosines[i] + CODES_SLACK };
            if (probe->untested_count >= UNTESTED_MAX)
                test_notes(probe);
        }
        raise_floor(probe);
    }
}

/* ---- Layers ---- */

/* False if memory runs out. */
static bool probe_layers(struct comparison *comparison, struct probed_layer *layers, size_t count,
                         struct collector *collector)
{
    struct probe probe = { .comparison = comparison, .collector = collector };
    sign_query_init(&probe.query, (struct coded_vector){ comparison->codes, &comparison->coding },
                    comparison->dimensions);
    size_t clustered = 0;
    array_each(layers, count, probed)
        clustered += !probed->is_read_by_rows;
    array_each(layers, count, probed)
        if (!probed->is_read_by_rows)
            begin_layer(&probe, probed, 1 / (float)clustered);
    while (is_promising(&probe, MAX(probe.centres.top, probe.clusters.top)))
        (probe.centres.top > probe.clusters.top ? compare_centres : read_clusters)(&probe);

    array_each(layers, count, probed)
        if (probed->is_read_by_rows)
            read_rows(&probe, probed);

    while (probe.notes.top >= grade_of(collector->floor))
        offer_notes(&probe);
    queue_free(&probe.centres);
    queue_free(&probe.clusters);
    queue_free(&probe.notes);
    return !probe.centres.failed && !probe.clusters.failed && !probe.notes.failed;
}

/* False if it is better scanned. */
static bool open_layer(const struct vector_layer *layer, struct probed_layer *probed)
{
    uint32_t notes = layer->of_view->count;
    if (notes < ROWS_READ_MIN || !clusters_open(layer->of_view->segment, &layer->set, &probed->clusters))
        return false;
    probed->layer = layer;
    probed->is_read_by_rows = notes < MAX(PROBED_NOTES_MIN, PROBED_SHARE_MIN * layer->set.count);
    return !probed->is_read_by_rows || probed->clusters.rows.length;
}

int probe_view(struct comparison *comparison, struct collector *collector, struct problem *problem)
{
    AUTO_FREE struct probed_layer *layers = reallocarray(NULL, comparison->layer_count ?: 1, sizeof *layers);
    size_t count = 0;
    if (!layers)
        return problem_no_memory(problem);

    array_each(comparison->layers, comparison->layer_count, layer) {
        if (comparison->may_approximate && open_layer(layer, &layers[count]))
            count++;
        else
            comparison_scan(comparison, layer, collector);
    }

    comparison->is_approximate = count;
    return !count || probe_layers(comparison, layers, count, collector) ? 0 : problem_no_memory(problem);
}
