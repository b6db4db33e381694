/* geometry.c - checks and writes GeoJSON geometries, see place.h */
#include "server/notes/place.h"

#include <math.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/notes/members.h"

#define ROUNDING_DEGREES 1e-6 /* about 10 cm */
#define COLLECTION_DEPTH_MAX 8
#define REPROJECT "ogr2ogr -f GeoJSON -t_srs EPSG:4326 out.geojson in.geojson"

static const struct geometry_type types[] = {
    { "Point", 0, PATH_OF_POINTS },
    { "MultiPoint", 1, PATH_OF_POINTS },
    { "LineString", 1, PATH_LINE },
    { "MultiLineString", 2, PATH_LINE },
    { "Polygon", 2, PATH_RING },
    { "MultiPolygon", 3, PATH_RING },
    { "GeometryCollection", -1, PATH_OF_POINTS },
};

struct writing {
    struct buffer text;
    size_t positions;
    struct problem *problem;
};

enum { LONGITUDE, LATITUDE, HEIGHT, AXES };

struct position {
    double on[AXES];
};

const struct geometry_type *geometry_type_find(struct json_span name)
{
    for (size_t i = 0; i < ARRAY_COUNT(types); i++)
        if (json_span_is(name, types[i].name))
            return &types[i];
    return NULL;
}

bool geometry_fit_degrees(double *degrees, double limit)
{
    if (!(fabs(*degrees) <= limit + ROUNDING_DEGREES))
        return false;
    if (fabs(*degrees) > limit)
        *degrees = copysign(limit, *degrees);
    return true;
}

/* ---- Coordinates ---- */

static int check_position(struct position *position, struct problem *problem)
{
    double longitude = position->on[LONGITUDE], latitude = position->on[LATITUDE];
    if (!isfinite(position->on[HEIGHT]))
        return problem_invalid(problem, NULL, "the position's height (its third coordinate) is too large");
    if (geometry_fit_degrees(&position->on[LONGITUDE], 180) && geometry_fit_degrees(&position->on[LATITUDE], 90))
        return 0;
    if (fabs(longitude) > 360 || fabs(latitude) > 360)
        return problem_invalid(problem, NULL,
                               "[%.10g, %.10g] is not in degrees of WGS 84; to convert a file's coordinates, run: %s",
                               longitude, latitude, REPROJECT);
    if (fabs(longitude) > 180)
        return problem_invalid(problem, NULL, "the longitude %.10g is not between -180 and 180; write it as %.10g",
                               longitude, longitude - copysign(360, longitude));
    return problem_invalid(problem, NULL,
                           "the latitude %.10g is not between -90 and 90; are the two numbers swapped? The order is "
                           "[longitude, latitude]",
                           latitude);
}

static int wrong_depth(struct json_reader *reader, const struct geometry_type *type, struct problem *problem)
{
    return problem_invalid(
        problem, NULL, "%s is not expected here: the coordinates of a %s are numbers nested %d %s deep",
        json_kind_name(json_reader_peek(reader)), type->name, type->depth + 1, type->depth ? "arrays" : "array");
}

static int copy_position(struct json_reader *reader, struct writing *writing, const struct geometry_type *type,
                         struct position *position)
{
    struct position given = { 0 };
    struct json_span written[AXES];
    size_t count = 0;
    if (!json_reader_enter(reader, JSON_KIND_ARRAY))
        return wrong_depth(reader, type, writing->problem);
    for (; json_reader_item(reader); count++) {
        if (count == AXES)
            return problem_invalid(writing->problem, NULL, "a position has at most longitude, latitude and height");
        json_reader_peek(reader);
        written[count].bytes = reader->at;
        if (!json_reader_double(reader, &given.on[count]))
            return wrong_depth(reader, type, writing->problem);
        written[count].length = (size_t)(reader->at - written[count].bytes);
    }
    if (count < HEIGHT)
        return problem_invalid(writing->problem, NULL, "a position needs a longitude and a latitude");
    *position = given;
    int status = check_position(position, writing->problem);
    for (size_t axis = 0; !status && axis < count; axis++) {
        buffer_add(&writing->text, axis ? "," : "[");
        if (position->on[axis] == given.on[axis])
            buffer_add_bytes(&writing->text, written[axis].bytes, written[axis].length);
        else
            buffer_printf(&writing->text, "%g", position->on[axis]);
    }
    buffer_add(&writing->text, "]");
    writing->positions++;
    return status;
}

