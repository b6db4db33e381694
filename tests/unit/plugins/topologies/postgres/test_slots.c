/* test_slots.c - the slots of postgres against scripted Patronis, beside a healthy etcd that node2 leads */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "tests/unit/plugins/topologies/topology.h"
#include "tests/unit/support/fake_host.h"

/* json-c reads single quotes too. */
#define RUNS "{'state':'running','server_version':150018,'database_system_identifier':'7',"
#define SENDER(node, sync) "{'application_name':'" node "','state':'streaming','sync_state':'" sync "'}"
#define LEADS(timeline, senders) \
    RUNS "'role':'master','timeline':" #timeline ",'xlog':{'location':900},'replication':[" senders "]}"
#define PRIMARY LEADS(1, SENDER("node2", "async") "," SENDER("node3", "sync"))
#define STANDBY RUNS "'role':'replica','xlog':{'replayed_location':700}}"
#define SYNCHRONOUS RUNS "'role':'replica','sync_standby':true,'xlog':{'replayed_location':950}}"
#define WHOLE PRIMARY, STANDBY, SYNCHRONOUS
#define SHARED "{'synchronous_node_count':1}"
#define NODE(n) "{'name':'node" #n "','state':'ready','outputs':{'address':'127.9.0." #n "'}}"
#define NODES "'nodes':[" NODE(1) "," NODE(2) "," NODE(3) "]"
#define SWITCH_TO_NODE3 "POST /switchover {\"leader\":\"node1\",\"candidate\":\"node3\"}"

static const char *const whole[] = { WHOLE };
static const struct memories_topology_ops *ops;
static struct memories_call *call;
static const char *const *patronis; /* NULL for one that is down */
static const char *shared;          /* their dynamic configuration */
static char change[256];            /* what a Patroni was last asked to do */

static const char *play_etcd(unsigned node, const char *path)
{
    static char status[128];
    snprintf(status, sizeof status, "{'header':{'cluster_id':'9','member_id':'%u'},'leader':'2','raftTerm':'2'}", node);
    if (!strcmp(path, "/v3/maintenance/status"))
        return status;
    if (!strcmp(path, "/v3/cluster/member/list"))
        return "{'members':[{'ID':'1','name':'node1'},{'ID':'2','name':'node2'},{'ID':'3','name':'node3'}]}";
    if (!strcmp(path, "/v3/kv/range"))
        return "{'kvs':[{'value':'b2xkIG5vZGUz'}]}"; /* "old node3" */
    return "{'health':'true'}";
}

static struct fake_response play(const struct memories_http_request *request, void *user_data)
{
    unsigned node, port;
    char path[64];
    ck_assert_int_eq(sscanf(request->url, "https://node%u:%u%63s", &node, &port, path), 3);
    if (port != 8008)
        return (struct fake_response){ 200, play_etcd(node, path), 0, NULL };
    const char *body = patronis[node - 1];
    if (!body)
        return (struct fake_response){ 0, NULL, MEMORIES_TRANSIENT, "refused" };
    if (!strcmp(path, "/primary"))
        return (struct fake_response){ strstr(body, "replication") ? 200 : 503, body, 0, NULL };
    if (request->body)
        snprintf(change, sizeof change, "%s %s %s", request->method, path, request->body);
    return (struct fake_response){ 200, shared, 0, NULL };
}

static void setup(void)
{
    fake_host_reset();
    fake_host_set_http(play, NULL);
    patronis = whole;
    shared = SHARED;
    *change = '\0';
    ops = open_topology("postgres");
    call = fake_call_new();
}

static void teardown(void)
{
    fake_call_free(call);
}

static const char *request_with(const char *members)
{
    static char text[2048];
    snprintf(text, sizeof text,
             "{'version':1,'deployment':'db','spec':{'postgres':{'shared':" SHARED "}," NODES "}," NODES ",%s}",
             members);
    for (char *quote = text; (quote = strchr(quote, '\''));)
        *quote = '"';
    return text;
}

/* The error, the message, or "done". */
static const char *outcome(int32_t code)
{
    if (code)
        return fake_call_error(call)->message;
    const char *message = json_get_string(fake_call_result(call), "message");
    return message ? message : "done";
}

