/*
 * calibration.c - scale, offset and nodata: the source's go first, then the item's, then the preset's
 *
 * Since the processing baseline 04.00, ESA adds 1000 to the numbers of Sentinel-2, and items say "offset: -0.1". For
 * one of its collections Earth Search subtracts that again. It says so in a flag, but leaves the offset in the item.
 */
#include "server/worker/stac/assets.h"

#include <math.h>

#define FIRST_BASELINE_WITH_OFFSET 4.0
#define FIRST_DAY_WITH_OFFSET_US (INT64_C(1643068800) * 1000000) /* 2022-01-25 */
#define SCALE_TOLERANCE 1e-6                                     /* relative; some items have passed through a float */

struct decision {
    double offset;
    const char *from;
};

static struct decision decide_offset(const struct recipe *recipe, const struct item *scene, const struct asset *asset)
{
    const struct preset_band *known = asset->known;
    if (!isnan(recipe->offset))
        return (struct decision){ recipe->offset, "configuration" };
    if (scene->offset_flag == OFFSET_APPLIED)
        return (struct decision){ 0, "earthsearch:boa_offset_applied" };
    if (!isnan(asset->offset))
        return (struct decision){ asset->offset, "item" };
    /* With a scale of its own, it is not the product that the preset knows. */
    if (!known || fabs(asset->scale / known->scale - 1) > SCALE_TOLERANCE)
        return (struct decision){ 0, "none" };
    if (!known->has_baseline_offset)
        return (struct decision){ known->offset, "preset" };
    if (!isnan(scene->baseline))
        return (struct decision){ scene->baseline >= FIRST_BASELINE_WITH_OFFSET ? known->offset : 0,
                                  "processing_baseline" };
    return (struct decision){ scene->time_us >= FIRST_DAY_WITH_OFFSET_US ? known->offset : 0, "datetime" };
}

static double first_of(double configured, double of_item, double otherwise)
{
    return !isnan(configured) ? configured : !isnan(of_item) ? of_item : otherwise;
}

struct band calibrate(const struct recipe *recipe, const struct item *scene, size_t index, const char **offset_from)
{
    const struct asset *asset = &scene->assets[index];
    struct decision decision = decide_offset(recipe, scene, asset);
    double nodata = first_of(recipe->nodata, asset->nodata, asset->known ? recipe->preset->nodata : NAN);
    *offset_from = decision.from;
    return (struct band){
        .url = asset->url,
        .scale = first_of(recipe->scale, asset->scale, asset->known ? asset->known->scale : 1),
        .offset = decision.offset,
        .has_nodata = !isnan(nodata),
        .nodata = isnan(nodata) ? 0 : nodata,
    };
}
