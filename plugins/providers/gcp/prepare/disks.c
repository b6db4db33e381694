/* disks.c - disks that Google Cloud has, see prepare.h */
#include "plugins/providers/gcp/prepare/prepare.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/gcp/kinds/kinds.h"
#include "plugins/providers/gcp/nodes/instance.h"
#include "plugins/providers/gcp/objects/marks.h"

/* cloud.google.com/compute/docs/disks: persistent disks, hyperdisks */
static const struct disk_type types[] = {
    { "pd-balanced", 10, 65536, 0, 0, 0, 0, .boots = true },
    { "pd-ssd", 10, 65536, 0, 0, 0, 0, .boots = true },
    { "pd-standard", 10, 65536, 0, 0, 0, 0, .boots = true },
    { "pd-extreme", 500, 65536, 10000, 120000, 0, 0, .boots = true },
    { "hyperdisk-balanced", 4, 65536, 3000, 160000, 140, 2400, .boots = true },
    { "hyperdisk-extreme", 64, 65536, 2, 350000, 0, 0, .boots = false },
    { "hyperdisk-throughput", 2048, 32768, 0, 0, 10, 600, .boots = false },
};

const struct disk_types gcp_disks = {
    .items = types, .count = ARRAY_COUNT(types), .fast = "hyperdisk-balanced", .root_gb = 20, .data_gb = 100
};

json_object *gcp_disks_of(json_object *node, const char *usual, int64_t least_root_gb)
{
    struct disk_types own = gcp_disks;
    own.usual = disk_type_find(&own, usual);
    return disks_of(&own, node, least_root_gb);
}

/* ---- The disks that a node has already ---- */

static json_object *earlier_disk(const struct demand *demand, const char *role)
{
    return json_get(json_get(demand->earlier, "disks"), role);
}

static bool lacks_disks(const struct demand *demand)
{
    return demand->earlier && !json_get(demand->earlier, "disks");
}

/* If instances can't be listed, the sizes stay unknown, and it is left to Google to refuse what it must. */
int32_t gcp_disks_learn_earlier(struct preparation *preparation)
{
    const struct kind *kind = &kind_instance;
    const char *deployment = preparation->cloud->deployment;
    struct rest_list list = { 0 };
    size_t i = 0;
    while (i < preparation->count && !lacks_disks(&preparation->demands[i]))
        i++;
    if (i == preparation->count)
        return MEMORIES_OK;
    int32_t code = kinds_list((struct gcp *)preparation->cloud, preparation->call, gcp_preparing(preparation)->project,
                              deployment, &kind, 1, &list);
    for (; !code && i < preparation->count; i++) {
        const struct demand *demand = &preparation->demands[i];
        const char *name = marks_instance_name(preparation->call, deployment, demand->name);
        json_object *seen = json_find(list.items, "name", name);
        if (seen && lacks_disks(demand))
            preparation->failed |= json_set_new(demand->earlier, "disks", instance_disks(seen));
    }
    rest_lists_clear(&list, 1);
    return code;
}

/* ---- The disks that it is to have ---- */

/* A disk that exists keeps its type unless data_volume names another: the first disk's type is no reason to lose the
 * data. */
static json_object *lasting_disk(const struct demand *demand, const char *usual)
{
    json_object *earlier = json_get_bool(demand->earlier, "data_disk", false) ? earlier_disk(demand, "data") : NULL;
    const char *present = json_get_string(earlier, "type");
    struct disk_types own = gcp_disks;
    own.usual = disk_type_find(&own, present ? present : usual);
    AUTO_JSON json_object *disk = disks_lasting(&own, demand->node);
    if (!disk || !present || disk_asked_data(demand->node) || json_says(disk, "type", present))
        return STEAL(disk);
    AUTO_JSON json_object *kept = json_copy(earlier);
    int64_t size = json_get_int(disk, "size", 0);
    return size > json_get_int(kept, "size", 0) && json_set_int(kept, "size", size) ? NULL : STEAL(kept);
}

json_object *gcp_disks_for(const struct demand *demand, const char *usual)
{
    AUTO_JSON json_object *disks = gcp_disks_of(demand->node, usual, 1);
    return demand->has_data_disk && json_set_new(disks, "data", lasting_disk(demand, usual)) ? NULL : STEAL(disks);
}

static int32_t refuse_pair(struct preparation *preparation, const struct demand *demand, const char *role,
                           const char *type)
{
    bool holds_data = !strcmp(role, "data") && json_get_bool(demand->earlier, "data_disk", false);
    const char *effect = holds_data        ? " for data_volume, which requires a new disk: create a backup first"
                         : demand->earlier ? ", which replaces the node"
                                           : "";
    const char *hint = plugin_format(preparation->call, "choose a machine_type such as %s, or the disk type %s%s",
                                     type[0] == 'h' ? "c3-standard-4" : "n2-standard-4",
                                     series_usual_disk(demand->chosen_type), effect);
    return plugin_fail(preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand), hint,
                       "the machine type %s can't use a %s disk of type %s", demand->chosen_type, role, type);
}

static int32_t check_change(struct preparation *preparation, const struct demand *demand, const char *role,
                            json_object *disk)
{
    json_object *earlier = earlier_disk(demand, role);
    const char *present = json_get_string(earlier, "type"), *type = json_get_string(disk, "type");
    const char *where = preparation_where(preparation, demand);
    if (present && strcmp(present, type) != 0 && !strcmp(role, "data"))
        preparation_note(preparation, where,
                         "Google Cloud can't change the type of a disk, so an empty %s disk replaces the node's %s "
                         "disk: run `memories backup` first, then update with --allow-data-loss, then `memories "
                         "restore`",
                         type, present);
    if (text_equals(present, "pd-extreme") && !strcmp(type, present) && disk_speed_differs(disk, earlier))
        return plugin_fail(preparation->call, MEMORIES_INVALID, where,
                           "keep the previous value of `iops`; Google Cloud can change the performance only of "
                           "Hyperdisk volumes",
                           "Google Cloud can't change the iops of a %s disk of type pd-extreme", role);
    return MEMORIES_OK;
}

int32_t gcp_disks_choose(struct preparation *preparation, const struct demand *demand, json_object *choice)
{
    /* An existing node keeps its disks: others would replace it. */
    const char *recorded = json_get_string(demand->earlier, "disk_type");
    const char *earlier = json_get_string(demand->earlier, "machine_type");
    const char *usual = recorded ? recorded : series_usual_disk(earlier ? earlier : demand->chosen_type);
    if (json_set_new(choice, "disks", gcp_disks_for(demand, usual)) || json_set_string(choice, "disk_type", usual))
        return plugin_no_memory(preparation->call);
    json_each_member(json_get(choice, "disks"), role, disk) {
        const char *type = json_get_string(disk, "type");
        int32_t code = series_takes_disk(demand->chosen_type, type) ? check_change(preparation, demand, role, disk)
                                                                    : refuse_pair(preparation, demand, role, type);
        if (code)
            return code;
    }
    return MEMORIES_OK;
}
