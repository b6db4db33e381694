/* backup.c - the workload's commands around a backup, and what an archive takes; see standalone.h */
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
                           "name a service from workload.services, or use the name `workload` if there are no services",
                           "there is no service \"%s\"", name);
    for (size_t i = 0; name && i < ARRAY_COUNT(hooks) && json_get(backup, hooks[i]); i++)
        backup_wrap(spec, backup, hooks[i], plugin_format(spec->call, runner, name));
    backup_plan_archive(spec, workload);
    return MEMORIES_OK;
}

/* An archive has a copy of the server's store, from which that starts as from a backup's. */
void backup_plan_archive(struct spec *spec, json_object *workload)
{
    static const char of_server[] = "{\"left_out\": [\"notes/index\", \"notes.snapshot\"], \"replaced\": [\"notes\"],"
                                    " \"moved\": {\"notes/notes.db\": \"notes.snapshot/notes.db\"}}";
    static const char *const hooks[] = { "before", "after", "timeout_s", NULL };
    if (!json_get(json_get(spec->config, "backup"), "archive"))
        return;
    json_object *archive = json_set_new_object(spec->document, "archive");
    json_object *files = json_tokener_parse(workload ? "{\"left_out\": [\".database\"]}" : of_server);
    spec->failed |= json_set_new(archive, "files", files) || json_set_string(archive, "place", "%d") ||
                    json_take_members(files, json_get(workload, "backup"), hooks);
}
