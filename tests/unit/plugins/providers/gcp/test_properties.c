/*
 * test_properties.c - what holds for any URL, any file of credentials and any configuration of gcloud's
 *
 * Each is made from a number, which a failure names, so that all runs try the same.
 */
#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/gcp/api/request.h"
#include "plugins/providers/gcp/credentials/sources.h"
#include "sdk/kit/plugin.h"
#include "tests/unit/plugins/providers/gcp/curl_url.h"
#include "tests/unit/plugins/providers/gcp/gcp_fixture.h"

#define SEEDS 3000

/* ---- Chance ---- */

static uint32_t state;

/* Any number below `limit` (xorshift). */
static uint32_t any(uint32_t limit)
{
    state ^= state << 13;
    state ^= state >> 17;
    state ^= state << 5;
    return state % limit;
}

static void begin(uint32_t seed)
{
    state = seed * 2654435761U + 1;
    for (int i = 0; i < 4; i++)
        any(2);
}

#define ANY_OF(list) (list)[any(ARRAY_COUNT(list))]

static const char *any_word(const char *characters, uint32_t longest)
{
    struct buffer text = plugin_buffer(call);
    for (uint32_t left = any(longest + 1); left; left--)
        buffer_add_bytes(&text, &characters[any((uint32_t)strlen(characters))], 1);
    return buffer_text(&text);
}

/* Right as often as not, else near to it. */
static const char *any_url(void)
{
    static const char *const schemes[] = { "https://", "https://", "https://", "http://",
                                           "HTTPS://", "https:/",  "ftp://",   "" };
    static const char *const users[] = {
        "", "", "", "", "a@", "a:b@", "sts.googleapis.com@", "sts.googleapis.com:443@"
    };
    static const char *const names[] = { "sts",       "oauth2", "iamcredentials", "www",  "127.0.0.1",
                                         "localhost", "[::1]",  "evil",           "a-sts" };
    static const char *const between[] = { ".", ".", ".", "",  "%2E", "%2F", "%23",     "\\",
                                           "/", "?", "#", "@", ":",   "%00", "\xc2\xad" };
    static const char *const domains[] = { "googleapis.com",
                                           "googleapis.com",
                                           "googleapis.com",
                                           "example.org",
                                           "p.googleapis.com",
                                           "googleapis.com.example.org",
                                           "GOOGLEAPIS.com",
                                           "",
                                           "1" };
    static const char *const ends[] = { "/",    "/v1/token",           "",       ":443/", ":/", ":x/",
                                        "?a=b", "#sts.googleapis.com", "@evil/", "\t",    " /" };
    return plugin_format(call, "%s%s%s%s%s%s", ANY_OF(schemes), ANY_OF(users), ANY_OF(names), ANY_OF(between),
                         ANY_OF(domains), ANY_OF(ends));
}

/* ---- URLs ---- */

START_TEST(what_is_trusted_is_what_curl_connects_to)
{
    uint32_t trusted = 0;
    for (uint32_t seed = 0; seed < SEEDS * 10; seed++) {
        begin(seed);
        const char *url = any_url();
        struct curl_place place;
        bool goes_somewhere = curl_place_of(url, &place);
        if (gcp_url_is_service(url, "sts", GCP_UNIVERSE)) {
            trusted++;
            ck_assert_msg(!goes_somewhere ||
                              (place.is_https && !place.has_user && curl_place_is_below(&place, GCP_UNIVERSE)),
                          "URL %u: %s goes to %s", seed, url, place.host);
        }
        if (url_is_loopback(url)) {
            trusted++;
            ck_assert_msg(!goes_somewhere || (!place.has_user && curl_place_is_loopback(&place)),
                          "URL %u: %s goes to %s", seed, url, place.host);
        }
    }
    ck_assert_uint_gt(trusted, SEEDS / 10); /* or nothing was tried */
}
END_TEST

START_TEST(queries_come_back_as_they_were)
{
    static const char characters[] = "ab1 &=?#%+/\"'<>\\:;,.~_-\n\t\xc3\xa4";
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        begin(seed);
        const char *value = any_word(characters, 12), *path = url_query(call, "projects/p?a=b", "name", value, NULL);
        const char *place = strstr(path, "&name=");
        ck_assert_ptr_nonnull(place);
        struct buffer found = plugin_buffer(call);
        for (const char *at = place + strlen("&name="); *at; at++) {
            char byte = *at;
            if (byte == '%') {
                byte = (char)strtoul((char[]){ at[1], at[2], '\0' }, NULL, 16);
                at += 2;
            } else {
                ck_assert_msg(!strchr("&=?#+ \n", byte), "text %u: %s", seed, path);
            }
            buffer_add_bytes(&found, &byte, 1);
        }
        ck_assert_str_eq(buffer_text(&found), value);
    }
}
END_TEST

/* ---- Credentials ---- */

static uint32_t requests;

/* Fails the test when something secret goes anywhere else than to Google or this machine. */
static struct fake_response look(const struct memories_http_request *request, void *user_data)
{
    struct curl_place place;
    const char *authorization = request->headers ? request->headers[1] : NULL;
    bool is_secret = (request->body && *request->body) || authorization;
    requests++;
    if (is_secret && curl_place_of(request->url, &place))
        ck_assert_msg(curl_place_is_loopback(&place) ||
                          (place.is_https && !place.has_user && curl_place_is_below(&place, GCP_UNIVERSE)),
                      "credentials %u: a secret goes to %s", *(uint32_t *)user_data, request->url);
    return (struct fake_response){ .status = 200,
                                   .body = "{\"access_token\": \"t\", \"expires_in\": 3600, \"accessToken\": \"t\"}" };
}

