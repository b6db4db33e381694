/* raster.h - a measure over a box or an outline in one scene: its statistics, or its picture */
#ifndef SERVER_WORKER_RASTER_RASTER_H
#define SERVER_WORKER_RASTER_RASTER_H

#include <stdint.h>

#include "common/base/arena.h"
#include "common/base/buffer.h"
#include "common/service/support/problem.h"
#include "server/notes/place.h"
#include "server/worker/fetch/reach.h"

/* ---- outline.c: the shape of a feature or of a note, read once for all scenes of a request ---- */

#define OUTLINE_VERTICES_MAX 250000

struct outline {
    const char *place;
    struct box box;
    bool is_area;
    struct vertex *vertices;
    size_t count;
    struct box *probes; /* points that are spread over it, at least one: they tell how much of it a scene covers */
    size_t probe_count;
};

/* The outline lies in the arena, and refers to the place. */
int outline_read(const char *place, struct arena *arena, const struct outline **outline, struct problem *problem);

/* ---- A reading and its results ---- */

#define WINDOW_PIXELS_MAX (1024 * 1024)
#define PICTURE_SIDE_MAX 1024

enum formula {
    FORMULA_BAND,                  /* a */
    FORMULA_NORMALIZED_DIFFERENCE, /* (a - b) / (a + b) */
    FORMULA_COLOR,                 /* red, green and blue: only a picture */
};

/* A pixel's value is its number × scale + offset. */
struct band {
    const char *url;
    double scale, offset;
    bool has_nodata; /* otherwise the file's own counts */
    double nodata;
};

/* Its grid may differ from the bands'. */
struct mask {
    const char *url;        /* NULL: there is none */
    uint64_t clear_classes; /* bit n: pixels with the number n are clear. 0: `bad_bits` decides */
    uint32_t bad_bits;      /* pixels with one of these are not clear */
};

struct reading {
    enum formula formula;
    struct band bands[3];
    struct mask mask;
    /* A pixel counts if its centre is in the box. For a box that holds no centre, the pixel at its middle does. */
    struct box box;
    const struct outline *outline; /* or NULL. It decides instead of the box, which lies around it */
    const struct reach *reach;
    int64_t deadline_ms;
    const int *watched_fd; /* as in a fetch */
};

/* In the grid of the first band. */
struct window {
    int column, row, width, height;
};

struct statistics {
    struct window window;
    int64_t pixels;   /* in the place and in the scene; 0: they don't meet */
    int64_t clear;    /* of these: with data in each band, not masked, and with a finite result */
    int64_t negative; /* of the clear ones: a band's value is below 0, a sign of a wrong offset */
    double mean, deviation, minimum, maximum; /* only if some are clear */
    bool is_of_touched;                       /* the outline holds no pixel's centre, so those that it touches count */
};

/* 400 `window_too_large` for a box beyond WINDOW_PIXELS_MAX, or an outline beyond twice that. */
int raster_measure(const struct reading *reading, struct statistics *statistics, struct problem *problem);

/* A PNG of exactly the box, north up, in degrees of longitude and latitude, whose longer side has this many pixels.
 * What is not clear, or lies outside of an outline that is an area, is transparent; FORMULA_COLOR shows the clouds.
 * A large box is drawn from overviews.
 *
 *   FORMULA_NORMALIZED_DIFFERENCE  a fixed scale, linear between these stops, and beyond them like the last one:
 *                                  -0.2 #543005, 0 #a6611a, 0.2 #dfc27d, 0.4 #d9f0a3, 0.6 #78c679, 0.8 #238443,
 *                                  1 #004529
 *   FORMULA_BAND                   grey, from black for the lowest value in the picture to white for the highest
 *   FORMULA_COLOR                  reflectances from 0 to 0.4, with a gamma of 2; files of 8 bits as they are. One file
 *                                  that is named three times gives its first three bands. */
int raster_draw(const struct reading *reading, int size, struct buffer *png, struct problem *problem);

#endif
