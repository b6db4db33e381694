/*
 * configuration.h - the files that the balancer's HAProxy reads; pure
 *
 *     frontend port-80  ──┬──> backend members    those that pass their check
 *     frontend port-443 ──┴──> backend everybody  while none does
 *     frontend port-5432 ────> backend primary-5432, if the port follows a primary and one is known; else as above
 *
 * The balancer stands in for a cloud's, so it is no node gateway: it filters by source, retries and holds nothing, and
 * sends to all members while none is healthy. A gateway here would hide the requests that a node's gateway loses.
 */
#ifndef LOCAL_BALANCER_CONFIGURATION_H
#define LOCAL_BALANCER_CONFIGURATION_H

#include <json-c/json.h>

#include "plugins/providers/local/problem.h"

/* In HAProxy's working directory. */
#define BALANCER_CONFIGURATION_FILE "haproxy.cfg"
#define BALANCER_STATES_FILE "members.state"
#define BALANCER_MASTER_SOCKET "master.sock"
#define BALANCER_STATS_SOCKET "stats.sock"

#define BALANCER_BACKEND "members"

/* Traffic follows a member's check within a second. The rest is for a busy machine. */
#define BALANCER_DRAIN_S 2

/* The configuration for a record (balancer.h); the caller's (free). */
char *balancer_configuration(json_object *record, struct problem *problem);

/* The states in which the members begin; the caller's (free). HAProxy would take each for healthy. With this file only
 * those are that pass their check in `seen` (control.c; may be NULL). */
char *balancer_states(json_object *record, json_object *seen, struct problem *problem);

/* ---- control.c: talks to the balancer's HAProxy by its sockets; `directory` is the balancer's ---- */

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
