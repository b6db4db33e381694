/* session.c - the work on one deployment, see session.h */
#include "operations/session/session.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "common/base/variadic.h"
#include "common/product/rules.h"
#include "core/base/json.h"
#include "core/engine/adopt.h"
#include "operations/blueprint/joins.h"
#include "operations/bootstrap/legacy.h"
#include "operations/context/care_lock.h"
#include "operations/packing/packing.h"
#include "operations/record/defaults.h"
#include "operations/record/find.h"
#include "operations/session/login.h"
#include "operations/session/recorded_plugin.h"
#include "operations/session/topology_request.h"
#include "operations/shared/shared.h"
#include "operations/tunnel/tunnels.h"

#define WARNINGS_MAX 4096 /* that are remembered */
#define SILENCE_MS 60000  /* how long a provider may block in `open` or `discover`, if that is limited */
#define SEEN_MS 10000     /* how long the records count as up to date, if nothing is done */

/* ---- What plugins and engine report ---- */

/* A plugin that is polled has no memory of what it has said. Plugins log from any thread. */
static bool is_new_warning(struct session *session, const char *text)
{
    LOCK_SCOPE(&session->context->event_lock);
    if (!session->warned)
        session->warned = json_object_new_object();
    bool is_new = !json_get(session->warned, text);
    if (is_new && session->warned && json_object_object_length(session->warned) < WARNINGS_MAX)
        json_set_bool(session->warned, text, true);
    return is_new;
}

static void on_plugin_log(const char *plugin, int32_t level, const char *text, void *user_data)
{
    struct session *session = user_data;
    if (level > MEMORIES_LOG_WARNING)
        session_say(session, MEMORIES_EVENT_LOG, NULL, text);
    else if (is_new_warning(session, text))
        session_say(session, MEMORIES_EVENT_WARNING, NULL, text);
}

static void on_engine_event(const struct engine_event *from, void *user_data)
{
    struct session *session = user_data;
    AUTO_FREE char *text = filter_text(session, from->text ? strdup(from->text) : NULL);
    struct memories_event event = { .kind = from->kind,
                                    .deployment = session->id,
                                    .operation = from->operation,
                                    .key = from->key,
                                    .type = from->type,
                                    .text = text,
                                    .done = from->done,
                                    .total = from->total };
    context_emit(session->context, &event, from->run, from->error);
}

void session_say(struct session *session, uint32_t kind, const char *operation, const char *text)
{
    AUTO_FREE char *filtered = filter_text(session, text ? strdup(text) : NULL);
    context_say(session->context, kind, session->id, operation, filtered);
}

void session_printf(struct session *session, uint32_t kind, const char *operation, const char *format, ...)
{
    AUTO_FREE char *line = VARIADIC_TEXT(format);
    session_say(session, kind, operation, line);
}

void session_tell_bytes(struct session *session, const char *operation, const char *node, int64_t done, int64_t total)
{
    AUTO_FREE char *text =
        total < 100000 ? text_format("%s has got %lld of %lld bytes", node, (long long)done, (long long)total)
                       : text_format("%s has got %.1f of %.1f MB", node, (double)done / 1e6, (double)total / 1e6);
    struct memories_event event = { .kind = MEMORIES_EVENT_PROGRESS,
                                    .deployment = session->id,
                                    .operation = operation,
                                    .text = text,
                                    .bytes_done = (uint64_t)done,
                                    .bytes_total = (uint64_t)total };
    if (text)
        context_emit(session->context, &event, 0, NULL);
}

void session_say_notes(struct session *session, json_object *notes)
{
    json_each(notes, note) {
        const char *location = json_get_string(note, "location"), *where = json_get_string(note, "where");
        const char *kind = json_get_bool(note, "warning", false) ? "warning" : "note";
        session_printf(session, MEMORIES_EVENT_WARNING, kind, "%s%s%s%s%s", location ? location : "",
                       location ? ": " : "", where ? where : "", where ? ": " : "", json_get_string(note, "text"));
    }
}

