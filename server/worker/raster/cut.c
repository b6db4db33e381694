/* cut.c - finds windows that surely hold a place, and then tests each of their pixels, see cut.h */
#include "server/worker/raster/cut.h"

#include <math.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "server/worker/gdal/dataset.h"

#define STEPS 16 /* along each side of a lattice */
#define LATTICE_POINTS ((STEPS + 1) * (STEPS + 1))
/* For what an outline bulges between two points of a lattice. That of a circle around a pole is the worst: 1 %. */
#define MARGIN_SHARE 0.015
#define MARGIN_PIXELS 1
#define CUT_PIXELS_MAX (2 * WINDOW_PIXELS_MAX) /* with those that are not wanted */

/* An outline is rasterized sheet by sheet. Only the tiles that have some of it are kept, so its parts may lie far
 * apart. */
#define SHEET_SIDE 1024
#define TILE_SIDE 32

void cut_clear(struct cut *cut)
{
    free(cut->parts);
    free(cut->is_wanted);
    *cut = (struct cut){ 0 };
}

static int64_t area_of(struct window window)
{
    return (int64_t)window.width * window.height;
}

static struct window window_around(struct window a, struct window b)
{
    if (!area_of(a) || !area_of(b))
        return area_of(a) ? a : b;
    int column = MIN(a.column, b.column), row = MIN(a.row, b.row);
    return (struct window){ column, row, MAX(a.column + a.width, b.column + b.width) - column,
                            MAX(a.row + a.height, b.row + b.height) - row };
}

static int open_conversion(struct conversion *conversion, const struct grid *from, const struct grid *to,
                           struct problem *problem)
{
    CPLErrorReset();
    if (conversion_open(conversion, from, to))
        return 0;
    return dataset_explain(NULL,
                           "the coordinate reference system of one of the satellite scene's files can't be "
                           "converted",
                           problem);
}

/* What becomes of a lattice over an extent. */
struct image {
    struct extent extent;
    int count;     /* of the points that have a place */
    bool has_seam; /* neighbours lie far apart, since a map of the world ends between them */
};

static struct image convert_extent(const struct conversion *conversion, struct extent extent)
{
    double x[LATTICE_POINTS], y[LATTICE_POINTS], longest_step = 0;
    for (int i = 0; i < LATTICE_POINTS; i++) {
        x[i] = extent.left + (extent.right - extent.left) * (i % (STEPS + 1)) / STEPS;
        y[i] = extent.top + (extent.bottom - extent.top) * (i / (STEPS + 1)) / STEPS;
    }
    conversion_apply(conversion, LATTICE_POINTS, x, y);
    struct extent around = EXTENT_EMPTY;
    int count = 0;
    for (int i = 0; i < LATTICE_POINTS; i++) {
        extent_widen(&around, x[i], y[i]);
        count += !isnan(x[i]);
        if (i % (STEPS + 1))
            longest_step = fmax(longest_step, fabs(x[i] - x[i - 1]));
    }
    return (struct image){ around, count, longest_step > 1 && longest_step > (around.right - around.left) / 2 };
}

/* Degrees around the grid, with room to spare. `to_degrees` is changed so that its longitudes don't jump within it. */
static struct extent degrees_around(struct conversion *to_degrees)
{
    const struct grid *grid = to_degrees->from;
    double middle = grid->width / 2.0, y = grid->height / 2.0;
    conversion_apply(to_degrees, 1, &middle, &y);
    if (isnan(middle))
        middle = 0;
    else if (!OSRIsGeographic(grid->system))
        middle = round(middle); /* so that a map of the world ends where `all` does */
    to_degrees->middle = middle;
    struct extent all = { middle - 180, -90, middle + 180, 90 };
    struct image image = convert_extent(to_degrees, (struct extent){ 0, 0, grid->width, grid->height });
    if (image.count < LATTICE_POINTS)
        return all;
    struct extent extent = image.extent;
    double across = (extent.right - extent.left) * 2 / STEPS, down = (extent.bottom - extent.top) * 2 / STEPS;
    bool is_wide = extent.right - extent.left > 180; /* or around a pole */
    return (struct extent){ is_wide ? all.left : extent.left - across, extent.top - down,
                            is_wide ? all.right : extent.right + across, extent.bottom + down };
}

