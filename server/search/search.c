/* search.c - chooses how a query is answered, and reads the notes that are found, see search.h */
#include "server/search/search.h"

#include "common/base/cleanup.h"
#include "server/notes/duplicate.h"
#include "server/search/by_both.h"
#include "server/search/by_text.h"
#include "server/search/context.h"
#include "server/search/spaces.h"

#define MODELS_NAMED_MAX 4

struct search {
    struct splitter *splitter;
    struct spaces *spaces;
};

int search_open(struct store *store, struct search **result, struct problem *problem)
{
    struct search *search = calloc(1, sizeof *search);
    if (!search)
        return problem_no_memory(problem);
    int status = splitter_open(&search->splitter, problem);
    if (status || (status = spaces_open(store, search->splitter, &search->spaces, problem))) {
        search_close(search);
        return status;
    }
    *result = search;
    return 0;
}

void search_close(struct search *search)
{
    if (!search)
        return;
    spaces_close(search->spaces);
    splitter_close(search->splitter);
    free(search);
}

static bool set_is_seen(const struct visit *visit, const struct vector_set *set)
{
    for (size_t row = set->count; row--;)
        if (!set->rows[row].is_dropped &&
            entry_is_seen(&visit->index->entries[set->rows[row].slot], &visit->reader->state))
            return true;
    return false;
}

/* An empty answer would hide a misspelt model. A space without vectors has nothing to be mistaken for, though. */
static int refuse_model(const struct visit *visit, const struct query *query, struct problem *problem)
{
    AUTO_BUFFER struct buffer known = { 0 };
    const struct vectors *vectors = &visit->index->vectors;
    size_t count = 0;
    for (size_t i = 0; i < vectors->count; i++) {
        const struct vector_set *set = &vectors->sets[i];
        if (set_is_seen(visit, set) && ++count <= MODELS_NAMED_MAX)
            buffer_printf(&known, "%s\"%s\" with %zu", count > 1 ? ", " : "", set->model, set->dimensions);
    }
    if (count > MODELS_NAMED_MAX)
        buffer_printf(&known, ", and %zu more", count - MODELS_NAMED_MAX);
    if (known.failed)
        return problem_no_memory(problem);
    if (!count)
        return 0;
    return problem_invalid(problem, "vector",
                           "no note in this space has a vector of the model \"%s\" with %zu numbers; send a query "
                           "text, or a vector of a model that they have: %s",
                           query->model, query->dimensions, known.data);
}

static void rank_by_writing(const struct view *view, struct best *best)
{
    for (size_t position = view->slots.count; position && best->count < best->limit; position--)
        best_offer(best, (struct scored){ .position = (uint32_t)position - 1 });
}

/* From the last to the first, so that a note with an equal score is turned away at once. */
static void rank_by_scores(const struct view *view, const float *scores, struct best *best)
{
    float threshold = 0;
    for (size_t position = view->slots.count; position--;) {
        if (scores[position] <= threshold)
            continue;
        best_offer(best, (struct scored){ .score = scores[position], .position = (uint32_t)position });
        threshold = (float)fmax(0, best_threshold(best));
    }
}

static int rank(const struct search *search, const struct visit *visit, const struct view *view,
                const struct query *query, struct best *best, struct problem *problem)
{
    bool has_text = query->text && *query->text;
    if (!has_text && !query->vector) {
        rank_by_writing(view, best);
        return 0;
    }
    AUTO_FREE float *text_scores = NULL;
    int status = has_text ? score_by_text(view, search->splitter, query->text, &text_scores, problem) : 0;
    if (status)
        return status;

    struct comparison comparison = { .reader = visit->reader, .view = view, .vector = query->vector };
    if (query->vector)
        comparison.set = vectors_find(&visit->index->vectors, query->model, query->dimensions);
    if (comparison.set && set_is_seen(visit, comparison.set))
        status = text_scores ? rank_by_both(&comparison, text_scores, best, problem)
                             : rank_by_vector(&comparison, best, problem);
    else if (text_scores)
        rank_by_scores(view, text_scores, best);
    else if (!has_text)
        status = refuse_model(visit, query, problem);

    for (size_t i = 0; text_scores && i < best->count; i++)
        best->notes[i].by_text = text_scores[best->notes[i].position] > 0;
    return status;
}

static int give_hit(struct reader *reader, const struct view *view, const struct scored *scored, hit_taker *take,
                    void *context, struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct hit hit = { .score = scored->score, .by_text = scored->by_text, .by_vector = scored->by_vector };
    int status = reader_note(reader, view_entry(view, scored->position)->number, false, &arena, &hit.note, problem);
    return status ? status : take(&hit, context, problem);
}

int search_run(struct search *search, const struct query *query, hit_taker *take, void *context,
               struct search_outcome *outcome, struct problem *problem)
{
    AUTO_VISIT struct visit visit = { 0 };
    int status = visit_begin(search->spaces, query->filter.space, &visit, problem);
    if (status)
        return status;
    *outcome = (struct search_outcome){ .revision = visit.reader->state.checkpoint.revision };

    AUTO_VIEW struct view view = { 0 };
    if ((status = view_init(&view, visit.index, visit.reader, &query->filter, problem)))
        return status;
    if (query->text) {
        view.mean_terms = view_mean_terms(&view);
        context_measure(&view);
    }
    struct best best = { .limit = query->limit };
    status = rank(search, &visit, &view, query, &best, problem);
    scored_sort(best.notes, best.count);
    for (size_t i = 0; !status && i < best.count; i++)
        status = give_hit(visit.reader, &view, &best.notes[i], take, context, problem);
    return status;
}

int search_duplicate(struct search *search, const struct note *note, struct arena *arena, struct note *first,
                     struct problem *problem)
{
    AUTO_VISIT struct visit visit = { 0 };
    if (visit_begin(search->spaces, note->space, &visit, problem))
        return problem->status;
    const struct index *index = visit.index;
    uint32_t fingerprint = note_fingerprint(note);
    for (size_t slot = 0; slot < index->count; slot++) {
        if (index->fingerprints[slot] != fingerprint || !entry_is_seen(&index->entries[slot], &visit.reader->state))
            continue;
        AUTO_ARENA struct arena scratch = { 0 };
        struct note candidate;
        int64_t number = index->entries[slot].number;
        if (reader_note(visit.reader, number, false, &scratch, &candidate, problem))
            return problem->status;
        if (note_is_duplicate(note, &candidate))
            return reader_note(visit.reader, number, false, arena, first, problem);
    }
    *first = (struct note){ 0 };
    return 0;
}
