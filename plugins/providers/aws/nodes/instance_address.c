/*
 * instance_address.c - an instance gets its static address, and loses it again; see instance.h
 *
 * A launch can't name an elastic IP address. So the instance starts with an address of AWS's choice, and the elastic
 * one takes its place as soon as the instance runs. Both requests can be repeated without harm.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "sdk/kit/plugin.h"

/* The pause before the instance is asked whether it has the address. */
#define ASSOCIATION_POLL_MS 250

/* ---- Getting it ---- */

/* AWS may not know yet of the address, of the gateway, or that the instance has left the state pending. */
static bool may_be_too_early(const char *code)
{
    return failure_is(code, FAILURE_NOT_FOUND) || text_equals(code, "InvalidInstanceID");
}

int32_t instance_associate(struct objects *objects, struct object *object, struct observed *observed)
{
    const char *wanted = json_get_string(object->inputs, "access_address");
    if (!wanted || text_equals(json_get_string(observed->outputs, "public_ip"), wanted))
        return MEMORIES_OK;
    /* The address is taken back if somebody has given it to another instance: the node's certificate contains it. */
    AUTO_JSON json_object *parameters =
        json_build(JSON_TEXT("AllocationId", json_get_string(object->inputs, "allocation")),
                   JSON_TEXT("InstanceId", json_get_string(object->outputs, "instance_id")),
                   JSON_BOOL("AllowReassociation", true));
    if (!parameters)
        return plugin_no_memory(objects->call);
    const struct aws_request request = { &aws_ec2, "AssociateAddress", parameters };
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    plugin_host->progress(objects->call, object->index, "assigning the static address");
    int32_t code = FIRST_FAILURE(objects_send(objects, &request, 1, &reply), denial_examine(objects, &request, &reply));
    if (!code && may_be_too_early(reply.code))
        object_fail_unsettled(objects, object, &reply.error);
    else if (!code && reply.error.code)
        object_fail(objects, object, &reply.error);
    observed->state = MEMORIES_STATE_PENDING;
    observed->poll_ms = ASSOCIATION_POLL_MS;
    return code;
}

/* ---- Losing it ---- */

/* An address that somebody else has given to the instance lacks the tag, and stays. */
static int32_t list_own_address(struct objects *objects, const struct object *object, struct aws_reply *reply)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    if (aws_add_filter(parameters, "instance-id", json_get_string(object->outputs, "instance_id")) |
        aws_add_filter(parameters, "tag:" TAG_DEPLOYMENT, objects->cloud->deployment))
        return plugin_no_memory(objects->call);
    return objects_request(objects, &aws_ec2, "DescribeAddresses", parameters, reply);
}

int32_t instance_disassociate(struct objects *objects, const struct object *object, const struct observed *observed,
                              struct aws_reply *reply)
{
    /* A stopped instance has no public address but an elastic one. */
    if (json_get(object->inputs, "access_address") || !json_get_string(observed->outputs, "public_ip"))
        return MEMORIES_OK;
    int32_t code = list_own_address(objects, object, reply);
    json_object *address = json_at(json_get_array(reply->document, "addressesSet"), 0);
    const char *association = json_get_string(address, "associationId");
    if (code || !association)
        return code;
    AUTO_JSON json_object *parameters = json_build(JSON_TEXT("AssociationId", association));
    code = objects_request(objects, &aws_ec2, "DisassociateAddress", parameters, reply);
    if (failure_is(reply->code, FAILURE_NOT_FOUND))
        reply->error.code = MEMORIES_OK;
    return code;
}
