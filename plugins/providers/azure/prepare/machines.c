/*
 * machines.c - chooses a size and a zone for each node
 *
 * A size that the configuration names is checked against the hardware. Without one, a default size is chosen, or
 * the cheapest that will do. Azure must offer it to the subscription, and the quotas must allow it.
 */
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/prepare/machine.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/prepare/prepare.h"
#include "sdk/kit/plugin.h"

#define SKUS_VERSION "2021-07-01"
#define COMPUTE_VERSION "2023-09-01"
#define FEATURES_VERSION "2021-07-01"
#define MIB_PER_GIB 1024.0
#define ZONES_MAX 8

/* A new subscription has quota for few of them. */
static const char *const default_sizes[] = { DEFAULT_SIZE,       "Standard_D2as_v5", "Standard_D2s_v6",
                                             "Standard_D2as_v6", "Standard_D2s_v7",  "Standard_D2as_v7",
                                             "Standard_D2s_v4" };

/* ---- What a size has; numbers are text among its capabilities ---- */

const char *size_capability(json_object *size, const char *name)
{
    return json_get_string(json_find(json_get(size, "capabilities"), "name", name), "value");
}

double size_number(json_object *size, const char *name)
{
    const char *text = size_capability(size, name);
    return text ? strtod(text, NULL) : 0;
}

static bool offers_ultra(json_object *size_or_zones)
{
    return is_same_id(size_capability(size_or_zones, "UltraSSDAvailable"), "True");
}

static const char *name_of(json_object *size)
{
    return json_get_string_or(size, "name", "");
}

static const char *architecture_of(json_object *size)
{
    return is_same_id(size_capability(size, "CpuArchitectureType"), "Arm64") ? "arm64" : "x86_64";
}

/* Azure tells how many GPUs a size has. Their model follows only from the size's name (learn.microsoft.com: "GPU
 * optimized virtual machine sizes"). */
static const struct {
    const char *part, *model;
    double memory_gib;
} gpus[] = { { "_T4_", "T4", 16 },     { "_A100_", "A100", 80 }, { "_A10_", "A10", 24 }, { "_H100_", "H100", 94 },
             { "_V100_", "V100", 16 }, { "s_v3", "V100", 16 },   { "_v4", "MI25", 16 } };

/* The other sizes with GPUs have AMD's. */
static bool has_nvidia_gpu(json_object *size)
{
    static const char *const others[] = { "*_NV*as_v4", "*_V620_*", "*_V710_*", "*_MI[0-9]*" };
    for (size_t i = 0; i < ARRAY_COUNT(others); i++)
        if (!fnmatch(others[i], name_of(size), 0))
            return false;
    return size_number(size, "GPUs") > 0;
}

static const char *shortcoming(struct memories_call *call, json_object *size, json_object *hardware)
{
    struct machine_gpu gpu = { "GPU", size_number(size, "GPUs"), 0 };
    for (size_t i = 0; gpu.count && i < ARRAY_COUNT(gpus); i++)
        if (strstr(name_of(size), gpus[i].part)) {
            gpu.name = gpus[i].model;
            gpu.memory_mib = gpus[i].memory_gib * MIB_PER_GIB;
            break;
        }
    const struct machine machine = { .processors = size_number(size, "vCPUs"),
                                     .memory_mib = size_number(size, "MemoryGB") * MIB_PER_GIB,
                                     .architecture = architecture_of(size),
                                     .gpus = &gpu,
                                     .gpu_count = gpu.count > 0 };
    return machine_lacks(call, &machine, hardware);
}

/* ---- Questions ---- */

/* Whether the subscription may use the size in the region. */
static bool is_allowed(json_object *size)
{
    return json_says(size, "resourceType", "virtualMachines") &&
           !json_find(json_get_array(size, "restrictions"), "type", "Location");
}

bool size_is_default(json_object *size)
{
    return is_allowed(size) && text_is_among(name_of(size), default_sizes, ARRAY_COUNT(default_sizes));
}

