/* server.h - asks the services of the Memories Server */
#ifndef PLUGINS_TOPOLOGIES_SWARMED_SERVER_H
#define PLUGINS_TOPOLOGIES_SWARMED_SERVER_H

#include "plugins/topologies/swarmed/services/services.h"

/* server_secrets.c: a step of converge: makes the secrets of the server's services in the spec what their tasks get. */
int32_t server_secrets_settle(struct swarm *swarm);

/* server_api.c: what the tasks of memories-api say. Each node is the first of its kind; NULL: there is none. */
struct api_state {
    const struct swarm_node *first; /* has a task */
    const struct swarm_node *ready; /* notes can be written and read there */
    const struct swarm_node *late;  /* not yet, or no longer */
    const char *why_late;
    const struct swarm_node *alone; /* its worker does not answer */
    const char *why_alone;
    const char *missing; /* why the image can keep no notes; NULL: it can */

    const struct container *tasks;
    const struct server_health *healths; /* of each */
    size_t count;
    bool is_reached; /* each has answered at its published port */

    struct container database;            /* its node is NULL if it does not run */
    struct server_health database_health; /* all zero unless it was asked */
};
int32_t api_state_read(struct swarm *swarm, struct api_state *state);
/* After that: asks memories-db, in its container. If it is not well, it is the one that is `late`. */
int32_t api_state_ask_database(struct swarm *swarm, struct api_state *state);
/* What is wrong, and what to do about it; NULL: nothing. */
const char *api_state_warning(struct swarm *swarm, const struct api_state *state);
/* Whether Docker is to wait NOTES_MS between the tasks of this service of the spec, unless api_pace lets it go on. */
bool api_is_paced(const struct swarm *swarm, json_object *service);
/* A step of converge: while the tasks are being replaced, lets Docker go on when the new ones have the notes. */
int32_t api_pace(struct swarm *swarm);
/* A step of converge, when all services run: waits until each task has the notes and a worker, or warns. */
int32_t api_await(struct swarm *swarm);
/* Behind a load balancer, right before the leaving nodes are emptied: ends their tasks, if memories-db is to end too.
 */
int32_t api_stop_before_database(struct swarm *swarm, const bool *leaving);

/* hung_tasks.c: adds "memories-db on manager-1" to an array for each task of the gateways and the server that hangs. */
int32_t hung_tasks_name(struct swarm *swarm, const struct api_state *state, json_object *names);
/* A step of converge, for a start or a healing: ends these tasks, so that Docker starts others. */
int32_t hung_tasks_end(struct swarm *swarm);

/* server_copies.c: which notes the tasks have. Servers of an earlier revision do not tell, and take no orders. */
bool copies_are_told(const struct swarm *swarm);
/* For `status`: learns what memories-db has. It is asked only if the tasks of memories-api can't speak for it. */
int32_t copies_inspect(struct swarm *swarm, struct api_state *state);
/* Adds the set of the notes. Non-zero: no memory. */
int copies_report(struct swarm *swarm, const struct api_state *state, json_object *document);
/* For converge: gives memories-db the order that is due, and then the slot waits. *are_stuck: the notes are lost or
 * in danger, and nobody has said what to do. */
int32_t copies_settle(struct swarm *swarm, struct api_state *state, bool *are_stuck);
/* Before the tasks of memories-api are changed. *are_needed: they may have the last copies, and have to stay. Fails
 * then if that change is what was asked for. */
int32_t copies_check_change(struct swarm *swarm, bool *are_needed);
/* Whether memories-db is seen to have the notes that are on record, so that a copy which can't be asked may go. */
int32_t copies_are_spare(struct swarm *swarm, bool *are_spare);
/* The task of memories-api whose copy a backup should have; NULL: that of memories-db. has_failed: it gives none. */
const struct container *copies_choose(const struct swarm *swarm, const struct api_state *state, bool has_failed);

/* server_notes.c: these need the swarm's lists. container->node stays NULL if memories-db does not run. */
int32_t notes_find_database(struct swarm *swarm, struct container *container);
/* *count: -1 if it does not tell. */
int32_t notes_count(struct swarm *swarm, int64_t *count);
/* The snapshot is a copy of the notes in this directory of the volume. A server that finds nothing else adopts it. */
#define NOTES_SNAPSHOT "notes.snapshot"
int32_t notes_take_snapshot(struct swarm *swarm, int64_t *count);
/* Only warns if it can't. */
int32_t notes_drop_snapshot(struct swarm *swarm);
/* The same for a task of memories-api. Its snapshot lies below this directory of its container as it would below that
 * of the node in a backup. */
const char *notes_copy_directory(struct swarm *swarm);
int32_t notes_take_copy(struct swarm *swarm, const struct container *task, int64_t *count);
int32_t notes_drop_copy(struct swarm *swarm, const struct container *task);
/* memories-server --begin. *problem: why it has failed, or NULL. */
int32_t notes_give_order(struct swarm *swarm, const char **problem);

#endif
