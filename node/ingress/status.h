/* status.h - the port on which the gateway tells a balancer its health, and memories its state */
#ifndef NODE_INGRESS_STATUS_H
#define NODE_INGRESS_STATUS_H

#include <pthread.h>

#include "common/service/program/daemon.h"
#include "node/ingress/phase.h"

/* The requests have threads of their own, so a check is answered even while HAProxy is being started. */
struct status {
    pthread_mutex_t lock;
    struct report {
        struct phase phase;
        struct traffic traffic;
        char message[sizeof(struct problem){ 0 }.message]; /* why the last settings are not in force; or empty */
    } report;
};

/* On the daemon's listener. The status has to outlast the daemon's service. */
int status_serve(struct status *status, struct daemon *daemon, struct problem *problem);

void status_publish(struct status *status, const struct report *report);

#endif
