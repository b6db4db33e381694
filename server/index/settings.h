/* settings.h - the sizes and times by which an index is kept. Answers don't depend on them. */
#ifndef SERVER_INDEX_SETTINGS_H
#define SERVER_INDEX_SETTINGS_H

#include <stddef.h>
#include <stdint.h>

struct index_settings {
    uint32_t batch_notes;   /* so many changes are indexed at once in the background; a smaller space is not saved */
    uint32_t segment_notes; /* at most; from twice a batch to SEGMENT_NOTES_MAX */
    size_t light_bytes;     /* a smaller segment is made on the heap, and merged by whoever has made it */
    int64_t quiet_ms;       /* after so long without a change, a space is tidied and saved */
    int64_t forget_us;      /* for each of its slots, a file may keep a deleted note for so long */
    size_t files_max;       /* are mapped at a time, unless the spaces in use have more */
};

extern const struct index_settings index_defaults;

#endif
