/*
 * standalone.h - the parts of the standalone topology: one node that runs a workload
 *
 * plan.c turns a configuration into a spec; status.c checks whether the workload answers. docs/topologies/standalone.md
 * describes the topology.
 */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_H
#define PLUGINS_TOPOLOGIES_STANDALONE_H

#include "plugins/common/workload/workload.h"

#define NODE "node1"
#define PORTS_MAX 64
/* After a configured start_period_s the health check may fail for so much longer: one slow answer is no failure. */
#define HEALTH_GRACE_S 5

int32_t standalone_plan(struct memories_call *call, const char *request);
int32_t standalone_converge(struct memories_call *call, const char *request);
int32_t standalone_status(struct memories_call *call, const char *request);
/* Whether an answer with this HTTP status passes the check of a spec. */
bool health_passes(json_object *health, int status);

/* ---- backup.c: workload.backup ---- */

/* After workload_read: has the commands run under the account of `service`, if there is that key. */
int32_t backup_expand(struct spec *spec, json_object *workload);
/* With backup.archive, adds `archive` to the spec. workload: NULL for the server. */
void backup_plan_archive(struct spec *spec, json_object *workload);
/* Puts a line for sh around "before" or "after". The former command, if there is one, is its "$@". */
void backup_wrap(struct spec *spec, json_object *backup, const char *which, const char *line);

/* ---- database.c: the key `database`: PostgreSQL as one more service (node/postgresql.py) ---- */

/* With a cluster in `uses`, the same service leads there. Without both, nothing is added. */

/* After workload_read: adds to the workload's variables, packages, files and backup commands. */
int32_t database_expand(struct spec *spec, json_object *workload);
/* Adds the service to those of a bootstrap, which are its clients. */
void database_add_service(struct spec *spec, json_object *workload, json_object *services);
/* Answers `converge` with "check". */
int32_t database_check_update(struct memories_call *call, json_object *request);
/* Adds the conditions of `database` to a status, if the workload has one. */
int32_t database_report(struct memories_call *call, json_object *request, json_object *status);
int32_t standalone_act(struct memories_call *call, const char *request);

/* ---- cache.c: the key `cache`: Redis as one more service. As in database.c ---- */

int32_t cache_expand(struct spec *spec, json_object *workload);
void cache_add_service(struct spec *spec, json_object *workload, json_object *services);
/* After database_report. For a backup, it also makes Redis save. */
int32_t cache_report(struct memories_call *call, json_object *request, json_object *status);
/* The slot `status` with "held": saves what was written since then, as by the command backup.before. */
int32_t cache_answer_held(struct memories_call *call);

/* ---- shipment.c: a workload whose files come from the deploying machine (docs/internals/shipping.md) ---- */

bool shipment_is_wanted(json_object *workload);
/* Refuses a workload that takes the port or the name of the receiver. */
int32_t shipment_check(struct spec *spec, json_object *workload, const int *ports, size_t port_count);
/* Adds "shipment" to a bootstrap that has its services already. */
void shipment_add(struct spec *spec, json_object *workload, json_object *bootstrap);

/* ---- containers.c: programs that run in containers (docs/operating/application/images.md) ---- */

/* Completes a bootstrap's service for this program. */
void containers_add_service(struct spec *spec, json_object *workload, json_object *program, json_object *service);
/* Adds to a bootstrap what its images need. */
void containers_plan(struct spec *spec, json_object *workload, json_object *bootstrap);

/* ---- overlap.c: a service whose new version starts beside the old one (docs/operating/application/updates.md) ---- */

#define OVERLAP_SLOTS 2

/* Before the network is planned. If a service of the workload, in its long form, overlaps, this adds spec.overlap, and
 * has a gateway take the service's port. `ports` are all of the workload; `health_port` may be 0. */
int32_t overlap_choose(struct spec *spec, json_object *workload, const int *ports, size_t port_count, int health_port);

/* Where the program listens in this slot, if it is known by `port` and overlaps; otherwise 0. */
int overlap_port(json_object *spec, int port, size_t slot);

/* When the spec has its gateway: tells the node's updater, and lets the health check reach both slots. */
void overlap_add(struct spec *spec, json_object *bootstrap);

/* ---- balancing.c: a standalone behind a load balancer (docs/operating/load-balancer.md) ---- */

/* When the spec has the node, with its ports, and `health`: adds the balancer and the node's gateway. */
int32_t balancing_plan(struct spec *spec, json_object *bootstrap, bool is_server);

/* How long a new version may take until it works, so that the way back ends before the held requests fail. 0: the
 * spec has no balancer. */
int64_t balancing_patience_s(json_object *spec);

#endif
