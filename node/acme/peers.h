/* peers.h - asks the deployment's other gateways what they know of a certificate */
#ifndef NODE_ACME_PEERS_H
#define NODE_ACME_PEERS_H

#include <stdatomic.h>

#include "node/acme/record.h"

struct inquiry {
    const struct acme_settings *settings;
    const struct record *record;
    int64_t self;  /* the sender of this gateway's own offers */
    bool asks_all; /* otherwise only the first SCHEDULE_LEADERS */
    const atomic_int *cancel;
};

struct hearsay {
    struct progress progress; /* of all, merged; the caller clears it */
    struct standing standing;
    bool is_claimed; /* another gateway is ordering, and has begun before this one */
};

void peers_ask(const struct inquiry *inquiry, struct hearsay *hearsay);

#endif
