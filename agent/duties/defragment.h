/* defragment.h - when a cluster's databases are worth defragmenting */
#ifndef AGENT_DUTIES_DEFRAGMENT_H
#define AGENT_DUTIES_DEFRAGMENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* "room" of a status: of the member whose database is the largest. */
struct room {
    int64_t quota_bytes;
    int64_t limit_bytes; /* writes end when so much is in use; with a server that is less than the quota */
    int64_t size_bytes;  /* of the file, which is what counts for the quota */
    int64_t used_bytes;  /* without its free pages */
    bool is_full;        /* writes are refused */
    size_t member_count;
};

/* last_ms: when the last defragmentation has ended; 0: never. */
bool defragment_is_due(const struct room *room, int64_t last_ms, int64_t now_ms);

#endif
