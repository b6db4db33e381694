/* failure.c - what Google says went wrong, in the words of the ABI, see request.h */
#include "plugins/providers/gcp/api/request.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "sdk/kit/plugin.h"

#define MINUTE_MS 60000
/* Retries are spread over this time, so that requests which were refused together are not repeated together. */
#define SPREAD_MS 5000

enum {
    REASON_BILLING = REASON_OWN,
    REASON_QUOTA_PROJECT,
    REASON_RATE, /* counted by the minute */
};

/* Reasons of HTTP errors, those of google.rpc.ErrorInfo, codes of operations, and google.rpc.Code. */
static const struct reason reasons[] = {
    /* Rates. What is refused so has not begun. */
    { "rateLimitExceeded", MEMORIES_THROTTLED, REASON_RATE, false },
    { "userRateLimitExceeded", MEMORIES_THROTTLED, REASON_RATE, false },
    { "RATE_LIMIT_EXCEEDED", MEMORIES_THROTTLED, REASON_RATE, false },
    { "concurrentLimitExceeded", MEMORIES_THROTTLED, REASON_NONE, false },
    { "CONCURRENT_OPERATIONS_QUOTA_EXCEEDED", MEMORIES_THROTTLED, REASON_NONE, false },
    { "RESOURCE_OPERATION_RATE_EXCEEDED", MEMORIES_THROTTLED, REASON_NONE, false },
    { "RESOURCE_EXHAUSTED", MEMORIES_THROTTLED, REASON_NONE, true },
    /* No room here now: with 503, which elsewhere means "again" */
    { "insufficientCapacity", MEMORIES_CAPACITY, REASON_NONE, false },
    { "ZONE_RESOURCE_POOL_EXHAUSTED", MEMORIES_CAPACITY, REASON_NONE, false },
    { "ZONE_RESOURCE_POOL_EXHAUSTED_WITH_DETAILS", MEMORIES_CAPACITY, REASON_NONE, false },
    { "REGION_RESOURCE_POOL_EXHAUSTED", MEMORIES_CAPACITY, REASON_NONE, false },
    { "resource_availability", MEMORIES_CAPACITY, REASON_NONE, false },
    { "GPU_STOCKOUT", MEMORIES_CAPACITY, REASON_NONE, false },
    { "STOCKOUT", MEMORIES_CAPACITY, REASON_NONE, false },
    { "VM_MIN_COUNT_NOT_REACHED", MEMORIES_CAPACITY, REASON_NONE, true },
    /* Quotas */
    { "quotaExceeded", MEMORIES_QUOTA, REASON_NONE, false },
    { "QUOTA_EXCEEDED", MEMORIES_QUOTA, REASON_NONE, false },
    { "limitExceeded", MEMORIES_QUOTA, REASON_NONE, false },
    { "dailyLimitExceeded", MEMORIES_QUOTA, REASON_NONE, false },
    /* What may pass */
    { "resourceNotReady", MEMORIES_TRANSIENT, REASON_NONE, false },
    { "RESOURCE_NOT_READY", MEMORIES_TRANSIENT, REASON_NONE, false },
    { "operationInProgress", MEMORIES_TRANSIENT, REASON_NONE, false },
    { "resourceInUseByAnotherResource", MEMORIES_TRANSIENT, REASON_IN_USE, false },
    { "RESOURCE_IN_USE_BY_ANOTHER_RESOURCE", MEMORIES_TRANSIENT, REASON_IN_USE, false },
    { "conditionNotMet", MEMORIES_TRANSIENT, REASON_STALE, false },
    { "CONDITION_NOT_MET", MEMORIES_TRANSIENT, REASON_STALE, false },
    { "ABORTED", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "backendError", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "internalError", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "INTERNAL_ERROR", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "INTERNAL", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "UNAVAILABLE", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "DEADLINE_EXCEEDED", MEMORIES_TRANSIENT, REASON_NONE, true },
    /* There, or not there */
    { "alreadyExists", MEMORIES_CONFLICT, REASON_DUPLICATE, false },
    { "RESOURCE_ALREADY_EXISTS", MEMORIES_CONFLICT, REASON_DUPLICATE, false },
    { "duplicate", MEMORIES_CONFLICT, REASON_DUPLICATE, false },
    { "ALREADY_EXISTS", MEMORIES_CONFLICT, REASON_DUPLICATE, true },
    { "IP_IN_USE_BY_ANOTHER_RESOURCE", MEMORIES_CONFLICT, REASON_TAKEN, false },
    { "notFound", MEMORIES_NOT_FOUND, REASON_NOT_FOUND, false },
    { "RESOURCE_NOT_FOUND", MEMORIES_NOT_FOUND, REASON_NOT_FOUND, false },
    { "NOT_FOUND", MEMORIES_NOT_FOUND, REASON_NOT_FOUND, true },
    { "failedPrecondition", MEMORIES_CONFLICT, REASON_NONE, true },
    { "FAILED_PRECONDITION", MEMORIES_CONFLICT, REASON_NONE, true },
    /* Not allowed */
    { "accessNotConfigured", MEMORIES_DENIED, REASON_SERVICE_OFF, false },
    { "SERVICE_DISABLED", MEMORIES_DENIED, REASON_SERVICE_OFF, false },
    { "API_DISABLED", MEMORIES_DENIED, REASON_SERVICE_OFF, false },
    { "BILLING_DISABLED", MEMORIES_DENIED, REASON_BILLING, false },
    { "billingNotEnabled", MEMORIES_DENIED, REASON_BILLING, false },
    { "USER_PROJECT_DENIED", MEMORIES_DENIED, REASON_QUOTA_PROJECT, false },
    { "ACCESS_TOKEN_EXPIRED", MEMORIES_DENIED, REASON_CREDENTIALS, false },
    { "ACCESS_TOKEN_SCOPE_INSUFFICIENT", MEMORIES_DENIED, REASON_CREDENTIALS, false },
    { "authError", MEMORIES_DENIED, REASON_CREDENTIALS, true },
    { "UNAUTHENTICATED", MEMORIES_DENIED, REASON_CREDENTIALS, true },
    { "IAM_PERMISSION_DENIED", MEMORIES_DENIED, REASON_PERMISSION, false },
    { "PERMISSIONS_ERROR", MEMORIES_DENIED, REASON_PERMISSION, false },
    { "forbidden", MEMORIES_DENIED, REASON_PERMISSION, true },
    { "PERMISSION_DENIED", MEMORIES_DENIED, REASON_PERMISSION, true },
    /* Wrong */
    { "invalid", MEMORIES_INVALID, REASON_NONE, true },
    { "UNSUPPORTED_OPERATION", MEMORIES_INVALID, REASON_NONE, true },
    { "badRequest", MEMORIES_INVALID, REASON_NONE, true },
    { "INVALID_ARGUMENT", MEMORIES_INVALID, REASON_NONE, true },
};

