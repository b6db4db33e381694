/* shape.h - the geometry of a feature as GeoJSON in WGS 84, in the form that server/notes/place.h takes */
#ifndef SERVER_WORKER_VECTOR_SHAPE_H
#define SERVER_WORKER_VECTOR_SHAPE_H

#include "common/base/buffer.h"
#include "server/worker/vector/projection.h"

/* Curves become lines, heights stay, and measures are dropped. Invalid polygons stay as they are, but closed. The text
 * is empty for a feature without a position, and for one with a position that is not on Earth, for which it returns
 * false. It uses up the feature's geometry. */
bool shape_write(struct buffer *text, OGRFeatureH feature, const struct projection *projection);

#endif
