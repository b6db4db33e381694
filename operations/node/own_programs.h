/*
 * own_programs.h - the programs of this installation that shipments and their files name as `program`
 *
 * Only an update or a rollback replaces them. With any other shipment a node keeps those that it has
 * (node/updater/own_programs.py). PENDING_PROGRAMS is true from the start of an update until all nodes have their
 * shipments, so the command that finishes the update replaces them too.
 */
#ifndef OPERATIONS_NODE_OWN_PROGRAMS_H
#define OPERATIONS_NODE_OWN_PROGRAMS_H

#include "operations/session/session.h"

struct own_programs {
    struct intake *intake; /* no configuration refers to the bundles, so only this keeps them from being swept away */
    json_object *packed;   /* {path: reference to its bundle} */
    json_object *of_nodes; /* {node: {name of a program: reference}} */
    bool are_kept;         /* only nodes that lack a program get the installed one */
};

/* Packs those that the shipments of a record's nodes need, for the processor of each. `programs` begins as zeroes. */
int own_programs_pack(struct own_programs *programs, memories_context *context, json_object *record,
                      memories_error **error);
void own_programs_close(struct own_programs *programs);
#define AUTO_OWN_PROGRAMS __attribute__((cleanup(own_programs_close)))

/* Adds to the copy of a node's shipment those that it needs. 0 or MEMORIES_NO_MEMORY. */
int own_programs_add(const struct own_programs *programs, const char *node, json_object *shipment);

/* The names of those that the shipments of a spec's nodes have. New array; NULL without memory. */
json_object *own_programs_names(json_object *spec);

/* Both add to the `changes` of a record, and return 0 or MEMORIES_NO_MEMORY. The first is for changes with the spec of
 * a new configuration; the second, for when all nodes have their shipments. */
int own_programs_begin_update(json_object *changes, json_object *record, bool replaces);
int own_programs_end_update(json_object *changes, json_object *record);

#endif
