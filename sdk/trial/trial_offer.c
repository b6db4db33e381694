/* trial_offer.c - what a trial of a provider would deploy, see trial_offer.h */
#include "sdk/trial/trial_offer.h"

#include <string.h>

#include "common/base/text.h"
#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/config/config.h"

#define TOPOLOGY "standalone"

/* ---- The configuration ---- */

json_object *trial_workload(const char *role)
{
    static const char *const command[] = { "memories-server", "--listen", "%a",     "--port", "8000",
                                           "--node",          "%n",       "--data", "%d",     "--role" };
    AUTO_JSON json_object *workload =
        json_parse("{\"packages\": [{\"name\": \"memories-server\", \"commands\": [\"memories-server\"]}],"
                   " \"ports\": [8000], \"health\": {\"path\": \"/healthz\"}}",
                   "the workload of a trial", NULL);
    json_object *words = json_object_new_array();
    int failed = json_set(workload, "command", words);
    for (size_t i = 0; !failed && i < ARRAY_COUNT(command); i++)
        failed = json_add_string(words, command[i]);
    return failed || json_add_string(words, role) ? NULL : STEAL(workload);
}

/* Refuses a configuration that a trial can't use. */
static int check_given(const memories_config *config, memories_error **error)
{
    bool is_other = config->topology && strcmp(config->topology, TOPOLOGY) != 0;
    if (!is_other && !json_get(config->config, "workload"))
        return 0;
    error_set(error, MEMORIES_INVALID, "a trial deploys one node that runs memories-server");
    error_where(error, "%s", is_other ? "topology" : "config.workload");
    error_hint(error, "leave it out: only the provider, the place and the machine can be chosen");
    return MEMORIES_INVALID;
}

/* Whether a configuration only says where the deployment has to be. path: of the object that contains it, with a dot at
 * its end. */
static bool says_only_where(json_object *config, json_object *places, const char *path)
{
    if (!config)
        return true;
    json_each_member(config, key, value) {
        AUTO_FREE char *name = text_format("%s%s", path, key), *inside = text_format("%s%s.", path, key);
        if (!name || !inside)
            return false;
        if (json_has_string(places, name))
            continue;
        if (!json_object_is_type(value, json_type_object) || !says_only_where(value, places, inside))
            return false;
    }
    return true;
}

/* Adds the machine that the provider's description names for trials, unless the caller has chosen one. */
static int add_missing(json_object *config, json_object *others)
{
    int failed = 0;
    if (!others)
        return 0;
    json_each_member(others, key, value) {
        if (!failed && !json_object_object_get_ex(config, key, NULL))
            failed = json_set(config, key, json_copy(value));
    }
    return failed;
}

static int fill(memories_config *config, json_object *trial)
{
    if (!config->config)
        config->config = json_object_new_object();
    if (!config->topology)
        config->topology = strdup(TOPOLOGY);
    if (!config->name)
        config->name = text_format("trial-%s", config->provider);
    return !config->config || !config->topology || !config->name ||
           add_missing(config->config, json_get_object(trial, "config")) ||
           json_set(config->config, "workload", trial_workload("trial"));
}

memories_config *trial_config(memories_context *context, const memories_config *given, json_object **cost,
                              memories_error **error)
{
    AUTO_CONFIG memories_config *config = config_copy_to_deploy(given, error);
    if (!config || check_given(config, error))
        return NULL;
    if (!config->provider) {
        error_set(error, MEMORIES_INVALID, "the provider is not known");
        error_hint(error, "name the one that is to be tried");
        return NULL;
    }
    const struct plugin *provider = context_provider(context, config->provider, config->config, error);
    if (!provider)
        return NULL;
    json_object *trial = json_get_object(provider->description, "trial");
    bool is_known = says_only_where(config->config, json_get_array(trial, "places"), "");
    if (fill(config, trial))
        return error_null(error);
    *cost = is_known ? json_copy(json_get_object(trial, "cost")) : NULL;
    return STEAL(config);
}

/* ---- The result ---- */

/* Adds one to the count of a type. */
static int count_type(json_object *resources, json_object *types, const char *type)
{
    for (size_t i = 0; i < json_count(resources); i++) {
        json_object *entry = json_object_array_get_idx(resources, i);
        if (!strcmp(json_get_string(entry, "type"), type))
            return json_set_int(entry, "count", json_get_int(entry, "count", 0) + 1);
    }
    const char *title = json_get_string(json_get_object(types, type), "title");
    json_object *entry = json_object_new_object();
    return json_add(resources, entry) || json_set_string(entry, "type", type) ||
           json_set_string(entry, "title", title ? title : type) || json_set_int(entry, "count", 1);
}

static json_object *count_resources(const struct plugin *provider, json_object *plan)
{
    AUTO_JSON json_object *resources = json_object_new_array();
    json_object *operations = json_get_array(plan, "operations");
    json_object *types = json_get_object(provider->description, "resource_types");
    for (size_t i = 0; i < json_count(operations); i++) {
        const char *type = json_get_string(json_object_array_get_idx(operations, i), "type");
        if (type && count_type(resources, types, type))
            return NULL;
    }
    return STEAL(resources);
}

/* Refuses if an earlier trial was interrupted and its deployment still exists. */
static int refuse_former(memories_context *context, const memories_config *config, memories_error **error)
{
    struct store *store = context_store(context, error);
    AUTO_JSON json_object *record = store ? store_deployment_find(store, config->name, NULL) : NULL;
    const char *name = record_name(record);
    if (!store)
        return MEMORIES_FAILED;
    if (!name || strcmp(name, config->name) != 0)
        return 0;
    error_set(error, MEMORIES_CONFLICT, "there is a deployment \"%s\" already, maybe of a trial that was cut off",
              name);
    error_hint(error, "remove it with: memories delete %s", name);
    return MEMORIES_CONFLICT;
}

json_object *trial_offer(memories_context *context, const memories_config *config, json_object *cost, int64_t limit_ms,
                         memories_error **error)
{
    const struct plugin *provider = context_provider(context, config->provider, config->config, error);
    if (!provider || refuse_former(context, config, error))
        return NULL;
    AUTO_FREE char *text = memories_plan(context, config, error);
    AUTO_JSON json_object *plan = text ? json_parse(text, "the plan of a trial", error) : NULL;
    if (!plan)
        return NULL;
    AUTO_JSON json_object *offer = json_object_new_object();
    json_object *resources = count_resources(provider, plan);
    if (!resources || json_set(offer, "resources", resources) || json_set_string(offer, "provider", config->provider) ||
        json_set_string(offer, "plugin", provider->version) || json_set_string(offer, "topology", config->topology) ||
        json_set_string(offer, "name", config->name) || json_set_int(offer, "limit_s", limit_ms / 1000) ||
        json_set(offer, "cost", json_ref(cost)) || json_set(offer, "notes", json_ref(json_get_array(plan, "notes"))))
        return error_null(error);
    return STEAL(offer);
}
