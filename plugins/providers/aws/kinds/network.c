/* network.c - a deployment's own network: VPC, subnets, the ways out of it */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/kinds/kinds.h"
#include "plugins/providers/aws/objects/objects.h"
#include "sdk/kit/plugin.h"

/* ---- VPC ---- */

bool public_access_is_blocked(json_object *network)
{
    const char *mode = json_get_string(json_get_object(network, "blockPublicAccessStates"), "internetGatewayBlockMode");
    return mode && strcmp(mode, "off") != 0;
}

static const struct holder vpc_holders[] = {
    { "id", "vpc-id", HOLDERS_INTERFACES },
    { "id", "vpc-id", "DescribeSubnets", "subnetSet", "subnetId", "subnet" },
    { "id", "vpc-id", HOLDERS_GROUPS },
    { "id", "vpc-id", "DescribeRouteTables", "routeTableSet", "routeTableId", "route table" },
    { "id", "attachment.vpc-id", "DescribeInternetGateways", "internetGatewaySet", "internetGatewayId",
      "internet gateway" },
    { 0 },
};

const struct kind kind_vpc = {
    .type = "aws.vpc",
    .tag_type = "vpc",
    .list = LIST_VPCS,
    .service = &aws_ec2,
    .create = "CreateVpc",
    .destroy = "DeleteVpc",
    .created_with = { { "CidrBlock", "cidr" } },
    .deleted_by = { { "VpcId", "id" } },
    .id_member = "vpcId",
    .reply_member = "vpc",
    .holders = vpc_holders,
    .compared = { { "cidrBlock", "cidr" } },
};

/* ---- Internet gateway ---- */

const struct kind kind_internet_gateway = {
    .type = "aws.internet_gateway",
    .tag_type = "internet-gateway",
    .list = LIST_GATEWAYS,
    .service = &aws_ec2,
    .create = "CreateInternetGateway",
    .destroy = "DeleteInternetGateway",
    .deleted_by = { { "InternetGatewayId", "id" } },
    .id_member = "internetGatewayId",
    .reply_member = "internetGateway",
};

/* ---- Its attachment ---- */

static const struct holder attachment_holders[] = { { "vpc", "vpc-id", HOLDERS_INTERFACES }, { 0 } };

const struct kind kind_internet_gateway_attachment = {
    .type = "aws.internet_gateway_attachment",
    .list = LIST_GATEWAYS,
    .service = &aws_ec2,
    .create = "AttachInternetGateway",
    .destroy = "DetachInternetGateway",
    .created_with = { { "InternetGatewayId", "gateway" }, { "VpcId", "vpc" } },
    .deleted_by = { { "InternetGatewayId", "gateway" }, { "VpcId", "vpc" } },
    .kept = { "gateway", "vpc" },
    .found_by = { "internetGatewayId", "gateway" },
    .part_in = "attachmentSet",
    .part_by = { "vpcId", "vpc" },
    .holders = attachment_holders,
};

/* ---- Subnet ---- */

static const struct holder subnet_holders[] = { { "id", "subnet-id", HOLDERS_INTERFACES }, { 0 } };

const struct kind kind_subnet = {
    .type = "aws.subnet",
    .tag_type = "subnet",
    .is_sole = true,
    .list = LIST_SUBNETS,
    .service = &aws_ec2,
    .create = "CreateSubnet",
    .destroy = "DeleteSubnet",
    .created_with = { { "VpcId", "vpc" }, { "CidrBlock", "cidr" }, { "AvailabilityZone", "zone" } },
    .deleted_by = { { "SubnetId", "id" } },
    .id_member = "subnetId",
    .reply_member = "subnet",
    .holders = subnet_holders,
    .compared = { { "cidrBlock", "cidr" }, { "availabilityZone", "zone" } },
};

/* ---- Route tables ---- */

const struct kind kind_route_table = {
    .type = "aws.route_table",
    .tag_type = "route-table",
    .has_token = true,
    .list = LIST_TABLES,
    .listed_by = "vpc",
    .service = &aws_ec2,
    .create = "CreateRouteTable",
    .destroy = "DeleteRouteTable",
    .created_with = { { "VpcId", "vpc" } },
    .deleted_by = { { "RouteTableId", "id" } },
    .id_member = "routeTableId",
    .told = { "vpcId", "vpc" },
    .reply_member = "routeTable",
};

/* The table that comes with the VPC, and goes with it: it is found, not made. NULL: it is not among these. */
static json_object *main_table_among(json_object *tables, const struct object *object)
{
    json_each(tables, table)
        if (json_says(table, "vpcId", object_text(object, "vpc")) &&
            json_find(json_get(table, "associationSet"), "main", "true"))
            return table;
    return NULL;
}

