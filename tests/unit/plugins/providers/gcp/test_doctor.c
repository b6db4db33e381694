/* test_doctor.c - what `memories doctor gcp` says of settings, credentials, services and permissions */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/inspect/inspect.h"
#include "tests/unit/plugins/providers/gcp/gcp_fixture.h"

#define USER "https://www.googleapis.com/oauth2/v2/userinfo"
#define PERMISSIONS "https://cloudresourcemanager.googleapis.com/v1/projects/p1:testIamPermissions"
#define PROJECT "https://compute.googleapis.com/compute/v1/projects/p1"
#define SERVICES "https://serviceusage.googleapis.com/v1/projects/p1/services/"
#define REFUSED(message) "{\"error\": {\"status\": \"PERMISSION_DENIED\", \"message\": \"" message "\"}}"

extern const char gcp_role[];

static const char *examine(json_object *config, int32_t expected)
{
    provider.cloud.config = config;
    ck_assert_int_eq(gcp_doctor(&provider, call, "{\"version\": 1}"), expected);
    return cloud_checks();
}

/* All permissions of the role but those that begin so; NULL: all of them. */
static const char *granted(const char *prefix, const char *other)
{
    AUTO_JSON json_object *role = json_tokener_parse(gcp_role), *answer = json_object_new_object();
    json_object *all = json_get_array(role, "includedPermissions"), *list = json_set_new_array(answer, "permissions");
    ck_assert_uint_gt(json_count(all), 0);
    for (size_t i = 0; i < json_count(all); i++) {
        const char *one = json_object_get_string(json_at(all, i));
        bool is_left_out = prefix && (!strncmp(one, prefix, strlen(prefix)) || !strncmp(one, other, strlen(other)));
        if (!is_left_out)
            ck_assert_int_eq(json_add_string(list, one), 0);
    }
    return plugin_format(call, "%s", json_object_to_json_string(answer));
}

#define ON "{\"state\": \"ENABLED\"}"
#define OFF "{\"state\": \"DISABLED\"}"

START_TEST(all_is_well)
{
    const struct cloud_step steps[] = {
        { USER, "Bearer secret0", NULL, 200, "{\"email\": \"a@example.org\"}", { 0 } },
        { PERMISSIONS, "compute.instances.create", NULL, 200, granted(NULL, NULL), { 0 } },
        { SERVICES "compute.googleapis.com", NULL, NULL, 200, ON, { 0 } },
        { SERVICES "monitoring.googleapis.com", NULL, NULL, 200, ON, { 0 } },
        { SERVICES "logging.googleapis.com", NULL, NULL, 200, ON, { 0 } },
        { SERVICES "iam.googleapis.com", NULL, NULL, 200, ON, { 0 } },
        { SERVICES "cloudresourcemanager.googleapis.com", NULL, NULL, 200, ON, { 0 } },
        { PROJECT "/regions/us-west1",
          NULL,
          NULL,
          200,
          "{\"quotas\": [{\"metric\": \"CPUS\", \"limit\": 24, \"usage\": 3}]}",
          { 0 } },
        { PROJECT, NULL, NULL, 403, REFUSED("no"), { 0 } },
    };
    AUTO_JSON json_object *config = json_tokener_parse("{\"region\": \"us-west1\"}");
    cloud_script(steps, ARRAY_COUNT(steps));
    const char *report = examine(config, 0);
    cloud_script_done();
    cloud_has(report, "gcloud configuration: ok: default, ");
    cloud_has(report, "region: ok: us-west1, of the configuration\n");
    cloud_has(report, "endpoint compute: ok: https://compute.googleapis.com/compute/v1/\n");
    cloud_has(report, "credentials: ok: of GOOGLE_OAUTH_ACCESS_TOKEN\n");
    cloud_has(report, "identity: ok: a@example.org\n");
    cloud_has(report, "project: ok: p1, of the configuration\n");
    cloud_has(report, "service monitoring: ok: on\n");
    cloud_has(report, "permissions for compute: ok: all ");
    cloud_has(report, "quota: ok: allows 10 more nodes of the default type in us-west1 (CPUS: 3 of 24 in use)\n");
    ck_assert_ptr_null(strstr(report, "failed"));
    ck_assert_ptr_null(strstr(report, "warning"));
}
END_TEST

/* What is off, and what is missing, comes with the command that helps. */
START_TEST(what_is_missing_is_named)
{
    const struct cloud_step steps[] = {
        { USER, NULL, NULL, 200, "{\"email\": \"n@p1.iam.gserviceaccount.com\"}", { 0 } },
        { PERMISSIONS, NULL, NULL, 200, granted("compute.routers.d", "logging."), { 0 } },
        { SERVICES, NULL, NULL, 200, OFF, { 0 } },
        { SERVICES, NULL, NULL, 200, ON, { 0 } },
        { SERVICES, NULL, NULL, 200, OFF, { 0 } },
        { SERVICES, NULL, NULL, 200, OFF, { 0 } },
        { SERVICES, NULL, NULL, 200, OFF, { 0 } },
    };
    cloud_script(steps, ARRAY_COUNT(steps));
    const char *report = examine(NULL, 0);
    cloud_script_done();
    cloud_has(report, "region: warning: no default region is set");
    cloud_has(report, "service compute: failed: disabled in the project p1; required for: deployments; ");
    cloud_has(report, "gcloud services enable compute.googleapis.com --project=p1\n");
    cloud_has(report, "service logging: warning: disabled in the project p1; required for: logs; ");
    cloud_has(report, "missing: compute.routers.delete (1 of ");
    cloud_has(report, "gcloud projects add-iam-policy-binding p1 --member=serviceAccount:n@p1.iam.gserviceaccount.com "
                      "--role=roles/compute.admin\n");
    cloud_has(report, "permissions for logging: warning: none of the required permissions is granted, so the following "
                      "is unavailable: logs; ");
}
END_TEST