bool gcp_failure_is_no_image(const struct memories_error_detail *error)
{
    return (error->code == MEMORIES_INVALID || error->code == MEMORIES_NOT_FOUND) && error->cause &&
           (strstr(error->cause, "sourceImage") || strstr(error->cause, "/global/images/"));
}

/* ---- Reading ---- */

/* What stands in an error, borrowed from it. */
struct complaint {
    const struct reason *reason; /* that tells most; NULL: none is known */
    const char *name;            /* its name, or the first that stands there */
    const char *message;
    const char *service, *consumer; /* of a service that is off: "compute.googleapis.com", "projects/123" */
    const char *quota, *region;     /* "CPUS", "us-central1" */
    const char *limit;              /* "24" */
    const char *permission;         /* "compute.instances.create" */
};

static void consider(struct complaint *complaint, const char *name)
{
    const struct reason *reason = reason_find(reasons, ARRAY_COUNT(reasons), name);
    if (!name || !*name)
        return;
    if (!complaint->name ||
        (reason && (!complaint->reason || (complaint->reason->is_general && !reason->is_general)))) {
        complaint->name = name;
        complaint->reason = reason;
    }
}

static void keep(const char **place, const char *text)
{
    if (!*place && text && *text)
        *place = text;
}

/* google.rpc.ErrorInfo; operations call the metadata "metadatas". */
static void read_info(struct complaint *complaint, json_object *info)
{
    json_object *data = json_get_object(info, "metadata");
    data = data ? data : json_get_object(info, "metadatas");
    consider(complaint, json_get_string(info, "reason"));
    keep(&complaint->service, json_get_string(data, "service"));
    keep(&complaint->consumer, json_get_string(data, "consumer"));
    keep(&complaint->permission, json_get_string(data, "permission"));
    keep(&complaint->quota, json_get_string(data, "quota_metric"));
    keep(&complaint->limit, json_get_string(data, "quota_limit_value"));
}

