/* outline.h - the shape of a feature or of a note, read once for all scenes of a request */
#ifndef SERVER_WORKER_RASTER_OUTLINE_H
#define SERVER_WORKER_RASTER_OUTLINE_H

#include "common/base/arena.h"
#include "common/service/support/problem.h"
#include "server/notes/place.h"

#define OUTLINE_VERTICES_MAX 250000

struct outline {
    const char *place;
    struct box box;
    bool is_area;
    struct vertex *vertices;
    size_t count;
    struct box *probes; /* points that are spread over it, at least one: they tell how much of it a scene covers */
    size_t probe_count;
};

/* The outline lies in the arena, and refers to the place. */
int outline_read(const char *place, struct arena *arena, const struct outline **outline, struct problem *problem);

#endif