/* ---- plan ---- */

#define CONFIG(keys) "'config':{'postgres':{" keys "}}"

static const char *const wrong_configs[][2] = {
    { CONFIG("'nodes':2"), "expected 3 to 7 nodes" },
    { CONFIG("'port':8008"), "port and patroni_port are both 8008" },
    { CONFIG("'synchronous_standbys':3"), "a cluster of 3 nodes has only 2 standbys, but synchronous_standbys is 3" },
    { CONFIG("'parameters':{'fsync':false}"),
      "the parameter fsync can't be set: access, replication or durability depend on its value" },
    { CONFIG("'parameters':{'FSYNC':false}"), "\"FSYNC\" is not a valid PostgreSQL parameter name" },
    { CONFIG("'parameters':{'work_mem':'1\\n2'}"), "the value has a line break" },
    { CONFIG("'parameters':{'max_connections':5}"), "expected a number of at least 25" },
    { CONFIG("'parameters':{'wal_level':'minimal'}"), "standbys require wal_level to be `replica` or `logical`" },
};

START_TEST(wrong_settings_are_refused)
{
    ck_assert_str_eq(outcome(ops->plan(call, request_with(wrong_configs[_i][0]))), wrong_configs[_i][1]);
}
END_TEST

START_TEST(a_node_gets_its_settings_and_its_zone)
{
    const char *config = CONFIG("'zones':['a','b'],'parameters':{'log_line_prefix':'%d','max_connections':30}");
    ck_assert_int_eq(ops->plan(call, request_with(config)), 0);
    json_object *node = json_at(json_get(fake_call_result(call), "nodes"), 2);
    ck_assert_str_eq(json_get_string(json_get(node, "machine"), "zone"), "a");
    json_object *file = json_find(json_get(json_get(node, "bootstrap"), "files"), "path", "%c/postgres/settings.json");
    const char *content = json_get_string(file, "content");
    ck_assert_ptr_nonnull(strstr(content, "\"log_line_prefix\":\"%%d\"}"));
    ck_assert_ptr_nonnull(strstr(content, "\"synchronous_mode\":true,\"synchronous_mode_strict\":true"));
    ck_assert_ptr_nonnull(strstr(content, "\"parameters\":{\"max_connections\":30}"));
}
END_TEST

/* ---- status and converge ---- */

static const struct {
    const char *patronis[3];
    const char *status, *leader, *converge;
} states[] = {
    { { WHOLE }, "running", "node1", "done" },
    { { PRIMARY, NULL, SYNCHRONOUS }, "degraded", "node1", "node2: Patroni: refused" },
    { { PRIMARY, STANDBY, STANDBY }, "degraded", "node1", "waiting for a synchronous standby" },
    { { LEADS(1, ""), STANDBY, SYNCHRONOUS },
      "unavailable",
      "node1",
      "node2: the standby is not streaming from the primary" },
    { { NULL, STANDBY, SYNCHRONOUS }, "unavailable", NULL, "waiting for a primary" },
    { { RUNS "'role':'primary'}", "[", "{'state':7}" }, "unavailable", NULL, "waiting for a primary" },
    { { PRIMARY, SYNCHRONOUS, LEADS(2, SENDER("node2", "sync")) },
      "degraded",
      "node3",
      "node1: the node has lost the leader lock, and is not a standby yet" },
};

START_TEST(status_tells_whether_commits_succeed)
{
    patronis = states[_i].patronis;
    ck_assert_int_eq(ops->status(call, request_with("'reason':'status'")), 0);
    ck_assert_str_eq(json_get_string(fake_call_result(call), "status"), states[_i].status);
    ck_assert_pstr_eq(json_get_string(fake_call_result(call), "leader"), states[_i].leader);
}
END_TEST

