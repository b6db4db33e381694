/* assess.h - collects the conditions of all parts, so that every command reports the same status */
#ifndef OPERATIONS_REALIZE_ASSESS_H
#define OPERATIONS_REALIZE_ASSESS_H

#include "operations/session/session.h"
#include "operations/status/disk_space.h"

/* Returns the status document with all conditions. New reference. flags: of enum inspect_flags. space: a measurement
 * that has begun; NULL: disks are measured only if one may have been full at the last check. */
json_object *assess_deployment(struct session *session, json_object *resources, unsigned flags,
                               struct disk_space *space, memories_error **error);

/* The same when work has converged. What the work has waited for is not checked again. Also records which data the
 * deployment has, and warns of each fault. address_checks: the result of traffic_await_addresses. */
json_object *assess_converged(struct session *session, json_object *address_checks, memories_error **error);

/* For work that ends without converging: puts the verdict and the roles into the session's copy of a "running" record.
 * recovery_ms: how long the service may take to recover from that work. */
int assess_result(struct session *session, int64_t recovery_ms, memories_error **error);
/* The same for a record that was just recovered. It checks as much as `show` does. */
int assess_adopted(struct session *session, memories_error **error);

/* Whether a command that only reads the machines should check the parts too. A cloud's nodes may not be reachable, so
 * they are asked only if the last check found a fault. */
bool assess_is_due(const struct session *session);

/* Warns of each fault. status: may be NULL. */
void assess_warn(struct session *session, json_object *status);

/* A verdict as results and lists show it: "running", "starting", "degraded", or "unknown" for NULL. */
const char *assess_summary(json_object *status);

/* Stores a verdict for `list`, unless work is in progress. word: may be NULL. */
void assess_remember(const struct session *session, const char *word);

#endif
