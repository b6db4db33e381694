/*
 * test_rules.c - what healing decides by a series of statuses
 *
 * A cluster is written as a word for each member, whose name is "n" and its number. A word that begins with "w:" is a
 * member without a vote.
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/base/clock.h"
#include "agent/healing/rules.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

#define AFTER_MS (2 * MINUTE_MS)
#define LOOK_MS (30 * SECOND_MS)

static const struct {
    const char *word, *state;
    bool is_voting;
    const char *more;
} kinds[] = {
    { "ok", "ready", true, "{'healthy':true}" },
    { "off", "stopped", false, "{}" },
    { "lost", "lost", false, "{}" },
    { "broken", "broken", false, "{}" },
    { "pending", "pending", false, "{}" },
    { "planned", "planned", false, "{}" },
    { "unknown", "unknown", false, "{}" },
    { "starting", "ready", false, "{'reached':true,'starting':true}" },
    { "halted", "ready", false, "{'reached':true,'program':'halted'}" },
    { "crashing", "ready", false, "{'reached':true,'program':'crashing'}" },
    { "outdated", "ready", false, "{'reached':true,'program':'crashing','outdated':true}" },
    { "ended", "ready", false, "{'reached':true,'program':'ended'}" },
    { "waiting", "ready", false, "{'reached':true,'program':'waiting'}" },
    { "launching", "ready", false, "{'reached':true,'program':'waiting','starting':true}" },
    { "server", "ready", true, "{'reached':true,'program':'halted'}" }, /* another program than the one that votes */
    { "hung", "ready", false, "{'reached':true}" },
    { "blocked", "ready", false, "{'reached':true,'path_fault':true}" },
    { "cut", "ready", false, "{'seen_by_peers':false}" },
    { "seen", "ready", false, "{'seen_by_peers':true,'reached':true}" },
    { "unheard", "ready", false, "{'seen_by_peers':true,'heard':'7'}" },
    { "heard", "ready", false, "{'seen_by_peers':true}" }, /* something else at each look */
    { "silent", "ready", false, "{}" },
};

static json_object *state, *status;
static struct triage triage;
static int64_t now_ms;
static bool is_untried;
static const char *data; /* of the status; or NULL */
static const char *conditions;

static void set_up(void)
{
    state = json_object_new_object();
    now_ms = 1000 * DAY_MS;
    is_untried = false;
    data = NULL;
    conditions = "[]";
}

static void drop_look(void)
{
    free(STEAL(triage.patients));
    json_object_put(STEAL(status));
}

static void tear_down(void)
{
    drop_look();
    json_object_put(state);
}

static json_object *member_new(const char *word, size_t number)
{
    bool votes = strncmp(word, "w:", 2) != 0;
    size_t kind = 0;
    while (strcmp(kinds[kind].word, votes ? word : word + 2) != 0)
        ck_assert_uint_lt(++kind, ARRAY_COUNT(kinds));
    json_object *member = json_tokener_parse(kinds[kind].more);
    char name[32];
    snprintf(name, sizeof name, "n%zu", number);
    json_set_string(member, "name", name);
    json_set_string(member, "state", kinds[kind].state);
    json_set_bool(member, "healthy", json_get_bool(member, "healthy", false));
    if (strcmp(word, "heard") == 0)
        json_set_string(member, "heard", clock_time_text(now_ms).text);
    if (votes)
        json_set_bool(member, "voting", kinds[kind].is_voting);
    return member;
}

/* The decisions of those that are not well; valid until the next call. */
static const char *decisions(void)
{
    static const char *const words[] = { "wait", "start", "restart", "replace" };
    static char text[256];
    size_t length = 0;
    text[0] = '\0';
    for (size_t i = 0; i < triage.count && length < sizeof text; i++) {
        enum decision decision = triage.patients[i].decision;
        const char *word = decision < DECISION_FIRST_REFUSAL ? words[decision] : strchr(refusal_key(decision), '/') + 1;
        length += (size_t)snprintf(text + length, sizeof text - length, "%s%s", i ? " " : "", word);
    }
    return text;
}

