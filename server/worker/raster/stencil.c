/*
 * stencil.c - projects and rasterizes an outline, see cut.h
 *
 * A GIS projects the vertices alone, while an edge of GeoJSON is straight in degrees. Here an edge is divided only if
 * the two courses are more than half a pixel apart: a field has exactly GDAL's pixels, and a long border stays in
 * place.
 */
#include "server/worker/raster/cut.h"

#include <gdal_alg.h>
#include <math.h>

#include "common/base/cleanup.h"
#include "server/worker/gdal/dataset.h"

#define BEND_MAX_PIXELS 0.5
#define HALVINGS_MAX 16
#define STEPS_MAX (8 * OUTLINE_VERTICES_MAX)
#define REACH_PIXELS 1e8  /* the rasterizer counts in ints */
#define SEAM_DEGREES 1e-9 /* keeps a point at one end of a map of the world from being rounded to the other */

struct point {
    double x, y;        /* degrees */
    double column, row; /* once it is projected */
};

struct pen {
    const struct conversion *from_degrees;
    struct extent near;
    OGRGeometryH parts;
    OGRGeometryH polygon, path; /* being drawn, and owned by `parts`; or NULL */
    size_t steps;
    bool has_failed;
};

/* ---- Drawing ---- */

static OGRGeometryH add_member(OGRGeometryH owner, OGRwkbGeometryType type)
{
    OGRGeometryH member = OGR_G_CreateGeometry(type);
    OGR_G_AddGeometryDirectly(owner, member);
    return member;
}

static struct point between(struct point from, struct point to, double share)
{
    return share == 1 ? to
                      : (struct point){ .x = from.x + (to.x - from.x) * share, .y = from.y + (to.y - from.y) * share };
}

static bool is_near(const struct pen *pen, struct point point)
{
    const struct extent *near = &pen->near;
    return point.x >= near->left && point.x <= near->right && point.y >= near->top && point.y <= near->bottom;
}

/* A point that is not near moves to the border of what is. So a ring keeps what it holds there. */
static struct point project(struct pen *pen, struct point point)
{
    point.column = point.x = fmin(fmax(point.x, pen->near.left + SEAM_DEGREES), pen->near.right - SEAM_DEGREES);
    point.row = point.y = fmin(fmax(point.y, pen->near.top), pen->near.bottom);
    conversion_apply(pen->from_degrees, 1, &point.column, &point.row);
    pen->has_failed |= ++pen->steps > STEPS_MAX || !(fabs(point.column) + fabs(point.row) < REACH_PIXELS);
    return point;
}

static void draw_curve(struct pen *pen, struct point from, struct point to, int halvings)
{
    struct point middle = project(pen, between(from, to, 0.5));
    pen->has_failed |= halvings > HALVINGS_MAX; /* the map is torn between them */
    if (pen->has_failed)
        return;
    if (hypot(middle.column - (from.column + to.column) / 2, middle.row - (from.row + to.row) / 2) <= BEND_MAX_PIXELS) {
        OGR_G_AddPoint_2D(pen->path, to.column, to.row);
        return;
    }
    draw_curve(pen, from, middle, halvings + 1);
    draw_curve(pen, middle, to, halvings + 1);
}

/* It crosses no side of `near`. */
static void draw_piece(struct pen *pen, struct point from, struct point to, bool is_of_ring)
{
    bool is_drawn = is_of_ring || is_near(pen, between(from, to, 0.5));
    from = project(pen, from);
    if (!is_drawn) {
        pen->path = NULL;
        return;
    }
    if (is_of_ring && !pen->polygon)
        pen->polygon = add_member(pen->parts, wkbPolygon);
    if (!pen->path) {
        pen->path = is_of_ring ? add_member(pen->polygon, wkbLinearRing) : add_member(pen->parts, wkbLineString);
        OGR_G_AddPoint_2D(pen->path, from.column, from.row);
    }
    draw_curve(pen, from, project(pen, to), 0);
}

/* The share of the way at which a coordinate passes `side`, if that is still to come; or else 1. */
static double crossing(double from, double to, double side, double done)
{
    double share = (from < side) != (to < side) ? (side - from) / (to - from) : 1;
    return share > done ? share : 1;
}

static void draw_edge(struct pen *pen, struct point from, struct point to, bool is_of_ring)
{
    const struct extent *near = &pen->near;
    for (double done = 0, next; done < 1; done = next) {
        next = fmin(fmin(crossing(from.x, to.x, near->left, done), crossing(from.x, to.x, near->right, done)),
                    fmin(crossing(from.y, to.y, near->top, done), crossing(from.y, to.y, near->bottom, done)));
        draw_piece(pen, between(from, to, done), between(from, to, next), is_of_ring);
    }
}

