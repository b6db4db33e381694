/* test_status.c - status of swarmed: what is said of a swarm that is well, and of every way to be unwell */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/plugins/topologies/swarmed/swarmed_fixture.h"
#include "tests/unit/plugins/topologies/topology.h"

#define WEB "'services':[{'name':'web','image':'web:1','replicas':5,'ports':[{'published':80}]}]"
#define ID "swarmed-local-20260225-123456"
#define LOST(answering)                                                                                                \
    answering " of 3 managers respond and 2 are needed: nothing can be changed, and running tasks are not monitored; " \
              "start the managers with `memories start " ID                                                            \
              "`, or, if a majority is permanently lost, run `memories heal " ID " --force-new-cluster MANAGER`"

static void well(void)
{
}

static void all_stopped(void)
{
    for (size_t i = 0; i < fake_swarm.count; i++)
        swarmed_set_state(fake_swarm.engines[i].name, "stopped");
}

static void worker_dies(void)
{
    fake_engine_die("worker-2");
}

static void worker_is_down(void)
{
    fake_engine_die("worker-2");
    swarmed_set_state("worker-2", "stopped");
    fake_swarm_pass();
    fake_swarm_pass();
    fake_swarm_pass();
}

static void engine_hangs(void)
{
    json_object *status = json_get_object(fake_listed("worker-1"), "Status");
    ck_assert(!json_set_string(status, "State", "down") && !json_set_string(status, "Message", "heartbeat failure"));
}

static void engine_left(void)
{
    fake_engine("worker-1")->state = "inactive";
    fake_engine("worker-1")->node_id[0] = '\0';
}

static void worker_is_unknown(void)
{
    snprintf(fake_engine("worker-1")->node_id, 24, "other");
}

static void manager_dies(void)
{
    fake_engine_die("manager-1");
    fake_swarm_pass();
}

static void managers_elect(void)
{
    fake_engine_die("manager-1");
    fake_engine("manager-2")->silence = fake_engine("manager-3")->silence = "no answer within 2000 ms";
    fake_engine("manager-2")->silence_code = fake_engine("manager-3")->silence_code = MEMORIES_TIMEOUT;
}

static void managers_have_no_leader(void)
{
    fake_swarm.electing = 9;
}

static void majority_is_lost(void)
{
    fake_engine_die("manager-2");
    fake_engine_die("manager-3");
}

static void managers_are_stopped(void)
{
    for (int i = 0; i < 3; i++) {
        swarmed_set_state(fake_swarm.engines[i].name, "stopped");
        fake_engine_die(fake_swarm.engines[i].name);
    }
}

static void no_swarm_yet(void)
{
    swarmed_tear_down();
    swarmed_set_up();
    swarmed_open(3, 2, WEB);
}

static void service_fails(void)
{
    fake_swarm.failing = "web";
    fake_swarm.failure = "task: non-zero exit (1)";
    ck_assert(!json_set_string(json_get_object(fake_listed("worker-2"), "Spec"), "Availability", "drain"));
    fake_swarm_pass();
    fake_swarm_pass();
    ck_assert(!json_set_string(json_get_object(fake_listed("worker-2"), "Spec"), "Availability", "active"));
    fake_swarm_pass();
    fake_swarm_pass();
}

static void service_is_gone(void)
{
    json_object_array_del_idx(fake_swarm.services, 0, 1);
}

static void services_are_not_listed(void)
{
    fake_swarm.lists_no_services = true;
}

static void service_starts(void)
{
    json_object_put(fake_swarm.tasks);
    fake_swarm.tasks = json_object_new_array();
    fake_swarm_pass();
}

