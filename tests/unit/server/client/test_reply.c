/* test_reply.c - HTTP replies are read alike in pieces of any size, and broken ones are refused */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/service/http/reply.h"

#define OK "HTTP/1.1 200 OK\r\n"
#define CHUNKED OK "Transfer-Encoding: chunked\r\n\r\n"

static const struct {
    const char *text, *body;
    int status;
    bool is_last;
} good[] = {
    { OK "content-length:\t2 \r\n\r\nab", "ab", 200, false },
    { OK "Content-Length: 2\r\n\r\nabc", "ab", 200, true },
    { OK "Connection: Close\nContent-Length: 0\n\n", "", 200, true },
    { "HTTP/1.0 404\r\nContent-Length: 1\r\n\r\na", "a", 404, true },
    { "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n", "", 204, false },
    { CHUNKED "A;x=y\r\n0123456789\r\n1\r\n\n\r\n0\r\nTrailer: 1\r\n\r\n", "0123456789\n", 200, false },
};

START_TEST(a_reply_is_whole_at_its_end)
{
    struct reply reply = { 0 };
    ck_assert_ptr_null(reply_take(&reply, good[_i].text, strlen(good[_i].text)));
    ck_assert_int_eq(reply.part, REPLY_WHOLE);
    ck_assert_int_eq(reply.status, good[_i].status);
    ck_assert_int_eq(reply.is_last, good[_i].is_last);
    ck_assert_str_eq(reply.body.length ? reply.body.data : "", good[_i].body);
    buffer_clear(&reply.body);
}
END_TEST

static const char *const bad[][2] = {
    { "SSH-2.0\r\n", "not HTTP" },
    { "HTTP/1.1 20 OK\r\n", "no status" },
    { OK "Content-Length: -1\r\n", "one number" },
    { OK "Content-Length: 18446744073709551617\r\n", "one number" },
    { OK "Content-Length: 1\r\nContent-Length: 2\r\n", "one number" },
    { OK "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n", "both" },
    { OK "Transfer-Encoding: gzip\r\n", "unknown" },
    { CHUNKED "0x1\r\n", "no size" },
    { CHUNKED "1\r\nab\r\n", "longer" },
    { CHUNKED "1\r\na\r\n", "closed before" },
    { OK "Content-Length: 2\r\n\r\na", "closed before" },
};

START_TEST(a_broken_reply_is_refused)
{
    struct reply reply = { 0 };
    const char *flaw = reply_take(&reply, bad[_i][0], strlen(bad[_i][0]));
    flaw = flaw ? flaw : reply_take_end(&reply);
    ck_assert(flaw && strstr(flaw, bad[_i][1]));
    buffer_clear(&reply.body);
}
END_TEST

START_TEST(headers_have_an_end)
{
    struct reply reply = { 0 };
    const char *flaw = reply_take(&reply, OK, strlen(OK));
    for (size_t i = 0; !flaw && i < REPLY_HEAD_BYTES_MAX; i++)
        flaw = reply_take(&reply, "x", 1);
    ck_assert_pstr_eq(flaw, "the response's headers are too long");
}
END_TEST

static size_t up_to(unsigned *seed, size_t most)
{
    return 1 + (size_t)rand_r(seed) % most;
}

START_TEST(any_chunks_in_any_pieces_give_the_body)
{
    for (unsigned round = 0, seed = 1; round < 300; round++) {
        AUTO_BUFFER struct buffer body = { 0 }, text = { 0 };
        for (size_t count = up_to(&seed, 600); count--;)
            buffer_add_bytes(&body, &"\r\n0a;"[up_to(&seed, 6) - 1], 1);
        buffer_add(&text, CHUNKED);
        for (size_t at = 0, count; at < body.length; at += count) {
            buffer_printf(&text, "%zx\r\n", count = up_to(&seed, body.length - at));
            buffer_add_bytes(&text, body.data + at, count);
            buffer_add(&text, "\r\n");
        }
        buffer_add(&text, "0\r\n\r\n");
        struct reply reply = { 0 };
        for (size_t at = 0, count; at < text.length; at += count) {
            ck_assert_int_ne(reply.part, REPLY_WHOLE);
            ck_assert_ptr_null(reply_take(&reply, text.data + at, count = up_to(&seed, text.length - at)));
        }
        ck_assert(reply.part == REPLY_WHOLE && !reply.is_last);
        ck_assert_uint_eq(reply.body.length, body.length);
        ck_assert_mem_eq(reply.body.data, body.data, body.length);
        buffer_clear(&reply.body);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("reply");
    TCase *tests = tcase_create("reply");
    tcase_set_timeout(tests, 120);
    tcase_add_loop_test(tests, a_reply_is_whole_at_its_end, 0, ARRAY_COUNT(good));
    tcase_add_loop_test(tests, a_broken_reply_is_refused, 0, ARRAY_COUNT(bad));
    tcase_add_test(tests, headers_have_an_end);
    tcase_add_test(tests, any_chunks_in_any_pieces_give_the_body);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
