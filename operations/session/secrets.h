/* secrets.h - makes and renews the certificates that the recorded nodes need */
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
/* Sets session->certificates_ended. */
int session_judge_certificates(struct session *session, memories_error **error);

#endif
