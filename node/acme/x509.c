/* x509.c - reads and writes as much of DER as the gateway needs, see x509.h */
#include "node/acme/x509.h"

#include <nettle/bignum.h>
#include <nettle/ecc-curve.h>
#include <nettle/ecdsa.h>
#include <nettle/sha2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/base64.h"
#include "common/base/clock.h"
#include "common/base/text.h"

#define BLOCK_BYTES_MAX (32 << 10)
#define LONG_LENGTH 0x80
/* The end of a point, or of a modulus with its exponent: these bytes are the same in a public and a private key. */
#define KEY_TAIL_BYTES 32

#define CERTIFICATE_LABEL "BEGIN CERTIFICATE-----"
#define REQUEST_LABEL "CERTIFICATE REQUEST-----"

/* Object identifiers */
#define AUTHORITY_KEY_ID "\x55\x1d\x23"
#define ALTERNATIVE_NAMES "\x55\x1d\x11"
#define EXTENSION_REQUEST "\x2a\x86\x48\x86\xf7\x0d\x01\x09\x0e"
#define EC_PUBLIC_KEY "\x2a\x86\x48\xce\x3d\x02\x01"
#define ECDSA_WITH_SHA256 "\x2a\x86\x48\xce\x3d\x04\x03\x02"
#define P256_BYTES 32

enum { BOOLEAN = 0x01, INTEGER, BIT_STRING, OCTET_STRING, OBJECT_ID = 0x06, UTC_TIME = 0x17, GENERALIZED_TIME };
enum { SEQUENCE = 0x30, SET, KEY_ID = 0x80, DNS_NAME = 0x82, FIELD_0 = 0xa0, FIELD_1, FIELD_3 = 0xa3 };

struct der {
    const uint8_t *at;
    size_t left;
};

/* Decodes the first block whose opening line ends with the label. */
static bool decode(const char *text, const char *label, uint8_t bytes[BLOCK_BYTES_MAX], struct der *der)
{
    const char *begin = strstr(text, label);
    if (!begin)
        return false;
    begin += strlen(label);
    const char *end = strstr(begin, "-----END ");
    der->at = bytes;
    return end && BASE64_COUNT_MAX(end - begin) <= BLOCK_BYTES_MAX &&
           base64_decode(bytes, &der->left, begin, (size_t)(end - begin), BASE64_SPACES);
}

/* Passes the next value if it has this tag. `content` may be NULL, or `der` itself to go into the value. */
static bool take(struct der *der, uint8_t tag, struct der *content)
{
    size_t head = 2;
    if (der->left < head || der->at[0] != tag)
        return false;
    size_t length = der->at[1];
    if (length >= LONG_LENGTH) {
        size_t digits = length - LONG_LENGTH;
        if (digits < 1 || digits > 2 || der->left < head + digits)
            return false;
        for (length = 0; digits--;)
            length = length << 8 | der->at[head++];
    }
    if (length > der->left - head)
        return false;
    const struct der inner = { der->at + head, length };
    *der = (struct der){ inner.at + length, der->left - head - length };
    if (content)
        *content = inner;
    return true;
}

static bool take_time(struct der *der, int64_t *seconds)
{
    struct der time;
    int64_t ms;
    bool has_century = take(der, GENERALIZED_TIME, &time);
    if ((!has_century && !take(der, UTC_TIME, &time)) || time.left != strlen("YYMMDDhhmmssZ") + (has_century ? 2 : 0))
        return false;
    const char *at = (const char *)time.at + (has_century ? 2 : 0);
    const char *century = has_century ? at - 2 : *at < '5' ? "20" : "19";
    const char *text = SHORT_TEXT(CLOCK_TEXT_BYTES, "%.2s%.2s-%.2s-%.2sT%.2s:%.2s:%.3s", century, at, at + 2, at + 4,
                                  at + 6, at + 8, at + 10);
    if (clock_parse(text, &ms))
        return false;
    *seconds = ms / 1000;
    return true;
}

