/* run.h - runs the engine for a session */
#ifndef OPERATIONS_CONVERGE_RUN_H
#define OPERATIONS_CONVERGE_RUN_H

#include "operations/session/session.h"

/* Runs the engine until the resources are as in `desired` (array of lowered resources; NULL: nothing is wanted). */
int session_run_engine(struct session *session, json_object *desired, bool stopped, memories_error **error);
/* The same with exceptions, see engine.h. */
int session_run_engine_except(struct session *session, json_object *desired, bool stopped,
                              const struct engine_exceptions *exceptions, memories_error **error);
/* Recorded resources as a desired state that changes nothing. New reference; NULL without memory. */
json_object *desired_as_recorded(json_object *recorded);

/* ---- entrances.c: tells in a deployment's result where clients come in, and which DNS records lead them there ---- */

/* Warns of what has changed since the result on record. resources: NULL without gateways. 0 or non-zero. */
int entrances_put(struct session *session, json_object *resources, json_object *result);

/* [{"name", "type", "value"}] for a spec's sites at these addresses or host names. New reference. */
json_object *entrances_dns_records(json_object *sites, json_object *hosts);

/* ---- growth.c: the file systems of disks that have grown, which follow while the services run ---- */

/* For a plan that is about to run: records the nodes whose disks it enlarges, as PENDING_GROWING. */
int growth_note(struct session *session, const struct plan *plan, memories_error **error);

/* The step in which these nodes enlarge their file systems. If one can't, that is a warning: its next boot does it. */
int growth_finish(struct session *session, memories_error **error);

/* ---- new_keys.c: new keys for nodes that replace others ----
 *
 * The disk of a machine that was lost, broken or given back still has the node's private key. So the node that replaces
 * it gets another key, whatever the reason for the replacement is. */

/* To be called before `plan` is run. A key that several nodes share stays as it is, because the others have it too. */
int new_keys_make(struct session *session, const struct plan *plan, memories_error **error);

#endif
