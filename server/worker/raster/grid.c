/*
 * grid.c - pixels on the Earth, see grid.h
 *
 * To locate centres, a window is cut into squares. In each, a few points are converted. The others are interpolated
 * between its corners, and the few tell how wrong that can be. Only a centre that lies nearer than this to an edge is
 * converted too.
 */
#include "server/worker/raster/grid.h"

#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"

#define EDGE_DEGREES 1e-12 /* around a box, for what rounding moves off its edges */
#define BIAS_PIXELS 1e-9

#define SIDE_MAX 64 /* of a square, in pixels */
#define SIDE_MIN 8
#define PROBES 4       /* along a side, with its ends */
#define ERROR_FACTOR 4 /* from the largest error that the probes show to a bound; 9/4 for a quadratic function */
#define ERROR_MIN_PIXELS 1e-7
#define ERROR_MAX_PIXELS 0.02 /* beyond it, smaller squares are less work */

static double determinant(const struct grid *grid)
{
    return grid->to_map[1] * grid->to_map[5] - grid->to_map[2] * grid->to_map[4];
}

bool grid_of_dataset(GDALDatasetH dataset, struct grid *grid)
{
    *grid = (struct grid){
        .width = GDALGetRasterXSize(dataset),
        .height = GDALGetRasterYSize(dataset),
        .system = GDALGetSpatialRef(dataset),
        .bias = BIAS_PIXELS,
    };
    return grid->system && !GDALGetGeoTransform(dataset, grid->to_map) && isnormal(determinant(grid)) &&
           isfinite(grid->to_map[0] + grid->to_map[3]);
}

double box_width_degrees(const struct box *box)
{
    return box->east - box->west + (box->west > box->east ? 360 : 0);
}

struct grid grid_of_box(const struct box *box, OGRSpatialReferenceH wgs84, int width, int height)
{
    double across = box_width_degrees(box) + 2 * EDGE_DEGREES, down = box->north - box->south + 2 * EDGE_DEGREES;
    return (struct grid){
        .width = width,
        .height = height,
        .to_map = { box->west - EDGE_DEGREES, across / width, 0, box->north + EDGE_DEGREES, 0, -down / height },
        .system = wgs84,
    };
}

void extent_widen(struct extent *extent, double x, double y)
{
    *extent =
        (struct extent){ fmin(extent->left, x), fmin(extent->top, y), fmax(extent->right, x), fmax(extent->bottom, y) };
}

double longitude_near(double longitude, double middle, double full_turn)
{
    if (fabs(longitude - middle) <= full_turn / 2)
        return longitude;
    return longitude - full_turn * round((longitude - middle) / full_turn);
}

/* Its eastings are in proportion to the longitudes, so that its map repeats beyond its ends. */
static bool is_cylindrical(OGRSpatialReferenceH system)
{
    static const char *const projections[] = {
        SRS_PT_MERCATOR_1SP,    SRS_PT_MERCATOR_2SP,       SRS_PT_CYLINDRICAL_EQUAL_AREA,
        SRS_PT_EQUIRECTANGULAR, SRS_PT_MILLER_CYLINDRICAL,
    };
    const char *projection = OSRGetAttrValue(system, "PROJECTION", 0);
    return text_is_among(projection, projections, ARRAY_COUNT(projections));
}

/* From one longitude to the next in a cylindrical system; or 0. The map ends within at most one of two such steps. */
static double easting_step(OGRSpatialReferenceH system)
{
    OGRSpatialReferenceH angles = OSRCloneGeogCS(system);
    if (!angles)
        return 0;
    OSRSetAxisMappingStrategy(angles, OAMS_TRADITIONAL_GIS_ORDER);
    OGRCoordinateTransformationH projection = OCTNewCoordinateTransformation(angles, system);
    OSRRelease(angles);
    if (!projection)
        return 0;
    double x[] = { 0, 1, 2 }, y[] = { 0, 0, 0 };
    OCTTransformEx(projection, ARRAY_COUNT(x), x, y, NULL, NULL);
    OCTDestroyCoordinateTransformation(projection);
    double step = fmin(fabs(x[1] - x[0]), fabs(x[2] - x[1]));
    return isfinite(step) ? step : 0;
}

