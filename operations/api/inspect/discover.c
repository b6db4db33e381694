/* discover.c - memories_discover: the deployments that exist at a provider, with a record here or without */
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/config.h"
#include "operations/context/context.h"
#include "operations/record/find.h"
#include "operations/record/record.h"
#include "operations/session/discover.h"

/* Returns "standalone" for "standalone-aws-20260225-123456". */
static char *topology_of(const char *id, const char *provider)
{
    AUTO_FREE char *middle = text_format("-%s-", provider);
    const char *at = middle ? strstr(id, middle) : NULL;
    return at ? strndup(id, (size_t)(at - id)) : NULL;
}

static json_object *new_entry(memories_context *context, const char *id, const char *provider)
{
    AUTO_JSON json_object *record = find_record(context, id, NULL);
    AUTO_FREE char *topology = topology_of(id, provider);
    bool recorded = record && !strcmp(record_id(record), id);
    return json_build(JSON_NEW("resources", json_object_new_array()), JSON_TEXT("deployment_id", id),
                      JSON_TEXT("type", topology), JSON_TEXT("provider", provider), JSON_BOOL("recorded", recorded));
}

static int by_id(const void *one, const void *other)
{
    return strcmp(json_get_string(*(json_object *const *)one, "deployment_id"),
                  json_get_string(*(json_object *const *)other, "deployment_id"));
}

/* For the resources in a plugin's answer. Those without a key come first. */
static int by_key(const void *one, const void *other)
{
    return strcmp(json_get_string_or(*(json_object *const *)one, "key", ""),
                  json_get_string_or(*(json_object *const *)other, "key", ""));
}

/* [{"deployment_id", "type", "provider", "recorded", "resources"}], sorted by id, and the resources by key. */
static json_object *by_deployment(memories_context *context, json_object *resources, const char *provider)
{
    AUTO_JSON json_object *entries = json_object_new_object();
    AUTO_JSON json_object *list = json_object_new_array();
    json_each(resources, resource) {
        const char *id = json_get_string(resource, "deployment");
        if (!id)
            continue;
        json_object *entry = json_get(entries, id);
        if (!entry) {
            entry = new_entry(context, id, provider);
            if (!entry || json_set(entries, id, entry) || json_add(list, json_ref(entry)))
                return NULL;
        }
        if (json_add(json_get_array(entry, "resources"), json_ref(resource)))
            return NULL;
    }
    json_object_array_sort(list, by_id);
    json_each(list, element)
        json_object_array_sort(json_get_array(element, "resources"), by_key);
    return STEAL(list);
}

static json_object *discover_all(memories_context *context, const memories_config *config, memories_error **error)
{
    struct provider_questions questions;
    /* If the records can't be read, everything would seem to be without one. */
    AUTO_JSON json_object *records = find_all_records(context, error);
    if (!records || context_open_provider(context, config, &questions, error))
        return NULL;
    AUTO_JSON json_object *answer =
        provider_discover(questions.provider, questions.instance, &questions.environment, NULL, error);
    context_close_provider(&questions);
    json_object *list = answer ? by_deployment(context, json_get_array(answer, "resources"), config->provider) : NULL;
    return answer && !list ? error_null(error) : list;
}

char *memories_discover(memories_context *context, const memories_config *given, memories_error **error)
{
    context_begin(context);
    AUTO_CONFIG memories_config *config = config_copy(given, error);
    AUTO_JSON json_object *list = config ? discover_all(context, config, error) : NULL;
    return json_result(list, error);
}
