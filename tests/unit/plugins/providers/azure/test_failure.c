/* test_failure.c - Azure's errors, as its services write them, in the words of the ABI */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/plugins/providers/azure/azure_fixture.h"

static const struct azure_failure_place place = { .what = "PUT /a was refused",
                                                  .path = AZURE_S "/resourceGroups/g?api-version=1",
                                                  .challenge = "Bearer claims=\"not; base64\"" };

#define ERROR(code, message) "{\"error\": {\"code\": \"" code "\", \"message\": \"" message "\"}}"
#define WITH(code, details) \
    "{\"error\": {\"code\": \"" code "\", \"message\": \"see the details\", \"details\": [" details "]}}"
#define DETAIL(code, message) "{\"code\": \"" code "\", \"message\": \"" message "\"}"

static const struct {
    int status;
    const char *body;
    int32_t code;
    const char *cause, *hint; /* what stands there; hint NULL: there is none */
    unsigned reason;          /* of those that all clouds share */
} replies[] = {
    /* No room */
    { 409, ERROR("SkuNotAvailable", "The requested VM size is not available"), MEMORIES_CAPACITY,
      "SkuNotAvailable: The requested", "another zone or vm_size", 0 },
    { 200, ERROR("OverconstrainedZonalAllocationRequest", "no"), MEMORIES_CAPACITY, "no", "another zone", 0 },
    /* Quotas */
    { 409,
      ERROR("OperationNotAllowed", "Operation could not be completed as it results in exceeding approved standardDSv3"
                                   "Family Cores quota. Location: eastus, Current Limit: 10"),
      MEMORIES_QUOTA, "Current Limit: 10",
      "az vm list-usage --subscription 5a0f3c1e-0000-4000-8000-000000000001 --output table", 0 },
    { 400, ERROR("PublicIPCountLimitReached", "Cannot create more than 10"), MEMORIES_QUOTA, "more than 10",
      "az network list-usages", 0 },
    /* 429 of both meanings, and the same code as above */
    { 429, ERROR("SubscriptionRequestsThrottled", "slower"), MEMORIES_THROTTLED, "slower", NULL, 0 },
    { 429, ERROR("OperationNotAllowed", "The server rejected the request because too many requests"),
      MEMORIES_THROTTLED, "too many", NULL, 0 },
    { 429, ERROR("RetryableErrorDueToAnotherOperation", "another one"), MEMORIES_TRANSIENT, "another one", NULL,
      REASON_BUSY },
    { 409, ERROR("OperationNotAllowed", "the VM is being deallocated"), MEMORIES_CONFLICT, "deallocated", NULL, 0 },
    { 409, ERROR("OperationNotAllowed", "Change in disk property of VM of size 'Standard_D4_v3' is not supported."),
      MEMORIES_CONFLICT, "Standard_D4_v3", "`memories stop`, then `memories update`, then `memories start`", 0 },
    /* Busy, locked */
    { 409, ERROR("AnotherOperationInProgress", "wait"), MEMORIES_TRANSIENT, "wait", NULL, REASON_BUSY },
    { 409, ERROR("ResourceGroupBeingDeleted", "wait"), MEMORIES_TRANSIENT, "wait", NULL, REASON_BUSY },
    { 409, ERROR("Conflict", "The request was preempted by a more recent operation"), MEMORIES_TRANSIENT, "preempted",
      NULL, 0 },
    { 409, ERROR("ScopeLocked", "The scope is locked"), MEMORIES_DENIED, "is locked", "az lock list --subscription 5a",
      0 },
    { 400, ERROR("InUseSubnetCannotBeDeleted", "Subnet a is in use by b"), MEMORIES_TRANSIENT, "in use by b", NULL,
      REASON_IN_USE },
    { 400, ERROR("PublicIPAddressCannotBeDeleted", "a"), MEMORIES_TRANSIENT, "a", NULL, REASON_IN_USE },
    { 409, ERROR("OperationNotAllowed", "Disk a is attached to VM /b."), MEMORIES_TRANSIENT, "Disk a", NULL,
      REASON_IN_USE },
    { 409, ERROR("ConflictingUserInput", "Disk '/a' cannot be attached as the disk is already owned by VM '/b'."),
      MEMORIES_TRANSIENT, "already owned", NULL, REASON_IN_USE },
    { 409, ERROR("AttachDiskWhileBeingDetached", "Cannot attach data disk 'a' to VM 'b'"), MEMORIES_TRANSIENT,
      "Cannot attach", NULL, REASON_IN_USE },
    /* There, gone */
    { 412, ERROR("ConditionNotMet", "it exists"), MEMORIES_CONFLICT, "it exists", NULL, REASON_STALE },
    { 404, ERROR("ResourceNotFound", "The Resource was not found"), MEMORIES_NOT_FOUND, "was not found", NULL,
      REASON_NOT_FOUND },
    { 404, "{\"code\": \"NotFound\", \"message\": \"without an outer error\"}", MEMORIES_NOT_FOUND, "outer", NULL,
      REASON_NOT_FOUND },
    { 404, NULL, MEMORIES_NOT_FOUND, "HTTP status 404", NULL, 0 },
    { 400, ERROR("PrivateIPAddressIsAllocated", "IP configuration b"), MEMORIES_CONFLICT, "b", NULL, REASON_TAKEN },
    /* Not allowed */
    { 409,
      ERROR("MissingSubscriptionRegistration",
            "The subscription is not registered to use namespace 'Microsoft.Insights'. See https://aka.ms/rps"),
      MEMORIES_DENIED, "not registered",
      "az provider register --namespace Microsoft.Insights --subscription 5a0f3c1e-0000-4000-8000-000000000001",
      REASON_SERVICE_OFF },
    { 403,
      ERROR("AuthorizationFailed", "The client 'a' with object id 'b' does not have authorization to perform action "
                                   "'Microsoft.Compute/disks/write' over scope '/c'"),
      MEMORIES_DENIED, "AuthorizationFailed", "needs a role with the action Microsoft.Compute/disks/write",
      REASON_PERMISSION },
    { 403, ERROR("RequestDisallowedByPolicy", "tags"), MEMORIES_DENIED, "tags", "an Azure policy forbids", 0 },
    { 403, ERROR("RequestDisallowedByAzure", "regions"), MEMORIES_DENIED, "regions", "an Azure policy forbids", 0 },
    { 401, ERROR("RequestDisallowedByAzure", "without authenticating through MFA"), MEMORIES_DENIED, "MFA",
      "--claims-challenge eyJ", 0 },
    { 403,
      ERROR("LinkedAuthorizationFailed",
            "The client has permission to perform action 'a/write' on scope '/c'; however, "
            "it does not have permission to perform action(s) 'b/assign/action' on"),
      MEMORIES_DENIED, "however", "needs a role with the action b/assign/action", REASON_PERMISSION },
    { 404, ERROR("SubscriptionNotFound", "5a"), MEMORIES_DENIED, "5a", "az account list", 0 },
    { 401, ERROR("InvalidAuthenticationToken", "a"), MEMORIES_DENIED, "a", "memories doctor azure",
      REASON_CREDENTIALS },
    /* What nobody here knows */
    { 400, ERROR("InvalidParameter", "bad"), MEMORIES_INVALID, "InvalidParameter: bad", NULL, 0 },
    { 503, ERROR("Strange", "bad"), MEMORIES_TRANSIENT, "Strange: bad", NULL, 0 },
    /* The details say more: any number of them, within each other, and as text */
    { 400, WITH("InvalidTemplateDeployment", DETAIL("SkuNotAvailable", "no size")), MEMORIES_CAPACITY,
      "SkuNotAvailable: no size", "another zone", 0 },
    { 409,
      WITH("DeploymentFailed",
           DETAIL("Conflict", "{\\r\\n  \\\"status\\\": \\\"Failed\\\",\\r\\n  \\\"error\\\": {\\r\\n    \\\"code\\\": "
                              "\\\"ResourceDeploymentFailure\\\", \\\"message\\\": \\\"x\\\", \\\"details\\\": "
                              "[{\\\"code\\\": \\\"QuotaExceeded\\\", \\\"message\\\": \\\"at last\\\"}]}}")),
      MEMORIES_QUOTA, "QuotaExceeded: at last", "az vm list-usage", 0 },
    { 400, WITH("BadRequest", DETAIL("Unheard", "first") "," DETAIL("Unseen", "second")), MEMORIES_INVALID,
      "Unheard: first", NULL, 0 },
};

