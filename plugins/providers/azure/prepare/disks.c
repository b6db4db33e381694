/* disks.c - Azure's types of managed disks, and how an existing one can change, see prepare.h */
#include "plugins/providers/azure/prepare/prepare.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/azure/kinds/kinds.h"

/* A disk of a convertible type grows past this size only while it is detached. */
#define ATTACHED_GROWTH_MAX_GB 4096

/* learn.microsoft.com/azure/virtual-machines/disks-types */
static const struct disk_type types[] = {
    { "Premium_LRS", 1, 32767, 0, 0, 0, 0, .boots = true },
    { "StandardSSD_LRS", 1, 32767, 0, 0, 0, 0, .boots = true },
    { "Standard_LRS", 1, 32767, 0, 0, 0, 0, .boots = true },
    { "PremiumV2_LRS", 1, 65536, 3000, 80000, 125, 1200, .boots = false },
    { "UltraSSD_LRS", 4, 65536, 100, 400000, 1, 10000, .boots = false },
};

const struct disk_types azure_disks = {
    .items = types, .count = ARRAY_COUNT(types), .fast = "PremiumV2_LRS", .root_gb = 30, .data_gb = 128
};

bool azure_disk_is_convertible(const char *type)
{
    const struct disk_type *found = disk_type_find(&azure_disks, type);
    return found && !found->iops_most;
}

bool azure_disk_is_premium(const char *type)
{
    return type && !text_begins_with(type, "Standard");
}

const char *azure_disk_type_of(json_object *seen)
{
    return json_get_string(json_get_object(seen, "sku"), "name");
}

/* ---- Changes ---- */

/* A node's data disk as Azure shows it. */
struct present_disk {
    json_object *seen; /* borrowed; NULL: it has none */
    bool came_with_machine;
};

static int32_t find_present(struct preparation *preparation, const struct demand *demand, struct present_disk *disk)
{
    struct azure_preparation *own = azure_preparing(preparation);
    const char *machine = azure_machine_name(preparation->call, preparation->cloud->deployment, demand->name);
    const char *name = machine ? plugin_format(preparation->call, "%s-data", machine) : NULL;
    int32_t code = name ? MEMORIES_OK : plugin_no_memory(preparation->call);
    if (!code && !own->disks) {
        struct question question;
        code = preparation_list(preparation, &kind_disk, "disks.list", &question);
        own->disks = question.answer ? question.answer : preparation_keep(preparation, json_object_new_array());
    }
    *disk = (struct present_disk){ id_find(own->disks, "name", name), false };
    bool has_adopted = json_get(json_get(preparation->earlier, "adoptions"), demand->name);
    json_each_while(own->disks, one, !disk->seen || has_adopted) {
        if (is_same_id(rest_name(json_get_string(one, "managedBy")), machine) &&
            !json_get(json_get_object(one, "properties"), "osType"))
            *disk = (struct present_disk){ one, !has_adopted };
    }
    return code;
}

static int32_t check_change(struct preparation *preparation, const struct demand *demand, json_object *wanted,
                            const struct present_disk *disk)
{
    const char *type = json_get_string(wanted, "type"), *present = azure_disk_type_of(disk->seen);
    const char *where = plugin_format(preparation->call, "node %s: data disk", demand->name);
    int64_t size = json_get_int(json_get_object(disk->seen, "properties"), "diskSizeGB", 0);
    if (json_get_bool(demand->earlier, "converted", false) && is_same_id(present, azure_disks.fast) &&
        azure_disk_is_convertible(type))
        return plugin_fail(preparation->call, MEMORIES_INVALID, where,
                           "keep the current disk type, or restore a backup into a new deployment",
                           "Azure can't convert a disk of type %s to %s", present, type);
    if (azure_disk_is_convertible(present) && is_same_id(type, azure_disks.fast) &&
        !disk_type_is_sold(preparation, azure_disks.fast, demand->chosen_zone))
        return plugin_fail(preparation->call, MEMORIES_INVALID, where,
                           "keep the current disk type; to see where a type is offered, run: az vm list-skus "
                           "--resource-type disks --output table",
                           "the disk type %s is not offered at the node's location in %s", type, preparation->region);
    if (azure_disk_is_convertible(present) && size <= ATTACHED_GROWTH_MAX_GB &&
        json_get_int(wanted, "size", 0) > ATTACHED_GROWTH_MAX_GB)
        return plugin_fail(preparation->call, MEMORIES_INVALID, where,
                           "first change only the disk's type, to PremiumV2_LRS; then increase its size",
                           "Azure can't grow an attached disk of type %s past %d GB", present, ATTACHED_GROWTH_MAX_GB);
    return MEMORIES_OK;
}

/* Azure is asked only if something else is wanted than the last time. */
static int32_t choose_change(struct preparation *preparation, const struct demand *demand, json_object *wanted)
{
    json_object *choice = json_get_object(json_get_object(preparation->choices, "nodes"), demand->name);
    struct present_disk disk = { 0 };
    bool differs = demand->earlier && !json_object_equal(json_get(demand->earlier, "disk"), wanted);
    int32_t code = differs ? find_present(preparation, demand, &disk) : MEMORIES_OK;
    if (is_same_id(json_get_string(wanted, "type"), azure_disks.fast) &&
        (json_get_bool(demand->earlier, "converted", false) || disk.came_with_machine ||
         azure_disk_is_convertible(azure_disk_type_of(disk.seen))))
        preparation->failed |= json_set_bool(choice, "converted", true);
    preparation->failed |= json_set(choice, "disk", json_ref(wanted));
    return code ? code : check_change(preparation, demand, wanted, &disk);
}

int32_t disks_check_changes(struct preparation *preparation)
{
    int32_t code = MEMORIES_OK;
    array_each_while(preparation->demands, preparation->count, demand, !code) {
        if (!demand->has_data_disk && !disk_asked_data(demand->node))
            continue;
        AUTO_JSON json_object *wanted = disks_lasting(&azure_disks, demand->node);
        code = wanted ? choose_change(preparation, demand, wanted) : plugin_no_memory(preparation->call);
    }
    return code;
}
