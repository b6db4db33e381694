/* sample.c - one measure of one scene, see sample.h */
#include "server/worker/stac/sample.h"

#include <inttypes.h>
#include <string.h>

#include "common/base/array.h"
#include "server/worker/stac/assets.h"

#define READINGS_MAX 8 /* at once, for all requests and sources: each holds a window's pixels */

static struct slots readings = SLOTS_INITIALIZER(READINGS_MAX);

static bool uses_mask(const struct sample *sample)
{
    return sample->source->recipe.has_mask && sample->measure->formula != FORMULA_COLOR;
}

/* Indexes into the recipe's bands. Returns how many. */
static size_t list_bands(const struct sample *sample, size_t bands[MEASURE_BANDS_MAX + 1])
{
    size_t count = sample->measure->band_count;
    memcpy(bands, sample->measure->bands, count * sizeof *bands);
    if (uses_mask(sample))
        bands[count++] = sample->source->recipe.mask_band;
    return count;
}

static int check_asset(struct sample *sample, size_t band, bool is_mask)
{
    const char *name = sample->source->recipe.bands[band], *url = sample->scene->assets[band].url;
    if (!url)
        return problem_set(
            &sample->problem, 502, "missing_asset",
            "the scene %.100s has no asset and no band \"%.60s\"; name an existing asset or band in the source's %s",
            sample->scene->id, name, is_mask ? "`mask`, or set mask: false" : "measures");
    if (!strncmp(url, "s3://", strlen("s3://")))
        return problem_set(&sample->problem, 502, "unsupported_asset",
                           "the band \"%.60s\" is available only at s3://%.*s, which requires an AWS account and may "
                           "charge for downloads; use a catalogue or collection whose files have https addresses",
                           name, (int)strcspn(url + strlen("s3://"), "/?#"), url + strlen("s3://"));
    return 0;
}

void sample_prepare(struct sample *sample)
{
    const struct recipe *recipe = &sample->source->recipe;
    const struct measure *measure = sample->measure;
    struct reading *reading = &sample->reading;
    *reading = (struct reading){
        .formula = measure->formula,
        .box = sample->question->box,
        .outline = sample->question->outline,
        .reach = &sample->source->settings->reach,
        .deadline_ms = sample->question->deadline_ms,
        .watched_fd = &sample->question->client_fd,
    };
    for (size_t i = 0; i < measure->band_count; i++)
        reading->bands[i] = calibrate(recipe, sample->scene, measure->bands[i], &sample->offset_from[i]);
    if (uses_mask(sample)) {
        reading->mask = recipe->mask;
        reading->mask.url = sample->scene->assets[recipe->mask_band].url;
    }
    size_t bands[MEASURE_BANDS_MAX + 1], count = list_bands(sample, bands);
    for (size_t i = 0; i < count && !sample->is_done; i++)
        sample->is_done = check_asset(sample, bands[i], i == measure->band_count) != 0;
}

/* All that decides the result. A catalogue that replaces a file is expected to date its item. size 0: statistics. */
static void write_key(const struct sample *sample, int size, struct buffer *key)
{
    const struct reading *reading = &sample->reading;
    const struct box *box = &reading->box;
    buffer_printf(key, "%d %d %a %a %a %a %" PRId64 " %" PRId64 " %" PRIu64 " %" PRIu32, size, (int)reading->formula,
                  box->west, box->south, box->east, box->north, sample->scene->processed_us, sample->scene->updated_us,
                  reading->mask.clear_classes, reading->mask.bad_bits);
    buffer_add_member(key, reading->outline ? reading->outline->place : "", reading->mask.url);
    array_each(reading->bands, sample->measure->band_count, band) {
        buffer_printf(key, "%a %a %d %a", band->scale, band->offset, band->has_nodata, band->nodata);
        buffer_add_string(key, band->url);
    }
}

/* A file is tried whatever its item calls it. If that fails, its type is the likely cause. */
static int explain_failure(struct sample *sample)
{
    size_t bands[MEASURE_BANDS_MAX + 1], count = list_bands(sample, bands);
    for (size_t i = 0; i < count && sample->problem.status == 502; i++)
        if (sample->scene->assets[bands[i]].other_type)
            return problem_set(
                &sample->problem, 502, "unsupported_asset",
                "the band \"%.60s\" of the scene %.100s is of the type %s, but only GeoTIFF files can be "
                "read; use a collection of cloud-optimised GeoTIFFs",
                sample->source->recipe.bands[bands[i]], sample->scene->id, sample->scene->assets[bands[i]].other_type);
    return sample->problem.status;
}

void sample_recall(struct sample *sample)
{
    AUTO_BUFFER struct buffer key = { 0 }, kept = { 0 };
    if (sample->is_done)
        return;
    write_key(sample, 0, &key);
    if ((sample->is_done = cache_find(sample->source->results, &key, &kept)))
        memcpy(&sample->statistics, kept.data, sizeof sample->statistics);
}

/* Without `png`, the statistics. */
static int read_files(struct sample *sample, int size, struct buffer *png)
{
    int status = slots_take(&readings, sample->question->deadline_ms, &sample->problem);
    if (status)
        return status;
    status = png ? raster_draw(&sample->reading, size, png, &sample->problem)
                 : raster_measure(&sample->reading, &sample->statistics, &sample->problem);
    slots_give_back(&readings);
    if (status)
        return explain_failure(sample);
    sample->problem.status = 0;
    return png && png->failed ? problem_no_memory(&sample->problem) : 0;
}

void sample_measure(struct sample *sample)
{
    AUTO_BUFFER struct buffer key = { 0 };
    write_key(sample, 0, &key);
    if (!read_files(sample, 0, NULL))
        cache_keep(sample->source->results, &key, &sample->statistics, sizeof sample->statistics, CACHE_FOREVER);
    sample->is_done = true;
}

int sample_draw(struct sample *sample, int size, struct buffer *png)
{
    AUTO_BUFFER struct buffer key = { 0 };
    if (sample->is_done)
        return sample->problem.status;
    write_key(sample, size, &key);
    if (cache_find(sample->source->results, &key, png))
        return 0;
    int status = read_files(sample, size, png);
    if (!status)
        cache_keep(sample->source->results, &key, png->data, png->length, CACHE_FOREVER);
    return status;
}
