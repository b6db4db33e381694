/*
 * test_balancer.c - the local provider's load balancer, with a real HAProxy and real connections
 *
 * A loop test runs with processes (0) and, where root may, with namespaces (1).
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "plugins/providers/local/balancer/configuration.h"
#include "plugins/providers/local/fabric.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/node_client.h"
#include "plugins/providers/local/program.h"
#include "tests/unit/plugins/providers/local/local_fixture.h"
#include "tests/unit/plugins/providers/local/member.h"
#include "tests/unit/support/skip.h"

#define NAMESPACES 1
#define ANSWER_TIMEOUT_S 60
#define FIRST "{'port': 18001, 'node_port': 28001, 'source_ranges': ['0.0.0.0/0']}"
#define SECOND "{'port': 18002, 'node_port': 28002, 'source_ranges': ['203.0.113.0/24', '2001:db8::/32', 'network']}"
#define BOTH "'node1', 'node2'"

static struct deployed shop;
static char address[BLOCK_TEXT_BYTES];

/* ---- The deployment ---- */

/* Two nodes, whose firewall lets nobody in. */
static char *spec_with(const char *members, const char *ports)
{
    struct buffer text = { 0 };
    buffer_printf(&text,
                  "{'version': 1, 'topology': 'test', 'network': {'firewall': {'rules': []}}, 'load_balancer': "
                  "{'nodes': [%s], 'ports': [%s], 'check_port': %d, 'check_path': '/healthz'}, 'nodes': [",
                  members, ports, MEMBER_CHECK_PORT);
    for (int i = 1; i <= 2; i++)
        buffer_printf(&text,
                      "{'name': 'node%d', 'bootstrap': {'services': [{'name': 'member', "
                      "'command': ['%s', 'member', '%%n', '%%a']}]}}%s",
                      i, local_program, i == 1 ? ", " : "]}");
    return buffer_take(&text);
}

static void plan(const char *members, const char *ports)
{
    AUTO_FREE char *spec = spec_with(members, ports);
    deployed_plan(&shop, spec);
}

static const char *member_output(const char *node, const char *name)
{
    AUTO_FREE char *key = text_format("member/%s", node);
    return deployed_output_of(&shop, LOCAL_MEMBER_TYPE, key, name);
}

static void await_health(const char *node, const char *health)
{
    wait_until(!strcmp(member_output(node, "health"), health));
}

static void open_shop(int isolation)
{
    deployed_open(&shop, "shop", isolation == NAMESPACES ? "{'isolation': 'namespace'}" : "{'isolation': 'process'}");
}

static void deploy(int isolation, const char *members, const char *ports)
{
    open_shop(isolation);
    plan(members, ports);
    /* Only here: later on, the load's thread reads it. */
    snprintf(address, sizeof address, "%s", json_get_string(json_get(shop.choices, "load_balancer"), "address"));
    deployed_create(&shop);
    deployed_batch(&shop, SLOT_CREATE, LOCAL_BALANCER_TYPE, MEMORIES_STATE_READY);
    deployed_batch(&shop, SLOT_CREATE, LOCAL_MEMBER_TYPE, MEMORIES_STATE_READY);
    await_health("node1", "healthy");
}

/* The network takes with it whatever is left. */
static void tear_down(void)
{
    if (shop.resources)
        deployed_batch(&shop, SLOT_DESTROY, LOCAL_NETWORK_TYPE, MEMORIES_STATE_ABSENT);
    if (shop.instance)
        deployed_close(&shop);
    ck_assert_uint_eq(count_left_files(), 0);
    wait_until(count_left_processes() == 0);
    local_fixture_tear_down();
}

static const char *balancer_path(const char *file)
{
    static char path[256];
    snprintf(path, sizeof path, "%s/local/shop/balancer/%s", local_state_dir, file);
    return path;
}

static void write_file(const char *path, const char *text)
{
    AUTO_FD int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    ck_assert_int_eq(write(fd, text, strlen(text)), (ssize_t)strlen(text));
}

static void make_unwell(const char *node)
{
    write_file(deployed_path(&shop, node, "data/unwell"), "");
}

/* ---- Clients ---- */

struct greeting {
    char node[16], peer[16], client[16];
    int port;
};

