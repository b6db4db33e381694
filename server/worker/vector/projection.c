/* projection.c - between the reference system of a layer and WGS 84, see layer.h */
#include "server/worker/vector/layer.h"

#include <math.h>
#include <stdio.h>

#define GRID_CELLS 16 /* along a side */
#define GRID_POINTS ((GRID_CELLS + 1) * (GRID_CELLS + 1))
#define POINTS_PER_SIDE 64
#define EDGE_MAX_M 10000.0 /* it bends by about 2 m */
#define MARGIN_M 25.0
#define EARTH_RADIUS_M 6371000.0

static void release_system(OGRSpatialReferenceH *system)
{
    if (*system)
        OSRRelease(*system);
}
#define AUTO_SYSTEM __attribute__((cleanup(release_system)))

/* ---- Systems ---- */

/* OSRSetFromUserInput would take any text for the name of a file or a URL, so it gets only URNs. */
static OGRErr import_system(OGRSpatialReferenceH system, const char *crs)
{
    char authority[16], code[32], urn[80];
    int length = 0;
    if (sscanf(crs, "%15[A-Za-z_0-9]:%31[A-Za-z_0-9]%n", authority, code, &length) == 2 && !crs[length]) {
        snprintf(urn, sizeof urn, "urn:ogc:def:crs:%s::%s", authority, code);
        return OSRSetFromUserInput(system, urn);
    }
    return *crs == '+' ? OSRImportFromProj4(system, crs) : OSRImportFromWkt(system, &(char *){ (char *)crs });
}

/* A GeoPackage has two stand-ins for an unknown system (OGC 12-128, requirement 11). */
static bool is_on_earth(OGRSpatialReferenceH system)
{
    const char *name = system ? OSRGetName(system) : NULL;
    return name && !STARTS_WITH_CI(name, "Undefined") && (OSRIsGeographic(system) || OSRIsProjected(system));
}

/* Files have the easting first, whatever the system's definition says. */
static int parse_system(const char *crs, OGRSpatialReferenceH *system, struct problem *problem)
{
    if (!(*system = OSRNewSpatialReference(NULL)))
        return problem_no_memory(problem);
    if (import_system(*system, crs) != OGRERR_NONE || !is_on_earth(*system))
        return FAIL(problem,
                    "`crs`: \"%.60s\" is not a coordinate reference system for maps; give a name such as EPSG:28992, "
                    "a PROJ string or WKT",
                    crs);
    OSRSetAxisMappingStrategy(*system, OAMS_TRADITIONAL_GIS_ORDER);
    return 0;
}

int projection_check_crs(const char *crs, struct problem *problem)
{
    AUTO_SYSTEM OGRSpatialReferenceH system = NULL;
    return parse_system(crs, &system, problem);
}

static int find_system(OGRLayerH layer, const char *crs, OGRSpatialReferenceH *system, struct problem *problem)
{
    if (crs)
        return parse_system(crs, system, problem);
    if (!is_on_earth(OGR_L_GetSpatialRef(layer)))
        return FAIL(problem,
                    "the file names no reference system for its coordinates; set `crs` for the source, such as "
                    "EPSG:4326 for longitude and latitude");
    return (*system = OSRClone(OGR_L_GetSpatialRef(layer))) ? 0 : problem_no_memory(problem);
}

int projection_init(struct projection *projection, OGRLayerH layer, const char *crs, struct problem *problem)
{
    AUTO_SYSTEM OGRSpatialReferenceH system = NULL;
    AUTO_SYSTEM OGRSpatialReferenceH wgs84 = NULL;
    *projection = (struct projection){ 0 };
    if (find_system(layer, crs, &system, problem) || parse_system("EPSG:4326", &wgs84, problem))
        return problem->status;
    OSRDemoteTo2D(system, NULL); /* heights stay as they are */

    bool is_geographic = OSRIsGeographic(system);
    double unit = is_geographic ? OSRGetAngularUnits(system, NULL) : OSRGetLinearUnits(system, NULL);
    projection->edge_max = (is_geographic ? M_PI : EDGE_MAX_M) / unit;
    projection->margin = (is_geographic ? MARGIN_M / EARTH_RADIUS_M : MARGIN_M) / unit;
    if (OSRIsSame(system, wgs84))
        return 0;
    if (!(projection->to_degrees = OCTNewCoordinateTransformation(system, wgs84)) ||
        !(projection->from_degrees = OCTNewCoordinateTransformation(wgs84, system)))
        return FAIL(problem,
                    "PROJ has no transformation from \"%.80s\" to WGS 84; set the correct reference system with "
                    "`crs`, or convert the file",
                    OSRGetName(system));
    return 0;
}

