/* disks.c - disks that Google Cloud has, see disks.h */
#include "plugins/providers/gcp/prepare/disks.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/prepare/machine_series.h"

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

/* An existing node keeps its disks: others would replace it. */
static const char *usual_type(const struct demand *demand)
{
    const char *recorded = json_get_string(demand->earlier, "disk_type");
    const char *earlier = json_get_string(demand->earlier, "machine_type");
    return recorded ? recorded : series_usual_disk(earlier ? earlier : demand->chosen_type);
}

int32_t gcp_disks_choose(struct preparation *preparation, const struct demand *demand, json_object *choice)
{
    const char *usual = usual_type(demand), *machine = demand->chosen_type;
    AUTO_JSON json_object *disks = gcp_disks_of(demand->node, usual, 1);
    if (!disks || json_set_string(choice, "disk_type", usual))
        return plugin_no_memory(preparation->call);
    json_object_object_foreach(disks, role, disk) {
        const char *type = json_get_string(disk, "type");
        if (!series_takes_disk(machine, type))
            return plugin_fail(
                preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand),
                plugin_format(preparation->call, "choose a machine_type such as %s, or the disk type %s%s",
                              type[0] == 'h' ? "c3-standard-4" : "n2-standard-4", series_usual_disk(machine),
                              demand->earlier ? ", which replaces the node" : ""),
                "%s can't use a %s disk of type %s", machine, role, type);
    }
    return MEMORIES_OK;
}
