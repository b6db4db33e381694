/*
 * foreign.c - recognises a Compose file that was given as a configuration
 *
 * Only what has been refused is looked at: the configuration of somebody's topology may have the same form.
 */
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/config.h"

static bool is_compose(json_object *root)
{
    if (json_get(root, "topology") || json_get(root, "config"))
        return false;
    json_each_member(json_get(root, "services"), name, service) {
        if (json_get(service, "image") || json_get(service, "build"))
            return true;
    }
    return false;
}

void config_explain_foreign(json_object *root, const char *file, memories_error **error)
{
    if (!error || !*file || !is_compose(root))
        return;
    memories_error_free(*error);
    *error = NULL;
    error_set(error, MEMORIES_INVALID, "this is a Compose file, not a memories configuration");
    error_where(error, "%s", file);
    error_hint(error, "`memories import` generates a configuration from the Compose file, and lists the settings "
                      "that it can't convert; for one server, run: memories import FILE --topology standalone");
}
