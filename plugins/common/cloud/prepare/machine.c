/* machine.c - holds machine types against hardware, see machine.h */
#include "plugins/common/cloud/prepare/machine.h"

#include <string.h>

#include "common/base/array.h"
#include "common/base/json.h"
#include "sdk/kit/plugin.h"

#define BYTES_PER_GB 1e9
#define BYTES_PER_MIB 1048576.0
#define USUAL_MEMORY_LEAST_MIB 2048
#define USUAL_PROCESSORS 2
/* How many times the wanted processors a type may have. Types with GPUs may have many more than are asked for. */
#define PROCESSORS_TIMES 4
#define PROCESSORS_TIMES_WITH_GPU 16

bool machine_same_gpu(const char *wanted, const char *name)
{
    const char *word = wanted;
    for (const char *at = wanted; *at; at++)
        if (*at == '_' || *at == '-' || *at == ' ')
            word = at + 1;
    return strcasestr(name, word) != NULL || strcasestr(wanted, name) != NULL;
}

static const char *gpu_lacks(struct memories_call *call, const struct machine *machine, json_object *wanted)
{
    const char *model = json_get_string(wanted, "type"), *found = NULL;
    double count = 0, memory_mib = 0;
    int64_t wanted_count = json_get_int(wanted, "count", 1);
    if (wanted_count == 0)
        return NULL;
    array_each(machine->gpus, machine->gpu_count, gpu) {
        if (!gpu->name || (model && !machine_same_gpu(model, gpu->name)))
            continue;
        found = gpu->name;
        count += gpu->count;
        memory_mib = gpu->memory_mib;
    }
    double wanted_gb = json_get_double(wanted, "memory");
    if (!found)
        return plugin_format(call, "it has no %s GPU", model ? model : "");
    if (count < (double)wanted_count)
        return plugin_format(call, "the machine type has %.0f %s GPUs, fewer than the required %lld", count, found,
                             (long long)wanted_count);
    if (memory_mib * BYTES_PER_MIB < wanted_gb * BYTES_PER_GB)
        return plugin_format(call, "the machine type's GPUs have %.0f MiB of memory, less than the required %g GB",
                             memory_mib, wanted_gb);
    return NULL;
}

const char *machine_lacks(struct memories_call *call, const struct machine *machine, json_object *hardware)
{
    json_object *cpu = json_get_object(hardware, "cpu"), *gpu = json_get_object(hardware, "gpu");
    int64_t processors = json_get_int(cpu, "vcpus", 0);
    const char *architecture = json_get_string(cpu, "architecture");
    double ram_gb = json_get_double(json_get_object(hardware, "memory"), "ram");
    if (machine->processors < (double)processors)
        return plugin_format(call, "the machine type has %.0f vCPUs, fewer than the required %lld", machine->processors,
                             (long long)processors);
    if (machine->memory_mib * BYTES_PER_MIB < ram_gb * BYTES_PER_GB)
        return plugin_format(call, "the machine type has %.0f MiB of memory, less than the required %g GB",
                             machine->memory_mib, ram_gb);
    if (architecture && strcmp(architecture, machine->architecture) != 0)
        return plugin_format(call, "it is %s, not %s", machine->architecture, architecture);
    return gpu ? gpu_lacks(call, machine, gpu) : NULL;
}

/* ---- Choosing ---- */

const char *hardware_architecture(json_object *hardware)
{
    return json_get_string_or(json_get_object(hardware, "cpu"), "architecture", "x86_64");
}

struct processor_range hardware_processors(json_object *hardware, double gb_per_processor)
{
    int64_t asked = json_get_int(json_get_object(hardware, "cpu"), "vcpus", USUAL_PROCESSORS);
    double ram_gb = json_get_double(json_get_object(hardware, "memory"), "ram");
    int64_t for_memory = (int64_t)(ram_gb / gb_per_processor), least = asked > for_memory ? asked : for_memory;
    int64_t times = json_get_object(hardware, "gpu") ? PROCESSORS_TIMES_WITH_GPU : PROCESSORS_TIMES;
    return (struct processor_range){ least, least * times };
}

bool machine_is_usual(bool is_x86_64, double memory_mib, json_object *hardware)
{
    return (is_x86_64 || json_get_string(json_get_object(hardware, "cpu"), "architecture")) &&
           (memory_mib >= USUAL_MEMORY_LEAST_MIB || json_get(json_get_object(hardware, "memory"), "ram"));
}

bool machine_repeats_choice(const struct preparation *preparation, const struct demand *demand)
{
    return demand > preparation->demands && !demand[-1].type && !strcmp(demand[-1].chosen_type, demand->chosen_type) &&
           json_object_equal(demand[-1].hardware, demand->hardware);
}

int machine_compare(const double properties[][2], size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (properties[i][0] != properties[i][1])
            return properties[i][0] < properties[i][1] ? -1 : 1;
    return 0;
}

/* ---- Reporting ---- */

static const char *hint_of_lack(const struct preparation *preparation, const struct demand *demand)
{
    const char *key = preparation->terms->type_key;
    if (demand->earlier)
        return plugin_format(
            preparation->call,
            "an existing node keeps its %s until you set a different one: set a larger machine type, or "
            "lower the hardware requirements",
            key);
    return plugin_format(preparation->call, "choose a larger %s, lower the hardware requirements, or remove %s", key,
                         key);
}

int32_t machine_refuse_hardware(struct preparation *preparation, const struct demand *demand, const char *lack)
{
    return plugin_fail(preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand),
                       hint_of_lack(preparation, demand), "%s does not meet the hardware requirements: %s",
                       demand->type, lack);
}

int32_t machine_refuse_unknown(struct preparation *preparation, const struct demand *demand, const char *noun)
{
    const char *hint = plugin_format(preparation->call, "choose another %s", preparation->terms->type_key);
    return plugin_fail(preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand), hint,
                       "there is no %s %s in %s", noun, demand->type, preparation->region);
}

int32_t machine_refuse_place(struct preparation *preparation, const struct demand *demand, const char *zones)
{
    const char *hint = plugin_format(preparation->call, "choose another zone or %s", preparation->terms->type_key);
    return plugin_fail(preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand), hint,
                       "%s is not offered in %s%s%s", demand->type, demand->zone ? demand->zone : preparation->region,
                       zones && *zones ? ", but in " : "", zones ? zones : "");
}
