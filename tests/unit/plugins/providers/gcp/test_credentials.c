/* test_credentials.c - the sources of access tokens, each against its service as a script of answers */
#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/credentials/credentials.h"
#include "tests/unit/plugins/providers/gcp/gcp_fixture.h"

#define DEFAULT_FILE ".config/gcloud/application_default_credentials.json"
#define GOOGLE_TOKENS "https://oauth2.googleapis.com/token"
#define STS "https://sts.googleapis.com/v1/token"
#define IAM "https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts/"
#define TOKEN(name) "{\"access_token\": \"" name "\", \"expires_in\": 3600, \"token_type\": \"Bearer\"}"
#define IMPERSONATED(name) "{\"accessToken\": \"" name "\", \"expireTime\": \"2026-02-25T13:34:56Z\"}"
#define USER(more)                                                                                                    \
    "{\"type\": \"authorized_user\", \"client_id\": \"i\", \"client_secret\": \"s\", \"refresh_token\": \"r/1\"" more \
    "}"

static struct gcp_settings settings;
static struct access_token found;
static struct memories_call *scratch; /* memory for what looks at requests: the call is busy then */

static void set_up(void)
{
    gcp_set_up();
    scratch = fake_call_new();
    settings = (struct gcp_settings){ 0 };
}

static void tear_down(void)
{
    gcp_settings_clear(&settings);
    fake_call_free(scratch);
    cloud_tear_down();
}

static int32_t find(void)
{
    gcp_settings_clear(&settings);
    int32_t code = gcp_settings_load(&settings, call);
    return code ? code : gcp_credentials_find(call, &settings, &found);
}

static void expect(const char *token, const char *source)
{
    int32_t code = find();
    const struct memories_error_detail *error = fake_call_error(call);
    ck_assert_msg(code == MEMORIES_OK, "%d: %s (%s)", code, error ? error->message : "",
                  error && error->cause ? error->cause : "");
    ck_assert_str_eq(found.text, token);
    ck_assert_msg(strstr(found.source, source) != NULL, "the source is: %s", found.source);
    cloud_script_done();
}

static void expect_failure(int32_t code, const char *message, const char *hint)
{
    ck_assert_int_eq(find(), code);
    ck_assert_msg(strstr(cloud_error()->message, message) != NULL, "the message is: %s", cloud_error()->message);
    if (hint)
        ck_assert_msg(cloud_error()->hint && strstr(cloud_error()->hint, hint), "the hint is: %s", cloud_error()->hint);
    cloud_script_done();
}

/* ---- Tokens that are given ---- */

START_TEST(a_given_token_comes_first)
{
    cloud_write("token", "from-file\n");
    cloud_write(DEFAULT_FILE, USER(""));
    setenv("CLOUDSDK_AUTH_ACCESS_TOKEN_FILE", plugin_format(call, "%s/token", getenv("HOME")), 1);
    expect("from-file", "/token");
    ck_assert_int_eq(found.expires_ms, 0);
    setenv("GOOGLE_OAUTH_ACCESS_TOKEN", "from-environment", 1);
    expect("from-environment", "GOOGLE_OAUTH_ACCESS_TOKEN");
}
END_TEST

START_TEST(a_token_is_one_word)
{
    setenv("GOOGLE_OAUTH_ACCESS_TOKEN", "a\nX-Header: b", 1);
    expect_failure(MEMORIES_DENIED, "there is no access token in GOOGLE_OAUTH_ACCESS_TOKEN", "only the token");
}
END_TEST

START_TEST(nothing_found_says_where_was_looked)
{
    expect_failure(MEMORIES_DENIED, "/.config/gcloud", "gcloud auth application-default login");
}
END_TEST

/* ---- Service accounts ---- */

static EVP_PKEY *key;

