/* geotiff.c - reads chosen pixels of a GeoTIFF block by block, see dataset.h */
#include "server/worker/gdal/dataset.h"

#include <cpl_string.h>
#include <limits.h>
#include <math.h>
#include <sys/param.h>

#include "common/base/arena.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "server/worker/fetch/reach.h"

#define BLOCK_MIB_MAX 32     /* of a tile or strip, unpacked */
#define UNPACKED_MIB_MAX 512 /* of all blocks of one call */
#define BLOCKS_MAX (1 << 20) /* in the rectangle around the pixels */
#define UNSPLIT_ROWS_MAX 2000
#define NONE UINT32_MAX

/* The pixels that are asked for, in one list for each block of the rectangle around them. */
struct blocks {
    GDALRasterBandH band;
    int width, height;  /* of one, in pixels */
    int64_t bytes;      /* of one, with all bands that are unpacked together */
    struct pixel first; /* in blocks */
    size_t across, count, needed_count;
    uint32_t *first_pixels, *next_pixels;
    struct arena arena;
};

static int explain(const struct geotiff *geotiff, struct problem *problem)
{
    char what[sizeof(struct shown_url) + sizeof "can't read "];
    snprintf(what, sizeof what, "can't read %s", url_shown(geotiff->file.url).text);
    return dataset_explain(geotiff->file.allowance, what, problem);
}

static int refuse(const struct geotiff *geotiff, const char *reason, struct problem *problem)
{
    return problem_set(problem, 502, "bad_source", "%s %s; convert it with gdal_translate -of COG",
                       url_shown(geotiff->file.url).text, reason);
}

int geotiff_open(const char *url, struct allowance *allowance, struct geotiff *geotiff, struct problem *problem)
{
    *geotiff = (struct geotiff){ .file = { .url = url, .allowance = allowance } };
    CPLErrorReset();
    if (remote_file_open(&geotiff->file))
        geotiff->dataset = remote_vsi_open(&geotiff->file);
    if (allowance->problem.status || (!geotiff->dataset && CPLGetLastErrorType() >= CE_Failure))
        return explain(geotiff, problem);
    if (!geotiff->dataset || !GDALGetRasterCount(geotiff->dataset))
        return refuse(geotiff, "is not a GeoTIFF", problem);
    /* GDAL would open that file, wherever on this machine it lies. */
    if (GDALGetMetadataItem(geotiff->dataset, "OVERVIEW_FILE", "OVERVIEWS"))
        return refuse(geotiff, "stores its overviews (reduced-resolution images) in a separate file", problem);
    if (GDALDataTypeIsComplex(GDALGetRasterDataType(GDALGetRasterBand(geotiff->dataset, 1))))
        return refuse(geotiff, "has complex numbers", problem);
    return 0;
}

void geotiff_close(struct geotiff *geotiff)
{
    dataset_close(&geotiff->dataset);
    remote_file_clear(&geotiff->file);
}

static int measure_block(const struct geotiff *geotiff, struct blocks *blocks, struct problem *problem)
{
    GDALGetBlockSize(blocks->band, &blocks->width, &blocks->height);
    const char *interleave = GDALGetMetadataItem(geotiff->dataset, "INTERLEAVE", "IMAGE_STRUCTURE");
    int band_count = interleave && !strcmp(interleave, "PIXEL") ? GDALGetRasterCount(geotiff->dataset) : 1;
    double bytes = (double)blocks->width * blocks->height * band_count *
                   GDALGetDataTypeSizeBytes(GDALGetRasterDataType(blocks->band));
    if (bytes < 1 || bytes > BLOCK_MIB_MAX << 20)
        return refuse(geotiff, CPLSPrintf("has tiles or strips of more than %d MiB", BLOCK_MIB_MAX), problem);
    blocks->bytes = (int64_t)bytes;
    return 0;
}

static void bound_blocks(struct blocks *blocks, const struct pixel *pixels, size_t count)
{
    struct pixel low = { INT_MAX, INT_MAX }, high = { -1, -1 };
    for (size_t i = 0; i < count; i++) {
        if (pixels[i].column < 0)
            continue;
        low = (struct pixel){ MIN(low.column, pixels[i].column), MIN(low.row, pixels[i].row) };
        high = (struct pixel){ MAX(high.column, pixels[i].column), MAX(high.row, pixels[i].row) };
    }
    if (high.column < 0)
        return;
    blocks->first = (struct pixel){ low.column / blocks->width, low.row / blocks->height };
    blocks->across = (size_t)(high.column / blocks->width - blocks->first.column + 1);
    uint64_t down = (uint64_t)(high.row / blocks->height - blocks->first.row + 1);
    blocks->count = (size_t)MIN(blocks->across * down, BLOCKS_MAX + 1);
}

