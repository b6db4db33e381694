/* tags.h - the notes of a segment for which a test of a tag is true, or unknown */
#ifndef SERVER_INDEX_TAGS_H
#define SERVER_INDEX_TAGS_H

#include "server/index/segment/segment.h"
#include "server/notes/filter.h"

/* Bitmaps of the segment's size, to which slots are added. A note with several values may be in both. */
struct tag_marks {
    uint64_t *of_true, *of_unknown;
};

/* False if memory runs out. */
bool tags_mark_equal(const struct segment *segment, const struct tag *wanted, struct tag_marks marks);
/* It reads the keys of all tags. */
bool tags_mark_range(const struct segment *segment, const struct range *range, struct tag_marks marks);

#endif
