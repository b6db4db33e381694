/* test_lineage.c - when data count as lost, which copy is the best, and which one can be spared */
#include <check.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "operations/record/lineage.h"

#define RECORDED "{'lineage': 'A', 'revision': 40}"
#define LOST "'lineage': 'A', 'revision': 40, 'lost': true"

#define COPY(node, lineage, revision, more) \
    "{'node': '" node "', 'lineage': '" lineage "', 'revision': " #revision more "}"
#define CURRENT(node, lineage, revision) COPY(node, lineage, revision, ", 'current': true")
#define BEHIND(node, lineage, revision) COPY(node, lineage, revision, "")
#define REPLICA(node, lineage, revision) COPY(node, lineage, revision, ", 'backup_only': true")
#define DIFFERS(node) COPY(node, "A", 40, ", 'current': true, 'damaged': true")
#define NONE(node) "{'node': '" node "', 'lineage': null}"
#define UNKNOWN(node) "{'node': '" node "'}"

static json_object *parse(const char *text)
{
    json_object *json = json_tokener_parse(text);
    ck_assert_msg(json, "%s is not JSON", text);
    return json;
}

static const struct {
    const char *before, *copies, *after;
} looks[] = {
    /* adoption */
    { "{}", "[" CURRENT("a", "A", 40) "," BEHIND("b", "A", 7) "]", RECORDED },
    { "{}", "[" CURRENT("a", "A", 40) "," UNKNOWN("b") "]", "{}" },
    { "{}", "[" CURRENT("a", "B", 1) "," CURRENT("b", "B", 1) "," BEHIND("c", "A", 40) "]", "{}" },
    { "{}", "[" CURRENT("a", "B", 1) "," REPLICA("b", "A", 40) "]", "{}" },
    { "{'given_up': true}", "[" CURRENT("a", "A", 40) "," REPLICA("b", "Z", 90) "]", RECORDED },
    /* progress: only current copies count, and one that was asked a moment earlier has lost nothing */
    { RECORDED, "[" CURRENT("a", "A", 41) "," CURRENT("b", "A", 45) "]", "{'lineage': 'A', 'revision': 41}" },
    { RECORDED, "[" CURRENT("a", "A", 39) "," CURRENT("b", "A", 45) "]", "{'lineage': 'A', 'revision': 45}" },
    /* the others would seem to have gone back once a member is replaced that has applied writes twice */
    { RECORDED, "[" CURRENT("a", "A", 47) "," CURRENT("b", "A", 40) "," CURRENT("c", "A", 40) "]", RECORDED },
    { RECORDED, "[" UNKNOWN("a") "," BEHIND("b", "A", 99) "," BEHIND("c", "A", 3) "]", RECORDED },
    { RECORDED, "[" NONE("a") "," CURRENT("b", "A", 40) "," CURRENT("c", "A", 40) "]", RECORDED },
    { RECORDED, "[" NONE("a") "," UNKNOWN("b") "," BEHIND("c", "A", 40) "]", RECORDED },
    /* losses, which writes don't hide */
    { RECORDED, "[" CURRENT("a", "B", 900) "]", "{" LOST "}" },
    { RECORDED, "[" NONE("a") "]", "{" LOST "}" },
    { RECORDED, "[" NONE("a") "," NONE("b") "," BEHIND("c", "A", 39) "]", "{" LOST ", 'best': 'c'}" },
    { RECORDED, "[" NONE("a") "," REPLICA("b", "A", 38) "," REPLICA("c", "A", 39) "]", "{" LOST ", 'best': 'c'}" },
    { RECORDED, "[" CURRENT("a", "A", 2) "]", "{" LOST ", 'went_back_to': 2}" },
    { "{" LOST ", 'went_back_to': 2}", "[" CURRENT("a", "A", 900) "]", "{" LOST ", 'went_back_to': 2}" },
    { "{" LOST ", 'best': 'b'}", "[" UNKNOWN("a") "," UNKNOWN("b") "]", "{" LOST "}" },
    /* a disk that was not mounted */
    { "{" LOST "}", "[" CURRENT("a", "A", 40) "]", RECORDED },
    /* damage lasts until the next comparison */
    { RECORDED, "[" DIFFERS("a") "," CURRENT("b", "A", 40) "]", "{'lineage': 'A', 'revision': 40, 'damaged': ['a']}" },
    { "{'lineage': 'A', 'damaged': ['a']}", "[" UNKNOWN("a") "]", "{'lineage': 'A', 'damaged': ['a']}" },
    { "{'lineage': 'A', 'damaged': ['a']}", "[" COPY("a", "A", 40, ", 'current': true, 'damaged': false") "]",
      RECORDED },
};

