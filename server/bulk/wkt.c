/* wkt.c - from well-known text to GeoJSON, see table.h */
#include "server/bulk/table.h"

#include <string.h>
#include <strings.h>

#include "common/service/json/decimal.h"
#include "server/notes/place.h"

#define NESTING_MAX 8

struct conversion {
    const char *at, *end;
    struct buffer *json;
    size_t axes; /* how many numbers of a position are kept */
};

static bool skip_space(struct conversion *wkt)
{
    size_t length = strspn(wkt->at, " \t\r\n");
    wkt->at += length;
    return length;
}

static bool take(struct conversion *wkt, const char *token)
{
    skip_space(wkt);
    if (strncasecmp(wkt->at, token, strlen(token)))
        return false;
    wkt->at += strlen(token);
    return true;
}

static bool translate(struct conversion *wkt, const char *token, const char *json)
{
    if (!take(wkt, token))
        return false;
    buffer_add(wkt->json, json);
    return true;
}

/* The points of a MULTIPOINT come with or without parentheses. */
static bool convert_position(struct conversion *wkt)
{
    bool is_enclosed = take(wkt, "(");
    size_t count = 0;
    for (struct decimal number; (skip_space(wkt) || !count) && decimal_scan(wkt->at, wkt->end, &number); count++) {
        if (count < wkt->axes)
            buffer_printf(wkt->json, "%s%.*s", count ? "," : "[", (int)number.length, wkt->at);
        wkt->at += number.length;
    }
    buffer_add(wkt->json, "]");
    return count >= 2 && count <= 4 && (!is_enclosed || take(wkt, ")"));
}

static bool convert_geometry(struct conversion *wkt, int nesting);

/* `depth` is that of a geometry_type. */
static bool convert_content(struct conversion *wkt, int depth, int nesting)
{
    if (translate(wkt, "EMPTY", "[]"))
        return true;
    if (!depth)
        return convert_position(wkt);
    if (!translate(wkt, "(", "["))
        return false;
    do {
        if (!(depth < 0 ? convert_geometry(wkt, nesting + 1) : convert_content(wkt, depth - 1, nesting)))
            return false;
    } while (translate(wkt, ",", ","));
    return translate(wkt, ")", "]");
}

static bool convert_geometry(struct conversion *wkt, int nesting)
{
    static const char *const names[] = { "Point",   "MultiPoint",   "LineString",         "MultiLineString",
                                         "Polygon", "MultiPolygon", "GeometryCollection", NULL };
    const char *const *name = names;
    while (*name && !take(wkt, *name))
        name++;
    if (!*name || nesting > NESTING_MAX)
        return false;
    bool has_height = take(wkt, "Z");
    wkt->axes = take(wkt, "M") && !has_height ? 2 : 3;
    int depth = geometry_type_find((struct json_span){ *name, strlen(*name) })->depth;
    buffer_printf(wkt->json, "{\"type\":\"%s\",\"%s\":", *name, depth < 0 ? "geometries" : "coordinates");
    if (!convert_content(wkt, depth, nesting))
        return false;
    buffer_add(wkt->json, "}");
    return true;
}

bool wkt_convert(const char *text, struct buffer *json)
{
    struct conversion wkt = { .at = text, .end = text + strlen(text), .json = json };
    take(&wkt, "SRID=4326;");
    if (!convert_geometry(&wkt, 0))
        return false;
    skip_space(&wkt);
    return wkt.at == wkt.end;
}
