/* backup.c - the workload's commands around a backup, see standalone.h */
#include "plugins/topologies/standalone/standalone.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"

void backup_wrap(struct spec *spec, json_object *backup, const char *which, const char *line)
{
    AUTO_JSON json_object *own = json_ref(json_get(backup, which));
    json_object *command = json_set_new_array(backup, which);
    SPEC_ADD_WORDS(spec, command, "sh", "-c", line, "sh");
    spec->failed |= json_add_all(command, own);
}

int32_t backup_expand(struct spec *spec, json_object *workload)
{
    static const char runner[] = "cd \"$MEMORIES_CONFIGURATION/shipping/private\" && exec python3 -I -S updater.py run "
                                 "'{\"service\": \"%s\", \"in_data\": true}' \"$@\"";
    json_object *backup = json_get(workload, "backup"), *services = json_get(workload, "services");
    const char *name = json_get_string(backup, "service"), *const hooks[] = { "before", "after" };
    if (name && (services ? !json_find(services, "name", name) : !json_says(backup, "service", "workload")))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.backup.service",
                           "name one of workload.services, or else workload", "there is no service \"%s\"", name);
    for (size_t i = 0; name && i < ARRAY_COUNT(hooks) && json_get(backup, hooks[i]); i++)
        backup_wrap(spec, backup, hooks[i], plugin_format(spec->call, runner, name));
    return MEMORIES_OK;
}
