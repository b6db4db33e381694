/* status.h - the port on which the gateway tells a balancer its health, memories its state, and peers its chains */
#ifndef NODE_INGRESS_STATUS_H
#define NODE_INGRESS_STATUS_H

#include <pthread.h>

#include "common/base/buffer.h"
#include "common/service/program/daemon.h"
#include "node/acme/acme.h"
#include "node/ingress/phase.h"
#include "node/ingress/settings.h"

/* The requests have threads of their own, so a check is answered even while HAProxy is being started. */
struct status {
    struct acme *acme;
    pthread_mutex_t lock;
    struct buffer certificates; /* the items of the list, as JSON */
    struct report {
        struct phase phase;
        struct traffic traffic;
        struct health_check health;
        bool lacks_http2;
        char maintenance_id[MAINTENANCE_ID_BYTES_MAX + 1]; /* of the page that is served; or empty */
        char message[sizeof(struct problem){ 0 }.message]; /* why the last settings are not in force; or empty */
    } report;
};

/* On the daemon's listener. The status has to outlast the daemon's service. */
int status_serve(struct status *status, struct daemon *daemon, struct problem *problem);

void status_publish(struct status *status, const struct report *report);

/* Returns false, and keeps the former list, while a certificate has come that is not in force yet. */
bool status_publish_certificates(struct status *status, const struct settings *settings);

#endif