/* HOME/key.json with a new key, named by GOOGLE_APPLICATION_CREDENTIALS. */
static void write_key(const char *more)
{
    EVP_PKEY_free(key);
    key = EVP_RSA_gen(2048);
    BIO *memory = BIO_new(BIO_s_mem());
    char *pem;
    ck_assert(PEM_write_bio_PrivateKey(memory, key, NULL, NULL, 0, NULL, NULL) == 1);
    long length = BIO_get_mem_data(memory, &pem);
    AUTO_JSON json_object *document = json_tokener_parse(
        plugin_format(call,
                      "{\"type\": \"service_account\", \"project_id\": \"p1\", \"private_key_id\": \"k1\","
                      " \"client_email\": \"a@p1.iam.gserviceaccount.com\"%s}",
                      more));
    json_set(document, "private_key", json_object_new_string_len(pem, (int)length));
    cloud_write("key.json", json_object_to_json_string(document));
    setenv("GOOGLE_APPLICATION_CREDENTIALS", plugin_format(call, "%s/key.json", getenv("HOME")), 1);
    BIO_free(memory);
}

/* The claims of a JWT that the key has signed. */
static json_object *claims_of(const char *jwt)
{
    size_t count, first = strcspn(jwt, "."), second = first + 1 + strcspn(jwt + first + 1, ".");
    size_t end = second + 1 + strcspn(jwt + second + 1, "&");
    const unsigned char *header = plugin_base64_decode(scratch, jwt, first, BASE64_JOSE, &count);
    ck_assert_str_eq((const char *)header, "{\"alg\":\"RS256\",\"typ\":\"JWT\",\"kid\":\"k1\"}");
    const unsigned char *signature =
        plugin_base64_decode(scratch, jwt + second + 1, end - second - 1, BASE64_JOSE, &count);
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    ck_assert_int_eq(EVP_DigestVerifyInit(context, NULL, EVP_sha256(), NULL, key), 1);
    ck_assert_int_eq(EVP_DigestVerify(context, signature, count, (const unsigned char *)jwt, second), 1);
    EVP_MD_CTX_free(context);
    return json_tokener_parse(
        (const char *)plugin_base64_decode(scratch, jwt + first + 1, second - first - 1, BASE64_JOSE, &count));
}

/* Google's token endpoint, whose clock is `ahead_ms` ahead. */
struct endpoint {
    int64_t ahead_ms;
    const char *url, *date;
    int asked;
};

static struct fake_response give_token(const struct memories_http_request *request, void *user_data)
{
    static const char grant[] = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=";
    static const char *headers[] = { NULL, NULL };
    struct endpoint *endpoint = user_data;
    ck_assert_str_eq(request->url, endpoint->url);
    ck_assert(!strncmp(request->body, grant, strlen(grant)));
    AUTO_JSON json_object *claims = claims_of(request->body + strlen(grant));
    ck_assert_str_eq(json_get_string(claims, "iss"), "a@p1.iam.gserviceaccount.com");
    ck_assert_str_eq(json_get_string(claims, "scope"), "https://www.googleapis.com/auth/cloud-platform");
    ck_assert_str_eq(json_get_string(claims, "aud"), GOOGLE_TOKENS);
    int64_t issued_s = json_get_int(claims, "iat", 0), now_s = (CLOUD_TEST_NOW_MS + endpoint->ahead_ms) / 1000;
    ck_assert_int_eq(json_get_int(claims, "exp", 0), issued_s + 3600);
    endpoint->asked++;
    headers[0] = endpoint->date;
    fake_host_set_headers(headers);
    if (issued_s != now_s)
        return (struct fake_response){
            .status = 400, .body = "{\"error\": \"invalid_grant\", \"error_description\": \"Invalid JWT: …\"}"
        };
    return (struct fake_response){ .status = 200, .body = TOKEN("t1") };
}

START_TEST(the_key_of_a_service_account_signs_for_a_token)
{
    struct endpoint endpoint = { .url = GOOGLE_TOKENS };
    write_key("");
    fake_host_set_http(give_token, &endpoint);
    expect("t1", "the service account's key in /tmp/");
    ck_assert_str_eq(found.principal, "a@p1.iam.gserviceaccount.com");
    ck_assert_str_eq(found.project, "p1");
    ck_assert_int_eq(found.expires_ms, CLOUD_TEST_NOW_MS + 3600000);
    ck_assert_int_eq(endpoint.asked, 1);
}
END_TEST

