/*
 * keeper.h - whether a program looks after the deployments of a state directory
 *
 * That program has a lock on STATE_DIR/care.lock, which ends with it, however it ends.
 */
#ifndef OPERATIONS_CONTEXT_KEEPER_H
#define OPERATIONS_CONTEXT_KEEPER_H

#include "operations/context/context.h"

bool keeper_runs(const memories_context *context);

/* Whether a context of this process has called memories_care_begin: then its calls are repeated for months. */
bool keeper_is_this_process(void);
/* Ends what memories_care_begin has begun with this context, if anything. */
void keeper_end(memories_context *context);

#endif
