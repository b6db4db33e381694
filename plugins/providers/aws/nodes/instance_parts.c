/*
 * instance_parts.c - what an instance gets while it runs: its data disk, other volumes, groups and a profile; see
 * instance.h
 *
 * Of the last three only those are compared that the input "modified" names (prepare/modified.c).
 */
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/common/cloud/inspect/discovery.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/kinds/kinds.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "plugins/providers/aws/nodes/user_data.h"

/* When EC2 is asked again whether it has heard of a new profile, and whether a disk is free. */
#define PROFILE_POLL_MS 3000
#define DETACHED_POLL_MS 2000

static bool is_modified(json_object *inputs, const char *part)
{
    return json_has_string(json_get_array(inputs, "modified"), part);
}

static json_object *begin_for_instance(struct object_step *step, const char *action, const char *progress)
{
    json_object *parameters = step_begin(step, action, progress);
    step->failed |= json_set_string(parameters, "InstanceId", object_text(step->object, "instance_id"));
    return parameters;
}

/* ---- Volumes ---- */

/* EC2 goes on listing a volume that is being detached, and for a while one that has been. */
json_object *instance_volume_at(json_object *instance, const char *device)
{
    json_each(json_get_array(instance, "blockDeviceMapping"), mapping) {
        json_object *volume = json_get_object(mapping, "ebs");
        if (json_says(mapping, "deviceName", device) && !json_says(volume, "status", "detaching") &&
            !json_says(volume, "status", "detached"))
            return volume;
    }
    return NULL;
}

/* The members of the input "volumes" that change in place. */
static const char *const own_volumes[] = { "root", "data" };

static json_object *wanted_volume(json_object *inputs, const char *name)
{
    return is_modified(inputs, "volumes") ? json_get_object(json_get_object(inputs, "volumes"), name) : NULL;
}

static const char *volume_id(json_object *instance, json_object *inputs, const char *name)
{
    const char *device = text_equals(name, "root") ? json_get_string(inputs, "root_device") : USER_DATA_DEVICE;
    return json_get_string(instance_volume_at(instance, device), "volumeId");
}

static bool modify_volumes(struct object_step *step, json_object *instance)
{
    json_object *inputs = step->object->inputs;
    for (size_t i = 0; i < ARRAY_COUNT(own_volumes); i++) {
        json_object *wanted = wanted_volume(inputs, own_volumes[i]);
        if (wanted && volume_next_step(step, volume_id(instance, inputs, own_volumes[i]), wanted))
            return true;
    }
    return false;
}

/* From its answer on the volume belongs to this instance, and the node waits for the device by itself. */
static void take_attachment(struct object_step *step, const struct aws_reply *reply)
{
    if (failure_is(reply->code, FAILURE_IN_USE)) /* by the predecessor, or by this instance, whose list is behind */
        object_fail_in_use(step->objects, step->object, &reply->error, DETACHED_POLL_MS);
    else if (reply->error.code)
        step_conclude(step, reply);
    else /* when memory runs out, the next refresh tells */
        json_fill(step->observed.outputs, JSON_BOOL("data_disk_attached", true),
                  JSON_TEXT("data_disk", json_get_string(step->object->inputs, "data_volume")));
}

/* A volume that is attached after the launch is not deleted with the instance. Another one in its place stays. */
static bool attach_data_disk(struct object_step *step, json_object *instance)
{
    const char *id = json_get_string(step->object->inputs, "data_volume");
    json_object *present = instance_data_disk(instance);
    if (id && json_says(present, "status", "attaching")) {
        plugin_host->progress(step->objects->call, step->object->index,
                              "the data disk is still attaching; if it stays in that state, force-detach it in the "
                              "AWS console");
        return step_wait(step);
    }
    if (!id || present)
        return false;

    json_object *parameters = begin_for_instance(step, "AttachVolume", "attaching the data disk");
    step->take = take_attachment;
    step->failed |= json_fill(parameters, JSON_TEXT("VolumeId", id), JSON_TEXT("Device", USER_DATA_DEVICE));
    return true;
}

