/* backlog.c - the effects that have come while an index is built, see backlog.h */
#include "server/search/backlog.h"

#include "server/search/array.h"

void backlog_clear(struct backlog *backlog)
{
    free(backlog->items);
    arena_clear(&backlog->arena);
    *backlog = (struct backlog){ 0 };
}

/* Replaces a text, which may be NULL, by a copy. */
static bool keep_text(struct arena *arena, const char **text)
{
    return !*text || (*text = arena_copy(arena, *text, strlen(*text)));
}

static bool keep_tags(struct arena *arena, struct note *note)
{
    if (!note->tag_count)
        return true;
    struct tag *tags = (void *)arena_copy(arena, note->tags, note->tag_count * sizeof *tags);
    note->tags = tags;
    for (size_t i = 0; tags && i < note->tag_count; i++)
        if (!keep_text(arena, &tags[i].name) || !keep_text(arena, &tags[i].value))
            return false;
    return tags;
}

static const struct note *copy_note(struct arena *arena, const struct note *note)
{
    struct note *copy = (void *)arena_copy(arena, note, sizeof *note);
    if (!copy ||
        (note->vector && !(copy->vector = (void *)arena_copy(arena, note->vector, note->dimensions * sizeof(float)))))
        return NULL;
    bool is_whole = keep_text(arena, &copy->space) && keep_text(arena, &copy->id) && keep_text(arena, &copy->text) &&
                    keep_text(arena, &copy->place) && keep_text(arena, &copy->time) && keep_text(arena, &copy->model) &&
                    keep_tags(arena, copy);
    return is_whole ? copy : NULL;
}

bool backlog_add(struct backlog *backlog, const struct effect *effect, int64_t generation)
{
    struct deferred item = { *effect, generation };
    if ((effect->note && !(item.effect.note = copy_note(&backlog->arena, effect->note))) ||
        !ARRAY_RESERVE(backlog->items, backlog->capacity, backlog->count + 1))
        return false;
    backlog->items[backlog->count++] = item;
    return true;
}
