/* heartbeat.h - sends a request to a monitoring service each minute, which raises the alarm when these stay away */
#ifndef AGENT_NOTICES_HEARTBEAT_H
#define AGENT_NOTICES_HEARTBEAT_H

#include <stdint.h>

#include "agent/notices/couriers.h"

/* Begins with the URL, and zeros. */
struct heartbeat {
    const char *url; /* a secret; NULL: none is sent */
    struct courier courier;
    int64_t due_ms;    /* monotonic */
    unsigned failures; /* in a row */
};

/* Sends one if it is due, unless the agent is not well; waits for nothing. Returns in how many milliseconds the next
 * is. */
int64_t heartbeat_advance(struct heartbeat *heartbeat, bool is_well);
void heartbeat_clear(struct heartbeat *heartbeat);

#endif
