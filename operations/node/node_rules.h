/* node_rules.h - what a deployment's rules (docs/operating/defaults.md) add to the settings that a node is sent */
#ifndef OPERATIONS_NODE_NODE_RULES_H
#define OPERATIONS_NODE_NODE_RULES_H

#include "operations/session/session.h"

/* Changes the copy of a shipment, unless all rules of the defaults 1.1 apply. The decisions are made here because a
 * shipment of an earlier release is sent without being planned again. 0 or MEMORIES_NO_MEMORY. */
int node_rules_add(const struct session *session, json_object *settings);

#endif
