/* dates.h - reads from when and until when a certificate is valid */
#ifndef OPERATIONS_PKI_DATES_H
#define OPERATIONS_PKI_DATES_H

#include <openssl/types.h>
#include <stdint.h>

/* How the comment begins in a certificate that replaces another one. */
#define DATES_FIRST_UNTIL "the first one was valid until "

/* In ms since 1970. */
struct dates {
    int64_t from_ms;
    int64_t until_ms;
    int64_t first_until_ms; /* of the first certificate in the row of those that replaced each other; 0: this one */
};

struct dates dates_of(const X509 *certificate);

/* The same of the first certificate in a PEM file, without decoding its key: with OpenSSL 3.0 that is nearly all the
 * time that reading a certificate takes. false: there is none. */
bool dates_read(BIO *file, struct dates *dates);

#endif