static double full_turn_of(OGRSpatialReferenceH system)
{
    double step = OSRIsGeographic(system) ? 1 : is_cylindrical(system) ? easting_step(system) : 0;
    return step ? step * round(2 * M_PI / OSRGetAngularUnits(system, NULL)) : 0;
}

bool conversion_open(struct conversion *conversion, const struct grid *from, const struct grid *to)
{
    *conversion = (struct conversion){
        .from = from,
        .to = to,
        .full_turn = full_turn_of(to->system),
        .middle = to->to_map[0] + (to->to_map[1] * to->width + to->to_map[2] * to->height) / 2,
    };
    if (from->system == to->system || OSRIsSame(from->system, to->system))
        return true;
    conversion->transformation = OCTNewCoordinateTransformation(from->system, to->system);
    return conversion->transformation;
}

void conversion_close(struct conversion *conversion)
{
    if (conversion->transformation)
        OCTDestroyCoordinateTransformation(STEAL(conversion->transformation));
}

void conversion_apply(const struct conversion *conversion, int count, double *x, double *y)
{
    const double *from = conversion->from->to_map, *to = conversion->to->to_map;
    for (int i = 0; i < count; i++) {
        double column = x[i], row = y[i];
        x[i] = from[0] + column * from[1] + row * from[2];
        y[i] = from[3] + column * from[4] + row * from[5];
    }
    if (conversion->transformation && count)
        OCTTransformEx(conversion->transformation, count, x, y, NULL, NULL); /* a point that fails becomes infinite */
    double inverse = 1 / determinant(conversion->to), bias = conversion->to->bias;
    for (int i = 0; i < count; i++) {
        if (conversion->full_turn)
            x[i] = longitude_near(x[i], conversion->middle, conversion->full_turn);
        double east = x[i] - to[0], north = y[i] - to[3];
        bool is_placed = isfinite(east + north);
        x[i] = is_placed ? (east * to[5] - north * to[2]) * inverse + bias : NAN;
        y[i] = is_placed ? (north * to[1] - east * to[4]) * inverse + bias : NAN;
    }
}

static struct pixel pixel_at(const struct grid *grid, double x, double y)
{
    bool is_inside = x >= 0 && x < grid->width && y >= 0 && y < grid->height;
    return is_inside ? (struct pixel){ (int)x, (int)y } : (struct pixel){ -1, -1 };
}

/* The converted probes of a square, row by row. */
struct estimate {
    double x[PROBES * PROBES], y[PROBES * PROBES];
    double error; /* in pixels of `to`; infinite if nothing can be interpolated */
};

/* `across` and `down` lead from 0 to 1 over the square. */
static double interpolate(const double *probes, double across, double down)
{
    const double *last_row = probes + PROBES * (PROBES - 1);
    double left = probes[0] + (last_row[0] - probes[0]) * down;
    double right = probes[PROBES - 1] + (last_row[PROBES - 1] - probes[PROBES - 1]) * down;
    return left + (right - left) * across;
}

static void probe(const struct conversion *conversion, struct window square, struct estimate *estimate)
{
    const double step = 1.0 / (PROBES - 1);
    for (int i = 0; i < PROBES * PROBES; i++) {
        estimate->x[i] = square.column + (i % PROBES) * step * square.width;
        estimate->y[i] = square.row + (i / PROBES) * step * square.height;
    }
    conversion_apply(conversion, PROBES * PROBES, estimate->x, estimate->y);
    double largest = 0;
    for (int i = 0; i < PROBES * PROBES; i++) {
        double across = (i % PROBES) * step, down = (i / PROBES) * step;
        double error = fabs(interpolate(estimate->x, across, down) - estimate->x[i]) +
                       fabs(interpolate(estimate->y, across, down) - estimate->y[i]);
        largest = isnan(error) ? INFINITY : MAX(largest, error);
    }
    estimate->error = ERROR_FACTOR * largest + ERROR_MIN_PIXELS;
}

