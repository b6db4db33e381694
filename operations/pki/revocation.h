/*
 * revocation.h - the certificate revocation list (CRL) of a deployment
 *
 * The list is a file beside the secrets, in PEM. It exists only for deployments whose nodes read it. Its number grows
 * with each change, so that the number tells whether a node has the present list.
 */
#ifndef OPERATIONS_PKI_REVOCATION_H
#define OPERATIONS_PKI_REVOCATION_H

#include <memories/memories.h>

#include "operations/pki/certificate.h"

#define REVOCATION_FILE "revoked.crl"
/* The list has to fit into a cloud's user data, beside everything else. */
#define REVOCATION_ENTRIES_MAX 128
/* So many of the certificates that a node had before its present one are revoked with it. */
#define REVOCATION_FORMER_MAX 7

/* In all functions `directory` holds the secrets, and `name` is that of a pair in it: "nodes/node1". */

/* The number of the list; 0 if there is none, -1 if it can't be read. */
int64_t revocation_number(const char *directory);
bool revocation_has(const char *directory, X509 *certificate);

/* To be called before `certificate` is replaced. It stays valid, so it has to be revoked when its node leaves. */
int revocation_remember(const char *directory, const char *name, X509 *certificate, memories_error **error);

/* Writes an empty list if there is none. If only `authority` is trusted, a list that another one has signed is emptied:
 * nobody accepts these certificates any more. */
int revocation_prepare(const char *directory, const struct pair *authority, bool is_only_authority,
                       memories_error **error);

/* Adds `certificate` and those that were remembered for `name`. The list is on disk when this returns. Returns
 * MEMORIES_QUOTA, and changes nothing, if they don't fit. */
int revocation_add(const char *directory, const char *name, X509 *certificate, const struct pair *authority,
                   memories_error **error);

#endif
