/*
 * maintenance.h - the maintenance page of a deployment (memories_maintenance_on)
 *
 * While it is on, the recorded configuration has the key MAINTENANCE_KEY: {"since"}, with "message" or "html". The kit
 * gives it to the gateways, so new and restarted nodes get it like any other setting. But it belongs to the deployment
 * and not to a release: files, exports, backups and rollbacks neither bring it nor take it away.
 */
#ifndef OPERATIONS_RECORD_MAINTENANCE_H
#define OPERATIONS_RECORD_MAINTENANCE_H

#include <json-c/json.h>

#include <memories/memories.h>

#include "common/product/gateway.h"

/* NULL: the page is off. Borrowed. */
json_object *maintenance_of(json_object *record);
/* Gives the configuration the page of `record`, or none. record: may be NULL. 0 or MEMORIES_NO_MEMORY. */
int maintenance_keep(json_object *config, json_object *record);
/* The configuration of a design without the key. It shares the other values. New reference; NULL without memory. */
json_object *maintenance_omitted(json_object *design);

/* Whether each gateway serves the recorded page, or no page if it is off. entries: those of gateways_ask. */
bool maintenance_is_in_force(json_object *record, json_object *entries);
/* Adds "maintenance" to a status, unless the page is off everywhere. 0 or MEMORIES_NO_MEMORY. */
int maintenance_report(json_object *record, json_object *entries, json_object *status);

#endif
