/* test_server.c - the Memories Server in a swarm: its services, what replaces their tasks, its state, and its notes */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/plugins/topologies/swarmed/fake_server.h"
#include "tests/unit/plugins/topologies/swarmed/swarmed_fixture.h"

#define WEB "'services':[{'name':'web','image':'web:1'}]"
#define DB                                                                                                        \
    "'services':[{'name':'db','image':'db:1','placement':{'node':'worker-1'},'volumes':[{'name':'data','path':'/" \
    "d'}]}]"
#define TOKENS(list) "'server':{'gateway':{'tokens':[" list "]}}"
#define REVISION_WITHOUT_NOTES 1
#define RECORDED(more) "'data':{'notes':{'lineage':'a','revision':7" more "}}"
#define GIVEN_UP "'data':{'notes':{'given_up':true}}"
#define ABSENT "waiting: it has no notes\t\tnone"

#define expect_in(text, part) ck_assert_msg(strstr(text, part), "no \"%s\" in \"%s\"", part, text)
#define expect_not_in(text, part) ck_assert_msg(!strstr(text, part), "\"%s\" in \"%s\"", part, text)

static const char *converge(void)
{
    swarmed_until_done(swarmed->converge, 30);
    return fake_swarm_log();
}

static const char *definition_of(const char *service)
{
    return json_object_to_json_string(fake_service(service));
}

/* ---- The services ---- */

START_TEST(it_runs_beside_own_services_only_if_asked_for)
{
    swarmed_open_formed(1, 3, WEB);
    ck_assert_ptr_null(fake_service("memories-api"));
    swarmed_plan(1, 3, WEB ",'server':{'replicas':4}");
    expect_not_in(converge(), "web");
    ck_assert_uint_eq(fake_running("memories-api"), 4);
    ck_assert_uint_eq(fake_running("memories-db"), 1);
}
END_TEST

START_TEST(keys_and_tokens_are_in_secrets_only)
{
    swarmed_open_formed(1, 1, "");
    expect_not_in(json_object_to_json_string(fake_swarm.services), FAKE_TOKEN_PREFIX);
    ck_assert_uint_eq(json_count(fake_swarm.configs), 0);
    expect_in(definition_of("memories-api"), "replica-token");
    expect_not_in(definition_of("memories-worker"), "Secrets");
}
END_TEST

START_TEST(a_key_that_this_machine_lacks_replaces_no_task)
{
    swarmed_open_formed(1, 1, "");
    swarmed_certificate = NULL;
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_NOT_FOUND)->message,
                     "this computer does not have secret:gateway/pem, which the server needs");
    ck_assert_str_eq(fake_swarm_log(), "");
}
END_TEST

/* ---- What replaces tasks ---- */

START_TEST(another_token_leaves_the_database_alone)
{
    swarmed_open_formed(1, 2, "");
    swarmed_plan(1, 2, TOKENS("{'name':'ann'}"));
    const char *log = converge();
    expect_in(log, "update memories-api");
    expect_not_in(log, "memories-db");
}
END_TEST

START_TEST(the_digest_of_a_revoked_token_goes_without_a_change)
{
    swarmed_open(1, 2, "");
    json_object *names = json_get(json_get(swarmed_spec(), "memories_server"), "tokens");
    ck_assert(!json_add_string(names, "repl"));
    converge();
    json_object_array_del_idx(names, json_count(names) - 1, 1);
    ck_assert_str_eq(converge(), "");
}
END_TEST

START_TEST(the_database_gets_a_new_certificate_first)
{
    swarmed_open_formed(1, 2, "");
    swarmed_certificate = "another";
    fake_swarm.tasks_take = 3;
    swarmed_waits(swarmed->converge);
    expect_in(fake_swarm_log(), "update memories-db\n");
    fake_swarm_pass();
    expect_in(swarmed_waits(swarmed->converge), "memories-db");
    ck_assert_str_eq(fake_swarm_log(), "");
    expect_in(converge(), "update memories-api\n");
}
END_TEST