/* A connection that a member has greeted; -1: none has. */
static int visit(int port, struct greeting *greeting)
{
    const struct sockaddr_in name = { AF_INET, htons((uint16_t)port), { inet_addr(address) }, { 0 } };
    char line[128] = "";
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){ .tv_sec = ANSWER_TIMEOUT_S }, sizeof(struct timeval));
    if (!connect(fd, (const struct sockaddr *)&name, sizeof name) && read(fd, line, sizeof line - 1) > 0 &&
        sscanf(line, "%15s %d %15s %15s", greeting->node, &greeting->port, greeting->peer, greeting->client) == 4)
        return fd;
    close(fd);
    return -1;
}

static bool answers(int port)
{
    AUTO_FD int fd = visit(port, &(struct greeting){ 0 });
    return fd >= 0;
}

/* How many of ten connections come to the node. All must come to some node. */
static int share_of(const char *node)
{
    int count = 0;
    for (int i = 0; i < 10; i++) {
        struct greeting greeting;
        AUTO_FD int fd = visit(18001, &greeting);
        ck_assert_int_ge(fd, 0);
        count += !strcmp(greeting.node, node);
    }
    return count;
}

static bool echoes(int fd)
{
    char byte = 0;
    return send(fd, "x", 1, MSG_NOSIGNAL) == 1 && read(fd, &byte, 1) == 1 && byte == 'x';
}

/* One connection after the other. */
static struct {
    pthread_t thread;
    atomic_bool ends;
    int sent, failed, to_node2;
} load;

/* A signal that nobody handles would still end a read that has a time limit. */
static void *run_load(void *unused)
{
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, NULL);
    do {
        struct greeting greeting = { 0 };
        errno = 0;
        AUTO_FD int fd = visit(18001, &greeting);
        load.sent++;
        if (fd < 0 || !echoes(fd)) {
            fprintf(stderr, "connection %d, greeted by \"%s\", has ended: %m\n", load.sent, greeting.node);
            load.failed++;
        }
        load.to_node2 += !strcmp(greeting.node, "node2");
        pause_ms(1);
    } while (!load.ends);
    return unused;
}

static void begin_load(void)
{
    load.ends = false;
    load.sent = load.failed = load.to_node2 = 0;
    ck_assert_int_eq(pthread_create(&load.thread, NULL, run_load, NULL), 0);
}

static void nothing_lost(const char *what)
{
    load.ends = true;
    pthread_join(load.thread, NULL);
    fprintf(stderr, "load: %s: {\"sent\": %d, \"failed\": %d}\n", what, load.sent, load.failed);
    ck_assert_int_eq(load.failed, 0);
}

/* ---- Traffic ---- */

START_TEST(traffic_follows_the_checks)
{
    deploy(_i, BOTH, FIRST);
    await_health("node2", "healthy");
    ck_assert_str_eq(deployed_output_of(&shop, LOCAL_BALANCER_TYPE, LOCAL_BALANCER_KEY, "address"), address);
    ck_assert_int_eq(share_of("node1"), 5);
    struct greeting greeting;
    AUTO_FD int kept = visit(18001, &greeting);
    struct sockaddr_in own;
    ck_assert_int_eq(getsockname(kept, (struct sockaddr *)&own, &(socklen_t){ sizeof own }), 0);
    ck_assert_str_eq(greeting.client, inet_ntoa(own.sin_addr));
    ck_assert_str_eq(greeting.peer, json_get_string(json_get(shop.choices, "load_balancer"), "proxy_from"));
    ck_assert_int_eq(greeting.port, MEMBER_FIRST_PORT);

    const char *first = greeting.node, *second = strcmp(first, "node1") ? "node1" : "node2";
    begin_load();
    make_unwell(first);
    await_health(first, "unhealthy");
    ck_assert_str_eq(member_output(first, "reason"), "the node's health check returns status 503");
    ck_assert_int_eq(share_of(first), 0);
    make_unwell(second);
    await_health(second, "unhealthy");
    ck_assert(answers(18001));
    unlink(deployed_path(&shop, first, "data/unwell"));
    await_health(first, "healthy");
    ck_assert_str_eq(member_output(first, "reason"), "");
    ck_assert_int_eq(share_of(first), 10);
    nothing_lost("members fail and pass their checks");
    ck_assert(echoes(kept));

    deployed_batch(&shop, SLOT_STOP, LOCAL_NODE_TYPE, MEMORIES_STATE_STOPPED);
    wait_until(!strcmp(member_output(first, "reason"), "the node accepts no connection for the health check"));
}
END_TEST

