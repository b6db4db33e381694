/* grid.h - pixels on the Earth, and which pixel of one grid holds the centre of a pixel of another */
#ifndef SERVER_WORKER_RASTER_GRID_H
#define SERVER_WORKER_RASTER_GRID_H

#include <math.h>
#include <ogr_srs_api.h>

#include "server/worker/gdal/dataset.h"
#include "server/worker/raster/raster.h"

/* Within it, the first pixel reaches from 0, 0 to 1, 1. */
struct grid {
    int width, height;
    double to_map[6];            /* GDAL's geotransform */
    OGRSpatialReferenceH system; /* not its own */
    double bias;                 /* in pixels: a point on an edge is in the pixel behind it, despite rounding */
};

/* False if the file does not say where it lies. */
bool grid_of_dataset(GDALDatasetH dataset, struct grid *grid);
/* The box with its edges, north up. */
struct grid grid_of_box(const struct box *box, OGRSpatialReferenceH wgs84, int width, int height);
double box_width_degrees(const struct box *box);

/* In pixels or in degrees; `top` is the lesser number. */
struct extent {
    double left, top, right, bottom;
};

#define EXTENT_EMPTY ((struct extent){ INFINITY, INFINITY, -INFINITY, -INFINITY })
/* NaN changes nothing. */
void extent_widen(struct extent *extent, double x, double y);

/* The longitude of the same meridian that is nearest to `middle`. */
double longitude_near(double longitude, double middle, double full_turn);

struct conversion {
    const struct grid *from, *to;
    OGRCoordinateTransformationH transformation; /* NULL: they have the same reference system */
    double full_turn, middle;                    /* of the longitudes or eastings of `to`; 0 if they don't repeat */
};

/* False if PROJ knows no way. */
bool conversion_open(struct conversion *conversion, const struct grid *from, const struct grid *to);
void conversion_close(struct conversion *conversion);
#define AUTO_CONVERSION __attribute__((cleanup(conversion_close)))

/* Converts points in place. Those that have no place in `to`'s reference system become NaN. */
void conversion_apply(const struct conversion *conversion, int count, double *x, double *y);

/* For the centre of each pixel of the window, row by row: the pixel of `to` that holds it, or none. The result is that
 * of converting each centre, but few are converted. */
void conversion_locate(const struct conversion *conversion, struct window window, struct pixel *pixels);

#endif