/* Each belongs to a check. */
START_TEST(no_permission_is_overlooked)
{
    AUTO_JSON json_object *role = json_tokener_parse(gcp_role);
    json_object *all = json_get_array(role, "includedPermissions");
    for (size_t i = 0; i < json_count(all); i++) {
        const char *one = json_object_get_string(json_at(all, i));
        const struct cloud_step steps[] = {
            { USER, NULL, NULL, 200, "{}", { 0 } },   { PERMISSIONS, NULL, NULL, 200, granted(one, one), { 0 } },
            { SERVICES, NULL, NULL, 200, ON, { 0 } }, { SERVICES, NULL, NULL, 200, ON, { 0 } },
            { SERVICES, NULL, NULL, 200, ON, { 0 } }, { SERVICES, NULL, NULL, 200, ON, { 0 } },
            { SERVICES, NULL, NULL, 200, ON, { 0 } },
        };
        cloud_script(steps, ARRAY_COUNT(steps));
        const char *report = examine(NULL, 0);
        ck_assert_msg(strstr(report, one) || strstr(report, "none of the required permissions is granted"),
                      "%s is not missed:\n%s", one, report);
    }
}
END_TEST

/* What may be missing is no failure as long as nobody says so. */
START_TEST(a_service_that_is_off_says_nothing_of_permissions)
{
    static const struct cloud_step steps[] = {
        { USER, NULL, NULL, 200, "{}", { 0 } },
        { PERMISSIONS,
          NULL,
          NULL,
          403,
          "{\"error\": {\"message\": \"off\", \"details\": [{\"reason\": \"SERVICE_DISABLED\", \"metadata\": "
          "{\"service\": \"cloudresourcemanager.googleapis.com\"}}]}}",
          { 0 } },
        { SERVICES, NULL, NULL, 200, ON, { 0 } },
        { SERVICES, NULL, NULL, 200, ON, { 0 } },
        { SERVICES, NULL, NULL, 200, ON, { 0 } },
        { SERVICES, NULL, NULL, 200, ON, { 0 } },
        { SERVICES, NULL, NULL, 200, ON, { 0 } },
    };
    cloud_script(steps, ARRAY_COUNT(steps));
    const char *report = examine(NULL, 0);
    cloud_has(report, "permissions: warning: ");
    cloud_has(report, "gcloud services enable cloudresourcemanager.googleapis.com --project=p1\n");
}
END_TEST

/* Nobody says whose the token is, nor what it may do. */
START_TEST(refusals_do_not_end_the_look)
{
    static const struct cloud_step steps[] = {
        { USER, NULL, NULL, 403, REFUSED("no scope"), { 0 } },
        { PERMISSIONS, NULL, NULL, 403, REFUSED("not yours"), { 0 } },
        { SERVICES, NULL, NULL, 403, REFUSED("ask an administrator"), { 0 } },
        { SERVICES, NULL, NULL, 403, REFUSED("ask an administrator"), { 0 } },
        { SERVICES, NULL, NULL, 403, REFUSED("ask an administrator"), { 0 } },
        { SERVICES, NULL, NULL, 403, REFUSED("ask an administrator"), { 0 } },
        { SERVICES, NULL, NULL, 403, REFUSED("ask an administrator"), { 0 } },
    };
    cloud_script(steps, ARRAY_COUNT(steps));
    const char *report = examine(NULL, 0);
    cloud_script_done();
    cloud_has(report, "identity: ok: Google does not report the owner of the token\n");
    cloud_has(report, "services: warning: ");
    ck_assert_ptr_null(strstr(strstr(report, "ask an administrator") + 1, "ask an administrator"));
    cloud_has(report, "permissions: failed: ");
    cloud_has(report, "not yours\n");
}
END_TEST

START_TEST(what_was_found_before_the_end_is_told)
{
    unsetenv("GOOGLE_OAUTH_ACCESS_TOKEN");
    const char *report = examine(NULL, MEMORIES_DENIED);
    cloud_has(report, "endpoint logging: ok: ");
    ck_assert_ptr_null(strstr(report, "credentials"));
    ck_assert_ptr_nonnull(strstr(cloud_error()->message, "no Google Cloud credentials were found"));
}
END_TEST

START_TEST(endpoints_of_elsewhere_are_shown)
{
    setenv("CLOUDSDK_API_ENDPOINT_OVERRIDES_LOGGING", "not a URL", 1);
    const char *report = examine(NULL, MEMORIES_INVALID);
    cloud_has(report, "endpoint monitoring: ok: ");
    ck_assert_ptr_null(strstr(report, "endpoint logging"));
    ck_assert_ptr_nonnull(strstr(cloud_error()->message, "not a URL"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("gcp_doctor");
    TCase *cases = tcase_create("doctor");
    tcase_add_checked_fixture(cases, gcp_set_up_client, gcp_tear_down_client);
    tcase_add_test(cases, all_is_well);
    tcase_add_test(cases, what_is_missing_is_named);
    tcase_add_test(cases, no_permission_is_overlooked);
    tcase_add_test(cases, a_service_that_is_off_says_nothing_of_permissions);
    tcase_add_test(cases, refusals_do_not_end_the_look);
    tcase_add_test(cases, what_was_found_before_the_end_is_told);
    tcase_add_test(cases, endpoints_of_elsewhere_are_shown);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
