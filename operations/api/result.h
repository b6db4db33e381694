/*
 * result.h - what the public calls return: JSON documents with typed accessors
 *
 * Every result is one JSON document, whose names the guide lists. An accessor reads a member of the document, so the
 * two never differ.
 */
#ifndef OPERATIONS_API_RESULT_H
#define OPERATIONS_API_RESULT_H

#include <json-c/json.h>

#include <memories/memories.h>

/* Takes the document over, also after a failure. */
memories_deployment *deployment_new(json_object *json, memories_error **error);
memories_deployment_list *deployment_list_new(json_object *array, memories_error **error);
memories_cluster_status *cluster_status_new(json_object *json, memories_error **error);
/* [{"name", "replicas", "running", "status", "message", "addresses"}] */
memories_services *services_new(json_object *array, memories_error **error);
/* {"cpu_utilization": [{"timestamp", "value", "unit"}]} */
memories_metrics *metrics_new(json_object *json, memories_error **error);

#endif
