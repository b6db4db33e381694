/* watchdog.h - the way back of nodes that can't start by themselves what is stopped, such as those that are switched
 * off */
#ifndef OPERATIONS_NODE_WATCHDOG_H
#define OPERATIONS_NODE_WATCHDOG_H

#include "operations/node/way_back.h"

enum watchdog_task {
    WATCHDOG_START,  /* switches the machines on, and leaves the rest of the work to memories_resume */
    WATCHDOG_FINISH, /* resumes all of it */
};

/* Opens a way back on this machine, which runs memories-watchdog if this process is killed or halted. An installation
 * without that program has none: *way stays NULL. Call watchdog_close also after a failure. */
int watchdog_open(struct session *session, enum watchdog_task task, struct way_back **way, memories_error **error);
/* Calls it off, unless this session has lost its lease before all was started again. Returns whether it goes to work.
 */
bool watchdog_close(struct session *session, struct way_back *way, bool has_started);

/* ---- Which work it takes over ---- */

/* Whether this process is the watchdog of a cluster. It brings back the member whose turn was cut off; whether the
 * others follow, or the update is rolled back, is for a person to say. */
bool watchdog_finishes_one_turn(const struct session *session);
/* Whether an update takes all nodes at once. None may serve until its new version has been judged, so switching them on
 * is not enough: that is work for watchdog_hand_over. */
bool watchdog_is_for_all(const struct session *session);
/* watchdog_open for a pending restore that stops all that serves, unless this process is told to stop. */
int watchdog_guard_restore(struct session *session, struct way_back **way, memories_error **error);
/* After the loss of the lease, as when the state's bucket is away: has the watchdog finish such an update or restore,
 * and adds that to the error. It does not if this machine has slept during the work, since others may have done
 * anything meanwhile. */
void watchdog_hand_over(struct session *session, int64_t suspended_ms, memories_error **error);

#endif
