/* instance_disks.c - the disks that an instance has, and changes of those that came with it; see instance.h */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/nodes/instance.h"
#include "plugins/providers/gcp/nodes/user_data.h"

static const struct {
    const char *role, *device;
} roles[] = { { "root", ROOT_DEVICE }, { "data", DATA_DEVICE } };

static json_object *attached_as(json_object *seen, const char *device)
{
    return json_find(json_get_array(seen, "disks"), "deviceName", device);
}

json_object *instance_disks(json_object *seen)
{
    AUTO_JSON json_object *disks = json_object_new_object();
    int failed = 0;
    for (size_t i = 0; i < ARRAY_COUNT(roles); i++)
        if (attached_as(seen, roles[i].device))
            failed |= json_set_new(disks, roles[i].role, disk_described(attached_as(seen, roles[i].device)));
    return failed ? NULL : STEAL(disks);
}

/* Only the disk itself tells its speed. A role that may not read disks still changes all else of an instance; the
 * preflight tells its holder what is missing for another speed. */
static int32_t change_disk(struct objects *objects, struct object *object, json_object *attached, json_object *wanted)
{
    const char *path = link_path(json_get_string(attached, "source"));
    AUTO_REPLY struct rest_reply reply = { 0 };
    if (disk_speed_differs(wanted, NULL)) {
        int32_t code = objects_exchange(objects, &(struct rest_request){ .method = "GET", .path = path }, 1, &reply);
        if (code)
            return code;
    }
    if (!reply.error.code || reply.reason == REASON_PERMISSION)
        return disk_change(objects, object, path, reply.document ? reply.document : attached, wanted);
    object_fail(objects, object, &reply.error);
    return MEMORIES_OK;
}

int32_t instance_change_disks(struct objects *objects, struct object *object, json_object *seen)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && !object->answered && i < ARRAY_COUNT(roles); i++) {
        json_object *wanted = json_get(json_get(object->inputs, "disks"), roles[i].role);
        json_object *attached = attached_as(seen, roles[i].device);
        if (wanted && attached)
            code = change_disk(objects, object, attached, wanted);
    }
    return code;
}
