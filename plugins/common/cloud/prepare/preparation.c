/* preparation.c - the preflight of a cloud's provider, see preparation.h */
#include "plugins/common/cloud/prepare/preparation.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/variadic.h"
#include "plugins/common/cloud/names.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/common/cloud/prepare/disks.h"
#include "plugins/common/cloud/prepare/successors.h"

int preparation_begin(struct preparation *preparation, const struct preparation_terms *terms, struct cloud *cloud,
                      struct memories_call *call, json_object *request, json_object *result)
{
    *preparation = (struct preparation){
        .terms = terms,
        .cloud = cloud,
        .call = call,
        .request = request,
        .spec = json_get_object(request, "spec"),
        .earlier = json_get_object(request, "choices"),
        .proven = json_get_object(request, "proven_choices"),
        .reason = json_get_string(request, "reason"),
        .result = result,
        .choices = json_set_new_object(result, "choices"),
        .notes = json_set_new_array(result, "notes"),
        .kept = json_object_new_array(),
    };
    preparation->addressed = preparation_keep(preparation, json_object_new_object());
    if (!preparation->choices || !preparation->notes || !preparation->addressed)
        return MEMORIES_NO_MEMORY;
    return json_set_bool(preparation->choices, "accounts", true) | /* cloud_config.h */
           json_set_optional_ref(preparation->choices, "adoptions", json_get(preparation->earlier, "adoptions"));
}

void preparation_clear(struct preparation *preparation)
{
    json_object_put(preparation->kept);
}

json_object *preparation_keep(struct preparation *preparation, json_object *document)
{
    int failed = document ? json_add(preparation->kept, document) : MEMORIES_NO_MEMORY;
    preparation->failed |= failed;
    return failed ? NULL : document;
}

/* A node that names no subnet is in the first one. */
static int32_t complete_nodes(struct memories_call *call, json_object *spec)
{
    json_object *first = json_get(json_at(json_get_array(json_get_object(spec, "network"), "subnets"), 0), "name");
    json_each(json_get_array(spec, "nodes"), node) {
        if (json_get_string(node, "subnet"))
            continue;
        if (!first)
            return plugin_fail(call, MEMORIES_INVALID, NULL,
                               "on a cloud provider, the deployment specification that the topology generates must "
                               "contain `network.subnets`",
                               "the network has no subnet for the node %s", json_get_string(node, "name"));
        if (json_set(node, "subnet", json_ref(first)))
            return plugin_no_memory(call);
    }
    return MEMORIES_OK;
}

/* For these reasons the core asks only a part of the preflight. */
static const struct {
    const char *reason;
    preparation_step *const steps[2];
    size_t count;
} parts[] = {
    { "admit", { operators_ask, operators_choose }, 2 },
    { "successors", { successors_check }, 1 },
    { "adopt", { successors_adopt_disks }, 1 },
};

int32_t preparation_run(struct preparation *preparation, const struct preparation_terms *terms, struct cloud *cloud,
                        struct memories_call *call, const char *request, preparation_step *const *steps, size_t count)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of prepare");
    if (!document)
        return MEMORIES_INTERNAL;
    AUTO_JSON json_object *result = json_object_new_object();
    int32_t code = names_respell_spec(call, cloud->spellings, cloud->name, json_get_object(document, "spec"));
    if (!code)
        code = complete_nodes(call, json_get_object(document, "spec"));
    preparation->failed = preparation_begin(preparation, terms, cloud, call, document, result);
    array_each(parts, ARRAY_COUNT(parts), part) {
        if (json_says(document, "reason", part->reason)) {
            steps = part->steps;
            count = part->count;
        }
    }
    for (size_t i = 0; !code && !preparation->failed && i < count; i++)
        code = steps[i](preparation);
    if (!code) {
        disks_note_choices(preparation);
        gpu_drivers_choose(preparation);
    }
    preparation_clear(preparation);
    if (code)
        return code;
    return preparation->failed ? plugin_no_memory(call) : plugin_result(call, STEAL(result));
}

