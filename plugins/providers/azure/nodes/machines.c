/* machines.c - nodes: virtual machines with their disks; what they tell, and how they are changed */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/nodes/user_data.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/nodes/machine_address.h"
#include "plugins/providers/azure/nodes/machines.h"
#include "plugins/providers/azure/nodes/user_data.h"
#include "plugins/providers/azure/objects/view.h"
#include "sdk/kit/plugin.h"

#define POLL_MS 4000

/* ---- Disk of its own: only such ones have a speed that is asked for ---- */

static int disk_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *properties = json_set_new_object(body, "properties");
    (void)objects;
    return kind_copy(json_set_new_object(body, "sku"), "name", object, "disk_type") |
           kind_copy(properties, "diskSizeGB", object, "size") |
           kind_copy(properties, "diskIOPSReadWrite", object, "iops") |
           kind_copy(properties, "diskMBpsReadWrite", object, "throughput") |
           kind_copy(body, "zones", object, "zones") |
           json_set_string(json_set_new_object(properties, "creationData"), "createOption", "Empty");
}

const struct kind kind_disk = {
    .type = "azure.disk",
    .provider = "Microsoft.Compute/disks",
    .version = "2023-10-02",
    .fill = disk_fill,
};

/* ---- What a machine tells ---- */

/* "running" of the status "PowerState/running"; NULL: it is not known. */
static const char *power_of(json_object *seen)
{
    json_object *view = json_get_object(json_get_object(seen, "properties"), "instanceView");
    json_object *statuses = json_get_array(view, "statuses");
    for (size_t i = 0; i < json_count(statuses); i++) {
        const char *power = text_after(json_get_string(json_at(statuses, i), "code"), "PowerState/");
        if (power)
            return power;
    }
    return NULL;
}

static const char *provisioning_of(json_object *seen)
{
    const char *state = json_get_string(json_get_object(seen, "properties"), "provisioningState");
    return state ? state : "";
}

/* `address` is the address by which this machine reaches the node. */
static int machine_tell(const struct view *view, json_object *seen, json_object *outputs)
{
    json_object *properties = json_get_object(seen, "properties"), *tags = json_get_object(seen, "tags");
    json_object *interface = machine_interface(view, seen);
    json_object *address = view_find(view, &kind_address, interface_public_address(interface));
    const char *private_address = json_get_string(interface_configuration(interface), "privateIPAddress");
    const char *public_ip = json_get_string(json_get_object(address, "properties"), "ipAddress");
    return json_set_string(outputs, "instance_id", json_get_string(properties, "vmId")) |
           json_set_string(outputs, "address", public_ip ? public_ip : private_address) |
           json_set_string(outputs, "private_address", private_address) |
           json_set_string(outputs, "public_ip", public_ip) |
           json_set_string(outputs, "zone", json_string_at(json_get_array(seen, "zones"), 0)) |
           json_set_string(outputs, "vm_size",
                           json_get_string(json_get_object(properties, "hardwareProfile"), "vmSize")) |
           json_set_string(outputs, "runs", json_get_string(tags, TAG_RUNS)) |
           json_set_bool(outputs, "holds_secrets", machine_holds_secrets(seen));
}

static bool has_failed(json_object *seen)
{
    const char *state = provisioning_of(seen);
    return !strcasecmp(state, "Failed") || !strcasecmp(state, "Canceled");
}

/* Azure calls a machine failed when its last change was, although it runs on. Only machines that work are told to do
 * without their secrets (forget.c). */
static bool has_failed_to_forget(json_object *seen)
{
    const char *power = power_of(seen), *mark = json_get_string(json_get_object(seen, "tags"), USER_DATA_MARK);
    return has_failed(seen) && text_equals(power, "running") && text_equals(mark, USER_DATA_FORGOTTEN);
}

bool machine_holds_secrets(json_object *seen)
{
    const char *mark = json_get_string(json_get_object(seen, "tags"), USER_DATA_MARK);
    return text_equals(mark, USER_DATA_HELD) || has_failed_to_forget(seen);
}

/* "Failed" tells only how the last change has ended: after a start that was refused, a machine is off as before. */
static void machine_judge(json_object *seen, struct observed *observed)
{
    const char *power = power_of(seen);
    bool is_idle = has_failed(seen) || !strcasecmp(provisioning_of(seen), "Succeeded");
    observed->poll_ms = POLL_MS;
    if (is_idle && text_equals(power, "running"))
        observed->state = MEMORIES_STATE_READY;
    else if (is_idle && (text_equals(power, "deallocated") || text_equals(power, "stopped")))
        observed->state = MEMORIES_STATE_STOPPED;
    else
        observed->state = has_failed(seen) && !power ? MEMORIES_STATE_BROKEN : MEMORIES_STATE_PENDING;
}

/* ---- Changes, and power ---- */

