/* x509.c - reads the dates, names and keys of certificates, see x509.h */
#include "node/acme/x509.h"

#include <stdio.h>
#include <string.h>

#include "common/base/base64.h"
#include "common/base/clock.h"
#include "common/base/text.h"
#include "node/acme/der.h"

/* The end of a point, or of a modulus with its exponent: these bytes are the same in a public and a private key. */
#define KEY_TAIL_BYTES 32

#define CERTIFICATE_LABEL "BEGIN CERTIFICATE-----"
#define REQUEST_LABEL "CERTIFICATE REQUEST-----"

static bool take_time(struct der *der, int64_t *seconds)
{
    struct der time;
    int64_t ms;
    bool has_century = der_take(der, DER_GENERALIZED_TIME, &time);
    if ((!has_century && !der_take(der, DER_UTC_TIME, &time)) ||
        time.left != strlen("YYMMDDhhmmssZ") + (has_century ? 2 : 0))
        return false;

    const char *at = (const char *)time.at + (has_century ? 2 : 0);
    const char *implied_century = *at < '5' ? "20" : "19";
    const char *century = has_century ? at - 2 : implied_century;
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
    if (!der_take(der, DER_SEQUENCE, der) || !der_take(der, DER_SEQUENCE, der))
        return false;

    der_take(der, DER_FIELD_0, NULL); /* version */
    return der_take(der, DER_INTEGER, serial) && der_take(der, DER_SEQUENCE, NULL) /* algorithm */ &&
           der_take(der, DER_SEQUENCE, NULL) /* issuer */ && der_take(der, DER_SEQUENCE, &dates) &&
           take_time(&dates, &validity->not_before) && take_time(&dates, &validity->not_after) &&
           validity->not_before < validity->not_after;
}

static bool subject_has_key(struct der der, const char *key)
{
    uint8_t bytes[DER_BYTES_MAX];
    struct der public_key, private_key;
    return der_take(&der, DER_SEQUENCE, NULL) && der_take(&der, DER_SEQUENCE, &der) &&
           der_take(&der, DER_SEQUENCE, NULL) /* algorithm */ && der_take(&der, DER_BIT_STRING, &public_key) &&
           public_key.left >= KEY_TAIL_BYTES && der_from_pem(key, "PRIVATE KEY-----", bytes, &private_key) &&
           memmem(private_key.at, private_key.left, public_key.at + public_key.left - KEY_TAIL_BYTES, KEY_TAIL_BYTES);
}

bool x509_read_validity(const char *chain, struct validity *validity)
{
    uint8_t bytes[DER_BYTES_MAX];
    struct der der;
    struct validity of_issuer;
    const char *first = strstr(chain, CERTIFICATE_LABEL);
    for (const char *at = first; at; at = strstr(at + 1, CERTIFICATE_LABEL))
        if (!der_from_pem(at, CERTIFICATE_LABEL, bytes, &der) ||
            !enter_certificate(&der, NULL, at == first ? validity : &of_issuer))
            return false;
    return first;
}

/* `der` is before the subject. `list` gets the content of the extension's sequence. */
static bool find_extension(struct der der, const char *id, struct der *list)
{
    struct der found;
    bool has_some = der_take(&der, DER_SEQUENCE, NULL) && der_take(&der, DER_SEQUENCE, NULL) /* key */ &&
                    der_take(&der, DER_FIELD_3, &der) && der_take(&der, DER_SEQUENCE, &der);
    while (has_some && der_take(&der, DER_SEQUENCE, list) && der_take(list, DER_OBJECT_ID, &found)) {
        der_take(list, DER_BOOLEAN, NULL);
        if (found.left == strlen(id) && !memcmp(found.at, id, found.left))
            return der_take(list, DER_OCTET_STRING, list) && der_take(list, DER_SEQUENCE, list);
    }
    return false;
}

char *x509_read_names(const char *chain, char id[X509_ID_BYTES])
{
    uint8_t bytes[DER_BYTES_MAX];
    struct der der, serial, list, item;
    AUTO_BUFFER struct buffer names = { 0 }, joined = { 0 };
    bool is_read = der_from_pem(chain, CERTIFICATE_LABEL, bytes, &der) &&
                   enter_certificate(&der, &serial, &(struct validity){ 0 });
    if (is_read && find_extension(der, OID_AUTHORITY_KEY_ID, &list) && der_take(&list, DER_KEY_ID, &item)) {
        base64_encode(&joined, item.at, item.left, BASE64_JOSE);
        buffer_add(&joined, ".");
        base64_encode(&joined, serial.at, serial.left, BASE64_JOSE);
    }

    snprintf(id, X509_ID_BYTES, "%s", joined.length && !joined.failed ? joined.data : "");
    if (is_read && find_extension(der, OID_ALTERNATIVE_NAMES, &list))
        while (der_take(&list, DER_DNS_NAME, &item))
            buffer_printf(&names, "%s%.*s ", names.length ? "" : " ", (int)item.left, (const char *)item.at);
    return buffer_text(&names) ? buffer_take(&names) : NULL;
}

bool x509_chain_fits(const char *chain, const char *key)
{
    uint8_t bytes[DER_BYTES_MAX];
    struct der der;
    struct validity validity;
    return der_from_pem(chain, CERTIFICATE_LABEL, bytes, &der) && enter_certificate(&der, NULL, &validity) &&
           subject_has_key(der, key);
}

bool x509_request_fits(const char *request, const char *key)
{
    uint8_t bytes[DER_BYTES_MAX];
    struct der der;
    return der_from_pem(request, REQUEST_LABEL, bytes, &der) && der_take(&der, DER_SEQUENCE, &der) &&
           der_take(&der, DER_SEQUENCE, &der) && der_take(&der, DER_INTEGER, NULL) && subject_has_key(der, key);
}
