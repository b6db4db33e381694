/*
 * x509.h - reads certificates (RFC 5280) and signing requests (RFC 2986), as PEM
 *
 * No signature is checked: a chain comes from the authority by TLS, or from a peer with an HMAC.
 */
#ifndef NODE_ACME_X509_H
#define NODE_ACME_X509_H

#include <stddef.h>
#include <stdint.h>

#define X509_ID_BYTES 128

/* Seconds since 1970. */
struct validity {
    int64_t not_before, not_after;
};

/* Reads the dates of the chain's first certificate. False if there is none, or if any is broken. */
bool x509_read_validity(const char *chain, struct validity *validity);

/* Returns the first certificate's names of DNS as a new string, such as " a.test b.test ". `id` is that of RFC 9773,
 * section 4.1, or empty. NULL: no memory. */
char *x509_read_names(const char *chain, char id[X509_ID_BYTES]);

/* Whether the chain or request is for this private key, which has to include its public key, as OpenSSL writes those of
 * EC and RSA. */
bool x509_chain_fits(const char *chain, const char *key);
bool x509_request_fits(const char *request, const char *key);

#endif
