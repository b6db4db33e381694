/* geometry.h - checks a client's GeoJSON geometry (RFC 7946), and writes it in the one form that is stored */
#ifndef SERVER_NOTES_GEOMETRY_H
#define SERVER_NOTES_GEOMETRY_H

#include "server/notes/note.h"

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
