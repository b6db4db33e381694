/*
 * balancer.c - a Network Load Balancer, and for each of its ports a target group and a listener
 *
 * Their requests take no tokens, and their lists show no tags. But a name exists once in an account's region, and a
 * port once at a balancer. So they are found by names that follow from the deployment's id.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/api/digest.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/aws/kinds/kinds.h"

/* A name has 32 characters at most, which an id may exceed. */
#define NAME_DIGEST_LENGTH 16

/* It takes minutes to become active. */
#define PROVISIONING_POLL_MS 5000

/* The fastest checks that AWS makes. */
#define CHECK_INTERVAL_S 5
#define CHECK_TIMEOUT_S 4
#define CHECKS_IN_A_ROW 2

const char *balancer_name(struct memories_call *call, const char *deployment)
{
    char digest[SHA256_HEX];
    if (!digest_sha256_hex(deployment, strlen(deployment), digest))
        return NULL;
    return plugin_format(call, "memories-%.*s", NAME_DIGEST_LENGTH, digest);
}

bool balancer_has_subnet_key(const char *key)
{
    return key && !strncmp(key, BALANCER_SUBNET_PREFIX, strlen(BALANCER_SUBNET_PREFIX));
}

/* By its ARN if that is on record, else by its name. */
static json_object *find(const struct snapshot *snapshot, const struct object *object, const char *arn_member,
                         const char *name_member)
{
    const char *arn = json_get_string(object->outputs, "id");
    return snapshot_find(snapshot, object->kind->list, arn ? arn_member : name_member,
                         arn ? arn : json_get_string(object->inputs, "name"));
}

static int add_tags(const struct objects *objects, const struct object *object, json_object *parameters)
{
    return object_add_tags(objects, object, json_set_new_array(parameters, "Tags"), "Key", "Value");
}

/* ---- The balancer ---- */

static const char *scheme_of(const struct object *object)
{
    return json_get_bool(object->inputs, "internal", false) ? "internal" : "internet-facing";
}

static int balancer_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    return kind_copy(parameters, "Name", object, "name") | json_set_string(parameters, "Type", "network") |
           json_set_string(parameters, "Scheme", scheme_of(object)) |
           kind_copy(parameters, "Subnets", object, "subnets") | add_tags(objects, object, parameters);
}

static int balancer_fill_destroy(const struct object *object, json_object *parameters)
{
    return json_set_string(parameters, "LoadBalancerArn", json_get_string(object->outputs, "id"));
}

static json_object *balancer_outputs(json_object *balancer)
{
    AUTO_JSON json_object *outputs = kind_made(balancer, NULL, "LoadBalancerArn");
    return json_set_string(outputs, "address", json_get_string(balancer, "DNSName")) ? NULL : STEAL(outputs);
}

static json_object *balancer_made(const struct object *object, json_object *reply)
{
    (void)object;
    return balancer_outputs(json_at(json_get_array(reply, "LoadBalancers"), 0));
}

static void balancer_look(const struct snapshot *snapshot, const struct object *object, struct observed *observed)
{
    json_object *balancer = find(snapshot, object, "LoadBalancerArn", "LoadBalancerName");
    if (!balancer)
        return;
    const char *state = json_get_string(json_get_object(balancer, "State"), "Code");
    const char *reason = json_get_string(json_get_object(balancer, "State"), "Reason");
    observed->state = text_equals(state, "provisioning") ? MEMORIES_STATE_PENDING
                      : text_equals(state, "failed")     ? MEMORIES_STATE_BROKEN
                                                         : MEMORIES_STATE_READY;
    observed->poll_ms = PROVISIONING_POLL_MS;
    observed->outputs = object->outputs ? NULL : balancer_outputs(balancer);
    if (observed->state == MEMORIES_STATE_BROKEN)
        plugin_log(snapshot->call, MEMORIES_LOG_WARNING, "AWS could not set up the load balancer: %s",
                   reason ? reason : "it gives no reason");
}

static int balancer_compare(const struct snapshot *snapshot, const struct object *object, json_object *names)
{
    json_object *balancer = find(snapshot, object, "LoadBalancerArn", "LoadBalancerName");
    json_object *zones = json_get_array(balancer, "AvailabilityZones");
    json_object *subnets = json_get_array(object->inputs, "subnets");
    if (!balancer || !subnets)
        return 0;
    bool has_subnets = json_count(zones) == json_count(subnets);
    for (size_t i = 0; has_subnets && i < json_count(zones); i++) {
        const char *subnet = json_get_string(json_at(zones, i), "SubnetId");
        has_subnets = subnet && json_has_string(subnets, subnet);
    }
    bool has_scheme = text_equals(json_get_string(balancer, "Scheme"), scheme_of(object));
    return (has_subnets ? 0 : json_add_string(names, "subnets")) |
           (has_scheme ? 0 : json_add_string(names, "internal"));
}