START_TEST(a_wrong_clock_is_set_right_once)
{
    struct endpoint endpoint = { .url = "http://127.0.0.1:1/t",
                                 .ahead_ms = 3600000,
                                 .date = "date: Wed, 25 Feb 2026 13:34:56 GMT" };
    write_key(", \"token_uri\": \"http://127.0.0.1:1/t\"");
    fake_host_set_http(give_token, &endpoint);
    expect("t1", "key");
    ck_assert_int_eq(endpoint.asked, 2);
    ck_assert_ptr_nonnull(strstr(fake_call_log(call), "clock is off by -3600 s"));
    endpoint.ahead_ms = 7200000; /* it says one time and means another */
    expect_failure(MEMORIES_DENIED, "returned no access token", "keys create");
    ck_assert_int_eq(endpoint.asked, 4);
}
END_TEST

START_TEST(another_universe_takes_the_jwt_itself)
{
    setenv("GOOGLE_CLOUD_UNIVERSE_DOMAIN", "example.org", 1);
    write_key(", \"universe_domain\": \"example.org\"");
    ck_assert_int_eq(find(), 0);
    AUTO_JSON json_object *claims = claims_of(found.text);
    ck_assert_str_eq(json_get_string(claims, "sub"), "a@p1.iam.gserviceaccount.com");
    ck_assert_ptr_null(json_get(claims, "aud"));
    ck_assert_int_eq(found.expires_ms, CLOUD_TEST_NOW_MS + 3600000);
}
END_TEST

/* ---- People ---- */

START_TEST(a_user_s_refresh_token_gives_a_token)
{
    static const struct cloud_step steps[] = {
        { GOOGLE_TOKENS,
          "\n\ngrant_type=refresh_token&client_id=i&client_secret=s&refresh_token=r%2F1",
          NULL,
          200,
          "{\"access_token\": \"t1\", \"expires_in\": \"60\"}",
          { 0 } },
    };
    cloud_write(DEFAULT_FILE, USER(", \"quota_project_id\": \"q1\""));
    cloud_script(steps, ARRAY_COUNT(steps));
    expect("t1", "the user's login in /tmp/");
    ck_assert_str_eq(found.quota_project, "q1");
    ck_assert_int_eq(found.expires_ms, CLOUD_TEST_NOW_MS + 60000);
}
END_TEST

START_TEST(a_login_that_has_ended_is_told)
{
    static const struct cloud_step steps[] = {
        { GOOGLE_TOKENS,
          NULL,
          NULL,
          400,
          "{\"error\": \"invalid_grant\", \"error_description\": \"Token has been expired or revoked.\"}",
          { 0 } },
    };
    cloud_write(DEFAULT_FILE, USER(""));
    cloud_script(steps, ARRAY_COUNT(steps));
    expect_failure(MEMORIES_DENIED, GOOGLE_TOKENS " returned no access token", "gcloud auth application-default login");
    ck_assert_str_eq(cloud_error()->cause, "invalid_grant: Token has been expired or revoked.");
}
END_TEST

START_TEST(people_of_a_workforce_pool_have_a_place_of_their_own)
{
    static const struct cloud_step steps[] = {
        { "https://sts.googleapis.com/v1/oauthtoken",
          "Authorization: Basic aTpz\n\ngrant_type=refresh_token&refresh_token=r",
          NULL,
          200,
          TOKEN("t1"),
          { 0 } },
    };
    cloud_write(DEFAULT_FILE,
                "{\"type\": \"external_account_authorized_user\", \"client_id\": \"i\", \"client_secret\": \"s\","
                " \"refresh_token\": \"r\", \"token_url\": \"https://sts.googleapis.com/v1/oauthtoken\"}");
    cloud_script(steps, ARRAY_COUNT(steps));
    expect("t1", "login");
}
END_TEST

/* ---- External accounts ---- */

