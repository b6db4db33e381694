/*
 * inventory.h - a deployment's data: where they are, which backups cover them, and which key opens each backup
 *
 * An inventory is an array of the items that docs/internals/backups.md describes. It is derived whenever it is
 * needed.
 */
#ifndef OPERATIONS_DATA_INVENTORY_H
#define OPERATIONS_DATA_INVENTORY_H

#include "operations/session/session.h"

/* The field of a topology's status with the data that its backups omit. */
#define INVENTORY_EXCLUDED "excluded_data"

/* All functions return NULL without memory. */

/* {node: [place]} of the nodes that hold data by either spec. second: may be NULL. New reference. */
json_object *inventory_holders(json_object *first, json_object *second);
/* The absolute paths of such places on a machine or disk, as far as its provider names them. New reference. */
json_object *inventory_paths(const struct session *session, json_object *resource, json_object *places);

/* The deployment's own data that a backup would include. Asks no node. status: a recent one, or NULL. New reference. */
json_object *inventory_own(const struct session *session, json_object *resources, json_object *status);
/* The data that its backups omit: what the topology excludes, files beside the code, and the data of the deployments
 * that it uses. New reference. */
json_object *inventory_omitted(struct session *session, json_object *resources, json_object *status);
/* Adds an item for each entry of a list like INVENTORY_EXCLUDED. 0 or MEMORIES_NO_MEMORY. */
int inventory_add_excluded(json_object *items, json_object *excluded);

#endif
