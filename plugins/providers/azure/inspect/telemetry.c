/* telemetry.c - finds nodes by the ids of their machines, and configures rsyslog for logs; see inspect.h */
#include "plugins/providers/azure/inspect/inspect.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/azure/api/service.h"
#include "sdk/kit/machine/cloud_config.h"

json_object *azure_nodes(struct memories_call *call, json_object *resources)
{
    AUTO_JSON json_object *nodes = json_object_new_object();
    int failed = !nodes;
    json_each_while(resources, resource, !failed) {
        const char *id = json_get_string(json_get_object(resource, "outputs"), "id");
        const char *key = id && json_get_string(resource, "node") ? id_key(call, id) : "";
        failed = !key || (*key && json_set(nodes, key, json_ref(resource)));
    }
    return failed ? NULL : STEAL(nodes);
}

json_object *azure_node(struct memories_call *call, json_object *nodes, const char *id)
{
    const char *key = id ? id_key(call, id) : NULL;
    return key ? json_get(nodes, key) : NULL;
}

static void add_input(struct buffer *text, const char *service)
{
    buffer_printf(text,
                  "input(type=\"imfile\" File=\"" CLOUD_LOG_DIRECTORY
                  "/%s.log\" Tag=\"%s:\" Facility=\"" AZURE_LOG_FACILITY
                  "\" Severity=\"info\" reopenOnTruncate=\"on\")\n",
                  service, service);
}

/* rsyslog reads this file after the agent's own one and before the system's. */
const char *azure_syslog_configuration(struct memories_call *call, json_object *services)
{
    struct buffer text = plugin_buffer(call);
    buffer_add(&text, "module(load=\"imfile\")\n");
    add_input(&text, "bootstrap");
    json_each(services, service)
        add_input(&text, json_get_string(service, "name"));
    buffer_add(&text, AZURE_LOG_FACILITY ".* stop\n");
    return buffer_text(&text);
}
