/*
 * settings.h - the worker's file of settings: its sources and models
 *
 * The file is the key `server` of a configuration, with this node's paths (memories-worker(1)). All texts last until
 * settings_clear; those that were not given are NULL.
 */
#ifndef SERVER_WORKER_SETTINGS_SETTINGS_H
#define SERVER_WORKER_SETTINGS_SETTINGS_H

#include <json-c/json.h>
#include <stdint.h>

#include "common/base/arena.h"
#include "common/service/http/request.h"
#include "server/worker/fetch/reach.h"

struct source_settings {
    const char *name, *kind, *title, *description;
    const char *url;
    struct reach reach; /* of url, assets_from, allow_addresses and authority */
    json_object *entry; /* for the keys that only its kind knows */
};

enum model_use { MODEL_CHAT, MODEL_EMBEDDINGS };

struct model_settings {
    const char *name;
    enum model_use use;
    const char *url;      /* without a slash at its end: "https://api.example.com/v1" */
    const char *key;      /* the content of key_file */
    const char *upstream; /* the endpoint's name for it; never NULL */
    const char *digest;   /* of the file that llama-server runs, and its pooling; NULL for other endpoints */
    int64_t dimensions;   /* to ask for; 0: the model's own */
    struct reach reach;
};

struct settings {
    struct source_settings *sources;
    size_t source_count;
    struct model_settings *models;
    size_t model_count;
    int64_t cache_bytes;

    json_object *document;
    struct arena arena;
};

/* The problem names the key. Settings that have failed have to be cleared too. */
int settings_read(const char *path, struct settings *settings, struct problem *problem);
void settings_clear(struct settings *settings);

/* ---- What a kind of source does. Many threads may call the functions between open and close at once. ---- */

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

/* A worker with GDAL has these. */
extern const struct source_kind vector_kind; /* the features of a GeoPackage, GeoJSON or FlatGeobuf file */
extern const struct source_kind stac_kind;   /* satellite scenes that a STAC API finds, with pixels in GeoTIFFs */

#endif
