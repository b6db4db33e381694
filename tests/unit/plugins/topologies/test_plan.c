/*
 * test_plan.c - the plan slots of the topologies: golden files, purity, wrong configurations
 *
 * Each configuration of examples/ and tests/golden/ is read and checked as the core does it, planned, and its spec
 * compared with tests/golden/NAME.spec.json. UPDATE_GOLDEN=1 writes these files anew.
 */
#include <check.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "operations/config/config.h"
#include "tests/unit/plugins/topologies/topology.h"
#include "tests/unit/support/fake_host.h"

#define DEPLOYMENT "test-local-20260225-123456"

extern const char schema_spec[];

static json_object *parse_yaml(const char *text, const char *name)
{
    memories_error *error = NULL;
    json_object *document = config_parse_text(text, strlen(text), name, &error);
    ck_assert_msg(document, "%s: %s", name, error ? memories_error_message(error) : "");
    return document;
}

/* A topology gets references to bundles in their place. */
static void replace_paths(const struct schema *schema, json_object *config)
{
    AUTO_JSON json_object *places = schema_bundles(schema, config, "config");
    for (size_t i = 0; i < json_count(places); i++) {
        AUTO_FREE char *reference = NULL;
        ck_assert_int_gt(asprintf(&reference, "bundle:%064zu", i), 0);
        ck_assert(json_object_set_string(json_get(json_object_array_get_idx(places, i), "value"), reference));
    }
}

/* The configuration is one that the core would let through. */
static void check_against_schema(const struct memories_topology_ops *ops, json_object *config)
{
    struct memories_call *call = fake_call_new();
    memories_error *error = NULL;
    ck_assert_int_eq(ops->describe(call), MEMORIES_OK);
    AUTO_JSON json_object *provider = json_tokener_parse(
        "{\"version\":1,\"summary\":\"none\",\"resource_types\":{\"none.node\":{\"is_node\":true}}}");
    AUTO_JSON json_object *document = config_schema_combine(fake_call_result(call), provider, &error);
    struct schema *schema = document ? schema_compile(document, "the schema of this configuration", &error) : NULL;
    ck_assert_msg(schema, "%s: %s", error ? memories_error_where(error) : "",
                  error ? memories_error_message(error) : "");
    memories_config checked = { .config = config };
    int code = config_check(&checked, schema, &error);
    ck_assert_msg(code == 0, "%s: %s", error ? memories_error_where(error) : "",
                  error ? memories_error_message(error) : "");
    replace_paths(schema, config);
    schema_free(schema);
    fake_call_free(call);
}

/* Runs plan; the call holds what came back. */
static struct memories_call *plan(const struct memories_topology_ops *ops, json_object *config, int32_t expected)
{
    AUTO_JSON json_object *request = json_object_new_object();
    ck_assert(!json_set_int(request, "version", 1) && !json_set_string(request, "deployment", DEPLOYMENT) &&
              !json_set(request, "config", json_ref(config)));
    AUTO_FREE char *text = json_text(request);
    struct memories_call *call = fake_call_new();
    int32_t code = ops->plan(call, text);
    const struct memories_error_detail *error = fake_call_error(call);
    ck_assert_msg(code == expected, "plan returned %d: %s", code, error ? error->message : "no reason");
    ck_assert(!error == !expected);
    return call;
}

static void check_spec(json_object *spec)
{
    memories_error *error = NULL;
    AUTO_JSON json_object *document = json_parse(schema_spec, "the schema of specs", &error);
    struct schema *schema = schema_compile(document, "the schema of specs", &error);
    ck_assert_ptr_nonnull(schema);
    ck_assert_msg(schema_require(schema, spec, "spec", &error) == 0, "%s: %s", memories_error_where(error),
                  memories_error_message(error));
    schema_free(schema);
}

