/* test_versions.c - the order of versions, and which release has written a record */
#include <check.h>
#include <stdlib.h>

#include "operations/record/defaults.h"
#include "operations/record/software.h"

START_TEST(versions_are_ordered)
{
    static const char *const rising[] = { "0.9", "1.2.0-rc.2", "1.2-rc.10", "v1.2", "1.2.1", "1.10", "2" };
    for (size_t i = 0; i < ARRAY_COUNT(rising); i++)
        for (size_t j = 0; j < ARRAY_COUNT(rising); j++)
            ck_assert_msg(software_is_older(rising[i], rising[j]) == (i < j), "%s, %s", rising[i], rising[j]);

    static const char *const unordered[] = { "1.2",     "1.2.0",       "1.2.0+7", "nightly", "3d0748b0",
                                             "1234567", "1.2.0.post1", "",        NULL };
    for (size_t i = 0; i < ARRAY_COUNT(unordered); i++)
        for (size_t j = 0; j < ARRAY_COUNT(unordered); j++)
            ck_assert_msg(!software_is_older(unordered[i], unordered[j]), "%zu, %zu", i, j);
}
END_TEST

#define WITH_GATEWAY(files) \
    "'spec':{'nodes':[{'bootstrap':{'shipment':{'services':[{'name':'memories-gateway'}],'files':[" files "]}}}]}"

static const struct {
    const char *defaults, *record;
} records[] = {
    { "1.0", "{'topology':'swarmed','provider':'local','spec':{'nodes':[{}]}}" },
    { "1.1", "{'topology':'swarmed','provider':'aws','spec':{'nodes':[{},{'lasting_data':true}]}}" },
    { "1.2", "{'topology':'swarmed','provider':'local','spec':{'memories_defaults':'1.2'}}" },
    { "1.0", "{'topology':'other','provider':'ssh','spec':{},'choices':{}}" },
    { "1.1", "{'topology':'other','provider':'ssh','spec':{},'choices':{'ipv6':true}}" },
    { "1.0", "{'topology':'other','provider':'gcp','spec':{}}" },
    { "1.1", "{'topology':'other','provider':'gcp','spec':{'login_key':true}}" },
    { "1.1", "{'topology':'other','provider':'aws','spec':{},'config':{'login_key':false}}" },
    { "1.0", "{'topology':'other','provider':'local'," WITH_GATEWAY("") "}" },
    { "1.1", "{'topology':'other','provider':'local'," WITH_GATEWAY("{'path':'%c/gateway/memories-gateway'}") "}" },
    { "1.1", "{'topology':'other','provider':'local','spec':{}}" },
};

START_TEST(a_record_has_the_defaults_of_its_release)
{
    AUTO_JSON json_object *record = json_tokener_parse(records[_i].record);
    ck_assert_int_eq(defaults_complete(record), 0);
    ck_assert_pstr_eq(json_get_string(json_get(record, "spec"), "memories_defaults"), records[_i].defaults);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("versions");
    tcase_add_test(tests, versions_are_ordered);
    tcase_add_loop_test(tests, a_record_has_the_defaults_of_its_release, 0, ARRAY_COUNT(records));
    Suite *suite = suite_create("record");
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
