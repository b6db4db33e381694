/*
 * draft.h - what this machine has recorded of a shared deployment while its log could not be used
 *
 * A call with MEMORIES_FROM_CACHE commits its transactions to a file in place of the log. That draft has the rows that
 * it began with, and all changes since. A replica that shows a draft has these changes pending. The lease is among
 * them, so it keeps the processes of this machine apart, and no others.
 *
 * The first call that reads the log again sends the draft as one entry, unless that would undo the work of others.
 * All functions need rows_lock.
 */
#ifndef OPERATIONS_SHARED_DRAFT_H
#define OPERATIONS_SHARED_DRAFT_H

#include "operations/shared/replica.h"

bool draft_exists(const struct replica *replica);
/* Makes the rows those of the draft as it is on disk now. Without one, as draft_hide. */
void draft_show(struct replica *replica);
/* Makes the rows the latest that this machine has seen of the log, with nothing pending. */
void draft_hide(struct replica *replica);

/* Before and after a transaction. COMMIT_OVERTAKEN: another process has changed the draft meanwhile. */
int draft_begin(struct replica *replica, memories_error **error);
int draft_commit(struct replica *replica, memories_error **error);

/* For a replica that has just read its log. Without a draft it does nothing.
 * MEMORIES_BUSY: somebody has the lease of the log or of the draft. MEMORIES_CONFLICT: both have changed it. */
int draft_send(struct replica *replica, memories_error **error);

#endif
