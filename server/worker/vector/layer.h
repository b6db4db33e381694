/* layer.h - one layer of a file, open for one thread at a time */
#ifndef SERVER_WORKER_VECTOR_LAYER_H
#define SERVER_WORKER_VECTOR_LAYER_H

#include <ogr_api.h>
#include <ogr_srs_api.h>
#include <stdatomic.h>

#include "common/base/buffer.h"
#include "common/service/support/problem.h"
#include "server/notes/place.h"
#include "server/worker/gdal/dataset.h"

/* ---- projection.c: between the reference system of a layer and WGS 84. One thread at a time may use one. ---- */

struct projection {
    OGRCoordinateTransformationH to_degrees, from_degrees; /* NULL if the layer is in WGS 84 */
    /* In the layer's units */
    double edge_max; /* a longer edge is not the same line in longitude and latitude */
    double margin;   /* more than a position is off after the way there and back */
};

/* Whether this is a name such as "EPSG:28992", a PROJ string or WKT. */
int projection_check_crs(const char *crs, struct problem *problem);

/* `crs`, unless it is NULL, goes before the layer's own system. One that has failed has to be cleared too. */
int projection_init(struct projection *projection, OGRLayerH layer, const char *crs, struct problem *problem);
void projection_clear(struct projection *projection);

/* The box around a rectangle of the layer; it does not cross 180°. False if parts of the rectangle are not on Earth,
 * or are not where projection_find_rectangle would look for them, such as longitudes beyond 180. */
bool projection_find_box(const struct projection *projection, const OGREnvelope *rectangle, struct box *box);

/* A rectangle that holds a box which does not cross 180°. False if the system does not reach all of the box. */
bool projection_find_rectangle(const struct projection *projection, const struct box *box, OGREnvelope *rectangle);

/* ---- layer.c ---- */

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

/* ---- shape.c: the geometry of a feature as GeoJSON in WGS 84, in the form that server/notes/place.h takes ---- */

/* Curves become lines, heights stay, and measures are dropped. Invalid polygons stay as they are, but closed. The text
 * is empty for a feature without a position, and for one with a position that is not on Earth, for which it returns
 * false. It uses up the feature's geometry. */
bool shape_write(struct buffer *text, OGRFeatureH feature, const struct projection *projection);

#endif
