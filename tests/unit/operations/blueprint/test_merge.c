/* test_merge.c - the three-way merge applies a change, and nothing else */
#include <check.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "operations/blueprint/merge.h"
#include "operations/blueprint/preserve.h"

static const struct {
    const char *kept, *before, *after, *merged, *conflict;
} cases[] = {
    { "{'a':1,'old':null}", "{'a':2,'new':1}", "{'a':2,'new':1,'b':3}", "{'a':1,'old':null,'b':3}", NULL },
    { "{'a':1,'b':1}", "{'a':2,'b':2}", "{'a':2}", "{'a':1}", NULL },
    { "{'a':{'b':1}}", "{'a':{'b':2}}", "{'a':{'b':3}}", "{'a':{'b':3}}", "a.b" },
    { "{'old':1}", "{'renamed':1}", "{'renamed':2}", "{'old':1}", "renamed" },
    { "[{'name':'b','v':1},{'name':'a'}]", "[{'name':'a'},{'name':'x'},{'name':'b','v':2}]",
      "[{'name':'first'},{'name':'a'},{'name':'x'},{'name':'c'},{'name':'b','v':2,'w':1}]",
      "[{'name':'first'},{'name':'b','v':1,'w':1},{'name':'a'},{'name':'c'}]", NULL },
    { "[{'path':'p','v':1}]", "[{'path':'p','v':2}]", "[{'path':'p','v':3}]", "[{'path':'p','v':3}]", "[p].v" },
    { "['etcd','--state','new']", "['etcd','--fast','--state','new']", "['sh','etcd','--fast','--state','existing']",
      "['sh','etcd','--state','existing']", NULL },
    { "['a','b']", "['A','b']", "['A','B']", "['a','B']", NULL },
    { "['a','x']", "['a']", "['a','y']", "['a','y']", "" },
    { "['v=1\\npeers=a\\n']", "['v=2\\npeers=a\\n']", "['v=2\\npeers=a,b\\n']", "['v=1\\npeers=a,b\\n']", NULL },
    { "{'t':'v=1 a'}", "{'t':'v=2 a'}", "{'t':'v=2 a,b'}", "{'t':'v=2 a,b'}", "t" },
};

static void assert_same(json_object *found, json_object *wanted)
{
    ck_assert_str_eq(json_object_to_json_string(found), json_object_to_json_string(wanted));
}

START_TEST(examples)
{
    AUTO_JSON json_object *kept = json_tokener_parse(cases[_i].kept), *before = json_tokener_parse(cases[_i].before);
    AUTO_JSON json_object *after = json_tokener_parse(cases[_i].after), *wanted = json_tokener_parse(cases[_i].merged);
    ck_assert(kept && before && after && wanted);

    AUTO_JSON json_object *conflicts = json_object_new_array();
    AUTO_JSON json_object *merged = merge_changes(kept, before, after, conflicts);
    assert_same(merged, wanted);
    ck_assert_pstr_eq(json_string_at(conflicts, 0), cases[_i].conflict);
}
END_TEST

/* The provider's next version renames an input, changes a default, adds a gate and a log, and drops the alarms. Node b
 * leaves, and node c comes. */
START_TEST(resources_of_another_provider_version)
{
    AUTO_JSON json_object *record = json_tokener_parse(
        "{'resources':[{'key':'pool','inputs':{'members':'a,b'}},{'key':'a','inputs':{'size':1}},"
        "{'key':'b','inputs':{'size':1}},{'key':'alarm/a','node':'a'},{'key':'alarm/b','node':'b'}]}");
    AUTO_JSON json_object *baseline = json_tokener_parse(
        "[{'key':'gate'},{'key':'log'},{'key':'pool','inputs':{'targets':'a,b'}},"
        "{'key':'a','inputs':{'size':2},'depends_on':['gate']},{'key':'b','inputs':{'size':2},'depends_on':['gate']}]");
    AUTO_BLUEPRINT struct blueprint blueprint = { .preserved = record };
    blueprint.spec = json_tokener_parse("{'nodes':[{'name':'a'},{'name':'c'}]}");
    blueprint.resources = json_tokener_parse(
        "[{'key':'gate'},{'key':'log'},{'key':'pool','inputs':{'targets':'a,c'}},"
        "{'key':'a','inputs':{'size':2},'depends_on':['gate']},{'key':'c','inputs':{'size':2},'depends_on':['gate']}]");
    AUTO_JSON json_object *wanted = json_tokener_parse(
        "[{'key':'pool','inputs':{'targets':'a,c'}},{'key':'a','inputs':{'size':1}},"
        "{'key':'c','inputs':{'size':2},'depends_on':['gate']},{'key':'gate'},{'key':'alarm/a','node':'a'}]");

    ck_assert_int_eq(preserve_resources(&blueprint, baseline), 0);
    assert_same(blueprint.resources, wanted);
}
END_TEST

static void add_words(json_object *array, const char *prefix, int place, int count)
{
    for (int i = 0; i < count; i++)
        ck_assert_int_eq(json_add_format(array, "%s %d %d", prefix, place, i), 0);
}

/* Between shared words, either side inserts, replaces or removes some. _i is the seed. */
START_TEST(separate_edits_are_both_kept)
{
    unsigned seed = (unsigned)_i;
    AUTO_JSON json_object *kept = json_object_new_array(), *before = json_object_new_array();
    AUTO_JSON json_object *after = json_object_new_array(), *wanted = json_object_new_array();
    json_object *all[] = { kept, before, after, wanted };
    for (int place = 0; place < 30; place++) {
        int old_count = rand_r(&seed) % 3, new_count = rand_r(&seed) % 3;
        json_object *edited = rand_r(&seed) % 2 ? kept : after;
        for (size_t i = 0; i < ARRAY_COUNT(all); i++) {
            bool is_edited = all[i] == edited || all[i] == wanted;
            add_words(all[i], "shared", place, place > 0);
            add_words(all[i], is_edited ? "new" : "old", place, is_edited ? new_count : old_count);
        }
    }

    AUTO_JSON json_object *conflicts = json_object_new_array();
    AUTO_JSON json_object *merged = merge_changes(kept, before, after, conflicts);
    assert_same(merged, wanted);
    ck_assert_uint_eq(json_count(conflicts), 0);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("merge");
    tcase_add_loop_test(tests, examples, 0, ARRAY_COUNT(cases));
    tcase_add_test(tests, resources_of_another_provider_version);
    tcase_add_loop_test(tests, separate_edits_are_both_kept, 0, 10);
    Suite *suite = suite_create("blueprint");
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
