/* certificate.h - makes X.509 certificates, and judges whether an existing one can stay */
#ifndef OPERATIONS_PKI_CERTIFICATE_H
#define OPERATIONS_PKI_CERTIFICATE_H

#include <openssl/evp.h>
#include <openssl/x509.h>
#include <stdint.h>

#include <memories/memories.h>

#include "common/base/cleanup.h"

DEFINE_CLEANUP(cleanup_x509, X509, X509_free)
DEFINE_CLEANUP(cleanup_pkey, EVP_PKEY, EVP_PKEY_free)
#define AUTO_X509 __attribute__((cleanup(cleanup_x509)))
#define AUTO_PKEY __attribute__((cleanup(cleanup_pkey)))

struct pair {
    EVP_PKEY *key;
    X509 *certificate;
};

struct profile {
    const char *common_name;
    const char *constraints;
    const char *key_usage;
    const char *extended_usage;    /* NULL: none */
    const char *alternative_names; /* NULL: none */
    int days;
    int renewal_days;  /* it is renewed from this many days before its end on */
    bool is_revocable; /* it belongs to one node, and can be revoked when this node leaves */
};

/* Signed by `issuer`, or by itself when that is NULL. It has another end than `replaced`, which may be NULL.
 * first_until_ms: when the first certificate ends in the row of those that it replaces; 0: it is the first itself.
 * Returns NULL when it could not be made; OpenSSL's errors tell why. */
X509 *certificate_make(EVP_PKEY *key, const struct profile *profile, const struct pair *issuer, X509 *replaced,
                       int64_t first_until_ms);

enum fitness {
    CERTIFICATE_UNFIT, /* it has another key, issuer or address, has ended, or is not valid yet */
    CERTIFICATE_DUE,   /* it works, and it is time to renew it */
    CERTIFICATE_FIT
};
enum fitness certificate_fitness(X509 *certificate, EVP_PKEY *key, const struct profile *profile,
                                 const struct pair *issuer);

/* Whether it proves a client although the profile is a server's alone. */
bool certificate_is_wide(X509 *certificate, const struct profile *profile);

/* ---- revocation.c: the certificate revocation list (CRL) of a deployment ----
 *
 * The list is a file beside the secrets, in PEM. It exists only for deployments whose nodes read it. Its number grows
 * with each change, so that the number tells whether a node has the present list. */

#define REVOCATION_FILE "revoked.crl"
/* The list has to fit into a cloud's user data, beside everything else. */
#define REVOCATION_ENTRIES_MAX 128
/* So many of the certificates that a node had before its present one are revoked with it. */
#define REVOCATION_FORMER_MAX 7

/* In all functions `directory` holds the secrets, and `name` is that of a pair in it: "nodes/node1". */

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
