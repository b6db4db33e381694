/* shortlist.c - the best notes by a score that rises with the cosine, see shortlist.h */
#include "server/search/shortlist.h"

#include <sys/param.h>

#include "common/base/array.h"
#include "server/budget/allowance.h"
#include "server/store/rows.h"

/* An approximate search reads no more notes, however many have vectors that codes can't tell apart. */
#define CHECKS_PER_HIT_MAX 50

struct candidate {
    double highest; /* score that it can have */
    struct formula formula;
    uint32_t position;
};

void shortlist_clear(struct shortlist *shortlist)
{
    free(shortlist->candidates);
}

static double score_of(struct formula formula, double cosine)
{
    return formula.offset + formula.weight * cosine;
}

void shortlist_offer(struct shortlist *shortlist, const struct sample *sample, struct formula formula)
{
    double highest = score_of(formula, sample->estimate.cosine + sample->estimate.error);
    if (highest < shortlist_threshold(shortlist))
        return;
    if (!allowance_take(2 * sizeof *shortlist->candidates) || /* sorting copies them */
        !ARRAY_RESERVE(shortlist->candidates, shortlist->capacity, shortlist->count + 1)) {
        shortlist->failed = true;
        return;
    }
    shortlist->candidates[shortlist->count++] = (struct candidate){ highest, formula, sample->position };
    double least = score_of(formula, sample->estimate.cosine - sample->estimate.error);
    best_offer(&shortlist->certain, (struct scored){ .score = least, .position = sample->position });
}

static int compare_candidates(const void *left, const void *right)
{
    const struct candidate *a = left, *b = right;
    if (a->highest != b->highest)
        return a->highest > b->highest ? -1 : 1;
    return (a->position < b->position) - (a->position > b->position); /* of equals, the later is better */
}

static int check(const struct candidate *candidate, const struct comparison *comparison, struct best *best,
                 struct problem *problem)
{
    if (candidate->formula.weight == 0) {
        best_offer(best, (struct scored){ .score = candidate->formula.offset, .position = candidate->position });
        return 0;
    }
    AUTO_ARENA struct arena arena = { 0 };
    struct note note = { 0 };
    struct database *database = &comparison->reader->database;
    rows_read_vector(database, view_number(comparison->view, candidate->position), &arena, &note);
    if (!note.vector || note.dimensions != comparison->dimensions) {
        database_fail(database, SQLITE_CORRUPT);
        return database_problem(database, problem);
    }
    double cosine = exact_cosine(comparison->vector, note.vector, note.dimensions);
    best_offer(best, (struct scored){ score_of(candidate->formula, cosine), candidate->position, .by_vector = true });
    return 0;
}

int shortlist_check(struct shortlist *shortlist, const struct comparison *comparison, struct best *best,
                    struct problem *problem)
{
    if (shortlist->failed)
        return problem_no_memory(problem);
    struct candidate *candidates = shortlist->candidates;
    size_t count = 0;
    for (size_t i = 0; i < shortlist->count; i++)
        if (candidates[i].highest >= shortlist_threshold(shortlist))
            candidates[count++] = candidates[i];
    array_sort(candidates, count, sizeof *candidates, compare_candidates);
    if (comparison->is_approximate && count > CHECKS_PER_HIT_MAX * shortlist->certain.limit)
        count = CHECKS_PER_HIT_MAX * shortlist->certain.limit;

    array_each(candidates, MIN(count, shortlist->certain.limit), candidate) {
        struct spot spot = view_spot(comparison->view, candidate->position);
        __builtin_prefetch(SECTION_ITEMS(&spot.part->segment->sections[SECTION_NUMBERS], int64_t, spot.slot, 1));
    }

    int status = 0;
    for (size_t i = 0; !status && i < count && candidates[i].highest >= best_threshold(best); i++)
        status = check(&candidates[i], comparison, best, problem);
    return status;
}
