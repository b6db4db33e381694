/* outline.c - reads an outline, and spreads probes over it, see raster.h */
#include "server/worker/raster/raster.h"

#include <math.h>
#include <sys/param.h>

#include "server/worker/raster/grid.h"

#define LATTICE_SIDE 12  /* probes along each side of the box; those within a polygon are kept */
#define VERTEX_PROBES 16 /* for lines, points, and parts that the lattice misses */

/* Whether the edge crosses the way from the point to the north pole. */
static bool passes_north_of(const struct vertex *from, const struct vertex *to, double x, double y)
{
    x = longitude_near(x, (from->x + to->x) / 2, 360);
    return (from->x > x) != (to->x > x) && from->y + (to->y - from->y) * (x - from->x) / (to->x - from->x) > y;
}

static bool holds(const struct outline *outline, double x, double y)
{
    bool is_inside = false;
    for (const struct vertex *to = outline->vertices; to < outline->vertices + outline->count; to++) {
        if (to->begins_part && is_inside)
            break;
        if (to->part == PART_POLYGON && !to->begins_path)
            is_inside ^= passes_north_of(to - 1, to, x, y);
    }
    return is_inside;
}

static void add_probe(struct outline *outline, double x, double y)
{
    x = remainder(x, 360);
    outline->probes[outline->probe_count++] = (struct box){ x, y, x, y };
}

static void spread_probes(struct outline *outline)
{
    const struct box *box = &outline->box;
    for (int i = 0; i < LATTICE_SIDE * LATTICE_SIDE; i++) {
        double x = box->west + box_width_degrees(box) * (i % LATTICE_SIDE + 0.5) / LATTICE_SIDE;
        double y = box->south + (box->north - box->south) * (i / LATTICE_SIDE + 0.5) / LATTICE_SIDE;
        if (holds(outline, x, y))
            add_probe(outline, x, y);
    }
    for (size_t i = 0; i < outline->count; i += howmany(outline->count, VERTEX_PROBES))
        add_probe(outline, outline->vertices[i].x, outline->vertices[i].y);
}

int outline_read(const char *place, struct arena *arena, const struct outline **result, struct problem *problem)
{
    struct box box;
    if (!place_box(place, &box))
        return problem_set(problem, 400, "no_place", "the feature or note has no geometry; give a bbox instead");
    size_t count = place_vertices(place, NULL);
    if (count > OUTLINE_VERTICES_MAX)
        return problem_invalid(problem, NULL,
                               "the area's outline has %zu positions, but the limit is %d; reduce them with ogr2ogr "
                               "-simplify",
                               count, OUTLINE_VERTICES_MAX);
    struct outline *outline = arena_take(arena, 1, sizeof *outline);
    struct vertex *vertices = arena_take(arena, count, sizeof *vertices);
    struct box *probes = arena_take(arena, LATTICE_SIDE * LATTICE_SIDE + VERTEX_PROBES, sizeof *probes);
    if (!outline || !vertices || !probes)
        return problem_no_memory(problem);
    *outline = (struct outline){
        .place = place,
        .box = box,
        .is_area = place_is_area(place),
        .vertices = vertices,
        .count = place_vertices(place, vertices),
        .probes = probes,
    };
    spread_probes(outline);
    *result = outline;
    return 0;
}
