/* services.h - what runs in the swarm: definitions, files, logins, tasks and containers */
#ifndef PLUGINS_TOPOLOGIES_SWARMED_SERVICES_H
#define PLUGINS_TOPOLOGIES_SWARMED_SERVICES_H

#include "plugins/topologies/swarmed/swarmed.h"

/* placement.c: whether Docker can do something with this text as a constraint. */
bool placement_is_constraint(const char *text);
/* The nodes of the spec on which the service may run: {node: true}, or false if that depends on what only the swarm
 * knows of the node. entries: {node: its entry in the swarm's list}, or NULL. New reference; NULL: no memory. */
json_object *placement_nodes(json_object *spec, json_object *service, json_object *entries);
/* Whether this node of the spec is among them. */
bool placement_may_allow(json_object *service, json_object *node);
/* Whether Docker chooses among these nodes for each task of the service. */
bool placement_is_loose(json_object *service, json_object *nodes);

/* files.c: refuses a file of a size that Docker does not take. */
int32_t files_check_size(struct memories_call *call, const char *where, const char *path, uint64_t bytes);
/* The same for the files that the services of a request with "pin" take from this machine. */
int32_t files_check_sources(struct memories_call *call, json_object *request);
/* Names the files of a service of the spec in Docker's ContainerSpec. Non-zero: no memory. */
int files_refer(const struct swarm *swarm, json_object *service, json_object *container);
/* Creates what a definition names and the swarm lacks, and adds the ids to the definition; or the slot waits. */
int32_t files_bring(struct swarm *swarm, json_object *definition);
/* A step of converge, when all services run: deletes the deployment's configs and secrets that none of them has. */
int32_t files_sweep(struct swarm *swarm);

/* registry.c: gives each service of the spec its login out of config.registries, as "registry". */
int32_t registry_plan(struct spec *spec);
/* Adds the fingerprint of a service's login, if it has one. Non-zero: no memory. */
int registry_label(struct swarm *swarm, json_object *service, json_object *labels);
/* For a definition that is to replace the listed service, which may be NULL: fails if its login is new and wrong. */
int32_t registry_try_login(struct swarm *swarm, json_object *listed, json_object *definition);
/* Puts the login into the request that sends such a definition. */
void registry_add_header(struct swarm *swarm, json_object *listed, json_object *definition,
                         struct memories_http_request *request);
/* Puts the login of a service of the spec, or an empty one, into any request. */
void registry_add_login(struct swarm *swarm, json_object *service, struct memories_http_request *request);

/* definition.c: a service of the spec as Docker takes it. *made: to be put. */
int32_t definition_make(struct swarm *swarm, json_object *service, json_object **made);
/* Whether two such documents, as they were made or as Docker lists them, ask for the same tasks. */
bool definition_is_same(json_object *one, json_object *two);
/* Whether they differ in more than the number of tasks. */
bool definition_replaces_tasks(json_object *one, json_object *two);
/* They differ at most in what is outside of their tasks, and in their restarts. */
bool definition_has_same_tasks(json_object *one, json_object *two);
/* Makes a listed spec describe tasks like this listed one. */
int definition_take_from_task(json_object *spec, json_object *task);
/* What was asked for in such a document, without the way of its updates. New reference; NULL if it is a stranger's. */
json_object *definition_essence(json_object *spec);
/* The time that a service of the spec gives its tasks to end; -1: it leaves that to Docker. */
int64_t service_stop_timeout_ms(json_object *service);
/* Between the tasks of an update that nobody paces. */
int64_t definition_delay_ms(const struct swarm *swarm, json_object *service);

/* service.c: what is to run. It puts off a change of the gateways, and of services that need a port of theirs. */
int32_t services_apply(struct swarm *swarm);
/* Gives the swarm the images, files, network and volumes for a service that is yet to be created; or the slot waits. */
int32_t service_prepare(struct swarm *swarm, json_object *definition);
bool service_is_put_off(const struct swarm *swarm, const char *name);
/* When the other services run: changes the gateways, and waits for them. */
int32_t services_apply_gateways(struct swarm *swarm);
/* The name of the network that the services are to be in. */
const char *services_network(const struct swarm *swarm);
/* The entry of this name in Docker's list; NULL: there is none. Borrowed. */
json_object *service_listed(const struct swarm *swarm, const char *name);
/* When all services have left a network: removes it. */
int32_t services_leave_network(struct swarm *swarm);
/* When the restart was asked for that is to be done now; NULL: the service goes on as it is. */
const char *service_restart_at(const struct swarm *swarm, const char *name);
/* How many times Docker was told to replace the tasks, out of what a task is made by. */
int64_t service_restarts(json_object *task_spec);
/* Whether a service of the spec runs on every node. */
bool service_is_global(json_object *service);
/* For a service in Docker's list: its definition in Docker's format, and the replicas in that; -1: it has no fixed
 * number. */
