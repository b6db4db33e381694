/* remote_vsi.h - the virtual file system through which GDAL reads remote files */
#ifndef SERVER_WORKER_GDAL_REMOTE_VSI_H
#define SERVER_WORKER_GDAL_REMOTE_VSI_H

#include <gdal.h>

#include "server/worker/gdal/remote_file.h"

int remote_vsi_install(struct problem *problem);

/* Opens the file, which has to last as long as the dataset, as a GeoTIFF; or gives NULL. The file system has this one
 * file, for this thread and during this call. GDAL never learns a URL, so it can't derive others from it. */
GDALDatasetH remote_vsi_open(struct remote_file *file);

#endif