START_TEST(the_next_replica_goes_when_the_one_before_has_the_notes)
{
    swarmed_open_formed(1, 2, "");
    size_t tasks = json_count(fake_swarm.tasks);
    swarmed_plan(1, 2, TOKENS("{'name':'ann'}"));
    fake_server.state = "waiting: copying";
    for (int i = 0; i < 10; i++) {
        swarmed_waits(swarmed->converge);
        fake_swarm_pass();
    }
    expect_in(swarmed_waits(swarmed->converge), "waiting for the notes at memories-api");
    ck_assert_uint_eq(json_count(fake_swarm.tasks), tasks + 1);
    fake_server.state = "ready";
    converge();
    ck_assert_uint_eq(json_count(fake_swarm.tasks), tasks + 3);
    ck_assert_str_eq(converge(), "");
}
END_TEST

/* As after a heal, which has taken so long that a service without all its tasks would count as stuck. */
START_TEST(an_update_goes_on_although_a_former_task_has_no_node)
{
    swarmed_open_formed(1, 2, "");
    fake_task_overlook("memories-api", "1970-01-01T00:01:00Z");
    fake_swarm.now_ms = 600000;
    fake_host_set_now(fake_swarm.now_ms);
    swarmed_elapsed_ms = 300000;
    swarmed_plan(1, 2, TOKENS("{'name':'ann'}"));
    converge();
    ck_assert_uint_eq(fake_running("memories-api"), 3);
}
END_TEST

static void expect_image(const char *node, char digit, bool is_there)
{
    ck_assert_int_eq(json_get(fake_engine(node)->images, swarmed_image(digit)) != NULL, is_there);
}

/* The first round is a deployment of an earlier release, whose spec does not name the image. */
START_TEST(another_release_of_memories_comes_by_an_update_only)
{
    swarmed_revision = _i ? 0 : REVISION_WITHOUT_NOTES;
    fake_swarm_open(1, 3);
    fake_engine("worker-3")->is_stranger = true;
    swarmed_plan(1, 2, "");
    converge();
    AUTO_JSON json_object *pinned = json_ref(json_get(swarmed_spec(), "pinned"));
    ck_assert_int_eq(strstr(definition_of("memories-api"), "--gateway") != NULL, _i);

    swarmed_archive("memories-server", 'c');
    fake_engine("worker-3")->is_stranger = false;
    swarmed_plan(1, 3, "");
    ck_assert(!json_set(swarmed_spec(), "pinned", json_ref(pinned)));
    expect_not_in(converge(), "update");
    ck_assert_uint_eq(fake_running("memories-worker"), 3);
    expect_image("worker-3", BUILTIN_DIGIT, true);
    expect_image("worker-3", 'c', false);

    swarmed_revision = 0;
    swarmed_plan(1, 3, "");
    converge();
    expect_in(definition_of("memories-api"), swarmed_image('c'));
    expect_in(definition_of("memories-api"), "--gateway");
}
END_TEST

/* The first round is a spec of 1.1.0 or earlier, which does not name the image. */
START_TEST(a_users_service_keeps_the_builtin_image_until_an_update)
{
    static const char keys[] = "'services':[{'name':'mine','image':'memories-server'}]";
    swarmed_open_formed(1, 1, keys);
    if (!_i)
        json_object_object_del(swarmed_spec(), "pinned");

    swarmed_archive("memories-server", 'c');
    converge();
    expect_in(definition_of("mine"), swarmed_image(BUILTIN_DIGIT));

    swarmed_plan(1, 1, keys);
    converge();
    expect_in(definition_of("mine"), swarmed_image('c'));
}
END_TEST

START_TEST(an_image_that_no_node_has_gives_way_to_the_installed_one)
{
    swarmed_open(1, 1, "");
    swarmed_archive("memories-server", 'c');
    converge();
    expect_in(definition_of("memories-db"), swarmed_image('c'));
}
END_TEST

