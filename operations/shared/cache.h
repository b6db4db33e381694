/*
 * cache.h - the rows of shared deployments as this machine last saw them
 *
 * A cache spares reading a whole log, serves while the place is away, and shows when a log has lost entries. It may be
 * missing or old, so none of these functions fails. A file is replaced as a whole, and processes need no lock for it.
 */
#ifndef OPERATIONS_SHARED_CACHE_H
#define OPERATIONS_SHARED_CACHE_H

#include "operations/shared/state.h"

/* Both need rows_lock. Without a sound cache, the store and *position stay as they are. */
void cache_read(const struct state *state, const struct log *log, struct store *store, struct log_position *position);
/* The number of the last entry that it claims to have, without reading the rows; 0: there is no cache. */
int64_t cache_number(const struct state *state, const struct log *log);
void cache_write(const struct state *state, const struct log *log, struct store *store,
                 const struct log_position *position);

/* Notes that it is up to date; and tells when it last was, or 0. */
void cache_touch(const struct state *state, const struct log *log);
int64_t cache_time_ms(const struct state *state, const struct log *log);

/* Removes what this machine has of logs that have ended, the keys of deleted deployments too. */
void cache_sweep(const struct state *state);

#endif
