/* test_json_list.c - searching, selecting from and joining arrays, and going through documents */
#include <check.h>

#include "common/base/cleanup.h"
#include "common/base/json_walk.h"
#include "common/product/packages.h"
#include "tests/unit/common/service/fixture.h"

#define RESOURCES "[{\"node\":\"a\",\"up\":false},{\"key\":\"net\"},{\"node\":\"b\",\"up\":true},{\"node\":\"a\"}]"

/* Takes the value over. */
static void assert_json(json_object *value, const char *expected)
{
    AUTO_FREE char *text = json_text(value);
    json_object_put(value);
    ck_assert_str_eq(text, expected);
}

static void assert_text(char *text, const char *expected)
{
    ck_assert_str_eq(text, expected);
    free(text);
}

START_TEST(elements_are_found)
{
    AUTO_JSON json_object *resources = json_tokener_parse(RESOURCES), *ports = json_tokener_parse("[80,443]");
    ck_assert_ptr_eq(json_find_true(resources, "up"), json_at(resources, 2));
    ck_assert_ptr_eq(json_find_having(resources, "up"), json_at(resources, 0));
    ck_assert_ptr_null(json_find_true(resources, "key"));
    ck_assert_ptr_null(json_find_having(NULL, "up"));
    ck_assert(json_has_int(ports, 443));
    ck_assert(!json_has_int(ports, 44));
    AUTO_JSON json_object *routes = json_tokener_parse("[{\"port\":80,\"to\":443},{\"port\":443}]");
    ck_assert_ptr_eq(json_find_int(routes, "port", 443), json_at(routes, 1));
    ck_assert_ptr_null(json_find_int(routes, "to", 80));
    ck_assert_ptr_null(json_find_int(routes, "lun", 0));
}
END_TEST

START_TEST(only_missing_elements_are_added)
{
    AUTO_JSON json_object *more = json_tokener_parse("[443,8080,8080]");
    json_object *ports = json_tokener_parse("[80,443]");
    ck_assert_int_eq(json_add_missing(ports, more), 0);
    assert_json(ports, "[80,443,8080]");
}
END_TEST

START_TEST(a_required_package_is_there_once_and_a_shared_list_stays)
{
    json_object *holder = json_tokener_parse("{\"packages\":[{\"name\":\"git\"}]}");
    json_object *shared = json_ref(json_get(holder, "packages"));
    ck_assert_int_eq(packages_require(holder, "git", "git"), 0);
    ck_assert_int_eq(packages_require(holder, "golang-go", "go"), 0);
    assert_json(holder, "{\"packages\":[{\"name\":\"git\"},{\"name\":\"golang-go\",\"commands\":[\"go\"]}]}");
    assert_json(shared, "[{\"name\":\"git\"}]");
}
END_TEST

START_TEST(elements_without_a_name_are_passed_over)
{
    AUTO_JSON json_object *resources = json_tokener_parse(RESOURCES), *strings = json_tokener_parse("[\"x\",null]");
    assert_json(json_names(resources, "node"), "[\"a\",\"b\",\"a\"]");
    assert_json(json_name_set(resources, "node"), "{\"a\":true,\"b\":true}");
    assert_json(json_name_set(strings, NULL), "{\"x\":true}");
    assert_json(json_name_set(NULL, NULL), "{}");
}
END_TEST

START_TEST(a_set_divides_an_array_whatever_its_values)
{
    AUTO_JSON json_object *resources = json_tokener_parse(RESOURCES), *set = json_tokener_parse("{\"a\":null}");
    assert_json(json_only(resources, "node", set), "[{\"node\":\"a\",\"up\":false},{\"node\":\"a\"}]");
    assert_json(json_except(resources, "node", set), "[{\"key\":\"net\"},{\"node\":\"b\",\"up\":true}]");
    assert_json(json_only(resources, "node", NULL), "[]");
    assert_json(json_except(resources, "node", NULL), RESOURCES);
}
END_TEST

START_TEST(a_long_list_is_cut)
{
    AUTO_JSON json_object *resources = json_tokener_parse(RESOURCES);
    assert_text(json_join(resources, "node", ", ", 3), "a, b, a");
    assert_text(json_join(resources, "node", "; ", 2), "a; b and 1 more");
    assert_text(json_join(NULL, NULL, ", ", SIZE_MAX), "");
}
END_TEST

static int note_path(json_object *text, void *path)
{
    return text_equals(json_object_get_string(text), "end") ? 7 : !json_object_set_string(text, buffer_text(path));
}

START_TEST(texts_are_visited_with_their_paths)
{
    AUTO_JSON json_object *document = json_tokener_parse("{\"a\":[1,null,{\"b\":\"\"}],\"c\":[\"end\",\"\"]}");
    AUTO_BUFFER struct buffer path = { 0 };
    buffer_add(&path, "top");
    ck_assert_int_eq(json_each_text(document, &path, note_path, &path), 7);
    assert_json(json_ref(document), "{\"a\":[1,null,{\"b\":\"top.a[2].b\"}],\"c\":[\"end\",\"\"]}");
    ck_assert_str_eq(path.data, "top");
}
END_TEST

