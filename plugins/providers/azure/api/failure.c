/* failure.c - turns Azure's errors into codes of the ABI, see failure.h */
#include "plugins/providers/azure/api/failure.h"

#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/rest.h"
#include "sdk/kit/plugin.h"

/* The deepest nesting of errors that is read; a deployment in a deployment has five levels. */
#define DEPTH_MAX 12
/* Azure reserves a network interface for so long for the machine that it was created for. */
#define RESERVED_MS 180000
/* When to try again while another change is in progress, as Azure's own clients do. */
#define BUSY_MS 5000
/* The claims that Azure asks for when it demands MFA, in base64: "acrs" has to have "p1". */
#define MFA_CLAIMS "eyJhY2Nlc3NfdG9rZW4iOnsiYWNycyI6eyJlc3NlbnRpYWwiOnRydWUsInZhbHVlcyI6WyJwMSJdfX19"
#define BASE64_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=-_"

enum {
    REASON_RESERVED = REASON_OWN,
    REASON_FEATURE,
    REASON_LOCKED,
    REASON_POLICY,
    REASON_SUBSCRIPTION,
    REASON_NETWORK_QUOTA,
    REASON_IMAGE,
    REASON_MFA,
};

static const struct reason reasons[] = {
    /* Too many requests. A request that is refused for this has no effect. */
    { "TooManyRequests", MEMORIES_THROTTLED, REASON_NONE, false },
    { "SubscriptionRequestsThrottled", MEMORIES_THROTTLED, REASON_NONE, false },
    { "ResourceRequestsThrottled", MEMORIES_THROTTLED, REASON_NONE, false },
    { "ResourceCollectionRequestsThrottled", MEMORIES_THROTTLED, REASON_NONE, false },
    { "ThrottledError", MEMORIES_THROTTLED, REASON_NONE, false },
    /* No capacity in this place now */
    { "AllocationFailed", MEMORIES_CAPACITY, REASON_NONE, false },
    { "ZonalAllocationFailed", MEMORIES_CAPACITY, REASON_NONE, false },
    { "OverconstrainedAllocationRequest", MEMORIES_CAPACITY, REASON_NONE, false },
    { "OverconstrainedZonalAllocationRequest", MEMORIES_CAPACITY, REASON_NONE, false },
    { "SkuNotAvailable", MEMORIES_CAPACITY, REASON_NONE, false },
    /* The image is no longer available, but another version of it is */
    { "ImageVersionDeprecated", MEMORIES_CAPACITY, REASON_IMAGE, false },
    { "PlatformImageNotFound", MEMORIES_CAPACITY, REASON_IMAGE, false },
    /* Quotas */
    { "QuotaExceeded", MEMORIES_QUOTA, REASON_NONE, false },
    { "ResourceQuotaExceeded", MEMORIES_QUOTA, REASON_NONE, false },
    { "ResourceGroupQuotaExceeded", MEMORIES_QUOTA, REASON_NONE, false },
    { "DeploymentQuotaExceeded", MEMORIES_QUOTA, REASON_NONE, false },
    { "RegionDoesNotAllowProvisioning", MEMORIES_QUOTA, REASON_NONE, false },
    { "PublicIPCountLimitReached", MEMORIES_QUOTA, REASON_NETWORK_QUOTA, false },
    { "StaticPublicIPCountLimitReached", MEMORIES_QUOTA, REASON_NETWORK_QUOTA, false },
    { "StandardSkuPublicIPCountLimitReached", MEMORIES_QUOTA, REASON_NETWORK_QUOTA, false },
    { "ResourceCountExceedsLimit", MEMORIES_QUOTA, REASON_NETWORK_QUOTA, false },
    { "ResourceCountExceedsLimitDueToTemplate", MEMORIES_QUOTA, REASON_NETWORK_QUOTA, false },
    { "VnetCountLimitReached", MEMORIES_QUOTA, REASON_NETWORK_QUOTA, false },
    { "SubnetIsFull", MEMORIES_QUOTA, REASON_NETWORK_QUOTA, false },
    /* Another change of the object, or of one that it needs, is in progress. The first one comes with the status
     * 429. */
    { "RetryableErrorDueToAnotherOperation", MEMORIES_TRANSIENT, REASON_BUSY, false },
    { "AnotherOperationInProgress", MEMORIES_TRANSIENT, REASON_BUSY, false },
    { "ConflictingConcurrentWriteNotAllowed", MEMORIES_TRANSIENT, REASON_BUSY, false },
    { "OperationPreempted", MEMORIES_TRANSIENT, REASON_BUSY, false },
    { "CanceledAndSupersededDueToAnotherOperation", MEMORIES_TRANSIENT, REASON_BUSY, false },
    { "ReferencedResourceNotProvisioned", MEMORIES_TRANSIENT, REASON_BUSY, false },
    { "DeploymentActive", MEMORIES_TRANSIENT, REASON_BUSY, false },
    { "DeploymentActiveAndUneditable", MEMORIES_TRANSIENT, REASON_BUSY, false },
    { "ResourceGroupBeingDeleted", MEMORIES_TRANSIENT, REASON_BUSY, false },
    { "NicReservedForAnotherVm", MEMORIES_TRANSIENT, REASON_RESERVED, false },
    /* Temporary failures */
    { "RetryableError", MEMORIES_TRANSIENT, REASON_NONE, false },
    { "NetworkingInternalOperationError", MEMORIES_TRANSIENT, REASON_NONE, false },
    { "PrincipalNotFound", MEMORIES_TRANSIENT, REASON_NONE, false }, /* an identity that was made a moment ago */
    { "InternalServerError", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "InternalError", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "InternalExecutionError", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "ServiceUnavailable", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "ServerTimeout", MEMORIES_TRANSIENT, REASON_NONE, true },
    { "GatewayTimeout", MEMORIES_TRANSIENT, REASON_NONE, true },
    /* The object exists, or does not exist */
    { "ConditionNotMet", MEMORIES_CONFLICT, REASON_STALE, false },
    { "PreconditionFailed", MEMORIES_CONFLICT, REASON_STALE, false },
    { "RoleAssignmentExists", MEMORIES_CONFLICT, REASON_DUPLICATE, false },
    { "PrivateIPAddressInUse", MEMORIES_CONFLICT, REASON_TAKEN, false },
    { "PrivateIPAddressIsAllocated", MEMORIES_CONFLICT, REASON_TAKEN, false },
    { "PropertyChangeNotAllowed", MEMORIES_CONFLICT, REASON_NONE, false },
    { "ResourceNotFound", MEMORIES_NOT_FOUND, REASON_NOT_FOUND, false },
    { "ResourceGroupNotFound", MEMORIES_NOT_FOUND, REASON_NOT_FOUND, false },
    { "ParentResourceNotFound", MEMORIES_NOT_FOUND, REASON_NOT_FOUND, false },
    { "DeploymentNotFound", MEMORIES_NOT_FOUND, REASON_NOT_FOUND, false },
    { "NotFound", MEMORIES_NOT_FOUND, REASON_NOT_FOUND, true },
    /* Another object still uses it; see also find_reason */
    { "PublicIPAddressCannotBeDeleted", MEMORIES_TRANSIENT, REASON_IN_USE, false },
    { "NicInUse", MEMORIES_TRANSIENT, REASON_IN_USE, false },
    { "AttachDiskWhileBeingDetached", MEMORIES_TRANSIENT, REASON_IN_USE, false },
    { "ResourceInUse", MEMORIES_TRANSIENT, REASON_IN_USE, false },
    /* Not allowed */
    { "MissingSubscriptionRegistration", MEMORIES_DENIED, REASON_SERVICE_OFF, false },
    { "SubscriptionNotRegistered", MEMORIES_DENIED, REASON_SERVICE_OFF, false },
    { "SubscriptionNotRegisteredForFeature", MEMORIES_DENIED, REASON_FEATURE, false },
    { "ScopeLocked", MEMORIES_DENIED, REASON_LOCKED, false },
    { "RequestDisallowedByPolicy", MEMORIES_DENIED, REASON_POLICY, false },
    { "RequestDisallowedByAzure", MEMORIES_DENIED, REASON_POLICY, false },
    { "SubscriptionNotFound", MEMORIES_DENIED, REASON_SUBSCRIPTION, false },
    { "InvalidSubscriptionId", MEMORIES_INVALID, REASON_SUBSCRIPTION, false },
    { "ReadOnlyDisabledSubscription", MEMORIES_DENIED, REASON_SUBSCRIPTION, false },
    { "InvalidAuthenticationToken", MEMORIES_DENIED, REASON_CREDENTIALS, false },
    { "InvalidAuthenticationTokenTenant", MEMORIES_DENIED, REASON_CREDENTIALS, false },
    { "ExpiredAuthenticationToken", MEMORIES_DENIED, REASON_CREDENTIALS, false },
    { "AuthenticationFailed", MEMORIES_DENIED, REASON_CREDENTIALS, false },
    { "InvalidTokenError", MEMORIES_DENIED, REASON_CREDENTIALS, false },
    { "LinkedAuthorizationFailed", MEMORIES_DENIED, REASON_PERMISSION, false },
    { "AuthorizationFailed", MEMORIES_DENIED, REASON_PERMISSION, false },
    { "InsufficientAccessError", MEMORIES_DENIED, REASON_PERMISSION, false },
    { "Forbidden", MEMORIES_DENIED, REASON_PERMISSION, true },
    /* General codes, whose details tell what went wrong */
    { "DeploymentFailed", MEMORIES_FAILED, REASON_NONE, true },
    { "ResourceDeploymentFailure", MEMORIES_FAILED, REASON_NONE, true },
    { "InvalidTemplateDeployment", MEMORIES_INVALID, REASON_NONE, true },
    { "MultipleErrorsOccurred", MEMORIES_FAILED, REASON_NONE, true },
    { "Conflict", MEMORIES_CONFLICT, REASON_NONE, true },
    { "BadRequest", MEMORIES_INVALID, REASON_NONE, true },
    { "BadArgumentError", MEMORIES_INVALID, REASON_NONE, true },
};