/* ---- Its state; each at its port, and behind a firewall ---- */

static const char *variable(json_object *status, const char *name)
{
    return json_get_string(json_get(status, "environment"), name);
}

START_TEST(clients_are_told_a_managers_address)
{
    swarmed_open_formed(1, 2, "");
    fake_server = (struct fake_server){ .state = "ready", .lineage = "a 7", .probed = "ready\t\ta 7", .is_closed = _i };
    swarmed_set_request("{" RECORDED("") "}");
    json_object *status = swarmed_call(swarmed->status);
    ck_assert_str_eq(json_get_string(status, "status"), "running");
    ck_assert_str_eq(variable(status, "MEMORIES_SERVER_URL"), "https://10.0.0.1:8000");
    ck_assert_str_eq(variable(status, "MEMORIES_SERVER_TOKEN"), "secret:token/first");
    ck_assert_int_eq(fake_server.executions, _i ? 6 : 3); /* memories-db and memories-worker have no port */
    /* A port that has just answered needs no second connection. */
    ck_assert_int_eq(json_count(json_get(status, "ports_to_check")), _i);
}
END_TEST

/* One that is still starting, or says what is wrong, does not hang. */
START_TEST(a_task_that_hangs_is_named)
{
    static const char *const failures[] = {
        "memories-server: no answer from 127.0.0.1 port 8000: Resource temporarily unavailable",
        "memories-server: no answer from 127.0.0.1 port 8000: Connection refused",
        "memories-server: 127.0.0.1 port 8000 is unhealthy: HTTP/1.1 503 Service Unavailable",
    };
    swarmed_open_formed(1, 1, "");
    fake_server.failure = failures[_i];
    json_object *status = swarmed_call(swarmed->status);
    ck_assert_int_eq(json_has_string(json_get(status, "hung"), "memories-db on worker-1"), !_i);
    ck_assert(_i || json_says(status, "status", "degraded"));
}
END_TEST

START_TEST(the_code_of_a_probe_overrides_its_message)
{
    static const char *const codes[] = { "no_answer", "refused", "unhealthy" };
    swarmed_open_formed(1, 1, "");
    fake_server.code = codes[_i];
    fake_server.failure = _i ? "memories-server: no answer from the port" : "a reworded message";
    json_object *status = swarmed_call(swarmed->status);
    ck_assert_int_eq(json_has_string(json_get(status, "hung"), "memories-db on worker-1"), !_i);
}
END_TEST

START_TEST(tasks_without_the_notes_are_waited_for)
{
    swarmed_open_formed(1, 2, "");
    fake_server = (struct fake_server){ .state = "waiting: no route", .is_closed = _i };
    ck_assert_str_eq(swarmed_waits(swarmed->converge), "waiting for the notes at memories-api on manager-1: no route");
    swarmed_waiting_ms = 120000;
    fake_server.state = "waiting: refused";
    ck_assert(json_get_bool(swarmed_call(swarmed->converge), "done", false));
    expect_in(swarmed_logged(), "memories-api on manager-1 is not ready: refused");
    ck_assert_str_eq(json_get_string(swarmed_call(swarmed->status), "status"), "degraded");
}
END_TEST

START_TEST(an_engine_without_gossip_is_named_as_the_cause)
{
    swarmed_open_formed(1, 2, "");
    fake_server.state = "waiting: no route";
    fake_swarm.is_split = true;
    expect_in(swarmed_waits(swarmed->converge),
              "on manager-1: the node's Docker engine has not found the other nodes yet");
}
END_TEST

START_TEST(a_lost_worker_is_noticed_without_the_port)
{
    swarmed_open_formed(1, 2, "");
    fake_server = (struct fake_server){ .state = "ready\twaiting: no route", .is_closed = true };
    json_object *status = swarmed_call(swarmed->status);
    ck_assert_str_eq(json_get_string(status, "status"), "degraded");
    expect_in(json_object_to_json_string(status),
              "serves the notes, but can't provide the configured sources and models: no route");
}
END_TEST

