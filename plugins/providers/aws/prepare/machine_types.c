/* machine_types.c - instance types as DescribeInstanceTypes shows them: what they have, and which is the better choice
 */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/prepare/machine.h"
#include "plugins/providers/aws/prepare/prepare.h"

/* ---- What a type has ---- */

double machine_processors(json_object *type)
{
    return json_get_double(json_get_object(type, "vCpuInfo"), "defaultVCpus");
}

double machine_memory_mib(json_object *type)
{
    return json_get_double(json_get_object(type, "memoryInfo"), "sizeInMiB");
}

const char *machine_name(json_object *type)
{
    return json_get_string_or(type, "instanceType", "");
}

bool machine_has_architecture(json_object *type, const char *architecture)
{
    json_object *list = json_get_array(json_get_object(type, "processorInfo"), "supportedArchitectures");
    return json_has_string(list, architecture);
}

const char *machine_architecture(json_object *type)
{
    return machine_has_architecture(type, "arm64") ? "arm64" : "x86_64";
}

json_object *machine_gpus(json_object *type)
{
    return json_get_array(json_get_object(type, "gpuInfo"), "gpus");
}

/* ---- Shortcomings ---- */

#define GPU_KINDS_MAX 4

/* A type that has several architectures has the one that is asked for. */
const char *machine_shortcoming(struct memories_call *call, json_object *type, json_object *hardware)
{
    const char *wanted = json_get_string(json_get_object(hardware, "cpu"), "architecture");
    struct machine_gpu gpus[GPU_KINDS_MAX];
    struct machine machine = { .processors = machine_processors(type),
                               .memory_mib = machine_memory_mib(type),
                               .architecture = wanted && machine_has_architecture(type, wanted)
                                                   ? wanted
                                                   : machine_architecture(type),
                               .gpus = gpus };
    for (; machine.gpu_count < GPU_KINDS_MAX && machine.gpu_count < json_count(machine_gpus(type));
         machine.gpu_count++) {
        json_object *gpu = json_at(machine_gpus(type), machine.gpu_count);
        gpus[machine.gpu_count] =
            (struct machine_gpu){ json_get_string(gpu, "name"), json_get_double(gpu, "count"),
                                  json_get_double(json_get_object(gpu, "memoryInfo"), "sizeInMiB") };
    }
    return machine_lacks(call, &machine, hardware);
}

/* ---- Order of types that would do ---- */

/* "m7i.large" is of generation 7, "x1e.xlarge" of 1. */
static int generation_of(json_object *type)
{
    const char *name = machine_name(type);
    return atoi(name + strcspn(name, "0123456789"));
}

/* Letters behind the generation stand for extras: disks, network, other makers' processors. */
static size_t extras_of(json_object *type)
{
    const char *name = machine_name(type);
    const char *digits = name + strcspn(name, "0123456789");
    return strcspn(digits + strspn(digits, "0123456789"), ".");
}

#define FAMILY_OTHER 100

/* EC2 tells no prices. These are the inexpensive families, by what a machine of the same size costs on demand. */
static int price_rank(json_object *type)
{
    static const char *const families[] = { "t4g", "t3a", "c6g",      "m6g",      "r6g", "c7g", "m7g",
                                            "r7g", "t3",  "c6a",      "m6a",      "r6a", "c5a", "m5a",
                                            "r5a", "t2",  "c7i-flex", "m7i-flex", "c6i", "m6i", "r6i",
                                            "c5",  "m5",  "r5",       "c7i",      "m7i", "r7i", "g4dn" };
    const char *name = machine_name(type);
    for (size_t i = 0; i < ARRAY_COUNT(families); i++)
        if (text_begins_with(name, families[i]) && name[strlen(families[i])] == '.')
            return (int)i;
    return FAMILY_OTHER;
}

/* The default, an inexpensive family, fewest processors, least memory, no GPUs that nobody asked for, the cheaper
 * family, no disks that are lost at a stop, the newest generation, the plainest name. */
int machine_order(json_object *one, json_object *other)
{
    const double properties[][2] = {
        { !text_equals(machine_name(one), DEFAULT_INSTANCE_TYPE),
          !text_equals(machine_name(other), DEFAULT_INSTANCE_TYPE) },
        { price_rank(one) == FAMILY_OTHER, price_rank(other) == FAMILY_OTHER },
        { machine_processors(one), machine_processors(other) },
        { machine_memory_mib(one), machine_memory_mib(other) },
        { (double)json_count(machine_gpus(one)), (double)json_count(machine_gpus(other)) },
        { price_rank(one), price_rank(other) },
        { json_says(one, "instanceStorageSupported", "true"), json_says(other, "instanceStorageSupported", "true") },
        { generation_of(other), generation_of(one) },
        { (double)extras_of(one), (double)extras_of(other) },
    };
    int difference = machine_compare(properties, ARRAY_COUNT(properties));
    return difference ? difference : strcmp(machine_name(one), machine_name(other));
}

/* ---- Quotas (docs.aws.amazon.com/ec2: "Amazon EC2 instance type quotas") ---- */

const char *machine_quota(const char *type)
{
    static const struct {
        const char *families, *code;
    } quotas[] = { { " a c d h i im is m r t z ", "L-1216C47A" },
                   { " g gr vt ", "L-DB2E81BA" },
                   { " p ", "L-417A185B" },
                   { " x ", "L-7295265B" },
                   { " f ", "L-74FC7D96" },
                   { " inf ", "L-1945791B" },
                   { " trn ", "L-2C3B7624" } };
    const char *family = SHORT_TEXT(16, " %.*s ", (int)strcspn(type, "0123456789"), type);
    for (size_t i = 0; i < ARRAY_COUNT(quotas); i++)
        if (strstr(quotas[i].families, family))
            return quotas[i].code;
    return NULL;
}
