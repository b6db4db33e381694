/* provider_logs.h - the nodes' logs as their provider has them */
#ifndef OPERATIONS_LOGS_PROVIDER_LOGS_H
#define OPERATIONS_LOGS_PROVIDER_LOGS_H

#include "operations/session/log_request.h"
#include "operations/session/session.h"

/* Sends the nodes' logs to environment->on_stream. */
int logs_of_nodes(struct session *session, const struct call_environment *environment, const struct log_request *wanted,
                  memories_error **error);

/* Warns that only the logs of the topology's services are shown, because of `problem`. */
void logs_warn_missing(struct session *session, const memories_error *problem);

#endif