START_TEST(replies_are_judged_by_what_tells_most)
{
    AUTO_JSON json_object *body = replies[_i].body ? json_tokener_parse(replies[_i].body) : NULL;
    unsigned reason;
    struct memories_error_detail error = azure_failure_of_reply(call, &place, body, replies[_i].status, &reason);
    ck_assert_msg(error.code == replies[_i].code, "%s is %d", error.cause, error.code);
    ck_assert_str_eq(error.message, "PUT /a was refused");
    ck_assert_msg(strstr(error.cause, replies[_i].cause) != NULL, "cause: %s", error.cause);
    if (replies[_i].hint)
        ck_assert_msg(error.hint && strstr(error.hint, replies[_i].hint), "hint: %s", error.hint);
    else
        ck_assert_ptr_null(error.hint);
    ck_assert_uint_eq(reason < REASON_OWN ? reason : REASON_NONE, replies[_i].reason);
}
END_TEST

START_TEST(a_reserved_interface_is_waited_for)
{
    AUTO_JSON json_object *body = json_tokener_parse(ERROR("NicReservedForAnotherVm", "for 180 seconds"));
    unsigned reason;
    struct memories_error_detail error = azure_failure_of_reply(call, &place, body, 400, &reason);
    ck_assert_int_eq(error.code, MEMORIES_TRANSIENT);
    ck_assert_uint_eq(error.retry_after_ms, 180000);
}
END_TEST

