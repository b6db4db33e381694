/*
 * machines.c - a machine type for each node, held against what Google Cloud has
 *
 * A type that is named is checked against the hardware; without one the default is taken, or the cheapest that will do.
 * GPUs are part of some types, and others are attached to machines of the series N1 (gpus.c).
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/common/cloud/prepare/machine.h"
#include "plugins/providers/gcp/objects/objects.h"
#include "plugins/providers/gcp/prepare/prepare.h"
#include "sdk/kit/plugin.h"

/* No type has more memory than this for each of its processors, but for a few that have a thousand of them. */
#define GB_PER_PROCESSOR_MAX 30
#define GPU_KINDS_MAX 4

/* ---- What a type has ---- */

static const char *name_of(json_object *type)
{
    return json_get_string_or(type, "name", "");
}

static const char *zone_of(json_object *type)
{
    const char *zone = rest_name(json_get_string(type, "zone"));
    return zone ? zone : "";
}

static const char *architecture_by_name(const char *type)
{
    static const char *const arm[] = { "t2a-", "c4a-", "n4a-", "a4x-" };
    for (size_t i = 0; i < ARRAY_COUNT(arm); i++)
        if (!strncmp(type, arm[i], strlen(arm[i])))
            return "arm64";
    return "x86_64";
}

/* Google does not say it of all types. */
static const char *architecture_of(json_object *type)
{
    const char *said = json_get_string(type, "architecture");
    if (!said)
        return architecture_by_name(name_of(type));
    return !strcmp(said, "ARM64") ? "arm64" : "x86_64";
}

static const char *shortcoming(struct memories_call *call, json_object *type, json_object *hardware)
{
    json_object *built_in = json_get_array(type, "accelerators");
    struct machine_gpu gpus[GPU_KINDS_MAX];
    struct machine machine = { .processors = json_get_double(type, "guestCpus"),
                               .memory_mib = json_get_double(type, "memoryMb"),
                               .architecture = architecture_of(type),
                               .gpus = gpus };
    int64_t count = 0;
    const struct gpu *attached = gpu_to_attach(name_of(type), json_get_object(hardware, "gpu"), &count);
    if (attached)
        gpus[machine.gpu_count++] = (struct machine_gpu){ attached->name, (double)count, attached->memory_mib };
    json_each_while(built_in, accelerator, machine.gpu_count < GPU_KINDS_MAX) {
        const char *name = json_get_string(accelerator, "guestAcceleratorType");
        const struct gpu *gpu = gpu_find(name);
        gpus[machine.gpu_count++] = (struct machine_gpu){ name, json_get_double(accelerator, "guestAcceleratorCount"),
                                                          gpu ? gpu->memory_mib : 0 };
    }
    return machine_lacks(call, &machine, hardware);
}

/* ---- Questions ---- */

/* Lists never hold these: "n2-custom-4-8192", "custom-2-4096". */
static bool is_custom(const char *type)
{
    return type && strstr(type, "custom-");
}

/* (name = "a") OR (name = "b"); empty: no node names one. */
static const char *named_types(struct preparation *preparation)
{
    AUTO_JSON json_object *known = json_object_new_array();
    struct buffer text = plugin_buffer(preparation->call);
    for (size_t i = 0; i < 2 * preparation->count; i++) {
        const struct demand *demand = &preparation->demands[i / 2];
        const char *type = i % 2 ? json_get_string(demand->earlier, "machine_type") : demand->type;
        if (!type || json_has_string(known, type))
            continue;
        preparation->failed |= json_add_string(known, type);
        buffer_printf(&text, "%s(name = \"%s\")", text.length ? " OR " : "", type);
    }
    return buffer_text(&text);
}

/* A filter for machine types with enough processors for the nodes without a type; NULL: all have one. */
static const char *processors_wanted(struct preparation *preparation)
{
    int64_t least = 0, most = 0;
    array_each(preparation->demands, preparation->count, demand) {
        if (demand->type)
            continue;
        struct processor_range range = hardware_processors(demand->hardware, GB_PER_PROCESSOR_MAX);
        least = !least || range.least < least ? range.least : least;
        most = range.most > most ? range.most : most;
    }
    return most ? plugin_format(preparation->call, "(guestCpus >= %lld) (guestCpus <= %lld)", (long long)least,
                                (long long)most)
                : NULL;
}

static bool wants_gpu(const struct preparation *preparation)
{
    array_each(preparation->demands, preparation->count, demand)
        if (json_get_int(json_get_object(demand->hardware, "gpu"), "count", 1) &&
            json_get_object(demand->hardware, "gpu"))
            return true;
    return false;
}