static bool makes_any(const struct preparation *preparation)
{
    array_each(preparation->demands, preparation->count, demand)
        if (!demand->earlier)
            return true;
    return false;
}

/* Whether the subscription has a feature. It is not used when the credentials may not ask. */
static int32_t take_feature(struct preparation *preparation, const struct question *question, bool *has)
{
    *has = json_says(json_get_object(question->answer, "properties"), "state", "Registered");
    if (!question->error.code || question->error.code == MEMORIES_DENIED || question->reason == REASON_NOT_FOUND)
        return MEMORIES_OK;
    return plugin_host->fail(preparation->call, &question->error);
}

/* Guesses the architectures before Azure has listed the sizes: "p" after the number stands for ARM
 * ("Standard_D2ps_v5"). */
static void guess_architectures(struct preparation *preparation)
{
    array_each(preparation->demands, preparation->count, demand) {
        const char *features = demand->type ? strpbrk(demand->type, "0123456789") : NULL;
        const char *p = features ? strchr(features, 'p') : NULL;
        bool is_arm = p && p < features + strcspn(features, "_");
        demand->architecture = demand->type ? (is_arm ? "arm64" : "x86_64") : hardware_architecture(demand->hardware);
    }
}

const char *sizes_path(struct memories_call *call, const char *subscription, const char *region)
{
    const char *filter = plugin_format(call, "location eq '%s'", region);
    const char *path = plugin_format(call, "/subscriptions/%s/providers/Microsoft.Compute/skus", subscription);
    return url_query(call, path, "api-version", SKUS_VERSION, "$filter", filter, NULL);
}

const char *usages_path(struct memories_call *call, const char *subscription, const char *region)
{
    const char *path =
        plugin_format(call, "/subscriptions/%s/providers/Microsoft.Compute/locations/%s/usages", subscription, region);
    return url_query(call, path, "api-version", COMPUTE_VERSION, NULL);
}

size_t machines_ask_ahead(struct preparation *preparation, struct question *questions)
{
    const char *subscription = azure_preparing(preparation)->subscription;
    struct memories_call *call = preparation->call;
    const char *feature = plugin_format(call,
                                        "/subscriptions/%s/providers/Microsoft.Features/providers/Microsoft.Compute/"
                                        "features/EncryptionAtHost",
                                        subscription);
    guess_architectures(preparation);
    questions[0] = (struct question){ .action = "skus.list", .member = "value" };
    questions[0].path = sizes_path(call, subscription, preparation->region);
    questions[1] = (struct question){ .action = "usages.list", .member = "value" };
    questions[1].path = usages_path(call, subscription, preparation->region);
    questions[2] = (struct question){ .action = "features.get" };
    questions[2].path = url_query(call, feature, "api-version", FEATURES_VERSION, NULL);
    return makes_any(preparation) ? 3 : 2;
}

static int32_t ask(struct preparation *preparation)
{
    struct azure_preparation *own = azure_preparing(preparation);
    struct question questions[3];
    size_t count = machines_ask_ahead(preparation, questions);
    int32_t code = preparation_ask(preparation, questions, count);
    own->sizes = preparation_keep(preparation, json_object_new_array());
    if (!code)
        code = FIRST_FAILURE(answers_check(preparation, questions, 2),
                             take_feature(preparation, &questions[2], &own->can_encrypt));
    own->barred = preparation_keep(preparation, json_object_new_object());
    json_each_while(questions[0].answer, size, !code)
        preparation->failed |= is_allowed(size) ? json_add(own->sizes, json_ref(size))
                                                : json_set(own->barred, name_of(size), json_ref(size));
    own->usages = questions[1].answer;
    return code;
}

/* ---- Offers ---- */

json_object *size_find(const struct preparation *preparation, const char *name)
{
    return id_find(azure_preparing(preparation)->sizes, "name", name);
}

static json_object *zones_of(json_object *size)
{
    return json_get_array(json_at(json_get_array(size, "locationInfo"), 0), "zones");
}

