/* index.c - the terms, vectors and facets of one space's notes, see index.h */
#include "server/search/index.h"

#include <ctype.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "server/notes/duplicate.h"
#include "server/search/array.h"

#define MINUTE_US ((int64_t)60 * 1000 * 1000)
#define DAY_US (24 * 60 * MINUTE_US)
#define FILTERED_TERMS_MAX 96 /* more would fill the Bloom filter */
#define TAG_BYTES_MAX 35      /* longer values are no names, but UUIDs, addresses and the like */
#define REMOVALS_MIN 64       /* fewer are not worth a compaction */

void index_clear(struct index *index)
{
    free(index->entries);
    free(index->traits);
    free(index->by_number);
    free(index->fingerprints);
    postings_clear(&index->postings);
    postings_clear(&index->tag_words);
    vectors_clear(&index->vectors);
    facets_clear(&index->facets);
    *index = (struct index){ 0 };
}

static int32_t minute_of(const struct note *note)
{
    int64_t minute = note->period.begins_us / MINUTE_US;
    return note->time && minute > INT32_MIN && minute <= INT32_MAX ? (int32_t)minute : NO_TIME;
}

static int32_t day_of(int64_t time_us)
{
    time_t seconds = time_us / 1000000 - (time_us % 1000000 < 0);
    struct tm parts;
    return gmtime_r(&seconds, &parts) ? day_number(parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday) : 0;
}

/* A period with an open end is known by the other one. */
static struct day_range days_of(const struct note *note)
{
    struct period period = { .begins_us = note->created_us ?: INT64_MIN, .ends_us = INT64_MAX };
    if (note->time)
        period = period_as_written(&note->period);
    if (period.begins_us == INT64_MIN && period.ends_us == INT64_MAX)
        return (struct day_range){ INT32_MAX, 0 };
    return (struct day_range){ day_of(period.begins_us == INT64_MIN ? period.ends_us : period.begins_us),
                               day_of(period.ends_us == INT64_MAX ? period.begins_us : period.ends_us) };
}

static bool ends_in_question(const char *text)
{
    for (const char *at = text + strlen(text); at > text && at[-1] != '.' && at[-1] != '!';) {
        if (*--at == '?')
            return !isalnum((unsigned char)at[1]); /* as in a URL */
        if ((signed char)*at < 0 && (!strcmp(at, "？") || !strcmp(at, "\u061F")))
            return true;
    }
    return false;
}

static bool add_term(const struct term *term, void *context)
{
    struct index *index = context;
    uint32_t slot = (uint32_t)index->count - 1;
    struct traits *traits = &index->traits[slot];
    index->terms++;
    index->entries[slot].stop_words |= term->stop_bit;
    if (index->entries[slot].terms++ < FILTERED_TERMS_MAX && !term->stop_bit && term->role != ROLE_FOREIGN_STOP_WORD) {
        uint32_t bit = key_fingerprint(term->stems[0]) / (UINT32_MAX / KEYWORD_BITS + 1);
        traits->keywords[bit / 64] |= (uint64_t)1 << bit % 64;
    }
    for (size_t i = 0; i < term->stem_count; i++)
        if (!postings_add_spelled(&index->postings, term->stems[i], slot, term->spelling))
            return false;
    return true;
}

/* A small number in a question is a day or an amount, rather than a tag. */
static bool add_tag_word(const struct term *term, void *context)
{
    struct index *index = context;
    struct key stem = term->stems[0];
    return (stem.length <= 2 && isdigit((unsigned char)*stem.bytes)) ||
           postings_add_spelled(&index->tag_words, stem, (uint32_t)index->count - 1, term->spelling);
}

/* For the last slot. */
static bool add_words(struct index *index, struct splitter *splitter, const struct note *note)
{
    if (!ARRAY_RESERVE(index->traits, index->traits_capacity, index->count))
        return false;
    index->traits[index->count - 1] = (struct traits){ .days = days_of(note) };
    struct entry *entry = &index->entries[index->count - 1];
    entry->is_question = ends_in_question(note->text);
    entry->has_clock_time = entry->minute != NO_TIME && note->period.ends_us < note->period.begins_us + DAY_US - 1;
    for (const struct tag *tag = note->tags; tag && tag < note->tags + note->tag_count; tag++)
        if (strlen(tag->value) <= TAG_BYTES_MAX &&
            !splitter_split(splitter, tag->value, SPLIT_NAME, add_tag_word, index))
            return false;
    return splitter_split(splitter, note->text, SPLIT_NOTE, add_term, index);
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
    return facets_add(&index->facets, note) && add_words(index, splitter, note) &&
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
        if (!is_kept) {
            index->terms -= index->entries[slot].terms;
            continue;
        }
        index->fingerprints[kept] = index->fingerprints[slot];
        index->traits[kept] = index->traits[slot];
        index->entries[kept++] = index->entries[slot];
    }
    for (size_t from = 0, to = 0; from < index->count; from++)
        if (new_slots[index->by_number[from]] != NO_SLOT)
            index->by_number[to++] = new_slots[index->by_number[from]];
    index->count = kept;
    index->removals = index->dropped_vectors = 0;
    return postings_renumber(&index->postings, new_slots) && postings_renumber(&index->tag_words, new_slots) &&
           vectors_renumber(&index->vectors, new_slots) && facets_renumber(&index->facets, new_slots);
}
