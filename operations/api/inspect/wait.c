/* wait.c - memories_wait: waits until a deployment has a certain status */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/clock.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/api/inspect/show.h"
#include "operations/api/outcome.h"
#include "operations/realize/assess.h"
#include "operations/record/find.h"
#include "operations/session/events.h"
#include "operations/session/verdict.h"

/* The pause between two looks. It is longer if each look calls a cloud. */
#define LOOK_EVERY_MS 500
#define LOOK_AFAR_EVERY_MS 5000
/* The time for the last check, which begins at the deadline. */
#define LAST_LOOK_MS 10000

static const char *const statuses[] = {
    "running", "stopped", "degraded", "starting", "failed", "deleted", "interrupted"
};

static int check_status(const char *status, memories_error **error)
{
    if (argument_given(status, "status", error))
        return MEMORIES_INVALID;
    if (text_is_among(status, statuses, ARRAY_COUNT(statuses)))
        return 0;
    return error_with_hint(error, MEMORIES_INVALID,
                           "wait for one of these statuses: running, stopped, degraded, starting, failed, interrupted "
                           "or deleted",
                           "\"%s\" is not a status that can be waited for", status);
}

/* The answer for a deployment that does not exist any more: only its audit trail is left. */
static memories_deployment *gone(memories_context *context, const char *id_or_name, memories_error **error)
{
    struct store *store = find_store_of_deleted(context, id_or_name, error);
    AUTO_FREE char *id = store ? store_audit_find_deleted(store, id_or_name) : NULL;
    if (store && !id)
        error_no_memory(error);
    AUTO_JSON json_object *trail = id ? store_audit_list(store, id, 1, error) : NULL;
    if (!trail)
        return NULL;
    if (!json_count(trail)) {
        error_set(error, MEMORIES_NOT_FOUND, "no deployment is known to have had the id or name \"%s\"", id);
        error_hint(error, "for a deleted deployment, specify its name or its full id");
        return NULL;
    }
    if (store_is_shared(store) && !json_find(trail, "event", "deleted")) {
        error_set(error, MEMORIES_NOT_FOUND,
                  "%s was removed from the shared state, and may still exist in another machine's "
                  "state directory",
                  id);
        error_hint(error, "see who removed the deployment with: memories events %s", id);
        return NULL;
    }
    json_object *json = json_build(JSON_TEXT("deployment_id", id), JSON_TEXT("id", id), JSON_TEXT("status", "deleted"));
    return json ? deployment_new(json, error) : error_null(error);
}

/* The status "failed" never changes by itself. As long as somebody works on the deployment, it may still be rolled back
 * or deleted. */
static int refuse_failed(const memories_deployment *deployment, const char *status, memories_error **error)
{
    const char *id = memories_deployment_id(deployment);
    if (strcmp(memories_deployment_status(deployment), "failed") || memories_deployment_holder(deployment, NULL))
        return 0;
    error_set(error, MEMORIES_FAILED, "%s will not become %s: its last change failed", id, status);
    error_hint(error, "see why with: memories events %s; try again with: memories resume %s", id, id);
    return MEMORIES_FAILED;
}

/* Whoever waits for an update in the background must not take the former configuration for the new one. */
static void warn_rolled_back(struct session *session)
{
    const char *failure = json_object_get_string(pending_get(session->record, PENDING_ROLLED_BACK));
    if (failure)
        session_printf(session, MEMORIES_EVENT_WARNING, NULL, "the last update of %s was rolled back: %s", session->id,
                       failure);
}

static bool has_status(const memories_deployment *deployment, const char *status)
{
    return deployment && !strcmp(memories_deployment_status(deployment), status);
}

/* Scripts for releases up to 1.1.0 wait for a copy that never writes its archive, or start a database after its user.
 */
