/*
 * dataset.h - opens files with GDAL, which has few drivers here and no way out of its own
 *
 * One thread at a time may use a dataset. Many threads may each use their own.
 */
#ifndef SERVER_WORKER_GDAL_DATASET_H
#define SERVER_WORKER_GDAL_DATASET_H

#include <gdal.h>

#include "server/worker/gdal/allowance.h"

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

#endif
