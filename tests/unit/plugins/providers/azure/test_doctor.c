/* test_doctor.c - what `memories doctor azure` says of settings, credentials, resource providers and actions */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/azure/inspect/inspect.h"
#include "tests/unit/plugins/providers/azure/azure_fixture.h"

#define PROVIDERS AZURE_ARM AZURE_S "/providers/"
#define PERMISSIONS PROVIDERS "Microsoft.Authorization/permissions?api-version=2022-04-01"
#define ENABLED "{\"displayName\": \"Tests\", \"state\": \"Enabled\"}"
#define ON "{\"registrationState\": \"Registered\"}"
#define OFF "{\"registrationState\": \"NotRegistered\"}"
#define OWNER "{\"value\": [{\"actions\": [\"*\"], \"notActions\": []}]}"
#define SIZE(name) "{\"resourceType\": \"virtualMachines\", \"name\": \"Standard_" name "\", \"family\": \"" name "\"}"
#define SIZES "{\"value\": [" SIZE("D2s_v5") "," SIZE("D2s_v6") "," SIZE("B2s") "]}"
#define USAGE(name, limit) "{\"name\": {\"value\": \"" name "\"}, \"currentValue\": 0, \"limit\": " #limit "}"
#define USAGES "{\"value\": [" USAGE("cores", 20) "," USAGE("D2s_v5", 0) "," USAGE("D2s_v6", 10) "]}"

extern const char azure_role[];

static const char *examine(json_object *config, int32_t expected)
{
    provider.cloud.config = config;
    ck_assert_int_eq(azure_doctor(&provider, call, "{\"version\": 1}"), expected);
    return cloud_checks();
}

START_TEST(all_is_well)
{
    static const struct cloud_step steps[] = {
        { AZURE_ARM AZURE_S "?api-version=", "Bearer secret0", NULL, 200, ENABLED, { 0 } },
        { PROVIDERS "Microsoft.Compute?", NULL, NULL, 200, ON, { 0 } },
        { PROVIDERS "Microsoft.Network?", NULL, NULL, 200, ON, { 0 } },
        { PROVIDERS "Microsoft.Insights?", NULL, NULL, 200, ON, { 0 } },
        { PROVIDERS "Microsoft.OperationalInsights?", NULL, NULL, 200, ON, { 0 } },
        { PERMISSIONS, NULL, NULL, 200, OWNER, { 0 } },
        { PROVIDERS "Microsoft.Compute/skus?", NULL, NULL, 200, SIZES, { 0 } },
        { PROVIDERS "Microsoft.Compute/locations/westeurope/usages?", NULL, NULL, 200, USAGES, { 0 } },
        { PROVIDERS "Microsoft.Network/locations/westeurope/usages?", NULL, NULL, 403, "{}", { 0 } },
    };
    AUTO_JSON json_object *config = json_tokener_parse("{\"region\": \"westeurope\"}");
    cloud_script(steps, ARRAY_COUNT(steps));
    const char *report = examine(config, 0);
    cloud_script_done();
    cloud_has(report, "region: ok: westeurope, of the configuration\n");
    cloud_has(report, "cloud: ok: AzureCloud\n");
    cloud_has(report, "endpoint Resource Manager: ok: https://management.azure.com\n");
    cloud_has(report, "credentials: ok: of AZURE_ACCESS_TOKEN\n");
    cloud_has(report, "identity: ok: the token does not identify its owner\n");
    cloud_has(report, "subscription: ok: 5a0f3c1e-0000-4000-8000-000000000001, of the configuration\n");
    cloud_has(report, "provider Microsoft.Insights: ok: registered\n");
    cloud_has(report, "actions of Microsoft.Compute: ok: all ");
    cloud_has(report, "quota: ok: allows 5 more nodes of the default type in westeurope (D2s_v6: 0 of 10 in use)\n");
    ck_assert_ptr_null(strstr(report, "failed"));
    ck_assert_ptr_null(strstr(report, "warning"));
}
END_TEST

