/* volumes.c - disks: EBS volumes, see prepare.h */
#include "plugins/providers/aws/prepare/prepare.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/plugin.h"

/* docs.aws.amazon.com/ebs: "Amazon EBS volume types". Sizes are GiB: at least the GB that were asked for. */
static const struct disk_type types[] = {
    { "gp3", 1, 65536, 3000, 80000, 125, 2000, .boots = true, .iops_per_gb = 500 },
    { "gp2", 1, 16384, 0, 0, 0, 0, .boots = true },
    { "io1", 4, 16384, 100, 64000, 0, 0, .boots = true, .needs_iops = true, .iops_per_gb = 50 },
    { "io2", 4, 65536, 100, 256000, 0, 0, .boots = true, .needs_iops = true, .iops_per_gb = 1000 },
    { "st1", 125, 16384, 0, 0, 0, 0, .boots = false },
    { "sc1", 125, 16384, 0, 0, 0, 0, .boots = false },
    { "standard", 1, 1024, 0, 0, 0, 0, .boots = true },
};

const struct disk_types aws_disks = {
    .items = types, .count = ARRAY_COUNT(types), .fast = "gp3", .root_gb = 20, .data_gb = 100
};

const struct disk_types *aws_disks_for(json_object *choices)
{
    static const struct disk_types exact = {
        .items = types, .count = ARRAY_COUNT(types), .fast = "gp3", .root_gb = 20, .data_gb = 100, .is_exact = true
    };
    return !choices || json_get(choices, "data_disks") ? &aws_disks : &exact;
}

int32_t volumes_choose(struct preparation *preparation)
{
    const struct preparation_terms *usual = preparation->terms;
    struct preparation_terms terms = *usual;
    terms.disks = aws_disks_for(preparation->earlier);
    preparation->terms = &terms;
    int32_t code = disks_choose(preparation);
    preparation->terms = usual;
    return code;
}

/* MB a second of gp3 need so many times their number of iops. */
#define IOPS_PER_THROUGHPUT 4

/* Checks iops and throughput against the disk's size, which also depends on the image. */
static int32_t check_speed(struct preparation *preparation, const char *where, json_object *made)
{
    const struct disk_type *type = disk_type_find(&aws_disks, json_get_string(made, "type"));
    int64_t size = json_get_int(made, "size", 0), iops = json_get_int(made, "iops", type->iops_least);
    int64_t throughput = json_get_int(made, "throughput", 0);
    int64_t most = size * type->iops_per_gb > type->iops_least ? size * type->iops_per_gb : type->iops_least;
    if (type->iops_most && iops > most)
        return plugin_fail(
            preparation->call, MEMORIES_INVALID, where,
            plugin_format(preparation->call, "set at most %lld iops, or increase the disk's size to %lld GB",
                          (long long)most, (long long)((iops + type->iops_per_gb - 1) / type->iops_per_gb)),
            "a disk of type %s with a size of %lld GB supports at most %lld iops, not %lld", type->name,
            (long long)size, (long long)most, (long long)iops);
    if (throughput > iops / IOPS_PER_THROUGHPUT)
        return plugin_fail(
            preparation->call, MEMORIES_INVALID, where,
            plugin_format(preparation->call, "add `iops: %lld`, or set a throughput of at most %lld MB/s",
                          (long long)(throughput * IOPS_PER_THROUGHPUT), (long long)(iops / IOPS_PER_THROUGHPUT)),
            "a disk with %lld iops does not support a throughput of %lld MB/s", (long long)iops, (long long)throughput);
    return MEMORIES_OK;
}

int32_t volumes_check_speed(struct preparation *preparation)
{
    json_object *images = json_get_object(preparation->choices, "images");
    int32_t code = MEMORIES_OK;
    array_each_while(preparation->demands, preparation->count, demand, !code) {
        int64_t least = json_get_int(json_get_object(images, demand->architecture), "size", 1);
        AUTO_JSON json_object *volumes = disks_of(aws_disks_for(preparation->choices), demand->node, least);
        AUTO_JSON json_object *data = demand->has_data_disk ? disks_lasting(&aws_disks, demand->node)
                                                            : json_ref(json_get_object(volumes, "data"));
        if (!volumes)
            return plugin_no_memory(preparation->call);
        code = check_speed(preparation, plugin_format(preparation->call, "node %s: first disk", demand->name),
                           json_get_object(volumes, "root"));
        if (!code && data)
            code = check_speed(preparation, plugin_format(preparation->call, "node %s: data disk", demand->name), data);
    }
    return code;
}
