/* test_settings.c - Azure's clouds and endpoints, as the environment and az's configuration name them */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "tests/unit/plugins/providers/azure/azure_fixture.h"

static struct azure_settings settings;
static struct azure_cloud cloud;

static void tear_down(void)
{
    azure_settings_clear(&settings);
    cloud_tear_down();
}

static int32_t find(void)
{
    azure_settings_clear(&settings);
    int32_t code = azure_settings_load(&settings, call);
    return code ? code : azure_cloud_find(call, &settings, &cloud);
}

static void expect(const char *name, const char *login, const char *management, const char *audience, const char *logs)
{
    ck_assert_int_eq(find(), 0);
    ck_assert_str_eq(cloud.name, name);
    ck_assert_str_eq(cloud.login, login);
    ck_assert_str_eq(cloud.services[AZURE_MANAGEMENT].url, management);
    ck_assert_str_eq(cloud.services[AZURE_MANAGEMENT].audience, audience);
    if (logs)
        ck_assert_str_eq(cloud.services[AZURE_LOGS].url, logs);
    else
        ck_assert_ptr_null(cloud.services[AZURE_LOGS].url);
}

static void expect_public(void)
{
    expect("AzureCloud", "https://login.microsoftonline.com", AZURE_ARM, AZURE_ARM, "https://api.loganalytics.io");
}

static void expect_china(void)
{
    expect("AzureChinaCloud", "https://login.chinacloudapi.cn", "https://management.chinacloudapi.cn",
           "https://management.chinacloudapi.cn", "https://api.loganalytics.azure.cn");
}

static void expect_government(void)
{
    expect("AzureUSGovernment", "https://login.microsoftonline.us", "https://management.usgovcloudapi.net",
           "https://management.usgovcloudapi.net", "https://api.loganalytics.us");
}

START_TEST(the_cloud_is_that_of_the_environment_of_az_or_of_the_login)
{
    expect_public();
    setenv("AZURE_AUTHORITY_HOST", "https://login.microsoftonline.us/", 1);
    expect_government();
    setenv("AZURE_AUTHORITY_HOST", "login.microsoftonline.us", 1);
    ck_assert_int_eq(find(), 0);
    ck_assert_str_eq(cloud.login, "https://login.microsoftonline.us");
    unsetenv("AZURE_AUTHORITY_HOST");
    cloud_write(".azure/config", "[cloud]\nname = AzureChinaCloud\n");
    expect_china();
    setenv("ARM_ENVIRONMENT", "usgovernment", 1);
    expect_government();
    setenv("AZURE_ENVIRONMENT", "AzurePublicCloud", 1);
    expect_public();
}
END_TEST

START_TEST(a_cloud_can_be_made_known_to_az)
{
    cloud_write(".azure/clouds.config", "[sim]\nendpoint_resource_manager = https://arm.example.org/\n"
                                        "endpoint_active_directory = https://login.example.org/adfs\n"
                                        "endpoint_active_directory_resource_id = https://arm.example.org/x\n");
    setenv("AZURE_CLOUD_NAME", "sim", 1);
    expect("sim", "https://login.example.org/adfs", "https://arm.example.org", "https://arm.example.org/x", NULL);
    setenv("AZURE_CLOUD_NAME", "other", 1);
    ck_assert_int_eq(find(), MEMORIES_INVALID);
    ck_assert_ptr_nonnull(strstr(cloud_error()->message, "\"other\" is not a known Azure cloud"));
}
END_TEST

/* What is not known of one's own endpoint is never that of the public cloud. */
START_TEST(own_endpoints_take_the_place_of_the_cloud_s)
{
    setenv("ARM_ENDPOINT", "http://127.0.0.1:1/", 1);
    expect("AzureCloud", "https://login.microsoftonline.com", "http://127.0.0.1:1", "http://127.0.0.1:1", NULL);
    setenv("AZURE_LOG_ANALYTICS_ENDPOINT", "http://localhost:2", 1);
    setenv("AZURE_AUTHORITY_HOST", "http://[::1]:3", 1);
    expect("AzureCloud", "http://[::1]:3", "http://127.0.0.1:1", "http://127.0.0.1:1", "http://localhost:2");
    ck_assert_str_eq(cloud.services[AZURE_LOGS].audience, "http://localhost:2");
}
END_TEST

START_TEST(secrets_go_over_https_only)
{
    static const char *const wrong[] = { "http://arm.example.org", "arm.example.org", "https://a@b", "https://a?b=c" };
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++) {
        setenv("ARM_ENDPOINT", wrong[i], 1);
        ck_assert_int_eq(find(), MEMORIES_INVALID);
    }
    ck_assert_str_eq(cloud_error()->where, "ARM_ENDPOINT");
}
END_TEST

START_TEST(broken_files_are_named)
{
    cloud_write(".azure/azureProfile.json", "[]");
    ck_assert_int_eq(find(), MEMORIES_INVALID);
    ck_assert_ptr_nonnull(strstr(cloud_error()->message, "/.azure/azureProfile.json is not a JSON object"));
    setenv("AZURE_CONFIG_DIR", plugin_format(call, "%s/elsewhere", getenv("HOME")), 1);
    cloud_write("elsewhere/config", "[defaults]\nlocation = westeurope\n");
    ck_assert_int_eq(find(), 0);
    ck_assert_str_eq(azure_settings_location(&settings).text, "westeurope");
    setenv("AZURE_DEFAULTS_LOCATION", "eastus", 1);
    ck_assert_str_eq(azure_settings_location(&settings).text, "eastus");
}
END_TEST

/* URLs that a reply gives, beside Resource Manager at https://management.azure.com */
static const struct {
    const char *url;
    bool is_it;
} places[] = {
    { "https://management.azure.com/a", true },
    { "https://MANAGEMENT.azure.com:443/a", true },
    { "https://westeurope.management.azure.com/a", true },
    { "http://management.azure.com/a", false },
    { "https://management.azure.com:444/a", false },
    { "https://notmanagement.azure.com/a", false },
    { "https://azure.com/a", false },
    { "https://management.azure.com.example.org/a", false },
    { "https://management.azure.com@example.org/a", false },
    { "https://example.org\\.management.azure.com/a", false },
    { "https://example.org#.management.azure.com/a", false },
    { "//management.azure.com/a", false },
    { "", false },
};

START_TEST(only_the_service_s_own_urls_are_followed)
{
    ck_assert_int_eq(find(), 0);
    for (size_t i = 0; i < ARRAY_COUNT(places); i++)
        ck_assert_msg(azure_service_has(&cloud, AZURE_MANAGEMENT, places[i].url) == places[i].is_it, "%s",
                      places[i].url);
    ck_assert(!azure_service_has(&cloud, AZURE_LOGS, AZURE_ARM "/a"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("azure_settings");
    TCase *cases = tcase_create("settings");
    tcase_add_checked_fixture(cases, azure_set_up, tear_down);
    tcase_add_test(cases, the_cloud_is_that_of_the_environment_of_az_or_of_the_login);
    tcase_add_test(cases, a_cloud_can_be_made_known_to_az);
    tcase_add_test(cases, own_endpoints_take_the_place_of_the_cloud_s);
    tcase_add_test(cases, secrets_go_over_https_only);
    tcase_add_test(cases, broken_files_are_named);
    tcase_add_test(cases, only_the_service_s_own_urls_are_followed);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
