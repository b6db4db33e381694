/* index.c - the terms and vectors of one space's notes, see index.h */
#include "server/search/index.h"

#include "common/cleanup.h"
#include "server/search/array.h"

#define MINUTE_US ((int64_t)60 * 1000 * 1000)
#define REMOVALS_MIN 64 /* fewer are not worth a compaction */

void index_clear(struct index *index)
{
    free(index->entries);
    postings_clear(&index->postings);
    vectors_clear(&index->vectors);
    *index = (struct index){ 0 };
}

static int32_t minute_of(const struct note *note)
{
    int64_t minute = note->period.begins_us / MINUTE_US;
    return note->time && minute > INT32_MIN && minute <= INT32_MAX ? (int32_t)minute : NO_TIME;
}

static bool add_to_last_note(struct key term, void *context)
{
    struct index *index = context;
    uint32_t slot = (uint32_t)index->count - 1;
    index->entries[slot].terms++;
    return postings_add(&index->postings, term, slot);
}

bool index_add(struct index *index, const struct splitter *splitter, int64_t number, const struct note *note)
{
    if (index->count >= NO_SLOT || !ARRAY_RESERVE(index->entries, index->capacity, index->count + 1))
        return false;
    uint32_t slot = (uint32_t)index->count++;
    index->entries[slot] = (struct entry){ .number = number, .removed = NOT_REMOVED, .minute = minute_of(note) };
    return splitter_split(splitter, note->text, SPLIT_NOTE, add_to_last_note, index) &&
           (!note->vector || vectors_add(&index->vectors, note->model, note->vector, note->dimensions, slot));
}

/* With steps that double, since what is sought is mostly near. */
size_t index_seek(const struct index *index, size_t begin, int64_t number)
{
    size_t end = begin;
    for (size_t step = 1; end < index->count && index->entries[end].number < number; step *= 2) {
        begin = end + 1;
        end = step < index->count - end ? end + step : index->count;
    }
    while (begin < end) {
        size_t middle = begin + (end - begin) / 2;
        if (index->entries[middle].number < number)
            begin = middle + 1;
        else
            end = middle;
    }
    return begin;
}

void index_remove(struct index *index, int64_t number, int64_t generation)
{
    size_t slot = index_seek(index, 0, number);
    if (slot == index->count || index->entries[slot].number != number)
        return;
    index->entries[slot].removed = generation;
    index->removals++;
}

bool index_is_wasteful(const struct index *index)
{
    return index->removals >= REMOVALS_MIN && index->removals >= index->count / 4;
}

bool index_compact(struct index *index)
{
    AUTO_FREE uint32_t *new_slots = reallocarray(NULL, index->count + 1, sizeof *new_slots);
    if (!new_slots)
        return false;
    uint32_t kept = 0;
    for (size_t slot = 0; slot < index->count; slot++) {
        bool is_kept = index->entries[slot].removed == NOT_REMOVED;
        new_slots[slot] = is_kept ? kept : NO_SLOT;
        if (is_kept)
            index->entries[kept++] = index->entries[slot];
    }
    index->count = kept;
    index->removals = 0;
    return postings_renumber(&index->postings, new_slots) && vectors_renumber(&index->vectors, new_slots);
}