static int32_t take_answers(struct preparation *preparation, const struct question *questions, size_t count)
{
    struct gcp_preparation *own = gcp_preparing(preparation);
    for (size_t i = 0; i < count; i++) {
        if (questions[i].error.code)
            return plugin_host->fail(preparation->call, &questions[i].error);
        bool types = !strncmp(questions[i].action, "machineTypes", strlen("machineTypes"));
        json_each(questions[i].answer, item)
            if (prepare_has_zone(preparation, zone_of(item))) /* an aggregated list has other regions too */
                preparation->failed |= json_add(types ? own->types : own->accelerators, json_ref(item));
    }
    return MEMORIES_OK;
}

/* Named types by one question about all places. */
size_t machines_ask_ahead(struct preparation *preparation, struct question *questions)
{
    const char *project = gcp_preparing(preparation)->project, *names = named_types(preparation);
    size_t count = 0;
    /* The guess is used until Google has described the machine types. */
    array_each(preparation->demands, preparation->count, demand)
        demand->architecture =
            demand->type ? architecture_by_name(demand->type) : hardware_architecture(demand->hardware);
    if (!names || *names) {
        const char *path = plugin_format(preparation->call, "projects/%s/aggregated/machineTypes", project);
        questions[count++] =
            (struct question){ .action = "machineTypes.aggregatedList",
                               .path = url_query(preparation->call, path, "filter", names, "maxResults", "500", NULL),
                               .member = "items" };
    }
    if (wants_gpu(preparation)) {
        const char *path = plugin_format(preparation->call, "projects/%s/aggregated/acceleratorTypes", project);
        questions[count++] = (struct question){ .action = "acceleratorTypes.aggregatedList",
                                                .path = url_query(preparation->call, path, "maxResults", "500", NULL),
                                                .member = "items" };
    }
    return count;
}

/* Asks each zone for a custom type. One that does not sell it, or finds its numbers wrong, refuses. */
static int32_t ask_custom(struct preparation *preparation, const char *type)
{
    struct gcp_preparation *own = gcp_preparing(preparation);
    json_object *zones = json_get_array(own->region, "zones");
    size_t count = json_count(zones);
    struct question *questions = plugin_allocate(preparation->call, (count + 1) * sizeof *questions);
    if (!questions)
        return plugin_no_memory(preparation->call);
    for (size_t i = 0; i < count; i++) {
        questions[i].action = "machineTypes.get";
        questions[i].path = plugin_format(preparation->call, "projects/%s/zones/%s/machineTypes/%s", own->project,
                                          rest_name(json_string_at(zones, i)), type);
    }
    int32_t code = preparation_ask(preparation, questions, count);
    for (size_t i = 0; !code && i < count; i++) {
        int32_t problem = questions[i].error.code;
        if (!problem)
            preparation->failed |= json_add(own->types, json_ref(questions[i].answer));
        else if (problem != MEMORIES_NOT_FOUND && problem != MEMORIES_INVALID)
            code = plugin_host->fail(preparation->call, &questions[i].error);
    }
    return code;
}

/* Types without a name by one question about each zone, where they are many. processors: their filter, or NULL. */
static int32_t ask(struct preparation *preparation, bool with_named, const char *processors)
{
    struct gcp_preparation *own = gcp_preparing(preparation);
    json_object *zones = json_get_array(own->region, "zones");
    struct question *questions = plugin_allocate(preparation->call, (json_count(zones) + 2) * sizeof(struct question));
    if (!questions)
        return plugin_no_memory(preparation->call);
    size_t count = with_named ? machines_ask_ahead(preparation, questions) : 0;
    json_each_string_while(zones, zone, processors) {
        const char *path =
            plugin_format(preparation->call, "projects/%s/zones/%s/machineTypes", own->project, rest_name(zone));
        questions[count++] = (struct question){ .action = "machineTypes.list",
                                                .path = url_query(preparation->call, path, "filter", processors,
                                                                  "maxResults", "500", NULL),
                                                .member = "items" };
    }
    return FIRST_FAILURE(preparation_ask(preparation, questions, count), take_answers(preparation, questions, count));
}

/* ---- Offers ---- */

static bool has_in(json_object *list, const char *name, const char *zone)
{
    json_each(list, element)
        if (!strcmp(name_of(element), name) && !strcmp(zone_of(element), zone))
            return true;
    return false;
}

