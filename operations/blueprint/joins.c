/* joins.c - the deployments that a configuration names in network.join, see joins.h */
#include "operations/blueprint/joins.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/used.h"
#include "operations/record/find.h"

static json_object *wanted_joins(json_object *config)
{
    return json_get_array(json_get_object(config, "network"), "join");
}

/* Only whole ids and names count: the beginning of an id could mean another deployment tomorrow. */
static bool is_called(json_object *record, const char *text)
{
    return text_equals(record_id(record), text) || text_equals(record_name(record), text);
}

json_object *joins_complete(const struct plugin *topology, const struct plugin *provider, json_object *config)
{
    json_object *used = uses_entries(topology, config);
    if (!json_count(used) || !json_get_bool(provider->description, "joins", false))
        return config ? json_ref(config) : json_object_new_object();
    AUTO_JSON json_object *copy = json_copy(config);
    json_object *names = json_set_new_array(copy, "uses"); /* a provider gets only these */
    for (size_t i = 0; i < json_count(used); i++)
        if (json_add_string(names, uses_entry_name(json_at(used, i))))
            return NULL;
    return json_add_missing(json_ensure_array(json_ensure_object(copy, "network"), "join"), names) ? NULL : STEAL(copy);
}

int joins_add(json_object *request, memories_context *context, json_object *config, memories_error **error)
{
    json_object *wanted = wanted_joins(config);
    if (!json_count(wanted))
        return 0;
    json_object *joined = json_object_new_array();
    if (!joined || json_set(request, "joined", joined))
        return error_no_memory(error);
    for (size_t i = 0; i < json_count(wanted); i++) {
        AUTO_ERROR memories_error *problem = NULL;
        const char *name = json_string_at(wanted, i);
        AUTO_JSON json_object *record = name ? find_record(context, name, &problem) : NULL;
        int code = memories_error_code(problem);
        if (problem && code != MEMORIES_NOT_FOUND && code != MEMORIES_INVALID)
            return error_move(error, STEAL(problem));
        if (record && is_called(record, name) &&
            json_add_object(joined, JSON_TEXT("name", name), JSON_TEXT("id", record_id(record)),
                            JSON_TEXT("provider", record_provider(record))))
            return error_no_memory(error);
    }
    return 0;
}

int joins_check(const struct plugin *provider, const memories_config *config, memories_error **error)
{
    if (!json_count(wanted_joins(config->config)) || json_get_bool(provider->description, "joins", false))
        return 0;
    error_set(error, MEMORIES_INVALID, "the provider %s can't connect the networks of different deployments",
              provider->name);
    error_where(error, "config.network.join");
    error_hint(error, "remove network.join; instead, add a rule to the other deployment's network.security.rules "
                      "that admits this deployment, and connect to the addresses that `memories env` prints for "
                      "the other deployment");
    config_locate(config, error ? *error : NULL);
    return MEMORIES_INVALID;
}