START_TEST(what_the_image_lacks_is_told)
{
    swarmed_open_formed(1, 2, "");
    fake_server = (struct fake_server){ .state = "missing: there is no haproxy", .is_closed = _i };
    ck_assert(json_get_bool(swarmed_call(swarmed->converge), "done", false));
    expect_in(swarmed_logged(), "there is no haproxy");
    json_object *status = swarmed_call(swarmed->status);
    ck_assert_str_eq(json_get_string(status, "status"), "running");
    expect_in(json_object_to_json_string(json_get(status, "warnings")), "there is no haproxy");
}
END_TEST

/* ---- Which notes they are ---- */

static const struct {
    const char *request, *primary, *replicas;
    bool is_ordered;
} orders[] = {
    { "{'never_worked':true}", ABSENT, NULL, true },
    { "{}", ABSENT, NULL, true },
    { "{}", ABSENT, "a 7", false },
    { "{" RECORDED("") "}", ABSENT, NULL, false },
    { "{" RECORDED(",'lost':true") "}", "ready\t\tb 9", "a 7 detached", false },
    { "{" RECORDED("") "}", "ready\t\ta 8", "a 9 detached", false },
    { "{" RECORDED("") "}", "waiting: removed\t\ta 7 displaced", "a 7", false },
    { "{" RECORDED("") "}", "ready\t\ta 7", "former 9 detached", true },
    { "{" GIVEN_UP "}", ABSENT, "a 7", true },
    { "{'restored':true}", "ready\t\ta 3", "a 7 detached", true },
};

static void open_in_trouble(const char *request, const char *primary, const char *replicas)
{
    swarmed_open_formed(1, 2, "");
    fake_server = (struct fake_server){ .state = "waiting: no changes", .lineage = replicas, .probed = primary };
    swarmed_set_request(request);
}

START_TEST(notes_are_begun_or_dropped_only_by_order)
{
    open_in_trouble(orders[_i].request, orders[_i].primary, orders[_i].replicas);
    ck_assert_int_eq(json_get_bool(swarmed_call(swarmed->converge), "done", false), !orders[_i].is_ordered);
    ck_assert_int_eq(fake_server.orders, orders[_i].is_ordered);
}
END_TEST

START_TEST(the_last_copies_are_not_replaced)
{
    open_in_trouble("{" RECORDED("") "}", ABSENT, "a 7");
    swarmed_plan(1, 2, TOKENS("{'name':'ann'}"));
    swarmed_reason = "start";
    expect_not_in(converge(), "update");
    swarmed_reason = "update";
    expect_in(swarmed_fails(swarmed->converge, MEMORIES_CONFLICT)->message, "the last copies of the notes");
}
END_TEST

START_TEST(a_backup_does_not_wait_for_the_node_of_the_database)
{
    swarmed_open_formed(1, 2, "");
    fake_engine_die("worker-1");
    swarmed_set_request("{'release_data':true,'for_backup':true}");
    ck_assert(json_get_bool(swarmed_call(swarmed->converge), "done", false));
    swarmed_reason = "resume";
    swarmed_set_request("{'stopped':{}}");
    ck_assert(json_get_bool(swarmed_call(swarmed->converge), "done", false));
    ck_assert_str_eq(fake_swarm_log(), "");
}
END_TEST

START_TEST(a_primary_that_went_back_has_another_lineage)
{
    open_in_trouble("{" RECORDED("") "}", "ready\t\ta 12", "a 9 detached");
    json_object *status = swarmed_call(swarmed->status);
    json_object *copies = json_get(json_get(json_get(status, "data"), "notes"), "copies");
    ck_assert_str_eq(json_get_string(status, "status"), "degraded");
    ck_assert(json_get_bool(json_at(copies, 0), "current", false));
    ck_assert_str_eq(json_get_string(json_at(copies, 0), "lineage"), "a-forked");
    ck_assert(json_get_bool(json_at(copies, 1), "backup_only", false));
    ck_assert_int_eq(json_get_int(json_at(copies, 1), "revision", 0), 9);
}
END_TEST

