/* map.h - one version of a source's features. Many threads may use it at once. */
#ifndef SERVER_WORKER_VECTOR_MAP_H
#define SERVER_WORKER_VECTOR_MAP_H

#include "common/service/http/request.h"
#include "server/notes/place.h"
#include "server/worker/settings/settings.h"
#include "server/worker/vector/fields.h"
#include "server/worker/vector/layer.h"
#include "server/worker/vector/walk.h"

/* ---- What a layer holds as a whole ---- */

struct contents {
    struct fields fields;
    int64_t count;
    bool has_box;
    struct box box; /* it does not cross 180° */
};

/* ---- map.c ---- */

struct map;

/* The file may be renamed, replaced or deleted afterwards. */
int map_open(const char *path, const struct layer_choice *choice, struct map **map, struct problem *problem);

/* A further reference. The map is closed when the last one is released. Each takes NULL. */
struct map *map_retain(struct map *map);
void map_release(struct map **map);
#define AUTO_MAP __attribute__((cleanup(map_release)))

const struct contents *map_contents(const struct map *map);
int map_walk(struct map *map, struct walk *walk, struct problem *problem);

/* ---- copy.c: the features of a file without a spatial index, read once ----
 *
 * They lie in a temporary file as they are answered. Only their ids and boxes are in memory. */

struct copy;

/* Completes the contents, which have their fields. */
int copy_create(struct layer *layer, const struct layer_choice *choice, struct contents *contents, struct copy **copy,
                struct problem *problem);
/* Takes NULL. */
void copy_destroy(struct copy *copy);

/* Many threads may call it at once. */
int copy_walk(const struct copy *copy, struct walk *walk, struct problem *problem);

/* ---- indexed.c: features that are read from their file for each request, by its own spatial index ---- */

struct indexed;

/* Takes the layer over, and completes the contents, which have their fields and must last. If the layer has no index
 * that can be used, it does neither, and gives NULL. The path is not needed afterwards. */
int indexed_open(struct layer *layer, const char *path, const struct layer_choice *choice, struct contents *contents,
                 struct indexed **indexed, struct problem *problem);
/* Takes NULL. */
void indexed_close(struct indexed *indexed);

/* Many threads may call it at once. */
int indexed_walk(struct indexed *indexed, struct walk *walk, struct problem *problem);

/* ---- download.c: a map whose file comes from a URL. Many threads may use it at once. ----
 *
 * It is fetched when it is first used, and again when it is used and has become old. That happens in a thread, while
 * the former file is served. The file stays in the cache directory for the worker's next start. */

struct download;

/* It fetches nothing. The settings and the texts of the choice have to last. */
int download_open(const struct source_settings *settings, const struct layer_choice *choice, int64_t refresh_s,
                  struct download **download, struct problem *problem);
/* Takes NULL. */
void download_close(struct download *download);

/* The newest map, which the caller releases. If there is none yet, it waits until the fetch is over or so old. */
int download_get(struct download *download, int64_t patience_ms, struct map **map, struct problem *problem);

/* Why the last fetch has failed, for a source that has an older map. */
int download_check(struct download *download, struct problem *problem);

/* ---- items.c: answers the routes for the features of a map ---- */

/* The deadline is of the monotonic clock. */
int items_answer_page(struct map *map, int64_t deadline_ms, struct request *request);
int items_answer_one(struct map *map, int64_t deadline_ms, struct request *request, const char *id);

/* As find_place of a source_kind. */
int items_find_place(struct map *map, int64_t deadline_ms, struct request *request, const char *id, const char **place);

#endif
