/*
 * places.h - zones in which a cloud had no capacity, and images that it has withdrawn, as far as this process knows
 *
 * The next preparation may choose another zone for a node that found no capacity, and another image for a node whose
 * image was withdrawn.
 */
#ifndef PLUGINS_COMMON_CLOUD_PLACES_H
#define PLUGINS_COMMON_CLOUD_PLACES_H

#include "plugins/common/cloud/objects/objects.h"

/* In place of a machine type, where a zone had no capacity for a disk. */
#define DISK_CAPACITY "disks"

/* Whether no capacity for `type` was found in `zone`; whether none was found for `node` where it is to be. */
bool place_is_refused(struct cloud *cloud, const char *zone, const char *type);
bool place_is_lost(struct cloud *cloud, const char *node);
/* Whether any place or node was refused. */
bool place_any_is_refused(struct cloud *cloud);
/* Remembers that neither this node nor this type found capacity in the zone. */
void place_note_refused(struct cloud *cloud, const char *node, const char *zone, const char *type);
/* The node exists, or will be tried in another zone. */
void place_note_found(struct cloud *cloud, const char *node);

/* Whether `node` could not be made from an image: its id, or what else tells it from others. */
bool image_is_withdrawn(struct cloud *cloud, const char *node, const char *image);
void image_note_withdrawn(struct cloud *cloud, const char *node, const char *image);

#endif
