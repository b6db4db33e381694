/* features.h - a collection of OGC API Features, as features.c needs it */
#ifndef SERVER_API_FEATURES_H
#define SERVER_API_FEATURES_H

#include "server/api/api.h"

struct feature_page {
    size_t returned;
    int64_t matched;   /* on all pages together; -1 if that is not told */
    const char *after; /* the value of the parameter `after` for the next page; NULL on the last one */
    struct warnings warnings;
};

/* Each function that adds does so to the request's answer. */
struct collection {
    const char *id, *title, *description;
    const void *context;
    /* Gives the summary's box and period. */
    int (*find_extent)(struct request *request, const struct collection *collection, struct summary *extent);
    /* For each property of the features, its name and JSON Schema, as the members of an object. */
    int (*add_fields)(struct request *request, const struct collection *collection);
    /* The features that the parameters ask for, with commas between them. It refuses unknown parameters, but not `f`.
     */
    int (*add_page)(struct request *request, const struct collection *collection, struct feature_page *page);
    /* The members of one feature. */
    int (*add_feature)(struct request *request, const struct collection *collection, const char *id);
};

extern const struct collection memories_collection; /* features_memories.c */

/* features_sources.c: one for each vector source of the worker. They lie in the request's arena. */
int sources_collections(struct request *request, const struct collection **collections, size_t *count);

#endif
