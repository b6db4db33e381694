/* leftovers.c - what to do about the keys that nothing has carried over, see compose.h */
#include <string.h>

#include "operations/tools/compose/compose.h"

/* Mappings whose members are looked at one by one. */
#define SECTIONS "deploy resources limits reservations placement"

static const struct advice {
    const char *keys, *text, *hint;
} advices[] = {
    { "depends_on", "all services start at the same time",
      "a task that ends is started again; give a slow one time with health.start_period_s" },
    { "restart restart_policy", "a task that ends is always started again",
      "take a service that runs only once out, and run its command with memories exec" },
    { "networks network_mode", "all services are in one network, in which each has its own name only",
      "use the names of the services, and publish what clients outside need under ports" },
    { "container_name hostname domainname links external_links", "a service is reached by its own name only",
      "use that name in the other services" },
    { "extra_hosts dns dns_search dns_opt", "containers resolve names as their node does",
      "write the address into the service's settings" },
    { "labels annotations", "services and containers get no labels of your own",
      "configure a program that reads them, such as a proxy, by a file under files" },
    { "logging", "each container keeps 30 MB of its output", "read it with memories logs" },
    { "privileged cap_add cap_drop security_opt devices device_cgroup_rules gpus sysctls pid ipc uts userns_mode "
      "cgroup cgroup_parent runtime read_only group_add",
      "containers have Docker's default rights, and no devices or namespaces of their node",
      "run a program that needs others as a workload of the topology standalone" },
    { "ulimits shm_size tmpfs pids pids_limit memswap_limit mem_swappiness cpu_shares cpuset oom_score_adj",
      "only CPUs and memory can be limited; a container has 65536 open files, and 64 MB in /dev/shm",
      "see whether the program works with that" },
    { "stop_grace_period stop_signal init", "a task gets the image's stop signal, and 10 seconds to end",
      "set STOPSIGNAL in the image, and begin its entry point with an init program if it needs one" },
    { "update_config rollback_config", "tasks are replaced one at a time, and a failed update is rolled back",
      "set for how long each is watched with update.watch_s" },
    { "mode endpoint_mode", "a service runs all the time, and only nodes with one of its tasks publish its ports",
      "memories services prints their addresses" },
    { "volumes_from", "the volumes of another service are not mounted", "name the same volumes in both services" },
    { "extends include", "other Compose files are not read",
      "merge them with `docker compose config`, and import what that prints" },
    { "driver driver_opts external", "a volume is a directory of its node, and empty at first",
      "copy its data in with memories exec" },
    { "platform pull_policy", "a node pulls the image for its own architecture when a task starts",
      "choose the machines under node_specs, and give each version a tag of its own" },
    { "tty stdin_open develop", "it is for work at a terminal", "use memories exec and memories update" },
};

static const struct advice unknown = { NULL, "the topology swarmed has nothing for it",
                                       "see whether the service works without" };

static const struct advice *advice_on(const char *name)
{
    for (size_t i = 0; i < ARRAY_COUNT(advices); i++)
        if (compose_is_among(name, advices[i].keys))
            return &advices[i];
    return &unknown;
}

static bool is_empty(json_object *value)
{
    return !json_first_entry(value) && !compose_text(value) && !json_count(value);
}

void leftovers_note(struct import *import, json_object *mapping, const char *key)
{
    json_each_member(mapping, name, value) {
        if (!strncmp(name, "x-", 2) || is_empty(value))
            continue;
        const char *below = import_format(import, "%s%s%.200s", key, *key ? "." : "", name);
        if (compose_is_among(name, SECTIONS) && json_object_is_type(value, json_type_object))
            leftovers_note(import, value, below);
        else
            import_note(import, below, advice_on(name)->hint, "it is left out: %s", advice_on(name)->text);
    }
}
