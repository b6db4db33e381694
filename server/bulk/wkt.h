/* wkt.h - geometries as well-known text (OGC 06-103r4, section 7), as GDAL, QGIS and PostGIS write them into tables */
#ifndef SERVER_BULK_WKT_H
#define SERVER_BULK_WKT_H

#include "common/base/buffer.h"

/* Adds the geometry as GeoJSON, without measures; geometry_read has yet to check it. False, with a part added, if the
 * text is not WKT, has a type that GeoJSON lacks, or names a reference system other than WGS 84. */
bool wkt_convert(const char *text, struct buffer *json);

#endif
