/* packages.c - the packages of a bootstrap or a workload, see packages.h */
#include "common/product/packages.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"

json_object *packages_add(json_object *holder, const char *name, const char *command)
{
    json_object *package = json_add_new_object(json_ensure_array(holder, "packages"));
    bool failed = json_set_string(package, "name", name) ||
                  (command && json_add_string(json_set_new_array(package, "commands"), command));
    return failed ? NULL : package;
}

int packages_require(json_object *holder, const char *name, const char *command)
{
    AUTO_JSON json_object *others = json_ref(json_get_array(holder, "packages"));
    if (json_find(others, "name", name))
        return 0;
    bool failed = json_add_all(json_set_new_array(holder, "packages"), others) || !packages_add(holder, name, command);
    return failed ? MEMORIES_NO_MEMORY : 0;
}