/* Leaves `der` before the subject. */
static bool enter_certificate(struct der *der, struct der *serial, struct validity *validity)
{
    struct der dates;
    if (!take(der, SEQUENCE, der) || !take(der, SEQUENCE, der))
        return false;
    take(der, FIELD_0, NULL); /* version */
    return take(der, INTEGER, serial) && take(der, SEQUENCE, NULL) /* algorithm */ &&
           take(der, SEQUENCE, NULL) /* issuer */ && take(der, SEQUENCE, &dates) &&
           take_time(&dates, &validity->not_before) && take_time(&dates, &validity->not_after) &&
           validity->not_before < validity->not_after;
}

static bool subject_has_key(struct der der, const char *key)
{
    uint8_t bytes[BLOCK_BYTES_MAX];
    struct der public_key, private_key;
    return take(&der, SEQUENCE, NULL) && take(&der, SEQUENCE, &der) && take(&der, SEQUENCE, NULL) /* algorithm */ &&
           take(&der, BIT_STRING, &public_key) && public_key.left >= KEY_TAIL_BYTES &&
           decode(key, "PRIVATE KEY-----", bytes, &private_key) &&
           memmem(private_key.at, private_key.left, public_key.at + public_key.left - KEY_TAIL_BYTES, KEY_TAIL_BYTES);
}

bool x509_read_validity(const char *chain, struct validity *validity)
{
    uint8_t bytes[BLOCK_BYTES_MAX];
    struct der der;
    struct validity of_issuer;
    const char *first = strstr(chain, CERTIFICATE_LABEL);
    for (const char *at = first; at; at = strstr(at + 1, CERTIFICATE_LABEL))
        if (!decode(at, CERTIFICATE_LABEL, bytes, &der) ||
            !enter_certificate(&der, NULL, at == first ? validity : &of_issuer))
            return false;
    return first;
}

/* `der` is before the subject. `list` gets the content of the extension's sequence. */
static bool find_extension(struct der der, const char *id, struct der *list)
{
    struct der found;
    bool has_some = take(&der, SEQUENCE, NULL) && take(&der, SEQUENCE, NULL) /* key */ && take(&der, FIELD_3, &der) &&
                    take(&der, SEQUENCE, &der);
    while (has_some && take(&der, SEQUENCE, list) && take(list, OBJECT_ID, &found)) {
        take(list, BOOLEAN, NULL);
        if (found.left == strlen(id) && !memcmp(found.at, id, found.left))
            return take(list, OCTET_STRING, list) && take(list, SEQUENCE, list);
    }
    return false;
}

char *x509_read_names(const char *chain, char id[X509_ID_BYTES])
{
    uint8_t bytes[BLOCK_BYTES_MAX];
    struct der der, serial, list, item;
    AUTO_BUFFER struct buffer names = { 0 }, joined = { 0 };
    bool is_read =
        decode(chain, CERTIFICATE_LABEL, bytes, &der) && enter_certificate(&der, &serial, &(struct validity){ 0 });
    if (is_read && find_extension(der, AUTHORITY_KEY_ID, &list) && take(&list, KEY_ID, &item)) {
        base64_encode(&joined, item.at, item.left, BASE64_JOSE);
        buffer_add(&joined, ".");
        base64_encode(&joined, serial.at, serial.left, BASE64_JOSE);
    }
    snprintf(id, X509_ID_BYTES, "%s", joined.length && !joined.failed ? joined.data : "");
    if (is_read && find_extension(der, ALTERNATIVE_NAMES, &list))
        while (take(&list, DNS_NAME, &item))
            buffer_printf(&names, "%s%.*s ", names.length ? "" : " ", (int)item.left, (const char *)item.at);
    return buffer_text(&names) ? buffer_take(&names) : NULL;
}

bool x509_chain_fits(const char *chain, const char *key)
{
    uint8_t bytes[BLOCK_BYTES_MAX];
    struct der der;
    struct validity validity;
    return decode(chain, CERTIFICATE_LABEL, bytes, &der) && enter_certificate(&der, NULL, &validity) &&
           subject_has_key(der, key);
}

bool x509_request_fits(const char *request, const char *key)
{
    uint8_t bytes[BLOCK_BYTES_MAX];
    struct der der;
    return decode(request, REQUEST_LABEL, bytes, &der) && take(&der, SEQUENCE, &der) && take(&der, SEQUENCE, &der) &&
           take(&der, INTEGER, NULL) && subject_has_key(der, key);
}

