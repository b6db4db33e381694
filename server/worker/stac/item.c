/* item.c - reads items, see item.h */
#include "server/worker/stac/item.h"

#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "server/notes/place.h"

#define FOOTPRINT_BYTES_MAX ((size_t)256 << 10) /* a longer one gives way to the box */
#define SCENE_HEIGHT_MAX_DEGREES 20
#define COVERAGE_STEPS 4 /* between the points that are tried along each side of a box */

enum { ID, COLLECTION, GEOMETRY, BBOX, PROPERTIES, ASSETS, LINKS, MEMBER_COUNT };
static const char *const member_names[MEMBER_COUNT] = {
    "id", "collection", "geometry", "bbox", "properties", "assets", "links",
};

enum {
    DATETIME,
    START,
    END,
    OLD_START,
    OLD_END,
    OLD_COLLECTION,
    PLATFORM,
    OLD_PLATFORM,
    CLOUD_COVER,
    BASELINE,
    OLD_BASELINE,
    PRODUCT,
    OLD_PRODUCT,
    PROCESSOR_VERSION,
    FLAG,
    OLD_FLAG,
    SENTINEL_PROCESSED,
    LANDSAT_PROCESSED,
    PROCESSED,
    CREATED,
    UPDATED,
    PROPERTY_COUNT
};
static const char *const property_names[PROPERTY_COUNT] = {
    [DATETIME] = "datetime",
    [START] = "start_datetime",
    [END] = "end_datetime",
    [OLD_START] = "dtr:start_datetime",
    [OLD_END] = "dtr:end_datetime",
    [OLD_COLLECTION] = "collection",
    [PLATFORM] = "platform",
    [OLD_PLATFORM] = "eo:platform",
    [CLOUD_COVER] = "eo:cloud_cover",
    [BASELINE] = "s2:processing_baseline",
    [OLD_BASELINE] = "sentinel:processing_baseline",
    [PRODUCT] = "s2:product_uri",
    [OLD_PRODUCT] = "sentinel:product_id",
    [PROCESSOR_VERSION] = "processing:version",
    [FLAG] = "earthsearch:boa_offset_applied",
    [OLD_FLAG] = "sentinel:boa_offset_applied",
    [SENTINEL_PROCESSED] = "s2:generation_time",
    [LANDSAT_PROCESSED] = "landsat:product_generated",
    [PROCESSED] = "processing:datetime",
    [CREATED] = "created",
    [UPDATED] = "updated",
};

/* ---- Times ---- */

/* An instant or a day. Older items leave out the zone, which is UTC. */
static bool read_moment(struct json_span value, struct period *moment)
{
    struct word word = span_word(value);
    char with_zone[sizeof word.text + 1];
    struct problem ignored;
    snprintf(with_zone, sizeof with_zone, "%sZ", word.text);
    return *word.text && !strchr(word.text, '/') &&
           (!period_parse(word.text, moment, &ignored) || !period_parse(with_zone, moment, &ignored));
}

static int64_t instant_or_zero(struct json_span value)
{
    struct period moment;
    return read_moment(value, &moment) ? moment.begins_us : 0;
}

/* *text is as the item writes it, if that is an instant in UTC. */
static bool read_time(const struct json_span *properties, struct item *scene, struct word *text)
{
    struct json_span start_value = span_either(properties[START], properties[OLD_START]);
    struct json_span value = span_either(properties[DATETIME], start_value);
    struct period start, end;
    char written[INSTANT_BYTES];
    if (!read_moment(value, &scene->period) || !instant_write(scene->period.begins_us, written))
        return false;
    scene->time_us = scene->period.begins_us;
    if (read_moment(start_value, &start) && start.begins_us < scene->period.begins_us)
        scene->period.begins_us = start.begins_us;
    if (read_moment(span_either(properties[END], properties[OLD_END]), &end) && end.ends_us > scene->period.ends_us)
        scene->period.ends_us = end.ends_us;
    *text = span_word(value);
    if (!strchr(text->text, 'T') || !strchr(text->text, 'Z'))
        memcpy(text->text, written, strlen(written) + 1);
    return true;
}

/* ---- Processing ---- */

/* Products are named like S2A_MSIL2A_20231008T175231_N0509_R141_T13TDE_20231008T233154. */
static double baseline_in_name(const char *name)
{
    for (const char *at = name; (at = strstr(at, "_N")); at++)
        if (strspn(at + 2, "0123456789") == 4)
            return strtod((char[]){ at[2], at[3], '.', at[4], at[5], '\0' }, NULL);
    return NAN;
}

/* It is written like "05.09". */
static double baseline_in_text(const char *text)
{
    char *end;
    double baseline = strtod(text, &end);
    return isdigit((unsigned char)*text) && !*end ? baseline : NAN;
}

static double read_baseline(const struct json_span *properties, const char *id)
{
    struct json_span stated = span_either(properties[BASELINE], properties[OLD_BASELINE]);
    const double candidates[] = {
        baseline_in_text(span_word(stated).text),
        span_number(stated),
        baseline_in_name(span_word(span_either(properties[PRODUCT], properties[OLD_PRODUCT])).text),
        baseline_in_name(id),
    };
    for (size_t i = 0; i < ARRAY_COUNT(candidates); i++)
        if (!isnan(candidates[i]))
            return candidates[i];
    return baseline_in_text(span_word(properties[PROCESSOR_VERSION]).text);
}

