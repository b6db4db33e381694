/* membership.c - which nodes a deployment has had, and has after an update, see membership.h */
#include "operations/change/membership.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

/* Adds `name` to {name: names}, with the nodes that exist when it joins, itself last. */
static int note_joined(json_object *joined, json_object *present, const char *name)
{
    return json_set_bool(present, name, true) || json_set_new(joined, name, json_keys(present));
}

/* "joined" after an update to the nodes of `wanted`: without those that leave, and with those that come. A replaced
 * node leaves and comes. A node that an unfinished change has not brought into the cluster still comes. */
static json_object *joined_after(struct session *session, json_object *wanted, json_object *replaced,
                                 json_object *listed)
{
    json_object *before = choice_nodes(record_choices(session->record));
    json_object *earlier = json_get_object(record_membership(session->record), "joined");
    AUTO_JSON json_object *joined = json_object_new_object();
    AUTO_JSON json_object *present = json_object_new_object();
    AUTO_JSON json_object *again = json_name_set(replaced, NULL);
    int failed = joined && present && again ? 0 : MEMORIES_NO_MEMORY;
    if (failed || !wanted)
        return failed ? NULL : STEAL(joined);
    json_each_member(wanted, name, unused) {
        bool is_member = json_object_object_get_ex(before, name, NULL) && (!listed || json_has_string(listed, name));
        if (is_member && !json_get(again, name)) {
            json_object *known = json_get(earlier, name);
            failed = failed || json_set_bool(present, name, true) || (known && json_set(joined, name, json_ref(known)));
        }
    }
    json_each_member(wanted, other, nothing) {
        if (!json_get(present, other))
            failed = failed || note_joined(joined, present, other);
    }
    return failed ? NULL : STEAL(joined);
}

json_object *membership_choices(struct session *session, memories_error **error)
{
    json_object *going = json_get_object(record_membership(session->record), "going");
    AUTO_JSON json_object *choices = json_ref(record_choices(session->record));
    if (!going)
        return STEAL(choices);
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    AUTO_JSON json_object *there = json_index(recorded, "node"), *all = json_copy(choices);
    if (!recorded)
        return NULL;
    int failed = !there || !all;
    json_each_member(going, name, choice) {
        if (json_get(there, name) && !json_get(choice_nodes(all), name))
            failed = failed || json_set(choice_nodes(all), name, json_ref(choice));
    }
    return failed ? error_null(error) : STEAL(all);
}

/* "going" after the update: {name: choice} of the nodes that are not in `wanted`. */
static json_object *going_after(json_object *choices, json_object *wanted)
{
    AUTO_JSON json_object *going = json_object_new_object();
    json_each_member(choice_nodes(choices), name, choice)
        if (!json_get(wanted, name) && json_set(going, name, json_ref(choice)))
            return NULL;
    return STEAL(going);
}

/* As long as no node has come or left, those of the first deployment are those that there are. */
static json_object *founders_of(json_object *record)
{
    json_object *known = json_get_array(record_membership(record), "founders");
    return known ? json_ref(known) : json_keys(choice_nodes(record_choices(record)));
}

json_object *membership_after(struct session *session, const struct update *update, json_object *earlier,
                              json_object *wanted, json_object *listed)
{
    AUTO_JSON json_object *membership = json_object_new_object();
    AUTO_JSON json_object *going = going_after(earlier, wanted);
    if (!going || json_set_new(membership, "founders", founders_of(session->record)) ||
        json_set_new(membership, "joined", joined_after(session, wanted, update->replaced, listed)) ||
        (json_object_object_length(going) && json_set(membership, "going", json_ref(going))))
        return NULL;
    return STEAL(membership);
}

bool membership_has_same_joined(json_object *membership, json_object *other)
{
    return json_same_members(json_get_object(membership, "joined"), json_get_object(other, "joined"));
}

/* ---- Which nodes a cluster counts as its members ---- */

/* Nobody can ask a cluster that has never worked, nor without a client's key, which a recovered one may lack. */
static bool can_ask(struct session *session)
{
    const struct plugin *topology = session->topology;
    return topology->ops.topology.status && json_get_bool(topology->description, "lists_members", false) &&
           record_has_worked(session->record) && secrets_get(session->secrets, "secret:client/key", NULL, NULL);
}

static bool adds_nodes(const struct session *session, json_object *spec)
{
    json_object *present = choice_nodes(record_choices(session->record));
    json_each(json_get_array(spec, "nodes"), node)
        if (!json_get(present, json_get_string(node, "name")))
            return true;
    return false;
}

int member_list_ask(struct session *session, const struct update *update, json_object *spec, json_object **listed,
                    memories_error **error)
{
    const struct plugin *topology = session->topology;
    json_object *replacing = pending_get(session->record, PENDING_REPLACING);
    *listed = NULL;
    if (!can_ask(session) || !(update->replaced || adds_nodes(session, spec)))
        return 0;
    if (json_count(replacing) && !update->replaced && !update->former_spec) {
        /* The node may have left the cluster already, and can't come back with the data that it has. */
        error_set(error, MEMORIES_CONFLICT, "no node can join %s before the replacement of %s is finished", session->id,
                  json_string_at(replacing, 0));
        error_hint(error, "finish the replacement with: memories resume %s", session->id);
        return MEMORIES_CONFLICT;
    }
    AUTO_JSON json_object *answer = NULL;
    AUTO_JSON json_object *request = session_refreshed_request(session, "join", error);
    if (!request || !json_count(json_get_array(request, "nodes")))
        return request ? 0 : MEMORIES_FAILED;
    AUTO_ERROR memories_error *problem = NULL;
    int failed = call_document(topology, &session->environment, "status", request, &answer, &problem);
    *listed = json_ref(json_get_array(answer, "listed"));
    /* After memories_recover the client's certificate may be missing. The change itself makes it. */
    return failed && failed != MEMORIES_NOT_FOUND ? error_move(error, STEAL(problem)) : 0;
}
