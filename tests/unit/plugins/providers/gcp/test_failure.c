/* test_failure.c - Google's errors, as its services write them, in the words of the ABI */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/api/request.h"
#include "plugins/providers/gcp/kinds/kinds.h"
#include "tests/unit/plugins/providers/gcp/gcp_fixture.h"

static const struct gcp_failure_place place = { "POST projects/p1/a was refused", "compute", "p1" };

/* The old style of compute, and google.rpc.Status with its details. */
#define OLD(reason, message) "{\"error\": {\"message\": \"" message "\", \"errors\": [{\"reason\": \"" reason "\"}]}}"
#define NEW(status, message, details) \
    "{\"error\": {\"status\": \"" status "\", \"message\": \"" message "\", \"details\": [" details "]}}"
#define INFO(reason, metadata)                                                                                       \
    "{\"@type\": \"type.googleapis.com/google.rpc.ErrorInfo\", \"reason\": \"" reason "\", \"metadata\": {" metadata \
    "}}"

static const struct {
    int status;
    const char *body;
    int32_t code;
    const char *cause, *hint; /* what stands there; hint NULL: there is none */
    unsigned reason;          /* of those that all clouds share */
} replies[] = {
    /* No room */
    { 503, OLD("insufficientCapacity", "no room"), MEMORIES_CAPACITY, "insufficientCapacity: no room", "another zone",
      0 },
    { 503,
      OLD("backendError",
          "The zone 'projects/p/zones/a' does not have enough resources available to fulfill the request."),
      MEMORIES_CAPACITY, "backendError", "another zone", 0 },
    /* Quotas, and rates by the minute */
    { 403, OLD("quotaExceeded", "Quota 'CPUS' exceeded.  Limit: 24.0 in region us-central1."), MEMORIES_QUOTA,
      "Quota 'CPUS' exceeded", "gcloud compute project-info describe --project=p1", 0 },
    { 403, OLD("rateLimitExceeded", "slower"), MEMORIES_THROTTLED, "rateLimitExceeded: slower", NULL, 0 },
    { 429,
      NEW("RESOURCE_EXHAUSTED", "Quota exceeded",
          INFO("RATE_LIMIT_EXCEEDED", "\"quota_metric\": \"compute/default\", \"quota_limit_value\": \"1500\"")),
      MEMORIES_THROTTLED, "RATE_LIMIT_EXCEEDED: Quota exceeded (compute/default: limit 1500)", NULL, 0 },
    { 403,
      OLD("quotaExceeded", "Quota exceeded for quota metric 'Queries' and limit 'Queries per minute' of service 'a'"),
      MEMORIES_THROTTLED, "Queries per minute", NULL, 0 },
    { 403, NEW("PERMISSION_DENIED", "busy", INFO("CONCURRENT_OPERATIONS_QUOTA_EXCEEDED", "")), MEMORIES_THROTTLED,
      "busy", NULL, 0 },
    /* There, gone, busy */
    { 409, OLD("alreadyExists", "The resource 'projects/p1/global/networks/n' already exists"), MEMORIES_CONFLICT,
      "already exists", NULL, REASON_DUPLICATE },
    { 409, NEW("ALREADY_EXISTS", "Bucket b", ""), MEMORIES_CONFLICT, "ALREADY_EXISTS: Bucket b", NULL,
      REASON_DUPLICATE },
    { 404, OLD("notFound", "The resource 'a' was not found"), MEMORIES_NOT_FOUND, "was not found", NULL,
      REASON_NOT_FOUND },
    { 404, NEW("NOT_FOUND", "a", ""), MEMORIES_NOT_FOUND, "NOT_FOUND: a", NULL, REASON_NOT_FOUND },
    { 400, OLD("resourceInUseByAnotherResource", "in use by 'b'"), MEMORIES_TRANSIENT, "in use by 'b'", NULL,
      REASON_IN_USE },
    { 400, OLD("resourceNotReady", "not ready"), MEMORIES_TRANSIENT, "resourceNotReady", NULL, 0 },
    { 412, OLD("conditionNotMet", "Invalid fingerprint."), MEMORIES_TRANSIENT, "Invalid fingerprint", NULL,
      REASON_STALE },
    { 409, NEW("ABORTED", "Too many concurrent edits to the project configuration. Please try again.", ""),
      MEMORIES_TRANSIENT, "concurrent edits", NULL, 0 },
    /* Not allowed */
    { 412, OLD("conditionNotMet", "Constraint constraints/compute.vmExternalIpAccess violated for project 1."),
      MEMORIES_DENIED, "vmExternalIpAccess", "public_ip: false", REASON_STALE },
    { 403, OLD("forbidden", "Required 'compute.instances.create' permission for 'projects/p1/zones/a/instances/n'"),
      MEMORIES_DENIED, "Required", "the permission compute.instances.create;", REASON_PERMISSION },
    { 403, NEW("PERMISSION_DENIED", "Permission denied", INFO("IAM_PERMISSION_DENIED", "\"permission\": \"a.b.c\"")),
      MEMORIES_DENIED, "IAM_PERMISSION_DENIED", "the permission a.b.c;", REASON_PERMISSION },
    { 403,
      NEW("PERMISSION_DENIED", "Permission monitoring.timeSeries.list denied (or the resource may not exist).", ""),
      MEMORIES_DENIED, "denied", "the permission monitoring.timeSeries.list;", REASON_PERMISSION },
    { 403, NEW("PERMISSION_DENIED", "No permission at www.example.org, compute.googleapis.com or a.b.c.d", ""),
      MEMORIES_DENIED, "No permission", "which identity is in use", REASON_PERMISSION },
    { 403,
      NEW("PERMISSION_DENIED", "Compute Engine API has not been used in project 12 before or it is disabled.",
          INFO("SERVICE_DISABLED", "\"service\": \"compute.googleapis.com\", \"consumer\": \"projects/12\"")),
      MEMORIES_DENIED, "has not been used", "gcloud services enable compute.googleapis.com --project=12",
      REASON_SERVICE_OFF },
    { 403, OLD("accessNotConfigured", "off"), MEMORIES_DENIED, "off",
      "gcloud services enable compute.googleapis.com --project=p1", REASON_SERVICE_OFF },
    { 403, NEW("PERMISSION_DENIED", "off", INFO("SERVICE_DISABLED", "\"consumer\": \"projects/764086051850\"")),
      MEMORIES_DENIED, "off", "set-quota-project", REASON_SERVICE_OFF },
    { 403, NEW("PERMISSION_DENIED", "a", INFO("USER_PROJECT_DENIED", "")), MEMORIES_DENIED, "a",
      "GOOGLE_CLOUD_QUOTA_PROJECT", 0 },
    { 403, NEW("PERMISSION_DENIED", "a", INFO("BILLING_DISABLED", "")), MEMORIES_DENIED, "a", "gcloud billing", 0 },
    { 401, NEW("UNAUTHENTICATED", "a", ""), MEMORIES_DENIED, "a", "memories doctor gcp", REASON_CREDENTIALS },
    /* Wrong, and what says nothing */
    { 400, OLD("invalid", "Invalid value for field 'resource.name'"), MEMORIES_INVALID, "resource.name", NULL, 0 },
    { 500, "{}", MEMORIES_TRANSIENT, "HTTP status 500", NULL, 0 },
    { 502, NULL, MEMORIES_TRANSIENT, "HTTP status 502", NULL, 0 },
    { 418, "{\"error\": []}", MEMORIES_INVALID, "HTTP status 418", NULL, 0 },
    { 400, "{\"error\": \"invalid_grant\", \"error_description\": \"expired\"}", MEMORIES_INVALID,
      "invalid_grant: expired", NULL, 0 },
};

