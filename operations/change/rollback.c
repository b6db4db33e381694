/* rollback.c - goes back to a configuration that has worked, see rollback.h */
#include "operations/change/rollback.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/backup/restore_record.h"
#include "operations/change/change.h"
#include "operations/change/connection.h"
#include "operations/change/last_good.h"
#include "operations/change/redesign.h"
#include "operations/change/releases.h"
#include "operations/change/way_back.h"
#include "operations/data/data_disks.h"
#include "operations/preview/service_changes.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"

static bool has_data_disk(const struct session *session, json_object *resources, json_object *machine)
{
    AUTO_JSON json_object *disks = data_disks_sound(session, resources);
    return json_get(disks, resource_node(machine));
}

/* Whether the provider has failed for good, and has left a node off, broken or with only its data disk: for example
 * because there is no quota for its new size, or its new program can't be executed. in_update: only nodes whose update
 * is unfinished count. */
static bool leaves_node_down(struct session *session, const memories_error *problem, bool in_update)
{
    bool may_pass = memories_error_retryable(problem) && memories_error_code(problem) != MEMORIES_CAPACITY;
    AUTO_JSON json_object *resources = may_pass ? NULL : session_refresh(session, NULL);
    json_each(resources, resource) {
        enum resource_state state = resource_state(resource);
        bool lacks_successor = state == RESOURCE_PLANNED && resource_generation(resource) > 1;
        if (lacks_successor && session_type_is(session, resource, "is_node") &&
            has_data_disk(session, resources, resource))
            return true;

        bool is_down = resource_node(resource) && (state == RESOURCE_STOPPED || state == RESOURCE_BROKEN);
        if (is_down && (!in_update || text_equals(resource_doubt(resource), operation_name(OPERATION_UPDATE))))
            return true;
    }
    return false;
}

/* Unlike a program that does not start, a refusal leaves nothing on the node to look at. */
static bool is_refusal(const memories_error *problem)
{
    int code = memories_error_code(problem);
    return code == MEMORIES_QUOTA || code == MEMORIES_CAPACITY || code == MEMORIES_DENIED ||
           (code == MEMORIES_INVALID && problem->http_status);
}

static bool is_due(struct session *session, bool wants_nodes_on, const memories_error *problem)
{
    const char *wish = json_get_string(pending_get(session->record, PENDING_UNTRIED), "roll_back");
    int code = memories_error_code(problem);
    /* Whoever has stopped the update, or works on the deployment now, goes on from here. */
    if (!pending_get(session->record, PENDING_UNTRIED) || !session->lease || code == MEMORIES_CANCELLED ||
        code == MEMORIES_BUSY)
        return false;
    if (wish)
        return !strcmp(wish, AFTER_ANY_FAILURE) || problem->is_unhealthy || leaves_node_down(session, problem, false);
    /* The way back from a way back leads nowhere. */
    bool is_going_back = json_get_string(pending_get(session->record, PENDING_UNTRIED), "failure");
    return wants_nodes_on && !is_going_back && record_result(session->record) && is_refusal(problem) &&
           leaves_node_down(session, problem, true);
}

/* The rollback has succeeded, so the advice on how to finish the update is removed. Advice about the cause stays. */
static void advise_corrected(const struct session *session, memories_error **error)
{
    for (memories_error *one = *error; one; one = one->next) {
        if (one->hint_needs_deployment)
            free(STEAL(one->hint));
        free(STEAL(one->deployment_id));
    }
    AUTO_FREE char *kept = STEAL((*error)->hint);
    bool says_so = kept && !strncmp(kept, "correct ", strlen("correct "));
    const char *health = text_equals(record_status(session->record), "degraded") ? "but is degraded" : "and is healthy";
    error_hint(error, "%s%s%s was rolled back to its last working configuration, %s%s", kept ? kept : "",
               kept ? "; " : "", session->id, health,
               says_so ? "" : "; correct the new configuration and update again");
}

/* A configuration that has worked may fail now because of the data: a new version may have migrated them. */
static void advise_backup(const struct session *session, const memories_error *problem, memories_error **error)
{
    bool has_backups = restore_has_files(session->topology) || session->topology->ops.topology.restore;
    if (!has_backups || !(problem->is_unhealthy || problem->is_from_converge || problem->output))
        return;
    AUTO_FREE char *kept = STEAL((*error)->hint);
    error_deployment_hint(error,
                          "%s%sif the new version has changed the data, restore the previous data with: memories "
                          "restore %s FILE",
                          kept ? kept : "", kept ? "; " : "", session->id);
}

