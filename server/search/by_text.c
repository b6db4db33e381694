/*
 * by_text.c - finds the best hits of a text while scoring few, see by_text.h
 *
 * Each note gets a cheap upper bound. Notes are then scored in bands of falling bounds, until no bound that is left
 * reaches the worst hit that is kept. So the result is that of scoring all.
 */
#include "server/search/by_text.h"

#include <stdlib.h>
#include <sys/param.h>

#include "server/search/text_bounds.h"
#include "server/search/text_kernels.h"
#include "server/search/text_score.h"

#define BAND_RATIO 0.85 /* of its lowest level to its highest */
#define STOP_WORDS_GRANTED 6

struct text_ranking {
    struct text_query query;
    struct text_bounds bounds;
    struct ceiling ceiling;
    float highest; /* score, by which all are divided */
};

void text_ranking_free(struct text_ranking *ranking)
{
    if (!ranking)
        return;
    text_query_clear(&ranking->query);
    text_bounds_clear(&ranking->bounds);
    free(ranking);
}

/* ---- Reading the bounds ---- */

/* A note below this level has a lower score. */
static int level_for(const struct text_bounds *bounds, double score)
{
    double level = (score - bounds->slack) / bounds->unit;
    return level > INT16_MAX ? INT16_MAX + 1 : level > 0 ? (int)level : 0;
}

/* The first index from `at` on with at least this level, or else `end`. Four are tested by one addition. */
static inline size_t first_at_least(const int16_t *levels, size_t at, size_t end, int level)
{
    const uint64_t ones = 0x0001000100010001, signs = ones << 15, lift = signs - ones * (uint64_t)level;
    for (uint64_t fours[2]; at + 8 <= end; at += 8) {
        memcpy(fours, levels + at, sizeof fours);
        if (((fours[0] + lift) | (fours[1] + lift)) & signs)
            break;
    }
    while (at < end && levels[at] < level)
        at++;
    return at;
}

/* The first hit from `position` on that has at least this level, or else the count. */
static uint32_t next_hit(const struct text_bounds *bounds, uint32_t position, int level)
{
    size_t blocks = howmany(bounds->count, BLOCK_NOTES);
    for (size_t at = position; at < bounds->count;) {
        size_t block = first_at_least(bounds->peaks, at / BLOCK_NOTES, blocks, level), end = (block + 1) * BLOCK_NOTES;
        if (block == blocks)
            break;
        at = first_at_least(bounds->levels, MAX(at, block * BLOCK_NOTES), end, level);
        if (at == end)
            continue;
        if (bits_has(bounds->hits, at))
            return (uint32_t)at;
        at = bits_next(bounds->hits, (uint32_t)at, bounds->count);
    }
    return bounds->count;
}

static float bound_at(const struct text_bounds *bounds, uint32_t position)
{
    return bounds->slack + bounds->levels[position] * bounds->unit;
}

/* Levels grant a note all stop words of the query. If these are many, it pays to look at those that it has. */
static float tight_bound_at(const struct text_ranking *ranking, uint32_t position)
{
    float bound = bound_at(&ranking->bounds, position);
    uint64_t asked = ranking->query.stop_words;
    if (count_bits(asked) <= STOP_WORDS_GRANTED)
        return bound;
    return bound * stop_word_factor(asked & view_entry(ranking->query.view, position)->stop_words) /
           stop_word_factor(asked);
}

/* ---- The best hits ---- */

static int level_to_beat(const struct text_ranking *ranking, const struct best *best)
{
    return level_for(&ranking->bounds, best_threshold(best));
}

/* The hits with a level from `low` on and below `high`. */
static void offer_band(struct text_ranking *ranking, int low, int high, struct best *best)
{
    const struct text_bounds *bounds = &ranking->bounds;
    for (uint32_t next = 0; next < bounds->count;) {
        int level = MAX(low, level_to_beat(ranking, best));
        uint32_t positions[SCORED_AT_ONCE];
        size_t count = 0;
        for (; count < SCORED_AT_ONCE && (next = next_hit(bounds, next, level)) < bounds->count; next++)
            if (bounds->levels[next] < high && tight_bound_at(ranking, next) >= best_threshold(best))
                positions[count++] = next;
        if (!count)
            return;
        float scores[SCORED_AT_ONCE];
        text_score_batch(&ranking->query, &ranking->ceiling, positions, count, best_threshold(best), scores);
        while (count--) /* the last first, so that a note with an equal score is turned away at once */
            best_offer(best, (struct scored){ .score = scores[count], .position = positions[count] });
    }
}

static bool find_best(struct text_ranking *ranking, struct best *best)
{
    if (!ranking->query.word_count && !ranking->query.date_count)
        return true;
    if (!text_bounds_init(&ranking->bounds, &ranking->query))
        return false;
    ranking->ceiling.complete = ranking->bounds.complete;
    for (int high = ranking->bounds.peak + 1, low; high > level_to_beat(ranking, best); high = low) {
        low = (int)(high * BAND_RATIO);
        offer_band(ranking, low, high, best);
    }
    for (size_t i = 0; i < best->count; i++)
        ranking->highest = fmaxf(ranking->highest, (float)best->notes[i].score);
    for (size_t i = 0; i < best->count; i++)
        best->notes[i].score = (float)best->notes[i].score / ranking->highest;
    return true;
}

int rank_by_text(const struct view *view, struct splitter *splitter, const char *text, struct best *best,
                 struct text_ranking **result, struct problem *problem)
{
    *result = NULL;
    if (!view->count)
        return 0;
    struct text_ranking *ranking = calloc(1, sizeof *ranking);
    bool ok = ranking && text_query_init(&ranking->query, view, splitter, text) && find_best(ranking, best);
    if (ok && best->count)
        *result = ranking;
    else
        text_ranking_free(ranking);
    return ok ? 0 : problem_no_memory(problem);
}

/* ---- Any note ---- */

bool text_is_hit(const struct text_ranking *ranking, uint32_t position)
{
    return bits_has(ranking->bounds.hits, position);
}

float text_bound(const struct text_ranking *ranking, uint32_t position)
{
    float bound = text_is_hit(ranking, position) ? tight_bound_at(ranking, position) / ranking->highest : 0;
    return bound < 1 ? bound : 1;
}

uint32_t text_next_above(const struct text_ranking *ranking, uint32_t position, float floor)
{
    return next_hit(&ranking->bounds, position, level_for(&ranking->bounds, floor * ranking->highest));
}

void text_scores(struct text_ranking *ranking, const uint32_t *positions, size_t count, float *scores)
{
    for (size_t i = 0; i < count; i += SCORED_AT_ONCE)
        text_score_batch(&ranking->query, &ranking->ceiling, positions + i, MIN(SCORED_AT_ONCE, count - i), 0,
                         scores + i);
    for (size_t i = 0; i < count; i++)
        scores[i] /= ranking->highest;
}