static const struct {
    const char *label;
    void (*happens)(void);
    const char *status;
    const char *message;
    const char *leader;
    const char *roles;   /* of members */
    const char *service; /* status of web */
    size_t batches;
} cases[] = {
    { "well", well, "running", "5 of 5 nodes are healthy", "manager-1", "leader manager manager worker worker",
      "running", 2 },
    { "all are stopped", all_stopped, "stopped", "all nodes are stopped", NULL,
      "stopped stopped stopped stopped stopped", NULL, 0 },
    { "a worker dies: nobody has noticed", worker_dies, "degraded",
      "4 of 5 nodes are healthy; worker-2: connection refused", "manager-1",
      "leader manager manager worker unreachable", "running", 2 },
    { "a worker has died", worker_is_down, "degraded", "4 of 5 nodes are healthy; worker-2: the node is stopped",
      "manager-1", "leader manager manager worker stopped", "degraded (4 of 5)", 2 },
    { "an engine hangs", engine_hangs, "degraded", "4 of 5 nodes are healthy; worker-1: it is down: heartbeat failure",
      "manager-1", "leader manager manager worker worker", "running", 2 },
    { "an engine has left", engine_left, "degraded",
      "4 of 5 nodes are healthy; worker-1: the node's Docker engine reports the swarm state inactive", "manager-1",
      "leader manager manager worker worker", "running", 2 },
    { "the swarm has another entry", worker_is_unknown, "degraded",
      "4 of 5 nodes are healthy; worker-1: the node is not in the swarm's node list", "manager-1",
      "leader manager manager worker worker", "running", 2 },
    { "a manager has died", manager_dies, "degraded", "4 of 5 nodes are healthy; manager-1: connection refused",
      "manager-2", "unreachable leader manager worker worker", "degraded (4 of 5)", 2 },
    { "managers elect, and say nothing", managers_elect, "degraded",
      "the managers are electing a leader; running tasks are not affected", NULL,
      "unreachable unreachable unreachable worker worker", NULL, 1 },
    { "managers elect, and say so", managers_have_no_leader, "degraded",
      "the managers are electing a leader; running tasks are not affected", NULL,
      "manager manager manager worker worker", NULL, 2 },
    { "the majority is lost", majority_is_lost, "unavailable", LOST("1"), NULL,
      "manager unreachable unreachable worker worker", NULL, 2 },
    { "all managers are stopped", managers_are_stopped, "unavailable", LOST("0"), NULL,
      "stopped stopped stopped worker worker", NULL, 1 },
    { "there is no swarm yet", no_swarm_yet, "unavailable",
      "the swarm has not been created; create it with `memories resume " ID "`", NULL,
      "worker worker worker worker worker", NULL, 1 },
    { "a service fails", service_fails, "degraded", "5 of 5 nodes are healthy; service web is degraded (4 of 5)",
      "manager-1", "leader manager manager worker worker", "degraded (4 of 5)", 2 },
    { "a service is gone", service_is_gone, "degraded",
      "5 of 5 nodes are healthy; service web is degraded (0 of 5): the service does not exist in the swarm; create "
      "it with `memories resume " ID "`",
      "manager-1", "leader manager manager worker worker", "degraded (0 of 5)", 2 },
    { "only the services are not listed", services_are_not_listed, "degraded",
      "5 of 5 nodes are healthy; the services can't be read: HTTP status 503: busy", "manager-1",
      "leader manager manager worker worker", NULL, 2 },
    { "a service starts", service_starts, "degraded", "5 of 5 nodes are healthy; service web is starting", "manager-1",
      "leader manager manager worker worker", "starting", 2 },
};

START_TEST(status_tells_what_is_there)
{
    char roles[256] = "";
    swarmed_open_formed(3, 2, WEB);
    cases[_i].happens();
    size_t batches = fake_host_http_batches();
    json_object *result = swarmed_call(swarmed->status), *members = json_get_array(result, "members");
    ck_assert_msg(!strcmp(json_get_string(result, "status"), cases[_i].status), "%s: %s", cases[_i].label,
                  json_object_to_json_string(result));
    ck_assert_str_eq(json_get_string(result, "message"), cases[_i].message);
    ck_assert_pstr_eq(json_get_string(result, "leader"), cases[_i].leader);
    ck_assert_int_eq(json_get_int(result, "manager_count", 0), 3);
    ck_assert_int_eq(json_get_int(result, "worker_count", 0), 2);
    ck_assert_uint_eq(json_count(members), fake_swarm.count);
    for (size_t i = 0; i < json_count(members); i++) {
        json_object *member = json_at(members, i);
        ck_assert_str_eq(json_get_string(member, "name"), fake_swarm.engines[i].name);
        /* A member is healthy, or says why not. */
        ck_assert_int_eq(json_get_bool(member, "healthy", false), !json_get_string(member, "message"));
        snprintf(roles + strlen(roles), sizeof roles - strlen(roles), "%s%s", i ? " " : "",
                 json_get_string(member, "role"));
    }
    ck_assert_str_eq(roles, cases[_i].roles);
    json_object *service = json_at(json_get_array(result, "services"), 0);
    ck_assert_pstr_eq(json_get_string(service, "status"), cases[_i].service);
    ck_assert_int_eq(json_get_bool(result, "services_unknown", false),
                     !cases[_i].service && cases[_i].happens != all_stopped);
    ck_assert_uint_eq(fake_host_http_batches() - batches, cases[_i].batches);
    ck_assert_str_eq(fake_swarm_log(), ""); /* looking changes nothing */
}
END_TEST

