/* reservation.c - reserves public addresses before their nodes are created, see create.h */
#include "operations/realize/create.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/graph.h"
#include "core/store/resource.h"
#include "operations/converge/run.h"
#include "operations/session/addresses.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"

/* A desired state that creates the missing addresses, and changes nothing that exists. */
struct reservation {
    json_object *wanted, *there; /* {key: resource} */
    json_object *desired;        /* array */
    json_object *others;         /* {key: resource} of the recorded ones that are not in `desired` */
    json_object *seen;           /* {key: true} */
    bool is_due;
};

static void reservation_clear(struct reservation *reservation)
{
    json_object_put(reservation->wanted);
    json_object_put(reservation->there);
    json_object_put(reservation->desired);
    json_object_put(reservation->others);
    json_object_put(reservation->seen);
}

/* Adds a resource. If it has to be created, what it depends on is added too. */
static int add_needed(const char *key, void *user_data)
{
    struct reservation *reservation = user_data;
    json_object *wanted = json_get(reservation->wanted, key), *present = json_get(reservation->there, key);
    if (!wanted || json_get(reservation->seen, key))
        return 0;
    if (json_set_bool(reservation->seen, key, true))
        return MEMORIES_NO_MEMORY;
    json_object_object_del(reservation->others, key);
    if (resource_state(present) == RESOURCE_READY)
        return json_add(reservation->desired, json_ref(present));
    reservation->is_due = true;
    int failed = graph_each_dependency(wanted, add_needed, reservation);
    return failed ? failed : json_add(reservation->desired, json_ref(wanted));
}

static int plan(struct reservation *reservation, json_object *wanted, json_object *recorded, json_object *holders)
{
    *reservation = (struct reservation){ .wanted = json_index(wanted, "key"),
                                         .there = json_index(recorded, "key"),
                                         .others = json_index(recorded, "key"),
                                         .desired = json_object_new_array(),
                                         .seen = json_object_new_object() };
    int failed = !reservation->wanted || !reservation->there || !reservation->others;
    json_each_member(holders, node, key) {
        failed = failed || add_needed(json_object_get_string(key), reservation);
    }
    return failed;
}

int reservation_make(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *holders = static_ips_holders(record_choices(session->record));
    if (!holders || !json_object_object_length(holders))
        return holders ? 0 : error_no_memory(error);
    AUTO_JSON json_object *recorded = session_refresh(session, error);
    if (!recorded)
        return MEMORIES_FAILED;
    __attribute__((cleanup(reservation_clear))) struct reservation reservation;
    if (plan(&reservation, record_resources(session->record), recorded, holders))
        return error_no_memory(error);
    int failed = 0;
    if (reservation.is_due) {
        session_say(session, MEMORIES_EVENT_PHASE, "reserve", "reserving the public addresses");
        failed = session_run_engine_except(session, reservation.desired, false,
                                           &(struct engine_exceptions){ .keys = reservation.others }, error);
        if (!failed)
            failed = static_ips_check(session, holders, error);
    }
    /* Also if none was missing: the refresh may have found one whose creation was interrupted. */
    return failed ? failed : session_prepare_secrets(session, error);
}

int reservation_make_for_new_nodes(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    if (!recorded)
        return MEMORIES_FAILED;
    AUTO_JSON json_object *holders = static_ips_holders(record_choices(session->record));
    AUTO_JSON json_object *present = json_index(recorded, "node");
    if (!holders || !present)
        return error_no_memory(error);
    json_each_member(holders, node, key) {
        if (!json_get(present, node))
            return reservation_make(session, error);
    }
    return 0;
}
