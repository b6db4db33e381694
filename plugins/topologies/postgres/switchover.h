/* switchover.h - makes a standby the primary */
#ifndef POSTGRES_SWITCHOVER_H
#define POSTGRES_SWITCHOVER_H

#include "postgres.h"

/* The best healthy standby, if possible one without damage, that is not among these names (may be NULL); NULL if there
 * is none. */
const struct node *postgres_choose_successor(const struct postgres *cluster, json_object *excluded);
/* A step, with a primary, towards making this standby the primary. It always waits. */
int32_t postgres_hand_over(const struct postgres *cluster, const struct node *successor, const char **waiting);

/* One poll of the action `switchover`, on a cluster that is read but not probed yet. token: identifies the action. */
int32_t postgres_switch_over(struct postgres *cluster, const char *token);

#endif