static void worker_is_given_up(void)
{
    worker_dies();
    for (int i = 0; i < 3; i++)
        fake_swarm_pass();
}

START_TEST(a_global_service_is_not_starting_on_a_lost_node)
{
    swarmed_open_formed(1, 2, "'services':[{'name':'web','image':'web:1','mode':'global'}]");
    worker_is_down();
    for (size_t i = json_count(fake_swarm.tasks); i-- > 0;) /* Docker shuts that task down, and names no problem */
        if (json_equal(json_get(json_at(fake_swarm.tasks, i), "NodeID"), json_get(fake_listed("worker-2"), "ID")))
            json_object_array_del_idx(fake_swarm.tasks, i, 1);

    json_object *service = json_at(json_get(swarmed_call(swarmed->status), "services"), 0);
    ck_assert_pstr_eq(json_get_string(service, "status"), "degraded (2 of 3)");
    ck_assert_pstr_eq(json_get_string(service, "message"), "worker-2 is down");
}
END_TEST

static void worker_is_out_of_reach(void)
{
    fake_engine("worker-2")->silence = "no connection within 2000 ms";
}

static const struct {
    void (*happen)(void);
    size_t member;
    const char *told; /* its voting, reached and seen_by_peers */
} standings[] = {
    { worker_is_out_of_reach, 4, "null null true" }, { worker_is_given_up, 4, "null null false" },
    { worker_is_down, 4, "null null null" },         { worker_is_down, 0, "true null null" },
    { engine_hangs, 3, "null true null" },           { majority_is_lost, 0, "false" },
    { majority_is_lost, 1, "false null null" },
};

START_TEST(a_member_tells_who_has_seen_it_fail)
{
    swarmed_open_formed(3, 2, WEB);
    standings[_i].happen();
    json_object *member = json_at(json_get(swarmed_call(swarmed->status), "members"), standings[_i].member);
    char told[32];
    snprintf(told, sizeof told, "%s %s %s", json_object_to_json_string(json_get(member, "voting")),
             json_object_to_json_string(json_get(member, "reached")),
             json_object_to_json_string(json_get(member, "seen_by_peers")));
    ck_assert_msg(!strncmp(told, standings[_i].told, strlen(standings[_i].told)), "%s", told);
}
END_TEST

START_TEST(a_member_tells_all_it_knows)
{
    swarmed_open_formed(3, 2, WEB);
    ck_assert(!json_set_string(json_get_object(fake_listed("worker-1"), "Spec"), "Availability", "drain"));
    json_object *members = json_get_array(swarmed_call(swarmed->status), "members");
    char expected[512];
    snprintf(expected, sizeof expected,
             "{\"name\":\"worker-1\",\"role\":\"worker\",\"healthy\":true,\"bootstrapped\":true,\"address\":\"https://"
             "10.0.0.4:2376\","
             "\"message\":null,\"availability\":\"drain\",\"node_id\":\"%s\",\"version\":\"20.10.24\"}",
             fake_engine("worker-1")->node_id);
    ck_assert_str_eq(
        json_object_to_json_string_ext(json_at(members, 3), JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE),
        expected);
}
END_TEST

/* Where a service can be reached, for each port that it publishes; the first one is that of the whole. */
START_TEST(engines_of_different_versions_are_a_warning)
{
    swarmed_open_formed(1, 2, "");
    ck_assert_ptr_null(json_get(swarmed_call(swarmed->status), "warnings"));
    fake_engine("worker-2")->version = "29.1.3";
    json_object *status = swarmed_call(swarmed->status);
    ck_assert_str_eq(json_get_string(status, "status"), "running");
    ck_assert_str_eq(json_object_get_string(json_at(json_get_array(status, "warnings"), 0)),
                     "the Docker versions differ: manager-1 runs Docker 20.10.24, and worker-2 runs 29.1.3; upgrade "
                     "the package docker.io on the outdated nodes, and run: memories restart " ID);
}
END_TEST

