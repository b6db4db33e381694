/*
 * snapshot_ids.c - what is on record, asked for by its ids, see snapshot.h
 *
 * While an availability zone is disturbed DescribeInstances fails, unless it is asked for nothing but ids of other
 * zones (EC2 API reference). So instances are asked for zone by zone, and one is gone only when AWS says that it does
 * not know its id.
 */
#include "plugins/providers/aws/objects/snapshot.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/api/failure.h"
#include "sdk/kit/plugin.h"

/* For each list of tagged objects: the member that has the id, and the filter for it. */
static const struct {
    const char *member, *filter;
} ids[LIST_COUNT] = {
    [LIST_VPCS] = { "vpcId", "vpc-id" },
    [LIST_GATEWAYS] = { "internetGatewayId", "internet-gateway-id" },
    [LIST_SUBNETS] = { "subnetId", "subnet-id" },
    [LIST_TABLES] = { "routeTableId", "route-table-id" },
    [LIST_ADDRESSES] = { "allocationId", "allocation-id" },
    [LIST_NATS] = { "natGatewayId", "nat-gateway-id" },
    [LIST_GROUPS] = { "groupId", "group-id" },
    [LIST_INSTANCES] = { "instanceId", NULL }, /* a filter would not do while a zone is disturbed */
    [LIST_VOLUMES] = { "volumeId", "volume-id" },
    [LIST_MODIFICATIONS] = { "volumeId", "volume-id" },
    [LIST_ASSOCIATIONS] = { "instanceId", "instance-id" },
};
/* A filter takes so many values. */
#define VALUES_MAX 200
/* AWS names all ids that it does not know, and the others are asked for again: once, unless more go meanwhile. */
#define ROUNDS_MAX 5

struct search {
    struct snapshot *snapshot;
    enum snapshot_list list;
    json_object *groups; /* of ids; a request each */
};

/* The wanted ids that the list lacks, in groups of one zone and at most VALUES_MAX ids. NULL: no memory. */
static json_object *group_missing(const struct snapshot *snapshot, enum snapshot_list list, json_object *wanted)
{
    AUTO_JSON json_object *groups = json_object_new_array(),
                          *known = json_index(snapshot->lists[list].items, ids[list].member);
    AUTO_JSON json_object *open = json_object_new_object(); /* {zone: the group that has room yet} */
    int failed = !groups || !known || !open;
    if (failed)
        return NULL;
    json_each_member(wanted, id, zone) {
        const char *name = json_object_get_string(zone);
        json_object *group = json_get_array(open, name);
        if (json_get(known, id))
            continue;
        if (!group || json_count(group) == VALUES_MAX) {
            group = json_object_new_array();
            failed |= json_set_new(open, name, group) | json_add(groups, json_ref(group));
        }
        failed |= json_add_string(group, id);
    }
    return failed ? NULL : STEAL(groups);
}

/* NULL: no memory. */
static json_object *question_for(enum snapshot_list list, json_object *group)
{
    if (!ids[list].filter)
        return json_build(JSON_REF("InstanceId", group));
    AUTO_JSON json_object *parameters = json_object_new_object();
    json_object *filters = json_set_new_array(parameters, "Filter");
    int failed = json_add_object(filters, JSON_TEXT("Name", ids[list].filter), JSON_REF("Value", group));
    return failed ? NULL : STEAL(parameters);
}

/* The ids that `text` does not name, as another group; each by itself when it names none. */
static int keep_unnamed(json_object *groups, json_object *group, const char *text)
{
    AUTO_JSON json_object *left = json_object_new_array();
    size_t count = json_count(group);
    int failed = !left;
    for (size_t i = 0; count > 1 && i < count; i++)
        if (!text || !strstr(text, json_string_at(group, i)))
            failed |= json_add(left, json_ref(json_at(group, i)));
    if (failed || !json_count(left))
        return failed;
    if (json_count(left) < count)
        return json_add(groups, STEAL(left));
    for (size_t i = 0; i < count; i++) {
        json_object *one = json_object_new_array();
        failed |= json_add(one, json_ref(json_at(group, i))) | json_add(groups, one);
    }
    return failed;
}