static void compare_golden(const char *name, json_object *spec)
{
    char path[4096];
    AUTO_FREE char *pretty = json_pretty(spec);
    snprintf(path, sizeof path, "%s/%s.spec.json", source_path("tests/golden"), name);
    if (getenv("UPDATE_GOLDEN")) {
        FILE *file = fopen(path, "we");
        ck_assert_msg(file && fprintf(file, "%s\n", pretty) > 0 && fclose(file) == 0, "%s can't be written", path);
        return;
    }
    /* It is printed again, because json-c's versions indent empty lists and objects differently. */
    AUTO_JSON json_object *recorded = json_object_from_file(path);
    ck_assert_msg(recorded, "%s can't be read: UPDATE_GOLDEN=1 writes it", path);
    AUTO_FREE char *golden = json_pretty(recorded);
    ck_assert_msg(!strcmp(golden, pretty), "%s differs (UPDATE_GOLDEN=1 writes it anew); the spec is now\n%s", path,
                  pretty);
}

/* "examples/consensus.yaml" -> "consensus" */
static void base_name(const char *path, char name[256])
{
    const char *slash = strrchr(path, '/');
    snprintf(name, 256, "%s", slash ? slash + 1 : path);
    name[strcspn(name, ".")] = '\0';
}

/* A golden file names this program, and does not repeat it for each node. */
static void abridge_launcher(json_object *spec)
{
    static const char source[] = "node/postgresql/launcher.py";
    json_object *nodes = json_get_array(spec, "nodes");
    for (size_t i = 0; i < json_count(nodes); i++) {
        json_object *files = json_get_array(json_get(json_at(nodes, i), "bootstrap"), "files");
        json_object *file = json_find(files, "path", "%c/postgres/launcher.py");
        if (file)
            ck_assert(!json_set_string(file, "content", source));
    }
}

static void check_file(const char *path)
{
    char name[256];
    base_name(path, name);
    AUTO_FREE char *text = read_text(path);
    AUTO_JSON json_object *file = parse_yaml(text, path);
    const char *topology = json_get_string(file, "topology");
    const struct memories_topology_ops *ops = open_topology(topology);
    json_object *config = json_get(file, "config");
    check_against_schema(ops, config);
    struct memories_call *first = plan(ops, config, MEMORIES_OK), *second = plan(ops, config, MEMORIES_OK);
    ck_assert_str_eq(fake_call_result_text(first), fake_call_result_text(second));
    check_spec(fake_call_result(first));
    abridge_launcher(fake_call_result(first));
    compare_golden(name, fake_call_result(first));
    fake_call_free(first);
    fake_call_free(second);
}

START_TEST(every_configuration_gives_its_golden_spec)
{
    static const char *const patterns[] = { "examples/*.yaml", "examples/workloads/balanced.yaml",
                                            "examples/workloads/domain.yaml", "tests/golden/*.yaml" };
    size_t seen = 0;
    for (size_t i = 0; i < ARRAY_COUNT(patterns); i++) {
        glob_t found = { 0 };
        if (glob(source_path(patterns[i]), 0, NULL, &found) == 0)
            for (size_t k = 0; k < found.gl_pathc; k++, seen++)
                check_file(found.gl_pathv[k]);
        globfree(&found);
    }
    ck_assert_uint_ge(seen, 11);
}
END_TEST

static const struct {
    const char *topology;
    const char *config;
    const char *where;
    const char *message;
    const char *hint;
} wrong[] = {
#include "tests/unit/plugins/topologies/wrong_topology_configs.h"
};

/* Whether any port is open to everybody. */
static bool is_open(json_object *spec)
{
    json_object *rules = json_get_array(json_get_object(json_get_object(spec, "network"), "firewall"), "rules");
    ck_assert_uint_gt(json_count(rules), 0);
    for (size_t i = 0; i < json_count(rules); i++)
        if (json_has_string(json_get_array(json_object_array_get_idx(rules, i), "source_ranges"), "0.0.0.0/0"))
            return true;
    return false;
}

