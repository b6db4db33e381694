/* memories/kit/cleanup.h - variables that release what they hold at the end of their scope (gcc and clang) */
#ifndef MEMORIES_KIT_CLEANUP_H
#define MEMORIES_KIT_CLEANUP_H

#include <json-c/json.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* For MEMORIES_KIT_AUTO_JSON. */
static inline void memories_kit_json_cleanup(json_object **json)
{
    json_object_put(*json);
}

/* MEMORIES_KIT_AUTO_JSON json_object *request = memories_kit_plugin_parse(…); */
#define MEMORIES_KIT_AUTO_JSON __attribute__((cleanup(memories_kit_json_cleanup), unused))

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
#define AUTO_JSON MEMORIES_KIT_AUTO_JSON
#endif

MEMORIES_END_DECLS

#endif
