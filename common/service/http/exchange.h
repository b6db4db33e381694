/*
 * exchange.h - a request on its way through this folder
 *
 * service.c gets it from libmicrohttpd. admission.c judges its head, body.c collects its body, its route runs, and
 * answer.c sends the result. deadlines.c ends it if the client is too slow.
 */
#ifndef COMMON_SERVICE_HTTP_EXCHANGE_H
#define COMMON_SERVICE_HTTP_EXCHANGE_H

#include <microhttpd.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>

#include "common/service/http/service.h"
#include "common/service/http/tally.h"

/* ---- deadlines.c: ends the connection of a client that is too slow, however often it sends a byte ----
 *
 * libmicrohttpd limits silence only. The connections' threads set deadlines here, and another thread enforces them. */

struct client {
    int fd;
    _Atomic int64_t deadline_ms;
    struct client *previous, *next;
};

struct deadlines {
    pthread_mutex_t lock;
    struct client clients; /* the head of a ring */
};

void deadlines_init(struct deadlines *deadlines);

/* A client without a deadline; NULL if memory runs out. It has to be removed before its descriptor is closed. */
struct client *deadlines_add(struct deadlines *deadlines, int fd);
void deadlines_remove(struct deadlines *deadlines, struct client *client);

/* Gives the client so much time from now on. */
void client_allow(struct client *client, int64_t time_ms);
/* Takes its deadline away: it is the server's turn. */
void client_excuse(struct client *client);

/* Shuts the connections that are overdue. Returns the time until the next deadline, and at most `pause_ms`, which must
 * not be longer than any time that is allowed. */
int64_t deadlines_enforce(struct deadlines *deadlines, int64_t pause_ms);

/* ---- The exchange ---- */

/* What a client has to send or take to get more time. Bodies and answers up to this size are never refused for want of
 * memory: the number of connections bounds them. */
#define STEP_BYTES ((size_t)64 << 10)

struct service {
    struct service_settings settings;
    struct MHD_Daemon *daemon;
    struct deadlines deadlines;
    struct tally tally;
    /* Of all requests together */
    atomic_size_t body_bytes, spooled_bytes, answer_bytes;
    atomic_uint exchanges, answering;
};

struct header {
    const char *name, *value;
    struct header *next;
};

struct exchange {
    struct request request;
    struct service *service;
    struct MHD_Connection *connection;
    struct client *client;
    int64_t began_us;
    const struct route *route; /* NULL if none fits */
    bool is_head, is_probe;
    bool is_settled;   /* the answer is known, and the route does not run */
    bool is_answering; /* it counts in service->answering */

    /* body.c */
    bool is_body_unread;
    size_t body_bytes_max;
    struct buffer body;
    size_t held_body_bytes, held_spooled_bytes; /* its shares of the service's sums */

    /* answer.c */
    struct header *headers;
    size_t sent_bytes; /* of request.answer */
    size_t held_answer_bytes;
};

/* admission.c: finds the route and fills in the request; or settles the exchange; or returns a status. */
int admission_check(struct exchange *exchange, const char *method, const char *target);

/* body.c. The first two return a status if the body is refused. */
int body_expect(struct exchange *exchange);
int body_take(struct exchange *exchange, const char *bytes, size_t count);
bool body_is_announced(const struct request *request);
void body_hand_over(struct exchange *exchange);
void body_release(struct exchange *exchange);

/* answer.c */
void answer_with_problem(struct exchange *exchange);
enum MHD_Result answer_send(struct exchange *exchange);
void answer_release(struct exchange *exchange);

#endif
