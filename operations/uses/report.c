/* report.c - reports whether an application can still use other deployments, see uses.h */
#include <ctype.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/pki/tokens.h"
#include "operations/record/find.h"
#include "operations/record/migration.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/session.h"
#include "operations/session/topology_request.h"
#include "operations/session/verdict.h"
#include "operations/uses/uses.h"

/* ---- What has changed ---- */

static bool has_address(json_object *variables, const char *address)
{
    json_each_member(variables, name, value) {
        const char *text = json_object_get_string(value);
        for (const char *at = text; (at = strstr(at, address)); at++)
            if ((at == text || !isdigit((unsigned char)at[-1])) && !isdigit((unsigned char)at[strlen(address)]))
                return true;
    }
    return false;
}

/* {node: true} of the other's nodes that a user has no address for. Variables for `client_ports` have the balancer's
 * address, or else those of all nodes. resources: the other's. New reference; NULL without memory. */
static json_object *find_unannounced(struct session *other, json_object *resources, json_object *user)
{
    if (!json_get(record_spec(other->record), "client_ports"))
        return json_object_new_object();

    json_object *used = uses_get(record_spec(user), "used");
    json_object *variables = json_get(used, json_get(used, "route") ? "route" : "environment");
    AUTO_JSON json_object *nodes = json_object_new_object();
    const char *balancer = NULL;
    json_each(resources, resource)
        if (!balancer && session_type_is(other, resource, "is_balancer"))
            balancer = text_or_null(json_get_string(resource_outputs(resource), "address"));

    json_each(resources, resource) {
        const char *address = balancer ? balancer : json_get_string(resource_outputs(resource), "address");
        bool is_missing = text_or_null(address) && !has_address(variables, address);
        if (is_missing && session_type_is(other, resource, "is_node") &&
            json_set_bool(nodes, resource_node(resource), true))
            return NULL;
    }
    return STEAL(nodes);
}

/* A token that this machine lacks may still be the same. */
static bool may_be_token(struct session *other, const char *value, const char *account)
{
    json_each_string(tokens_of(record_spec(other->record)), name) {
        AUTO_FREE char *reference = text_format(SECRET_TOKEN "%s", name);
        const char *token = reference ? secrets_get(other->secrets, reference, NULL, NULL) : NULL;
        AUTO_FREE char *derived = token && account ? text_format("%s/%s", reference, account) : NULL;
        if (!token || text_equals(token, value) ||
            (derived && text_equals(secrets_get(other->secrets, derived, NULL, NULL), value)))
            return true;
    }
    return false;
}

bool uses_has_passwords(json_object *user, json_object *used)
{
    return json_equal(json_get(json_get(uses_get(record_spec(user), "used"), "passwords"), record_id(used)),
                      uses_get(record_spec(used), "passwords"));
}

/* The label with which an account's password is derived from a token (docs/sdk/documents.md). New string, or NULL. */
static char *label_of(json_object *account)
{
    const char *name = json_get_string(account, "name");
    long long serial = json_get_int(account, "serial", 0);
    if (!name)
        return NULL;
    return serial ? text_format("%s/%lld", name, serial) : strdup(name);
}

static bool has_revoked(struct session *other, json_object *user, size_t index)
{
    json_object *used = uses_get(record_spec(user), "used"),
                *passwords = uses_get(record_spec(other->record), "passwords");
    AUTO_FREE char *account = label_of(json_get(json_get(used, "accounts"), other->id));
    if (passwords) /* during a rotation, the other's own status warns */
        return !json_get(passwords, "stand_ins") &&
               json_get_int(passwords, "generation", 0) !=
                   json_get_int(json_get(json_get(used, "passwords"), other->id), "generation", 0);
    AUTO_FREE char *prefix = text_format(USES_SECRETS_OF, index);
    json_each_member(record_secrets(user), name, value) {
        if (prefix && text_begins_with(name, prefix) && !may_be_token(other, json_object_get_string(value), account))
            return true;
    }
    return false;
}

