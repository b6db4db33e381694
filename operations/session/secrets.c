/* secrets.c - the certificates of a session's nodes, see secrets.h */
#include "operations/session/secrets.h"

#include <string.h>

#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/true_clock.h"
#include "operations/blueprint/certificates.h"
#include "operations/session/server_secrets.h"
#include "operations/session/static_ips.h"
#include "operations/shared/shared.h"

/* Whether there is a client's certificate, or one can be signed. */
static bool has_client(struct session *session)
{
    return secrets_get(session->secrets, "secret:ca/certificate", NULL, NULL) &&
           (!secrets_lack_authority(session->secrets) ||
            secrets_get(session->secrets, "secret:client/key", NULL, NULL));
}

static bool was_recovered_without(struct session *session)
{
    const char *known = json_get_string(record_recovered(session->record), "secrets");
    return known && !strcmp(known, "lost");
}

/* Making others in their place would lock us out of nodes that have the old ones, unless all get them at once. */
int session_refuse_lost_secrets(struct session *session, memories_error **error)
{
    AUTO_FREE char *directory = context_secrets_directory(session->context, session->id);
    if (!was_recovered_without(session) || secrets_rotation(session->secrets) == ROTATION_AT_ONCE ||
        has_client(session))
        return 0;
    error_set(error, MEMORIES_UNSUPPORTED, "the certificates of %s are lost, which was recovered without them",
              session->id);
    error_hint(
        error,
        "copy %s from the machine that deployed it, or give all nodes new ones, with a pause: memories rotate %s --ca",
        directory ? directory : "the secrets", session->id);
    return MEMORIES_UNSUPPORTED;
}

/* With expired certificates, or with those of two authorities, the cluster never gets healthy between turns, so all
 * nodes are updated at once. */
int session_judge_certificates(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    session->certificates_ended = secrets_rotation(session->secrets) == ROTATION_AT_ONCE ||
                                  certificates_end_ms(session->secrets, recorded) <= clock_true_ms();
    return recorded ? 0 : MEMORIES_FAILED;
}

static int record_renewal(struct session *session, json_object *resources, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    session_say(session, MEMORIES_EVENT_PHASE, "renew", "renewing the nodes' certificates");
    return record_set_resources(changes, json_ref(resources)) ? error_no_memory(error)
                                                              : session_update(session, STEAL(changes), error);
}

int session_issue_certificates(struct session *session, json_object *spec, json_object *choices,
                               enum secrets_renewal renewal, memories_error **error)
{
    AUTO_JSON json_object *completed = static_ips_choices(session, choices, error);
    int failed = completed ? secrets_prepare_for(session->secrets, spec, completed, renewal, error) : MEMORIES_FAILED;
    return failed ? failed : shared_save_secrets(session->store, error);
}

int session_advance_rotation(struct session *session, memories_error **error)
{
    int failed = secrets_rotation_advance(session->secrets, error);
    return failed ? failed : shared_save_secrets(session->store, error);
}

int session_prepare_secrets(struct session *session, memories_error **error)
{
    json_object *resources = record_resources(session->record);
    bool renewed = false, rotates = secrets_rotation(session->secrets) == ROTATION_KEYS;
    int failed = session_refuse_lost_secrets(session, error);
    if (!failed)
        failed = session_issue_certificates(session, record_spec(session->record), record_choices(session->record),
                                            rotates ? RENEW_ALL : RENEW_NOTHING, error);
    if (!failed)
        failed = server_secrets_certify(session, rotates ? RENEW_ALL : RENEW_NOTHING, error);
    if (!failed && rotates)
        failed = session_advance_rotation(session, error);
    if (!failed)
        failed = certificates_date(session->provider, session->secrets, resources, &renewed, error);
    if (!failed && renewed)
        failed = record_renewal(session, resources, error);
    return failed ? failed : session_judge_certificates(session, error);
}
