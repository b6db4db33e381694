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
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/common/cloud/inspect/discovery.h"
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
    return text_begins_with(key, BALANCER_SUBNET_PREFIX);
}

/* By its ARN if that is on record, else by its name. */
static json_object *find_by(const struct snapshot *snapshot, const struct object *object, const char *name_member)
{
    const char *arn = json_get_string(object->outputs, "id");
    return snapshot_find(snapshot, object->kind->list, arn ? object->kind->id_member : name_member,
                         arn ? arn : json_get_string(object->inputs, "name"));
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
           kind_copy(parameters, "Subnets", object, "subnets");
}

static void balancer_look(const struct snapshot *snapshot, const struct object *object, struct observed *observed)
{
    json_object *balancer = find_by(snapshot, object, "LoadBalancerName");
    if (!balancer)
        return;
    const char *state = json_get_string(json_get_object(balancer, "State"), "Code");
    const char *reason = json_get_string(json_get_object(balancer, "State"), "Reason");
    observed->state = text_equals(state, "provisioning") ? MEMORIES_STATE_PENDING
                      : text_equals(state, "failed")     ? MEMORIES_STATE_BROKEN
                                                         : MEMORIES_STATE_READY;
    observed->poll_ms = PROVISIONING_POLL_MS;
    observed->outputs = object->outputs ? NULL : kind_outputs(object, balancer);
    if (observed->state == MEMORIES_STATE_BROKEN)
        plugin_log(snapshot->call, MEMORIES_LOG_WARNING, "AWS could not set up the load balancer: %s",
                   reason ? reason : "no reason is given");
}

static int balancer_compare(const struct snapshot *snapshot, const struct object *object, json_object *names)
{
    json_object *balancer = find_by(snapshot, object, "LoadBalancerName");
    json_object *zones = json_get_array(balancer, "AvailabilityZones");
    json_object *subnets = json_get_array(object->inputs, "subnets");
    if (!balancer || !subnets)
        return 0;
    bool has_subnets = json_count(zones) == json_count(subnets);
    json_each_while(zones, zone, has_subnets) {
        const char *subnet = json_get_string(zone, "SubnetId");
        has_subnets = subnet && json_has_string(subnets, subnet);
    }
    bool has_scheme = text_equals(json_get_string(balancer, "Scheme"), scheme_of(object));
    return (has_subnets ? 0 : json_add_string(names, "subnets")) |
           (has_scheme ? 0 : json_add_string(names, "internal"));
}

static int subnets_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    return json_set_string(parameters, "LoadBalancerArn", object_text(object, "id")) |
           kind_copy(parameters, "Subnets", object, "subnets");
}

static int balancer_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    int failed = 0;
    json_each(operations, operation)
        failed |= kind_count_calls(&kind_load_balancer, operation, calls);
    return failed | calls_add(calls, "wait", "DescribeLoadBalancers", operations_count(operations, "delete"));
}

const struct kind kind_load_balancer = {
    .type = "aws.load_balancer",
    .is_sole = true,
    .list = LIST_BALANCERS,
    .service = &aws_elb,
    .create = "CreateLoadBalancer",
    .update = "SetSubnets", /* only its zones can change */
    .destroy = "DeleteLoadBalancer",
    .takes_tags = true,
    .takes_time = true,
    .fill = balancer_fill,
    .fill_update = subnets_fill,
    .deleted_by = { { "LoadBalancerArn", "id" } },
    .id_member = "LoadBalancerArn",
    .told = { "DNSName", "address" },
    .reply_member = "LoadBalancers",
    .look = balancer_look,
    .compare = balancer_compare,
    .count_calls = balancer_count_calls,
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
           json_set_int(parameters, "UnhealthyThresholdCount", CHECKS_IN_A_ROW);
}

static json_object *group_find(const struct snapshot *snapshot, const struct object *object)
{
    return find_by(snapshot, object, "TargetGroupName");
}

