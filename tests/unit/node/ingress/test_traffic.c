/* test_traffic.c - which requests in HAProxy's statistics a graceful shutdown waits for */
#include <check.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/product/haproxy_cli.h"
#include "common/service/program/daemon.h"
#include "node/ingress/phase.h"

static const struct {
    unsigned target, relay, queued, backend;
    unsigned open;
} cases[] = {
    { .target = 2, .relay = 3, .queued = 1, .backend = 6, .open = 6 },
    { .backend = 1, .open = 1 },             /* it pauses after a refused connection */
    { .relay = 1, .backend = 3, .open = 3 }, /* two do */
    { .target = 1, .open = 1 },              /* it has ended while HAProxy wrote the table */
    { .open = 0 },
};

static void write_row(int client, const char *server, unsigned queued, unsigned sessions)
{
    dprintf(client, "entry-80,%s,%u,0,%u", server, queued, sessions);
    for (int column = STAT_SESSIONS; column < STAT_COLUMNS; column++)
        dprintf(client, ",");
    dprintf(client, "\n");
}

static void answer_once(int listener, size_t number)
{
    char command[64];
    int client = accept(listener, NULL, NULL);
    if (read(client, command, sizeof command) <= 0)
        _exit(1);

    write_row(client, "relay-0", 0, cases[number].relay);
    write_row(client, "target-1", 0, cases[number].target);
    write_row(client, "BACKEND", cases[number].queued, cases[number].backend);
    dprintf(client, "\n");
    _exit(0);
}

START_TEST(each_request_of_an_entry_is_open)
{
    static struct generation generation = { .has_stats = true };
    static struct traffic traffic;
    static const struct settings settings;
    const struct sockaddr_un address = { AF_UNIX, RUNTIME_SOCKET };
    struct problem problem;
    ck_assert_int_eq(scratch_ensure(&generation.scratch, &problem), 0);
    ck_assert_int_eq(chdir(generation.scratch.path), 0);

    int listener = socket(AF_UNIX, SOCK_STREAM, 0);
    ck_assert_int_eq(bind(listener, (const struct sockaddr *)&address, sizeof address), 0);
    ck_assert_int_eq(listen(listener, 1), 0);
    pid_t haproxy = fork();
    if (!haproxy)
        answer_once(listener, (size_t)_i);

    ck_assert_int_eq(stats_read(generation.scratch.path, &generation.stats, &problem), 0);
    traffic_sum_up(&traffic, &(struct desired_state){ .settings = &settings }, (struct generation *[]){ &generation },
                   1);
    ck_assert_uint_eq(traffic.open, cases[_i].open);

    waitpid(haproxy, NULL, 0);
    close(listener);
    stats_clear(&generation.stats);
    scratch_remove(&generation.scratch);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("traffic");
    TCase *tests = tcase_create("traffic");
    tcase_set_timeout(tests, 120);
    tcase_add_loop_test(tests, each_request_of_an_entry_is_open, 0, ARRAY_COUNT(cases));
    suite_add_tcase(suite, tests);

    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