/* Adds that the return has failed as well. Takes `problem` over. */
static void advise_left(const struct session *session, memories_error *problem, memories_error **error)
{
    memories_error *more = NULL;
    error_set(&more, memories_error_code(problem), "%s could not be rolled back to its last working configuration",
              session->id);
    error_cause(&more, "%s", memories_error_message(problem));
    error_hint(&more, "the deployment is left in its current state; check the status with: memories status %s",
               session->id);
    advise_backup(session, problem, &more);
    memories_error_free(problem);
    error_chain(error, more);
}

/* Tells the way back from a configuration that stays on record although the provider refuses it. */
static void advise_way_back(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *working = NULL;
    if (!pending_get(session->record, PENDING_UNTRIED) || !is_refusal(*error) ||
        store_release_find(session->store, session->id, STORE_LATEST_RELEASE, &working, NULL) || !working)
        return;
    AUTO_FREE char *kept = STEAL((*error)->hint);
    error_hint(error, "%s%scontinue with: memories resume %s; or roll back with: memories update %s --rollback",
               kept ? kept : "", kept ? "; " : "", session->id, session->id);
}

/* failure: as in struct update. The update borrows from the release. */
static struct update update_to(json_object *release, const char *failure)
{
    return (struct update){ .reason = FOR_ROLL_BACK,
                            .config = record_config(release),
                            .former_secrets = record_secrets(release),
                            .former_spec = record_spec(release),
                            .former_choices = record_choices(release),
                            .restores = releases_number(release),
                            .failure = failure };
}

static void announce(struct session *session, json_object *release, const char *failure)
{
    if (!failure && record_is_release(session->record) && releases_are_same(release, session->record))
        return;
    session_printf(session, MEMORIES_EVENT_PHASE, "roll back", "rolling back to %srelease %" PRId64,
                   failure ? "the last working configuration, " : "", releases_number(release));
}

/* Makes the deployment what it was. The session must be locked. */
static int go_back(struct session *session, json_object *release, const char *failure, uint32_t flags,
                   memories_error **error)
{
    const struct update update = update_to(release, failure);
    AUTO_JSON json_object *detail = json_object_new_object();
    announce(session, release, failure);
    session_audit(session, "roll back", json_set_int(detail, "release", update.restores) ? NULL : STEAL(detail));
    return connection_use_release(session, release, error) ? MEMORIES_FAILED
                                                           : change_carry_out(session, &update, flags, error);
}

/* If this process is killed, or works unattended, the next `resume` has to report the failure. The note of a restore
 * takes precedence. The rollback continues even if this can't be stored. */
static void note_unreported(struct session *session, bool is_unreported)
{
    bool is_of_restore = json_object_is_type(pending_get(session->record, PENDING_UNDONE), json_type_string);
    if (session->lease && !is_of_restore)
        session_set_pending(session, PENDING_UNDONE, is_unreported ? json_object_new_boolean(true) : NULL, NULL);
}

void rollback_if_due(struct session *session, bool wants_nodes_on, memories_error **error)
{
    if (!*error)
        return;
    if (!is_due(session, wants_nodes_on, *error)) {
        advise_way_back(session, error);
        return;
    }
    memories_error *problem = NULL;
    /* The way back gets as much time as the update had. If that time was too short, it gets as much as it needs. */
    bool is_limited = session->options.timeout_ms && !session_is_out_of_time(session);
    session_set_timeout(session, is_limited ? session->options.timeout_ms : 0);
    AUTO_JSON json_object *working = way_back_last_good(session, &problem);

    note_unreported(session, true);
    if (working && !go_back(session, working, memories_error_message(*error), 0, &problem)) {
        advise_corrected(session, error);
        return;
    }

    if (!session->context->purpose.remark)
        note_unreported(session, false);
    advise_left(session, problem, error);
}

int rollback_run(struct session *session, json_object *release, uint32_t flags, memories_error **error)
{
    AUTO_JSON json_object *former_result = json_ref(record_result(session->record));
    memories_error *problem = NULL;
    int failed = go_back(session, release, NULL, flags, &problem);
    service_changes_say_addresses(session, former_result);
    if (problem)
        advise_backup(session, problem, &problem);
    error_move(error, problem);
    return failed;
}

char *rollback_plan_text(struct session *session, json_object *release, memories_error **error)
{
    const struct update update = update_to(release, NULL);
    return connection_use_release(session, release, error) ? NULL : redesign_plan_text(session, &update, error);
}