/* Whether the subscription can use the size in the zone. */
static bool is_sold(json_object *size, const char *zone)
{
    json_each(json_get_array(size, "restrictions"), restriction)
        if (json_has_string(json_get_array(json_get_object(restriction, "restrictionInfo"), "zones"), zone))
            return false;
    return !*zone || json_has_string(zones_of(size), zone);
}

bool disk_type_is_sold(const struct preparation *preparation, const char *type, const char *zone)
{
    json_object *offer = json_get(azure_preparing(preparation)->barred, type);
    return offer && is_sold(offer, zone ? zone : "");
}

/* A subscription may be barred from a size in all zones, and have it in the region. */
static bool is_sold_in_zones(json_object *size)
{
    for (size_t i = 0; i < json_count(zones_of(size)); i++)
        if (is_sold(size, json_string_at(zones_of(size), i)))
            return true;
    return false;
}

/* Azure writes "Name" where its description has "name". */
static bool takes_ultra_in(json_object *size, const char *zone)
{
    json_each(json_get_array(json_at(json_get_array(size, "locationInfo"), 0), "zoneDetails"), one)
        if (json_has_string(json_get_array(one, json_get(one, "Name") ? "Name" : "name"), zone) && offers_ultra(one))
            return true;
    return !*zone && offers_ultra(size);
}

/* zone: NULL for any in which the node may be put. */
static bool takes_ultra(json_object *size, const char *zone)
{
    if (zone || !is_sold_in_zones(size))
        return takes_ultra_in(size, zone ? zone : "");
    json_each_string(zones_of(size), one)
        if (is_sold(size, one) && takes_ultra_in(size, one))
            return true;
    return false;
}

static bool has_ultra_disk(const struct demand *demand)
{
    AUTO_JSON json_object *disks = disks_of(&azure_disks, demand->node, 1);
    return is_same_id(json_get_string(json_get_object(disks, "data"), "type"), "UltraSSD_LRS");
}

bool machine_is_offered(const struct preparation *preparation, const struct demand *demand, const char *zone)
{
    json_object *size = size_find(preparation, demand->chosen_type);
    bool needs_zone = !demand->earlier || demand->displaced;
    if (needs_zone && has_ultra_disk(demand) && !takes_ultra_in(size, zone))
        return false;
    return size && (*zone ? is_sold(size, zone) : !is_sold_in_zones(size));
}

/* Why Azure would refuse the size with the node's disks and image; NULL: it would not. The generation is known only of
 * the usual image. */
static const char *misfit(struct preparation *preparation, const struct demand *demand, json_object *size)
{
    const char *premium = size_capability(size, "PremiumIO"), *generations = size_capability(size, "HyperVGenerations");
    if (premium && !strcasecmp(premium, "False")) {
        AUTO_JSON json_object *disks = disks_of(&azure_disks, demand->node, 1);
        preparation->failed |= !disks;
        if (azure_disk_is_premium(json_get_string(json_get_object(disks, "root"), "type")) ||
            azure_disk_is_premium(json_get_string(json_get_object(disks, "data"), "type")))
            return "does not support premium disks, only StandardSSD_LRS and Standard_LRS";
    }

    bool is_kept = text_equals(json_get_string(demand->earlier, "vm_size"), name_of(size));
    if (!is_kept && generations && !strstr(generations, "V2") && !image_of_user(preparation->cloud->config))
        return "boots only generation 1 images, but the default image is generation 2";

    bool may_change = !is_kept || json_get(preparation->request, "former_config");
    if (may_change && has_ultra_disk(demand) && !takes_ultra(size, demand->zone))
        return demand->zone && *demand->zone ? "does not support ultra disks in the node's zone"
                                             : "does not support ultra disks in this region";
    return NULL;
}

/* ---- Choosing ---- */

static double version_of(json_object *size)
{
    const char *mark = strstr(name_of(size), "_v");
    return mark ? strtod(mark + strlen("_v"), NULL) : 1;
}

