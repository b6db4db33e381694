/* services.c - which services of a Compose file are carried over, and under which names, see compose.h */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "operations/tools/compose/compose.h"

/* Compose starts a service with profiles only if COMPOSE_PROFILES names one of them. */
static bool is_enabled(struct import *import, json_object *from, const char *key)
{
    json_object *profiles = import_take_list(import, from, "profiles");
    const char *chosen = json_count(profiles) ? variables_get(import, "COMPOSE_PROFILES") : "*";
    chosen = import_format(import, ",%s,", chosen ? chosen : "");
    bool is_chosen = strstr(chosen, ",*,");
    for (size_t i = 0; !is_chosen && i < json_count(profiles); i++) {
        const char *profile = compose_text(json_object_array_get_idx(profiles, i));
        is_chosen = profile && strstr(chosen, import_format(import, ",%s,", profile));
    }
    if (!is_chosen)
        import_note(import, import_format(import, "%s.profiles", key),
                    "add one of the service's profiles to COMPOSE_PROFILES, and import again",
                    "the service is not imported: none of its profiles is enabled");
    return is_chosen;
}

const char *services_name(struct import_service *service, const char *wanted)
{
    struct import *import = service->import;
    json_object *all = json_get(import->root, "services");
    const char *name = wanted;
    for (unsigned number = 2; !import->error; number++) {
        if (!json_get(import->names, name) && (!strcmp(name, service->name) || !json_get(all, name)))
            break;
        name = import_format(import, "%s-%u", wanted, number);
    }

    import_check(import, json_set_bool(import->names, name, true) || json_set_string(service->to, "name", name));
    if (compose_is_among(json_get_string(service->from, "container_name"), name))
        import_take(import, service->from, "container_name");
    return name;
}

/* {name: true} of the services for whose end another one waits. */
static json_object *find_running_once(struct import *import, json_object *services)
{
    json_object *names = import_keep(import, json_object_new_object());
    json_each_member(services, unused, service) {
        json_each_member(json_get(service, "depends_on"), name, dependency) {
            if (compose_is_among(json_get_string(dependency, "condition"), "service_completed_successfully"))
                import_check(import, json_set_bool(names, name, true));
        }
    }
    return names;
}

void services_carry(struct import *import, json_object *services, json_object *config)
{
    AUTO_FREE struct import_service *enabled = calloc((size_t)json_object_object_length(services) + 1, sizeof *enabled);
    json_object *running_once = find_running_once(import, services);
    size_t count = 0;
    import_check(import, !enabled);

    json_each_member(services, name, from) {
        const char *key = import_format(import, "services.%s", name);
        json_object *to = import_keep(import, json_object_new_object());
        if (!enabled || import->error || !is_enabled(import, from, key))
            continue;
        enabled[count] = (struct import_service){ .import = import,
                                                  .name = name,
                                                  .key = key,
                                                  .from = from,
                                                  .to = to,
                                                  .runs_once = json_get(running_once, name) };
        import->target->carry_service(&enabled[count++]);
    }

    if (!import->error)
        import->target->finish(import, enabled, count, config);
}
