/* test_token.c - which tokens the clients of one process share */
#include <check.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "plugins/common/cloud/credentials/token.h"
#include "tests/unit/support/fake_host.h"

#define END_MS 3600000
#define MARGIN_MS 1000

static struct memories_call *call;
static const char *account; /* each test has its own: what is shared stays until the process ends */

static void set_up(void)
{
    static int count;
    fake_host_reset();
    fake_host_set_now(1);
    call = fake_call_new();
    ck_assert_int_eq(plugin_init(fake_host(), call), MEMORIES_OK);
    account = plugin_format(call, "account%d", count++);
}

static void tear_down(void)
{
    fake_call_free(call);
}

static struct kept_token open_client(bool may_keep, const char *its_account, int service)
{
    struct kept_token kept = { 0 };
    AUTO_JSON json_object *request = json_object_new_object();
    ck_assert_int_eq(may_keep ? json_set_bool(request, "may_keep_credentials", true) : 0, 0);
    ck_assert_int_eq(token_share(&kept, request, its_account, service), 0);
    return kept;
}

/* A client finds a token, and is closed. */
static void leave(bool may_keep, const char *text, int64_t expires_ms)
{
    struct kept_token kept = open_client(may_keep, account, 0);
    const struct access_token token = { .text = text, .expires_ms = expires_ms, .source = "a test", .secret = "s" };
    ck_assert_int_eq(token_keep(&kept, call, &token), MEMORIES_OK);
    token_forget(&kept);
}

/* The token that a client has without looking for one; or NULL. */
static const char *inherited(struct kept_token kept, const char *refused)
{
    struct access_token token = { 0 };
    if (token_lasts(&kept, call, MARGIN_MS, refused)) {
        ck_assert_int_eq(token_copy(&kept, call, &token), MEMORIES_OK);
        ck_assert_str_eq(token.secret, "s");
    }
    token_forget(&kept);
    return token.text;
}

START_TEST(only_clients_of_the_same_account_and_service_get_it)
{
    leave(true, "first", END_MS);
    ck_assert_pstr_eq(inherited(open_client(true, account, 0), NULL), "first");
    ck_assert_ptr_null(inherited(open_client(true, account, 1), NULL));
    ck_assert_ptr_null(inherited(open_client(true, "another", 0), NULL));
    ck_assert_ptr_null(inherited(open_client(true, NULL, 0), NULL));
}
END_TEST

START_TEST(nothing_is_shared_unless_the_core_allows_it)
{
    leave(false, "private", END_MS);
    ck_assert_ptr_null(inherited(open_client(true, account, 0), NULL));
    leave(true, "first", END_MS);
    ck_assert_ptr_null(inherited(open_client(false, account, 0), NULL));
}
END_TEST

START_TEST(one_that_ends_or_was_refused_is_replaced_for_all)
{
    leave(true, "first", END_MS);
    ck_assert_ptr_null(inherited(open_client(true, account, 0), "first"));
    leave(true, "second", END_MS);
    ck_assert_pstr_eq(inherited(open_client(true, account, 0), "first"), "second");
    fake_host_set_now(END_MS - MARGIN_MS);
    ck_assert_ptr_null(inherited(open_client(true, account, 0), NULL));
}
END_TEST

START_TEST(one_without_a_known_end_is_looked_for_each_time)
{
    leave(true, "first", END_MS);
    leave(true, "from a file", 0);
    ck_assert_ptr_null(inherited(open_client(true, account, 0), NULL));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("token");
    TCase *tests = tcase_create("token");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_test(tests, only_clients_of_the_same_account_and_service_get_it);
    tcase_add_test(tests, nothing_is_shared_unless_the_core_allows_it);
    tcase_add_test(tests, one_that_ends_or_was_refused_is_replaced_for_all);
    tcase_add_test(tests, one_without_a_known_end_is_looked_for_each_time);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
