/* server_secrets.h - the tokens and the gateways' certificate of a deployment that runs the Memories Server */
#ifndef OPERATIONS_SESSION_SERVER_SECRETS_H
#define OPERATIONS_SESSION_SERVER_SECRETS_H

#include "operations/session/session.h"

/* Brings the gateways' certificate up to the addresses that the nodes have on record. */
int server_secrets_certify(struct session *session, enum secrets_renewal renewal, memories_error **error);

/* Forgets the tokens that the spec does not name. Until the deployment has worked with it, or is stopped, a roll-back
 * needs them. */
int server_secrets_drop_revoked(struct session *session, memories_error **error);

/* The values for secret_values_put: those of the record, and the server's and the sites' by their references. New
 * reference; NULL without memory. */
json_object *server_secrets_values(struct session *session, json_object *record);

#endif
