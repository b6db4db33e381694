/*
 * after_failure.h - a scheduled backup after a failed change, which must not repeat that change
 *
 * While it runs, PENDING_FAILURE is {"status": the record's, "stopped": what the topology has stopped}. If it is
 * killed, the watchdog or the agent starts only what it has stopped. Any other work removes that entry.
 */
#ifndef OPERATIONS_BACKUP_AFTER_FAILURE_H
#define OPERATIONS_BACKUP_AFTER_FAILURE_H

#include "operations/session/session.h"

/* Records the backup with the status that it has meanwhile. Call it again when the topology has stopped programs. */
int after_failure_record(struct session *session, const char *status, memories_error **error);
/* The same before a backup stops anything, with the programs that the topology is going to stop. */
int after_failure_record_halt(struct session *session, memories_error **error);
/* Whether the unfinished work is such a backup, and what it has stopped is known. */
bool after_failure_is_pending(const struct session *session);
/* Starts what it has stopped, and settles the record as "failed". */
int after_failure_finish(struct session *session, memories_error **error);

#endif
