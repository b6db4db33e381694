/*
 * fetch.h - the only way out of the worker: each request to another server, also GDAL's, goes through fetch_begin
 *
 * It follows no redirect, takes no proxy from the environment, and keeps connections. Many threads may fetch at once.
 * A request that gets no reply fails with 502, or with 504 at its deadline. A reply's status is the caller's to judge,
 * but a redirect fails, and so does a success that has other bytes than the range that was asked for.
 */
#ifndef SERVER_WORKER_FETCH_FETCH_H
#define SERVER_WORKER_FETCH_FETCH_H

#include <stdint.h>

#include "common/base/buffer.h"
#include "server/worker/fetch/reach.h"

/* Before there are threads, and after they have ended. $SSL_CERT_FILE may name the system's authorities. */
int fetch_set_up(struct problem *problem);
void fetch_tear_down(void);
/* Ends all requests, and those to come: the worker is stopping. */
void fetch_interrupt(void);

struct fetch {
    const struct reach *reach;
    const char *url;
    const struct buffer *body; /* JSON, for POST; NULL: GET */
    const char *bearer;        /* a token for the header Authorization; or NULL */
    int64_t offset, count;     /* a range of bytes to ask for; count 0: all */
    int64_t deadline_ms;       /* of the monotonic clock */
    int64_t silence_ms;        /* without a byte, after which it fails; 0: only the deadline counts */
    size_t bytes_max;          /* of the reply's body, unpacked */
    const int *watched_fd;     /* a socket: the request ends when its peer has gone; or NULL */
    bool is_repeatable;        /* after 429 or 5xx it is sent again, up to three times */

    /* The results */
    int status;
    int64_t total_bytes; /* of the whole file, if the reply tells; otherwise -1 */
    struct buffer reply; /* the body so far; the caller may empty it between calls of fetch_continue */
    bool is_whole;

    struct transfer *transfer;
};

void fetch_clear(struct fetch *fetch);
#define AUTO_FETCH __attribute__((cleanup(fetch_clear)))

/* Returns when the head of the reply is there. */
int fetch_begin(struct fetch *fetch, struct problem *problem);
/* Returns when `reply` has grown, or is whole. */
int fetch_continue(struct fetch *fetch, struct problem *problem);
/* Both of these, until the reply is whole. */
int fetch_all(struct fetch *fetch, struct problem *problem);

/* A header of the reply, which lasts until the next call; or NULL. */
const char *fetch_header(struct fetch *fetch, const char *name);

#endif
