/*
 * sources.h - the files behind a deployment's references, as far as they were named by absolute paths
 *
 * An update without a configuration takes such a file again if it has changed since it was read: scripts build an
 * image's archive in its place, and then run `memories update ID`. The record has them as {"PLACE REFERENCE": path,
 * path: its stamp}, where PLACE is such as config.services[0].image_archive.
 */
#ifndef OPERATIONS_PACKING_SOURCES_H
#define OPERATIONS_PACKING_SOURCES_H

#include <json-c/json.h>

/* Notes that the file was just read, and has this reference at this place. 0 or MEMORIES_NO_MEMORY. */
int sources_note(json_object *sources, const char *place, const char *path, const char *reference);
/* Those on record (may be NULL) with those of this call (may be NULL), without the oldest of very many. *merged: a new
 * reference; NULL if there are none. 0 or MEMORIES_NO_MEMORY. */
int sources_merge(json_object *recorded, json_object *read, json_object **merged);
/* Puts the path in place of each reference in a configuration whose file has changed. 0 or MEMORIES_NO_MEMORY. */
int sources_put_changed(json_object *sources, json_object *config);

#endif