/* A rule without ports decides for all ports of its protocol, unless it is about the nodes among themselves. */
START_TEST(a_rule_without_ports_decides_for_all_of_them)
{
    static const char *const topologies[] = { "standalone", "consensus", "swarmed" };
    static const struct {
        const char *network, *protocol, *sources;
        bool open;
    } cases[] = {
        { "", "tcp", "203.0.113.0/24", false },
        { "", "all", "203.0.113.0/24", false },
        { "", "tcp", "10.0.0.0/16, 203.0.113.0/24", false },
        { "", "tcp", "\"2001:db8::/32\"", false },
        { "", "udp", "203.0.113.0/24", true },
        { "", "icmp", "203.0.113.0/24", true },
        { "", "all", "10.0.0.0/16", true },
        { "", "all", "172.31.0.0/16", true },
        { "cidr: 10.0.0.0/16, ", "all", "10.0.0.0/16", true },
        { "cidr: 10.0.0.0/16, ", "tcp", "10.0.3.0/24", true },
        { "cidr: 10.0.0.0/16, ", "tcp", "10.9.0.0/16", false },
        { "cidr: 10.0.0.0/16, ", "tcp", "10.0.0.0/8", false },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_FREE char *text = text_format("network: {%ssecurity: {rules: [{name: office, protocol: %s, "
                                           "source_ranges: [%s]}]}}",
                                           cases[i].network, cases[i].protocol, cases[i].sources);
        AUTO_JSON json_object *config = parse_yaml(text, "test");
        struct memories_call *call = plan(open_topology(topologies[_i]), config, MEMORIES_OK);
        json_object *spec = fake_call_result(call);
        ck_assert_msg(is_open(spec) == cases[i].open, "%s: %s", topologies[_i], text);
        fake_call_free(call);
    }
}
END_TEST

/* Engines have levels; what a standalone node runs may have none. */
START_TEST(a_level_that_a_workload_does_not_get_is_told)
{
    static const struct {
        const char *topology, *level;
        bool told;
    } cases[] = { { "standalone", "debug", true }, { "standalone", "info", false }, { "swarmed", "debug", false } };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_FREE char *text = text_format("logging: {level: %s}", cases[i].level);
        AUTO_JSON json_object *config = parse_yaml(text, "test");
        struct memories_call *call = plan(open_topology(cases[i].topology), config, MEMORIES_OK);
        json_object *warnings = json_get_array(fake_call_result(call), "warnings");
        const char *first = json_object_get_string(json_object_array_get_idx(warnings, 0));
        ck_assert_int_eq(first && strstr(first, "logging.level debug"), cases[i].told);
        fake_call_free(call);
    }
}
END_TEST

/* What sh gets for a command that is one text. NULL: the same. */
static const char *const shell_lines[][2] = {
    { "gunicorn shop.wsgi\n", "exec gunicorn shop.wsgi\n" },
    { "cd web && A=1 B=$C ./serve 2>&1", "cd web && A=1 B=$C exec ./serve 2>&1" },
    { "serve 'a; b' \"c && d\" e\\;f", "exec serve 'a; b' \"c && d\" e\\;f" },
    { "./bootstrap now; serve -w $(nproc)", "./bootstrap now; exec serve -w $(nproc)" },
    { "exec serve", NULL },
    { "A='b c' serve", NULL },
    { "a & b & wait", NULL },
    { "while :; do work; done", NULL },
    { "trap clean EXIT; serve", NULL },
    { "serve \"$(cut -d \";\" -f 1)\"", NULL },
    { "serve <<END\nline\nEND", NULL },
    { "[ -e ready ] || exit 3", NULL },
};

static json_object *first_bootstrap(struct memories_call *call)
{
    return json_get(json_at(json_get(fake_call_result(call), "nodes"), 0), "bootstrap");
}

