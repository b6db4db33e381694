/* pool.h - connections that are kept between requests */
#ifndef SERVER_WORKER_FETCH_POOL_H
#define SERVER_WORKER_FETCH_POOL_H

#include "server/worker/fetch/url.h"

/* libcurl can't share connections among threads. So each lies in a multi handle of its own, which one request at a time
 * takes: the last one that was used for this origin, or a new one. NULL if memory runs out. */
CURLM *pool_take(const struct url *url);
/* Takes over both. If the pool is full, the oldest connection is closed. */
void pool_give_back(CURLM *multi, struct url *url);
void pool_clear(void);

#endif