static const struct {
    const char *patronis[3];
    const char *explanation;
} missing_primaries[] = {
    { { STANDBY, STANDBY, SYNCHRONOUS }, "there is no primary" },
    { { STANDBY, NULL, SYNCHRONOUS }, "no primary was found, and node2 does not respond (Patroni: refused)" },
    { { NULL, NULL, SYNCHRONOUS },
      "no primary was found, and node1 does not respond (Patroni: refused), "
      "and node2 does not respond (Patroni: refused)" },
};

START_TEST(a_node_that_does_not_respond_may_be_the_primary)
{
    const char *explanation = missing_primaries[_i].explanation;
    patronis = missing_primaries[_i].patronis;

    ck_assert_ptr_nonnull(text_after(outcome(ops->status(call, request_with("'reason':'status'"))), explanation));

    const char *switchover = request_with("'action':'switchover','token':'new'");
    ck_assert_pstr_eq(text_after(outcome(ops->act(call, switchover)), "db: "), explanation);
}
END_TEST

START_TEST(converge_waits_until_any_node_may_fail)
{
    patronis = states[_i].patronis;
    ck_assert_str_eq(outcome(ops->converge(call, request_with("'reason':'start'"))), states[_i].converge);
}
END_TEST

START_TEST(lag_is_never_negative)
{
    ck_assert_int_eq(ops->status(call, request_with("'reason':'status'")), 0);
    json_object *members = json_get(fake_call_result(call), "members");
    ck_assert_int_eq(json_get_int(json_at(members, 1), "lag_bytes", -1), 200);
    ck_assert_int_eq(json_get_int(json_at(members, 2), "lag_bytes", -1), 0);
}
END_TEST

#define UPDATE(keys) "'check':true,'proven':{},'wanted':{'postgres':{" keys "}}"
#define LOGICAL "'postgresql':{'parameters':{'wal_level':'logical'}}"
#define FIRST_UPDATE(keys)                                            \
    "'check':true,'proven':{},'spec':{'postgres':{'shared':{" LOGICAL \
    "}}},'wanted':{'accounts':true,'postgres':{'shared':{" LOGICAL keys "}}}"

static const char *const updates[][2] = {
    { UPDATE("'version':15"), "done" },
    { UPDATE("'version':17"), "an upgrade requires all nodes to be healthy, and can't be combined with a change in "
                              "the number of nodes" },
    { UPDATE("'etcd_peer_port':2390"), "the ports of a PostgreSQL cluster can't be changed" },
    { FIRST_UPDATE(""), "this update would drop the logical replication slots of db" },
    { FIRST_UPDATE(",'ignore_slots':[]"), "done" },
};

START_TEST(what_cannot_roll_is_refused)
{
    ck_assert_str_eq(outcome(ops->converge(call, request_with(updates[_i][0]))), updates[_i][1]);
}
END_TEST

START_TEST(only_adopted_slots_stay_without_being_named)
{
    shared = "{'slots':{'feed':{'adopted':true},'removed':{}}}";
    ck_assert_int_eq(ops->converge(call, request_with("'spec':{'postgres':{'shared':{" LOGICAL "}}," NODES "}")), 0);
    ck_assert_ptr_nonnull(strstr(change, "\"slots\":{\"feed\":{\"adopted\":true}}"));
}
END_TEST

START_TEST(a_primary_of_release_1_0_restarts_after_a_standby_has_its_slots)
{
    patronis = (const char *const[]){ PRIMARY, RUNS "'role':'replica','tags':{'orders':{}}}", SYNCHRONOUS };
    const char *request = request_with("'spec':{'postgres':{'shared':{'ignore_slots':[]}}," NODES "}");
    ck_assert_int_eq(ops->status(call, request), 0);

    json_object *members = json_get(fake_call_result(call), "members");
    ck_assert(json_get_bool(json_at(members, 0), "restart_last", false));
    ck_assert_pstr_eq(json_get_string(json_at(members, 1), "message"),
                      "the standby has not copied the primary's logical replication slots yet");
    ck_assert(json_get_bool(json_at(members, 2), "healthy", false));
}
END_TEST

/* ---- release and act ---- */

#define ORPHAN(timeline, received)                                                                                  \
    RUNS "'role':'replica','cluster_unlocked':true,'timeline':" #timeline ",'xlog':{'received_location':" #received \
         ",'replayed_location':700}}"
