/* by_vector.c - the notes of a view that are nearest to a vector, see by_vector.h */
#include "server/search/by_vector.h"

#include "server/index/array.h"
#include "server/store/rows.h"

#define BATCH_ROWS 1024

void comparison_scan(const struct comparison *comparison, sample_taker *take, void *context)
{
    const struct vector_set *set = comparison->set;
    const struct kernel *kernel = kernel_best();
    size_t row_bytes = codes_bytes(set->dimensions);
    _Alignas(CODE_STEP_BYTES) int8_t query[NOTE_DIMENSIONS_MAX];
    struct coding query_coding = codes_make(comparison->vector, set->dimensions, query);

    struct walk walk = { 0 };
    for (size_t count = BATCH_ROWS; count == BATCH_ROWS;) {
        struct sample samples[BATCH_ROWS];
        struct coding codings[BATCH_ROWS];
        const int8_t *codes[BATCH_ROWS];
        for (count = 0; count < BATCH_ROWS && walk_on(comparison, &walk); count++) {
            samples[count].position = walk.position;
            codings[count] = set->rows[walk.row].coding;
            codes[count] = vector_codes(set, walk.row);
        }
        int32_t products[BATCH_ROWS];
        kernel->multiply(query, codes, count, row_bytes, products);
        for (size_t i = 0; i < count; i++)
            samples[i].estimate = codes_estimate(codings[i], query_coding, products[i]);
        take(samples, count, context);
    }
}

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

static void shortlist_add(struct shortlist *shortlist, struct sample sample, struct formula formula, double highest)
{
    if (!ARRAY_RESERVE(shortlist->candidates, shortlist->capacity, shortlist->count + 1)) {
        shortlist->failed = true;
        return;
    }
    shortlist->candidates[shortlist->count++] = (struct candidate){ highest, formula, sample.position };
    double least = score_of(formula, sample.estimate.cosine - sample.estimate.error);
    best_offer(&shortlist->certain, (struct scored){ .score = least, .position = sample.position });
}

void shortlist_offer(struct shortlist *shortlist, struct sample sample, struct formula formula)
{
    double highest = score_of(formula, sample.estimate.cosine + sample.estimate.error);
    if (highest >= best_threshold(&shortlist->certain))
        shortlist_add(shortlist, sample, formula, highest);
}

static int compare_candidates(const void *left, const void *right)
{
    const struct candidate *a = left, *b = right;
    if (a->highest != b->highest)
        return a->highest > b->highest ? -1 : 1;
    return (a->position > b->position) - (a->position < b->position); /* as they lie in the store */
}

static int check(const struct candidate *candidate, const struct comparison *comparison, struct best *best,
                 struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct note note = { 0 };
    struct database *database = &comparison->reader->database;
    rows_read_vector(database, view_entry(comparison->view, candidate->position)->number, &arena, &note);
    if (!note.vector || note.dimensions != comparison->set->dimensions) {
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
        if (candidates[i].highest >= best_threshold(&shortlist->certain))
            candidates[count++] = candidates[i];
    if (count)
        qsort(candidates, count, sizeof *candidates, compare_candidates);

    int status = 0;
    for (size_t i = 0; !status && i < count && candidates[i].highest >= best_threshold(best); i++)
        status = check(&candidates[i], comparison, best, problem);
    return status;
}

static void offer_cosines(const struct sample *samples, size_t count, void *shortlist)
{
    for (size_t i = 0; i < count; i++)
        shortlist_offer(shortlist, samples[i], (struct formula){ .weight = 1 });
}

int rank_by_vector(const struct comparison *comparison, struct best *best, struct problem *problem)
{
    AUTO_SHORTLIST struct shortlist shortlist = { .certain.limit = best->limit };
    comparison_scan(comparison, offer_cosines, &shortlist);
    return shortlist_check(&shortlist, comparison, best, problem);
}
