/* dates.c - reads from when and until when a certificate is valid, see dates.h */
#include "operations/pki/dates.h"

#include <openssl/asn1t.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <pthread.h>
#include <string.h>
#include <time.h>

#include "common/base/clock.h"
#include "common/base/fnv.h"

/* Of a PEM file's beginning, which has the first certificate. */
#define TEXT_BYTES_MAX 16384
#define REMEMBERED 2048

static int64_t time_ms(const ASN1_TIME *time)
{
    struct tm parts;
    return ASN1_TIME_to_tm(time, &parts) ? (int64_t)timegm(&parts) * 1000 : 0;
}

static int64_t first_until_ms(const X509_EXTENSIONS *extensions)
{
    ASN1_IA5STRING *comment = X509V3_get_d2i(extensions, NID_netscape_comment, NULL, NULL);
    size_t length = strlen(DATES_FIRST_UNTIL);
    char text[CLOCK_TEXT_BYTES] = "";
    int64_t first_ms = 0;
    if (comment && (size_t)comment->length > length && (size_t)comment->length < length + sizeof text &&
        !memcmp(comment->data, DATES_FIRST_UNTIL, length))
        memcpy(text, comment->data + length, (size_t)comment->length - length);
    ASN1_IA5STRING_free(comment);
    return *text && !clock_parse(text, &first_ms) ? first_ms : 0;
}

struct dates dates_of(const X509 *certificate)
{
    return (struct dates){ .from_ms = time_ms(X509_get0_notBefore(certificate)),
                           .until_ms = time_ms(X509_get0_notAfter(certificate)),
                           .first_until_ms = first_until_ms(X509_get0_extensions(certificate)) };
}

/* ---- The outline of a certificate (RFC 5280, 4.1): what has the type ANY is not looked into ---- */

typedef struct {
    ASN1_INTEGER *version;
    ASN1_TYPE *serial, *algorithm, *issuer;
    X509_VAL *validity;
    ASN1_TYPE *subject, *key;
    ASN1_BIT_STRING *issuer_id, *subject_id;
    X509_EXTENSIONS *extensions;
} signed_part;

typedef struct {
    signed_part *part;
    ASN1_TYPE *algorithm, *signature;
} outline;

/* clang-format off */
ASN1_SEQUENCE(signed_part) = {
    ASN1_EXP_OPT(signed_part, version, ASN1_INTEGER, 0),
    ASN1_SIMPLE(signed_part, serial, ASN1_ANY),
    ASN1_SIMPLE(signed_part, algorithm, ASN1_ANY),
    ASN1_SIMPLE(signed_part, issuer, ASN1_ANY),
    ASN1_SIMPLE(signed_part, validity, X509_VAL),
    ASN1_SIMPLE(signed_part, subject, ASN1_ANY),
    ASN1_SIMPLE(signed_part, key, ASN1_ANY),
    ASN1_IMP_OPT(signed_part, issuer_id, ASN1_BIT_STRING, 1),
    ASN1_IMP_OPT(signed_part, subject_id, ASN1_BIT_STRING, 2),
    ASN1_EXP_SEQUENCE_OF_OPT(signed_part, extensions, X509_EXTENSION, 3),
} static_ASN1_SEQUENCE_END(signed_part)

ASN1_SEQUENCE(outline) = {
    ASN1_SIMPLE(outline, part, signed_part),
    ASN1_SIMPLE(outline, algorithm, ASN1_ANY),
    ASN1_SIMPLE(outline, signature, ASN1_ANY),
} static_ASN1_SEQUENCE_END(outline)

static bool decode(BIO *file, struct dates *dates)
/* clang-format on */
{
    unsigned char *bytes = NULL;
    long count = 0;
    if (!PEM_bytes_read_bio(&bytes, &count, NULL, PEM_STRING_X509, file, NULL, NULL))
        return false;
    const unsigned char *at = bytes;
    outline *certificate = (outline *)ASN1_item_d2i(NULL, &at, count, ASN1_ITEM_rptr(outline));
    OPENSSL_free(bytes);
    if (!certificate)
        return false;
    *dates = (struct dates){ .from_ms = time_ms(certificate->part->validity->notBefore),
                             .until_ms = time_ms(certificate->part->validity->notAfter),
                             .first_until_ms = first_until_ms(certificate->part->extensions) };
    ASN1_item_free((ASN1_VALUE *)certificate, ASN1_ITEM_rptr(outline));
    return true;
}

/* Each status asks for the same few, and decoding them would be a tenth of its work. So the dates of a text are
 * remembered by its hash. */
bool dates_read(BIO *file, struct dates *dates)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static struct known {
        uint64_t hash;
        struct dates dates;
    } remembered[REMEMBERED];
    char text[TEXT_BYTES_MAX];
    int bytes = BIO_read(file, text, sizeof text);
    if (bytes <= 0)
        return false;
    uint64_t hash = fnv1a_64(FNV1A_64_START, text, (size_t)bytes);
    pthread_mutex_lock(&lock);
    struct known known = remembered[hash % REMEMBERED];
    pthread_mutex_unlock(&lock);
    if (known.hash != hash) {
        if (BIO_reset(file) < 0 || !decode(file, &known.dates))
            return false;
        known.hash = hash;
        pthread_mutex_lock(&lock);
        remembered[hash % REMEMBERED] = known;
        pthread_mutex_unlock(&lock);
    }
    *dates = known.dates;
    return true;
}
