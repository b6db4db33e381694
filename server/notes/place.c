/*
 * place.c - where a shape lies, see place.h
 *
 * Each question is answered in one walk over the stored text, without memory of its own.
 */
#include "server/notes/place.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

/* Natural Earth closes Antarctica by an edge from -180 to 179.99999: so near counts as the other side of the map. */
#define MAP_EDGE_DEGREES 1e-4

struct point {
    double x, y; /* longitude and latitude */
};

/* What is done with the parts of a shape. Each function may be NULL. */
struct visitor {
    void (*position)(struct visitor *visitor, struct point point, enum geometry_path path, bool begins_path);
    /* A point is an edge without length. An edge across 180° comes twice: once beyond each side of the map. */
    void (*edge)(struct visitor *visitor, struct point from, struct point to, bool is_of_ring);
    /* After all rings of a polygon. `pole` is the latitude of the pole that it holds, or 0. */
    void (*polygon)(struct visitor *visitor, double pole);
    bool is_done;
};

struct walk {
    struct json_reader reader;
    struct visitor *visitor;
    /* Of the rings of one polygon */
    bool is_around_pole; /* they cross 180° an odd number of times */
    double turn, area;   /* the sums of the edges' widths, and of the areas between them and the equator */
};

/* ---- Walking ---- */

static bool crosses_180(struct point from, struct point to)
{
    double width = fabs(to.x - from.x);
    bool spans_map = width >= 360 - MAP_EDGE_DEGREES && (fabs(from.x) == 180 || fabs(to.x) == 180);
    return width > 180 && !spans_map;
}

static void walk_edge(struct walk *walk, struct point from, struct point to, bool is_of_ring)
{
    if (!walk->visitor->edge)
        return;
    if (crosses_180(from, to)) {
        double shift = copysign(360, from.x);
        walk->visitor->edge(walk->visitor, (struct point){ from.x - shift, from.y }, to, is_of_ring);
        to.x += shift;
        walk->is_around_pole = !walk->is_around_pole;
    }
    walk->visitor->edge(walk->visitor, from, to, is_of_ring);
    walk->turn += to.x - from.x;
    walk->area += (to.x - from.x) * (from.y + to.y) / 2;
}

/* `before` is NULL at the beginning of a path. */
static void walk_position(struct walk *walk, const struct point *before, struct point point, enum geometry_path path)
{
    if (walk->visitor->position)
        walk->visitor->position(walk->visitor, point, path, !before);
    walk_edge(walk, before ? *before : point, point, path == PATH_RING);
}

/* False for the coordinates of an empty point. */
static bool read_point(struct json_reader *reader, struct point *point)
{
    if (!json_reader_enter(reader, JSON_KIND_ARRAY) || !json_reader_item(reader) ||
        !json_reader_double(reader, &point->x) || !json_reader_item(reader) || !json_reader_double(reader, &point->y))
        return false;
    while (json_reader_item(reader))
        json_reader_skip(reader, NULL);
    return true;
}

static bool has_more(struct walk *walk)
{
    return !walk->visitor->is_done && json_reader_item(&walk->reader);
}

static void walk_path(struct walk *walk, enum geometry_path path)
{
    struct point from = { 0 }, to;
    for (bool is_first = true; has_more(walk) && read_point(&walk->reader, &to); is_first = false, from = to)
        walk_position(walk, is_first || path == PATH_OF_POINTS ? NULL : &from, to, path);
}

static void walk_coordinates(struct walk *walk, enum geometry_path path, int depth)
{
    struct point point;
    if (!depth) {
        if (read_point(&walk->reader, &point))
            walk_position(walk, NULL, point, path);
        return;
    }
    if (!json_reader_enter(&walk->reader, JSON_KIND_ARRAY)) {
        walk->visitor->is_done = true;
        return;
    }
    if (depth == 1) {
        walk_path(walk, path);
        return;
    }
    *walk = (struct walk){ .reader = walk->reader, .visitor = walk->visitor };
    while (has_more(walk))
        walk_coordinates(walk, path, depth - 1);
    if (path == PATH_RING && depth == 2 && walk->visitor->polygon && !walk->visitor->is_done)
        walk->visitor->polygon(walk->visitor, walk->is_around_pole ? copysign(90, walk->area * walk->turn) : 0);
}