static void rename_host(const char *node, const char *name)
{
    ck_assert(!json_set_string(json_get_object(fake_listed(node), "Description"), "Hostname", name));
}

START_TEST(a_node_with_another_host_name_is_found_and_told)
{
    swarmed_open_formed(1, 2,
                        "'services':[{'name':'web','image':'web:1','replicas':1,'placement':{'node':'worker-1'}}]");
    rename_host("worker-2", "two.internal");
    json_object *status = swarmed_call(swarmed->status);
    ck_assert_str_eq(json_get_string(status, "status"), "running");
    ck_assert_str_eq(json_string_at(json_get_array(status, "warnings"), 0),
                     "node worker-2 has the host name \"two.internal\" instead of its node name, so no service can "
                     "be bound to it; prevent the machine image from changing the host name, and restart the node");
    swarmed_until_done(swarmed->converge, 5);
    rename_host("worker-1", "one.internal");
    ck_assert_ptr_nonnull(
        strstr(swarmed_waits(swarmed->converge), "web waits: node worker-1 has the host name \"one."));
}
END_TEST

START_TEST(services_tell_where_they_answer)
{
    swarmed_open_formed(1, 2,
                        "'services':[{'name':'quiet','image':'q:1'},{'name':'web','image':'web:1','replicas':2,"
                        "'placement':{'role':'worker'},'ports':[{'published':80},{'published':81,'protocol':'udp'}]},"
                        "{'name':'off','image':'o:1','replicas':0}]");
    json_object *result = swarmed_call(swarmed->status), *services = json_get_array(result, "services");
    ck_assert_str_eq(json_get_string(result, "address"), "10.0.0.2:80");
    json_object *ports = json_get_array(result, "ports_to_check");
    ck_assert_uint_eq(json_count(ports), 2);
    ck_assert_ptr_null(json_get(json_at(ports, 0), "unchecked"));
    ck_assert_pstr_eq(json_get_string(json_at(ports, 1), "unchecked"),
                      "a UDP port can't be checked by connecting to it");
    /* Programs can be run in the containers that run. */
    json_object *tasks = json_get_array(json_at(services, 2), "tasks");
    ck_assert_uint_eq(json_count(tasks), 2);
    ck_assert_str_eq(json_get_string(json_at(tasks, 0), "node"), "worker-1");
    ck_assert_str_eq(json_get_string(json_at(tasks, 1), "node"), "worker-2");
    ck_assert_str_ne(json_get_string(json_at(tasks, 0), "container"), json_get_string(json_at(tasks, 1), "container"));
    ck_assert_uint_eq(json_count(json_get_array(json_at(services, 0), "tasks")), 0);
    for (size_t i = 0; i < json_count(services); i++)
        json_object_object_del(json_at(services, i), "tasks");
    ck_assert_str_eq(json_object_to_json_string_ext(json_get_array(result, "services"), JSON_C_TO_STRING_PLAIN),
                     "[{\"name\":\"off\",\"replicas\":0,\"running\":0,\"status\":\"stopped\",\"message\":null,"
                     "\"addresses\":[]},{\"name\":\"quiet\",\"replicas\":1,\"running\":1,\"status\":\"running\","
                     "\"message\":null,\"addresses\":[]},{\"name\":\"web\",\"replicas\":2,\"running\":2,"
                     "\"status\":\"running\",\"message\":null,\"addresses\":[\"10.0.0.2:80\",\"10.0.0.2:81\","
                     "\"10.0.0.3:80\",\"10.0.0.3:81\"]}]");
}
END_TEST

START_TEST(a_service_says_why_it_does_not_run)
{
    swarmed_open_formed(3, 2, WEB);
    service_fails();
    json_object *service = json_at(json_get_array(swarmed_call(swarmed->status), "services"), 0);
    ck_assert_str_eq(json_get_string(service, "message"), "task: non-zero exit (1)");
    ck_assert_int_eq(json_get_int(service, "running", 0), 4);
    ck_assert_int_eq(json_get_int(service, "replicas", 0), 5);
    ck_assert_uint_eq(json_count(json_get_array(service, "addresses")), 4);
}
END_TEST

static void add_failed_task(const char *timestamp, const char *said)
{
    json_object *task = json_add_new_object(fake_swarm.tasks), *status = json_set_new_object(task, "Status");
    ck_assert(!json_set_string(task, "ID", said) && !json_set_string(task, "DesiredState", "shutdown"));
    ck_assert(!json_set_string(task, "ServiceID", json_get_string(fake_service("web"), "ID")));
    ck_assert(!json_set_string(status, "State", "failed") && !json_set_string(status, "Err", said));
    ck_assert(!json_set_string(status, "Timestamp", timestamp));
}

