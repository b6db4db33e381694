/* shipment.c - a workload whose files come from the deploying machine, see standalone.h */
#include "plugins/topologies/standalone/standalone.h"

#include <string.h>

#include "common/base/json.h"
#include "plugins/common/server.h"

bool shipment_is_wanted(json_object *workload)
{
    return json_find_having(json_get_array(workload, "files"), "source") || json_get(workload, "directory") ||
           json_get(workload, "database") || json_get(workload, "release") || json_get(workload, "jobs") ||
           json_get(workload, "cache") || json_get(json_get(workload, "backup"), "service") ||
           images_are_named(workload);
}

int32_t shipment_check(struct spec *spec, json_object *workload, const int *ports, size_t port_count)
{
    json_object *services = json_get_array(workload, "services");
    for (size_t i = 0; i < port_count; i++)
        if (ports[i] == spec_inner_port(spec, RECEIVER_PORT))
            return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.ports",
                               "make the workload listen on another port",
                               "port %d is reserved for uploading files to the node", ports[i]);
    for (size_t i = 0; i < json_count(services); i++)
        if (!strcmp(json_get_string(json_at(services, i), "name"), "memories-receiver"))
            return plugin_fail(spec->call, MEMORIES_INVALID,
                               plugin_format(spec->call, "config.workload.services[%zu].name", i),
                               "give the service another name",
                               "memories-receiver is the reserved name of the service that receives the node's "
                               "files");
    return MEMORIES_OK;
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
    spec->failed |= json_set_optional_ref(shipment, "directory", directory);
    if (json_get(workload, "release"))
        spec->failed |= add_release(shipment, workload, workload_find_application(services));
    if (directory && !json_get(workload, "jobs") && !workload_has_specifier(bootstrap, 'p'))
        spec_warn(spec, "workload.directory is uploaded to the node, but nothing uses it: refer to the directory as "
                        "%%p, as in command: [\"%%p/server\"]");
    spec_limit_certificate(spec);
}
