/* cut.h - the pixels of a grid that count for a box or an outline */
#ifndef SERVER_WORKER_RASTER_CUT_H
#define SERVER_WORKER_RASTER_CUT_H

#include <ogr_api.h>

#include "server/worker/raster/grid.h"

/* Arrays that belong to it have an item for each pixel of its parts, row by row. */
struct cut {
    const struct grid *grid;
    struct window *parts; /* a box has two if it lies on both ends of a grid that goes around the Earth */
    size_t part_count, count;
    bool *is_wanted; /* NULL: all are */
};

void cut_clear(struct cut *cut);
#define AUTO_CUT __attribute__((cleanup(cut_clear)))

/* Wants the pixels whose centre is in the box, or else the one at its middle. `window` is the smallest one around them;
 * it is empty, like the cut, if there are none. */
int cut_box(const struct grid *grid, const struct box *box, OGRSpatialReferenceH wgs84, struct cut *cut,
            struct window *window, struct problem *problem);

/* The same for the reading's outline: the pixels whose centre a polygon holds and those of lines and points, or else
 * those that it touches. Sets `window` and `is_of_touched` of the statistics. */
int cut_outline(const struct grid *grid, const struct reading *reading, OGRSpatialReferenceH wgs84, struct cut *cut,
                struct statistics *statistics, struct problem *problem);

/* A flag for each pixel of a grid in WGS 84, row by row. */
int cut_flag_outline(const struct grid *grid, const struct outline *outline, bool *is_inside, struct problem *problem);

/* For each pixel: the one of the other grid that holds its centre. None for those that are not wanted. */
int cut_locate(const struct cut *cut, const struct grid *other, struct pixel *pixels, struct problem *problem);

/* ---- stencil.c: an outline in the columns and rows of a grid, and the pixels that GDAL's rasterizer finds for
 * it ---- */

struct stencil {
    OGRGeometryH parts;   /* a collection */
    struct window window; /* of the grid: all its pixels lie in it */
    bool takes_touched;   /* a polygon has each pixel that it touches, not only those whose centre it holds */
};

/* `near` has the degrees around the grid. The rest of the outline is cut off, since projections fail far away. */
int stencil_open(struct stencil *stencil, const struct outline *outline, const struct conversion *from_degrees,
                 struct extent near, struct problem *problem);
void stencil_close(struct stencil *stencil);
#define AUTO_STENCIL __attribute__((cleanup(stencil_close)))

/* Sets a flag for each pixel of the window, row by row. */
int stencil_rasterize(const struct stencil *stencil, struct window window, bool *is_inside, struct problem *problem);

#endif
