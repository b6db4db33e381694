/* scene.c - reads mask and bands at the pixels of a cut, see scene.h */
#include "server/worker/raster/scene.h"

#include "common/base/cleanup.h"
#include "server/worker/fetch/reach.h"
#include "server/worker/gdal/dataset.h"
#include "server/worker/raster/slots.h"

#define LARGE_PIXELS (300 * 300)
#define LARGE_READINGS_MAX 4 /* at once, so that many clients can't use up the worker's memory */

static struct slots large_readings = SLOTS_INITIALIZER(LARGE_READINGS_MAX);

/* The room for the work on one file after the other. */
struct work {
    const struct cut *cut;
    struct pixel *pixels; /* of the file, for those of the cut */
    double *flags;        /* the numbers of a mask */
    bool *is_clear;       /* by the masks that were read so far */
};

int scene_open(struct scene *scene, const struct reading *reading, bool is_picture, struct problem *problem)
{
    *scene = (struct scene){
        .reading = reading,
        .is_picture = is_picture,
        .allowance = { .reach = reading->reach,
                       .deadline_ms = reading->deadline_ms,
                       .watched_fd = reading->watched_fd,
                       .left_bytes = SOURCE_BYTES_MAX },
        .wgs84 = OSRNewSpatialReference(SRS_WKT_WGS84_LAT_LONG),
    };
    if (!scene->wgs84)
        return problem_no_memory(problem);
    OSRSetAxisMappingStrategy(scene->wgs84, OAMS_TRADITIONAL_GIS_ORDER);
    /* A file out of reach is refused also if the box is under clouds, so that it is not needed. */
    for (size_t i = 0; i < scene_band_count(reading->formula); i++)
        if (reach_check(reading->reach, reading->bands[i].url, problem))
            return problem->status;
    return reading->mask.url ? reach_check(reading->reach, reading->mask.url, problem) : 0;
}

void scene_close(struct scene *scene)
{
    for (size_t i = 0; i < scene->file_count; i++)
        geotiff_close(&scene->files[i].geotiff);
    for (size_t i = 0; i < BANDS_MAX; i++)
        free(scene->values[i]);
    if (scene->wgs84)
        OSRRelease(scene->wgs84);
    if (scene->has_slot)
        slots_give_back(&large_readings);
}

static int open_file(struct scene *scene, const char *url, struct scene_file **opened, struct problem *problem)
{
    for (*opened = scene->files; *opened < scene->files + scene->file_count; ++*opened)
        if (!strcmp((*opened)->geotiff.file.url, url))
            return 0;
    struct scene_file *file = &scene->files[scene->file_count++];
    if (geotiff_open(url, &scene->allowance, &file->geotiff, problem))
        return problem->status;
    if (!grid_of_dataset(file->geotiff.dataset, &file->grid))
        return problem_set(problem, 502, "bad_source",
                           "%s is not georeferenced; convert it to a georeferenced file with gdalwarp -of COG",
                           url_shown(url).text);
    return 0;
}

int scene_first_grid(struct scene *scene, const struct grid **grid, struct problem *problem)
{
    struct scene_file *file;
    int status = open_file(scene, scene->reading->bands[0].url, &file, problem);
    *grid = &file->grid;
    return status;
}

/* How far apart neighbours in a picture are in the file, in its pixels. */
static double mean_step(const struct pixel *pixels, size_t count, size_t row_length, bool is_down)
{
    size_t apart = is_down ? row_length : 1, pairs = 0;
    double sum = 0;
    for (size_t i = 0; i + apart < count; i++) {
        struct pixel a = pixels[i], b = pixels[i + apart];
        if (a.column < 0 || b.column < 0 || (!is_down && (i + 1) % row_length == 0))
            continue;
        sum += fmax(abs(a.column - b.column), abs(a.row - b.row));
        pairs++;
    }
    return pairs ? sum / (double)pairs : INFINITY;
}

/* The coarsest overview that is as fine as the picture, or the band itself. The pixels become those of the result. */
static GDALRasterBandH choose_overview(GDALRasterBandH band, const struct grid *grid, struct work *work)
{
    size_t count = work->cut->count, row_length = (size_t)work->cut->parts[0].width;
    double step =
        fmin(mean_step(work->pixels, count, row_length, false), mean_step(work->pixels, count, row_length, true));
    GDALRasterBandH best = band;
    for (int i = 0; step > 1 && i < GDALGetOverviewCount(band); i++) {
        GDALRasterBandH overview = GDALGetOverview(band, i);
        int width = overview ? GDALGetRasterBandXSize(overview) : 0;
        if (width * step >= grid->width && width < GDALGetRasterBandXSize(best))
            best = overview;
    }
    double across = (double)GDALGetRasterBandXSize(best) / grid->width;
    double down = (double)GDALGetRasterBandYSize(best) / grid->height;
    for (struct pixel *pixel = work->pixels; best != band && pixel < work->pixels + count; pixel++)
        if (pixel->column >= 0)
            *pixel = (struct pixel){ (int)((pixel->column + 0.5) * across), (int)((pixel->row + 0.5) * down) };
    return best;
}

