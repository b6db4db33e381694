/* builder.h - makes a segment of some thousand notes, or a patch of as many embeddings */
#ifndef SERVER_INDEX_BUILDER_H
#define SERVER_INDEX_BUILDER_H

#include "server/index/text/inverted.h"
#include "server/index/vectors/vectors.h"

/* All zero is an empty one. For a patch, `summary.count` is set to the slots of its part, and no note is added. */
struct builder {
    struct segment_summary summary;
    struct buffer columns[SECTION_STAMPS + 1];
    struct inverted_builder inverted;
    struct vectors_builder vectors;
    size_t bytes; /* about as many as the segment will have */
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
