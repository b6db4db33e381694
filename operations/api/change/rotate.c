/* rotate.c - memories_rotate: new keys and certificates for a deployment that runs */
#include <string.h>

#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/store/resource.h"
#include "operations/api/outcome.h"
#include "operations/backup/restore_record.h"
#include "operations/blueprint/certificates.h"
#include "operations/blueprint/login_plan.h"
#include "operations/change/passwords.h"
#include "operations/converge/admit.h"
#include "operations/converge/copies.h"
#include "operations/converge/power.h"
#include "operations/converge/restart.h"
#include "operations/pki/login_key.h"
#include "operations/pki/sites.h"
#include "operations/realize/realize.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"
#include "operations/shared/shared.h"
#include "operations/status/inspect.h"

/* Refuses if not all nodes can get new certificates: the others would not accept them any more. */
static int require_reach(struct session *session, memories_error **error)
{
    if (!certificates_are_used(record_resources(session->record)))
        return error_set(error, MEMORIES_UNSUPPORTED, "the nodes of %s have no certificates", session->id);
    if (!certificates_are_changeable(session->provider, record_resources(session->record)))
        return error_set(error, MEMORIES_UNSUPPORTED, "provider %s can't replace the certificates of existing nodes",
                         session->provider->name);
    return 0;
}

static int require_authority(struct session *session, memories_error **error)
{
    AUTO_FREE char *directory = context_secrets_directory(session->context, session->id);
    if (secrets_have_authority(session->secrets))
        return 0;
    bool has_certificate = secrets_get(session->secrets, "secret:ca/certificate", NULL, NULL);
    const char *place = directory ? directory : "the deployment's secrets directory";
    error_set(error, MEMORIES_UNSUPPORTED, "the %s of the certificate authority of %s is not on this machine",
              has_certificate ? "key" : "certificate", session->id);
    error_hint(error,
               "copy %s%s from the machine that created the deployment, or replace the certificate authority, with "
               "downtime: memories rotate %s --ca",
               has_certificate ? "ca.key to " : "", place, session->id);
    return MEMORIES_UNSUPPORTED;
}

/* Refuses if a node is not healthy. Together with the one that is being changed, the cluster could lose its majority.
 */
static int require_healthy(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(session, error);
    AUTO_JSON json_object *status = resources ? inspect_status(session, resources, 0, error) : NULL;
    const char *word = json_get_string(status, "status"), *message = json_get_string(status, "message");
    if (!status)
        return MEMORIES_FAILED;
    if (!word || !strcmp(word, "running") || json_get_bool(status, "can_roll", false))
        return 0;
    error_set(error, MEMORIES_CONFLICT, "%s is %s, and a rolling restart needs all of its nodes", session->id, word);
    if (message)
        error_cause(error, "%s", message);
    error_hint(error, "repair the deployment first: memories heal %s", session->id);
    return MEMORIES_CONFLICT;
}

/* Where the authority's key is lost, one that replaces it can't be trusted by turns: all nodes get its certificates at
 * once. So it does not matter what state they are in. */
static bool is_at_once(struct session *session, bool authority)
{
    return authority &&
           (!secrets_have_authority(session->secrets) || secrets_rotation(session->secrets) == ROTATION_AT_ONCE);
}

/* Nodes that the record does not name would get no certificates, and those that do could be too few to go on. */
static int refuse_others(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *others = json_object_new_object();
    if (secrets_rotation(session->secrets) == ROTATION_AT_ONCE)
        return 0;
    if (!others || session_add_unwanted(session, others, error))
        return others ? MEMORIES_FAILED : error_no_memory(error);
    size_t more = (size_t)json_object_object_length(others);
    if (!more)
        return 0;
    size_t named = json_count(record_nodes(session->record));
    error_set(error, MEMORIES_CONFLICT, "%s has %zu nodes, but its stored configuration lists %zu", session->id,
              named + more, named);
    error_cause(error, "the nodes that the configuration does not list would get no certificates from the new "
                       "certificate authority");
    /* Without any certificates no node can be released. */
    bool can_go = !session_refuse_lost_secrets(session, NULL);
    error_hint(error,
               "run `memories recover` again, with MEMORIES_STATE_DIR set to an empty directory and a "
               "configuration file that lists all %zu nodes%s%s",
               named + more, can_go ? "; or remove the unlisted nodes first: memories start " : "",
               can_go ? session->id : "");
    return MEMORIES_CONFLICT;
}

static int check(struct session *session, bool authority, memories_error **error)
{
    int failed = require_reach(session, error);
    if (!failed && record_has_goal(session->record, "running"))
        failed = session_require_restartable(session, error);
    if (failed || is_at_once(session, authority))
        return failed ? failed : refuse_others(session, error);
    failed = FIRST_FAILURE(session_require_running(session, error), require_authority(session, error),
                           session_judge_certificates(session, error));
    /* when certificates have ended, no node can be reached, and all are changed at once */
    return !failed && !session->command.certificates_ended ? require_healthy(session, error) : failed;
}