START_TEST(a_line_ends_with_exec_where_it_means_the_same)
{
    const char *typed = shell_lines[_i][0], *expected = shell_lines[_i][1] ? shell_lines[_i][1] : typed;
    AUTO_JSON json_object *config = json_object_new_object();
    ck_assert(!json_set_string(json_set_new_object(config, "workload"), "command", typed));
    struct memories_call *call = plan(open_topology("standalone"), config, MEMORIES_OK);
    json_object *service = json_at(json_get(first_bootstrap(call), "services"), 0);
    ck_assert_str_eq(json_string_at(json_get(service, "command"), 2), expected);
    fake_call_free(call);
}
END_TEST

static const struct {
    const char *workload, *port;
    bool takes_port;
    int status_below;
} webs[] = {
    { "services: {worker: work, web: serve}", "8080", true, 500 },
    { "services: {web: [serve]}, health: {path: /up}", "8080", true, 0 },
    { "services: {web: serve}, ports: [9000]", "9000", false, 500 },
    { "services: {web: {command: serve, environment: {PORT: '3000'}}}", "3000", false, 500 },
    { "command: serve $PORT, ports: [9000]", "9000", true, 500 },
    { "command: work", NULL, false, 0 },
    { "services: [{name: web, command: [serve]}]", NULL, false, 0 },
};

START_TEST(only_a_short_web_gets_a_port_and_a_check)
{
    AUTO_FREE char *text = text_format("workload: {release: migrate, %s}", webs[_i].workload);
    AUTO_JSON json_object *config = parse_yaml(text, "test");
    check_against_schema(open_topology("standalone"), config);
    struct memories_call *call = plan(open_topology("standalone"), config, MEMORIES_OK);
    json_object *service = json_at(json_get(first_bootstrap(call), "services"), 0);
    ck_assert_pstr_eq(json_get_string(json_get(service, "environment"), "PORT"), webs[_i].port);
    ck_assert_pstr_eq(json_object_get_string(json_at(json_get(first_bootstrap(call), "ports"), 0)), webs[_i].port);
    ck_assert_int_eq(json_get_bool(service, "takes_port", false), webs[_i].takes_port);
    ck_assert_int_eq(json_get_int(json_get(fake_call_result(call), "health"), "status_below", 0),
                     webs[_i].status_below);
    fake_call_free(call);
}
END_TEST

/* Any other byte would restart the engines of a swarm that is only scaled or healed. */
START_TEST(engines_of_an_earlier_revision_stay_as_they_are)
{
    struct memories_call *call = fake_call_new();
    const char *request = "{\"version\": 1, \"deployment\": \"x\", \"config\": {}, \"revision\": 0}";
    ck_assert_int_eq(open_topology("swarmed")->plan(call, request), MEMORIES_OK);
    json_object *spec = fake_call_result(call), *node = json_object_array_get_idx(json_get(spec, "nodes"), 0);
    AUTO_JSON json_object *released = parse_yaml(
        "{name: dockerd, restart: always, restart_delay_ms: 500, stop_timeout_ms: 5000, command: [dockerd,"
        " --config-file, '%c/daemon.json', --data-root, '%d/docker', --exec-root, /run/docker, --pidfile,"
        " /run/docker.pid, --host, 'unix:///run/docker.sock', --host, 'tcp://%a:2376', --tlsverify, --tlscacert,"
        " '%c/tls/ca.crt', --tlscert, '%c/tls/node.crt', --tlskey, '%c/tls/node.key', --storage-driver, overlay2,"
        " --log-level, info], rootless: {arguments: [--rootless]}}",
        "test");
    ck_assert(json_equal(json_object_array_get_idx(json_get(json_get(node, "bootstrap"), "services"), 0), released));
    ck_assert_ptr_null(json_get(spec, "revision"));
    fake_call_free(call);
}
END_TEST

