/* failure.c - what went wrong with a request to AWS, in the words of the ABI, see failure.h */
#include "plugins/providers/aws/api/failure.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "plugins/common/cloud/api/reason.h"

static const struct reason reasons[] = {
    /* Rates */
    { "RequestLimitExceeded", MEMORIES_THROTTLED, 0, false },
    { "EC2ThrottledException", MEMORIES_THROTTLED, 0, false },
    { "Throttling", MEMORIES_THROTTLED, 0, false },
    { "ThrottlingException", MEMORIES_THROTTLED, 0, false },
    { "ThrottledException", MEMORIES_THROTTLED, 0, false },
    { "RequestThrottled", MEMORIES_THROTTLED, 0, false },
    { "RequestThrottledException", MEMORIES_THROTTLED, 0, false },
    { "TooManyRequestsException", MEMORIES_THROTTLED, 0, false },
    { "BandwidthLimitExceeded", MEMORIES_THROTTLED, 0, false },
    { "SlowDown", MEMORIES_THROTTLED, 0, false },
    { "PriorRequestNotComplete", MEMORIES_THROTTLED, 0, false },
    { "ProvisionedThroughputExceededException", MEMORIES_THROTTLED, 0, false },
    /* No room here now */
    { "InsufficientInstanceCapacity", MEMORIES_CAPACITY, 0, false },
    { "InsufficientHostCapacity", MEMORIES_CAPACITY, 0, false },
    { "InsufficientCapacity", MEMORIES_CAPACITY, 0, false },
    { "InsufficientReservedInstanceCapacity", MEMORIES_CAPACITY, 0, false },
    { "InsufficientAddressCapacity", MEMORIES_CAPACITY, 0, false },
    { "InsufficientVolumeCapacity", MEMORIES_CAPACITY, 0, false },
    { "InsufficientFreeAddressesInSubnet", MEMORIES_CAPACITY, 0, false },
    { "Unsupported", MEMORIES_CAPACITY, 0, false },
    /* Quotas */
    { "VcpuLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "InstanceLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "MaxSpotInstanceCountExceeded", MEMORIES_QUOTA, 0, false },
    { "VolumeLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "VolumeModificationRateExceeded", MEMORIES_QUOTA, 0, false },
    { "MaxIOPSLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "AddressLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "VpcLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "SubnetLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "InternetGatewayLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "NatGatewayLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "RouteTableLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "RouteLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "SecurityGroupLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "RulesPerSecurityGroupLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "SecurityGroupsPerInterfaceLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "AttachmentLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "TagLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "ResourceLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "LimitExceeded", MEMORIES_QUOTA, 0, false },
    { "LimitExceededException", MEMORIES_QUOTA, 0, false },
    { "TopicLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "SubscriptionLimitExceeded", MEMORIES_QUOTA, 0, false },
    { "FreeTierRestrictionError", MEMORIES_QUOTA, 0, false },
    { "PendingVerification", MEMORIES_QUOTA, 0, false },
    { "TooManyLoadBalancers", MEMORIES_QUOTA, 0, false },
    { "TooManyTargetGroups", MEMORIES_QUOTA, 0, false },
    { "TooManyListeners", MEMORIES_QUOTA, 0, false },
    { "TooManyTargets", MEMORIES_QUOTA, 0, false },
    { "TooManyRegistrationsForTargetId", MEMORIES_QUOTA, 0, false },
    /* Not allowed */
    { "UnauthorizedOperation", MEMORIES_DENIED, 0, false },
    { "AccessDenied", MEMORIES_DENIED, 0, false },
    { "AccessDeniedException", MEMORIES_DENIED, 0, false },
    { "OptInRequired", MEMORIES_DENIED, 0, false },
    { "AuthFailure", MEMORIES_DENIED, FAILURE_CLOCK | FAILURE_CREDENTIALS | FAILURE_UNKNOWN_KEY, false },
    { "UnrecognizedClientException", MEMORIES_DENIED, FAILURE_CREDENTIALS | FAILURE_UNKNOWN_KEY, false },
    { "InvalidClientTokenId", MEMORIES_DENIED, FAILURE_CREDENTIALS | FAILURE_UNKNOWN_KEY, false },
    { "MissingAuthenticationToken", MEMORIES_DENIED, 0, false },
    { "MissingAuthenticationTokenException", MEMORIES_DENIED, 0, false },
    { "IncompleteSignature", MEMORIES_DENIED, 0, false },
    { "InvalidSignatureException", MEMORIES_DENIED, FAILURE_CLOCK, false },
    { "SignatureDoesNotMatch", MEMORIES_DENIED, FAILURE_CLOCK, false },
    { "ExpiredToken", MEMORIES_DENIED, FAILURE_CREDENTIALS, false },
    { "ExpiredTokenException", MEMORIES_DENIED, FAILURE_CREDENTIALS, false },
    { "RequestExpired", MEMORIES_DENIED, FAILURE_CLOCK | FAILURE_CREDENTIALS, false },
    { "RequestTimeTooSkewed", MEMORIES_DENIED, FAILURE_CLOCK, false },
    { "RequestInTheFuture", MEMORIES_DENIED, FAILURE_CLOCK, false },
    { "InvalidIdentityToken", MEMORIES_DENIED, 0, false },
    { "OperationNotPermitted", MEMORIES_DENIED, 0, false },
    /* What may pass */
    { "InternalError", MEMORIES_TRANSIENT, 0, false },
    { "InternalFailure", MEMORIES_TRANSIENT, 0, false },
    { "InternalServiceError", MEMORIES_TRANSIENT, 0, false },
    { "InternalServiceFault", MEMORIES_TRANSIENT, 0, false },
    { "ServiceUnavailable", MEMORIES_TRANSIENT, 0, false },
    { "Unavailable", MEMORIES_TRANSIENT, 0, false },
    { "RequestTimeout", MEMORIES_TRANSIENT, 0, false },
    { "RequestTimeoutException", MEMORIES_TRANSIENT, 0, false },
    { "OperationAbortedException", MEMORIES_TRANSIENT, 0, false },
    { "ServiceUnavailableException", MEMORIES_TRANSIENT, 0, false },
    { "ServiceException", MEMORIES_TRANSIENT, 0, false },
    { "IDPCommunicationError", MEMORIES_TRANSIENT, 0, false },
    /* Something is on its way to a state that allows it. */
    { "DependencyViolation", MEMORIES_TRANSIENT, FAILURE_IN_USE, false },
    { "IncorrectInstanceState", MEMORIES_TRANSIENT, 0, false },
    { "IncorrectState", MEMORIES_TRANSIENT, 0, false },
    { "DeleteConflict", MEMORIES_TRANSIENT, FAILURE_IN_USE, false },
    { "ConcurrentModification", MEMORIES_TRANSIENT, 0, false },
    { "ConcurrentModificationException", MEMORIES_TRANSIENT, 0, false },
    { "EntityTemporarilyUnmodifiable", MEMORIES_TRANSIENT, 0, false },
    { "ResourceInUse", MEMORIES_TRANSIENT, FAILURE_IN_USE, false },
    /* There, or not there */
    { "NatGatewayNotFound", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "NoSuchEntity", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "ResourceNotFoundException", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "ResourceNotFound", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "NotFound", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "Gateway.NotAttached", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "ParameterNotFound", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "NoSuchResourceException", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "LoadBalancerNotFound", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "TargetGroupNotFound", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "ListenerNotFound", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "SubnetNotFound", MEMORIES_NOT_FOUND, FAILURE_NOT_FOUND, false },
    { "InvalidGroup.Duplicate", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "InvalidPermission.Duplicate", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "InvalidKeyPair.Duplicate", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "RouteAlreadyExists", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "Resource.AlreadyAssociated", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "InvalidSubnet.Conflict", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "InvalidIPAddress.InUse", MEMORIES_CONFLICT, FAILURE_DUPLICATE | FAILURE_IN_USE | FAILURE_TAKEN, false },
    { "VolumeInUse", MEMORIES_CONFLICT, FAILURE_IN_USE, false },
    { "IncorrectModificationState", MEMORIES_CONFLICT, 0, false },
    { "EntityAlreadyExists", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "ResourceAlreadyExistsException", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "IdempotentParameterMismatch", MEMORIES_CONFLICT, FAILURE_DUPLICATE | FAILURE_OTHER_REQUEST, false },
    { "DuplicateLoadBalancerName", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "DuplicateTargetGroupName", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "DuplicateListener", MEMORIES_CONFLICT, FAILURE_DUPLICATE, false },
    { "InvalidGroup.InUse", MEMORIES_INVALID, FAILURE_IN_USE, false },
};

bool failure_is(const char *code, unsigned kinds)
{
    const struct reason *reason = reason_find(reasons, ARRAY_COUNT(reasons), code);
    if (reason)
        return reason->kind & kinds;
    return code && kinds & FAILURE_NOT_FOUND && text_equals(strrchr(code, '.'), ".NotFound");
}

bool failure_is_no_image(const char *code, const char *text)
{
    return code && (!strncmp(code, "InvalidAMIID.", strlen("InvalidAMIID.")) ||
                    (!strcmp(code, "AuthFailure") && text && strstr(text, "for images")));
}

bool failure_is_plan(const char *code, const char *text)
{
    return code && (!strcmp(code, "FreeTierRestrictionError") ||
                    (text && strstr(text, "instance type is not eligible for Free Tier")));
}

bool failure_is_former_type(const char *text)
{
    return text && strstr(text, "LaunchPlan instance type does not match");
}

bool failure_is_no_balancers(const char *text)
{
    return text && strstr(text, "does not support creating load balancers");
}

/* An instance whose disks can't be decrypted ends with one of these state reasons. */
static bool is_disk_key(const char *reason)
{
    return text_begins_with(reason, "Client.InternalError") || text_begins_with(reason, "Client.InvalidKMSKey");
}

int32_t failure_code(const char *code, int32_t status)
{
    const struct reason *reason = reason_find(reasons, ARRAY_COUNT(reasons), code);
    if (reason)
        return reason->code;
    if (failure_is(code, FAILURE_NOT_FOUND))
        return MEMORIES_NOT_FOUND;
    if (status == 429)
        return MEMORIES_THROTTLED;
    if (status >= 500)
        return MEMORIES_TRANSIENT;
    return status == 401 || status == 403 ? MEMORIES_DENIED : MEMORIES_INVALID;
}

int32_t failure_of_reason(const char *reason)
{
    bool is_clients = text_begins_with(reason, "Client.");
    if (is_disk_key(reason))
        return MEMORIES_DENIED;
    int32_t code =
        failure_code(is_clients || text_begins_with(reason, "Server.") ? strchr(reason, '.') + 1 : reason, 400);
    switch (code) {
    case MEMORIES_THROTTLED:
    case MEMORIES_TRANSIENT:
    case MEMORIES_CAPACITY:
        return is_clients ? MEMORIES_FAILED : MEMORIES_CAPACITY;
    case MEMORIES_INVALID:
    case MEMORIES_NOT_FOUND:
        return MEMORIES_FAILED;
    default:
        return code;
    }
}

bool failure_may_pass(int32_t result)
{
    return result == MEMORIES_THROTTLED || result == MEMORIES_TRANSIENT;
}

const char *failure_hint(int32_t result, const char *code)
{
    if (failure_is(code, FAILURE_CREDENTIALS))
        return "check the credentials with: memories doctor aws";
    if (is_disk_key(code))
        return "the disks are encrypted with the account's default EBS key: enable that key, and allow the caller "
               "kms:CreateGrant, kms:Decrypt, kms:DescribeKey, kms:GenerateDataKeyWithoutPlaintext and kms:ReEncrypt*";
    if (code && !strcmp(code, "AddressLimitExceeded"))
        return "each node with network.static_ips needs an elastic IP address, and so does a NAT gateway: release "
               "unused addresses, or ask AWS for a higher quota (Service Quotas, L-0263D0A3 of ec2)";
    if (text_equals(code, "IncorrectModificationState") || text_equals(code, "VolumeModificationRateExceeded"))
        return "EC2 allows four modifications of a disk in 24 hours, each only after the previous one has finished, "
               "which can take hours (aws ec2 describe-volumes-modifications): run the command again later";
    if (code && !strcmp(code, "AvailabilityZoneNotSupported"))
        return "this zone does not support load balancers: give the nodes another `zone`";
    switch (result) {
    case MEMORIES_DENIED:
        return "docs/providers/aws.md lists the required permissions; to see which identity is in use, run: memories "
               "doctor aws";
    case MEMORIES_QUOTA:
        return "delete unused resources, or ask AWS for a higher quota (Service Quotas)";
    case MEMORIES_CAPACITY:
        return "try again later, or choose another zone or instance_type";
    default:
        return NULL;
    }
}
