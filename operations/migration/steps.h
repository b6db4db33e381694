/* steps.h - what the files of this folder share; all others use migration.h */
#ifndef OPERATIONS_MIGRATION_STEPS_H
#define OPERATIONS_MIGRATION_STEPS_H

#include "operations/migration/migration.h"

struct migration {
    struct session *source, *target; /* NULL for one that has no record */
    json_object *journal;
    struct way_back *watchdog; /* resumes the work if this process is killed while nothing serves */
};

/* A phase: it ends by entering the next one. */
typedef int migration_step(struct migration *migration, memories_error **error);

/* ---- handover.c: what both directions do ---- */

/* Takes the leases that the main path has released. */
int handover_lock(struct migration *migration, memories_error **error);
/* Records a phase. With those in which the name changes hands, one transaction records the names and goals too. */
int handover_enter(struct migration *migration, enum migration_phase phase, memories_error **error);
/* Whether the target takes over addresses or ports of the source. */
bool handover_shares_place(const struct migration *migration);
/* Stops a deployment, and has it give these up. */
int handover_vacate(const struct migration *migration, struct session *session, memories_error **error);
/* Starts the source, with these again. */
int handover_restart_source(struct migration *migration, memories_error **error);
/* Ends an undo whose source is deleted: the target gets its name, addresses and ports back, in the phase START. */
int handover_reinstate_target(struct migration *migration, memories_error **error);
/* Brings a deployment that has lost its place to the status "stopped". A failure is a warning. */
void handover_settle_stopped(struct session *session);
/* Has the users of `previous`, an id, follow the name to `serving`. A failure is a warning. */
void handover_update_users(struct session *serving, const char *previous);

/* ---- forward.c ---- */

migration_step forward_prepare, forward_copy, forward_start, forward_finish;
/* Whether the target may hold writes that the source lacks. */
bool forward_may_have_writes(const struct migration *migration);

/* ---- backward.c ---- */

migration_step backward_abort, backward_leave, backward_return;

#endif