const struct kind kind_target_group = {
    .type = "aws.target_group",
    .is_sole = true,
    .list = LIST_TARGET_GROUPS,
    .service = &aws_elb,
    .create = "CreateTargetGroup",
    .destroy = "DeleteTargetGroup",
    .takes_tags = true,
    .fill = group_fill,
    .deleted_by = { { "TargetGroupArn", "id" } },
    .id_member = "TargetGroupArn",
    .reply_member = "TargetGroups",
    .find = group_find,
    .compared = { { "Port", "port" }, { "HealthCheckPath", "check_path" } },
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
    for (size_t i = 0; i < ARRAY_COUNT(attributes); i++)
        failed |= json_add_object(list, JSON_TEXT("Key", attributes[i][0]), JSON_TEXT("Value", attributes[i][1]));
    return failed;
}

/* A group gets its listener after its attributes. So one that is in use has them, and no further call is needed. */
static json_object *attributes_find(const struct snapshot *snapshot, const struct object *object)
{
    json_object *group = snapshot_find(snapshot, LIST_TARGET_GROUPS, "TargetGroupArn", object_text(object, "group"));
    return object->outputs || json_count(json_get_array(group, "LoadBalancerArns")) ? group : NULL;
}

const struct kind kind_target_group_attributes = {
    .type = "aws.target_group_attributes",
    .list = LIST_TARGET_GROUPS,
    .service = &aws_elb,
    .create = "ModifyTargetGroupAttributes",
    .fill = attributes_fill,
    .kept = { "group" },
    .find = attributes_find,
};

/* ---- Listeners ---- */

static int listener_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    json_object *action = json_add_new_object(json_set_new_array(parameters, "DefaultActions"));
    return json_set_string(action, "Type", "forward") | kind_copy(action, "TargetGroupArn", object, "group") |
           kind_copy(parameters, "LoadBalancerArn", object, "balancer") |
           json_set_string(parameters, "Protocol", "TCP") | kind_copy(parameters, "Port", object, "port");
}

static json_object *listener_find(const struct snapshot *snapshot, const struct object *object)
{
    const char *arn = json_get_string(object->outputs, "id");
    const char *port = json_object_get_string(json_get(object->inputs, "port"));
    json_object *listener = snapshot_find(snapshot, LIST_LISTENERS, arn ? "ListenerArn" : "Port", arn ? arn : port);
    return json_says(listener, "LoadBalancerArn", object_text(object, "balancer")) ? listener : NULL;
}

int listeners_add_foreign(const struct snapshot *snapshot, const struct objects *objects, json_object *names)
{
    AUTO_JSON json_object *own = json_object_new_array();
    int failed = !own;
    array_each(objects->items, objects->count, object)
        if (object->kind == &kind_listener)
            failed |= json_add_string(own, json_object_get_string(json_get(object->inputs, "port")));

    json_each_while(snapshot->lists[LIST_LISTENERS].items, listener, !failed) {
        const char *port = json_get_string_or(listener, "Port", "?");
        if (json_has_string(own, port))
            continue;

        json_object *entry = difference_add(names, NULL, "a listener was added for port %s of the load balancer", port);
        json_object *unwanted = json_set_new_object(entry, "unwanted");
        failed = json_set_bool(entry, "opens_port", true) |
                 json_set_format(unwanted, "key", "added listener/%s", port) |
                 json_fill(unwanted, JSON_TEXT("type", kind_listener.type),
                           JSON_OBJECT("outputs", JSON_TEXT("id", json_get_string(listener, "ListenerArn")),
                                       JSON_TEXT("balancer", json_get_string(listener, "LoadBalancerArn")),
                                       JSON_REF("home", objects->home)));
    }
    return failed;
}

const struct kind kind_listener = {
    .type = "aws.listener",
    .is_sole = true,
    .list = LIST_LISTENERS,
    .listed_by = "balancer",
    .service = &aws_elb,
    .create = "CreateListener",
    .destroy = "DeleteListener",
    .takes_tags = true,
    .fill = listener_fill,
    .deleted_by = { { "ListenerArn", "id" } },
    .id_member = "ListenerArn",
    .told = { "LoadBalancerArn", "balancer" },
    .reply_member = "Listeners",
    .find = listener_find,
};