void projection_clear(struct projection *projection)
{
    OCTDestroyCoordinateTransformation(projection->to_degrees);
    OCTDestroyCoordinateTransformation(projection->from_degrees);
    *projection = (struct projection){ 0 };
}

/* ---- Rectangles ---- */

/* Points all over a rectangle: its sides alone miss a pole or a seam within it. */
struct grid {
    double x[GRID_POINTS], y[GRID_POINTS];
};

static void spread_grid(struct grid *grid, const OGREnvelope *over)
{
    for (int i = 0; i < GRID_POINTS; i++) {
        int column = i % (GRID_CELLS + 1), row = i / (GRID_CELLS + 1);
        grid->x[i] = fmin(over->MinX + (over->MaxX - over->MinX) * column / GRID_CELLS, over->MaxX);
        grid->y[i] = fmin(over->MinY + (over->MaxY - over->MinY) * row / GRID_CELLS, over->MaxY);
    }
}

static bool transform_grid(struct grid *grid, OGRCoordinateTransformationH transformation)
{
    int is_done[GRID_POINTS];
    if (!transformation)
        return true;
    if (!OCTTransformEx(transformation, GRID_POINTS, grid->x, grid->y, NULL, is_done))
        return false;
    for (int i = 0; i < GRID_POINTS; i++)
        if (!is_done[i] || !isfinite(grid->x[i]) || !isfinite(grid->y[i]))
            return false;
    return true;
}

static bool comes_back(const struct projection *projection, const OGREnvelope *rectangle)
{
    struct grid start, grid;
    spread_grid(&start, rectangle);
    grid = start;
    if (!transform_grid(&grid, projection->to_degrees))
        return false;
    for (int i = 0; i < GRID_POINTS; i++)
        if (!geometry_fit_degrees(&grid.x[i], 180) || !geometry_fit_degrees(&grid.y[i], 90))
            return false;
    if (!transform_grid(&grid, projection->from_degrees))
        return false;
    for (int i = 0; i < GRID_POINTS; i++)
        if (!(hypot(grid.x[i] - start.x[i], grid.y[i] - start.y[i]) < projection->margin))
            return false;
    return true;
}

bool projection_find_box(const struct projection *projection, const OGREnvelope *rectangle, struct box *box)
{
    *box = (struct box){ rectangle->MinX, rectangle->MinY, rectangle->MaxX, rectangle->MaxY };
    if (!comes_back(projection, rectangle))
        return false;
    if (projection->to_degrees &&
        !OCTTransformBounds(projection->to_degrees, box->west, box->south, box->east, box->north, &box->west,
                            &box->south, &box->east, &box->north, POINTS_PER_SIDE))
        return false;
    if (box->west > box->east) {
        box->west = -180;
        box->east = 180;
    }
    return geometry_fit_degrees(&box->west, 180) && geometry_fit_degrees(&box->east, 180) &&
           geometry_fit_degrees(&box->south, 90) && geometry_fit_degrees(&box->north, 90);
}

bool projection_find_rectangle(const struct projection *projection, const struct box *box, OGREnvelope *rectangle)
{
    struct grid grid;
    spread_grid(&grid, &(OGREnvelope){ .MinX = box->west, .MaxX = box->east, .MinY = box->south, .MaxY = box->north });
    if (!transform_grid(&grid, projection->from_degrees))
        return false;
    double left = INFINITY, right = -INFINITY, bottom = INFINITY, top = -INFINITY;
    for (int i = 0; i < GRID_POINTS; i++) {
        left = fmin(left, grid.x[i]);
        right = fmax(right, grid.x[i]);
        bottom = fmin(bottom, grid.y[i]);
        top = fmax(top, grid.y[i]);
    }
    /* Between the points, a side bulges by less than a cell. */
    double bulge = projection->from_degrees ? fmax(right - left, top - bottom) / GRID_CELLS : 0;
    double by = bulge + projection->margin;
    *rectangle = (OGREnvelope){ .MinX = left - by, .MaxX = right + by, .MinY = bottom - by, .MaxY = top + by };
    return true;
}
