/* log_names.h - whether a deployment has a log or a service of this name */
#ifndef OPERATIONS_LOGS_LOG_NAMES_H
#define OPERATIONS_LOGS_LOG_NAMES_H

#include "operations/logs/provider_logs.h"

/* Whether `log` is of the service: logs of "web" are called "web", or after the service's tasks: "web.1", or
 * "web.ID" with the id of its node if the service is global. */
bool log_is_of_service(const char *log, const char *service);

/* To be called when a service had no lines: 0 if the service exists, or else an error with the names of those that
 * exist. */
int log_names_require(struct session *session, const struct log_request *wanted, memories_error **error);

#endif
