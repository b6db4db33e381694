/* accounts.c - the users of a deployment as its topology knows them, see uses.h */
#include "common/product/rules.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/converge/repeat.h"
#include "operations/session/events.h"
#include "operations/session/topology_request.h"
#include "operations/uses/uses.h"

int uses_tell_topology(struct session *used, json_object *spec, const char *user, memories_error **error)
{
    AUTO_JSON json_object *request = session_refreshed_request(used, "accounts", error), *answer = NULL;
    AUTO_JSON json_object *told = json_copy(json_get(request, "spec"));
    if (!request)
        return MEMORIES_FAILED;
    if (json_set(told, USES, json_ref(json_get(spec, USES))) || json_set(request, "spec", json_ref(told)) ||
        json_set_string(request, "user", user))
        return error_no_memory(error);
    const struct session_steps steps = { .slot_name = "converge",
                                         .request = request,
                                         .doing = "updating the accounts of the deployments that use this deployment",
                                         .too_late = "did not update its accounts for client deployments" };
    return session_repeat(used, &steps, &answer, error);
}

const char *uses_find_absent(struct session *used, json_object *present)
{
    static const char *const lists[] = { "users", "accounts" };
    for (size_t i = 0; i < ARRAY_COUNT(lists); i++) {
        json_each_member(uses_get(record_spec(used->record), lists[i]), id, unused) {
            if (!json_find(present, "id", id) && !uses_is_gone(used->context, id))
                return id;
        }
    }
    return NULL;
}

int uses_refuse_deletion(struct session *used, memories_error **error)
{
    if (!json_get(record_spec(used->record), "client_ports") || record_has_goal(used->record, "deleted"))
        return 0;
    AUTO_JSON json_object *users = uses_find_users(used);
    const char *name = uses_find_absent(used, users);
    json_each(users, user)
        if (!record_has_goal(user, "deleted"))
            name = uses_name_of(user);
    if (!name)
        return users ? 0 : error_no_memory(error);

    if (!rule_applies(record_spec(used->record), RULE_PROTECT_USED_DATABASE)) {
        session_printf(used, MEMORIES_EVENT_WARNING, "uses",
                       "%s uses %s, and loses the data that it stores there when the used deployment is deleted "
                       "(`defaults: \"1.1\"` would refuse the deletion)",
                       name, uses_name_of(used->record));
        return 0;
    }
    error_set(error, MEMORIES_CONFLICT, "%s uses %s, and would lose its data, which is stored there", name,
              uses_name_of(used->record));
    error_hint(error, "first delete the deployments that use this deployment, or remove it from their `uses`; or "
                      "add --allow-data-loss (with `defaults: \"1.0\"` this is only a warning)");
    return MEMORIES_CONFLICT;
}
