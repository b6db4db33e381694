/* test_recipe.c - the keys of a source, and those of its preset */
#include <check.h>

#include "common/base/cleanup.h"
#include "server/worker/stac/recipe.h"

START_TEST(own_keys_go_before_the_presets)
{
    AUTO_JSON json_object *entry = json_tokener_parse(
        "{'preset': 'landsat', 'collection': 'c', 'mask': {'asset': 'fmask', 'classes': [0, 63]}, 'measures': {"
        "'snow': {'formula': 'band', 'bands': ['green']}, 'ndvi': {'formula': 'band', 'bands': ['ready']}}}");
    struct recipe recipe;
    struct problem problem;
    ck_assert_int_eq(recipe_read(entry, &recipe, &problem), 0);
    ck_assert_str_eq(recipe.collection, "c");
    ck_assert_str_eq(recipe.measures[0].name, "snow");
    ck_assert_str_eq(recipe.bands[recipe_find_measure(&recipe, "ndvi")->bands[0]], "ready");
    ck_assert_uint_eq(recipe_find_measure(&recipe, "color")->bands[1], recipe.measures[0].bands[0]);
    ck_assert(recipe.mask.clear_classes == (1 | UINT64_C(1) << 63) && !recipe.mask.bad_bits);
    recipe_clear(&recipe);
}
END_TEST

START_TEST(a_mistake_is_named)
{
    static const char *const mistakes[][2] = {
        { "{}", "collection" },
        { "{'preset': 'modis'}", "preset" },
        { "{'measures': []}", "measures" },
        { "{'measures': {'m': {'formula': 'sum', 'bands': ['a']}}}", "measures.m.formula" },
        { "{'measures': {'m': {'formula': 'color', 'bands': ['a']}}}", "measures.m.bands" },
        { "{'measures': {'m': {'formula': 'band', 'bands': [4]}}}", "measures.m.bands" },
        { "{'mask': true}", "mask" },
        { "{'mask': {'asset': 'a', 'classes': [1], 'bits': [1]}}", "mask" },
        { "{'mask': {'classes': [1]}}", "mask.asset" },
        { "{'mask': {'asset': 'a', 'classes': [64]}}", "mask.classes" },
        { "{'mask': {'asset': 'a', 'bits': [32]}}", "mask.bits" },
        { "{'scale': 0}", "scale" },
        { "{'offset': '0'}", "offset" },
        { "{'cloud_cover_max': 101}", "cloud_cover_max" },
        { "{'timeout_s': 31}", "timeout_s" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(mistakes); i++) {
        AUTO_JSON json_object *entry = json_tokener_parse(mistakes[i][0]);
        struct recipe recipe;
        struct problem problem;
        ck_assert_int_eq(recipe_read(entry, &recipe, &problem), 400);
        ck_assert_str_eq(problem.where, mistakes[i][1]);
        recipe_clear(&recipe);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("recipe");
    TCase *tests = tcase_create("recipe");
    tcase_set_timeout(tests, 120);
    tcase_add_test(tests, own_keys_go_before_the_presets);
    tcase_add_test(tests, a_mistake_is_named);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