/* Changes the machine's size and its user data, which it reads when it boots. Tags that others have added stay. */
static int32_t tell_again(struct objects *objects, struct object *object, json_object *seen, const char *runs)
{
    AUTO_JSON json_object *body = json_object_new_object();
    json_object *properties = json_set_new_object(body, "properties"), *tags = json_set_new_object(body, "tags");
    if (json_set_all(tags, json_get_object(seen, "tags")) || json_set_string(tags, TAG_RUNS, runs) ||
        json_set_string(tags, USER_DATA_MARK, USER_DATA_HELD) ||
        kind_copy(json_set_new_object(properties, "hardwareProfile"), "vmSize", object, "vm_size"))
        return plugin_no_memory(objects->call);
    int32_t code = machine_set_user_data(objects, object, USER_DATA_WITH_SECRETS, body);
    return code ? code : object_change(objects, object, "PATCH", NULL, body);
}

/* The agent that sends logs needs the machine's identity. A machine that was created without logs has none. */
static bool lacks_identity(const struct object *object, json_object *seen)
{
    const char *type = json_get_string(json_get_object(seen, "identity"), "type");
    return json_get_bool(object->inputs, "logs", false) && !(type && strstr(type, "SystemAssigned"));
}

/* Other identities of the machine stay. */
static int32_t add_identity(struct objects *objects, struct object *object, json_object *seen)
{
    AUTO_JSON json_object *body = json_object_new_object();
    bool has_others = json_get(json_get_object(seen, "identity"), "userAssignedIdentities");
    if (json_set_string(json_set_new_object(body, "identity"), "type",
                        has_others ? "SystemAssigned, UserAssigned" : "SystemAssigned"))
        return plugin_no_memory(objects->call);
    return object_change(objects, object, "PATCH", NULL, body);
}

/* The next step of an update. For another size the machine is deallocated, because it may need another host; otherwise
 * it is only switched off. */
static int32_t advance_update(struct objects *objects, struct object *object, json_object *seen)
{
    json_object *hardware = json_get_object(json_get_object(seen, "properties"), "hardwareProfile");
    const char *power = power_of(seen), *runs = user_data_fingerprint(objects->call, object->inputs);
    bool same_size = is_same_id(json_get_string(hardware, "vmSize"), json_get_string(object->inputs, "vm_size"));
    bool same_runs = is_same_id(json_get_string(json_get_object(seen, "tags"), TAG_RUNS), runs);
    bool is_off = power && (!strcmp(power, "deallocated") || !strcmp(power, "stopped"));
    if (!runs)
        return plugin_no_memory(objects->call);
    bool is_on = power && !strcmp(power, "running"), on = object->operation->power_on;
    if (same_size && same_runs && (is_on || is_off) && lacks_identity(object, seen))
        return add_identity(objects, object, seen);
    if (same_size && same_runs && (on ? !is_off : !is_on))
        return MEMORIES_OK;
    if (same_size && same_runs && is_off)
        return object_change(objects, object, "POST", "/start", NULL);
    if (is_on) /* a machine that is only switched off is billed, here for a moment */
        return object_change(objects, object, "POST", same_size && on ? "/powerOff" : "/deallocate", NULL);
    return is_off ? tell_again(objects, object, seen, runs) : MEMORIES_OK;
}

static int32_t machine_advance(struct objects *objects, struct object *object, const struct view *view,
                               json_object *seen)
{
    int32_t code = machine_advance_address(objects, object, view, seen);
    return code || object->answered ? code : advance_update(objects, object, seen);
}

static int32_t compose_switch(struct objects *objects, struct object *object, struct rest_request *request)
{
    *request = object_request(objects, object, "POST", object->operation->power_on ? "/start" : "/deallocate", NULL);
    return MEMORIES_OK;
}

/* Stopped machines are deallocated, because Azure bills those that are only switched off. */
int32_t objects_power(struct objects *objects)
{
    return objects_run_errand(objects, &(struct errand){ compose_switch, object_take_change, NULL });
}

static int machine_compare(const struct object *object, json_object *seen, json_object *names)
{
    json_object *hardware = json_get_object(json_get_object(seen, "properties"), "hardwareProfile");
    bool same = is_same_id(json_get_string(hardware, "vmSize"), json_get_string(object->inputs, "vm_size"));
    return same ? 0 : json_add_string(names, "vm_size");
}

static const struct kind *const machine_told_by[] = { &kind_interface, &kind_address, NULL };

const struct kind kind_machine = {
    .type = "azure.virtual_machine",
    .provider = "Microsoft.Compute/virtualMachines",
    .version = COMPUTE_VERSION,
    .has_status = true,
    .fill = machine_fill,
    .told_by = machine_told_by,
    .tell = machine_tell,
    .judge = machine_judge,
    .compare = machine_compare,
    .count_calls = machine_count_calls,
    .advance = machine_advance,
    .is_incomplete = machine_lacks_address,
    .take_no_room = machine_take_no_room,
    .create_all = machine_create,
    .update_all = objects_begin_update, /* it begins with a look, like each of its later steps */
};
