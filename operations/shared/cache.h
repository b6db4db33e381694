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
#define CACHE_DRAFTS "drafts" /* see draft.h */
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

/* Notes that it is up to date; and tells when it last was, or 0. */
void cache_touch(const struct state *state, const struct log *log);
int64_t cache_time_ms(const struct state *state, const struct log *log);

/* What a person gives up is kept in a new folder former/TIME.RANDOM, with the keys, and the user is told where. The
 * first function moves the files of a log there, or with NULL those of all. The second writes the rows of a store. */
int cache_set_aside(const struct state *state, const struct log *log, memories_error **error);
int cache_keep_rows(const struct state *state, const struct log *log, struct store *store,
                    const struct log_position *position, memories_error **error);

/* Removes what this machine has of logs that have ended, the keys of deleted deployments too. */
void cache_sweep(const struct state *state);

#endif