/* google.rpc.QuotaFailure */
static void read_violations(struct complaint *complaint, json_object *detail)
{
    json_object *first = json_at(json_get_array(detail, "violations"), 0), *value = json_get(first, "quotaValue");
    keep(&complaint->quota, json_get_string(first, "quotaMetric"));
    keep(&complaint->limit, value ? json_object_get_string(value) : NULL);
    keep(&complaint->message, json_get_string(first, "description"));
}

/* Reads a quota from an operation's error, or from the details of a reply's error. */
static void read_quota(struct complaint *complaint, json_object *quota)
{
    json_object *limit = json_get(quota, "limit");
    keep(&complaint->quota, json_get_string(quota, "metricName"));
    keep(&complaint->region, json_get_string(json_get_object(quota, "dimensions"), "region"));
    keep(&complaint->limit, limit ? json_object_get_string(limit) : NULL);
}

static void read_reply(struct complaint *complaint, json_object *error)
{
    json_object *errors = json_get_array(error, "errors"), *details = json_get_array(error, "details");
    keep(&complaint->message, json_get_string(error, "message"));
    for (size_t i = 0; i < json_count(errors); i++) {
        consider(complaint, json_get_string(json_at(errors, i), "reason"));
        keep(&complaint->message, json_get_string(json_at(errors, i), "message"));
    }
    json_each(details, detail) {
        if (json_get_string(detail, "reason"))
            read_info(complaint, detail);
        read_violations(complaint, detail);
        read_quota(complaint, detail);
    }
    consider(complaint, json_get_string(error, "status"));
}

static void read_operation(struct complaint *complaint, json_object *errors)
{
    json_each(errors, error) {
        json_object *details = json_get_array(error, "errorDetails");
        const struct reason *before = complaint->reason;
        consider(complaint, json_get_string(error, "code"));
        if (complaint->reason != before) /* the message belongs to the reason */
            complaint->message = NULL;
        keep(&complaint->message, json_get_string(error, "message"));
        json_each(details, detail) {
            read_info(complaint, json_get_object(detail, "errorInfo"));
            read_quota(complaint, json_get_object(detail, "quotaInfo"));
        }
    }
}

/* ---- Judging ---- */

static bool says(const struct complaint *complaint, const char *text)
{
    return complaint->message && strcasestr(complaint->message, text);
}

/* A precondition that fails is a fingerprint, which is read again for the next try. */
static int32_t code_of_status(int32_t status)
{
    return status == 412 ? MEMORIES_TRANSIENT : reason_code_of_status(status);
}

/* Some reasons mean two things, which only the message tells apart. */
static int32_t judge(const struct complaint *complaint, int32_t status, unsigned *kind)
{
    const struct reason *reason = complaint->reason;
    int32_t code = reason ? reason->code : code_of_status(status);
    *kind = reason ? reason->kind : status == 401 ? REASON_CREDENTIALS : REASON_NONE;
    if (status == 429 && (!reason || reason->is_general))
        code = MEMORIES_THROTTLED;
    if ((code == MEMORIES_QUOTA || code == MEMORIES_THROTTLED || code == MEMORIES_DENIED) &&
        says(complaint, "per minute")) {
        *kind = REASON_RATE;
        return MEMORIES_THROTTLED;
    }
    /* Services other than Compute give a limit on objects the status of a limit on requests. */
    if (code == MEMORIES_THROTTLED && says(complaint, "Maximum number of"))
        return MEMORIES_QUOTA;
    /* An organisation's policy forbids it: nobody has changed anything in between. */
    if (*kind == REASON_STALE && says(complaint, "constraint")) {
        *kind = REASON_NONE;
        return MEMORIES_DENIED;
    }
    if ((code == MEMORIES_TRANSIENT || code == MEMORIES_INVALID) && says(complaint, "enough resources available"))
        return MEMORIES_CAPACITY;
    /* Changes of one project's policies and channels at once */
    if (code == MEMORIES_CONFLICT && *kind == REASON_NONE && says(complaint, "concurrent"))
        return MEMORIES_TRANSIENT;
    return code;
}

