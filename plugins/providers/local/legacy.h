/*
 * legacy.h - support for nodes that release 1.0.0 planned
 *
 * A deployment's rules reach the Memories Server as variables in the bootstrap, so a new rule needs nothing here.
 * The bootstraps of 1.0.0 have no such variables, but a local node starts whichever server is installed.
 * The core can't add them to the record: changed inputs would restart the node.
 */
#ifndef LOCAL_LEGACY_H
#define LOCAL_LEGACY_H

#include "plugins/providers/local/local.h"

/* Sets or removes the variable for the rule import_keeps_both, unless the inputs have it. inputs: may be NULL. */
int32_t legacy_complete_definition(const struct local *local, json_object *definition, const char *inputs,
                                   struct problem *problem);

#endif
