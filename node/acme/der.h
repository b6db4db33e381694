/* der.h - reads and writes the subset of DER that certificates, keys and signing requests need */
#ifndef NODE_ACME_DER_H
#define NODE_ACME_DER_H

#include <stddef.h>
#include <stdint.h>

#include "common/base/buffer.h"

#define DER_BYTES_MAX (32 << 10)

/* Object identifiers */
#define OID_AUTHORITY_KEY_ID "\x55\x1d\x23"
#define OID_ALTERNATIVE_NAMES "\x55\x1d\x11"
#define OID_EXTENSION_REQUEST "\x2a\x86\x48\x86\xf7\x0d\x01\x09\x0e"
#define OID_EC_PUBLIC_KEY "\x2a\x86\x48\xce\x3d\x02\x01"
#define OID_ECDSA_WITH_SHA256 "\x2a\x86\x48\xce\x3d\x04\x03\x02"

enum der_tag {
    DER_BOOLEAN = 0x01,
    DER_INTEGER = 0x02,
    DER_BIT_STRING = 0x03,
    DER_OCTET_STRING = 0x04,
    DER_OBJECT_ID = 0x06,
    DER_UTC_TIME = 0x17,
    DER_GENERALIZED_TIME = 0x18,
    DER_SEQUENCE = 0x30,
    DER_SET = 0x31,
    DER_KEY_ID = 0x80,
    DER_DNS_NAME = 0x82,
    DER_FIELD_0 = 0xa0,
    DER_FIELD_1 = 0xa1,
    DER_FIELD_3 = 0xa3,
};

/* The bytes that remain to be read. */
struct der {
    const uint8_t *at;
    size_t left;
};

/* Decodes the first PEM block whose opening line ends with the label. `der` then points into `bytes`. */
bool der_from_pem(const char *text, const char *label, uint8_t bytes[DER_BYTES_MAX], struct der *der);

/* Consumes the next value if it has this tag. `content` may be NULL, or `der` itself to descend into the value. */
bool der_take(struct der *der, uint8_t tag, struct der *content);

/* Appends a value, and returns its offset. */
size_t der_put(struct buffer *der, uint8_t tag, const void *bytes, size_t count);

/* Makes one value of all bytes from the offset `begin` on. Returns `begin`. */
size_t der_wrap(struct buffer *der, uint8_t tag, size_t begin);

#endif
