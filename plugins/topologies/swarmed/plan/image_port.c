/* image_port.c - the port of a service whose image decides it, which is known only after the plan; see plan.h */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/workload/workload.h"
#include "plugins/topologies/swarmed/plan/plan.h"

/* Of "80" or "80/tcp"; otherwise 0. */
static int64_t read_tcp_port(const char *text)
{
    char *end;
    long port = strtol(text, &end, 10);
    return port > 0 && port <= UINT16_MAX && (!*end || !strcmp(end, "/tcp")) ? port : 0;
}

/* As web_port in node/updater/container_config.py. config: that member of an image's configuration. */
static int64_t choose_image_port(json_object *config, int64_t usual)
{
    int64_t own = 0, lowest = 0;
    json_each_string(json_get(config, "Env"), variable)
        if (text_begins_with(variable, "PORT="))
            own = read_tcp_port(text_after(variable, "PORT="));

    const int64_t preferred[] = { own, usual, 80, 8080, 3000, 8000 };
    size_t best = ARRAY_COUNT(preferred);
    json_each_member(json_get_object(config, "ExposedPorts"), name, unused) {
        int64_t port = read_tcp_port(name);
        if (port && (!lowest || port < lowest))
            lowest = port;
        for (size_t i = 0; port && i < best; i++)
            if (port == preferred[i])
                best = i;
    }

    if (best < ARRAY_COUNT(preferred))
        return preferred[best];
    if (lowest)
        return lowest;
    if (own)
        return own;
    return usual ? usual : WEB_PORT;
}

int ports_pin_archive(json_object *service, json_object *configuration, json_object *result)
{
    json_object *pinned = json_get(json_get(result, "pinned"), json_get_string(service, "name"));
    if (!pinned || !configuration || !json_get(service, IMAGE_PORT))
        return 0;

    int64_t usual = json_get_int(json_get(service, IMAGE_PORT), "usual", 0);
    return json_set_int(pinned, "port", choose_image_port(json_get(configuration, "config"), usual));
}

/* 0: it is not known yet. */
static int64_t find_image_port(struct swarm *swarm, json_object *service)
{
    if (json_get(service, "image_archive"))
        return json_get_int(json_get(json_get(swarm->spec, "pinned"), json_get_string(service, "name")), "port", 0);

    /* As pin_port in node/updater/engine_ready.py. */
    const char *rebuilt = json_get_string_or(swarm_builder_shipment(swarm->spec), "rebuilt", "");
    const char *pin = swarm_format(swarm, "port %d %s %s", (int)json_get_int(json_get(service, IMAGE_PORT), "usual", 0),
                                   json_get_string(service, "image"), rebuilt);
    return read_tcp_port(json_get_string_or(json_get(swarm->request, "tools"), pin, ""));
}

bool ports_await_builder(struct swarm *swarm)
{
    json_object *service = json_find_having(json_get(swarm->spec, "services"), IMAGE_PORT);
    return service && !json_get(service, "image_archive") && !find_image_port(swarm, service);
}

/* files: the gateways' configs or secrets. Their settings are JSON, in which a target is a text of its own. */
static int replace_target(struct memories_call *call, json_object *files, const char *planned, const char *target)
{
    json_each(files, file) {
        const char *rest = json_get_string_or(file, "content", "");
        if (!strstr(rest, planned))
            continue;

        struct buffer text = plugin_buffer(call);
        for (const char *found; (found = strstr(rest, planned)); rest = found + strlen(planned))
            buffer_printf(&text, "%.*s%s", (int)(found - rest), rest, target);
        buffer_add(&text, rest);
        if (!buffer_text(&text) || json_set_string(file, "content", buffer_text(&text)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int32_t ports_settle(struct swarm *swarm)
{
    json_object *services = json_get(swarm->spec, "services"), *service = json_find_having(services, IMAGE_PORT);
    int64_t port = service ? find_image_port(swarm, service) : 0;
    if (!port)
        return MEMORIES_OK;

    int64_t published = json_get_int(json_get(service, IMAGE_PORT), "published", 0);
    json_object *entry = json_find_int(json_get(service, "balanced_ports"), "published", published);
    if (!entry)
        entry = json_find_int(json_get(service, "ports"), "published", published);

    struct memories_call *call = swarm->call;
    json_object *gateway = json_find(services, "name", GATEWAY_SERVICE);
    const char *name = json_get_string(service, "name");
    const char *planned = plugin_format(call, "\"%s:%d\"", name, (int)json_get_int(entry, "target", 0));
    const char *target = plugin_format(call, "\"%s:%d\"", name, (int)port);
    bool failed = !planned || !target || json_set_int(entry, "target", port) ||
                  json_set_format(json_get(service, "env"), "PORT", "%d", (int)port) ||
                  replace_target(call, json_get(gateway, "files"), planned, target) ||
                  replace_target(call, json_get(gateway, "secrets"), planned, target);
    return failed ? plugin_no_memory(call) : MEMORIES_OK;
}
