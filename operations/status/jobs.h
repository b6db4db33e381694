/* jobs.h - the last results and next times of a workload's jobs, as its node tells them */
#ifndef OPERATIONS_STATUS_JOBS_H
#define OPERATIONS_STATUS_JOBS_H

#include "operations/session/session.h"

/* Adds "jobs", and their warnings, to the status of a deployment that has some. They say nothing of its health. */
int jobs_report(struct session *session, json_object *resources, json_object *status, memories_error **error);

#endif
