/* csr.h - writes certificate signing requests (RFC 2986) */
#ifndef NODE_ACME_CSR_H
#define NODE_ACME_CSR_H

#include <stddef.h>

/* Returns a request for these DNS names as a new PEM string. NULL unless the key is an EC PRIVATE KEY of P-256. */
char *csr_write(const char *key, const char *const *names, size_t count);

#endif