static const struct reason *find_reason(const char *name)
{
    /* "InUseSubnetCannotBeDeleted", "InUseNetworkSecurityGroupCannotBeDeleted", … */
    static const struct reason in_use = { "InUse…", MEMORIES_TRANSIENT, REASON_IN_USE, false };
    const struct reason *reason = reason_find(reasons, ARRAY_COUNT(reasons), name);
    return reason || !name || strncmp(name, "InUse", 5) ? reason : &in_use;
}

bool azure_failure_is_no_image(const struct memories_error_detail *error)
{
    AUTO_FREE char *name = error->cause ? strndup(error->cause, strcspn(error->cause, ":")) : NULL;
    const struct reason *reason = find_reason(name);
    return reason && reason->kind == REASON_IMAGE;
}

bool azure_failure_is_machine_off(const struct memories_error_detail *error)
{
    return error->code == MEMORIES_CONFLICT && error->cause && strcasestr(error->cause, "is not running");
}

/* ---- Reading ---- */

/* The parts of an error that are used, borrowed from it. */
struct complaint {
    const struct reason *reason; /* the most specific one; NULL: none is known */
    const char *name;            /* its name, or a name that is not in the table */
    const char *message, *target;
    int depth;           /* of the error that has them */
    json_object *parsed; /* [errors that were text within another]; owned */
};

