/* geotiff.h - the numbers of chosen pixels of a GeoTIFF on another server; only the blocks that hold them are fetched
 */
#ifndef SERVER_WORKER_GDAL_GEOTIFF_H
#define SERVER_WORKER_GDAL_GEOTIFF_H

#include <gdal.h>

#include "server/worker/gdal/remote_file.h"

/* All zero is a closed one. An open one must not move. */
struct geotiff {
    GDALDatasetH dataset; /* it has a band */
    struct remote_file file;
};

/* One that has failed has to be closed too. */
int geotiff_open(const char *url, struct allowance *allowance, struct geotiff *geotiff, struct problem *problem);
void geotiff_close(struct geotiff *geotiff);

struct pixel {
    int column, row; /* column < 0: none */
};

/* Reads pixels of one of its bands, overviews or masks. None gives NaN. */
int geotiff_sample(struct geotiff *geotiff, GDALRasterBandH band, const struct pixel *pixels, size_t count,
                   double *numbers, struct problem *problem);

#endif
