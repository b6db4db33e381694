/*
 * postings.h - a section that lists, for each key, where it occurs
 *
 * A posting is one occurrence: a slot, and below it a payload. All have one size, so that a list can be searched, and
 * read without a branch that depends on its contents.
 */
#ifndef SERVER_INDEX_POSTINGS_H
#define SERVER_INDEX_POSTINGS_H

#include <stddef.h>
#include <stdint.h>

#include "server/index/text/grades.h"
#include "server/words/key.h"

/* ---- dictionary.c: gives strings of bytes the numbers 0, 1, 2, … in the order in which they come ---- */

#define NO_KEY UINT32_MAX

/* All zero is an empty one. */
struct dictionary {
    char *bytes;  /* of all keys, one behind the other */
    size_t *ends; /* of each key in `bytes` */
    size_t count, bytes_capacity, ends_capacity;
    struct bucket *buckets;
    size_t bucket_count; /* a power of two */
};

void dictionary_clear(struct dictionary *dictionary);

/* The key's number, or NO_KEY. */
uint32_t dictionary_find(const struct dictionary *dictionary, struct key key);
/* The number of the key, which is not empty, and is added if it is new. NO_KEY if memory runs out. */
uint32_t dictionary_add(struct dictionary *dictionary, struct key key);
/* It is valid until the next key is added. */
struct key dictionary_key(const struct dictionary *dictionary, uint32_t number);

/* ---- postings.c ---- */

#define PAYLOAD_BITS 14
#define PAYLOAD_MASK ((1u << PAYLOAD_BITS) - 1)
static_assert(SEGMENT_NOTES_MAX - 1 <= UINT32_MAX >> PAYLOAD_BITS, "a posting can hold any slot");

static inline uint32_t posting_of(uint32_t slot, uint32_t payload)
{
    return slot << PAYLOAD_BITS | payload;
}

static inline uint32_t posting_slot(uint32_t posting)
{
    return posting >> PAYLOAD_BITS;
}

/* ---- Reading ---- */

/* By ascending slot. Who uses a slot as an index checks it first. */
struct posting_list {
    const uint32_t *items;
    size_t count;
    struct grades grades; /* only of a frequent key in a large segment */
};

static inline bool posting_list_is_graded(const struct posting_list *list, uint32_t slot_count)
{
    return list->grades.planes && list->grades.summary.slots == slot_count;
}

/* The index at which the search for a slot begins. */
static inline size_t posting_list_start(const struct posting_list *list, uint32_t slot)
{
    return slot < list->grades.summary.slots ? list->grades.starts[slot / STRETCH_SLOTS] : 0;
}

/* Adds its slots to a bitmap of its segment's size. */
void posting_list_mark(const struct posting_list *list, uint32_t slot_count, uint64_t *slots);
/* The index of the slot's first posting, if it has one. */
size_t posting_list_seek(const struct posting_list *list, uint32_t slot);

/* It is empty if the section lacks the key. */
struct posting_list postings_find(const struct section *section, struct key key);

/* As posting_list_mark, for all keys but one that begin with the prefix. Returns whether there are any. */
#define PREFIX_BYTES_MIN 4
bool postings_mark_prefix(const struct section *section, struct key prefix, struct key except, uint32_t slot_count,
                          uint64_t *slots);

/* Keys with the same first PREFIX_BYTES_MIN bytes are in one group. */
#define KEY_GROUPS 65536
static inline uint32_t key_group(struct key key)
{
    key.length = key.length < PREFIX_BYTES_MIN ? key.length : PREFIX_BYTES_MIN;
    return key_fingerprint(key) >> 16;
}

/* Adds the groups of its keys to a bitmap. False in format 1, which has no groups. */
bool postings_mark_groups(const struct section *section, uint64_t groups[KEY_GROUPS / 64]);
/* The most of the word's first bytes with which a key of its group begins. */
size_t postings_common_bytes(const struct section *section, struct key word);

/* The keys have the numbers from 0 up to this, in no useful order. */
size_t postings_key_count(const struct section *section);
struct key postings_key(const struct section *section, size_t number);
struct posting_list postings_list(const struct section *section, size_t number);

/* ---- Writing ---- */

struct occurrence {
    uint32_t key, posting;
};

/* All zero is an empty one. */
struct postings_builder {
    struct dictionary keys;
    struct occurrence *occurrences; /* as they were added */
    size_t count, capacity;
};

void postings_clear(struct postings_builder *builder);
/* Slots come in ascending order, and no key is empty. False if memory runs out. */
bool postings_add(struct postings_builder *builder, struct key key, uint32_t posting);
/* About how much of the heap it takes, up to the end of postings_write. */
size_t postings_bytes(const struct postings_builder *builder);

/* Each begins and writes a section, with a grader for the new segment. A merge needs 8 bytes of the heap for each key,
 * and drops those that no note has any more. The new slots of a source are behind those of the one before. */
void postings_write(const struct postings_builder *builder, enum section_kind kind, struct grader *grader,
                    struct sink *sink);
void postings_merge(const struct source *sources, size_t count, enum section_kind kind, struct grader *grader,
                    struct sink *sink);

#endif