/* A new subscription can't have the first series of A, B, F, G and L, nor D and E before v4
 * (learn.microsoft.com/azure/virtual-machines/sizes/lifecycle/retirements-and-capacity-restrictions). */
static bool is_end_of_life(json_object *size)
{
    static const struct {
        const char *families;
        double last_version;
    } series[] = { { "BG", 1 }, { "AFL", 2 }, { "DE", 3 } };
    const char *name = text_after(name_of(size), "Standard_");
    for (size_t i = 0; name && *name && i < ARRAY_COUNT(series); i++)
        if (strchr(series[i].families, *name))
            return version_of(size) <= series[i].last_version;
    return false;
}

#define FAMILY_OTHER 100

/* The list of sizes has no prices. These are the inexpensive families, by what a machine of the same size costs; but
 * those that Azure rations come last. A second capital marks special hardware ("DC1s_v3"), and a size with
 * processors turned off ("E4-2s_v5") costs as much as the whole. */
static int price_rank(json_object *size)
{
    static const char *const families[] = { "B*a*s_v2",          "B*s_v2",          "[DE]*[ap]ls_v[5-7]",
                                            "[DE]*[ap]s_v[5-7]", "[DE]*[0-9l]s_v5", "[DE]*[0-9l]s_v[67]",
                                            "[DE]*[0-9a]s_v4" };
    const char *tier_end = strchr(name_of(size), '_');
    if (!tier_end || fnmatch("_?[0-9]*", tier_end, 0) != 0 || strchr(tier_end, '-'))
        return FAMILY_OTHER;
    for (size_t i = 0; i < ARRAY_COUNT(families); i++)
        if (!fnmatch(families[i], tier_end + 1, 0))
            return (int)i;
    return FAMILY_OTHER;
}

/* A series with a future, an inexpensive family, fewest processors, least memory, no GPUs, the cheaper family, the
 * newest, the plainest. */
static int order(json_object *one, json_object *other)
{
    const double properties[][2] = {
        { is_end_of_life(one), is_end_of_life(other) },
        { price_rank(one) == FAMILY_OTHER, price_rank(other) == FAMILY_OTHER },
        { size_number(one, "vCPUs"), size_number(other, "vCPUs") },
        { size_number(one, "MemoryGB"), size_number(other, "MemoryGB") },
        { size_number(one, "GPUs"), size_number(other, "GPUs") },
        { price_rank(one), price_rank(other) },
        { version_of(other), version_of(one) },
        { (double)strlen(name_of(one)), (double)strlen(name_of(other)) },
    };
    int difference = machine_compare(properties, ARRAY_COUNT(properties));
    return difference ? difference : strcmp(name_of(one), name_of(other));
}

static bool is_usual(json_object *size, json_object *hardware)
{
    return machine_is_usual(!strcmp(architecture_of(size), "x86_64"), size_number(size, "MemoryGB") * MIB_PER_GIB,
                            hardware);
}

/* Confidential machines need images and settings of their own. */
static bool suits(struct preparation *preparation, const struct demand *demand, json_object *size)
{
    return is_sold(size, demand->zone ? demand->zone : "") && !size_capability(size, "ConfidentialComputingType") &&
           !shortcoming(preparation->call, size, demand->hardware) && !misfit(preparation, demand, size);
}

static bool is_alike(const struct demand *one, const struct demand *other)
{
    return !one->earlier == !other->earlier && json_object_equal(one->hardware, other->hardware) &&
           (one->type == other->type || text_equals(one->type, other->type));
}

static size_t count_alike(const struct preparation *preparation, const struct demand *demand)
{
    size_t count = 0;
    for (size_t i = 0; i < preparation->count; i++)
        count += is_alike(demand, &preparation->demands[i]);
    return count;
}

static bool can_replace(json_object *size, json_object *other)
{
    return !strcmp(architecture_of(size), architecture_of(other)) &&
           size_number(size, "vCPUs") >= size_number(other, "vCPUs") &&
           size_number(size, "MemoryGB") >= size_number(other, "MemoryGB") &&
           size_number(size, "GPUs") >= size_number(other, "GPUs");
}

