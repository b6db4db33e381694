/* server.h - asks the services of the Memories Server */
#ifndef PLUGINS_TOPOLOGIES_SWARMED_SERVER_H
#define PLUGINS_TOPOLOGIES_SWARMED_SERVER_H

#include "plugins/topologies/swarmed/swarmed.h"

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
};
int32_t api_state_read(struct swarm *swarm, struct api_state *state);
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

/* server_notes.c: these need the swarm's lists. Whether memories-db of such a server runs. */
int32_t notes_are_served(struct swarm *swarm, bool *are_served);
/* *count: -1 if it does not tell. */
int32_t notes_count(struct swarm *swarm, int64_t *count);
/* The snapshot is a copy of the notes in this directory of the volume. A server that finds nothing else adopts it. */
#define NOTES_SNAPSHOT "notes.snapshot"
int32_t notes_take_snapshot(struct swarm *swarm, int64_t *count);
/* Only warns if it can't. */
int32_t notes_drop_snapshot(struct swarm *swarm);

#endif
