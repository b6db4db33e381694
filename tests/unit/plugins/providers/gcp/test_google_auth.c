/*
 * test_google_auth.c - for each file of credentials the same is asked as by google-auth, Google's own library
 *
 * Skipped where that is not installed: by python3-google-auth, or within gcloud, whose copy is newer and knows all
 * types of files. Nobody is asked: here a function answers, and in google_auth.py, which compares, another one.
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
#include "plugins/providers/gcp/api/client.h"
#include "tests/unit/plugins/providers/gcp/gcp_fixture.h"
#include "tests/unit/support/skip.h"

#define IAM "https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts/"
#define USER "\"client_id\": \"i\", \"client_secret\": \"s\", \"refresh_token\": \"r/1\""
#define ACCOUNT                                                                                                \
    "\"type\": \"service_account\", \"client_email\": \"a@p1\", \"private_key_id\": \"k1\", \"private_key\": " \
    "\"@KEY@\""
#define EXTERNAL(type, source)                                                                                       \
    "\"type\": \"external_account\", \"audience\": \"//iam.googleapis.com/projects/12/locations/global/a\","         \
    " \"token_url\": \"https://sts.googleapis.com/v1/token\", \"subject_token_type\": \"urn:ietf:params:" type "\"," \
    " \"credential_source\": " source

/* Members of a JSON object. @KEY@: a private key; @HOME@: the test's. */
static const char *const files[] = {
    "\"type\": \"authorized_user\", " USER,
    "\"type\": \"authorized_user\", \"quota_project_id\": \"q1\", \"universe_domain\": \"googleapis.com\", " USER,
    ACCOUNT ", \"project_id\": \"p1\", \"token_uri\": \"https://oauth2.googleapis.com/token\"",
    EXTERNAL("oauth:token-type:jwt", "{\"file\": \"@HOME@/subject\"}"),
    EXTERNAL("oauth:token-type:jwt",
             "{\"file\": \"@HOME@/subject\"}") ", \"client_id\": \"i\", \"client_secret\": \"s\"",
    EXTERNAL("oauth:token-type:jwt", "{\"file\": \"@HOME@/subject\"}") ", \"service_account_impersonation_url\": \"" IAM
                                                                       "b@p1:generateAccessToken\"",
    EXTERNAL("oauth:token-type:jwt",
             "{\"file\": \"@HOME@/subject\"}") ", \"service_account_impersonation_url\": \"" IAM
                                               "b@p1:generateAccessToken\","
                                               " \"service_account_impersonation\": {\"token_lifetime_seconds\": 600}",
    EXTERNAL("oauth:token-type:id_token",
             "{\"url\": \"https://issuer.example/token?a=b\", \"headers\": {\"Authorization\":"
             " \"bearer x\"}, \"format\": {\"type\": \"json\","
             " \"subject_token_field_name\": \"value\"}}"),
    EXTERNAL("oauth:token-type:saml2", "{\"executable\": {\"command\": \"cat @HOME@/answer\"}}"),
    EXTERNAL("aws:token-type:aws4_request",
             "{\"environment_id\": \"aws1\", \"regional_cred_verification_url\":"
             " \"https://sts.{region}.amazonaws.com?Action=GetCallerIdentity&Version=2011-06-15\"}"),
    "\"type\": \"external_account\", \"audience\": "
    "\"//iam.googleapis.com/locations/global/workforcePools/a/providers/b\","
    " \"token_url\": \"https://sts.googleapis.com/v1/token\", \"subject_token_type\":"
    " \"urn:ietf:params:oauth:token-type:id_token\", \"workforce_pool_user_project\": \"34\","
    " \"credential_source\": {\"file\": \"@HOME@/subject\"}",
    "\"type\": \"external_account_authorized_user\", \"audience\": \"a\","
    " \"token_url\": \"https://sts.googleapis.com/v1/oauthtoken\", " USER,
    "\"type\": \"impersonated_service_account\", \"delegates\": [\"projects/-/serviceAccounts/c\"],"
    " \"service_account_impersonation_url\": \"" IAM "b@p1:generateAccessToken\","
    " \"source_credentials\": {\"type\": \"authorized_user\", " USER "}",
};

static const char *python;

/* ---- Requests are kept ---- */

static struct fake_response answer(const struct memories_http_request *request, void *user_data)
{
    json_object *sent = json_add_new_object(user_data), *headers = json_set_new_array(sent, "headers");
    json_set_string(sent, "method", request->method);
    json_set_string(sent, "url", request->url);
    json_set_string(sent, "body", request->body);
    for (const char *const *header = request->headers; header && *header; header++)
        json_add_string(headers, *header);
    return (struct fake_response){ .status = 200,
                                   .body =
                                       strstr(request->url, "generateAccessToken")
                                           ? "{\"accessToken\": \"t2\", \"expireTime\": \"2026-02-25T13:34:56Z\"}"
                                       : strstr(request->url, "cloudresourcemanager")
                                           ? "{\"projectId\": \"p9\"}"
                                           : "{\"access_token\": \"t1\", \"expires_in\": 3600, \"value\": \"s1\"}" };
}

