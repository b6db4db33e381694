/* index.c - the terms, vectors and facets of one space's notes, see index.h */
#include "server/search/index.h"

#include "common/base/cleanup.h"
#include "server/notes/duplicate.h"
#include "server/search/array.h"

#define MINUTE_US ((int64_t)60 * 1000 * 1000)
#define REMOVALS_MIN 64 /* fewer are not worth a compaction */

void index_clear(struct index *index)
{
    free(index->entries);
    free(index->by_number);
    free(index->fingerprints);
    postings_clear(&index->postings);
    vectors_clear(&index->vectors);
    facets_clear(&index->facets);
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

bool index_is_before(const struct index *index, const struct note *note)
{
    return index->last_revision != note->revision ? index->last_revision < note->revision
                                                  : index->last_position <= note->position;
}

bool index_add(struct index *index, struct splitter *splitter, int64_t number, const struct note *note)
{
    if (index->count >= NO_SLOT || !ARRAY_RESERVE(index->entries, index->entries_capacity, index->count + 1) ||
        !ARRAY_RESERVE(index->fingerprints, index->fingerprints_capacity, index->count + 1) ||
        !ARRAY_RESERVE(index->by_number, index->by_number_capacity, index->count + 1))
        return false;
    uint32_t slot = (uint32_t)index->count++;
    index->entries[slot] = (struct entry){ .number = number, .removed = NOT_REMOVED, .minute = minute_of(note) };
    index->by_number[slot] = slot;
    index->fingerprints[slot] = note_fingerprint(note);
    index->last_revision = note->revision;
    index->last_position = note->position;
    return facets_add(&index->facets, note) &&
           splitter_split(splitter, note->text, SPLIT_NOTE, add_to_last_note, index) &&
           (!note->vector || vectors_add(&index->vectors, note->model, note->vector, note->dimensions, slot));
}

static int compare_numbers(const void *left, const void *right, void *context)
{
    const struct entry *entries = context;
    int64_t a = entries[*(const uint32_t *)left].number, b = entries[*(const uint32_t *)right].number;
    return (a > b) - (a < b);
}

void index_sort_numbers(struct index *index)
{
    if (index->count)
        qsort_r(index->by_number, index->count, sizeof *index->by_number, compare_numbers, index->entries);
}

uint32_t index_find(const struct index *index, int64_t number)
{
    for (size_t begin = 0, end = index->count; begin < end;) {
        size_t middle = begin + (end - begin) / 2;
        uint32_t slot = index->by_number[middle];
        if (index->entries[slot].number == number)
            return slot;
        if (index->entries[slot].number < number)
            begin = middle + 1;
        else
            end = middle;
    }
    return NO_SLOT;
}

void index_remove(struct index *index, int64_t number, int64_t generation)
{
    uint32_t slot = index_find(index, number);
    if (slot == NO_SLOT)
        return;
    index->entries[slot].removed = generation;
    index->removals++;
}

bool index_add_vector(struct index *index, int64_t number, const struct note *embedding)
{
    uint32_t slot = index_find(index, number);
    return slot == NO_SLOT ||
           vectors_add(&index->vectors, embedding->model, embedding->vector, embedding->dimensions, slot);
}

void index_drop_vector(struct index *index, int64_t number)
{
    uint32_t slot = index_find(index, number);
    if (slot == NO_SLOT)
        return;
    vectors_drop(&index->vectors, slot);
    index->dropped_vectors++;
}

bool index_is_wasteful(const struct index *index)
{
    size_t waste = index->removals + index->dropped_vectors;
    return waste >= REMOVALS_MIN && waste >= index->count / 4;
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
        if (!is_kept)
            continue;
        index->fingerprints[kept] = index->fingerprints[slot];
        index->entries[kept++] = index->entries[slot];
    }
    for (size_t from = 0, to = 0; from < index->count; from++)
        if (new_slots[index->by_number[from]] != NO_SLOT)
            index->by_number[to++] = new_slots[index->by_number[from]];
    index->count = kept;
    index->removals = index->dropped_vectors = 0;
    return postings_renumber(&index->postings, new_slots) && vectors_renumber(&index->vectors, new_slots) &&
           facets_renumber(&index->facets, new_slots);
}
