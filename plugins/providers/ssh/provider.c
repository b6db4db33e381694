/* provider.c - the provider ssh: nodes on machines that exist, see docs/providers/ssh.md */
#include "provider.h"

#include <stdlib.h>

#include <memories/version.h>

extern const char *const ssh_description; /* the text of ssh.json */

void provider_remember(struct provider *provider, const char *subject, const char *key, const char *text)
{
    pthread_mutex_lock(&provider->lock);
    json_set_string(json_ensure_object(provider->memory, subject), key, text);
    pthread_mutex_unlock(&provider->lock);
}

const char *provider_recall(struct memories_call *call, struct provider *provider, const char *subject, const char *key)
{
    pthread_mutex_lock(&provider->lock);
    const char *text = plugin_copy(call, json_get_string(json_get(provider->memory, subject), key));
    pthread_mutex_unlock(&provider->lock);
    return text;
}

/* The padding keeps a short text from standing for itself. */
const char *provider_digest(struct memories_call *call, const char *text, size_t digits)
{
    return text ? plugin_short_name(call, plugin_format(call, "%16s", text), digits) : NULL;
}

static int32_t describe(struct memories_call *call)
{
    return plugin_host->result(call, ssh_description);
}

static int32_t open_instance(struct memories_call *call, const char *text, void **instance)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request of open");
    if (!request)
        return MEMORIES_INVALID;
    const char *place = json_get_string(request, "place");
    int32_t code = place ? objects_check_address(call, place) : MEMORIES_OK;
    if (code)
        return code;
    AUTO_JSON json_object *memory = json_object_new_object();
    struct provider *provider = memory ? malloc(sizeof *provider) : NULL;
    if (!provider)
        return plugin_no_memory(call);
    *provider = (struct provider){ .request = json_ref(request),
                                   .deployment = json_get_string(request, "deployment"),
                                   .hosts = json_get_array(json_get(request, "config"), "hosts"),
                                   .memory = json_ref(memory) };
    pthread_mutex_init(&provider->turn, NULL);
    pthread_mutex_init(&provider->lock, NULL);
    *instance = provider;
    return MEMORIES_OK;
}

static void close_instance(void *instance)
{
    struct provider *provider = instance;
    pthread_mutex_destroy(&provider->turn);
    pthread_mutex_destroy(&provider->lock);
    json_object_put(provider->memory);
    json_object_put(provider->request);
    free(provider);
}

static const struct memories_provider_ops ops = {
    .size = sizeof ops,
    .init = plugin_init,
    .describe = describe,
    .open = open_instance,
    .close = close_instance,
    .prepare = provider_prepare,
    .lower = provider_lower,
    .create = nodes_create,
    .read = nodes_read,
    .update = nodes_update,
    .destroy = nodes_destroy,
    .power = nodes_power,
    .discover = provider_discover,
    .metrics = provider_metrics,
    .doctor = provider_doctor,
    .enter = nodes_enter,
    .objects = provider_objects,
    .tunnel = nodes_tunnel,
};

MEMORIES_PLUGIN(provider, ssh, MEMORIES_VERSION, "Apache-2.0", NULL, MEMORIES_THREADS_CONCURRENT, 4, &ops, sizeof ops)
