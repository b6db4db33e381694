/* plan_storage.c - how much the members keep, see consensus.h */
#include "plugins/topologies/consensus/consensus.h"

#include <inttypes.h>

#include "common/base/json.h"
#include "common/product/room.h"

/* A plan comes before the machines. Where the configuration is silent, they count as the clouds' smallest defaults. */
#define USUAL_ROOT_GB 20
#define USUAL_DATA_GB 100
#define USUAL_MEMORY_GB 4
/* For the operating system, logs, and etcd's write-ahead log. */
#define RESERVED_GB 4
#define QUOTA_STEP_MIB 256
#define QUOTA_ADVISED_MIB 8192 /* by etcd, as the most */

/* etcd has all transactions since its last snapshot in memory. Its default of 100,000 may be all notes. */
#define SERVER_SNAPSHOT_COUNT 1000

/* ---- What the nodes have room for ---- */

static json_object *machine_key(const struct spec *spec, json_object *node_spec, const char *key)
{
    json_object *own = json_get(node_spec, key);
    return own ? own : json_get(spec->config, key);
}

static double number_or(json_object *number, double otherwise)
{
    return number ? json_object_get_double(number) : otherwise;
}

/* Of the disk that has the data. */
static double disk_gb(const struct spec *spec, json_object *node_spec)
{
    json_object *volumes = json_get(machine_key(spec, node_spec, "hardware"), "storage");
    json_object *data = json_get(volumes, "data_volume"), *root = json_get(volumes, "root_volume");
    if (data)
        return number_or(json_get(data, "size"), USUAL_DATA_GB);
    return number_or(json_get(root ? root : machine_key(spec, node_spec, "storage"), "size"),
                     number_or(machine_key(spec, node_spec, "storage_size"), USUAL_ROOT_GB));
}

static int64_t node_quota_mib(const struct spec *spec, json_object *node_spec)
{
    json_object *memory = json_get(machine_key(spec, node_spec, "hardware"), "memory");
    double by_memory = number_or(json_get(memory, "ram"), USUAL_MEMORY_GB) * STORAGE_QUOTA_PER_MEMORY;
    double by_disk = (disk_gb(spec, node_spec) - RESERVED_GB) * 100 / ROOM_DISK_PERCENT;
    return (int64_t)((by_disk < by_memory ? by_disk : by_memory) * 1024) / QUOTA_STEP_MIB * QUOTA_STEP_MIB;
}

/* Each member has all data, so the smallest decides. Never below etcd's own default, which any backup of a cluster
 * with that default needs. */
static int64_t fitting_quota_mib(const struct spec *spec)
{
    json_object *node_specs = json_get_array(spec->config, "node_specs");
    size_t count = node_specs ? json_count(node_specs) : 1;
    int64_t least_mib = QUOTA_ADVISED_MIB;
    for (size_t i = 0; i < count; i++) {
        int64_t mib = node_quota_mib(spec, json_at(node_specs, i));
        least_mib = mib < least_mib ? mib : least_mib;
    }
    return least_mib > ETCD_QUOTA_MIB ? least_mib : ETCD_QUOTA_MIB;
}

/* ---- The settings ---- */

static struct storage_settings read_over(json_object *keys, struct storage_settings otherwise)
{
    return (struct storage_settings){
        .compact_after_s = json_get_int(keys, "compact_after_s", otherwise.compact_after_s),
        .purge_after_s = json_get_int(keys, "purge_after_s", otherwise.purge_after_s),
        .quota_mib = json_get_int(keys, "quota_mib", otherwise.quota_mib),
        .snapshot_count = json_get_int(keys, "snapshot_count", otherwise.snapshot_count),
    };
}

/* A cluster keeps the defaults with which it was created, and has etcd's where it was created without one: a change
 * restarts its members, and its clients may rely on the old revisions. */
static struct storage_settings find_defaults(const struct spec *spec)
{
    json_object *recorded = json_get_object(spec->request, "defaults");
    struct storage_settings defaults = { .purge_after_s = PURGE_UNABLE, .quota_mib = ETCD_QUOTA_MIB };
    if (recorded)
        return read_over(recorded, defaults);
    defaults.compact_after_s = CONSENSUS_COMPACT_AFTER_S;
    if (json_get(spec->config, "server")) {
        defaults.quota_mib = fitting_quota_mib(spec);
        defaults.snapshot_count = SERVER_SNAPSHOT_COUNT;
        defaults.purge_after_s = PURGE_AFTER_S;
    }
    return defaults;
}

struct storage_settings storage_read(const struct spec *spec)
{
    json_object *keys = json_get_object(spec->config, "consensus");
    struct storage_settings defaults = find_defaults(spec);
    if (json_get(keys, "purge_after_s") && !defaults.snapshot_count) /* a purge sends so many requests */
        defaults.snapshot_count = SERVER_SNAPSHOT_COUNT;
    return read_over(keys, defaults);
}

void storage_add_to_spec(struct spec *spec)
{
    struct storage_settings settings = storage_read(spec), defaults = find_defaults(spec);
    json_object *etcd = json_set_new_object(spec->document, "etcd");
    spec->failed |= json_fill(etcd, JSON_INT("compact_after_s", settings.compact_after_s),
                              JSON_INT("quota_mib", settings.quota_mib));
    if (settings.purge_after_s != PURGE_UNABLE)
        spec->failed |= json_fill(etcd, JSON_INT("purge_after_s", settings.purge_after_s),
                                  JSON_INT("snapshot_count", settings.snapshot_count));
    json_object *recorded = json_set_new_object(spec->document, "defaults");
    spec->failed |= json_set_int(recorded, "compact_after_s", defaults.compact_after_s);
    if (!defaults.snapshot_count) /* it was not sized for a server, and its spec stays as it is */
        return;
    spec->failed |= json_fill(recorded, JSON_INT("quota_mib", defaults.quota_mib),
                              JSON_INT("snapshot_count", defaults.snapshot_count),
                              JSON_INT("purge_after_s", defaults.purge_after_s));
    spec->failed |= json_set_int(json_add_new_object(json_set_new_array(spec->document, "former_defaults")),
                                 "compact_after_s", CONSENSUS_COMPACT_AFTER_S);
    if (json_get(spec->config, "server"))
        spec_warn(spec,
                  "the storage quota of %" PRId64 " MiB (consensus.quota_mib) holds about %" PRId64
                  " notes with 384-dimensional vectors; to store that many, each node needs a disk of %" PRId64
                  " GB and %" PRId64 " GB of memory",
                  settings.quota_mib, room_notes_left(settings.quota_mib << 20, 0, ROOM_USUAL_NOTE_BYTES),
                  RESERVED_GB + (settings.quota_mib * ROOM_DISK_PERCENT / 100 + 1023) / 1024,
                  (settings.quota_mib / STORAGE_QUOTA_PER_MEMORY + 1023) / 1024);
}
