/*
 * by_both.c - adds to a note's text score by how far its cosine stands out, see by_both.h
 *
 * Cosines of different models have different ranges, so they count in standard deviations from their mean. A model that
 * singles out a note moves it to the top; one that can't tell the notes apart changes little.
 *
 * The winners are often far down in both lists. So each note that is compared is held against the best so far: first
 * with bounds for the parts of its score, which are then replaced by their values, the cheapest first.
 */
#include "server/search/by_both.h"

#include <float.h>

#include "common/base/cleanup.h"
#include "server/search/context.h"
#include "server/search/shortlist.h"

#define DEVIATION_WEIGHT 0.125 /* of the best text score, for each standard deviation */
#define CONTEXT_GAIN_MAX 0.4   /* the neighbour of an outstanding note is not outstanding itself */
#define LENGTH_FACTOR_MIN 0.5
#define LENGTH_FACTOR_MAX 1.5
#define ESTIMATE_MAX 1.6 /* of a cosine, if 4096 numbers of both vectors are all rounded up */
#define GROUP_NOTES 32   /* whose text scores are computed together */

/* The best hits of the text are taken first, as long as they are few: the others need a higher cosine then. */
#define LEADING_HITS_FACTOR 1.8 /* times the root of the number of notes */
#define LEADING_STEP 0.85f

/* A common word gives very many notes a high score, and then acts like a filter. Up to a share of the view, they are
 * all taken. Beyond that, clusters are read further. */
#define HIGH_TEXT_SCORE 0.6f
#define HIGH_HITS_SHARE 0.03
#define AIMED_TEXT_SHARE 0.3

struct hybrid {
    struct collector collector;
    struct comparison *comparison;
    const struct view *view;
    struct text_ranking *text;
    struct baseline baseline;
    float text_max; /* of the notes that were not seen yet */
    double context_max;
    uint64_t *seen; /* by position */
    struct shortlist shortlist;
};

struct contender {
    struct sample sample;
    double context; /* what it gains from the notes around it, or a bound of that */
};

/* ---- The score ---- */

static bool has_vector(const struct sample *sample)
{
    return sample->estimate.error > 0;
}

/* What a note gains for each unit of cosine. */
static double weight_for(const struct hybrid *hybrid, double length_factor)
{
    return length_factor * DEVIATION_WEIGHT / hybrid->baseline.deviation;
}

/* One word in common brings a short note near to a query, and says less. */
static double weight_of(const struct hybrid *hybrid, struct spot spot)
{
    double factor = sqrt(spot_entry(spot)->terms / hybrid->view->mean_terms);
    factor = factor < LENGTH_FACTOR_MIN ? LENGTH_FACTOR_MIN : factor > LENGTH_FACTOR_MAX ? LENGTH_FACTOR_MAX : factor;
    return weight_for(hybrid, factor);
}

/* A share of what the best of the notes around it gains. */
static double gain_from_context(const struct hybrid *hybrid, struct spot spot)
{
    struct coded_vector vectors[2 * CONTEXT_NOTES];
    double weights[2 * CONTEXT_NOTES], best = 0;
    size_t count = 0;
    ptrdiff_t offset = 0;
    struct spot lender = spot;
    while (offset < CONTEXT_NOTES && view_previous(hybrid->view, &lender))
        offset++;
    do {
        if (offset && entries_are_near(spot_entry(lender), spot_entry(spot)) &&
            comparison_find(hybrid->comparison, lender, &vectors[count]))
            weights[count++] = context_share(hybrid->view, spot_entry(lender), offset) * weight_of(hybrid, lender);
    } while (--offset >= -CONTEXT_NOTES && view_next(hybrid->view, &lender));

    struct estimate estimates[2 * CONTEXT_NOTES];
    comparison_estimate(hybrid->comparison, vectors, count, estimates);
    for (size_t i = 0; i < count; i++)
        best = fmax(best, weights[i] * (estimates[i].cosine - hybrid->baseline.mean));
    return fmin(best, CONTEXT_GAIN_MAX);
}

static struct formula formula_of(const struct hybrid *hybrid, const struct contender *contender, double text_score)
{
    if (!has_vector(&contender->sample))
        return (struct formula){ .offset = text_score };
    double weight = weight_of(hybrid, contender->sample.spot);
    return (struct formula){ text_score + contender->context - weight * hybrid->baseline.mean, weight };
}

/* ---- Its bounds ---- */

static double most_from_context(const struct hybrid *hybrid)
{
    double cohesion = 0;
    for (size_t i = 0; i < ARRAY_COUNT(hybrid->view->cohesion); i++)
        cohesion = fmax(cohesion, fmax(hybrid->view->cohesion[i].of_all, hybrid->view->cohesion[i].of_answers));
    double gain = weight_for(hybrid, LENGTH_FACTOR_MAX) * (ESTIMATE_MAX - hybrid->baseline.mean);
    return fmin(ANSWER_SHARE * cohesion * gain, CONTEXT_GAIN_MAX);
}

/* Only a hit of the text gains from its context. */
static double context_bound(const struct hybrid *hybrid, double text_score)
{
    return text_score > 0 ? hybrid->context_max : 0;
}

