/* plugins.c - the plugins that a context uses */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/loader/isolate.h"
#include "core/loader/name.h"
#include "core/loader/schemas.h"
#include "core/store/resource.h"
#include "operations/config/config.h"
#include "operations/context/answers.h"
#include "operations/context/context.h"

/* By the configuration's "isolate", which is true or names a kind, or by memories_isolate_plugin. */
static bool is_isolated(const memories_context *context, uint32_t kind, const char *name, json_object *config)
{
    const char *kind_name = plugin_kind_name(kind);
    AUTO_FREE char *whole = text_format("%s-%s", kind_name, name);
    return json_get_bool(config, "isolate", false) || json_says(config, "isolate", kind_name) ||
           json_get(context->isolated, name) || (whole && json_get(context->isolated, whole));
}

/* The loader has one copy of each plugin for all threads of the process, but json-c's counters of references are not
 * safe with threads. So each context has its own copy of the description, and the loader's copy is never changed. */
struct context_plugin {
    struct context_plugin *next;
    const struct plugin *loaded;
    struct plugin plugin;
    bool is_isolated;
};

static const struct plugin *own_plugin(memories_context *context, const struct plugin *loaded, bool isolated,
                                       memories_error **error)
{
    for (struct context_plugin *known = context->plugins; known; known = known->next)
        if (known->loaded == loaded)
            return &known->plugin;
    struct context_plugin *own = calloc(1, sizeof *own);
    json_object *description = own ? json_copy(loaded->description) : NULL;
    if (!description) {
        free(own);
        return error_null(error);
    }
    *own = (struct context_plugin){ context->plugins, loaded, *loaded, isolated };
    own->plugin.description = description;
    own->plugin.schemas = &context->schemas;
    own->plugin.review = answers_warn;
    context->plugins = own;
    answers_warn(loaded, &(struct call_environment){ .on_log = context_on_log, .user_data = context }, "describe", NULL,
                 description);
    isolate_begin_use(loaded);
    return &own->plugin;
}

void context_free_plugins(memories_context *context)
{
    schemas_free(STEAL(context->schemas));
    while (context->plugins) {
        struct context_plugin *first = context->plugins;
        context->plugins = first->next;
        isolate_end_use(first->loaded);
        json_object_put(first->plugin.description);
        free(first);
    }
}

/* Unlike a shared object, a program needs its file whenever it is started. */
static bool is_removed_program(const struct plugin *plugin)
{
    return plugin_is_program(plugin->path) && access(plugin->path, F_OK) != 0;
}

/* Its code stays in the process whatever becomes of its file, so the search and the checks of its path need no repeat.
 */
static const struct plugin *find_loaded(const memories_context *context, uint32_t kind, const char *name)
{
    for (const struct context_plugin *known = context->plugins; known; known = known->next)
        if (!known->is_isolated && known->plugin.kind == kind && !strcmp(known->plugin.name, name) &&
            !is_removed_program(&known->plugin))
            return &known->plugin;
    return NULL;
}

static const struct plugin *open_plugin(memories_context *context, uint32_t kind, const char *name, json_object *config,
                                        memories_error **error)
{
    if (context_check(context, error) ||
        argument_given(name, kind == MEMORIES_PLUGIN_TOPOLOGY ? "topology" : "provider", error))
        return NULL;
    bool isolated = is_isolated(context, kind, name, config);
    const struct plugin *known = isolated ? NULL : find_loaded(context, kind, name);
    if (known)
        return known;
    const struct plugin *loaded = isolated ? loader_open_isolated(kind, name, context->plugin_path, error)
                                           : loader_open(kind, name, context->plugin_path, NULL, error);
    return loaded ? own_plugin(context, loaded, isolated, error) : NULL;
}

const struct plugin *context_topology(memories_context *context, const char *name, json_object *config,
                                      memories_error **error)
{
    return open_plugin(context, MEMORIES_PLUGIN_TOPOLOGY, name, config, error);
}

const struct plugin *context_provider(memories_context *context, const char *name, json_object *config,
                                      memories_error **error)
{
    return open_plugin(context, MEMORIES_PLUGIN_PROVIDER, name, config, error);
}

int context_settle_typed(memories_context *context, const memories_config *config, const char *topology,
                         const char *provider, memories_error **error)
{
    if (!json_count(config->typed))
        return 0;
    const struct plugin *planner = topology ? context_topology(context, topology, config->config, error) : NULL;
    const struct plugin *maker =
        planner || !topology ? context_provider(context, provider, config->config, error) : NULL;
    const struct schema *schema = maker ? config_schema(planner, maker, error) : NULL;
    return schema ? config_settle_typed(config, schema, error) : MEMORIES_FAILED;
}