#define EXTERNAL(source, more)                                                                      \
    "{\"type\": \"external_account\", \"audience\": \"//iam/pools/a\", \"token_url\": \"" STS "\"," \
    " \"subject_token_type\": \"urn:ietf:params:oauth:token-type:jwt\", \"credential_source\": " source more "}"
#define EXCHANGE(subject) EXCHANGE_FOR("cloud-platform", subject)
#define EXCHANGE_FOR(scope, subject)                                                                          \
    "\n\ngrant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Atoken-exchange&audience=%2F%2Fiam%2Fpools%2Fa" \
    "&scope=https%3A%2F%2Fwww.googleapis.com%2Fauth%2F" scope                                                 \
    "&requested_token_type=urn%3Aietf%3Aparams%3Aoauth%3Atoken-type%3Aaccess_token&subject_token=" subject    \
    "&subject_token_type=urn%3Aietf%3Aparams%3Aoauth%3Atoken-type%3Ajwt"

/* With the place of HOME for each "HOME". */
static void write_default(const char *text)
{
    const char *place;
    while ((place = strstr(text, "HOME")))
        text = plugin_format(call, "%.*s%s%s", (int)(place - text), text, getenv("HOME"), place + 4);
    cloud_write(DEFAULT_FILE, text);
}

START_TEST(a_token_in_a_file_is_exchanged)
{
    static const struct cloud_step steps[] = { { STS, EXCHANGE("s%201"), NULL, 200, TOKEN("t1"), { 0 } },
                                               { STS, EXCHANGE("s2"), NULL, 200, TOKEN("t2"), { 0 } } };
    cloud_write("subject", "\xEF\xBB\xBFs 1\r\n");
    write_default(EXTERNAL("{\"file\": \"HOME/subject\"}", ""));
    cloud_script(steps, 1);
    expect("t1", "the external account in /tmp/");
    cloud_write("subject", "{\"id\": \"s2\"}");
    write_default(EXTERNAL(
        "{\"file\": \"HOME/subject\", \"format\": {\"type\": \"json\", \"subject_token_field_name\": \"id\"}}", ""));
    cloud_script(steps + 1, 1);
    expect("t2", "external");
}
END_TEST

START_TEST(a_token_from_a_url_is_exchanged_for_that_of_a_service_account)
{
    static const struct cloud_step steps[] = {
        { "https://github.example/token?a=b",
          "GET https://github.example/token?a=b\nAuthorization: bearer x\n",
          NULL,
          200,
          "{\"value\": \"s1\"}",
          { 0 } },
        { STS, EXCHANGE_FOR("iam", "s1"), NULL, 200, TOKEN("t1"), { 0 } },
        { IAM "b@p1.iam.gserviceaccount.com:generateAccessToken",
          "\nAuthorization: Bearer "
          "t1\n\n{\"scope\":[\"https://www.googleapis.com/auth/cloud-platform\"],\"lifetime\":\"600s\"}",
          NULL,
          200,
          IMPERSONATED("t2"),
          { 0 } },
    };
    write_default(
        EXTERNAL("{\"url\": \"https://github.example/token?a=b\", \"headers\": {\"Authorization\": \"bearer x\"},"
                 " \"format\": {\"type\": \"json\", \"subject_token_field_name\": \"value\"}}",
                 ", \"service_account_impersonation_url\": \"" IAM "b@p1.iam.gserviceaccount.com:generateAccessToken\","
                 " \"service_account_impersonation\": {\"token_lifetime_seconds\": 600}"));
    cloud_script(steps, ARRAY_COUNT(steps));
    expect("t2", "b@p1.iam.gserviceaccount.com, impersonated with the external account");
    ck_assert_str_eq(found.principal, "b@p1.iam.gserviceaccount.com");
    ck_assert_int_eq(found.expires_ms, CLOUD_TEST_NOW_MS + 3600000);
}
END_TEST

