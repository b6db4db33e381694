/*
 * refresh.h - makes a draft agree with the store
 *
 * It is told only which notes to look at, and asks the store what has become of them. So it does no harm to name a note
 * twice, or to see a later state than the one for which it was named.
 */
#ifndef SERVER_INDEX_REFRESH_H
#define SERVER_INDEX_REFRESH_H

#include "server/index/segment_factory.h"
#include "server/index/snapshot.h"
#include "server/index/text/inverted.h"
#include "server/index/vectors/vectors.h"
#include "server/store/inside.h"

/* Of notes. All zero is an empty list. */
struct numbers {
    int64_t *items;
    size_t count, capacity;
};

/* False if memory runs out. */
bool numbers_add(struct numbers *numbers, int64_t number);
void numbers_clear(struct numbers *numbers);
#define AUTO_NUMBERS __attribute__((cleanup(numbers_clear)))

/* After a failure of either function, the draft can only be released. */
struct refresh {
    const struct segment_factory *factory;
    int64_t space;
    struct snapshot *draft;
    /* The caller borrows and returns it. Unless it is pinned, it is exchanged for a newer one every few milliseconds:
     * the writer waits for old readers when its log is full. */
    struct reader *reader;
    bool is_pinned;
    size_t reads;
    int64_t changed_ms; /* since 1970: when the notes have changed, for a part's `stale_since_ms` */
    struct problem *problem;
};

/* Adds the notes in which the draft differs from the store. It reads the store's indexes, but no note. */
int refresh_compare(struct refresh *refresh, struct numbers *differing);

/* Adds, removes or patches these notes, and clears the list. */
int refresh_notes(struct refresh *refresh, struct numbers *numbers);

/* ---- builder.c: makes a segment of some thousand notes, or a patch of as many embeddings ---- */

/* All zero is an empty one. For a patch, `summary.count` is set to the slots of its part, and no note is added. */
struct builder {
    struct segment_summary summary;
    struct buffer columns[SECTION_STAMPS + 1];
    struct inverted_builder inverted;
    struct vectors_builder vectors;
    size_t bytes;         /* about as many as the segment will have */
    size_t allowed_bytes; /* for which its user has taken an allowance */
};

void builder_clear(struct builder *builder);
#define AUTO_BUILDER __attribute__((cleanup(builder_clear)))

/* Gives the note the next slot. These two are false if memory runs out: the builder can only be cleared then. */
bool builder_add(struct builder *builder, struct splitter *splitter, int64_t number, const struct note *note);
/* For a note without a vector of its own. Slots ascend. */
bool builder_embed(struct builder *builder, uint32_t slot, const struct note *embedding);

/* A segment_writer for a builder: it returns what sink_finish needs. */
struct segment_summary builder_write(void *builder, struct sink *sink);

#endif
