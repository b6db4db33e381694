/* plan_diff.h - decides whether each resource is kept, created, replaced or updated */
#ifndef CORE_ENGINE_PLAN_DIFF_H
#define CORE_ENGINE_PLAN_DIFF_H

#include "core/engine/planner.h"

/* Sets the fate and the cause of each desired item. A cause without a text means that memory ran out. */
void plan_diff(struct planner *planner);

#endif
