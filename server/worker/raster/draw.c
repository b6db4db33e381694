/* draw.c - the picture of a measure over a place, see raster.h */
#include <cpl_vsi.h>
#include <math.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "server/worker/gdal/dataset.h"
#include "server/worker/raster/scene.h"

#define CHANNELS 4 /* red, green, blue, alpha */
#define FIRST_STOP (-0.2)
#define STOP_STEP 0.2
#define WHITE_REFLECTANCE 0.4

/* From ColorBrewer's scales BrBG and YlGn. */
static const uint8_t stops[][3] = {
    { 0x54, 0x30, 0x05 }, { 0xa6, 0x61, 0x1a }, { 0xdf, 0xc2, 0x7d }, { 0xd9, 0xf0, 0xa3 },
    { 0x78, 0xc6, 0x79 }, { 0x23, 0x84, 0x43 }, { 0x00, 0x45, 0x29 },
};

static uint8_t channel_of(double share)
{
    return share > 0 ? (uint8_t)(MIN(share, 1) * UINT8_MAX + 0.5) : 0;
}

static void paint_differences(const struct scene *scene, size_t count, uint8_t (*colors)[CHANNELS])
{
    const size_t last = ARRAY_COUNT(stops) - 1;
    for (size_t i = 0; i < count; i++) {
        double result = scene_result(scene, i);
        if (!isfinite(result))
            continue;
        double place = MIN(MAX((result - FIRST_STOP) / STOP_STEP, 0), (double)last);
        size_t stop = MIN((size_t)place, last - 1);
        for (int c = 0; c < 3; c++)
            colors[i][c] =
                (uint8_t)(stops[stop][c] + (stops[stop + 1][c] - stops[stop][c]) * (place - (double)stop) + 0.5);
        colors[i][3] = UINT8_MAX;
    }
}

static void paint_grey(const double *values, size_t count, uint8_t (*colors)[CHANNELS])
{
    double low = INFINITY, high = -INFINITY;
    for (size_t i = 0; i < count; i++) {
        if (isfinite(values[i])) {
            low = MIN(low, values[i]);
            high = MAX(high, values[i]);
        }
    }
    for (size_t i = 0; i < count; i++) {
        if (isfinite(values[i])) {
            memset(colors[i], channel_of(high > low ? (values[i] - low) / (high - low) : 0.5), 3);
            colors[i][3] = UINT8_MAX;
        }
    }
}

static void paint_colors(const struct scene *scene, size_t count, uint8_t (*colors)[CHANNELS])
{
    for (size_t i = 0; i < count; i++) {
        if (!isfinite(scene->values[0][i] + scene->values[1][i] + scene->values[2][i]))
            continue;
        for (int c = 0; c < 3; c++) {
            const struct band *band = &scene->reading->bands[c];
            double value = scene->values[c][i];
            colors[i][c] = channel_of(scene->has_bytes ? (value - band->offset) / band->scale / UINT8_MAX
                                                       : sqrt(MAX(value, 0) / WHITE_REFLECTANCE));
        }
        colors[i][3] = UINT8_MAX;
    }
}

static int encode(void *colors, int width, int height, struct buffer *png, struct problem *problem)
{
    char name[64];
    snprintf(name, sizeof name, "/vsimem/%p.png", colors); /* no other thread has this address */
    CPLErrorReset();
    AUTO_DATASET GDALDatasetH picture =
        GDALCreate(GDALGetDriverByName("MEM"), "", width, height, CHANNELS, GDT_Byte, NULL);
    GDALDatasetH file = NULL;
    if (picture && !GDALDatasetRasterIO(picture, GF_Write, 0, 0, width, height, colors, width, height, GDT_Byte,
                                        CHANNELS, NULL, CHANNELS, CHANNELS * width, 1))
        file = GDALCreateCopy(GDALGetDriverByName("PNG"), name, picture, true, NULL, NULL, NULL);
    int status = file ? 0 : dataset_explain(NULL, "can't write the picture", problem);
    dataset_close(&file);
    vsi_l_offset length = 0;
    const GByte *bytes = VSIGetMemFileBuffer(name, &length, false);
    if (!status)
        buffer_add_bytes(png, bytes, (size_t)length);
    VSIUnlink(name);
    return png->failed ? problem_no_memory(problem) : status;
}

/* Of a line or a point, nothing would be left to see. */
static int hide_surroundings(struct scene *scene, const struct cut *cut, struct problem *problem)
{
    const struct outline *outline = scene->reading->outline;
    if (!outline || !outline->is_area)
        return 0;
    AUTO_FREE bool *is_inside = malloc(cut->count);
    if (!is_inside)
        return problem_no_memory(problem);
    if (cut_flag_outline(cut->grid, outline, is_inside, problem))
        return problem->status;
    for (size_t i = 0; i < cut->count; i++)
        if (!is_inside[i])
            scene->values[0][i] = NAN;
    return 0;
}

static int side_of(double degrees, double other_degrees, int size)
{
    return degrees >= other_degrees ? size : MAX((int)lround(size * degrees / other_degrees), 1);
}

int raster_draw(const struct reading *reading, int size, struct buffer *png, struct problem *problem)
{
    if (size < 1 || size > PICTURE_SIDE_MAX)
        return problem_invalid(problem, "size", "a picture's width and height must be from 1 to %d pixels",
                               PICTURE_SIDE_MAX);
    AUTO_SCENE struct scene scene;
    if (scene_open(&scene, reading, true, problem))
        return problem->status;
    double across = box_width_degrees(&reading->box), down = reading->box.north - reading->box.south;
    int width = side_of(across, down, size), height = side_of(down, across, size);
    const struct grid grid = grid_of_box(&reading->box, scene.wgs84, width, height);
    struct window whole = { 0, 0, width, height };
    const struct cut cut = { .grid = &grid, .parts = &whole, .part_count = 1, .count = (size_t)(width * height) };
    if (scene_read(&scene, &cut, problem) || hide_surroundings(&scene, &cut, problem))
        return problem->status;
    AUTO_FREE uint8_t(*colors)[CHANNELS] = calloc(cut.count, sizeof *colors);
    if (!colors)
        return problem_no_memory(problem);
    if (reading->formula == FORMULA_NORMALIZED_DIFFERENCE)
        paint_differences(&scene, cut.count, colors);
    else if (reading->formula == FORMULA_BAND)
        paint_grey(scene.values[0], cut.count, colors);
    else
        paint_colors(&scene, cut.count, colors);
    return encode(colors, width, height, png, problem);
}
