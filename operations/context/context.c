/* context.c - the context: state directory, store, plugins, events */
#include "operations/context/context.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/path.h"
#include "common/base/text.h"
#include "common/base/utf8.h"
#include "core/base/argument.h"
#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/base/user.h"
#include "operations/config/config.h"
#include "operations/context/keeper.h"
#include "operations/context/shared.h"

const char *memories_version(void)
{
    return PACKAGE_VERSION;
}

uint32_t memories_version_number(void)
{
    return MEMORIES_VERSION_NUMBER;
}

static char *default_state_dir(memories_error **error)
{
    const char *own = text_of_variable("MEMORIES_STATE_DIR"), *state = text_of_variable("XDG_STATE_HOME");
    const char *home = text_of_variable("HOME");
    if (own)
        return strdup(own);
    if (state && *state == '/') /* the XDG base directory specification says that relative paths are ignored */
        return text_format("%s/memories", state);
    AUTO_FREE char *own_home = home ? NULL : user_home(geteuid());
    if (!home)
        home = own_home;
    if (!home) {
        error_set(error, MEMORIES_FAILED, "no place for the state directory: HOME is not set");
        error_hint(error, "set MEMORIES_STATE_DIR to a directory of yours");
        return NULL;
    }
    if (*home != '/') { /* each working directory would have records of its own */
        error_set(error, MEMORIES_INVALID, "no place for the state directory: HOME is \"%s\", not an absolute path", home);
        error_hint(error, "correct HOME, or set MEMORIES_STATE_DIR to a directory of yours; earlier versions have kept "
                          "records in %s/.local/state/memories, below the directory where they were run", home);
        return NULL;
    }
    return text_format("%s/.local/state/memories", home);
}

/* Makes a path absolute, because plugins and supervisors work in other directories. */
static char *absolute_path(const char *path)
{
    if (*path == '/')
        return strdup(path);
    AUTO_FREE char *here = getcwd(NULL, 0);
    return here ? text_format("%s/%s", here, path) : NULL;
}

#define SECONDS_MAX 86400

/* Reads a number of seconds from an environment variable that replaces the provider's value; 0: it is not set. */
static int read_seconds(const char *name, int64_t *ms, memories_error **error)
{
    const char *text = text_of_variable(name);
    char *end;
    long seconds = text ? strtol(text, &end, 10) : 0;
    *ms = (int64_t)seconds * 1000;
    if (!text || (!*end && seconds > 0 && seconds <= SECONDS_MAX))
        return 0;
    error_set(error, MEMORIES_INVALID, "\"%s\" is not a number of seconds from 1 to %d", text, SECONDS_MAX);
    error_where(error, "%s", name);
    error_hint(error, "unset it to wait as long as the provider thinks fit");
    return MEMORIES_INVALID;
}

/* A directory of such a name that exists may have deployments. */
static int refuse_address(const char *state_dir, memories_error **error)
{
    if (!path_is_address(state_dir) || access(state_dir, F_OK) == 0)
        return 0;
    error_set(error, MEMORIES_INVALID, "the state directory has to be on this machine, but its name is an address");
    error_hint(error, "give --state-dir or MEMORIES_STATE_DIR a path; if it is one, write ./ before it");
    return MEMORIES_INVALID;
}

memories_context *memories_context_new(const struct memories_context_options *options, memories_error **error)
{
    struct memories_context_options known = MEMORIES_CONTEXT_OPTIONS_INIT;
    if (argument_options(&known, sizeof known, ARGUMENT_BYTES(struct memories_context_options, user_data), options,
                         "memories_context_options", error) ||
        argument_flags(known.flags, 0, error))
        return NULL;
    int64_t operation_timeout_ms, consistent_after_ms;
    AUTO_FREE char *state_dir = known.state_dir ? strdup(known.state_dir) : default_state_dir(error);
    if (!state_dir || refuse_address(state_dir, error) ||
        read_seconds("MEMORIES_OPERATION_TIMEOUT_S", &operation_timeout_ms, error) ||
        read_seconds("MEMORIES_CONSISTENT_AFTER_S", &consistent_after_ms, error))
        return NULL;
    memories_context *context = calloc(1, sizeof *context);
    if (context) {
        context->process = getpid();
        context->keeper_fd = -1;
        pthread_mutex_init(&context->event_lock, NULL);
        context->state_dir = absolute_path(state_dir);
        context->plugin_path = known.plugin_path ? strdup(known.plugin_path) : NULL;
        context->on_event = known.on_event;
        context->operation_timeout_ms = operation_timeout_ms;
        context->consistent_after_ms = consistent_after_ms;
        context->user_data = known.user_data;
    }
    if (!context || !context->state_dir || (known.plugin_path && !context->plugin_path)) {
        memories_context_free(context);
        error_no_memory(error);
        return NULL;
    }
    return context;
}

const char *memories_context_state_dir(const memories_context *context)
{
    return context ? context->state_dir : NULL;
}

void memories_context_set_timeout(memories_context *context, uint32_t seconds)
{
    if (context)
        context->patience_ms = (int64_t)seconds * 1000;
}

void memories_context_set_busy_timeout(memories_context *context, uint32_t seconds)
{
    if (context)
        context->busy_patience_ms = (int64_t)seconds * 1000;
}

void memories_context_set_reveal(memories_context *context, int reveal)
{
    if (context)
        context->reveals = reveal != 0;
}