static void set_ports(const char *members, const char *ports)
{
    plan(members, ports);
    deployed_batch(&shop, SLOT_UPDATE, LOCAL_NETWORK_TYPE, MEMORIES_STATE_READY);
    deployed_batch(&shop, SLOT_UPDATE, LOCAL_BALANCER_TYPE, MEMORIES_STATE_READY);
}

START_TEST(members_and_ports_come_and_go)
{
    deploy(_i, "'node1'", FIRST);
    struct greeting greeting;
    AUTO_FD int kept = visit(18001, &greeting);

    /* A member that has never passed its check gets nothing, also while HAProxy reloads. */
    make_unwell("node2");
    begin_load();
    plan(BOTH, FIRST);
    deployed_batch(&shop, SLOT_CREATE, LOCAL_MEMBER_TYPE, MEMORIES_STATE_READY);
    for (int i = 0; i < 3; i++) {
        set_ports(BOTH, FIRST ", {'port': 18002, 'node_port': 28002, 'source_ranges': ['0.0.0.0/0']}");
        AUTO_FD int second = visit(18002, &greeting);
        ck_assert_int_eq(greeting.port, MEMBER_SECOND_PORT);
        set_ports(BOTH, FIRST);
        wait_until(!answers(18002));
        ck_assert(echoes(second));
        ck_assert_str_eq(member_output("node1", "health"), "healthy");
    }
    nothing_lost("a member and a port are added, the port is removed");
    ck_assert_int_eq(load.to_node2, 0);

    unlink(deployed_path(&shop, "node2", "data/unwell"));
    await_health("node2", "healthy");
    begin_load();
    plan("'node1'", FIRST);
    deployed_batch(&shop, SLOT_DESTROY, LOCAL_MEMBER_TYPE, MEMORIES_STATE_ABSENT);
    wait_until(share_of("node2") == 10);
    nothing_lost("a member is removed");
    ck_assert(echoes(kept));
}
END_TEST

static void enter_network_of(const char *node)
{
    AUTO_FREE char *path = text_format("/run/netns/%s", deployed_output(&shop, node, "instance_id"));
    AUTO_FD int space = open(path, O_RDONLY | O_CLOEXEC);
    ck_assert_int_eq(setns(space, CLONE_NEWNET), 0);
}

START_TEST(sources_count_where_rules_do)
{
    deploy(_i, BOTH, FIRST ", " SECOND);
    ck_assert(answers(18001));
    ck_assert(answers(18002) == (_i != NAMESPACES));
    if (_i != NAMESPACES)
        return;
    AUTO_FD int home = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    struct greeting greeting = { 0 };
    enter_network_of("node1");
    AUTO_FD int fd = visit(18002, &greeting);
    ck_assert_int_eq(setns(home, CLONE_NEWNET), 0);
    ck_assert_str_eq(greeting.client, deployed_output(&shop, "node1", "private_address"));
    /* The nodes are open to the balancer alone. */
    ck_assert_ptr_null(ask(NULL, deployed_output(&shop, "node1", "address"), MEMBER_CHECK_PORT));
}
END_TEST

/* ---- Accidents ---- */

static pid_t supervisor_pid(void)
{
    AUTO_JSON json_object *status = node_status(balancer_path(""), ANSWER_TIMEOUT_S * 1000, NULL);
    ck_assert_int_gt(json_get_int(status, "pid", 0), 1);
    return (pid_t)json_get_int(status, "pid", 0);
}

static void start_and_await(void)
{
    deployed_batch(&shop, SLOT_START, LOCAL_BALANCER_TYPE, MEMORIES_STATE_READY);
    ck_assert(answers(18001));
    await_health("node1", "healthy");
}

START_TEST(it_comes_back)
{
    deploy(_i, "'node1'", FIRST);
    deployed_batch(&shop, SLOT_STOP, LOCAL_BALANCER_TYPE, MEMORIES_STATE_STOPPED);
    ck_assert(!answers(18001));
    deployed_batch(&shop, SLOT_READ, LOCAL_MEMBER_TYPE, MEMORIES_STATE_READY);
    ck_assert_str_eq(member_output("node1", "reason"), "the load balancer is not running");
    plan(BOTH, FIRST);
    deployed_batch(&shop, SLOT_CREATE, LOCAL_MEMBER_TYPE, MEMORIES_STATE_READY);
    deployed_batch(&shop, SLOT_READ, LOCAL_BALANCER_TYPE, MEMORIES_STATE_STOPPED);
    start_and_await();
    await_health("node2", "healthy");

    kill(supervisor_pid(), SIGKILL);
    wait_until(!node_is_running(balancer_path("")));
    deployed_batch(&shop, SLOT_READ, LOCAL_BALANCER_TYPE, MEMORIES_STATE_STOPPED);
    start_and_await();

    /* As after a crash in the middle of an update of the network. */
    shop.generation++;
    deployed_batch(&shop, SLOT_CREATE, LOCAL_NETWORK_TYPE, MEMORIES_STATE_READY);
    await_health("node1", "healthy");
    ck_assert(answers(18001));
}
END_TEST