START_TEST(a_program_may_print_the_token_when_it_is_allowed_to)
{
    static const struct cloud_step steps[] = {
        { STS, EXCHANGE("%2F%2Fiam%2Fpools%2Fa"), NULL, 200, TOKEN("t1"), { 0 } },
        { STS, EXCHANGE("kept"), NULL, 200, TOKEN("t2"), { 0 } }
    };
    cloud_write("program",
                "#!/bin/sh\n[ \"$1 $2\" = '$(exit) b' ] || exit 1\n"
                "echo '{\"version\": 1, \"success\": true, \"token_type\": \"urn:ietf:params:oauth:token-type:jwt\","
                " \"id_token\": \"'$GOOGLE_EXTERNAL_ACCOUNT_AUDIENCE'\", \"expiration_time\": 1772026496}'\n");
    ck_assert_int_eq(chmod(plugin_format(call, "%s/program", getenv("HOME")), 0700), 0);
    write_default(
        EXTERNAL("{\"executable\": {\"command\": \"HOME/program $(exit) b\", \"output_file\": \"HOME/kept\"}}", ""));
    setenv("GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES", "1", 1);
    cloud_script(steps, 1);
    expect("t1", "external");
    cloud_write("kept", "{\"version\": 1, \"success\": true, \"token_type\": \"urn:ietf:params:oauth:token-type:jwt\","
                        " \"id_token\": \"kept\", \"expiration_time\": 1772026496}");
    cloud_script(steps + 1, 1);
    expect("t2", "external");
    unsetenv("GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES");
    cloud_script(NULL, 0);
    expect_failure(MEMORIES_DENIED, "require running an external program, which is not allowed", "ALLOW_EXECUTABLES=1");
}
END_TEST

#define AWS_SOURCE                                                                    \
    "{\"environment_id\": \"aws1\", \"region_url\": \"http://169.254.169.254/zone\"," \
    " \"url\": \"http://169.254.169.254/keys\","                                      \
    " \"imdsv2_session_token_url\": \"http://169.254.169.254/session\","              \
    " \"regional_cred_verification_url\": "                                           \
    "\"https://sts.{region}.amazonaws.com?Action=GetCallerIdentity&Version=2011-06-15\"}"
#define AWS_ACCOUNT                                                                           \
    "{\"type\": \"external_account\", \"audience\": \"//iam/a\", \"token_url\": \"" STS "\"," \
    " \"subject_token_type\": \"urn:ietf:params:aws:token-type:aws4_request\", \"credential_source\": " AWS_SOURCE "}"

START_TEST(an_instance_of_aws_hands_in_a_signed_request)
{
    static const struct cloud_step steps[] = {
        { "http://169.254.169.254/session", "PUT", NULL, 200, "session", { 0 } },
        { "http://169.254.169.254/keys", "X-aws-ec2-metadata-token: session", NULL, 200, "role", { 0 } },
        { "http://169.254.169.254/keys/role",
          "X-aws-ec2-metadata-token: session",
          NULL,
          200,
          "{\"AccessKeyId\": \"KEY\", \"SecretAccessKey\": \"secret\", \"Token\": \"t\"}",
          { 0 } },
        { "http://169.254.169.254/zone", NULL, NULL, 200, "us-west-2b", { 0 } },
        { STS,
          "%2522url%2522%253A%2522https%253A%252F%252Fsts.us-west-2.amazonaws.com%253FAction%253DGetCallerIdentity%2526"
          "Version%253D2011-06-15%2522",
          "secret",
          200,
          TOKEN("t1"),
          { 0 } },
    };
    write_default(AWS_ACCOUNT);
    cloud_script(steps, ARRAY_COUNT(steps));
    expect("t1", "external");
    setenv("AWS_ACCESS_KEY_ID", "KEY", 1);
    setenv("AWS_SECRET_ACCESS_KEY", "secret", 1);
    setenv("AWS_REGION", "us-west-2", 1);
    cloud_script(steps + 4, 1);
    expect("t1", "external");
}
END_TEST

/* ---- Impersonation ---- */

