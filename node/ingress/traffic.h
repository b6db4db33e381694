/* traffic.h - what goes on at the gateway, in all generations together */
#ifndef NODE_INGRESS_TRAFFIC_H
#define NODE_INGRESS_TRAFFIC_H

#include "node/ingress/generation.h"

struct traffic {
    bool is_known;    /* each generation has sent its statistics */
    unsigned clients; /* connections, also idle ones */
    unsigned open;    /* requests and TCP connections that are held or passed on, without streams */
    struct route_traffic {
        unsigned port;             /* the public one */
        unsigned targets, working; /* addresses, with those of fallbacks */
        unsigned held;
        char site[GATEWAY_NAME_BYTES_MAX + GATEWAY_PATH_BYTES_MAX + 1]; /* its first name and its path, or empty */
    } routes[INGRESS_ROUTES_MAX];
    size_t route_count;
};

/* The newest generation is the last. */
void traffic_sum_up(struct traffic *traffic, const struct desired_state *desired, struct generation *const *generations,
                    size_t count);

/* The traffic at the targets that have one port, without fallbacks. */
struct target_traffic {
    bool is_known;
    unsigned working, failing; /* the others are taken out */
    unsigned open[MODE_ENTRY];
};

#define ANY_PORT 0u

struct target_traffic traffic_at_targets(struct generation *const *generations, size_t count, unsigned port);

/* Closes the streams of those targets with this port that are taken out, and have no request left. A program that ends
 * gracefully would wait for its streams. */
void traffic_close_streams(struct generation *const *generations, size_t count, unsigned port);

#endif
