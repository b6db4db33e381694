/*
 * rebuild.h - when a deployment last asked for newer base images and packages (MEMORIES_REBUILD)
 *
 * That time is a key of the recorded configuration, so releases, backups and a shared state have it too. Each shipment
 * that builds something or runs an image gets it as "rebuilt", and its node reuses only what it made for the same
 * value.
 */
#ifndef OPERATIONS_BLUEPRINT_REBUILD_H
#define OPERATIONS_BLUEPRINT_REBUILD_H

#include <json-c/json.h>

#include <memories/memories.h>

#define REBUILT_KEY "rebuilt_at"

/* Gives the configuration the present time. */
int rebuild_renew(json_object *config);
/* Gives the configuration the time of `former`, or none if that has none. */
int rebuild_keep(json_object *config, json_object *former);

/* Passes the configuration's time on to the shipments of its spec, after shipments_split. */
int rebuild_mark_shipments(json_object *spec, json_object *config);
/* Fails if no node of the spec builds anything or runs an image. */
int rebuild_check(json_object *spec, const char *id, memories_error **error);

#endif
