/* used.h - what programs get of the deployments in config.uses */
#ifndef PLUGINS_COMMON_USED_H
#define PLUGINS_COMMON_USED_H

#include <memories/kit/spec.h>

#include "common/base/json.h"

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
