/*
 * user_data.h - what an instance is given to do at its boots, as metadata
 *
 * cloud-init reads it at each boot, so that a stopped instance can be given something else to run.
 */
#ifndef GCP_USER_DATA_H
#define GCP_USER_DATA_H

#include <json-c/json.h>

#include "plugins/common/cloud/nodes/user_data.h"
#include "sdk/kit/plugin.h"

#define USER_DATA_KEY "user-data"
/* A fingerprint of what the instance was last told to run. */
#define RUNS_KEY "memories-runs"
/* The device name by which a node finds its data disk: /dev/disk/by-id/google-memories-data. */
#define DATA_DEVICE "memories-data"

/* For nodes of these names, all with these inputs; `names` are those of their instances, in the same order. In the
 * call's memory; failures are reported. */
int32_t user_data_render(struct memories_call *call, json_object *inputs, const char *const *nodes,
                         const char *const *names, size_t count, enum user_data_form form, const char **text);

/* The preflight: whether Google takes so much, with something as long in place of the secrets. */
int32_t user_data_check(struct memories_call *call, json_object *inputs, const char *node);

/* NULL: no memory. */
const char *user_data_fingerprint(struct memories_call *call, json_object *inputs);
/* Whether an instance with the fingerprint `present` was told what these inputs say. has_account: it has their service
 * account. */
bool user_data_is_current(struct memories_call *call, const char *present, json_object *inputs, bool has_account);

/* ---- agent.c: Google's Ops Agent on the nodes: it measures memory, and sends what the services write to Cloud
 * Logging ---- */

#define AGENT_CONFIGURATION "/etc/memories/ops-agent.yaml"

/* Labels of each entry that it sends. */
#define AGENT_LABEL_SERVICE "memories-service"

/* For the inputs of an instance that have an "agent": {"memory": whether it measures, "logs": their name or "", or
 * missing, "deployment"}. In the call's memory; NULL: no memory. */
const char *agent_configuration(struct memories_call *call, json_object *inputs);

/* Shell commands that install it, with that configuration. */
extern const char agent_installation[];

/* ---- redirect.c: how a node takes what a load balancer passes on to it ----
 *
 * The packets still have the balancer's address and port. Google's guest agent makes that address a local one, but its
 * route is lost when systemd-networkd restarts, so nothing relies on it. A swarm's nodes hand the packets to Docker.
 * Other nodes turn them to their own address and the gateway's port. */

/* Sets the input "redirect" of a member that needs it. balancer: of the spec. 0, or MEMORIES_NO_MEMORY. */
int redirect_set(json_object *inputs, json_object *balancer);

/* For inputs that have it: the shell commands for each boot, in the call's memory, and a new bootstrap with the package
 * that they need. NULL: no memory. */
const char *redirect_commands(struct memories_call *call, json_object *inputs);
json_object *redirect_bootstrap(json_object *inputs);

/* The shell commands for each boot of another node with Docker, member or not: a new balancer then restarts nothing. */
extern const char redirect_to_docker[];

#endif
