/*
 * stages.c - the stages of a trial, see stages.h
 *
 * Nothing here knows a provider. Machine types, log services and the like come from its description.
 */
#include "operations/tools/trial/stages.h"

#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"

/* clang-format off */
#define FIRST_STEPS(what) \
    { "deploy", "deploying " what "; the first answer about each type of resource is lost on purpose", trial_deploy, \
      TRIAL_DEPLOYS }, \
    { "marks", "looking for what bears the deployment's marks", trial_marks, TRIAL_USES }
#define LAST_STEPS \
    { "delete", "removing it", trial_delete, TRIAL_REMOVES }, \
    { "left", "looking whether anything is left", trial_look_again, TRIAL_LOOKS_BACK }, \
    { 0 }
/* clang-format on */

const struct trial_step trial_short_steps[] = {
    FIRST_STEPS("one node"),
    { "stop", "switching the node off", trial_stop, TRIAL_USES },
    { "start", "switching it on again", trial_start, TRIAL_USES },
    { "change", "changing what it runs", trial_change, TRIAL_USES },
    { "recover", "finding it with an empty store", trial_recover, TRIAL_USES },
    LAST_STEPS,
};

static const struct trial_step server_steps[] = {
    FIRST_STEPS("the server"),
    { "note", "storing a note, and searching for it", trial_store_note, TRIAL_USES },
    { "update", "updating the server under requests", trial_update, TRIAL_USES_NOTE },
    { "logs", "waiting for the node's logs", trial_logs, TRIAL_USES },
    { "metrics", "asking for its metrics", trial_metrics, TRIAL_USES },
    { "stop", "switching the node off", trial_stop, TRIAL_USES },
    { "start", "switching it on again", trial_start, TRIAL_USES },
    { "reconfigure", "changing its settings", trial_reconfigure, TRIAL_USES },
    { "kept", "searching for the note again", trial_find_note, TRIAL_USES_NOTE },
    { "status", "asking for the status", trial_status, TRIAL_USES },
    { "backup", "making a backup", trial_back_up, TRIAL_USES },
    { "recover", "finding it with an empty store", trial_recover, TRIAL_USES },
    LAST_STEPS,
};

static const struct trial_step swarm_steps[] = {
    FIRST_STEPS("a swarm"),
    { "note", "storing a note, and searching for it", trial_store_note, TRIAL_USES },
    { "drain", "restarting a worker under requests", trial_drain, TRIAL_USES_NOTE },
    { "backup", "making a backup", trial_back_up, TRIAL_USES },
    { "network", "applying sysctl and restarting networkd on each node", trial_restart_network, TRIAL_USES_NOTE },
    { "status", "asking for the status", trial_status, TRIAL_USES },
    LAST_STEPS,
};

static const struct trial_step cluster_steps[] = {
    FIRST_STEPS("a cluster"),
    { "note", "storing a note, and searching for it", trial_store_note, TRIAL_USES },
    { "replace", "replacing a member", trial_replace, TRIAL_USES },
    { "kept", "searching for the note again", trial_find_note, TRIAL_USES_NOTE },
    { "status", "asking for the status", trial_status, TRIAL_USES },
    { "backup", "making a backup", trial_back_up, TRIAL_USES },
    LAST_STEPS,
};

static const struct trial_step private_steps[] = {
    FIRST_STEPS("a private node"),
    { "logs", "waiting until its log says that it has reached its mirror", trial_way_out, TRIAL_USES },
    { "reconfigure", "changing its settings", trial_reconfigure, TRIAL_USES },
    LAST_STEPS,
};

/* It lets nobody in: the addresses are those for documentation (RFC 5737). */
#define FIREWALL(cidr) "security: {rules: [{name: trial, protocol: tcp, ports: ['9'], source_ranges: [" cidr "]}]}"

const struct stage trial_stages[TRIAL_STAGES] = {
    {
        .name = "server",
        .summary = "the Memories Server on one node, behind a load balancer",
        .topology = "standalone",
        .config = "{network: {load_balancer: true, " FIREWALL("192.0.2.0/24") "}}",
        .change = "{network: {" FIREWALL("192.0.2.0/25") "}}",
        .steps = server_steps,
    },
    {
        .name = "swarm",
        .summary = "a swarm behind a load balancer",
        .topology = "swarmed",
        .config = "{swarm: {manager_nodes: 1, worker_nodes: 1}, network: {load_balancer: true}}",
        .change = "{}",
        .steps = swarm_steps,
    },
    {
        .name = "cluster",
        .summary = "a consensus of three members, of which one is replaced",
        .topology = "consensus",
        .config = "{server: {}, node_specs: [{id: node1}, {id: node2}, {id: node3}]}",
        .change = "{}",
        .steps = cluster_steps,
    },
    {
        /* This machine can't reach the node, so it has no health check, and only its log shows that it works. */
        .name = "private",
        .summary = "one node without a public address, behind NAT",
        .topology = "standalone",
        .config = "{network: {public_ip: false}, workload: {packages: [{name: haproxy, commands: [haproxy]}], command:"
                  " [sh, -c, 'while test -x /usr/sbin/haproxy; do echo " TRIAL_WAY_OUT_LINE "; sleep 10; done']}}",
        .change = "{}",
        .needs_description = true,
        .steps = private_steps,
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