static struct pixel place_of(const struct blocks *blocks, size_t block)
{
    return (struct pixel){ blocks->first.column + (int)(block % blocks->across),
                           blocks->first.row + (int)(block / blocks->across) };
}

static int refuse_box(const struct geotiff *geotiff, struct problem *problem)
{
    return problem_set(problem, 400, "window_too_large",
                       "this bounding box needs more than %d MiB of the pixels of %s; request a smaller box",
                       UNPACKED_MIB_MAX, url_shown(geotiff->file.url).text);
}

static bool is_in_block(const struct blocks *blocks, struct pixel corner, struct pixel pixel)
{
    return (unsigned)pixel.column - (unsigned)corner.column < (unsigned)blocks->width &&
           (unsigned)pixel.row - (unsigned)corner.row < (unsigned)blocks->height;
}

static int group_pixels(const struct geotiff *geotiff, struct blocks *blocks, const struct pixel *pixels, size_t count,
                        struct problem *problem)
{
    if (blocks->count > BLOCKS_MAX)
        return refuse_box(geotiff, problem);
    blocks->first_pixels = arena_take(&blocks->arena, blocks->count, sizeof(uint32_t));
    blocks->next_pixels = arena_take(&blocks->arena, count, sizeof(uint32_t));
    if (!blocks->first_pixels || !blocks->next_pixels)
        return problem_no_memory(problem);
    for (size_t block = 0; block < blocks->count; block++)
        blocks->first_pixels[block] = NONE;
    struct pixel corner = { -blocks->width, 0 };
    for (size_t i = count, block = 0; i--;) {
        if (pixels[i].column < 0)
            continue;
        if (!is_in_block(blocks, corner, pixels[i])) { /* most lie in the one before, which saves the divisions */
            struct pixel place = { pixels[i].column / blocks->width, pixels[i].row / blocks->height };
            corner = (struct pixel){ place.column * blocks->width, place.row * blocks->height };
            block = (size_t)(place.row - blocks->first.row) * blocks->across +
                    (size_t)(place.column - blocks->first.column);
        }
        blocks->needed_count += blocks->first_pixels[block] == NONE;
        blocks->next_pixels[i] = blocks->first_pixels[block];
        blocks->first_pixels[block] = (uint32_t)i;
    }
    bool is_too_much = (int64_t)blocks->needed_count * blocks->bytes > (int64_t)UNPACKED_MIB_MAX << 20;
    return is_too_much ? refuse_box(geotiff, problem) : 0;
}

/* 0 for a block that a sparse file leaves out. */
static int64_t block_item(GDALRasterBandH band, const char *item, struct pixel place)
{
    char name[sizeof "BLOCK_OFFSET_-2147483648_-2147483648"];
    snprintf(name, sizeof name, "BLOCK_%s_%d_%d", item, place.column, place.row);
    const char *text = GDALGetMetadataItem(band, name, "TIFF");
    return text ? strtoll(text, NULL, 10) : 0;
}

static int prefetch(struct geotiff *geotiff, struct blocks *blocks, struct problem *problem)
{
    struct byte_range *ranges = arena_take(&blocks->arena, blocks->needed_count, sizeof *ranges);
    if (!ranges)
        return problem_no_memory(problem);
    size_t count = 0;
    for (size_t block = 0; block < blocks->count; block++) {
        if (blocks->first_pixels[block] == NONE)
            continue;
        struct pixel place = place_of(blocks, block);
        ranges[count] =
            (struct byte_range){ block_item(blocks->band, "OFFSET", place), block_item(blocks->band, "SIZE", place) };
        count += ranges[count].count > 0;
    }
    return remote_file_prefetch(&geotiff->file, ranges, count) ? 0 : explain(geotiff, problem);
}

/* Before GDAL 3.7, signed bytes have no type of their own. */
static bool has_signed_bytes(GDALRasterBandH band)
{
    if (GDALGetRasterDataType(band) != GDT_Byte)
        return false;
    const char *type = GDALGetMetadataItem(band, "PIXELTYPE", "IMAGE_STRUCTURE");
    return type && !strcmp(type, "SIGNEDBYTE");
}

static double number_at(const void *block, GDALDataType type, size_t index)
{
    double number;
    switch (type) {
    case GDT_Byte:
        return ((const uint8_t *)block)[index];
    case GDT_UInt16:
        return ((const uint16_t *)block)[index];
    case GDT_Int16:
        return ((const int16_t *)block)[index];
    case GDT_Float32:
        return ((const float *)block)[index];
    default:
        block = (const char *)block + index * (size_t)GDALGetDataTypeSizeBytes(type);
        GDALCopyWords(block, type, 0, &number, GDT_Float64, 0, 1);
        return number;
    }
}