/* Docker lists tasks by their random ids. */
START_TEST(the_latest_failure_is_told)
{
    swarmed_open_formed(3, 2, WEB);
    service_starts();
    add_failed_task("2026-02-25T12:34:56.5Z", "older");
    add_failed_task("2026-02-25T12:34:56.51Z", "latest");
    add_failed_task("2026-02-25T12:34:55.999999999Z", "oldest");
    json_object *service = json_at(json_get_array(swarmed_call(swarmed->status), "services"), 0);
    ck_assert_str_eq(json_get_string(service, "message"), "latest");
}
END_TEST

static void set_time(json_object *object, const char *key, int seconds_ago)
{
    char text[32];
    struct tm parts;
    time_t at = (time_t)(fake_host()->now_ms(NULL) / 1000) - seconds_ago;
    strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&at, &parts));
    ck_assert(!json_set_string(object, key, text));
}

/* Adds a task that is like the first one, and has failed in this slot after so many seconds. */
static void add_ending(int slot, int life_s)
{
    json_object *task = NULL;
    ck_assert(!json_object_deep_copy(json_at(fake_swarm.tasks, 0), &task, NULL) && !json_add(fake_swarm.tasks, task));
    json_object *status = json_get_object(task, "Status");
    ck_assert(!json_set_int(task, "Slot", slot) && !json_set_string(task, "DesiredState", "shutdown"));
    ck_assert(!json_set_string(status, "State", "failed") &&
              !json_set_string(status, "Err", "task: non-zero exit (3)"));
    set_time(task, "CreatedAt", 20 + life_s);
    set_time(status, "Timestamp", 20);
}

static const char *status_of_web(void)
{
    return json_get_string(json_at(json_get_array(swarmed_call(swarmed->status), "services"), 0), "status");
}

START_TEST(a_task_that_keeps_ending_does_not_count_while_it_is_up)
{
    swarmed_open_formed(3, 2, WEB);
    json_object *running = json_at(fake_swarm.tasks, 0), *status = json_get_object(running, "Status");
    ck_assert(!json_set_int(running, "Slot", 1));
    set_time(status, "Timestamp", 3);
    add_ending(1, 30);
    add_ending(2, 5);
    ck_assert_str_eq(status_of_web(), "running");
    add_ending(1, 25); /* most of which its container took to start */
    ck_assert_str_eq(status_of_web(), "degraded (4 of 5)");
    ck_assert_str_eq(json_get_string(swarmed_call(swarmed->status), "status"), "degraded");
    set_time(status, "Timestamp", 10);
    ck_assert_str_eq(status_of_web(), "running");
    set_time(status, "Timestamp", 3);
    ck_assert(!json_set_string(running, "Spec", "what an update has brought"));
    ck_assert_str_eq(status_of_web(), "running");
}
END_TEST

/* Docker forgets the task that failed when it tries the next one. */
START_TEST(a_service_tells_that_its_update_has_stopped)
{
    swarmed_open_formed(3, 2, WEB);
    service_starts();
    ck_assert(!json_set_string(json_set_new_object(fake_service("web"), "UpdateStatus"), "State", "paused"));
    json_object *service = json_at(json_get_array(swarmed_call(swarmed->status), "services"), 0);
    ck_assert_str_eq(json_get_string(service, "status"), "degraded (0 of 5)");
    ck_assert_str_eq(json_get_string(service, "message"), "the service's update stopped at its first failure");
}
END_TEST

/* ---- service_logs ---- */

#define FRAME(output, length) output "\0\0\0\0\0\0" length
static const char frames[] = FRAME("\1", "\x25") "2026-02-25T12:34:56.000000001Z hello\n" FRAME(
    "\2", "\x27") "2026-02-25T12:34:57.999999999Z too bad\n";
static char asked_for[256];