/* What a note's own vector has to gain at least, for a place among the best. */
static double gain_needed(const struct hybrid *hybrid, double text_score, double context)
{
    return shortlist_threshold(&hybrid->shortlist) - text_score - context;
}

/* The least cosine that gains so much, whatever the note's length. */
static double cosine_for(const struct hybrid *hybrid, double gain)
{
    double deviations = gain * (gain > 0 ? 1 / LENGTH_FACTOR_MAX : 1 / LENGTH_FACTOR_MIN) / DEVIATION_WEIGHT;
    return hybrid->baseline.mean + deviations * hybrid->baseline.deviation;
}

/* The least cosine with which a note of this text score may win, whatever its length and context. */
static double cosine_needed(const struct hybrid *hybrid, double text_score)
{
    return cosine_for(hybrid, gain_needed(hybrid, text_score, context_bound(hybrid, text_score)));
}

static void raise_floor(struct hybrid *hybrid)
{
    hybrid->collector.floor = cosine_needed(hybrid, hybrid->text_max);
    double likely_text = hybrid->text_max > HIGH_TEXT_SCORE ? AIMED_TEXT_SHARE * hybrid->text_max : 0;
    hybrid->collector.aim = cosine_for(hybrid, gain_needed(hybrid, 0, 0) - likely_text);
}

static bool may_win(const struct hybrid *hybrid, const struct contender *contender, double text_score)
{
    const struct sample *sample = &contender->sample;
    double needed = gain_needed(hybrid, text_score, contender->context);
    if (!has_vector(sample))
        return text_score > 0 && needed <= 0;
    double highest = sample->estimate.cosine + sample->estimate.error;
    return highest >= cosine_for(hybrid, needed) &&
           weight_of(hybrid, sample->spot) * (highest - hybrid->baseline.mean) >= needed;
}

static float unseen_text_bound(const struct hybrid *hybrid, uint32_t position)
{
    float bound = text_bound(hybrid->text, position);
    return bound < hybrid->text_max ? bound : hybrid->text_max;
}

static bool wants(const struct collector *collector, struct spot spot, float cosine)
{
    const struct hybrid *hybrid = (const struct hybrid *)collector;
    float text_score = unseen_text_bound(hybrid, view_position(spot.part, spot.slot));
    return cosine >= cosine_needed(hybrid, text_score);
}

/* ---- The search ---- */

/* Whether the note may win, by all but its exact text score. Without a vector it gains nothing from its context. */
static bool contends(const struct hybrid *hybrid, const struct sample *sample, struct contender *contender)
{
    float text_score = unseen_text_bound(hybrid, sample->position);
    *contender = (struct contender){ *sample, has_vector(sample) ? context_bound(hybrid, text_score) : 0 };
    if (!may_win(hybrid, contender, text_score))
        return false;
    if (contender->context <= 0)
        return true;
    contender->context = gain_from_context(hybrid, sample->spot);
    return may_win(hybrid, contender, text_score);
}

static int compare_contenders(const void *left, const void *right)
{
    const struct contender *a = left, *b = right;
    return (a->sample.position > b->sample.position) - (a->sample.position < b->sample.position);
}

static void score_group(struct hybrid *hybrid, struct contender *group, size_t count)
{
    if (!count)
        return;
    qsort(group, count, sizeof *group, compare_contenders);
    uint32_t positions[GROUP_NOTES];
    float scores[GROUP_NOTES];
    for (size_t i = 0; i < count; i++)
        positions[i] = group[i].sample.position;
    text_scores(hybrid->text, positions, count, scores);
    for (size_t i = 0; i < count; i++) {
        if (scores[i] == 0) /* a candidate may turn out to be no hit */
            group[i].context = 0;
        if ((scores[i] > 0 || !text_phrases(hybrid->text)->are_required) && may_win(hybrid, &group[i], scores[i]))
            shortlist_offer(&hybrid->shortlist, &group[i].sample, formula_of(hybrid, &group[i], scores[i]));
    }
}

static void take(struct collector *collector, const struct sample *samples, size_t count)
{
    struct hybrid *hybrid = (struct hybrid *)collector;
    struct contender group[GROUP_NOTES];
    size_t grouped = 0;
    for (size_t i = 0; i < count; i++) {
        if (bits_has(hybrid->seen, samples[i].position))
            continue;
        bits_add(hybrid->seen, samples[i].position);
        if (contends(hybrid, &samples[i], &group[grouped]) && ++grouped == GROUP_NOTES) {
            score_group(hybrid, group, grouped);
            grouped = 0;
        }
    }
    score_group(hybrid, group, grouped);
    raise_floor(hybrid);
}

