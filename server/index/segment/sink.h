/*
 * sink.h - takes the bytes of a new segment, one section after the other, for the heap or for a file
 *
 * After a failure further calls do nothing, so it is checked once, at the end. Numbers are in the processor's order.
 */
#ifndef SERVER_INDEX_SINK_H
#define SERVER_INDEX_SINK_H

#include "server/index/segment/segment.h"

struct sink;

/* ---- For the writer of a section ---- */

void sink_write(struct sink *sink, const void *bytes, size_t length);
/* How many bytes the present section has so far. */
size_t sink_offset(const struct sink *sink);
/* Adds zeros up to an offset that is a multiple of this power of two, at most 64. */
void sink_align(struct sink *sink, size_t alignment);
/* Records a failure, such as ENOMEM, unless there is one already. */
void sink_fail(struct sink *sink, int error);
/* False once it has failed or was cancelled. Long work asks every few milliseconds, and gives up then. */
bool sink_is_sound(struct sink *sink);

/* ---- For the writer of a segment ---- */

#define ON_HEAP (-1)

/* For a new file below the store's directory, or ON_HEAP. `is_cancelled` may be NULL. NULL if memory runs out. */
struct sink *sink_new(int directory, const atomic_bool *is_cancelled);
/* Ends the section before. Each kind comes at most once, in any order. */
void sink_begin(struct sink *sink, enum section_kind kind);
/* Frees the sink. The segment has one reference; NULL with errno after a failure. */
struct segment *sink_finish(struct sink *sink, const struct segment_summary *summary);

#endif
