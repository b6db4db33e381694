/* denial.c - tells a missing permission from an object that is not there, see objects/objects.h */
#include "plugins/providers/aws/objects/objects.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/plugin.h"

/* A parameter that names an object, and how to list this object. */
static const struct lookup {
    const char *parameter, *action, *filter, *items;
} lookups[] = {
    { "AllocationId", "DescribeAddresses", "allocation-id", "addressesSet" },
    { "AssociationId", "DescribeRouteTables", "association.route-table-association-id", "routeTableSet" },
    { "GroupId", "DescribeSecurityGroups", "group-id", "securityGroupInfo" },
    { "InternetGatewayId", "DescribeInternetGateways", "internet-gateway-id", "internetGatewaySet" },
    { "NatGatewayId", "DescribeNatGateways", "nat-gateway-id", "natGatewaySet" },
    { "RouteTableId", "DescribeRouteTables", "route-table-id", "routeTableSet" },
    { "SubnetId", "DescribeSubnets", "subnet-id", "subnetSet" },
    { "VolumeId", "DescribeVolumes", "volume-id", "volumeSet" },
    { "VpcId", "DescribeVpcs", "vpc-id", "vpcSet" },
};

/* If the list fails, the object counts as present. */
static int32_t look_up(struct objects *objects, const struct lookup *lookup, const char *id, bool *is_missing)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    if (aws_add_filter(parameters, lookup->filter, id))
        return plugin_no_memory(objects->call);
    int32_t code = objects_request(objects, &aws_ec2, lookup->action, parameters, &reply);
    *is_missing = !code && !reply.error.code && !json_count(json_get_array(reply.document, lookup->items));
    return code;
}

/* The policy has no condition for requests that create a tagged object. */
static bool may_depend_on_tags(const struct aws_request *request, const struct aws_reply *reply)
{
    return text_equals(reply->code, "UnauthorizedOperation") && !json_get(request->parameters, "TagSpecification") &&
           !strstr(request->action, "IamInstanceProfile"); /* their AssociationId is not one of a route table */
}

int32_t denial_examine(struct objects *objects, const struct aws_request *request, struct aws_reply *reply)
{
    if (!may_depend_on_tags(request, reply))
        return MEMORIES_OK;
    bool names_object = false, is_missing = false;
    for (size_t i = 0; !is_missing && i < ARRAY_COUNT(lookups); i++) {
        const char *id = json_get_string(request->parameters, lookups[i].parameter);
        int32_t code = id ? look_up(objects, &lookups[i], id, &is_missing) : MEMORIES_OK;
        if (code)
            return code;
        names_object = names_object || id;
    }
    if (is_missing) {
        reply->code = "NotFound";
        reply->error.code = MEMORIES_NOT_FOUND;
    }
    if (is_missing || !names_object)
        return MEMORIES_OK;
    return objects_request(objects, request->service, request->action, request->parameters, reply);
}
