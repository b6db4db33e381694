/* test_assets.c - which file, scale and offset a band gets in the items of various catalogues */
#include <check.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/worker/stac/assets.h"
#include "server/worker/stac/item.h"
#include "tests/unit/support/shared.h"
#include "tests/unit/support/skip.h"

#define BASE "https://catalogue.test/v1/"
#define SENTINEL "{'preset': 'sentinel-2'}"
#define LANDSAT "{'preset': 'landsat'}"
#define ITEM(properties, assets) \
    "{'id': 'x', 'properties': {'datetime': '2021-01-01T00:00:00Z'" properties "}, 'assets': {" assets "}}"

static const struct reach reach = { .prefixes = (const char *const[]){ BASE }, .prefix_count = 1 };

/* The first band of the first measure, which for the presets is the near infrared, as "FILE SCALE OFFSET FROM". */
static void describe(json_object *entry, struct json_span item, struct buffer *text)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct recipe recipe;
    struct problem problem;
    struct item scene;
    struct item_parts parts;
    struct asset_search search = { &recipe, &reach, BASE "search" };
    ck_assert(!recipe_read(entry, &recipe, &problem) && !item_read(item, &arena, &scene, &parts, &problem));
    if (scene.id) {
        const char *from;
        ck_assert(!assets_find(&search, &parts, &arena, &scene, &problem));
        struct band band = calibrate(&recipe, &scene, 0, &from);
        double coverage = item_coverage(&scene, &(struct box){ 179, -1, -179, 1 });
        ck_assert(isfinite(band.scale) && isfinite(band.offset) && coverage >= 0 && coverage <= 1);
        ck_assert(scene.period.begins_us <= scene.time_us && scene.time_us <= scene.period.ends_us);
        const char *file = !band.url ? "-" : band.url + (strncmp(band.url, BASE, strlen(BASE)) ? 0 : strlen(BASE));
        buffer_printf(text, "%s %g %g %s", file, band.scale, band.offset, from);
    }
    recipe_clear(&recipe);
}

static const struct {
    const char *source, *item, *expected;
} cases[] = {
    /* As at Planetary Computer: no scale, and the baseline decides. */
    { SENTINEL, ITEM(", 's2:processing_baseline': '04.00'", "'B8A': {'href': 'a'}, 'B08': {'href': 'b'}"),
      "b 0.0001 -0.1 processing_baseline" },
    { SENTINEL, ITEM(", 's2:processing_baseline': '03.01'", "'B08': {'href': 'b'}"), "b 0.0001 0 processing_baseline" },
    { SENTINEL, ITEM(", 'sentinel:product_id': 'S2A_MSIL2A_20210101T175231_N0500_R141'", "'B08': {'href': 'b'}"),
      "b 0.0001 -0.1 processing_baseline" },
    { SENTINEL, ITEM("", "'B08': {'href': 'b'}"), "b 0.0001 0 datetime" },
    { SENTINEL, "{'id': 'x', 'properties': {'datetime': '2022-01-25T00:00:00'}, 'assets': {'nir': {'href': 'b'}}}",
      "b 0.0001 -0.1 datetime" },
    { SENTINEL,
      ITEM(", 'sentinel:processing_baseline': '04.00', 'sentinel:boa_offset_applied': true", "'B08': {'href': 'b'}"),
      "b 0.0001 0 earthsearch:boa_offset_applied" },
    { SENTINEL, ITEM(", 's2:processing_baseline': '05.00'", "'nir': {'href': 'b', 'raster:bands': [{'scale': 1}]}"),
      "b 1 0 none" },
    { "{'preset': 'sentinel-2', 'scale': 2, 'offset': 3}",
      ITEM("", "'nir': {'href': 'b', 'raster:bands': [{'scale': 1, 'offset': 1}]}"), "b 2 3 configuration" },

    /* As at Copernicus Data Space: STAC 1.1, several resolutions, and a second address. */
    { SENTINEL,
      ITEM(", 'processing:version': '05.11'",
           "'B08_20m': {'href': 'a'}, 'B08_60m': {'href': 'c'}, 'B08_10m': {'href': 's3://b/b', 'alternate': {"
           "'far': {'href': 'https://far.test/b'}, 'near': {'href': '" BASE "b'}}}"),
      "b 0.0001 -0.1 processing_baseline" },
    { SENTINEL,
      ITEM("", "'x': {'href': '/b', 'raster:scale': 2, 'raster:offset': 9, 'bands': [{'eo:common_name': 'nir', "
               "'raster:offset': -1}]}"),
      "https://catalogue.test/b 2 -1 item" },

    /* A GeoTIFF of that band alone. */
    { SENTINEL,
      ITEM("", "'nir': {'href': 'a', 'type': 'image/jp2'}, 'all': {'href': 'c', 'eo:bands': [{'common_name': 'nir'}, "
               "{}]}, 'cog': {'href': 'b', 'type': 'image/tiff', 'eo:bands': [{'name': 'B08'}]}"),
      "b 0.0001 0 datetime" },
    { SENTINEL, ITEM("", "'nir08': {'href': 'a'}, 'B8A': {'href': 'a'}"), "- 0.0001 0 datetime" },

    /* Landsat's numbers have changed with the eighth. */
    { LANDSAT, ITEM(", 'platform': 'LANDSAT_9'", "'SR_B4.TIF': {'href': 'a'}, 'SR_B5.TIF': {'href': 'b'}"),
      "b 2.75e-05 -0.2 preset" },
    { LANDSAT, ITEM(", 'platform': 'landsat-7'", "'SR_B4': {'href': 'b'}, 'SR_B5': {'href': 'a'}"),
      "b 2.75e-05 -0.2 preset" },
    { "{'preset': 'landsat', 'measures': {'t': {'formula': 'band', 'bands': ['lwir11']}}}",
      ITEM(", 'platform': 'landsat-5'", "'lwir': {'href': 'b'}"), "b 0.00341802 149 preset" },

    /* Without a preset: STAC 0.7, and a band that is not a reflectance. */
    { "{'collection': 'c', 'measures': {'m': {'formula': 'band', 'bands': ['red']}}}",
      ITEM(", 'eo:bands': [{'common_name': 'blue'}, {'common_name': 'red'}]",
           "'one': {'href': 'a', 'eo:bands': [0]}, 'two': {'href': 'b', 'eo:bands': [1]}"),
      "b 1 0 none" },
    { "{'preset': 'sentinel-2', 'measures': {'m': {'formula': 'band', 'bands': ['scl']}}}",
      ITEM(", 's2:processing_baseline': '05.00'", "'SCL_20m': {'href': 'b'}"), "b 1 0 none" },
};