/* Rates are counted by whole minutes: until the next one begins, every try is refused. */
static uint32_t next_minute_ms(struct memories_call *call)
{
    return (uint32_t)(MINUTE_MS - plugin_host->now_ms(call) % MINUTE_MS) + arc4random_uniform(SPREAD_MS);
}

/* ---- Telling ---- */

/* gcloud's own projects, which count the requests of users who have named no other: for the application default
 * credentials, and for gcloud itself. */
static bool is_gcloud_s_own(const char *project)
{
    return !strcmp(project, "764086051850") || !strcmp(project, "32555940559");
}

static const char *hint_of_api(struct memories_call *call, const struct gcp_failure_place *place,
                               const struct complaint *complaint)
{
    const char *number = text_after(complaint->consumer, "projects/"), *project = number ? number : complaint->consumer;
    if (project && is_gcloud_s_own(project))
        return "set a quota project for the requests: gcloud auth application-default set-quota-project PROJECT";
    project = project ? project : place->project;
    const char *service =
        complaint->service ? complaint->service : plugin_format(call, "%s.googleapis.com", place->service);
    return plugin_format(call, "enable the API, and wait a few minutes: gcloud services enable %s%s%s", service,
                         project ? " --project=" : "", project ? project : "");
}

static const char *hint_of_quota(struct memories_call *call, const struct gcp_failure_place *place,
                                 const struct complaint *complaint)
{
    const char *of = place->project ? " --project=" : "", *project = place->project ? place->project : "";
    const char *see = complaint->region ? plugin_format(call, "gcloud compute regions describe %s%s%s",
                                                        complaint->region, of, project)
                                        : plugin_format(call, "gcloud compute project-info describe%s%s", of, project);
    return see ? plugin_format(call,
                               "delete unused resources, or ask Google for a higher quota; to see limits and "
                               "usage, run: %s",
                               see)
               : NULL;
}

/* "Required 'compute.instances.create' permission for …", "Permission monitoring.timeSeries.list denied" */
static const char *find_permission(struct memories_call *call, const struct complaint *complaint)
{
    static const char *const before[] = { "Required '", "ermission '", "ermission " };
    for (size_t i = 0; complaint->message && !complaint->permission && i < ARRAY_COUNT(before); i++) {
        const char *place = strstr(complaint->message, before[i]), *name = place ? place + strlen(before[i]) : "";
        size_t length = strcspn(name, "' ");
        if (memchr(name, '.', length))
            return plugin_format(call, "%.*s", (int)length, name);
    }
    return complaint->permission;
}

static const char *hint_of_denial(struct memories_call *call, const struct complaint *complaint)
{
    if (says(complaint, "requireOsLogin"))
        return "the organisation requires OS Login, which ignores ssh_keys: remove ssh_keys";
    if (says(complaint, "vmExternalIpAccess"))
        return "the organisation forbids public addresses: set `network: {public_ip: false}`";
    if (says(complaint, "constraints/"))
        return "an organisation policy forbids this operation: ask the organisation's administrator to exempt the "
               "project";
    const char *permission = find_permission(call, complaint);
    return permission ? plugin_format(call,
                                      "the caller needs a role with the permission %s; to list all missing "
                                      "permissions, run: memories doctor gcp",
                                      permission)
                      : "to see which identity is in use and which permissions it lacks, run: memories doctor gcp";
}

