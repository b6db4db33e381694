/*
 * hooks.h - the commands by which a workload makes its files stand still, so that a backup needs no stop
 *
 * They are in the spec: {"backup": {"before": [words], "after": [words], "timeout_s"}}. Before `before` runs,
 * PENDING_HELD is recorded, and `after` waits on the node as the way back. Whoever still finds PENDING_HELD on a
 * deployment runs `after` again.
 */
#ifndef OPERATIONS_BACKUP_HOOKS_H
#define OPERATIONS_BACKUP_HOOKS_H

#include "operations/node/way_back.h"

bool hooks_are_given(const struct session *session);
/* The entry of the data directory of which `before` makes a copy that the backup has in its place; or NULL. Such
 * commands only spare the workload a stop, so they count as not given where the provider can't run them. */
const char *hooks_left_out(const struct session *session);

/* Runs `before`. The caller has to call hooks_end, even after a failure. */
int hooks_begin(struct session *session, struct way_back **way, memories_error **error);
/* Runs `after` by taking `way`; with NULL, if PENDING_HELD says so. */
int hooks_end(struct session *session, struct way_back *way, memories_error **error);
/* The same for a deployment that was just started. Its program may have restarted since, so a failure is only a
 * warning. */
int hooks_catch_up(struct session *session, memories_error **error);

#endif
