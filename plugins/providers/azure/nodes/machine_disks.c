/* machine_disks.c - changes size, type and speed of a machine's disks, see machines.h */
#include "plugins/providers/azure/nodes/machines.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/inspect/discovery.h"
#include "plugins/providers/azure/api/failure.h"
#include "plugins/providers/azure/nodes/user_data.h"
#include "plugins/providers/azure/prepare/prepare.h"

/* One disk of a machine. All is borrowed. */
struct disk {
    json_object *wanted; /* of the inputs; NULL: nothing is wanted of it */
    json_object *link;   /* in the machine's storage profile; NULL: it is not attached */
    json_object *seen;   /* in the list of disks. A deallocated machine tells neither size nor type of them */
    bool is_root;
};

static json_object *asked_disk(const struct object *object, const char *name)
{
    return json_get_object(json_get_object(object->inputs, "disks"), name);
}

static json_object *storage_of(json_object *machine)
{
    return json_get_object(json_get_object(machine, "properties"), "storageProfile");
}

/* The portal lets its user choose the LUN of a disk that takes the data disk's place. */
json_object *machine_data_disk(json_object *machine)
{
    json_object *links = json_get(storage_of(machine), "dataDisks");
    json_object *link = json_find_int(links, "lun", DATA_DISK_LUN);
    return link ? link : json_at(links, 0);
}

int machine_fill_data_disk(json_object *link, const char *id)
{
    return json_fill(link, JSON_INT("lun", DATA_DISK_LUN), JSON_TEXT("createOption", "Attach"),
                     JSON_TEXT("caching", "None"), JSON_TEXT("deleteOption", "Detach")) |
           kind_set_link(link, "managedDisk", id);
}

/* Nothing is wanted of a foreign disk in the data disk's place. */
static struct disk find_disk(const struct object *object, const struct view *view, json_object *machine, bool is_root)
{
    json_object *storage = storage_of(machine), *own = asked_disk(object, is_root ? "root" : "data");
    json_object *link =
        is_root ? json_get(storage, "osDisk") : json_find_int(json_get(storage, "dataDisks"), "lun", DATA_DISK_LUN);
    const char *id = json_get_string(json_get_object(link, "managedDisk"), "id");
    const char *given = json_get_string(object->inputs, "data_disk");
    if (!is_root && given && !is_same_id(id, given))
        return (struct disk){ 0 };
    return (struct disk){ own ? own : asked_disk(object, "attached"), link, view_find(view, &kind_disk, id), is_root };
}

/* ---- What differs ---- */

static bool needs_conversion(const struct disk *disk)
{
    const char *wanted = json_get_string(disk->wanted, "type"), *type = azure_disk_type_of(disk->seen);
    return wanted && azure_disk_is_convertible(type) && !is_same_id(type, wanted);
}

static bool is_too_small(const struct disk *disk)
{
    return disk->seen &&
           json_get_int(json_get(disk->seen, "properties"), "diskSizeGB", 0) < json_get_int(disk->wanted, "size", 0);
}

/* A speed that is not asked for is the type's least, which costs nothing extra. */
static int add_speed(const struct disk *disk, json_object *properties)
{
    const struct disk_type *type = disk_type_find(&azure_disks, json_get_string(disk->wanted, "type"));
    if (!type || !type->iops_most || !is_same_id(azure_disk_type_of(disk->seen), type->name))
        return 0;
    json_object *there = json_get_object(disk->seen, "properties");
    int64_t iops = json_get_int(disk->wanted, "iops", type->iops_least);
    int64_t throughput = json_get_int(disk->wanted, "throughput", type->throughput_least);
    if (iops == json_get_int(there, "diskIOPSReadWrite", 0) &&
        throughput == json_get_int(there, "diskMBpsReadWrite", 0))
        return 0;
    return json_fill(properties, JSON_INT("diskIOPSReadWrite", iops), JSON_INT("diskMBpsReadWrite", throughput));
}

static bool converts_now(const struct disk *disk, enum disk_changes allowed)
{
    return needs_conversion(disk) &&
           allowed >= (azure_disk_is_premium(json_get_string(disk->wanted, "type")) ? DISKS_ALL : DISKS_NOT_PREMIUM);
}