static void say_at_once(struct session *session)
{
    bool runs = !record_has_goal(session->record, "stopped");
    session_printf(session, MEMORIES_EVENT_WARNING, "note",
                   "the key of the certificate authority is lost: all nodes get certificates from a new certificate "
                   "authority %s%s",
                   runs ? "at the same time, and the cluster pauses until all nodes have their new certificates"
                        : "when you start the nodes: memories start ",
                   runs ? "" : session->id);
}

/* Each new key costs a site an order, so a rotation that has begun makes none. In one of several rounds,
 * renew_finish_rotation makes them. */
static int rotate_sites(struct session *session, bool authority, memories_error **error)
{
    enum rotation step = secrets_rotation(session->secrets);
    bool is_due = is_at_once(session, authority) ? step != ROTATION_AT_ONCE : !authority && step == ROTATION_NONE;
    return is_due ? sites_rotate_keys(session->secrets, record_spec(session->record), error) : 0;
}

/* The nodes that a rotation has not reached yet know only the former key, so one that has begun makes none. */
static int rotate_login_key(struct session *session, memories_error **error)
{
    bool is_due = secrets_rotation(session->secrets) == ROTATION_NONE || login_key_is_lost(session->secrets);
    return is_due && login_is_planned(record_spec(session->record)) ? login_key_replace(session->secrets, error) : 0;
}

/* Writes the first step to disk before anything changes. memories_resume goes on from there, or memories_start if the
 * nodes are switched off. */
static int begin(struct session *session, bool authority, memories_error **error)
{
    AUTO_JSON json_object *detail = json_build(JSON_BOOL("authority", authority));
    if (is_at_once(session, authority))
        say_at_once(session);
    int failed =
        FIRST_FAILURE(rotate_sites(session, authority, error), rotate_login_key(session, error),
                      secrets_rotate(session->secrets, authority, error), shared_save_secrets(session->store, error));
    if (!failed && !record_has_goal(session->record, "stopped"))
        failed = session_set_goal(session, NULL, "rotating", error);
    if (!failed && !detail)
        failed = error_no_memory(error);
    if (!failed)
        session_audit(session, "rotate", STEAL(detail));
    return failed;
}

static memories_deployment *rotate_passwords(memories_context *context, const char *id, uint32_t what, uint32_t flags,
                                             memories_error **error)
{
    if ((what & ~MEMORIES_ROTATE_CUT_OFF) != MEMORIES_ROTATE_PASSWORDS || flags & MEMORIES_NO_WAIT) {
        error_set(error, MEMORIES_INVALID,
                  "passwords must be rotated in a separate call that rotates no keys or certificates, and "
                  "waits for completion");
        error_hint(error, "run: memories rotate %s --passwords", id ? id : "ID");
        return NULL;
    }
    AUTO_JSON json_object *record = passwords_rotate(context, id, what & MEMORIES_ROTATE_CUT_OFF, error);
    return record ? outcome_of(record, error) : NULL;
}

memories_deployment *memories_rotate(memories_context *context, const char *id,
                                     const struct memories_rotate_options *given, uint32_t flags,
                                     memories_error **error)
{
    struct memories_rotate_options options = MEMORIES_ROTATE_OPTIONS_INIT;
    if (context_begin_change(context, flags, 0, error) ||
        ARGUMENT_OPTIONS(memories_rotate_options, flags, &options, given, error) ||
        argument_flags(options.flags, MEMORIES_ROTATE_AUTHORITY | MEMORIES_ROTATE_PASSWORDS | MEMORIES_ROTATE_CUT_OFF,
                       error))
        return NULL;
    if (options.flags & ~MEMORIES_ROTATE_AUTHORITY)
        return rotate_passwords(context, id, options.flags, flags, error);
    AUTO_SESSION struct session *session = session_find(context, id, error);
    if (!session)
        return NULL;
    session_set_reason(session, FOR_ROTATE);
    int failed = FIRST_FAILURE(session_enter(session, error), session_refuse_deleted(session, error),
                               restore_refuse_pending(session, error), copies_require_saved(session, NULL, error),
                               check(session, options.flags & MEMORIES_ROTATE_AUTHORITY, error),
                               begin(session, options.flags & MEMORIES_ROTATE_AUTHORITY, error));
    /* Each step has to wait until the deployment works, so MEMORIES_NO_WAIT leaves all steps to memories_resume. */
    if (!failed && !record_has_goal(session->record, "stopped") && !(flags & MEMORIES_NO_WAIT))
        failed = session_realize(session, true, error);
    return failed ? NULL : outcome_of(session->record, error);
}
