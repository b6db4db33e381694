/* test_balancer.c - swarmed behind a load balancer: its gateways, paced updates, and nodes that rest */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/plugin.h"
#include "tests/unit/plugins/topologies/swarmed/fake_gateway.h"
#include "tests/unit/plugins/topologies/swarmed/swarmed_fixture.h"
#include "tests/unit/plugins/topologies/topology.h"

#define GATEWAY "memories-gateway"
#define SERVICE(version, replicas) \
    "'services':[{'name':'web','image':'web:" #version "','replicas':" #replicas ",'ports':[{'published':80}]}]"
#define WEB(version, replicas) SERVICE(version, replicas) ",'network':{'load_balancer':true}"
#define SITE(certificate) \
    SERVICE(1, 2) ",'network':{'load_balancer':{'ports':[{'port':80,'certificate':'" certificate "'}]}}"
#define TWO_SERVICES(version)                                                           \
    "'services':[{'name':'web','image':'web:" #version "','ports':[{'published':80}]}," \
    "{'name':'shop','image':'shop:" #version "','ports':[{'published':81}]}],'network':{'load_balancer':true}"
#define BALANCER "'load_balancer':{'address':'192.0.2.9','drain_s':20,'proxy_from':'10.0.0.9'}"
#define DRAIN_MS 20000
#define PATIENCE_MS 30000

static void open_balanced(size_t workers, const char *config)
{
    swarmed_set_request("{" BALANCER "}");
    swarmed_open_formed(1, workers, config);
    fake_gateway.since_ms = DRAIN_MS;
    swarmed_elapsed_ms = PATIENCE_MS - 1;
}

static const char *text_of(json_object *json)
{
    return json_object_to_json_string_ext(json, JSON_C_TO_STRING_NOSLASHESCAPE);
}

static json_object *defined(const char *service, const char *key)
{
    return json_get(json_get(fake_service(service), "Spec"), key);
}

static int64_t replicas_of_web(void)
{
    return json_get_int(json_get(defined("web", "Mode"), "Replicated"), "Replicas", 0);
}

/* One step, after which time goes on. */
static const char *step(swarmed_slot *slot)
{
    const char *message = swarmed_waits(slot);
    fake_swarm_pass();
    return message;
}

/* It must come, and then nothing may change as long as it is waited for. */
static void expect_to_stay_at(swarmed_slot *slot, const char *message)
{
    for (int calls = 0; strcmp(step(slot), message); calls++)
        ck_assert_msg(calls < 20, "it waits for: %s", swarmed_waits(slot));
    fake_swarm_log();
    for (int calls = 0; calls < 3; calls++)
        ck_assert_str_eq(step(slot), message);
    ck_assert_str_eq(fake_swarm_log(), "");
}

static void finish_with_working(swarmed_slot *slot, size_t least)
{
    for (int calls = 0; !json_get_bool(swarmed_call(slot), "done", false); calls++) {
        ck_assert_msg(calls < 40, "it waits for: %s", swarmed_waits(slot));
        fake_swarm_pass();
        ck_assert_uint_ge(fake_gateway_working(), least);
    }
}

/* ---- The gateways ---- */

START_TEST(gateways_have_the_ports_and_the_balancer_the_address)
{
    open_balanced(1, WEB(1, 3));
    json_object *container = json_get(defined(GATEWAY, "TaskTemplate"), "ContainerSpec");
    ck_assert(strstr(text_of(json_get(container, "Command")),
                     "\"--drain-on-stop\",\"--drain\",\"20\",\"--proxy-from\",\"10.0.0.9\"]"));
    ck_assert_int_gt(json_get_int(container, "StopGracePeriod", 0) / 1000000, DRAIN_MS + 30000);
    ck_assert_uint_eq(json_count(json_get(defined(GATEWAY, "EndpointSpec"), "Ports")), 2);
    ck_assert_ptr_null(json_get(defined("web", "EndpointSpec"), "Ports"));
    ck_assert_str_eq(json_get_string(defined("web", "UpdateConfig"), "Order"), "start-first");
    json_object *result = json_get(swarmed_call(swarmed->converge), "result");
    ck_assert_str_eq(text_of(json_get(result, "endpoints")), "[\"192.0.2.9:80\"]");
    ck_assert_str_eq(text_of(json_get(json_at(json_get(result, "services"), 0), "addresses")), "[]");
    ck_assert_str_eq(text_of(json_get(json_at(json_get(result, "services"), 1), "addresses")), "[\"192.0.2.9:80\"]");
}
END_TEST

