/* shape.c - the geometry of a feature as GeoJSON in WGS 84, see layer.h */
#include "server/worker/vector/layer.h"

#include <math.h>

#include "server/worker/vector/fields.h"

#define PIECES_PER_EDGE_MAX 64
#define COLLECTION_DEPTH_MAX 8

struct writer {
    struct buffer *text;
    bool is_computed; /* the last digits of its positions mean nothing */
    bool has_failed;
};

static void destroy_geometry(OGRGeometryH *geometry)
{
    OGR_G_DestroyGeometry(*geometry);
}

static void add_position(struct writer *writer, OGRGeometryH path, int index)
{
    double x, y, z;
    OGR_G_GetPoint(path, index, &x, &y, &z);
    if (writer->is_computed) {
        x = number_round(x);
        y = number_round(y);
        z = number_round(z);
    }
    if (!geometry_fit_degrees(&x, 180) && fabs(x) <= 360)
        x = number_round(x - copysign(360, x));
    writer->has_failed |= !(fabs(x) <= 180) || isnan(y) || !geometry_fit_degrees(&y, 90);
    if (writer->has_failed)
        return;
    buffer_add(writer->text, "[");
    number_add(writer->text, x);
    buffer_add(writer->text, ",");
    number_add(writer->text, y);
    if (OGR_G_Is3D(path) && isfinite(z)) {
        buffer_add(writer->text, ",");
        number_add(writer->text, z);
    }
    buffer_add(writer->text, "]");
}

typedef void part_adder(struct writer *writer, OGRGeometryH part, int depth);

/* The rings of a polygon, or the members of a collection. */
static void add_parts(struct writer *writer, OGRGeometryH geometry, part_adder *add, int depth)
{
    buffer_add(writer->text, "[");
    for (int i = 0, added = 0, count = OGR_G_GetGeometryCount(geometry); i < count; i++) {
        OGRGeometryH part = OGR_G_GetGeometryRef(geometry, i);
        if (OGR_G_IsEmpty(part))
            continue;
        buffer_add(writer->text, added++ ? "," : "");
        add(writer, part, depth + 1);
    }
    buffer_add(writer->text, "]");
}

static void add_coordinates(struct writer *writer, OGRGeometryH geometry, int depth)
{
    OGRwkbGeometryType type = wkbFlatten(OGR_G_GetGeometryType(geometry));
    if (type == wkbPoint) {
        add_position(writer, geometry, 0);
    } else if (type == wkbLineString) {
        for (int i = 0, count = OGR_G_GetPointCount(geometry); i < count; i++) {
            buffer_add(writer->text, i ? "," : "[");
            add_position(writer, geometry, i);
        }
        buffer_add(writer->text, "]");
    } else {
        add_parts(writer, geometry, add_coordinates, depth);
    }
}

/* NULL for a collection of any geometries. */
static const char *simple_type_name(OGRGeometryH geometry)
{
    switch (wkbFlatten(OGR_G_GetGeometryType(geometry))) {
    case wkbPoint:
        return "Point";
    case wkbMultiPoint:
        return "MultiPoint";
    case wkbLineString:
        return "LineString";
    case wkbMultiLineString:
        return "MultiLineString";
    case wkbPolygon:
    case wkbTriangle:
        return "Polygon";
    case wkbMultiPolygon:
    case wkbPolyhedralSurface:
    case wkbTIN:
        return "MultiPolygon";
    default:
        return NULL;
    }
}

static void add_geometry(struct writer *writer, OGRGeometryH geometry, int depth)
{
    const char *name = simple_type_name(geometry);
    if (name) {
        buffer_printf(writer->text, "{\"type\":\"%s\",\"coordinates\":", name);
        add_coordinates(writer, geometry, depth);
    } else if (depth < COLLECTION_DEPTH_MAX) {
        buffer_add(writer->text, "{\"type\":\"GeometryCollection\",\"geometries\":");
        add_parts(writer, geometry, add_geometry, depth);
    } else {
        writer->has_failed = true;
    }
    buffer_add(writer->text, "}");
}

/* Gives long edges further points, so that they keep their course. False for a geometry without a finite size. */
static bool divide_edges(OGRGeometryH geometry, double edge_max)
{
    OGREnvelope around;
    OGR_G_GetEnvelope(geometry, &around);
    double diagonal = hypot(around.MaxX - around.MinX, around.MaxY - around.MinY);
    if (isfinite(diagonal) && diagonal > edge_max)
        OGR_G_Segmentize(geometry, fmax(edge_max, diagonal / PIECES_PER_EDGE_MAX));
    return isfinite(diagonal);
}

bool shape_write(struct buffer *text, OGRFeatureH feature, const struct projection *projection)
{
    __attribute__((cleanup(destroy_geometry))) OGRGeometryH geometry = OGR_F_StealGeometry(feature);
    struct writer writer = { .text = text, .is_computed = projection->to_degrees };
    text->length = 0;
    buffer_add(text, "");
    if (!geometry || OGR_G_IsEmpty(geometry))
        return true;
    if (OGR_G_HasCurveGeometry(geometry, false)) {
        OGRGeometryH curved = geometry;
        geometry = OGR_G_GetLinearGeometry(curved, 0, NULL);
        OGR_G_DestroyGeometry(curved);
        writer.is_computed = true;
    }
    if (!geometry)
        return false;
    OGR_G_CloseRings(geometry);
    if (!divide_edges(geometry, projection->edge_max) ||
        (projection->to_degrees && OGR_G_Transform(geometry, projection->to_degrees) != OGRERR_NONE))
        return false;
    add_geometry(&writer, geometry, 0);
    if (writer.has_failed) {
        text->length = 0;
        buffer_add(text, "");
    }
    return !writer.has_failed;
}
