/*
 * machines.c - chooses an instance type for each node
 *
 * A type that the configuration names is checked against the hardware. Without one, the default is chosen if it
 * satisfies the hardware, or else the cheapest of the current generation. AWS must offer it in the node's zone.
 */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/prepare/machine.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/prepare/prepare.h"
#include "sdk/kit/plugin.h"

/* No type has more memory than this for each of its processors. */
#define GB_PER_PROCESSOR_MAX 33
/* Types that would do and whose zones are asked for. */
#define CANDIDATES_MAX 50

/* ---- Questions ---- */

/* Which of them are sold in which zone, and what their quotas are. */
static int ask_about(struct preparation *preparation, json_object *names)
{
    json_object *offers = json_object_new_object();
    int failed = json_set_string(offers, "LocationType", "availability-zone");
    failed |= questions_filter(offers, "instance-type", json_ref(names));
    failed |= questions_add(questions_of(preparation), ASK_OFFERS, offers);
    json_each_string(names, name)
        failed |= questions_add_quota(questions_of(preparation), "ec2", machine_quota(name));
    return failed;
}

static int ask_named(struct preparation *preparation)
{
    AUTO_JSON json_object *names = json_object_new_array();
    int failed = 0;
    array_each(preparation->demands, preparation->count, demand)
        if (demand->type && !json_has_string(names, demand->type))
            failed |= json_add_string(names, demand->type);
    if (!json_count(names))
        return failed | !names;
    failed |= questions_add(questions_of(preparation), ASK_TYPES, json_build(JSON_REF("InstanceType", names)));
    return failed | ask_about(preparation, names);
}

/* AWS filters by equality only, so this names each number of processors that types come with and that would do.
 * from_one: also fewer than usual. */
static int ask_candidates(struct preparation *preparation, bool from_one)
{
    static const int64_t sizes[] = { 1,  2,  4,   8,   12,  16,  24,  32,  36,  48, 64,
                                     72, 96, 112, 128, 192, 224, 256, 384, 448, 896 };
    json_object *values = json_object_new_array(), *parameters = json_object_new_object();
    int failed = 0;
    for (size_t s = 0; s < ARRAY_COUNT(sizes); s++) {
        bool wanted = false;
        array_each(preparation->demands, preparation->count, demand) {
            struct processor_range range = hardware_processors(demand->hardware, GB_PER_PROCESSOR_MAX);
            wanted |= !demand->type && (from_one || sizes[s] >= range.least) && sizes[s] <= range.most;
        }
        failed |= wanted ? json_add_string(values, plugin_format(preparation->call, "%lld", (long long)sizes[s])) : 0;
    }
    bool any = json_count(values);
    failed |= questions_filter(parameters, "vcpu-info.default-vcpus", values);
    failed |= aws_add_filter(parameters, "current-generation", "true");
    failed |= aws_add_filter(parameters, "bare-metal", "false");
    failed |= json_set_int(parameters, "MaxResults", 100);
    if (any)
        return failed | questions_add(questions_of(preparation), ASK_CANDIDATES, parameters);
    json_object_put(parameters);
    return failed;
}

bool machine_is_new(const struct demand *demand)
{
    return !demand->earlier || !text_equals(json_get_string(demand->earlier, "instance_type"), demand->type);
}

int machines_ask(struct preparation *preparation)
{
    bool any_new = false;
    array_each(preparation->demands, preparation->count, demand)
        any_new |= machine_is_new(demand);
    return ask_named(preparation) | ask_candidates(preparation, false) |
           (any_new ? quotas_ask_running(questions_of(preparation)) | plan_ask(preparation) : 0);
}

/* ---- Choosing ---- */

int32_t machines_fail_question(struct preparation *preparation, enum aws_question question, const char *where)
{
    const struct aws_list *list = questions_error(questions_of(preparation), question);
    if (!list)
        return MEMORIES_OK;
    struct memories_error_detail error = list->error;
    error.where = where;
    if (list->code && !strcmp(list->code, "InvalidInstanceType"))
        error.hint = "choose another instance_type, or set `hardware` instead";
    return plugin_host->fail(preparation->call, &error);
}

json_object *machine_type(struct preparation *preparation, const char *name)
{
    json_object *named = json_find(questions_items(questions_of(preparation), ASK_TYPES), "instanceType", name);
    return named ? named : json_find(questions_items(questions_of(preparation), ASK_CANDIDATES), "instanceType", name);
}

