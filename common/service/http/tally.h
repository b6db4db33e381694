/* tally.h - counts the answers of each route by status, and how long they took */
#ifndef COMMON_SERVICE_HTTP_TALLY_H
#define COMMON_SERVICE_HTTP_TALLY_H

#include <pthread.h>

#include "common/service/http/request.h"

#define TALLY_ROWS_MAX 512
#define TALLY_BUCKETS 12

/* The longest time of each bucket but the last, which has no limit. */
extern const int64_t tally_limits_us[TALLY_BUCKETS - 1];

struct tally_row {
    const struct route *route; /* NULL: requests that no route fits */
    int status;
    uint64_t buckets[TALLY_BUCKETS]; /* each answer is in one */
    uint64_t total_us;
};

struct tally {
    pthread_mutex_t lock;
    size_t count;
    struct tally_row rows[TALLY_ROWS_MAX]; /* those of one route lie together */
};

void tally_add(struct tally *tally, const struct route *route, int status, int64_t time_us);

/* A copy of the rows in the arena; NULL if memory runs out. */
const struct tally_row *tally_read(struct tally *tally, struct arena *arena, size_t *count);

/* The tally of the service that has got this request. */
struct tally *request_tally(const struct request *request);

#endif
