/*
 * service_logs.h - the logs of the services that a topology runs on its nodes
 *
 * The topology is asked for some of the nodes at a time. When logs are followed, it is asked again for the lines that
 * are new.
 */
#ifndef OPERATIONS_LOGS_SERVICE_LOGS_H
#define OPERATIONS_LOGS_SERVICE_LOGS_H

#include <stdatomic.h>

#include "operations/session/log_request.h"
#include "operations/session/session.h"

struct service_logs {
    struct session *session;
    struct call_environment environment;
    json_object *request;
    const struct log_request *wanted;
    json_object *versions; /* the versions of the nodes when they were read (store_node_versions) */
    json_object *nodes;    /* the nodes to be asked */
    json_object *cursor;   /* where the logs in the last answers ended; NULL at first */
};

/* Whether the deployment's topology has such logs. */
bool service_logs_has(const struct session *session);

/* `wanted` is borrowed until service_logs_close. on_stream gets the text. */
int service_logs_open(struct service_logs *services, struct session *session, const struct log_request *wanted,
                      int (*on_stream)(const char *node, const char *bytes, size_t count, void *user_data),
                      void *user_data, memories_error **error);
/* Asks all nodes once, also those that are new. *is_stopped is looked at between the nodes: nobody listens any more. */
int service_logs_ask(struct service_logs *services, const atomic_bool *is_stopped, memories_error **error);
/* Does that again and again, until nobody listens or the call is cancelled. after_round gets the same user_data, and
 * the time at which the round began; NULL: not called. */
void service_logs_follow(struct service_logs *services, const atomic_bool *is_stopped,
                         void (*after_round)(void *user_data, int64_t began_ms));
void service_logs_close(struct service_logs *services);
#define AUTO_SERVICE_LOGS __attribute__((cleanup(service_logs_close)))

#endif
