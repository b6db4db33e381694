/* services.c - memories_services_get: the services that the topology runs, or else the programs of the nodes */
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/api/outcome.h"
#include "operations/node/units.h"
#include "operations/session/filter.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/session/wait.h"
#include "operations/status/programs.h"

#define TRIES 3
#define ELECTION_MS 60000
#define PAUSE_MS 500

/* ---- Programs as services ---- */

/* {node: {program's name: program}}. New reference. */
static json_object *index_programs(json_object *programs)
{
    AUTO_JSON json_object *by_node = json_object_new_object();
    json_each_while(programs, program, by_node) {
        const char *node = json_get_string(program, "node"), *name = json_get_string(program, "name");
        if (node && name && json_set(json_ensure_object(by_node, node), name, json_ref(program)))
            return NULL;
    }
    return STEAL(by_node);
}

static int add_one(json_object *service, const char *key, bool counts)
{
    return json_set_int(service, key, json_get_int(service, key, 0) + counts);
}

/* program: as the provider or the node tells it. If that is NULL, it counts as running on a healthy member. */
static int count_replica(json_object *services, const char *name, json_object *program, json_object *member)
{
    json_object *service = json_ensure_object(services, name);
    const char *state = json_get_string(program, "state");
    bool runs =
        state ? !strcmp(state, "running") && !program_is_in_trouble(program) : json_get_bool(member, "healthy", false);
    AUTO_FREE char *trouble = program_is_in_trouble(program) ? program_describe(program, false) : NULL;
    return json_set_string(service, "name", name) || add_one(service, "replicas", !program_is_finished(program)) ||
           add_one(service, "running", runs) || (trouble && json_set_string(service, "message", trouble));
}

static int judge(json_object *service, bool is_stopped)
{
    long long replicas = json_get_int(service, "replicas", 0), running = json_get_int(service, "running", 0);
    AUTO_FREE char *degraded = text_format("degraded (%lld of %lld)", running, replicas);
    const char *status = is_stopped || !replicas ? "stopped" : running == replicas ? "running" : degraded;
    return !degraded || json_fill(service, JSON_TEXT("status", status), JSON_NEW("addresses", json_object_new_array()));
}

/* The services of the nodes' bootstraps, in the form of a topology's. status: the topology's. New reference. */
static json_object *describe_programs(json_object *spec, json_object *status, json_object *programs)
{
    AUTO_JSON json_object *by_node = index_programs(programs);
    AUTO_JSON json_object *members = json_index(json_get_array(status, "members"), "name");
    AUTO_JSON json_object *services = json_object_new_object(), *list = json_object_new_array();
    const char *whole = json_get_string(status, "status");
    int failed = !by_node || !members || !services;
    json_each_while(json_get_array(spec, "nodes"), node, !failed) {
        const char *host = json_get_string(node, "name");
        json_each_while(json_get_array(json_get_object(node, "bootstrap"), "services"), service, !failed) {
            const char *name = json_get_string(service, "name");
            failed = count_replica(services, name, json_get(json_get(by_node, host), name), json_get(members, host));
        }
    }
    if (failed)
        return NULL;
    json_each_member(services, name, service)
        if (judge(service, text_equals(whole, "stopped")) || json_add(list, json_ref(service)))
            return NULL;
    return STEAL(list);
}

static json_object *list_programs(struct session *session, json_object *resources, json_object *status,
                                  memories_error **error)
{
    AUTO_JSON json_object *programs = units_are_used(session) ? units_ask(session, resources, status, 0, NULL, NULL)
                                                              : programs_ask(session, resources, 0, NULL);
    AUTO_JSON json_object *services = describe_programs(record_spec(session->record), status, programs);
    if (json_count(services))
        return STEAL(services);
    if (!services)
        return error_null(error);
    error_set(error, MEMORIES_UNSUPPORTED, "topology %s has no services", session->topology->name);
    error_hint(error, "run `memories status %s` to see the deployment's nodes", session->id);
    return NULL;
}

/* ---- The call ---- */

/* A status that knows the services. A cluster that is only degraded, as during an election, is asked again. */
static json_object *ask_status(struct session *session, json_object *resources, memories_error **error)
{
    AUTO_WAIT struct wait wait = wait_at_most(session, ELECTION_MS);
    for (int tries = 1;; tries++) {
        AUTO_JSON json_object *status = session_topology_status(session, resources, NULL, error);
        if (!json_get_bool(status, "services_unknown", false))
            return STEAL(status);
        if (tries == TRIES || wait_is_over(&wait) || !json_says(status, "status", "degraded")) {
            error_set(error, MEMORIES_TRANSIENT, "can't determine the services of %s right now", session->id);
            if (json_get_string(status, "message"))
                error_cause(error, "%s", json_get_string(status, "message"));
            error_hint(error, "check the status with: memories status %s", session->id);
            return NULL;
        }
        if (wait_pause(&wait, PAUSE_MS, error))
            return NULL;
    }
}

memories_services *memories_services_get(memories_context *context, const char *id, memories_error **error)
{
    context_begin(context);
    AUTO_SESSION struct session *session = session_find(context, id, error);
    if (!session)
        return NULL;
    AUTO_JSON json_object *resources = session_refresh(session, error);
    AUTO_JSON json_object *status = ask_status(session, resources, error);
    json_object *services = json_ref(json_get_array(status, "services"));
    if (status && !services)
        services = list_programs(session, resources, status, error);
    return services ? services_new(filter_document(session, services), error) : NULL;
}
