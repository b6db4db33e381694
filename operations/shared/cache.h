/*
 * cache.h - the rows of shared deployments as this machine last saw them
 *
 * A cache spares reading a whole log, serves while the place fails, and shows when a log has lost entries. It may be
 * missing or old, so reading and writing it never fail. A file is replaced as a whole, and needs no lock.
 */
#ifndef OPERATIONS_SHARED_CACHE_H
#define OPERATIONS_SHARED_CACHE_H

#include "operations/shared/state.h"

/* Folders in the directory of the state. Each has a file ID.MARK for a log. */
#define CACHE_ROWS "cache"
#define CACHE_DRAFTS "drafts" /* see draft.c */
/* A new string; NULL without memory. */
char *cache_path(const struct state *state, const char *folder, const struct log *log);

/* Both need rows_lock. Without a sound cache, the store and *position stay as they are. */
void cache_read(const struct state *state, const struct log *log, struct store *store, struct log_position *position);
/* The number of the last entry that it claims to have, without reading the rows; 0: there is no cache. */
int64_t cache_number(const struct state *state, const struct log *log);
void cache_write(const struct state *state, const struct log *log, struct store *store,
                 const struct log_position *position);

/* Whether the directory of a state has neither rows nor drafts. */
bool cache_is_empty(const char *directory);

struct cache_file {
    const char *path;
    struct log log; /* only its id and mark; both are "" for what an interrupted write has left */
    bool is_former;
};
typedef int cache_visit_fn(const struct cache_file *file, void *data);
/* Visits all rows and drafts there, also those that were set aside, until a result is not 0. Returns that. */
int cache_each_file(const char *directory, cache_visit_fn *visit, void *data);

/* Notes that it is up to date; and tells when it last was, or 0. */
void cache_touch(const struct state *state, const struct log *log);
int64_t cache_time_ms(const struct state *state, const struct log *log);

/* What a person gives up is kept in a new folder former/TIME.RANDOM, with the keys, and the user is told where. The
 * first function moves the files of a log there, or with NULL those of all. The second writes the rows of a store. */
int cache_set_aside(const struct state *state, const struct log *log, memories_error **error);
int cache_keep_rows(const struct state *state, const struct log *log, struct store *store,
                    const struct log_position *position, memories_error **error);

/* Removes what this machine has of logs that have ended, the keys of deleted deployments too. What the catalog
 * merely lacks is set aside. */
void cache_sweep(struct state *state);

#endif
