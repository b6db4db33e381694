/* search.c - chooses how a query is answered, and reads the notes that are found, see search.h */
#include "server/search/search.h"

#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "server/budget/allowance.h"
#include "server/budget/budget.h"
#include "server/index/index.h"
#include "server/notes/note.h"
#include "server/search/by_both.h"
#include "server/search/context.h"

/* For a brief query, single sentences with its words are equally good, so that their age decides. */
#define SENTENCE_TERMS 14
#define FRAGMENT_TERMS 9 /* for other queries */
#define MODELS_NAMED_MAX 4
#define BYTES_PER_NOTE 3       /* that a search needs for its bitmaps, and the bounds of its scores */
#define BYTES_PER_TEXT_BYTE 16 /* for the stems of a query that it has looked up */
#define SHORTENED_BYTES_MIN 32
#define ATTEMPTS_MAX 3 /* each after the first has an index that was mended */

struct search {
    struct store *store;
    struct splitter *splitter;
    struct index *index;
};

int search_open_with(struct store *store, const struct index_settings *settings, struct search **result,
                     struct problem *problem)
{
    struct search *search = calloc(1, sizeof *search);
    if (!search)
        return problem_no_memory(problem);
    search->store = store;
    int status = splitter_open(&search->splitter, problem);
    if (status || (status = index_open(store, search->splitter, settings, &search->index, problem))) {
        search_close(search);
        return status;
    }
    *result = search;
    return 0;
}

int search_open(struct store *store, struct search **search, struct problem *problem)
{
    return search_open_with(store, &index_defaults, search, problem);
}

void search_close(struct search *search)
{
    if (!search)
        return;
    index_close(search->index);
    splitter_close(search->splitter);
    free(search);
}

bool search_is_behind(struct search *search, const char *space)
{
    return index_is_behind(search->index, space);
}

size_t search_pending(struct search *search)
{
    return index_pending(search->index);
}

struct index_figures search_figures(struct search *search)
{
    return index_figures(search->index);
}

static int refuse_damage(struct problem *problem)
{
    return problem_set(problem, 500, "store_damaged",
                       "the search index of this space is found damaged after every rebuild; check the server's "
                       "disk and memory");
}

/* ---- A vector that finds nothing ---- */

struct known_model {
    const char *name;
    size_t dimensions;
};

static int compare_models(const void *left, const void *right)
{
    const struct known_model *a = left, *b = right;
    return strcmp(a->name, b->name) ?: (a->dimensions > b->dimensions) - (a->dimensions < b->dimensions);
}

/* Sorted, and once for each layer that has it. False if memory runs out. */
static bool list_models(const struct view *view, struct known_model **models, size_t *count)
{
    size_t capacity = 0;
    for (const struct view_layer *layer = view->layers; layer < view->layers + view->layer_count; layer++) {
        struct vector_set set;
        for (uint32_t number = 0; vectors_open(layer->segment, number, &set); number++) {
            if (!ARRAY_RESERVE(*models, capacity, *count + 1))
                return false;
            if (vector_set_meets(&set, layer->passing))
                (*models)[(*count)++] = (struct known_model){ set.model, set.dimensions };
        }
    }
    array_sort(*models, *count, sizeof **models, compare_models);
    return true;
}

/* An empty answer would hide a misspelt model. A space without vectors has nothing to be mistaken for, though. */
static int check_model(const struct visit *visit, const struct query *query, struct problem *problem)
{
    AUTO_VIEW struct view whole = { 0 };
    AUTO_FREE struct known_model *models = NULL;
    size_t count = 0, distinct = 0;
    if (view_init(&whole, visit->snapshot, NULL, &(struct filter){ 0 }, false, problem) ||
        !list_models(&whole, &models, &count))
        return problem_no_memory(problem);
    const struct known_model asked = { query->model, query->dimensions };
    if (!count || bsearch(&asked, models, count, sizeof asked, compare_models))
        return 0;
    AUTO_BUFFER struct buffer known = { 0 };
    for (size_t i = 0; i < count; i++)
        if ((!i || compare_models(&models[i - 1], &models[i])) && ++distinct <= MODELS_NAMED_MAX)
            buffer_printf(&known, "%s\"%s\" with %zu", i ? ", " : "", models[i].name, models[i].dimensions);
    if (distinct > MODELS_NAMED_MAX)
        buffer_printf(&known, ", and %zu more", distinct - MODELS_NAMED_MAX);
    if (known.failed)
        return problem_no_memory(problem);
    return problem_invalid(problem, "vector",
                           "no note in this space has a vector of the model \"%s\" with %zu numbers; send %sa vector "
                           "of a model that the notes use: %s",
                           query->model, query->dimensions, text_or_null(query->text) ? "" : "a query text, or ",
                           known.data);
}