static int unpack(struct geotiff *geotiff, GDALRasterBandH band, struct pixel place, void *content,
                  struct problem *problem)
{
    if (clock_monotonic_ms() > geotiff->file.allowance->deadline_ms)
        return problem_set(problem, 504, "timeout", "%s was not read in time; request a smaller box",
                           url_shown(geotiff->file.url).text);
    CPLErrorReset();
    /* Some codecs only warn of damaged data. */
    if (GDALReadBlock(band, place.column, place.row, content) || CPLGetLastErrorType() >= CE_Warning ||
        geotiff->file.allowance->problem.status)
        return explain(geotiff, problem);
    return 0;
}

/* GDAL presents the only strip of a tall image of bytes as one block for each row. The file has none for the last. */
static bool is_split_strip(const struct blocks *blocks)
{
    int rows = GDALGetRasterBandYSize(blocks->band);
    return blocks->height == 1 && rows > UNSPLIT_ROWS_MAX &&
           GDALGetDataTypeSizeBytes(GDALGetRasterDataType(blocks->band)) == 1 &&
           !block_item(blocks->band, "SIZE", (struct pixel){ 0, rows - 1 });
}

/* libtiff ignores the checksum of a DEFLATE block that unpacks to too many bytes, as damaged ones often do. */
static int verify(struct geotiff *geotiff, const struct blocks *blocks, struct pixel place, int64_t bytes,
                  struct problem *problem)
{
    GDALDatasetH level = GDALGetBandDataset(blocks->band); /* an overview has its own compression */
    const char *compression = level ? GDALGetMetadataItem(level, "COMPRESSION", "IMAGE_STRUCTURE") : NULL;
    if (!compression || strcmp(compression, "DEFLATE") || bytes > BLOCK_MIB_MAX << 20)
        return 0;

    struct byte_range range = { block_item(blocks->band, "OFFSET", place), block_item(blocks->band, "SIZE", place) };
    if (range.count <= 0)
        return 0;

    size_t capacity = 2 * (size_t)bytes; /* some writers pad their strips */
    AUTO_FREE void *packed = malloc((size_t)range.count), *unpacked = malloc(capacity);
    if (!packed || !unpacked)
        return problem_no_memory(problem);
    if (!remote_file_read(&geotiff->file, range, packed))
        return explain(geotiff, problem);

    size_t unpacked_bytes;
    if (CPLZLibInflate(packed, (size_t)range.count, unpacked, capacity, &unpacked_bytes))
        return 0;
    return problem_set(problem, 502, "bad_source", "can't read %s: the tile at byte %lld is damaged",
                       url_shown(geotiff->file.url).text, (long long)range.offset);
}

static int read_blocks(struct geotiff *geotiff, struct blocks *blocks, const struct pixel *pixels, double *numbers,
                       struct problem *problem)
{
    void *content = arena_take(&blocks->arena, (size_t)blocks->bytes, 1);
    if (!content)
        return problem_no_memory(problem);
    GDALDataType type = GDALGetRasterDataType(blocks->band);
    bool is_signed = has_signed_bytes(blocks->band);

    bool is_split = is_split_strip(blocks);
    if (is_split &&
        verify(geotiff, blocks, (struct pixel){ 0 }, blocks->bytes * GDALGetRasterBandYSize(blocks->band), problem))
        return problem->status;

    for (size_t block = 0; block < blocks->count; block++) {
        struct pixel place = place_of(blocks, block);
        uint32_t i = blocks->first_pixels[block];
        if (i == NONE)
            continue;
        if (unpack(geotiff, blocks->band, place, content, problem))
            return problem->status;
        if (!is_split && verify(geotiff, blocks, place, blocks->bytes, problem))
            return problem->status;

        for (; i != NONE; i = blocks->next_pixels[i]) {
            size_t index = (size_t)(pixels[i].row - place.row * blocks->height) * (size_t)blocks->width +
                           (size_t)(pixels[i].column - place.column * blocks->width);
            numbers[i] = is_signed ? ((const int8_t *)content)[index] : number_at(content, type, index);
        }
    }
    return 0;
}

int geotiff_sample(struct geotiff *geotiff, GDALRasterBandH band, const struct pixel *pixels, size_t count,
                   double *numbers, struct problem *problem)
{
    struct blocks blocks = { .band = band };
    if (geotiff->file.allowance->problem.status)
        return explain(geotiff, problem);
    if (measure_block(geotiff, &blocks, problem))
        return problem->status;
    for (size_t i = 0; i < count; i++)
        numbers[i] = NAN;
    bound_blocks(&blocks, pixels, count);
    bool has_failed = blocks.count &&
                      (group_pixels(geotiff, &blocks, pixels, count, problem) || prefetch(geotiff, &blocks, problem) ||
                       read_blocks(geotiff, &blocks, pixels, numbers, problem));
    arena_clear(&blocks.arena);
    return has_failed ? problem->status : 0;
}
