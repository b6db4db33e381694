/*
 * sites.h - the keys with which a deployment's gateways get certificates for their sites by ACME (RFC 8555)
 *
 * They are the files of DIRECTORY/sites, named as their references in common/product/sites.h. The key of a set of names
 * stays when the set leaves the configuration, so that a rollback needs no new certificate.
 */
#ifndef OPERATIONS_PKI_SITES_H
#define OPERATIONS_PKI_SITES_H

#include "operations/pki/pki.h"

#define SITES_DIRECTORY "sites"
/* Has the certificate for names that have no other. */
#define SITES_HOLDER "group/memories-gateway"

/* Parts of a spec's `load_balancer`: the sites, and the certificates to order. NULL if it has none. Borrowed. */
json_object *sites_in(json_object *spec);
json_object *sites_orders_in(json_object *spec);

/* Makes the keys and requests that are missing. */
int sites_prepare_keys(struct secrets *secrets, json_object *spec, memories_error **error);
/* Replaces all of them. That includes the account's key, since gateways answer every challenge for its holder. */
int sites_rotate_keys(struct secrets *secrets, json_object *spec, memories_error **error);

#endif
