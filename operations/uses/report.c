/* report.c - warns of variables that no longer lead to a used deployment, see uses.h */
#include <ctype.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/pki/tokens.h"
#include "operations/record/find.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/session.h"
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

/* Variables for `client_ports` have the balancer's address, or else those of all nodes. */
static bool has_moved(struct session *other, json_object *variables)
{
    AUTO_JSON json_object *resources = session_recorded(other, NULL);
    bool lacks_node = false;
    json_each(resources, resource) {
        const char *address = json_get_string(resource_outputs(resource), "address");
        if (!address || !*address)
            continue;
        if (session_type_is(other, resource, "is_balancer"))
            return !has_address(variables, address);
        lacks_node |= session_type_is(other, resource, "is_node") && !has_address(variables, address);
    }
    return lacks_node;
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

/* The label with which an account's password is derived from a token (docs/documents.md). New string, or NULL. */
static char *label_of(json_object *account)
{
    const char *name = json_get_string(account, "name");
    int serial = (int)json_get_int(account, "serial", 0);
    if (!name)
        return NULL;
    return serial ? text_format("%s/%d", name, serial) : strdup(name);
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

/* By the records alone, so that a database which hangs holds nothing up. user: the record of a deployment that has the
 * other one at this index of `uses`. NULL: its variables are good. */
static const char *find_change(struct session *other, json_object *user, size_t index)
{
    json_object *used = uses_get(record_spec(user), "used");
    const char *authority = secrets_get(other->secrets, "secret:ca/certificate", NULL, NULL);
    if (authority && !json_says(json_at(json_get(used, "files"), index), "content", authority))
        return "has a new certificate authority";
    if (has_revoked(other, user, index))
        return "has other passwords or tokens now";
    bool is_listed = json_get(record_spec(other->record), "client_ports");
    return is_listed && has_moved(other, json_get(used, json_get(used, "route") ? "route" : "environment"))
               ? "has other addresses now"
               : NULL;
}

/* ---- In the user's status ---- */

static int warn(json_object *entry, const char *trouble, const char *verb, const char *id)
{
    return json_set_format(entry, "warning", "the deployment that it uses as %s %s; run: memories %s %s",
                           json_get_string(entry, "name"), trouble, verb, id);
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
        return warn(entry, "is not on record any more, so deploy or recover it first", "update", session->id);
    bool runs = record_has_goal(session->record, "running");
    if (record_has_goal(record, "stopped"))
        return runs && warn(entry, "is stopped", "start", id);
    AUTO_SESSION struct session *other = session_for_record(session->context, record, NULL);
    const char *change = other ? find_change(other, session->record, index) : NULL;
    if (change)
        return warn(entry, change, "update", session->id);
    return runs && !record_is_leased(session->record) && uses_is_shut_out(session, record) &&
           (json_set_bool(entry, "shut_out", true) ||
            warn(entry, "has no firewall rule on record for some of the nodes, or no account", "resume", session->id));
}

int uses_report(struct session *session, json_object *status, memories_error **error)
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
                        "a rotation of passwords is not finished; run `memories rotate --passwords` again"))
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

int uses_warn_of_users(struct session *session, memories_error **error)
{
    if (!json_get(record_spec(session->record), "client_ports") || session->options.reason == FOR_DEPLOY)
        return 0;
    AUTO_JSON json_object *users = uses_find_users(session);
    json_each(users, user)
        warn_of_user(session, user);
    return 0;
}
