/*
 * relay.h - the server's way to its worker, which has the sources and the models
 *
 * Many threads may use it at once. Only a part of the server's requests may wait for the worker at one time, so that
 * notes go on whatever it does: further ones get 503 `worker_busy`. A worker that does not answer is 503 `worker_away`.
 */
#ifndef SERVER_RELAY_RELAY_H
#define SERVER_RELAY_RELAY_H

#include "common/service/http/relayed.h"
#include "common/service/http/request.h"

#define RELAY_CALLS_MAX 48u /* at one time: fewer than the connections that one address may have */
#define RELAY_ANSWER_BYTES_MAX ((size_t)64 << 20) /* of an answer that is not a stream */

struct relay;

/* `address` is as client_open takes it. The worker need not be there yet. */
int relay_open(const char *address, const char *token, struct relay **relay, struct problem *problem);
/* Ends all calls, and those to come. Each takes NULL. */
void relay_interrupt(struct relay *relay);
void relay_close(struct relay *relay);

struct errand {
    const char *path;              /* with its query, escaped */
    const struct buffer *body;     /* JSON; NULL for GET */
    int64_t timeout_ms;            /* for the whole answer; in relay_pass for its head, and for each further piece */
    const struct request *request; /* for relay_ask: it ends when this one's client goes away; or NULL */
    int64_t *retry_after_s;        /* for relay_ask: gets the seconds of a refusal's Retry-After, or 0; or NULL */
    bool changes_nothing;          /* despite its body, so it may be sent again */
    bool is_background;            /* no request waits for it: it needs no place, and is not among the figures */
};

/* Adds the worker's whole answer to the buffer. A status other than 200 becomes the problem, in the worker's words. */
int relay_ask(struct relay *relay, const struct errand *errand, struct buffer *answer, struct problem *problem);

/* Makes the worker's answer that of the request: its status, type, advice on retrying and body, each piece as it
 * comes. The worker's links begin with the request's base URL. */
int relay_pass(struct relay *relay, const struct errand *errand, struct request *request);

/* Adds the request's path and query for an errand, without `space`. */
void relay_add_target(struct buffer *path, const struct request *request);

/* For /healthz: 0 if the worker is there now. It may wait for it a moment. */
int relay_check_worker(struct relay *relay, struct problem *problem);

struct relay_figures {
    bool is_ready;                     /* at the latest look, which is taken each second */
    uint64_t calls;                    /* of relay_ask and relay_pass. Of these: */
    uint64_t busy, unanswered, failed; /* were refused here; got no whole answer; got a status of 500 or more */
    unsigned waiting;                  /* now */
};

/* It never waits for the worker. */
struct relay_figures relay_figures(struct relay *relay);

#endif