/* Makes one value of all that was written from `begin` on. Returns `begin`. */
static size_t wrap(struct buffer *der, uint8_t tag, size_t begin)
{
    size_t length = der->length - begin, digits = length < LONG_LENGTH ? 0 : length <= UINT8_MAX ? 1 : 2;
    const uint8_t head[] = { tag, (uint8_t)(digits ? LONG_LENGTH + digits : length),
                             (uint8_t)(digits == 2 ? length >> 8 : length), (uint8_t)length };
    if (buffer_extend(der, 2 + digits)) {
        memmove(der->data + begin + 2 + digits, der->data + begin, length);
        memcpy(der->data + begin, head, 2 + digits);
    }
    return begin;
}

/* Returns where the value begins. */
static size_t put(struct buffer *der, uint8_t tag, const void *bytes, size_t count)
{
    size_t begin = der->length;
    buffer_add_bytes(der, bytes, count);
    return wrap(der, tag, begin);
}

static void put_names(struct buffer *der, const char *const *names, size_t count)
{
    size_t attribute = put(der, OBJECT_ID, EXTENSION_REQUEST, strlen(EXTENSION_REQUEST));
    size_t extension = put(der, OBJECT_ID, ALTERNATIVE_NAMES, strlen(ALTERNATIVE_NAMES)), list = der->length;
    for (size_t i = 0; i < count; i++)
        put(der, DNS_NAME, names[i], strlen(names[i]));
    wrap(der, OCTET_STRING, wrap(der, SEQUENCE, list));
    wrap(der, SET, wrap(der, SEQUENCE, wrap(der, SEQUENCE, extension)));
    wrap(der, FIELD_0, wrap(der, SEQUENCE, attribute));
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
    if (!(der->failed |= !ecc_scalar_set(&key, signature.r)))
        ecdsa_sign(&key, NULL, fill_randomly, SHA256_DIGEST_SIZE, bytes, &signature);
    wrap(der, SEQUENCE, put(der, OBJECT_ID, ECDSA_WITH_SHA256, strlen(ECDSA_WITH_SHA256)));
    size_t bits = der->length;
    buffer_add_bytes(der, "", 1); /* no unused bits */
    for (int i = 0; i < 2; i++) {
        size_t count = nettle_mpz_sizeinbase_256_s(i ? signature.s : signature.r);
        nettle_mpz_get_str_256(count, bytes, i ? signature.s : signature.r);
        put(der, INTEGER, bytes, count);
    }
    wrap(der, SEQUENCE, bits + 1);
    wrap(der, BIT_STRING, bits);
    ecc_scalar_clear(&key);
    dsa_signature_clear(&signature);
}

char *x509_write_request(const char *key, const char *const *names, size_t count)
{
    uint8_t bytes[BLOCK_BYTES_MAX];
    struct der in, secret, curve, point; /* RFC 5915 */
    AUTO_BUFFER struct buffer der = { 0 }, text = { 0 };
    if (!decode(key, "BEGIN EC PRIVATE KEY-----", bytes, &in) || !take(&in, SEQUENCE, &in) ||
        !take(&in, INTEGER, NULL) || !take(&in, OCTET_STRING, &secret) || secret.left != P256_BYTES ||
        !take(&in, FIELD_0, &curve) || !take(&in, FIELD_1, &point))
        return NULL;
    put(&der, INTEGER, "", 1);  /* version 0 */
    put(&der, SEQUENCE, "", 0); /* no subject */
    size_t public_key = put(&der, OBJECT_ID, EC_PUBLIC_KEY, strlen(EC_PUBLIC_KEY));
    buffer_add_bytes(&der, curve.at, curve.left);
    wrap(&der, SEQUENCE, public_key);
    buffer_add_bytes(&der, point.at, point.left);
    wrap(&der, SEQUENCE, public_key);
    put_names(&der, names, count);
    wrap(&der, SEQUENCE, 0);
    put_signature(&der, secret);
    wrap(&der, SEQUENCE, 0);
    base64_encode(&text, der.data, der.length, 0);
    return der.failed || text.failed
               ? NULL
               : text_format("-----BEGIN " REQUEST_LABEL "\n%s\n-----END " REQUEST_LABEL "\n", text.data);
}
