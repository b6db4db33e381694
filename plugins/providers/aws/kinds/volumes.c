/* volumes.c - EBS volumes: the data disk that outlives its instance, and how any volume is modified; see kinds.h */
#include "plugins/providers/aws/kinds/kinds.h"

#include "common/base/json.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/common/cloud/inspect/discovery.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/providers/aws/api/failure.h"

/* What a gp3 has if nothing is asked for. A modification keeps a higher speed unless it names these. */
#define GP3_IOPS 3000
#define GP3_THROUGHPUT 125
#define VOLUME_POLL_MS 500
/* For how long after its request a modification may not be listed. */
#define MODIFICATION_HIDDEN_MS 60000

/* ---- What differs ---- */

/* The members in which a reply tells of a volume. */
struct members {
    const char *size, *type, *iops, *throughput;
};
static const struct members of_volume = { "size", "volumeType", "iops", "throughput" };
static const struct members of_modification = { "targetSize", "targetVolumeType", "targetIops", "targetThroughput" };

/* 0: the type takes none. */
static int64_t wanted_speed(json_object *wanted, const char *member, int64_t of_gp3)
{
    return json_get_int(wanted, member, json_says(wanted, "type", "gp3") ? of_gp3 : 0);
}

static int64_t shown_number(json_object *seen, const char *member)
{
    return json_object_get_int64(json_get(seen, member)); /* which reads the text of a reply */
}

/* A volume that somebody has made larger stays so: none can shrink. Emulators leave a default speed out. */
static bool satisfies(json_object *seen, const struct members *members, json_object *wanted)
{
    int64_t iops = wanted_speed(wanted, "iops", GP3_IOPS);
    int64_t throughput = wanted_speed(wanted, "throughput", GP3_THROUGHPUT);
    return shown_number(seen, members->size) >= json_get_int(wanted, "size", 0) &&
           json_says(seen, members->type, json_get_string(wanted, "type")) &&
           (!iops || iops == (shown_number(seen, members->iops) ?: GP3_IOPS)) &&
           (!throughput || throughput == (shown_number(seen, members->throughput) ?: GP3_THROUGHPUT));
}

/* ---- Modifications ---- */

static bool may_be_modified(const struct objects *objects, const char *id, json_object *volume, json_object *wanted)
{
    return !satisfies(volume, &of_volume, wanted) || aws_start_age_ms(aws_of(objects), objects->call, id) >= 0;
}

int volume_want(const struct objects *objects, const struct snapshot *snapshot, enum snapshot_list list, const char *id,
                json_object *wanted, json_object *ids)
{
    json_object *volume = snapshot_find(snapshot, LIST_VOLUMES, "volumeId", id);
    bool is_needed =
        list == LIST_VOLUMES || (list == LIST_MODIFICATIONS && volume && may_be_modified(objects, id, volume, wanted));
    return is_needed && id ? json_set_string(ids, id, "") : 0;
}

static void take_modification(struct object_step *step, const struct aws_reply *reply)
{
    if (!reply->error.code)
        aws_note_start(aws_of(step->objects), step->objects->call,
                       json_get_string(step->request.parameters, "VolumeId"));
    step_conclude(step, reply);
}

static bool modify(struct object_step *step, json_object *volume, json_object *wanted)
{
    int64_t size = json_get_int(wanted, "size", 0), iops = wanted_speed(wanted, "iops", GP3_IOPS);
    int64_t throughput = wanted_speed(wanted, "throughput", GP3_THROUGHPUT);
    json_object *parameters = step_begin(step, "ModifyVolume", "modifying the disk");
    step->take = take_modification;
    step->failed |= json_set_string(parameters, "VolumeId", json_get_string(volume, "volumeId")) |
                    json_set_string(parameters, "VolumeType", json_get_string(wanted, "type")) |
                    (size > shown_number(volume, "size") ? json_set_int(parameters, "Size", size) : 0) |
                    (iops ? json_set_int(parameters, "Iops", iops) : 0) |
                    (throughput ? json_set_int(parameters, "Throughput", throughput) : 0);
    return true;
}