/* The state goes through its text, as it does between two visits. */
static const char *look_after(int64_t ms, const char *cluster)
{
    drop_look();
    AUTO_JSON json_object *former = state;
    state = json_tokener_parse(json_object_to_json_string(former));
    status = json_object_new_object();
    json_set_bool(status, "untried", is_untried);
    json_set(status, "health_conditions", json_tokener_parse(conditions));
    json_set(status, "data", data ? json_tokener_parse(data) : NULL);
    json_object *members = json_set_new_array(status, "members");
    AUTO_FREE char *words = strdup(cluster);
    for (char *rest = words; rest;)
        json_add(members, member_new(strsep(&rest, " "), json_count(members) + 1));
    ck_assert(triage_make(&triage, state, status, now_ms += ms, AFTER_MS));
    return decisions();
}

/* Looks for so long, and gives no remedy. */
static const char *watch(int minutes, const char *cluster)
{
    for (int i = 0; i <= 2 * minutes; i++)
        look_after(LOOK_MS, cluster);
    return decisions();
}

static void treat(void)
{
    for (size_t i = 0; i < triage.count; i++)
        if (triage.patients[i].decision != DECISION_WAIT && triage.patients[i].decision < DECISION_FIRST_REFUSAL)
            history_count_remedy(&triage.patients[i], 1);
}

#define EXPECT(minutes, cluster, wanted) ck_assert_str_eq(watch(minutes, cluster), wanted)
#define TREAT(minutes, cluster, wanted)   \
    do {                                  \
        EXPECT(minutes, cluster, wanted); \
        treat();                          \
    } while (0)

static const struct {
    const char *cluster, *decisions;
} first_decisions[] = {
    { "ok ok ok", "" },
    { "ok ok off", "start" },
    { "ok ok lost", "replace" },
    { "ok ok broken", "replace" },
    { "ok ok halted", "restart" },
    { "ok ok crashing", "restart" },
    { "ok ok outdated", "outdated" },
    { "ok ok hung", "restart" },
    { "ok ok cut", "restart" },
    { "ok ok heard", "seen-by-peers" },
    { "ok ok pending", "wait" },
    { "ok ok unknown", "wait" },
    { "ok ok starting", "wait" },
    { "ok ok ended", "ended" },
    { "ok ok waiting", "waiting" },
    { "ok ok launching", "wait" },
    { "ok ok ok lost lost", "replace replace" },
    { "ok ok ok off cut", "start restart" },
    /* The milder remedy comes first. */
    { "ok ok ok lost halted", "wait restart" },
    { "ok ok ok lost off", "wait start" },
    /* A node that has not been created holds nothing up. */
    { "ok w:lost w:planned", "replace wait" },
    { "hung lost w:planned", "no-majority no-majority wait" },
    /* This machine may be cut off. */
    { "ok ok seen", "seen-by-peers" },
    { "ok ok silent", "unreached" },
    { "silent silent silent", "unreached unreached unreached" },
    { "silent silent lost", "unreached unreached no-majority" },
    { "silent w:silent w:silent", "unreached unreached unreached" },
    { "w:silent", "unreached" },
    /* Without a majority, only what the provider has seen is repaired, and nothing is replaced. */
    { "hung lost lost", "no-majority no-majority no-majority" },
    { "ok silent silent", "no-majority no-majority" },
    { "hung off off", "wait start start" },
    { "hung halted lost", "wait restart wait" },
    { "hung lost lost w:lost", "no-majority no-majority no-majority no-majority" },
    { "ok ok lost lost", "no-majority no-majority" },
    /* Members that vote are restarted as far as the majority can spare them. */
    { "server server server", "restart wait wait" },
    { "server server server ok ok", "restart restart wait" },
    { "server ok seen", "needed seen-by-peers" },
    { "server ok", "needed" },
    /* One node alone. */
    { "server", "restart" },
    { "hung", "restart" },
    { "blocked", "unreached" },
    { "w:hung", "restart" },
    { "w:cut", "restart" },
    { "w:lost", "replace" }, /* whose plan tells of its data */
};