/* How much a name tells: general ones least, then names that are not in the table, then specific ones. */
static int worth(const char *name, const struct reason *reason)
{
    return !name ? 0 : !reason ? 2 : reason->is_general ? 1 : 3;
}

/* Among equally specific error codes the first one counts; among general ones, the innermost. */
static void consider(struct complaint *complaint, json_object *error, int depth)
{
    const char *name = json_get_string(error, "code"), *message = json_get_string(error, "message");
    const struct reason *reason = find_reason(name);
    int new = worth(name, reason), old = worth(complaint->name, complaint->reason);
    if (!old && !complaint->message) /* it may be the only information */
        complaint->message = message;
    if (new < old || (new == old && (new != 1 || depth <= complaint->depth)))
        return;
    complaint->name = name;
    complaint->reason = reason;
    complaint->depth = depth;
    complaint->message = message && *message ? message : complaint->message;
    complaint->target = json_get_string(error, "target");
}

/* An error that is the text of another one's message; NULL: the message is plain text. */
static json_object *parse_message(struct complaint *complaint, json_object *error)
{
    const char *message = json_get_string(error, "message");
    message = message ? message + strspn(message, " \r\n") : "";
    json_object *inner = *message == '{' ? json_tokener_parse(message) : NULL;
    if (inner && !complaint->parsed)
        complaint->parsed = json_object_new_array();
    return inner && !json_add(complaint->parsed, inner) ? inner : NULL;
}