/* Why the user's new connections fail, or NULL. user: the record of a deployment that has the other one at this index
 * of `uses`. */
static const char *find_lockout(struct session *other, json_object *user, size_t index)
{
    json_object *used = uses_get(record_spec(user), "used");
    const char *authority = secrets_get(other->secrets, "secret:ca/certificate", NULL, NULL);
    if (authority && !json_says(json_at(json_get(used, "files"), index), "content", authority))
        return "has a new certificate authority";
    return has_revoked(other, user, index) ? "has new passwords or tokens" : NULL;
}

/* Compares only the records. NULL: the user's variables are good. */
static const char *find_change(struct session *other, json_object *user, size_t index)
{
    const char *lockout = find_lockout(other, user, index);
    if (lockout)
        return lockout;

    AUTO_JSON json_object *resources = session_recorded(other, NULL);
    AUTO_JSON json_object *unannounced = find_unannounced(other, resources, user);
    return json_first_entry(unannounced) ? "has new addresses" : NULL;
}

/* ---- In the user's status ---- */

static char *describe(const char *name, const char *trouble, const char *verb, const char *id)
{
    return text_format("the deployment %s in `uses` %s; run: memories %s %s", name, trouble, verb, id);
}

static int warn(json_object *entry, const char *trouble, const char *verb, const char *id)
{
    AUTO_FREE char *warning = describe(json_get_string(entry, "name"), trouble, verb, id);
    return warning ? json_set_string(entry, "warning", warning) : MEMORIES_NO_MEMORY;
}

/* Gives the entry a "warning" if one is due. 0 or non-zero. */
static int judge(struct session *session, size_t index, json_object *entry)
{
    AUTO_ERROR memories_error *problem = NULL;
    const char *id = json_get_string(entry, "deployment_id");
    AUTO_JSON json_object *record = find_record(session->context, id, &problem);
    if (!record && memories_error_code(problem) != MEMORIES_NOT_FOUND)
        return warn(entry, "has a record that can't be read", "show", id);
    if (!text_equals(record_id(record), id) || record_has_goal(record, "deleted"))
        return warn(entry, "is no longer recorded, so deploy or recover it first", "update", session->id);
    if (migration_has_retired(record))
        return warn(entry, "has been replaced by a migration", "update", session->id);
    bool runs = record_has_goal(session->record, "running");
    if (runs && migration_is_unfinished(record) && record_has_goal(record, "stopped"))
        return warn(entry, "has an unfinished migration", "resume", id);
    if (record_has_goal(record, "stopped"))
        return runs && warn(entry, "is stopped", "start", id);
    AUTO_SESSION struct session *other = session_for_record(session->context, record, NULL);
    const char *change = other ? find_change(other, session->record, index) : NULL;
    if (change)
        return warn(entry, change, "update", session->id);
    return runs && !record_is_leased(session->record) && uses_is_shut_out(session, record) &&
           (json_set_bool(entry, "shut_out", true) ||
            warn(entry,
                 "has no recorded firewall rule for some of this deployment's nodes, or no account for this "
                 "deployment",
                 "resume", session->id));
}

static int add_entries(struct session *session, json_object *status, memories_error **error)
{
    json_object *used = uses_get(record_spec(session->record), "used"), *names = json_get(used, "names");
    for (size_t i = 0; i < json_count(names); i++) {
        json_object *entry = json_add_new_object(json_ensure_array(status, "uses"));
        int failed = json_set_string(entry, "name", json_string_at(names, i)) ||
                     json_set_string(entry, "deployment_id", json_string_at(json_get(used, "ids"), i)) ||
                     judge(session, i, entry);
        const char *warning = json_get_string(entry, "warning");
        if (failed || (warning && json_add_string(json_ensure_array(status, "warnings"), warning)))
            return error_no_memory(error);
    }
    json_object *spec = record_spec(session->record);
    if (json_get(spec, SPEC_ROTATION) && json_get(uses_get(spec, "passwords"), "stand_ins") &&
        json_add_string(json_ensure_array(status, "warnings"),
                        "a password rotation is unfinished; run `memories rotate --passwords` again"))
        return error_no_memory(error);
    return 0;
}

