/* report.h - parts of a status that the core adds from what nodes tell, beside the health of its members */
#ifndef OPERATIONS_STATUS_REPORT_H
#define OPERATIONS_STATUS_REPORT_H

#include "operations/session/session.h"
#include "operations/status/site_probe.h"

/* ---- alerts.c: what nodes report of the alerts in `monitoring` ---- */

/* Adds those that are raised to a status document: "alerts". raised: as the provider's slot `programs` has them
 * (docs/sdk/documents.md), or NULL. 0 or MEMORIES_NO_MEMORY. */
int alerts_put(json_object *status, json_object *raised);
/* Adds those that an entry of "space" raises. rules: of care_alerts. */
int alerts_put_space(json_object *status, json_object *rules, json_object *disk);
/* Puts "silent_nodes" into it, whose alerts are not known, if the spec has any. silent: as that slot has them. */
int alerts_put_silent(json_object *status, json_object *spec, json_object *silent);

/* ---- due_restarts.c: the nodes whose updates take effect only with a restart ---- */

/* Nodes do not restart by themselves, because those of a cluster would do so at the same time. */

/* Adds a warning if some of `programs` have "restart_due". They are those of a few nodes, node after node. 0 or
 * MEMORIES_NO_MEMORY. */
int due_restarts_warn(json_object *status, const char *id, json_object *programs);

/* ---- host_changes.c: how machines have changed below their nodes ---- */

/* Moves the "host_changes" of `programs` to the status, with a warning for each. 0 or non-zero. */
int host_changes_report(json_object *status, const char *id, json_object *programs);

/* ---- jobs.c: the last results and next times of a workload's jobs, as its node tells them ---- */

/* Adds "jobs", and their warnings, to the status of a deployment that has some. They say nothing of its health. */
int jobs_report(struct session *session, json_object *resources, json_object *status, memories_error **error);

/* ---- overview.c: what a status tells besides health. The functions return 0 or MEMORIES_NO_MEMORY. ---- */

/* Adds "node_programs" if the deployment has one node: its planned services, each with its state in `programs`. */
int overview_put_programs(const struct session *session, json_object *programs, json_object *status);
/* Adds "deployment_name" and "client_endpoints". */
int overview_put_identity(const struct session *session, json_object *status);

/* ---- site_status.c: the sites' certificates, as all gateways have them (docs/operating/domains.md) ---- */

/* Takes "certificates" out of the entries of gateways_ask, and returns them as one list: an item for each name where a
 * gateway tells that, with the gateway's "node" and "address". New reference. */
json_object *site_status_take_items(json_object *gateways);
/* Adds "sites" and their warnings to a status. Only an expired certificate lowers the status. No member is blamed,
 * since no restart would help. if_unknown: the state for a certificate that no gateway reports. 0 or
 * MEMORIES_NO_MEMORY. */
int site_status_report(json_object *sites, json_object *items, int64_t now_ms, const char *if_unknown,
                       json_object *status);

/* renewal_info.c: asks the authority about those items, unless its last answer still holds, and tells gateways that
 * would renew too late. Gives an item "is_unwanted" when its window has passed, and "is_unconfirmed" if the authority
 * has not answered. */
void renewal_info_follow(struct session *session, json_object *items, int64_t now_ms);

/* path_check.c: a login that works makes a silent member look hung, though only the way to its ports may be blocked.
 * Gives such members "path_fault". programs: what the logins have told. 0 or non-zero. */
int path_check(struct session *session, json_object *resources, json_object *programs, json_object *status);

/* ---- members.c: what the core adds to the members of a status, so that a program can tell why one is not healthy ----
 *
 * docs/sdk/documents.md has the meaning of each field. The functions return 0 or MEMORIES_NO_MEMORY. */

/* For members that are not healthy: "reached", and "program" or "starting", by what their nodes have told of
 * `programs`. */
int members_add_programs(json_object *status, json_object *programs);

