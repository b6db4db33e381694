/* baseline.c - what is usual among a view's vectors, see by_both.h */
#include "server/search/by_both.h"

#include <math.h>
#include <string.h>

#include "common/base/cleanup.h"

#define PANEL_NOTES_MAX 1024
#define PANEL_NOTES_HALF 8 /* the mean of so few is trusted by half */
#define DEVIATION_MIN 0.01 /* cosines that are closer together differ by noise */

/* The notes that stand for all. It points into the segments, and so can be kept as the view's memo. */
struct panel {
    const char *model;
    size_t dimensions, count;
    struct coded_vector vectors[PANEL_NOTES_MAX];
    float centre[]; /* the sum of their directions */
};

static size_t stride_for(size_t notes)
{
    return notes / PANEL_NOTES_MAX + 1;
}

static void enlist(struct panel *panel, const struct comparison *comparison, size_t position)
{
    if (!comparison_find(comparison, view_spot(comparison->view, position), &panel->vectors[panel->count]))
        return;
    struct coded_vector vector = panel->vectors[panel->count++];
    prefetch_bytes(vector.codes, comparison->dimensions);
    __builtin_prefetch(vector.coding);
}

/* Marks the positions of the layer's notes, and returns how many they are. */
static size_t mark_positions(const struct vector_layer *layer, uint64_t *positions)
{
    uint32_t next = 0, rows[BATCH_ROWS];
    size_t total = 0;
    for (size_t count; (count = vector_rows_within(&layer->set, layer->of_view->passing, &next, rows, BATCH_ROWS));) {
        for (size_t i = 0; i < count; i++) {
            uint32_t slot = vector_slot(&layer->set, rows[i]);
            if (slot != NO_SLOT)
                bits_add(positions, view_position(layer->of_view->part, slot));
        }
        total += count;
    }
    return total;
}

static bool choose_among_few(struct panel *panel, const struct comparison *comparison)
{
    size_t words = bits_words(comparison->view->count), count = 0, to_skip = 0;
    AUTO_FREE uint64_t *positions = calloc(words, sizeof *positions);
    if (!positions)
        return false;
    for (size_t i = 0; i < comparison->layer_count; i++)
        count += mark_positions(&comparison->layers[i], positions);
    for (size_t word = 0; word < words; word++) {
        for (uint64_t bits = positions[word]; bits; bits &= bits - 1) {
            if (to_skip--)
                continue;
            enlist(panel, comparison, 64 * word + (size_t)__builtin_ctzll(bits));
            to_skip = stride_for(count) - 1;
        }
    }
    return true;
}

/* All rows are walked through only where most notes lack a vector. */
static bool choose(struct panel *panel, const struct comparison *comparison)
{
    size_t count = comparison->view->count, tried = 0;
    for (size_t position = 0; position < count; position += stride_for(count), tried++)
        enlist(panel, comparison, position);
    if (panel->count >= tried / 4)
        return true;
    panel->count = 0;
    return choose_among_few(panel, comparison);
}

static struct panel *panel_new(const struct comparison *comparison)
{
    AUTO_FREE struct panel *panel = calloc(1, sizeof *panel + codes_bytes(comparison->dimensions) * sizeof(float));
    if (!panel || !choose(panel, comparison))
        return NULL;
    panel->model = comparison->layers[0].set.model;
    panel->dimensions = comparison->dimensions;
    for (size_t i = 0; i < panel->count; i++)
        codes_add_to(panel->centre, panel->vectors[i], panel->dimensions);
    return STEAL(panel);
}

/* The view's memo if that fits, or a new one; `*own` is set if the caller has to free it. Small spaces keep none. */
static const struct panel *panel_of(const struct comparison *comparison, struct panel **own)
{
    void *_Atomic *memo = comparison->view->count > PANEL_NOTES_MAX ? comparison->view->memo : NULL;
    struct panel *panel = memo ? *memo : NULL;
    if (panel && panel->dimensions == comparison->dimensions && !strcmp(panel->model, comparison->layers[0].set.model))
        return panel;
    panel = panel_new(comparison);
    void *none = NULL;
    if (!memo || !atomic_compare_exchange_strong(memo, &none, panel))
        *own = panel;
    return panel;
}

/* Some of the centre always stays, so the result is not zero. */
static void remove_centre(const struct panel *panel, const float *vector, float *result)
{
    double product = 0, centre_squares = 0, query_squares = 0, count = (double)panel->count;
    for (size_t i = 0; i < panel->dimensions; i++) {
        product += (double)panel->centre[i] * vector[i];
        centre_squares += (double)panel->centre[i] * panel->centre[i];
        query_squares += (double)vector[i] * vector[i];
    }
    double share = centre_squares > 0 ? product / centre_squares * count / (count + PANEL_NOTES_HALF) : 0;
    double length = sqrt(query_squares);
    for (size_t i = 0; i < panel->dimensions; i++)
        result[i] = (float)((vector[i] - share * panel->centre[i]) / length);
}

bool baseline_measure(struct comparison *comparison, float *centred, struct baseline *baseline)
{
    AUTO_FREE struct panel *own = NULL;
    const struct panel *panel = panel_of(comparison, &own);
    if (!panel)
        return false;
    remove_centre(panel, comparison->vector, centred);
    comparison_set_vector(comparison, centred);

    struct estimate estimates[PANEL_NOTES_MAX];
    comparison_estimate(comparison, panel->vectors, panel->count, estimates);
    double sum = 0, squares = 0, count = panel->count ? (double)panel->count : 1;
    for (size_t i = 0; i < panel->count; i++) {
        sum += estimates[i].cosine;
        squares += (double)estimates[i].cosine * estimates[i].cosine;
    }
    baseline->mean = sum / count;
    baseline->deviation = sqrt(fmax(squares / count - baseline->mean * baseline->mean, DEVIATION_MIN * DEVIATION_MIN));
    return true;
}
