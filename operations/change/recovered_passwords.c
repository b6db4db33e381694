/* recovered_passwords.c - keeps rotated passwords from returning after a recovery, see recovered_passwords.h */
#include "operations/change/recovered_passwords.h"

#include <sys/param.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/backup/restore_record.h"
#include "operations/blueprint/used.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"
#include "operations/session/topology_request.h"
#include "operations/uses/uses.h"

#define GENERATION "password_generation"
#define UNKNOWN (-1)

static bool may_be_outdated(json_object *record)
{
    json_object *spec = record_spec(record);
    return record_recovered(record) && json_get_bool(spec, "accounts", false) && !uses_get(spec, "passwords");
}

static int64_t ask_nodes(struct session *session, json_object *resources)
{
    if (session_refuse_lost_secrets(session, NULL))
        return UNKNOWN;

    AUTO_JSON json_object *status = session_topology_status(session, resources, NULL, NULL);
    bool is_serving = json_says(status, "status", "running") || json_says(status, "status", "degraded");
    return json_get_int(status, GENERATION, is_serving ? 0 : UNKNOWN);
}

int recovered_passwords_note(struct session *session, json_object *resources, memories_error **error)
{
    int64_t generation = may_be_outdated(session->record) ? ask_nodes(session, resources) : UNKNOWN;
    if (generation != UNKNOWN && json_set_int(record_recovered(session->record), GENERATION, generation))
        return error_no_memory(error);
    return 0;
}

/* The latest generation that the recovery, the nodes or a user has seen. */
static int64_t find_generation(struct session *session)
{
    int64_t latest = json_get_int(record_recovered(session->record), GENERATION, UNKNOWN);
    if (latest == UNKNOWN) {
        AUTO_JSON json_object *resources = session_refresh(session, NULL);
        latest = ask_nodes(session, resources);
    }

    AUTO_JSON json_object *users = uses_find_users(session);
    json_each(users, user) {
        json_object *passwords = json_get(uses_get(record_spec(user), "used"), "passwords");
        latest = MAX(latest, json_get_int(json_get(passwords, session->id), "generation", UNKNOWN));
    }
    return latest;
}

int recovered_passwords_supersede(struct session *session, json_object *state, memories_error **error)
{
    int64_t generation = may_be_outdated(session->record) ? find_generation(session) : 0;
    if (generation == UNKNOWN)
        session_printf(session, MEMORIES_EVENT_WARNING, "restore",
                       "%s was recovered with `memories recover` and its nodes do not respond, so the restore sets "
                       "the deployment's original passwords; if the passwords were ever rotated, run afterwards: "
                       "memories rotate %s --passwords",
                       session->id, session->id);
    if (generation <= 0)
        return 0;

    session_printf(session, MEMORIES_EVENT_WARNING, "restore",
                   "the rotated passwords of %s were lost together with its record in the state directory, so "
                   "the restore sets new passwords; afterwards, update the deployments that use this "
                   "deployment, and get the new passwords from `memories env %s`",
                   session->id, session->id);
    return json_set_int(state, RESTORE_PASSWORDS, generation + 1) ? error_no_memory(error) : 0;
}
