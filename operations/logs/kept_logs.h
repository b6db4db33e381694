/* kept_logs.h - the last log lines of a deployment that failed and is removed */
#ifndef OPERATIONS_LOGS_KEPT_LOGS_H
#define OPERATIONS_LOGS_KEPT_LOGS_H

#include "operations/session/session.h"

/* Copies the end of the nodes' logs to STATE_DIR/failed/ID.log before the nodes are removed. Returns the path, a new
 * string, or NULL if there was nothing to keep or it could not be kept. Only the newest of these files stay.
 * problem: why the deployment has failed. */
char *kept_logs_save(struct session *session, const memories_error *problem);

#endif
