/* columns.h - what a segment knows of each note, by slot. What is damaged reads as zeros. */
#ifndef SERVER_INDEX_COLUMNS_H
#define SERVER_INDEX_COLUMNS_H

#include "server/index/segment/sink.h"
#include "server/words/dates.h"

#define NO_TIME INT32_MIN
#define KEYWORD_BITS 128

struct entry {
    uint64_t stop_words;     /* the `stop_bit` of all its terms */
    uint32_t terms : 30;     /* the length of its text */
    bool is_question : 1;    /* its last sentence is one */
    bool has_clock_time : 1; /* not only a day, or no time at all */
    int32_t minute;          /* since 1970, in which its time begins; or NO_TIME */
};

/* What ranking needs less often than an entry. */
struct traits {
    uint64_t keywords[KEYWORD_BITS / 64]; /* a Bloom filter of its first ones */
    struct day_range days;                /* of its time as it is written, or else of its first writing */
};

static inline const struct entry *segment_entry(const struct segment *segment, uint32_t slot)
{
    static const struct entry none;
    return SECTION_ITEMS(&segment->sections[SECTION_ENTRIES], struct entry, slot, 1) ?: &none;
}

static inline const struct traits *segment_traits(const struct segment *segment, uint32_t slot)
{
    static const struct traits none;
    return SECTION_ITEMS(&segment->sections[SECTION_TRAITS], struct traits, slot, 1) ?: &none;
}

/* The note's number in the store. */
static inline int64_t segment_number(const struct segment *segment, uint32_t slot)
{
    const int64_t *number = SECTION_ITEMS(&segment->sections[SECTION_NUMBERS], int64_t, slot, 1);
    return number ? *number : 0;
}

/* The slot of the note with this number, or NO_SLOT. */
uint32_t segment_find(const struct segment *segment, int64_t number);

/* An item of SECTION_BY_FINGERPRINT, in which they ascend. */
static inline uint64_t fingerprint_item(uint32_t fingerprint, uint32_t slot)
{
    return (uint64_t)fingerprint << 32 | slot;
}

/* The first slot from this one on whose note has this note_fingerprint, or NO_SLOT. */
uint32_t segment_find_fingerprint(const struct segment *segment, uint32_t fingerprint, uint32_t slot);

/* The length of these slots' texts together. */
uint64_t segment_terms(const struct segment *segment, const uint64_t *slots);

/* Writes all columns for `summary->count` notes, and fills in the rest of the summary. Of the sources, which follow one
 * another, it reads only the sections with an item for each slot, and the fingerprints in any order. */
void columns_merge(const struct source *sources, size_t count, struct segment_summary *summary, struct sink *sink);

/* ---- Which embedding a segment has of each note, so that a later one is noticed ---- */

/* SECTION_STAMPS has one for each note with an embedding, by ascending slot. */
struct stamp {
    uint64_t slot;
    int64_t revision; /* of the embedding */
};

/* The revision of this note's embedding; 0 if it has none. */
int64_t stamps_find(const struct segment *segment, uint32_t slot);

/* The sources' new slots may interleave. */
void stamps_merge(const struct source *sources, size_t count, struct sink *sink);

#endif
