/* swarm.c - translates the services for the topology swarmed, see compose.h */
#include "operations/tools/compose/swarm.h"

#include <string.h>

static const struct advice advices[] = {
    { "depends_on", "all services start at the same time",
      "a service that exits because its dependency is not ready is restarted; give a slow service "
      "more time with health.start_period_s" },
    { "restart restart_policy", "a task that exits is always restarted",
      "if a service should run only once, remove it, and run its command with `memories exec`" },
    { "networks network_mode", "all services share one network, and can only be reached by their service names",
      "use the service names, and list the ports that outside clients need under the key `ports`" },
    { "extra_hosts dns dns_search dns_opt", "containers use their node's name resolution",
      "write the host's IP address into the service's settings, instead of a custom host name" },
    { "logging", "each container keeps 30 MB of its output", "read the output with memories logs" },
    { "privileged cap_add cap_drop security_opt devices device_cgroup_rules gpus sysctls pid ipc uts userns_mode "
      "cgroup cgroup_parent runtime read_only group_add",
      "containers have Docker's default privileges, and no access to their node's devices or namespaces",
      "if a program needs more privileges, deploy it separately, as a workload with the topology "
      "`standalone`" },
    { "ulimits shm_size tmpfs pids pids_limit memswap_limit mem_swappiness cpu_shares cpuset oom_score_adj",
      "only CPU and memory limits can be set; each container can have 65536 open files, and 64 MB "
      "in /dev/shm",
      "check whether the program works with these limits" },
    { "init", "the image's entry point is the first process of a task",
      "if the program needs an init process, start the image's entry point with an init program" },
    { "update_config rollback_config", "tasks are replaced one at a time, and a failed update is rolled back",
      "use the key update.watch_s to set how long each new task is monitored" },
    { "mode endpoint_mode",
      "a service runs continuously, and its ports are published only on nodes that run one of "
      "its tasks",
      "`memories services` prints the addresses of the nodes that run the service" },
    { "platform pull_policy", "a node pulls the image for its own architecture when a task starts",
      "choose the machines under the key `node_specs`, and give each version of the image its own tag" },
    { 0 },
};

static void carry_name(struct import_service *service)
{
    struct import *import = service->import;
    const char *name = services_name(service, import_label(import, service->name, "service"));
    if (strcmp(name, service->name) != 0)
        import_note(import, service->key, "use the new name wherever another service refers to this service",
                    "the service is renamed to %s: a name has only lower-case letters, digits and hyphens", name);
}

static void carry_image(struct import_service *service)
{
    struct import *import = service->import;
    const char *image = container_take_image(service);
    json_object *build = import_take(import, service->from, "build");
    if (image)
        import_check(import, json_set_string(service->to, "image", image));
    else if (build)
        container_set_placeholder(service);
    else
        container_note_no_image(service);

    if (build)
        import_note(import, import_format(import, "%s.build", service->key),
                    "build the image; then push it and set `image` to its name, or `docker save` it and set "
                    "`image_archive` to the file",
                    "memories does not build images for the topology swarmed");
}

static bool add_port(struct import_service *service, const struct import_port *port)
{
    json_object *entry = import_append(service->import, service->to, "ports");
    int failed = json_set_int(entry, "published", port->published) ||
                 (port->target != port->published && json_set_int(entry, "target", port->target)) ||
                 (port->is_udp && json_set_string(entry, "protocol", "udp"));
    import_check(service->import, failed);
    return true;
}

/* The swarm would take the end of a service that runs once for a failure. */
static void hold_back(struct import_service *service)
{
    struct import *import = service->import;
    import_check(import, json_set_int(service->to, "replicas", 0));
    import_note(import, service->key,
                "run the service's command with `memories exec`, or at the start of a service that depends "
                "on it",
                "the service is imported with no replicas: it is meant to run once, but a swarm restarts a task that "
                "exits");
}

static void carry_service(struct import_service *service)
{
    carry_name(service);
    carry_image(service);
    container_carry(service);
    swarm_carry_health(service);
    environment_carry(service);
    ports_carry(service);
    mounts_carry(service);
    swarm_carry_scheduling(service);
    stop_carry(service);
    leftovers_note(service->import, service->from, service->key);

    if (service->runs_once && !json_get(service->to, "mode"))
        hold_back(service);
}

static void finish(struct import *import, struct import_service *services, size_t count, json_object *config)
{
    json_object *swarm = json_set_new_object(config, "swarm");
    import_check(import, json_fill(swarm, JSON_INT("manager_nodes", import->managers),
                                   JSON_INT("worker_nodes", import->workers)));

    json_object *list = json_set_new_array(config, "services");
    import_check(import, !list);
    for (size_t i = 0; i < count; i++) {
        passwords_hide(&services[i]);
        import_check(import, json_add(list, json_ref(services[i].to)));
    }
}

const struct import_target import_swarm = {
    .topology = "swarmed",
    .ports_key = "ports",
    .reserved_ports = "2376/tcp 2377/tcp 7946/tcp 7946/udp 4789/udp",
    .reserved_by = "the swarm itself",
    .advices = advices,
    .carry_service = carry_service,
    .finish = finish,
    .add_port = add_port,
    .takes_size = swarm_takes_size,
    .add_file = swarm_add_file,
    .add_volume = swarm_add_volume,
    .carry_permissions = swarm_carry_permissions,
};
