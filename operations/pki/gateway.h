/*
 * gateway.h - the certificate of a deployment's gateways
 *
 * A node's own certificate is made before the node, when a cloud has not told its public address yet. This one is made
 * afterwards, so that clients can check the address at which they reach a gateway. It proves no client.
 */
#ifndef OPERATIONS_PKI_GATEWAY_H
#define OPERATIONS_PKI_GATEWAY_H

#include "operations/pki/pki.h"

/* Makes or renews it as that of this group, at the latest with the client's. Its addresses and DNS names stay as long
 * as all of these are among them. */
int gateway_prepare(struct secrets *secrets, const char *group, json_object *addresses, enum secrets_renewal renewal,
                    memories_error **error);

/* Why a certificate of the user's is not PEM with the key that belongs to it; NULL if it is. */
const char *gateway_site_fault(const char *pem);
/* Of its first certificate; all 0 if it has none. */
struct dates gateway_site_dates(const char *pem);
/* The first of these names that it does not cover, or NULL. A wildcard is covered only by the same wildcard. */
const char *gateway_site_lacks(const char *pem, json_object *names);

#endif
