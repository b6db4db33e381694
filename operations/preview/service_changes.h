/* service_changes.h - the services of a topology that another configuration adds, changes and removes */
#ifndef OPERATIONS_PREVIEW_SERVICE_CHANGES_H
#define OPERATIONS_PREVIEW_SERVICE_CHANGES_H

#include <json-c/json.h>

#include <memories/memories.h>

#include "operations/preview/differences.h"
#include "operations/session/session.h"

/* The differences between the services of two specs: [{"service", "change": "add" | "change" | "remove", "inputs":
 * [names of what is changed], "changes": with values, as in differences.h, "restarts": true if the running tasks are
 * replaced}]. New reference. */
json_object *service_changes(struct version before, struct version after, memories_error **error);

/* Tells which services have other addresses in the recorded result than in `former_result` (may be NULL). */
void service_changes_say_addresses(struct session *session, json_object *former_result);

#endif
