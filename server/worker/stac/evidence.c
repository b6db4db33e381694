/* evidence.c - a value as JSON, see sample.h */
#include "server/worker/stac/sample.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "common/service/http/request.h"
#include "server/worker/stac/spans.h"

#define NEGATIVE_PERCENT_MAX 10 /* dark water has a few */

static void add_statistic(struct buffer *answer, const char *name, double number, bool is_known)
{
    if (is_known && isfinite(number))
        buffer_printf(answer, ",\"%s\":%.7g", name, number);
    else
        buffer_printf(answer, ",\"%s\":null", name);
}

static void add_statistics(struct buffer *answer, const struct statistics *statistics)
{
    bool is_known = statistics->clear > 0;
    add_statistic(answer, "mean", statistics->mean, is_known);
    add_statistic(answer, "deviation", statistics->deviation, is_known);
    add_statistic(answer, "minimum", statistics->minimum, is_known);
    add_statistic(answer, "maximum", statistics->maximum, is_known);
    buffer_printf(answer, ",\"pixels\":%" PRId64 ",\"clear\":%" PRId64, statistics->pixels, statistics->clear);
    add_statistic(answer, "valid", is_known ? (double)statistics->clear / (double)statistics->pixels : 0, true);
}

/* As the member "error", which a whole answer has when a request fails. */
static void add_error(struct buffer *answer, const struct problem *problem)
{
    AUTO_BUFFER struct buffer object = { 0 };
    error_write(&object, problem);
    answer->failed |= object.failed;
    if (!object.failed)
        buffer_printf(answer, ",%.*s", (int)object.length - 2, object.data + 1);
}

static void add_mask(struct buffer *answer, const struct recipe *recipe, const struct mask *mask)
{
    if (!mask->url) {
        buffer_add(answer, ",\"mask\":null");
        return;
    }
    buffer_add_member(answer, ",\"mask\":{\"asset\":", recipe->bands[recipe->mask_band]);
    buffer_add(answer, ",\"url\":");
    link_add_shown(answer, mask->url);
    buffer_add(answer, mask->clear_classes ? ",\"classes\":[" : ",\"bits\":[");
    for (uint64_t left = mask->clear_classes ? mask->clear_classes : mask->bad_bits; left; left &= left - 1)
        buffer_printf(answer, "%d%s", __builtin_ctzll(left), left & (left - 1) ? "," : "");
    buffer_add(answer, "]}");
}

static void add_bands(struct buffer *answer, const struct sample *sample)
{
    size_t count = sample->measure->band_count;
    double scales[MEASURE_BANDS_MAX], offsets[MEASURE_BANDS_MAX];
    buffer_add(answer, ",\"assets\":[");
    for (size_t i = 0; i < count; i++) {
        const struct band *band = &sample->reading.bands[i];
        buffer_add(answer, i ? "," : "");
        link_add_shown(answer, band->url);
        scales[i] = band->scale;
        offsets[i] = band->offset;
    }
    buffer_add(answer, "],\"scale\":[");
    numbers_add(answer, scales, count);
    buffer_add(answer, "],\"offset\":[");
    numbers_add(answer, offsets, count);
    buffer_printf(answer, "],\"offset_from\":\"%s", sample->offset_from[0]);
    for (size_t i = 1; i < count; i++)
        if (strcmp(sample->offset_from[i], sample->offset_from[0]))
            buffer_printf(answer, ", %s", sample->offset_from[i]);
    buffer_add(answer, "\"");
}

static void add_other_items(struct buffer *answer, const struct sample *sample)
{
    const char *separator = ",\"other_items\":[";
    for (size_t i = 0; i < sample->overpass_count; i++)
        if (&sample->overpass[i] != sample->scene) {
            buffer_add_member(answer, separator, sample->overpass[i].id);
            separator = ",";
        }
    buffer_add(answer, sample->overpass_count > 1 ? "]" : "");
}

static void add_evidence(struct buffer *answer, const struct sample *sample)
{
    const struct window *window = &sample->statistics.window;
    buffer_add_member(answer, ",\"evidence\":{\"item\":", sample->scene->id);
    buffer_add_member(answer, ",\"collection\":", sample->source->recipe.collection);
    add_other_items(answer, sample);
    if (!sample->problem.status) {
        add_bands(answer, sample);
        add_mask(answer, &sample->source->recipe, &sample->reading.mask);
        buffer_printf(answer, ",\"window\":{\"column\":%d,\"row\":%d,\"width\":%d,\"height\":%d}", window->column,
                      window->row, window->width, window->height);
    }
    buffer_add(answer, "}");
}

static bool has_negative_offset(const struct sample *sample)
{
    for (size_t i = 0; i < sample->measure->band_count; i++)
        if (sample->reading.bands[i].offset < 0)
            return true;
    return false;
}

static bool is_out_of_range(const struct sample *sample)
{
    const struct statistics *statistics = &sample->statistics;
    return sample->measure->formula == FORMULA_NORMALIZED_DIFFERENCE && statistics->clear &&
           (statistics->minimum < -1 || statistics->maximum > 1);
}

static void add_warnings(struct buffer *answer, const struct sample *sample)
{
    const struct statistics *statistics = &sample->statistics;
    AUTO_BUFFER struct buffer list = { 0 }; /* each after a comma */
    const char *place = sample->reading.outline ? "outline" : "box";
    if (!statistics->pixels)
        buffer_printf(&list, ",\"the %s lies outside of this scene\"", place);
    else if (scene_coverage(sample->scene, sample->question) < 1)
        buffer_printf(&list, ",\"the scene covers only a part of the %s\"", place);
    if (statistics->is_of_touched)
        buffer_add(&list, ",\"no pixel has its centre in the outline, so the value is computed from the pixels that "
                          "the outline touches, which also cover ground outside of the outline\"");
    if (has_negative_offset(sample) && statistics->negative * 100 > statistics->clear * NEGATIVE_PERCENT_MAX)
        buffer_printf(&list,
                      ",\"%" PRId64
                      "%% of the clear pixels are negative in a band. Unless the area is dark water, the files "
                      "already include the pixel value offset, so it was applied twice: set offset: 0 in the "
                      "source's configuration\"",
                      statistics->negative * 100 / statistics->clear);
    else if (has_negative_offset(sample) && sample->scene->offset_flag == OFFSET_NOT_APPLIED &&
             isnan(sample->source->recipe.offset))
        buffer_add(&list, ",\"the offset was added to the pixel values because the scene's flag "
                          "earthsearch:boa_offset_applied is false, but that flag is wrong for some scenes: compare "
                          "the result with neighbouring scenes\"");
    if (is_out_of_range(sample))
        buffer_add(&list, ",\"some pixels have a computed value outside of -1 to 1, because one of their bands is "
                          "negative; these pixels can distort the mean: see `minimum` and `maximum`\"");
    answer->failed |= list.failed;
    if (list.length)
        buffer_printf(answer, ",\"warnings\":[%s]", list.data + 1);
}

void evidence_add_value(struct buffer *answer, const struct sample *sample)
{
    buffer_add_member(answer, "{\"datetime\":", sample->scene->datetime);
    add_statistics(answer, sample->problem.status ? &(struct statistics){ 0 } : &sample->statistics);
    add_evidence(answer, sample);
    if (sample->problem.status)
        add_error(answer, &sample->problem);
    else
        add_warnings(answer, sample);
    buffer_add(answer, "}");
}