/* ---- Its notes ---- */

static void open_with_notes(const char *config, int notes)
{
    swarmed_open_formed(1, 2, config);
    json_object *volume = json_set_new_object(fake_engine("worker-1")->volumes, "memories-db");
    ck_assert(!json_set_string(volume, "Driver", "local") && !json_set_string(volume, "Mountpoint", "/place"));
    fake_server.notes = notes;
}

/* Why an update to services of one's own is refused; "" if it is not. */
static const char *refusal(void)
{
    swarmed_set_check(1, 2, WEB);
    json_object *loss = json_at(json_get(swarmed_call(swarmed->converge), "data_loss"), 0);
    ck_assert(!json_get_bool(loss, "intended", false));
    return loss ? json_get_string(loss, "reason") : "";
}

START_TEST(only_a_server_without_notes_goes_unasked)
{
    open_with_notes("", 0);
    ck_assert_str_eq(refusal(), "");
    fake_server.notes = 2;
    ck_assert_str_eq(refusal(), "the server is removed, and its volume memories-db has 2 notes");
    fake_server = (struct fake_server){ .failure = "0" };
    ck_assert_str_eq(refusal(), "the server is removed, and its volume memories-db may contain notes");
}
END_TEST

START_TEST(the_database_of_an_earlier_release_has_no_notes)
{
    swarmed_revision = REVISION_WITHOUT_NOTES;
    open_with_notes("", 2);
    ck_assert_str_eq(refusal(), "");
}
END_TEST

/* Whether heal asks for consent before it replaces worker-1. */
static bool needs_consent(void)
{
    swarmed_set_request("{'leaving':['worker-1'],'check':true,'keep_data':false}");
    return json_get(json_at(json_get(swarmed_call(swarmed->release), "data_loss"), 0), "rescue");
}

/* The first round is a deployment of an earlier release. */
START_TEST(only_notes_make_heal_need_consent)
{
    swarmed_revision = _i ? 0 : REVISION_WITHOUT_NOTES;
    open_with_notes("", 2);
    ck_assert_int_eq(needs_consent(), _i);
    fake_server.notes = 0;
    ck_assert(!needs_consent());
}
END_TEST

static void release_for_backup(void)
{
    swarmed_set_request("{'release_data':true,'for_backup':true}");
    swarmed_waits(swarmed->converge);
    swarmed_set_request("{}");
}

START_TEST(a_backup_has_a_snapshot_and_stops_only_other_services)
{
    open_with_notes(DB ",'server':{}", 2);
    ck_assert_ptr_nonnull(json_set_new_object(fake_engine("worker-1")->volumes, "data"));
    release_for_backup();
    ck_assert_str_eq(fake_swarm_log(), "remove db\n");
    json_object *result = swarmed_call(swarmed->backup);
    ck_assert_int_eq(json_get_int(result, "notes", 0), 2);
    ck_assert_int_eq(json_get_int(result, "volumes", 0), 2);
    ck_assert(swarmed_streamed("worker-1/memories-db/notes.snapshot/of place/notes.snapshot"));
    ck_assert(swarmed_streamed("worker-1/data/of data"));
    ck_assert(!swarmed_streamed("of memories-db"));
    ck_assert(!fake_server.has_snapshot && !fake_engine("worker-1")->container);
}
END_TEST

START_TEST(a_backup_without_notes_has_no_file)
{
    open_with_notes("", 0);
    ck_assert_int_eq(json_get_int(swarmed_call(swarmed->backup), "notes", -1), 0);
    ck_assert(swarmed_streamed("worker-1/memories-db") && !swarmed_streamed("/of "));
}
END_TEST

