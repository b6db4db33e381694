/* standalone.c - translates the services for the topology standalone, see compose.h */
#include "operations/tools/compose/standalone.h"

#include <string.h>

#define NAME_LENGTH_MAX 63
/* Of the services that memories adds. */
#define OWN_PREFIX "memories-"

static const struct advice advices[] = {
    { "healthcheck",
      "`depends_on` only waits until a service listens on its port, and only the service named "
      "`web` has a health check, which uses HTTP",
      "set health.path to a page of the service named `web`, and give the service time to start "
      "with health.start_period_s" },
    { "networks", "all services can reach each other, but only by their service names",
      "use the service names instead of network aliases and fixed IP addresses" },
    { "network_mode", "each container has its own network",
      "connect to other services by their names, and to the node by the name "
      "host.containers.internal; list ports for outside clients under the key `publish`" },
    { "extra_hosts dns dns_search dns_opt", "containers use their node's name resolution",
      "write the host's IP address into the service's settings, instead of a custom host name; to "
      "reach the node itself, use the name host.containers.internal" },
    { "replicas scale mode placement constraints preferences endpoint_mode",
      "each service runs as one instance, on the deployment's only node",
      "to run a second instance, copy the service under another name, or import the file for the topology swarmed" },
    { "restart restart_policy",
      "a service is only restarted when it exits, and restart limits and delays can't be "
      "configured",
      "set the key `restart` to always, on-failure or never" },
    { "logging", "memories keeps the output of each service in its own logs", "read the output with `memories logs`" },
    { "privileged cap_add cap_drop security_opt devices device_cgroup_rules gpus sysctls pid ipc uts userns_mode "
      "cgroup cgroup_parent runtime read_only group_add use_api_socket",
      "containers have podman's default privileges, and no access to their node's devices or namespaces",
      "if the program needs more privileges, install it under the key `packages`, and run it as a service without an "
      "image" },
    { "cpus memory mem_limit mem_reservation ulimits shm_size pids pids_limit memswap_limit mem_swappiness cpu_shares "
      "cpuset oom_score_adj",
      "resource limits and reservations per container are not supported",
      "choose a machine that is large enough for all services" },
    { "tmpfs",
      "files that a container writes outside of volumes are stored on the node's disk until the container "
      "stops",
      "check whether the service's user may write to the path that `tmpfs` lists" },
    { "init", "the image's entry point is the container's first process",
      "if the program needs an init process, put an init program from the image at the beginning "
      "of `entrypoint`" },
    { "update_config rollback_config",
      "this key is not needed for rollbacks: a failed update is rolled back automatically",
      "use the key update.watch_s to set how long a new version is monitored" },
    { "platform pull_policy", "the node pulls the image for its own architecture, and pins its digest",
      "to fetch a newer image, run: memories update --rebuild" },
    { "pre_start post_start pre_stop", "lifecycle hooks are not supported",
      "set the key `release` to a command that runs for each new version, or put the command into `entrypoint`" },
    { 0 },
};

/* ---- One service ---- */

static bool is_name(const char *name)
{
    return compose_is_word(name, "._-") && strlen(name) <= NAME_LENGTH_MAX && !text_after(name, OWN_PREFIX);
}

static void carry_name(struct import_service *service)
{
    struct import *import = service->import;
    if (is_name(service->name)) {
        services_name(service, service->name);
        return;
    }

    const char *name = services_name(service, import_label(import, import_format(import, "my-%s", service->name), ""));
    import_note(import, service->key, "use the new name wherever another service refers to this service",
                "the service is renamed to %s: a name has at most %d letters, digits and . _ -, and does not begin "
                "with " OWN_PREFIX,
                name, NAME_LENGTH_MAX);
}

static void carry_service(struct import_service *service)
{
    carry_name(service);
    standalone_read_image(service);
    container_carry(service);
    environment_carry(service);
    ports_carry(service);
    mounts_carry(service);
    standalone_carry_lifecycle(service);
    standalone_read_dependencies(service);
    leftovers_note(service->import, service->from, service->key);
}

/* ---- The workload ---- */

struct import_service *standalone_find(const struct import_workload *workload, const char *name)
{
    for (size_t i = 0; i < workload->count; i++)
        if (!strcmp(workload->services[i].name, name))
            return &workload->services[i];
    return NULL;
}

static bool is_web(const struct import_service *service)
{
    return json_says(service->to, "name", WEB_SERVICE);
}

static bool keeps_running(const struct import_service *service)
{
    return !service->runs_once;
}

/* The others keep their order. */
static void move_to_front(struct import_workload *workload, bool matches(const struct import_service *))
{
    size_t moved = 0;
    for (size_t i = 0; i < workload->count; i++) {
        struct import_service service = workload->services[i];
        if (!matches(&service))
            continue;
        memmove(&workload->services[moved + 1], &workload->services[moved], (i - moved) * sizeof service);
        workload->services[moved++] = service;
    }
}

static void write_service(struct import_workload *workload, const struct import_service *service)
{
    static const char *const first_keys[] = { "image", "entrypoint", "command", NULL };
    static const char *const last_keys[] = { "working_dir", "port",    "publish",     "environment",     "volumes",
                                             "depends_on",  "restart", "stop_signal", "stop_timeout_ms", NULL };
    json_object *services = json_ensure_object(workload->to, "services");
    json_object *entry = json_set_new_object(services, json_get_string_or(service->to, "name", ""));
    int failed = !entry || json_take_members(entry, service->to, first_keys) ||
                 json_set_optional_ref(entry, "image_user", json_get(service->to, "user")) ||
                 json_take_members(entry, service->to, last_keys);
    import_check(workload->import, failed);

    json_object *files = json_get(service->to, "files");
    if (files)
        import_check(workload->import, json_add_all(json_ensure_array(workload->to, "files"), files));
}

static void finish(struct import *import, struct import_service *services, size_t count, json_object *config)
{
    struct import_workload workload = { import, services, count, json_set_new_object(config, "workload") };
    import_check(import, !workload.to);
    if (!count)
        import_fail(import, "services", "name a profile in COMPOSE_PROFILES, to enable the services that belong to it",
                    "no service is enabled");
    if (import->error)
        return;

    standalone_settle_ports(&workload);
    standalone_note_aliases(&workload);
    standalone_settle_dependencies(&workload);

    /* The order decides which build is the workload's, and which service lends `release` its container. */
    move_to_front(&workload, keeps_running);
    move_to_front(&workload, is_web);
    standalone_settle_images(&workload);

    for (size_t i = 0; i < count; i++) {
        standalone_settle_texts(&services[i]);
        if (keeps_running(&services[i]) || !standalone_make_release(&workload, &services[i]))
            write_service(&workload, &services[i]);
    }
}

const struct import_target import_standalone = {
    .topology = "standalone",
    .ports_key = "publish",
    .reserved_ports = "22/tcp 8437/tcp",
    .reserved_by = "the node itself",
    .has_local_ports = true,
    .advices = advices,
    .carry_service = carry_service,
    .finish = finish,
    .add_port = standalone_add_port,
    .add_file = standalone_add_file,
    .add_volume = standalone_add_volume,
    .carry_permissions = standalone_carry_permissions,
};