/* ---- Security groups ---- */

static bool has_groups(json_object *instance, json_object *wanted)
{
    json_object *present = json_get_array(instance, "groupSet");
    bool is_same = json_count(wanted) == json_count(present);
    json_each_string_while(wanted, group, is_same)
        is_same = json_find(present, "groupId", group);
    return is_same;
}

static bool set_groups(struct object_step *step, json_object *instance)
{
    json_object *wanted = json_get_array(step->object->inputs, "security_groups");
    if (has_groups(instance, wanted) || !is_modified(step->object->inputs, "security_groups"))
        return false;
    json_object *parameters = begin_for_instance(step, "ModifyInstanceAttribute", "changing the security groups");
    step->failed |= json_set(parameters, "GroupId", json_ref(wanted));
    return true;
}

/* ---- The instance profile ---- */

int instance_add_profile(json_object *parameters, const char *profile)
{
    return json_set_string(json_set_new_object(parameters, "IamInstanceProfile"),
                           text_begins_with(profile, "arn:") ? "Arn" : "Name", profile);
}

void instance_explain_profile(json_object *inputs, struct memories_error_detail *error)
{
    bool is_users = json_get(inputs, "open_to_services");
    bool is_unknown = error->cause && (strstr(error->cause, "Invalid IAM Instance Profile") ||
                                       strstr(error->cause, "has no associated IAM Roles"));
    if (json_get(inputs, "for_archive") && (is_unknown || error->code == MEMORIES_DENIED)) {
        error->hint = "backup.archive.role must name an instance profile of this account, and your credentials "
                      "need iam:PassRole for the profile's role";
    } else if (is_users && is_unknown) {
        error->hint = "iam_instance_profile must name an instance profile of this account that has a role";
    } else if (is_users && error->code == MEMORIES_DENIED) {
        error->hint = "to use iam_instance_profile, your credentials need iam:PassRole for the profile's role, in "
                      "addition to docs/providers/aws-policy.json";
    } else if (is_unknown) { /* EC2 hears of a new profile, and then of its role, up to two minutes later */
        error->code = MEMORIES_TRANSIENT;
        error->retry_after_ms = PROFILE_POLL_MS;
    }
}

/* IAM's names are unique in an account, whatever their path and case. */
static const char *profile_name(const char *name_or_arn)
{
    const char *slash = name_or_arn ? strrchr(name_or_arn, '/') : NULL;
    return slash ? slash + 1 : name_or_arn ? name_or_arn : "";
}

/* `holder`: an instance or an association; NULL has no profile. */
static bool has_wanted_profile(json_object *holder, json_object *inputs)
{
    const char *arn = json_get_string(json_get_object(holder, "iamInstanceProfile"), "arn");
    return !strcasecmp(profile_name(arn), profile_name(json_get_string(inputs, "profile")));
}

static bool needs_profile(json_object *instance, json_object *inputs)
{
    return is_modified(inputs, "profile") && !has_wanted_profile(instance, inputs);
}

static json_object *find_association(const struct object_step *step, const char *state)
{
    json_each(step->snapshot->lists[LIST_ASSOCIATIONS].items, item)
        if (json_says(item, "instanceId", object_text(step->object, "instance_id")) && json_says(item, "state", state))
            return item;
    return NULL;
}

static void take_association(struct object_step *step, const struct aws_reply *reply)
{
    struct aws_reply explained = *reply;
    instance_explain_profile(step->object->inputs, &explained.error);
    step_conclude(step, &explained);
}

/* The rules of the present boot may let the services ask for the archive's role. */
static bool role_awaits_stop(struct object_step *step)
{
    json_object *inputs = step->object->inputs;
    if (!json_get(inputs, "for_archive") || step->observed.state == MEMORIES_STATE_STOPPED)
        return false;

    const char *fingerprint = user_data_fingerprint(step->objects->call, inputs);
    return !fingerprint || !instance_is_as_wanted(step->objects, step->object, &step->observed, fingerprint);
}

