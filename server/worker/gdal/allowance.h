/* allowance.h - what the files of one piece of work may fetch together */
#ifndef SERVER_WORKER_GDAL_ALLOWANCE_H
#define SERVER_WORKER_GDAL_ALLOWANCE_H

#include <stdint.h>

#include "server/worker/fetch/reach.h"

#define SOURCE_BYTES_MAX ((int64_t)64 << 20) /* that are fetched for one value or one page of scenes */

/* It has to last as long as the files do. */
struct allowance {
    const struct reach *reach;
    int64_t deadline_ms;   /* of the monotonic clock */
    const int *watched_fd; /* as in a fetch */
    int64_t left_bytes;
    struct problem problem; /* of the first read that has failed; GDAL passes no reason on. All later ones fail too. */
};

#endif