static const char *make_key(void)
{
    EVP_PKEY *key = EVP_RSA_gen(1024);
    BIO *memory = BIO_new(BIO_s_mem());
    char *pem;
    ck_assert(PEM_write_bio_PrivateKey(memory, key, NULL, NULL, 0, NULL, NULL) == 1);
    int length = (int)BIO_get_mem_data(memory, &pem); /* before pem is read: arguments are evaluated in any order */
    const char *text = plugin_format(call, "%.*s", length, pem);
    BIO_free(memory);
    EVP_PKEY_free(key);
    return text;
}

/* A document of any type with URLs of any kind. Some members are missing, or no texts. */
static json_object *any_document(const char *key, int depth)
{
    static const char *const types[] = { "service_account",
                                         "authorized_user",
                                         "external_account",
                                         "external_account_authorized_user",
                                         "impersonated_service_account",
                                         "unknown" };
    static const char *const names[] = { "client_email", "client_id",          "client_secret",   "refresh_token",
                                         "audience",     "subject_token_type", "quota_project_id" };
    static const char *const places[] = { "token_uri", "token_url", "service_account_impersonation_url" };
    json_object *document = json_object_new_object();
    json_set_string(document, "type", ANY_OF(types));
    json_set_string(document, "private_key", key);
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        if (any(30))
            json_set_string(document, names[i], "x");
        else
            json_set_int(document, names[i], (int64_t)any(3));
    for (size_t i = 0; i < ARRAY_COUNT(places); i++)
        if (any(4))
            json_set_string(document, places[i], any(3) ? "https://sts.googleapis.com/v1/token" : any_url());
    json_set_string(json_set_new_object(document, "credential_source"), any(2) ? "url" : "file",
                    any(2) ? any_url() : "/dev/null");
    if (depth < 8)
        json_set(document, "source_credentials", any_document(key, depth + 1));
    return document;
}

START_TEST(secrets_go_to_google_alone)
{
    struct gcp_settings settings;
    const char *key = make_key();
    uint32_t seed, tokens = 0;
    ck_assert_int_eq(gcp_settings_load(&settings, call), 0);
    for (seed = 0; seed < SEEDS; seed++) {
        struct memories_call *own = fake_call_new();
        const struct credential_search search = { .call = own, .settings = &settings, .where = "file" };
        struct access_token found = { 0 };
        begin(seed);
        AUTO_JSON json_object *document = any_document(key, 0);
        fake_host_set_http(look, &seed);
        int32_t code = credentials_from_document(&search, document, &found);
        ck_assert_msg(code ? fake_call_error(own) != NULL : found.text != NULL, "credentials %u: %d", seed, code);
        tokens += !code;
        fake_call_free(own);
    }
    ck_assert_uint_gt(tokens, SEEDS / 50); /* or nothing was tried */
    ck_assert_uint_gt(requests, tokens);
    gcp_settings_clear(&settings);
}
END_TEST

/* ---- gcloud's configuration ---- */

/* One of a few names, so that they come again. */
static const char *any_name(void)
{
    static const char *const names[] = { "core", "compute", "api_endpoint_overrides", "project", "region", "a b" };
    return ANY_OF(names);
}

START_TEST(a_configuration_is_read_as_it_was_written)
{
    static const char *const delimiters[] = { "=", " = ", ":", ": ", "\t=\t" }, *const ends[] = { "\n", "\r\n", "\n\n",
                                                                                                  " \n" };
    static const char *const comments[] = { "", "", "# a = b\n", "; [c]\n", "\n" };
    static const char characters[] = "abcXYZ019 =:#;[]/\\\"'%$.\xc3\xa4";
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        AUTO_JSON json_object *written = json_object_new_object();
        struct buffer text = plugin_buffer(call);
        size_t line;
        begin(seed);
        const char *indent = any(2) ? "" : "  "; /* a line further in would go on with the value above it */
        for (uint32_t sections = any(4); sections; sections--) {
            const char *name = any_name();
            json_object *section = json_get_object(written, name);
            section = section ? section : json_set_new_object(written, name);
            buffer_printf(&text, "%s[%s]%s", indent, name, ANY_OF(ends));
            for (uint32_t keys = any(4); keys; keys--) {
                const char *key = any_name(), *value = plugin_format(call, "v%s.", any_word(characters, 9));
                buffer_printf(&text, "%s%s%s%s%s%s", ANY_OF(comments), indent, key, ANY_OF(delimiters), value,
                              ANY_OF(ends));
                json_set_string(section, key, value);
            }
        }
        const char *file = buffer_text(&text);
        AUTO_JSON json_object *found = ini_parse(file, &line);
        ck_assert_msg(json_object_equal(found, written), "configuration %u, line %zu:\n%s\nis read as %s", seed, line,
                      file, json_object_to_json_string(found));
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("gcp_properties");
    TCase *cases = tcase_create("properties");
    tcase_add_checked_fixture(cases, gcp_set_up, cloud_tear_down);
    tcase_add_test(cases, what_is_trusted_is_what_curl_connects_to);
    tcase_add_test(cases, queries_come_back_as_they_were);
    tcase_add_test(cases, secrets_go_to_google_alone);
    tcase_add_test(cases, a_configuration_is_read_as_it_was_written);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
