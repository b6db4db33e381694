/* outcome.h - what callers see of a deployment's record */
#ifndef OPERATIONS_API_OUTCOME_H
#define OPERATIONS_API_OUTCOME_H

#include <json-c/json.h>

#include <memories/memories.h>

struct session;

/* The answer of deploy, update, start, stop, resume and delete: {"deployment_id", "name", "type", "provider", "status",
 * "created_at", …the topology's result, "notes"}. */
memories_deployment *outcome_of(json_object *record, memories_error **error);
/* The same after a call that may have had nothing to do. before: a copy of the record from when the session was locked,
 * or NULL. If neither the design nor a resource has changed since, "no_changes" has `explanation`. That text must not
 * deny what a topology may have repaired by itself. */
memories_deployment *outcome_since(const struct session *session, json_object *before, const char *explanation,
                                   memories_error **error);
/* Adds "holder" if a process works on the deployment: {"pid", "user", "host", "since"}; "pending_action"; and
 * "migrating". */
int outcome_put_work(json_object *target, json_object *record);
/* {"id", "type", "provider", "status", "created_at"}, and "name" if it has one. New reference. */
json_object *outcome_summary(json_object *record, const char *status);
/* The summary with the topology's result, notes, "resources", and "rolled_back" if the last update was. */
memories_deployment *outcome_details(json_object *record, const char *status, json_object *resources,
                                     memories_error **error);

/* ---- result.c: what the public calls return: JSON documents with typed accessors ----
 *
 * Every result is one JSON document, whose names the guide lists. An accessor reads a member of the document, so the
 * two never differ. */

/* Takes the document over, also after a failure. */
memories_deployment *deployment_new(json_object *json, memories_error **error);
memories_deployment_list *deployment_list_new(json_object *array, memories_error **error);
memories_cluster_status *cluster_status_new(json_object *json, memories_error **error);
/* [{"name", "replicas", "running", "status", "message", "addresses"}] */
memories_services *services_new(json_object *array, memories_error **error);
/* {"cpu_utilization": [{"timestamp", "value", "unit"}]} */
memories_metrics *metrics_new(json_object *json, memories_error **error);

#endif
