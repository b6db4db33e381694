/* restart.c - memories_restart: switches nodes off and on again in turns, or restarts one service */
#include "operations/converge/restart.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/api/outcome.h"
#include "operations/backup/restore_record.h"
#include "operations/change/service_restart.h"
#include "operations/context/unwell.h"
#include "operations/converge/admit.h"
#include "operations/converge/copies.h"
#include "operations/realize/realize.h"
#include "operations/realize/restarts.h"
#include "operations/realize/revive.h"
#include "operations/realize/turns.h"
#include "operations/record/names.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/verdict.h"

/* The given names, or the names of all nodes in the order of the spec. New reference. */
static json_object *choose_nodes(struct session *session, const char *const *given, memories_error **error)
{
    if (!session->provider->ops.provider.power) {
        error_set(error, MEMORIES_UNSUPPORTED, "provider %s does not support stopping machines",
                  session->provider->name);
        return NULL;
    }
    json_object *nodes = record_nodes(session->record);
    AUTO_JSON json_object *names = given ? json_object_new_array() : names_of_hosts(session->record, NULL);
    int failed = !names;
    for (size_t i = 0; !failed && given && given[i]; i++) {
        if (!json_find(nodes, "name", given[i])) {
            error_set(error, MEMORIES_NOT_FOUND, "%s has no node \"%s\"", session->id, given[i]);
            error_hint(error, "list the nodes with `memories status %s`", session->id);
            return NULL;
        }
        failed = !json_has_string(names, given[i]) && json_add_string(names, given[i]);
    }
    return failed ? error_null(error) : STEAL(names);
}

/* Adds the nodes whose turn is still to come in an earlier restart. */
static int add_pending(const struct session *session, json_object *names)
{
    json_object *pending = pending_get(session->record, PENDING_RESTART);
    return json_get(pending, "service") ? 0 : json_add_missing(names, json_get_array(pending, "nodes"));
}

static int record_turns(struct session *session, const char *const *nodes, memories_error **error)
{
    AUTO_JSON json_object *names = choose_nodes(session, nodes, error);
    if (!names)
        return MEMORIES_FAILED;
    AUTO_JSON json_object *restart = json_object_new_object();
    if (add_pending(session, names) || json_set(restart, "nodes", json_ref(names)))
        return error_no_memory(error);
    int failed = turns_check(session, names, error);
    return failed ? failed : session_set_pending(session, PENDING_RESTART, STEAL(restart), error);
}

/* On all nodes that have it. */
static int record_service(struct session *session, const struct memories_restart_options *options,
                          memories_error **error)
{
    if (options->nodes)
        return error_with_hint(error, MEMORIES_INVALID, "specify either the service or the nodes, not both",
                               "service %s can only be restarted on all of its nodes, not on selected nodes",
                               options->service);
    return service_restart_record(session, options->service, error);
}

static int restart_at_once(struct session *session, const char *const *nodes, memories_error **error)
{
    AUTO_JSON json_object *names = restore_refuse_pending(session, error) ? NULL : choose_nodes(session, nodes, error);
    if (!names)
        return MEMORIES_FAILED;
    AUTO_JSON json_object *chosen = json_name_set(names, NULL);
    session_set_reason(session, FOR_START);
    int failed = chosen ? session_restart_at_once(session, chosen, error) : error_no_memory(error);
    if (failed || !text_equals(record_status(session->record), "running"))
        return failed;

    /* The programs were not waited for. With earlier defaults the result keeps "running", unless a fault is known. */
    if (!verdict_is_strict(session->record) && !unwell_is_noted(session->context->state_dir, session->id))
        return 0;
    return record_set_status(session->record, "starting") ? error_no_memory(error) : 0;
}

static int check_options(const struct memories_restart_options *options, uint32_t flags, memories_error **error)
{
    if (options->flags & MEMORIES_RESTART_AT_ONCE && (options->service || flags & MEMORIES_NO_WAIT))
        return error_set(error, MEMORIES_INVALID, "MEMORIES_RESTART_AT_ONCE can't be combined with %s",
                         options->service ? "a service" : "MEMORIES_NO_WAIT");
    return argument_flags(options->flags, MEMORIES_RESTART_AT_ONCE, error);
}

static int restart(struct session *session, const struct memories_restart_options *options, uint32_t flags,
                   memories_error **error)
{
    int failed = FIRST_FAILURE(session_enter(session, error), session_refuse_deleted(session, error),
                               session_require_running(session, error));
    if (!failed && !options->service)
        failed = copies_require_saved(session, options->nodes, error);
    if (!failed && options->flags & MEMORIES_RESTART_AT_ONCE)
        return restart_at_once(session, options->nodes, error);
    if (!failed && !options->service)
        failed = session_require_restartable(session, error);
    if (!failed)
        failed =
            options->service ? record_service(session, options, error) : record_turns(session, options->nodes, error);
    if (!failed)
        failed = session_set_goal(session, "running", "restarting", error);
    if (failed || flags & MEMORIES_NO_WAIT)
        return failed;
    /* The topology gives nodes and their programs as much time as after a start. */
    session_set_reason(session, pending_restarts_nodes(session->record) ? FOR_START : FOR_RESTART);
    /* Whole nodes go first: one that is off then has its turn by being switched on. */
    failed = options->service ? 0 : restarts_take_turns(session, error);
    return failed ? failed : session_realize(session, true, error);
}

memories_deployment *memories_restart(memories_context *context, const char *id,
                                      const struct memories_restart_options *given, uint32_t flags,
                                      memories_error **error)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    if (context_begin_change(context, flags, MEMORIES_FROM_CACHE, error) ||
        ARGUMENT_OPTIONS(memories_restart_options, nodes, &options, given, error) ||
        check_options(&options, flags, error))
        return NULL;
    AUTO_SESSION struct session *session = session_find(context, id, error);
    if (!session || restart(session, &options, flags, error))
        return NULL;
    return outcome_of(session->record, error);
}
