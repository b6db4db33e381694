/* map.h - one version of a source's features. Many threads may use it at once. */
#ifndef SERVER_WORKER_VECTOR_MAP_H
#define SERVER_WORKER_VECTOR_MAP_H

#include "server/worker/vector/contents.h"
#include "server/worker/vector/layer.h"
#include "server/worker/vector/walk.h"

struct map;

/* The file may be renamed, replaced or deleted afterwards. */
int map_open(const char *path, const struct layer_choice *choice, struct map **map, struct problem *problem);

/* A further reference. The map is closed when the last one is released. Each takes NULL. */
struct map *map_retain(struct map *map);
void map_release(struct map **map);
#define AUTO_MAP __attribute__((cleanup(map_release)))

const struct contents *map_contents(const struct map *map);
int map_walk(struct map *map, struct walk *walk, struct problem *problem);

#endif
