/* test_preflight.c - how the provider ssh judges what two hosts have printed */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "plugins/providers/ssh/preflight.h"
#include "plugins/providers/ssh/sites.h"
#include "tests/unit/support/fake_host.h"

static struct memories_call *call;
static json_object *request, *result;
static struct memories_command_result answers[2];
static struct login logins[2];
static struct host list[2];
static struct linux_report guest;

/* What a sound host prints, with `fact` in place of the one of that name, or without it if that has no value. */
static void print(size_t index, const char *fact)
{
    const char *const sound[] = { "clock 1000",
                                  "system debian 12",
                                  "cpu aarch64",
                                  "userland arm64",
                                  "systemd yes",
                                  "memory_cgroup yes",
                                  "complete yes",
                                  plugin_format(call, "machine m%zu", index),
                                  plugin_format(call, "boot b%zu", index),
                                  plugin_format(call, "address %s", list[index].address) };
    struct buffer text = plugin_buffer(call);
    buffer_printf(&text, "\nmemories-fact %s\n", strchr(fact, ' ') ? fact : "");
    for (size_t i = 0; i < ARRAY_COUNT(sound); i++)
        if (strcspn(sound[i], " ") != strcspn(fact, " ") || strncmp(sound[i], fact, strcspn(fact, " ")))
            buffer_printf(&text, "memories-fact %s\n", sound[i]);
    answers[index] = (struct memories_command_result){ .output = buffer_text(&text), .messages = "" };
}

static void set_up(void)
{
    call = fake_call_new();
    plugin_init(fake_host(), call);
    request = json_tokener_parse("{'spec': {'listeners': [{'port': 80, 'protocol': 'tcp'}],"
                                 "'nodes': [{'bootstrap': {'packages': [{'name': 'etcd-server'}]}}]}}");
    result = json_object_new_object();
    for (size_t i = 0; i < 2; i++) {
        logins[i].result = &answers[i];
        list[i] = (struct host){ .ssh = i ? "two" : "one",
                                 .where = "config.hosts",
                                 .address = i ? "10.0.0.2" : "10.0.0.1",
                                 .login = &logins[i],
                                 .guests = &guest,
                                 .listening = ",port 80/tcp,",
                                 .node = request,
                                 .is_new = true };
        print(i, "");
    }
}

static void tear_down(void)
{
    json_object_put(request);
    json_object_put(result);
    fake_call_free(call);
}

/* told: a part of the error or of the first note; NULL: there is neither. */
static void assert_verdict(bool is_refused, const char *told)
{
    const struct preflight preflight = { call, &(struct provider){ 0 }, &(struct hosts){ .list = list, .count = 2 },
                                         request, "own" };
    ck_assert_int_eq(fitness_judge(&preflight, 1000, 1010), 0);
    ck_assert_int_eq(reach_judge(&preflight, NULL), 0);
    ck_assert_int_eq(preflight_conclude(&preflight, result), is_refused ? MEMORIES_FAILED : 0);
    const char *text =
        is_refused ? fake_call_error(call)->hint : json_get_string(json_at(json_get(result, "notes"), 0), "text");
    ck_assert_msg(told ? text && strstr(text, told) : !text, "%s", text ? text : "nothing is told");
}

