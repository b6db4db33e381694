/* test_settings.c - what environment and gcloud's configuration say, where the services are, and which URLs may be
 * told a secret */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "plugins/providers/gcp/api/service.h"
#include "plugins/providers/gcp/credentials/sources.h"
#include "tests/unit/plugins/providers/gcp/gcp_fixture.h"

static struct gcp_settings settings;

static void load(int32_t expected)
{
    int32_t code = gcp_settings_load(&settings, call);
    const struct memories_error_detail *error = fake_call_error(call);
    ck_assert_msg(code == expected, "%d: %s", code, error ? error->message : "");
}

static void tear_down(void)
{
    gcp_settings_clear(&settings);
    cloud_tear_down();
}

/* ---- gcloud's configuration ---- */

START_TEST(without_files_there_is_the_environment)
{
    load(MEMORIES_OK);
    ck_assert_str_eq(settings.configuration, "default");
    ck_assert_ptr_null(gcp_settings_project().text);
    ck_assert_ptr_null(gcp_settings_region(&settings).text);
    setenv("CLOUDSDK_CORE_PROJECT", "p2", 1);
    setenv("CLOUDSDK_COMPUTE_REGION", "r2", 1);
    ck_assert_str_eq(gcp_settings_project().text, "p2");
    ck_assert_str_eq(gcp_settings_region(&settings).text, "r2");
    setenv("GOOGLE_CLOUD_PROJECT", "p1", 1);
    setenv("GOOGLE_REGION", "r1", 1);
    ck_assert_str_eq(gcp_settings_project().text, "p1");
    ck_assert_str_eq(gcp_settings_project().source, "GOOGLE_CLOUD_PROJECT");
    ck_assert_str_eq(gcp_settings_region(&settings).text, "r1");
}
END_TEST

START_TEST(the_configuration_in_force_counts)
{
    cloud_write(".config/gcloud/active_config", "work\n");
    cloud_write(".config/gcloud/configurations/config_default", "[core]\nproject = p0\n");
    cloud_write(".config/gcloud/configurations/config_work",
                "[core]\nproject = p1\naccount = me@example.org\n\n[compute]\nregion = europe-west1\nzone = z\n");
    load(MEMORIES_OK);
    ck_assert_str_eq(settings.configuration, "work");
    ck_assert_str_eq(gcp_setting(&settings, "core", "project"), "p1");
    ck_assert_str_eq(gcp_settings_region(&settings).text, "europe-west1");
    ck_assert_str_eq(gcp_settings_region(&settings).source, "gcloud's configuration");
    ck_assert_str_eq(gcp_settings_zone(&settings).text, "z");
    setenv("CLOUDSDK_CORE_PROJECT", "", 1); /* unsets it, as for gcloud */
    ck_assert_ptr_null(gcp_setting(&settings, "core", "project"));
    gcp_settings_clear(&settings);
    setenv("CLOUDSDK_ACTIVE_CONFIG_NAME", "default", 1);
    setenv("CLOUDSDK_CORE_PROJECT", "p3", 1);
    load(MEMORIES_OK);
    ck_assert_str_eq(gcp_setting(&settings, "core", "project"), "p3");
}
END_TEST

START_TEST(what_is_wrong_with_the_configuration_is_told)
{
    cloud_write(".config/gcloud/configurations/config_default", "[core]\nproject\n");
    load(MEMORIES_INVALID);
    ck_assert_ptr_nonnull(strstr(cloud_error()->message, "line 2 of "));
}
END_TEST

START_TEST(a_configuration_s_name_is_no_path)
{
    setenv("CLOUDSDK_ACTIVE_CONFIG_NAME", "../x", 1);
    load(MEMORIES_INVALID);
    ck_assert_ptr_nonnull(strstr(cloud_error()->message, "\"../x\" is not the name"));
}
END_TEST

/* ---- Services ---- */

static const struct {
    enum gcp_service service;
    const char *variable, *value, *url; /* url NULL: refused */
} places[] = {
    { GCP_COMPUTE, NULL, NULL, "https://compute.googleapis.com/compute/v1/" },
    { GCP_MONITORING, NULL, NULL, "https://monitoring.googleapis.com/v3/" },
    { GCP_LOGGING, NULL, NULL, "https://logging.googleapis.com/v2/" },
    { GCP_USER, NULL, NULL, "https://www.googleapis.com/oauth2/v2/" },
    { GCP_COMPUTE, "GOOGLE_CLOUD_UNIVERSE_DOMAIN", "example.org", "https://compute.example.org/compute/v1/" },
    { GCP_IAM, "CLOUDSDK_CORE_UNIVERSE_DOMAIN", "example.org", "https://iam.example.org/v1/" },
    { GCP_COMPUTE, "CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE", "http://127.0.0.1:80/compute/v1",
      "http://127.0.0.1:80/compute/v1/" },
    { GCP_COMPUTE, "GOOGLE_COMPUTE_CUSTOM_ENDPOINT", "https://a/compute/beta/", "https://a/compute/beta/" },
    { GCP_LOGGING, "CLOUDSDK_API_ENDPOINT_OVERRIDES_LOGGING", "http://[::1]:80/", "http://[::1]:80/v2/" },
    { GCP_LOGGING, "GOOGLE_LOGGING_CUSTOM_ENDPOINT", "https://a/v2/", "https://a/v2/" },
    { GCP_RESOURCES, "CLOUDSDK_API_ENDPOINT_OVERRIDES_CLOUDRESOURCEMANAGER", "http://a", "http://a/v1/" },
    { GCP_USAGE, "GOOGLE_SERVICE_USAGE_CUSTOM_ENDPOINT", "http://a//", "http://a/v1/" },
    { GCP_COMPUTE, "GOOGLE_COMPUTE_CUSTOM_ENDPOINT", "127.0.0.1:80", NULL },
    { GCP_COMPUTE, "GOOGLE_COMPUTE_CUSTOM_ENDPOINT", "ftp://a/", NULL },
    { GCP_COMPUTE, "GOOGLE_COMPUTE_CUSTOM_ENDPOINT", "https:///compute", NULL },
    { GCP_COMPUTE, "GOOGLE_COMPUTE_CUSTOM_ENDPOINT", "https://me@a/", NULL },
    { GCP_COMPUTE, "GOOGLE_COMPUTE_CUSTOM_ENDPOINT", "https://a/?b=c", NULL },
};