bool volume_next_step(struct object_step *step, const char *id, json_object *wanted)
{
    struct aws *aws = aws_of(step->objects);
    json_object *volume = snapshot_find(step->snapshot, LIST_VOLUMES, "volumeId", id);
    if (!volume)
        return step_lacks_list(step, LIST_VOLUMES) || step_wait(step);
    if (!may_be_modified(step->objects, id, volume, wanted))
        return false;
    if (step_lacks_list(step, LIST_MODIFICATIONS))
        return true;
    json_object *latest = snapshot_find(step->snapshot, LIST_MODIFICATIONS, "volumeId", id);
    bool is_wanted = satisfies(latest, &of_modification, wanted);
    int64_t age_ms = aws_start_age_ms(aws, step->objects->call, id);
    if (json_says(latest, "modificationState", "modifying") ||
        (!is_wanted && age_ms >= 0 && age_ms < MODIFICATION_HIDDEN_MS))
        return step_wait(step);
    aws_forget_start(aws, id);
    if (is_wanted && !json_says(latest, "modificationState", "failed"))
        return false;
    if (!is_wanted || age_ms < 0)
        return modify(step, volume, wanted);
    const char *reason = json_get_string(latest, "statusMessage");
    object_fail_with(step->objects, step->object, MEMORIES_FAILED, "the disk is unchanged: run the command again",
                     "EC2 failed to modify the volume %s: %s", id, reason ? reason : "no reason is given");
    return true;
}

int volumes_count_modifications(size_t count, json_object *calls)
{
    size_t looks = count ? 2 : 0; /* before, and after */
    return calls_add(calls, "update", "ModifyVolume", count) | calls_add(calls, "wait", "DescribeVolumes", looks) |
           calls_add(calls, "wait", "DescribeVolumesModifications", looks);
}

/* ---- The data disk ---- */

static int volume_fill(const struct objects *objects, const struct object *object, json_object *parameters)
{
    return json_set_bool(parameters, "Encrypted", true) | kind_copy(parameters, "Iops", object, "iops") |
           kind_copy(parameters, "Throughput", object, "throughput");
}

/* A volume may be "deleting" for minutes, and is no longer billed then. */
bool volume_is_gone(json_object *volume)
{
    return json_says(volume, "status", "deleting") || json_says(volume, "status", "deleted");
}

static void volume_look(const struct snapshot *snapshot, const struct object *object, struct observed *observed)
{
    json_object *volume = kind_find(snapshot, object);
    if (volume_is_gone(volume)) {
        observed->reason_code = "deleted";
        return;
    }
    kind_observe(object, volume, observed);
    observed->poll_ms = VOLUME_POLL_MS;
    if (json_says(volume, "status", "creating"))
        observed->state = MEMORIES_STATE_PENDING;
    if (json_says(volume, "status", "error"))
        observed->state = MEMORIES_STATE_BROKEN;
}

static int volume_want_own(const struct objects *objects, const struct snapshot *snapshot, const struct object *object,
                           enum snapshot_list list, json_object *ids)
{
    return volume_want(objects, snapshot, list, object_text(object, "id"), object->inputs, ids);
}

/* ---- A new volume that fails ---- */

static void volume_note_creation(const struct objects *objects, const struct object *object,
                                 const struct aws_reply *reply)
{
    if (reply->error.code == MEMORIES_CAPACITY)
        place_note_refused(objects->cloud, object_text(object, "node"), object_text(object, "zone"), DISK_CAPACITY);
    if (!reply->error.code)
        aws_note_start(aws_of(objects), objects->call, object->operation->token);
}

/* One read may show a new volume, and the next one not. No observation is noted under its id. */
static bool has_vanished(const struct objects *objects, const struct object *object, const struct observed *observed)
{
    if (observed->state != MEMORIES_STATE_ABSENT)
        return false;
    return observed->reason_code ||
           !doubts_may_be_hidden(objects->cloud->doubts, object_text(object, "id"),
                                 json_get_int(object->outputs, "created_ms", 0), plugin_host->now_ms(objects->call));
}

/* EC2 checks the key only after it has accepted the request, and then deletes the volume without giving a reason. */
static int32_t volume_advance(struct objects *objects, struct object *object, struct observed *observed)
{
    const char *token = object->operation->token;
    if (!token || aws_start_age_ms(aws_of(objects), objects->call, token) < 0)
        return MEMORIES_OK;

    bool is_lost = has_vanished(objects, object, observed);
    if (is_lost || observed->state == MEMORIES_STATE_READY)
        aws_forget_start(aws_of(objects), token);
    if (!is_lost || !object->inputs)
        return MEMORIES_OK;

    const struct memories_error_detail error = {
        .size = sizeof error,
        .code = MEMORIES_DENIED,
        .effect = MEMORIES_EFFECT_REFUSED,
        .message =
            "EC2 deleted the new volume before it was ready, as it does if the caller may not use the disk's key",
        .hint = failure_hint(MEMORIES_DENIED, "Client.InvalidKMSKey"),
    };
    object_note_seen(objects, object);
    object_fail(objects, object, &error);
    return MEMORIES_OK;
}