/* ---- Searching ---- */

struct findings {
    struct best best;
    int64_t numbers[LIMIT_MAX]; /* of the best, once they are sorted */
    struct search_outcome *outcome;
};

static void rank_by_writing(const struct view *view, struct best *best)
{
    for (uint32_t position = view->count; position && best->count < best->limit; position--)
        best_offer(best, (struct scored){ .position = position - 1 });
}

/* `text` is NULL if no note has a word of the query. */
static int rank_with_vector(struct reader *reader, const struct view *view, const struct query *query,
                            struct text_ranking *text, struct findings *findings, struct problem *problem)
{
    AUTO_COMPARISON struct comparison comparison = { 0 };
    if (comparison_init(&comparison, reader, view, query, problem))
        return problem->status;
    int status = text ? rank_by_both(&comparison, text, &findings->best, problem)
                      : rank_by_vector(&comparison, &findings->best, problem);
    findings->outcome->is_approximate = comparison.is_approximate;
    return status;
}

static int rank_with_text(const struct search *search, struct reader *reader, struct view *view,
                          const struct query *query, struct findings *findings, struct problem *problem)
{
    view->mean_terms = view_mean_terms(view);
    view->short_terms = text_is_brief(query->text) ? SENTENCE_TERMS : FRAGMENT_TERMS;
    context_measure(view);
    struct text_ranking *text = NULL;
    __attribute__((cleanup(phrases_clear))) struct phrases phrases = { 0 };
    struct best *best = &findings->best;
    int status = FIRST_FAILURE(phrases_init(&phrases, view, search->splitter, reader, query, problem),
                               rank_by_text(view, search->splitter, query, &phrases, best, &text, problem));
    double highest = 1; /* more with a bonus for phrases */
    array_each(best->notes, best->count, note) {
        note->by_text = true;
        highest = fmax(highest, note->score);
    }
    if (!status && query->vector && (text || !phrases.are_required))
        status = rank_with_vector(reader, view, query, text, findings, problem);
    array_each(best->notes, best->count, note)
        note->score /= highest;
    text_ranking_free(text);
    return status ?: phrases_problem(&phrases, problem);
}

static int find(const struct search *search, const struct visit *visit, const struct query *query,
                struct findings *findings, struct problem *problem)
{
    struct best *best = &findings->best;
    AUTO_VIEW struct view view = { 0 };
    bool has_text = query->text && *query->text, may_defer = query->may_approximate && query->vector && !has_text;
    size_t text_bytes = has_text ? strlen(query->text) : 0;
    if (!allowance_take(BYTES_PER_NOTE * snapshot_notes(visit->snapshot) + BYTES_PER_TEXT_BYTE * text_bytes))
        return problem_no_memory(problem);

    int status = view_init(&view, visit->snapshot, visit->reader, &query->filter, may_defer, problem);
    if (status)
        return status;
    reader_use_mapping(visit->reader);
    if (has_text)
        status = rank_with_text(search, visit->reader, &view, query, findings, problem);
    else if (!query->vector)
        rank_by_writing(&view, best);
    else if (!(status = rank_with_vector(visit->reader, &view, query, NULL, findings, problem)) && !best->count)
        status = check_model(visit, query, problem);
    scored_sort(best->notes, best->count);
    if (!status && query->vector && !(best->count && best->notes[0].by_vector))
        check_model(visit, query, &findings->outcome->unused_vector);
    if (best->count == best->limit && best->count < MIN(view.count, LIMIT_MAX))
        findings->outcome->next_offset = best->count;
    findings->outcome->is_at_limit = best->count == LIMIT_MAX && view.count > LIMIT_MAX;
    for (size_t i = 0; i < best->count; i++)
        findings->numbers[i] = view_number(&view, best->notes[i].position);
    return status;
}

/* The first half of a text, without a part of a word if it has spaces. */
static size_t half_of(const char *text)
{
    size_t length = utf8_uncut_bytes(text, strlen(text) / 2);
    const char *space = memrchr(text + length / 2, ' ', length - length / 2);
    return space ? (size_t)(space - text) : length;
}