#define PROMOTED ", the most up-to-date standby, to primary"
#define SEARCHING "looking for a primary, and for a standby that can take over as primary"
#define ACTION(token, arguments) "'action':'switchover','token':'" token "','arguments':{" arguments "}"

static const struct {
    const char *patronis[3];
    const char *request, *outcome, *change;
} moves[] = {
    { { WHOLE }, "'leaving':['node1']", "switching the primary from node1 to node3", SWITCH_TO_NODE3 },
    { { WHOLE }, "'leaving':['node1'],'resting':true", "switching the primary from node1 to node3", SWITCH_TO_NODE3 },
    { { WHOLE }, "'leaving':['node1'],'check':true", "done", "" },
    { { WHOLE },
      "'leaving':['node1','node3']",
      "Patroni is applying its new settings",
      "PUT /config {\"synchronous_node_count\":2}" },
    { { NULL, STANDBY, SYNCHRONOUS }, "'leaving':['node1']", "waiting for a primary", "" },
    { { NULL, STANDBY, SYNCHRONOUS }, "'leaving':['node1'],'resting':true", SEARCHING, "" },
    { { NULL, STANDBY, NULL },
      "'leaving':['node1'],'resting':true,'waiting_for':'" SEARCHING "','waiting_ms':10000",
      "done",
      "" },
    { { NULL, STANDBY, NULL }, "'leaving':['node2'],'resting':true", "done", "" },
    { { PRIMARY, STANDBY, STANDBY },
      "'leaving':['node1'],'resting':true",
      "Patroni is applying its new settings",
      "PUT /config {\"synchronous_node_count\":2}" },
    { { NULL, ORPHAN(2, 800), ORPHAN(2, 900) }, "'leaving':['node1'],'check':true", "done", "" },
    { { NULL, ORPHAN(2, 800), ORPHAN(2, 900) },
      "'leaving':['node1']",
      "promoting node3" PROMOTED,
      "POST /failover {\"candidate\":\"node3\"}" },
    { { NULL, ORPHAN(3, 800), ORPHAN(2, 900) },
      "'leaving':['node1']",
      "promoting node2" PROMOTED,
      "POST /failover {\"candidate\":\"node2\"}" },
    { { NULL, ORPHAN(2, 800), NULL }, "'leaving':['node1']", "waiting for a primary", "" },
    { { NULL, ORPHAN(2, 800), NULL }, "'leaving':['node1','node3']", "waiting for a primary", "" },
    { { NULL, STANDBY, NULL },
      "'leaving':['node1'],'check':true",
      "none of the remaining nodes is known to have every commit that the primary confirmed",
      "" },
    { { WHOLE }, ACTION("new", ""), "node3 is chosen as the new primary", "" },
    { { WHOLE }, ACTION("new", "'to':'node9'"), "\"node9\" is not a node of db", "" },
    { { PRIMARY, NULL, SYNCHRONOUS }, ACTION("new", "'to':'node2'"), "node2 is not healthy", "" },
    { { WHOLE }, ACTION("old", ""), "switching the primary from node1 to node3", SWITCH_TO_NODE3 },
    { { SYNCHRONOUS, NULL, LEADS(2, SENDER("node1", "sync")) }, ACTION("old", ""), "done", "" },
};

START_TEST(the_primary_switches_over_once_and_only_if_that_is_safe)
{
    patronis = moves[_i].patronis;
    const char *request = request_with(moves[_i].request);
    ck_assert_str_eq(outcome((strstr(request, "leaving") ? ops->release : ops->act)(call, request)), moves[_i].outcome);
    ck_assert_str_eq(change, moves[_i].change);
}
END_TEST

START_TEST(memory_that_runs_out_is_reported)
{
    check_out_of_memory(ops->plan, request_with(CONFIG("'version':15")));
    check_out_of_memory(ops->status, request_with("'reason':'status'"));
    check_out_of_memory(ops->converge, request_with("'reason':'start'"));
    check_out_of_memory(ops->release, request_with("'leaving':['node1']"));
    check_out_of_memory(ops->act, request_with(ACTION("new", "")));
}
END_TEST