static int subnets_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    (void)objects;
    return balancer_fill_destroy(object, parameters) | kind_copy(parameters, "Subnets", object, "subnets");
}

/* Only its zones can change. */
static int32_t balancer_update(struct objects *objects)
{
    return objects_change(objects, &aws_elb, "SetSubnets", subnets_fill);
}

static int balancer_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    int failed = 0;
    (void)call;
    for (size_t i = 0; i < json_count(operations); i++)
        failed |= operation_is(json_at(operations, i), "update")
                      ? calls_add(calls, "update", "SetSubnets", 1)
                      : kind_count_calls(&kind_load_balancer, json_at(operations, i), calls);
    return failed | calls_add(calls, "wait", "DescribeLoadBalancers", operations_count(operations, "delete"));
}

const struct kind kind_load_balancer = {
    .type = "aws.load_balancer",
    .is_sole = true,
    .list = LIST_BALANCERS,
    .service = &aws_elb,
    .create = "CreateLoadBalancer",
    .destroy = "DeleteLoadBalancer",
    .fill = balancer_fill,
    .fill_destroy = balancer_fill_destroy,
    .made = balancer_made,
    .made_state = MEMORIES_STATE_PENDING,
    .look = balancer_look,
    .compare = balancer_compare,
    .count_calls = balancer_count_calls,
    .update_all = balancer_update,
};

/* ---- Target groups ---- */

/* Its targets are addresses, because an instance can't be registered while it is stopped. */
static int group_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    return kind_copy(parameters, "Name", object, "name") | kind_copy(parameters, "VpcId", object, "vpc") |
           json_set_string(parameters, "TargetType", "ip") | json_set_string(parameters, "Protocol", "TCP") |
           kind_copy(parameters, "Port", object, "port") | json_set_string(parameters, "HealthCheckProtocol", "HTTP") |
           kind_copy(parameters, "HealthCheckPort", object, "check_port") |
           kind_copy(parameters, "HealthCheckPath", object, "check_path") |
           json_set_int(parameters, "HealthCheckIntervalSeconds", CHECK_INTERVAL_S) |
           json_set_int(parameters, "HealthCheckTimeoutSeconds", CHECK_TIMEOUT_S) |
           json_set_int(parameters, "HealthyThresholdCount", CHECKS_IN_A_ROW) |
           json_set_int(parameters, "UnhealthyThresholdCount", CHECKS_IN_A_ROW) | add_tags(objects, object, parameters);
}

static int group_fill_destroy(const struct object *object, json_object *parameters)
{
    return json_set_string(parameters, "TargetGroupArn", json_get_string(object->outputs, "id"));
}

static json_object *group_made(const struct object *object, json_object *reply)
{
    (void)object;
    return kind_made(json_at(json_get_array(reply, "TargetGroups"), 0), NULL, "TargetGroupArn");
}

static void group_look(const struct snapshot *snapshot, const struct object *object, struct observed *observed)
{
    json_object *group = find(snapshot, object, "TargetGroupArn", "TargetGroupName");
    if (!group)
        return;
    observed->state = MEMORIES_STATE_READY;
    observed->outputs = object->outputs ? NULL : kind_made(group, NULL, "TargetGroupArn");
}

static int group_compare(const struct snapshot *snapshot, const struct object *object, json_object *names)
{
    json_object *group = find(snapshot, object, "TargetGroupArn", "TargetGroupName");
    return kind_compare_number(object, "port", json_get(group, "Port"), names);
}

const struct kind kind_target_group = {
    .type = "aws.target_group",
    .is_sole = true,
    .list = LIST_TARGET_GROUPS,
    .service = &aws_elb,
    .create = "CreateTargetGroup",
    .destroy = "DeleteTargetGroup",
    .fill = group_fill,
    .fill_destroy = group_fill_destroy,
    .made = group_made,
    .made_state = MEMORIES_STATE_READY,
    .look = group_look,
    .compare = group_compare,
};

/* ---- Their attributes, which the creating request does not take ---- */

