/* peer_watch.h - finds a firewall between the nodes while a topology waits for them: they try each other's ports */
#ifndef OPERATIONS_CONVERGE_PEER_WATCH_H
#define OPERATIONS_CONVERGE_PEER_WATCH_H

#include "operations/converge/port_watch.h"

/* Begins with the time at which the wait does, and zeros. */
struct peer_watch {
    int64_t began_ms;
    struct port_watch port;
    size_t turn;    /* which node tries to connect next */
    int64_t probes; /* so far */
};

/* For each answer of a wait. request: of the topology's slot. peers: of its answer, as in docs/documents.md,
 * "Converge"; may be NULL. Fails if a port stays blocked. */
int peer_watch_look(struct peer_watch *watch, struct session *session, json_object *request, json_object *peers,
                    memories_error **error);

#endif
