/* quotas.c - whether the account may run the nodes: its plan, and its quotas of virtual processors */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "plugins/providers/aws/objects/snapshot.h"
#include "plugins/providers/aws/prepare/prepare.h"
#include "sdk/kit/plugin.h"

/* ---- The plan ---- */

/* The service is in the partition aws only, has no FIPS endpoint in most regions, and knows nothing of an emulator. */
int plan_ask(struct preparation *preparation)
{
    struct memories_call *call = preparation->call;
    const struct settings *settings = aws_client_settings(&aws_preparing(preparation)->client, call);
    if (!settings || strcmp(aws_partition_of(preparation->region)->id, "aws") != 0 ||
        settings_flag(settings, "AWS_USE_FIPS_ENDPOINT", "use_fips_endpoint") ||
        (aws_service_is_overridden(call, settings, &aws_ec2) &&
         !aws_service_is_overridden(call, settings, &aws_free_tier)))
        return 0;
    return questions_add(questions_of(preparation), ASK_PLAN, json_object_new_object());
}

bool plan_is_free(const struct preparation *preparation)
{
    json_object *state = json_at(questions_items(questions_of(preparation), ASK_PLAN), 0);
    return text_equals(json_get_string(state, "accountPlanType"), "FREE");
}

bool plan_allows(const struct preparation *preparation, json_object *type)
{
    return !plan_is_free(preparation) || text_equals(json_get_string(type, "freeTierEligible"), "true");
}

/* ---- Quotas ---- */

#define RAISE_COMMAND "aws service-quotas request-service-quota-increase --service-code ec2 --quota-code "

/* An instance with hundreds of addresses is told in some 100 KB, and a reply must fit into memory. */
#define RUNNING_PAGE 100

int quotas_ask_running(struct questions *questions)
{
    json_object *states = json_object_new_array(), *parameters = json_object_new_object();
    int failed = json_add_string(states, "pending") | json_add_string(states, "running");
    failed |= questions_filter(parameters, "instance-state-name", states);
    failed |= json_set_int(parameters, "MaxResults", RUNNING_PAGE);
    return failed | questions_add(questions, ASK_RUNNING, parameters);
}

/* Negative: it is not known. */
static double limit_of(const struct questions *questions, size_t which)
{
    json_object *answer = json_at(questions_items(questions, ASK_QUOTA + which), 0);
    json_object *value = json_get(json_get_object(answer, "Quota"), "Value");
    return value ? json_object_get_double(value) : -1;
}

static double processors_needed(struct preparation *preparation, const char *quota)
{
    double needed = 0;
    array_each(preparation->demands, preparation->count, demand)
        if (!demand->earlier && text_equals(machine_quota(demand->chosen_type), quota))
            needed += machine_processors(machine_type(preparation, demand->chosen_type));
    return needed;
}

/* Spot instances have quotas of their own. */
static double processors_counted(json_object *instance, const char *quota)
{
    json_object *cpu = json_get_object(instance, "cpuOptions");
    if (!text_equals(machine_quota(machine_name(instance)), quota) || json_get_string(instance, "instanceLifecycle"))
        return 0;
    return json_get_double(cpu, "coreCount") * json_get_double(cpu, "threadsPerCore");
}

static double processors_running(const struct questions *questions, const char *quota)
{
    double running = 0;
    json_each(questions_items(questions, ASK_RUNNING), reservation)
        json_each(json_get_array(reservation, "instancesSet"), instance)
            running += processors_counted(instance, quota);
    return running;
}

/* What a running instance takes more, or less, if it is a node that gets another type. `resized`: {node: that type}. */
static double processors_added(struct preparation *preparation, json_object *resized, json_object *instance,
                               const char *quota)
{
    const char *deployment = tag_of(json_get_array(instance, "tagSet"), TAG_DEPLOYMENT), *token;
    bool is_own = deployment && text_equals(deployment, preparation->cloud->deployment);
    const char *node = is_own ? instance_node(preparation->call, instance, &token) : NULL;
    const char *type = node ? json_get_string(resized, node) : NULL;
    if (!type)
        return 0;
    bool counts = text_equals(machine_quota(type), quota);
    return (counts ? machine_processors(machine_type(preparation, type)) : 0) - processors_counted(instance, quota);
}

struct usage {
    double running, needed; /* processors: of the whole account, and what the deployment takes more */
};

/* A node that is off is not counted, so that it can always get its former type back. */
static struct usage usage_of(struct preparation *preparation, const char *quota)
{
    json_object *reservations = questions_items(questions_of(preparation), ASK_RUNNING);
    AUTO_JSON json_object *resized = json_object_new_object();
    struct usage usage = { processors_running(questions_of(preparation), quota),
                           processors_needed(preparation, quota) };
    array_each(preparation->demands, preparation->count, demand)
        if (demand->earlier && machine_is_new(demand))
            preparation->failed |= json_set_string(resized, demand->name, demand->chosen_type);
    json_each(reservations, reservation)
        json_each(json_get_array(reservation, "instancesSet"), instance)
            usage.needed += processors_added(preparation, resized, instance, quota);
    return usage;
}

