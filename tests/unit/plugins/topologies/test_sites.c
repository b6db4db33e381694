/* test_sites.c - network.domain, sites and acme in the plans of topologies */
#include <check.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/config.h"
#include "tests/unit/plugins/topologies/topology.h"
#include "tests/unit/support/fake_host.h"

#define ON(ports) "workload: {command: [a], ports: [" ports "]}, "
#define CHECKED(health) "workload: {command: [a], ports: [8080, 9000], health: {path: /up, " health "}}, "
#define DOMAIN(more) "network: {domain: a.example, " more "}"
#define NAMED(name) "network: {domain: '" name "'}"
#define SITES(list) "network: {sites: [" list "]}"
#define OFFICE(port) "security: {rules: [{name: o, protocol: tcp, ports: ['" port "'], source_ranges: [192.0.2.0/24]}]}"
#define PRIVATE "acme: {directory: 'https://ca.example/dir', root: 'bundle:0'}"
#define CLUSTER "server: {}, node_specs: [{id: x}, {id: y}, {id: z}], "
#define MOVED(name, target, more) "{names: ['" name "'], redirect_to: '" target "', " more "}, "
#define LIMITS "max_body_mb: 5000, max_requests_per_minute: 60, compress: false"
#define OLD "defaults: '1.0', "
#define BEHIND_CDN "trusted_proxies: [192.0.2.0/24, '2001:db8::1'], request_log: short"
#define SIXTEEN "abcdefghijklmnop"

static char *request_of(const char *config)
{
    const char *rules = text_begins_with(config, OLD) ? "site_features: false" : "";
    AUTO_FREE char *yaml =
        text_format("{version: 1, deployment: d, memories_rules: {%s}, config: {%s}}", rules, config);
    AUTO_JSON json_object *request = config_parse_text(yaml, strlen(yaml), "request", NULL);
    ck_assert_msg(request, "%s", yaml);
    return json_text(request);
}

static const struct memories_topology_ops *topology_of(const char *config)
{
    return open_topology(strstr(config, "node_specs") ? "consensus" : "standalone");
}

/* The spec, with the settings of its first gateway as "settings". */
static json_object *plan(const char *config)
{
    AUTO_FREE char *request = request_of(config);
    const struct memories_topology_ops *ops = topology_of(config);
    struct memories_call *call = fake_call_new();
    if (ops->plan(call, request))
        ck_abort_msg("%s: %s", config, fake_call_error(call)->message);
    json_object *spec = json_copy(fake_call_result(call)), *text;
    fake_call_free(call);
    if (!json_pointer_get(spec, "/nodes/0/bootstrap/memories_gateway/files/0/content", &text))
        ck_assert(!json_set_new(spec, "settings", json_tokener_parse(json_object_get_string(text))));
    return spec;
}

#define FIRST_NAME "/load_balancer/sites/0/names/0"
#define ROUTE "/settings/sites/routes/0"

