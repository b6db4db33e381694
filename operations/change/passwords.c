/* passwords.c - rotates the passwords of a deployment that others use, see passwords.h */
#include "operations/change/passwords.h"

#include "common/base/json_walk.h"
#include "common/product/specifiers.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/certificates.h"
#include "operations/change/change.h"
#include "operations/change/rollback.h"
#include "operations/change/users.h"
#include "operations/converge/admit.h"
#include "operations/converge/shipping.h"
#include "operations/node/watchdog.h"
#include "operations/pki/tokens.h"
#include "operations/realize/assess.h"
#include "operations/realize/realize.h"
#include "operations/record/migration.h"
#include "operations/session/events.h"
#include "operations/session/filter.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/session/versions.h"
#include "operations/shared/shared.h"
#include "operations/uses/uses.h"

/* Standbys connect again with the new password. */
#define RECONNECT_MS 30000

static json_object *passwords_of(json_object *record)
{
    return uses_get(record_spec(record), "passwords");
}

static bool is_rotating(json_object *record)
{
    return json_get(passwords_of(record), "stand_ins");
}

static bool has_accounts(json_object *record)
{
    return json_get_bool(record_spec(record), "accounts", false);
}

static bool rotates_tokens(json_object *record)
{
    return json_first_entry(json_get(record_spec(record), SPEC_ROTATION));
}

static int require_time(const struct session *used, memories_error **error)
{
    if (!session_is_out_of_time(used))
        return 0;

    error_set(error, MEMORIES_TIMEOUT, "the passwords of %s were not rotated within %lld s", used->id,
              (long long)(used->options.timeout_ms / 1000));
    error_hint(error, "continue with: memories rotate %s --passwords", used->id);
    return MEMORIES_TIMEOUT;
}

/* ---- The users ---- */

static bool lags(json_object *user, json_object *used)
{
    json_object *round = passwords_of(used);
    bool has_news = has_accounts(used) || json_equal(json_get(round, "generation"), json_get(round, "stand_ins"));
    bool is_gone = record_has_goal(user, "deleted") || migration_has_retired(user);
    return has_news && !is_gone && (!user_is_settled(user) || !uses_has_passwords(user, used));
}

static int hold_up(struct session *used, const char *user, const char *why, bool cuts_off, memories_error **error)
{
    if (require_time(used, error))
        return MEMORIES_TIMEOUT;

    if (cuts_off && !atomic_load(&used->context->cancel)) {
        session_printf(used, MEMORIES_EVENT_WARNING, "rotate",
                       "the client deployment %s can't connect until it is updated: %s", user, why);
        return 0;
    }
    error_set(error, MEMORIES_CONFLICT, "%s has not received its new password, so its previous password still works",
              user);
    error_cause(error, "%s", why);
    error_hint(error,
               "fix the cause, and run again: memories rotate %s --passwords; to finish anyway, add "
               "--cut-off, which locks out the client deployment until it is updated",
               used->id);
    return MEMORIES_CONFLICT;
}

/* Without the lease of the used one, which a user may need. */
static int hand_over(struct session *used, bool cuts_off, memories_error **error)
{
    AUTO_JSON json_object *users = uses_find_users(used);
    json_each(users, user) {
        AUTO_ERROR memories_error *problem = NULL;
        if (!lags(user, used->record))
            continue;
        if (require_time(used, error))
            return MEMORIES_TIMEOUT;

        session_printf(used, MEMORIES_EVENT_PHASE, "rotate", "sending the new password to %s", uses_name_of(user));
        if (user_update(used->context, user, &problem) &&
            hold_up(used, uses_name_of(user), memories_error_message(problem), cuts_off, error))
            return MEMORIES_CONFLICT;
    }
    return users ? 0 : error_no_memory(error);
}

static int require_users(struct session *used, bool cuts_off, memories_error **error)
{
    AUTO_JSON json_object *users = uses_find_users(used);
    const char *absent = uses_find_absent(used, users);
    if (!users)
        return error_no_memory(error);
    json_each_while(users, user, !cuts_off && is_rotating(used->record))
        if (lags(user, used->record))
            return hold_up(used, uses_name_of(user),
                           "the client deployment's update did not change its environment variables", false, error);
    return absent ? hold_up(used, absent,
                            "this computer has no record of the deployment that uses this database, so it can't send "
                            "that deployment the "
                            "new password",
                            cuts_off, error)
                  : 0;
}

/* ---- The rounds ---- */

/* After `recover` the nodes may have passwords that nobody here knows, and so can't keep for a round. */
static int plan_round(struct session *used, json_object *spec, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(used, error);
    AUTO_JSON json_object *status = session_topology_status(used, resources, NULL, error);
    if (!status)
        return MEMORIES_FAILED;
    if (rotates_tokens(used->record) && !json_says(status, "status", "running") &&
        !json_get_bool(status, "can_roll", false))
        return error_with_hint(error, MEMORIES_CONFLICT, "repair the deployment first, with `memories heal`",
                               "%s is not healthy, and a rolling restart needs all of its nodes", used->id);
    int64_t generation = json_get_int(passwords_of(used->record), "generation", 0);
    int64_t stand_ins = json_get_int(passwords_of(used->record), "stand_ins", 0);
    int64_t seen = json_get_int(status, "password_generation", 0);
    if (seen > generation && seen > stand_ins)
        generation = stand_ins = seen + 1;
    else if (!stand_ins)
        stand_ins = generation + 1;
    else if (stand_ins > generation)
        generation = stand_ins;
    else
        stand_ins = 0;
    json_object *passwords = json_set_new_object(json_ensure_object(spec, USES), "passwords");
    int failed = json_set_int(passwords, "generation", generation) ||
                 (stand_ins && json_set_int(passwords, "stand_ins", stand_ins)) || uses_add_tokens(spec);
    return failed ? error_no_memory(error) : 0;
}

