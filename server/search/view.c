/*
 * view.c - the notes that one search is about, see view.h
 *
 * Testing a note's facets costs a nanosecond or two, and a row of one of the store's indexes a few hundred. So the
 * store is asked only as long as it seems that very few notes pass.
 */
#include "server/search/view.h"

#include <stdlib.h>

#include "server/store/select.h"

#define SLOTS_AT_ONCE 8   /* are filled by vector instructions */
#define NOTES_PER_ROW 256 /* one row of the store's indexes is read for so many notes */

static int compare_slots(const void *left, const void *right)
{
    uint32_t a = *(const uint32_t *)left, b = *(const uint32_t *)right;
    return (a > b) - (a < b);
}

/* Whether so few notes pass this one condition that the store has named them. */
static bool take_few(struct view *view, struct reader *reader, const struct filter *condition)
{
    const struct index *index = view->index;
    AUTO_SELECTION struct selection selection = { 0 };
    if (!select_within(&reader->database, condition, index->count / NOTES_PER_ROW, &selection))
        return false;
    for (size_t i = 0; i < selection.count; i++) {
        uint32_t slot = index_find(index, selection.numbers[i]);
        if (slot != NO_SLOT)
            view->slots.items[view->slots.count++] = slot;
    }
    qsort(view->slots.items, view->slots.count, sizeof *view->slots.items, compare_slots);
    return true;
}

/* The store would have to read notes for their zones, which the facets have at hand. */
static bool take_few_around(struct view *view, struct reader *reader, const struct filter *filter)
{
    struct period outer = period_bounds(filter->period, view->index->facets.offset_minutes).outer;
    return take_few(view, reader, &(struct filter){ filter->space, .period = &outer });
}

static void take_first_slots(struct view *view, struct reader *reader, const struct filter *filter)
{
    size_t count = view->index->count;
    if (count >= NOTES_PER_ROW &&
        ((filter->period && take_few_around(view, reader, filter)) ||
         (filter->box && take_few(view, reader, &(struct filter){ filter->space, .box = filter->box }))))
        return;
    uint32_t *items = view->slots.items;
    for (uint32_t first = 0; first < count; first += SLOTS_AT_ONCE, items += SLOTS_AT_ONCE)
        for (uint32_t i = 0; i < SLOTS_AT_ONCE; i++)
            items[i] = first + i;
    view->slots.count = count;
}

static void keep_seen(struct view *view, const struct state *state)
{
    const struct index *index = view->index;
    if (!index->count || (!index->removals && entry_is_seen(&index->entries[index->count - 1], state)))
        return;
    size_t kept = 0;
    for (size_t at = 0; at < view->slots.count; at++) {
        view->slots.items[kept] = view->slots.items[at];
        kept += entry_is_seen(view_entry(view, at), state);
    }
    view->slots.count = kept;
}

static int keep_in_box(struct view *view, struct reader *reader, const struct box *box, struct problem *problem)
{
    const struct facets *facets = &view->index->facets;
    facets_keep_near(facets, box, &view->slots);
    size_t kept = 0;
    for (size_t at = 0; at < view->slots.count; at++) {
        if (!facets_is_within(facets, box, view->slots.items[at])) {
            AUTO_ARENA struct arena arena = { 0 };
            struct note note;
            int status = reader_note(reader, view_entry(view, at)->number, false, &arena, &note, problem);
            if (status)
                return status;
            if (!note.place || !place_meets(note.place, box))
                continue;
        }
        view->slots.items[kept++] = view->slots.items[at];
    }
    view->slots.count = kept;
    return 0;
}

int view_init(struct view *view, const struct index *index, struct reader *reader, const struct filter *filter,
              struct problem *problem)
{
    *view = (struct view){ .index = index,
                           .slots.items = reallocarray(NULL, index->count + SLOTS_AT_ONCE, sizeof(uint32_t)) };
    if (!view->slots.items)
        return problem_no_memory(problem);
    take_first_slots(view, reader, filter);
    if (reader->database.failure)
        return database_problem(&reader->database, problem);

    for (size_t i = 0; i < filter->tag_count; i++)
        if (!facets_keep_tag(&index->facets, &filter->tags[i], &view->slots))
            return problem_no_memory(problem);
    if (filter->period)
        facets_keep_period(&index->facets, filter->period, &view->slots);
    if (filter->created || filter->updated)
        facets_keep_written(&index->facets, filter, &view->slots);
    keep_seen(view, &reader->state);
    return filter->box ? keep_in_box(view, reader, filter->box, problem) : 0;
}

void view_clear(struct view *view)
{
    free(view->slots.items);
}

double view_mean_terms(const struct view *view)
{
    bool has_all = view->slots.count == view->index->count;
    uint64_t terms = has_all ? view->index->terms : 0;
    for (size_t position = 0; !has_all && position < view->slots.count; position++)
        terms += view_entry(view, position)->terms;
    return terms ? (double)terms / (double)view->slots.count : 1;
}
