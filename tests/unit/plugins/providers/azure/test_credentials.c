/* test_credentials.c - the sources of access tokens, each against its service as a script of answers */
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/token.h"
#include "plugins/providers/azure/credentials/sources.h"
#include "tests/unit/plugins/providers/azure/azure_fixture.h"

#define TOKENS "https://login.microsoftonline.com/t1/oauth2/v2.0/token"
#define TOKEN(name) "{\"access_token\": \"" name "\", \"expires_in\": 3599}"
#define METADATA "http://169.254.169.254/metadata/identity/oauth2/token?api-version=2018-02-01&resource="

static struct azure_settings settings;
static struct azure_cloud cloud;
static struct access_token found;
static EVP_PKEY *key; /* of an application, with its certificate */
static X509 *certificate;
static struct memories_call *scratch; /* memory for what looks at requests: the call is busy then */

static void set_up(void)
{
    azure_set_up();
    scratch = fake_call_new();
}

static void forget_certificate(void)
{
    EVP_PKEY_free(key);
    X509_free(certificate);
    key = NULL;
    certificate = NULL;
}

static void tear_down(void)
{
    forget_certificate();
    azure_settings_clear(&settings);
    fake_call_free(scratch);
    cloud_tear_down();
}

static int32_t find(const char *subscription)
{
    azure_settings_clear(&settings);
    int32_t code = azure_settings_load(&settings, call);
    code = code ? code : azure_cloud_find(call, &settings, &cloud);
    return code ? code : azure_credentials_find(call, &settings, &cloud, AZURE_MANAGEMENT, subscription, &found);
}

static void expect(const char *token, const char *source)
{
    int32_t code = find(NULL);
    const struct memories_error_detail *error = fake_call_error(call);
    ck_assert_msg(code == MEMORIES_OK, "%d: %s (%s)", code, error ? error->message : "",
                  error && error->cause ? error->cause : "");
    ck_assert_str_eq(found.text, token);
    ck_assert_msg(strstr(found.source, source) != NULL, "the source is: %s", found.source);
    cloud_script_done();
}

static void expect_failure(int32_t code, const char *message, const char *hint)
{
    fake_call_free(call);
    call = fake_call_new();
    ck_assert_int_eq(find(NULL), code);
    const struct memories_error_detail *error = cloud_error();
    ck_assert_msg(strstr(error->message, message) != NULL, "the message is: %s", error->message);
    ck_assert_msg(error->hint && strstr(error->hint, hint), "the hint is: %s", error->hint);
}

static const char *in_home(const char *name)
{
    return plugin_format(call, "%s/%s", getenv("HOME"), name);
}

static void name_application(const char *variable, const char *value)
{
    setenv("AZURE_TENANT_ID", "t1", 1);
    setenv("AZURE_CLIENT_ID", "app1", 1);
    setenv(variable, value, 1);
}

/* ---- Tokens and secrets ---- */

START_TEST(nothing_found_says_what_to_do)
{
    expect_failure(MEMORIES_DENIED, "no Azure credentials were found", "az login");
}
END_TEST

/* {"upn": "me@example.org", "oid": "o1", "tid": "t9", "exp": 1772026496} */
START_TEST(a_token_says_whose_it_is)
{
    setenv("AZURE_ACCESS_TOKEN",
           "e30.eyJ1cG4iOiAibWVAZXhhbXBsZS5vcmciLCAib2lkIjogIm8xIiwgInRpZCI6ICJ0OSIsICJleHAiOiAxNzcyMDI2NDk2fQ.x", 1);
    expect(getenv("AZURE_ACCESS_TOKEN"), "AZURE_ACCESS_TOKEN");
    ck_assert_str_eq(found.principal, "me@example.org");
    ck_assert_str_eq(found.object, "o1");
    ck_assert_str_eq(found.tenant, "t9");
    ck_assert_int_eq(found.expires_ms, CLOUD_TEST_NOW_MS + 3600000);
    setenv("AZURE_ACCESS_TOKEN", "a\nX-Header: b", 1);
    expect_failure(MEMORIES_DENIED, "there is no access token in AZURE_ACCESS_TOKEN", "only the token");
}
END_TEST

