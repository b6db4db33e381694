/* routes.h - all that the worker answers */
#ifndef SERVER_WORKER_MAIN_ROUTES_H
#define SERVER_WORKER_MAIN_ROUTES_H

#include "server/worker/sources/sources.h"

/* The context of all routes. No request changes it. */
struct worker {
    struct settings settings; /* first, since it is the context of the models' routes */
    struct sources *sources;
    int64_t started_ms; /* of the monotonic clock */
    bool has_landlock;
};

extern const struct route probe_routes[];
/* All others. The last one is NULL. */
extern const struct route *const worker_tables[];

#endif
