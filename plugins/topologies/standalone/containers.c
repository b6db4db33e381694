/* containers.c - the bootstrap of programs that run in containers, see standalone.h */
#include "plugins/topologies/standalone/standalone.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/packages.h"

#define STOP_TIMEOUT_MS 10000

void containers_add_service(struct spec *spec, json_object *workload, json_object *program, json_object *service)
{
    json_object *container = json_get(program, CONTAINER);
    if (!container && !build_dockerfile(workload))
        return;

    /* On this machine the default would be the deploying user, who may be root. */
    bool is_root = container && json_says(service, "user", "root");
    bool may_be_root = !json_get(service, "user") && json_get_bool(spec->request, "on_this_machine", false);
    spec->failed |= json_set_bool(service, "starts_as_root", true) ||
                    ((is_root || may_be_root) && json_set_string(service, "user", "own"));
    if (!container)
        return;

    spec->failed |=
        json_set_bool(service, "is_container", true) || json_set(service, CONTAINER, json_ref(container)) ||
        json_set_int(service, "stop_timeout_ms", json_get_int(service, "stop_timeout_ms", STOP_TIMEOUT_MS)) ||
        json_set_optional_ref(service, "stops_before", json_at(json_get(container, "depends_on"), 0));
}

static void warn_of_live_copies(struct spec *spec, json_object *workload, json_object *service)
{
    json_object *container = json_get(service, CONTAINER);
    bool is_live = json_get(workload, "backup") || json_get(json_get(spec->config, "backup"), "archive");
    bool is_other = !json_get_bool(container, "is_workloads", true) && !json_get(container, "serves_web");
    if (is_live && is_other && json_count(json_get(container, "volumes")))
        spec_warn(spec,
                  "the volumes of %s are backed up while that service runs; if the volumes contain a database, "
                  "add a scheduled job that writes a dump",
                  json_get_string(service, "name"));
}

void containers_plan(struct spec *spec, json_object *workload, json_object *bootstrap)
{
    static const char *const packages[][2] = {
        { "podman", "podman" }, { "uidmap", "newuidmap" }, { "slirp4netns", "slirp4netns" }, { "iproute2", "ip" }
    };
    json_object *shipment = json_get(bootstrap, "shipment"), *services = json_get(bootstrap, "services");
    bool has_containers = json_find_having(services, CONTAINER);
    if (!has_containers && !build_dockerfile(workload)) {
        if (json_get(spec->config, "registries"))
            spec_warn(spec, "config.registries has no effect, because the workload uses no container image");
        return;
    }

    spec->failed |= json_set_optional_ref(shipment, "registries", json_get(spec->config, "registries"));
    for (size_t i = 0; has_containers && i < ARRAY_COUNT(packages); i++)
        spec->failed |= packages_require(bootstrap, packages[i][0], packages[i][1]);

    json_each(services, service) {
        json_object *archive = json_get(json_get(service, CONTAINER), "archive");
        if (archive)
            spec->failed |= json_add(json_ensure_array(shipment, "trees"), json_ref(archive));
        warn_of_live_copies(spec, workload, service);
    }
}
