/*
 * place.h - shapes on the Earth: GeoJSON geometries, as note_parse has checked and written them
 *
 * Edges are straight in longitude and latitude (RFC 7946, section 3.1.1). One whose ends are more than 180° apart goes
 * the short way, across 180°, unless it leads from -180 to 180. A ring that so goes around the Earth holds the nearer
 * pole. 180 and -180 are one meridian.
 */
#ifndef SERVER_NOTES_PLACE_H
#define SERVER_NOTES_PLACE_H

#include <stdbool.h>
#include <stddef.h>

/* Degrees, with the edges. west > east: it crosses 180°. */
struct box {
    double west, south, east, north;
};

/* One or two boxes, of which none crosses 180°, that together hold the whole place. Returns how many. */
size_t place_bounds(const char *place, struct box bounds[2]);

/* The same for a box. One that only touches 180° has the other side of that meridian as its second part. */
size_t box_split(const struct box *box, struct box parts[2]);

/* Whether the shape itself has a point in common with the box, which may cross 180°. */
bool place_meets(const char *place, const struct box *box);

#endif
