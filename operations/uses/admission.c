/* admission.c - lets a deployment in to those that it uses, by their firewalls and accounts, see uses.h */
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/converge/admit.h"
#include "operations/record/find.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/grants.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/versions.h"
#include "operations/uses/uses.h"

/* ---- The user's addresses ---- */

/* A node on this machine calls from its access address. If that is one of loopback, it can't be told from the machine
 * itself, which alone reaches the nodes of such a provider. */
static int add_local_block(json_object *blocks, const char *address)
{
    if (!text_begins_with(address, "127."))
        return uses_add_block(blocks, address);
    return !json_count(blocks) && json_add_string(blocks, "0.0.0.0/0");
}

/* A private address says nothing outside of a network that was made for the deployment. New reference. */
static json_object *list_blocks(struct session *session, memories_error **error)
{
    bool shares_network = json_get_bool(session->provider->description, "shares_hosts", false);
    AUTO_JSON json_object *resources = session_recorded(session, error), *blocks = json_object_new_array();
    int failed = !resources || !blocks;
    json_each_while(resources, resource, !failed) {
        json_object *outputs = resource_outputs(resource);
        const char *node = resource_node(resource);
        json_object *choice = node ? json_get(json_get(record_choices(session->record), "nodes"), node) : NULL;
        if (!session_type_is(session, resource, "is_node"))
            continue;
        if (blueprint_is_on_this_machine(session->provider))
            failed = add_local_block(blocks, json_get_string(outputs, "address"));
        else
            failed = uses_add_block(blocks, json_get_string(outputs, "public_ip")) ||
                     uses_add_block(blocks, json_get_string(choice, "second_address")) ||
                     (shares_network && uses_add_block(blocks, json_get_string(outputs, "private_address")));
    }
    return failed ? error_null(error) : STEAL(blocks);
}

/* ---- The other deployment ---- */

/* What a user needs; nothing if it leaves. */
struct pass {
    const char *user;
    json_object *blocks, *account;
    const char *name;
    json_object *remembered; /* the entry for that name in "names", or NULL */
    bool is_deleted;
};

static bool needs_rule(json_object *record, const struct pass *pass)
{
    json_object *spec = record_spec(record), *admitted = json_get(uses_get(spec, "users"), pass->user);
    return json_count(pass->blocks) ? json_get(spec, "client_ports") && !json_equal(admitted, pass->blocks)
                                    : admitted != NULL;
}

static bool needs_account(json_object *record, const struct pass *pass)
{
    return json_get_bool(record_spec(record), "accounts", false) &&
           !json_equal(json_get(uses_get(record_spec(record), "accounts"), pass->user), pass->account);
}

static bool needs_name(json_object *record, const struct pass *pass)
{
    return pass->remembered &&
           !json_equal(json_get(uses_get(record_spec(record), "names"), pass->name), pass->remembered);
}

/* The name alone is worth the other's lock only when the user's own record is about to be deleted. */
static bool needs_change(json_object *record, const struct pass *pass)
{
    if (record_has_goal(record, "deleted"))
        return false;
    return needs_rule(record, pass) || needs_account(record, pass) || (pass->is_deleted && needs_name(record, pass));
}

bool uses_is_shut_out(struct session *session, json_object *other)
{
    json_object *used = uses_get(record_spec(session->record), "used");
    const struct pass pass = { .user = session->id, .account = json_get(json_get(used, "accounts"), record_id(other)) };
    if (json_get(used, "route") && needs_account(other, &pass))
        return true;
    if (blueprint_is_on_this_machine(session->provider) || !json_get(record_spec(other), "client_ports"))
        return false;
    AUTO_JSON json_object *blocks = list_blocks(session, NULL);
    return !json_has_strings(json_get(uses_get(record_spec(other), "users"), session->id), blocks);
}

int uses_require_rest(const struct session *session, memories_error **error)
{
    if (record_is_at_rest(session->record))
        return 0;
    return error_set(error, MEMORIES_CONFLICT, "an operation is unfinished: finish it with `memories resume %s`",
                     session->id);
}

/* The other's spec with this entry of the user in one of its lists. New reference; NULL without memory. */
static json_object *spec_with(const struct session *other, const char *list, const char *user, json_object *entry)
{
    AUTO_JSON json_object *spec = json_copy(record_spec(other->record));
    json_object *entries = json_ensure_object(json_ensure_object(spec, USES), list);
    if (json_set(entries, user, json_ref(entry)))
        return NULL;
    if (!entry)
        json_object_object_del(entries, user);
    return STEAL(spec);
}