/* The value, as YAML, at a JSON pointer. */
static const struct {
    const char *config, *pointer, *value;
} planned[] = {
    { NAMED(" Shop.EXAMPLE.org. "), FIRST_NAME, "shop.example.org" },
    { NAMED("BÜCHER.example."), FIRST_NAME, "xn--bcher-kva.example" },
    { NAMED("bu\u0308cher\u3002example"), FIRST_NAME, "xn--bcher-kva.example" },
    { NAMED("faß.example"), FIRST_NAME, "xn--fa-hia.example" },
    { SITES("{names: ['*.Bücher.example'], certificate: 'secret:a'}"), FIRST_NAME, "'*.xn--bcher-kva.example'" },
    { ON("8080") SITES("{names: [a.example], path: /api/}"), ROUTE "/path", "/api" },
    { ON("8080") SITES("{names: [a.example], path: /}"), ROUTE "/path", "null" },

    { DOMAIN(""), "/load_balancer/direct", "true" },
    { DOMAIN(""), "/settings/routes", "[]" },
    { DOMAIN(""), "/nodes/0/static_ip", "true" },
    { DOMAIN("static_ips: false"), "/nodes/0/static_ip", "null" },
    { DOMAIN("load_balancer: true"), "/nodes/0/static_ip", "null" },
    { DOMAIN("load_balancer: true"), "/load_balancer/direct", "null" },
    { DOMAIN("load_balancer: true"), "/settings/routes/0/public_port", "8000" },
    { DOMAIN("load_balancer: {ports: []}"), "/settings/routes", "[]" },
    { ON("80") DOMAIN("load_balancer: true"), "/settings/routes", "[]" },
    { ON("80") DOMAIN("load_balancer: true"), "/settings/sites/http_port", "20080" },
    { CHECKED("") DOMAIN(""), "/network/firewall/rules/0/ports", "['9000']" },
    { ON("8080") DOMAIN(OFFICE("8080")), "/load_balancer/ports/0/source_ranges", "[0.0.0.0/0]" },
    { ON("8080") DOMAIN(OFFICE("8080")), "/load_balancer/ports/1/source_ranges", "[192.0.2.0/24]" },

    { CHECKED("port: 9000") DOMAIN(""), ROUTE "/targets", "['%a:9000']" },
    { "workload: {command: [a], ports: [8080], health: {path: /, port: 9000}}, " DOMAIN(""), ROUTE "/targets",
      "['%a:8080']" },
    { CHECKED("") SITES("{names: [a.example], to: 9000}, {names: [b.example]}"), "/health/host", "b.example" },
    { CHECKED("") SITES("{names: ['*.a.example'], certificate: 'secret:a'}"), "/health/host", "www.a.example" },
    { CHECKED("") DOMAIN("load_balancer: true"), "/settings/routes/0/check_host", "a.example" },
    { CHECKED("host: Bücher.example.") DOMAIN(""), ROUTE "/check_host", "xn--bcher-kva.example" },
    { CHECKED("host: 'b:81'") "network: {load_balancer: true}", "/settings/routes/0/check_host", "'b:81'" },
    { CHECKED("host: 127.0.0.1"), "/health/host", "127.0.0.1" },

    { ON("8080") SITES("{names: [a.example], " LIMITS "}"), ROUTE,
      "{names: [a.example], targets: ['%a:8080'], max_body_bytes: 5000000000, max_requests_per_minute: 60, "
      "compress: false}" },
    { CLUSTER SITES("{names: [a.example], " LIMITS "}"), ROUTE "/max_requests_per_minute", "60" },
    { DOMAIN(BEHIND_CDN), "/settings/trusted_proxies", "[192.0.2.0/24, '2001:db8::1']" },
    { ON("8080") "network: {load_balancer: true, " BEHIND_CDN "}", "/settings/request_log", "short" },
    { "network: {load_balancer: true, " BEHIND_CDN "}", "/load_balancer/request_log", "null" },
    { DOMAIN(""), "/settings/request_log", "null" },
    { DOMAIN("http2: false"), "/settings/http2", "false" },
    { DOMAIN("reuse_connections: false"), "/settings/reuse_connections", "false" },
    { DOMAIN(""), "/settings/retry_reads", "null" },

    { OLD DOMAIN(""), "/settings/request_log", "'off'" },
    { OLD ON("8080") "network: {load_balancer: true}", "/settings/request_log", "'off'" },
    { OLD DOMAIN(""), "/settings/http2", "false" },
    { OLD DOMAIN(""), "/settings/reuse_connections", "false" },
    { OLD DOMAIN(""), "/settings/retry_reads", "true" },
    { OLD DOMAIN(""), ROUTE "/compress", "false" },
    { OLD DOMAIN("http2: true"), "/settings/http2", "true" },
    { OLD DOMAIN(BEHIND_CDN), "/settings/request_log", "short" },
    { OLD SITES("{names: [a.example], compress: true}"), ROUTE "/compress", "true" },

    { CHECKED("") SITES("{names: [www.a.example, a.example], redirect_to: A.example.}"), ROUTE,
      "{names: [a.example, www.a.example], redirect_to: a.example, targets: ['%a:8080'], check: /up, "
      "check_host: a.example}" },
    { CHECKED("") SITES(MOVED("b.example", "a.example", "") "{names: [a.example]}"), "/health/host", "a.example" },
    { CHECKED("") SITES(MOVED("b.example", "a.example", "") "{names: [a.example]}"), "/settings/sites/routes/1",
      "{names: [b.example], redirect_to: a.example, targets: ['%a:8080']}" },
    { ON("8080") SITES(MOVED("a.example", "b.example", "path: /a") MOVED("b.example", "a.example", "path: /ab")),
      ROUTE "/redirect_to", "b.example" },
    { ON("8080") SITES(MOVED("a.example", "b.example", "path: /a")
                           MOVED("b.example", "a.example", "") "{names: [b.example], path: /a}"),
      FIRST_NAME, "b.example" },

    { DOMAIN(""), "/settings/acme/directory", "'https://acme-v02.api.letsencrypt.org/directory'" },
    { DOMAIN("load_balancer: {internal: true}, " PRIVATE), "/settings/acme/root", "'%c/gateway/acme-root.pem'" },
    { "network: {sites: [{names: [a], certificate: 'secret:a'}], " OFFICE("80") "}", "/settings/acme", "null" },

    { CLUSTER DOMAIN(""), "/settings/acme/peers", "['%{x}:8436', '%{y}:8436', '%{z}:8436']" },
    { CLUSTER DOMAIN(""), "/settings/fallback_authority", "'%c/gateway/authority.crt'" },
    { CLUSTER DOMAIN(""), ROUTE,
      "{names: [a.example], targets: ['%a:8435'], fallbacks: ['%{y}:8435', '%{z}:8435'], check: /readyz, tls: true, "
      "proxy_protocol: true}" },
};