/* Only a running instance can exchange its profile by one request. */
static bool set_profile(struct object_step *step, json_object *instance)
{
    json_object *inputs = step->object->inputs, *present = find_association(step, "associated"), *parameters;
    const char *wanted = json_get_string(inputs, "profile"), *progress = "changing the instance profile";
    if (!needs_profile(instance, inputs) || role_awaits_stop(step))
        return false;
    if (step_lacks_list(step, LIST_ASSOCIATIONS))
        return true;
    if (find_association(step, "associating") || find_association(step, "disassociating"))
        return step_wait(step);
    if (has_wanted_profile(present, inputs))
        return false;
    bool gives = wanted && (!present || step->observed.state == MEMORIES_STATE_READY);
    if (present) {
        parameters = step_begin(step, gives ? "ReplaceIamInstanceProfileAssociation" : "DisassociateIamInstanceProfile",
                                progress);
        step->failed |= json_set_string(parameters, "AssociationId", json_get_string(present, "associationId"));
    } else {
        parameters = begin_for_instance(step, "AssociateIamInstanceProfile", progress);
    }
    step->take = take_association;
    step->failed |= gives ? instance_add_profile(parameters, wanted) : 0;
    return true;
}

int instance_hop_limit(json_object *inputs)
{
    return json_get(inputs, "open_to_services") ? 2 : 1;
}

static bool set_hop_limit(struct object_step *step, json_object *instance)
{
    json_object *present = json_get(json_get_object(instance, "metadataOptions"), "httpPutResponseHopLimit");
    int wanted = instance_hop_limit(step->object->inputs);
    if (!is_modified(step->object->inputs, "profile") || !present || json_object_get_int(present) == wanted)
        return false;
    json_object *parameters =
        begin_for_instance(step, "ModifyInstanceMetadataOptions", "changing the metadata hop limit");
    step->failed |= json_set_int(parameters, "HttpPutResponseHopLimit", wanted);
    return true;
}

/* ---- All of them ---- */

int instance_want(const struct objects *objects, const struct snapshot *snapshot, const struct object *object,
                  enum snapshot_list list, json_object *ids)
{
    json_object *inputs = object->inputs;
    json_object *instance = json_get(inputs, "modified") ? instance_find(snapshot, object) : NULL;
    int failed = 0;
    if (list == LIST_ASSOCIATIONS)
        return instance && needs_profile(instance, inputs)
                   ? json_set_string(ids, object_text(object, "instance_id"), "")
                   : 0;
    for (size_t i = 0; instance && i < ARRAY_COUNT(own_volumes); i++) {
        json_object *wanted = wanted_volume(inputs, own_volumes[i]);
        if (wanted)
            failed |= volume_want(objects, snapshot, list, volume_id(instance, inputs, own_volumes[i]), wanted, ids);
    }
    return failed;
}

/* These come before a restart, so that a refusal leaves the node running. The disk is last: no look follows it. */
bool instance_next_step(struct object_step *step)
{
    json_object *instance = instance_find(step->snapshot, step->object);
    if (!step->object->outputs) /* it was found by its tags; the next look has its id */
        return json_get(step->object->inputs, "data_volume") && step_wait(step);
    return set_groups(step, instance) || set_profile(step, instance) || set_hop_limit(step, instance) ||
           modify_volumes(step, instance) || attach_data_disk(step, instance);
}

/* ---- Drift ---- */

const char *instance_root_volume(json_object *instance)
{
    return json_get_string(instance_volume_at(instance, json_get_string(instance, "rootDeviceName")), "volumeId");
}