/* After a conversion to PremiumV2_LRS Azure copies the data in the background, and refuses a new size meanwhile. */
static bool grows_first(const struct disk *disk)
{
    const struct disk_type *present = disk_type_find(&azure_disks, azure_disk_type_of(disk->seen));
    return is_too_small(disk) && present && json_get_int(disk->wanted, "size", 0) <= present->size_most;
}

/* The body of the disk's next change; it stays empty if none is due. */
static int fill_change(const struct disk *disk, enum disk_changes allowed, json_object *body)
{
    if (converts_now(disk, allowed) && !grows_first(disk))
        return json_set_string(json_set_new_object(body, "sku"), "name", json_get_string(disk->wanted, "type"));
    AUTO_JSON json_object *properties = json_object_new_object();
    int failed = !body || !properties || add_speed(disk, properties);
    if (is_too_small(disk) && (!disk->is_root || allowed != DISKS_RUNNING))
        failed |= json_set_int(properties, "diskSizeGB", json_get_int(disk->wanted, "size", 0));
    return failed || (json_object_object_length(properties) && json_set(body, "properties", json_ref(properties)));
}

bool machine_disks_need_deallocation(const struct object *object, const struct view *view, json_object *machine)
{
    const struct disk root = find_disk(object, view, machine, true), data = find_disk(object, view, machine, false);
    return machine_advanced_with(object) && (is_too_small(&root) || needs_conversion(&root) || needs_conversion(&data));
}

int machine_compare_disks(const struct object *object, const struct view *view, json_object *machine,
                          json_object *names)
{
    const struct disk root = find_disk(object, view, machine, true), data = find_disk(object, view, machine, false);
    int64_t root_gb = json_get_int(json_get(root.seen, "properties"), "diskSizeGB", 0);
    int failed = difference_add_growth(names, "its first disk", root_gb, json_get_int(root.wanted, "size", 0));
    if (needs_conversion(&root))
        failed |= difference_add_text(names, "disks.root.type", "its first disk", azure_disk_type_of(root.seen),
                                      json_get_string(root.wanted, "type"));

    const char *input = asked_disk(object, "data") ? "disks.data.type" : "disks.attached.type";
    if (needs_conversion(&data))
        failed |= difference_add_text(names, input, "its data disk", azure_disk_type_of(data.seen),
                                      json_get_string(data.wanted, "type"));

    AUTO_JSON json_object *speed = json_object_new_object();
    failed |= add_speed(&data, speed);
    if (json_first_entry(speed))
        failed |= !difference_add(names, input,
                                  "the iops or throughput of the node's data disk differ from the configuration");
    return failed;
}

/* ---- Steps of an update ---- */

/* A creation needs no look at the disks, unless one has a speed, which the request for a machine can't name. */
const struct kind *machine_advanced_with(const struct object *object)
{
    json_object *data = asked_disk(object, "data");
    bool has_speed = json_get(data, "iops") || json_get(data, "throughput");
    return object->inputs && object->outputs && (has_speed || !object_is_new(object)) ? &kind_disk : NULL;
}

/* The list of data disks is written as a whole. */
static int32_t turn_cache_off(struct objects *objects, struct object *object, json_object *machine)
{
    AUTO_JSON json_object *body = json_object_new_object();
    AUTO_JSON json_object *links = json_copy(json_get(storage_of(machine), "dataDisks"));
    json_object *storage = json_set_new_object(json_set_new_object(body, "properties"), "storageProfile");
    if (json_set_string(json_find_int(links, "lun", DATA_DISK_LUN), "caching", "None") ||
        json_set(storage, "dataDisks", json_ref(links)))
        return plugin_no_memory(objects->call);
    return object_change(objects, object, "PATCH", NULL, body);
}

static int32_t attach_data_disk(struct objects *objects, struct object *object, const char *id)
{
    AUTO_JSON json_object *body = json_object_new_object();
    json_object *storage = json_set_new_object(json_set_new_object(body, "properties"), "storageProfile");
    if (machine_fill_data_disk(json_add_new_object(json_set_new_array(storage, "dataDisks")), id))
        return plugin_no_memory(objects->call);

    lasting_disk_warn_of_attachment(objects, object);
    return object_change(objects, object, "PATCH", NULL, body);
}