/* `error`: {"code", "message", "target", "details", "innererror"}, or with that in a member "error". */
static void read_error(struct complaint *complaint, json_object *error, int depth)
{
    json_object *outer = json_get_object(error, "error"), *details;
    error = outer ? outer : error;
    if (!error || depth > DEPTH_MAX)
        return;
    json_object *text = parse_message(complaint, error);
    consider(complaint, error, depth);
    if (text)
        read_error(complaint, text, depth + 1);
    details = json_get_array(error, "details");
    json_each(details, detail)
        read_error(complaint, detail, depth + 1);
    read_error(complaint, json_get_object(error, "innererror"), depth + 1);
}

/* ---- Judging ---- */

static bool says(const struct complaint *complaint, const char *text)
{
    return complaint->message && strcasestr(complaint->message, text);
}

/* An operation that has failed has no status. A precondition that fails means that the object exists. */
static int32_t code_of_status(int32_t status)
{
    return !status ? MEMORIES_FAILED : status == 412 ? MEMORIES_CONFLICT : reason_code_of_status(status);
}

/* Some codes mean several things, which the status or the message tells apart. */
static int32_t judge(const struct complaint *complaint, int32_t status, unsigned *kind)
{
    const struct reason *reason = complaint->reason;
    *kind = reason ? reason->kind : status == 401 ? REASON_CREDENTIALS : REASON_NONE;
    if (status == 429 && *kind != REASON_BUSY)
        return MEMORIES_THROTTLED;
    if (*kind == REASON_POLICY && (status == 401 || says(complaint, "MFA")))
        *kind = REASON_MFA;
    /* A disk may count as attached for a moment after its machine is gone. */
    if (says(complaint, " is attached to VM ") || says(complaint, " being attached to VM ") ||
        says(complaint, " is already owned by VM ")) {
        *kind = REASON_IN_USE;
        return MEMORIES_TRANSIENT;
    }
    if (complaint->name && !strcmp(complaint->name, "OperationNotAllowed"))
        return says(complaint, "quota") || says(complaint, "exceed") ? MEMORIES_QUOTA : MEMORIES_CONFLICT;
    bool is_busy = says(complaint, "preempted by a more recent operation") || says(complaint, "concurrent request");
    if ((!reason || reason->is_general) && is_busy) {
        *kind = REASON_BUSY;
        return MEMORIES_TRANSIENT;
    }
    return reason ? reason->code : code_of_status(status);
}

/* ---- Telling ---- */