START_TEST(a_snapshot_that_has_failed_is_dropped)
{
    open_with_notes("", 2);
    fake_server.failure = "the disk is full";
    ck_assert_str_eq(swarmed_fails(swarmed->backup, MEMORIES_FAILED)->message,
                     "memories-db can't copy its notes: the disk is full");
    fake_server.failure = NULL;
    swarmed_reason = "resume";
    ck_assert_str_eq(converge(), "");
    ck_assert(!fake_server.has_snapshot);
}
END_TEST

/* The first round is before a restore; in the second one memories-db keeps ending. */
START_TEST(a_database_that_does_not_run_is_saved_as_it_lies)
{
    open_with_notes("", 2);
    if (_i) {
        json_object_array_del_idx(fake_swarm.tasks, 0, json_count(fake_swarm.tasks));
        release_for_backup();
    } else {
        swarmed_set_request("{'release_data':true}");
        swarmed_waits(swarmed->converge);
    }
    ck_assert_str_eq(fake_swarm_log(), "remove memories-db\n");
    ck_assert_ptr_null(json_get(swarmed_call(swarmed->backup), "notes"));
    ck_assert(swarmed_streamed("worker-1/memories-db/of memories-db"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("swarmed server");
    TCase *tests = tcase_create("server");
    tcase_add_checked_fixture(tests, swarmed_set_up, swarmed_tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, it_runs_beside_own_services_only_if_asked_for);
    tcase_add_loop_test(tests, only_notes_make_heal_need_consent, 0, 2);
    tcase_add_test(tests, the_next_replica_goes_when_the_one_before_has_the_notes);
    tcase_add_test(tests, an_update_goes_on_although_a_former_task_has_no_node);
    tcase_add_test(tests, an_engine_without_gossip_is_named_as_the_cause);
    tcase_add_test(tests, keys_and_tokens_are_in_secrets_only);
    tcase_add_test(tests, a_key_that_this_machine_lacks_replaces_no_task);
    tcase_add_test(tests, another_token_leaves_the_database_alone);
    tcase_add_test(tests, the_digest_of_a_revoked_token_goes_without_a_change);
    tcase_add_test(tests, the_database_gets_a_new_certificate_first);
    tcase_add_loop_test(tests, another_release_of_memories_comes_by_an_update_only, 0, 2);
    tcase_add_loop_test(tests, a_users_service_keeps_the_builtin_image_until_an_update, 0, 2);
    tcase_add_test(tests, an_image_that_no_node_has_gives_way_to_the_installed_one);
    tcase_add_loop_test(tests, clients_are_told_a_managers_address, 0, 2);
    tcase_add_loop_test(tests, a_task_that_hangs_is_named, 0, 3);
    tcase_add_loop_test(tests, the_code_of_a_probe_overrides_its_message, 0, 3);
    tcase_add_loop_test(tests, tasks_without_the_notes_are_waited_for, 0, 2);
    tcase_add_test(tests, a_lost_worker_is_noticed_without_the_port);
    tcase_add_loop_test(tests, what_the_image_lacks_is_told, 0, 2);
    tcase_add_loop_test(tests, notes_are_begun_or_dropped_only_by_order, 0, ARRAY_COUNT(orders));
    tcase_add_test(tests, the_last_copies_are_not_replaced);
    tcase_add_test(tests, a_backup_does_not_wait_for_the_node_of_the_database);
    tcase_add_test(tests, a_primary_that_went_back_has_another_lineage);
    tcase_add_test(tests, only_a_server_without_notes_goes_unasked);
    tcase_add_test(tests, the_database_of_an_earlier_release_has_no_notes);
    tcase_add_test(tests, a_backup_has_a_snapshot_and_stops_only_other_services);
    tcase_add_test(tests, a_backup_without_notes_has_no_file);
    tcase_add_test(tests, a_snapshot_that_has_failed_is_dropped);
    tcase_add_loop_test(tests, a_database_that_does_not_run_is_saved_as_it_lies, 0, 2);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
