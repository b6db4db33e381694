/*
 * looks.h - how a batch waits for Google's operations, and looks at what is there
 *
 * Between objects.c, operations.c and looks.c; kinds need objects.h alone.
 */
#ifndef GCP_LOOKS_H
#define GCP_LOOKS_H

#include "plugins/providers/gcp/kinds/kinds.h"

/* operations.c: waits for the operations of all objects that have one. Answers for those that go on or have failed, and
 * requests deletions again that have failed for the moment. */
int32_t operations_wait(struct objects *objects);
/* operations.c: requests the deletion of all objects. */
int32_t objects_request_removal(struct objects *objects);

typedef bool sought_fn(const struct objects *objects, const struct object *object);
/* Takes a list of each kind that is sought, and sets `seen` of the objects in it. is_sought NULL: all that have no
 * answer are. */
int32_t objects_look_for(struct objects *objects, sought_fn *is_sought);

/* What the core keeps of an object that a look has shown. New; NULL: no memory. */
json_object *seen_outputs(const struct kind *kind, json_object *seen);

#endif
