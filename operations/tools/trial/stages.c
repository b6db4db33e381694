/*
 * stages.c - the stages of a trial, see trial_offer.h
 *
 * Nothing here knows a provider. Machine types, log services and the like come from its description.
 */
#include "operations/tools/trial/trial_offer.h"

#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"

/* clang-format off */
#define FIRST_STEPS(what) \
    { "deploy", "deploying " what "; the first response for each resource type is dropped on purpose", trial_deploy, \
      TRIAL_DEPLOYS, TRIAL_MAIN }, \
    { "marks", "listing the resources that carry the deployment's tags", trial_marks, TRIAL_USES, TRIAL_MAIN }
#define LAST_STEPS \
    { "delete", "deleting the deployment", trial_delete, TRIAL_REMOVES, TRIAL_MAIN }, \
    { "left", "checking for leftover resources", trial_look_again, TRIAL_LOOKS_BACK, TRIAL_MAIN }, \
    { 0 }
/* clang-format on */

const struct trial_step trial_short_steps[] = {
    FIRST_STEPS("one node"),
    { "stop", "stopping the node", trial_stop, TRIAL_USES, TRIAL_MAIN },
    { "start", "starting the node again", trial_start, TRIAL_USES, TRIAL_MAIN },
    { "change", "changing the node's workload", trial_change, TRIAL_USES, TRIAL_MAIN },
    { "recover", "recovering the deployment without its stored state", trial_recover, TRIAL_USES, TRIAL_MAIN },
    LAST_STEPS,
};

static const struct trial_step server_steps[] = {
    FIRST_STEPS("the server"),
    { "note", "storing a note, and searching for it", trial_store_note, TRIAL_USES, TRIAL_MAIN },
    { "update", "updating the server while requests are being sent to it", trial_update, TRIAL_USES_DATA, TRIAL_MAIN },
    { "logs", "waiting for the node's logs", trial_logs, TRIAL_USES, TRIAL_MAIN },
    { "metrics", "querying the node's metrics", trial_metrics, TRIAL_USES, TRIAL_MAIN },
    { "stop", "stopping the node", trial_stop, TRIAL_USES, TRIAL_MAIN },
    { "start", "starting the node again", trial_start, TRIAL_USES, TRIAL_MAIN },
    { "reconfigure", "changing the node's settings", trial_reconfigure, TRIAL_USES, TRIAL_MAIN },
    { "kept", "searching again for the note that was stored earlier", trial_find_note, TRIAL_USES_DATA, TRIAL_MAIN },
    { "status", "querying the status", trial_status, TRIAL_USES, TRIAL_MAIN },
    { "backup", "creating a backup", trial_back_up, TRIAL_USES, TRIAL_MAIN },
    { "recover", "recovering the deployment without its stored state", trial_recover, TRIAL_USES, TRIAL_MAIN },
    LAST_STEPS,
};

static const struct trial_step swarm_steps[] = {
    FIRST_STEPS("a swarm"),
    { "note", "storing a note, and searching for it", trial_store_note, TRIAL_USES, TRIAL_MAIN },
    { "drain", "restarting a worker node while requests are being sent", trial_drain, TRIAL_USES_DATA, TRIAL_MAIN },
    { "backup", "creating a backup", trial_back_up, TRIAL_USES, TRIAL_MAIN },
    { "network", "applying sysctl and restarting networkd on each node", trial_restart_network, TRIAL_USES_DATA,
      TRIAL_MAIN },
    { "status", "querying the status", trial_status, TRIAL_USES, TRIAL_MAIN },
    LAST_STEPS,
};

static const struct trial_step cluster_steps[] = {
    FIRST_STEPS("a cluster"),
    { "note", "storing a note, and searching for it", trial_store_note, TRIAL_USES, TRIAL_MAIN },
    { "replace", "replacing a member", trial_replace, TRIAL_USES, TRIAL_MAIN },
    { "kept", "searching again for the note that was stored earlier", trial_find_note, TRIAL_USES_DATA, TRIAL_MAIN },
    { "status", "querying the status", trial_status, TRIAL_USES, TRIAL_MAIN },
    { "backup", "creating a backup", trial_back_up, TRIAL_USES, TRIAL_MAIN },
    LAST_STEPS,
};

static const struct trial_step private_steps[] = {
    FIRST_STEPS("a private node"),
    { "logs", "waiting until the node's log shows that it has reached its package mirror", trial_way_out, TRIAL_USES,
      TRIAL_MAIN },
    { "reconfigure", "changing the node's settings", trial_reconfigure, TRIAL_USES, TRIAL_MAIN },
    LAST_STEPS,
};

static const struct trial_step application_steps[] = {
    FIRST_STEPS("an application with its build and database"),
    { "row", "writing a row", trial_visit, TRIAL_USES, TRIAL_MAIN },
    { "backup", "creating a backup", trial_back_up, TRIAL_USES_DATA, TRIAL_MAIN },
    { "run", "counting the database rows with a command on the node", trial_run, TRIAL_USES_DATA, TRIAL_MAIN },
    { "grow", "giving the node a larger disk", trial_grow, TRIAL_USES, TRIAL_MAIN },
    { "grown", "counting the rows on the larger disk", trial_visit, TRIAL_USES_DATA, TRIAL_MAIN },
    { "replace", "replacing the node's machine", trial_replace, TRIAL_USES, TRIAL_MAIN },
    { "kept", "counting the rows on the new machine", trial_visit, TRIAL_USES_DATA, TRIAL_MAIN },
    { "restore", "restoring the backup", trial_restore, TRIAL_USES_DATA, TRIAL_MAIN },
    { "status", "querying the status", trial_status, TRIAL_USES, TRIAL_MAIN },
    LAST_STEPS,
};

