/* old_keys.c - ends the keys of nodes that leave, see release.h */
#include "operations/realize/release.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/certificates.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"
#include "operations/shared/shared.h"

bool old_keys_can_be_revoked(const struct session *session)
{
    json_object *resources = record_resources(session->record);
    return secrets_have_authority(session->secrets) && certificates_are_used(resources) &&
           certificates_are_changeable(session->provider, resources);
}

bool old_keys_are_revoked(const struct session *session)
{
    return secrets_revocations_are_read(record_spec(session->record)) && secrets_have_authority(session->secrets);
}

int old_keys_revoke(struct session *session, json_object *nodes, memories_error **error)
{
    if (!old_keys_are_revoked(session))
        return 0;
    json_each_member(nodes, name, unused) {
        AUTO_ERROR memories_error *problem = NULL;
        int failed = secrets_revoke(session->secrets, name, &problem);
        /* A full list must not keep a lost node from being replaced. old_keys_settle warns of its key. */
        if (failed && failed != MEMORIES_QUOTA)
            return error_move(error, STEAL(problem));
    }
    return shared_save_secrets(session->store, error);
}

int old_keys_settle(struct session *session, json_object *left, memories_error **error)
{
    session_warn_of_valid_keys(session, left);
    if (!old_keys_are_revoked(session))
        return 0;
    session_say(session, MEMORIES_EVENT_PHASE, "revoke",
                "the other nodes will get a rolling restart, so that they reject the keys of the removed nodes");
    return session_prepare_secrets(session, error);
}

json_object *old_keys_unaware_nodes(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_refresh(session, error);
    if (!recorded)
        return NULL;
    AUTO_JSON json_object *wanted = json_index(record_resources(session->record), "key");
    AUTO_JSON json_object *nodes = json_object_new_object();
    int failed = !wanted || !nodes;
    json_each_while(recorded, present, !failed) {
        const char *node = resource_node(present);
        int64_t number = certificates_list_number(json_get(wanted, resource_key(present)));
        if (node && resource_state(present) == RESOURCE_READY && certificates_list_number(present) != number)
            failed = json_set_bool(nodes, node, true);
    }
    return failed ? error_null(error) : STEAL(nodes);
}
