/* source.h - a source of the kind stac, as its routes see it */
#ifndef SERVER_WORKER_STAC_SOURCE_H
#define SERVER_WORKER_STAC_SOURCE_H

#include "server/worker/raster/slots.h"
#include "server/worker/settings/settings.h"
#include "server/worker/stac/catalogue.h"
#include "server/worker/stac/recipe.h"

struct stac_source {
    const struct source_settings *settings;
    struct recipe recipe;
    struct catalogue catalogue;
    struct cache *results; /* statistics and pictures */
    struct slots searches;

    pthread_mutex_t mutex;
    struct problem trouble; /* of the last request that has asked the catalogue; its status is 0 if that went well */
};

/* listing.c */
int stac_answer_items(struct stac_source *source, struct request *request);
int stac_answer_item(struct stac_source *source, struct request *request, const char *id);
/* value.c */
int stac_answer_value(struct stac_source *source, struct request *request, const char *place);

#endif