/* ---- Files ---- */

/* A new private key, as it stands in a JSON text. */
static const char *make_key(void)
{
    EVP_PKEY *key = EVP_RSA_gen(2048);
    BIO *memory = BIO_new(BIO_s_mem());
    char *pem;
    ck_assert(PEM_write_bio_PrivateKey(memory, key, NULL, NULL, 0, NULL, NULL) == 1);
    long length = BIO_get_mem_data(memory, &pem);
    AUTO_JSON json_object *text = json_object_new_string_len(pem, (int)length);
    const char *quoted = json_object_to_json_string(text);
    const char *key_text = plugin_format(call, "%.*s", (int)strlen(quoted) - 2, quoted + 1);
    BIO_free(memory);
    EVP_PKEY_free(key);
    return key_text;
}

static const char *replace(const char *text, const char *name, const char *value)
{
    for (const char *place; (place = strstr(text, name));)
        text = plugin_format(call, "%.*s%s%s", (int)(place - text), text, value, place + strlen(name));
    return text;
}

/* Gets a token by the file, and adds what was sent for it to `cases`. */
static void use(const char *path, json_object *cases)
{
    json_object *record = json_add_new_object(cases), *sent = json_set_new_array(record, "sent");
    setenv("GOOGLE_APPLICATION_CREDENTIALS", path, 1);
    fake_host_set_http(answer, sent);
    ck_assert_int_eq(gcp_client_init(&provider.client, NULL), 0);
    const char *project = gcp_project(&provider.client, call, NULL);
    ck_assert_msg(provider.client.token.text != NULL, "%s: %s", path,
                  provider.client.token.text ? "" : cloud_error()->message);
    json_set_string(record, "file", path);
    json_set_string(record, "token", provider.client.token.text);
    json_set_string(record, "project", project);
    gcp_client_clear(&provider.client);
}

START_TEST(the_same_is_asked_as_by_google_s_library)
{
    const char *home = getenv("HOME"), *key = make_key();
    AUTO_JSON json_object *cases = json_object_new_array();
    cloud_write("subject", "s 1");
    cloud_write("answer",
                "{\"version\": 1, \"success\": true, \"saml_response\": \"s2\", \"expiration_time\": 4000000000,"
                " \"token_type\": \"urn:ietf:params:oauth:token-type:saml2\"}");
    setenv("GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES", "1", 1);
    setenv("AWS_ACCESS_KEY_ID", "KEY", 1);
    setenv("AWS_SECRET_ACCESS_KEY", "secret", 1);
    setenv("AWS_SESSION_TOKEN", "session", 1);
    setenv("AWS_REGION", "us-west-2", 1);
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        const char *name = plugin_format(call, "%zu.json", i);
        cloud_write(name, plugin_format(call, "{%s}", replace(replace(files[i], "@KEY@", key), "@HOME@", home)));
        use(plugin_format(call, "%s/%s", home, name), cases);
    }
    cloud_write("cases.json", json_object_to_json_string(cases));
    const char *srcdir = getenv("srcdir");
    ck_assert_int_eq(system(plugin_format(call, "%s %s/tests/unit/plugins/providers/gcp/google_auth.py %s/cases.json",
                                          python, srcdir ? srcdir : ".", home)),
                     0);
}
END_TEST

/* gcloud is a link into the directory that has its libraries. The python3 in PATH need not be the one that Debian's
 * packages are for. */
static bool find_library(void)
{
    static const char *const pythons[] = {
        "PYTHONPATH=$(dirname $(readlink -f $(command -v gcloud)))/../lib/third_party python3",
        "python3",
        "/usr/bin/python3",
    };
    for (size_t i = 0; i < ARRAY_COUNT(pythons); i++) {
        char command[256];
        python = pythons[i];
        snprintf(command, sizeof command, "%s -c 'import google.auth, google.oauth2.service_account' 2>/dev/null",
                 python);
        if (!system(command))
            return true;
    }
    return false;
}

int main(void)
{
    setenv("PYTHONDONTWRITEBYTECODE", "1", 1);
    if (!find_library())
        return skip_program("google-auth is not installed (python3-google-auth, or gcloud)");
    Suite *suite = suite_create("gcp google-auth");
    TCase *cases = tcase_create("google-auth");
    tcase_add_checked_fixture(cases, gcp_set_up, cloud_tear_down);
    tcase_add_test(cases, the_same_is_asked_as_by_google_s_library);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