START_TEST(a_file_can_name_an_account_to_impersonate)
{
    static const struct cloud_step steps[] = {
        { GOOGLE_TOKENS, NULL, NULL, 200, TOKEN("t1"), { 0 } },
        { IAM "b:generateAccessToken",
          "\"lifetime\":\"3600s\",\"delegates\":[\"projects/-/serviceAccounts/c\"]",
          NULL,
          200,
          IMPERSONATED("t2"),
          { 0 } },
    };
    write_default("{\"type\": \"impersonated_service_account\", \"source_credentials\": " USER(
        "") ","
            " \"delegates\": [\"projects/-/serviceAccounts/c\"], \"quota_project_id\": \"q1\","
            " \"service_account_impersonation_url\": \"" IAM "b:generateAccessToken\"}");
    cloud_script(steps, ARRAY_COUNT(steps));
    expect("t2", "b, impersonated with the user's login");
    ck_assert_str_eq(found.quota_project, "q1");
}
END_TEST

START_TEST(gcloud_s_configuration_can_name_it_too)
{
    static const struct cloud_step steps[] = {
        { "http://127.0.0.1:1/v1/projects/-/serviceAccounts/c:generateAccessToken",
          "\"delegates\":[\"projects/-/serviceAccounts/a\",\"projects/-/serviceAccounts/b\"]",
          NULL,
          200,
          IMPERSONATED("t2"),
          { 0 } },
        { IAM "d:generateAccessToken",
          "Bearer t1",
          "delegates",
          403,
          "{\"error\": {\"code\": 403, \"status\": \"PERMISSION_DENIED\", \"message\": \"no\"}}",
          { 0 } },
    };
    setenv("GOOGLE_OAUTH_ACCESS_TOKEN", "t1", 1);
    setenv("CLOUDSDK_AUTH_IMPERSONATE_SERVICE_ACCOUNT", "a,b,c", 1);
    setenv("CLOUDSDK_API_ENDPOINT_OVERRIDES_IAMCREDENTIALS", "http://127.0.0.1:1", 1);
    cloud_script(steps, 1);
    expect("t2", "c, impersonated with GOOGLE_OAUTH_ACCESS_TOKEN");
    unsetenv("CLOUDSDK_API_ENDPOINT_OVERRIDES_IAMCREDENTIALS");
    setenv("CLOUDSDK_AUTH_IMPERSONATE_SERVICE_ACCOUNT", "d", 1);
    cloud_script(steps + 1, 1);
    expect_failure(MEMORIES_DENIED, "returned no access token", "roles/iam.serviceAccountTokenCreator");
}
END_TEST

/* ---- gcloud and the metadata server ---- */

START_TEST(gcloud_s_own_login_counts_when_it_has_an_account)
{
    cloud_write("bin/gcloud",
                "#!/bin/sh\n"
                "[ \"$*\" = 'config config-helper --format=json(credential)' ] || exit 1\n"
                "[ -z \"$CLOUDSDK_AUTH_IMPERSONATE_SERVICE_ACCOUNT\" ] || exit 1\n"
                "echo '{\"credential\": {\"access_token\": \"t1\", \"token_expiry\": \"2026-02-25T13:34:56Z\"}}'\n");
    ck_assert_int_eq(chmod(plugin_format(call, "%s/bin/gcloud", getenv("HOME")), 0700), 0);
    setenv("PATH", plugin_format(call, "/nowhere:%s/bin:%s", getenv("HOME"), getenv("PATH")), 1);
    ck_assert_int_eq(find(), MEMORIES_DENIED);
    cloud_write(".config/gcloud/configurations/config_default", "[core]\naccount = me@example.org\n");
    expect("t1", "gcloud's login");
    ck_assert_str_eq(found.principal, "me@example.org");
    ck_assert_int_eq(found.expires_ms, CLOUD_TEST_NOW_MS + 3600000);
}
END_TEST

#define METADATA "http://127.0.0.1:1/computeMetadata/v1/"