static void read_processing(const struct json_span *properties, struct item *scene)
{
    struct json_span flag = span_either(properties[FLAG], properties[OLD_FLAG]);
    scene->offset_flag = span_is(flag, "true")    ? OFFSET_APPLIED
                         : span_is(flag, "false") ? OFFSET_NOT_APPLIED
                                                  : OFFSET_UNSAID;
    scene->baseline = read_baseline(properties, scene->id);
    for (size_t i = SENTINEL_PROCESSED; i <= CREATED && !scene->processed_us; i++)
        scene->processed_us = instant_or_zero(properties[i]);
    scene->updated_us = instant_or_zero(properties[UPDATED]);
}

/* ---- Places ---- */

/* Some catalogues count on beyond 180°. */
static bool fit_longitude(double *degrees)
{
    if (geometry_fit_degrees(degrees, 180))
        return true;
    *degrees -= copysign(360, *degrees);
    return geometry_fit_degrees(degrees, 180);
}

static bool read_box(struct json_span value, struct box *box)
{
    size_t axes = span_item(value, 4).bytes ? 3 : 2;
    *box = (struct box){ span_number(span_item(value, 0)), span_number(span_item(value, 1)),
                         span_number(span_item(value, axes)), span_number(span_item(value, axes + 1)) };
    if (box->east - box->west >= 360)
        *box = (struct box){ -180, box->south, 180, box->north };
    box->south = box->south < -90 ? -90 : box->south;
    box->north = box->north > 90 ? 90 : box->north;
    return fit_longitude(&box->west) && fit_longitude(&box->east) && box->south <= box->north;
}

/* False if memory runs out. */
static bool read_footprint(struct json_span value, struct arena *arena, struct item *scene)
{
    if (span_kind(value) != JSON_KIND_OBJECT || value.length > FOOTPRINT_BYTES_MAX)
        return true;
    struct json_reader reader = json_reader_of(value.bytes, value.length);
    struct problem problem;
    scene->bytes += value.length;
    return geometry_read(&reader, arena, &scene->footprint, &problem) < 500;
}

static bool boxes_meet(const struct box *one, const struct box *other)
{
    struct box a[2], b[2];
    size_t a_count = box_split(one, a), b_count = box_split(other, b);
    for (size_t i = 0; i < a_count; i++)
        for (size_t k = 0; k < b_count; k++)
            if (a[i].west <= b[k].east && b[k].west <= a[i].east && a[i].south <= b[k].north &&
                b[k].south <= a[i].north)
                return true;
    return false;
}

/* Such as a map of the world. The long edges of its footprint would be taken for short ones across 180°. */
static bool is_vast(const struct item *scene)
{
    const struct box *box = &scene->box;
    return scene->has_box && box->east - box->west > 180 && box->north - box->south > SCENE_HEIGHT_MAX_DEGREES;
}

bool item_meets(const struct item *scene, const struct box *box)
{
    if (scene->footprint && !is_vast(scene))
        return place_meets(scene->footprint, box);
    return !scene->has_box || boxes_meet(&scene->box, box);
}

double item_coverage(const struct item *scene, const struct box *box)
{
    double width = box->east - box->west + (box->west > box->east ? 360 : 0), height = box->north - box->south;
    int covered = 0, tried = 0;
    for (int column = 0; column <= COVERAGE_STEPS; column++)
        for (int row = 0; row <= COVERAGE_STEPS; row++, tried++) {
            double x = remainder(box->west + width * column / COVERAGE_STEPS, 360);
            double y = box->south + height * row / COVERAGE_STEPS;
            covered += item_meets(scene, &(struct box){ x, y, x, y });
        }
    return (double)covered / tried;
}

/* ---- Items ---- */

bool item_id_is_usable(const char *id)
{
    for (const char *at = id; at && *at; at++)
        if (iscntrl((unsigned char)*at))
            return false;
    return id && *id && strlen(id) <= ITEM_ID_BYTES_MAX && utf8_is_valid(id, strlen(id));
}

int item_read(struct json_span item, struct arena *arena, struct item *scene, struct item_parts *parts,
              struct problem *problem)
{
    struct json_span members[MEMBER_COUNT], properties[PROPERTY_COUNT];
    span_members(item, member_names, MEMBER_COUNT, members);
    span_members(members[PROPERTIES], property_names, PROPERTY_COUNT, properties);
    *parts = (struct item_parts){ members[ASSETS], members[LINKS], members[PROPERTIES] };
    *scene = (struct item){ .cloud_cover = span_number(properties[CLOUD_COVER]), .bytes = sizeof *scene };

    const char *id;
    struct word datetime;
    if (!span_text(members[ID], ITEM_ID_BYTES_MAX, arena, &id))
        return problem_no_memory(problem);
    if (!item_id_is_usable(id) || !read_time(properties, scene, &datetime))
        return 0;
    scene->id = id;
    scene->has_box = read_box(members[BBOX], &scene->box);
    scene->bytes += strlen(id) + strlen(datetime.text);
    read_processing(properties, scene);

    struct json_span collection = span_either(members[COLLECTION], properties[OLD_COLLECTION]);
    struct json_span platform = span_either(properties[PLATFORM], properties[OLD_PLATFORM]);
    if (!(scene->datetime = arena_copy(arena, datetime.text, strlen(datetime.text))) ||
        !span_text(collection, ITEM_ID_BYTES_MAX, arena, &scene->collection) ||
        !span_text(platform, WORD_BYTES, arena, &scene->platform) || !read_footprint(members[GEOMETRY], arena, scene))
        return problem_no_memory(problem);
    return 0;
}