START_TEST(variables_of_two_families_are_not_mixed)
{
    static const struct cloud_step step = {
        "https://login.microsoftonline.com/t2/", "client_id=app2&", NULL, 200, TOKEN("t"), { 0 }
    };
    setenv("AZURE_CLIENT_ID", "app1", 1);
    setenv("ARM_TENANT_ID", "t2", 1);
    setenv("ARM_CLIENT_ID", "app2", 1);
    setenv("ARM_CLIENT_SECRET", "s2", 1);
    cloud_script(&step, 1);
    expect("t", "ARM_CLIENT_SECRET");
    ck_assert_str_eq(found.principal, "app2");
    setenv("AZURE_CLIENT_SECRET", "s1", 1);
    expect_failure(MEMORIES_DENIED, "AZURE_CLIENT_SECRET is set, and AZURE_TENANT_ID is not", "unset");
}
END_TEST

START_TEST(a_refused_secret_says_why)
{
    static const struct cloud_step step = {
        TOKENS,
        NULL,
        NULL,
        401,
        "{\"error\": \"invalid_client\", \"error_description\": \"AADSTS7000222: expired.\\r\\nTrace ID: x\","
        " \"error_codes\": [7000222]}",
        { 0 }
    };
    static const struct cloud_step busy = { TOKENS, NULL, NULL, 503, "", { "retry-after: 3" } };
    name_application("AZURE_CLIENT_SECRET", "s3cret");
    cloud_script(&step, 1);
    expect_failure(MEMORIES_DENIED, TOKENS " returned no access token", "the secret has expired");
    ck_assert_str_eq(cloud_error()->cause, "AADSTS7000222: expired.");
    cloud_script(&busy, 1);
    ck_assert_int_eq(find(NULL), MEMORIES_TRANSIENT);
}
END_TEST

START_TEST(a_tenant_is_no_path)
{
    name_application("AZURE_CLIENT_SECRET", "s");
    setenv("AZURE_TENANT_ID", "t1/../x", 1);
    expect_failure(MEMORIES_INVALID, "\"t1/../x\" is not the id of a tenant", "domain names");
}
END_TEST

/* ---- Certificates ---- */

static void make_certificate(void)
{
    forget_certificate();
    key = EVP_RSA_gen(2048);
    certificate = X509_new();
    X509_gmtime_adj(X509_getm_notBefore(certificate), 0);
    X509_gmtime_adj(X509_getm_notAfter(certificate), 3600);
    X509_set_pubkey(certificate, key);
    ck_assert_int_gt(X509_sign(certificate, key, EVP_sha256()), 0);
}

static void write_pem(const char *password)
{
    FILE *file = fopen(in_home("app.pem"), "we");
    make_certificate();
    ck_assert(PEM_write_X509(file, certificate) == 1);
    ck_assert(PEM_write_PrivateKey(file, key, password ? EVP_aes_256_cbc() : NULL, (const unsigned char *)password,
                                   password ? (int)strlen(password) : 0, NULL, NULL) == 1);
    fclose(file);
}

static void write_pkcs12(const char *password)
{
    FILE *file = fopen(in_home("app.pfx"), "we");
    make_certificate();
    PKCS12 *store = PKCS12_create(password, "app", key, certificate, NULL, 0, 0, 0, 0, 0);
    ck_assert(i2d_PKCS12_fp(file, store) == 1);
    PKCS12_free(store);
    fclose(file);
}

