/* report.h - parts of a status that the core adds from what nodes tell, beside the health of its members */
#ifndef OPERATIONS_STATUS_REPORT_H
#define OPERATIONS_STATUS_REPORT_H

#include "operations/session/session.h"

/* ---- alerts.c: what nodes report of the alerts in `monitoring` ---- */

/* Adds those that are raised to a status document: "alerts". raised: as the provider's slot `programs` has them
 * (docs/documents.md), or NULL. 0 or MEMORIES_NO_MEMORY. */
int alerts_put(json_object *status, json_object *raised);
/* Adds those that an entry of "space" raises. rules: of care_alerts. */
int alerts_put_space(json_object *status, json_object *rules, json_object *disk);
/* Puts "silent_nodes" into it, whose alerts are not known, if the spec has any. silent: as that slot has them. */
int alerts_put_silent(json_object *status, json_object *spec, json_object *silent);

/* ---- disk_space.c: how full the nodes' disks are, which says nothing of health; 0 or non-zero ---- */

/* Before the nodes are asked. space.sh then runs with units.sh: only the agent logs in just to measure. */
int disk_space_begin(struct session *session);
/* Adds "space", with its warnings and alerts. */
int disk_space_report(struct session *session, json_object *resources, json_object *status);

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

/* ---- site_status.c: the sites' certificates, as all gateways have them (docs/domains.md) ---- */

/* Takes "certificates" out of the entries of gateways_ask, and returns them as one list: an item for each name where a
 * gateway tells that, with the gateway's "node" and "address". New reference. */
json_object *site_status_take_items(json_object *gateways);
/* Adds "sites" and their warnings to a status. Only an expired certificate lowers the status. No member is blamed,
 * since no restart would help. 0 or MEMORIES_NO_MEMORY. */
int site_status_report(json_object *sites, json_object *items, int64_t now_ms, json_object *status);

/* renewal_info.c: asks the authority about those items, unless its last answer still holds, and tells gateways that
 * would renew too late. Gives an item "is_unwanted" when its window has passed. What fails is left to a later call. */
void renewal_info_follow(struct session *session, json_object *items, int64_t now_ms);

/* path_check.c: a login that works makes a silent member look hung, though only the way to its ports may be blocked.
 * Gives such members "path_fault". programs: what the logins have told. 0 or non-zero. */
int path_check(struct session *session, json_object *resources, json_object *programs, json_object *status);

#endif