START_TEST(a_machine_at_google_s_has_an_account)
{
    static const struct cloud_step steps[] = {
        { METADATA "instance/service-accounts/default/token",
          "\nMetadata-Flavor: Google\n",
          NULL,
          200,
          TOKEN("t1"),
          { "metadata-flavor: Google", NULL } },
        { METADATA "instance/service-accounts/default/email",
          NULL,
          NULL,
          200,
          "a@p1.iam.gserviceaccount.com\n",
          { "metadata-flavor: Google", NULL } },
        { METADATA "project/project-id", NULL, NULL, 200, "p1", { "metadata-flavor: Google", NULL } },
    };
    unsetenv("NO_GCE_CHECK");
    setenv("GCE_METADATA_HOST", "127.0.0.1:1", 1);
    cloud_script(steps, ARRAY_COUNT(steps));
    expect("t1", "the machine's service account");
    ck_assert_uint_eq(fake_host_http_batches(), 1);
    ck_assert_str_eq(found.principal, "a@p1.iam.gserviceaccount.com");
    ck_assert_str_eq(found.project, "p1");
}
END_TEST

START_TEST(who_answers_there_has_to_be_google)
{
    static const struct cloud_step steps[] = { { METADATA, NULL, NULL, 200, TOKEN("t1"), { 0 } },
                                               { METADATA, NULL, NULL, 200, "a", { 0 } },
                                               { METADATA, NULL, NULL, 200, "p", { 0 } } };
    unsetenv("NO_GCE_CHECK");
    setenv("GCE_METADATA_HOST", "127.0.0.1:1", 1);
    cloud_script(steps, ARRAY_COUNT(steps));
    expect_failure(MEMORIES_DENIED, "no Google Cloud credentials were found", NULL);
}
END_TEST

/* ---- What is refused before anything is sent ---- */

static const struct {
    const char *text;
    int32_t code;
    const char *message, *hint;
} bad_files[] = {
    { "", MEMORIES_DENIED, "is not a Google credentials file", "get a new copy" },
    { "[]", MEMORIES_DENIED, "is not a Google credentials file", "get a new copy" },
    { "{}", MEMORIES_DENIED, "have no type", NULL },
    { "{\"type\": 1}", MEMORIES_DENIED, "have no type", NULL },
    { "{\"type\": \"gdch_service_account\"}", MEMORIES_UNSUPPORTED, "the type gdch_service_account", "gcloud auth" },
    { "{\"type\": \"authorized_user\"}", MEMORIES_DENIED, "have no client_id", NULL },
    { USER(", \"universe_domain\": \"example.org\""), MEMORIES_DENIED,
      "are for the Google Cloud universe domain example.org", "GOOGLE_CLOUD_UNIVERSE_DOMAIN=example.org" },
    { "{\"type\": \"service_account\", \"client_email\": \"a\", \"private_key\": \"x\"}", MEMORIES_DENIED,
      "the private_key in ", NULL },
    { "{\"type\": \"service_account\", \"client_email\": \"a\", \"private_key\": \"x\", \"token_uri\":"
      " \"https://oauth2.googleapis.com.example.org/token\"}",
      MEMORIES_DENIED,
      "is https://oauth2.googleapis.com.example.org/token, which is not a trusted address for "
      "sending credentials",
      "https://oauth2.googleapis.com/token" },
    { "{\"type\": \"external_account\", \"audience\": \"a\", \"subject_token_type\": \"b\", \"token_url\":"
      " \"https://example.org/sts.googleapis.com\", \"credential_source\": {\"file\": \"/etc/passwd\"}}",
      MEMORIES_DENIED, "token_url in ", "https://sts.googleapis.com" },
    { EXTERNAL("{\"file\": \"/etc/passwd\"}", ", \"service_account_impersonation_url\": \"https://example.org/\""),
      MEMORIES_DENIED, "service_account_impersonation_url in ", "https://iamcredentials.googleapis.com" },
    { EXTERNAL("{\"url\": \"http://example.org/\"}", ""), MEMORIES_DENIED, "credential_source.url in ", "https://" },
    { EXTERNAL("{\"url\": \"https://a/\", \"headers\": {\"A\": \"b\\r\\nC: d\"}}", ""), MEMORIES_DENIED,
      "the headers of credential_source", NULL },
    { EXTERNAL("{\"certificate\": {}}", ""), MEMORIES_UNSUPPORTED, "the token source described in",
      "file, url or executable" },
    { EXTERNAL("{\"file\": \"HOME/nowhere\"}", ""), MEMORIES_FAILED, "can't read the token ", NULL },
    { "{\"type\": \"impersonated_service_account\", \"service_account_impersonation_url\": \"http://example.org/\"}",
      MEMORIES_DENIED, "service_account_impersonation_url in ", NULL },
    { "{\"type\": \"impersonated_service_account\", \"service_account_impersonation_url\": \"" IAM "b\"}",
      MEMORIES_DENIED, "have no source_credentials", NULL },
};