static bool is_sold(const struct preparation *preparation, const char *type, json_object *hardware, const char *zone)
{
    const struct gcp_preparation *own = gcp_preparing(preparation);
    int64_t count;
    const struct gpu *attached = gpu_to_attach(type, json_get_object(hardware, "gpu"), &count);
    return has_in(own->types, type, zone) && (!attached || has_in(own->accelerators, attached->name, zone));
}

bool machine_is_offered(const struct preparation *preparation, const struct demand *demand, const char *zone)
{
    return is_sold(preparation, demand->chosen_type, demand->hardware, zone) &&
           !(demand->has_data_disk && place_is_refused(preparation->cloud, zone, DISK_CAPACITY));
}

/* "us-west1-a, us-west1-b": where it is sold; zone NULL: in any. */
static const char *zones_with(struct preparation *preparation, const char *type, json_object *hardware,
                              const char *zone)
{
    struct buffer text = plugin_buffer(preparation->call);
    json_object *zones = json_get_array(gcp_preparing(preparation)->region, "zones");
    for (size_t i = 0; i < json_count(zones); i++) {
        const char *name = rest_name(json_string_at(zones, i));
        if ((!zone || !strcmp(zone, name)) && is_sold(preparation, type, hardware, name))
            buffer_printf(&text, "%s%s", text.length ? ", " : "", name);
    }
    const char *all = buffer_text(&text);
    return all ? all : "";
}

/* ---- Choosing ---- */

json_object *machine_find_type(const struct preparation *preparation, const char *name)
{
    return json_find(gcp_preparing(preparation)->types, "name", name);
}

/* The default, a general series, fewest processors, the cheaper series, least memory, no GPUs that nobody asked for,
 * whole processors before shares of some. */
static int order(json_object *one, json_object *other)
{
    const double properties[][2] = {
        { !text_equals(name_of(one), DEFAULT_TYPE), !text_equals(name_of(other), DEFAULT_TYPE) },
        { series_rank(name_of(one)) == SERIES_SPECIAL, series_rank(name_of(other)) == SERIES_SPECIAL },
        { json_get_double(one, "guestCpus"), json_get_double(other, "guestCpus") },
        { (double)series_rank(name_of(one)), (double)series_rank(name_of(other)) },
        { json_get_double(one, "memoryMb"), json_get_double(other, "memoryMb") },
        { (double)json_count(json_get_array(one, "accelerators")),
          (double)json_count(json_get_array(other, "accelerators")) },
        { json_get_bool(one, "isSharedCpu", false), json_get_bool(other, "isSharedCpu", false) },
    };
    int difference = machine_compare(properties, ARRAY_COUNT(properties));
    return difference ? difference : strcmp(name_of(one), name_of(other));
}

static bool takes_disks(struct preparation *preparation, const char *type, const struct demand *demand)
{
    AUTO_JSON json_object *disks = gcp_disks_for(demand, series_usual_disk(type));
    const char *root = json_get_string(json_get_object(disks, "root"), "type");
    const char *data = json_get_string(json_get_object(disks, "data"), "type");
    preparation->failed |= !disks;
    return root && series_takes_disk(type, root) && (!data || series_takes_disk(type, data));
}

static int32_t choose_by_hardware(struct preparation *preparation, struct demand *demand)
{
    json_object *types = gcp_preparing(preparation)->types, *best = NULL;
    json_each(types, type) {
        bool is_x86_64 = !strcmp(architecture_of(type), "x86_64");
        if (machine_is_usual(is_x86_64, json_get_double(type, "memoryMb"), demand->hardware) &&
            (!best || order(type, best) < 0) && !shortcoming(preparation->call, type, demand->hardware) &&
            takes_disks(preparation, name_of(type), demand) &&
            *zones_with(preparation, name_of(type), demand->hardware, demand->zone))
            best = type;
    }
    if (!best)
        return plugin_fail(preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand),
                           "lower the hardware requirements, or set a machine_type",
                           "no machine type in %s meets the hardware requirements",
                           demand->zone ? demand->zone : preparation->region);
    demand->chosen_type = name_of(best);
    if (!machine_repeats_choice(preparation, demand))
        preparation_note(
            preparation, preparation_where(preparation, demand),
            "selected %s: a low-cost machine type that meets the hardware requirements (it has %.0f vCPUs, %.0f MiB "
            "of memory)",
            demand->chosen_type, json_get_double(best, "guestCpus"), json_get_double(best, "memoryMb"));
    return MEMORIES_OK;
}

