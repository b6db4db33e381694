/* discovery.c - the slot `discover` of a cloud's provider, see discovery.h */
#include "plugins/common/cloud/inspect/discovery.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/state.h"

static int32_t find(struct discovery *discovery, const struct discovery_steps *steps, json_object *result)
{
    discovery->choices = discovery->deployment ? json_set_new_object(result, "choices") : NULL;
    if (discovery->deployment && !discovery->choices)
        return plugin_no_memory(discovery->call);
    int32_t code = steps->find(discovery);
    discovery->failed |= !discovery->place || json_set_string(result, "place", discovery->place);
    return code;
}

static int32_t compare(struct discovery *discovery, const struct discovery_steps *steps, json_object *resources,
                       json_object *result)
{
    if (!discovery->deployment)
        discovery->deployment = discovery->cloud->deployment;
    discovery->changed = json_set_new_object(result, "changed");
    discovery->secrets = json_set_new_object(result, "secrets");
    if (!discovery->changed || !discovery->secrets)
        return plugin_no_memory(discovery->call);
    return steps->compare(discovery, resources);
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
    int32_t code = FIRST_FAILURE(discovery.resources ? steps->locate(&discovery) : plugin_no_memory(call),
                                 asked ? compare(&discovery, steps, asked, result) : find(&discovery, steps, result));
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

void discovery_note_changed(struct discovery *discovery, const char *key, json_object *names)
{
    if (json_count(names))
        discovery->failed |= json_set(discovery->changed, key, json_ref(names));
}
