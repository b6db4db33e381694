/* stats.h - what a running HAProxy tells of its clients, queues and servers */
#ifndef NODE_INGRESS_STATS_H
#define NODE_INGRESS_STATS_H

#include "node/ingress/servers.h"

#define FRONTEND_PREFIX "port-"  /* of the routes' frontends, before the port */
#define FIXED_SLOTS_MARK "fixed" /* a backend with a server of this name can't get more servers */
#define STREAMS_TABLE "streams"  /* counts the streams of each server, by "BACKEND/SERVER" */

enum slot_state {
    SLOT_UNUSED,
    SLOT_FAILING, /* or not checked yet */
    SLOT_WORKING,
};

/* A server of a backend, as HAProxy has it. */
struct slot {
    struct server server;
    size_t number;
    enum slot_state state;
    unsigned open;    /* requests, or connections */
    unsigned streams; /* beside these: WebSockets and event streams, which do not end by themselves */
};

struct backend {
    enum mode mode;
    unsigned id; /* of its route */
    unsigned held;
    struct slot *slots;
    size_t slot_count;
    bool has_fixed_slots;
};

/* At first all zero. */
struct stats {
    struct arena arena;
    unsigned ports[INGRESS_PORTS_MAX];
    size_t port_count;
    unsigned clients; /* connections to these ports */
    struct backend backends[INGRESS_ROUTES_MAX * MODE_COUNT];
    size_t backend_count;
};

/* After a failure `stats` is unchanged. */
int stats_read(const char *directory, struct stats *stats, struct problem *problem);
void stats_clear(struct stats *stats);

/* A backend of the route with this id, or NULL. The two backends of one route have the same servers. */
const struct backend *stats_find(const struct stats *stats, unsigned id);

/* How commands name a server. Returns `path`. */
#define SERVER_PATH_BYTES 64
const char *slot_path(const struct backend *backend, const struct slot *slot, char path[SERVER_PATH_BYTES]);

#endif