static int check_path(enum geometry_path path, size_t count, const struct position *first, const struct position *last,
                      struct problem *problem)
{
    if (path == PATH_LINE && count < 2)
        return problem_invalid(problem, NULL, "a line needs at least 2 positions; this one has %zu", count);
    if (path != PATH_RING)
        return 0;
    if (count && (first->on[LONGITUDE] != last->on[LONGITUDE] || first->on[LATITUDE] != last->on[LATITUDE]))
        return problem_invalid(problem, NULL, "the polygon's ring is open; repeat its first position at its end");
    if (count < 4)
        return problem_invalid(problem, NULL, "a polygon's ring needs at least 4 positions; this one has %zu", count);
    return 0;
}

/* Copies an array that is `depth` levels above its positions. */
static int copy_array(struct json_reader *reader, struct writing *writing, const struct geometry_type *type, int depth)
{
    struct position first = { 0 }, last = { 0 };
    size_t count = 0;
    if (!json_reader_enter(reader, JSON_KIND_ARRAY))
        return wrong_depth(reader, type, writing->problem);
    buffer_add(&writing->text, "[");
    for (; json_reader_item(reader); count++) {
        buffer_add(&writing->text, count ? "," : "");
        if (depth > 1 ? copy_array(reader, writing, type, depth - 1) : copy_position(reader, writing, type, &last))
            return problem_within(writing->problem, "[%zu]", count);
        if (!count)
            first = last;
    }
    buffer_add(&writing->text, "]");
    return depth == 1 ? check_path(type->path, count, &first, &last, writing->problem) : 0;
}

static int copy_coordinates(struct json_reader *reader, struct writing *writing, const struct geometry_type *type)
{
    struct json_reader ahead = *reader;
    if (json_reader_enter(&ahead, JSON_KIND_ARRAY) && !json_reader_item(&ahead)) { /* empty: RFC 7946, section 3.1 */
        buffer_add(&writing->text, "[]");
        return 0;
    }
    return type->depth ? copy_array(reader, writing, type, type->depth)
                       : copy_position(reader, writing, type, &(struct position){ 0 });
}

/* ---- Geometries ---- */

enum { TYPE, COORDINATES, GEOMETRIES, CRS, MEMBER_COUNT };
static const char *const member_names[MEMBER_COUNT] = { "type", "coordinates", "geometries", "crs" };

/* Passes an object, and leaves a reader at each known member: the type, which says how to read them, may come last. */
static int find_members(struct json_reader *reader, struct json_reader members[MEMBER_COUNT], struct problem *problem)
{
    uint32_t seen = 0;
    size_t index;
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return member_mismatch(
            reader, "a GeoJSON geometry, such as {\"type\": \"Point\", \"coordinates\": [15.1, 48.6]},", problem);
    for (struct json_span name; json_reader_member(reader, &name); json_reader_skip(reader, NULL)) {
        if (member_find(name, member_names, MEMBER_COUNT, &seen, &index, problem))
            return problem_within(problem, "%s", member_names[index]);
        if (index < MEMBER_COUNT)
            members[index] = *reader;
    }
    return reader->error ? problem_invalid(problem, NULL, "%s", reader->error) : 0;
}

static int unknown_type(struct json_span name, struct problem *problem)
{
    if (json_span_is(name, "Feature") || json_span_is(name, "FeatureCollection"))
        return problem_invalid(problem, "type",
                               "a %.*s is not a geometry; give only the object that is in the field \"geometry\" of a "
                               "GeoJSON feature",
                               SPAN_SHOWN(name));
    return problem_invalid(problem, "type",
                           "a geometry needs one of the types Point, MultiPoint, LineString, MultiLineString, Polygon, "
                           "MultiPolygon and GeometryCollection");
}