/* Whether all points within `error` of this one lie in the same pixel, or all outside of the grid. */
static bool is_certain(const struct grid *grid, double x, double y, double error)
{
    if (x + error < 0 || y + error < 0 || x - error >= grid->width || y - error >= grid->height)
        return true;
    return x >= error && y >= error && x + error < grid->width && y + error < grid->height &&
           (int)(x - error) == (int)(x + error) && (int)(y - error) == (int)(y + error);
}

static void locate_row(const struct conversion *conversion, struct window square, const struct estimate *estimate,
                       int row, struct pixel *pixels)
{
    double down = (row + 0.5) / square.height;
    double left_x = interpolate(estimate->x, 0, down), left_y = interpolate(estimate->y, 0, down);
    double step_x = (interpolate(estimate->x, 1, down) - left_x) / square.width;
    double step_y = (interpolate(estimate->y, 1, down) - left_y) / square.width;
    double exact_x[SIDE_MAX], exact_y[SIDE_MAX];
    int columns[SIDE_MAX], count = 0;
    for (int column = 0; column < square.width; column++) {
        double x = left_x + (column + 0.5) * step_x, y = left_y + (column + 0.5) * step_y;
        if (is_certain(conversion->to, x, y, estimate->error)) {
            pixels[column] = pixel_at(conversion->to, x, y);
        } else {
            exact_x[count] = square.column + column + 0.5;
            exact_y[count] = square.row + row + 0.5;
            columns[count++] = column;
        }
    }
    conversion_apply(conversion, count, exact_x, exact_y);
    for (int i = 0; i < count; i++)
        pixels[columns[i]] = pixel_at(conversion->to, exact_x[i], exact_y[i]);
}

/* Cuts `part` into squares. Its rows lie `stride` apart in `pixels`. */
static void locate_squares(const struct conversion *conversion, struct window part, int side, struct pixel *pixels,
                           size_t stride)
{
    for (int row = 0; row < part.height; row += side) {
        for (int column = 0; column < part.width; column += side) {
            struct window square = { part.column + column, part.row + row, MIN(side, part.width - column),
                                     MIN(side, part.height - row) };
            struct pixel *first = pixels + (size_t)row * stride + column;
            struct estimate estimate;
            probe(conversion, square, &estimate);
            if (estimate.error > ERROR_MAX_PIXELS && side > SIDE_MIN)
                locate_squares(conversion, square, side / 2, first, stride);
            else
                for (int i = 0; i < square.height; i++)
                    locate_row(conversion, square, &estimate, i, first + (size_t)i * stride);
        }
    }
}

static bool is_upright(const struct grid *grid)
{
    return !grid->to_map[2] && !grid->to_map[4];
}

/* Between upright grids of one system, a column depends only on the column, and a row on the row. */
static void locate_upright(const struct conversion *conversion, struct window window, struct pixel *pixels)
{
    for (int column = 0; column < window.width; column++) {
        double x = window.column + column + 0.5, y = 0;
        conversion_apply(conversion, 1, &x, &y);
        pixels[column].column = pixel_at(conversion->to, x, 0).column;
    }
    for (int row = window.height; row--;) { /* the first row, which holds the columns, comes last */
        double x = 0, y = window.row + row + 0.5;
        conversion_apply(conversion, 1, &x, &y);
        int to_row = pixel_at(conversion->to, 0, y).row;
        struct pixel *line = pixels + (size_t)row * (size_t)window.width;
        for (int column = 0; column < window.width; column++)
            line[column] = (struct pixel){ to_row < 0 ? -1 : pixels[column].column, to_row };
    }
}

void conversion_locate(const struct conversion *conversion, struct window window, struct pixel *pixels)
{
    if (!conversion->transformation && is_upright(conversion->from) && is_upright(conversion->to))
        locate_upright(conversion, window, pixels);
    else
        locate_squares(conversion, window, SIDE_MAX, pixels, (size_t)window.width);
}