/* ---- Volumes from snapshots, which may have copies of the original's tags ---- */

static bool is_adopted(json_object *volume)
{
    return json_says(volume, "volumeId", tag_of(json_get_array(volume, "tagSet"), TAG_ADOPTED));
}

bool volume_is_foreign_copy(json_object *volume)
{
    bool is_copy = *json_get_string_or(volume, "snapshotId", "") || *json_get_string_or(volume, "sourceVolumeId", "");
    return is_copy && !is_adopted(volume);
}

static bool volume_identify(struct memories_call *call, json_object *volume, struct identity *identity)
{
    return !volume_is_foreign_copy(volume);
}

int volume_fill_adoption(json_object *parameters, const char *id, const char *deployment, const char *key)
{
    json_object *tags = json_set_new_array(parameters, "Tag");
    return json_add_string(json_set_new_array(parameters, "ResourceId"), id) |
           json_add_object(tags, JSON_TEXT("Key", TAG_DEPLOYMENT), JSON_TEXT("Value", deployment)) |
           json_add_object(tags, JSON_TEXT("Key", TAG_KEY), JSON_TEXT("Value", key)) |
           json_add_object(tags, JSON_TEXT("Key", TAG_TOKEN), JSON_TEXT("Value", id)) |
           json_add_object(tags, JSON_TEXT("Key", TAG_ADOPTED), JSON_TEXT("Value", id));
}

static bool mark_adopted(struct object_step *step)
{
    const struct object *object = step->object;
    if (!json_get_bool(object->outputs, "adopted", false) || is_adopted(kind_find(step->snapshot, object)))
        return false;

    json_object *parameters = step_begin(step, "CreateTags", "setting tags");
    step->failed |= volume_fill_adoption(parameters, object_text(object, "id"), step->objects->cloud->deployment,
                                         object->operation->key);
    return true;
}

/* ---- The kind ---- */

static bool volume_own_step(struct object_step *step)
{
    return step->object->outputs &&
           (mark_adopted(step) || volume_next_step(step, object_text(step->object, "id"), step->object->inputs));
}

int volume_add_differences(json_object *volume, json_object *wanted, const char *disk, const char *input,
                           json_object *names)
{
    if (!volume || !wanted)
        return 0;

    int64_t size = shown_number(volume, "size");
    int failed = difference_add_growth(names, disk, size, json_get_int(wanted, "size", 0));
    if (satisfies(volume, &of_volume, wanted))
        return failed;
    return failed |
           !difference_add(names, input, "%s has the type %s, %lld GB, %lld iops and a throughput of %lld MB/s", disk,
                           json_get_string_or(volume, "volumeType", "volume"), (long long)size,
                           (long long)shown_number(volume, "iops"), (long long)shown_number(volume, "throughput"));
}

/* Every difference is told as one of the type: a size that is not on record would replace the disk. */
static int volume_compare(const struct snapshot *snapshot, const struct object *object, json_object *names)
{
    return volume_add_differences(kind_find(snapshot, object), object->inputs, "the disk", "type", names);
}

/* EC2 creates and deletes one volume a request. All are looked at together. */
static int volume_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    size_t created = operations_count(operations, "create"), deleted = operations_count(operations, "delete");
    return calls_add(calls, "create", "CreateVolume", created) | calls_add(calls, "delete", "DeleteVolume", deleted) |
           calls_add(calls, "wait", "DescribeVolumes", (size_t)(created > 0) + (deleted > 0)) |
           volumes_count_modifications(operations_count(operations, "update"), calls);
}

const struct kind kind_volume = {
    .type = "aws.volume",
    .tag_type = "volume",
    .has_token = true,
    .list = LIST_VOLUMES,
    .service = &aws_ec2,
    .create = "CreateVolume",
    .destroy = "DeleteVolume",
    .takes_time = true,
    .created_with = { { "AvailabilityZone", "zone" }, { "Size", "size" }, { "VolumeType", "type" } },
    .fill = volume_fill,
    .note_creation = volume_note_creation,
    .deleted_by = { { "VolumeId", "id" } },
    .id_member = "volumeId",
    .told = { "availabilityZone", "zone" },
    .look = volume_look,
    .identify = volume_identify,
    .compare = volume_compare,
    .count_calls = volume_count_calls,
    .want = volume_want_own,
    .next_step = volume_own_step,
    .advance = volume_advance,
    .update_all = objects_read,
};
