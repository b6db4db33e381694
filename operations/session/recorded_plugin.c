/* recorded_plugin.c - loads the plugins of an existing deployment, see recorded_plugin.h */
#include "operations/session/recorded_plugin.h"

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/name.h"
#include "core/loader/search.h"
#include "operations/record/record.h"
#include "operations/record/software.h"

static const char *name_of(json_object *record, uint32_t kind)
{
    return kind == MEMORIES_PLUGIN_TOPOLOGY ? record_topology(record) : record_provider(record);
}

bool recorded_plugin_is_installed(memories_context *context, json_object *record, uint32_t kind)
{
    AUTO_FREE char *module = text_format("%s-%s", plugin_kind_name(kind), name_of(record, kind));
    return module && loader_find(module, context->plugin_path, NULL) == LOAD_OK;
}

/* `ID needs the topology plugin "idle" 1.0.0 (recorded path PATH, homepage URL)`. New string. */
static char *describe_need(json_object *record, uint32_t kind)
{
    json_object *recorded = software_plugin(record, kind);
    const char *homepage = text_or_null(json_get_string(recorded, "homepage"));
    struct buffer text = { 0 };
    buffer_printf(&text, "%s needs the %s plugin \"%s\"", record_id(record), plugin_kind_name(kind),
                  name_of(record, kind));
    if (!recorded) {
        buffer_add(&text, " (its version was not recorded)");
        return buffer_take(&text);
    }

    buffer_printf(&text, " %s (recorded path %s", json_get_string_or(recorded, "version", "of any version"),
                  json_get_string_or(recorded, "path", "unknown"));
    if (homepage)
        buffer_printf(&text, ", homepage %s", homepage);
    buffer_add(&text, ")");
    return buffer_take(&text);
}

static void explain_failure(memories_context *context, json_object *record, uint32_t kind,
                            const memories_error *problem, memories_error **error)
{
    AUTO_FREE char *need = describe_need(record, kind), *reason = error_reason(problem);
    if (!need || !reason) {
        error_no_memory(error);
        return;
    }

    if (recorded_plugin_is_installed(context, record, kind)) {
        error_set(error, problem->code, "%s, which can't be loaded", need);
        error_cause(error, "%s", reason);
    } else {
        error_set(error, problem->code, "%s, which is missing", need);
        error_cause(error, "there is no %s \"%s\" in %s", plugin_kind_name(kind), name_of(record, kind),
                    search_path_or_default(context->plugin_path));
        error_hint(error,
                   "put the plugin into one of the searched directories, or add the plugin's directory to "
                   "MEMORIES_PLUGIN_PATH%s%s",
                   problem->hint ? "; " : "", problem->hint ?: "");
    }

    if (problem->where)
        error_where(error, "%s", problem->where);
    if (problem->hint)
        error_hint(error, "%s", problem->hint);
}

const struct plugin *recorded_plugin_load(memories_context *context, json_object *record, uint32_t kind,
                                          json_object *config, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    const char *name = name_of(record, kind);
    const struct plugin *plugin = kind == MEMORIES_PLUGIN_TOPOLOGY ? context_topology(context, name, config, &problem)
                                                                   : context_provider(context, name, config, &problem);
    if (plugin)
        return plugin;
    if (!error_is_open(&problem))
        return error_null(error);

    explain_failure(context, record, kind, problem, error);
    return NULL;
}

int recorded_plugins_load(memories_context *context, json_object *record, json_object *config,
                          struct recorded_plugins *plugins, memories_error **error)
{
    memories_error *problems = NULL, *of_provider = NULL;
    plugins->topology = recorded_plugin_load(context, record, MEMORIES_PLUGIN_TOPOLOGY, config, &problems);
    plugins->provider = recorded_plugin_load(context, record, MEMORIES_PLUGIN_PROVIDER, config, &of_provider);

    error_chain(&problems, of_provider);
    return problems ? error_move(error, problems) : 0;
}

char *recorded_plugins_explain(const memories_error *error)
{
    struct buffer text = { 0 };
    for (; error; error = error->next) {
        buffer_printf(&text, "%s%s", text.length ? "; " : "", error->message);
        if (error->cause)
            buffer_printf(&text, ": %s", error->cause);
        if (error->hint)
            buffer_printf(&text, " (%s)", error->hint);
    }
    return buffer_take(&text);
}