static const char *hint_of(struct memories_call *call, const struct gcp_failure_place *place,
                           const struct complaint *complaint, int32_t code, unsigned kind)
{
    switch (kind) {
    case REASON_SERVICE_OFF:
        return hint_of_api(call, place, complaint);
    case REASON_BILLING:
        return "link a billing account to the project: gcloud billing projects link PROJECT --billing-account=ACCOUNT";
    case REASON_CREDENTIALS:
        return "check the credentials with: memories doctor gcp";
    case REASON_QUOTA_PROJECT:
        return "choose a quota project that you may use: set GOOGLE_CLOUD_QUOTA_PROJECT, or run: gcloud "
               "auth application-default set-quota-project PROJECT";
    default:
        break;
    }
    switch (code) {
    case MEMORIES_DENIED:
        return hint_of_denial(call, complaint);
    case MEMORIES_QUOTA:
        return hint_of_quota(call, place, complaint);
    case MEMORIES_CAPACITY:
        return "try again later, or choose another zone or machine_type";
    default:
        return NULL;
    }
}

/* "QUOTA_EXCEEDED: Quota 'CPUS' exceeded (CPUS: limit 24)"; the quota only when the message does not name it. */
static const char *cause_of(struct memories_call *call, const struct complaint *complaint, int32_t status)
{
    const char *name = complaint->name ? complaint->name : plugin_format(call, "HTTP status %d", status);
    const char *quota = complaint->quota && !says(complaint, complaint->quota) ? complaint->quota : NULL;
    const char *limit = complaint->limit && !says(complaint, complaint->limit) ? complaint->limit : NULL;
    const char *more = quota || limit
                           ? plugin_format(call, " (%s%s%s%s)", quota ? quota : "", quota && limit ? ": " : "",
                                           limit ? "limit " : "", limit ? limit : "")
                           : "";
    return name && more ? plugin_format(call, "%s%s%s%s", name, complaint->message ? ": " : "",
                                        complaint->message ? complaint->message : "", more)
                        : NULL;
}

static struct memories_error_detail tell(struct memories_call *call, const struct gcp_failure_place *place,
                                         const struct complaint *complaint, int32_t status, unsigned *reason)
{
    unsigned kind;
    int32_t code = judge(complaint, status, &kind);
    struct memories_error_detail error = {
        .size = sizeof error,
        .code = code,
        .http_status = status,
        .retry_after_ms = kind == REASON_RATE ? next_minute_ms(call) : 0,
        .message = plugin_copy(call, place->what),
        .cause = cause_of(call, complaint, status),
        .hint = hint_of(call, place, complaint, code, kind),
    };
    *reason = complaint->reason ? complaint->reason->kind : REASON_NONE;
    return error.message && error.cause ? error : rest_out_of_memory();
}

struct memories_error_detail gcp_failure_of_reply(struct memories_call *call, const struct gcp_failure_place *place,
                                                  json_object *document, int32_t status, unsigned *reason)
{
    struct complaint complaint = { 0 };
    read_reply(&complaint, json_get_object(document, "error"));
    /* OAuth's way: {"error": "invalid_grant", "error_description": "…"} */
    consider(&complaint, json_get_string(document, "error"));
    keep(&complaint.message, json_get_string(document, "error_description"));
    return tell(call, place, &complaint, status, reason);
}

struct memories_error_detail gcp_operation_error(struct memories_call *call, json_object *operation)
{
    json_object *errors = json_get_array(json_get_object(operation, "error"), "errors");
    int32_t status = (int32_t)json_get_int(operation, "httpErrorStatusCode", 0);
    if (!json_count(errors) && status < 400)
        return (struct memories_error_detail){ .size = sizeof(struct memories_error_detail) };
    const char *type = json_get_string(operation, "operationType"), *link = json_get_string(operation, "targetLink");
    const char *path = link_path(link) ? link_path(link) : link, *project = text_after(path, "projects/");
    const struct gcp_failure_place place = {
        .what = plugin_format(call, "%s of %s failed", type ? type : "an operation", path ? path : "an object"),
        .service = "compute",
        .project = project ? plugin_format(call, "%.*s", (int)strcspn(project, "/"), project) : NULL,
    };
    struct complaint complaint = { 0 };
    unsigned reason;
    read_operation(&complaint, errors);
    keep(&complaint.message, json_get_string(operation, "httpErrorMessage"));
    return tell(call, &place, &complaint, status, &reason);
}