/* What has ended badly, as polls, deployments, their operations and objects say it. */
static const struct {
    const char *document;
    int32_t code;
    const char *message, *cause;
} operations[] = {
    { "{\"status\": \"Succeeded\"}", 0, NULL, NULL },
    { "{\"status\": \"InProgress\"}", 0, NULL, NULL },
    { "{}", 0, NULL, NULL },
    { "{\"status\": \"Failed\", \"error\": {\"code\": \"AllocationFailed\", \"message\": \"m\"}}", MEMORIES_CAPACITY,
      "the operation ended in the state Failed", "AllocationFailed: m" },
    { "{\"id\": \"/d\", \"properties\": {\"provisioningState\": \"Failed\", \"error\": {\"code\": \"DeploymentFailed\","
      " \"message\": \"m\", \"details\": [{\"code\": \"QuotaExceeded\", \"message\": \"q\"}]}}}",
      MEMORIES_QUOTA, "/d ended in the state Failed", "QuotaExceeded: q" },
    { "{\"id\": \"/o\", \"properties\": {\"provisioningState\": \"Failed\", \"statusCode\": \"Conflict\","
      " \"statusMessage\": {\"status\": \"Failed\", \"error\": {\"code\": \"SubnetIsFull\", \"message\": \"s\"}}}}",
      MEMORIES_QUOTA, "/o ended in the state Failed", "SubnetIsFull: s" },
    { "{\"status\": \"Canceled\", \"error\": {\"code\": \"OperationPreempted\", \"message\": \"p\"}}",
      MEMORIES_TRANSIENT, "the operation ended in the state Canceled", "OperationPreempted: p" },
    { "{\"status\": \"Failed\"}", MEMORIES_FAILED, "the operation ended in the state Failed", "no reason is given" },
};

START_TEST(operations_say_why_they_failed)
{
    AUTO_JSON json_object *document = json_tokener_parse(operations[_i].document);
    unsigned reason;
    struct memories_error_detail error = azure_operation_error(call, document, &reason);
    ck_assert_int_eq(error.code, operations[_i].code);
    if (!error.code)
        return;
    ck_assert_str_eq(error.message, operations[_i].message);
    ck_assert_str_eq(error.cause, operations[_i].cause);
}
END_TEST

/* Whoever writes an error can nest it as deep as they like. */
START_TEST(errors_within_errors_come_to_an_end)
{
    AUTO_JSON json_object *error = json_tokener_parse("{\"code\": \"QuotaExceeded\"}");
    for (int i = 0; i < 100; i++) {
        json_object *outer = json_tokener_parse("{\"code\": \"Conflict\", \"message\": \"m\"}");
        json_add(json_set_new_array(outer, "details"), error);
        error = outer;
    }
    unsigned reason;
    ck_assert_int_eq(azure_failure_of_reply(call, &place, error, 409, &reason).code, MEMORIES_CONFLICT);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("azure_failure");
    TCase *cases = tcase_create("failure");
    tcase_add_checked_fixture(cases, azure_set_up, cloud_tear_down);
    tcase_add_loop_test(cases, replies_are_judged_by_what_tells_most, 0, ARRAY_COUNT(replies));
    tcase_add_test(cases, a_reserved_interface_is_waited_for);
    tcase_add_loop_test(cases, operations_say_why_they_failed, 0, ARRAY_COUNT(operations));
    tcase_add_test(cases, errors_within_errors_come_to_an_end);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
