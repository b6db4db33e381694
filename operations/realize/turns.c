/* turns.c - what is done to some nodes at a time, see turns.h */
#include "operations/realize/turns.h"

#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/converge/run.h"
#include "operations/status/inspect.h"

/* {node: true} of the members that do not work. Where nobody can tell, it has none. New reference. */
static json_object *find_sick(struct session *session)
{
    AUTO_ERROR memories_error *ignored = NULL;
    AUTO_JSON json_object *resources = session_refresh(session, &ignored);
    AUTO_JSON json_object *status = resources ? inspect_status(session, resources, &ignored) : NULL;
    AUTO_JSON json_object *sick = json_object_new_object();
    json_object *members = json_get_array(status, "members");
    for (size_t i = 0; i < json_count(members); i++) {
        json_object *member = json_object_array_get_idx(members, i);
        const char *name = json_get_string(member, "name");
        if (name && !json_get_bool(member, "healthy", true) && json_set_bool(sick, name, true))
            return NULL;
    }
    return STEAL(sick);
}

/* Adds either the names that are in `sick`, or the other ones. */
static int add_names(json_object *ordered, json_object *names, json_object *sick, bool are_sick)
{
    int failed = 0;
    for (size_t i = 0; !failed && i < json_count(names); i++) {
        const char *name = json_string_at(names, i);
        if ((json_get(sick, name) != NULL) == are_sick)
            failed = json_add_string(ordered, name);
    }
    return failed;
}

int turns_take(struct session *session, json_object *names, bool is_first, turn_fn *take, memories_error **error)
{
    json_object *rollout = json_get_object(record_spec(session->record), "rollout");
    size_t count = json_count(names), at_once = (size_t)json_get_int(rollout, "max_unavailable", 0);
    AUTO_JSON json_object *sick = count > 1 ? find_sick(session) : json_object_new_object();
    AUTO_JSON json_object *ordered = json_object_new_array();
    if (!sick || !ordered || add_names(ordered, names, sick, true) || add_names(ordered, names, sick, false))
        return error_no_memory(error);
    int failed = 0;
    if (!at_once)
        at_once = count;
    for (size_t first = 0; !failed && first < count; first += at_once) {
        AUTO_JSON json_object *chosen = json_object_new_object();
        for (size_t i = first; i < count && i < first + at_once; i++)
            if (json_set_bool(chosen, json_string_at(ordered, i), true))
                return error_no_memory(error);
        failed = first || !is_first ? session_converge(session, error) : 0;
        if (!failed)
            failed = take(session, chosen, error);
    }
    return failed;
}
