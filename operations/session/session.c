/* session.c - opens and closes one deployment, see session.h */
#include "operations/session/session.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/product/rules.h"
#include "core/base/json.h"
#include "operations/blueprint/joins.h"
#include "operations/blueprint/login_plan.h"
#include "operations/context/care_lock.h"
#include "operations/pki/login_key.h"
#include "operations/record/defaults.h"
#include "operations/record/find.h"
#include "operations/session/events.h"
#include "operations/session/filter.h"
#include "operations/session/lease.h"
#include "operations/session/login.h"
#include "operations/session/options.h"
#include "operations/session/recorded_plugin.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/shared/shared.h"
#include "operations/tunnel/tunnels.h"

#define SILENCE_MS 60000 /* how long a provider may block in `open` or `discover`, if that is limited */

/* The recorded rules apply only while the provider has the recorded configuration. */
static int add_rules(const struct session *session, json_object *config, json_object *request)
{
    if (!session->plugins.follows_record || !json_equal(config, record_config(session->record)))
        return 0;
    return json_set_optional_ref(request, RULES_FIELD, json_get(record_spec(session->record), RULES_FIELD));
}

/* For a provider that logs in by itself. The files may not exist yet. */
static int add_login(const struct session *session, json_object *request)
{
    json_object *login = json_set_new_object(request, "login");
    return json_set_string(login, "user", LOGIN_USER) || login_key_tell_paths(session->secrets, login);
}

static int fill_open_request(const struct session *session, json_object *given, json_object *request,
                             memories_error **error)
{
    AUTO_JSON json_object *config = joins_complete(session->topology, session->provider, given);
    if (!config)
        return error_no_memory(error);

    int failed = joins_add(request, session->context, config, error);
    if (failed)
        return failed;

    failed = json_fill(request, JSON_INT("version", 1), JSON_TEXT("deployment", session->id),
                       JSON_TEXT("name", session->name), JSON_TEXT("state_dir", session->context->state_dir),
                       JSON_INT("consistent_after_s", session_consistent_after_ms(session) / 1000));
    if (!failed && care_lock_is_ours())
        failed = json_set_bool(request, "may_keep_credentials", true);
    if (!failed)
        failed = add_rules(session, given, request);
    if (!failed && json_get(session->provider->description, LOGIN_KEY))
        failed = add_login(session, request);
    if (!failed)
        failed = json_set(request, "config", json_ref(config));
    return failed ? error_no_memory(error) : 0;
}

static int open_instance(struct session *session, json_object *config, memories_error **error)
{
    AUTO_JSON json_object *request = json_object_new_object();
    int failed = fill_open_request(session, config, request, error);
    if (failed)
        return failed;

    if (session->provider->ops.provider.tunnel && !session->tunnels) {
        session->tunnels = tunnels_new(login_for_tunnel, session);
        if (!session->tunnels)
            return error_no_memory(error);
    }

    session->environment.router = tunnels_router(session->tunnels);
    return call_open(session->provider, &session->environment, request, &session->instance, error);
}

int session_use_config(struct session *session, json_object *config, memories_error **error)
{
    if (session->tunnels)
        tunnels_forget_commands(session->tunnels);
    if (session->instance)
        call_close(session->provider, session->instance);
    session->instance = NULL;
    return open_instance(session, config, error);
}

int session_follow_name(struct session *session, memories_error **error)
{
    const char *name = record_name(session->record);
    free(session->name);
    session->name = name ? strdup(name) : NULL;
    if (name && !session->name)
        return error_no_memory(error);
    return session_use_config(session, record_config(session->record), error);
}

static int open_secrets(struct session *session, memories_error **error)
{
    AUTO_FREE char *directory = context_secrets_directory(session->context, session->id);
    if (!directory)
        return error_no_memory(error);

    session->secrets = secrets_open(directory, session->id, error);
    return session->secrets ? shared_load_secrets(session->store, error) : MEMORIES_FAILED;
}

static int open_services(struct session *session, memories_error **error)
{
    if (!context_store(session->context, error))
        return MEMORIES_FAILED;

    session->store = find_store(session->context, session->id);
    struct http_client *http = session->store ? context_http(session->context, error) : NULL;
    if (!http || open_secrets(session, error))
        return MEMORIES_FAILED;

    session->environment = (struct call_environment){ .deployment = session->id,
                                                      .cancel = &session->context->cancel,
                                                      .http = http,
                                                      .secrets = session->secrets,
                                                      .get_secret = secrets_get,
                                                      .on_log = session_on_plugin_log,
                                                      .filter_error = filter_error,
                                                      .log_in = login_for_topology,
                                                      .has_lost_lease = session_detect_lease_loss,
                                                      .session = session,
                                                      .user_data = session };
    session_adopt_limit(session);
    return 0;
}

static struct session *session_without_plugins(memories_context *context, const char *id, const char *name,
                                               memories_error **error)
{
    AUTO_SESSION struct session *session = calloc(1, sizeof *session);
    if (!session)
        return error_null(error);

    session->context = context;
    session->command.began_ms = clock_monotonic_ms();
    session->id = strdup(id);
    session->name = name ? strdup(name) : NULL;
    if (!session->id || (name && !session->name) || session_init_resources(session))
        return error_null(error);
    return open_services(session, error) ? NULL : STEAL(session);
}

