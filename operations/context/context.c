/* context.c - the context: state directory, store, plugins, events */
#include "operations/context/context.h"

#include <string.h>

#include "common/base/clock.h"
#include "common/base/utf8.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/config/config.h"

void memories_cancel(memories_context *context)
{
    if (context)
        atomic_store(atomic_load(&context->holds_cancel) ? &context->cancel_held : &context->cancel, 1);
}

void context_hold_cancel(memories_context *context)
{
    if (!atomic_load(&context->cancel))
        return;
    atomic_store(&context->cancel_held, 1);
    atomic_store(&context->holds_cancel, 1);
    atomic_store(&context->cancel, 0);
}

void context_release_cancel(memories_context *context)
{
    atomic_store(&context->holds_cancel, 0);
    if (atomic_exchange(&context->cancel_held, 0))
        atomic_store(&context->cancel, 1);
}

void context_set_limit(memories_context *context, int64_t timeout_ms)
{
    context->limit = (struct time_limit){ timeout_ms, timeout_ms ? clock_monotonic_ms() + timeout_ms : 0 };
}

struct call_environment context_environment(memories_context *context, const char *deployment)
{
    return (struct call_environment){
        .deployment = deployment,
        .cancel = &context->cancel,
        .deadline_ms = context->limit.deadline_ms,
        .on_log = context_on_log,
        .user_data = context,
    };
}

void context_begin(memories_context *context)
{
    if (!context)
        return;

    context_set_limit(context, context->patience_ms);
    if (context->is_trying)
        return;

    context->calls++;
    context->from_cache = false;
    context->progress = (struct progress){ .began_ms = clock_monotonic_ms() };
    atomic_store(&context->cancel, 0);
    context->will_write = context->is_routine = false;
}

void context_begin_writing(memories_context *context)
{
    context_begin(context);
    if (context)
        context->will_write = true;
}

int context_begin_change(memories_context *context, uint32_t flags, uint32_t used, memories_error **error)
{
    /* Released programs may give these to any change, so they can't be refused. */
    static const struct {
        uint32_t flag;
        const char *warning;
    } tolerated[] = {
        { MEMORIES_KEEP_ON_FAILURE, "MEMORIES_KEEP_ON_FAILURE has no effect on this call" },
        { MEMORIES_ALLOW_DATA_LOSS, "MEMORIES_ALLOW_DATA_LOSS has no effect on this call" },
        { MEMORIES_ROLL_BACK, "MEMORIES_ROLL_BACK has no effect on this call" },
        { MEMORIES_ROLL_BACK_UNHEALTHY, "MEMORIES_ROLL_BACK_UNHEALTHY has no effect on this call" },
    };
    context_begin_writing(context);
    if (context_check(context, error))
        return MEMORIES_INVALID;
    context->from_cache = flags & used & MEMORIES_FROM_CACHE;
    for (size_t i = 0; i < ARRAY_COUNT(tolerated); i++) {
        if (flags & ~used & tolerated[i].flag)
            context_say(context, MEMORIES_EVENT_WARNING, NULL, "warning", tolerated[i].warning);
        flags &= ~tolerated[i].flag;
    }
    return argument_flags(flags, used | MEMORIES_NO_WAIT, error);
}

/* Plugins get the path in JSON documents, which have to be UTF-8. */
static int check_state_dir_name(const char *path, memories_error **error)
{
    if (utf8_is_valid(path, strlen(path)))
        return 0;
    AUTO_FREE char *shown = utf8_repair(path);
    return shown ? error_set(error, MEMORIES_FAILED, "the state directory %s can't be used: its path is not UTF-8", shown)
                 : error_no_memory(error);
}

static int make_state_dir(memories_context *context, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = FIRST_FAILURE(check_state_dir_name(context->state_dir, &problem),
                               directory_make(context->state_dir, 0700, &problem));
    if (!failed)
        return 0;
    error_hint(&problem, "choose another state directory: --state-dir, or MEMORIES_STATE_DIR");
    /* MEMORIES_NOT_FOUND is only for the thing that the caller asked for */
    if (failed == MEMORIES_NOT_FOUND)
        failed = problem->code = MEMORIES_FAILED;
    error_move(error, STEAL(problem));
    return failed;
}

/* The keys without secrets in the configurations of early versions, whose schemas did not mark secrets. */
static const char *const harmless_keys[] = {
    "instance_type", "machine_type", "vm_size",        "region",     "zone",
    "location",      "project_id",   "resource_group", "storage",    "hardware",
    "network",       "logging",      "scaling",        "isolate",    "isolation",
    "monitoring",    "consensus",    "node_specs",     "swarm",      "profile",
    "image",         "key_name",     "vpc_id",         "subnet_ids", "security_group_ids",
    NULL,
};