/* The part of the message between `before` and `end`; NULL: there is none. */
static const char *cut(struct memories_call *call, const char *message, const char *before, char end)
{
    const char *place = message ? strcasestr(message, before) : NULL;
    const char *begin = place ? place + strlen(before) : NULL, *stop = begin ? strchr(begin, end) : NULL;
    return stop && stop > begin ? plugin_format(call, "%.*s", (int)(stop - begin), begin) : NULL;
}

/* " --subscription S" for the subscription that the request is about; "" without one. */
static const char *option_of(struct memories_call *call, const char *path)
{
    const char *id = path ? strcasestr(path, "/subscriptions/") : NULL;
    size_t length = id ? strcspn(id + strlen("/subscriptions/"), "/?") : 0;
    return length ? plugin_format(call, " --subscription %.*s", (int)length, id + strlen("/subscriptions/")) : "";
}

const char *azure_failure_provider(struct memories_call *call, const struct memories_error_detail *error)
{
    return cut(call, error->cause, "namespace '", '\'');
}

static const char *hint_of_registration(struct memories_call *call, const struct complaint *complaint,
                                        const char *option)
{
    const char *name = cut(call, complaint->message, "namespace '", '\'');
    name = name ? name : complaint->target ? complaint->target : "Microsoft.Compute";
    return plugin_format(call,
                         "register the resource provider, which takes a few minutes: az provider register "
                         "--namespace %s%s",
                         name, option);
}

/* az keeps a token for each scope, so the command names the one that is asked for here. */
const char *azure_mfa_hint(struct memories_call *call, const char *audience, const char *challenge)
{
    const char *claims = cut(call, challenge, "claims=\"", '"');
    if (!claims || claims[strspn(claims, BASE64_CHARACTERS)])
        claims = MFA_CLAIMS;
    return plugin_format(call,
                         "sign in with MFA (az 2.76 or later): az login --scope %s/.default --claims-challenge %s",
                         audience ? audience : "https://management.azure.com", claims);
}

static const char *hint_of_denial(struct memories_call *call, const struct complaint *complaint)
{
    /* A refusal for a linked object first names the action that is allowed, and then the one that is not. */
    const char *missing = complaint->message ? strcasestr(complaint->message, "not have ") : NULL;
    const char *action = cut(call, missing ? missing : complaint->message, "perform action '", '\'');
    if (!action)
        action = cut(call, complaint->message, "perform action(s) '", '\'');
    return action ? plugin_format(call,
                                  "the caller needs a role with the action %s, and a new role takes effect after a "
                                  "few minutes; to list all missing actions, run: memories doctor azure",
                                  action)
                  : "to see which identity is in use and which permissions it lacks, run: memories doctor azure";
}

static const char *hint_of(struct memories_call *call, const struct azure_failure_place *place,
                           const struct complaint *complaint, int32_t code, unsigned kind)
{
    const char *option = option_of(call, place->path);
    if (!option)
        return NULL;
    if (says(complaint, "Change in disk property of VM of size"))
        return "with this vm_size, disks can be changed only while the machine is deallocated: run "
               "`memories stop`, then `memories update`, then `memories start`";
    switch (kind) {
    case REASON_SERVICE_OFF:
        return hint_of_registration(call, complaint, option);
    case REASON_FEATURE:
        return plugin_format(call, "list the enabled features with: az feature list%s --output table", option);
    case REASON_LOCKED:
        return plugin_format(call,
                             "ask the owner of the resource lock, or remove the lock; to find the lock, run: az lock "
                             "list%s",
                             option);
    case REASON_MFA:
        return azure_mfa_hint(call, place->audience, place->challenge);
    case REASON_POLICY:
        return "an Azure policy forbids this operation: ask the subscription's administrator";
    case REASON_SUBSCRIPTION:
        return "see which subscriptions you may use: az account list --output table";
    case REASON_CREDENTIALS:
        return "check the credentials with: memories doctor azure";
    case REASON_IMAGE:
        return "choose an image from the output of: az vm image list --all --offer ubuntu-24_04-lts";
    case REASON_NETWORK_QUOTA:
        return plugin_format(call,
                             "delete unused resources; to see limits and usage, run: az network list-usages%s "
                             "--output table --location REGION",
                             option);
    default:
        break;
    }
    switch (code) {
    case MEMORIES_DENIED:
        return hint_of_denial(call, complaint);
    case MEMORIES_QUOTA:
        return plugin_format(call,
                             "delete unused resources, or ask Microsoft for a higher quota; to see limits and usage, "
                             "run: az vm list-usage%s --output table --location REGION",
                             option);
    case MEMORIES_CAPACITY:
        return "try again later, or choose another zone or vm_size";
    default:
        return NULL;
    }
}

