/* snapshot.c - everything of a deployment that is at AWS, as AWS lists it, see snapshot.h */
#include "plugins/providers/aws/objects/snapshot.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/api/failure.h"
#include "sdk/kit/plugin.h"

/* How each list is asked for. `member` NULL: the reply is the one element. `name`: the parameter that takes the scope's
 * name for this list; NULL: the list goes by tags, or has no choice. */
static const struct {
    const struct aws_service *service;
    const char *action, *member, *token_parameter, *token_member, *name;
} questions[LIST_COUNT] = {
    [LIST_VPCS] = { &aws_ec2, "DescribeVpcs", "vpcSet", "NextToken", "nextToken", NULL },
    [LIST_GATEWAYS] = { &aws_ec2, "DescribeInternetGateways", "internetGatewaySet", "NextToken", "nextToken", NULL },
    [LIST_SUBNETS] = { &aws_ec2, "DescribeSubnets", "subnetSet", "NextToken", "nextToken", NULL },
    [LIST_TABLES] = { &aws_ec2, "DescribeRouteTables", "routeTableSet", "NextToken", "nextToken", NULL },
    [LIST_ADDRESSES] = { &aws_ec2, "DescribeAddresses", "addressesSet", "NextToken", "nextToken", NULL },
    [LIST_NATS] = { &aws_ec2, "DescribeNatGateways", "natGatewaySet", "NextToken", "nextToken", NULL },
    [LIST_GROUPS] = { &aws_ec2, "DescribeSecurityGroups", "securityGroupInfo", "NextToken", "nextToken", NULL },
    [LIST_INSTANCES] = { &aws_ec2, "DescribeInstances", "reservationSet", "NextToken", "nextToken", NULL },
    [LIST_VOLUMES] = { &aws_ec2, "DescribeVolumes", "volumeSet", "NextToken", "nextToken", NULL },
    [LIST_MODIFICATIONS] = { &aws_ec2, "DescribeVolumesModifications", "volumeModificationSet", "NextToken",
                             "nextToken", NULL },
    [LIST_ASSOCIATIONS] = { &aws_ec2, "DescribeIamInstanceProfileAssociations", "iamInstanceProfileAssociationSet",
                            "NextToken", "nextToken", NULL },
    [LIST_ROLE] = { &aws_iam, "GetRole", NULL, "Marker", "Marker", "RoleName" },
    [LIST_ROLE_POLICIES] = { &aws_iam, "ListAttachedRolePolicies", "AttachedPolicies", "Marker", "Marker", "RoleName" },
    [LIST_PROFILE] = { &aws_iam, "GetInstanceProfile", NULL, "Marker", "Marker", "InstanceProfileName" },
    [LIST_LOG_GROUPS] = { &aws_logs, "DescribeLogGroups", "logGroups", "nextToken", "nextToken", "logGroupNamePrefix" },
    [LIST_LOG_TAGS] = { &aws_logs, "ListTagsForResource", NULL, "nextToken", "nextToken", "resourceArn" },
    [LIST_ALARMS] = { &aws_cloudwatch, "DescribeAlarms", "MetricAlarms", "NextToken", "NextToken", NULL },
    [LIST_TOPIC] = { &aws_sns, "GetTopicAttributes", NULL, "NextToken", "NextToken", "TopicArn" },
    [LIST_SUBSCRIPTIONS] = { &aws_sns, "ListSubscriptionsByTopic", "Subscriptions", "NextToken", "NextToken",
                             "TopicArn" },
    [LIST_BALANCERS] = { &aws_elb, "DescribeLoadBalancers", "LoadBalancers", "Marker", "NextMarker", NULL },
    [LIST_TARGET_GROUPS] = { &aws_elb, "DescribeTargetGroups", "TargetGroups", "Marker", "NextMarker", NULL },
    [LIST_LISTENERS] = { &aws_elb, "DescribeListeners", "Listeners", "Marker", "NextMarker", "LoadBalancerArn" },
    [LIST_TARGETS] = { &aws_elb, "DescribeTargetHealth", "TargetHealthDescriptions", "Marker", "NextMarker",
                       "TargetGroupArn" },
    [LIST_CALLER] = { &aws_sts, "GetCallerIdentity", NULL, "Marker", "Marker", NULL },
};

