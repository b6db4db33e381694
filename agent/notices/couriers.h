/*
 * couriers.h - runs memories-courier (agent/courier/order.h), and keeps its receipts
 *
 * The file of receipts has a place for each courier that can run at once. It is locked as long as the agent or any of
 * its couriers lives. So the next agent can wait for them, and then knows what they have delivered.
 */
#ifndef AGENT_NOTICES_COURIERS_H
#define AGENT_NOTICES_COURIERS_H

#include <json-c/json.h>
#include <stdint.h>
#include <sys/types.h>

#include "agent/base/settings.h"
#include "agent/courier/order.h"

#define COURIERS_MAX 8

/* Returns the file's descriptor. -1: it can't be made, and couriers run without. */
int receipts_open(const char *directory);
/* false: couriers of a former agent are still at work. */
bool receipts_lock(int receipts);
/* Whether the notice with this id was the last one that a courier in some place has delivered on this route. */
bool receipts_have(int receipts, const char *id, const char *route);

struct courier {
    pid_t pid;  /* 0: none runs in this place */
    int output; /* can be read when it ends */
};

/* delivery: as of incidents_deliveries. Both return 0 or an errno. */
int courier_start(struct courier *courier, size_t place, int receipts, const char *route, json_object *delivery);
int courier_start_heartbeat(struct courier *courier, const char *url);
/* Waits for its end. reason: of a failure. */
enum outcome courier_finish(struct courier *courier, char reason[static REASON_BYTES_MAX]);

/* ---- heartbeat.c: sends a request to a monitoring service each minute, which raises the alarm when these stay
 * away ---- */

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

/* ---- post.c: the thread that delivers the notices of incidents ----
 *
 * On each route they go one by one, in their order; a route that fails is tried again with growing pauses, and holds up
 * no other. */

/* Opens the incidents too. false: the log says why it can't. */
bool post_start(const struct settings *settings);
/* Whether the thread itself hangs. A recipient that does is no such case. */
bool post_is_stuck(void);
/* Goes on for a moment with what is due. The rest is left to the next agent. */
void post_stop(void);

#endif
