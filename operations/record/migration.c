/* migration.c - the journal of `migrate`, see migration.h */
#include "operations/record/migration.h"

#include "core/base/error.h"
#include "operations/record/pending.h"
#include "operations/record/record.h"

/* The names are part of the store's format. */
static const char *const phases[] = {
    [MIGRATION_PREPARE] = "prepare", [MIGRATION_COPY] = "copy",     [MIGRATION_START] = "start",
    [MIGRATION_FINISH] = "finish",   [MIGRATION_DONE] = "done",     [MIGRATION_ABORT] = "abort",
    [MIGRATION_LEAVE] = "leave",     [MIGRATION_RETURN] = "return", [MIGRATION_UNDONE] = "undone",
};

enum migration_phase migration_phase_of(json_object *journal)
{
    for (enum migration_phase phase = MIGRATION_PREPARE; phase < ARRAY_COUNT(phases); phase++)
        if (json_says(journal, "phase", phases[phase]))
            return phase;
    return MIGRATION_NONE;
}

int migration_set_phase(json_object *journal, enum migration_phase phase)
{
    return json_set_string(journal, "phase", phases[phase]);
}

static enum migration_phase phase_of(json_object *record)
{
    return migration_phase_of(pending_get(record, PENDING_MIGRATION));
}

static bool is_source(json_object *record)
{
    return json_says(pending_get(record, PENDING_MIGRATION), "source", record_id(record));
}

bool migration_is_unfinished(json_object *record)
{
    enum migration_phase phase = phase_of(record);
    return phase != MIGRATION_NONE && phase != MIGRATION_DONE && phase != MIGRATION_UNDONE &&
           !record_has_goal(record, "deleted");
}

bool migration_holds_source(json_object *record)
{
    return migration_is_unfinished(record) && is_source(record);
}

bool migration_has_handed_over(json_object *record)
{
    return phase_of(record) == MIGRATION_FINISH && !is_source(record);
}

bool migration_has_retired(json_object *record)
{
    return phase_of(record) == (is_source(record) ? MIGRATION_DONE : MIGRATION_UNDONE) &&
           !record_has_goal(record, "deleted");
}

const char *migration_failure(json_object *record)
{
    if (phase_of(record) != MIGRATION_NONE)
        return NULL;
    return json_get_string(pending_get(record, PENDING_MIGRATION), "failure");
}

static int refuse_retired(json_object *record, memories_error **error)
{
    json_object *journal = pending_get(record, PENDING_MIGRATION);
    const char *id = record_id(record), *backup = json_get_string(journal, "backup");
    error_set(error, MEMORIES_CONFLICT, "%s must stay stopped: %s has replaced it", id,
              json_get_string(journal, is_source(record) ? "target" : "source"));
    if (is_source(record))
        error_hint(error, "to return to this deployment, run: memories migrate %s --undo", id);
    else if (backup)
        error_hint(error, "to read its data, run: memories deploy --from %s --name NEW", backup);
    else
        error_hint(error, "delete the old deployment when you no longer need its data: memories delete %s", id);
    return MEMORIES_CONFLICT;
}

int migration_refuse_work(json_object *record, memories_error **error)
{
    if (migration_has_retired(record))
        return refuse_retired(record, error);

    /* A target that has failed after the handover may need an update. */
    if (!migration_is_unfinished(record) || migration_has_handed_over(record))
        return 0;

    const char *id = record_id(record);
    if (phase_of(record) > MIGRATION_DONE) {
        error_set(error, MEMORIES_CONFLICT, "the rollback of the migration of %s is not finished", id);
        error_hint(error, "continue with: memories resume %s", id);
        return MEMORIES_CONFLICT;
    }

    error_set(error, MEMORIES_CONFLICT, "the migration of %s is not finished", id);
    error_hint(error, "finish the migration with: memories resume %s; or roll back with: memories migrate %s --undo",
               id, id);
    return MEMORIES_CONFLICT;
}