bool machine_is_offered(const struct preparation *preparation, const char *type, const char *zone)
{
    json_each(questions_items(questions_of(preparation), ASK_OFFERS), offer) {
        const char *place = json_get_string(offer, "location");
        if (place && json_says(offer, "instanceType", type) && (!zone || !strcmp(place, zone)))
            return true;
    }
    return false;
}

/* "us-west-2a, us-west-2b" */
static const char *zones_of(struct preparation *preparation, const char *type)
{
    struct buffer text = plugin_buffer(preparation->call);
    json_each(questions_items(questions_of(preparation), ASK_OFFERS), offer)
        if (json_says(offer, "instanceType", type))
            buffer_printf(&text, "%s%s", text.length ? ", " : "", json_get_string(offer, "location"));
    return buffer_text(&text);
}

static int order_elements(const void *one, const void *other)
{
    return machine_order(*(json_object *const *)one, *(json_object *const *)other);
}

/* All that satisfy the hardware, the best first. In the call's memory. */
static json_object **fitting(struct preparation *preparation, json_object *hardware, size_t *count)
{
    json_object *types = questions_items(questions_of(preparation), ASK_CANDIDATES);
    json_object **found = plugin_host->allocate(preparation->call, (json_count(types) + 1) * sizeof(json_object *));
    *count = 0;
    json_each_while(types, type, found)
        if (machine_is_usual(machine_has_architecture(type, "x86_64"), machine_memory_mib(type), hardware) &&
            plan_allows(preparation, type) && !machine_shortcoming(preparation->call, type, hardware))
            found[(*count)++] = type;
    if (found)
        qsort(found, *count, sizeof *found, order_elements);
    return found;
}

/* The second round: where those that would do are sold. Named types are in it again, for there is one list of offers.
 */
static int32_t ask_about_fitting(struct preparation *preparation)
{
    AUTO_JSON json_object *names = json_object_new_array();
    bool any = false;
    int failed = 0;
    for (size_t i = 0; i < preparation->count; i++) {
        const struct demand *demand = &preparation->demands[i];
        size_t count = 0;
        if (i && !demand->type && !demand[-1].type && json_object_equal(demand->hardware, demand[-1].hardware))
            continue;
        if (demand->type) {
            failed |= json_has_string(names, demand->type) ? 0 : json_add_string(names, demand->type);
            continue;
        }
        json_object **types = fitting(preparation, demand->hardware, &count);
        failed |= !types;
        any = true;
        for (size_t k = 0; k < count && k < CANDIDATES_MAX; k++)
            failed |=
                json_has_string(names, machine_name(types[k])) ? 0 : json_add_string(names, machine_name(types[k]));
    }
    if (!any || !json_count(names))
        return failed ? plugin_no_memory(preparation->call) : MEMORIES_OK;
    failed |= ask_about(preparation, names);
    if (failed)
        return plugin_no_memory(preparation->call);
    return questions_ask(questions_of(preparation), aws_preparing(preparation), preparation->call, preparation->region);
}

static const char *choice_of(const struct preparation *preparation)
{
    return plan_is_free(preparation) ? "account's free plan" : "current generation";
}

static int32_t choose_by_hardware(struct preparation *preparation, struct demand *demand)
{
    size_t count;
    json_object **types = fitting(preparation, demand->hardware, &count);
    for (size_t i = 0; types && i < count; i++) {
        if (!machine_is_offered(preparation, machine_name(types[i]), demand->zone))
            continue;
        demand->chosen_type = machine_name(types[i]);
        if (!machine_repeats_choice(preparation, demand))
            preparation_note(preparation, preparation_where(preparation, demand),
                             "selected %s: a low-cost type of the %s that meets the hardware requirements (it has "
                             "%.0f vCPUs, %.0f MiB of memory%s)",
                             demand->chosen_type, choice_of(preparation), machine_processors(types[i]),
                             machine_memory_mib(types[i]), json_count(machine_gpus(types[i])) ? ", GPUs" : "");
        return MEMORIES_OK;
    }
    if (!types)
        return plugin_no_memory(preparation->call);
    return plugin_fail(preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand),
                       plan_is_free(preparation) ? FREE_PLAN_HINT
                                                 : "lower the hardware requirements, or set an instance_type",
                       "no instance type of the %s in %s meets the hardware requirements", choice_of(preparation),
                       demand->zone ? demand->zone : preparation->region);
}

