/*
 * migration.h - the journal of `migrate`, which both deployments have as PENDING_MIGRATION
 *
 * docs/internals/formats.md describes its members. operations/migration does the work.
 */
#ifndef OPERATIONS_RECORD_MIGRATION_H
#define OPERATIONS_RECORD_MIGRATION_H

#include <json-c/json.h>

#include <memories/memories.h>

enum migration_phase {
    MIGRATION_NONE,
    MIGRATION_PREPARE, /* the source serves, and the target is built beside it */
    MIGRATION_COPY,    /* the source is halted, and its data are read */
    MIGRATION_START,   /* the target has the name, and gets the addresses and the data */
    MIGRATION_FINISH,  /* the target may have taken writes; the source is settled, and the users follow */
    MIGRATION_DONE,
    MIGRATION_ABORT,  /* the target has taken no write: it is deleted, and the source serves again */
    MIGRATION_LEAVE,  /* going back after FINISH: the target stops */
    MIGRATION_RETURN, /* the source has the name again, and starts */
    MIGRATION_UNDONE,
};

/* journal: may be NULL. */
enum migration_phase migration_phase_of(json_object *journal);
int migration_set_phase(json_object *journal, enum migration_phase phase);

/* Whether `resume` has to go on with a migration. */
bool migration_is_unfinished(json_object *record);
/* Whether it is the source of such a migration. Its status does not tell: it serves during some of the phases. */
bool migration_holds_source(json_object *record);
/* Whether it is the target of such a migration, and may have accepted writes. */
bool migration_has_handed_over(json_object *record);
/* Whether another deployment has taken its place, so that it must stay stopped. */
bool migration_has_retired(json_object *record);
/* Why its last migration was rolled back, if no user has been told; or NULL. Borrowed. */
const char *migration_failure(json_object *record);
/* MEMORIES_CONFLICT if other work could start a second copy, or change what is being copied. */
int migration_refuse_work(json_object *record, memories_error **error);

#endif
