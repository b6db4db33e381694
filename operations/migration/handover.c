/* handover.c - moves the name, the addresses and the users between the two deployments, see steps.h */
#include "common/base/array.h"
#include "core/base/json.h"
#include "operations/blueprint/used.h"
#include "operations/change/users.h"
#include "operations/migration/steps.h"
#include "operations/realize/realize.h"
#include "operations/realize/switching.h"
#include "operations/record/find.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/uses/uses.h"

/* ---- The journal and the names ---- */

static int lock(struct session *session, memories_error **error)
{
    return !session || session->lease ? 0 : session_lock(session, error);
}

int handover_lock(struct migration *migration, memories_error **error)
{
    return FIRST_FAILURE(lock(migration->source, error), lock(migration->target, error));
}

/* What becomes of one deployment with a phase. Members that are NULL stay as they are. */
struct role {
    const char *name; /* the member of the journal that has it */
    const char *goal, *status;
};

static const struct {
    struct role source, target;
} roles[MIGRATION_UNDONE + 1] = {
    [MIGRATION_COPY] = { .source = { .status = "stopping" } },
    [MIGRATION_START] = { { "source_name", "stopped", "stopping" }, { .name = "name" } },
    [MIGRATION_ABORT] = { { .name = "name" }, { "target_name", "deleted", "deleting" } },
    [MIGRATION_LEAVE] = { .target = { NULL, "stopped", "stopping" } },
    [MIGRATION_RETURN] = { { "name", NULL, "resuming" }, { .name = "target_name" } },
};

/* New reference; NULL without memory. */
static json_object *list_changes(const struct session *session, json_object *journal, const struct role *role)
{
    const char *name = role->name ? json_get_string(journal, role->name) : NULL;
    AUTO_JSON json_object *changes =
        json_build(JSON_OPTIONAL_TEXT("name", name), JSON_OPTIONAL_TEXT("goal", role->goal),
                   JSON_OPTIONAL_TEXT("status", role->status));
    AUTO_JSON json_object *copy = json_copy(journal);
    if (!changes || !copy || pending_put(changes, session->record, PENDING_MIGRATION, STEAL(copy)))
        return NULL;
    return STEAL(changes);
}

static int note_changes(struct session *session, json_object *changes, memories_error **error)
{
    if (json_set_all(session->record, changes))
        return error_no_memory(error);
    return text_equals(session->name, record_name(changes)) || !record_name(changes)
               ? 0
               : session_follow_name(session, error);
}

static int record_one(struct session *session, json_object *journal, const struct role *role, memories_error **error)
{
    AUTO_JSON json_object *changes = list_changes(session, journal, role);
    if (!changes)
        return error_no_memory(error);
    return FIRST_FAILURE(session_update(session, json_ref(changes), error), note_changes(session, changes, error));
}

/* The one that gives the name up comes first. */
static int record_both(struct migration *migration, enum migration_phase phase, memories_error **error)
{
    struct session *source = migration->source, *target = migration->target;
    AUTO_JSON json_object *of_source = list_changes(source, migration->journal, &roles[phase].source);
    AUTO_JSON json_object *of_target = list_changes(target, migration->journal, &roles[phase].target);
    if (!of_source || !of_target)
        return error_no_memory(error);

    int failed;
    if (phase == MIGRATION_START)
        failed = store_deployment_update_both(source->store, source->lease, of_source, target->lease, of_target, error);
    else
        failed = store_deployment_update_both(source->store, target->lease, of_target, source->lease, of_source, error);
    return FIRST_FAILURE(failed, note_changes(source, of_source, error), note_changes(target, of_target, error));
}

static int record_phase(struct migration *migration, enum migration_phase phase, memories_error **error)
{
    if (!migration->target)
        return record_one(migration->source, migration->journal, &roles[phase].source, error);
    if (!migration->source)
        return record_one(migration->target, migration->journal, &roles[phase].target, error);
    return record_both(migration, phase, error);
}

int handover_enter(struct migration *migration, enum migration_phase phase, memories_error **error)
{
    int failed = handover_lock(migration, error);
    if (failed)
        return failed;
    if (migration_set_phase(migration->journal, phase))
        return error_no_memory(error);

    failed = record_phase(migration, phase, error);

    /* What follows a failure has to go by the phase that is on record. */
    const struct session *any = migration->source ? migration->source : migration->target;
    if (failed)
        migration_set_phase(migration->journal, migration_phase_of(pending_get(any->record, PENDING_MIGRATION)));
    return failed;
}