/* Checks the signature and the header of an assertion, and gives its claims. */
static json_object *claims_of(const char *jwt)
{
    size_t count, first = strcspn(jwt, "."), second = first + 1 + strcspn(jwt + first + 1, ".");
    unsigned char digest[32];
    unsigned length;
    X509_digest(certificate, EVP_sha256(), digest, &length);
    ck_assert_str_eq((const char *)plugin_base64_decode(scratch, jwt, first, BASE64_JOSE, &count),
                     plugin_format(scratch, "{\"alg\":\"PS256\",\"typ\":\"JWT\",\"x5t#S256\":\"%s\"}",
                                   plugin_base64(scratch, digest, length, BASE64_JOSE)));
    const unsigned char *signature =
        plugin_base64_decode(scratch, jwt + second + 1, strlen(jwt + second + 1), BASE64_JOSE, &count);
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    EVP_PKEY_CTX *padding;
    ck_assert_int_eq(EVP_DigestVerifyInit(context, &padding, EVP_sha256(), NULL, key), 1);
    EVP_PKEY_CTX_set_rsa_padding(padding, RSA_PKCS1_PSS_PADDING);
    EVP_PKEY_CTX_set_rsa_pss_saltlen(padding, 32);
    ck_assert_int_eq(EVP_DigestVerify(context, signature, count, (const unsigned char *)jwt, second), 1);
    EVP_MD_CTX_free(context);
    return jwt_read(scratch, jwt);
}

/* The login endpoint, whose clock is `ahead_ms` ahead. */
struct endpoint {
    int64_t ahead_ms;
    const char *date;
    int asked;
};

static struct fake_response give_token(const struct memories_http_request *request, void *user_data)
{
    static const char proof[] = "&client_assertion_type=urn%3Aietf%3Aparams%3Aoauth%3Aclient-assertion-type%3Ajwt-"
                                "bearer&client_assertion=";
    static const char *headers[] = { NULL, NULL };
    struct endpoint *endpoint = user_data;
    const char *place = strstr(request->body, proof);
    ck_assert_str_eq(request->url, TOKENS);
    ck_assert_ptr_nonnull(place);
    AUTO_JSON json_object *claims = claims_of(place + strlen(proof));
    ck_assert_str_eq(json_get_string(claims, "iss"), "app1");
    ck_assert_str_eq(json_get_string(claims, "sub"), "app1");
    ck_assert_str_eq(json_get_string(claims, "aud"), TOKENS);
    ck_assert_uint_eq(strlen(json_get_string(claims, "jti")), 32);
    int64_t begins_s = json_get_int(claims, "nbf", 0);
    ck_assert_int_eq(json_get_int(claims, "exp", 0), begins_s + 600);
    endpoint->asked++;
    headers[0] = endpoint->date;
    fake_host_set_headers(headers);
    if (begins_s != (CLOUD_TEST_NOW_MS + endpoint->ahead_ms) / 1000)
        return (struct fake_response){ .status = 401, .body = "{\"error_codes\": [700024]}" };
    return (struct fake_response){ .status = 200, .body = TOKEN("t1") };
}

START_TEST(a_certificate_signs_for_a_token)
{
    struct endpoint endpoint = { 0 };
    fake_host_set_http(give_token, &endpoint);
    write_pem(NULL);
    name_application("AZURE_CLIENT_CERTIFICATE_PATH", in_home("app.pem"));
    expect("t1", "/app.pem");
    write_pem("pass");
    expect_failure(MEMORIES_DENIED, "there is no certificate with its RSA key in ",
                   "AZURE_CLIENT_CERTIFICATE_PASSWORD");
    setenv("AZURE_CLIENT_CERTIFICATE_PASSWORD", "pass", 1);
    expect("t1", "/app.pem");
    write_pkcs12("pass");
    setenv("AZURE_CLIENT_CERTIFICATE_PATH", in_home("app.pfx"), 1);
    expect("t1", "/app.pfx");
    setenv("AZURE_CLIENT_CERTIFICATE_PATH", in_home("none"), 1);
    expect_failure(MEMORIES_FAILED, "can't read the certificate in ", "AZURE_CLIENT_CERTIFICATE_PATH");
    ck_assert_int_eq(endpoint.asked, 3);
}
END_TEST

START_TEST(a_wrong_clock_is_set_right_once)
{
    struct endpoint endpoint = { .ahead_ms = 3600000, .date = "date: Wed, 25 Feb 2026 13:34:56 GMT" };
    fake_host_set_http(give_token, &endpoint);
    write_pem(NULL);
    name_application("AZURE_CLIENT_CERTIFICATE_PATH", in_home("app.pem"));
    expect("t1", "/app.pem");
    ck_assert_int_eq(endpoint.asked, 2);
    endpoint.ahead_ms = 7200000; /* it says one time and means another */
    expect_failure(MEMORIES_DENIED, "returned no access token", "clock");
    ck_assert_int_eq(endpoint.asked, 4);
}
END_TEST

