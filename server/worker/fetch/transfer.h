/* transfer.h - a request as libcurl gets it: its options, and the callbacks that hold it to its reach and limits */
#ifndef SERVER_WORKER_FETCH_TRANSFER_H
#define SERVER_WORKER_FETCH_TRANSFER_H

#include <netinet/in.h>

#include "server/worker/fetch/fetch.h"
#include "server/worker/fetch/reach.h"

struct transfer {
    struct url url;
    struct shown_url shown;
    struct reach reach;
    CURL *easy;
    CURLM *multi;
    struct curl_slist *headers;
    struct fetch *fetch; /* while libcurl runs; the caller may move it in between */

    size_t head_bytes, body_bytes;
    int64_t heard_ms; /* when the last bytes came */
    bool has_head, has_ended;
    char refused_address[INET6_ADDRSTRLEN];
    char error[CURL_ERROR_SIZE];
    struct problem problem; /* why it has failed */
};

/* For a request whose URL is within reach. NULL if memory runs out. */
struct transfer *transfer_new(const struct fetch *fetch);
void transfer_free(struct transfer *transfer);

/* Sends and receives what it can without waiting. */
void transfer_step(struct fetch *fetch);

/* ---- pool.c: connections that are kept between requests ---- */

/* libcurl can't share connections among threads. So each lies in a multi handle of its own, which one request at a time
 * takes: the last one that was used for this origin, or a new one. NULL if memory runs out. */
CURLM *pool_take(const struct url *url);
/* Takes over both. If the pool is full, the oldest connection is closed. */
void pool_give_back(CURLM *multi, struct url *url);
void pool_clear(void);

#endif
