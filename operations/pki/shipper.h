/*
 * shipper.h - the only identity that receivers accept (docs/shipping.md)
 *
 * It is made for each use and never written down, so nothing can hand it out.
 */
#ifndef OPERATIONS_PKI_SHIPPER_H
#define OPERATIONS_PKI_SHIPPER_H

#include <stdbool.h>

#include <openssl/types.h>

/* As PEM. Begins with zeros. */
struct shipper {
    char *certificate, *key;
};

/* With the authority's key and certificate. false: OpenSSL's errors tell why. */
bool shipper_make(struct shipper *shipper, EVP_PKEY *ca_key, X509 *ca_certificate);
void shipper_clear(struct shipper *shipper);

#endif