START_TEST(a_look_updates_the_record)
{
    AUTO_JSON json_object *set = parse(looks[_i].before), *copies = parse(looks[_i].copies);
    AUTO_JSON json_object *expected = parse(looks[_i].after);
    ck_assert_int_eq(lineage_observe(set, copies, true), 0);
    json_object_object_del(set, "successor");
    ck_assert_msg(json_equal(set, expected), "%s", json_object_to_json_string(set));
}
END_TEST

START_TEST(what_follows_a_loss_can_be_lost_too)
{
    static const struct {
        const char *copies;
        int64_t losses;
    } steps[] = {
        { "[" CURRENT("a", "A", 2) "]", 1 }, { "[" CURRENT("a", "A", 9) "]", 1 }, { "[" UNKNOWN("a") "]", 1 },
        { "[" CURRENT("a", "A", 2) "]", 2 }, { "[" CURRENT("a", "B", 7) "]", 3 }, { "[" CURRENT("a", "B", 8) "]", 3 },
    };
    AUTO_JSON json_object *set = parse(RECORDED);
    for (size_t i = 0; i < ARRAY_COUNT(steps); i++) {
        AUTO_JSON json_object *copies = parse(steps[i].copies);
        ck_assert_int_eq(lineage_observe(set, copies, true), 0);
        ck_assert_int_eq(lineage_losses(set), steps[i].losses);
    }
}
END_TEST

START_TEST(nothing_is_adopted_before_work_has_ended)
{
    AUTO_JSON json_object *set = parse("{'given_up': true}"), *copies = parse("[" CURRENT("a", "A", 40) "]");
    ck_assert_int_eq(lineage_observe(set, copies, false), 0);
    ck_assert_ptr_null(json_get(set, "lineage"));
}
END_TEST

/* The node "a" leaves, and "z" if it is there. */
static const struct {
    const char *set, *copies;
    bool can_spare;
} departures[] = {
    { RECORDED, "[" NONE("a") "]", true },
    { RECORDED, "[" CURRENT("a", "A", 40) "]", false },
    { RECORDED, "[" CURRENT("a", "A", 45) "," CURRENT("b", "A", 41) "]", true },
    { RECORDED, "[" UNKNOWN("a") "," CURRENT("b", "A", 40) "]", true },
    { RECORDED, "[" UNKNOWN("a") "," CURRENT("z", "A", 40) "]", false },
    { RECORDED, "[" UNKNOWN("a") "," BEHIND("b", "A", 40) "]", false },
    { RECORDED, "[" UNKNOWN("a") "," DIFFERS("b") "]", false },
    { RECORDED, "[" DIFFERS("a") "," CURRENT("b", "A", 40) "]", true },
    { RECORDED, "[" BEHIND("a", "A", 40) "," CURRENT("b", "B", 900) "," CURRENT("c", "B", 900) "]", false },
    { RECORDED, "[" UNKNOWN("a") "," CURRENT("b", "A", 2) "," CURRENT("c", "A", 2) "]", false },
    { "{" LOST ", 'went_back_to': 2}", "[" BEHIND("a", "A", 40) "," CURRENT("b", "A", 900) "]", false },
    { RECORDED, "[" CURRENT("a", "A", 40) "," REPLICA("b", "A", 40) "]", false },
    { RECORDED, "[" REPLICA("a", "A", 40) "," NONE("b") "," REPLICA("c", "A", 39) "]", false },
    { RECORDED, "[" REPLICA("a", "A", 39) "," NONE("b") "," REPLICA("c", "A", 40) "]", true },
    /* a deployment that had lost a node before its data were first seen */
    { "{}", "[" UNKNOWN("a") "," CURRENT("b", "A", 40) "]", true },
    { "{}", "[" BEHIND("a", "A", 40) "," CURRENT("b", "B", 900) "]", false },
};

START_TEST(a_copy_is_spared_only_for_one_that_is_as_good)
{
    AUTO_JSON json_object *set = parse(departures[_i].set), *copies = parse(departures[_i].copies);
    AUTO_JSON json_object *leaving = parse("{'a': true, 'z': false}");
    ck_assert_int_eq(lineage_observe(set, copies, true), 0);
    ck_assert_int_eq(lineage_can_spare(set, copies, json_at(copies, 0), leaving), departures[_i].can_spare);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("lineage");
    tcase_add_loop_test(tests, a_look_updates_the_record, 0, ARRAY_COUNT(looks));
    tcase_add_test(tests, what_follows_a_loss_can_be_lost_too);
    tcase_add_test(tests, nothing_is_adopted_before_work_has_ended);
    tcase_add_loop_test(tests, a_copy_is_spared_only_for_one_that_is_as_good, 0, ARRAY_COUNT(departures));
    Suite *suite = suite_create("record");
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
