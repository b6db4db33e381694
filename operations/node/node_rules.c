/* node_rules.c - what a deployment's rules add to the settings that a node is sent, see node_rules.h */
#include "operations/node/node_rules.h"

#include <string.h>

#include "common/base/array.h"
#include "common/product/gateway.h"
#include "common/product/rules.h"
#include "common/product/specifiers.h"
#include "core/base/json.h"
#include "operations/bundle/bundle.h"
#include "operations/packing/packing.h"

static const char *const updater_rules[] = { RULE_CONFINE_JOBS, RULE_ISOLATE_ROOT, RULE_REPEAT_RELEASE };

/* The names of the environment files in a bundle. New reference; NULL without memory. */
static json_object *find_env_files(const struct manifest *manifest)
{
    AUTO_JSON json_object *names = json_object_new_array();
    array_each(manifest->entries, manifest->count, entry) {
        const char *name = basename(entry->path);
        if (entry->kind == ENTRY_DIRECTORY || !private_files_is_env_file(name))
            continue;
        AUTO_FREE char *escaped = specifiers_escape(name);
        if (!escaped || (!json_has_string(names, escaped) && json_add_string(names, escaped)))
            return NULL;
    }
    return STEAL(names);
}

/* A program may serve its own directory, so the gateway refuses requests for the environment files in it. */
static int hide_env_files(const memories_context *context, json_object *settings)
{
    json_object *file = json_find(json_get_array(settings, "files"), "service", GATEWAY_SERVICE);
    const char *digest = bundle_digest(json_get_string(settings, "directory"));
    AUTO_MANIFEST struct manifest loaded = { 0 };
    const struct manifest *manifest = file && digest ? packing_manifest(context, digest, &loaded) : NULL;
    if (!manifest)
        return 0;

    AUTO_JSON json_object *names = find_env_files(manifest);
    if (!json_count(names))
        return names ? 0 : MEMORIES_NO_MEMORY;

    AUTO_JSON json_object *routes = json_parse(json_get_string(file, "content"), "the gateway's settings", NULL);
    if (json_set(routes, "hidden_files", STEAL(names)))
        return MEMORIES_NO_MEMORY;
    AUTO_FREE char *content = json_text(routes);
    return content ? json_set_string(file, "content", content) : MEMORIES_NO_MEMORY;
}

int node_rules_add(const struct session *session, json_object *settings)
{
    json_object *spec = record_spec(session->record);
    array_each(updater_rules, ARRAY_COUNT(updater_rules), rule)
        if (!rule_applies(spec, *rule) && json_set_bool(settings, *rule, false))
            return MEMORIES_NO_MEMORY;

    return rule_applies(spec, RULE_WITHHOLD_PRIVATE_FILES) ? 0 : hide_env_files(session->context, settings);
}