static struct fake_response engine_with_logs(const struct memories_http_request *request, void *user_data)
{
    static const char *const headers[] = { "api-version: 1.41", NULL };
    (void)user_data;
    fake_host_set_headers(headers);
    if (strstr(request->url, "/info"))
        return (struct fake_response){ .status = 200,
                                       .body = "{\"Swarm\":{\"LocalNodeState\":\"active\",\"NodeID\":\"n\"}}" };
    if (strstr(request->url, "/containers/json"))
        return (struct fake_response){
            .status = 200,
            .body = "[{\"Id\":\"ab12\",\"Labels\":{\"com.docker.swarm.task.name\":\"web.1.k3v9\"}},"
                    "{\"Id\":\"../x\"}]"
        };
    snprintf(asked_for, sizeof asked_for, "%s", strstr(request->url, "/containers/"));
    fake_host_set_body_bytes(sizeof frames - 1);
    return (struct fake_response){ .status = 200, .body = frames };
}

START_TEST(what_containers_print_is_told)
{
    swarmed_open(1, 1, "");
    fake_host_set_http(engine_with_logs, NULL);
    swarmed_set_request("{'lines':5}");
    json_object *cursor = json_get_object(swarmed_call(swarmed->service_logs), "cursor");
    ck_assert_str_eq(asked_for, "/containers/ab12/logs?stdout=1&stderr=1&timestamps=1&tail=5");
    /* The moment after the last line: it is not read again. */
    ck_assert_str_eq(json_object_to_json_string_ext(cursor, JSON_C_TO_STRING_PLAIN),
                     "{\"ab12\":\"1772022898.000000000\"}");
    ck_assert(swarmed_streamed("==> web.1 <==\n") && swarmed_streamed("hello\n") && swarmed_streamed("too bad\n"));
    ck_assert(!swarmed_streamed("2026"));

    swarmed_set_request("{'lines':5,'cursor':{'ab12':'1772022898.000000000'}}");
    swarmed_call(swarmed->service_logs);
    ck_assert_str_eq(asked_for, "/containers/ab12/logs?stdout=1&stderr=1&timestamps=1&since=1772022898.000000000");
    swarmed_set_request("{'lines':5,'cursor':{}}"); /* a container that is new */
    swarmed_call(swarmed->service_logs);
    ck_assert_str_eq(asked_for, "/containers/ab12/logs?stdout=1&stderr=1&timestamps=1&tail=all");
}
END_TEST

static struct fake_response engine_without_containers(const struct memories_http_request *request, void *user_data)
{
    if (strstr(request->url, "/containers/json"))
        return (struct fake_response){ .status = 500, .body = "{\"message\":\"it has just started\"}" };
    return engine_with_logs(request, user_data);
}

START_TEST(logs_of_an_engine_that_was_away_go_on)
{
    swarmed_open(1, 1, "");
    fake_host_set_http(engine_without_containers, NULL);
    swarmed_set_request("{'lines':5,'cursor':{'ab12':'1772022898.000000000'}}");
    json_object *cursor = json_get_object(swarmed_call(swarmed->service_logs), "cursor");
    ck_assert_str_eq(json_object_to_json_string_ext(cursor, JSON_C_TO_STRING_PLAIN),
                     "{\"ab12\":\"1772022898.000000000\"}");
}
END_TEST

#define CONTAINER(id, service, image, state, created)                                                        \
    "{\"Id\":\"" id "\",\"Labels\":{\"com.docker.swarm.service.name\":\"" service "\"},\"ImageID\":\"" image \
    "\",\"State\":\"" state "\",\"Created\":" #created "}"

/* user_data: the list of containers */
static struct fake_response engine_with_tasks(const struct memories_http_request *request, void *user_data)
{
    if (strstr(request->url, "/containers/json"))
        return (struct fake_response){ .status = 200, .body = user_data };
    return engine_with_logs(request, NULL);
}

static void assert_one_task(const char *containers, const char *id)
{
    fake_host_set_http(engine_with_tasks, (void *)containers);
    swarmed_set_request("{'lines':5,'timestamps':true,'service':'web','one_task':true}");
    json_object *cursor = json_get_object(swarmed_call(swarmed->service_logs), "cursor");
    ck_assert_int_eq(json_object_object_length(cursor), id ? 1 : 0);
    ck_assert(!id || json_get(cursor, id));
}

