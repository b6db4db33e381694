/* layer.h - one layer of a file, open for one thread at a time */
#ifndef SERVER_WORKER_VECTOR_LAYER_H
#define SERVER_WORKER_VECTOR_LAYER_H

#include <stdatomic.h>

#include "server/worker/gdal/dataset.h"
#include "server/worker/vector/projection.h"

/* What a source's settings say about its file. */
struct layer_choice {
    const char *name, *crs;          /* each may be NULL */
    const char *directory;           /* for temporary files */
    const atomic_bool *is_cancelled; /* ends the reading of a whole file; may be NULL */
};

struct layer {
    GDALDatasetH dataset;
    OGRLayerH features;
    bool is_geopackage;
    struct projection projection;
};

/* One that has failed has to be closed too. */
int layer_open(struct layer *layer, const char *path, const struct layer_choice *choice, struct problem *problem);
void layer_close(struct layer *layer);
#define AUTO_LAYER __attribute__((cleanup(layer_close)))

/* The next feature of these; NULL at their end. */
int layer_read_next(OGRLayerH features, OGRFeatureH *feature, struct problem *problem);
/* NULL if there is none with this id. */
int layer_read(OGRLayerH features, int64_t id, OGRFeatureH *feature, struct problem *problem);

void layer_release_feature(OGRFeatureH *feature);
#define AUTO_FEATURE __attribute__((cleanup(layer_release_feature)))

#endif