void preparation_note(struct preparation *preparation, const char *where, const char *format, ...)
{
    char text[1024];
    VARIADIC_WRITE(text, sizeof text, format);
    preparation->failed |= json_add_object(preparation->notes, JSON_TEXT("where", where), JSON_TEXT("text", text));
}

void preparation_stress_note(struct preparation *preparation)
{
    json_object *note = json_at(preparation->notes, json_count(preparation->notes) - 1);
    preparation->failed |= json_set_bool(note, "warning", true);
}

const char *preparation_where(struct preparation *preparation, const struct demand *demand)
{
    return plugin_format(preparation->call, "node %s", demand->name);
}

bool preparation_has_public_nodes(const struct preparation *preparation)
{
    return json_find_true(json_get_array(preparation->spec, "nodes"), "public_ip");
}

/* ---- Where ---- */

static const char *asked_region(struct preparation *preparation)
{
    json_object *placement = json_get_object(json_get_object(preparation->spec, "network"), "placement");
    const char *region = json_get_string(placement, "region");
    json_each_while(json_get_array(preparation->spec, "nodes"), node, !region) {
        json_object *machine = json_get_object(node, "machine");
        const char *zone = json_get_string(machine, "zone");
        region = json_get_string(machine, "region");
        if (!region && zone && preparation->terms->region_of_zone)
            region = preparation->terms->region_of_zone(preparation->call, zone);
    }
    return region;
}

int32_t preparation_refuse_zone(struct memories_call *call, const char *name, const char *region)
{
    if (!region)
        return MEMORIES_OK;
    const char *hint = plugin_format(
        call, "set the region to %s; to use only this zone, add `zone: %s` to the configuration", region, name);
    return plugin_fail(call, MEMORIES_INVALID, "region", hint, "%s is a zone, not a region", name);
}

int32_t preparation_choose_region(struct preparation *preparation)
{
    const struct preparation_terms *terms = preparation->terms;
    const char *asked = asked_region(preparation);
    const char *earlier = json_get_string(json_get_object(preparation->earlier, "home"), "region");
    int32_t code = earlier && asked ? terms->check_region(preparation->call, asked) : MEMORIES_OK;
    if (code)
        return code;
    if (earlier && asked && strcmp(asked, earlier) != 0)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.region",
                           "create a new deployment in the other region",
                           "the deployment is in the region %s and can't move to %s", earlier, asked);
    preparation->region = earlier ? earlier : asked;
    if (!preparation->region)
        code = terms->usual_region(preparation, &preparation->region);
    if (code)
        return code;
    if (!preparation->region)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.region", terms->region_hint,
                           "no region is given: %s", terms->region_missing);
    preparation->region =
        names_respell(preparation->call, preparation->cloud->spellings, "region", preparation->region);
    return preparation->region ? terms->check_region(preparation->call, preparation->region)
                               : plugin_no_memory(preparation->call);
}

/* ---- Demands ---- */

/* The nodes whose addresses a text has: %a and %r are its own node's, %{NAME} another's. */
static void note_addressed(struct preparation *preparation, const char *text, const char *node)
{
    for (const char *at = strchr(text, '%'); at && at[1]; at = strchr(at + 2, '%')) {
        size_t length = at[1] == '{' ? strcspn(at + 2, "}") : 0;
        const char *other = at[1] == '{' ? plugin_format(preparation->call, "%.*s", (int)length, at + 2) : NULL;
        preparation->failed |= at[1] == '{' && !other;
        if (other || at[1] == 'a' || at[1] == 'r')
            preparation->failed |= json_set_bool(preparation->addressed, other ? other : node, true);
    }
}

static void find_addressed(struct preparation *preparation, json_object *value, const char *node)
{
    if (json_object_is_type(value, json_type_string))
        note_addressed(preparation, json_object_get_string(value), node);
    if (json_object_is_type(value, json_type_object)) {
        json_each_member(value, name, inner)
            find_addressed(preparation, inner, node);
    }
    json_each(value, element)
        find_addressed(preparation, element, node);
}