struct session *session_new(memories_context *context, const char *id, const char *name, const char *topology,
                            const char *provider, json_object *config, memories_error **error)
{
    AUTO_SESSION struct session *session = session_without_plugins(context, id, name, error);
    if (!session)
        return NULL;

    session->topology = context_topology(context, topology, config, error);
    if (!session->topology)
        return NULL;

    session->provider = context_provider(context, provider, config, error);
    if (!session->provider || open_instance(session, config, error))
        return NULL;
    return STEAL(session);
}

struct session *session_for_config(memories_context *context, json_object *record, json_object *config,
                                   memories_error **error)
{
    if (recorded_plugins_load(context, record, config, &(struct recorded_plugins){ 0 }, error))
        return NULL;

    AUTO_SESSION struct session *session = session_new(context, record_id(record), record_name(record),
                                                       record_topology(record), record_provider(record), config, error);
    return session && !session_use_record(session, json_ref(record), error) ? STEAL(session) : NULL;
}

struct session *session_for_record(memories_context *context, json_object *record, memories_error **error)
{
    if (recorded_plugins_load(context, record, record_config(record), &(struct recorded_plugins){ 0 }, error))
        return NULL;

    AUTO_SESSION struct session *session = session_partial(context, record, error);
    return session && !session_require_open(session, true, error) ? STEAL(session) : NULL;
}

struct session *session_find(memories_context *context, const char *id, memories_error **error)
{
    AUTO_JSON json_object *record = find_record(context, id, error);
    return record ? session_for_record(context, record, error) : NULL;
}

void session_free(struct session *session)
{
    if (!session)
        return;

    tunnels_free(session->tunnels);
    session_unlock(session);
    if (session->instance)
        call_close(session->provider, session->instance);

    reconcile_pass_clear(&session->pass);
    command_state_clear(&session->command);
    event_filter_clear(&session->filter);
    admission_clear(&session->admission);
    memories_error_free(session->plugins.unopened);
    memories_error_free(session->plugins.missing);
    secrets_free(session->secrets);
    json_object_put(session->record);
    free(session->name);
    free(session->id);
    free(session);
}

/* ---- Sessions that may lack a plugin ---- */

static const struct plugin placeholder;

struct session *session_partial(memories_context *context, json_object *record, memories_error **error)
{
    AUTO_SESSION struct session *session =
        session_without_plugins(context, record_id(record), record_name(record), error);
    if (!session)
        return NULL;

    struct recorded_plugins plugins;
    recorded_plugins_load(context, record, record_config(record), &plugins, &session->plugins.missing);
    session->topology = plugins.topology ?: &placeholder;
    session->provider = plugins.provider ?: &placeholder;
    session->plugins.follows_record = plugins.provider != NULL;
    session->record = json_ref(record); /* the provider is opened with its rules */
    if (defaults_complete(record))
        return error_null(error);

    if (!plugins.provider) /* its error is the last one */
        session->plugins.unopened = error_copy(session->plugins.missing->next ?: session->plugins.missing);
    else if (open_instance(session, record_config(record), error))
        return NULL;
    return session_use_record(session, json_ref(record), error) ? NULL : STEAL(session);
}

void session_warn_missing(struct session *session)
{
    AUTO_FREE char *text = session->plugins.missing ? recorded_plugins_explain(session->plugins.missing) : NULL;
    if (text)
        session_say(session, MEMORIES_EVENT_WARNING, NULL, text);
}

struct session *session_find_partial(memories_context *context, const char *id, memories_error **error)
{
    AUTO_JSON json_object *record = find_record(context, id, error);
    AUTO_SESSION struct session *session = record ? session_partial(context, record, error) : NULL;
    if (!session || session_require_open(session, false, error))
        return NULL;

    session_warn_missing(session);
    return STEAL(session);
}

void session_limit_silence(struct session *session, bool is_limited)
{
    int64_t limit_ms = session->context->patience_ms ?: SILENCE_MS;
    session->environment.silence_ms = is_limited ? limit_ms : 0;
}

/* A plugin that is built in can't be isolated. */
static const struct plugin *isolated_provider(struct session *session, memories_error **error)
{
    const char *name = record_provider(session->record);
    AUTO_JSON json_object *wish = json_object_new_object();
    const struct plugin *isolated =
        json_set_bool(wish, "isolate", true) ? NULL : context_provider(session->context, name, wish, NULL);
    return isolated ? isolated : context_provider(session->context, name, record_config(session->record), error);
}

struct session *session_salvage(memories_context *context, json_object *record, memories_error **error)
{
    AUTO_SESSION struct session *session =
        session_without_plugins(context, record_id(record), record_name(record), error);
    if (!session || session_use_record(session, json_ref(record), error))
        return NULL;

    const struct plugin *topology = context_topology(context, record_topology(record), record_config(record), NULL);
    const struct plugin *provider = isolated_provider(session, &session->plugins.unopened);
    session->topology = topology ? topology : &placeholder;
    session->provider = provider ? provider : &placeholder;
    session_limit_silence(session, true);
    session->plugins.follows_record =
        provider && !open_instance(session, record_config(record), &session->plugins.unopened);
    session_limit_silence(session, false);
    return STEAL(session);
}

int session_require_open(struct session *session, bool needs_topology, memories_error **error)
{
    if (session->plugins.unopened)
        return error_move(error, error_copy(session->plugins.unopened));
    if (!needs_topology || session->topology->name)
        return 0;
    if (session->plugins.missing)
        return error_move(error, error_copy(session->plugins.missing));

    json_object *record = session->record;
    const struct plugin *topology =
        recorded_plugin_load(session->context, record, MEMORIES_PLUGIN_TOPOLOGY, record_config(record), error);
    if (!topology)
        return MEMORIES_FAILED;

    session->topology = topology;
    return 0;
}