/* ---- Federated tokens ---- */

START_TEST(a_federated_token_is_read_each_time)
{
    static const struct cloud_step steps[] = {
        { TOKENS, "&client_assertion=f1", NULL, 200, TOKEN("t1"), { 0 } },
        { TOKENS, "&client_assertion=f2", NULL, 200, TOKEN("t2"), { 0 } },
    };
    name_application("AZURE_FEDERATED_TOKEN_FILE", in_home("token"));
    cloud_write("token", "f1\n");
    cloud_script(steps, 1);
    expect("t1", "/token");
    cloud_write("token", "f2");
    cloud_script(steps + 1, 1);
    expect("t2", "/token");
}
END_TEST

/* ---- az ---- */

START_TEST(az_s_own_login_counts_when_there_is_one)
{
    cloud_write("bin/az", "#!/bin/sh\n[ -e \"$HOME/out\" ] && echo '{}' && exit\n"
                          "echo \"{\\\"accessToken\\\": \\\"$*\\\", \\\"expires_on\\\": 1772026496, \\\"tenant\\\": "
                          "\\\"t1\\\"}\"\n");
    ck_assert_int_eq(chmod(in_home("bin/az"), 0700), 0);
    setenv("PATH", plugin_format(call, "/nowhere:%s/bin:/usr/bin:/bin", getenv("HOME")), 1);
    expect_failure(MEMORIES_DENIED, "no Azure credentials", "az login");
    cloud_write(".azure/azureProfile.json", "{\"subscriptions\": [{\"id\": \"1\", \"isDefault\": true}]}");
    expect("account get-access-token --output json --scope https://management.azure.com/.default", "az's login");
    ck_assert_int_eq(found.expires_ms, CLOUD_TEST_NOW_MS + 3600000);
    ck_assert_int_eq(find("5a-$(x)"), 0);
    ck_assert_ptr_nonnull(strstr(found.text, "--subscription 5a-$(x)"));
    cloud_write("out", "");
    expect_failure(MEMORIES_DENIED, "az returned no access token", "az login");
    setenv("AZURE_TOKEN_CREDENTIALS", "prod", 1);
    expect_failure(MEMORIES_DENIED, "no Azure credentials", "az login");
}
END_TEST

/* ---- Managed identities ---- */

START_TEST(a_machine_has_a_managed_identity)
{
    static const struct cloud_step steps[] = {
        { METADATA "https%3A%2F%2Fmanagement.azure.com&client_id=app1",
          "GET",
          NULL,
          200,
          "{\"access_token\": \"t1\", \"expires_on\": \"1772026496\", \"client_id\": \"app1\"}",
          { 0 } },
        { METADATA,
          "\nMetadata: true\n",
          NULL,
          400,
          "{\"error\": \"invalid_request\", \"error_description\": \"x\"}",
          { 0 } },
        { METADATA, NULL, NULL, 404, "<html>another cloud's</html>", { 0 } },
        { METADATA, NULL, NULL, 0, NULL, { 0 } },
    };
    setenv("ARM_USE_MSI", "true", 1);
    setenv("AZURE_CLIENT_ID", "app1", 1);
    cloud_script(steps, 1);
    expect("t1", "the machine's managed identity");
    ck_assert_int_eq(found.expires_ms, CLOUD_TEST_NOW_MS + 3600000);
    cloud_script(steps + 1, 1);
    expect_failure(MEMORIES_DENIED, "managed identity returns no access token: x", "az vm identity assign");
    for (size_t i = 2; i < ARRAY_COUNT(steps); i++) {
        cloud_script(steps + i, 1);
        expect_failure(MEMORIES_DENIED, "no Azure credentials were found", "az login");
    }
}
END_TEST