/* The pixels from `low` to `high` and a margin, among those of a side with this length. */
static void span(double low, double high, int length, int *first, int *count)
{
    double margin = MARGIN_PIXELS + MARGIN_SHARE * (high - low);
    *first = (int)fmin(fmax(low - margin, 0), length);
    *count = (int)fmin(fmax(ceil(high + margin), 0), length) - *first;
}

static struct window window_of(const struct conversion *from_degrees, struct extent degrees, bool takes_whole_rows)
{
    const struct grid *grid = from_degrees->to;
    struct image image = convert_extent(from_degrees, degrees);
    struct window window = { 0, 0, grid->width, image.count ? grid->height : 0 };
    if (image.count < LATTICE_POINTS)
        return window;
    span(image.extent.top, image.extent.bottom, grid->height, &window.row, &window.height);
    if (!image.has_seam && !takes_whole_rows)
        span(image.extent.left, image.extent.right, grid->width, &window.column, &window.width);
    return window;
}

/* A regional grid may go on beyond the end of its map of the world, where no longitude is converted to. */
static bool reaches_beyond_its_map(struct extent near, const struct conversion *from_degrees)
{
    return near.right - near.left < 360 && convert_extent(from_degrees, near).has_seam;
}

static void add_part(struct cut *cut, struct window part)
{
    if (!area_of(part))
        return;
    struct window both = window_around(cut->parts[0], part);
    bool is_apart = cut->part_count == 1 && both.width > (int64_t)cut->parts[0].width + part.width;
    if (is_apart) {
        cut->parts[cut->part_count++] = part;
    } else {
        cut->parts[0] = window_around(both, cut->parts[1]);
        cut->parts[1] = (struct window){ 0 };
        cut->part_count = 1;
    }
}

/* Projections fail far from their place, so only what of the box lies near the grid is converted. */
static void find_parts(struct cut *cut, const struct box *box, struct extent near,
                       const struct conversion *from_degrees)
{
    double west = longitude_near(box->west, (near.left + near.right) / 2, 360);
    bool takes_whole_rows = reaches_beyond_its_map(near, from_degrees);
    for (int turns = -1; turns <= 1; turns++) {
        double left = west + 360 * turns;
        struct extent shared = { MAX(left, near.left), MAX(box->south, near.top),
                                 MIN(left + box_width_degrees(box), near.right), MIN(box->north, near.bottom) };
        if (shared.left <= shared.right && shared.top <= shared.bottom)
            add_part(cut, window_of(from_degrees, shared, takes_whole_rows));
    }
}

int cut_locate(const struct cut *cut, const struct grid *other, struct pixel *pixels, struct problem *problem)
{
    AUTO_CONVERSION struct conversion conversion;
    if (open_conversion(&conversion, cut->grid, other, problem))
        return problem->status;
    for (size_t i = 0, done = 0; i < cut->part_count; done += (size_t)area_of(cut->parts[i++]))
        conversion_locate(&conversion, cut->parts[i], pixels + done);
    for (size_t i = 0; cut->is_wanted && i < cut->count; i++)
        if (!cut->is_wanted[i])
            pixels[i].column = -1;
    return 0;
}

static int want_centres(struct cut *cut, const struct grid *box, struct problem *problem)
{
    AUTO_FREE struct pixel *pixels = reallocarray(NULL, cut->count, sizeof *pixels);
    AUTO_FREE bool *is_wanted = malloc(cut->count);
    if (!pixels || !is_wanted)
        return problem_no_memory(problem);
    if (cut_locate(cut, box, pixels, problem))
        return problem->status;
    for (size_t i = 0; i < cut->count; i++)
        is_wanted[i] = pixels[i].column >= 0;
    cut->is_wanted = STEAL(is_wanted);
    return 0;
}