START_TEST(one_task_is_the_last_that_has_ended_of_the_newest_version)
{
    swarmed_open(1, 1, "");
    assert_one_task(
        "[" CONTAINER("f", "webshop", "v3", "exited", 9) "," CONTAINER("d", "web", "v2", "running", 4) "," CONTAINER(
            "c", "web", "v2", "exited", 3) "," CONTAINER("b", "web", "v2", "exited", 2) "," CONTAINER("a", "web", "v1",
                                                                                                      "exited", 1) "]",
        "c");
    assert_one_task("[" CONTAINER("b", "web", "v2", "running", 2) "," CONTAINER("a", "web", "v1", "exited", 1) "]",
                    "b");
    assert_one_task("[]", NULL);
}
END_TEST

START_TEST(what_containers_print_has_its_time)
{
    swarmed_open(1, 1, "");
    fake_host_set_http(engine_with_logs, NULL);
    swarmed_set_request("{'lines':5,'timestamps':true,'service':'web','since_ms':1772022000123}");
    swarmed_call(swarmed->service_logs);
    ck_assert_str_eq(asked_for, "/containers/ab12/logs?stdout=1&stderr=1&timestamps=1&tail=5&since=1772022000.123");
    ck_assert(swarmed_streamed("1772022896000 ") && swarmed_streamed("1772022897999 "));
    /* The last one before a time: Docker would count from the end, so all are counted first. */
    swarmed_set_request("{'lines':1,'timestamps':true,'until_ms':1772022898000}");
    swarmed_call(swarmed->service_logs);
    ck_assert_str_eq(asked_for, "/containers/ab12/logs?stdout=1&stderr=1&timestamps=1&tail=all&until=1772022898.000");
    ck_assert(!swarmed_streamed("hello\n") && swarmed_streamed("too bad\n"));
}
END_TEST

START_TEST(a_request_without_nodes_is_a_defect)
{
    static const char *const requests[] = {
        "{\"version\":1,\"deployment\":\"x\",\"nodes\":[]}",
        "{\"version\":1,\"nodes\":[{\"name\":\"a\",\"state\":\"ready\"}]}",
        "{\"version\":1,\"deployment\":\"x\",\"nodes\":[{\"name\":\"a\"}]}",
        "not JSON",
    };
    swarmed_slot *const slots[] = { swarmed->status, swarmed->converge, swarmed->release };
    for (size_t i = 0; i < ARRAY_COUNT(requests) * ARRAY_COUNT(slots); i++) {
        struct memories_call *call = fake_call_new();
        ck_assert_int_eq(slots[i % ARRAY_COUNT(slots)](call, requests[i / ARRAY_COUNT(slots)]), MEMORIES_INTERNAL);
        ck_assert_ptr_nonnull(fake_call_error(call));
        fake_call_free(call);
    }
}
END_TEST

START_TEST(memory_that_runs_out_is_reported)
{
    swarmed_open_formed(3, 2, WEB);
    cases[_i].happens();
    check_out_of_memory(swarmed->status, swarmed_request());
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("status");
    tcase_add_checked_fixture(test_case, swarmed_set_up, swarmed_tear_down);
    tcase_set_timeout(test_case, 60);
    tcase_add_loop_test(test_case, status_tells_what_is_there, 0, (int)ARRAY_COUNT(cases));
    tcase_add_loop_test(test_case, a_member_tells_who_has_seen_it_fail, 0, ARRAY_COUNT(standings));
    tcase_add_test(test_case, a_member_tells_all_it_knows);
    tcase_add_test(test_case, engines_of_different_versions_are_a_warning);
    tcase_add_test(test_case, a_node_with_another_host_name_is_found_and_told);
    tcase_add_test(test_case, services_tell_where_they_answer);
    tcase_add_test(test_case, a_service_says_why_it_does_not_run);
    tcase_add_test(test_case, the_latest_failure_is_told);
    tcase_add_test(test_case, a_global_service_is_not_starting_on_a_lost_node);
    tcase_add_test(test_case, a_task_that_keeps_ending_does_not_count_while_it_is_up);
    tcase_add_test(test_case, a_service_tells_that_its_update_has_stopped);
    tcase_add_test(test_case, what_containers_print_is_told);
    tcase_add_test(test_case, one_task_is_the_last_that_has_ended_of_the_newest_version);
    tcase_add_test(test_case, logs_of_an_engine_that_was_away_go_on);
    tcase_add_test(test_case, what_containers_print_has_its_time);
    tcase_add_test(test_case, a_request_without_nodes_is_a_defect);
    tcase_add_loop_test(test_case, memory_that_runs_out_is_reported, 0, (int)ARRAY_COUNT(cases));
    Suite *suite = suite_create("swarmed_status");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