static int32_t check_type(struct preparation *preparation, struct demand *demand)
{
    json_object *type = machine_type(preparation, demand->type);
    if (!type)
        return machine_refuse_unknown(preparation, demand, "instance type");
    const char *shortcoming = machine_shortcoming(preparation->call, type, demand->hardware);
    if (shortcoming)
        return machine_refuse_hardware(preparation, demand, shortcoming);
    if (machine_is_new(demand) && !plan_allows(preparation, type))
        return plugin_fail(preparation->call, MEMORIES_QUOTA, preparation_where(preparation, demand), FREE_PLAN_HINT,
                           "the account is on the free plan, which does not include %s", demand->type);
    demand->chosen_type = demand->type;
    if (machine_is_offered(preparation, demand->type, demand->zone))
        return MEMORIES_OK;
    return machine_refuse_place(preparation, demand, zones_of(preparation, demand->type));
}

/* Somebody who waits for a metric that never comes should know. */
static void note_missing_metrics(struct preparation *preparation, const struct demand *demand, json_object *type)
{
    json_object *monitoring = json_get_object(preparation->spec, "monitoring");
    json_object *alerts = json_get_array(monitoring, "alerts"), *metrics = json_get_array(monitoring, "metrics");
    bool wanted = json_has_string(metrics, "disk_io") || json_find(alerts, "type", "disk");
    if (wanted && json_get_bool(monitoring, "enabled", true) && json_says(type, "hypervisor", "xen"))
        preparation_note(preparation, preparation_where(preparation, demand),
                         "EC2 has no disk metrics for a %s instance, so the metric `disk_io` and its alarm are "
                         "unavailable; instance types of the Nitro system have these metrics",
                         demand->chosen_type);
}

/* Where the account's plan does not have the default type, one is chosen as by hardware. */
static int32_t replace_default(struct preparation *preparation)
{
    const char *usual = preparation->terms->default_type;
    bool any = false;
    if (plan_allows(preparation, machine_type(preparation, usual)))
        return MEMORIES_OK;
    array_each(preparation->demands, preparation->count, demand) {
        if (demand->type != usual) /* the very same text: nobody has named it */
            continue;
        demand->type = NULL;
        any = true;
    }
    if (any && ask_candidates(preparation, false))
        return plugin_no_memory(preparation->call);
    return questions_ask(questions_of(preparation), aws_preparing(preparation), preparation->call, preparation->region);
}

int32_t machines_choose(struct preparation *preparation)
{
    int32_t code =
        FIRST_FAILURE(machines_fail_question(preparation, ASK_TYPES, "config.instance_type"),
                      replace_default(preparation), machines_fail_question(preparation, ASK_CANDIDATES, NULL),
                      ask_about_fitting(preparation), machines_fail_question(preparation, ASK_OFFERS, NULL));
    array_each_while(preparation->demands, preparation->count, demand, !code) {
        code = demand->type ? check_type(preparation, demand) : choose_by_hardware(preparation, demand);
        if (code)
            break;
        json_object *type = machine_type(preparation, demand->chosen_type);
        demand->architecture = machine_architecture(type);
        demand->has_nvidia_gpu = json_find(machine_gpus(type), "manufacturer", "NVIDIA");
        note_missing_metrics(preparation, demand, type);
    }
    return code ? code : quotas_check(preparation);
}

/* ---- A type within the quotas ---- */

static bool suits_all(struct preparation *preparation, json_object *type)
{
    array_each(preparation->demands, preparation->count, demand) {
        if (!machine_has_architecture(type, demand->architecture) ||
            machine_shortcoming(preparation->call, type, demand->hardware) ||
            !machine_is_offered(preparation, machine_name(type), demand->zone))
            return false;
    }
    return true;
}

int32_t machines_find_smaller(struct preparation *preparation, quota_test *fits, const char **type)
{
    *type = NULL;
    if (!quota_may_change_type(preparation))
        return MEMORIES_OK;
    array_each(preparation->demands, preparation->count, demand)
        demand->type = demand->chosen_type = NULL;
    if (ask_candidates(preparation, true))
        return plugin_no_memory(preparation->call);
    int32_t code =
        questions_ask(questions_of(preparation), aws_preparing(preparation), preparation->call, preparation->region);
    if (!code)
        code = ask_about_fitting(preparation);
    size_t count;
    json_object **types = fitting(preparation, preparation->demands[0].hardware, &count);
    for (size_t i = 0; !code && !*type && i < count; i++) {
        const char *name = machine_name(types[i]);
        if (text_equals(machine_quota(name), machine_quota(DEFAULT_INSTANCE_TYPE)) &&
            suits_all(preparation, types[i]) && quota_fits_type(preparation, fits, name))
            *type = name;
    }
    return code;
}
