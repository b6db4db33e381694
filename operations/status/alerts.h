/* alerts.h - what nodes report of the alerts in `monitoring` */
#ifndef OPERATIONS_STATUS_ALERTS_H
#define OPERATIONS_STATUS_ALERTS_H

#include <json-c/json.h>

/* Puts those that are raised into a status document: "alerts". raised: as the provider's slot `programs` has them
 * (docs/documents.md), or NULL. 0 or MEMORIES_NO_MEMORY. */
int alerts_put(json_object *status, json_object *raised);
/* Puts "silent_nodes" into it, whose alerts are not known, if the spec has any. silent: as that slot has them. */
int alerts_put_silent(json_object *status, json_object *spec, json_object *silent);

#endif