static int note_unseen(struct snapshot *snapshot, json_object *group)
{
    int failed = 0;
    if (!snapshot->unseen)
        snapshot->unseen = json_object_new_object();
    for (size_t i = 0; i < json_count(group); i++)
        failed |= json_set_bool(snapshot->unseen, json_string_at(group, i), true);
    return failed;
}

/* Takes the answer about one group; what is to be asked for again goes into `again`. */
static int take_answer(const struct search *search, json_object *group, struct aws_list *answer, json_object *again)
{
    struct aws_list *list = &search->snapshot->lists[search->list];
    bool is_instances = search->list == LIST_INSTANCES;
    int failed = 0;
    if (is_instances && failure_is(answer->code, FAILURE_NOT_FOUND))
        return keep_unnamed(again, group, answer->error.cause);
    if (is_instances && snapshot_is_disturbed(answer))
        return note_unseen(search->snapshot, group);
    failed = snapshot_settle(search->list, answer);
    if (answer->error.code) {
        list->error = answer->error;
        list->code = answer->code;
    }
    return failed | json_add_all(list->items, answer->items);
}

static int32_t ask(struct search *search, struct aws *aws, const char *region)
{
    struct memories_call *call = search->snapshot->call;
    size_t count = json_count(search->groups);
    struct aws_list *asked = plugin_host->allocate(call, (count + 1) * sizeof *asked);
    AUTO_JSON json_object *groups = search->groups;
    json_object *again = search->groups = json_object_new_array();
    int failed = !asked || !again;
    for (size_t i = 0; !failed && i < count; i++) {
        asked[i] = snapshot_question(search->list, question_for(search->list, json_at(groups, i)));
        failed = !asked[i].parameters;
    }
    int32_t code = failed ? plugin_no_memory(call) : aws_collect(&aws->client, call, region, asked, count);
    for (size_t i = 0; !code && i < count; i++)
        failed |= take_answer(search, json_at(groups, i), &asked[i], again);
    if (asked)
        aws_lists_clear(asked, count);
    return !code && failed ? plugin_no_memory(call) : code;
}

/* Logs a disturbance once, when it begins. */
static void tell_disturbance(const struct snapshot *snapshot, struct aws *aws)
{
    size_t count = snapshot->unseen ? (size_t)json_object_object_length(snapshot->unseen) : 0;
    pthread_mutex_lock(&aws->cloud.lock);
    bool is_new = count && !aws->tells_disturbance;
    aws->tells_disturbance = count;
    pthread_mutex_unlock(&aws->cloud.lock);
    if (is_new)
        plugin_log(snapshot->call, MEMORIES_LOG_WARNING,
                   "AWS can't report the state of %zu instance%s now: the stored state of %s is left unchanged", count,
                   count == 1 ? "" : "s", count == 1 ? "that instance" : "those instances");
}

int32_t snapshot_add_by_id(struct snapshot *snapshot, struct aws *aws, const char *region, enum snapshot_list list,
                           json_object *wanted)
{
    struct aws_list *of = &snapshot->lists[list];
    bool is_disturbed = list == LIST_INSTANCES && snapshot_is_disturbed(of);
    if (!wanted || !json_object_object_length(wanted) || !ids[list].member || (of->error.code && !is_disturbed))
        return MEMORIES_OK;
    if (!of->items)
        of->items = json_object_new_array();
    struct search search = { snapshot, list, group_missing(snapshot, list, wanted) };
    int32_t code = of->items && search.groups ? MEMORIES_OK : plugin_no_memory(snapshot->call);
    for (int round = 0; !code && json_count(search.groups) && round < ROUNDS_MAX; round++)
        code = ask(&search, aws, region);
    /* What changes all the time is told by the next look. */
    json_each_while(search.groups, group, !code)
        if (note_unseen(snapshot, group))
            code = plugin_no_memory(snapshot->call);
    json_object_put(search.groups);
    if (list == LIST_INSTANCES)
        tell_disturbance(snapshot, aws);
    return code;
}