static void walk_geometry(struct walk *walk)
{
    struct json_reader *reader = &walk->reader;
    struct json_span name, type_name;
    const struct geometry_type *type;
    if (!json_reader_enter(reader, JSON_KIND_OBJECT) || !json_reader_member(reader, &name) ||
        !json_reader_string(reader, &type_name) || !(type = geometry_type_find(type_name)) ||
        !json_reader_member(reader, &name)) {
        walk->visitor->is_done = true;
        return;
    }
    if (type->depth >= 0)
        walk_coordinates(walk, type->path, type->depth);
    else if (json_reader_enter(reader, JSON_KIND_ARRAY))
        while (has_more(walk))
            walk_geometry(walk);
    if (!walk->visitor->is_done)
        json_reader_member(reader, &name);
}

static void visit(const char *place, struct visitor *visitor)
{
    walk_geometry(&(struct walk){ .reader = json_reader_of(place, strlen(place)), .visitor = visitor });
}

static struct box box_around(struct point a, struct point b)
{
    return (struct box){ MIN(a.x, b.x), MIN(a.y, b.y), MAX(a.x, b.x), MAX(a.y, b.y) };
}

/* ---- Bounds ---- */

/* A box for each hemisphere, so that a shape on both sides of 180° does not get one around the whole Earth. */
struct bounding {
    struct visitor visitor;
    struct box western, eastern;
};

static const struct box no_box = { INFINITY, INFINITY, -INFINITY, -INFINITY };

static bool is_empty(const struct box *box)
{
    return box->west > box->east;
}

static void widen(struct box *box, struct box by)
{
    if (!is_empty(&by))
        *box = (struct box){ MIN(box->west, by.west), MIN(box->south, by.south), MAX(box->east, by.east),
                             MAX(box->north, by.north) };
}

static void bound_box(struct bounding *bounding, struct box box)
{
    widen(&bounding->western, (struct box){ MAX(box.west, -180), box.south, MIN(box.east, 0), box.north });
    widen(&bounding->eastern, (struct box){ MAX(box.west, 0), box.south, MIN(box.east, 180), box.north });
}

static void bound_edge(struct visitor *visitor, struct point from, struct point to, bool is_of_ring)
{
    bound_box((struct bounding *)visitor, box_around(from, to));
}

static void bound_polygon(struct visitor *visitor, double pole)
{
    if (pole != 0)
        bound_box((struct bounding *)visitor, (struct box){ -180, pole, 180, pole });
}

size_t place_bounds(const char *place, struct box bounds[2])
{
    struct bounding bounding = { { .edge = bound_edge, .polygon = bound_polygon }, no_box, no_box };
    visit(place, &bounding.visitor);
    struct box western = bounds[0] = bounding.western, eastern = bounds[1] = bounding.eastern;
    if (!is_empty(&western) && !is_empty(&eastern) && eastern.west - western.east > 360 + western.west - eastern.east)
        return 2;
    widen(&bounds[0], eastern);
    return !is_empty(&bounds[0]);
}

bool place_box(const char *place, struct box *box)
{
    struct box bounds[2];
    size_t count = place_bounds(place, bounds);
    *box = bounds[0];
    if (count == 2)
        *box = (struct box){ bounds[1].west, MIN(box->south, bounds[1].south), box->east,
                             MAX(box->north, bounds[1].north) };
    return count;
}

size_t box_split(const struct box *box, struct box parts[2])
{
    parts[0] = parts[1] = *box;
    if (box->west > box->east) {
        parts[0].east = 180;
        parts[1].west = -180;
        return 2;
    }
    if ((box->west == -180) == (box->east == 180))
        return 1;
    parts[1].west = parts[1].east = box->east == 180 ? -180 : 180;
    return 2;
}

/* ---- Vertices ---- */

static void stop_unless_ring(struct visitor *visitor, struct point point, enum geometry_path path, bool begins_path)
{
    visitor->is_done = path != PATH_RING;
}

bool place_is_area(const char *place)
{
    struct visitor visitor = { .position = stop_unless_ring };
    visit(place, &visitor);
    return !visitor.is_done;
}

struct listing {
    struct visitor visitor;
    struct vertex *vertices;
    size_t count;
    bool is_in_polygon;
    double pole;              /* by which all rings of this polygon are closed; 0 until one needs it */
    struct point first, last; /* of this path, as they are written */
    double shift, area;       /* what is added to its longitudes by now; between it and the equator */
};

static void list_vertex(struct listing *listing, struct vertex vertex)
{
    if (listing->vertices)
        listing->vertices[listing->count] = vertex;
    listing->count++;
}