/* ---- The user's conditions ---- */

/* No restart of the user helps while a database is down. Whether it needs any other deployment is not known. */
static int report_outage(struct session *session, json_object *other, const char *message, json_object *status)
{
    if (!json_get_bool(record_spec(other), "accounts", false) && !verdict_is_strict(session->record))
        return verdict_report(status, PART_USES, CONDITION_WARNING, message);

    AUTO_JSON json_object *condition = json_build(JSON_TEXT("part", PART_USES), JSON_TEXT("state", CONDITION_DEGRADED),
                                                  JSON_TEXT("message", message), JSON_BOOL("needs_operator", true));
    return condition && message ? verdict_adopt(status, condition) : MEMORIES_NO_MEMORY;
}

/* A degraded cluster still serves its clients. answer: a topology's status, or NULL. */
static bool serves_account(json_object *answer, const char *account)
{
    if (!answer || json_says(answer, "status", "unavailable") || json_says(answer, "status", "stopped"))
        return false;
    if (json_find_true(conditions_of_status(answer), "refuses_writes"))
        return false;
    if (json_find(conditions_of_status(answer), "refuses_account", account))
        return false;

    json_object *members = json_get(answer, "members");
    return json_count(members) != 1 || json_get_bool(json_at(members, 0), "healthy", true);
}

/* If no member answers, the fault may lie between this machine and the nodes. */
static bool is_reached(const struct session *other, json_object *answer)
{
    json_object *members = json_get(answer, "members");
    if (json_find_true(members, "healthy") || json_find_true(members, "reached"))
        return true;
    return answer && json_get_bool(other->provider->description, "local_data", false);
}

static int report_health(struct session *session, struct session *other, const char *name, json_object *status)
{
    AUTO_JSON json_object *resources = session_recorded(other, NULL);
    bool is_database = json_get_bool(record_spec(other->record), "accounts", false);
    AUTO_JSON json_object *answer = session_topology_glance(other, resources, is_database ? STATUS_PARTS : 0);
    json_object *account = json_get(json_get(uses_get(record_spec(session->record), "used"), "accounts"), other->id);
    AUTO_JSON json_object *unannounced = is_database ? find_unannounced(other, resources, session->record) : NULL;
    if (json_get(unannounced, json_get_string(answer, "leader"))) {
        AUTO_FREE char *moved = describe(name, "has its primary at a new address", "update", session->id);
        return report_outage(session, other->record, moved, status);
    }
    if (serves_account(answer, json_get_string_or(account, "name", "app")))
        return verdict_note(status, PART_USES, CONDITION_OK, NULL);

    bool is_down = is_reached(other, answer);
    AUTO_FREE char *message = describe(name, is_down ? "is not healthy" : "does not respond", "status", other->id);
    if (is_down)
        return report_outage(session, other->record, message, status);
    return verdict_report(status, PART_USES, verdict_suspicion(session->record), message);
}

static int report_condition(struct session *session, size_t index, json_object *entry, json_object *status)
{
    const char *id = json_get_string(entry, "deployment_id"), *name = json_get_string(entry, "name");
    const char *warning = json_get_string(entry, "warning"), *suspicion = verdict_suspicion(session->record);
    AUTO_JSON json_object *record = find_record(session->context, id, NULL);
    if (warning && record && !record_has_goal(record, "running"))
        return report_outage(session, record, warning, status);

    AUTO_SESSION struct session *other = record ? session_for_record(session->context, record, NULL) : NULL;
    if (other && warning && find_lockout(other, session->record, index))
        return report_outage(session, record, warning, status);
    if (other)
        return report_health(session, other, name, status);

    AUTO_FREE char *unchecked = describe(name, "could not be checked", "status", id);
    return verdict_report(status, PART_USES, suspicion, warning ? warning : unchecked);
}

