/*
 * keeper.h - whether a program looks after the deployments of a state directory
 *
 * That program has a lock on STATE_DIR/care.lock, which ends with it, however it ends.
 */
#ifndef CORE_CONTEXT_KEEPER_H
#define CORE_CONTEXT_KEEPER_H

#include "core/context/context.h"

bool keeper_runs(const memories_context *context);

#endif
