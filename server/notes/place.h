/*
 * place.h - shapes on the Earth: GeoJSON geometries, as note_parse has checked and written them
 *
 * Edges are straight in longitude and latitude (RFC 7946, section 3.1.1). One whose ends are more than 180° apart goes
 * the short way, across 180°, unless it leads from -180 to 180. A ring that so goes around the Earth holds the nearer
 * pole. 180 and -180 are one meridian.
 */
#ifndef SERVER_NOTES_PLACE_H
#define SERVER_NOTES_PLACE_H

#include <stddef.h>

#include "server/notes/note.h"

/* Degrees, with the edges. west > east: it crosses 180°. */
struct box {
    double west, south, east, north;
};

/* One or two boxes, of which none crosses 180°, that together hold the whole place. Returns how many. */
size_t place_bounds(const char *place, struct box bounds[2]);

/* The same for a box. One that only touches 180° has the other side of that meridian as its second part. */
size_t box_split(const struct box *box, struct box parts[2]);

/* One box around it, which may cross 180°. False if it has no position. */
bool place_box(const char *place, struct box *box);

/* Whether it has polygons alone. */
bool place_is_area(const char *place);

enum place_part { PART_POINT, PART_LINE, PART_POLYGON };

/* Along a path, longitudes go on beyond ±180. A ring around the Earth is closed by way of its pole. */
struct vertex {
    double x, y;
    enum place_part part;
    bool begins_part;
    bool begins_path; /* a point, a line, or a ring of a polygon */
};

/* Returns how many it has, and writes them unless `vertices` is NULL. */
size_t place_vertices(const char *place, struct vertex *vertices);

/* Whether the shape itself has a point in common with the box, which may cross 180°. */
bool place_meets(const char *place, const struct box *box);

/* ---- geometry.c: checks a client's GeoJSON geometry (RFC 7946), and writes it in the one form that is stored ---- */

/* What the innermost arrays of positions are. */
enum geometry_path { PATH_OF_POINTS, PATH_LINE, PATH_RING };

struct geometry_type {
    const char *name;
    int depth; /* of arrays around a position; -1 for a collection */
    enum geometry_path path;
};

/* NULL if there is none of this name. */
const struct geometry_type *geometry_type_find(struct json_span name);

/* Reads the next value. The place has "type" and then "coordinates" or "geometries", no other members and no white
 * space; its numbers are as the client wrote them. It is NULL for a geometry without any position. */
int geometry_read(struct json_reader *reader, struct arena *arena, const char **place, struct problem *problem);

/* Reads the value of a member "crs" of the GeoJSON of 2008, and refuses all but WGS 84. */
int geometry_check_crs(struct json_reader *reader, struct problem *problem);

/* Whether a coordinate is within ±limit. One that rounding has carried just beyond is moved there. */
bool geometry_fit_degrees(double *degrees, double limit);

#endif
