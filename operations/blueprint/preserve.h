/*
 * preserve.h - keeps a deployment's design when other versions of the plugins or of memories heal or scale it
 *
 * Only the installed plugins can say what a new or replaced node changes, but they may design everything else
 * differently too. So they are asked twice: with the recorded request, which gives the *baseline*, and with the new
 * one. The difference between the two answers is the command's own work, and only that is applied to the record.
 */
#ifndef OPERATIONS_BLUEPRINT_PRESERVE_H
#define OPERATIONS_BLUEPRINT_PRESERVE_H

#include "operations/blueprint/blueprint.h"

/* The first function fills {configuration key: recorded number of nodes} for the groups whose default has changed. The
 * second adds these keys to a request of `plan` that lacks them. 0 or MEMORIES_NO_MEMORY. */
int preserve_find_counts(json_object *counts, json_object *recorded, json_object *baseline);
int preserve_put_counts(json_object *request, json_object *counts);

bool preserve_has_same_nodes(json_object *recorded, json_object *baseline);

/* For a blueprint whose spec is newly planned: moves that spec to `planned`, and replaces it by a preliminary merge,
 * which has the nodes and machines that `prepare` has to see. Does nothing unless a design is preserved. */
int preserve_outline(struct blueprint *blueprint, memories_error **error);
/* Replaces the blueprint's finished spec by the merge. baseline: finished with the recorded choices.
 * MEMORIES_CONFLICT if the command has to change something that the installed version designs differently. */
int preserve_spec(struct blueprint *blueprint, json_object *baseline, memories_error **error);
/* The same for the resources. One that can't be merged gets the installed provider's form, since it has to change
 * anyway. 0 or MEMORIES_NO_MEMORY. */
int preserve_resources(struct blueprint *blueprint, json_object *baseline);

/* Fails with MEMORIES_CONFLICT, and names the versions. cause: why the design can't be kept. */
int preserve_refuse(const struct blueprint *blueprint, const char *cause, memories_error **error);

#endif
