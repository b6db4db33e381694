/*
 * standalone.h - the parts of the standalone topology: one node that runs a workload
 *
 * plan.c turns a configuration into a spec; status.c checks whether the workload answers. docs/topologies/standalone.md
 * describes the topology.
 */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_H
#define PLUGINS_TOPOLOGIES_STANDALONE_H

#include "sdk/kit/balancer.h"

#define NODE "node1"
#define WEB "web"
/* In place of a command: that of the image. */
#define IMAGE_COMMAND "CMD"
/* The member of a program in its long form that images.c adds. */
#define CONTAINER "container"
#define PORTS_MAX 64
/* The default of start_period_s: how long a workload may keep ending before it counts as broken. */
#define START_PERIOD_S 10
/* After a configured start_period_s the health check may fail for so much longer: one slow answer is no failure. */
#define HEALTH_GRACE_S 5

int32_t standalone_plan(struct memories_call *call, const char *request);
int32_t standalone_converge(struct memories_call *call, const char *request);
int32_t standalone_status(struct memories_call *call, const char *request);
/* Whether an answer with this HTTP status passes the check of a spec. */
bool health_passes(json_object *health, int status);

/* ---- forms.c: the short forms of a workload, which become the long ones before it is planned ---- */

/*
 * Changes the workload in place. Afterwards `services` is a list, and its commands, `command` and `release` are lists
 * of words. It adds members that no configuration has:
 *
 *   directory_of_start   "%p", to a program that starts there; a single `command` has it in the workload
 *   takes_port           true, to a program that listens wherever PORT says
 *   health.status_below  500, to a check whose path the user has not chosen
 */
int32_t forms_expand(struct spec *spec, json_object *workload);

/* A port for the node's own use: `usual`, or on this machine one of `count` from `first`. */
int forms_choose_port(struct spec *spec, int usual, int first, int count);

/* A command as a list of words; a text is run by sh. New reference; NULL, with spec->failed, without memory. */
json_object *command_of(struct spec *spec, json_object *value);
/* Refuses a text with a secret in it, whose value sh would read as code, and one that was meant as a list. */
int32_t command_check(struct spec *spec, json_object *value, const char *where);

/* ---- shell_line.c: lets sh become the program that a line ends with ---- */

/* A shell that stays ends at once at the stop signal, and its program is killed before it has finished its work.
 * Returns where "exec " can be put into the line; NULL if it is not certain that the line would mean the same. */
const char *shell_line_exec_place(const char *line);

/* ---- backup.c: workload.backup ---- */

/* After forms_expand: has the commands run under the account of `service`, if there is that key. */
int32_t backup_expand(struct spec *spec, json_object *workload);
/* With backup.archive, adds `archive` to the spec. workload: NULL for the server. */
void backup_plan_archive(struct spec *spec, json_object *workload);
/* Puts a line for sh around "before" or "after". The former command, if there is one, is its "$@". */
void backup_wrap(struct spec *spec, json_object *backup, const char *which, const char *line);

/* ---- database.c: the key `database`: PostgreSQL as one more service (node/postgresql.py) ---- */

/* With a cluster in `uses`, the same service leads there. Without both, nothing is added. */

/* After forms_expand: adds to the workload's variables, packages, files and backup commands. */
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

/* ---- static_site.c: the key `static` ---- */

/* Before forms_expand: adds the service `web`, if there is that key. */
int32_t static_site_expand(struct spec *spec, json_object *workload);

/* ---- shipment.c: a workload whose files come from the deploying machine (docs/shipping.md) ---- */

bool shipment_is_wanted(json_object *workload);
/* Refuses a workload that takes the port or the name of the receiver. */
int32_t shipment_check(struct spec *spec, json_object *workload, const int *ports, size_t port_count);
/* Before forms_expand: refuses unknown specifiers, and %p without a directory. The core would only when it lowers. */
int32_t shipment_check_specifiers(struct spec *spec, json_object *workload);
/* Adds "shipment" to a bootstrap that has its services already. */
void shipment_add(struct spec *spec, json_object *workload, json_object *bootstrap);

/* ---- build.c: workload.build: what the node makes of the shipped directory; node/updater/build.py runs it ---- */

/* The path of the Dockerfile that the workload is built from; or NULL. */
const char *build_dockerfile(json_object *workload);
/* Adds the workload's `build`, `static` and `keep` to the bootstrap's shipment, and what they need to its packages. */
int32_t build_plan(struct spec *spec, json_object *workload, json_object *bootstrap);

/* ---- images.c: programs that run in containers (docs/application/images.md) ---- */

/* Whether the workload has an image for the services without one: from a Dockerfile, or a ready one. */
bool images_has_own(json_object *workload);
/* Whether the workload or a service has a key that only a container can have. */
bool images_are_named(json_object *workload);
/* Otherwise the programs of a Dockerfile have their accounts' ids and the node's network, as before defaults 1.2. */
bool images_have_containers(const struct spec *spec, json_object *workload);

/* For forms_expand, once `services` is a list: gives each program that has an image a command, and its CONTAINER. */
int32_t images_expand(struct spec *spec, json_object *workload);
/* For forms_expand, once `web` has its port: says which further ports lead to each container. */
int32_t images_publish(struct spec *spec, json_object *workload);
/* Completes a bootstrap's service for this program. */
void images_add_service(struct spec *spec, json_object *workload, json_object *program, json_object *service);
/* Adds to a bootstrap what its images need. */
void images_plan(struct spec *spec, json_object *workload, json_object *bootstrap);

/* ---- jobs.c: the commands that a workload's node runs at set times (docs/application/jobs.md) ---- */

/* Checks the jobs, and adds them to the bootstrap's shipment. workload: may be NULL. */
int32_t jobs_plan(struct spec *spec, json_object *workload, json_object *bootstrap);

/* ---- cron.c: reads the five fields of a time in a crontab(5) ---- */

/*
 * Adds to `schedule` what node/updater/cron.py needs, or refuses the text as the key `where`:
 *
 *   minutes, hours, days, months, weekdays   lists of numbers; Sunday is 0
 *   either_day   one of `days` and `weekdays` has to fit, not both: neither field begins with a star
 *   is_fixed     it names times of day, not intervals: neither minute nor hour begins with a star
 */
int32_t cron_read(struct memories_call *call, const char *text, const char *where, json_object *schedule);

/* ---- overlap.c: a service whose new version starts beside the old one (docs/application/updates.md) ---- */

#define OVERLAP_SLOTS 2

/* Before the network is planned. If a service of the workload, in its long form, overlaps, this adds spec.overlap, and
 * has a gateway take the service's port. `ports` are all of the workload; `health_port` may be 0. */
int32_t overlap_choose(struct spec *spec, json_object *workload, const int *ports, size_t port_count, int health_port);

/* Where the program listens in this slot, if it is known by `port` and overlaps; otherwise 0. */
int overlap_port(json_object *spec, int port, size_t slot);

/* When the spec has its gateway: tells the node's updater, and lets the health check reach both slots. */
void overlap_add(struct spec *spec, json_object *bootstrap);

/* ---- balancing.c: a standalone behind a load balancer (docs/load-balancer.md) ---- */

/* When the spec has the node, with its ports, and `health`: adds the balancer and the node's gateway. */
int32_t balancing_plan(struct spec *spec, json_object *bootstrap, bool is_server);

/* How long a new version may take until it works, so that the way back ends before the held requests fail. 0: the
 * spec has no balancer. */
int64_t balancing_patience_s(json_object *spec);

#endif