START_TEST(the_plan_follows_from_the_keys)
{
    AUTO_JSON json_object *spec = plan(planned[_i].config);
    AUTO_FREE char *yaml = text_format("value: %s", planned[_i].value);
    AUTO_JSON json_object *wanted = config_parse_text(yaml, strlen(yaml), "value", NULL);
    json_object *found = NULL;
    json_pointer_get(spec, planned[_i].pointer, &found);
    ck_assert_msg(wanted && json_equal(found, json_get(wanted, "value")), "%s: %s is %s", planned[_i].config,
                  planned[_i].pointer, json_object_to_json_string(found));
}
END_TEST

/* A part of the message, and one of the hint. */
static const struct {
    const char *config, *message, *hint;
} refused[] = {
    { NAMED("https://a.example/"), "it contains a URL scheme", "write a.example" },
    { NAMED("a.example:8443"), "it contains a port", "write a.example;" },
    { NAMED("a.example/api"), "it contains a path", "[{names: [a.example], path: /api}]" },
    { NAMED("a.example, https://b.example,*.c.example"), "it is a list", "[a.example, b.example, \"*.c.example\"]" },
    { NAMED("[a.example, \"b.example\"]"), "it is a list", "{names: [a.example, b.example]}" },
    { NAMED("192.0.2.1"), "it is an IP address", "load_balancer.ports" },
    { NAMED("2001:db8::1"), "it is an IP address", "load_balancer.ports" },
    { NAMED(" "), "it contains no host name", "such as" },
    { NAMED("a..example"), "is empty", "such as" },
    { NAMED("a-.example"), "with a hyphen", "such as" },
    { NAMED("a_%d.example"), "characters other than", "such as" },
    { NAMED("a\uff0fb.example"), "is not a domain name", "write" },
    { NAMED("ü_x.example"), "is not a domain name", "write" },
    { NAMED(SIXTEEN SIXTEEN SIXTEEN SIXTEEN ".example"), "more than 63", "such as" },
    { NAMED("a.*.example"), "the entire first label", "such as" },
    { NAMED("*.a.example"), "for the wildcard *.a.example", "certificate: " },
    { NAMED("shop"), "not accept a name without a dot", "the fully qualified name" },
    { DOMAIN("sites: [{names: [A.example.]}]"), "a.example is listed twice", "list the host name only once" },
    { ON("8080") DOMAIN("sites: [{names: [a.example], path: /a, certificate: 'secret:a'}]"), "a different cert",
      "same" },
    { ON("8080") SITES("{names: [a.example], path: /a/..}"), "only of dots", "/api" },
    { SITES("{names: [a.example], path: /a}"), "Server does not accept the key `path`", "remove the key" },
    { DOMAIN("sites: [{names: [a.example], max_body_mb: 1}]"), "listed twice", "`domain` already creates a site" },
    { SITES(MOVED("a.example", "https://b.example/", "")), "it contains a URL scheme", "write b.example" },
    { SITES(MOVED("a.example", "*.b.example", "")), "can't be the wildcard", "the single host name" },
    { SITES(MOVED("a.example", "a.example", "")), "no other name to redirect", "add the names" },
    { SITES(MOVED("a.example", "b.example", "") MOVED("b.example", "c.example", "")
                MOVED("c.example", "a.example", "")),
      "form a loop", "to serve the content" },
    { SITES(MOVED("*.a.example", "www.a.example", "certificate: 'secret:a'")), "www.a.example redirects back", "list" },
    { ON("8080")
          DOMAIN("sites: [" MOVED("a.example", "b.example", "path: /a/b") MOVED("b.example", "a.example", "") "]"),
      ".example/a/b redirects back", "to serve the content" },
    { ON("") DOMAIN(""), "no TCP port that a site", "declare the TCP ports" },
    { ON("8080, 9000") DOMAIN(""), "the deployment has 2", "[{names: [a.example], to: 8080}]" },
    { ON("8080") SITES("{names: [a.example], to: 81}"), "no service of the deployment listens on port 81", "8080" },
    { ON("80") DOMAIN(""), "sites need port 80", "another port" },
    { ON("81, 443") "network: {load_balancer: true, sites: [{names: [a.example], to: 81}]}", "need port 443", "8080" },
    { DOMAIN("load_balancer: {ports: [{port: 443, to: 8000}]}"), "belongs to config.network.domain",
      "remove the entry" },
    { "network: {load_balancer: {ports: []}}", "no ports and no sites", "list at least one port" },
    { DOMAIN("load_balancer: {internal: true}"), "an internal load balancer", "private certificate authority" },
    { DOMAIN("public_ip: false"), "without public addresses", "add config.network.load_balancer" },
    { DOMAIN(OFFICE("1-100")), "restricts port 80", "0.0.0.0/0" },
    { CHECKED("") DOMAIN("sites: [{names: [b.example], to: 9000}], " OFFICE("9000")), "different sources", "443" },
    { DOMAIN("acme: {resolver: 10.0.0.2}"), "not an IP address with a port", "ADDRESS:PORT" },
    { DOMAIN("acme: {resolver: '10.0.0.2:65536'}"), "not an IP address with a port", "ADDRESS:PORT" },
    { "node_specs: [{id: x}, {id: y}, {id: z}], " DOMAIN(""), "has no `server`", "server: {}" },
    { CHECKED("host: 'https://a.example'"), "it contains a URL scheme", "write a.example" },
    { CHECKED("host: '*.a.example'"), "wildcard", "a specific host name" },
    { "workload: {command: [a], ports: [80], health: {host: a}}", "sends no Host", "add `path`" },
};

