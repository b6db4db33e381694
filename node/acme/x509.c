/* x509.c - reads as much of DER as the gateway needs, see x509.h */
#include "node/acme/x509.h"

#include <stdio.h>
#include <string.h>

#include "common/base/base64.h"
#include "common/base/clock.h"

#define BLOCK_BYTES_MAX (32 << 10)
#define LONG_LENGTH 0x80
/* The end of a point, or of a modulus with its exponent: these bytes are the same in a public and a private key. */
#define KEY_TAIL_BYTES 32

#define CERTIFICATE_LABEL "BEGIN CERTIFICATE-----"

enum tag {
    INTEGER = 0x02,
    BIT_STRING = 0x03,
    UTC_TIME = 0x17,
    GENERALIZED_TIME = 0x18,
    SEQUENCE = 0x30,
    EXPLICIT_VERSION = 0xa0
};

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
static bool take(struct der *der, enum tag tag, struct der *content)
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
    char text[CLOCK_TEXT_BYTES];
    int64_t ms;
    bool has_century = take(der, GENERALIZED_TIME, &time);
    if ((!has_century && !take(der, UTC_TIME, &time)) || time.left != strlen("YYMMDDhhmmssZ") + (has_century ? 2 : 0))
        return false;
    const char *at = (const char *)time.at + (has_century ? 2 : 0);
    const char *century = has_century ? at - 2 : *at < '5' ? "20" : "19";
    snprintf(text, sizeof text, "%.2s%.2s-%.2s-%.2sT%.2s:%.2s:%.3s", century, at, at + 2, at + 4, at + 6, at + 8,
             at + 10);
    if (clock_parse(text, &ms))
        return false;
    *seconds = ms / 1000;
    return true;
}

/* Leaves `der` before the subject. */
static bool enter_certificate(struct der *der, struct validity *validity)
{
    struct der dates;
    if (!take(der, SEQUENCE, der) || !take(der, SEQUENCE, der))
        return false;
    take(der, EXPLICIT_VERSION, NULL);
    return take(der, INTEGER, NULL) && take(der, SEQUENCE, NULL) /* algorithm */ &&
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
            !enter_certificate(&der, at == first ? validity : &of_issuer))
            return false;
    return first;
}

bool x509_chain_fits(const char *chain, const char *key)
{
    uint8_t bytes[BLOCK_BYTES_MAX];
    struct der der;
    struct validity validity;
    return decode(chain, CERTIFICATE_LABEL, bytes, &der) && enter_certificate(&der, &validity) &&
           subject_has_key(der, key);
}

bool x509_request_fits(const char *request, const char *key)
{
    uint8_t bytes[BLOCK_BYTES_MAX];
    struct der der;
    return decode(request, "CERTIFICATE REQUEST-----", bytes, &der) && take(&der, SEQUENCE, &der) &&
           take(&der, SEQUENCE, &der) && take(&der, INTEGER, NULL) && subject_has_key(der, key);
}