/* ---- Addresses and ports ---- */

bool handover_shares_place(const struct migration *migration)
{
    return json_count(json_get(migration->journal, "inherited"));
}

/* Records the resources with which the deployment has its addresses and ports, or leaves them to the other one. */
static int set_yielded(struct session *session, bool yields, memories_error **error)
{
    if (json_get_bool(record_choices(session->record), "yielded", false) == yields)
        return 0;

    AUTO_BLUEPRINT struct blueprint blueprint = { .spec = json_ref(record_spec(session->record)),
                                                  .secrets = json_ref(record_secrets(session->record)),
                                                  .choices = json_copy(record_choices(session->record)) };
    if (json_set_bool(blueprint.choices, "yielded", true))
        return error_no_memory(error);
    if (!yields)
        json_object_object_del(blueprint.choices, "yielded");

    int failed = blueprint_lower_again(session->provider, session->instance, &session->environment, &blueprint, error);
    if (failed)
        return failed;

    AUTO_JSON json_object *changes = json_object_new_object();
    if (record_set_choices(changes, json_ref(blueprint.choices)) ||
        record_set_resources(changes, json_ref(blueprint.resources)))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

int handover_vacate(const struct migration *migration, struct session *session, memories_error **error)
{
    session_set_reason(session, FOR_STOP);
    int failed = switch_off_all(session, error);
    if (failed || !handover_shares_place(migration))
        return failed;

    session_printf(session, MEMORIES_EVENT_PHASE, "migrate", "%s is releasing its addresses and ports",
                   uses_name_of(session->record));
    return FIRST_FAILURE(set_yielded(session, true, error), switch_off_all(session, error));
}

int handover_restart_source(struct migration *migration, memories_error **error)
{
    struct session *source = migration->source;
    session_printf(source, MEMORIES_EVENT_PHASE, "migrate", "starting %s again", source->id);
    session_set_reason(source, FOR_START);
    return FIRST_FAILURE(set_yielded(source, false, error), session_set_goal(source, "running", "resuming", error),
                         session_realize(source, true, error));
}

int handover_reinstate_target(struct migration *migration, memories_error **error)
{
    struct session *target = migration->target;
    session_printf(target, MEMORIES_EVENT_PHASE, "migrate", "starting %s again, because the old deployment is deleted",
                   target->id);

    static const char *const outdated[] = { "has_writes", "backup", "pause_ms", "status" };
    array_each(outdated, ARRAY_COUNT(outdated), key)
        json_object_object_del(migration->journal, *key);

    return FIRST_FAILURE(set_yielded(target, false, error), session_set_goal(target, "running", "resuming", error),
                         handover_enter(migration, MIGRATION_START, error));
}

void handover_settle_stopped(struct session *session)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (!session || text_equals(record_status(session->record), "stopped"))
        return;

    session_set_reason(session, FOR_STOP);
    if (session_realize(session, true, &problem))
        session_printf(session, MEMORIES_EVENT_WARNING, "migrate",
                       "%s no longer serves requests, but its machines may still be running: %s; run: memories stop "
                       "%s",
                       session->id, memories_error_message(problem), session->id);
}

/* ---- The users ---- */

void handover_update_users(struct session *serving, const char *previous)
{
    AUTO_JSON json_object *all = find_all_records(serving->context, NULL);
    json_each(all, brief) {
        AUTO_JSON json_object *user = find_record(serving->context, record_id(brief), NULL);
        json_object *used = json_get(uses_get(record_spec(user), "used"), "ids");
        if (!json_has_string(used, previous) || record_has_goal(user, "deleted") || migration_has_retired(user))
            continue;

        const char *name = uses_name_of(user);
        session_printf(serving, MEMORIES_EVENT_PHASE, "migrate", "updating %s, which uses the migrated deployment",
                       name);
        AUTO_ERROR memories_error *problem = NULL;
        if (user_update(serving->context, user, &problem))
            session_printf(serving, MEMORIES_EVENT_WARNING, "migrate",
                           "%s was not switched over to %s: %s; run: memories update %s", name, serving->id,
                           memories_error_message(problem), name);
    }
}
