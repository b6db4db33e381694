/*
 * dataset.h - opens files with GDAL, which has few drivers here and no way out of its own
 *
 * One thread at a time may use a dataset. Many threads may each use their own.
 */
#ifndef SERVER_WORKER_GDAL_DATASET_H
#define SERVER_WORKER_GDAL_DATASET_H

#include <gdal.h>

#include "common/service/support/problem.h"
#include "server/worker/gdal/remote_file.h"

/* After fetch_set_up, before there are threads; and after they have ended. */
int dataset_set_up(struct problem *problem);
void dataset_tear_down(void);

/* A GeoPackage, GeoJSON or FlatGeobuf file of this machine, whatever its name ends with. */
int dataset_open_vector(const char *path, GDALDatasetH *dataset, struct problem *problem);

void dataset_close(GDALDatasetH *dataset);
#define AUTO_DATASET __attribute__((cleanup(dataset_close)))

/* After a call of GDAL has failed in this thread: the allowance's problem (it may be NULL), or else 502 with `what`
 * and GDAL's words. */
int dataset_explain(const struct allowance *allowance, const char *what, struct problem *problem);

/* ---- confine.c: takes from GDAL and PROJ their own ways to other servers, and their settings in the
 * environment ---- */

/* Before any other call of GDAL. Of its virtual file systems only /vsimem/ is left. */
int confine_gdal(struct problem *problem);
/* After GDAL has ended. */
void confine_tear_down(void);

/* Whether a driver has tried to follow a link in this thread since the last call. */
bool confine_has_refused_link(void);

/* ---- geotiff.c: the numbers of chosen pixels of a GeoTIFF on another server; only the blocks that hold them are
 * fetched ---- */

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