START_TEST(twenty_workers_are_members)
{
    open_balanced(22, WEB(1, 1));
    ck_assert_uint_eq(json_count(json_get(json_get(swarmed_spec(), "load_balancer"), "nodes")), 21);
    ck_assert_uint_eq(fake_running(GATEWAY), 21);
    ck_assert_ptr_null(json_get(json_get(json_get(fake_listed("worker-21"), "Spec"), "Labels"), "memories.gateway"));
}
END_TEST

START_TEST(the_next_gateway_goes_when_the_balancer_uses_the_one_before)
{
    open_balanced(1, SITE("first"));
    swarmed_plan(1, 1, SITE("second"));
    fake_gateway.since_ms = 0;
    expect_to_stay_at(swarmed->converge, "waiting for the load balancer to use the new gateways");
    fake_gateway.since_ms = DRAIN_MS;
    step(swarmed->converge);
    fake_gateway.since_ms = DRAIN_MS - 1;
    expect_to_stay_at(swarmed->converge, "waiting for the load balancer to use the new gateway on manager-1");
    fake_gateway.since_ms = DRAIN_MS;
    finish_with_working(swarmed->converge, 2);
    ck_assert_uint_eq(json_count(fake_swarm.secrets), 1);
}
END_TEST

START_TEST(a_gateway_that_does_not_serve_stops_the_update)
{
    open_balanced(1, SITE("first"));
    swarmed_plan(1, 1, SITE("second"));
    fake_gateway.refusal = "the key is too short";
    expect_to_stay_at(swarmed->converge, "waiting for the new task of service " GATEWAY " to become healthy");
    swarmed_elapsed_ms = PATIENCE_MS;
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->message,
                     "the update of service " GATEWAY
                     " stopped at its first failure: the gateway on manager-1 is not serving "
                     "requests: the key is too short");
}
END_TEST

START_TEST(a_service_gets_its_port_back_when_the_gateways_have_drained)
{
    open_balanced(1, WEB(1, 1));
    swarmed_plan(1, 1, SERVICE(1, 1));
    fake_engine("worker-1")->is_slow = true;
    expect_to_stay_at(swarmed->converge, "draining the old gateways");
    ck_assert_ptr_null(json_get(defined("web", "EndpointSpec"), "Ports"));
    fake_engine("worker-1")->is_slow = false;
    swarmed_until_done(swarmed->converge, 20);
    ck_assert_ptr_nonnull(json_get(defined("web", "EndpointSpec"), "Ports"));
    ck_assert_str_eq(text_of(json_get(json_get(fake_listed("worker-1"), "Spec"), "Labels")), "{}");
}
END_TEST

/* ---- Updates ---- */

START_TEST(a_good_version_replaces_all_tasks)
{
    open_balanced(1, _i ? WEB(1, 3) : WEB(1, 1));
    swarmed_plan(1, 1, _i ? WEB(2, 3) : WEB(2, 1));
    finish_with_working(swarmed->converge, 1);
    ck_assert_int_eq(replicas_of_web(), _i ? 3 : 1);
    ck_assert_int_lt(json_get_int(defined("web", "UpdateConfig"), "Delay", 0), 1000000000);
    fake_gateway.broken_image = "web:2";
    ck_assert_uint_eq(fake_gateway_working(), 0);
}
END_TEST

START_TEST(a_deaf_version_costs_one_task_and_never_the_last)
{
    open_balanced(1, _i ? WEB(1, 3) : WEB(1, 1));
    swarmed_plan(1, 1, _i ? WEB(2, 3) : WEB(2, 1));
    fake_gateway.broken_image = "web:2";
    expect_to_stay_at(swarmed->converge, "waiting for the new task of service web to become healthy");
    ck_assert_uint_eq(fake_gateway_working(), _i ? 2 : 1);
    swarmed_elapsed_ms = PATIENCE_MS;
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->message,
                     "the update of service web stopped at its first failure: after 30 s, the new task still fails "
                     "the health check of port 80 at the gateway on manager-1");
    swarmed_plan(1, 1, _i ? WEB(1, 3) : WEB(1, 1));
    finish_with_working(swarmed->converge, 1);
    ck_assert_int_eq(replicas_of_web(), _i ? 3 : 1);
}
END_TEST