START_TEST(a_node_with_a_replica_of_lost_data_is_not_restarted)
{
    data = "{'notes': {'lost': true, 'copies': [{'node': 'n2'}, {'node': 'n3', 'backup_only': true}]}}";
    EXPECT(2, "ok w:hung w:hung", "restart unsaved");
    data = "{'notes': {'copies': [{'node': 'n2'}, {'node': 'n3', 'backup_only': true}]}}";
    EXPECT(0, "ok w:hung w:hung", "restart restart");
}
END_TEST

START_TEST(peers_that_hear_nothing_of_a_member_do_not_see_it)
{
    EXPECT(3, "ok ok unheard", "restart");
}
END_TEST

START_TEST(each_fault_has_its_first_decision)
{
    const char *cluster = first_decisions[_i].cluster;
    for (int64_t ms = 0; ms < AFTER_MS; ms += LOOK_MS) {
        look_after(LOOK_MS, cluster);
        ck_assert_uint_eq(triage.decisions[DECISION_WAIT], triage.count);
    }
    ck_assert_msg(!strcmp(look_after(LOOK_MS, cluster), first_decisions[_i].decisions), "%s: %s", cluster, decisions());
}
END_TEST

START_TEST(nothing_is_kept_of_nodes_that_are_well)
{
    EXPECT(1, "ok ok hung", "wait");
    ck_assert_int_eq(triage.due_in_ms, MINUTE_MS);
    EXPECT(0, "ok ok ok", "");
    ck_assert_str_eq(json_object_to_json_string(state), "{ }");
    TREAT(2, "ok ok off", "start");
    EXPECT(9, "ok ok ok", "");
    ck_assert_ptr_nonnull(json_get(state, "nodes"));
    EXPECT(1, "ok ok ok", "");
    ck_assert_str_eq(json_object_to_json_string(state), "{ }");
    TREAT(2, "ok ok ok w:off", "start");
    EXPECT(0, "ok ok ok", ""); /* it has left */
    ck_assert_str_eq(json_object_to_json_string(state), "{ }");
}
END_TEST

START_TEST(evidence_is_consecutive)
{
    static const char *const between[] = { "ok ok ok", "ok ok off", "ok ok seen", "silent silent silent", NULL };
    EXPECT(10, "ok ok cut", "restart");
    if (between[_i])
        look_after(LOOK_MS, between[_i]);
    else
        history_interrupt(state);
    EXPECT(1, "ok ok cut", "wait");
    EXPECT(1, "ok ok cut", "restart");
}
END_TEST

START_TEST(a_program_that_fails_in_several_ways_adds_up)
{
    EXPECT(1, "ok ok hung", "wait");
    EXPECT(10, "ok ok starting", "wait");
    ck_assert_str_eq(look_after(LOOK_MS, "ok ok crashing"), "wait");
    ck_assert_str_eq(look_after(LOOK_MS, "ok ok halted"), "restart");
}
END_TEST

START_TEST(time_without_a_look_is_no_evidence)
{
    look_after(0, "ok ok lost");
    ck_assert_str_eq(look_after(DAY_MS, "ok ok lost"), "wait");
    ck_assert_str_eq(look_after(-2 * DAY_MS, "ok ok lost"), "wait");
    ck_assert_str_eq(look_after(LOOK_MS, "ok ok lost"), "wait");
    ck_assert_str_eq(look_after(LOOK_MS, "ok ok lost"), "replace");
}
END_TEST

START_TEST(remedies_get_stronger_and_end)
{
    TREAT(2, "ok ok off", "start");
    EXPECT(4, "ok ok crashing", "wait");
    TREAT(1, "ok ok crashing", "restart");
    EXPECT(4, "ok ok crashing", "wait");
    TREAT(1, "ok ok crashing", "replace");
    EXPECT(24 * 60, "ok ok crashing", "no-help");
    /* A good moment earns it a restart, and a long time another machine. */
    EXPECT(1, "ok ok ok", "");
    TREAT(2, "ok ok crashing", "restart");
    EXPECT(5, "ok ok crashing", "no-help");
    EXPECT(10, "ok ok ok", "");
    TREAT(2, "ok ok crashing", "restart");
    EXPECT(5, "ok ok crashing", "replace");
}
END_TEST