static int32_t advance_disk(struct objects *objects, struct object *object, json_object *machine,
                            const struct disk *disk, enum disk_changes allowed)
{
    if (!disk->wanted || !disk->link)
        return MEMORIES_OK;
    if (!disk->seen || azure_state_goes_on(azure_state_of(disk->seen))) {
        object_answer(objects, object, MEMORIES_STATE_PENDING, object_outputs_with(object, NULL), POLL_MS);
        return MEMORIES_OK;
    }
    if (converts_now(disk, allowed) && is_same_id(json_get_string(disk->wanted, "type"), azure_disks.fast) &&
        !is_same_id(json_get_string(disk->link, "caching"), "None"))
        return turn_cache_off(objects, object, machine);
    AUTO_JSON json_object *body = json_object_new_object();
    if (fill_change(disk, allowed, body))
        return plugin_no_memory(objects->call);
    return json_object_object_length(body)
               ? object_change_part(objects, object, "PATCH", &kind_disk, json_get_string(disk->seen, "id"), body)
               : MEMORIES_OK;
}

int32_t machine_advance_disks(struct objects *objects, struct object *object, const struct view *view,
                              json_object *machine, enum disk_changes allowed)
{
    if (!machine_advanced_with(object))
        return MEMORIES_OK;
    if (view_error(view, &kind_disk)) {
        object_fail(objects, object, view_error(view, &kind_disk));
        return MEMORIES_OK;
    }
    if (json_get_string(object->inputs, "data_disk") && !machine_data_disk(machine))
        return attach_data_disk(objects, object, json_get_string(object->inputs, "data_disk"));

    const struct disk root = find_disk(object, view, machine, true), data = find_disk(object, view, machine, false);
    int32_t code = advance_disk(objects, object, machine, &root, allowed);
    return code || object->answered ? code : advance_disk(objects, object, machine, &data, allowed);
}

/* ---- Before a successor is created ---- */

static bool takes_over_disk(const struct object *object)
{
    return !object->answered && object->operation->generation > 1 && asked_disk(object, "attached");
}

/* The creation is tried again when the disk has changed. */
static void take_conversion(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    const struct memories_error_detail wait = { .size = sizeof wait,
                                                .code = MEMORIES_TRANSIENT,
                                                .retry_after_ms = reply->poll_after_ms ? reply->poll_after_ms : POLL_MS,
                                                .message =
                                                    "the node's data disk is being converted to another disk type" };
    object_fail(objects, object, reply->error.code ? &reply->error : &wait);
}

static int32_t convert_free_disk(struct objects *objects, struct object *object, const struct view *view)
{
    const char *id = json_get_string(object->inputs, "data_disk");
    const struct disk disk = { .wanted = asked_disk(object, "attached"), .seen = view_find(view, &kind_disk, id) };
    AUTO_JSON json_object *body = json_object_new_object();
    if (fill_change(&disk, DISKS_ALL, body))
        return plugin_no_memory(objects->call);
    const struct rest_request request = { .method = "PATCH",
                                          .path = kind_path(objects->call, &kind_disk, id, NULL),
                                          .body = body };
    if (azure_state_goes_on(azure_state_of(disk.seen)))
        take_conversion(objects, object, &(struct rest_reply){ 0 });
    else if (json_object_object_length(body))
        return object_run_request(objects, object, request, take_conversion);
    return MEMORIES_OK;
}

int32_t machine_prepare_disks(struct objects *objects)
{
    AUTO_VIEW struct view view = { 0 };
    bool wanted[KINDS_COUNT] = { false };
    array_each(objects->items, objects->count, object)
        wanted[kind_index(&kind_disk)] |= takes_over_disk(object);
    if (!wanted[kind_index(&kind_disk)])
        return MEMORIES_OK;
    int32_t code = view_open(&view, azure_of(objects), objects->call, objects->home, wanted, VIEW_COMPARE);
    array_each_while(objects->items, objects->count, object, !code)
        if (takes_over_disk(object))
            code = convert_free_disk(objects, object, &view);
    return code;
}
