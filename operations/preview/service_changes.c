/* service_changes.c - the services that another configuration adds, changes and removes, see service_changes.h */
#include "operations/preview/service_changes.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/session/events.h"

typedef int name_fn(const char *name, json_object *before, json_object *after, void *user_data);

/* Calls `found` for each member that differs between two objects. */
static int each_difference(json_object *before, json_object *after, name_fn *found, void *user_data)
{
    int failed = 0;
    json_each_member(after, name, value) {
        if (!failed && !json_equal(json_get(before, name), value))
            failed = found(name, json_get(before, name), value, user_data);
    }
    json_each_member(before, removed, old) {
        if (!failed && old && !json_object_object_get_ex(after, removed, NULL))
            failed = found(removed, old, NULL, user_data);
    }
    return failed;
}

struct member {
    json_object *names; /* array */
    const char *parent;
};

static int add_inner(const char *name, json_object *before, json_object *after, void *user_data)
{
    const struct member *member = user_data;
    return json_add_format(member->names, "%s.%s", member->parent, name);
}

/* Adds only the name: the values of variables are secrets. */
static int add_name(const char *name, json_object *before, json_object *after, void *user_data)
{
    bool is_object = json_object_is_type(after ? after : before, json_type_object) &&
                     (!before || !after || json_object_is_type(before, json_type_object));
    struct member member = { user_data, name };
    return is_object ? each_difference(before, after, add_inner, &member) : json_add_string(user_data, name);
}

/* Whether these changes restart the service. Another number of tasks, or another login for the registry of its image,
 * leaves the running ones alone. */
static bool restarts(json_object *names)
{
    json_each_string(names, name)
        if (strcmp(name, "replicas") != 0 && strncmp(name, "registry.", strlen("registry.")) != 0)
            return true;
    return false;
}

struct changes {
    json_object *list;
    json_object *shown_before, *shown_after; /* {name: service}, without secrets */
};

static int add_change(const char *name, json_object *before, json_object *after, void *user_data)
{
    const struct changes *changes = user_data;
    json_object *change = json_object_new_object(), *names = json_object_new_array();
    int failed = json_add(changes->list, change) || json_set(change, "inputs", names) ||
                 json_fill(change, JSON_TEXT("service", name),
                           JSON_TEXT("change", !before  ? "add"
                                               : !after ? "remove"
                                                        : "change"));
    if (!failed && before && after)
        failed = each_difference(before, after, add_name, names) ||
                 differences_add(json_set_new_array(change, "changes"), "",
                                 (struct version){ before, json_get(changes->shown_before, name) },
                                 (struct version){ after, json_get(changes->shown_after, name) });
    return failed || json_set_bool(change, "restarts", before && after && restarts(names));
}

/* {name: service} of a spec, each with the members that `pinned` has for it. New reference. */
static json_object *index_services(json_object *spec, json_object *pinned)
{
    AUTO_JSON json_object *list = json_copy(json_get_array(spec, "services"));
    json_each(list, service) {
        json_object *members = json_get_object(pinned, json_get_string(service, "name"));
        if (!members)
            continue;
        json_object_object_del(service, "image_archive"); /* the same image from another archive changes nothing */
        if (json_set_all(service, members))
            return NULL;
    }
    return list || !json_get_array(spec, "services") ? json_index(list, "name") : NULL;
}

json_object *service_changes(struct version before, struct version after, memories_error **error)
{
    AUTO_JSON json_object *old_services = index_services(before.real, json_get(before.real, "pinned"));
    AUTO_JSON json_object *new_services = index_services(after.real, json_get(after.real, "pinned"));
    AUTO_JSON json_object *old_shown = index_services(before.shown, json_get(before.real, "pinned"));
    AUTO_JSON json_object *new_shown = index_services(after.shown, json_get(after.real, "pinned"));
    AUTO_JSON json_object *list = json_object_new_array();
    struct changes changes = { list, old_shown, new_shown };
    if (!old_services || !new_services || !old_shown || !new_shown || !list ||
        each_difference(old_services, new_services, add_change, &changes))
        return error_null(error);
    return STEAL(list);
}

/* ---- Addresses ---- */

/* New string. */
static char *list_addresses(json_object *addresses)
{
    enum { shown = 8 };
    return json_count(addresses) ? json_join(addresses, NULL, ", ", shown) : strdup("none");
}

void service_changes_say_addresses(struct session *session, json_object *former_result)
{
    AUTO_JSON json_object *former = json_index(json_get_array(former_result, "services"), "name");
    json_each(json_get_array(record_result(session->record), "services"), service) {
        const char *name = json_get_string(service, "name");
        json_object *before = name ? json_get_array(json_get(former, name), "addresses") : NULL;
        json_object *after = json_get_array(service, "addresses");
        bool keeps_all = json_has_strings(after, before);
        if (!before || (keeps_all && json_has_strings(before, after)))
            continue;
        AUTO_FREE char *from = list_addresses(before), *to = list_addresses(after);
        if (from && to)
            session_printf(session, keeps_all ? MEMORIES_EVENT_PHASE : MEMORIES_EVENT_WARNING, "addresses",
                           "the addresses of service %s have changed from %s to %s", name, from, to);
    }
}