static int copy_geometry(struct json_reader *reader, struct writing *writing, int nesting);

static int copy_collection(struct json_reader *reader, struct writing *writing, int nesting)
{
    if (nesting == COLLECTION_DEPTH_MAX)
        return problem_invalid(writing->problem, NULL, "geometry collections may be nested at most %d deep", nesting);
    if (!json_reader_enter(reader, JSON_KIND_ARRAY))
        return member_mismatch(reader, "an array of geometries", writing->problem);
    buffer_add(&writing->text, "[");
    for (size_t i = 0; json_reader_item(reader); i++) {
        buffer_add(&writing->text, i ? "," : "");
        if (copy_geometry(reader, writing, nesting + 1))
            return problem_within(writing->problem, "[%zu]", i);
    }
    buffer_add(&writing->text, "]");
    return 0;
}

static int copy_geometry(struct json_reader *reader, struct writing *writing, int nesting)
{
    struct json_reader members[MEMBER_COUNT] = { 0 };
    struct json_span name = { "", 0 };
    int status = find_members(reader, members, writing->problem);
    if (status)
        return status;
    if (members[CRS].at && geometry_check_crs(&members[CRS], writing->problem))
        return problem_within(writing->problem, "crs");
    if (members[TYPE].at)
        json_reader_string(&members[TYPE], &name);
    const struct geometry_type *type = geometry_type_find(name);
    if (!type)
        return unknown_type(name, writing->problem);

    size_t content = type->depth < 0 ? GEOMETRIES : COORDINATES;
    if (!members[content].at)
        return problem_invalid(writing->problem, member_names[content], "a %s requires this field", type->name);
    buffer_printf(&writing->text, "{\"type\":\"%s\",\"%s\":", type->name, member_names[content]);
    status = content == GEOMETRIES ? copy_collection(&members[content], writing, nesting)
                                   : copy_coordinates(&members[content], writing, type);
    buffer_add(&writing->text, "}");
    return status ? problem_within(writing->problem, "%s", member_names[content]) : 0;
}

int geometry_read(struct json_reader *reader, struct arena *arena, const char **place, struct problem *problem)
{
    struct writing writing = { .problem = problem };
    int status = copy_geometry(reader, &writing, 0);
    *place = NULL;
    if (!status && writing.positions &&
        (writing.text.failed || !(*place = arena_copy(arena, writing.text.data, writing.text.length))))
        status = problem_no_memory(problem);
    buffer_clear(&writing.text);
    return status;
}

/* ---- Reference systems ---- */

/* Goes into an object, up to the value of this member. */
static bool go_to_member(struct json_reader *reader, const char *wanted)
{
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return false;
    for (struct json_span name; json_reader_member(reader, &name); json_reader_skip(reader, NULL))
        if (json_span_is(name, wanted))
            return true;
    return false;
}

/* Names are URNs, URLs or AUTHORITY:CODE. All end in the code. */
static bool is_wgs84(struct json_span name)
{
    static const char *const codes[] = { "CRS84", "CRS84h", "4326", "4979" };
    const char *end = name.bytes + name.length, *code = end;
    while (code > name.bytes && code[-1] != ':' && code[-1] != '/')
        code--;
    for (size_t i = 0; i < ARRAY_COUNT(codes); i++)
        if (strlen(codes[i]) == (size_t)(end - code) && !memcmp(code, codes[i], strlen(codes[i])))
            return true;
    return false;
}

int geometry_check_crs(struct json_reader *reader, struct problem *problem)
{
    struct json_reader inside = *reader;
    struct json_span name = { "not named", strlen("not named") };
    if (json_reader_null(reader) || !json_reader_skip(reader, NULL))
        return 0;
    if (go_to_member(&inside, "properties") && go_to_member(&inside, "name") && json_reader_string(&inside, &name) &&
        is_wgs84(name))
        return 0;
    return problem_invalid(problem, NULL, "the reference system is %.*s, and must be WGS 84; convert the file with: %s",
                           SPAN_SHOWN(name), REPROJECT);
}