static void expect(const struct memories_error_detail *error, int32_t code, const char *cause, const char *hint)
{
    ck_assert_msg(error->code == code, "%d: %s", error->code, error->cause);
    ck_assert_msg(strstr(error->cause, cause) != NULL, "the cause is: %s", error->cause);
    ck_assert_msg(hint ? error->hint && strstr(error->hint, hint) : !error->hint, "the hint is: %s", error->hint);
}

START_TEST(replies_are_judged_by_what_tells_most)
{
    unsigned reason;
    AUTO_JSON json_object *document = replies[_i].body ? json_tokener_parse(replies[_i].body) : NULL;
    struct memories_error_detail error = gcp_failure_of_reply(call, &place, document, replies[_i].status, &reason);
    expect(&error, replies[_i].code, replies[_i].cause, replies[_i].hint);
    ck_assert_str_eq(error.message, place.what);
    ck_assert_int_eq(error.http_status, replies[_i].status);
    ck_assert_uint_eq(reason < REASON_OWN ? reason : REASON_NONE, replies[_i].reason);
}
END_TEST

/* Until the next minute begins every try is refused; now it is 56 seconds past. */
START_TEST(a_rate_is_waited_for_until_the_next_minute)
{
    unsigned reason;
    AUTO_JSON json_object *document = json_tokener_parse(OLD("rateLimitExceeded", "slower"));
    struct memories_error_detail error = gcp_failure_of_reply(call, &place, document, 403, &reason);
    ck_assert_uint_ge(error.retry_after_ms, 4000);
    ck_assert_uint_lt(error.retry_after_ms, 9000);
}
END_TEST

