/*
 * migration.h - hands a deployment, the source, over to a new one of another topology, the target
 *
 * Both records have the journal (operations/record/migration.h), and one transaction changes both. Each phase can be
 * repeated. The target answers clients only when it has the data, and the source is halted before these are read.
 */
#ifndef OPERATIONS_MIGRATION_MIGRATION_H
#define OPERATIONS_MIGRATION_MIGRATION_H

#include "operations/record/migration.h"
#include "operations/session/session.h"

/* ---- forecast.c: leaves all as it is ---- */

/* Whether this deployment can be handed over to such a topology at all. */
int migration_check_source(struct session *source, const char *topology, memories_error **error);
/* What the migration to this design would do: the result of memories_migrate for a dry run. It adds to the
 * design's notes, and may read the source's record again. New reference. */
json_object *migration_forecast(struct session *source, struct session *target, const struct blueprint *design,
                                memories_error **error);

/* ---- migration.c: each returns the record of the deployment that serves in the end, as a new reference ---- */

/* source: locked. record: the target's, which is not stored yet. The forecast's losses are accepted. */
json_object *migration_begin(struct session *source, struct session *target, json_object *record, json_object *forecast,
                             memories_error **error);
/* session: either of the two, not locked. */
json_object *migration_resume(struct session *session, memories_error **error);
json_object *migration_undo(struct session *session, uint32_t flags, memories_error **error);

/* MEMORIES_CONFLICT for the target of an interrupted rollback: its source may be lost, so that comes first. */
int migration_guard_deletion(struct session *session, memories_error **error);
/* The error of a user's `resume` if a migration was rolled back unattended. It is reported once. */
int migration_report_failure(struct session *session, memories_error **error);

#endif
