/*
 * workload.h - the key `workload`: an application, as the topologies standalone and swarmed both read it
 *
 * Its schema is "memories_workload" in operations/schemas/config.json. workload_read turns the short forms into the
 * long one, and each topology then decides where the programs run.
 */
#ifndef PLUGINS_COMMON_WORKLOAD_H
#define PLUGINS_COMMON_WORKLOAD_H

#include "common/product/workload.h"
#include "sdk/kit/balancer.h"

#define WEB "web"
#define WEB_PORT 8080
/* In place of a command: that of the image. */
#define IMAGE_COMMAND "CMD"
/* The member of a program in its long form that images.c adds. */
#define CONTAINER "container"
/* The default of start_period_s: how long a workload may keep ending before it counts as broken. */
#define START_PERIOD_S 10
#define RELEASE_TIMEOUT_S 600
/* The name of the service that runs workload.command. */
#define ONLY_SERVICE "workload"
/* A topology sets this member of the workload before workload_read, if each program gets a network of its own. */
#define ON_CLUSTER "on_cluster"

/* ---- workload.c: the reader ---- */

/* Checks the workload, and changes it in place as static_site_expand and forms_expand do. */
int32_t workload_read(struct spec *spec, json_object *workload);
/* *host: the Host header of the health check, or NULL if the workload names none. */
int32_t workload_read_health_host(struct spec *spec, json_object *workload, const char **host);

/* The path of a program's key, for messages. program: a service, or the workload. */
const char *workload_key(struct spec *spec, json_object *program, const char *key);
/* Whether any text within the value has this specifier. */
bool workload_has_specifier(json_object *value, char letter);
/* The service that `release` belongs to: the first one that uses the workload's image or directory, or else a container
 * named web, or the first one. */
json_object *workload_find_application(json_object *services);
/* service: with its name, and its final command and environment. */
void workload_warn_of_gunicorn(struct spec *spec, json_object *service);

/* ---- forms.c: the short forms of a workload, which become the long ones before it is planned ---- */

/*
 * Changes the workload in place. Afterwards `services` is a list, and its commands, `command` and `release` are lists
 * of words. It adds members that no configuration has:
 *
 *   directory_of_start   "%p", to a program that starts there; a single `command` has it in the workload
 *   serves_web           true, to the program that has the first of `ports`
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

/* ---- shell_line.c: reads a line for sh far enough to do without the shell ---- */

/* A shell that stays ends at once at the stop signal, and its program is killed before it has finished its work.
 * Returns where "exec " can be put into the line; NULL if it is not certain that the line would mean the same. */
const char *shell_line_exec_place(const char *line);
/* Adds the words of a line to an array. False: the line needs a shell, and the array is of no use. A standalone's node
 * does the same in as_words (node/updater/container_config.py). */
bool shell_line_split(struct spec *spec, const char *line, json_object *words);

/* ---- static_site.c: the key `static` ---- */

/* Before forms_expand: adds the service `web`, if there is that key. */
int32_t static_site_expand(struct spec *spec, json_object *workload);

/* ---- build.c: workload.build: what the node makes of the shipped directory; node/updater/build.py runs it ---- */

/* Adds the workload's `build`, `static` and `keep` to the bootstrap's shipment, and what they need to its packages. */
int32_t build_plan(struct spec *spec, json_object *workload, json_object *bootstrap);

/* ---- images.c: programs that run in containers (docs/operating/application/images.md) ---- */

/* Whether the workload or a service has a key that only a container can have. */
bool images_are_named(json_object *workload);
/* Otherwise the programs of a Dockerfile have their accounts' ids and the node's network, as before defaults 1.2. */
bool images_have_containers(const struct spec *spec, json_object *workload);

/* For forms_expand, once `services` is a list: gives each program that has an image a command, and its CONTAINER. */
int32_t images_expand(struct spec *spec, json_object *workload);
/* For forms_expand, once `web` has its port: says which further ports lead to each container. */
int32_t images_publish(struct spec *spec, json_object *workload);

/* ---- jobs.c: the commands that a workload's node runs at set times (docs/operating/application/jobs.md) ---- */

/* Checks the jobs, and adds them to the shipment. workload: may be NULL. services: those that a job may name. */
int32_t jobs_plan(struct spec *spec, json_object *workload, json_object *services, json_object *shipment);

/* ---- cron.c: reads the five fields of a time in a crontab(5) ---- */

/*
 * Adds to `schedule` what node/updater/cron.py needs, or refuses the text as the key `where`:
 *
 *   minutes, hours, days, months, weekdays   lists of numbers; Sunday is 0
 *   either_day   one of `days` and `weekdays` has to fit, not both: neither field begins with a star
 *   is_fixed     it names times of day, not intervals: neither minute nor hour begins with a star
 */
int32_t cron_read(struct memories_call *call, const char *text, const char *where, json_object *schedule);

#endif
