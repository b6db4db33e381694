/* service_tail.h - adds the last log lines of a service to the error that it has caused, or to its status */
#ifndef OPERATIONS_LOGS_SERVICE_TAIL_H
#define OPERATIONS_LOGS_SERVICE_TAIL_H

#include "operations/session/session.h"

/* Adds the lines if the error names a service of the topology as its place. */
void service_tail_explain(struct session *session, memories_error **error);
/* Adds "last_lines" to the first of the "services" of a status that have a "message", if all "members" are healthy. */
int service_tail_report(struct session *session, json_object *status, memories_error **error);

#endif