START_TEST(wrong_configurations_are_refused)
{
    AUTO_JSON json_object *config = parse_yaml(wrong[_i].config, "config");
    const struct memories_topology_ops *ops = open_topology(wrong[_i].topology);
    /* What the schema can say is its to say: these are the rules beyond it. */
    check_against_schema(ops, config);
    struct memories_call *call = plan(ops, config, MEMORIES_INVALID);
    const struct memories_error_detail *error = fake_call_error(call);
    ck_assert_int_eq(error->code, MEMORIES_INVALID);
    ck_assert_str_eq(error->message, wrong[_i].message);
    ck_assert_str_eq(error->where, wrong[_i].where);
    ck_assert_str_eq(error->hint, wrong[_i].hint);
    ck_assert_ptr_null(fake_call_result(call));
    fake_call_free(call);
}
END_TEST

static const char *const topologies[] = { "standalone", "consensus", "swarmed" };

START_TEST(a_newer_request_is_refused)
{
    struct memories_call *call = fake_call_new();
    const struct memories_topology_ops *ops = open_topology(topologies[_i]);
    ck_assert_int_lt(ops->plan(call, "{\"version\":2,\"deployment\":\"x\",\"config\":{}}"), 0);
    ck_assert_int_eq(fake_call_error(call)->code, MEMORIES_UNSUPPORTED);
    fake_call_free(call);
}
END_TEST

START_TEST(memory_that_runs_out_is_reported)
{
    static const char *const configs[] = {
        "{}",
        "{\"network\":{\"vpc_name\":\"x\",\"subnets\":{\"public\":{},\"private\":{}}},\"logging\":{\"level\":\"info\"},"
        "\"services\":[{\"name\":\"a\",\"image\":\"x\",\"ports\":[{\"published\":80},{\"published\":81}]}]}",
    };
    char request[512];
    snprintf(request, sizeof request, "{\"version\":1,\"deployment\":\"" DEPLOYMENT "\",\"config\":%s}",
             configs[_i / 3]);
    check_out_of_memory(open_topology(topologies[_i % 3])->plan, request);
}
END_TEST

#define APPLICATION "workload: {command: [app], ports: [8080]}, "

/* Each listener as PORT:ACCESS, with a star if it is movable, and the sources of the rules that name it. */
static const struct {
    const char *topology, *config, *listeners;
    int node_port;
    size_t redirects;
} on_shared_hosts[] = {
    { "standalone", "", "8000:public(all) 8537:operators*(all) ", 0, 0 },
    { "standalone", APPLICATION "network: {load_balancer: {ports: [{port: 80, to: 8080}]}}",
      "8537:operators*(all) 8080:operators(all) 8536:operators*(all) 80:public(all) ", 80, 0 },
    { "standalone", APPLICATION "network: {load_balancer: true, operators: [192.0.2.0/24]}",
      "8537:operators*(192.0.2.0/24) 8536:operators*(192.0.2.0/24) 8080:public(all) 28080:operators(192.0.2.0/24) ",
      28080, 2 },
    { "standalone",
      "network: {load_balancer: true, security: {rules: "
      "[{name: office, protocol: tcp, ports: ['8000'], source_ranges: [192.0.2.0/24]}]}}",
      "8537:operators*(all) 8535:host* 8536:operators*(all) 8000:public(192.0.2.0/24)(192.0.2.0/24) "
      "8534:operators*(192.0.2.0/24) ",
      8000, 0 },
    /* The provider needs a rule for the plain port, also if a range has that. */
    { "standalone",
      "workload: {command: [w], ports: [8080]}, network: {load_balancer: {ports: [{port: 81, to: 8080}]}, security: "
      "{rules: [{name: range, protocol: tcp, ports: ['8080-8090'], source_ranges: [192.0.2.0/24]}]}}",
      "8537:operators*(all) 8080:operators(all) 8536:operators*(all) 81:public(192.0.2.0/24) ", 81, 0 },
    { "consensus", "server: {}, network: {load_balancer: true}",
      "2379:operators(network)(all) 2380:network(network) 8437:operators(all) 8436:operators(all) 8000:public(all) "
      "8435:network(network) 8434:operators(all) ",
      8000, 0 },
};