static const struct {
    const char *cluster, *decisions;
} after_restarts[] = {
    { "ok ok cut", "replace" },
    { "ok w:cut", "replace" },
    { "server ok ok", "replace" },
    { "ok w:crashing w:crashing", "no-help no-help" },
    { "hung halted halted", "no-majority no-majority no-majority" },
    { "hung", "no-help" },
    { "server", "no-help" },
    { "w:hung", "no-help" },
    { "w:ok w:ok w:hung", "no-help" }, /* a topology that tells of no majority */
};

START_TEST(a_node_that_runs_is_replaced_only_among_many_that_are_well)
{
    watch(2, after_restarts[_i].cluster);
    ck_assert_uint_gt(triage.decisions[DECISION_RESTART], 0);
    treat();
    EXPECT(5, after_restarts[_i].cluster, after_restarts[_i].decisions);
}
END_TEST

START_TEST(a_node_that_stays_off_is_replaced_or_started_for_ever)
{
    const char *cluster = _i ? "ok off" : "ok ok off";
    for (int i = 0; i < 3; i++)
        TREAT(2, cluster, "start");
    TREAT(2, cluster, _i ? "start" : "replace");
    EXPECT(2, cluster, "start");
}
END_TEST

START_TEST(lost_nodes_are_always_replaced_and_broken_ones_three_times)
{
    const char *cluster = _i ? "ok ok lost" : "ok ok broken";
    for (int i = 0; i < 3; i++)
        TREAT(2, cluster, "replace");
    EXPECT(2, cluster, _i ? "replace" : "no-help");
}
END_TEST

START_TEST(a_replacement_that_did_not_begin_does_not_count)
{
    TREAT(2, "ok ok cut", "restart");
    TREAT(5, "ok ok cut", "replace");
    history_count_remedy(&triage.patients[0], -1);
    EXPECT(0, "ok ok cut", "replace");
}
END_TEST

START_TEST(the_only_copy_stays)
{
    EXPECT(2, "ok w:lost w:lost", "replace replace");
    history_note_only_copy(&triage.patients[0], now_ms);
    EXPECT(50, "ok w:lost w:lost", "only-copy wait");
    EXPECT(2, "ok w:lost w:lost w:off", "only-copy wait start");
    EXPECT(10, "ok w:lost w:lost w:ok", "replace replace"); /* the plan is asked again */
}
END_TEST

START_TEST(a_disk_with_the_only_copy_stays_for_ever)
{
    TREAT(2, "ok w:cut", "restart");
    EXPECT(5, "ok w:cut", "replace");
    history_note_only_copy(&triage.patients[0], now_ms);
    EXPECT(25 * 60, "ok w:cut", "only-copy");
}
END_TEST

START_TEST(a_replacement_waits_for_other_nodes_but_not_for_ever)
{
    EXPECT(1, "ok w:lost w:ok", "wait");
    EXPECT(1, "ok w:lost w:lost", "wait wait");
    EXPECT(1, "ok w:lost w:lost", "replace replace");
    EXPECT(1, "ok w:lost w:lost w:pending", "wait wait wait");
    EXPECT(4, "ok w:lost w:lost w:pending", "replace replace wait");
}
END_TEST

START_TEST(what_a_failed_update_may_have_caused_is_left_alone)
{
    is_untried = true;
    EXPECT(2, "ok ok ok w:crashing w:hung w:halted w:off", "untried untried restart start");
}
END_TEST

