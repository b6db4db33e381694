/* history.c - what a used deployment remembers of its users' names, so that a successor finds its data; see uses.h */
#include "common/base/clock.h"
#include "core/base/json.h"
#include "operations/record/find.h"
#include "operations/uses/uses.h"

json_object *uses_account_to_remember(json_object *user, json_object *used)
{
    json_object *spec = record_spec(used), *present = uses_get(record_spec(user), "used");
    if (!record_name(user) || !json_get(spec, "client_ports"))
        return NULL;

    bool is_user = json_has_string(json_get(present, "ids"), record_id(used));
    json_object *account = json_get(json_get(present, "accounts"), record_id(used));
    if (!account)
        account = json_get(uses_get(spec, "accounts"), record_id(user));
    if (account)
        return json_ref(account);
    return is_user || json_get(uses_get(spec, "users"), record_id(user)) ? json_object_new_object() : NULL;
}

/* Only an entry without `database` counts. */
static bool names_deployment(json_object *config, json_object *record)
{
    json_object *entries = json_get(config, "uses");
    return json_has_string(entries, record_id(record)) || json_has_string(entries, uses_name_of(record));
}

bool uses_had_namesake(struct session *used, const char *name)
{
    struct store *store = name ? find_store_of_deleted(used->context, name, NULL) : NULL;
    AUTO_FREE char *id = store ? store_audit_find_deleted(store, name) : NULL;
    AUTO_JSON json_object *trail = id ? store_audit_list(store, id, STORE_ALL, NULL) : NULL;

    json_each(trail, entry) {
        int64_t at_ms;
        bool is_recent =
            !clock_parse(json_get_string_or(entry, "at", ""), &at_ms) && at_ms >= record_created_at_ms(used->record);
        if (is_recent && names_deployment(json_get(entry, "detail"), used->record))
            return true;
    }
    return false;
}
