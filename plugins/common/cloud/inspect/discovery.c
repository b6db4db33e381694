/* discovery.c - the slot `discover` of a cloud's provider, see discovery.h */
#include "plugins/common/cloud/inspect/discovery.h"

#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/base/variadic.h"
#include "common/product/state.h"

static const char *disk_id(json_object *resource)
{
    json_object *outputs = json_get(resource, "outputs");
    return json_get_string_or(outputs, "id", json_get_string_or(outputs, "path", ""));
}

/* After an adoption a node's previous disk still has its marks. The attached one counts. */
static void mark_previous_disks(struct discovery *discovery, json_object *machine)
{
    const char *node = json_get_string(machine, "node");
    const char *attached = json_get_string(json_get(machine, "outputs"), "data_disk");
    if (!node || !attached)
        return;

    AUTO_JSON json_object *others = json_object_new_array();
    const char *key = plugin_format(discovery->call, "disk/%s", node);
    bool is_marked = false;
    json_each(discovery->resources, disk) {
        if (json_says(disk, "key", key) && !strcasecmp(disk_id(disk), attached))
            is_marked = true;
        else if (json_says(disk, "key", key))
            discovery->failed |= json_add(others, json_ref(disk));
    }
    if (!is_marked || !json_count(others))
        return;

    json_each(others, disk)
        discovery->failed |= json_set_bool(disk, "replaced", true);
    discovery->failed |=
        json_set_int(json_ensure_object(discovery->choices, "adoptions"), node, (int64_t)json_count(others));
}

static int32_t find(struct discovery *discovery, const struct discovery_steps *steps, json_object *result)
{
    discovery->choices = discovery->deployment ? json_set_new_object(result, "choices") : NULL;
    if (discovery->deployment && !discovery->choices)
        return plugin_no_memory(discovery->call);
    int32_t code = steps->find(discovery);
    json_each_while(discovery->resources, resource, !code && discovery->deployment)
        mark_previous_disks(discovery, resource);
    discovery->failed |= !discovery->place || json_set_string(result, "place", discovery->place);
    return code;
}

static int32_t compare(struct discovery *discovery, const struct discovery_steps *steps, json_object *request,
                       json_object *result)
{
    if (!discovery->deployment)
        discovery->deployment = discovery->cloud->deployment;
    if (json_get_bool(request, "drift", false)) {
        discovery->differences = json_set_new_object(result, "differences");
    } else {
        discovery->changed = json_set_new_object(result, "changed");
        discovery->secrets = json_set_new_object(result, "secrets");
    }

    if (!discovery->differences && (!discovery->changed || !discovery->secrets))
        return plugin_no_memory(discovery->call);
    return steps->compare(discovery, json_get_array(request, "resources"));
}

int32_t discovery_run(struct cloud *cloud, struct memories_call *call, const char *request,
                      const struct discovery_steps *steps)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of discover");
    if (!document)
        return MEMORIES_INTERNAL;
    AUTO_JSON json_object *result = json_object_new_object();
    json_object *asked = json_get_array(document, "resources");
    struct discovery discovery = { .cloud = cloud,
                                   .call = call,
                                   .deployment = json_get_string(document, "deployment"),
                                   .resources = json_set_new_array(result, "resources") };
    int32_t code =
        FIRST_FAILURE(discovery.resources ? steps->locate(&discovery) : plugin_no_memory(call),
                      asked ? compare(&discovery, steps, document, result) : find(&discovery, steps, result));
    if (code)
        return code;
    return discovery.failed ? plugin_no_memory(call) : plugin_result(call, STEAL(result));
}

void discovery_add(struct discovery *discovery, const struct found_resource *found, json_object *outputs)
{
    discovery->failed |= json_add_object(discovery->resources, JSON_NEW("outputs", outputs),
                                         JSON_TEXT("deployment", found->deployment), JSON_TEXT("key", found->key),
                                         JSON_TEXT("type", found->type), JSON_TEXT("state", state_name(found->state)),
                                         JSON_TEXT("token", found->token), JSON_OPTIONAL_TEXT("node", found->node));
}

void discovery_compare_bootstrap(struct discovery *discovery, const char *present, const char *wanted,
                                 json_object *names)
{
    discovery->failed |= !wanted || (!text_equals(present, wanted) && json_add_string(names, "bootstrap"));
}

/* ---- Differences ---- */

json_object *difference_add(json_object *names, const char *input, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    json_object *entry = text ? json_add_new_object(names) : NULL;
    return json_fill(entry, JSON_TEXT("text", text), JSON_OPTIONAL_TEXT("input", input)) ? NULL : entry;
}

int difference_add_text(json_object *names, const char *input, const char *what, const char *present,
                        const char *wanted)
{
    if (!present || !wanted || !strcasecmp(present, wanted))
        return 0;
    return difference_add(names, input, "%s is %s instead of %s", what, present, wanted) ? 0 : MEMORIES_NO_MEMORY;
}

int difference_add_growth(json_object *names, const char *disk, int64_t present_gb, int64_t wanted_gb)
{
    if (!wanted_gb || present_gb <= wanted_gb)
        return 0;

    json_object *entry = difference_add(
        names, NULL, "%s has %lld GB instead of the configured %lld GB; set the actual size in the configuration", disk,
        (long long)present_gb, (long long)wanted_gb);
    return entry ? 0 : MEMORIES_NO_MEMORY;
}

/* The fingerprint of user data is memories' own mark, and tells nothing of a change in the console. */
static int add_difference(json_object *differences, const char *key, json_object *entry)
{
    const char *input = json_object_get_string(entry);
    if (json_object_is_type(entry, json_type_object))
        return json_add(json_ensure_array(differences, key), json_ref(entry));
    if (text_equals(input, "bootstrap"))
        return 0;
    return !difference_add(json_ensure_array(differences, key), input,
                           "the resource's setting `%s` differs from the configuration", input);
}

/* A recovery can record only whole inputs as unknown. */
static int add_changed(json_object *changed, const char *key, json_object *entry)
{
    bool is_name = json_object_is_type(entry, json_type_string);
    const char *input = is_name ? json_object_get_string(entry) : json_get_string(entry, "input");
    if (!input || strchr(input, '.') || json_has_string(json_get(changed, key), input))
        return 0;
    return json_add_string(json_ensure_array(changed, key), input);
}

void discovery_note_changed(struct discovery *discovery, const char *key, json_object *names)
{
    json_each(names, entry)
        discovery->failed |= discovery->differences ? add_difference(discovery->differences, key, entry)
                                                    : add_changed(discovery->changed, key, entry);
}