static void close_ring(struct listing *listing)
{
    struct point first = listing->first;
    if (!listing->is_in_polygon || listing->shift == 0)
        return;
    if (listing->pole == 0)
        listing->pole = copysign(90, listing->area * listing->shift);
    list_vertex(listing, (struct vertex){ .x = first.x + listing->shift, .y = listing->pole, .part = PART_POLYGON });
    list_vertex(listing, (struct vertex){ .x = first.x, .y = listing->pole, .part = PART_POLYGON });
    list_vertex(listing, (struct vertex){ .x = first.x, .y = first.y, .part = PART_POLYGON });
}

static void list_position(struct visitor *visitor, struct point point, enum geometry_path path, bool begins_path)
{
    struct listing *listing = (struct listing *)visitor;
    if (begins_path) {
        close_ring(listing);
        listing->first = listing->last = point;
        listing->shift = listing->area = 0;
    }
    struct point last = listing->last;
    double jump = crosses_180(last, point) ? copysign(360, last.x) : 0;
    listing->shift += jump;
    listing->area += (point.x + jump - last.x) * (last.y + point.y) / 2;
    listing->last = point;
    enum place_part part = path == PATH_RING ? PART_POLYGON : path == PATH_LINE ? PART_LINE : PART_POINT;
    bool begins_part = begins_path && !listing->is_in_polygon;
    list_vertex(listing, (struct vertex){ point.x + listing->shift, point.y, part, begins_part, begins_path });
    listing->is_in_polygon = part == PART_POLYGON;
}

static void list_polygon(struct visitor *visitor, double pole)
{
    struct listing *listing = (struct listing *)visitor;
    close_ring(listing);
    listing->is_in_polygon = false;
    listing->pole = 0;
}

size_t place_vertices(const char *place, struct vertex *vertices)
{
    struct listing listing = { .visitor = { .position = list_position, .polygon = list_polygon },
                               .vertices = vertices };
    visit(place, &listing.visitor);
    return listing.count;
}

/* ---- Meeting a box ---- */

/* A shape meets a box if one of its edges does, or else if a polygon holds the whole box, and so any point of it. */
struct meeting {
    struct visitor visitor;
    struct box parts[2];
    size_t part_count;
    struct point corner;
    bool is_crossed_oddly; /* the way from the corner to the north pole, by the rings of one polygon */
    bool meets;
};

/* Positive if the point is to the left of the line. */
static double side(struct point from, struct point to, double x, double y)
{
    return (to.x - from.x) * (y - from.y) - (to.y - from.y) * (x - from.x);
}

static bool edge_meets(struct point from, struct point to, const struct box *box)
{
    struct box around = box_around(from, to);
    if (around.west > box->east || around.east < box->west || around.south > box->north || around.north < box->south)
        return false;
    double a = side(from, to, box->west, box->south), b = side(from, to, box->east, box->south);
    double c = side(from, to, box->west, box->north), d = side(from, to, box->east, box->north);
    return !(a > 0 && b > 0 && c > 0 && d > 0) && !(a < 0 && b < 0 && c < 0 && d < 0);
}

static void meet_edge(struct visitor *visitor, struct point from, struct point to, bool is_of_ring)
{
    struct meeting *meeting = (struct meeting *)visitor;
    for (size_t i = 0; i < meeting->part_count; i++)
        if (edge_meets(from, to, &meeting->parts[i]))
            meeting->meets = visitor->is_done = true;
    struct point corner = meeting->corner;
    if (is_of_ring && (from.x > corner.x) != (to.x > corner.x) &&
        (side(from, to, corner.x, corner.y) < 0) == (to.x > from.x))
        meeting->is_crossed_oddly = !meeting->is_crossed_oddly;
}

static void meet_polygon(struct visitor *visitor, double pole)
{
    struct meeting *meeting = (struct meeting *)visitor;
    meeting->meets = visitor->is_done = meeting->is_crossed_oddly != (pole > 0);
    meeting->is_crossed_oddly = false;
}

bool place_meets(const char *place, const struct box *box)
{
    struct meeting meeting = {
        .visitor = { .edge = meet_edge, .polygon = meet_polygon },
        .corner = { box->west == 180 ? -180 : box->west, box->south }, /* an edge is crossed without its eastern end */
    };
    meeting.part_count = box_split(box, meeting.parts);
    visit(place, &meeting.visitor);
    return meeting.meets;
}