START_TEST(the_agent_of_azure_arc_wants_the_content_of_its_file)
{
#define ARC "http://localhost:40342/metadata/identity/oauth2/token?api-version=2020-06-01&resource=https"
    static char keys[4096], named[4200];
    snprintf(keys, sizeof keys, "%s/tokens", getenv("HOME"));
    snprintf(named, sizeof named, "www-authenticate: Basic realm=%s/1.key", keys);
    const struct cloud_step steps[] = {
        { ARC, "\nMetadata: true\n", "Authorization", 401, "", { named } },
        { ARC,
          "\nAuthorization: Basic k1\n",
          NULL,
          200,
          "{\"access_token\": \"t1\", \"expires_on\": 1772026496}",
          { 0 } },
    };
    azure_arc_keys = keys;
    cloud_write("tokens/1.key", "k1");
    unsetenv("ARM_USE_MSI");
    setenv("IDENTITY_ENDPOINT", "http://localhost:40342/metadata/identity/oauth2/token", 1);
    setenv("IMDS_ENDPOINT", "http://localhost:40342", 1);
    cloud_script(steps, 2);
    expect("t1", "the machine's managed identity");
    /* Nothing else is read for whoever answers there. */
    static const char *const others[] = { "other/1.key", "tokens/../other/1.key", "tokens/1.txt", "tokens" };
    cloud_write("other/1.key", "k2");
    cloud_write("tokens/1.txt", "k3");
    for (size_t i = 0; i < ARRAY_COUNT(others); i++) {
        snprintf(named, sizeof named, "www-authenticate: Basic realm=%s/%s", getenv("HOME"), others[i]);
        const struct cloud_step step = { ARC, NULL, NULL, 401, "", { named } };
        cloud_script(&step, 1);
        expect_failure(MEMORIES_DENIED, "does not name one of the agent's key files", "unset or correct");
    }
    snprintf(named, sizeof named, "www-authenticate: Basic realm=%s/2.key", keys);
    const struct cloud_step step = { ARC, NULL, NULL, 401, "", { named } };
    cloud_script(&step, 1);
    expect_failure(MEMORIES_DENIED, "can't be read: No such file", "group himds");
    setenv("IDENTITY_ENDPOINT", "http://example.org/metadata", 1);
    expect_failure(MEMORIES_DENIED, "not a trusted address", "unset or correct");
}
END_TEST

START_TEST(containers_have_an_endpoint_of_their_own)
{
    static const struct cloud_step step = {
        "http://localhost:42356/msi/token?api-version=2019-08-01&resource=https%3A%2F%2Fmanagement.azure.com",
        "\nX-IDENTITY-HEADER: h1\n",
        "Metadata",
        200,
        "{\"access_token\": \"t1\", \"expires_on\": \"1772026496\"}",
        { 0 }
    };
    unsetenv("ARM_USE_MSI");
    setenv("IDENTITY_ENDPOINT", "http://localhost:42356/msi/token", 1);
    setenv("IDENTITY_HEADER", "h1", 1);
    cloud_script(&step, 1);
    expect("t1", "managed identity");
    static const char *const wrong[] = { "http://example.org/msi", "http://169.254.0.1.example.org/msi",
                                         "example.org" };
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++) {
        setenv("IDENTITY_ENDPOINT", wrong[i], 1);
        expect_failure(MEMORIES_DENIED, "not a trusted address", "unset or correct");
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("azure_credentials");
    TCase *cases = tcase_create("credentials");
    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_test(cases, nothing_found_says_what_to_do);
    tcase_add_test(cases, a_token_says_whose_it_is);
    tcase_add_test(cases, variables_of_two_families_are_not_mixed);
    tcase_add_test(cases, a_refused_secret_says_why);
    tcase_add_test(cases, a_tenant_is_no_path);
    tcase_add_test(cases, a_certificate_signs_for_a_token);
    tcase_add_test(cases, a_wrong_clock_is_set_right_once);
    tcase_add_test(cases, a_federated_token_is_read_each_time);
    tcase_add_test(cases, az_s_own_login_counts_when_there_is_one);
    tcase_add_test(cases, a_machine_has_a_managed_identity);
    tcase_add_test(cases, the_agent_of_azure_arc_wants_the_content_of_its_file);
    tcase_add_test(cases, containers_have_an_endpoint_of_their_own);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