void session_say_new_notes(struct session *session, json_object *notes)
{
    AUTO_JSON json_object *known = json_object_new_object();
    AUTO_JSON json_object *fresh = json_object_new_array();
    json_each(record_notes(session->record), resource)
        json_set_bool(known, json_object_to_json_string(resource), true);
    json_each(notes, note)
        if (!json_get(known, json_object_to_json_string(note)))
            json_add(fresh, json_ref(note));
    session_say_notes(session, fresh);
}

void session_audit(struct session *session, const char *event, json_object *detail)
{
    AUTO_ERROR memories_error *error = NULL;
    if (store_audit_add(session->store, session->id, event, detail, &error))
        session_say(session, MEMORIES_EVENT_WARNING, NULL, memories_error_message(error));
    json_object_put(detail);
}

json_object *session_shown_config(struct session *session, json_object *config)
{
    AUTO_ERROR memories_error *error = NULL;
    json_object *shown = config ? blueprint_redact(session->topology, session->provider, config, &error) : NULL;
    if (error)
        session_say(session, MEMORIES_EVENT_WARNING, NULL, memories_error_message(error));
    return shown;
}

/* ---- Opening and closing ---- */

int64_t session_consistent_after_ms(const struct session *session)
{
    int64_t told_s = json_get_int(session->provider->description, "consistent_after_s", 0);
    return session->context->consistent_after_ms ? session->context->consistent_after_ms : told_s * 1000;
}

/* The recorded rules apply only while the provider has the recorded configuration. */
static int add_rules(const struct session *session, json_object *config, json_object *request)
{
    if (!session->follows_record || !json_equal(config, record_config(session->record)))
        return 0;
    return json_set_optional_ref(request, RULES_FIELD, json_get(record_spec(session->record), RULES_FIELD));
}

static int open_instance(struct session *session, json_object *given, memories_error **error)
{
    AUTO_JSON json_object *request = json_object_new_object();
    AUTO_JSON json_object *config = joins_complete(session->topology, session->provider, given);
    int failed = config ? joins_add(request, session->context, config, error) : error_no_memory(error);
    if (failed)
        return failed;
    if (json_fill(request, JSON_INT("version", 1), JSON_TEXT("deployment", session->id),
                  JSON_TEXT("name", session->name), JSON_TEXT("state_dir", session->context->state_dir),
                  JSON_INT("consistent_after_s", session_consistent_after_ms(session) / 1000)) ||
        (care_lock_is_ours() && json_set_bool(request, "may_keep_credentials", true)) ||
        add_rules(session, given, request) || json_set(request, "config", json_ref(config)))
        return error_no_memory(error);
    if (session->provider->ops.provider.tunnel && !session->tunnels &&
        !(session->tunnels = tunnels_new(login_for_tunnel, session)))
        return error_no_memory(error);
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
    session->store = context_store(session->context, error) ? find_store(session->context, session->id) : NULL;
    struct http_client *http = session->store ? context_http(session->context, error) : NULL;
    if (!http || open_secrets(session, error))
        return MEMORIES_FAILED;
    session->environment = (struct call_environment){ .deployment = session->id,
                                                      .cancel = &session->context->cancel,
                                                      .http = http,
                                                      .secrets = session->secrets,
                                                      .get_secret = secrets_get,
                                                      .on_log = on_plugin_log,
                                                      .filter_error = filter_error,
                                                      .log_in = login_for_topology,
                                                      .has_lost_lease = session_has_lost_lease,
                                                      .session = session,
                                                      .user_data = session };
    session_set_timeout(session, session->context->patience_ms);
    return 0;
}

void session_set_timeout(struct session *session, int64_t timeout_ms)
{
    session->timeout_ms = timeout_ms;
    session->environment.deadline_ms = timeout_ms ? session->began_ms + timeout_ms : 0;
}

static struct session *session_without_plugins(memories_context *context, const char *id, const char *name,
                                               memories_error **error)
{
    AUTO_SESSION struct session *session = calloc(1, sizeof *session);
    if (!session)
        return error_null(error);
    session->context = context;
    session->began_ms = clock_monotonic_ms();
    session->id = strdup(id);
    session->name = name ? strdup(name) : NULL;
    session->unseen = json_object_new_object();
    if (!session->id || !session->unseen || (name && !session->name))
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
    session->provider = session->topology ? context_provider(context, provider, config, error) : NULL;
    return session->provider && !open_instance(session, config, error) ? STEAL(session) : NULL;
}

