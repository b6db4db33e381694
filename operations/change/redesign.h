/* redesign.h - another configuration designed for a deployment that exists: which nodes join, leave or are replaced */
#ifndef OPERATIONS_CHANGE_REDESIGN_H
#define OPERATIONS_CHANGE_REDESIGN_H

#include "operations/change/update.h"

/* Designs the update, checks what it does to the nodes, and puts it on record. flags: as of memories_update. */
int redesign_record(struct session *session, const struct update *update, uint32_t flags, memories_error **error);

/* What the update would do, as memories_plan_update has it. New string. */
char *redesign_plan_text(struct session *session, const struct update *update, memories_error **error);

#endif
