/* projection.h - between the reference system of a layer and WGS 84. One thread at a time may use one. */
#ifndef SERVER_WORKER_VECTOR_PROJECTION_H
#define SERVER_WORKER_VECTOR_PROJECTION_H

#include <ogr_api.h>
#include <ogr_srs_api.h>

#include "common/service/support/problem.h"
#include "server/notes/place.h"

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

#endif
