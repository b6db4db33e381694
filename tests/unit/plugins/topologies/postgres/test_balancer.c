/* test_balancer.c - network.load_balancer in the plan of postgres */
#include <check.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/config.h"
#include "tests/unit/plugins/topologies/topology.h"
#include "tests/unit/support/fake_host.h"

#define WITH(balancer) "config: {network: {load_balancer: " balancer "}}"
#define DIRECT "direct_gateways: true, "
#define OFFICE "security: {rules: [{name: o, protocol: tcp, ports: ['5432'], source_ranges: [192.0.2.0/24]}]}"

static json_object *parse(const char *members)
{
    AUTO_FREE char *yaml = text_format("{version: 1, deployment: d, %s}", members);
    json_object *document = config_parse_text(yaml, strlen(yaml), "request", NULL);
    ck_assert_msg(document, "%s", yaml);
    return document;
}

static struct memories_call *plan(const char *members, int32_t code)
{
    AUTO_JSON json_object *request = parse(members);
    const struct memories_topology_ops *ops = open_topology("postgres");
    struct memories_call *call = fake_call_new();
    ck_assert_int_eq(ops->plan(call, json_object_to_json_string(request)), code);
    return call;
}

/* A part of the text at a JSON pointer. */
static const struct {
    const char *request, *pointer, *part;
} planned[] = {
    { WITH("true"), "/nodes/2/bootstrap/memories_gateway/files/0/content",
      "\"tcp\",\"targets\":[\"%{node1}:5432\",\"%{node2}:5432\",\"%{node3}:5432\"],\"primary_check_port\":8008" },
    { WITH("true"), "/load_balancer/ports/0/primary_check/port", "8008" },
    { WITH("true"), "/operators/rules", "-5432" },
    { WITH("true"), "/client_ports", "[ 5432, 8008, 25432 ]" },
    { DIRECT WITH("true"), "/load_balancer/ports/0", "\"port\": 6432, \"node_port\": 6432, \"to\": 5432" },
    { DIRECT WITH("true"), "/client_ports", "[ 5432, 8008, 6432 ]" },
    { DIRECT WITH("true, " OFFICE), "/load_balancer/ports/0/source_ranges/0", "192.0.2.0/24" },
};

START_TEST(the_gateways_lead_to_the_primary)
{
    struct memories_call *call = plan(planned[_i].request, MEMORIES_OK);
    json_object *value;
    ck_assert(!json_pointer_get(fake_call_result(call), planned[_i].pointer, &value));
    const char *text = json_object_get_string(value);
    ck_assert_msg(strstr(text, planned[_i].part), "%s", text);
    ck_assert(!json_get(fake_call_result(call), "redirects"));
    fake_call_free(call);
}
END_TEST

#define SMALL "small_bootstraps: true, "

static const struct {
    const char *request;
    bool ships, keeps_alive;
} revisions[] = {
    { "config: {}", false, true },
    { SMALL "config: {}", true, true },
    { SMALL WITH("true"), true, true },
    { SMALL "memories_rules: {ship_launcher: false}, config: {}", false, true },
    { SMALL "revision: 0, config: {}", false, false },
    { SMALL "config: {postgres: {patroni_port: 8437}}", true, true },
    { "config: {postgres: {parameters: {tcp_keepalives_idle: 0}}}", false, false },
};

START_TEST(the_launcher_is_shipped_where_bootstraps_are_small)
{
    struct memories_call *call = plan(revisions[_i].request, MEMORIES_OK);
    json_object *spec = fake_call_result(call), *bootstrap = json_get(json_at(json_get(spec, "nodes"), 0), "bootstrap");
    bool ships = revisions[_i].ships;
    ck_assert(ships == !json_find(json_get(bootstrap, "files"), "path", "%c/postgres/launcher.py"));
    ck_assert(ships == json_get_bool(json_get(bootstrap, "shipment"), "only_files", false));
    ck_assert(ships == !!strstr(json_object_to_json_string(json_get(spec, "operators")), "memories-receiver"));
    ck_assert_int_eq(json_get_int(json_get(json_get(spec, "postgres"), "parameters"), "tcp_keepalives_idle", 0),
                     revisions[_i].keeps_alive ? 60 : 0);
    fake_call_free(call);
}
END_TEST

static const struct {
    const char *request, *message;
} refused[] = {
    { WITH("{ports: [{port: 5432, protocol: http}]}"),
      "a load balancer port that routes to the primary node does not accept the key `protocol`" },
    { WITH("{ports: [{port: 8008, to: 5432}]}"), "both the load balancer and config.postgres need port 8008" },
    { WITH("false, domain: db.example"), "a site requires an HTTP port, but port 5432 does not use HTTP" },
    { DIRECT WITH("{ports: [5432]}"),
      "this provider's load balancer runs on the nodes themselves, so it can't listen on port 5432, which the "
      "replicas already use on those nodes" },
};

START_TEST(a_mistake_is_refused)
{
    struct memories_call *call = plan(refused[_i].request, MEMORIES_INVALID);
    ck_assert_str_eq(fake_call_error(call)->message, refused[_i].message);
    fake_call_free(call);
}
END_TEST

START_TEST(memory_that_runs_out_is_reported)
{
    AUTO_JSON json_object *request = parse(SMALL WITH("true"));
    check_out_of_memory(open_topology("postgres")->plan, json_object_to_json_string(request));
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("balancer");
    tcase_set_timeout(test_case, 60);
    tcase_add_loop_test(test_case, the_gateways_lead_to_the_primary, 0, (int)ARRAY_COUNT(planned));
    tcase_add_loop_test(test_case, the_launcher_is_shipped_where_bootstraps_are_small, 0, (int)ARRAY_COUNT(revisions));
    tcase_add_loop_test(test_case, a_mistake_is_refused, 0, (int)ARRAY_COUNT(refused));
    tcase_add_test(test_case, memory_that_runs_out_is_reported);
    Suite *suite = suite_create("postgres_balancer");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