int session_use_record(struct session *session, json_object *record, memories_error **error)
{
    json_replace(&session->record, record);
    admission_learn(&session->admission, record);
    session->environment.admission = session->tunnels ? NULL : &session->admission;
    if (defaults_complete(record))
        return error_no_memory(error);
    return legacy_translate(record_spec(record)) || filter_learn(session, NULL) ? error_no_memory(error) : 0;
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

static const struct plugin placeholder;

struct session *session_partial(memories_context *context, json_object *record, memories_error **error)
{
    AUTO_SESSION struct session *session =
        session_without_plugins(context, record_id(record), record_name(record), error);
    if (!session)
        return NULL;

    struct recorded_plugins plugins;
    recorded_plugins_load(context, record, record_config(record), &plugins, &session->missing);
    session->topology = plugins.topology ?: &placeholder;
    session->provider = plugins.provider ?: &placeholder;
    session->follows_record = plugins.provider != NULL;
    session->record = json_ref(record); /* the provider is opened with its rules */
    if (defaults_complete(record))
        return error_null(error);

    if (!plugins.provider) /* its error is the last one */
        session->unopened = error_copy(session->missing->next ?: session->missing);
    else if (open_instance(session, record_config(record), error))
        return NULL;
    return session_use_record(session, json_ref(record), error) ? NULL : STEAL(session);
}

void session_warn_missing(struct session *session)
{
    AUTO_FREE char *text = session->missing ? recorded_plugins_explain(session->missing) : NULL;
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
    int64_t patience_ms = session->context->patience_ms;
    session->environment.silence_ms = !is_limited ? 0 : patience_ms ? patience_ms : SILENCE_MS;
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
    const struct plugin *provider = isolated_provider(session, &session->unopened);
    session->topology = topology ? topology : &placeholder;
    session->provider = provider ? provider : &placeholder;
    session_limit_silence(session, true);
    session->follows_record = provider && !open_instance(session, record_config(record), &session->unopened);
    session_limit_silence(session, false);
    return STEAL(session);
}

int session_require_open(struct session *session, bool needs_topology, memories_error **error)
{
    if (session->unopened)
        return error_move(error, error_copy(session->unopened));
    if (!needs_topology || session->topology->name)
        return 0;
    if (session->missing)
        return error_move(error, error_copy(session->missing));

    json_object *record = session->record;
    const struct plugin *topology =
        recorded_plugin_load(session->context, record, MEMORIES_PLUGIN_TOPOLOGY, record_config(record), error);
    session->topology = topology ? topology : session->topology;
    return topology ? 0 : MEMORIES_FAILED;
}

json_object *session_forgetting(const struct session *session)
{
    if (session->context->purpose.remark)
        return NULL;
    return session->forgetting ? session->forgetting : pending_get(session->record, PENDING_FORGETTING);
}

void session_free(struct session *session)
{
    if (!session)
        return;
    tunnels_free(session->tunnels);
    lease_renewer_free(session->renewer);
    if (session->lease)
        store_lease_release(session->store, session->lease);
    if (session->instance)
        call_close(session->provider, session->instance);
    memories_error_free(session->unopened);
    memories_error_free(session->missing);
    secrets_free(session->secrets);
    json_object_put(session->record);
    json_object_put(session->bootstrapped);
    json_object_put(session->shipped);
    json_object_put(session->shipped_early);
    json_object_put(session->converged);
    json_object_put(session->blank_disks);
    free(session->space_script);
    json_object_put(session->told);
    json_object_put(session->stopped);
    json_object_put(session->warned);
    json_object_put(session->mask);
    json_object_put(session->unseen);
    json_object_put(session->lineages);
    free(session->name);
    admission_clear(&session->admission);
    free(session->id);
    free(session);
}

/* ---- The record ---- */

static int note_changes(struct session *session, json_object *changes, memories_error **error)
{
    if (json_set_all(session->record, changes) || filter_learn(session, NULL))
        return error_no_memory(error);
    if (record_choices(changes))
        admission_learn(&session->admission, session->record);
    return 0;
}

int session_update(struct session *session, json_object *changes, memories_error **error)
{
    AUTO_JSON json_object *owned = changes;
    return FIRST_FAILURE(shared_upload_bundles(session->store, record_config(owned), error),
                         store_deployment_update(session->store, session->id, session->lease->fence, owned, error),
                         note_changes(session, owned, error));
}

int session_set_pending(struct session *session, enum pending work, json_object *value, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    return pending_put(changes, session->record, work, value) ? error_no_memory(error)
                                                              : session_update(session, STEAL(changes), error);
}

int session_put_sources(const struct session *session, json_object *changes)
{
    const struct packing *packing = session->context->packing;
    AUTO_JSON json_object *sources = NULL;
    return sources_merge(pending_get(session->record, PENDING_SOURCES), packing ? packing->sources : NULL, &sources) ||
           (sources && pending_put(changes, session->record, PENDING_SOURCES, json_ref(sources)));
}

int session_refuse_deleted(struct session *session, memories_error **error)
{
    if (!record_has_goal(session->record, "deleted"))
        return 0;
    error_set(error, MEMORIES_CONFLICT, "%s is being deleted", session->id);
    error_hint(error, "finish with: memories delete %s", session->id);
    return MEMORIES_CONFLICT;
}

int session_require_running(struct session *session, memories_error **error)
{
    if (!record_has_goal(session->record, "stopped"))
        return 0;
    error_set(error, MEMORIES_CONFLICT, "%s is stopped", session->id);
    error_hint(error, "start it first: memories start %s", session->id);
    return MEMORIES_CONFLICT;
}

int session_settle(struct session *session, const char *status, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if (record_set_status(changes, status))
        return error_no_memory(error);
    shared_sweep_bundles(session->store);
    lease_renewer_free(STEAL(session->renewer));
    int failed = store_deployment_settle(session->store, session->lease, changes, error);
    if (failed)
        return failed;
    session->lease = NULL;
    return note_changes(session, changes, error);
}

int session_set_goal(struct session *session, const char *goal, const char *status, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if ((goal && record_set_goal(changes, goal)) || record_set_status(changes, status))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

/* ---- The engine ---- */

/* The earlier generations of a recovered deployment are not on record. Their tokens must not be used again. */
static uint32_t generation_floor(json_object *record)
{
    return (uint32_t)json_get_int(record_recovered(record), "generation", 0);
}

static struct engine engine_of(struct session *session)
{
    json_object *rollout = json_get_object(record_spec(session->record), "rollout");
    return (struct engine){ .store = session->store,
                            .deployment = session->id,
                            .fence = session->lease ? session->lease->fence : 0,
                            .provider = session->provider,
                            .instance = session->instance,
                            .environment = &session->environment,
                            .on_event = on_engine_event,
                            .user_data = session,
                            .timeout_ms = session->context->operation_timeout_ms,
                            .consistent_after_ms = session_consistent_after_ms(session),
                            .winds_down = session->winds_down,
                            .forgetting = session_forgetting(session),
                            .unseen = session->lease ? session->unseen : NULL,
                            .patience_ms = session->timeout_ms,
                            .generation_floor = generation_floor(session->record),
                            .losses = session->context->losses,
                            .max_unavailable = session->certificates_ended
                                                   ? 0
                                                   : (uint32_t)json_get_int(rollout, "max_unavailable", 0) };
}

void session_fill_engine(struct session *session)
{
    session->engine = engine_of(session);
}

bool session_type_is(const struct session *session, json_object *resource, const char *trait)
{
    return json_get_bool(engine_type_of(session->provider, json_get_string(resource, "type")), trait, false);
}

bool session_has_seen(const struct session *session)
{
    return session->lease && session->seen_ms && clock_monotonic_ms() - session->seen_ms < SEEN_MS;
}

/* Whoever asks a node has its address from here, so the tunnels learn it here too. Takes `resources` over. */
static json_object *with_tunnels(struct session *session, json_object *resources, memories_error **error)
{
    AUTO_JSON json_object *owned = resources;
    if (!resources || !session->tunnels)
        return STEAL(owned);
    AUTO_JSON json_object *nodes = session_topology_nodes(session, record_spec(session->record), resources);
    int failed = !nodes || tunnels_learn(session->tunnels, nodes, json_get(record_spec(session->record), "redirects"));
    return failed ? error_null(error) : STEAL(owned);
}

json_object *session_recorded(struct session *session, memories_error **error)
{
    return with_tunnels(session, store_resource_list(session->store, session->id, error), error);
}

static void expect_requests(struct session *session)
{
    AUTO_JSON json_object *resources = session->tunnels ? session_recorded(session, NULL) : NULL;
    if (resources)
        tunnels_expect_requests(session->tunnels);
}

json_object *session_refresh(struct session *session, memories_error **error)
{
    if (session_has_seen(session) && !session_forgetting(session))
        return session_recorded(session, error);
    if (reasons[session->reason].has_new_config)
        expect_requests(session);
    session_fill_engine(session);
    int64_t now_ms = clock_monotonic_ms();
    json_object *resources = engine_refresh(&session->engine, error);
    session->seen_ms = resources && session->lease ? now_ms : 0;
    return with_tunnels(session, resources, error);
}

static bool is_running_node(const struct session *session, json_object *resource)
{
    return json_says(resource, "state", "ready") && session_type_is(session, resource, "is_node");
}

bool session_is_cut_off(const struct session *session, json_object *resource)
{
    const char *address = json_get_string(json_get(resource, "outputs"), "address");
    AUTO_FREE char *problem = tunnels_problem(session->tunnels, address);
    return problem && is_running_node(session, resource);
}

bool session_is_cut_off_from_all(const struct session *session, json_object *resources)
{
    size_t running = 0, cut = 0;
    json_each_while(resources, resource, session->tunnels && running == cut) {
        running += is_running_node(session, resource);
        cut += session_is_cut_off(session, resource);
    }
    return running && running == cut;
}

json_object *session_probe(struct session *session, const char *probe, memories_error **error)
{
    struct engine reader = engine_of(session);
    reader.fence = 0;
    reader.probe = probe;
    if (probe)
        expect_requests(session);
    return with_tunnels(session, engine_refresh(&reader, error), error);
}

/* The time in seconds is larger than any earlier generation, so no old token is used again. */
json_object *session_adopt(struct session *session, json_object *desired, json_object *discovered,
                           memories_error **error)
{
    session_fill_engine(session);
    session->engine.generation_floor = (uint32_t)(clock_now_ms() / 1000);
    return engine_adopt(&session->engine, desired, discovered, error);
}

/* ---- Waiting, and giving up ---- */

void session_wait(struct session *session, int64_t ms)
{
    clock_wait(ms, &session->context->cancel);
}

bool session_has_turns(const struct session *session)
{
    return session->topology->ops.topology.status && json_count(record_nodes(session->record)) > 1 &&
           json_get_int(json_get_object(record_spec(session->record), "rollout"), "max_unavailable", 0);
}

bool session_is_out_of_time(const struct session *session)
{
    return session->timeout_ms && clock_monotonic_ms() >= session->began_ms + session->timeout_ms;
}

json_object *session_find_lost(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(session, error);
    AUTO_JSON json_object *lost = json_object_new_object();
    int failed = !resources;
    json_each_while(resources, resource, !failed) {
        const char *node = engine_node_of(session->provider, resource), *state = json_get_string(resource, "state");
        if (node && state && (!strcmp(state, "lost") || !strcmp(state, "broken")))
            failed = json_set_bool(lost, node, true) && error_no_memory(error);
    }
    return failed ? NULL : STEAL(lost);
}

bool session_can_go_on(const struct session *session, const memories_error *error)
{
    int code = memories_error_code(error);
    return error && !error->locks_out && code != MEMORIES_CANCELLED && code != MEMORIES_BUSY &&
           code != MEMORIES_NO_MEMORY && !session_is_out_of_time(session);
}

int session_cancelled(struct session *session, memories_error **error)
{
    if (atomic_load(&session->lease_lost)) {
        store_refresh(session->store, error); /* a shared store knows why */
        return error_set(error, MEMORIES_BUSY, "another process has taken over the work on %s", session->id);
    }
    error_set(error, MEMORIES_CANCELLED, "stopped on request");
    error_deployment_hint(error, "continue with: memories resume %s", session->id);
    return MEMORIES_CANCELLED;
}
