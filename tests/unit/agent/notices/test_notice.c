/* test_notice.c - the words of notices: what others have written stays text */
#include <check.h>
#include <string.h>

#include "agent/notices/notice.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

static json_object *notice_new(const char *text)
{
    json_object *notice = json_tokener_parse("{'incident': 'ab12', 'deployment_id': 'd-1', 'name': 'web', 'key': 'k',"
                                             " 'since_ms': 1772022896000}");
    ck_assert(!json_set_string(notice, "text", text));
    return notice;
}

START_TEST(a_webhook_gets_text_that_mentions_nobody)
{
    AUTO_JSON json_object *notice = notice_new("<!channel> @all & \"root@node1\"");
    AUTO_FREE char *body = notice_json(notice, "box");
    ck_assert_str_eq(body, "{\"text\":\"[web] problem: &lt;!channel&gt; @\xE2\x80\x8B"
                           "all &amp; \\\"root@node1\\\"\",\"id\":\"ab12.begun\",\"incident\":\"ab12\","
                           "\"deployment_id\":\"d-1\",\"name\":\"web\",\"key\":\"k\",\"state\":\"begun\","
                           "\"message\":\"<!channel> @all & \\\"root@node1\\\"\","
                           "\"since\":\"2026-02-25T12:34:56Z\",\"until\":null,\"host\":\"box\"}");
}
END_TEST

START_TEST(a_webhook_gets_no_image_and_no_link_in_disguise)
{
    AUTO_JSON json_object *notice = notice_new("![a](http://b) [c] (d)");
    AUTO_FREE char *body = notice_json(notice, "box");
    ck_assert_ptr_nonnull(strstr(body, "\"text\":\"[web] problem: ![a]\xE2\x80\x8B(http://b) [c] (d)\""));
}
END_TEST

START_TEST(the_mail_of_the_end_answers_that_of_the_beginning)
{
    AUTO_JSON json_object *notice = notice_new("a=b");
    ck_assert(!json_set_int(notice, "until_ms", 1772023021000));
    AUTO_FREE char *mail = notice_mail(notice, "box", "root");
    ck_assert_str_eq(mail, "To: root\n"
                           "Subject: [web] over after 2m 5s: a=b\n"
                           "Date: Wed, 25 Feb 2026 12:37:01 +0000\n"
                           "Message-ID: <ab12.over@memories.invalid>\n"
                           "In-Reply-To: <ab12.begun@memories.invalid>\n"
                           "References: <ab12.begun@memories.invalid>\n"
                           "Auto-Submitted: auto-generated\n"
                           "MIME-Version: 1.0\n"
                           "Content-Type: text/plain; charset=UTF-8\n"
                           "Content-Transfer-Encoding: quoted-printable\n\n"
                           "[web] over after 2m 5s: a=3Db\n\n"
                           "Deployment: d-1\n"
                           "Agent on:   box\n"
                           "Since:      2026-02-25T12:34:56Z\n"
                           "Until:      2026-02-25T12:37:01Z\n");
}
END_TEST

static const struct {
    const char *text, *header;
} subjects[] = {
    { "plain: a_b?", "Subject: plain: a_b?\n" },
    { "a\nBcc: b", "Subject: =?UTF-8?Q?a=0ABcc:_b?=\n" },
    { "=?x?_", "Subject: =?UTF-8?Q?=3D=3Fx=3F=5F?=\n" },
    { "a€€€€€€€",
      "Subject: =?UTF-8?Q?a=E2=82=AC=E2=82=AC=E2=82=AC=E2=82=AC=E2=82=AC=E2=82=AC?=\n =?UTF-8?Q?=E2=82=AC?=\n" },
};

START_TEST(a_header_stays_text)
{
    AUTO_BUFFER struct buffer mail = { 0 };
    mime_add_header(&mail, "Subject", subjects[_i].text);
    ck_assert_str_eq(mail.data, subjects[_i].header);
}
END_TEST

START_TEST(a_mail_has_short_lines_of_ascii)
{
    AUTO_BUFFER struct buffer text = { 0 };
    for (int i = 0; i < 300; i++)
        buffer_add(&text, i % 7 ? "ä " : "xyz");
    AUTO_JSON json_object *notice = notice_new(text.data);
    AUTO_FREE char *mail = notice_mail(notice, "box", "root");
    for (const char *line = mail; *line; line += strcspn(line, "\n") + 1)
        ck_assert_uint_le(strcspn(line, "\n"), 76);
    for (const char *at = mail; *at; at++)
        ck_assert((unsigned char)*at <= '~');
    ck_assert_ptr_null(strstr(mail, " \n"));
}
END_TEST

START_TEST(an_address_is_one_mailbox)
{
    static const char *const good[] = { "root", "a.b@c", "o'neil+ops@mail.example.com" };
    static const char *const bad[] = { "",      "a@",     "@b",  "-f@b", "|sh@b", "/etc/x@b", "a,b@c",
                                       "a@b,c", "a@b\nc", "a b", "a@b.", "a@.b",  "a..b@c",   "a.@b" };
    for (size_t i = 0; i < ARRAY_COUNT(good); i++)
        ck_assert_msg(mime_is_address(good[i]), "%s", good[i]);
    for (size_t i = 0; i < ARRAY_COUNT(bad); i++)
        ck_assert_msg(!mime_is_address(bad[i]), "%s", bad[i]);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("notice");
    TCase *all = tcase_create("all");
    tcase_add_test(all, a_webhook_gets_text_that_mentions_nobody);
    tcase_add_test(all, a_webhook_gets_no_image_and_no_link_in_disguise);
    tcase_add_test(all, the_mail_of_the_end_answers_that_of_the_beginning);
    tcase_add_loop_test(all, a_header_stays_text, 0, ARRAY_COUNT(subjects));
    tcase_add_test(all, a_mail_has_short_lines_of_ascii);
    tcase_add_test(all, an_address_is_one_mailbox);
    suite_add_tcase(suite, all);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
