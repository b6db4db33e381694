/* plan_details.h - the operations of an update, and what they change, restart and delete */
#ifndef OPERATIONS_PREVIEW_PLAN_DETAILS_H
#define OPERATIONS_PREVIEW_PLAN_DETAILS_H

#include "operations/session/session.h"

/* {"operations"}, and for an existing deployment also "config_changes", "has_effect", "data_loss", "deleted_data",
 * "settings", "services" and "restarts", as in the answer of memories_plan_update. recorded: the resources with their
 * present states, NULL for a new deployment; shown: the blueprint without secrets. New reference. */
json_object *plan_details(struct session *session, const struct blueprint *blueprint, const struct blueprint *shown,
                          json_object *recorded, memories_error **error);

/* {key: inputs} of an array of resources. New reference; NULL without memory. */
json_object *plan_details_inputs(json_object *resources);

/* Sends events about what an update is going to do, by the resources on record. A failure is ignored. */
void plan_details_say(struct session *session, const struct blueprint *blueprint);

/* ---- plan_text.c ---- */

/* The plan that leads from the recorded resources (array, with their present states; NULL: none) to the
 * blueprint, as memories_plan returns it. New string. */
char *session_plan_text(struct session *session, const struct blueprint *blueprint, json_object *recorded,
                        memories_error **error);

#endif
