/*
 * units_watch.h - looks at the programs of a node's own systemd while a change waits
 *
 * A node that boots lets nobody in for a while, and starts its programs only after it has installed them. If the
 * topology has asked the programs itself, a look only helps to fail sooner. If it has not ("steady_ms" in its answer),
 * the change waits until the programs have been seen, or until it is clear that nobody can log in.
 */
#ifndef OPERATIONS_CONVERGE_UNITS_WATCH_H
#define OPERATIONS_CONVERGE_UNITS_WATCH_H

#include "operations/session/session.h"

/* The pause before the next login. */
#define UNITS_WATCH_PAUSE_MS 1000

/* Begins with zeros. */
struct units_watch {
    int64_t give_up_ms; /* when logins that fail are not tried any more (clock_monotonic_ms); 0: none has failed */
    bool is_blind;      /* they are not tried any more */
};

/* The programs, as programs_ask has them; none if they can't be seen. answer: of `converge`. *pending: a new string if
 * the work is not done although the answer says so, which tells what it waits for. New reference; NULL without memory.
 */
json_object *units_watch_look(struct units_watch *watch, struct session *session, json_object *resources,
                              json_object *answer, char **pending);

/* Adds the programs, with their last lines, of the first member that is not healthy while others are. A node that lets
 * nobody in has none. 0 or MEMORIES_NO_MEMORY. */
int units_watch_add_unhealthy(struct session *session, json_object *resources, json_object *programs);

#endif