static const char *const attributes[][2] = {
    /* Else a zone whose only node drains would go on sending it connections. */
    { "load_balancing.cross_zone.enabled", "true" },
    /* Else every client would pass the firewall as the balancer. */
    { "preserve_client_ip.enabled", "true" },
    /* A gateway drains by failing its check. It must keep its connections, longer than any drain lasts. */
    { "target_health_state.unhealthy.connection_termination.enabled", "false" },
    { "target_health_state.unhealthy.draining_interval_seconds", "3600" },
    /* A member is deregistered when it has been drained or is lost. Clients that still have a connection are told. */
    { "deregistration_delay.timeout_seconds", "30" },
    { "deregistration_delay.connection_termination.enabled", "true" },
};

static int attributes_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    json_object *list = json_set_new_array(parameters, "Attributes");
    int failed = kind_copy(parameters, "TargetGroupArn", object, "group");
    (void)objects;
    for (size_t i = 0; i < ARRAY_COUNT(attributes); i++) {
        json_object *attribute = json_add_new_object(list);
        failed |= json_set_string(attribute, "Key", attributes[i][0]);
        failed |= json_set_string(attribute, "Value", attributes[i][1]);
    }
    return failed;
}

static json_object *attributes_made(const struct object *object, json_object *reply)
{
    static const char *const members[] = { "group" };
    (void)reply;
    return kind_tie(object, members, ARRAY_COUNT(members));
}

/* A group gets its listener after its attributes. So one that is in use has them, and no further call is needed. */
static void attributes_look(const struct snapshot *snapshot, const struct object *object, struct observed *observed)
{
    json_object *group = snapshot_find(snapshot, LIST_TARGET_GROUPS, "TargetGroupArn", object_text(object, "group"));
    if (!group || (!object->outputs && !json_count(json_get_array(group, "LoadBalancerArns"))))
        return;
    observed->state = MEMORIES_STATE_READY;
    observed->outputs = object->outputs ? NULL : attributes_made(object, NULL);
}

const struct kind kind_target_group_attributes = {
    .type = "aws.target_group_attributes",
    .list = LIST_TARGET_GROUPS,
    .service = &aws_elb,
    .create = "ModifyTargetGroupAttributes",
    .fill = attributes_fill,
    .made = attributes_made,
    .made_state = MEMORIES_STATE_READY,
    .look = attributes_look,
};

/* ---- Listeners ---- */

static int listener_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    json_object *action = json_add_new_object(json_set_new_array(parameters, "DefaultActions"));
    return json_set_string(action, "Type", "forward") | kind_copy(action, "TargetGroupArn", object, "group") |
           kind_copy(parameters, "LoadBalancerArn", object, "balancer") |
           json_set_string(parameters, "Protocol", "TCP") | kind_copy(parameters, "Port", object, "port") |
           add_tags(objects, object, parameters);
}

static int listener_fill_destroy(const struct object *object, json_object *parameters)
{
    return json_set_string(parameters, "ListenerArn", json_get_string(object->outputs, "id"));
}

static json_object *listener_outputs(json_object *listener)
{
    AUTO_JSON json_object *outputs = kind_made(listener, NULL, "ListenerArn");
    return json_set_string(outputs, "balancer", json_get_string(listener, "LoadBalancerArn")) ? NULL : STEAL(outputs);
}

static json_object *listener_made(const struct object *object, json_object *reply)
{
    (void)object;
    return listener_outputs(json_at(json_get_array(reply, "Listeners"), 0));
}

static void listener_look(const struct snapshot *snapshot, const struct object *object, struct observed *observed)
{
    const char *arn = json_get_string(object->outputs, "id");
    const char *port = json_object_get_string(json_get(object->inputs, "port"));
    json_object *listener = snapshot_find(snapshot, LIST_LISTENERS, arn ? "ListenerArn" : "Port", arn ? arn : port);
    if (!listener || !text_equals(json_get_string(listener, "LoadBalancerArn"), object_text(object, "balancer")))
        return;
    observed->state = MEMORIES_STATE_READY;
    observed->outputs = object->outputs ? NULL : listener_outputs(listener);
}

const struct kind kind_listener = {
    .type = "aws.listener",
    .is_sole = true,
    .list = LIST_LISTENERS,
    .listed_by = "balancer",
    .service = &aws_elb,
    .create = "CreateListener",
    .destroy = "DeleteListener",
    .fill = listener_fill,
    .fill_destroy = listener_fill_destroy,
    .made = listener_made,
    .made_state = MEMORIES_STATE_READY,
    .look = listener_look,
};