static bool has_only_external_faults(json_object *verdict)
{
    json_each(conditions_of_status(verdict), condition) {
        bool is_external = json_says(condition, "part", PART_ARCHIVE) || json_says(condition, "part", PART_USES);
        if (!is_external && !condition_is_healthy(condition))
            return false;
    }
    return verdict != NULL;
}

/* *deployment stays NULL as long as the status is another one; then *other is replaced by what was seen. */
static int look(memories_context *context, char **id, const char *status, memories_deployment **deployment,
                memories_deployment **other, int64_t *pause_ms, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *record = find_record(context, *id, &problem);
    if (!record && memories_error_code(problem) == MEMORIES_NOT_FOUND && !strcmp(status, "deleted"))
        return (*deployment = gone(context, *id, error)) ? 0 : MEMORIES_NOT_FOUND;

    AUTO_SESSION struct session *session = record ? session_partial(context, record, &problem) : NULL;
    bool needs_topology = strcmp(status, "deleted") && strcmp(status, "stopped");
    if (!session || session_require_open(session, needs_topology, &problem))
        return error_move(error, STEAL(problem));

    AUTO_JSON json_object *verdict = NULL;
    memories_deployment *seen = show_deployment(session, status, &verdict, error);
    bool is_near = json_get_bool(session->provider->description, "cheap_read", false);
    *pause_ms = is_near ? LOOK_EVERY_MS : LOOK_AFAR_EVERY_MS;
    if (seen && strcmp(*id, session->id) != 0) { /* from now on the id is used: another deployment may get the name */
        free(*id);
        *id = strdup(session->id);
    }

    bool is_reached = has_status(seen, status);
    if (has_status(seen, "degraded") && !strcmp(status, "running")) {
        is_reached = !verdict_is_strict(session->record) && has_only_external_faults(verdict);
        if (is_reached || !has_status(*other, "degraded"))
            assess_warn(session, verdict);
    }
    if (is_reached)
        warn_rolled_back(session);
    else if (has_status(seen, "interrupted") && !has_status(*other, "interrupted"))
        session_printf(session, MEMORIES_EVENT_WARNING, NULL,
                       "no process is working on %s: it stays interrupted until the agent or `memories resume %s` "
                       "continues the operation",
                       session->id, session->id);
    if (!seen)
        return MEMORIES_FAILED;
    if (is_reached) {
        *deployment = seen;
        return 0;
    }
    memories_deployment_free(*other);
    *other = seen;
    return *id ? refuse_failed(seen, status, error) : error_no_memory(error);
}

memories_deployment *memories_wait(memories_context *context, const char *id, const char *status,
                                   memories_error **error)
{
    if (context_check(context, error) || argument_given(id, "id", error) || check_status(status, error))
        return NULL;
    context_begin(context);
    memories_deployment *deployment = NULL, *other = NULL;
    int64_t began_ms = clock_monotonic_ms(), limit_ms = context->patience_ms, pause_ms = 0;
    AUTO_FREE char *found = strdup(id);
    int failed = found ? 0 : error_no_memory(error);
    while (!failed && !deployment) {
        failed = look(context, &found, status, &deployment, &other, &pause_ms, error);
        int64_t left_ms = limit_ms ? began_ms + limit_ms - clock_monotonic_ms() : INT64_MAX;
        if (failed || deployment)
            break;
        if (atomic_load(&context->cancel))
            failed = error_set(error, MEMORIES_CANCELLED, "stopped on request");
        else if (left_ms <= 0)
            failed = error_set(error, MEMORIES_TIMEOUT, "%s is not %s after %lld s: its status is %s", found, status,
                               (long long)(limit_ms / 1000), memories_deployment_status(other));
        else
            clock_wait(MIN(pause_ms, left_ms), &context->cancel);

        if (left_ms - pause_ms < LAST_LOOK_MS)
            context_set_limit(context, MIN(limit_ms, LAST_LOOK_MS));
    }
    memories_deployment_free(other);
    return deployment;
}
