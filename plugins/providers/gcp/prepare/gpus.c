/* gpus.c - accelerators, see prepare.h */
#include "plugins/providers/gcp/prepare/prepare.h"

#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/prepare/machine.h"

#define GIB 1024.0
#define ATTACHED_MAX 8
#define BYTES_PER_GB 1e9
#define BYTES_PER_MIB 1048576.0

/* cloud.google.com/compute/docs/gpus; of those that can be attached the cheapest first. */
static const struct gpu gpus[] = {
    { "nvidia-tesla-t4", 16 * GIB, true, "NVIDIA_T4_GPUS" },
    { "nvidia-tesla-p4", 8 * GIB, true, "NVIDIA_P4_GPUS" },
    { "nvidia-tesla-p100", 16 * GIB, true, "NVIDIA_P100_GPUS" },
    { "nvidia-tesla-v100", 16 * GIB, true, "NVIDIA_V100_GPUS" },
    { "nvidia-l4", 24 * GIB, false, "NVIDIA_L4_GPUS" },
    { "nvidia-tesla-a100", 40 * GIB, false, "NVIDIA_A100_GPUS" },
    { "nvidia-a100-80gb", 80 * GIB, false, "NVIDIA_A100_80GB_GPUS" },
    { "nvidia-h100-80gb", 80 * GIB, false, "NVIDIA_H100_GPUS" },
    { "nvidia-h100-mega-80gb", 80 * GIB, false, "NVIDIA_H100_MEGA_GPUS" },
    { "nvidia-h200-141gb", 141 * GIB, false, "NVIDIA_H200_GPUS" },
};

const struct gpu *gpu_find(const char *name)
{
    return ARRAY_FIND(gpus, ARRAY_COUNT(gpus), name, name);
}

/* One, two, four or eight can be attached. */
static int64_t round_up(int64_t count)
{
    int64_t rounded = 1;
    while (rounded < count)
        rounded *= 2;
    return rounded;
}

const struct gpu *gpu_to_attach(const char *machine_type, json_object *wanted, int64_t *count)
{
    const char *model = json_get_string(wanted, "type");
    double memory_gb = json_get_double(wanted, "memory");
    *count = wanted ? json_get_int(wanted, "count", 1) : 0;
    if (!*count || *count > ATTACHED_MAX || strncmp(machine_type, "n1-", strlen("n1-")) != 0)
        return NULL;
    *count = round_up(*count);
    for (size_t i = 0; i < ARRAY_COUNT(gpus); i++)
        if (gpus[i].is_attached && (!model || machine_same_gpu(model, gpus[i].name)) &&
            gpus[i].memory_mib * BYTES_PER_MIB >= memory_gb * BYTES_PER_GB)
            return &gpus[i];
    return NULL;
}
