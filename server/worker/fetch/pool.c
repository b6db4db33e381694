/* pool.c - connections that are kept between requests, see transfer.h */
#include "server/worker/fetch/transfer.h"

#include <pthread.h>
#include <string.h>

#define KEPT_MAX 32

struct kept {
    CURLM *multi;
    struct url url;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct kept pool[KEPT_MAX]; /* the oldest first */
static size_t kept_count;

static struct kept take_out(size_t index)
{
    struct kept taken = pool[index];
    memmove(&pool[index], &pool[index + 1], (--kept_count - index) * sizeof *pool);
    return taken;
}

static void discard(struct kept kept)
{
    if (kept.multi)
        curl_multi_cleanup(kept.multi);
    url_clear(&kept.url);
}

CURLM *pool_take(const struct url *url)
{
    struct kept taken = { 0 };
    pthread_mutex_lock(&lock);
    for (size_t i = kept_count; i-- && !taken.multi;)
        if (url_has_origin_of(url, &pool[i].url))
            taken = take_out(i);
    pthread_mutex_unlock(&lock);
    url_clear(&taken.url);
    if (!taken.multi && (taken.multi = curl_multi_init()))
        curl_multi_setopt(taken.multi, CURLMOPT_MAXCONNECTS, 1L);
    return taken.multi;
}

void pool_give_back(CURLM *multi, struct url *url)
{
    pthread_mutex_lock(&lock);
    struct kept oldest = kept_count == KEPT_MAX ? take_out(0) : (struct kept){ 0 };
    pool[kept_count++] = (struct kept){ multi, *url };
    pthread_mutex_unlock(&lock);
    *url = (struct url){ 0 };
    discard(oldest);
}

void pool_clear(void)
{
    while (kept_count)
        discard(take_out(0));
}
