/* phase.h - whether the gateway serves, drains or stops, and when it goes from one to the next */
#ifndef NODE_INGRESS_PHASE_H
#define NODE_INGRESS_PHASE_H

#include "node/ingress/generation.h"

/* ---- traffic.c: what goes on at the gateway, in all generations together ---- */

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

/* ---- phase.c ---- */

enum state {
    STATE_WAITING, /* for its first settings, and for the certificates that its peers have */
    STATE_SERVING,
    STATE_DRAINING,
    STATE_DRAINED,
};

const char *state_name(enum state state);

struct phase {
    int64_t drain_ms; /* how long the balancer needs to follow the check */
    bool has_settings;

    enum state state;
    int64_t since_ms;
    int64_t asked_ms;   /* when the drain was last asked for */
    int64_t stopped_ms; /* when the gateway was told to stop; or 0 */
    bool closes_at_once;
};

struct phase phase_begin(int64_t drain_ms);

void phase_drain(struct phase *phase);
void phase_serve(struct phase *phase);

/* Begins the last drain. The ports are closed when the balancer has had its time, or at once unless it
 * `waits_for_balancer`. Then what is open is finished. */
void phase_stop(struct phase *phase, bool waits_for_balancer);
bool phase_closes_ports(const struct phase *phase);
bool phase_has_ended(const struct phase *phase, const struct traffic *traffic);

void phase_advance(struct phase *phase, const struct traffic *traffic);

static inline bool phase_is_draining(const struct phase *phase)
{
    return phase->state == STATE_DRAINING || phase->state == STATE_DRAINED;
}

#endif
