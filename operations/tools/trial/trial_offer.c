/* trial_offer.c - what a trial of a provider would deploy, see trial_offer.h */
#include "operations/tools/trial/trial_offer.h"

#include <string.h>

#include "common/product/installation.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/config/config.h"

#define TOPOLOGY "standalone"

/* ---- The configuration ---- */

json_object *trial_workload(const char *role)
{
    static const char *const command[] = { "memories-server", "--listen", "%a",     "--port", "8000",
                                           "--node",          "%n",       "--data", "%d",     "--role" };
    AUTO_JSON json_object *workload =
        json_parse("{\"packages\": [{\"name\": \"memories-server\", \"commands\": [\"memories-server\"]}],"
                   " \"ports\": [8000], \"health\": {\"path\": \"/healthz\"}}",
                   "the workload configuration of a trial", NULL);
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
    error_hint(error, "remove this key: for a trial, you can choose only the provider, the location and the machine");
    return MEMORIES_INVALID;
}

/* Whether a configuration only says where the deployment has to be. path: of the object that contains it, with a dot at
 * its end. */
static bool says_only_where(json_object *config, json_object *places, const char *path)
{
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

/* Adds the keys that a configuration lacks, at any depth. */
static int add_missing(json_object *config, json_object *others)
{
    int failed = 0;
    json_each_member(others, key, value) {
        if (!json_object_object_get_ex(config, key, NULL))
            failed |= json_set(config, key, json_copy(value));
        else if (json_get_object(config, key))
            failed |= add_missing(json_get_object(config, key), json_get_object(others, key));
    }
    return failed;
}

static int add_missing_yaml(json_object *config, const char *yaml)
{
    AUTO_JSON json_object *others = NULL;
    return yaml && (config_parse_value(yaml, "a stage of the trial", &others, NULL) || add_missing(config, others));
}

int trial_target_open(struct trial_target *target, memories_context *context, const memories_config *given,
                      memories_error **error)
{
    memories_config *config = target->config = config_copy_to_deploy(given, error);
    if (!config || check_given(config, error))
        return MEMORIES_INVALID;
    if (!config->provider)
        return error_with_hint(error, MEMORIES_INVALID, "name the provider to test", "no provider is specified");
    target->provider = context_provider(context, config->provider, config->config, error);
    if (!target->provider)
        return MEMORIES_FAILED;
    target->described = json_get_object(target->provider->description, "trial");
    if (says_only_where(config->config, json_get_array(target->described, "places"), ""))
        target->cost = json_get_object(target->described, "cost");
    if (!config->config)
        config->config = json_object_new_object();
    if (!config->name)
        config->name = text_format("trial-%s", config->provider);
    return config->config && config->name ? 0 : error_no_memory(error);
}

memories_config *trial_short_config(const struct trial_target *target, memories_error **error)
{
    AUTO_CONFIG memories_config *config = config_copy(target->config, error);
    if (!config || memories_config_set_topology(config, TOPOLOGY, error))
        return NULL;
    if (add_missing(config->config, json_get_object(target->described, "config")) ||
        json_set_new(config->config, "workload", trial_workload("trial")))
        return error_null(error);
    return STEAL(config);
}

json_object *trial_described(const struct trial_target *target, const struct stage *stage, bool is_fallback)
{
    json_object *described = json_get_object(json_get_object(target->described, "stages"), stage->name);
    return is_fallback ? json_get_object(described, "fallback") : described;
}

/* Adds the keys of an installed example, which ships its own directory. */
static int add_example(json_object *keys, const char *name, memories_error **error)
{
    AUTO_FREE char *directory = text_format("%s/%s", installed_examples().path, name);
    AUTO_FREE char *path = directory ? text_format("%s/memories.yaml", directory) : NULL;
    size_t bytes = 0;
    AUTO_FREE char *text = path ? file_read(path, CONFIG_BYTES_MAX, &bytes, error) : error_null(error);
    AUTO_JSON json_object *file = NULL;
    if (!text || config_parse_value(text, path, &file, error)) {
        error_hint(error, "reinstall the example (apt-get reinstall memories, or make install), or point "
                          "MEMORIES_EXAMPLE_DIR at the directory of the examples");
        return MEMORIES_FAILED;
    }
    if (add_missing(keys, json_get_object(file, "config")) ||
        json_set_string(json_get_object(keys, "workload"), "directory", directory))
        return error_no_memory(error);
    return 0;
}

memories_config *trial_stage_config(const struct trial_target *target, const struct stage *stage, enum trial_role role,
                                    json_object *described, bool is_changed, memories_error **error)
{
    if (stage->needs_description && !described) {
        error_set(error, MEMORIES_UNSUPPORTED, "the provider %s does not offer this stage of the trial",
                  target->config->provider);
        return NULL;
    }
    const struct stage_deployment *own = &stage->deployments[role];
    AUTO_FREE char *name = text_format("%s-%s%s", target->config->name, stage->name, role == TRIAL_APP ? "-app" : "");
    AUTO_CONFIG memories_config *config = name ? config_copy(target->config, error) : error_null(error);
    if (!config || memories_config_set_topology(config, own->topology, error) ||
        memories_config_set_name(config, name, error))
        return NULL;
    json_object *keys = config->config;
    if (is_changed && (add_missing(keys, json_get_object(described, "change")) || add_missing_yaml(keys, own->change)))
        return error_null(error);
    if (add_missing(keys, json_get_object(described, "config")) || add_missing_yaml(keys, own->config))
        return error_null(error);
    if (own->example && add_example(keys, own->example, error))
        return NULL;
    if (role == TRIAL_APP) /* its database is the main deployment */
        json_object_object_del(json_get_object(keys, "workload"), "database");
    return STEAL(config);
}

/* ---- The result ---- */

/* Adds one to the count of a type. */
static int count_type(json_object *resources, json_object *types, const char *type)
{
    json_object *entry = json_find(resources, "type", type);
    if (entry)
        return json_set_int(entry, "count", json_get_int(entry, "count", 0) + 1);
    const char *title = json_get_string_or(json_get_object(types, type), "title", type);
    return json_add_object(resources, JSON_TEXT("type", type), JSON_TEXT("title", title), JSON_INT("count", 1));
}

static int count_resources(json_object *resources, const struct plugin *provider, json_object *plan)
{
    json_object *types = json_get_object(provider->description, "resource_types");
    json_each(json_get_array(plan, "operations"), operation) {
        const char *type = json_get_string(operation, "type");
        if (type && count_type(resources, types, type))
            return MEMORIES_NO_MEMORY;
    }
    return resources ? 0 : MEMORIES_NO_MEMORY;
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
    error_set(error, MEMORIES_CONFLICT, "a deployment \"%s\" already exists, possibly from an interrupted trial", name);
    error_hint(error, "remove it with: memories delete %s", name);
    return MEMORIES_CONFLICT;
}

/* Adds what a deployment would have to the offer's "resources" and "notes". */
static int add_plan(json_object *offer, memories_context *context, const memories_config *config,
                    memories_error **error)
{
    const struct plugin *provider = context_provider(context, config->provider, config->config, error);
    if (!provider || refuse_former(context, config, error))
        return MEMORIES_FAILED;
    AUTO_JSON json_object *plan = trial_document(memories_plan(context, config, error), error);
    if (!plan)
        return MEMORIES_FAILED;
    if (count_resources(json_ensure_array(offer, "resources"), provider, plan) ||
        json_add_missing(json_ensure_array(offer, "notes"), json_get_array(plan, "notes")))
        return error_no_memory(error);
    return 0;
}

static json_object *offer_of(memories_context *context, const struct trial_target *target,
                             const memories_config *config, json_object *cost, int64_t limit_ms, memories_error **error)
{
    AUTO_JSON json_object *offer = json_object_new_object();
    if (add_plan(offer, context, config, error))
        return NULL;
    if (json_set_string(offer, "provider", config->provider) ||
        json_set_string(offer, "plugin", target->provider->version) ||
        json_set_string(offer, "topology", config->topology) || json_set_string(offer, "name", config->name) ||
        json_set_int(offer, "limit_s", limit_ms / 1000) || json_set(offer, "cost", json_copy(cost)))
        return error_null(error);
    return STEAL(offer);
}

json_object *trial_short_offer(memories_context *context, const struct trial_target *target, memories_error **error)
{
    AUTO_CONFIG memories_config *config = trial_short_config(target, error);
    int64_t limit_ms = context->patience_ms ? context->patience_ms : TRIAL_LIMIT_MS;
    return config ? offer_of(context, target, config, target->cost, limit_ms, error) : NULL;
}

/* ---- The stages ---- */

/* A conflict means that an earlier trial has left a deployment, which is to be removed first. */
static bool concerns_one_stage(const memories_error *problem)
{
    int code = memories_error_code(problem);
    return code != MEMORIES_CANCELLED && code != MEMORIES_NO_MEMORY && code != MEMORIES_CONFLICT;
}

static json_object *stage_cost(const struct trial_target *target, json_object *described)
{
    json_object *per_hour = json_get(described, "per_hour");
    AUTO_JSON json_object *cost = per_hour ? json_copy(target->cost) : NULL;
    return json_set(cost, "per_hour", json_copy(per_hour)) ? NULL : STEAL(cost);
}

/* Of the stage's main deployment, with the resources and notes of both, and "app_name" if there are two. */
static json_object *plan_deployments(memories_context *context, const struct trial_target *target,
                                     const struct stage *stage, json_object *described, memories_error **error)
{
    bool has_app = stage_has(stage, TRIAL_APP);
    AUTO_CONFIG memories_config *app =
        has_app ? trial_stage_config(target, stage, TRIAL_APP, described, false, error) : NULL;
    /* If it is left of an earlier trial, the quota that it takes may be why the other plan is refused. */
    if (has_app && (!app || refuse_former(context, app, error)))
        return NULL;
    AUTO_CONFIG memories_config *config = trial_stage_config(target, stage, TRIAL_MAIN, described, false, error);
    AUTO_JSON json_object *cost = stage_cost(target, described);
    AUTO_JSON json_object *offer = config ? offer_of(context, target, config, cost, TRIAL_LIMIT_MS, error) : NULL;
    if (!offer || (app && add_plan(offer, context, app, error)))
        return NULL;
    return app && json_set_string(offer, "app_name", app->name) ? error_null(error) : STEAL(offer);
}

/* A stage that can't be planned has the status "not tried", and its error. */
static json_object *plan_stage(memories_context *context, const struct trial_target *target, const struct stage *stage,
                               json_object *described, memories_error **problem)
{
    AUTO_JSON json_object *offer = plan_deployments(context, target, stage, described, problem);
    AUTO_JSON json_object *entry = json_object_new_object();
    static const char *const offered[] = { "name", "app_name", "topology", "resources", "cost", "notes", NULL };
    if (json_set_string(entry, "stage", stage->name) || json_set_string(entry, "summary", stage->summary) ||
        json_set_string(entry, "status", offer ? "planned" : "not tried") ||
        json_set(entry, "minutes", json_copy(json_get(described, "minutes"))) ||
        (offer ? json_take_members(entry, offer, offered) : json_set_new(entry, "error", error_to_json(*problem))))
        return NULL;
    return STEAL(entry);
}

/* A region or an account may lack the stage's machine type, or a quota for its family. If the fallback is refused too,
 * the first refusal is told. */
static json_object *stage_offer(memories_context *context, const struct trial_target *target, const struct stage *stage,
                                memories_error **problem)
{
    AUTO_JSON json_object *first = plan_stage(context, target, stage, trial_described(target, stage, false), problem);
    json_object *fallback = trial_described(target, stage, true);
    int code = memories_error_code(*problem);
    if (!fallback || (code != MEMORIES_INVALID && code != MEMORIES_QUOTA))
        return STEAL(first);
    AUTO_ERROR memories_error *refusal = STEAL(*problem);
    AUTO_JSON json_object *second = plan_stage(context, target, stage, fallback, problem);
    if (*problem)
        return STEAL(first);
    return json_set_string(second, "fallback_reason", memories_error_message(refusal)) ? NULL : STEAL(second);
}

/* Fails if the caller's keys are wrong for a chosen stage, whatever the account allows. */
static int check_keys(memories_context *context, const struct trial_target *target, const bool chosen[TRIAL_STAGES],
                      memories_error **error)
{
    for (size_t i = 0; i < TRIAL_STAGES; i++) {
        const struct stage *stage = &trial_stages[i];
        AUTO_CONFIG memories_config *config =
            trial_stage_config(target, stage, TRIAL_MAIN, trial_described(target, stage, false), false, NULL);
        AUTO_ERROR memories_error *problem = NULL;
        AUTO_FREE char *answer = NULL;
        if (chosen[i] && config && memories_validate(context, config, &answer, &problem) == MEMORIES_INVALID)
            return error_move(error, STEAL(problem));
    }
    return 0;
}

/* Adds time and cost of the planned stages together. What is unknown of one of them is unknown of all. */
static int add_totals(json_object *offer, const struct trial_target *target, int64_t limit_ms)
{
    int64_t minutes = 0, count = 0;
    double dearest = 0, total = 0;
    bool has_minutes = true, has_cost = target->cost;
    json_each(json_get_array(offer, "stages"), stage) {
        if (!json_says(stage, "status", "planned"))
            continue;
        double per_hour = json_get_double(json_get(stage, "cost"), "per_hour");
        has_cost = has_cost && json_get(stage, "cost");
        has_minutes = has_minutes && json_get(stage, "minutes");
        minutes += json_get_int(stage, "minutes", 0);
        dearest = per_hour > dearest ? per_hour : dearest;
        total += per_hour;
        count++;
    }
    json_object *cost = has_cost ? json_copy(target->cost) : NULL;
    return json_set(offer, "cost", cost) ||
           (cost && (json_set_new(cost, "per_hour", json_new_double(dearest)) ||
                     json_set_new(cost, "total", json_new_double(total)))) ||
           json_set(offer, "minutes", has_minutes ? json_object_new_int64(minutes) : NULL) ||
           json_set_int(offer, "limit_s", (limit_ms ? limit_ms : count * TRIAL_LIMIT_MS) / 1000);
}

json_object *trial_stages_offer(memories_context *context, const struct trial_target *target, const char *const *names,
                                memories_error **error)
{
    bool chosen[TRIAL_STAGES] = { false };
    if (stages_choose(names, chosen, error))
        return NULL;
    AUTO_JSON json_object *offer = json_object_new_object();
    json_object *stages = json_set_new_array(offer, "stages");
    for (size_t i = 0; i < TRIAL_STAGES; i++) {
        AUTO_ERROR memories_error *problem = NULL;
        if (!chosen[i])
            continue;
        json_object *entry = stage_offer(context, target, &trial_stages[i], &problem);
        if (!entry || json_add(stages, entry))
            return error_null(error);
        if (!concerns_one_stage(problem)) {
            error_move(error, STEAL(problem));
            return NULL;
        }
    }
    if (!json_find(stages, "status", "planned") && check_keys(context, target, chosen, error))
        return NULL;
    if (json_set_string(offer, "provider", target->config->provider) ||
        json_set_string(offer, "plugin", target->provider->version) ||
        json_set_string(offer, "name", target->config->name) || add_totals(offer, target, context->patience_ms))
        return error_null(error);
    return STEAL(offer);
}