START_TEST(services_are_where_google_s_tools_look_for_them)
{
    if (places[_i].variable)
        setenv(places[_i].variable, places[_i].value, 1);
    load(MEMORIES_OK);
    const char *url = gcp_service_url(call, &settings, places[_i].service);
    ck_assert_pstr_eq(url, places[_i].url);
    if (!url)
        ck_assert_str_eq(cloud_error()->where, places[_i].variable);
}
END_TEST

START_TEST(an_endpoint_can_stand_in_gcloud_s_configuration)
{
    const char *source;
    cloud_write(".config/gcloud/configurations/config_default",
                "[api_endpoint_overrides]\ncompute = http://127.0.0.1:8080/compute/v1/\n");
    load(MEMORIES_OK);
    ck_assert_str_eq(gcp_service_url(call, &settings, GCP_COMPUTE), "http://127.0.0.1:8080/compute/v1/");
    ck_assert(gcp_service_is_overridden(&settings, GCP_COMPUTE, &source));
    ck_assert(!gcp_service_is_overridden(&settings, GCP_LOGGING, &source));
}
END_TEST

/* ---- URLs ---- */

#define LABEL "abcdefghijklmnopqrstuvwxyzabcdefghijklmnopqrstuvwxyz12345678."

static const struct {
    const char *url;
    bool is_sts, is_loopback, is_metadata;
} urls[] = {
    { "https://sts.googleapis.com/v1/token", true, false, false },
    { "HTTPS://STS.googleapis.com", true, false, false },
    { "https://sts.googleapis.com:443/v1/token", true, false, false },
    { "https://us-east1-sts.googleapis.com/", true, false, false },
    { "https://sts.us-east1.rep.googleapis.com/", true, false, false },
    { "https://sts-mine.p.googleapis.com/", true, false, false },
    { "http://sts.googleapis.com/", false, false, false },
    { "https://sts.googleapis.com.example.org/", false, false, false },
    { "https://sts.example.org/?googleapis.com", false, false, false },
    { "https://example.org/sts.googleapis.com", false, false, false },
    { "https://example.org#.sts.googleapis.com", false, false, false },
    { "https://example.org\\.sts.googleapis.com/", false, false, false },
    { "https://sts.googleapis.com@example.org/", false, false, false },
    { "https://a:b@sts.googleapis.com/", false, false, false },
    { "https://sts.googleapis.com /", false, false, false },
    { "https://sts.googleapis.com\r\nHost: a", false, false, false },
    { "https://notsts.googleapis.com/", false, false, false },
    { "https://googleapis.com/", false, false, false },
    { "https://.googleapis.com/", false, false, false },
    { "https://stsgoogleapis.com/", false, false, false },
    { "https://sts.googleapis.com:65536/", false, false, false },
    { "https://sts.googleapis.com:4294967739/", false, false, false },
    { "https://sts." LABEL LABEL LABEL LABEL "googleapis.com/", false, false, false },
    { "sts.googleapis.com", false, false, false },
    { "", false, false, false },
    { "https://", false, false, false },
    { "http://127.0.0.1:8080/token", false, true, true },
    { "https://localhost/", false, true, true },
    { "http://[::1]:80/", false, true, true },
    { "http://127.0.0.1.example.org/", false, false, false },
    { "http://localhost.example.org/", false, false, false },
    { "http://localhost@example.org/", false, false, false },
    { "http://[::1].example.org/", false, false, false },
    { "http://169.254.169.254/latest/meta-data", false, false, true },
    { "http://metadata.google.internal/", false, false, true },
    { "http://169.254.169.254.example.org/", false, false, false },
};

START_TEST(secrets_go_to_known_hosts_only)
{
    ck_assert_msg(gcp_url_is_service(urls[_i].url, "sts", GCP_UNIVERSE) == urls[_i].is_sts, "sts: %s", urls[_i].url);
    ck_assert_msg(url_is_loopback(urls[_i].url) == urls[_i].is_loopback, "loopback: %s", urls[_i].url);
    ck_assert_msg(gcp_url_is_metadata(urls[_i].url) == urls[_i].is_metadata, "metadata: %s", urls[_i].url);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("gcp_settings");
    TCase *cases = tcase_create("settings");
    tcase_add_checked_fixture(cases, gcp_set_up, tear_down);
    tcase_add_test(cases, without_files_there_is_the_environment);
    tcase_add_test(cases, the_configuration_in_force_counts);
    tcase_add_test(cases, what_is_wrong_with_the_configuration_is_told);
    tcase_add_test(cases, a_configuration_s_name_is_no_path);
    tcase_add_loop_test(cases, services_are_where_google_s_tools_look_for_them, 0, ARRAY_COUNT(places));
    tcase_add_test(cases, an_endpoint_can_stand_in_gcloud_s_configuration);
    tcase_add_loop_test(cases, secrets_go_to_known_hosts_only, 0, ARRAY_COUNT(urls));
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