struct store *context_store(memories_context *context, memories_error **error)
{
    if (context_check(context, error))
        return NULL;
    if (!context->store && make_state_dir(context, error) == 0)
        context->store = store_open(context->state_dir, harmless_keys, error);
    return context->store;
}

struct http_client *context_http(memories_context *context, memories_error **error)
{
    if (context_check(context, error))
        return NULL;
    if (!context->http)
        context->http = http_client_new(error);
    return context->http;
}

static int open_instance(memories_context *context, json_object *config, struct provider_questions *questions,
                         memories_error **error)
{
    AUTO_JSON json_object *request =
        json_build(JSON_INT("version", 1), JSON_TEXT("deployment", NULL), JSON_TEXT("state_dir", context->state_dir));
    if (!request || json_set(request, "config", config ? json_ref(config) : json_object_new_object()))
        return error_no_memory(error);
    return call_open(questions->provider, &questions->environment, request, &questions->instance, error);
}

int context_open_provider(memories_context *context, const memories_config *config,
                          struct provider_questions *questions, memories_error **error)
{
    *questions = (struct provider_questions){ 0 };
    if (!config->provider)
        return error_with_hint(error, MEMORIES_INVALID, "specify a provider, for example: --provider aws",
                               "no provider is specified");
    int failed = FIRST_FAILURE(context_check(context, error), make_state_dir(context, error));
    struct http_client *http = failed ? NULL : context_http(context, error);
    questions->provider = http ? context_provider(context, config->provider, config->config, error) : NULL;
    if (!questions->provider || context_settle_typed(context, config, NULL, config->provider, error))
        return MEMORIES_FAILED;
    questions->environment = context_environment(context, NULL);
    questions->environment.on_log = NULL;
    questions->environment.http = http;
    return open_instance(context, config->config, questions, error);
}

void context_close_provider(struct provider_questions *questions)
{
    if (questions->instance)
        call_close(questions->provider, questions->instance);
}

char *context_secrets_directory(const memories_context *context, const char *deployment)
{
    return text_format("%s/secrets/%s", context->state_dir, deployment);
}

static char *event_json(const struct memories_event *event, const memories_error *error)
{
    static const char *const kinds[] = { NULL,     "phase", "started", "progress", "done",
                                         "failed", "retry", "warning", "log" };
    AUTO_JSON json_object *json = json_build(
        JSON_TEXT("event", event->kind < ARRAY_COUNT(kinds) ? kinds[event->kind] : NULL),
        JSON_OPTIONAL_TEXT("deployment_id", event->deployment), JSON_OPTIONAL_TEXT("operation", event->operation),
        JSON_OPTIONAL_TEXT("key", event->key), JSON_OPTIONAL_TEXT("type", event->type),
        JSON_OPTIONAL_TEXT("text", event->text), JSON_INT("done", event->done), JSON_INT("total", event->total),
        JSON_NEW("progress", json_new_double(event->progress)));
    if (!json)
        return NULL;
    if (event->bytes_total)
        json_fill(json, JSON_INT("bytes_done", (int64_t)event->bytes_done),
                  JSON_INT("bytes_total", (int64_t)event->bytes_total));
    json_set_int(json, "elapsed_ms", event->elapsed_ms);
    if (error)
        json_set(json, "error", error_to_json(error));
    return json_text(json);
}

void context_emit(memories_context *context, const struct memories_event *event, uint32_t run, const memories_error *error)
{
    if (!context->on_event)
        return;
    struct memories_event complete = *event;
    complete.size = sizeof complete;
    complete.text = event->text ? event->text : "";
    LOCK_SCOPE(&context->event_lock);
    progress_count(&context->progress, run, &complete);
    AUTO_FREE char *text = event_json(&complete, error);
    complete.json = text;
    if (text) /* without memory an event may be lost, and the work goes on */
        context->on_event(&complete, context->user_data);
}

void context_expect(memories_context *context, int64_t ahead_ms)
{
    LOCK_SCOPE(&context->event_lock);
    context->progress.ahead_ms = ahead_ms;
}

void context_say(memories_context *context, uint32_t kind, const char *deployment, const char *operation,
                 const char *text)
{
    struct memories_event event = { .kind = kind, .deployment = deployment, .operation = operation, .text = text };
    if (text)
        context_emit(context, &event, 0, NULL);
}

void context_on_log(const char *plugin, int32_t level, const char *text, void *user_data)
{
    context_say(user_data, level <= MEMORIES_LOG_WARNING ? MEMORIES_EVENT_WARNING : MEMORIES_EVENT_LOG, NULL, NULL,
                text);
}