/* The best size with quota for `count` machines. least: one that it has to stand in for, or NULL. */
static json_object *best_size(struct preparation *preparation, const struct demand *demand, json_object *least,
                              size_t count)
{
    json_object *sizes = azure_preparing(preparation)->sizes, *best = NULL;
    json_each(sizes, size)
        if ((least ? can_replace(size, least) : is_usual(size, demand->hardware)) && (!best || order(size, best) < 0) &&
            suits(preparation, demand, size) && quota_has_room(preparation, size, count))
            best = size;
    return best;
}

const char *size_alternative(struct preparation *preparation, const struct demand *demand, json_object *size)
{
    json_object *best = best_size(preparation, demand, size, count_alike(preparation, demand));
    return best && best != size ? name_of(best) : NULL;
}

static bool suits_all(struct preparation *preparation, json_object *size)
{
    array_each(preparation->demands, preparation->count, demand) {
        if (strcmp(architecture_of(size), demand->architecture) != 0 ||
            !machine_is_usual(true, size_number(size, "MemoryGB") * MIB_PER_GIB, demand->hardware) ||
            !suits(preparation, demand, size))
            return false;
    }
    return true;
}

const char *size_within_quotas(struct preparation *preparation, quota_test *fits)
{
    if (!quota_may_change_type(preparation))
        return NULL;
    const struct demand *last = &preparation->demands[preparation->count - 1];
    json_object *sizes = azure_preparing(preparation)->sizes, *best = NULL;
    json_object *refused = size_find(preparation, last->chosen_type);
    const char *as_large = size_alternative(preparation, last, refused);
    if (as_large && suits_all(preparation, size_find(preparation, as_large)) &&
        quota_fits_type(preparation, fits, as_large))
        return as_large;
    json_each(sizes, size)
        if (size_number(size, "vCPUs") <= size_number(refused, "vCPUs") && (!best || order(size, best) < 0) &&
            quota_has_room(preparation, size, preparation->earlier ? 0 : preparation->count) &&
            suits_all(preparation, size) && quota_fits_type(preparation, fits, name_of(size)))
            best = size;
    return best ? name_of(best) : NULL;
}

/* The first that suits the node, and has quota for `count` machines; or NULL. */
static json_object *default_size(struct preparation *preparation, const struct demand *demand, size_t count)
{
    for (size_t i = 0; i < ARRAY_COUNT(default_sizes); i++) {
        json_object *size = size_find(preparation, default_sizes[i]);
        if (size && suits(preparation, demand, size) && quota_has_room(preparation, size, count))
            return size;
    }
    return NULL;
}

/* If none has quota for all nodes, one with quota for some lets the refusal name a count. */
static void choose_default(struct preparation *preparation, struct demand *demand)
{
    json_object *size = default_size(preparation, demand, count_alike(preparation, demand));
    if (!size)
        size = default_size(preparation, demand, 1);
    demand->chosen_type = size ? name_of(size) : NULL;
}

/* If no size has enough quota, the check of the quotas tells which one the best size lacks. */
static int32_t choose_by_hardware(struct preparation *preparation, struct demand *demand)
{
    const size_t counts[] = { count_alike(preparation, demand), 1, 0 };
    json_object *best = NULL;
    for (size_t i = 0; !best && i < ARRAY_COUNT(counts); i++) {
        best = default_size(preparation, demand, counts[i]);
        if (!best)
            best = best_size(preparation, demand, NULL, counts[i]);
    }
    if (!best)
        return plugin_fail(preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand),
                           "lower the hardware requirements, or set a vm_size",
                           "no VM size in %s meets the hardware requirements", preparation->region);
    demand->chosen_type = name_of(best);
    if (!machine_repeats_choice(preparation, demand))
        preparation_note(
            preparation, preparation_where(preparation, demand),
            "selected %s: a low-cost size that meets the hardware requirements (it has %.0f vCPUs, %g GiB of memory)",
            demand->chosen_type, size_number(best, "vCPUs"), size_number(best, "MemoryGB"));
    return MEMORIES_OK;
}

