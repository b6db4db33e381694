/* workshop.h - what all who make segments share */
#ifndef SERVER_INDEX_WORKSHOP_H
#define SERVER_INDEX_WORKSHOP_H

#include "server/index/segment/sink.h"
#include "server/index/settings.h"

struct workshop {
    struct index_settings settings;
    struct store *store;
    struct splitter *splitter;
    int directory; /* of the store */
    atomic_bool is_cancelled;
};

enum medium {
    MEDIUM_ANY, /* the heap, if the segment is light or the disk is full */
    MEDIUM_FILE,
};

/* Writes the sections, and returns the summary. It may be called a second time. */
typedef struct segment_summary segment_writer(void *context, struct sink *sink);

/* A new segment of about so many bytes; NULL with errno. */
struct segment *workshop_make(const struct workshop *workshop, enum medium medium, size_t bytes, segment_writer *write,
                              void *context);

#endif
