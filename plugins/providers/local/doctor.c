/* doctor.c - checks this machine: root, namespaces, and the programs that deployments need */

#include "sdk/kit/doctor.h"
#include "common/base/cleanup.h"
#include "common/product/omission.h"
#include "plugins/providers/local/fabric.h"
#include "plugins/providers/local/local.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/nspawn.h"
#include "plugins/providers/local/prepare.h"
#include "plugins/providers/local/program.h"
#include "plugins/providers/local/rootless.h"

/* Adds a check that says `text`, or has this status if there is a problem. Clears the problem for the next check. */
static void add_outcome(struct doctor *doctor, const char *name, const char *text, const char *status,
                        struct problem *problem)
{
    const struct memories_error_detail error = { .message = problem->message, .cause = text_or_null(problem->cause) };
    if (problem->code)
        doctor_add_error(doctor, name, status, &error, text_or_null(problem->hint));
    else
        doctor_add(doctor, name, "ok", text, NULL);
    *problem = (struct problem){ 0 };
}

static void check_machine(struct doctor *doctor, const struct local *local)
{
    struct machine machine;
    machine_describe(&machine, local->state, false);
    doctor_add(doctor, "user", "ok",
               rootless() ? "memories is not running as root: the nodes' resource usage can't be limited"
                          : "memories is running as root: each node gets its own network and resource limits",
               NULL);
    const char *text = plugin_format(doctor->call, "%ld CPUs (%s), %.1f GB of memory, %.1f GB free on disk",
                                     machine.processors, machine.architecture, machine.memory_gb, machine.disk_free_gb);
    doctor_add(doctor, "machine", "ok", text, NULL);
}

/* With a supervisor alone nodes are processes, which is enough for all but isolated topologies. */
static void check_isolations(struct doctor *doctor)
{
    struct problem problem = { 0 };
    AUTO_FREE char *supervisor = local_supervisor(&problem);
    add_outcome(doctor, "supervisor", supervisor, "failed", &problem);
    fabric_probe(false, &problem);
    add_outcome(doctor, "namespaces", "can be created", "warning", &problem);
    fabric_probe(true, &problem);
    add_outcome(doctor, "containers in nodes", "nodes can run containers (swarmed)", "warning", &problem);
    AUTO_FREE char *root = nspawn_check(&problem) ? NULL : nspawn_root(&problem);
    add_outcome(doctor, "machines", root ? plugin_format(doctor->call, "nodes can boot %s", root) : NULL, "warning",
                &problem);
}

static const struct program {
    const char *name, *package, *user;
} programs[] = {
    { "python3", "python3", "a workload" },
    { "etcd", "etcd-server", "topology consensus" },
    { "dockerd", "docker.io", "topology swarmed" },
    { "patroni", "patroni", "topology postgres" },
    { "pg_ctlcluster", "postgresql", "workload.database" },
    { "redis-server", "redis-server", "workload.cache" },
    { "podman", "podman", "a workload with an image or a Dockerfile" },
    { "pgbackrest", "pgbackrest", "backup.archive" },
    { "restic", "restic", "backup.archive" },
    { "haproxy", "haproxy", "the Memories Server or network.load_balancer" },
    { "lego", "lego", "network.domain" },
    { "memories-gateway", "memories-gateway", "a domain, a load balancer or a service named web" },
    { "memories-server", "memories-server", "the Memories Server" },
};

static void check_program(struct doctor *doctor, const struct program *program, const char *search_path)
{
    AUTO_FREE char *path = local_program_find(program->name, search_path);
    struct omission omission;
    if (omission_of_program(program->name, &omission))
        doctor_add(doctor, program->name, "warning", omission.problem, omission.hint);
    else if (path)
        doctor_add(doctor, program->name, "ok", path, NULL);
    else
        doctor_add(doctor, program->name, "warning",
                   plugin_format(doctor->call, "is not installed, but %s requires it", program->user),
                   plugin_format(doctor->call, "install it: apt-get install %s", program->package));
}

static int32_t examine(struct doctor *doctor, void *local)
{
    AUTO_FREE char *search_path = node_search_path();
    if (!search_path)
        return plugin_no_memory(doctor->call);

    check_machine(doctor, local);
    check_isolations(doctor);
    for (size_t i = 0; i < ARRAY_COUNT(programs); i++)
        check_program(doctor, &programs[i], search_path);
    return doctor_tell(doctor);
}

int32_t local_doctor(void *instance, struct memories_call *call, const char *request)
{
    return doctor_run(call, request, examine, instance);
}