/* ---- Accounts ---- */

/* A later member of a request takes the place of an earlier one. */
#define ACCOUNTS(more) "'spec':{'accounts':true," NODES ",'memories_uses':{'accounts':{'b':{'name':'blog'}}" more "}},"
#define USER(name, more) "'user':{'id':'u','name':'" name "'" more "}"
#define NO_RULE ",'memories_rules':{'own_database':false}"
#define CLUSTER_1_0 "'spec':{'accounts':true," NODES NO_RULE "},"

/* The database wiki exists, and app has tables. */
static struct memories_command_result find_data(const struct memories_command *command, void *user_data)
{
    return (struct memories_command_result){ .output = strstr(command->words[2], "wiki") ? "own\n" : "common\n" };
}

/* The login and its password, or the refusal. */
static const char *const users[][2] = {
    { ACCOUNTS("") USER("shop", ""), "shop secret:token/superuser/shop" },
    { ACCOUNTS("") USER("postgres", ""), "db_postgres secret:token/superuser/db_postgres" },
    { ACCOUNTS("") USER("blog", ""), "b already uses the database blog" },
    { ACCOUNTS("") USER("shop", ",'database':'blog'"), "blog secret:token/superuser/blog" },
    { ACCOUNTS("") USER("shop", ",'account':{'name':'blog'},'variables':['PGDATABASE']"),
      "shop secret:token/superuser/shop" },
    /* those of an earlier release go on sharing, also after `recover` */
    { ACCOUNTS("") USER("shop", ",'variables':['PGDATABASE']"), "app secret:token/app" },
    { ACCOUNTS("") USER("shop", ",'account':{'name':'app','is_common':true}"), "app secret:token/app" },
    { ACCOUNTS("") USER("shop", ",'is_admitted':true"), "app secret:token/app" },
    /* a cluster of an earlier release */
    { USER("shop", ",'is_alone':true"), "app secret:token/app" },
    { USER("shop", ""), "db was set up by an earlier release of memories, with one database shared by all "
                        "applications" },
    { USER("shop", NO_RULE), "app secret:token/app" },
    { USER("shop", ",'had_namesake':true"), "app secret:token/app" },
    /* a new user follows its own defaults */
    { ACCOUNTS("") USER("shop", NO_RULE), "app secret:token/app" },
    { CLUSTER_1_0 USER("shop", ",'is_alone':true"), "shop secret:token/superuser/shop" },
    /* existing data go first */
    { ACCOUNTS("") USER("shop", NO_RULE ",'account':{'name':'shop','is_own':true}"),
      "shop secret:token/superuser/shop" },
    { ACCOUNTS("") USER("shop", ",'previous_account':{}"), "app secret:token/app" },
    { ACCOUNTS("") USER("shop", ",'previous_account':{'name':'app','is_common':true}"), "app secret:token/app" },
    { ACCOUNTS("") USER("shop", ",'is_recovered':true"), "app secret:token/app" },
    { ACCOUNTS("") USER("wiki", NO_RULE ",'is_recovered':true"), "wiki secret:token/superuser/wiki" },
    { ACCOUNTS("") USER("shop", ",'had_namesake':true"), "shop secret:token/superuser/shop" },
    { CLUSTER_1_0 USER("shop", ",'had_namesake':true"), "app secret:token/app" },
    { CLUSTER_1_0 "'user':{'id':'u','is_alone':true}", "app secret:token/app" },
    /* a role that was given up gets another password, unless somebody still has it */
    { ACCOUNTS(",'serials':{'shop':2}") USER("shop", ""), "shop secret:token/superuser/shop/2" },
    { ACCOUNTS(",'serials':{'blog':2}") USER("shop", ",'database':'blog'"), "blog secret:token/superuser/blog" },
    { ACCOUNTS(",'serials':{'app':2}") USER("shop", ",'database':'app'"), "app secret:token/app" },
    { ACCOUNTS("") USER("shop", ",'account':{'name':'shop','is_own':true,'serial':1}"),
      "shop secret:token/superuser/shop/1" },
    /* the record may not know all previous holders; current ones keep their passwords */
    { ACCOUNTS("") USER("shop", ",'first_serial':7"), "shop secret:token/superuser/shop/7" },
    { ACCOUNTS(",'serials':{'shop':2}") USER("shop", ",'first_serial':7"), "shop secret:token/superuser/shop/7" },
    { ACCOUNTS("") USER("shop", ",'first_serial':7,'database':'blog'"), "blog secret:token/superuser/blog" },
    { ACCOUNTS("") USER("shop", ",'first_serial':7,'account':{'name':'shop','is_own':true}"),
      "shop secret:token/superuser/shop" },
    /* the two rounds of a rotation */
    { ACCOUNTS(",'passwords':{'generation':1,'stand_ins':2}") USER("shop", ""),
      "shop.2 secret:token/passwords-2/shop.2" },
    { ACCOUNTS(",'passwords':{'generation':2,'stand_ins':2}") USER("shop", ""), "shop secret:token/passwords-2/shop" },
};