static void describe_listener(struct buffer *text, json_object *listener, json_object *rules)
{
    const char *port = json_object_get_string(json_get(listener, "port"));
    buffer_printf(text, "%s:%s%s", port, json_get_string(listener, "access"), json_get(listener, "movable") ? "*" : "");
    for (size_t i = 0; i < json_count(rules); i++) {
        const char *source = json_string_at(json_get(json_at(rules, i), "source_ranges"), 0);
        if (json_has_string(json_get(json_at(rules, i), "ports"), port))
            buffer_printf(text, "(%s)", strcmp(source, "0.0.0.0/0") ? source : "all");
    }
    buffer_add(text, " ");
}

START_TEST(a_shared_host_is_told_all_ports)
{
    AUTO_FREE char *yaml =
        text_format("{version: 1, deployment: d, port_offset: 100, direct_gateways: true, config: {%s}}",
                    on_shared_hosts[_i].config);
    AUTO_JSON json_object *request = parse_yaml(yaml, "request");
    const struct memories_topology_ops *ops = open_topology(on_shared_hosts[_i].topology);
    struct memories_call *call = fake_call_new();
    ck_assert_int_eq(ops->plan(call, json_object_get_string(request)), MEMORIES_OK);
    json_object *spec = fake_call_result(call), *listeners = json_get(spec, "listeners");
    AUTO_BUFFER struct buffer text = { 0 };
    for (size_t i = 0; i < json_count(listeners); i++)
        describe_listener(&text, json_at(listeners, i),
                          json_get(json_get(json_get(spec, "network"), "firewall"), "rules"));
    ck_assert_str_eq(buffer_text(&text), on_shared_hosts[_i].listeners);
    json_object *balanced = json_at(json_get(json_get(spec, "load_balancer"), "ports"), 0);
    ck_assert_int_eq(json_get_int(balanced, "node_port", 0), on_shared_hosts[_i].node_port);
    ck_assert_uint_eq(json_count(json_get(spec, "redirects")), on_shared_hosts[_i].redirects);
    if (json_get(spec, "port_offset"))
        ck_assert_ptr_null(strstr(json_object_get_string(spec), "843"));
    fake_call_free(call);
    check_out_of_memory(ops->plan, json_object_get_string(request));
}
END_TEST

int main(void)
{
    setenv("MEMORIES_IMAGE_DIR", "/nonexistent",
           1); /* an installed image would bring its architecture into the specs */
    TCase *test_case = tcase_create("plan");
    tcase_set_timeout(test_case, 60);
    tcase_add_test(test_case, every_configuration_gives_its_golden_spec);
    tcase_add_loop_test(test_case, a_rule_without_ports_decides_for_all_of_them, 0, (int)ARRAY_COUNT(topologies));
    tcase_add_test(test_case, a_level_that_a_workload_does_not_get_is_told);
    tcase_add_loop_test(test_case, a_line_ends_with_exec_where_it_means_the_same, 0, (int)ARRAY_COUNT(shell_lines));
    tcase_add_loop_test(test_case, only_a_short_web_gets_a_port_and_a_check, 0, (int)ARRAY_COUNT(webs));
    tcase_add_test(test_case, engines_of_an_earlier_revision_stay_as_they_are);
    tcase_add_loop_test(test_case, wrong_configurations_are_refused, 0, (int)ARRAY_COUNT(wrong));
    tcase_add_loop_test(test_case, a_newer_request_is_refused, 0, (int)ARRAY_COUNT(topologies));
    tcase_add_loop_test(test_case, memory_that_runs_out_is_reported, 0, 2 * (int)ARRAY_COUNT(topologies));
    tcase_add_loop_test(test_case, a_shared_host_is_told_all_ports, 0, (int)ARRAY_COUNT(on_shared_hosts));
    Suite *suite = suite_create("topology_plan");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