START_TEST(steps_can_be_repeated)
{
    deploy(0, "'node1'", FIRST);
    pid_t first = supervisor_pid();
    deployed_batch(&shop, SLOT_CREATE, LOCAL_BALANCER_TYPE, MEMORIES_STATE_READY);
    deployed_batch(&shop, SLOT_START, LOCAL_BALANCER_TYPE, MEMORIES_STATE_READY);
    deployed_batch(&shop, SLOT_READ, LOCAL_MEMBER_TYPE, MEMORIES_STATE_READY);
    ck_assert_int_eq(supervisor_pid(), first);

    write_file(balancer_path("balancer.json"), "{}");
    deployed_batch(&shop, SLOT_READ, LOCAL_BALANCER_TYPE, MEMORIES_STATE_BROKEN);
    deployed_batch(&shop, SLOT_DESTROY, LOCAL_MEMBER_TYPE, MEMORIES_STATE_ABSENT);
    for (int i = 0; i < 2; i++)
        deployed_batch(&shop, SLOT_DESTROY, LOCAL_BALANCER_TYPE, MEMORIES_STATE_ABSENT);
    ck_assert(!answers(18001));
    ck_assert(!file_exists(balancer_path("")));
}
END_TEST

/* The process is killed when HAProxy has the change, but the record does not. */
START_TEST(half_a_change_is_taken_back)
{
    deploy(0, "'node1'", FIRST);
    AUTO_FREE char *record = read_whole(balancer_path("balancer.json"));
    set_ports("'node1'", FIRST ", " SECOND);
    write_file(balancer_path("balancer.json"), record);
    write_file(balancer_path("changing"), "");
    plan("'node1'", FIRST ", " SECOND);
    ck_assert(answers(18002));
    deployed_batch(&shop, SLOT_READ, LOCAL_BALANCER_TYPE, MEMORIES_STATE_READY);
    wait_until(!answers(18002));
    ck_assert(answers(18001));
    ck_assert(!file_exists(balancer_path("changing")));
}
END_TEST

START_TEST(a_refused_reload_is_noticed)
{
    deploy(0, "'node1'", FIRST);
    struct problem problem = { 0 };
    write_file(balancer_path("data/" BALANCER_CONFIGURATION_FILE), "nonsense\n");
    ck_assert_int_eq(balancer_reload(balancer_path(""), &problem), MEMORIES_FAILED);
    ck_assert_str_eq(problem.message, "the load balancer's HAProxy rejected the new configuration");
    ck_assert(answers(18001));
    set_ports("'node1'", FIRST ", " SECOND);
    ck_assert(answers(18002));
}
END_TEST

/* ---- Refusals ---- */

START_TEST(a_port_that_a_process_has_too_is_noted)
{
    open_shop(0);
    plan("'node1'", "{'port': 18001, 'to': 18002, 'node_port': 28001}");
    ck_assert_uint_eq(json_count(shop.notes), 0);
    plan("'node1'", "{'port': 18001, 'to': 18001, 'node_port': 28001}");
    ck_assert_ptr_nonnull(strstr(json_object_to_json_string(shop.notes), "port 18001 must listen on its node's"));
}
END_TEST

START_TEST(a_taken_port_is_refused)
{
    deploy(0, "'node1'", FIRST);
    const struct sockaddr_in name = { AF_INET, htons(18002), { inet_addr(address) }, { 0 } };
    plan("'node1'", FIRST ", " SECOND);
    AUTO_FD int stranger = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    ck_assert(!bind(stranger, (const struct sockaddr *)&name, sizeof name) && !listen(stranger, 1));
    AUTO_FREE char *message = text_format("port 18002 is already in use on %s, the load balancer's address", address);
    deployed_batch(&shop, SLOT_UPDATE, LOCAL_BALANCER_TYPE, FAILS);
    ck_assert_str_eq(deployed_error.message, message);
    ck_assert(answers(18001));

    AUTO_FREE char *spec = spec_with("'node1'", FIRST ", " SECOND);
    ck_assert_str_eq(deployed_must_not_plan(&shop, spec, MEMORIES_CONFLICT)->message, message);
    ck_assert_str_eq(deployed_error.where, "config.network.load_balancer");
}
END_TEST