static void add_with_double_quotes(struct buffer *json, const char *text)
{
    for (; *text; text++)
        buffer_add_bytes(json, *text == '\'' ? "\"" : text, 1);
}

static void expect(const char *source, struct json_span item, const char *ending)
{
    AUTO_JSON json_object *entry = json_tokener_parse(source);
    AUTO_BUFFER struct buffer found = { 0 };
    describe(entry, item, &found);
    ck_assert_msg(found.length >= strlen(ending) && !strcmp(found.data + found.length - strlen(ending), ending),
                  "expected %s, found %s", ending, found.data);
}

START_TEST(each_way_to_name_a_band)
{
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_BUFFER struct buffer item = { 0 };
        add_with_double_quotes(&item, cases[i].item);
        expect(cases[i].source, (struct json_span){ item.data, item.length }, cases[i].expected);
    }
}
END_TEST

START_TEST(recorded_items)
{
    static const struct {
        const char *file;
        size_t index; /* on a page */
        const char *source, *expected;
    } recorded[] = {
        { "baseline-0212.item.json", 0, SENTINEL, "_B08_10m.tif 0.0001 0 item" },
        { "baseline-0400.item.json", 0, SENTINEL, "R10m/B08.jp2 0.0001 -0.1 item" },
        { "antimeridian.item.json", 0, SENTINEL, "_B08_10m.jp2 0.0001 -0.1 item" },
        { "c1-items.json", 9, SENTINEL, "/B08.tif 0.0001 -0.1 item" },
        { "mixed.reply.json", 0, SENTINEL, "- 0.0001 -0.1 datetime" },
        { "mixed.reply.json", 3, SENTINEL, "/B08.tif 0.0001 -0.1 item" },
        { "mixed.reply.json", 4, SENTINEL, "/B08.tif 0.0001 0 earthsearch:boa_offset_applied" },
        { "point-page1.reply.json", 0, SENTINEL, "/B08.tif 0.0001 0 earthsearch:boa_offset_applied" },
        { "point-page1.reply.json", 1, LANDSAT, "_SR_B5.TIF 2.75e-05 -0.2 item" },
    };
    AUTO_FREE char *folder = shared_path("specs/server/stac");
    for (size_t i = 0; i < ARRAY_COUNT(recorded); i++) {
        AUTO_BUFFER struct buffer path = { 0 };
        buffer_printf(&path, "%s/%s", folder, recorded[i].file);
        AUTO_JSON json_object *document = json_object_from_file(path.data);
        struct json_span whole;
        whole.bytes = json_object_to_json_string_length(document, JSON_C_TO_STRING_PLAIN, &whole.length);
        expect(recorded[i].source, span_either(span_item(span_member(whole, "features"), recorded[i].index), whole),
               recorded[i].expected);
    }
}
END_TEST

START_TEST(damaged_items_give_sound_numbers_or_nothing)
{
    static const char bytes[] = "\"{}[],:-0189e_.mN\\/";
    unsigned seed = 1, read_count = 0;
    for (size_t round = 0; round < 2000; round++) {
        AUTO_JSON json_object *entry = json_tokener_parse(cases[round % ARRAY_COUNT(cases)].source);
        AUTO_BUFFER struct buffer item = { 0 }, found = { 0 };
        add_with_double_quotes(&item, cases[round % ARRAY_COUNT(cases)].item);
        for (int count = 1 + rand_r(&seed) % 3; count; count--)
            item.data[(size_t)rand_r(&seed) % item.length] = bytes[(size_t)rand_r(&seed) % strlen(bytes)];
        describe(entry, (struct json_span){ item.data, item.length }, &found);
        read_count += found.length > 0;
    }
    ck_assert_uint_gt(read_count, 200);
}
END_TEST

START_TEST(a_url_is_shown_without_secrets)
{
    AUTO_BUFFER struct buffer shown = { 0 };
    link_add_shown(&shown, "https://user:secret@files.test/a@b//c.tif?signature=secret");
    link_add_shown(&shown, "c.tif#//secret");
    ck_assert_str_eq(shown.data, "\"https://files.test/a@b//c.tif\"\"c.tif\"");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("assets");
    TCase *tests = tcase_create("assets");
    tcase_set_timeout(tests, 120);
    tcase_add_test(tests, each_way_to_name_a_band);
    tcase_add_test(tests, damaged_items_give_sound_numbers_or_nothing);
    tcase_add_test(tests, a_url_is_shown_without_secrets);
    AUTO_FREE char *folder = shared_path("specs/server/stac");
    if (folder)
        tcase_add_test(tests, recorded_items);
    else
        skip_part("MEMORIES_SHARED_DIR has no specs/server/stac");
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
