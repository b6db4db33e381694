/* doctor.c - whether a provider can work from this machine, as the provider says */
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/call.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/config/config.h"
#include "operations/context/context.h"

static int add_check(json_object *checks, const char *name, const char *status, const char *text, const char *hint)
{
    return json_add_object(checks, JSON_TEXT("name", name), JSON_TEXT("status", status), JSON_TEXT("text", text),
                           JSON_OPTIONAL_TEXT("hint", hint));
}

/* An error that ended the checks becomes the last of them. */
static int add_failure(json_object *checks, const char *provider, const memories_error *error)
{
    const char *where = memories_error_where(error);
    AUTO_FREE char *text = error_reason(error);
    return !text || add_check(checks, where ? where : provider, "failed", text, memories_error_hint(error));
}

/* {"provider", "well", "checks"}; new reference. */
static json_object *examine(struct provider_questions *questions, memories_error **error)
{
    const struct plugin *provider = questions->provider;
    AUTO_JSON json_object *request = json_object_new_object();
    AUTO_JSON json_object *report = NULL;
    AUTO_JSON json_object *result = json_object_new_object();
    AUTO_ERROR memories_error *problem = NULL;
    json_object *checks = json_object_new_array();
    AUTO_FREE char *file = text_format("provider %s %s, %s", provider->name, provider->version, provider->path);
    if (json_set(result, "checks", checks) || json_set_string(result, "provider", provider->name) ||
        json_set_int(request, "version", 1) || architecture_tell_lacking(request) || !file ||
        add_check(checks, "plugin", "ok", file, NULL))
        return error_null(error);
    call_instance_report(provider, &questions->environment, "doctor", questions->instance, request, &report, &problem);
    if (json_add_all(checks, json_get_array(report, "checks")) ||
        (problem && add_failure(checks, provider->name, problem)) ||
        json_set_bool(result, "well", !json_find(checks, "status", "failed")))
        return error_null(error);
    return STEAL(result);
}

char *memories_plugins(memories_context *context, memories_error **error)
{
    context_begin(context);
    if (context_check(context, error))
        return NULL;
    AUTO_JSON json_object *list = loader_list(context->plugin_path, error);
    return json_result(list, error);
}

char *memories_doctor(memories_context *context, const memories_config *given, memories_error **error)
{
    context_begin(context);
    AUTO_CONFIG memories_config *config = config_copy(given, error);
    struct provider_questions questions;
    if (!config || context_open_provider(context, config, &questions, error))
        return NULL;
    AUTO_JSON json_object *result = NULL;
    if (questions.provider->ops.provider.doctor) {
        result = examine(&questions, error);
    } else {
        error_set(error, MEMORIES_UNSUPPORTED, "provider %s has no diagnostic checks", questions.provider->name);
        error_hint(error, "run `memories plan FILE` to see what is missing for a deployment");
    }
    context_close_provider(&questions);
    return json_result(result, error);
}