static struct memories_error_detail tell(struct memories_call *call, const struct azure_failure_place *place,
                                         const struct complaint *complaint, int32_t status, unsigned *reason)
{
    unsigned kind;
    int32_t code = judge(complaint, status, &kind);
    const char *name = complaint->name ? complaint->name : "no reason is given";
    if (!complaint->name && status)
        name = plugin_format(call, "HTTP status %d", status);
    struct memories_error_detail error = {
        .size = sizeof error,
        .code = code,
        .http_status = status,
        .retry_after_ms = kind == REASON_RESERVED ? RESERVED_MS
                          : kind == REASON_BUSY   ? BUSY_MS
                                                  : 0,
        .message = plugin_format(call, "%s", place->what),
        .cause = plugin_format(call, "%s%s%s", name, complaint->message ? ": " : "",
                               complaint->message ? complaint->message : ""),
        .hint = hint_of(call, place, complaint, code, kind),
    };
    *reason = kind == REASON_IN_USE ? kind : complaint->reason ? complaint->reason->kind : REASON_NONE;
    return name && error.message && error.cause ? error : rest_out_of_memory();
}

struct memories_error_detail azure_failure_of_reply(struct memories_call *call, const struct azure_failure_place *place,
                                                    json_object *document, int32_t status, unsigned *reason)
{
    struct complaint complaint = { 0 };
    read_error(&complaint, document, 0);
    struct memories_error_detail error = tell(call, place, &complaint, status, reason);
    json_object_put(complaint.parsed);
    return error;
}

/* ---- Operations ---- */

const char *azure_state_of(json_object *document)
{
    const char *state = json_get_string(document, "status");
    return state ? state : json_get_string(json_get_object(document, "properties"), "provisioningState");
}

static bool has_failed(const char *state)
{
    return state && (!strcasecmp(state, "Failed") || !strcasecmp(state, "Canceled") || !strcasecmp(state, "Cancelled"));
}

bool azure_state_goes_on(const char *state)
{
    return state && strcasecmp(state, "Succeeded") != 0 && !has_failed(state);
}

struct memories_error_detail azure_operation_error(struct memories_call *call, json_object *document, unsigned *reason)
{
    const char *state = azure_state_of(document), *id = json_get_string(document, "id");
    json_object *properties = json_get_object(document, "properties");
    struct complaint complaint = { 0 };
    *reason = REASON_NONE;
    if (!has_failed(state))
        return (struct memories_error_detail){ .size = sizeof(struct memories_error_detail) };
    const char *what = plugin_format(call, "%s ended in the state %s", id ? id : "the operation", state);
    const struct azure_failure_place place = { .what = what ? what : "", .path = id };
    read_error(&complaint, json_get_object(document, "error"), 0);
    read_error(&complaint, json_get_object(properties, "error"), 0);
    /* Each operation of a deployment contains the answer that its resource got. */
    read_error(&complaint, json_get_object(properties, "statusMessage"), 0);
    struct memories_error_detail error = tell(call, &place, &complaint, 0, reason);
    json_object_put(complaint.parsed);
    return error;
}
