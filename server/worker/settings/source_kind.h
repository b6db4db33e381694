/* source_kind.h - what a kind of source does. Many threads may call the functions between open and close at once. */
#ifndef SERVER_WORKER_SETTINGS_SOURCE_KIND_H
#define SERVER_WORKER_SETTINGS_SOURCE_KIND_H

#include "common/service/http/request.h"
#include "server/worker/settings/settings.h"

#define SOURCE_TIMEOUT_MS 30000 /* for one request of a client */

struct source_surroundings {
    const char *directory; /* the only one that the worker writes to */
    int64_t cache_bytes;   /* this source's share */
};

struct source_kind {
    const char *name;
    /* Checks the settings, and sends nothing. A failure keeps the worker from starting. */
    int (*open)(const struct source_settings *settings, const struct source_surroundings *surroundings, void **source,
                struct problem *problem);
    void (*close)(void *source);
    /* Adds members of its own, each after a comma, to its object in /v1/sources. A status says that it is not well. */
    int (*describe)(void *source, struct buffer *members, struct problem *problem);

    /* The routes below /v1/sources/NAME. Each may be NULL. */
    int (*answer_items)(void *source, struct request *request);
    int (*answer_item)(void *source, struct request *request, const char *id);
    /* `place` is that of the parameter `feature` or `memory`, in the form of place.h; or NULL. */
    int (*answer_value)(void *source, struct request *request, const char *place);

    /* The geometry of a feature, in the request's arena; "" if it has none. It may be NULL. */
    int (*find_place)(void *source, struct request *request, const char *id, const char **place);
};

#endif
