/* disks.c - disks of nodes, see disks.h */
#include "plugins/common/cloud/prepare/disks.h"

#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/rules.h"

const struct disk_type *disk_type_find(const struct disk_types *types, const char *name)
{
    for (size_t i = 0; name && i < types->count; i++)
        if (types->is_exact ? !strcmp(types->items[i].name, name) : !strcasecmp(types->items[i].name, name))
            return &types->items[i];
    return NULL;
}

/* ---- What they come to ---- */

json_object *disk_asked_root(json_object *node)
{
    json_object *root = json_get_object(json_get_object(json_get_object(node, "hardware"), "storage"), "root_volume");
    return root ? root : json_get_object(json_get_object(node, "machine"), "storage");
}

json_object *disk_asked_data(json_object *node)
{
    return json_get_object(json_get_object(json_get_object(node, "hardware"), "storage"), "data_volume");
}

/* A speed counts together with a disk type of this cloud, or if the usual type takes one. Otherwise it was written for
 * another cloud. */
static bool counts_speed(const struct disk_types *types, json_object *asked)
{
    return disk_type_find(types, json_get_string(asked, "type")) || types->items[0].iops_most;
}

static json_object *disk_of(const struct disk_types *types, json_object *asked, int64_t size, int64_t least)
{
    const struct disk_type *type = disk_type_find(types, json_get_string(asked, "type"));
    AUTO_JSON json_object *disk = json_object_new_object();
    int64_t iops = json_get_int(asked, "iops", 0), throughput = json_get_int(asked, "throughput", 0);
    type = type ? type : types->usual ? types->usual : &types->items[0];
    int failed = json_set_int(disk, "size", MAX(MAX(json_get_int(asked, "size", size), least), type->size_least)) |
                 json_set_string(disk, "type", type->name);
    if (counts_speed(types, asked) && type->iops_most && (iops || type->needs_iops))
        failed |= json_set_int(disk, "iops", MAX(iops, type->iops_least));
    if (counts_speed(types, asked) && type->throughput_most && throughput)
        failed |= json_set_int(disk, "throughput", MAX(throughput, type->throughput_least));
    return failed ? NULL : STEAL(disk);
}

json_object *disks_of(const struct disk_types *types, json_object *node, int64_t least_root_gb)
{
    AUTO_JSON json_object *disks = json_object_new_object();
    json_object *data = disk_asked_data(node);
    int64_t size = json_get_int(json_get_object(node, "machine"), "storage_size", types->root_gb);
    int failed = json_set_new(disks, "root", disk_of(types, disk_asked_root(node), size, least_root_gb));
    if (data)
        failed |= json_set_new(disks, "data", disk_of(types, data, types->data_gb, 1));
    return failed ? NULL : STEAL(disks);
}

json_object *disks_lasting(const struct disk_types *types, json_object *node)
{
    AUTO_JSON json_object *disks = disks_of(types, node, 1);
    return json_ref(json_get(disks, disk_asked_data(node) ? "data" : "root"));
}

/* ---- Checking ---- */

static int32_t check_number(struct preparation *preparation, const char *where, json_object *asked, const char *key,
                            const struct disk_type *type, int64_t least, int64_t most)
{
    int64_t value = json_get_int(asked, key, 0);
    if (!value)
        return MEMORIES_OK;
    if (!most)
        return plugin_fail(preparation->call, MEMORIES_INVALID, where,
                           plugin_format(preparation->call, "remove the key, or choose the disk type %s",
                                         preparation->terms->disks->fast),
                           "a disk of type %s does not support the setting %s", type->name, key);
    if (value <= most)
        return MEMORIES_OK;
    return plugin_fail(preparation->call, MEMORIES_INVALID, where, "set a lower value, or choose another disk type",
                       "for a disk of type %s, %s must be between %lld and %lld, not %lld", type->name, key,
                       (long long)least, (long long)most, (long long)value);
}

static int32_t check_disk(struct preparation *preparation, const char *where, json_object *asked, bool boots)
{
    const struct disk_types *types = preparation->terms->disks;
    const char *name = json_get_string(asked, "type");
    const struct disk_type *own = disk_type_find(types, name), *type = own ? own : &types->items[0];
    if (name && !own)
        preparation_note(preparation, where, "the disk type %s is ignored: on %s the type %s is used instead", name,
                         preparation->cloud->name, type->name);
    if (!counts_speed(types, asked) && (json_get_int(asked, "iops", 0) || json_get_int(asked, "throughput", 0)))
        preparation_note(preparation, where,
                         "`iops` and `throughput` are ignored: the performance of a disk of type %s depends on its "
                         "size",
                         type->name);
    if (boots && !type->boots)
        return plugin_fail(
            preparation->call, MEMORIES_INVALID, where,
            plugin_format(preparation->call, "choose the disk type %s for the boot disk", types->items[0].name),
            "a machine can't boot from a disk of type %s", type->name);
    int32_t code = check_number(preparation, where, asked, "size", type, type->size_least, type->size_most);
    if (code || !counts_speed(types, asked))
        return code;
    code = check_number(preparation, where, asked, "iops", type, type->iops_least, type->iops_most);
    return code ? code
                : check_number(preparation, where, asked, "throughput", type, type->throughput_least,
                               type->throughput_most);
}

static int32_t disks_check(struct preparation *preparation)
{
    int32_t code = MEMORIES_OK;
    array_each_while(preparation->demands, preparation->count, demand, !code) {
        code = check_disk(preparation, plugin_format(preparation->call, "node %s: first disk", demand->name),
                          disk_asked_root(demand->node), true);
        if (!code)
            code = check_disk(preparation, plugin_format(preparation->call, "node %s: data disk", demand->name),
                              disk_asked_data(demand->node), false);
    }
    return code;
}