json_object *service_listed_spec(json_object *listed);
const char *service_name(json_object *listed);
int64_t service_replicas(json_object *spec);
/* Since it was created. */
int64_t service_age_ms(struct swarm *swarm, json_object *listed);
/* Whether its tasks are meant to end: one of Docker's jobs, or the release command. */
bool service_is_job(json_object *listed);
int service_set_replicas(json_object *spec, int64_t replicas);
json_object *service_container(json_object *spec);
/* The mounts of a ContainerSpec that may have data: none of a gateway. Borrowed; may be NULL. */
json_object *container_data_mounts(json_object *container);
/* Adds a mount to a ContainerSpec or a HostConfig. Borrowed; NULL without memory. */
json_object *container_add_mount(json_object *container, const char *type, const char *source, const char *target);
bool service_has_volumes(json_object *spec);
/* Whether a listed service is of this deployment, and not of a stranger. */
bool service_is_ours(const struct swarm *swarm, json_object *listed);
/* Docker's update of a listed service with another spec. `spec` is borrowed. */
int32_t service_update(struct swarm *swarm, json_object *listed, json_object *spec);

/* task.c: one of Docker's list. Its state: new, pending, …, running, failed, … */
const char *task_state(json_object *task);
/* It is wanted, and runs. */
bool task_runs(json_object *task);
/* Docker wants it to run, or to come to run. */
bool task_is_wanted(json_object *task);
/* It was told to end, and has not yet. */
bool task_is_ending(json_object *task);
bool task_has_ended(json_object *task);
/* An update or a restart of the listed service is to replace it. */
bool task_is_former(json_object *listed, json_object *task);
/* Its node is gone, so that its state will not change. */
bool task_is_lost(const struct swarm *swarm, json_object *task);
/* For how long it has been in its state; INT64_MAX if its node's clock is wrong, so that nothing is waited for. */
int64_t task_age_ms(struct swarm *swarm, json_object *task);
/* The id of its container; NULL: it has none. */
const char *task_container(json_object *task);
/* Whether tasks with more than ENGINE_GRACE_MS to end are still using that time. It then counts as progress. */
#define ENGINE_GRACE_MS 10000
bool tasks_note_ending(struct swarm *swarm);
/* Why it has failed, or waits; NULL: it tells nothing. */
const char *task_problem(json_object *task);
/* "2026-02-25T12:34:56.123456789Z" in milliseconds since 1970; 0 for anything else. */
int64_t swarm_time_ms(const char *text);

/* tasks.c: what runs. */
/* Sets swarm->waiting while a service has not all its tasks; fails when one can't run at all. It leaves out the
 * gateways, and what is put off. */
int32_t services_await(struct swarm *swarm);
/* For services that stay as they are, whatever the spec says: waits a limited time for their tasks that start. */
void services_await_present(struct swarm *swarm);
/* Like services_await, for one service. */
int32_t service_await(struct swarm *swarm, const char *name);
/* For how long new tasks have to keep running: longer if they are of a new version. */
int64_t services_watch_ms(const struct swarm *swarm);
/* [{"name", "replicas", "running", "status", "message", "addresses", "tasks"}] of the swarm's lists. NULL: no memory.
 */
json_object *services_report(struct swarm *swarm);
/* The spec's service of this name; NULL: somebody else's. Borrowed. */
json_object *service_of_spec(const struct swarm *swarm, const char *name);
/* Of a listed service: "updating", "paused", …; "" if Docker tells none. */
const char *service_update_state(json_object *listed);

/* published.c: adds "ports_to_check" to an answer. reached: a service whose port has just answered on all of its nodes;
 * or NULL. Non-zero if that fails. */
int services_add_published(struct swarm *swarm, const char *reached, json_object *document);

/* endings.c: adds "endings" to the entries of services_report that have "failed_ms". Non-zero if that fails. */
int services_count_endings(struct swarm *swarm, json_object *services);

/* containers.c: those in which a service runs, on nodes that answer, in the order of the nodes. */
struct container {
    const struct swarm_node *node;
    const char *id;
    bool is_former; /* as task_is_former */
    int64_t age_ms; /* as task_age_ms */
};
int32_t containers_find(struct swarm *swarm, const char *service, struct container **list, size_t *count);
/* Returns when they have ended, or their engines have refused. A program that takes longer is killed. */
int32_t containers_stop(struct swarm *swarm, const struct container *containers, size_t count, uint32_t timeout_ms);
/* Adds the request for one of them to a batch. */
void container_add_stop(struct batch *batch, const struct container *container, uint32_t timeout_ms);
/* *text: its last lines of both outputs; "" if its engine does not give them. */
int32_t container_read_tail(struct swarm *swarm, const struct container *container, int lines, const char **text);
/* What has become of a program: either `output` or `problem` is NULL. */
struct container_run {
    const char *output; /* its first line */
    const char *problem;
    const char *failure_output; /* the first line of output of a program that has failed; NULL if there is none */
};
/* Runs a program in all the containers at once. `words` ends with NULL. */
int32_t containers_run(struct swarm *swarm, const struct container *containers, size_t count, const char *const *words,
                       uint32_t timeout_ms, struct container_run *runs);
/* For a run of one of our probes. A program that answers that it is not well, or does not listen yet, does not hang. */
bool container_probe_shows_hang(const struct container_run *probed);

#endif