/* What is not known to be well is not healthy: the nodes in `silent` (names, as the slot `programs` tells them), and
 * those whose state the provider can't tell, unless the topology has heard from them itself. */
int members_doubt(const struct session *session, json_object *resources, json_object *silent, json_object *status);

/* Adds the nodes that are wanted and have no machine, of which the topology knows nothing: their creation was refused,
 * or has not begun. With them the status is not "running". */
int members_add_missing(const struct session *session, json_object *resources, json_object *status);

/* The key of a node's own machine resource that is not known to be off; or NULL. */
const char *members_machine_left_on(const struct session *session, json_object *resources);
/* With such a machine, a deployment is not "stopped". For the topology's status, before verdict_begin. */
int members_doubt_stop(const struct session *session, json_object *resources, json_object *status);

/* For a status that is complete otherwise: each member's "state", and what provider and load balancer know of those
 * that are not healthy. The keys of what belongs to no node go to "stopped_resources" if it is off, or to "hung". */
int members_add_states(const struct session *session, json_object *resources, json_object *status);

/* Of a resource that belongs to no node: why it does not work although it is on, by its provider; or NULL. */
const char *resource_hang(json_object *resource);

/* ---- unattended.c: tells a person how a deployment is looked after, and when it needs an agent and has none ---- */

/* Adds the agent's warnings to a status, or that none runs; and "last_backup" if backups are asked for. */
int unattended_report(const struct session *session, json_object *status, memories_error **error);

/* Sends a note if a change ends backups or notifications, and one that no agent runs, unless that held before too.
 * before: the record at that time, of which the members "config" and "spec" count; NULL: the deployment is new. */
void unattended_say(struct session *session, json_object *before);

/* ---- gateways.c: what the gateways of nodes say of themselves, and what the balancer says of them ---- */

/*
 * Asks the gateways of these nodes (array of names) at the same time. Returns for each of them
 *
 *     {"node", "address", "health", "reason", "gateway", "since_ms", "message", "routes"}
 *
 * `address` is null unless the node runs. `health` and `reason` are the balancer's, as `resources` have them, and null
 * if the node is not its member. The others are the gateway's /status (docs/internals/gateway.md), whose state is
 * `gateway`; that is "down" without an answer, and then "check_port" is "open", "closed" or "filtered". New reference.
 */
json_object *gateways_ask(struct session *session, json_object *names, json_object *resources, memories_error **error);

/* Why a gateway that answers can't serve all of its ports: a new string; NULL if it can. */
char *gateway_fault(json_object *entry);

/* Whether a gateway that does not answer is known not to work, wherever one asks from. */
bool gateway_is_down(const struct session *session, json_object *entry);

/* Adds "load_balancer" to a status, if the deployment has one. Lowers the status if the balancer or any gateway does
 * not work. */
int gateways_report(struct session *session, json_object *resources, json_object *status, memories_error **error);

/* ---- addresses.c: connects to the addresses that clients are given, where no health check does ---- */

/* The ports of the balancer, and "ports_to_check" of a topology's answer (docs/sdk/documents.md), in the
 * form of these. New reference; NULL without memory. */
json_object *addresses_list(const struct session *session, json_object *resources, json_object *answer);

/* Begins to ask the sites among these ports, which a topology's answer does not change. 0 or non-zero. */
int addresses_begin(struct site_probe *probe, json_object *ports);

/* Connects to all of these ports at the same time. Returns "address_checks" of docs/sdk/documents.md, with an entry for
 * each port. New reference. begun: by addresses_begin, or NULL. */
json_object *addresses_check(struct session *session, json_object *ports, struct site_probe *begun,
                             memories_error **error);

/* Puts "address_checks" in place of the "ports_to_check" of a status that is "running", and lowers it if one has
 * failed. Another status has a cause already, which tells more. */
int addresses_report(struct session *session, json_object *resources, struct site_probe *begun, json_object *status,
                     memories_error **error);

#endif
