/* resources.c - reads a deployment's resources from the store or from the provider, see resources.h */
#include "operations/session/resources.h"

#include "common/base/clock.h"
#include "common/product/rules.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/topology_request.h"
#include "operations/tunnel/tunnels.h"

#define SEEN_MS 10000 /* how long a refresh stays valid */

int session_init_resources(struct session *session)
{
    session->command.unseen = json_object_new_object();
    return session->command.unseen ? 0 : MEMORIES_NO_MEMORY;
}

int64_t session_consistent_after_ms(const struct session *session)
{
    int64_t told_s = json_get_int(session->provider->description, "consistent_after_s", 0);
    return session->context->consistent_after_ms ? session->context->consistent_after_ms : told_s * 1000;
}

/* The earlier generations of a recovered deployment are not on record. Their tokens must not be used again. */
static uint32_t generation_floor(json_object *record)
{
    return (uint32_t)json_get_int(record_recovered(record), "generation", 0);
}

/* Nodes without valid certificates can't work together, so they are all updated at once. */
static uint32_t max_unavailable(const struct session *session)
{
    if (session->command.certificates_ended)
        return 0;

    json_object *rollout = json_get_object(record_spec(session->record), "rollout");
    return (uint32_t)json_get_int(rollout, "max_unavailable", 0);
}

/* Long enough for most reboots. The caller's own time limit replaces it. */
static int64_t unseen_limit_ms(const struct session *session)
{
    enum { LIMIT_MS = 120000 };
    bool applies = later_rule_applies(record_spec(session->record), RULE_LIMIT_SILENT_HOST) &&
                   json_get_bool(session->provider->description, "shares_hosts", false);
    return applies && !session->options.timeout_ms ? LIMIT_MS : 0;
}

struct engine session_engine(struct session *session)
{
    return (struct engine){
        .store = session->store,
        .deployment = session->id,
        .fence = session->lease ? session->lease->fence : 0,
        .provider = session->provider,
        .instance = session->instance,
        .environment = &session->environment,
        .on_event = session_on_engine_event,
        .user_data = session,
        .timeout_ms = session->context->operation_timeout_ms,
        .consistent_after_ms = session_consistent_after_ms(session),
        .winds_down = session->command.winds_down,
        .forgetting = session_forgetting(session),
        .unseen = session->lease ? session->command.unseen : NULL,
        .patience_ms = session->options.timeout_ms,
        .unseen_limit_ms = unseen_limit_ms(session),
        .generation_floor = generation_floor(session->record),
        .losses = session->context->losses,
        .max_unavailable = max_unavailable(session),
    };
}

bool session_has_seen(const struct session *session)
{
    return session->lease && session->command.refreshed_ms &&
           clock_monotonic_ms() - session->command.refreshed_ms < SEEN_MS;
}

void session_mark_stale(struct session *session)
{
    session->command.refreshed_ms = 0;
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
    if (session_traits(session)->has_new_config)
        expect_requests(session);

    struct engine engine = session_engine(session);
    int64_t now_ms = clock_monotonic_ms();
    json_object *resources = engine_refresh(&engine, error);
    session->command.refreshed_ms = resources && session->lease ? now_ms : 0;
    return with_tunnels(session, resources, error);
}

bool session_is_unseen(const struct session *session, json_object *resource)
{
    return resource_is_unseen(resource) || json_get_bool(session->command.unseen, resource_key(resource), false);
}

json_object *session_probe(struct session *session, const char *probe, memories_error **error)
{
    struct engine reader = session_engine(session);
    reader.fence = 0;
    reader.probe = probe;
    if (probe)
        expect_requests(session);
    return with_tunnels(session, engine_refresh(&reader, error), error);
}

json_object *session_find_lost(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(session, error);
    if (!resources)
        return NULL;

    AUTO_JSON json_object *lost = json_object_new_object();
    json_each(resources, resource) {
        const char *node = engine_node_of(session->provider, resource);
        if (node && resource_is_lost_or_broken(resource) && json_set_bool(lost, node, true))
            return error_null(error);
    }
    return STEAL(lost);
}

bool session_type_is(const struct session *session, json_object *resource, const char *trait)
{
    return json_get_bool(engine_type_of(session->provider, resource_type(resource)), trait, false);
}

static bool is_running_node(const struct session *session, json_object *resource)
{
    return resource_state(resource) == RESOURCE_READY && session_type_is(session, resource, "is_node");
}

bool session_is_cut_off(const struct session *session, json_object *resource)
{
    const char *address = json_get_string(resource_outputs(resource), "address");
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