/* The rows of the flags lie `stride` apart. */
static struct window shrink(struct window part, const bool *is_wanted, int stride)
{
    struct window window = { 0 };
    for (int row = 0; row < part.height; row++, is_wanted += stride) {
        const bool *first = memchr(is_wanted, true, (size_t)part.width);
        const bool *last = memrchr(is_wanted, true, (size_t)part.width);
        if (first)
            window = window_around(window, (struct window){ part.column + (int)(first - is_wanted), part.row + row,
                                                            (int)(last - first) + 1, 1 });
    }
    return window;
}

static int refuse_size(int64_t count, struct problem *problem)
{
    problem_set(problem, 400, "window_too_large",
                "the box covers about %.1f million pixels of the satellite scene, but a measurement is "
                "limited to 1024 x 1024 pixels; request a smaller box, or request a picture instead",
                (double)count / 1e6);
    return problem_within(problem, "bbox");
}

static int test_parts(struct cut *cut, const struct grid *box, struct window *window, struct problem *problem)
{
    int64_t count = area_of(cut->parts[0]) + area_of(cut->parts[1]);
    if (count > CUT_PIXELS_MAX)
        return refuse_size(count, problem);
    cut->count = (size_t)count;
    if (want_centres(cut, box, problem))
        return problem->status;
    struct window first = shrink(cut->parts[0], cut->is_wanted, cut->parts[0].width);
    struct window second = shrink(cut->parts[1], cut->is_wanted + area_of(cut->parts[0]), cut->parts[1].width);
    *window = window_around(first, second);
    count = area_of(first) + area_of(second);
    return count > WINDOW_PIXELS_MAX ? refuse_size(count, problem) : 0;
}

static void cut_middle(struct cut *cut, const struct box *box, const struct conversion *from_degrees)
{
    const struct grid *grid = cut->grid;
    double x = box->west + box_width_degrees(box) / 2, y = (box->south + box->north) / 2;
    conversion_apply(from_degrees, 1, &x, &y);
    bool is_inside = x >= 0 && x < grid->width && y >= 0 && y < grid->height;
    cut->parts[0] = is_inside ? (struct window){ (int)x, (int)y, 1, 1 } : (struct window){ 0 };
    cut->count = cut->part_count = is_inside;
    cut->is_wanted[0] = true;
}

static struct grid grid_of_degrees(OGRSpatialReferenceH wgs84)
{
    return (struct grid){ .to_map = { 0, 1, 0, 0, 0, 1 }, .system = wgs84 };
}

int cut_box(const struct grid *grid, const struct box *box, OGRSpatialReferenceH wgs84, struct cut *cut,
            struct window *window, struct problem *problem)
{
    const struct grid degrees = grid_of_degrees(wgs84);
    const struct grid one_pixel = grid_of_box(box, wgs84, 1, 1);
    *cut = (struct cut){ .grid = grid, .parts = calloc(2, sizeof *cut->parts) };
    *window = (struct window){ 0 };
    if (!cut->parts)
        return problem_no_memory(problem);
    AUTO_CONVERSION struct conversion to_degrees = { 0 }, from_degrees = { 0 };
    if (open_conversion(&to_degrees, grid, &degrees, problem) ||
        open_conversion(&from_degrees, &degrees, grid, problem))
        return problem->status;
    find_parts(cut, box, degrees_around(&to_degrees), &from_degrees);
    if (!cut->part_count)
        return 0;
    if (test_parts(cut, &one_pixel, window, problem))
        return problem->status;
    if (!area_of(*window)) {
        cut_middle(cut, box, &from_degrees);
        *window = cut->parts[0];
    }
    return 0;
}

/* ---- Outlines ---- */

static int open_stencil(struct stencil *stencil, const struct grid *grid, const struct outline *outline,
                        OGRSpatialReferenceH wgs84, struct problem *problem)
{
    const struct grid degrees = grid_of_degrees(wgs84);
    AUTO_CONVERSION struct conversion to_degrees = { 0 }, from_degrees = { 0 };
    return FIRST_FAILURE(open_conversion(&to_degrees, grid, &degrees, problem),
                         open_conversion(&from_degrees, &degrees, grid, problem),
                         stencil_open(stencil, outline, &from_degrees, degrees_around(&to_degrees), problem));
}

