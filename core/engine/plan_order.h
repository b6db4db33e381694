/* plan_order.h - orders a plan's operations by their resources' dependencies */
#ifndef CORE_ENGINE_PLAN_ORDER_H
#define CORE_ENGINE_PLAN_ORDER_H

#include "core/engine/planner.h"

/* Sets `successors` and `wait_count` of all operations. MEMORIES_UNSUPPORTED if they form a cycle. */
int plan_order(struct planner *planner);

/* Returns a new array of the operations' positions, each after those that it waits for; NULL without memory.
 * *ordered: how many could be ordered. The others wait for a cycle. */
size_t *plan_execution_order(const struct plan *plan, size_t *ordered);

#endif
