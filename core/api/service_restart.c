/* service_restart.c - one service is restarted, see service_restart.h */
#include "core/api/service_restart.h"

#include <string.h>

#include "core/api/names.h"
#include "core/api/node_command.h"
#include "core/api/turns.h"
#include "core/base/cleanup.h"
#include "core/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/text.h"

static json_object *membership_of(const struct session *session)
{
    return json_get_object(session->record, "membership");
}

static json_object *restart_of(const struct session *session)
{
    return json_get_object(membership_of(session), "restart");
}

static json_object *nodes_of(const struct session *session)
{
    return json_get_array(json_get_object(session->record, "spec"), "nodes");
}

static bool has_service(json_object *services, const char *service)
{
    for (size_t i = 0; i < json_count(services); i++) {
        const char *name = json_get_string(json_object_array_get_idx(services, i), "name");
        if (name && !strcmp(name, service))
            return true;
    }
    return false;
}

static json_object *services_on(json_object *node)
{
    return json_get_array(json_get_object(node, "bootstrap"), "services");
}

/* ---- What can be restarted ---- */

/* The names of the nodes that have it. New reference; NULL: no memory. */
static json_object *find_nodes(const struct session *session, const char *service)
{
    AUTO_JSON json_object *names = json_object_new_array();
    json_object *nodes = nodes_of(session);
    for (size_t i = 0; i < json_count(nodes); i++) {
        json_object *node = json_object_array_get_idx(nodes, i);
        if (has_service(services_on(node), service) && json_add_string(names, json_get_string(node, "name")))
            return NULL;
    }
    return STEAL(names);
}

static int refuse_unknown(const struct session *session, const char *service, json_object *services,
                          memories_error **error)
{
    AUTO_JSON json_object *names = json_object_new_object();
    json_object *spec = json_get_object(session->record, "spec");
    bool failed = !names || (services ? names_add(names, services) : names_add_programs(names, spec));
    AUTO_FREE char *list = failed ? NULL : names_list(names);
    error_set(error, MEMORIES_NOT_FOUND, "%s has no service \"%s\"", session->id, service);
    if (list && *list)
        error_hint(error, "it has: %s", list);
    return MEMORIES_NOT_FOUND;
}

static int refuse(const struct session *session, const char *kind, const struct plugin *plugin, memories_error **error)
{
    error_set(error, MEMORIES_UNSUPPORTED, "%s %s can't restart one service alone", kind, plugin->name);
    error_hint(error, "restart the nodes with all that runs on them: memories restart %s", session->id);
    return MEMORIES_UNSUPPORTED;
}

/* Before anything is on record: whether this machine gets to all of them. */
static int require_entry(struct session *session, json_object *nodes, memories_error **error)
{
    const struct plugin *provider = session->provider;
    if (!provider->ops.provider.enter || !json_get_bool(provider->description, "restarts_services", false))
        return refuse(session, "provider", provider, error);
    int failed = exec_check(session, error);
    for (size_t i = 0; !failed && i < json_count(nodes); i++) {
        const struct node_command command = { .node = json_object_get_string(json_object_array_get_idx(nodes, i)),
                                              .words = (const char *const[]){ "true", NULL },
                                              .doing = "run a program" };
        failed = node_command_run(session, &command, error);
    }
    return failed;
}

/* *nodes: those that have it, as a new reference; NULL for a service that the topology restarts. */
static int require(struct session *session, const char *service, json_object **nodes, memories_error **error)
{
    json_object *services = json_get_array(json_get_object(session->record, "spec"), "services");
    bool is_known = has_service(services, service);
    if (json_get_bool(session->topology->description, "restarts_services", false))
        return is_known ? 0 : refuse_unknown(session, service, services, error);
    if (is_known)
        return refuse(session, "topology", session->topology, error);
    *nodes = find_nodes(session, service);
    if (!*nodes)
        return error_no_memory(error);
    return json_count(*nodes) ? require_entry(session, *nodes, error) : refuse_unknown(session, service, NULL, error);
}

/* ---- The record ---- */

