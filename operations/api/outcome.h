/* outcome.h - what callers see of a deployment's record */
#ifndef OPERATIONS_API_OUTCOME_H
#define OPERATIONS_API_OUTCOME_H

#include <json-c/json.h>

#include <memories/memories.h>

/* The answer of deploy, update, start, stop, resume and delete: {"deployment_id", "name", "type", "provider", "status",
 * "created_at", …the topology's result, "notes"}. */
memories_deployment *outcome_of(json_object *record, memories_error **error);
/* Adds "holder" if a process works on the deployment: {"pid", "user", "host", "since"}; and "pending_action". */
int outcome_put_work(json_object *target, json_object *record);
/* {"id", "type", "provider", "status", "created_at"}, and "name" if it has one. New reference. */
json_object *outcome_summary(json_object *record, const char *status);
/* The summary with the topology's result, notes, "resources", and "rolled_back" if the last update was. */
memories_deployment *outcome_details(json_object *record, const char *status, json_object *resources,
                                     memories_error **error);

#endif