static json_object *to_place(json_object *value, const char *name, size_t index, const void *refused)
{
    if (!json_object_is_type(value, json_type_int))
        return json_map(value, to_place, refused);
    return text_equals(name, refused) ? NULL : name ? json_object_new_string(name) : json_object_new_uint64(index);
}

START_TEST(a_map_keeps_the_shape_or_fails_as_a_whole)
{
    AUTO_JSON json_object *document = json_tokener_parse("{\"a\":[null,7,{\"b\":7}],\"c\":true}");
    assert_json(json_map(document, to_place, NULL), "{\"a\":[null,1,{\"b\":\"b\"}],\"c\":true}");
    ck_assert_ptr_null(json_map(document, to_place, "b"));
}
END_TEST

START_TEST(a_loop_takes_nulls_and_obeys_continue_and_break)
{
    AUTO_JSON json_object *array = json_tokener_parse("[\"a\",null,7,\"end\",\"b\"]"), *seen = json_object_new_array();
    json_each_string(array, text) {
        if (!text)
            continue;
        if (text_equals(text, "end"))
            break;
        json_add_string(seen, text);
    }
    assert_json(json_ref(seen), "[\"a\",\"7\"]");
    json_each(NULL, element)
        ck_abort_msg("NULL has the element %s", json_object_get_string(element));
    json_each(json_at(array, 0), element)
        ck_abort_msg("a string has the element %s", json_object_get_string(element));
}
END_TEST

START_TEST(a_loop_evaluates_its_array_once_and_sees_it_grow)
{
    json_object *array = json_tokener_parse("[1,2]"), *once = array;
    json_each_while(STEAL(once), element, json_count(array) < 5)
        json_add(array, json_ref(element));
    assert_json(array, "[1,2,1,2,1]");
}
END_TEST

START_TEST(an_object_is_built_in_the_order_of_its_members)
{
    AUTO_JSON json_object *shared = json_tokener_parse("[1]");
    assert_json(json_build(JSON_TEXT("z", "a"), JSON_TEXT("null", NULL), JSON_OPTIONAL_TEXT("no", NULL),
                           JSON_OPTIONAL_REF("no", NULL), JSON_REF("list", shared),
                           JSON_OBJECT("in", JSON_INT("n", INT64_MIN), JSON_BOOL("b", 256))),
                "{\"z\":\"a\",\"null\":null,\"list\":[1],\"in\":{\"n\":-9223372036854775808,\"b\":true}}");
    ck_assert_int_eq(json_add_object(shared, JSON_OPTIONAL_TEXT("a", "")), 0);
    ck_assert_int_eq(json_set_format(json_at(shared, 1), "b", "%d%%", 5), 0);
    ck_assert_int_eq(json_add_format(shared, "%s", "c"), 0);
    assert_json(json_ref(shared), "[1,{\"a\":\"\",\"b\":\"5%\"},\"c\"]");
}
END_TEST

START_TEST(a_failed_build_releases_what_it_took_over)
{
    json_object *value = json_object_new_array();
    ck_assert_ptr_null(json_build(JSON_NEW("a", json_ref(value)), JSON_NEW("b", NULL), JSON_NEW("c", json_ref(value))));
    ck_assert_int_eq(json_fill(NULL, JSON_NEW("a", json_ref(value)), JSON_REF("b", value)), MEMORIES_NO_MEMORY);
    ck_assert_int_eq(json_object_put(value), 1);
}
END_TEST

START_TEST(steps_end_at_the_first_failure)
{
    AUTO_JSON json_object *list = json_object_new_array();
    int failed = FIRST_FAILURE(json_add_string(list, "a"), json_add_string(NULL, "b"), json_add_string(list, "c"));
    ck_assert_int_eq(failed, MEMORIES_NO_MEMORY);
    ck_assert_uint_eq(json_count(list), 1);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("json_list");
    tcase_add_test(tests, elements_are_found);
    tcase_add_test(tests, only_missing_elements_are_added);
    tcase_add_test(tests, a_required_package_is_there_once_and_a_shared_list_stays);
    tcase_add_test(tests, elements_without_a_name_are_passed_over);
    tcase_add_test(tests, a_set_divides_an_array_whatever_its_values);
    tcase_add_test(tests, a_long_list_is_cut);
    tcase_add_test(tests, texts_are_visited_with_their_paths);
    tcase_add_test(tests, a_map_keeps_the_shape_or_fails_as_a_whole);
    tcase_add_test(tests, a_loop_takes_nulls_and_obeys_continue_and_break);
    tcase_add_test(tests, a_loop_evaluates_its_array_once_and_sees_it_grow);
    tcase_add_test(tests, an_object_is_built_in_the_order_of_its_members);
    tcase_add_test(tests, a_failed_build_releases_what_it_took_over);
    tcase_add_test(tests, steps_end_at_the_first_failure);
    return run_tests(tests);
}