static struct point point_of(const struct vertex *vertex, double turns)
{
    return (struct point){ .x = vertex->x + 360 * turns, .y = vertex->y };
}

static void draw_path(struct pen *pen, const struct vertex *path, size_t count, double turns)
{
    pen->path = NULL;
    if (count == 1) {
        struct point point = project(pen, point_of(path, turns));
        OGR_G_AddPoint_2D(add_member(pen->parts, wkbPoint), point.column, point.row);
    }
    for (size_t i = 1; i < count && !pen->has_failed; i++)
        draw_edge(pen, point_of(&path[i - 1], turns), point_of(&path[i], turns), path->part == PART_POLYGON);
}

/* Once for each turn around the Earth that brings it near. */
static void draw_copies(struct pen *pen, const struct vertex *path, size_t count)
{
    struct extent around = EXTENT_EMPTY;
    for (size_t i = 0; i < count; i++)
        extent_widen(&around, path[i].x, path[i].y);
    if (path->begins_part)
        pen->polygon = NULL;
    if (around.top > pen->near.bottom || around.bottom < pen->near.top)
        return;
    for (double turns = ceil((pen->near.left - around.right) / 360); around.left + 360 * turns < pen->near.right;
         turns++)
        draw_path(pen, path, count, turns);
}

/* ---- Stencils ---- */

static int clamp(double index, int length)
{
    return (int)fmin(fmax(index, 0), length);
}

static struct window window_of(OGRGeometryH parts, const struct grid *grid)
{
    OGREnvelope around;
    if (OGR_G_IsEmpty(parts))
        return (struct window){ 0 };
    OGR_G_GetEnvelope(parts, &around);
    int column = clamp(around.MinX, grid->width), row = clamp(around.MinY, grid->height);
    return (struct window){ column, row, clamp(around.MaxX + 1, grid->width) - column,
                            clamp(around.MaxY + 1, grid->height) - row };
}

int stencil_open(struct stencil *stencil, const struct outline *outline, const struct conversion *from_degrees,
                 struct extent near, struct problem *problem)
{
    *stencil = (struct stencil){ .parts = OGR_G_CreateGeometry(wkbGeometryCollection) };
    if (!stencil->parts)
        return problem_no_memory(problem);
    struct pen pen = { .from_degrees = from_degrees, .near = near, .parts = stencil->parts };
    for (size_t first = 0, end = 1; end <= outline->count && !pen.has_failed; end++) {
        if (end == outline->count || outline->vertices[end].begins_path) {
            draw_copies(&pen, &outline->vertices[first], end - first);
            first = end;
        }
    }
    if (pen.has_failed)
        return problem_invalid(problem, NULL, "the outline %s the scene's projection; give a bbox instead",
                               pen.steps > STEPS_MAX ? "has too many long edges for"
                                                     : "extends beyond the valid area of");
    stencil->window = window_of(stencil->parts, from_degrees->to);
    return 0;
}

void stencil_close(struct stencil *stencil)
{
    OGR_G_DestroyGeometry(STEAL(stencil->parts));
}

/* A GDALTransformerFunc, from the pixels of a grid to those of a window in it. */
static int into_window(void *context, int is_inverse, int count, double *x, double *y, double *z, int *has_succeeded)
{
    const struct window *window = context;
    for (int i = 0; i < count; i++) {
        x[i] -= window->column;
        y[i] -= window->row;
        has_succeeded[i] = true;
    }
    return true;
}

int stencil_rasterize(const struct stencil *stencil, struct window window, bool *is_inside, struct problem *problem)
{
    char by_rows[] = "OPTIM=RASTER", touched[] = "ALL_TOUCHED=TRUE";
    char *options[] = { by_rows, stencil->takes_touched ? touched : NULL, NULL };
    OGRGeometryH parts = stencil->parts;
    int band = 1, width = window.width, height = window.height;
    double inside = true;
    CPLErrorReset();
    AUTO_DATASET GDALDatasetH flags = GDALCreate(GDALGetDriverByName("MEM"), "", width, height, 1, GDT_Byte, NULL);
    if (!flags ||
        GDALRasterizeGeometries(flags, 1, &band, 1, &parts, into_window, &window, &inside, options, NULL, NULL) ||
        GDALRasterIO(GDALGetRasterBand(flags, band), GF_Read, 0, 0, width, height, is_inside, width, height, GDT_Byte,
                     0, 0))
        return dataset_explain(NULL, "can't rasterize the area's outline", problem);
    return 0;
}