static const char *hint_of_size(struct preparation *preparation, const struct demand *demand, json_object *size,
                                const char *otherwise)
{
    const char *other = size ? size_alternative(preparation, demand, size) : NULL;
    return other ? plugin_format(preparation->call, "set `vm_size: %s`, or %s", other, otherwise) : otherwise;
}

static int32_t check_size(struct preparation *preparation, struct demand *demand)
{
    json_object *size = size_find(preparation, demand->type);
    const char *where = preparation_where(preparation, demand);
    if (!size)
        return plugin_fail(preparation->call, MEMORIES_INVALID, where,
                           hint_of_size(preparation, demand,
                                        json_get(azure_preparing(preparation)->barred, demand->type),
                                        "choose another vm_size or region"),
                           "there is no size %s for this subscription in %s", demand->type, preparation->region);
    const char *why = misfit(preparation, demand, size);
    if (why)
        return plugin_fail(preparation->call, MEMORIES_INVALID, where,
                           hint_of_size(preparation, demand, size, "remove vm_size"), "%s %s", demand->type, why);
    const char *lack = shortcoming(preparation->call, size, demand->hardware);
    if (lack)
        return machine_refuse_hardware(preparation, demand, lack);
    demand->chosen_type = name_of(size);
    if (demand->zone && !is_sold(size, demand->zone))
        return plugin_fail(
            preparation->call, MEMORIES_INVALID, where, "choose another zone or vm_size, or remove the key `zone`",
            "the VM size %s is not offered in the zone %s of %s", demand->type, demand->zone, preparation->region);
    return MEMORIES_OK;
}

int32_t machines_choose(struct preparation *preparation)
{
    int32_t code = ask(preparation);
    array_each_while(preparation->demands, preparation->count, demand, !code) {
        if (demand->type == preparation->terms->default_type)
            choose_default(preparation, demand);
        if (!demand->chosen_type)
            code = demand->type ? check_size(preparation, demand) : choose_by_hardware(preparation, demand);
        if (code)
            return code;

        json_object *size = size_find(preparation, demand->chosen_type);
        demand->architecture = architecture_of(size);
        demand->has_nvidia_gpu = has_nvidia_gpu(size);
    }
    return code;
}

/* Chooses among the zones that offer one of the sizes. The zone of a node that is in none is "". */
int32_t zones_choose(struct preparation *preparation)
{
    const char *zones[ZONES_MAX] = { "" };
    size_t count = 1;
    array_each(preparation->demands, preparation->count, demand) {
        json_object *size = size_find(preparation, demand->chosen_type), *own = zones_of(size);
        json_each_string_while(own, zone, count < ZONES_MAX)
            if (!text_is_among(zone, zones, count))
                zones[count++] = zone;
        if (!demand->zone && json_count(own) && !is_sold_in_zones(size))
            preparation_note(
                preparation, preparation_where(preparation, demand),
                "the node is not placed in an availability zone, because the subscription can't use the VM "
                "size %s in any zone of %s",
                demand->chosen_type, preparation->region);
    }
    return preparation_choose_zones(preparation, zones, count);
}

/* ---- Encryption ---- */

int32_t encryption_choose(struct preparation *preparation)
{
    json_object *nodes = json_get_object(preparation->choices, "nodes");
    array_each(preparation->demands, preparation->count, demand) {
        const char *able = size_capability(size_find(preparation, demand->chosen_type), "EncryptionAtHostSupported");
        bool encrypted = demand->earlier
                             ? json_get_bool(demand->earlier, "encrypted", false)
                             : azure_preparing(preparation)->can_encrypt && able && !strcasecmp(able, "True");
        if (encrypted)
            preparation->failed |= json_set_bool(json_get_object(nodes, demand->name), "encrypted", true);
    }
    return MEMORIES_OK;
}
