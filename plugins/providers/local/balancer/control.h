/* control.h - talks to the balancer's HAProxy by its sockets; `directory` is the balancer's */
#ifndef LOCAL_BALANCER_CONTROL_H
#define LOCAL_BALANCER_CONTROL_H

#include <json-c/json.h>
#include <stdbool.h>

#include "plugins/providers/local/problem.h"

/* Waits until HAProxy listens. Fails as soon as it ends again and again. */
int32_t balancer_await(const char *directory, struct problem *problem);

/* Has HAProxy read its files again, and waits for that. Open connections go on. So does the former configuration, if
 * the new one is refused. */
int32_t balancer_reload(const char *directory, struct problem *problem);

/* What HAProxy has found out about the members; the caller's. NULL: it does not answer.
 *
 *     {"node1": {"health": "healthy", "reason": null, "passes": true}}
 *
 * `health` and `reason` are a member's outputs. `passes`: it is healthy, and has not failed its last check either.
 * With `is_late` it waits only briefly, and tells whether that time has run out. */
json_object *balancer_see_members(const char *directory, bool *is_late);

/* Which part of a running balancer hangs, in words; NULL: none. It takes some seconds at most. */
const char *balancer_find_hang(const char *directory);

#endif