START_TEST(no_restart_for_a_fault_that_needs_an_operator)
{
    conditions = "[{'part': 'database', 'state': 'degraded', 'needs_operator': true}]";
    EXPECT(10, "crashing", "wait");

    conditions = "[{'part': 'data', 'state': 'warning', 'needs_operator': true}]";
    EXPECT(10, "crashing", "restart");

    conditions = "[{'part': 'uses', 'state': 'degraded', 'needs_operator': true}]";
    EXPECT(10, "hung", "wait");

    conditions = "[{'part': 'database', 'state': 'degraded', 'needs_operator': true}]"; /* it could serve reads */
    EXPECT(10, "hung", "restart");
}
END_TEST

START_TEST(texts_name_nodes_reasons_and_commands)
{
    EXPECT(2, "ok ok ok off w:halted w:seen", "start restart seen-by-peers");
    AUTO_FREE char *reason = remedies_text(&triage), *refusal = refusal_text(&triage, DECISION_SEEN_BY_PEERS, "x");
    ck_assert_str_eq(reason, "starting n4, which has been off for 2m; restarting n5, which has been halted for 2m");
    ck_assert_str_eq(
        refusal, "the agent does not heal n6, which has been unreachable for 2m: the other cluster members report no "
                 "problem, so the fault may be in the network path from the agent's machine; "
                 "if the network works, restart the node "
                 "with: memories restart x --node n6");
    treat();
    EXPECT(5, "ok ok ok ok w:cut w:ok", "replace");
    AUTO_FREE char *stronger = remedies_text(&triage);
    ck_assert_str_eq(stronger, "replacing n5, which has been silent for 5m in spite of a restart");
}
END_TEST

START_TEST(a_thousand_nodes_have_a_short_reason)
{
    char cluster[8000] = "ok";
    for (int i = 0; i < 1000; i++)
        strcat(cluster, " w:lost");
    watch(2, cluster);
    AUTO_FREE char *reason = remedies_text(&triage);
    ck_assert_str_eq(reason, "replacing n2, which has been lost for 2m, and n3, which has been lost for 2m, and n4, "
                             "which has been lost for 2m, and 997 more");
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("rules");
    tcase_add_checked_fixture(test_case, set_up, tear_down);
    tcase_set_timeout(test_case, 60);
    tcase_add_loop_test(test_case, each_fault_has_its_first_decision, 0, ARRAY_COUNT(first_decisions));
    tcase_add_test(test_case, a_node_with_a_replica_of_lost_data_is_not_restarted);
    tcase_add_test(test_case, peers_that_hear_nothing_of_a_member_do_not_see_it);
    tcase_add_test(test_case, nothing_is_kept_of_nodes_that_are_well);
    tcase_add_loop_test(test_case, evidence_is_consecutive, 0, 5);
    tcase_add_test(test_case, a_program_that_fails_in_several_ways_adds_up);
    tcase_add_test(test_case, time_without_a_look_is_no_evidence);
    tcase_add_test(test_case, remedies_get_stronger_and_end);
    tcase_add_loop_test(test_case, a_node_that_runs_is_replaced_only_among_many_that_are_well, 0,
                        ARRAY_COUNT(after_restarts));
    tcase_add_loop_test(test_case, a_node_that_stays_off_is_replaced_or_started_for_ever, 0, 2);
    tcase_add_loop_test(test_case, lost_nodes_are_always_replaced_and_broken_ones_three_times, 0, 2);
    tcase_add_test(test_case, a_replacement_that_did_not_begin_does_not_count);
    tcase_add_test(test_case, the_only_copy_stays);
    tcase_add_test(test_case, a_disk_with_the_only_copy_stays_for_ever);
    tcase_add_test(test_case, a_replacement_waits_for_other_nodes_but_not_for_ever);
    tcase_add_test(test_case, what_a_failed_update_may_have_caused_is_left_alone);
    tcase_add_test(test_case, no_restart_for_a_fault_that_needs_an_operator);
    tcase_add_test(test_case, texts_name_nodes_reasons_and_commands);
    tcase_add_test(test_case, a_thousand_nodes_have_a_short_reason);
    Suite *suite = suite_create("healing_rules");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