/* What is off, and what is missing, comes with the command that helps. */
START_TEST(what_is_missing_is_named)
{
    static const struct cloud_step steps[] = {
        { AZURE_ARM, NULL, NULL, 200, "{\"displayName\": \"Tests\", \"state\": \"PastDue\"}", { 0 } },
        { PROVIDERS, NULL, NULL, 200, OFF, { 0 } },
        { PROVIDERS, NULL, NULL, 200, ON, { 0 } },
        { PROVIDERS, NULL, NULL, 200, "{\"registrationState\": \"Registering\"}", { 0 } },
        { PROVIDERS, NULL, NULL, 200, OFF, { 0 } },
        { PERMISSIONS,
          NULL,
          NULL,
          200,
          "{\"value\": [{\"actions\": [\"*/read\"], \"notActions\": []}, {\"actions\": [\"microsoft.compute/*\", "
          "\"Microsoft.Resources/*\"], \"notActions\": [\"*/deallocate/action\", \"Microsoft.Compute/*/read\"]}]}",
          { 0 } },
    };
    cloud_script(steps, ARRAY_COUNT(steps));
    const char *report = examine(NULL, 0);
    cloud_script_done();
    cloud_has(report, "region: warning: no default region is set");
    cloud_has(report, "subscription's state: failed: Tests is PastDue; ");
    cloud_has(report, "provider Microsoft.Compute: failed: not registered in the subscription; required for: "
                      "deployments; ");
    cloud_has(report, "az provider register --namespace Microsoft.Compute --subscription 5a0f3c1e-");
    cloud_has(report, "provider Microsoft.Insights: warning: registration is in progress; wait");
    cloud_has(report,
              "provider Microsoft.OperationalInsights: warning: not registered in the subscription; required for: "
              "logs; ");
    cloud_has(report,
              "actions of Microsoft.Compute: failed: missing: Microsoft.Compute/virtualMachines/deallocate/action "
              "(1 of ");
    cloud_has(report,
              "az role assignment create --assignee WHO --role \"Contributor\" --scope /subscriptions/5a0f3c1e-");
    cloud_has(report, "actions of Microsoft.Resources: ok: all ");
    cloud_has(report, "Microsoft.Insights/metricAlerts/write");
    ck_assert_ptr_null(strstr(report, "Microsoft.Insights/metrics/read"));
}
END_TEST

/* Each belongs to a check. */
START_TEST(no_action_is_overlooked)
{
    AUTO_JSON json_object *role = json_tokener_parse(azure_role);
    json_object *all = json_get_array(role, "Actions");
    ck_assert_uint_gt(json_count(all), 0);
    for (size_t i = 0; i < json_count(all); i++) {
        const char *one = json_object_get_string(json_at(all, i));
        const struct cloud_step steps[] = {
            { AZURE_ARM, NULL, NULL, 200, ENABLED, { 0 } },
            { PROVIDERS, NULL, NULL, 200, ON, { 0 } },
            { PROVIDERS, NULL, NULL, 200, ON, { 0 } },
            { PROVIDERS, NULL, NULL, 200, ON, { 0 } },
            { PROVIDERS, NULL, NULL, 200, ON, { 0 } },
            { PERMISSIONS,
              NULL,
              NULL,
              200,
              plugin_format(call, "{\"value\": [{\"actions\": [\"*\"], \"notActions\": [\"%s\"]}]}", one),
              { 0 } },
        };
        cloud_script(steps, ARRAY_COUNT(steps));
        const char *report = examine(NULL, 0);
        ck_assert_msg(strstr(report, one) || strstr(report, "none of the required permissions is granted"),
                      "%s is not missed:\n%s", one, report);
    }
}
END_TEST

START_TEST(refusals_do_not_end_the_look)
{
#define REFUSED "{\"error\": {\"code\": \"AuthorizationFailed\", \"message\": \"not yours\"}}"
    static const struct cloud_step steps[] = {
        { AZURE_ARM,
          NULL,
          NULL,
          404,
          "{\"error\": {\"code\": \"SubscriptionNotFound\", \"message\": \"none\"}}",
          { 0 } },
        { PROVIDERS, NULL, NULL, 403, REFUSED, { 0 } },
        { PROVIDERS, NULL, NULL, 403, REFUSED, { 0 } },
        { PROVIDERS, NULL, NULL, 403, REFUSED, { 0 } },
        { PROVIDERS, NULL, NULL, 403, REFUSED, { 0 } },
        { PERMISSIONS, NULL, NULL, 403, REFUSED, { 0 } },
    };
    cloud_script(steps, ARRAY_COUNT(steps));
    const char *report = examine(NULL, 0);
    cloud_script_done();
    cloud_has(report, "subscription's state: failed: ");
    cloud_has(report, "az account list --output table\n");
    cloud_has(report, "providers: warning: ");
    cloud_has(report, "actions: failed: ");
    cloud_has(report, "not yours\n"); /* without a hint that leads here */
}
END_TEST

START_TEST(what_was_found_before_the_end_is_told)
{
    unsetenv("AZURE_ACCESS_TOKEN");
    setenv("ARM_ENDPOINT", "http://127.0.0.1:1", 1);
    const char *report = examine(NULL, MEMORIES_DENIED);
    cloud_has(report, "endpoint Resource Manager: ok: http://127.0.0.1:1\n");
    cloud_has(report,
              "endpoint Log Analytics: warning: the Log Analytics endpoint is unknown, so logs can't be read; ");
    ck_assert_ptr_null(strstr(report, "credentials"));
    ck_assert_ptr_nonnull(strstr(cloud_error()->message, "no Azure credentials were found"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("azure_doctor");
    TCase *cases = tcase_create("doctor");
    tcase_add_checked_fixture(cases, azure_set_up_client, azure_tear_down_client);
    tcase_add_test(cases, all_is_well);
    tcase_add_test(cases, what_is_missing_is_named);
    tcase_add_test(cases, no_action_is_overlooked);
    tcase_add_test(cases, refusals_do_not_end_the_look);
    tcase_add_test(cases, what_was_found_before_the_end_is_told);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
