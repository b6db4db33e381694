/* stencil.h - an outline in the columns and rows of a grid, and the pixels that GDAL's rasterizer finds for it */
#ifndef SERVER_WORKER_RASTER_STENCIL_H
#define SERVER_WORKER_RASTER_STENCIL_H

#include <ogr_api.h>

#include "server/worker/raster/grid.h"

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
