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
#include "server/search/text_score.h"

#define BAND_RATIO 0.85 /* of its lowest level to its highest */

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

static int level_to_beat(const struct text_ranking *ranking, const struct best *best)
{
    return text_bounds_level(&ranking->bounds, best_threshold(best));
}

/* The hits with a level from `low` on and below `high`. */
static void offer_band(struct text_ranking *ranking, int low, int high, struct best *best)
{
    const struct text_bounds *bounds = &ranking->bounds;
    for (uint32_t next = 0; next < bounds->count;) {
        int level = MAX(low, level_to_beat(ranking, best));
        uint32_t positions[SCORED_AT_ONCE];
        size_t count = 0;
        for (; count < SCORED_AT_ONCE && (next = text_bounds_next(bounds, next, level)) < bounds->count; next++)
            if (bounds->levels[next] < high)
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

bool text_is_hit(const struct text_ranking *ranking, uint32_t position)
{
    return bits_has(ranking->bounds.hits, position);
}

float text_bound(const struct text_ranking *ranking, uint32_t position)
{
    const struct text_bounds *bounds = &ranking->bounds;
    if (!text_is_hit(ranking, position))
        return 0;
    float bound = (bounds->slack + bounds->levels[position] * bounds->unit) / ranking->highest;
    return bound < 1 ? bound : 1;
}

uint32_t text_next_above(const struct text_ranking *ranking, uint32_t position, float floor)
{
    return text_bounds_next(&ranking->bounds, position, text_bounds_level(&ranking->bounds, floor * ranking->highest));
}

void text_scores(struct text_ranking *ranking, const uint32_t *positions, size_t count, float *scores)
{
    for (size_t i = 0; i < count; i += SCORED_AT_ONCE)
        text_score_batch(&ranking->query, &ranking->ceiling, positions + i, MIN(SCORED_AT_ONCE, count - i), 0,
                         scores + i);
    for (size_t i = 0; i < count; i++)
        scores[i] /= ranking->highest;
}