START_TEST(a_mistake_is_refused_with_its_remedy)
{
    AUTO_FREE char *request = request_of(refused[_i].config);
    const struct memories_topology_ops *ops = topology_of(refused[_i].config);
    struct memories_call *call = fake_call_new();
    ck_assert_msg(ops->plan(call, request) == MEMORIES_INVALID, "%s", refused[_i].config);
    const struct memories_error_detail *error = fake_call_error(call);
    ck_assert(text_begins_with(error->where, "config."));
    ck_assert_msg(strstr(error->message, refused[_i].message), "%s", error->message);
    ck_assert_msg(strstr(error->hint, refused[_i].hint), "%s", error->hint);
    fake_call_free(call);
}
END_TEST

static json_object *orders_of(json_object *spec)
{
    return json_get(json_get(json_get(spec, "load_balancer"), "acme"), "certificates");
}

START_TEST(another_order_of_names_or_a_path_takes_no_new_certificate)
{
    AUTO_JSON json_object *before = plan(ON("8080") SITES("{names: [a.example, b.example]}"));
    AUTO_JSON json_object *after =
        plan(ON("8080") SITES("{names: [a.example], path: /a}, {names: [b.example, a.example]}"));
    ck_assert_uint_eq(json_count(orders_of(before)), 1);
    ck_assert(json_equal(orders_of(before), orders_of(after)));
}
END_TEST

START_TEST(memory_that_runs_out_is_reported)
{
    const char *config = _i ? CLUSTER DOMAIN(PRIVATE)
                            : CHECKED("") DOMAIN("sites: [{names: ['*.ü.example'], path: /a, certificate: 'secret:a', "
                                                 "redirect_to: b.example, " LIMITS "}], " BEHIND_CDN);
    AUTO_FREE char *request = request_of(config);
    check_out_of_memory(topology_of(config)->plan, request);
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("sites");
    tcase_set_timeout(test_case, 60);
    tcase_add_loop_test(test_case, the_plan_follows_from_the_keys, 0, (int)ARRAY_COUNT(planned));
    tcase_add_loop_test(test_case, a_mistake_is_refused_with_its_remedy, 0, (int)ARRAY_COUNT(refused));
    tcase_add_test(test_case, another_order_of_names_or_a_path_takes_no_new_certificate);
    tcase_add_loop_test(test_case, memory_that_runs_out_is_reported, 0, 2);
    Suite *suite = suite_create("topology_sites");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