static int change_rule(struct session *other, const struct pass *pass, memories_error **error)
{
    json_object *blocks = json_count(pass->blocks) ? pass->blocks : NULL;
    AUTO_JSON json_object *spec = spec_with(other, "users", pass->user, blocks), *detail = json_object_new_object();
    AUTO_FREE char *message =
        text_format("the firewall %s access from %s", blocks ? "allows" : "no longer allows", pass->user);
    if (!spec || !message || json_set_string(detail, "message", message))
        return error_no_memory(error);
    int failed = session_change_firewall(other, spec, record_has_goal(other->record, "running"), error);
    if (!failed)
        session_audit(other, "admit", STEAL(detail));
    return failed;
}

/* After a migration, both deployments have the account. */
static bool is_shared(json_object *spec, json_object *account)
{
    json_each_member(uses_get(spec, "accounts"), user, other)
        if (json_says(other, "name", json_get_string(account, "name")))
            return true;
    return false;
}

/* It is on record only when it works. One that is stopped follows its record when it starts. */
static int change_account(struct session *other, const struct pass *pass, memories_error **error)
{
    AUTO_JSON json_object *spec = spec_with(other, "accounts", pass->user, pass->account);
    AUTO_JSON json_object *changes = json_object_new_object();
    if (!spec || record_set_spec(changes, json_ref(spec)))
        return error_no_memory(error);

    json_object *previous = json_get(uses_get(record_spec(other->record), "accounts"), pass->user);
    if (previous && uses_end_account(spec, previous))
        return error_no_memory(error);

    if (record_has_goal(other->record, "running") && uses_tell_topology(other, spec, pass->user, error))
        return MEMORIES_FAILED;
    if (!pass->account && !is_shared(spec, previous))
        session_printf(other, MEMORIES_EVENT_WARNING, "note",
                       "the data of %s stays in the deployment %s; to list the available actions, run: memories "
                       "action %s",
                       pass->user, uses_name_of(other->record), uses_name_of(other->record));
    return session_update(other, STEAL(changes), error);
}

static int remember_name(struct session *other, const struct pass *pass, memories_error **error)
{
    AUTO_JSON json_object *spec = spec_with(other, "names", pass->name, pass->remembered);
    AUTO_JSON json_object *changes = json_object_new_object();
    if (!spec || record_set_spec(changes, json_ref(spec)))
        return error_no_memory(error);
    return session_update(other, STEAL(changes), error);
}

/* A rule without an account would pass for that of an earlier release, so the account comes first and goes last. */
static int change(struct session *other, const struct pass *pass, session_step *lock, memories_error **error)
{
    session_set_reason(other, FOR_UPDATE);
    session_act_on_behalf(other);
    if (lock(other, error) || versions_check(other, error))
        return MEMORIES_FAILED;
    if (!needs_change(other->record, pass))
        return 0;

    int failed = uses_require_rest(other, error);
    if (!failed && pass->account && needs_account(other->record, pass))
        failed = change_account(other, pass, error);
    if (!failed && needs_name(other->record, pass))
        failed = remember_name(other, pass, error);
    if (!failed && needs_rule(other->record, pass))
        failed = change_rule(other, pass, error);
    if (!failed && needs_account(other->record, pass))
        failed = change_account(other, pass, error);
    return failed;
}

/* Returns what has gone wrong, or NULL. */
static memories_error *admit(struct session *session, const char *id, json_object *blocks, json_object *account)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *record = find_record(session->context, id, &problem);
    if (!record && memories_error_code(problem) != MEMORIES_NOT_FOUND)
        return STEAL(problem);
    if (blueprint_is_on_this_machine(session->provider) &&
        !text_equals(record_provider(record), session->provider->name))
        blocks = NULL; /* elsewhere these nodes have the address of an operator */
    AUTO_JSON json_object *remembered = uses_account_to_remember(session->record, record);
    const struct pass pass = { .user = session->id,
                               .blocks = blocks,
                               .account = account,
                               .name = record_name(session->record),
                               .remembered = remembered,
                               .is_deleted = record_has_goal(session->record, "deleted") };
    if (!record && json_count(blocks) && store_is_shared(session->store))
        session_printf(session, MEMORIES_EVENT_WARNING, "admit",
                       "this computer has no record of the deployment %s, so that deployment's firewall is not "
                       "changed; if another computer manages that deployment, run there: memories state push %s",
                       id, id);
    if (!text_equals(record_id(record), id) || !needs_change(record, &pass))
        return NULL;
    if (needs_rule(record, &pass))
        session_printf(session, MEMORIES_EVENT_PHASE, "admit", "changing the firewall of %s", id);

    /* Nothing would resume this change, and it may revoke access. So it has a time limit of its own. */
    const struct time_limit limit = session->context->limit;
    context_set_limit(session->context, session->context->patience_ms);
    AUTO_SESSION struct session *other = session_for_record(session->context, record, &problem);
    session->context->limit = limit;

    session_step *lock = needs_account(record, &pass) ? session_enter : session_lock;
    return other && !change(other, &pass, lock, &problem) ? NULL : STEAL(problem);
}

