/*
 * by_text.c - finds the best hits of a text while scoring few, see by_text.h
 *
 * Each note gets a cheap upper bound. Notes are then scored in bands of falling bounds, until no bound that is left
 * reaches the worst hit that is kept. So the result is that of scoring all. The bounds know nothing of phrases, whose
 * candidates are therefore offered beforehand.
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
    struct phrases *phrases;
    float highest; /* the best hit's score without its bonus, by which all are divided */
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

/* Levels grant a note all stop words of the query. If these are many, it pays to look at those that it has. */
static float tight_bound_at(const struct text_ranking *ranking, uint32_t position)
{
    float bound = ranking->bounds.slack + (float)text_level_at(&ranking->bounds, position) * ranking->bounds.unit;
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

static float bound_with_bonus(const struct text_ranking *ranking, uint32_t position)
{
    return phrases_bound(ranking->phrases, position,
                         ranking->bounds.ratings[position] ? tight_bound_at(ranking, position) : 0);
}

/* Their scores without a bonus need not be known below `floor`. */
static void offer_batch(struct text_ranking *ranking, const uint32_t *positions, size_t count, double floor,
                        struct best *best)
{
    float scores[SCORED_AT_ONCE];
    text_score_batch(&ranking->query, &ranking->ceiling, positions, count, floor, scores);
    while (count--) { /* the last first, so that a note with an equal score is mostly turned away at once */
        struct scored note = { phrases_bound(ranking->phrases, positions[count], scores[count]),
                               .position = positions[count] };
        if (note.score < best_threshold(best))
            continue;
        note.time_us = spot_time_us(view_spot(ranking->query.view, note.position));
        if (best_would_keep(best, note) &&
            (note.score = phrases_add_bonus(ranking->phrases, note.position, scores[count])) > 0)
            best_offer(best, note);
    }
}

static void offer_candidates(struct text_ranking *ranking, struct best *best)
{
    for (uint32_t word = (uint32_t)bits_words(ranking->bounds.count); word; word--) {
        uint32_t positions[64], count = 0;
        for (uint64_t bits = ranking->phrases->candidates[word - 1]; bits;) {
            positions[count] = take_lowest(&bits, 64 * word);
            count += bound_with_bonus(ranking, positions[count]) >= best_threshold(best);
        }
        if (count)
            offer_batch(ranking, positions, count, 0, best);
    }
}

/* The other hits with a level from `low` on and below `high`. */
static void offer_band(struct text_ranking *ranking, int low, int high, struct best *best)
{
    const struct text_bounds *bounds = &ranking->bounds;
    for (struct text_walk walk = walk_from_level(bounds, low);;) {
        walk.level = MAX(low, level_to_beat(ranking, best));
        uint32_t positions[SCORED_AT_ONCE];
        size_t count = 0;
        for (uint32_t next; count < SCORED_AT_ONCE && (next = text_walk_next(&walk)) < bounds->count;)
            if (text_level_at(bounds, next) < high && !phrases_concern(ranking->phrases, next) &&
                tight_bound_at(ranking, next) >= best_threshold(best))
                positions[count++] = next;
        if (!count)
            return;
        offer_batch(ranking, positions, count, best_threshold(best), best);
    }
}

static void normalize(struct text_ranking *ranking, struct best *best)
{
    struct best first;
    best_init(&first, 1);
    for (size_t i = 0; i < best->count; i++)
        best_offer(&first, best->notes[i]);
    text_score_batch(&ranking->query, &ranking->ceiling, &first.notes->position, first.count, 0, &ranking->highest);
    if (ranking->highest <= ranking->query.faint_score)
        ranking->highest = (float)first.notes->score;
    for (size_t i = 0; i < best->count; i++)
        best->notes[i].score = (float)best->notes[i].score / ranking->highest;
}

static bool find_best(struct text_ranking *ranking, struct best *best)
{
    if (!ranking->query.word_count && !ranking->query.date_count && !ranking->query.hits_all &&
        !ranking->phrases->candidates)
        return true;
    if (!text_bounds_init(&ranking->bounds, &ranking->query))
        return false;
    ranking->ceiling = (struct ceiling){ .complete = ranking->bounds.complete, .score = INFINITY };
    phrases_weigh(ranking->phrases, WORD_WORTH * ranking->query.rarest, ranking->bounds.unreached);
    if (ranking->phrases->candidates)
        offer_candidates(ranking, best);
    for (int high = ranking->bounds.peak + 1, low;
         !ranking->phrases->are_required && high > level_to_beat(ranking, best); high = low) {
        low = (int)(high * BAND_RATIO);
        offer_band(ranking, low, high, best);
    }
    normalize(ranking, best);
    return true;
}

int rank_by_text(const struct view *view, struct splitter *splitter, const struct query *query, struct phrases *phrases,
                 struct best *best, struct text_ranking **result, struct problem *problem)
{
    *result = NULL;
    if (!view->count)
        return 0;
    struct text_ranking *ranking = calloc(1, sizeof *ranking);
    if (!ranking)
        return problem_no_memory(problem);
    ranking->phrases = phrases;
    bool ok = text_query_init(&ranking->query, view, splitter, query, phrases) && find_best(ranking, best);
    if (ok && best->count)
        *result = ranking;
    else
        text_ranking_free(ranking);
    return ok ? 0 : problem_no_memory(problem);
}

/* ---- Any note ---- */

const struct phrases *text_phrases(const struct text_ranking *ranking)
{
    return ranking->phrases;
}

bool text_is_hit(const struct text_ranking *ranking, uint32_t position)
{
    return ranking->bounds.ratings[position] > 0 || phrases_add_bonus(ranking->phrases, position, 0) > 0;
}

float text_bound(const struct text_ranking *ranking, uint32_t position)
{
    return bound_with_bonus(ranking, position) / ranking->highest;
}

void text_scores(struct text_ranking *ranking, const uint32_t *positions, size_t count, float *scores)
{
    for (size_t i = 0; i < count; i += SCORED_AT_ONCE)
        text_score_batch(&ranking->query, &ranking->ceiling, positions + i, MIN(SCORED_AT_ONCE, count - i), 0,
                         scores + i);
    for (size_t i = 0; i < count; i++)
        scores[i] = phrases_add_bonus(ranking->phrases, positions[i], scores[i]) / ranking->highest;
}
