/* csr.c - encodes and signs a request, see csr.h */
#include "node/acme/csr.h"

#include <nettle/bignum.h>
#include <nettle/ecc-curve.h>
#include <nettle/ecdsa.h>
#include <nettle/sha2.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/base64.h"
#include "common/base/text.h"
#include "node/acme/der.h"

#define P256_BYTES 32

static void put_names(struct buffer *der, const char *const *names, size_t count)
{
    size_t attribute = der_put(der, DER_OBJECT_ID, OID_EXTENSION_REQUEST, strlen(OID_EXTENSION_REQUEST));
    size_t extension = der_put(der, DER_OBJECT_ID, OID_ALTERNATIVE_NAMES, strlen(OID_ALTERNATIVE_NAMES));
    size_t list = der->length;
    for (size_t i = 0; i < count; i++)
        der_put(der, DER_DNS_NAME, names[i], strlen(names[i]));

    der_wrap(der, DER_OCTET_STRING, der_wrap(der, DER_SEQUENCE, list));
    der_wrap(der, DER_SET, der_wrap(der, DER_SEQUENCE, der_wrap(der, DER_SEQUENCE, extension)));
    der_wrap(der, DER_FIELD_0, der_wrap(der, DER_SEQUENCE, attribute));
}

static void fill_randomly(void *unused, size_t count, uint8_t *bytes)
{
    arc4random_buf(bytes, count);
}

/* Adds the algorithm, and the signature of all that is there. */
static void put_signature(struct buffer *der, struct der secret)
{
    uint8_t bytes[P256_BYTES + 1];
    struct sha256_ctx hash;
    struct ecc_scalar key;
    struct dsa_signature signature;

    sha256_init(&hash);
    sha256_update(&hash, der->length, (const uint8_t *)der->data);
    sha256_digest(&hash, SHA256_DIGEST_SIZE, bytes);

    dsa_signature_init(&signature);
    ecc_scalar_init(&key, nettle_get_secp_256r1());
    nettle_mpz_set_str_256_u(signature.r, secret.left, secret.at);
    der->failed |= !ecc_scalar_set(&key, signature.r);
    if (!der->failed)
        ecdsa_sign(&key, NULL, fill_randomly, SHA256_DIGEST_SIZE, bytes, &signature);

    der_wrap(der, DER_SEQUENCE, der_put(der, DER_OBJECT_ID, OID_ECDSA_WITH_SHA256, strlen(OID_ECDSA_WITH_SHA256)));
    size_t bits = der->length;
    buffer_add_bytes(der, "", 1); /* no unused bits */
    for (int i = 0; i < 2; i++) {
        size_t count = nettle_mpz_sizeinbase_256_s(i ? signature.s : signature.r);
        nettle_mpz_get_str_256(count, bytes, i ? signature.s : signature.r);
        der_put(der, DER_INTEGER, bytes, count);
    }
    der_wrap(der, DER_SEQUENCE, bits + 1);
    der_wrap(der, DER_BIT_STRING, bits);

    ecc_scalar_clear(&key);
    dsa_signature_clear(&signature);
}

char *csr_write(const char *key, const char *const *names, size_t count)
{
    uint8_t bytes[DER_BYTES_MAX];
    struct der in, secret, curve, point; /* RFC 5915 */
    AUTO_BUFFER struct buffer der = { 0 }, text = { 0 };
    if (!der_from_pem(key, "BEGIN EC PRIVATE KEY-----", bytes, &in) || !der_take(&in, DER_SEQUENCE, &in) ||
        !der_take(&in, DER_INTEGER, NULL) || !der_take(&in, DER_OCTET_STRING, &secret) || secret.left != P256_BYTES ||
        !der_take(&in, DER_FIELD_0, &curve) || !der_take(&in, DER_FIELD_1, &point))
        return NULL;

    der_put(&der, DER_INTEGER, "", 1);  /* version 0 */
    der_put(&der, DER_SEQUENCE, "", 0); /* no subject */
    size_t public_key = der_put(&der, DER_OBJECT_ID, OID_EC_PUBLIC_KEY, strlen(OID_EC_PUBLIC_KEY));
    buffer_add_bytes(&der, curve.at, curve.left);
    der_wrap(&der, DER_SEQUENCE, public_key);
    buffer_add_bytes(&der, point.at, point.left);
    der_wrap(&der, DER_SEQUENCE, public_key);
    put_names(&der, names, count);
    der_wrap(&der, DER_SEQUENCE, 0);

    put_signature(&der, secret);
    der_wrap(&der, DER_SEQUENCE, 0);

    base64_encode(&text, der.data, der.length, 0);
    if (der.failed || text.failed)
        return NULL;
    return text_format("-----BEGIN CERTIFICATE REQUEST-----\n%s\n-----END CERTIFICATE REQUEST-----\n", text.data);
}
