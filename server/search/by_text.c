/*
 * by_text.c - scores notes by BM25 (Robertson and Zaragoza, 2009), see by_text.h
 *
 * A note that has some of the terms gets, for each one that it lacks, a share of what that term is worth in the notes
 * around it. A note that has none of them gets nothing.
 */
#include "server/search/by_text.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"

/* The values that are usual for short passages. */
#define SATURATION 0.9    /* k1 */
#define LENGTH_WEIGHT 0.4 /* b */

#define NOT_IN_VIEW UINT32_MAX

struct match {
    uint32_t position;
    float worth; /* of the term in this note, apart from its rarity */
};

struct scoring {
    const struct view *view;
    double mean_terms;
    uint32_t *positions; /* by slot; or NOT_IN_VIEW */
    size_t query_terms;  /* also those that no note has */
    bool *is_counted;    /* by the term's number */
    struct match *matches;
    /* By position */
    float *scores;
    float *worths; /* of the present term; 0 between two terms */
    bool *has_term;
};

static void scoring_clear(struct scoring *scoring)
{
    free(scoring->positions);
    free(scoring->is_counted);
    free(scoring->matches);
    free(scoring->scores);
    free(scoring->worths);
    free(scoring->has_term);
}

static uint32_t *find_positions(const struct view *view)
{
    uint32_t *positions = reallocarray(NULL, view->index->count + 1, sizeof *positions);
    if (!positions)
        return NULL;
    memset(positions, 0xFF, view->index->count * sizeof *positions); /* NOT_IN_VIEW */
    for (uint32_t position = 0; position < view->slots.count; position++)
        positions[view->slots.items[position]] = position;
    return positions;
}

static size_t find_matches(struct scoring *scoring, uint32_t term)
{
    const struct view *view = scoring->view;
    size_t count = 0;
    for (struct posting_cursor cursor = postings_of(&view->index->postings, term); posting_next(&cursor);) {
        uint32_t position = scoring->positions[cursor.slot];
        if (position == NOT_IN_VIEW)
            continue;
        double length = view->index->entries[cursor.slot].terms / scoring->mean_terms;
        double damping = SATURATION * (1 - LENGTH_WEIGHT + LENGTH_WEIGHT * length);
        scoring->matches[count++] =
            (struct match){ position, (float)(cursor.occurrences / (cursor.occurrences + damping)) };
    }
    return count;
}

static void lend_to_context(struct scoring *scoring, struct match match)
{
    for (size_t to = context_begin(match.position); to < context_end(scoring->view, match.position); to++) {
        float lent = view_context(scoring->view, match.position, to) * match.worth;
        scoring->worths[to] = lent > scoring->worths[to] ? lent : scoring->worths[to];
    }
}

static void count_term(struct scoring *scoring, uint32_t term)
{
    const struct view *view = scoring->view;
    const struct match *matches = scoring->matches;
    size_t count = find_matches(scoring, term);
    float rarity = (float)log(1 + ((double)(view->slots.count - count) + 0.5) / ((double)count + 0.5));

    for (size_t i = 0; i < count; i++)
        lend_to_context(scoring, matches[i]);
    for (size_t i = 0; i < count; i++) {
        scoring->worths[matches[i].position] = matches[i].worth;
        scoring->has_term[matches[i].position] = true;
    }
    for (size_t i = 0; i < count; i++)
        for (size_t at = context_begin(matches[i].position); at < context_end(view, matches[i].position); at++) {
            scoring->scores[at] += rarity * scoring->worths[at];
            scoring->worths[at] = 0;
        }
}

static bool take_term(struct key key, void *context)
{
    struct scoring *scoring = context;
    scoring->query_terms++;
    uint32_t term = dictionary_find(&scoring->view->index->postings.terms, key);
    if (term != NO_KEY && !scoring->is_counted[term]) {
        scoring->is_counted[term] = true;
        count_term(scoring, term);
    }
    return true;
}

/* Returns whether any note has a term. */
static bool normalize(struct scoring *scoring)
{
    float *scores = scoring->scores, highest = 0;
    for (size_t at = 0; at < scoring->view->slots.count; at++) {
        scores[at] *= scoring->has_term[at];
        highest = scores[at] > highest ? scores[at] : highest;
    }
    for (size_t at = 0; highest > 0 && at < scoring->view->slots.count; at++)
        scores[at] /= highest;
    return highest > 0;
}

int score_by_text(const struct view *view, struct splitter *splitter, const char *text, float **scores,
                  struct problem *problem)
{
    __attribute__((cleanup(scoring_clear))) struct scoring scoring = {
        .view = view,
        .mean_terms = view_mean_terms(view),
        .positions = find_positions(view),
        .is_counted = calloc(view->index->postings.terms.count + 1, sizeof *scoring.is_counted),
        .matches = reallocarray(NULL, view->slots.count + 1, sizeof *scoring.matches),
        .scores = calloc(view->slots.count + 1, sizeof *scoring.scores),
        .worths = calloc(view->slots.count + 1, sizeof *scoring.worths),
        .has_term = calloc(view->slots.count + 1, sizeof *scoring.has_term),
    };
    if (!scoring.positions || !scoring.is_counted || !scoring.matches || !scoring.scores || !scoring.worths ||
        !scoring.has_term)
        return problem_no_memory(problem);
    /* Stop words count only in a text that has no others. */
    if (!splitter_split(splitter, text, SPLIT_KEYWORDS, take_term, &scoring) ||
        (!scoring.query_terms && !splitter_split(splitter, text, SPLIT_QUERY, take_term, &scoring)))
        return problem_no_memory(problem);
    *scores = normalize(&scoring) ? STEAL(scoring.scores) : NULL;
    return 0;
}
