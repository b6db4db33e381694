/* comparison.c - estimates cosines from 8-bit codes, see comparison.h */
#include "server/search/comparison.h"

#include <math.h>
#include <stdlib.h>

/* The bound of codes.h holds even if all roundings pull the same way. As they don't, the error's standard deviation is
 * less than the bound by the root of the dimensions. An approximate search allows for so many of these. */
#define LIKELY_DEVIATIONS 3.0f

int comparison_init(struct comparison *comparison, struct reader *reader, const struct view *view,
                    const struct query *query, struct problem *problem)
{
    *comparison = (struct comparison){
        .reader = reader,
        .view = view,
        .layers = calloc(view->layer_count ?: 1, sizeof *comparison->layers),
        .dimensions = query->dimensions,
        .codes = aligned_alloc(CODE_STEP_BYTES, codes_bytes(query->dimensions)),
        .may_approximate = query->may_approximate,
    };
    if (!comparison->layers || !comparison->codes)
        return problem_no_memory(problem);
    for (size_t i = 0; i < view->layer_count; i++) {
        struct vector_layer layer = { .of_view = &view->layers[i] };
        if (vectors_find(layer.of_view->segment, query->model, query->dimensions, &layer.set))
            comparison->layers[comparison->layer_count++] = layer;
    }
    comparison_set_vector(comparison, query->vector);
    return 0;
}

void comparison_clear(struct comparison *comparison)
{
    free(comparison->layers);
    free(comparison->codes);
}

void comparison_set_vector(struct comparison *comparison, const float *vector)
{
    comparison->vector = vector;
    comparison->coding = codes_make(vector, comparison->dimensions, comparison->codes);
}

bool comparison_covers_view(const struct comparison *comparison)
{
    size_t count = 0;
    for (size_t i = 0; i < comparison->layer_count; i++)
        if (vector_set_is_full(&comparison->layers[i].set))
            count += comparison->layers[i].of_view->count;
    return count == comparison->view->count;
}

bool comparison_find(const struct comparison *comparison, struct spot spot, struct coded_vector *vector)
{
    for (size_t i = 0; i < comparison->layer_count; i++) {
        const struct vector_layer *layer = &comparison->layers[i];
        const uint64_t *passing = layer->of_view->passing;
        if (layer->of_view->part != spot.part || (passing && !bits_has(passing, spot.slot)))
            continue;
        uint32_t row = vector_row(&layer->set, spot.slot);
        if (row != NO_ROW) {
            *vector = vector_at(&layer->set, row);
            return true;
        }
    }
    return false;
}

static void estimate_batch(const struct comparison *comparison, const struct coded_vector *vectors, size_t count,
                           struct estimate *estimates)
{
    size_t row_bytes = codes_bytes(comparison->dimensions);
    const int8_t *codes[BATCH_ROWS];
    int32_t products[BATCH_ROWS];
    for (size_t i = 0; i < count; i++) {
        codes[i] = vectors[i].codes;
        __builtin_prefetch(vectors[i].coding);
    }
    /* The kernel asks only for later rows. */
    for (size_t i = 0; i < count && i * row_bytes < PREFETCH_BYTES; i++)
        prefetch_bytes(codes[i], row_bytes);
    kernel_best()->multiply(comparison->codes, codes, count, row_bytes, products);

    struct coding coding = comparison->coding;
    float share = comparison->is_approximate ? fminf(1, LIKELY_DEVIATIONS / sqrtf((float)comparison->dimensions)) : 1;
    for (size_t i = 0; i < count; i++) {
        estimates[i] = codes_estimate(*vectors[i].coding, coding, products[i]);
        estimates[i].error *= share;
    }
}

void comparison_estimate(const struct comparison *comparison, const struct coded_vector *vectors, size_t count,
                         struct estimate *estimates)
{
    for (size_t at = 0; at < count; at += BATCH_ROWS)
        estimate_batch(comparison, vectors + at, count - at < BATCH_ROWS ? count - at : BATCH_ROWS, estimates + at);
}

void comparison_offer(const struct comparison *comparison, const struct coded_vector *vectors, const struct spot *spots,
                      size_t count, struct collector *collector)
{
    struct estimate estimates[BATCH_ROWS];
    comparison_estimate(comparison, vectors, count, estimates);

    struct sample samples[BATCH_ROWS];
    size_t kept = 0;
    for (size_t i = 0; i < count; i++) {
        struct spot spot = spots[i];
        if (estimates[i].cosine + estimates[i].error >= collector->floor && spot.slot != NO_SLOT &&
            view_admits(spot.part, comparison->reader, spot.slot))
            samples[kept++] = (struct sample){ spot, view_position(spot.part, spot.slot), estimates[i] };
    }
    if (kept)
        collector->take(collector, samples, kept);
}

void comparison_scan(const struct comparison *comparison, const struct vector_layer *layer, struct collector *collector)
{
    uint32_t next = 0, rows[BATCH_ROWS];
    struct coded_vector vectors[BATCH_ROWS];
    struct spot spots[BATCH_ROWS];
    for (size_t count; (count = vector_rows_within(&layer->set, layer->of_view->passing, &next, rows, BATCH_ROWS));) {
        vectors_at(&layer->set, rows, count, vectors);
        for (size_t i = 0; i < count; i++)
            spots[i] = (struct spot){ layer->of_view->part, vector_slot(&layer->set, rows[i]) };
        comparison_offer(comparison, vectors, spots, count, collector);
    }
}