/* Accounts are changed before the record, since users are given what it says. Tokens follow it, on the main path. */
static int take_round(struct session *used, bool cuts_off, memories_error **error)
{
    session_set_reason(used, FOR_ROTATE);
    if (session_enter(used, error) || session_refuse_deleted(used, error) || session_require_running(used, error) ||
        uses_require_rest(used, error) || require_users(used, cuts_off, error))
        return MEMORIES_FAILED;
    AUTO_JSON json_object *spec = json_copy(record_spec(used->record)), *changes = json_object_new_object();
    if (!spec || record_set_spec(changes, json_ref(spec)) ||
        (rotates_tokens(used->record) &&
         (record_set_status(changes, "rotating") || pending_put(changes, used->record, PENDING_SHIPPED, NULL))))
        return error_no_memory(error);
    if (plan_round(used, spec, error) || tokens_make(used->secrets, tokens_of(spec), error) ||
        shared_save_secrets(used->store, error) ||
        (has_accounts(used->record) && uses_tell_topology(used, spec, NULL, error)) ||
        session_update(used, STEAL(changes), error))
        return MEMORIES_FAILED;
    session_audit(used, "rotate", json_ref(passwords_of(used->record)));
    if (rotates_tokens(used->record))
        return session_realize(used, true, error);
    return is_rotating(used->record) ? 0 : assess_result(used, RECONNECT_MS, error);
}

static int require_support(struct session *used, memories_error **error)
{
    json_object *tokens = tokens_of(record_spec(used->record));
    json_each_member(json_get(record_spec(used->record), SPEC_ROTATION), name, spare)
        if (!json_has_string(tokens, name) || (spare && !json_has(tokens, spare)))
            return error_set(error, MEMORIES_INTERNAL,
                             "topology %s returned an invalid deployment specification: `rotation` lists the token "
                             "\"%s\", but `tokens` lacks that token or the spare token that `rotation` pairs with it",
                             used->topology->name, name);
    if (rotates_tokens(used->record) && !certificates_are_changeable(used->provider, record_resources(used->record)))
        return error_set(error, MEMORIES_UNSUPPORTED, "provider %s can't replace the secrets of existing nodes",
                         used->provider->name);
    if (has_accounts(used->record) || rotates_tokens(used->record))
        return 0;
    error_set(error, MEMORIES_UNSUPPORTED, "%s has no passwords that can be rotated", used->id);
    error_cause(error, "the topology %s does not declare that its nodes support password rotation",
                used->topology->name);
    error_hint(error,
               "if an earlier version of memories deployed this database, enable password rotation with: "
               "memories update %s",
               used->id);
    return MEMORIES_UNSUPPORTED;
}

/* ---- The passwords that a node generates ---- */

static int has_placeholder(json_object *text, void *unused)
{
    return strstr(json_object_get_string(text), NODE_PASSWORD) != NULL;
}

static bool has_only_node_passwords(json_object *record)
{
    return !has_accounts(record) && !rotates_tokens(record) &&
           json_each_text(first_shipment(record), NULL, has_placeholder, NULL);
}

/* The first shipment changes nothing. Its answer has the node's passwords, which the register lacks after an upgrade or
 * a recovery. */
static int rotate_node_passwords(struct session *session, memories_error **error)
{
    session_set_reason(session, FOR_ROTATE);
    int failed = FIRST_FAILURE(session_enter(session, error), session_refuse_deleted(session, error),
                               session_require_running(session, error), uses_require_rest(session, error),
                               shipping_run(session, &(struct shipping){ 0 }, error));
    if (failed)
        return failed;

    const struct secret_register secrets = session_register(session);
    failed = FIRST_FAILURE(session_set_pending(session, PENDING_SHIPPED, NULL, error),
                           register_revoke_node_passwords(&secrets, session->lease->fence, error),
                           session_set_goal(session, NULL, "rotating", error));
    if (failed)
        return failed;

    session_audit(session, "rotate", json_build(JSON_BOOL("node_passwords", true)));

    /* Between the restarts of the servers and of their clients, the application is locked out. */
    struct way_back *watchdog = NULL;
    failed =
        FIRST_FAILURE(watchdog_open(session, WATCHDOG_FINISH, &watchdog, error), session_realize(session, true, error));
    watchdog_close(session, watchdog, !failed);
    return failed;
}

json_object *passwords_rotate(memories_context *context, const char *id, bool cuts_off, memories_error **error)
{
    for (;;) {
        AUTO_SESSION struct session *used = session_find(context, id, error);
        if (used && has_only_node_passwords(used->record))
            return rotate_node_passwords(used, error) ? NULL : json_ref(used->record);
        if (!used || require_support(used, error) || (is_rotating(used->record) && hand_over(used, cuts_off, error)) ||
            require_time(used, error) || take_round(used, cuts_off, error))
            return NULL;
        if (!is_rotating(used->record))
            return json_ref(used->record);
    }
}