/* Pages as large as AWS gives them. */
#define PAGE_MAX 1000
#define TABLES_PAGE_MAX 100
#define VOLUMES_PAGE_MAX 500
#define ALARMS_PAGE_MAX 100
#define TARGET_GROUPS_PAGE_MAX 400

/* Filters by the deployment's tags, which all its objects have except the main route table. */
static int fill_ec2(enum snapshot_list list, const struct snapshot_scope *scope, json_object *parameters)
{
    int failed = 0;
    int page = list == LIST_TABLES ? TABLES_PAGE_MAX : list == LIST_VOLUMES ? VOLUMES_PAGE_MAX : PAGE_MAX;
    if (list != LIST_ADDRESSES)
        failed |= json_set_int(parameters, "MaxResults", page);
    if (list == LIST_VOLUMES) /* those of a launch have the tags of their instance */
        failed |= aws_add_filter(parameters, "tag:" TAG_KEY, DISK_PREFIX "*");
    if (list == LIST_TABLES && scope->names[list])
        return failed | aws_add_filter(parameters, "vpc-id", scope->names[list]);
    if (!scope->deployment)
        return failed | aws_add_filter(parameters, "tag-key", TAG_DEPLOYMENT);
    return failed | aws_add_filter(parameters, "tag:" TAG_DEPLOYMENT, scope->deployment);
}

static int fill(struct memories_call *call, enum snapshot_list list, const struct snapshot_scope *scope,
                json_object *parameters)
{
    if (questions[list].name)
        return json_set_string(parameters, questions[list].name, scope->names[list]);
    if (list == LIST_ALARMS) {
        /* The names of a deployment's alarms begin with its id (lower/watch.c). */
        return json_set_format(parameters, "AlarmNamePrefix", "memories-%s-", scope->deployment) ||
               json_set_int(parameters, "MaxRecords", ALARMS_PAGE_MAX);
    }
    if (list == LIST_BALANCERS)
        return json_add_string(json_set_new_array(parameters, "Names"), balancer_name(call, scope->deployment));
    if (list == LIST_TARGET_GROUPS)
        return json_set_int(parameters, "PageSize", TARGET_GROUPS_PAGE_MAX);
    return questions[list].service == &aws_ec2 ? fill_ec2(list, scope, parameters) : 0;
}

/* Takes the reservations away: instances are what counts. */
static int flatten_instances(struct aws_list *list)
{
    AUTO_JSON json_object *reservations = list->items;
    int failed = 0;
    list->items = json_object_new_array();
    json_each(reservations, reservation)
        failed |= json_add_all(list->items, json_get_array(reservation, "instancesSet"));
    return failed;
}

int snapshot_settle(enum snapshot_list which, struct aws_list *list)
{
    if (list->error.code && failure_is(list->code, FAILURE_NOT_FOUND)) {
        list->error.code = 0;
        list->items = json_object_new_array();
    }
    if (list->error.code)
        return 0;
    if (which == LIST_INSTANCES)
        return flatten_instances(list);
    return list->items ? 0 : MEMORIES_NO_MEMORY;
}

bool snapshot_is_disturbed(const struct aws_list *list)
{
    return list->code && list->error.code == MEMORIES_TRANSIENT;
}

struct aws_list snapshot_question(enum snapshot_list list, json_object *parameters)
{
    return (struct aws_list){
        .service = questions[list].service,
        .action = questions[list].action,
        .parameters = parameters,
        .member = questions[list].member,
        .token_parameter = questions[list].token_parameter,
        .token_member = questions[list].token_member,
    };
}

