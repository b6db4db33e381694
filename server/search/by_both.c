/*
 * by_both.c - adds to a note's text score by how far its cosine stands out, see by_both.h
 *
 * Cosines of different models have different ranges, so they count in standard deviations from their mean. A model that
 * singles out a note moves it to the top; one that can't tell the notes apart changes little.
 */
#include "server/search/by_both.h"

#include "common/base/cleanup.h"
#include "server/search/context.h"

#define DEVIATION_WEIGHT 0.125 /* of the best text score, for each standard deviation */
#define DEVIATION_MIN 0.01     /* cosines that are closer together differ by noise */
#define CONTEXT_GAIN_MAX 0.4   /* the neighbour of an outstanding note is not outstanding itself */
#define LENGTH_FACTOR_MIN 0.5
#define LENGTH_FACTOR_MAX 1.5
#define CENTRE_NOTES_MAX 1024 /* whose mean stands for that of all */
#define CENTRE_NOTES_HALF 8   /* the mean of so few is trusted by half */

static size_t count_rows_in_view(const struct comparison *comparison)
{
    size_t count = 0;
    for (struct walk walk = { 0 }; walk_on(comparison, &walk);)
        count++;
    return count;
}

/* In blocks, for which compilers use vector instructions. */
static void add_scaled(double *restrict sum, const int8_t *restrict codes, double scale, size_t count)
{
    enum { BLOCK = 16 };
    for (; count >= BLOCK; count -= BLOCK, sum += BLOCK, codes += BLOCK)
        for (size_t i = 0; i < BLOCK; i++)
            sum[i] += scale * codes[i];
    for (size_t i = 0; i < count; i++)
        sum[i] += scale * codes[i];
}

/* Adds up the directions of evenly spread notes, and returns how many they are. */
static size_t add_directions(const struct comparison *comparison, size_t rows_in_view, double *sum)
{
    const struct vector_set *set = comparison->set;
    size_t stride = rows_in_view / CENTRE_NOTES_MAX + 1, to_skip = 0, added = 0;
    for (struct walk walk = { 0 }; walk_on(comparison, &walk);) {
        if (to_skip--)
            continue;
        add_scaled(sum, vector_codes(set, walk.row), set->rows[walk.row].coding.scale, set->dimensions);
        to_skip = stride - 1;
        added++;
    }
    return added;
}

/* Takes out of the query what all notes have in common, as BM25 discounts the words that all have. Some of it always
 * stays, so the result is not zero. */
static void remove_centre(const struct comparison *comparison, size_t rows_in_view, double *centre, float *result)
{
    size_t dimensions = comparison->set->dimensions;
    double added = (double)add_directions(comparison, rows_in_view, centre);
    double product = 0, centre_squares = 0, query_squares = 0;
    for (size_t i = 0; i < dimensions; i++) {
        product += centre[i] * comparison->vector[i];
        centre_squares += centre[i] * centre[i];
        query_squares += (double)comparison->vector[i] * comparison->vector[i];
    }
    double share = centre_squares > 0 ? product / centre_squares * added / (added + CENTRE_NOTES_HALF) : 0;
    for (size_t i = 0; i < dimensions; i++)
        result[i] = (float)((comparison->vector[i] - share * centre[i]) / sqrt(query_squares));
}

struct spread {
    struct estimate *estimates; /* by position; all zero for a note that is not in the set */
    double sum, squares;
    double mean, deviation;
};

static void keep_samples(const struct sample *samples, size_t count, void *context)
{
    struct spread *spread = context;
    for (size_t i = 0; i < count; i++) {
        double cosine = samples[i].estimate.cosine;
        spread->estimates[samples[i].position] = samples[i].estimate;
        spread->sum += cosine;
        spread->squares += cosine * cosine;
    }
}

static bool has_vector(const struct spread *spread, size_t position)
{
    return spread->estimates[position].error > 0;
}

/* What a note gains for each unit of cosine. One word in common brings a short note near to a query, and says less. */
static double weight_of(const struct view *view, const struct spread *spread, size_t position)
{
    double factor = sqrt(view_entry(view, position)->terms / view->mean_terms);
    factor = factor < LENGTH_FACTOR_MIN ? LENGTH_FACTOR_MIN : factor > LENGTH_FACTOR_MAX ? LENGTH_FACTOR_MAX : factor;
    return factor * DEVIATION_WEIGHT / spread->deviation;
}

/* A share of what the best of the notes around it gains. */
static double gain_from_context(const struct view *view, const struct spread *spread, size_t position)
{
    double best = 0;
    for (size_t from = context_begin(position); from < context_end(view, position); from++) {
        const struct entry *lender = view_entry(view, from);
        double above_mean = spread->estimates[from].cosine - spread->mean;
        if (from == position || !entries_are_near(lender, view_entry(view, position)) || !has_vector(spread, from) ||
            above_mean <= 0)
            continue;
        double share = context_share(view, lender, (ptrdiff_t)position - (ptrdiff_t)from);
        double gain = share * weight_of(view, spread, from) * above_mean;
        best = gain > best ? gain : best;
    }
    return best < CONTEXT_GAIN_MAX ? best : CONTEXT_GAIN_MAX;
}

static int rank(const struct comparison *comparison, const struct spread *spread, const float *text_scores,
                struct best *best, struct problem *problem)
{
    const struct view *view = comparison->view;
    AUTO_SHORTLIST struct shortlist shortlist = { .certain.limit = best->limit };
    for (uint32_t position = 0; position < view->slots.count; position++) {
        double score = text_scores[position];
        if (!has_vector(spread, position)) {
            if (score > 0)
                best_offer(best, (struct scored){ .score = score, .position = position });
            continue;
        }
        if (score > 0)
            score += gain_from_context(view, spread, position);
        double weight = weight_of(view, spread, position);
        shortlist_offer(&shortlist, (struct sample){ position, spread->estimates[position] },
                        (struct formula){ score - weight * spread->mean, weight });
    }
    return shortlist_check(&shortlist, comparison, best, problem);
}

int rank_by_both(const struct comparison *comparison, const float *text_scores, struct best *best,
                 struct problem *problem)
{
    AUTO_FREE double *centre = calloc(comparison->set->dimensions, sizeof *centre);
    AUTO_FREE float *vector = calloc(comparison->set->dimensions, sizeof *vector);
    AUTO_FREE struct estimate *estimates = calloc(comparison->view->slots.count, sizeof *estimates);
    if (!centre || !vector || !estimates)
        return problem_no_memory(problem);

    size_t count = count_rows_in_view(comparison);
    remove_centre(comparison, count, centre, vector);
    struct comparison centred = *comparison;
    centred.vector = vector;

    struct spread spread = { .estimates = estimates };
    comparison_scan(&centred, keep_samples, &spread);
    if (count) {
        spread.mean = spread.sum / (double)count;
        double variance = spread.squares / (double)count - spread.mean * spread.mean;
        spread.deviation = sqrt(fmax(variance, DEVIATION_MIN * DEVIATION_MIN));
    }
    return rank(&centred, &spread, text_scores, best, problem);
}
