/* stats.h - what a running HAProxy tells of its clients, queues and servers */
#ifndef NODE_INGRESS_STATS_H
#define NODE_INGRESS_STATS_H

#include "common/base/buffer.h"
#include "common/service/support/problem.h"
#include "node/ingress/servers.h"

#define FRONTEND_PREFIX "port-" /* of the routes' frontends, before the port */
#define OLD_VERSION_MARK "old"  /* there are servers of this name if HAProxy is older than 2.6 */
#define STREAMS_TABLE "streams" /* counts the streams of each server, by "BACKEND/SERVER" */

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
    unsigned pausing; /* requests that have neither a server nor a place in the queue, as after a refused connection */
    struct slot *slots;
    size_t slot_count;
    bool has_fixed_slots; /* it can't get more servers */
    struct slot relay;    /* of an entry */
};

/* At first all zero. */
struct stats {
    struct arena arena;
    unsigned ports[INGRESS_PORTS_MAX];
    size_t port_count;
    unsigned clients; /* connections to these ports */
    struct backend backends[INGRESS_ROUTES_MAX * MODE_COUNT];
    size_t backend_count;
    bool is_old; /* it adds no servers while it runs, and its sites have no HTTP/2 */
};

/* After a failure `stats` is unchanged. */
int stats_read(const char *directory, struct stats *stats, struct problem *problem);
void stats_clear(struct stats *stats);

/* The first backend of the route with this id, or NULL. That is not its entry; any other has the same servers. */
const struct backend *stats_find(const struct stats *stats, unsigned id);

/* Those of the wanted servers that work in the backend, which may be NULL. False if memory runs out. */
bool backend_find_working(const struct backend *backend, const struct servers *wanted, struct arena *arena,
                          struct servers *working);

/* How commands name a server. Returns `path`. */
#define SERVER_PATH_BYTES 64
const char *slot_path(const struct backend *backend, const struct slot *slot, char path[SERVER_PATH_BYTES]);

/* ---- runtime.c: commands to a running HAProxy (its "Management Guide", section 9) ---- */

#define RUNTIME_SOCKET "runtime.sock"

/* Sends a line of commands to the HAProxy of this directory, and waits until it has run them. `answer` may be NULL. */
int runtime_run(const char *directory, struct buffer *answer, struct problem *problem, const char *format, ...)
    PRINTF_LIKE(4, 5);

#endif