/* Steps through the squares of a window, row by row. The square is empty at first. */
static bool next_square(struct window whole, int side, struct window *square)
{
    int right = whole.column + whole.width, bottom = whole.row + whole.height;
    if (!area_of(*square))
        *square = whole;
    else if ((square->column += square->width) == right)
        *square = (struct window){ .column = whole.column, .row = square->row + square->height };
    square->width = MIN(side, right - square->column);
    square->height = MIN(side, bottom - square->row);
    return area_of(*square);
}

struct sheet {
    struct window window;
    bool is_inside[SHEET_SIDE * SHEET_SIDE];
};

static const bool *flags_at(const struct sheet *sheet, int column, int row)
{
    return &sheet->is_inside[(row - sheet->window.row) * sheet->window.width + (column - sheet->window.column)];
}

static int add_tiles(struct cut *cut, const struct sheet *sheet, struct problem *problem)
{
    size_t most_parts = cut->part_count + (SHEET_SIDE / TILE_SIDE) * (SHEET_SIDE / TILE_SIDE);
    struct window *parts = reallocarray(cut->parts, most_parts, sizeof *parts);
    if (!parts)
        return problem_no_memory(problem);
    cut->parts = parts;
    for (struct window tile = { 0 }; next_square(sheet->window, TILE_SIDE, &tile);) {
        struct window part = shrink(tile, flags_at(sheet, tile.column, tile.row), sheet->window.width);
        if ((int64_t)cut->count + area_of(part) > CUT_PIXELS_MAX)
            return problem_set(
                problem, 400, "window_too_large",
                "the area's outline spreads over more than 2 million pixels of the satellite scene; request "
                "a smaller area, or a picture instead of a measurement");
        if (area_of(part))
            cut->parts[cut->part_count++] = part;
        for (int row = part.row; row < part.row + part.height; row++, cut->count += (size_t)part.width)
            memcpy(cut->is_wanted + cut->count, flags_at(sheet, part.column, row), (size_t)part.width);
    }
    return 0;
}

static int add_sheets(struct cut *cut, const struct stencil *stencil, int64_t deadline_ms, struct problem *problem)
{
    AUTO_FREE struct sheet *sheet = malloc(sizeof *sheet);
    if (!sheet)
        return problem_no_memory(problem);
    for (sheet->window = (struct window){ 0 }; next_square(stencil->window, SHEET_SIDE, &sheet->window);) {
        if (clock_monotonic_ms() > deadline_ms)
            return problem_set(problem, 504, "timeout",
                               "the area's outline was not rasterized in time; request a smaller area");
        if (stencil_rasterize(stencil, sheet->window, sheet->is_inside, problem) || add_tiles(cut, sheet, problem))
            return problem->status;
    }
    return 0;
}

int cut_outline(const struct grid *grid, const struct reading *reading, OGRSpatialReferenceH wgs84, struct cut *cut,
                struct statistics *statistics, struct problem *problem)
{
    AUTO_STENCIL struct stencil stencil = { 0 };
    *cut = (struct cut){ .grid = grid, .is_wanted = malloc(CUT_PIXELS_MAX) };
    if (!cut->is_wanted)
        return problem_no_memory(problem);
    if (open_stencil(&stencil, grid, reading->outline, wgs84, problem) ||
        add_sheets(cut, &stencil, reading->deadline_ms, problem))
        return problem->status;
    stencil.takes_touched = !cut->count;
    if (stencil.takes_touched && add_sheets(cut, &stencil, reading->deadline_ms, problem))
        return problem->status;
    statistics->is_of_touched = stencil.takes_touched && cut->count;
    statistics->window = (struct window){ 0 };
    for (size_t i = 0; i < cut->part_count; i++)
        statistics->window = window_around(statistics->window, cut->parts[i]);
    return 0;
}

int cut_flag_outline(const struct grid *grid, const struct outline *outline, bool *is_inside, struct problem *problem)
{
    AUTO_STENCIL struct stencil stencil = { 0 };
    if (open_stencil(&stencil, grid, outline, grid->system, problem))
        return problem->status;
    return stencil_rasterize(&stencil, (struct window){ 0, 0, grid->width, grid->height }, is_inside, problem);
}