static const struct verdict {
    const char *fact;
    bool is_refused;
    const char *told;
} facts[] = {
    { "system ubuntu 24.04", false, NULL },
    { "system ubuntu 22.04", true, "etcd 3.3, which apt would install, is too old; install etcd 3.4" },
    { "system ubuntu 22.04\nmemories-fact version etcd 3.5.16", false, NULL },
    { "version etcd 3.3.25", true, "etcd 3.3.25 is too old" },
    { "version haproxy 2.2.9", false, NULL },
    { "bridge br0", false, NULL },
    { "sudo_log yes", false, "sudo may record" },
    { "saved_ruleset /etc/nftables.conf", false, "/etc/nftables.conf names a cgroup of memories" },
    { "system debian ", false, NULL },
    { "system ubuntu 21.10", true, "two: ubuntu 21.10 is too old" },
    { "system debian 11", true, "debian 11 is too old" },
    { "system mint\033[2J 22", false, "mint?[2J 22 is not tested" },
    { "userland", true, "lacks the package manager apt" },
    { "userland armhf", true, "32-bit (armhf)" },
    { "cpu armv7l", true, "its architecture is armv7l" },
    { "systemd", true, "systemd is not running" },
    { "version python3 3.8.10", true, "Python 3.9" },
    { "version python3 3.10.12", false, NULL },
    { "version python3 3.14.2", false, NULL },
    { "version python3 3.99.0", false, "Python 3.99.0 is newer than the tested" },
    { "version uname 4.19.0", true, "Linux 4.19.0 is too old" },
    { "version uname 99.1", false, NULL },
    { "candidate nftables 0.9.0", true, "nftables 0.9.0, which apt would install, is too old" },
    { "version etcd \nmemories-fact candidate etcd-server 3.3.25", false, NULL },
    { "version patroni 2.1.3", false, NULL },
    { "nftables refused", true, "`nft list tables` fails" },
    { "memory_cgroup", false, "cgroup_enable=memory" },
    { "complete", true, "can't be examined" },
    { "clock 969", true, "31 s behind" },
    { "clock 1040", false, NULL },
    { "clock 1041", true, "31 s ahead" },
    { "machine m0", true, "two: the host has the same machine id as one" },
    { "machine m0\nmemories-fact boot b0", true, "two: the host is the same machine as one" },
    { "address 10.0.0.22", true, "{ssh: \"two\", address: 10.0.0.22}" },
    { "address ::1\nmemories-fact address 2001:db8::2", true, "{ssh: \"two\", address: 2001:db8::2}" },
    { "etcd runs etcd.service", true, "another etcd is running on the host (etcd.service)" },
    { "etcd runs memories_other-etcd.service", false, NULL },
    { "etcd enabled etcd.service", true, "starts at boot" },
    { "etcd data /var/lib/etcd", false, "has data in /var/lib/etcd" },
    { "dockerd runs docker.service", false, NULL },
    { "port tcp 80 nginx.service nginx", true, "port 80/tcp is taken by nginx (nginx.service)" },
    { "port tcp 80 nginx.service nginx", true, "or run on the host: systemctl disable --now nginx.service" },
    { "port tcp 80 docker.service docker-proxy", true, "or stop that program" },
    { "web_server caddy.service", true, "caddy.service is enabled, and would take port 80 or 443 at the next boot" },
    { "port tcp 8080 nginx.service nginx", false, NULL },
    { "blocked 10.0.0.1 2380", true, "one: two can't reach 10.0.0.1:2380" },
    { "blocked 10.0.0.11 2380", false, NULL },
    { "source 10.0.0.1 192.0.2.2", true, "two connects to 10.0.0.1 from the source address 192.0.2.2" },
};

static const struct verdict swarm_facts[] = {
    { "system ubuntu 22.04", false, NULL },
    { "version haproxy 2.2.9", true, "install HAProxy 2.4" },
    { "version haproxy 2.4.24", false, NULL },
    { "version haproxy 3.0.11", false, NULL },
    { "bridge br0", true, "block the traffic on its bridge br0" },
    { "late_forwarding yes", false, "after a reboot" },
};

START_TEST(a_new_host_is_judged)
{
    print(1, facts[_i].fact);
    assert_verdict(facts[_i].is_refused, facts[_i].told);
}
END_TEST

START_TEST(a_host_for_docker_and_a_gateway_is_judged)
{
    json_set(json_get(request, "spec"), "nodes",
             json_tokener_parse("[{'bootstrap': {'packages': [{'name': 'docker.io'}], 'memories_gateway': {}}}]"));
    print(1, swarm_facts[_i].fact);
    assert_verdict(swarm_facts[_i].is_refused, swarm_facts[_i].told);
}
END_TEST

static const struct verdict postgres_facts[] = {
    { "version patroni 2.1.3", true, "Patroni 2.1.3 is too old; install Patroni 3.0" },
    { "candidate patroni 2.1.3", true, "Patroni 2.1.3, which apt would install, is too old" },
    { "system ubuntu 22.04", true, "Patroni 2.1, which apt would install, is too old" },
    { "version patroni 3.0.2\nmemories-fact candidate patroni 2.1.3", false, NULL },
    { "version postgres 13", true, "PostgreSQL 13 is too old" },
};

static void ask_for_postgres(void)
{
    json_set(json_get(request, "spec"), "nodes",
             json_tokener_parse("[{'bootstrap': {'packages': [{'name': 'postgresql'}, {'name': 'patroni'}]}}]"));
}

START_TEST(a_host_for_postgres_is_judged)
{
    ask_for_postgres();
    print(1, postgres_facts[_i].fact);
    assert_verdict(postgres_facts[_i].is_refused, postgres_facts[_i].told);
}
END_TEST