START_TEST(a_user_gets_its_own_account_unless_it_shares_one)
{
    fake_host_set_run(find_data, NULL);
    int32_t code = ops->status(call, request_with(users[_i][0]));
    json_object *variables = code ? NULL : json_get(fake_call_result(call), "environment");
    char login[128];
    snprintf(login, sizeof login, "%s %s", json_get_string_or(variables, "PGUSER", ""),
             json_get_string_or(variables, "PGPASSWORD", ""));
    ck_assert_str_eq(code ? outcome(code) : login, users[_i][1]);
}
END_TEST

static struct fake_response refuse(const struct memories_http_request *request, void *user_data)
{
    return (struct fake_response){ 0, NULL, MEMORIES_TRANSIENT, "refused" };
}

START_TEST(a_recovered_user_is_told_if_its_password_is_unknown)
{
    bool has_quorum = _i;
    fake_host_set_run(find_data, NULL);
    fake_host_set_http(has_quorum ? play : refuse, NULL);

    const char *request = request_with(ACCOUNTS("") USER("wiki", ",'is_recovered':true,'first_serial':7"));
    ck_assert_int_eq(ops->status(call, request), MEMORIES_OK);

    const char *note = json_get_string_or(fake_call_result(call), "note", "");
    ck_assert_msg(has_quorum == !strstr(note, "gets a new password"), "the note is: %s", note);
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("slots");
    tcase_add_checked_fixture(test_case, setup, teardown);
    tcase_set_timeout(test_case, 60);
    tcase_add_loop_test(test_case, wrong_settings_are_refused, 0, (int)ARRAY_COUNT(wrong_configs));
    tcase_add_test(test_case, a_node_gets_its_settings_and_its_zone);
    tcase_add_loop_test(test_case, status_tells_whether_commits_succeed, 0, (int)ARRAY_COUNT(states));
    tcase_add_loop_test(test_case, a_node_that_does_not_respond_may_be_the_primary, 0,
                        (int)ARRAY_COUNT(missing_primaries));
    tcase_add_loop_test(test_case, converge_waits_until_any_node_may_fail, 0, (int)ARRAY_COUNT(states));
    tcase_add_test(test_case, only_adopted_slots_stay_without_being_named);
    tcase_add_test(test_case, a_primary_of_release_1_0_restarts_after_a_standby_has_its_slots);
    tcase_add_test(test_case, lag_is_never_negative);
    tcase_add_loop_test(test_case, what_cannot_roll_is_refused, 0, (int)ARRAY_COUNT(updates));
    tcase_add_loop_test(test_case, the_primary_switches_over_once_and_only_if_that_is_safe, 0, (int)ARRAY_COUNT(moves));
    tcase_add_loop_test(test_case, a_user_gets_its_own_account_unless_it_shares_one, 0, (int)ARRAY_COUNT(users));
    tcase_add_loop_test(test_case, a_recovered_user_is_told_if_its_password_is_unknown, 0, 2);
    tcase_add_test(test_case, memory_that_runs_out_is_reported);
    Suite *suite = suite_create("postgres_slots");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