static int compare_groups(json_object *instance, json_object *wanted, json_object *names)
{
    if (!wanted || has_groups(instance, wanted))
        return 0;

    bool has_more = false;
    json_each(json_get_array(instance, "groupSet"), group)
        has_more |= !json_has_string(wanted, json_get_string(group, "groupId"));

    AUTO_FREE char *present = json_join(json_get_array(instance, "groupSet"), "groupId", ", ", SIZE_MAX);
    json_object *entry =
        present ? difference_add(names, "security_groups", "the instance's security groups were changed to %s", present)
                : NULL;
    return json_set_bool(entry, "opens_port", has_more);
}

int instance_compare_parts(const struct snapshot *snapshot, const struct object *object, json_object *names)
{
    json_object *instance = instance_find(snapshot, object), *inputs = object->inputs;
    if (!instance)
        return 0;

    json_object *root = snapshot_find(snapshot, LIST_VOLUMES, "volumeId", instance_root_volume(instance));
    json_object *wanted = json_get(json_get(inputs, "volumes"), "root");
    return compare_groups(instance, json_get_array(inputs, "security_groups"), names) |
           volume_add_differences(root, wanted, "its first disk", "volumes.root.type", names);
}

/* ---- Estimates ---- */

struct part_counts {
    size_t groups, associated, replaced, disassociated, hop_limits, volumes;
    size_t steps; /* of the instance that takes most */
};

static bool differs(json_object *before, json_object *after, const char *member)
{
    return !json_object_equal(json_get(before, member), json_get(after, member));
}

/* In a plan the deployment's own profile and group are references, so they are compared by whose they are. */
static void count_update(struct part_counts *counts, json_object *before, json_object *inputs)
{
    bool had = json_get(before, "profile"), has = json_get(inputs, "profile");
    bool hop_limit = differs(before, inputs, "open_to_services");
    bool profile = had != has || hop_limit || differs(before, inputs, "for_archive") ||
                   (json_get_string(inputs, "profile") && differs(before, inputs, "profile"));
    bool is_stopped = json_get(inputs, "for_archive") && user_data_will_change(before, inputs);
    bool groups = json_object_is_type(json_at(json_get(inputs, "security_groups"), 0), json_type_string) &&
                  differs(before, inputs, "security_groups");
    size_t volumes = 0;
    for (size_t i = 0; i < ARRAY_COUNT(own_volumes); i++)
        volumes += differs(json_get(before, "volumes"), json_get(inputs, "volumes"), own_volumes[i]);
    size_t steps = volumes + groups + profile + hop_limit;
    counts->groups += groups;
    counts->associated += profile && (!had || is_stopped);
    counts->replaced += profile && had && has && !is_stopped;
    counts->disassociated += profile && (!has || (had && is_stopped));
    counts->hop_limits += hop_limit;
    counts->volumes += volumes;
    counts->steps = steps > counts->steps ? steps : counts->steps;
}

int instance_count_parts(json_object *operations, json_object *calls)
{
    struct part_counts counts = { 0 };
    size_t attached = 0;
    json_each(operations, operation) {
        json_object *inputs = json_get_object(operation, "inputs");
        attached += operation_is(operation, "create") && json_get(inputs, "data_volume");
        if (operation_is(operation, "update"))
            count_update(&counts, json_get_object(operation, "before"), inputs);
    }
    return calls_add(calls, "create", "AttachVolume", attached) |
           calls_add(calls, "update", "ModifyInstanceAttribute", counts.groups) |
           calls_add(calls, "update", "DescribeIamInstanceProfileAssociations",
                     counts.associated || counts.replaced || counts.disassociated) |
           calls_add(calls, "update", "AssociateIamInstanceProfile", counts.associated) |
           calls_add(calls, "update", "ReplaceIamInstanceProfileAssociation", counts.replaced) |
           calls_add(calls, "update", "DisassociateIamInstanceProfile", counts.disassociated) |
           calls_add(calls, "update", "ModifyInstanceMetadataOptions", counts.hop_limits) |
           volumes_count_modifications(counts.volumes, calls) |
           calls_add(calls, "wait", "DescribeInstances", counts.steps);
}
