/* connection.c - keeps a rollback from returning to a login that no longer works, see connection.h */
#include "operations/change/connection.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/session/discover.h"
#include "operations/session/events.h"

static json_object *connection_keys(const struct session *session)
{
    return json_get_array(session->provider->description, "connection_keys");
}

static bool differs(const struct session *session, json_object *release, const char *key)
{
    return !json_equal(json_get(record_config(release), key), json_get(record_config(session->record), key));
}

static bool has_other_connection(const struct session *session, json_object *release)
{
    json_each_string(connection_keys(session), key)
        if (differs(session, release, key))
            return true;
    return false;
}

/* What the provider finds with the configuration of a release or record; NULL: unknown. New reference. */
static json_object *discover_with(struct session *session, json_object *design)
{
    if (session_use_config(session, record_config(design), NULL))
        return NULL;

    AUTO_JSON json_object *answer =
        provider_discover(session->provider, session->instance, &session->environment, NULL, NULL);
    return json_ref(json_get(answer, "resources"));
}

static json_object *address_of(json_object *design, const char *node)
{
    json_object *nodes = json_get(record_choices(design), "nodes");
    return json_get(json_get(nodes, node), "address");
}

/* Nodes that have moved to another address since the release don't count: the rollback moves them back. */
static bool loses_machine(struct session *session, json_object *release)
{
    AUTO_JSON json_object *present = discover_with(session, session->record);
    AUTO_JSON json_object *previous = discover_with(session, release);

    json_each_while(present, resource, previous) {
        const char *node = resource_node(resource);
        bool stays = node && json_equal(address_of(release, node), address_of(session->record, node));
        if (stays && !json_find(previous, "node", node))
            return true;
    }
    return false;
}

static int keep_connection(struct session *session, json_object *release, memories_error **error)
{
    json_each_string(connection_keys(session), key) {
        if (!differs(session, release, key))
            continue;

        json_object *value = json_get(record_config(session->record), key);
        if (!value)
            json_object_object_del(record_config(release), key);
        else if (json_set(record_config(release), key, json_ref(value)))
            return error_no_memory(error);

        session_printf(session, MEMORIES_EVENT_WARNING, "roll back",
                       "config.%s is not rolled back, because with its previous value some nodes can no longer be "
                       "reached",
                       key);
    }
    return 0;
}

int connection_use_release(struct session *session, json_object *release, memories_error **error)
{
    if (has_other_connection(session, release) && loses_machine(session, release)) {
        int failed = keep_connection(session, release, error);
        if (failed)
            return failed;
    }

    return session_use_config(session, record_config(release), error);
}
