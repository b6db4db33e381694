/* test_search.c - what is sought in documents and texts is found, and NULL finds nothing */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "tests/unit/common/service/fixture.h"

START_TEST(the_first_element_with_the_string_is_found)
{
    AUTO_JSON json_object *array = json_tokener_parse("[null, 1, {}, {\"k\": 1}, {\"k\": \"1\"}, {\"k\": \"1\"}]");
    ck_assert_ptr_eq(json_find(array, "k", "1"), json_at(array, 4));
    ck_assert(!json_find(array, "k", "2") && !json_find(array, "k", NULL) && !json_find(NULL, "k", "1"));
    ck_assert(json_says(json_at(array, 4), "k", "1") && !json_says(json_at(array, 3), "k", "1"));
}
END_TEST

START_TEST(texts_are_found_by_their_beginning_and_in_lists)
{
    const char *const list[] = { "a", "b", NULL };
    ck_assert_str_eq(text_after("a:b", "a:"), "b");
    ck_assert(!text_after("a", "a:") && !text_after(NULL, ""));
    ck_assert(text_is_among("b", list, 2) && !text_is_among("b", list, 1) && !text_is_among(NULL, list, 3));
    ck_assert(text_is_listed("b", list) && !text_is_listed("c", list) && !text_is_listed("a", NULL));
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("search");
    tcase_add_test(tests, the_first_element_with_the_string_is_found);
    tcase_add_test(tests, texts_are_found_by_their_beginning_and_in_lists);
    return run_tests(tests);
}
