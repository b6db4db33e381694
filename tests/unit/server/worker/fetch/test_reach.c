/* test_reach.c - which URLs and addresses are within reach. Nothing here opens a socket. */
#include <stdio.h>

#include "server/worker/fetch/reach.h"
#include "tests/unit/common/service/fixture.h"
#include "tests/unit/support/valgrind.h"

#define ROUNDS SAMPLE_SIZE(20000)
#define PREFIX "https://files.example/data/"

static const struct reach reach = { .prefixes = (const char *const[]){ PREFIX, "http://[::1]:81" }, .prefix_count = 2 };

START_TEST(urls_below_a_prefix_are_within_reach)
{
    static const char *const urls[] = {
        PREFIX "a.tif",
        PREFIX "a..b/..c/d%2Fe?next=../..#..",
        PREFIX "x/../a.tif",
        "https://files.example/data",
        "https://files.example/other/../data/a",
        "https://files.example/%64ata/a",
        "HTTPS://Files.Example:443/data/a",
        "http://[0:0::1]:81/anything",
    };
    struct problem problem;
    for (size_t i = 0; i < ARRAY_COUNT(urls); i++)
        ck_assert_msg(!reach_check(&reach, urls[i], &problem), "%s", problem.message);
}
END_TEST

START_TEST(other_urls_are_refused_with_the_reason)
{
    static const char *const cases[][2] = {
        { "https://files.example/database", "assets_from" },
        { "https://files.example/Data/a", "assets_from" },
        { "https://files.example/data%2Fa", "assets_from" },
        { "https://files.example/?/data/", "assets_from" },
        { "https://files.example.org/data/a", "assets_from" },
        { "https://other.example#files.example/data/a", "assets_from" },
        { "https://files.example:444/data/a", "assets_from" },
        { "http://files.example:443/data/a", "assets_from" },
        { PREFIX "../a", "assets_from" },
        { PREFIX "%2e%2E/a", "is not fetched" }, /* later releases of libcurl resolve this one */
        { PREFIX "..%2fa", "another directory" },
        { PREFIX "x%5c..%5c..%5ca", "another directory" },
        { PREFIX "%252e%252e/a", "another directory" },
        { PREFIX "..;/a", "another directory" },
        { PREFIX "a%00", "another directory" },
        { PREFIX "..\\a", "backslash" },
        { PREFIX "a\r\nHost: x", "control character" },
        { "https://files.example@other.example/data/a", "a user" },
        { "https://me:secret@files.example/data/a?secret", "a user" },
        { "http://[::1%25lo]:81/", "interface" },
        { "https:///files.example/data/a", "no host" },
        { "https://files.example:99999/data/a", "well-formed" },
        { "s3://bucket/a.tif", "charges for downloads" },
        { "file:///data/a", "http://" },
        { "/vsicurl/" PREFIX, "http://" },
        { "", "http://" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct problem problem;
        ck_assert_msg(reach_check(&reach, cases[i][0], &problem) == 502, "%s is within reach", cases[i][0]);
        ck_assert_msg(strstr(problem.message, cases[i][1]) && !strstr(problem.message, "secret"), "%s",
                      problem.message);
    }
}
END_TEST

/* As the most lenient server reads it: escapes are undone, and a backslash is a slash. */
static bool ever_leaves_its_top(const char *path)
{
    AUTO_FREE char *plain = NULL;
    char *decoded = curl_easy_unescape(NULL, path, 0, NULL), *rest = plain = strdup(decoded);
    curl_free(decoded);
    int depth = 0;
    for (const char *segment; depth >= 0 && (segment = strsep(&rest, "/\\"));)
        depth += !strcmp(segment, "..") ? -1 : *segment && strcmp(segment, ".");
    return depth < 0;
}

START_TEST(no_random_path_within_reach_leads_out)
{
    static const char *const pieces[] = { "/", "/", "..", ".", "a", "%2e", "%2F", "%5c", "%", "25", "data" };
    int accepted = 0;
    for (int round = 0; round < ROUNDS; round++) {
        char text[100] = PREFIX;
        for (int count = random_between(1, 8); count--;)
            strcat(text, pieces[random_between(0, ARRAY_COUNT(pieces) - 1)]);
        if (reach_check(&reach, text, &(struct problem){ 0 }))
            continue;
        AUTO_URL struct url url;
        char *sent = NULL;
        REQUIRE(!url_parse(text, &url) && !curl_url_get(url.parsed, CURLUPART_PATH, &sent, 0), "%s", text);
        REQUIRE(!strncmp(sent, "/data", 5) && !ever_leaves_its_top(sent + 5), "%s is sent as %s", text, sent);
        curl_free(sent);
        accepted++;
    }
    ck_assert_int_gt(accepted, ROUNDS / 2);
}
END_TEST

static void assert_judged(const char *list, bool is_public)
{
    AUTO_FREE char *copy = strdup(list);
    char *rest = copy;
    for (const char *address; (address = strsep(&rest, " "));) {
        ck_assert_msg(reach_allows_address(&reach, "files.example", address) == is_public, "%s", address);
        static const char *const forms[] = { "::ffff:", "64:ff9b::" };
        for (size_t i = 0; !strchr(address, ':') && i < ARRAY_COUNT(forms); i++) {
            char form[64];
            snprintf(form, sizeof form, "%s%s", forms[i], address);
            ck_assert_msg(reach_allows_address(&reach, "files.example", form) == is_public, "%s", form);
        }
    }
}

START_TEST(ranges_with_a_special_purpose_are_refused_to_their_ends)
{
    assert_judged(
        "0.0.0.0 0.255.255.255 10.0.0.0 10.255.255.255 100.64.0.0 100.127.255.255 127.0.0.1 127.255.255.255 "
        "168.63.129.16 169.254.0.0 169.254.255.255 172.16.0.0 172.31.255.255 192.0.0.0 192.0.0.255 192.0.2.1 "
        "192.31.196.1 192.52.193.1 192.88.99.1 192.168.0.0 192.168.255.255 192.175.48.1 198.18.0.0 "
        "198.19.255.255 198.51.100.1 203.0.113.1 224.0.0.0 240.0.0.1 255.255.255.255 "
        ":: ::1 ::10.0.0.1 ::ffff:0:10.0.0.1 64:ff9b:1::1 100::1 2001::1 2001:1ff::1 2001:db8::1 2002:a00:1:: "
        "2620:4f:8000::1 3fff::1 5f00::1 fc00::1 fdff::1 fe80::1 fe80::1%lo fec0::1 ff02::1 nonsense",
        false);
    assert_judged("1.0.0.0 9.255.255.255 11.0.0.0 100.63.255.255 100.128.0.0 126.255.255.255 128.0.0.0 169.253.255.255 "
                  "169.255.0.0 172.15.255.255 172.32.0.0 192.0.1.0 192.167.255.255 192.169.0.0 198.17.255.255 "
                  "198.20.0.0 223.255.255.255 2001:200::1 2001:db9::1 2003::1 2600::1 3fff:1000::1",
                  true);
}
END_TEST

START_TEST(the_configuration_may_name_an_address)
{
    const struct reach named = { .addresses = (const char *const[]){ "10.1.0.0/17", "fd00::/8", "192.168.0.7" },
                                 .address_count = 3 };
    static const struct {
        const char *host, *address;
        bool is_allowed;
    } cases[] = {
        { "a", "10.1.127.255", true },   { "a", "10.1.128.0", false },       { "a", "::ffff:10.1.0.1", true },
        { "a", "fd12::1", true },        { "a", "fc00::1", false },          { "a", "192.168.0.7", true },
        { "a", "192.168.0.6", false },   { "10.9.9.9", "10.9.9.9", true },   { "10.9.9.9", "10.9.9.8", false },
        { "LocalHost", "::1", true },    { "localhost", "127.0.0.1", true }, { "localhost", "10.9.9.9", false },
        { "a.localhost", "::1", false },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++)
        ck_assert_msg(reach_allows_address(&named, cases[i].host, cases[i].address) == cases[i].is_allowed, "%s at %s",
                      cases[i].host, cases[i].address);
}
END_TEST

START_TEST(wrong_settings_are_refused)
{
    static const char *const wrong[] = { "",       "10.0.0",      "10.0.0.0/",     "10.0.0.0/33",  "10.0.0.0/-1",
                                         "::/129", "10.0.0.0/8x", "files.example", "::/4294967296" };
    struct problem problem;
    ck_assert_int_eq(reach_validate(&reach, &problem), 0);
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++) {
        ck_assert_int_eq(reach_validate(&(struct reach){ .addresses = &wrong[i], .address_count = 1 }, &problem), 400);
        ck_assert_int_eq(reach_validate(&(struct reach){ .prefixes = &wrong[i], .prefix_count = 1 }, &problem), 400);
    }
    ck_assert_int_eq(reach_validate(&(struct reach){ .authority = "/etc/authority.pem" }, &problem), 400);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("reach");
    tcase_add_test(tests, urls_below_a_prefix_are_within_reach);
    tcase_add_test(tests, other_urls_are_refused_with_the_reason);
    tcase_add_test(tests, no_random_path_within_reach_leads_out);
    tcase_add_test(tests, ranges_with_a_special_purpose_are_refused_to_their_ends);
    tcase_add_test(tests, the_configuration_may_name_an_address);
    tcase_add_test(tests, wrong_settings_are_refused);
    return run_tests(tests);
}