/* Takes `restart` over; NULL: nothing is asked for any more. */
static int record(struct session *session, json_object *restart, memories_error **error)
{
    json_object *known = membership_of(session);
    AUTO_JSON json_object *membership = known ? json_copy(known) : json_object_new_object();
    AUTO_JSON json_object *changes = json_object_new_object();
    if (!restart)
        json_object_object_del(membership, "restart");
    if ((restart && json_set(membership, "restart", restart)) || json_set(changes, "membership", json_ref(membership)))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

int service_restart_record(struct session *session, const char *service, memories_error **error)
{
    AUTO_JSON json_object *nodes = NULL;
    int failed = require(session, service, &nodes, error);
    if (failed)
        return failed;
    char now[CLOCK_TEXT_BYTES];
    clock_format(clock_now_ms(), 1, now);
    AUTO_JSON json_object *restart = json_object_new_object();
    if (json_set_string(restart, "service", service) || json_set_string(restart, "at", now) ||
        (nodes && json_set(restart, "nodes", json_ref(nodes))))
        return error_no_memory(error);
    session_audit(session, "restart", json_ref(restart));
    return record(session, json_ref(restart), error);
}

/* ---- On the nodes ---- */

bool service_restart_is_on_nodes(const struct session *session)
{
    return json_get_array(restart_of(session), "nodes") != NULL;
}

/* Takes the node off the record. */
static int note_done(struct session *session, const char *done, memories_error **error)
{
    AUTO_JSON json_object *restart = json_copy(restart_of(session));
    json_object *left = json_object_new_array(), *nodes = json_get_array(restart_of(session), "nodes");
    int failed = json_set(restart, "nodes", left);
    for (size_t i = 0; !failed && i < json_count(nodes); i++) {
        const char *name = json_object_get_string(json_object_array_get_idx(nodes, i));
        failed = strcmp(name, done) != 0 && json_add_string(left, name);
    }
    return failed ? error_no_memory(error) : record(session, json_ref(restart), error);
}

static int restart_on(struct session *session, const char *node, const char *service, memories_error **error)
{
    AUTO_FREE char *doing = text_format("restart its service %s", service);
    AUTO_FREE char *line = text_format("restarting %s on %s", service, node);
    if (!doing || !line)
        return error_no_memory(error);
    session_say(session, MEMORIES_EVENT_PHASE, "restart", line);
    const struct node_command command = { .node = node, .restart = service, .doing = doing };
    int failed = node_command_run(session, &command, error);
    return failed ? failed : note_done(session, node, error);
}

static int take_turn(struct session *session, json_object *chosen, memories_error **error)
{
    AUTO_FREE char *service = strdup(json_get_string(restart_of(session), "service"));
    int failed = service ? 0 : error_no_memory(error);
    json_object_object_foreach(chosen, node, unused) {
        (void)unused;
        failed = failed ? failed : restart_on(session, node, service, error);
    }
    return failed;
}

/* A node that does not do it is not asked again by whatever comes next: that could never go on. */
static int forget(struct session *session, int failed)
{
    AUTO_ERROR memories_error *ignored = NULL;
    if (failed != MEMORIES_CANCELLED && failed != MEMORIES_BUSY && failed != MEMORIES_TIMEOUT)
        record(session, NULL, &ignored);
    return failed;
}

int service_restart_on_nodes(struct session *session, memories_error **error)
{
    json_object *restart = restart_of(session), *nodes = json_get_array(restart, "nodes");
    if (!nodes)
        return 0;
    /* Some may have gone since it was asked for. */
    AUTO_JSON json_object *all = find_nodes(session, json_get_string(restart, "service"));
    AUTO_JSON json_object *left = json_object_new_array();
    int failed = !all || !left;
    for (size_t i = 0; !failed && i < json_count(all); i++) {
        const char *name = json_object_get_string(json_object_array_get_idx(all, i));
        failed = json_has_string(nodes, name) && json_add_string(left, name);
    }
    if (failed)
        return error_no_memory(error);
    failed = turns_take(session, left, json_count(left) == json_count(all), take_turn, error);
    return failed ? forget(session, failed) : record(session, NULL, error);
}

/* ---- By the topology ---- */

int service_restart_ask(const struct session *session, json_object *request)
{
    json_object *restart = service_restart_is_on_nodes(session) ? NULL : restart_of(session);
    return restart ? json_set(request, "restart", json_ref(restart)) : 0;
}

int service_restart_end(const struct session *session, json_object *changes)
{
    if (!restart_of(session) || service_restart_is_on_nodes(session))
        return 0;
    json_object *membership = json_copy(membership_of(session));
    json_object_object_del(membership, "restart");
    return json_set(changes, "membership", membership);
}