/* Docker has restarted the former task while it replaced it. */
START_TEST(two_fresh_tasks_in_a_slot_do_not_hold_an_update_up)
{
    open_balanced(1, WEB(1, 3));
    swarmed_plan(1, 1, WEB(2, 3));
    fake_gateway.broken_image = "web:2";
    expect_to_stay_at(swarmed->converge, "waiting for the new task of service web to become healthy");
    json_object *fresh = json_at(fake_swarm.tasks, json_count(fake_swarm.tasks) - 1), *twin = NULL;
    ck_assert(!json_set_int(fresh, "Slot", 9) && !json_object_deep_copy(fresh, &twin, NULL));
    ck_assert(!json_set_string(twin, "ID", "twin") && !json_add(fake_swarm.tasks, twin));
    fake_gateway.broken_image = NULL;
    swarmed_waits(swarmed->converge);
    ck_assert_str_ne(fake_swarm_log(), "");
}
END_TEST

START_TEST(a_gateway_that_has_just_started_excuses_no_deaf_task)
{
    open_balanced(1, _i ? WEB(1, 3) : WEB(1, 1));
    swarmed_plan(1, 1, _i ? WEB(2, 3) : WEB(2, 1));
    fake_gateway.broken_image = "web:2";
    fake_gateway.starting = fake_engine("worker-1")->address;
    step(swarmed->converge);
    fake_gateway.starting = NULL;
    expect_to_stay_at(swarmed->converge, "waiting for the new task of service web to become healthy");
    ck_assert_uint_eq(fake_gateway_working(), _i ? 2 : 1);
}
END_TEST

static void interrupt_deaf_update(bool has_three)
{
    open_balanced(1, has_three ? WEB(1, 3) : WEB(1, 1));
    swarmed_plan(1, 1, has_three ? WEB(2, 3) : WEB(2, 1));
    fake_gateway.broken_image = "web:2";
    expect_to_stay_at(swarmed->converge, "waiting for the new task of service web to become healthy");
}

START_TEST(a_restart_or_other_replicas_after_an_interrupted_update_cost_no_further_task)
{
    interrupt_deaf_update(_i);
    if (_i == 2)
        swarmed_plan(1, 1, WEB(2, 2));
    else
        swarmed_set_request("{" BALANCER ",'restart':{'service':'web','at':'noon'}}");
    for (int calls = 0; calls < 20; calls++) {
        step(swarmed->converge);
        ck_assert_uint_ge(fake_gateway_working(), _i ? 2 : 1);
    }
    swarmed_elapsed_ms = PATIENCE_MS;
    ck_assert(strstr(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->message, "fails the health check"));
}
END_TEST

START_TEST(nodes_that_go_after_an_interrupted_update_cost_no_further_task)
{
    interrupt_deaf_update(_i);
    swarmed_set_request(_i ? "{" BALANCER ",'leaving':['worker-1']}"
                           : "{" BALANCER ",'leaving':['manager-1'],'resting':true}");
    finish_with_working(swarmed->release, _i ? 2 : 1);
    ck_assert_uint_ge(fake_gateway_working(), _i ? 3 : 1);
    ck_assert_ptr_null(json_get(defined("web", "Labels"), "memories.taken-back"));
    if (_i)
        return;
    swarmed_set_request("{" BALANCER "}");
    fake_gateway.broken_image = NULL;
    finish_with_working(swarmed->converge, 1);
    fake_gateway.broken_image = "web:1";
    ck_assert_uint_eq(fake_gateway_working(), 1);
}
END_TEST

START_TEST(an_interrupted_roll_back_is_not_taken_back)
{
    interrupt_deaf_update(true);
    swarmed_plan(1, 1, WEB(1, 3));
    swarmed_waits(swarmed->converge);
    swarmed_set_request("{" BALANCER ",'leaving':['worker-1']}");
    finish_with_working(swarmed->release, 2);
    ck_assert(strstr(text_of(defined("web", "TaskTemplate")), "web:1"));
}
END_TEST

