/* test_gate.c - whose turn it is, and when the others can't bear one */
#include <check.h>
#include <stdlib.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "operations/converge/gate.h"

/* Members are named a, b, c, … by their place in a text of these letters. */
static const char *member_of(char letter)
{
    switch (letter) {
    case 'V':
        return "{'healthy': true, 'voting': true}";
    case 'L':
        return "{'healthy': true, 'voting': true, 'restart_last': true}";
    case 'x': /* a voter that does not answer */
        return "{'healthy': false, 'voting': false}";
    case 'e': /* a voter that answers, and has no leader */
        return "{'healthy': false, 'voting': false, 'reached': true}";
    case 's': /* it votes, but its database does not work */
        return "{'healthy': false, 'voting': true, 'bootstrapped': true}";
    case 'W': /* without a vote, as a worker */
        return "{'healthy': true}";
    default:
        return "{'healthy': false}";
    }
}

static const struct {
    const char *members, *waiting;
    size_t at_once;
    bool is_settled;
    const char *turn;
} cases[] = {
    { "VVV", "abc", 1, false, "a" },
    { "LVV", "abc", 1, false, "b" },
    { "LVV", "a", 1, false, "a" },
    { "VVV", "cb", 1, false, "c" },
    { "VV", "ab", 1, false, "a" }, /* it has no better moment */
    { "VVx", "abc", 1, false, "c" },
    { "xVV", "bc", 1, false, "" }, /* an update that was interrupted */
    { "xVV", "bc", 1, true, "" },
    { "xVVVV", "bcde", 1, false, "b" },
    { "xVVVV", "bcde", 2, false, "b" },
    { "xVVVV", "abcde", 0, false, "ab" },
    { "xxVVV", "cde", 1, true, "" },
    /* An election is waited for. A majority that is lost is not, nor does a member matter that does not answer. */
    { "xee", "bc", 1, false, "" },
    { "xee", "bc", 1, true, "b" },
    { "eex", "abc", 1, false, "c" },
    { "xxx", "abc", 0, false, "abc" },
    /* Votes and work each need their majority. */
    { "sVV", "bc", 1, true, "" },
    { "VVs", "abc", 1, false, "c" },
    { "xsV", "bc", 1, true, "" },
    { "Vss", "bc", 0, true, "b" },
    { "VVsss", "b", 1, true, "" },   /* a primary and one standby still take commits */
    { "VVV", "abc", 0, false, "a" }, /* healing, for faults that the topology does not see */
    /* Workers neither need a majority nor make one. */
    { "xVVWW", "bd", 1, false, "d" },
    { "VwwW", "ad", 1, false, "d" },
    { "VwwW", "a", 1, false, "a" },
    /* Without votes, most of the members have to work. */
    { "WWw", "abc", 1, false, "c" },
    { "WWw", "ab", 1, true, "" },
    { "WWWWw", "ab", 1, false, "a" },
    { "xVV", "z", 1, false, "z" }, /* no member */
};

START_TEST(the_others_can_bear_a_turn)
{
    AUTO_JSON json_object *members = json_object_new_array(), *waiting = json_object_new_array();
    for (size_t i = 0; cases[_i].members[i]; i++) {
        json_object *member = json_tokener_parse(member_of(cases[_i].members[i]));
        ck_assert(!json_set_string(member, "name", (char[]){ (char)('a' + i), 0 }) && !json_add(members, member));
    }
    for (const char *name = cases[_i].waiting; *name; name++)
        ck_assert(!json_add_string(waiting, (char[]){ *name, 0 }));
    const struct gate gate = { .waiting = waiting, .at_once = cases[_i].at_once };
    AUTO_JSON json_object *turn = gate_choose(&gate, members, cases[_i].is_settled);
    ck_assert_ptr_nonnull(turn);
    AUTO_BUFFER struct buffer names = { 0 };
    json_each_member(turn, name, unused) {
        buffer_add(&names, name);
    }
    ck_assert_str_eq(names.length ? names.data : "", cases[_i].turn);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("gate");
    tcase_add_loop_test(tests, the_others_can_bear_a_turn, 0, ARRAY_COUNT(cases));
    Suite *suite = suite_create("converge");
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