int uses_report(struct session *session, json_object *status, memories_error **error)
{
    if (add_entries(session, status, error))
        return MEMORIES_NO_MEMORY;
    if (!record_has_goal(session->record, "running"))
        return 0;

    json_object *entries = json_get(status, "uses");
    for (size_t i = 0; i < json_count(entries); i++)
        if (report_condition(session, i, json_at(entries, i), status))
            return error_no_memory(error);
    return 0;
}

/* ---- While the used one is changed ---- */

const char *uses_name_of(json_object *record)
{
    return record_name(record) ? record_name(record) : record_id(record);
}

static json_object *ids_used_by(json_object *record)
{
    return json_get(uses_get(record_spec(record), "used"), "ids");
}

/* The spec knows only those that need a rule or have an account. */
json_object *uses_find_users(struct session *used)
{
    struct store *store = context_store(used->context, NULL);
    AUTO_JSON json_object *records = store ? store_deployment_list(store, true, NULL) : NULL;
    AUTO_JSON json_object *ids = json_name_set(records, "id"), *users = json_object_new_array();
    if (!ids || json_set_all(ids, uses_get(record_spec(used->record), "users")) ||
        json_set_all(ids, uses_get(record_spec(used->record), "accounts")))
        return NULL;
    json_each_member(ids, id, unused) {
        AUTO_JSON json_object *user = find_record(used->context, id, NULL);
        if (json_has_string(ids_used_by(user), used->id) && json_add(users, json_ref(user)))
            return NULL;
    }
    return STEAL(users);
}

static void warn_of_user(struct session *session, json_object *user)
{
    json_object *ids = ids_used_by(user);
    const char *name = uses_name_of(user);
    bool runs = record_has_goal(session->record, "running");
    for (size_t i = 0; i < json_count(ids); i++) {
        if (!text_equals(json_string_at(ids, i), session->id))
            continue;
        const char *change = runs ? find_change(session, user, i) : NULL;
        if (change)
            session_printf(session, MEMORIES_EVENT_WARNING, "uses",
                           "%s uses this deployment, which %s; run: memories update %s", name, change, name);
        else if (!runs && record_has_goal(user, "running"))
            session_printf(session, MEMORIES_EVENT_WARNING, "uses", "%s still uses this deployment", name);
    }
}

static int add_announced(struct session *session, json_object *resources, json_object *unannounced)
{
    json_object *addresses = session->command.announced;
    json_each(resources, resource) {
        const char *address = json_get_string(resource_outputs(resource), "address");
        bool is_node = address && session_type_is(session, resource, "is_node");
        if (is_node && !json_get(unannounced, resource_node(resource)) && json_set_bool(addresses, address, true))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int uses_note_announced(struct session *session, memories_error **error)
{
    if (!json_get(record_spec(session->record), "client_ports") || session->options.reason == FOR_DEPLOY)
        return 0;

    AUTO_JSON json_object *users = uses_find_users(session), *unannounced = json_object_new_object();
    if (!json_count(users))
        return 0;

    AUTO_JSON json_object *resources = session_recorded(session, NULL);
    json_each(users, user) {
        AUTO_JSON json_object *nodes = find_unannounced(session, resources, user);
        if (!nodes || (record_has_goal(user, "running") && json_set_all(unannounced, nodes)))
            return error_no_memory(error);
    }

    json_replace(&session->command.announced, json_object_new_object());
    return add_announced(session, resources, unannounced) ? error_no_memory(error) : 0;
}

int uses_warn_of_users(struct session *session, memories_error **error)
{
    if (!json_get(record_spec(session->record), "client_ports") || session->options.reason == FOR_DEPLOY)
        return 0;
    AUTO_JSON json_object *users = uses_find_users(session);
    json_each(users, user)
        if (!migration_has_retired(user))
            warn_of_user(session, user);
    return 0;
}