/* Remembers how many calls a refresh took, for estimates. If memory runs out, the number stays unknown. */
static void note_calls(struct aws *aws, const struct aws_list *asked, size_t count, bool are_first)
{
    LOCK_SCOPE(&aws->cloud.lock);
    if (are_first)
        json_replace(&aws->looked, json_object_new_object());
    for (size_t i = 0; i < count; i++)
        json_set_int(aws->looked, asked[i].action,
                     json_get_int(aws->looked, asked[i].action, 0) + (int64_t)asked[i].pages);
}

int32_t snapshot_take(struct snapshot *snapshot, struct aws *aws, struct memories_call *call, const char *region,
                      const struct snapshot_scope *scope)
{
    struct aws_list asked[LIST_COUNT];
    enum snapshot_list which[LIST_COUNT];
    size_t count = 0;
    int failed = 0;
    snapshot->call = call;
    snapshot->deployment = scope->deployment;
    for (int list = 0; list < LIST_COUNT; list++) {
        if (!snapshot->wanted[list] || (questions[list].name && !scope->names[list]))
            continue;
        json_object *parameters = json_object_new_object();
        failed |= fill(call, list, scope, parameters);
        which[count] = list;
        asked[count++] = snapshot_question(list, parameters);
    }
    int32_t code = failed ? plugin_no_memory(call) : aws_collect(&aws->client, call, region, asked, count);
    if (!code)
        note_calls(aws, asked, count, true);
    for (size_t i = 0; i < count; i++) {
        failed |= code ? 0 : snapshot_settle(which[i], &asked[i]);
        snapshot->lists[which[i]] = asked[i];
    }
    return !code && failed ? plugin_no_memory(call) : code;
}

static int add_answer(struct aws_list *list, const struct aws_list *answer, json_object *name)
{
    int failed = 0;
    if (answer->error.code) {
        list->error = answer->error;
        list->code = answer->code;
    }
    json_each(answer->items, item)
        if (json_object_is_type(item, json_type_object))
            failed |= json_set(item, "listed_by", json_ref(name)) | json_add(list->items, json_ref(item));
    return failed;
}

int32_t snapshot_add_each(struct snapshot *snapshot, struct aws *aws, const char *region, enum snapshot_list list,
                          json_object *names)
{
    size_t count = json_count(names);
    struct aws_list *asked = plugin_allocate(snapshot->call, (count + 1) * sizeof *asked);
    if (!asked)
        return plugin_no_memory(snapshot->call);
    snapshot->lists[list].items = json_object_new_array();
    int failed = 0;
    for (size_t i = 0; i < count; i++) {
        asked[i] = snapshot_question(list, json_object_new_object());
        failed |= json_set(asked[i].parameters, questions[list].name, json_ref(json_at(names, i)));
    }
    int32_t code =
        failed ? plugin_no_memory(snapshot->call) : aws_collect(&aws->client, snapshot->call, region, asked, count);
    for (size_t i = 0; !code && !failed && i < count; i++)
        failed = snapshot_settle(list, &asked[i]) || add_answer(&snapshot->lists[list], &asked[i], json_at(names, i));
    if (!code)
        note_calls(aws, asked, count, false);
    aws_lists_clear(asked, count);
    return !code && failed ? plugin_no_memory(snapshot->call) : code;
}

void snapshot_clear(struct snapshot *snapshot)
{
    aws_lists_clear(snapshot->lists, LIST_COUNT);
    json_object_put(STEAL(snapshot->unseen));
}

json_object *snapshot_find(const struct snapshot *snapshot, enum snapshot_list list, const char *member,
                           const char *value)
{
    return json_find(snapshot->lists[list].items, member, value);
}

const char *tag_of(json_object *tags, const char *name)
{
    json_object *tag = json_find(tags, "key", name);
    return tag ? json_get_string(tag, "value") : json_get_string(json_find(tags, "Key", name), "Value");
}
