/* secrets.h - makes and renews the certificates and tokens that a recorded deployment needs */
#ifndef OPERATIONS_SESSION_SECRETS_H
#define OPERATIONS_SESSION_SECRETS_H

#include "operations/session/session.h"

/* Refuses work that needs certificates, if the deployment was recovered without them. */
int session_refuse_lost_secrets(struct session *session, memories_error **error);
/* secrets_rotation_advance, also for other machines. */
int session_advance_rotation(struct session *session, memories_error **error);
/* secrets_prepare_for, with the public addresses that are reserved for the nodes. */
int session_issue_certificates(struct session *session, json_object *spec, json_object *choices,
                               enum secrets_renewal renewal, memories_error **error);
/* Makes the missing certificates for the nodes of the recorded spec, and renews those that end soon. */
int session_prepare_secrets(struct session *session, memories_error **error);
/* Sets session->command.certificates_ended. */
int session_judge_certificates(struct session *session, memories_error **error);
/* Brings the certificate of a spec's `own_program` up to the addresses that the nodes have on record. */
int session_certify_gateways(struct session *session, memories_error **error);
/* Warns if the machine of one of `nodes` ({name: …}) leaves a key that is still valid. */
void session_warn_of_valid_keys(struct session *session, json_object *nodes);

/* Forgets the tokens that the spec does not name. Until the deployment has worked with it, or is stopped, a roll-back
 * needs them. */
int session_drop_revoked_tokens(struct session *session, memories_error **error);

/* The values for secret_values_put: those of the record, and the generated ones by their references. New reference;
 * NULL without memory. */
json_object *session_secret_values(struct session *session, json_object *record);

#endif
