/* certificate.h - makes X.509 certificates, and judges whether an existing one can stay */
#ifndef OPERATIONS_PKI_CERTIFICATE_H
#define OPERATIONS_PKI_CERTIFICATE_H

#include <openssl/evp.h>
#include <openssl/x509.h>
#include <stdbool.h>
#include <stdint.h>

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

#endif