START_TEST(an_update_is_refused_only_for_an_old_program_that_it_adds)
{
    ask_for_postgres();
    json_set_string(request, "reason", "update");
    json_set(request, "former_spec", _i ? json_ref(json_get(request, "spec")) : json_object_new_object());
    list[1].is_new = false;
    print(1, "version postgres 13");
    assert_verdict(!_i, "PostgreSQL 13 is too old");
}
END_TEST

START_TEST(a_warning_of_sudo_is_not_a_refusal)
{
    print(1, "complete");
    answers[1].exit_code = 1;
    answers[1].messages = "sudo: unable to resolve host two\n";
    assert_verdict(true, "can't be examined");
}
END_TEST

START_TEST(a_silent_host_is_in_the_way_only_of_a_new_node)
{
    answers[1] = (struct memories_command_result){ .exit_code = 255, .output = "", .messages = "No route to host\n" };
    json_set_string(request, "reason", "heal");
    list[1].guests = NULL;
    list[1].is_new = _i == 0;
    list[1].node = _i == 2 ? NULL : request;
    assert_verdict(_i == 0,
                   _i == 2 ? "two (a spare): it does not respond" : "two: it does not respond (No route to host)");
}
END_TEST

static const struct {
    const char *layout, *reason;
    enum linux_state state;
    bool is_refused;
    const char *told;
} holders[] = {
    { "own", "update", LINUX_READY, false, NULL },
    { "own", "update", LINUX_STOPPED, true, "taken by nginx" },
    { "own", "heal", LINUX_STOPPED, false, "taken by nginx" },
    { "other", "update", LINUX_STOPPED, true, "belongs to the stopped deployment shop" },
};

START_TEST(a_reserved_port_is_judged_by_its_holder)
{
    guest = (struct linux_report){ .layout = holders[_i].layout,
                                   .state = holders[_i].state,
                                   .claim = "shop node/node1 token",
                                   .reserved = ",port 80/tcp," };
    json_set_string(request, "reason", holders[_i].reason);
    list[1].guest_count = 1;
    list[1].is_new = false;
    print(1, "port tcp 80 docker-1.scope nginx");
    assert_verdict(holders[_i].is_refused, holders[_i].told);
}
END_TEST

static const struct verdict site_facts[] = {
    { "site own shop.a.test", false, NULL },
    { "site other shop.a.test", true, "the domain name shop.a.test belongs to the deployment blog" },
    { "site other *.a.test", true, "shop.a.test overlaps *.a.test of the deployment blog" },
    { "site other x.b.test", true, "*.b.test overlaps x.b.test" },
    { "site other *.b.test", true, "*.b.test belongs to" },
    { "site other b.test", false, NULL },
    { "site other y.x.b.test", false, NULL },
    { "site other *.test", false, NULL },
};

START_TEST(a_name_has_one_holder)
{
    guest = (struct linux_report){ .layout = "other", .claim = "blog node/node1 token", .reserved = "," };
    list[1].guest_count = 1;
    json_set(json_get(request, "spec"), "load_balancer",
             json_tokener_parse("{'shared': true, 'sites': [{'names': ['shop.a.test', '*.b.test']}]}"));
    print(1, site_facts[_i].fact);
    ck_assert_int_eq(sites_judge(&(struct preflight){ .call = call, .request = request, .layout = "own" }, &list[1]),
                     0);
    assert_verdict(site_facts[_i].is_refused, site_facts[_i].told);
}
END_TEST

/* Bit N of the loop's number: the configuration gives host N that access address. */
START_TEST(hosts_behind_one_address_default_to_their_own)
{
    for (int i = 0; i < 2; i++) {
        list[i].access_address = "192.0.2.1";
        list[i].has_default_access = !(_i >> i & 1);
    }
    assert_verdict(_i == 3, _i == 3 ? "two: the host has the same access address, 192.0.2.1, as one" : NULL);
    for (int i = 0; i < 2; i++)
        ck_assert_str_eq(list[i].access_address, list[i].has_default_access ? list[i].address : "192.0.2.1");
}
END_TEST

static const struct {
    const char *hostname, *access;
    bool is_indirect;
} logins_at[] = { { "2001:DB8:0::7", "2001:db8::7", false }, /* spellings that are resolved without DNS */
                  { "3221225991", "192.0.2.7", false },
                  { "192.0.2.1", "192.0.2.7", true },
                  { "127.1", "127.0.0.1", true } };

