/*
 * by_text.c - finds the best hits of a text while scoring few, see by_text.h
 *
 * Each note gets a cheap upper bound. Notes are then scored in bands of falling bounds, until no bound that is left
 * reaches the worst hit that is kept. So the result is that of scoring all.
 */
#include "server/search/by_text.h"

#include <stdlib.h>
#include <sys/param.h>

#include "server/search/text_score.h"

#define BAND_RATIO 0.85 /* of its lowest level to its highest */
#define STOP_WORDS_GRANTED 6
#define BLOCK_WORDS (BLOCK_NOTES / 64)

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

static struct text_walk walk_from_level(const struct text_bounds *bounds, int level)
{
    return (struct text_walk){ .bounds = bounds, .kernel = text_kernel_best(), .level = level };
}

struct text_walk text_walk_above(const struct text_ranking *ranking, float floor)
{
    return walk_from_level(&ranking->bounds, level_for(&ranking->bounds, floor * ranking->highest));
}

/* Takes the lowest of 64 numbers that end before `end` out of their bitmap. */
static uint32_t take_lowest(uint64_t *bits, uint32_t end)
{
    uint32_t number = end - 64 + (uint32_t)__builtin_ctzll(*bits);
    *bits &= *bits - 1;
    return number;
}

/* A bit for each of 64 ratings of that block's window that reaches the walk's level. */
static uint64_t find_reaching(const struct text_walk *walk, uint32_t block, const uint8_t *ratings)
{
    int rating = rating_of(walk->level, walk->bounds->shifts[block / WINDOW_BLOCKS]);
    return rating > UINT8_MAX ? 0 : walk->kernel->find_reaching(ratings, (uint8_t)rating);
}

/* Moves to the next block whose peak is high enough; false if there is none. Their ratings are fetched ahead. */
static bool enter_block(struct text_walk *walk)
{
    const struct text_bounds *bounds = walk->bounds;
    while (!walk->blocks) {
        if (walk->next_block >= howmany(bounds->count, BLOCK_NOTES))
            return false;
        walk->blocks = find_reaching(walk, walk->next_block, bounds->peaks + walk->next_block);
        walk->next_block += WINDOW_BLOCKS;
        for (uint64_t blocks = walk->blocks; blocks;)
            prefetch_bytes(bounds->ratings + take_lowest(&blocks, walk->next_block) * BLOCK_NOTES, BLOCK_NOTES);
    }
    walk->next_word = take_lowest(&walk->blocks, walk->next_block) * BLOCK_WORDS;
    return true;
}

uint32_t text_walk_next(struct text_walk *walk)
{
    const struct text_bounds *bounds = walk->bounds;
    while (!walk->hits) {
        if (walk->next_word % BLOCK_WORDS == 0 && !enter_block(walk))
            return bounds->count;
        uint32_t word = walk->next_word++;
        walk->hits = find_reaching(walk, word / BLOCK_WORDS, bounds->ratings + 64 * word);
    }
    return take_lowest(&walk->hits, 64 * walk->next_word);
}

static float bound_at(const struct text_bounds *bounds, uint32_t position)
{
    return bounds->slack + (float)text_level_at(bounds, position) * bounds->unit;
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
    for (struct text_walk walk = walk_from_level(bounds, low);;) {
        walk.level = MAX(low, level_to_beat(ranking, best));
        uint32_t positions[SCORED_AT_ONCE];
        size_t count = 0;
        for (uint32_t next; count < SCORED_AT_ONCE && (next = text_walk_next(&walk)) < bounds->count;)
            if (text_level_at(bounds, next) < high && tight_bound_at(ranking, next) >= best_threshold(best))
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
    ranking->ceiling = (struct ceiling){ .complete = ranking->bounds.complete, .score = INFINITY };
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
    return ranking->bounds.ratings[position] > 0;
}

float text_bound(const struct text_ranking *ranking, uint32_t position)
{
    float bound = text_is_hit(ranking, position) ? tight_bound_at(ranking, position) / ranking->highest : 0;
    return bound < 1 ? bound : 1;
}

void text_scores(struct text_ranking *ranking, const uint32_t *positions, size_t count, float *scores)
{
    for (size_t i = 0; i < count; i += SCORED_AT_ONCE)
        text_score_batch(&ranking->query, &ranking->ceiling, positions + i, MIN(SCORED_AT_ONCE, count - i), 0,
                         scores + i);
    for (size_t i = 0; i < count; i++)
        scores[i] /= ranking->highest;
}