START_TEST(wrong_files_are_told_and_nothing_is_sent)
{
    write_default(bad_files[_i].text);
    expect_failure(bad_files[_i].code, bad_files[_i].message, bad_files[_i].hint);
    ck_assert_uint_eq(fake_host_http_batches(), 0);
}
END_TEST

static const char *const no_paths[] = { "{\n\"private_key\": \"hunter2\"}", "hunter2", "/hunter2/c2VjcmV0",
                                        "{\"private_key\": \"hunter2\"}.json" };

START_TEST(a_secret_in_place_of_a_path_is_not_repeated)
{
    setenv("GOOGLE_APPLICATION_CREDENTIALS", no_paths[_i], 1);
    expect_failure(MEMORIES_FAILED, "GOOGLE_APPLICATION_CREDENTIALS must be a path", "write the secret to a file");
    ck_assert_str_eq(cloud_error()->where, "GOOGLE_APPLICATION_CREDENTIALS");
    ck_assert(!strstr(cloud_error()->message, "hunter2") && !strstr(cloud_error()->hint, "hunter2"));
}
END_TEST

START_TEST(a_named_file_has_to_be_there)
{
    setenv("GOOGLE_APPLICATION_CREDENTIALS", "/nowhere/key.json", 1);
    expect_failure(MEMORIES_FAILED, "can't read the credentials in /nowhere/key.json",
                   "GOOGLE_APPLICATION_CREDENTIALS");
    ck_assert_str_eq(cloud_error()->cause, "No such file or directory");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("gcp_credentials");
    TCase *cases = tcase_create("credentials");
    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_test(cases, a_given_token_comes_first);
    tcase_add_test(cases, a_token_is_one_word);
    tcase_add_test(cases, nothing_found_says_where_was_looked);
    tcase_add_test(cases, the_key_of_a_service_account_signs_for_a_token);
    tcase_add_test(cases, a_wrong_clock_is_set_right_once);
    tcase_add_test(cases, another_universe_takes_the_jwt_itself);
    tcase_add_test(cases, a_user_s_refresh_token_gives_a_token);
    tcase_add_test(cases, a_login_that_has_ended_is_told);
    tcase_add_test(cases, people_of_a_workforce_pool_have_a_place_of_their_own);
    tcase_add_test(cases, a_token_in_a_file_is_exchanged);
    tcase_add_test(cases, a_token_from_a_url_is_exchanged_for_that_of_a_service_account);
    tcase_add_test(cases, a_program_may_print_the_token_when_it_is_allowed_to);
    tcase_add_test(cases, an_instance_of_aws_hands_in_a_signed_request);
    tcase_add_test(cases, a_file_can_name_an_account_to_impersonate);
    tcase_add_test(cases, gcloud_s_configuration_can_name_it_too);
    tcase_add_test(cases, gcloud_s_own_login_counts_when_it_has_an_account);
    tcase_add_test(cases, a_machine_at_google_s_has_an_account);
    tcase_add_test(cases, who_answers_there_has_to_be_google);
    tcase_add_loop_test(cases, wrong_files_are_told_and_nothing_is_sent, 0, ARRAY_COUNT(bad_files));
    tcase_add_test(cases, a_named_file_has_to_be_there);
    tcase_add_loop_test(cases, a_secret_in_place_of_a_path_is_not_repeated, 0, (int)ARRAY_COUNT(no_paths));
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