static int32_t check_type(struct preparation *preparation, struct demand *demand)
{
    json_object *type = machine_find_type(preparation, demand->type);
    if (!type)
        return machine_refuse_unknown(preparation, demand, "machine type");
    const char *lack = shortcoming(preparation->call, type, demand->hardware);
    if (lack)
        return machine_refuse_hardware(preparation, demand, lack);
    demand->chosen_type = demand->type;
    if (*zones_with(preparation, demand->type, demand->hardware, demand->zone))
        return MEMORIES_OK;
    return machine_refuse_place(preparation, demand, zones_with(preparation, demand->type, demand->hardware, NULL));
}

int machine_set_gpus(const struct preparation *preparation, const char *type, json_object *wanted, json_object *choice)
{
    int64_t count = 0;
    const struct gpu *attached = gpu_to_attach(type, wanted, &count);
    bool has_gpu = attached || json_count(json_get_array(machine_find_type(preparation, type), "accelerators"));
    int failed = has_gpu ? json_set_bool(choice, "has_gpu", true) : 0;
    if (!attached)
        return failed;
    json_object *accelerator = json_add_new_object(json_set_new_array(choice, "accelerators"));
    return failed | json_set_string(accelerator, "type", attached->name) | json_set_int(accelerator, "count", count);
}

/* Nodes of a role mostly want the same: what was found for the one before holds for the next. */
static bool is_alike(const struct demand *one, const struct demand *other)
{
    return text_is_same(one->type, other->type) && text_is_same(one->zone, other->zone) &&
           json_object_equal(one->hardware, other->hardware);
}

int32_t machines_choose(struct preparation *preparation)
{
    struct gcp_preparation *own = gcp_preparing(preparation);
    own->types = preparation_keep(preparation, json_object_new_array());
    own->accelerators = preparation_keep(preparation, json_object_new_array());
    if (!own->types || !own->accelerators)
        return plugin_no_memory(preparation->call);
    int32_t code = ask(preparation, true, processors_wanted(preparation));
    for (size_t i = 0; !code && i < preparation->count; i++) {
        struct demand *demand = &preparation->demands[i];
        if (demand->zone && !prepare_has_zone(preparation, demand->zone))
            return plugin_fail(preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand),
                               "choose another zone, or remove the key `zone`", "%s is not a zone of the region %s",
                               demand->zone, preparation->region);
        if (i && is_alike(demand, demand - 1)) {
            demand->chosen_type = demand[-1].chosen_type;
            demand->architecture = demand[-1].architecture;
            continue;
        }
        const char *earlier = json_get_string(demand->earlier, "machine_type");
        const char *const named[] = { demand->type, earlier };
        for (size_t k = 0; !code && k < ARRAY_COUNT(named); k++)
            if (is_custom(named[k]) && !machine_find_type(preparation, named[k]))
                code = ask_custom(preparation, named[k]);
        if (code)
            return code;
        code = demand->type ? check_type(preparation, demand) : choose_by_hardware(preparation, demand);
        if (!code)
            demand->architecture = architecture_of(machine_find_type(preparation, demand->chosen_type));
    }
    return code;
}

/* ---- A type within the quotas ---- */

static bool suits_all(struct preparation *preparation, json_object *type)
{
    for (size_t i = 0; i < preparation->count; i++) {
        const struct demand *demand = &preparation->demands[i];
        if (i && is_alike(demand, demand - 1))
            continue;
        if (strcmp(architecture_of(type), demand->architecture) != 0 ||
            !machine_is_usual(true, json_get_double(type, "memoryMb"), demand->hardware) ||
            shortcoming(preparation->call, type, demand->hardware) ||
            !takes_disks(preparation, name_of(type), demand) ||
            !*zones_with(preparation, name_of(type), demand->hardware, demand->zone))
            return false;
    }
    return true;
}

/* Only of the general series: a region does not tell the quotas of all others. */
int32_t machines_find_smaller(struct preparation *preparation, quota_test *fits, const char **type)
{
    *type = NULL;
    if (!quota_may_change_type(preparation))
        return MEMORIES_OK;
    double most = json_get_double(machine_find_type(preparation, preparation->demands[0].chosen_type), "guestCpus");
    int32_t code =
        ask(preparation, false, plugin_format(preparation->call, "(guestCpus >= 1) (guestCpus <= %.0f)", most));
    json_object *types = gcp_preparing(preparation)->types, *best = NULL;
    json_each_while(types, one, !code) {
        bool is_repeated = machine_find_type(preparation, name_of(one)) != one; /* for a further zone */
        if (!is_repeated && series_rank(name_of(one)) != SERIES_SPECIAL && (!best || order(one, best) < 0) &&
            suits_all(preparation, one) && quota_fits_type(preparation, fits, name_of(one)))
            best = one;
    }
    *type = best ? name_of(best) : NULL;
    return code;
}