/* Up to GROUP_NOTES, with or without a vector. */
static void take_positions(struct hybrid *hybrid, const uint32_t *positions, size_t count)
{
    struct sample samples[GROUP_NOTES];
    struct coded_vector vectors[GROUP_NOTES] = { 0 };
    size_t with_vector = 0, without = count;
    for (size_t i = 0; i < count; i++) {
        struct sample sample = { .spot = view_spot(hybrid->view, positions[i]), .position = positions[i] };
        __builtin_prefetch(spot_entry(sample.spot));
        bool is_found = comparison_find(hybrid->comparison, sample.spot, &vectors[with_vector]);
        samples[is_found ? with_vector++ : --without] = sample;
    }
    struct estimate estimates[GROUP_NOTES];
    comparison_estimate(hybrid->comparison, vectors, with_vector, estimates);
    for (size_t i = 0; i < with_vector; i++)
        samples[i].estimate = estimates[i];
    take(&hybrid->collector, samples, count);
}

static void take_best_hits(struct hybrid *hybrid, const struct best *by_text)
{
    uint32_t positions[GROUP_NOTES];
    for (size_t at = 0, count; at < by_text->count; at += count) {
        for (count = 0; count < GROUP_NOTES && at + count < by_text->count; count++)
            positions[count] = by_text->notes[at + count].position;
        take_positions(hybrid, positions, count);
    }
    hybrid->text_max = (float)fmax(0, best_threshold(by_text));
}

/* Walks pass them over, since their bonus is in no level. */
static void take_candidates(struct hybrid *hybrid, const uint64_t *candidates)
{
    for (uint32_t position = 0, end = hybrid->view->count; candidates && position < end;) {
        uint32_t positions[GROUP_NOTES], count = 0;
        while (count < GROUP_NOTES && (position = bits_next(candidates, position, end)) < end)
            positions[count++] = position++;
        take_positions(hybrid, positions, count);
    }
}

/* Takes the unseen hits whose score may be `least` or more, while the budget lasts. Returns whether it has. */
static bool take_hits(struct hybrid *hybrid, float least, size_t *budget)
{
    struct text_walk walk = text_walk_above(hybrid->text, least);
    uint32_t position = 0, end = hybrid->view->count;
    while (position < end && *budget >= GROUP_NOTES) {
        uint32_t positions[GROUP_NOTES], count = 0;
        while (count < GROUP_NOTES && (position = text_walk_next(&walk)) < end)
            if (!bits_has(hybrid->seen, position))
                positions[count++] = position;
        take_positions(hybrid, positions, count);
        *budget -= count;
    }
    return position == end;
}

/* Takes hits from the best on, until the others have at most this score, or the budget is spent. */
static void lower_text_max(struct hybrid *hybrid, float goal, size_t budget)
{
    while (hybrid->text_max > goal) {
        float least = fmaxf(goal, LEADING_STEP * hybrid->text_max);
        if (!take_hits(hybrid, least, &budget))
            return;
        hybrid->text_max = least;
    }
}

static void take_leading_hits(struct hybrid *hybrid)
{
    lower_text_max(hybrid, DEVIATION_WEIGHT, (size_t)(LEADING_HITS_FACTOR * sqrt(hybrid->view->count)));
    if (hybrid->comparison->may_approximate)
        lower_text_max(hybrid, HIGH_TEXT_SCORE, (size_t)(HIGH_HITS_SHARE * hybrid->view->count));
}

static int take_others(struct hybrid *hybrid, struct problem *problem)
{
    take_leading_hits(hybrid);
    raise_floor(hybrid);
    if (probe_view(hybrid->comparison, &hybrid->collector, problem))
        return problem->status;
    /* What remains are the notes without a vector. */
    float least = (float)fmax(0, shortlist_threshold(&hybrid->shortlist));
    if (least <= hybrid->text_max && !comparison_covers_view(hybrid->comparison))
        take_hits(hybrid, least, &(size_t){ SIZE_MAX });
    return 0;
}

static int rank(struct hybrid *hybrid, struct best *best, struct problem *problem)
{
    take_best_hits(hybrid, best);
    take_candidates(hybrid, text_phrases(hybrid->text)->candidates);
    if (!text_phrases(hybrid->text)->are_required && take_others(hybrid, problem))
        return problem->status;
    best->count = 0;
    return shortlist_check(&hybrid->shortlist, hybrid->comparison, best, problem);
}

int rank_by_both(struct comparison *comparison, struct text_ranking *text, struct best *best, struct problem *problem)
{
    if (!comparison->layer_count)
        return 0;
    AUTO_FREE float *centred = calloc(comparison->dimensions, sizeof *centred);
    AUTO_FREE uint64_t *seen = calloc(bits_words(comparison->view->count), sizeof *seen);
    struct hybrid hybrid = {
        .collector = { .wants = wants, .take = take },
        .comparison = comparison,
        .view = comparison->view,
        .text = text,
        .text_max = FLT_MAX,
        .seen = seen,
        .shortlist.certain.limit = probe_limit(comparison, best->limit),
    };
    if (!centred || !seen || !baseline_measure(comparison, centred, &hybrid.baseline))
        return problem_no_memory(problem);
    hybrid.context_max = most_from_context(&hybrid);
    int status = rank(&hybrid, best, problem);
    shortlist_clear(&hybrid.shortlist);
    for (size_t i = 0; i < best->count; i++)
        best->notes[i].by_text = text_is_hit(text, best->notes[i].position);
    return status;
}