static int refuse_size(struct problem *problem)
{
    return problem_set(problem, 413, "too_large",
                       "this search needs more than the %zu MiB that one search may use of the server's %zu MiB; use "
                       "fewer words or a filter, or give the server more memory",
                       allowance_bytes_max() >> 20, budget_of(SHARE_ALL) >> 20);
}

/* A text that needs too much memory is shortened, unless that would drop a condition. */
static int find_within_allowance(const struct search *search, const struct visit *visit, struct query query,
                                 struct findings *findings, struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    for (;;) {
        int status = find(search, visit, &query, findings, problem);
        bool is_exceeded = allowance_is_exceeded();
        allowance_release();
        if (!is_exceeded)
            return status;

        size_t length = query.text && !query.requires_phrases ? half_of(query.text) : 0;
        if (length < SHORTENED_BYTES_MIN)
            return refuse_size(problem);
        if (!(query.text = arena_copy(&arena, query.text, length)))
            return problem_no_memory(problem);
        findings->best.count = 0;
        *findings->outcome =
            (struct search_outcome){ .revision = findings->outcome->revision, .used_text_bytes = length };
    }
}

static int give_hit(struct reader *reader, const struct findings *findings, size_t rank, hit_taker *take, void *context,
                    struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    const struct scored *scored = &findings->best.notes[rank];
    struct hit hit = {
        .score = scored->score, .by_text = scored->by_text, .by_vector = scored->by_vector, .rank = rank
    };
    return FIRST_FAILURE(reader_note(reader, findings->numbers[rank], false, &arena, &hit.note, problem),
                         take(&hit, context, problem));
}

int search_run(struct search *search, const struct query *query, hit_taker *take, void *context,
               struct search_outcome *outcome, struct problem *problem)
{
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        AUTO_VISIT struct visit visit = { 0 };
        if (visit_begin(search->index, query->filter.space, &visit, problem))
            return problem->status;
        *outcome = (struct search_outcome){ .revision = visit.reader->state.checkpoint.revision };
        struct findings findings;
        best_init(&findings.best, MIN(query->offset + query->limit, LIMIT_MAX));
        findings.outcome = outcome;
        int status = find_within_allowance(search, &visit, *query, &findings, problem);
        if (snapshot_is_damaged(visit.snapshot))
            continue;
        for (size_t i = query->offset; !status && i < findings.best.count; i++)
            status = give_hit(visit.reader, &findings, i, take, context, problem);
        return status;
    }
    return refuse_damage(problem);
}

/* ---- Duplicates ---- */

/* *found stays 0 if the part has none. */
static int find_duplicate(struct reader *reader, const struct part *part, const struct note *note, uint32_t fingerprint,
                          int64_t *found, struct problem *problem)
{
    const struct segment *segment = part_segment(part);
    for (uint32_t slot = 0; !*found && (slot = segment_find_fingerprint(segment, fingerprint, slot)) != NO_SLOT;
         slot++) {
        if (!subset_has(part->live, slot))
            continue;
        AUTO_ARENA struct arena arena = { 0 };
        struct note candidate;
        int64_t number = segment_number(segment, slot);
        if (reader_note(reader, number, false, &arena, &candidate, problem))
            return problem->status;
        if (note_is_duplicate(note, &candidate))
            *found = number;
    }
    return 0;
}

int search_duplicate(struct search *search, const struct note *note, struct arena *arena, struct note *first,
                     struct problem *problem)
{
    uint32_t composed = note_fingerprint(note), literal = note_literal_fingerprint(note);
    *first = (struct note){ 0 };
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        AUTO_VISIT struct visit visit = { 0 };
        if (visit_begin(search->index, note->space, &visit, problem))
            return problem->status;
        int status = 0;
        int64_t found = 0;
        for (size_t i = 0; !status && !found && i < visit.snapshot->count; i++) {
            const struct part *part = &visit.snapshot->parts[i];
            status = find_duplicate(visit.reader, part, note, composed, &found, problem);
            if (!status && !found && literal != composed)
                status = find_duplicate(visit.reader, part, note, literal, &found, problem);
        }
        if (!snapshot_is_damaged(visit.snapshot))
            return found ? reader_note(visit.reader, found, false, arena, first, problem) : status;
    }
    return refuse_damage(problem);
}
