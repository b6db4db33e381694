/* used.h - what programs get of the deployments in config.uses */
#ifndef PLUGINS_COMMON_USED_H
#define PLUGINS_COMMON_USED_H

#include <memories/kit/spec.h>
#include <string.h>

#include "common/base/json.h"

/* Before used_add: says in the variables where the programs find the beginning of the route. */
static inline void used_lead_to(struct spec *spec, const char *host, int port)
{
    static const char mark[] = "memories-route-";
    json_each_member(json_get(json_get(spec->request, "used"), "environment"), name, value) {
        struct buffer text = plugin_buffer(spec->call);
        const char *rest = json_object_get_string(value);
        for (const char *at; (at = strstr(rest, mark)); rest = at + strnlen(at, strlen(mark) + strlen("host"))) {
            buffer_add_bytes(&text, rest, (size_t)(at - rest));
            if (at[strlen(mark)] == 'h')
                buffer_add(&text, host);
            else
                buffer_printf(&text, "%d", port);
        }
        buffer_add(&text, rest);
        spec->failed |= !buffer_text(&text) || !json_object_set_string(value, buffer_text(&text));
    }
}

/* Adds to a part of the configuration: to its `files`, and to the variables under `key`, of which its own go first. */
static inline void used_add(struct spec *spec, json_object *part, const char *key)
{
    json_object *used = json_get(spec->request, "used");
    json_each_member(json_get(used, "environment"), name, value) {
        if (!json_get(json_get(part, key), name))
            spec->failed |= json_set(json_ensure_object(part, key), name, json_ref(value));
    }
    if (used)
        spec->failed |= json_add_all(json_ensure_array(part, "files"), json_get(used, "files"));
}

#endif
