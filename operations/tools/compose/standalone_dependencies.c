/* standalone_dependencies.c - `depends_on` of a standalone's services, see standalone.h */
#include <string.h>

#include "operations/tools/compose/standalone.h"

#define DEPENDENCIES_MAX 32

static const char *dependencies_key(const struct import_service *service)
{
    return import_format(service->import, "%s.depends_on", service->key);
}

static void add_awaited(struct import_service *service, const char *name)
{
    if (name)
        import_check(service->import, json_set_bool(json_ensure_object(service->to, "awaits"), name, true));
    else
        import_note_wrong(service->import, dependencies_key(service), "the names of services");
}

void standalone_read_dependencies(struct import_service *service)
{
    struct import *import = service->import;
    if (!json_get_object(service->from, "depends_on")) {
        json_object *names = import_take_list(import, service->from, "depends_on");
        json_each(names, element)
            add_awaited(service, compose_text(element));
        return;
    }

    json_object *dependencies = import_take(import, service->from, "depends_on");
    json_each_member(dependencies, name, dependency) {
        add_awaited(service, name);
        import_take(import, dependency, "condition");
        import_take(import, dependency, "required");
        leftovers_note(import, dependency, import_format(import, "%s.%.200s", dependencies_key(service), name));
    }
}

/* Why a service can't wait for `other`, or NULL. */
static const char *find_obstacle(const struct import_service *service, const struct import_service *other,
                                 json_object *finished)
{
    if (!other)
        return "the dependency is not an existing service";
    if (!json_get_bool(finished, other->name, true))
        return "the services would wait for each other";
    if (json_count(json_get(service->to, "depends_on")) >= DEPENDENCIES_MAX)
        return "the service has too many dependencies";
    return NULL;
}

/* Depth first. finished: {name: whether its dependencies are done} of the services that were begun. */
static void settle(const struct import_workload *workload, struct import_service *service, json_object *finished)
{
    struct import *import = workload->import;
    if (json_get(finished, service->name) || import->error)
        return;
    import_check(import, json_set_bool(finished, service->name, false));

    json_each_member(json_get(service->to, "awaits"), name, unused) {
        struct import_service *other = standalone_find(workload, name);
        if (other && other->runs_once) /* it has a note of its own */
            continue;

        const char *obstacle = find_obstacle(service, other, finished);
        if (obstacle) {
            import_note(import, dependencies_key(service),
                        "make sure that the service can start without this dependency",
                        "the service does not wait for %.200s: %s", name, obstacle);
            continue;
        }

        settle(workload, other, finished);
        import_check(import,
                     json_add(json_ensure_array(service->to, "depends_on"), json_ref(json_get(other->to, "name"))));
    }

    import_check(import, json_set_bool(finished, service->name, true));
}

void standalone_settle_dependencies(struct import_workload *workload)
{
    json_object *finished = import_keep(workload->import, json_object_new_object());
    for (size_t i = 0; i < workload->count; i++)
        settle(workload, &workload->services[i], finished);
}