/* Docker's updater overlooks a definition that is the same as the one for which it waits. */
START_TEST(a_paused_update_goes_on_by_another_definition_when_its_task_works)
{
    interrupt_deaf_update(true);
    AUTO_JSON json_object *paused = json_ref(json_get(fake_service("web"), "Spec"));
    ck_assert(!json_set_string(json_get(fake_service("web"), "UpdateStatus"), "State", "paused"));
    expect_to_stay_at(swarmed->converge, "waiting for the new task of service web to become healthy");
    ck_assert_uint_eq(fake_gateway_working(), 2);
    fake_gateway.broken_image = NULL;
    swarmed_waits(swarmed->converge);
    ck_assert(!json_object_equal(paused, json_get(fake_service("web"), "Spec")));
    ck_assert(json_object_equal(json_get(paused, "UpdateConfig"), defined("web", "UpdateConfig")));
    finish_with_working(swarmed->converge, 2);
}
END_TEST

START_TEST(a_service_that_is_broken_can_be_mended)
{
    open_balanced(1, WEB(1, 3));
    fake_gateway.broken_image = "web:1";
    swarmed_plan(1, 1, WEB(2, 3));
    finish_with_working(swarmed->converge, 0);
    ck_assert_uint_eq(fake_gateway_working(), 3);
}
END_TEST

START_TEST(a_restart_that_does_not_mend_a_service_holds_nothing_up)
{
    open_balanced(1, WEB(1, 3));
    fake_gateway.broken_image = "web:1";
    swarmed_set_request("{" BALANCER ",'restart':{'service':'web','at':'noon'}}");
    swarmed_elapsed_ms = PATIENCE_MS;
    finish_with_working(swarmed->converge, 0);
    ck_assert_int_eq(json_get_int(defined("web", "TaskTemplate"), "ForceUpdate", 0), 1);
}
END_TEST

/* The core tells for how long a message has been the same, so two waits must not take turns. */
START_TEST(two_services_give_up_waiting_for_gateways_or_spares)
{
    open_balanced(1, TWO_SERVICES(1));
    swarmed_plan(1, 1, TWO_SERVICES(2));
    *(_i ? &fake_gateway.has_one_target : &fake_gateway.is_closed) = true;
    char before[128] = "";
    for (int calls = 0; !strstr(text_of(defined("shop", "TaskTemplate")), "shop:2"); calls++) {
        ck_assert_msg(calls < 20, "it waits for: %s", before);
        const char *message = step(swarmed->converge);
        swarmed_waiting_ms = strcmp(message, before) ? 0 : swarmed_waiting_ms + PATIENCE_MS;
        swarmed_elapsed_ms += PATIENCE_MS;
        snprintf(before, sizeof before, "%s", message);
    }
    ck_assert(strstr(text_of(defined("web", "TaskTemplate")), "web:2"));
}
END_TEST

START_TEST(gateways_that_are_silent_let_no_further_task_go)
{
    open_balanced(1, WEB(1, 3));
    swarmed_plan(1, 1, WEB(2, 3));
    step(swarmed->converge);
    fake_gateway.is_closed = true;
    expect_to_stay_at(swarmed->converge, "waiting for the new task of service web to become healthy");
    swarmed_elapsed_ms = PATIENCE_MS;
    ck_assert(
        strstr(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->message, "does not respond: no answer in time"));
}
END_TEST

/* ---- Nodes ---- */

START_TEST(a_node_keeps_its_tasks_while_its_gateway_drains)
{
    open_balanced(1, WEB(1, 2));
    swarmed_set_request(_i ? "{" BALANCER ",'leaving':['worker-1'],'resting':true}"
                           : "{" BALANCER ",'leaving':['worker-1']}");
    fake_engine("worker-1")->is_slow = true;
    expect_to_stay_at(swarmed->release, "draining the gateway on worker-1");
    ck_assert_str_eq(json_get_string(json_get(fake_listed("worker-1"), "Spec"), "Availability"), "pause");
    fake_engine("worker-1")->is_slow = false;
    finish_with_working(swarmed->release, 2);
    ck_assert_uint_eq(fake_listed_count("worker-1"), _i);
}
END_TEST