START_TEST(a_login_is_direct_if_its_name_leads_to_the_access_address)
{
    struct provider provider = { .hosts = json_tokener_parse("[{'ssh': 'one'}]"),
                                 .lock = PTHREAD_MUTEX_INITIALIZER,
                                 .memory = json_object_new_object() };
    provider_remember(&provider, "settings", "one", plugin_format(call, "\nhostname %s\n", logins_at[_i].hostname));
    ck_assert_int_eq(hosts_is_indirect(call, &provider, "one", logins_at[_i].access), logins_at[_i].is_indirect);
    json_object_put(provider.hosts);
    json_object_put(provider.memory);
}
END_TEST

START_TEST(the_advised_login_is_one_that_ssh_takes)
{
    json_set(request, "spec",
             json_tokener_parse("{'nodes': [{'name': 'a'}], 'operators': {'rules': ['memories-clients']},"
                                "'network': {'firewall': {'rules': [{'name': 'memories-clients', 'ports': ['9']}]}}}"));
    json_set(result, "choices",
             json_tokener_parse("{'nodes': {'a': {'address': 'fd00::7', 'ssh': 'ssh://admin@[fd00::7]:2222'}}}"));
    const struct preflight preflight = { .call = call, .provider = &(struct provider){ 0 }, .request = request };
    ck_assert_int_eq(ssh_operators_choose(&preflight, result), 0);
    ck_assert_ptr_nonnull(strstr(json_get_string(json_get(result, "choices"), "access"),
                                 "`ssh -N -L 9:[fd00::7]:9 -oPort=2222 admin@fd00::7`"));
}
END_TEST

static const struct {
    const char *reason, *previous, *access, *chosen;
} operators[] = { { "update", "127.0.0.1/32", "10.0.0.1", "192.0.2.7/32" },
                  { "update", "192.0.2.8/32", "10.0.0.1", "192.0.2.7/32" },
                  { "heal", "192.0.2.8/32", "10.0.0.1", "192.0.2.8/32" },
                  { "update", "127.0.0.1/32", "fd00::1", "127.0.0.1/32" } };

START_TEST(without_close_ports_an_update_admits_this_machine)
{
    AUTO_JSON json_object *memory = json_object_new_object();
    struct provider provider = { .lock = PTHREAD_MUTEX_INITIALIZER, .memory = memory };
    json_set(request, "spec",
             json_tokener_parse("{'operators': {'rules': ['a']}, 'memories_rules': {'close_ports': false}}"));
    json_set_string(request, "reason", operators[_i].reason);
    json_add_string(json_set_new_array(json_set_new_object(request, "choices"), "operators"), operators[_i].previous);
    json_object *choices = json_set_new_object(result, "choices");
    list[0].is_new = false;
    list[0].access_address = operators[_i].access;
    print(0, "connection 192.0.2.7 40000 10.0.0.1 22");

    const struct preflight preflight = { call, &provider, &(struct hosts){ .list = list, .count = 1 }, request, "own" };
    ck_assert_int_eq(ssh_operators_choose(&preflight, result), 0);
    ck_assert_uint_eq(json_count(json_get(choices, "operators")), 1);
    ck_assert_str_eq(json_string_at(json_get(choices, "operators"), 0), operators[_i].chosen);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("preflight");
    TCase *tests = tcase_create("preflight");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_loop_test(tests, a_new_host_is_judged, 0, (int)ARRAY_COUNT(facts));
    tcase_add_loop_test(tests, a_host_for_docker_and_a_gateway_is_judged, 0, (int)ARRAY_COUNT(swarm_facts));
    tcase_add_loop_test(tests, a_host_for_postgres_is_judged, 0, (int)ARRAY_COUNT(postgres_facts));
    tcase_add_loop_test(tests, an_update_is_refused_only_for_an_old_program_that_it_adds, 0, 2);
    tcase_add_test(tests, a_warning_of_sudo_is_not_a_refusal);
    tcase_add_loop_test(tests, a_silent_host_is_in_the_way_only_of_a_new_node, 0, 3);
    tcase_add_loop_test(tests, a_reserved_port_is_judged_by_its_holder, 0, (int)ARRAY_COUNT(holders));
    tcase_add_loop_test(tests, a_name_has_one_holder, 0, (int)ARRAY_COUNT(site_facts));
    tcase_add_loop_test(tests, hosts_behind_one_address_default_to_their_own, 0, 4);
    tcase_add_loop_test(tests, a_login_is_direct_if_its_name_leads_to_the_access_address, 0,
                        (int)ARRAY_COUNT(logins_at));
    tcase_add_test(tests, the_advised_login_is_one_that_ssh_takes);
    tcase_add_loop_test(tests, without_close_ports_an_update_admits_this_machine, 0, (int)ARRAY_COUNT(operators));
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