/* ---- Disks that outlive their machines ---- */

/* The nodes of a deployment that began without such disks get none unasked: its user may lack the permissions. */
static bool gives_disks(const struct preparation *preparation)
{
    json_each_member(json_get_object(preparation->earlier, "nodes"), name, choice)
        if (json_get_bool(choice, "data_disk", false))
            return true;
    if (!preparation->earlier)
        return rule_applies(preparation->spec, RULE_DATA_DISKS);
    return json_get_bool(preparation->earlier, "data_disks", false);
}

/* A disk that began like the first one stays so in what a later data_volume does not name. The node gets these members
 * here, and from its choice in `lower`. */
static void complete_volume(struct preparation *preparation, struct demand *demand, bool begins_empty)
{
    static const char *const speeds[] = { "iops", "throughput", NULL };
    json_object *asked = disk_asked_data(demand->node), *first = disk_asked_root(demand->node);
    demand->follows_first_disk = !asked || (!begins_empty && json_get(demand->earlier, "like_first_disk"));
    if (!asked || !demand->follows_first_disk)
        return;
    int64_t size = json_get_int(json_get(demand->node, "machine"), "storage_size", preparation->terms->disks->root_gb);
    AUTO_JSON json_object *whole = json_object_new_object();
    preparation->failed |= json_set_int(whole, "size", json_get_int(first, "size", size));
    preparation->failed |= json_set_optional_ref(whole, "type", json_get(first, "type"));
    if (first && (!json_get(asked, "type") || json_equal(json_get(asked, "type"), json_get(first, "type"))))
        preparation->failed |= json_take_members(whole, first, speeds);
    preparation->failed |= json_set_all(whole, asked) | json_set_all(asked, whole);
}

/* Without a size the data disk is as small as the default first one. */
int disks_divide(const struct disk_types *types, json_object *node)
{
    json_object *machine = json_get_object(node, "machine");
    json_object *storage = json_ensure_object(json_ensure_object(node, "hardware"), "storage");
    AUTO_JSON json_object *data = json_build(JSON_INT("size", json_get_int(machine, "storage_size", types->root_gb)));
    int failed = json_set_all(data, json_get_object(machine, "storage")) |
                 json_set_all(data, json_get_object(storage, "data_volume")) |
                 json_set(storage, "data_volume", json_ref(data));

    if (machine) {
        json_object_object_del(machine, "storage");
        json_object_object_del(machine, "storage_size");
    }
    return failed;
}

int disks_complete(const struct disk_types *types, json_object *node, json_object *choice)
{
    if (json_get_bool(choice, "one_large_disk", false))
        return disks_divide(types, node);

    json_object *asked = disk_asked_data(node);
    return asked ? json_set_all(asked, json_get_object(choice, "like_first_disk")) : 0;
}

/* A node stays as it began, so that no change of the defaults or of data_volume resizes a disk. */
static bool has_one_large_disk(const struct preparation *preparation, const struct demand *demand, bool begins_empty)
{
    if (json_get_bool(demand->earlier, "one_large_disk", false))
        return true;
    return (begins_empty || text_equals(preparation->reason, "recover")) &&
           later_rule_applies(preparation->spec, RULE_ONE_LARGE_DISK) &&
           !json_get(disk_asked_data(demand->node), "size");
}

static void choose_disk(struct preparation *preparation, struct demand *demand, bool by_default)
{
    json_object *storage = json_get_object(demand->hardware, "storage");
    bool is_wanted =
        json_get_bool(demand->node, "lasting_data", false) && json_get_bool(storage, "keep_data", by_default);
    bool begins_empty =
        !demand->earlier || json_has_string(json_get_array(preparation->request, "replaced"), demand->name);
    demand->has_data_disk = begins_empty ? is_wanted : json_get_bool(demand->earlier, "data_disk", false);
    demand->has_one_large_disk = demand->has_data_disk && has_one_large_disk(preparation, demand, begins_empty);
    if (demand->has_one_large_disk)
        preparation->failed |= disks_divide(preparation->terms->disks, demand->node);
    else if (demand->has_data_disk)
        complete_volume(preparation, demand, begins_empty);
    if (is_wanted && !demand->has_data_disk)
        preparation_note(
            preparation, preparation_where(preparation, demand),
            "the node's data stays on the machine's boot disk, and is lost with the machine, until the node is "
            "replaced: to move the data to a separate disk, create a backup, run `memories heal %s --node %s`, and "
            "then restore any data that no other node has",
            json_get_string(preparation->request, "deployment"), demand->name);
    else if (demand->has_data_disk && !json_get_bool(storage, "keep_data", true))
        preparation_note(preparation, preparation_where(preparation, demand),
                         "keep_data is ignored: the node already stores its data on a separate disk");
}

int32_t disks_choose(struct preparation *preparation)
{
    bool by_default = gives_disks(preparation);
    array_each(preparation->demands, preparation->count, demand)
        choose_disk(preparation, demand, by_default);
    if (by_default)
        preparation->failed |= json_set_bool(preparation->choices, "data_disks", true);
    return disks_check(preparation);
}

void disks_note_choices(struct preparation *preparation)
{
    json_object *nodes = json_get_object(preparation->choices, "nodes");
    array_each(preparation->demands, preparation->count, demand) {
        json_object *choice = json_get(nodes, demand->name);
        if (demand->has_data_disk)
            preparation->failed |= json_set_bool(choice, "data_disk", true);
        if (demand->has_one_large_disk)
            preparation->failed |= json_set_bool(choice, "one_large_disk", true);
        if (demand->follows_first_disk)
            preparation->failed |=
                json_set_all(json_set_new_object(choice, "like_first_disk"), disk_asked_data(demand->node));
    }
}
