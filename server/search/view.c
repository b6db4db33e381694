/* view.c - the notes that one search is about, see view.h */
#include "server/search/view.h"

#include <stdlib.h>
#include <string.h>

/* Both return the number of terms in the notes that they have added. */
static uint64_t add_all_seen(struct view *view, const struct state *state)
{
    const struct index *index = view->index;
    uint64_t terms = 0;
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < index->count; slot++) {
        if (!entry_is_seen(&index->entries[slot], state)) {
            view->positions[slot] = NOT_IN_VIEW;
            continue;
        }
        view->positions[slot] = count;
        view->slots[count++] = slot;
        terms += index->entries[slot].terms;
    }
    view->count = count;
    return terms;
}

static uint64_t add_selected(struct view *view, const struct selection *selection)
{
    const struct index *index = view->index;
    uint64_t terms = 0;
    memset(view->positions, 0xFF, index->count * sizeof *view->positions); /* NOT_IN_VIEW */
    for (size_t i = 0, slot = 0; i < selection->count; i++) {
        slot = index_seek(index, slot, selection->numbers[i]);
        if (slot == index->count || index->entries[slot].number != selection->numbers[i])
            continue;
        view->positions[slot] = (uint32_t)view->count;
        view->slots[view->count++] = (uint32_t)slot;
        terms += index->entries[slot++].terms;
    }
    return terms;
}

bool view_init(struct view *view, const struct index *index, const struct state *state,
               const struct selection *selection)
{
    size_t most = selection->is_whole_space ? index->count : selection->count;
    *view = (struct view){
        .index = index,
        .slots = reallocarray(NULL, most + 1, sizeof *view->slots),
        .positions = reallocarray(NULL, index->count + 1, sizeof *view->positions),
    };
    if (!view->slots || !view->positions)
        return false;
    uint64_t terms = selection->is_whole_space ? add_all_seen(view, state) : add_selected(view, selection);
    view->mean_terms = terms ? (double)terms / (double)view->count : 1;
    return true;
}

void view_clear(struct view *view)
{
    free(view->slots);
    free(view->positions);
}
