/* inverted.h - the inverted indexes of a segment: its notes by word, by word of a tag, by tag and by days */
#ifndef SERVER_INDEX_INVERTED_H
#define SERVER_INDEX_INVERTED_H

#include "server/index/segment/columns.h"
#include "server/index/text/postings.h"
#include "server/notes/filter.h"
#include "server/words/terms.h"

/* All zero is an empty one. */
struct inverted_builder {
    struct postings_builder words, tag_words, tags, days;
    uint32_t count; /* of notes */
    uint64_t terms; /* of their texts */
};

void inverted_clear(struct inverted_builder *builder);

/* Gives the note the next slot, and fills in all of its entry and traits. False if memory runs out: the builder can
 * only be cleared then. */
bool inverted_add(struct inverted_builder *builder, struct splitter *splitter, const struct note *note,
                  struct entry *entry, struct traits *traits);
/* About how much of the heap it takes, up to the end of inverted_write. */
size_t inverted_bytes(const struct inverted_builder *builder);

/* Each begins and writes SECTION_WORDS, SECTION_TAG_WORDS, SECTION_TAGS and SECTION_DAYS. No source is outdated. */
void inverted_write(const struct inverted_builder *builder, struct sink *sink);
void inverted_merge(const struct source *sources, size_t count, const struct segment_summary *merged,
                    struct sink *sink);

/* The days that the key of SECTION_DAYS with this number stands for. */
struct day_range inverted_days(const struct segment *segment, size_t number);

#endif