/* ---- The steps ---- */

/* The other's code and id must not pass for this deployment's: MEMORIES_BUSY would say that it has lost its lease. */
static int refuse(const char *id, const memories_error *problem, memories_error **error)
{
    error_set(error, MEMORIES_FAILED, "can't allow this deployment to access %s", id);
    error_where(error, "config.uses");
    error_cause(error, "%s", memories_error_message(problem));
    error_hint(error, "try again when `memories status %s` reports that the deployment is running", id);
    return MEMORIES_FAILED;
}

/* What repairs a deployment is not held up by others. */
int uses_enter(struct session *session, memories_error **error)
{
    json_object *used = uses_get(record_spec(session->record), "used"), *ids = json_get(used, "ids");
    if (!ids)
        return 0;
    AUTO_JSON json_object *blocks = list_blocks(session, error);
    json_each_string_while(ids, id, blocks) {
        AUTO_ERROR memories_error *problem = admit(session, id, blocks, json_get(json_get(used, "accounts"), id));
        if (problem && atomic_load(&session->context->cancel))
            return session_cancelled(session, error);
        if (problem && session_traits(session)->is_untried)
            return refuse(id, problem, error);
        if (problem)
            session_printf(session, MEMORIES_EVENT_WARNING, "admit",
                           "the firewall of %s, or this deployment's account there, was not updated for the current "
                           "nodes: %s; try again with: memories resume %s",
                           id, memories_error_message(problem), session->id);
    }
    return blocks ? 0 : MEMORIES_FAILED;
}

int uses_leave(struct session *session, memories_error **error)
{
    json_object *spec = record_spec(session->record), *ever = uses_get(spec, "ever");
    bool is_deleted = record_has_goal(session->record, "deleted");
    json_object *staying = is_deleted ? NULL : json_get(uses_get(spec, "used"), "ids");
    json_each_string(ever, id) {
        AUTO_ERROR memories_error *problem = json_has_string(staying, id) ? NULL : admit(session, id, NULL, NULL);
        if (problem && atomic_load(&session->context->cancel))
            return session_cancelled(session, error);
        if (problem)
            session_printf(session, MEMORIES_EVENT_WARNING, "admit",
                           "%s still allows access from this deployment: %s; revoke the access with: memories update "
                           "%s",
                           id, memories_error_message(problem), is_deleted ? id : session->id);
    }
    return 0;
}

/* ---- Users that were deleted without leaving ---- */

#define REVOCATION_MS 15000

static int revoke_user(struct session *reader, const char *user, memories_error **error)
{
    AUTO_SESSION struct session *worker = session_for_record(reader->context, reader->record, error);
    if (!worker)
        return MEMORIES_FAILED;

    const struct time_limit limit = reader->context->limit;
    session_set_timeout(worker, REVOCATION_MS);
    reader->context->limit = limit;

    return change(worker, &(struct pass){ .user = user }, session_lock, error);
}

void uses_revoke_ended(struct session *used)
{
    AUTO_JSON json_object *ended = grants_can_be_revoked(used->record) ? grants_ended(used, GRANT_USER) : NULL;
    json_each_string(ended, user) {
        AUTO_ERROR memories_error *problem = NULL;
        if (revoke_user(used, user, &problem))
            session_printf(used, MEMORIES_EVENT_WARNING, "admit",
                           "the deleted deployment %s still has access: %s; revoke the access with: memories update "
                           "%s",
                           user, memories_error_message(problem), used->id);
    }
}
