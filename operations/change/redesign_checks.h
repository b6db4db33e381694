/* redesign_checks.h - refuses a new design that loses data, or that the nodes can't follow */
#ifndef OPERATIONS_CHANGE_REDESIGN_CHECKS_H
#define OPERATIONS_CHANGE_REDESIGN_CHECKS_H

#include "operations/change/new_design.h"

/* May design the update again, for nodes that lose their data. asked: the update as the caller has given it. */
int redesign_check_safety(struct redesign *redesign, const struct update *asked, bool runs, memories_error **error);

/* Without MEMORIES_ALLOW_DATA_LOSS a caller can still consent to a loss, as by naming a node. */
int redesign_check_protection(const struct redesign *redesign, memories_error **error);

/* Names the backups of these data, whether or not their loss is allowed. */
void redesign_warn_of_risks(const struct redesign *redesign);

/* For a plan. present: the refreshed resources. */
int redesign_check_plan(struct redesign *redesign, json_object *present, memories_error **error);

#endif
