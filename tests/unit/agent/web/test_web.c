/* test_web.c - the address of --listen */
#include <check.h>
#include <string.h>

#include "agent/web/web.h"
#include "common/base/cleanup.h"

static const struct {
    const char *text, *host;
    unsigned port;
} right[] = {
    { "9470", "127.0.0.1", 9470 },     { "0", "127.0.0.1", 0 },         { "localhost:80", "127.0.0.1", 80 },
    { "127.0.0.2:0", "127.0.0.2", 0 }, { "[::1]:65535", "::1", 65535 },
};

static const struct {
    const char *text, *why;
} wrong[] = {
    { "", "expected" },           { ":9470", "expected" },
    { "localhost", "expected" },  { "65536", "expected" },
    { "-1", "expected" },         { "::1", "expected" },
    { "127.0.0.1:", "expected" }, { "0.0.0.0:9470", "loopback" },
    { "[::]:0", "loopback" },     { "127.example:1", "loopback" },
};

START_TEST(loopback_is_taken)
{
    struct endpoint address;
    ck_assert_pstr_eq(web_read_address(right[_i].text, &address), NULL);
    ck_assert_str_eq(address.host, right[_i].host);
    ck_assert_uint_eq(address.port, right[_i].port);
}
END_TEST

START_TEST(anything_else_is_refused)
{
    struct endpoint address;
    const char *why = web_read_address(wrong[_i].text, &address);
    ck_assert_msg(why && strstr(why, wrong[_i].why), "%s: %s", wrong[_i].text, why ? why : "taken");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("web");
    TCase *cases = tcase_create("web");
    tcase_set_timeout(cases, 60);
    tcase_add_loop_test(cases, loopback_is_taken, 0, (int)ARRAY_COUNT(right));
    tcase_add_loop_test(cases, anything_else_is_refused, 0, (int)ARRAY_COUNT(wrong));
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