static const struct trial_step postgres_steps[] = {
    FIRST_STEPS("PostgreSQL"),
    { "app-deploy", "deploying an application that uses the database", trial_deploy, TRIAL_DEPLOYS, TRIAL_APP },
    { "row", "writing a row through the application", trial_visit, TRIAL_USES, TRIAL_APP },
    { "backup", "creating a backup of the database", trial_back_up, TRIAL_USES, TRIAL_MAIN },
    { "replace", "replacing a node of the database", trial_replace, TRIAL_USES, TRIAL_MAIN },
    { "status", "querying the status", trial_status, TRIAL_USES, TRIAL_MAIN },
    { "kept", "counting the database rows again", trial_visit, TRIAL_USES_DATA, TRIAL_APP },
    { "app-delete", "removing the application", trial_delete, TRIAL_REMOVES, TRIAL_APP },
    { "app-left", "checking for leftover resources of the application", trial_look_again, TRIAL_LOOKS_BACK, TRIAL_APP },
    LAST_STEPS,
};

/* It lets nobody in: the addresses are those for documentation (RFC 5737). */
#define FIREWALL(cidr) "security: {rules: [{name: trial, protocol: tcp, ports: ['9'], source_ranges: [" cidr "]}]}"
/* A workload that needs a package, and says so in its log. */
#define WAY_OUT                                                             \
    "workload: {packages: [{name: haproxy, commands: [haproxy]}], command:" \
    " [sh, -c, 'while test -x /usr/sbin/haproxy; do echo " TRIAL_WAY_OUT_LINE "; sleep 10; done']}"

const struct stage trial_stages[TRIAL_STAGES] = {
    {
        .name = "server",
        .summary = "the Memories Server on one node, behind a load balancer",
        .deployments = { { .topology = "standalone",
                           .config = "{network: {load_balancer: true, " FIREWALL("192.0.2.0/24") "}}",
                           .change = "{network: {" FIREWALL("192.0.2.0/25") "}}" } },
        .steps = server_steps,
    },
    {
        .name = "swarm",
        .summary = "a swarm behind a load balancer",
        .deployments = { { .topology = "swarmed",
                           .config = "{swarm: {manager_nodes: 1, worker_nodes: 1}, network: {load_balancer: true}}" } },
        .steps = swarm_steps,
    },
    {
        .name = "cluster",
        .summary = "a consensus cluster of three members, of which one is replaced",
        .deployments = { { .topology = "consensus",
                           .config = "{server: {}, node_specs: [{id: node1}, {id: node2}, {id: node3}]}" } },
        .steps = cluster_steps,
    },
    {
        /* This machine can't reach the node, so it has no health check, and only its log shows that it works. */
        .name = "private",
        .summary = "one node without a public address, behind NAT",
        .deployments = { { .topology = "standalone", .config = "{network: {public_ip: false}, " WAY_OUT "}" } },
        .needs_description = true,
        .steps = private_steps,
    },
    {
        /* The example's domain is in no DNS, so the gateway orders no certificate. */
        .name = "application",
        .summary = "the Django example with its build, database and domain",
        .deployments = { { .topology = "standalone", .example = "django" } },
        .needs_description = true,
        .steps = application_steps,
    },
    {
        .name = "postgres",
        .summary = "PostgreSQL on three nodes, and the Django example as its client",
        .deployments = { { .topology = "postgres" },
                         { .topology = "standalone",
                           .example = "django",
                           .config = "{network: {cidr: 10.1.0.0/16}}" } },
        .needs_description = true,
        .steps = postgres_steps,
    },
};

static int hint_at_stages(memories_error **error)
{
    AUTO_BUFFER struct buffer names = { 0 };
    for (size_t i = 0; i < TRIAL_STAGES; i++)
        buffer_printf(&names, "%s, ", trial_stages[i].name);
    if (buffer_text(&names))
        error_hint(error, "name %sor all", buffer_text(&names));
    return MEMORIES_INVALID;
}

int stages_choose(const char *const *names, bool chosen[TRIAL_STAGES], memories_error **error)
{
    if (!*names) {
        error_set(error, MEMORIES_INVALID, "the list of stages is empty");
        return hint_at_stages(error);
    }
    for (; *names; names++) {
        bool is_known = false;
        for (size_t i = 0; i < TRIAL_STAGES; i++)
            if (!strcmp(*names, "all") || !strcmp(*names, trial_stages[i].name))
                is_known = chosen[i] = true;
        if (!is_known) {
            error_set(error, MEMORIES_INVALID, "\"%s\" is not a stage of the trial", *names);
            return hint_at_stages(error);
        }
    }
    return 0;
}