void memories_context_free(memories_context *context)
{
    if (!context)
        return;
    /* After fork() the threads of the HTTP client exist only in the other process, and only that one may close the
     * database. */
    if (context->process == getpid()) {
        shared_close(context);
        http_client_free(context->http);
        store_close(context->store);
        pthread_mutex_destroy(&context->event_lock);
    }
    keeper_end(context);
    json_object_put(context->purpose.remark);
    text_wipe(&context->state_passphrase);
    free(context->state_address);
    free(context->state_dir);
    free(context->plugin_path);
    json_object_put(context->isolated);
    context_free_plugins(context);
    free(context);
}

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

int memories_interrupt(memories_context *context, const char *id, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (context) /* not context_begin: a cancellation stays */
        context->calls++;
    AUTO_JSON json_object *record = context_find_record(context, id, &problem);
    if (record)
        store_lease_interrupt(context_store_of(context, record_id(record)), record_id(record), &problem);
    return error_move(error, STEAL(problem));
}

void context_begin(memories_context *context)
{
    if (!context || context->is_trying)
        return;
    context->calls++;
    context->progress = (struct progress){ 0 };
    atomic_store(&context->cancel, 0);
}

/* The flags of all calls that change a deployment. Each call accepts also those that mean nothing to it, as it always
 * did. */
#define CHANGE_FLAGS                                                                               \
    (MEMORIES_KEEP_ON_FAILURE | MEMORIES_NO_WAIT | MEMORIES_ALLOW_DATA_LOSS | MEMORIES_ROLL_BACK | \
     MEMORIES_ROLL_BACK_UNHEALTHY)

int context_begin_change(memories_context *context, uint32_t flags, memories_error **error)
{
    context_begin(context);
    int failed = context_check(context, error);
    return failed ? failed : argument_flags(flags, CHANGE_FLAGS, error);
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
    int failed = check_state_dir_name(context->state_dir, &problem);
    if (!failed)
        failed = directory_make(context->state_dir, 0700, &problem);
    if (!failed)
        return 0;
    if (!memories_error_hint(problem))
        error_hint(&problem, "name another directory for what is on record: --state-dir, or MEMORIES_STATE_DIR");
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
    AUTO_JSON json_object *request = json_object_new_object();
    if (json_set_int(request, "version", 1) || json_set_string(request, "deployment", NULL) ||
        json_set_string(request, "state_dir", context->state_dir) ||
        json_set(request, "config", config ? json_ref(config) : json_object_new_object()))
        return error_no_memory(error);
    return call_open(questions->provider, &questions->environment, request, &questions->instance, error);
}

int context_open_provider(memories_context *context, const memories_config *config,
                          struct provider_questions *questions, memories_error **error)
{
    *questions = (struct provider_questions){ 0 };
    if (!config->provider) {
        error_set(error, MEMORIES_INVALID, "the provider is not known");
        error_hint(error, "name it: --provider aws, say");
        return MEMORIES_INVALID;
    }
    int failed = context_check(context, error);
    if (!failed)
        failed = make_state_dir(context, error);
    struct http_client *http = failed ? NULL : context_http(context, error);
    questions->provider = http ? context_provider(context, config->provider, config->config, error) : NULL;
    if (!questions->provider || context_settle_typed(context, config, NULL, config->provider, error))
        return MEMORIES_FAILED;
    questions->environment = (struct call_environment){ .cancel = &context->cancel, .http = http };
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

static const char *event_name(uint32_t kind)
{
    static const char *const names[] = { NULL, "phase", "started", "progress", "done", "failed", "retry", "warning",
                                         "log" };
    return kind < ARRAY_COUNT(names) ? names[kind] : NULL;
}

static char *event_json(const struct memories_event *event, const memories_error *error)
{
    AUTO_JSON json_object *json = json_object_new_object();
    json_set_string(json, "event", event_name(event->kind));
    const struct {
        const char *name, *value;
    } parts[] = { { "deployment_id", event->deployment },
                  { "operation", event->operation },
                  { "key", event->key },
                  { "type", event->type },
                  { "text", event->text } };
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        if (parts[i].value)
            json_set_string(json, parts[i].name, parts[i].value);
    if (event->total) {
        json_set_int(json, "done", event->done);
        json_set_int(json, "total", event->total);
        json_set(json, "progress", json_new_double(event->progress));
    }
    if (event->bytes_total) {
        json_set_int(json, "bytes_done", (int64_t)event->bytes_done);
        json_set_int(json, "bytes_total", (int64_t)event->bytes_total);
    }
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
    pthread_mutex_lock(&context->event_lock);
    progress_count(&context->progress, run, &complete);
    AUTO_FREE char *text = event_json(&complete, error);
    complete.json = text;
    if (text) /* without memory an event may be lost, and the work goes on */
        context->on_event(&complete, context->user_data);
    pthread_mutex_unlock(&context->event_lock);
}

void context_say(memories_context *context, uint32_t kind, const char *deployment, const char *operation,
                 const char *text)
{
    struct memories_event event = { .kind = kind, .deployment = deployment, .operation = operation, .text = text };
    context_emit(context, &event, 0, NULL);
}

void context_on_log(const char *plugin, int32_t level, const char *text, void *user_data)
{
    (void)plugin;
    context_say(user_data, level <= MEMORIES_LOG_WARNING ? MEMORIES_EVENT_WARNING : MEMORIES_EVENT_LOG, NULL, NULL, text);
}