/* Sizes in the words of another cloud are recorded, as every provider does with what is not its own. */
static void note_foreign_type(struct preparation *preparation, const struct demand *demand, json_object *machine)
{
    const struct preparation_terms *terms = preparation->terms;
    for (size_t i = 0; terms->foreign_keys[i]; i++)
        if (json_get_string(machine, terms->foreign_keys[i]))
            preparation_note(preparation, preparation_where(preparation, demand),
                             "%s %s is ignored: on %s, set %s or `hardware` instead", terms->foreign_keys[i],
                             json_get_string(machine, terms->foreign_keys[i]), preparation->cloud->name,
                             terms->type_key);
}

static void read_demand(struct preparation *preparation, struct demand *demand, json_object *node)
{
    const struct preparation_terms *terms = preparation->terms;
    json_object *machine = json_get_object(node, "machine"), *hardware = json_get_object(node, "hardware");
    const char *type = json_get_string(machine, terms->type_key), *zone = json_get_string(machine, "zone");
    bool sized = json_get_object(hardware, "cpu") || json_get_object(hardware, "gpu") ||
                 json_get(json_get_object(hardware, "memory"), "ram");
    demand->name = json_get_string(node, "name");
    demand->node = node;
    demand->hardware = hardware;
    demand->earlier = json_get_object(json_get_object(preparation->earlier, "nodes"), demand->name);
    /* An earlier choice stays, unless the configuration asks for something else. */
    json_object *proven = json_get_object(json_get_object(preparation->proven, "nodes"), demand->name);
    demand->type = type ? type : json_get_string(demand->earlier && proven ? proven : demand->earlier, terms->type_key);
    if (!demand->type && !sized)
        demand->type = terms->default_type;
    demand->zone = zone ? zone : json_get_string(demand->earlier, "zone");
    /* If a node was found without a record, its address does not tell whether the address has to be a fixed one. One
     * of which only the data disk was found has no address at all, nor a machine type. */
    bool is_recorded = json_get(demand->earlier, terms->type_key) && !json_get_string(demand->earlier, "present");
    demand->has_address = is_recorded ? json_get_string(demand->earlier, "address") != NULL
                                      : json_get(preparation->addressed, demand->name) != NULL;
    demand->displaced = !zone && demand->earlier && place_is_lost(preparation->cloud, demand->name);
    if (!type)
        note_foreign_type(preparation, demand, machine);
}

/* Nodes with fixed addresses move to another zone only together with their whole subnet, so that they keep the
 * addresses. A subnet that existed before the deployment does not move. */
static bool can_move(const struct preparation *preparation, const struct demand *demand)
{
    const char *subnet = json_get_string(demand->earlier, "subnet");
    if (!demand->displaced || !demand->has_address || preparation->terms->is_regional)
        return demand->displaced;
    array_each(preparation->demands, preparation->count, other)
        if (json_says(other->earlier, "subnet", subnet) && !place_is_lost(preparation->cloud, other->name))
            return false;
    return subnet && !json_get(preparation->cloud->config, preparation->terms->existing_key);
}

int32_t preparation_read_demands(struct preparation *preparation)
{
    json_object *nodes = json_get_array(preparation->spec, "nodes");
    preparation->count = json_count(nodes);
    preparation->demands = plugin_allocate(preparation->call, (preparation->count + 1) * sizeof *preparation->demands);
    if (!preparation->demands)
        return plugin_no_memory(preparation->call);
    json_each(nodes, node)
        find_addressed(preparation, json_get(node, "bootstrap"), json_get_string(node, "name"));
    for (size_t i = 0; i < preparation->count; i++)
        read_demand(preparation, &preparation->demands[i], json_at(nodes, i));
    array_each(preparation->demands, preparation->count, demand) {
        demand->displaced = can_move(preparation, demand);
        if (demand->displaced)
            demand->zone = NULL;
    }
    return MEMORIES_OK;
}
