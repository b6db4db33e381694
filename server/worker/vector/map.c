/* map.c - one version of a source's features: in their file if it has an index, or else in a copy, see map.h */
#include "server/worker/vector/map.h"

#include "common/base/cleanup.h"

struct map {
    atomic_int references;
    struct arena arena;
    struct contents contents;
    /* One of these */
    struct indexed *indexed;
    struct copy *copy;
};

int map_open(const char *path, const struct layer_choice *choice, struct map **result, struct problem *problem)
{
    AUTO_MAP struct map *map = malloc(sizeof *map);
    if (!map)
        return problem_no_memory(problem);
    *map = (struct map){ .references = 1 };
    AUTO_LAYER struct layer layer = { 0 };
    if (layer_open(&layer, path, choice, problem) ||
        fields_read(layer.features, &map->arena, &map->contents.fields, problem) ||
        indexed_open(&layer, path, choice, &map->contents, &map->indexed, problem) ||
        (!map->indexed && copy_create(&layer, choice, &map->contents, &map->copy, problem)))
        return problem->status;
    *result = STEAL(map);
    return 0;
}

struct map *map_retain(struct map *map)
{
    if (map)
        atomic_fetch_add(&map->references, 1);
    return map;
}

void map_release(struct map **reference)
{
    struct map *map = STEAL(*reference);
    if (!map || atomic_fetch_sub(&map->references, 1) > 1)
        return;
    indexed_close(map->indexed);
    copy_destroy(map->copy);
    arena_clear(&map->arena);
    free(map);
}

const struct contents *map_contents(const struct map *map)
{
    return &map->contents;
}

int map_walk(struct map *map, struct walk *walk, struct problem *problem)
{
    return map->indexed ? indexed_walk(map->indexed, walk, problem) : copy_walk(map->copy, walk, problem);
}