START_TEST(the_only_manager_rests_and_works_again)
{
    open_balanced(1, WEB(1, 2));
    swarmed_set_request("{" BALANCER ",'leaving':['manager-1'],'resting':true}");
    finish_with_working(swarmed->release, 2);
    ck_assert_str_eq(text_of(json_get(swarmed_call(swarmed->release), "released")), "[]");
    ck_assert_uint_eq(fake_tasks_on("manager-1"), 0);
    ck_assert(fake_engine("manager-1")->is_manager);
    swarmed_set_request("{" BALANCER "}");
    fake_swarm.is_split = true;
    expect_to_stay_at(swarmed->converge, "waiting for the other nodes to reconnect to manager-1");
    ck_assert_uint_eq(fake_running(GATEWAY), 1);
    fake_swarm.is_split = false;
    finish_with_working(swarmed->converge, 2);
    ck_assert_uint_eq(fake_running(GATEWAY), 2);
    ck_assert_int_eq(replicas_of_web(), 2);
}
END_TEST

START_TEST(a_swarm_without_managers_does_not_hinder_a_restart)
{
    open_balanced(1, WEB(1, 2));
    swarmed_set_request("{" BALANCER ",'leaving':['manager-1'],'resting':true}");
    fake_engine_die("manager-1");
    swarmed_waits(swarmed->release);
    swarmed_waiting_ms = 60000;
    ck_assert(json_get_bool(swarmed_call(swarmed->release), "done", false));
}
END_TEST

/* ---- Sites ---- */

#define SITES(version, network)                                                                      \
    "'services':[{'name':'web','image':'web:" #version "','replicas':2,'ports':[{'published':80}]}," \
    "{'name':'web2','image':'shop:1','ports':[{'published':81}]}],"                                  \
    "'network':{'sites':[{'names':['a.test'],'to':81},{'names':['a.test'],'path':'/web','to':80}]" network "}"
#define ONLY_SITES ",'load_balancer':{'ports':[]}"

static void open_sites(size_t workers, const char *config)
{
    swarmed_archive(GATEWAY, 'b');
    open_balanced(workers, config);
}

static const char *container_of(const char *service, const char *key)
{
    return json_object_get_string(json_get(json_get(defined(service, "TaskTemplate"), "ContainerSpec"), key));
}

START_TEST(without_a_balancer_the_managers_serve_sites_from_an_image_of_their_own)
{
    open_sites(2, SITES(1, "") ",'server':{}");
    ck_assert_uint_eq(fake_running(GATEWAY), 1);
    ck_assert_str_eq(container_of(GATEWAY, "Image"), swarmed_image('b'));
    ck_assert_str_eq(container_of("memories-api", "Image"), swarmed_image(BUILTIN_DIGIT));
    ck_assert(strstr(container_of(GATEWAY, "Mounts"), "memories-certificates"));
    ck_assert_ptr_null(json_get(defined("web", "EndpointSpec"), "Ports"));
}
END_TEST

START_TEST(gateways_need_no_image_of_the_server)
{
    ck_assert_int_eq(remove(swarmed_archive("memories-server", BUILTIN_DIGIT)), 0);
    open_balanced(1, WEB(1, 2));
    ck_assert_str_eq(container_of(GATEWAY, "Image"), swarmed_image(GATEWAY_DIGIT));
}
END_TEST

START_TEST(the_address_of_a_worker_replaces_no_gateway)
{
    open_sites(1, SITES(1, ONLY_SITES));
    char request[256];
    snprintf(request, sizeof request, "{'load_balancer':{'addresses':['%s']}}", fake_engine("manager-1")->address);
    swarmed_set_request(request);
    swarmed_until_done(swarmed->converge, 40);
    ck_assert(strstr(container_of(GATEWAY, "Labels"), fake_engine("manager-1")->address));
    snprintf(request, sizeof request, "{'load_balancer':{'addresses':['%s','%s']}}", fake_engine("manager-1")->address,
             fake_engine("worker-1")->address);
    swarmed_set_request(request);
    swarmed_until_done(swarmed->converge, 1);
}
END_TEST

START_TEST(a_service_is_judged_by_its_own_site)
{
    open_sites(1, SITES(1, ""));
    swarmed_plan(1, 1, SITES(2, ""));
    finish_with_working(swarmed->converge, 1);
    swarmed_plan(1, 1, SITES(3, ""));
    fake_gateway.broken_image = "web:3";
    expect_to_stay_at(swarmed->converge, "waiting for the new task of service web to become healthy");
    swarmed_elapsed_ms = PATIENCE_MS;
    ck_assert(
        strstr(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->message, "the health check of site a.test/web at"));
}
END_TEST