#define ERROR(code, more) "{\"code\": \"" code "\", \"message\": \"m of " code "\"" more "}"

static const struct {
    const char *errors;
    int32_t code;
    const char *cause, *hint;
} operations[] = {
    { ERROR("ZONE_RESOURCE_POOL_EXHAUSTED", ""), MEMORIES_CAPACITY, "m of ZONE_RESOURCE_POOL_EXHAUSTED",
      "another zone" },
    { ERROR("ZONE_RESOURCE_POOL_EXHAUSTED_WITH_DETAILS", ""), MEMORIES_CAPACITY, "DETAILS", "another zone" },
    { ERROR("VM_MIN_COUNT_NOT_REACHED", "") ", " ERROR(
          "QUOTA_EXCEEDED",
          ", \"errorDetails\": [{\"quotaInfo\": {\"metricName\":"
          " \"compute.googleapis.com/cpus\", \"limit\": 24, \"dimensions\": {\"region\": \"us-central1\"}}}]"),
      MEMORIES_QUOTA, "QUOTA_EXCEEDED: m of QUOTA_EXCEEDED (compute.googleapis.com/cpus: limit 24)",
      "gcloud compute regions describe us-central1 --project=p1" },
    { ERROR("IP_IN_USE_BY_ANOTHER_RESOURCE", ""), MEMORIES_CONFLICT, "IP_IN_USE", NULL },
    { ERROR("RESOURCE_NOT_READY", ""), MEMORIES_TRANSIENT, "RESOURCE_NOT_READY", NULL },
    { ERROR("SOMETHING_ELSE", ""), MEMORIES_INVALID, "SOMETHING_ELSE", NULL },
};

START_TEST(operations_hide_errors)
{
    AUTO_JSON json_object *operation = json_tokener_parse(plugin_format(
        call, "{\"targetLink\": \"projects/p1/a\", \"error\": {\"errors\": [%s]}}", operations[_i].errors));
    struct memories_error_detail error = gcp_operation_error(call, operation);
    expect(&error, operations[_i].code, operations[_i].cause, operations[_i].hint);
}
END_TEST

/* All values of Instance.status, and one that may come. */
static const struct {
    const char *status;
    uint32_t state;
} instances[] = {
    { "RUNNING", MEMORIES_STATE_READY },        { "STOPPED", MEMORIES_STATE_STOPPED },
    { "SUSPENDED", MEMORIES_STATE_STOPPED },    { "TERMINATED", MEMORIES_STATE_STOPPED },
    { "PENDING", MEMORIES_STATE_PENDING },      { "DEPROVISIONING", MEMORIES_STATE_PENDING },
    { "PENDING_STOP", MEMORIES_STATE_PENDING }, { "PROVISIONING", MEMORIES_STATE_PENDING },
    { "REPAIRING", MEMORIES_STATE_PENDING },    { "STAGING", MEMORIES_STATE_PENDING },
    { "STOPPING", MEMORIES_STATE_PENDING },     { "SUSPENDING", MEMORIES_STATE_PENDING },
    { "ANOTHER", MEMORIES_STATE_PENDING },
};

START_TEST(no_status_of_an_instance_is_a_failure)
{
    AUTO_JSON json_object *seen = json_object_new_object();
    struct observed observed = { 0 };
    json_set_string(seen, "status", instances[_i].status);
    kind_instance.judge(seen, &observed);
    ck_assert_uint_eq(observed.state, instances[_i].state);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("gcp_failure");
    TCase *cases = tcase_create("failure");
    tcase_add_checked_fixture(cases, gcp_set_up, cloud_tear_down);
    tcase_add_loop_test(cases, replies_are_judged_by_what_tells_most, 0, ARRAY_COUNT(replies));
    tcase_add_test(cases, a_rate_is_waited_for_until_the_next_minute);
    tcase_add_loop_test(cases, operations_hide_errors, 0, ARRAY_COUNT(operations));
    tcase_add_loop_test(cases, no_status_of_an_instance_is_a_failure, 0, ARRAY_COUNT(instances));
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