/* Reads the numbers of the file's band with this index. `level` becomes that band, or the overview that was read. */
static int sample(struct scene *scene, struct scene_file *file, int index, struct work *work, GDALRasterBandH *level,
                  double *numbers, struct problem *problem)
{
    if (cut_locate(work->cut, &file->grid, work->pixels, problem))
        return problem->status;
    *level = GDALGetRasterBand(file->geotiff.dataset, index);
    if (scene->is_picture)
        *level = choose_overview(*level, &file->grid, work);
    return geotiff_sample(&file->geotiff, *level, work->pixels, work->cut->count, numbers, problem);
}

/* As the band's type has it; NaN, which equals no number, if there is none. */
static double nodata_of(GDALRasterBandH level, bool is_given, double given)
{
    int has = true;
    double nodata = is_given ? given : GDALGetRasterNoDataValue(level, &has);
    if (!has)
        return NAN;
    return GDALGetRasterDataType(level) == GDT_Float32 ? (float)nodata : nodata;
}

static bool passes(const struct mask *mask, double number, double nodata)
{
    if (!(number >= INT32_MIN && number <= UINT32_MAX))
        return false;
    int64_t flags = (int64_t)number;
    if (mask->clear_classes)
        return flags >= 0 && flags < 64 && (mask->clear_classes >> flags & 1);
    return number != nodata && !(flags & mask->bad_bits);
}

static int read_mask(struct scene *scene, struct work *work, bool *is_any_clear, struct problem *problem)
{
    const struct mask *mask = &scene->reading->mask;
    struct scene_file *file;
    GDALRasterBandH level = NULL;
    if (open_file(scene, mask->url, &file, problem) || sample(scene, file, 1, work, &level, work->flags, problem))
        return problem->status;
    double nodata = nodata_of(level, false, 0);
    *is_any_clear = false;
    for (size_t i = 0; i < work->cut->count; i++) {
        work->is_clear[i] = passes(mask, work->flags[i], nodata);
        *is_any_clear |= work->is_clear[i];
    }
    return 0;
}

/* A file without a number for "no data" may have an alpha band or a mask within it. */
static int apply_own_mask(struct scene_file *file, GDALRasterBandH level, struct work *work, struct problem *problem)
{
    if (!(GDALGetMaskFlags(level) & GMF_PER_DATASET))
        return 0;
    if (geotiff_sample(&file->geotiff, GDALGetMaskBand(level), work->pixels, work->cut->count, work->flags, problem))
        return problem->status;
    for (size_t i = 0; i < work->cut->count; i++)
        work->is_clear[i] &= work->flags[i] > 0;
    return 0;
}

static int read_band(struct scene *scene, size_t which, struct work *work, struct problem *problem)
{
    const struct band *bands = scene->reading->bands, *band = &bands[which];
    struct scene_file *file;
    if (open_file(scene, band->url, &file, problem))
        return problem->status;
    bool has_all_colors = scene->reading->formula == FORMULA_COLOR && !strcmp(band->url, bands[0].url) &&
                          GDALGetRasterCount(file->geotiff.dataset) >= 3;
    double *values = scene->values[which];
    GDALRasterBandH level = NULL;
    if (sample(scene, file, has_all_colors ? (int)which + 1 : 1, work, &level, values, problem))
        return problem->status;
    double nodata = nodata_of(level, band->has_nodata, band->nodata);
    if (isnan(nodata) && apply_own_mask(file, level, work, problem))
        return problem->status;
    if (scene->allowance.problem.status) /* GDAL reads some tables only when it is asked for them */
        return dataset_explain(&scene->allowance, "", problem);
    scene->has_bytes = GDALGetRasterDataType(level) == GDT_Byte;
    for (size_t i = 0; i < work->cut->count; i++)
        values[i] = work->is_clear[i] && values[i] != nodata ? values[i] * band->scale + band->offset : NAN;
    return 0;
}

static int read_files(struct scene *scene, struct work *work, struct problem *problem)
{
    const struct reading *reading = scene->reading;
    bool is_any_clear = true;
    memset(work->is_clear, true, work->cut->count);
    if (reading->mask.url && reading->formula != FORMULA_COLOR && read_mask(scene, work, &is_any_clear, problem))
        return problem->status;
    for (size_t which = 0; which < scene_band_count(reading->formula); which++) {
        double *values = scene->values[which] = reallocarray(NULL, work->cut->count, sizeof *values);
        if (!values)
            return problem_no_memory(problem);
        if (is_any_clear && read_band(scene, which, work, problem))
            return problem->status;
        for (size_t i = 0; !is_any_clear && i < work->cut->count; i++)
            values[i] = NAN;
    }
    return 0;
}

int scene_read(struct scene *scene, const struct cut *cut, struct problem *problem)
{
    if (cut->count > LARGE_PIXELS && slots_take(&large_readings, scene->reading->deadline_ms, problem))
        return problem->status;
    scene->has_slot = cut->count > LARGE_PIXELS;
    AUTO_FREE struct pixel *pixels = reallocarray(NULL, cut->count, sizeof *pixels);
    AUTO_FREE double *flags = reallocarray(NULL, cut->count, sizeof *flags);
    AUTO_FREE bool *is_clear = malloc(cut->count);
    if (!pixels || !flags || !is_clear)
        return problem_no_memory(problem);
    return read_files(scene, &(struct work){ cut, pixels, flags, is_clear }, problem);
}