static bool is_exceeded(struct usage usage, double limit)
{
    return usage.needed > 0 && limit >= 0 && usage.running + usage.needed > limit;
}

static bool fits(struct preparation *preparation)
{
    const struct questions *questions = questions_of(preparation);
    for (size_t i = 0; i < questions->quota_count; i++)
        if (is_exceeded(usage_of(preparation, questions->quotas[i]), limit_of(questions, i)))
            return false;
    return true;
}

static int32_t refuse(struct preparation *preparation, const char *quota, struct usage usage, double limit)
{
    const char *otherwise = plugin_format(
        preparation->call, "%srequest a quota increase: " RAISE_COMMAND "%s --desired-value %.0f --region %s",
        usage.running > 0 ? "stop other instances, or " : "", quota, usage.running + usage.needed, preparation->region);
    const char *hint;
    int32_t code = quota_hint(preparation, fits, machines_find_smaller, otherwise, &hint);
    if (code)
        return code;
    return plugin_fail(preparation->call, MEMORIES_QUOTA, "quota", hint,
                       "the account may run %.0f vCPUs of these instance types in %s (quota %s), %.0f are in use, "
                       "and the nodes need %.0f more",
                       limit, preparation->region, quota, usage.running, usage.needed);
}

/* Without the permission to read quotas, a quota that is used up shows only at the launch. */
static int32_t check_quota(struct preparation *preparation, size_t which)
{
    const char *quota = questions_of(preparation)->quotas[which];
    const struct aws_list *failed = questions_error(questions_of(preparation), ASK_QUOTA + which);
    struct usage usage = usage_of(preparation, quota);
    if (usage.needed <= 0)
        return MEMORIES_OK;
    if (failed && failure_may_pass(failed->error.code))
        return plugin_host->fail(preparation->call, &failed->error);
    if (failed) {
        preparation_note(preparation, "quota",
                         "the quota %s could not be checked (%s): if it is too low, launching the nodes will fail",
                         quota, failed->code ? failed->code : failed->error.message);
        return MEMORIES_OK;
    }
    double limit = limit_of(questions_of(preparation), which);
    return is_exceeded(usage, limit) ? refuse(preparation, quota, usage, limit) : MEMORIES_OK;
}

int32_t quotas_check(struct preparation *preparation)
{
    const struct aws_list *failed = questions_error(questions_of(preparation), ASK_RUNNING);
    if (failed && snapshot_is_disturbed(failed)) {
        /* This happens while a zone is disturbed, and nodes can still be created in others. */
        preparation_note(preparation, "quota",
                         "AWS can't list the running instances (%s): if the quotas are too low, launching the nodes "
                         "will fail",
                         failed->code);
        return MEMORIES_OK;
    }
    int32_t code = machines_fail_question(preparation, ASK_RUNNING, NULL);
    for (size_t i = 0; !code && i < questions_of(preparation)->quota_count; i++)
        code = check_quota(preparation, i);
    return code;
}

/* ---- For doctor ---- */

static void tell_room(struct doctor *doctor, const struct questions *questions, const char *region)
{
    const struct aws_list *failed = questions_error(questions, ASK_QUOTA);
    if (!failed)
        failed = questions_error(questions, ASK_RUNNING);
    if (failed) {
        doctor_add_error(doctor, "quota", "warning", &failed->error, failed->error.hint);
        return;
    }
    struct quota_room room = { 0 };
    const char *quota = questions->quotas[0];
    double running = processors_running(questions, quota);
    const char *command = plugin_format(doctor->call, RAISE_COMMAND "%s --desired-value %.0f --region %s", quota,
                                        running + CLUSTER_NODES * DEFAULT_NODE_VCPUS, region);
    quota_room_narrow(&room, "vCPUs", limit_of(questions, 0), running, DEFAULT_NODE_VCPUS);
    doctor->failed |= !command;
    if (command)
        doctor_add_quota(doctor, &room, region, command);
}

int32_t quotas_examine(struct doctor *doctor, struct aws *aws, const char *region)
{
    struct questions questions = { 0 };
    int failed = calls_forget(&aws->cloud) | quotas_ask_running(&questions) | permissions_ask_volumes(&questions) |
                 questions_add_quota(&questions, "ec2", machine_quota(DEFAULT_INSTANCE_TYPE));
    int32_t code = failed ? plugin_no_memory(doctor->call) : questions_ask(&questions, aws, doctor->call, region);
    if (!code) {
        permissions_examine(doctor, &questions);
        tell_room(doctor, &questions, region);
    }
    questions_clear(&questions);
    return code;
}
