/* run.h - runs the engine for a session, and waits until the topology works as a whole */
#ifndef OPERATIONS_CONVERGE_RUN_H
#define OPERATIONS_CONVERGE_RUN_H

#include "operations/session/session.h"

/* Calls the topology's `converge` until the answer is "done". */
int session_converge(struct session *session, memories_error **error);
/* The same between two turns. unchanged: {node: true} of those whose turn has not come, and whose programs may fail. */
int session_converge_except(struct session *session, json_object *unchanged, memories_error **error);
/* As session_converge, but only until no program uses the data of the nodes: for a topology with "live_data"
 * (operations/backup/restore_live.c). The next session_converge starts the programs again. */
int session_quiesce(struct session *session, memories_error **error);
/* If that has set session->stopped: starts those programs, and repairs nothing else. */
int session_start_stopped(struct session *session, memories_error **error);
/* Runs the engine until the resources are as in `desired` (array of lowered resources; NULL: nothing is wanted). */
int session_run_engine(struct session *session, json_object *desired, bool stopped, memories_error **error);
/* The same with exceptions, see engine.h; NULL: none. */
int session_run_engine_except(struct session *session, json_object *desired, bool stopped,
                              const struct engine_exceptions *exceptions, memories_error **error);
/* Recorded resources as a desired state that changes nothing. New reference; NULL without memory. */
json_object *desired_as_recorded(json_object *recorded);

#endif