START_TEST(a_service_waits_for_the_port_of_former_sites)
{
    open_sites(1, SITES(1, ""));
    swarmed_plan(1, 1, SERVICE(1, 2));
    fake_engine("manager-1")->is_slow = true;
    expect_to_stay_at(swarmed->converge, "draining the old gateways");
    ck_assert_ptr_null(json_get(defined("web", "EndpointSpec"), "Ports"));
}
END_TEST

START_TEST(sites_need_lego_and_their_keys)
{
    open_sites(1, SITES(1, ""));
    swarmed_certificate = NULL;
    ck_assert(strstr(swarmed_fails(swarmed->converge, MEMORIES_NOT_FOUND)->message, "which the gateways need"));
    ck_assert_int_eq(remove(swarmed_archive(GATEWAY, 'b')), 0);
    swarmed_set_request("{'pin':true}");
    ck_assert(strstr(swarmed_fails(swarmed->converge, MEMORIES_UNSUPPORTED)->hint, "apt-get install lego"));
}
END_TEST

START_TEST(memory_may_run_out)
{
    open_balanced(1, WEB(1, 2));
    swarmed_plan(1, 1, WEB(2, 2));
    fake_gateway.broken_image = "web:2";
    expect_to_stay_at(swarmed->converge, "waiting for the new task of service web to become healthy");
    if (_i)
        swarmed_set_request("{" BALANCER ",'leaving':['worker-1']}");
    fake_swarm.frozen = true;
    check_out_of_memory(_i ? swarmed->release : swarmed->converge, swarmed_request());
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("swarmed behind a load balancer");
    TCase *tests = tcase_create("all");
    tcase_add_checked_fixture(tests, swarmed_set_up, swarmed_tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, gateways_have_the_ports_and_the_balancer_the_address);
    tcase_add_test(tests, twenty_workers_are_members);
    tcase_add_test(tests, the_next_gateway_goes_when_the_balancer_uses_the_one_before);
    tcase_add_test(tests, a_gateway_that_does_not_serve_stops_the_update);
    tcase_add_test(tests, a_service_gets_its_port_back_when_the_gateways_have_drained);
    tcase_add_loop_test(tests, a_good_version_replaces_all_tasks, 0, 2);
    tcase_add_loop_test(tests, a_deaf_version_costs_one_task_and_never_the_last, 0, 2);
    tcase_add_test(tests, two_fresh_tasks_in_a_slot_do_not_hold_an_update_up);
    tcase_add_loop_test(tests, a_restart_or_other_replicas_after_an_interrupted_update_cost_no_further_task, 0, 3);
    tcase_add_loop_test(tests, nodes_that_go_after_an_interrupted_update_cost_no_further_task, 0, 2);
    tcase_add_loop_test(tests, a_gateway_that_has_just_started_excuses_no_deaf_task, 0, 2);
    tcase_add_test(tests, an_interrupted_roll_back_is_not_taken_back);
    tcase_add_test(tests, a_paused_update_goes_on_by_another_definition_when_its_task_works);
    tcase_add_test(tests, a_service_that_is_broken_can_be_mended);
    tcase_add_test(tests, a_restart_that_does_not_mend_a_service_holds_nothing_up);
    tcase_add_loop_test(tests, two_services_give_up_waiting_for_gateways_or_spares, 0, 2);
    tcase_add_test(tests, gateways_that_are_silent_let_no_further_task_go);
    tcase_add_loop_test(tests, a_node_keeps_its_tasks_while_its_gateway_drains, 0, 2);
    tcase_add_test(tests, the_only_manager_rests_and_works_again);
    tcase_add_test(tests, a_swarm_without_managers_does_not_hinder_a_restart);
    tcase_add_test(tests, without_a_balancer_the_managers_serve_sites_from_an_image_of_their_own);
    tcase_add_test(tests, gateways_need_no_image_of_the_server);
    tcase_add_test(tests, the_address_of_a_worker_replaces_no_gateway);
    tcase_add_test(tests, a_service_is_judged_by_its_own_site);
    tcase_add_test(tests, a_service_waits_for_the_port_of_former_sites);
    tcase_add_test(tests, sites_need_lego_and_their_keys);
    tcase_add_loop_test(tests, memory_may_run_out, 0, 2);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