/* Programs are also looked for in the system's directories, so it is hidden, in mounts of this test's own. */
START_TEST(a_missing_haproxy_is_refused)
{
    AUTO_FREE char *search_path = node_search_path(), *spec = spec_with("'node1'", FIRST);
    ck_assert(!unshare(CLONE_NEWNS) && !mount("none", "/", "none", MS_REC | MS_PRIVATE, NULL));
    for (char *found; (found = local_program_find("haproxy", search_path)); free(found))
        ck_assert_int_eq(mount("/dev/null", found, "none", MS_BIND, NULL), 0);
    open_shop(0);
    deployed_must_not_plan(&shop, spec, MEMORIES_UNSUPPORTED);
    ck_assert_str_eq(deployed_error.message, "not installed on this machine: haproxy");
    ck_assert_str_eq(deployed_error.hint, "install the missing program: apt-get install haproxy");
}
END_TEST

START_TEST(an_haproxy_that_cannot_start_leaves_nothing)
{
    AUTO_FREE char *program = text_format("%s/haproxy", local_state_dir);
    AUTO_FREE char *path = strdup(getenv("PATH"));
    write_file(program, "#!/bin/sh\necho 'unknown keyword' >&2\nexit 1\n");
    chmod(program, 0700);
    setenv("PATH", local_state_dir, 1);
    open_shop(0);
    plan("'node1'", FIRST);
    deployed_batch(&shop, SLOT_CREATE, LOCAL_NETWORK_TYPE, MEMORIES_STATE_READY);
    deployed_batch(&shop, SLOT_CREATE, LOCAL_BALANCER_TYPE, FAILS);
    setenv("PATH", path, 1);
    unlink(program);
    ck_assert_str_eq(deployed_error.message, "the load balancer's HAProxy can't start");
    ck_assert_ptr_nonnull(strstr(deployed_error.cause, "unknown keyword"));
    ck_assert(!file_exists(balancer_path("")));
}
END_TEST

START_TEST(text_can_add_no_settings)
{
    AUTO_FREE char *text = quoted("{'members': {}, 'inputs': {'private_address': '127.0.0.1', 'check_path': '/', "
                                  "'ports': [{'port': 1, 'source_ranges': ['10.0.0.0/8\\n    bind :2']}]}}");
    AUTO_JSON json_object *record = json_tokener_parse(text);
    struct problem problem = { 0 };
    ck_assert_ptr_null(balancer_configuration(record, &problem));
    ck_assert_int_eq(problem.code, MEMORIES_INVALID);
}
END_TEST

int main(int argc, char **argv)
{
    member_run(argc, argv);
    local_fixture_helper(argc, argv);
    AUTO_FREE char *search_path = node_search_path(), *haproxy = local_program_find("haproxy", search_path);
    if (!haproxy)
        return skip_program("haproxy is not installed");
    struct problem problem = { 0 };
    int isolations = geteuid() || fabric_probe(false, &problem) ? 1 : 2;
    TCase *cases = tcase_create("balancer");
    tcase_add_checked_fixture(cases, local_fixture_set_up, tear_down);
    tcase_set_timeout(cases, 200);
    tcase_add_loop_test(cases, traffic_follows_the_checks, 0, isolations);
    tcase_add_loop_test(cases, members_and_ports_come_and_go, 0, isolations);
    tcase_add_loop_test(cases, sources_count_where_rules_do, 0, isolations);
    tcase_add_loop_test(cases, it_comes_back, 0, isolations);
    tcase_add_test(cases, steps_can_be_repeated);
    tcase_add_test(cases, half_a_change_is_taken_back);
    tcase_add_test(cases, a_refused_reload_is_noticed);
    tcase_add_test(cases, a_port_that_a_process_has_too_is_noted);
    tcase_add_test(cases, a_taken_port_is_refused);
    tcase_add_test(cases, an_haproxy_that_cannot_start_leaves_nothing);
    tcase_add_test(cases, text_can_add_no_settings);
    if (isolations > NAMESPACES)
        tcase_add_test(cases, a_missing_haproxy_is_refused);
    else
        skip_part("nodes can't have namespaces here");
    Suite *suite = suite_create("local balancer");
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? 1 : 0;
}