static int32_t main_table_create(struct objects *objects)
{
    static const struct memories_error_detail hidden = {
        .size = sizeof hidden, .code = MEMORIES_TRANSIENT, .message = "AWS does not list the VPC's main route table yet"
    };
    struct object *object = &objects->items[0]; /* a deployment has one */
    AUTO_JSON json_object *parameters = json_object_new_object();
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    if (aws_add_filter(parameters, "vpc-id", object_text(object, "vpc")) ||
        aws_add_filter(parameters, "association.main", "true"))
        return plugin_no_memory(objects->call);
    int32_t code = objects_request(objects, &aws_ec2, "DescribeRouteTables", parameters, &reply);
    json_object *table = main_table_among(json_get_array(reply.document, "routeTableSet"), object);
    if (!code && reply.error.code)
        object_fail(objects, object, &reply.error);
    else if (!code && table)
        object_answer_new(objects, object, MEMORIES_STATE_READY, kind_outputs(object, table), 0);
    else if (!code)
        object_fail_unsettled(objects, object, &hidden);
    return code;
}

static json_object *main_table_find(const struct snapshot *snapshot, const struct object *object)
{
    return main_table_among(snapshot->lists[LIST_TABLES].items, object);
}

const struct kind kind_main_route_table = {
    .type = "aws.main_route_table",
    .list = LIST_TABLES,
    .listed_by = "vpc",
    .create = "DescribeRouteTables", /* as it is counted beforehand */
    .id_member = "routeTableId",
    .told = { "vpcId", "vpc" },
    .find = main_table_find,
    .create_all = main_table_create,
};

/* ---- Routes ---- */

const struct kind kind_route = {
    .type = "aws.route",
    .list = LIST_TABLES,
    .listed_by = "vpc",
    .service = &aws_ec2,
    .create = "CreateRoute",
    .destroy = "DeleteRoute",
    .created_with = { { "RouteTableId", "table" },
                      { "DestinationCidrBlock", "destination" },
                      { "GatewayId", "gateway" },
                      { "NatGatewayId", "nat" } },
    .deleted_by = { { "RouteTableId", "table" }, { "DestinationCidrBlock", "destination" } },
    .kept = { "vpc", "table", "destination" },
    .found_by = { "routeTableId", "table" },
    .part_in = "routeSet",
    .part_by = { "destinationCidrBlock", "destination" },
};

/* ---- Subnets' ties to route tables ---- */

/* The list has another name for the id than the reply to its creation. */
static int association_tell(json_object *seen, json_object *outputs)
{
    const char *id = json_get_string(seen, "routeTableAssociationId");
    return json_set_string(outputs, "id", id ? id : json_get_string(seen, "associationId"));
}

const struct kind kind_route_table_association = {
    .type = "aws.route_table_association",
    .list = LIST_TABLES,
    .listed_by = "vpc",
    .service = &aws_ec2,
    .create = "AssociateRouteTable",
    .destroy = "DisassociateRouteTable",
    .created_with = { { "RouteTableId", "table" }, { "SubnetId", "subnet" } },
    .deleted_by = { { "AssociationId", "id" } },
    .kept = { "vpc", "table", "subnet" },
    .tell = association_tell,
    .found_by = { "routeTableId", "table" },
    .part_in = "associationSet",
    .part_by = { "subnetId", "subnet" },
};

/* ---- Elastic IP addresses: of the NAT gateway, and the static addresses of nodes ---- */

static int address_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    return json_set_string(parameters, "Domain", "vpc");
}

const struct kind kind_elastic_ip = {
    .type = "aws.elastic_ip",
    .tag_type = "elastic-ip",
    .list = LIST_ADDRESSES,
    .service = &aws_ec2,
    .create = "AllocateAddress",
    .destroy = "ReleaseAddress",
    .is_denied_in_use = true, /* for a moment after its NAT gateway or instance was deleted */
    .fill = address_fill,
    .deleted_by = { { "AllocationId", "id" } },
    .id_member = "allocationId",
    .told = { "publicIp", "public_ip" },
};

/* ---- The way out of private subnets ---- */

static void nat_look(const struct snapshot *snapshot, const struct object *object, struct observed *observed)
{
    json_object *nat = kind_find(snapshot, object);
    const char *state = json_get_string(nat, "state");
    if (state && !strcmp(state, "deleted"))
        observed->reason_code = state;
    if (state && !strcmp(state, "failed")) { /* it is not billed, and AWS deletes it by itself */
        observed->reason_code = json_get_string_or(nat, "failureCode", state);
        observed->reason = json_get_string(nat, "failureMessage");
    }
    if (!state || observed->reason_code)
        return;
    kind_observe(object, nat, observed);
    if (!strcmp(state, "pending") || !strcmp(state, "deleting"))
        observed->state = MEMORIES_STATE_PENDING;
}

const struct kind kind_nat_gateway = {
    .type = "aws.nat_gateway",
    .tag_type = "natgateway",
    .has_token = true,
    .list = LIST_NATS,
    .service = &aws_ec2,
    .create = "CreateNatGateway",
    .destroy = "DeleteNatGateway",
    .takes_time = true,
    .created_with = { { "PrivateIpAddress", "address" }, { "SubnetId", "subnet" }, { "AllocationId", "allocation" } },
    .deleted_by = { { "NatGatewayId", "id" } },
    .id_member = "natGatewayId",
    .reply_member = "natGateway",
    .look = nat_look,
};
