/* shipment.c - a workload whose files come from the deploying machine, see standalone.h */
#include "plugins/topologies/standalone/standalone.h"

#include <string.h>

#include "common/base/json.h"
#include "plugins/common/server.h"

#define RELEASE_TIMEOUT_S 600

bool shipment_is_wanted(json_object *workload)
{
    return json_find_having(json_get_array(workload, "files"), "source") || json_get(workload, "directory") ||
           json_get(workload, "database") || json_get(workload, "release") || json_get(workload, "jobs");
}

int32_t shipment_check(struct spec *spec, json_object *workload, const int *ports, size_t port_count)
{
    json_object *services = json_get_array(workload, "services");
    for (size_t i = 0; i < port_count; i++)
        if (ports[i] == spec_inner_port(spec, RECEIVER_PORT))
            return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.ports",
                               "let the workload listen on another port",
                               "port %d is the one by which the node gets its files", ports[i]);
    for (size_t i = 0; i < json_count(services); i++)
        if (!strcmp(json_get_string(json_at(services, i), "name"), "memories-receiver"))
            return plugin_fail(
                spec->call, MEMORIES_INVALID, plugin_format(spec->call, "config.workload.services[%zu].name", i),
                "give the service another name", "memories-receiver is the service by which the node gets its files");
    return MEMORIES_OK;
}

/* Whether a text of this array or object has the specifier %p. */
static bool names_directory(json_object *value)
{
    if (json_object_is_type(value, json_type_object)) {
        json_object_object_foreach(value, name, member) {
            (void)name;
            if (names_directory(member))
                return true;
        }
    }
    for (size_t i = 0; i < json_count(value); i++)
        if (names_directory(json_at(value, i)))
            return true;
    const char *text = json_object_is_type(value, json_type_string) ? json_object_get_string(value) : "";
    for (const char *at = strchr(text, '%'); at && at[1]; at = strchr(at + 2, '%'))
        if (at[1] == 'p')
            return true;
    return false;
}

int32_t shipment_check_directory(struct spec *spec, json_object *workload)
{
    static const char *const keys[] = { "command", "environment", "services", "files", "commands", "release", "jobs" };
    for (size_t i = 0; !json_get(workload, "directory") && i < sizeof keys / sizeof *keys; i++)
        if (names_directory(json_get(workload, keys[i])))
            return plugin_fail(spec->call, MEMORIES_INVALID, plugin_format(spec->call, "config.workload.%s", keys[i]),
                               "name one with workload.directory, or write %% for a per cent sign",
                               "%%p stands for a directory that is brought to the node, and there is none");
    return MEMORIES_OK;
}

/* The release command belongs to the application: the first service that uses the directory, or else the first one. */
static json_object *find_application(json_object *services)
{
    for (size_t i = 0; i < json_count(services); i++)
        if (names_directory(json_at(services, i)))
            return json_at(services, i);
    return json_at(services, 0);
}

static int add_release(json_object *shipment, json_object *workload, json_object *service)
{
    json_object *release = json_set_new_object(shipment, "release"), *variables = json_get(service, "environment");
    json_object *health = json_get_object(workload, "health");
    return json_set(release, "command", json_ref(json_get(workload, "release"))) ||
           json_set_new(release, "environment", variables ? json_ref(variables) : json_object_new_object()) ||
           json_set_string(release, "service", json_get_string(service, "name")) ||
           json_set_int(release, "timeout_s", json_get_int(workload, "release_timeout_s", RELEASE_TIMEOUT_S)) ||
           json_set_int(release, "start_period_s", json_get_int(health, "start_period_s", START_PERIOD_S));
}

void shipment_add(struct spec *spec, json_object *workload, json_object *bootstrap)
{
    json_object *shipment = json_set_new_object(bootstrap, "shipment"), *directory = json_get(workload, "directory");
    json_object *services = json_get_array(bootstrap, "services");
    spec->failed |= json_set_int(shipment, "port", spec_use_inner_port(spec, RECEIVER_PORT));
    if (directory)
        spec->failed |= json_set(shipment, "directory", json_ref(directory));
    if (json_get(workload, "release"))
        spec->failed |= add_release(shipment, workload, find_application(services));
    if (directory && !json_get(workload, "jobs") && !names_directory(bootstrap))
        spec_warn(spec, "workload.directory is brought to the node, but nothing uses it: %%p stands for its place "
                        "there, as in command: [\"%%p/server\"]");
    spec_limit_certificate(spec);
}
