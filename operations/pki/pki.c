/*
 * pki.c - the certificate authority of a deployment, and what it signs
 *
 * Certificates are X.509v3 (RFC 5280) with EC P-256 keys. A node's certificate serves both sides of TLS: etcd's JSON
 * gateway dials its own port with it, and peers dial each other. Where nodes are clients of nobody, it is a server's
 * alone. A group's is on many nodes and opens none of them.
 */
#include "operations/pki/pki.h"

#include <openssl/bio.h>
#include <openssl/crypto.h>
#include <openssl/decoder.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <unistd.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/true_clock.h"
#include "operations/pki/certificate.h"
#include "operations/pki/secrets.h"

/* The authority has to outlive what it signs: it is renewed, with its key, before the remaining time is too short. */
#define CA_DAYS 3650
#define LEAF_DAYS 825
/* Renewal begins a third of the lifetime before the end. One command in nine months is enough to avoid an outage. */
#define LEAF_RENEWAL_DAYS 275
#define DAY_MS INT64_C(86400000)

static void pair_clear(struct pair *pair)
{
    EVP_PKEY_free(pair->key);
    X509_free(pair->certificate);
    *pair = (struct pair){ 0 };
}
#define AUTO_PAIR __attribute__((cleanup(pair_clear)))

static int openssl_error(const char *doing, const char *whose, memories_error **error)
{
    char words[256];
    unsigned long code = ERR_peek_last_error();
    ERR_error_string_n(code, words, sizeof words);
    error_set(error, MEMORIES_FAILED, "can't %s of %s", doing, whose);
    if (code)
        error_cause(error, "%s", words);
    return MEMORIES_FAILED;
}

/* ---- Files ---- */

/* DIRECTORY/NAME.SUFFIX */
static char *path_of(const struct secrets *secrets, const char *name, const char *suffix)
{
    return text_format("%s/%s.%s", secrets->directory, name, suffix);
}

/* The file, opened, or NULL: a missing file is not an error here. */
static BIO *open_existing(const struct secrets *secrets, const char *name, const char *suffix)
{
    AUTO_FREE char *path = path_of(secrets, name, suffix);
    return path ? BIO_new_file(path, "r") : NULL;
}

static EVP_PKEY *read_key(const struct secrets *secrets, const char *name)
{
    KEEP_OPENSSL_ERRORS;
    /* PEM_read_bio_PrivateKey tries every kind of key that there is, which takes three times as long. */
    EVP_PKEY *key = NULL;
    AUTO_STREAM BIO *file = open_existing(secrets, name, "key");
    OSSL_DECODER_CTX *decoder =
        file ? OSSL_DECODER_CTX_new_for_pkey(&key, "PEM", "PrivateKeyInfo", "EC", EVP_PKEY_KEYPAIR, NULL, NULL) : NULL;
    if (decoder)
        OSSL_DECODER_from_bio(decoder, file);
    OSSL_DECODER_CTX_free(decoder);
    return key;
}

static X509 *read_certificate(const struct secrets *secrets, const char *name)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_STREAM BIO *file = open_existing(secrets, name, "crt");
    return file ? PEM_read_bio_X509(file, NULL, NULL, NULL) : NULL;
}

static struct pair read_pair(const struct secrets *secrets, const char *name)
{
    return (struct pair){ read_key(secrets, name), read_certificate(secrets, name) };
}

static int write_key(const struct secrets *secrets, const char *name, EVP_PKEY *key, memories_error **error)
{
    AUTO_FREE char *path = path_of(secrets, name, "key");
    AUTO_STREAM BIO *memory = BIO_new(BIO_s_mem());
    return memory && PEM_write_bio_PrivateKey(memory, key, NULL, NULL, 0, NULL, NULL)
               ? secrets_write_stream(path, memory, error)
               : openssl_error("write the key", name, error);
}

static int write_certificate(const struct secrets *secrets, const char *name, X509 *certificate, memories_error **error)
{
    AUTO_FREE char *path = path_of(secrets, name, "crt");
    AUTO_STREAM BIO *memory = BIO_new(BIO_s_mem());
    return memory && PEM_write_bio_X509(memory, certificate) ? secrets_write_stream(path, memory, error)
                                                             : openssl_error("write the certificate", name, error);
}

/* ---- Pairs ---- */

/* The authority of a recovered deployment may be known by its certificate alone. */
static int no_authority(const struct secrets *secrets, const char *name, memories_error **error)
{
    error_set(error, MEMORIES_UNSUPPORTED,
              "%s has no matching certificate, and the key to sign a new certificate is not on this machine", name);
    error_where(error, "%s", secrets->directory);
    error_hint(error,
               "copy ca.key to that directory from the machine that created %s, or replace the certificate "
               "authority, with downtime: memories rotate %s --ca",
               secrets->deployment, secrets->deployment);
    return MEMORIES_UNSUPPORTED;
}

static bool is_to_renew(X509 *certificate, const struct profile *profile, enum secrets_renewal renewal)
{
    return renewal == RENEW_ALL || renewal == RENEW_NODES ||
           (renewal == RENEW_WIDE && certificate_is_wide(certificate, profile));
}

/* Whether an authority that was replaced has signed it. */
static bool is_foreign(X509 *certificate, const struct pair *issuer)
{
    return issuer && certificate && X509_verify(certificate, X509_get0_pubkey(issuer->certificate)) != 1;
}

/* The renewal that applies to pairs which do not belong to one node alone. */
static enum secrets_renewal shared_renewal(enum secrets_renewal renewal)
{
    return renewal == RENEW_NODES ? RENEW_NOTHING : renewal;
}

/* When the first certificate ends in the row that `replaced` is the last of; 0: there is none. While another authority
 * takes the place of one that is lost, nodes have certificates that may be unknown here: they live as long. */
static int64_t first_until_ms(const struct secrets *secrets, const struct profile *profile, X509 *replaced)
{
    int64_t first_ms = replaced ? dates_of(replaced).first_until_ms : 0;
    if (!replaced && secrets_rotation(secrets) == ROTATION_AT_ONCE)
        return clock_true_ms() + profile->days * DAY_MS;
    return !replaced || first_ms ? first_ms : dates_of(replaced).until_ms;
}

/* Makes key and certificate before the first is written, so that the time with only one new file is short. */
static int make_pair(const struct secrets *secrets, const char *name, const struct profile *profile,
                     const struct pair *issuer, struct pair *pair, memories_error **error)
{
    bool is_new_key = !pair->key;
    if (is_new_key && !(pair->key = EVP_EC_gen("P-256")))
        return openssl_error("generate the key", name, error);
    AUTO_X509 X509 *replaced = pair->certificate;
    pair->certificate =
        certificate_make(pair->key, profile, issuer, replaced, first_until_ms(secrets, profile, replaced));
    if (!pair->certificate)
        return openssl_error("create the certificate", name, error);
    int failed = is_new_key ? write_key(secrets, name, pair->key, error) : 0;
    return failed ? failed : write_certificate(secrets, name, pair->certificate, error);
}

/* Reads key and certificate NAME, or makes them when they do not fit. An existing key is kept unless it is to be
 * renewed. */
static int obtain_pair(const struct secrets *secrets, const char *name, const struct profile *profile,
                       const struct pair *issuer, enum secrets_renewal renewal, struct pair *pair,
                       memories_error **error)
{
    bool can_sign = !issuer || issuer->key;
    *pair = read_pair(secrets, name);
    enum fitness fitness =
        pair->key ? certificate_fitness(pair->certificate, pair->key, profile, issuer) : CERTIFICATE_UNFIT;
    bool renews =
        can_sign && (is_to_renew(pair->certificate, profile, renewal) || is_foreign(pair->certificate, issuer) ||
                     revocation_has(secrets->directory, pair->certificate));
    if (!renews && (fitness == CERTIFICATE_FIT || (fitness == CERTIFICATE_DUE && !can_sign)))
        return 0;
    if (!can_sign)
        return no_authority(secrets, name, error);
    if (renews)
        EVP_PKEY_free(STEAL(pair->key));
    bool is_remembered = profile->is_revocable && pair->certificate;
    int failed = is_remembered ? revocation_remember(secrets->directory, name, pair->certificate, error) : 0;
    return failed ? failed : make_pair(secrets, name, profile, issuer, pair, error);
}

/* ---- Who gets one ---- */

static bool is_word(const char *text, size_t length, const char *word)
{
    return length == strlen(word) && !strncmp(text, word, length);
}

/* "DNS:node1,DNS:localhost,IP:127.0.0.1,IP:10.0.0.1". addresses: of IP or DNS, with commas between them. */
static char *alternative_names(const char *name, const char *addresses)
{
    struct buffer text = { 0 };
    buffer_printf(&text, "DNS:%s,DNS:localhost,IP:127.0.0.1", name);
    for (const char *at = addresses; *at;) {
        size_t length = strcspn(at, ",");
        bool is_ip = memchr(at, ':', length) || strspn(at, "0123456789.") == length;
        if (length && !is_word(at, length, "127.0.0.1") && !is_word(at, length, "localhost") && !is_word(at, length, name))
            buffer_printf(&text, ",%s:%.*s", is_ip ? "IP" : "DNS", (int)length, at);
        at += length + (at[length] == ',');
    }
    return buffer_take(&text);
}

static int obtain_holder(const struct secrets *secrets, const char *holder, const char *addresses,
                         const struct pair *ca, enum secrets_renewal renewal, memories_error **error)
{
    const struct holder_kind *kind = holder_kind_of(holder);
    const char *name = kind ? holder + strlen(kind->prefix) : holder;
    if (!kind || !holder_is_name(name))
        return error_set(error, MEMORIES_INVALID, "\"%s\" is not a valid name for a node", name);
    AUTO_FREE char *names = alternative_names(name, addresses);
    AUTO_FREE char *file = text_format("%s/%s", kind->directory, name);
    if (!names || !file)
        return error_no_memory(error);
    bool is_shared = !strcmp(kind->directory, "groups");
    const struct profile profile = { .common_name = name,
                                     .constraints = "critical,CA:FALSE",
                                     .key_usage = "critical,digitalSignature",
                                     .extended_usage = kind->extended_usage,
                                     .alternative_names = names,
                                     .days = LEAF_DAYS,
                                     .renewal_days = LEAF_RENEWAL_DAYS,
                                     .is_revocable = !is_shared };
    AUTO_PAIR struct pair pair = { 0 };
    return obtain_pair(secrets, file, &profile, ca, is_shared ? shared_renewal(renewal) : renewal, &pair, error);
}

bool secrets_have_authority(const struct secrets *secrets)
{
    return secrets_have_file(secrets, "ca.crt") && secrets_have_file(secrets, "ca.key");
}

bool secrets_lack_authority(const struct secrets *secrets)
{
    return secrets_have_file(secrets, "ca.crt") && !secrets_have_file(secrets, "ca.key");
}

/* Makes the next authority, unless an earlier run has made it. */
static int make_next(const struct secrets *secrets, const struct profile *authority, memories_error **error)
{
    AUTO_PAIR struct pair next = read_pair(secrets, "next");
    if (next.key && certificate_fitness(next.certificate, next.key, authority, NULL) != CERTIFICATE_UNFIT)
        return 0;
    AUTO_PAIR struct pair successor = { .certificate = read_certificate(secrets, "ca") };
    return make_pair(secrets, "next", authority, NULL, &successor, error);
}

/* Reads the authority during a rotation, in which it is not renewed. */
static int rotate_authority(const struct secrets *secrets, enum rotation step, const struct profile *authority,
                            struct pair *ca, memories_error **error)
{
    bool is_first = step == ROTATION_TRUST || step == ROTATION_AT_ONCE;
    int failed =
        FIRST_FAILURE(is_first ? make_next(secrets, authority, error) : 0, rotation_settle(secrets, step, error));
    if (failed)
        return failed;
    *ca = read_pair(secrets, "ca");
    return ca->certificate ? 0 : openssl_error("read the certificate", "ca", error);
}

static int obtain_all(const struct secrets *secrets, const char *const *holders, const char *const *addresses,
                      size_t count, enum secrets_renewal renewal, struct pair *ca, memories_error **error)
{
    AUTO_FREE char *ca_name =
        text_format("%.58s CA", secrets->deployment); /* a common name has at most 64 characters */
    if (!ca_name)
        return error_no_memory(error);
    const struct profile authority = { .common_name = ca_name,
                                       .constraints = "critical,CA:TRUE,pathlen:0",
                                       .key_usage = "critical,keyCertSign,cRLSign",
                                       .days = CA_DAYS,
                                       .renewal_days = LEAF_DAYS };
    const struct profile client = { .common_name = "memories-client",
                                    .constraints = "critical,CA:FALSE",
                                    .key_usage = "critical,digitalSignature",
                                    .extended_usage = "clientAuth",
                                    .days = LEAF_DAYS,
                                    .renewal_days = LEAF_RENEWAL_DAYS };
    AUTO_PAIR struct pair client_pair = { 0 };
    enum rotation step = secrets_rotation(secrets);
    int failed = 0;
    if (step == ROTATION_AT_ONCE || (step >= ROTATION_TRUST && secrets_have_file(secrets, "ca.key")))
        failed = rotate_authority(secrets, step, &authority, ca, error);
    else if (!secrets_lack_authority(secrets))
        failed = obtain_pair(secrets, "ca", &authority, NULL, RENEW_NOTHING, ca, error);
    else if (!(ca->certificate = read_certificate(secrets, "ca")))
        failed = openssl_error("read the certificate", "ca", error);
    if (!failed)
        failed = obtain_pair(secrets, "client", &client, ca, shared_renewal(renewal), &client_pair, error);
    for (size_t i = 0; !failed && i < count; i++)
        failed = obtain_holder(secrets, holders[i], addresses[i], ca, renewal, error);
    return failed;
}

int secrets_renew(struct secrets *secrets, const char *const *holders, const char *const *addresses, size_t count,
                  enum secrets_renewal renewal, memories_error **error)
{
    KEEP_OPENSSL_ERRORS;
    int failed = secrets_make_directories(secrets, error);
    AUTO_PAIR struct pair ca = { 0 };
    if (!failed)
        failed = obtain_all(secrets, holders, addresses, count, renewal, &ca, error);
    secrets_forget(secrets); /* cached files may be renewed now */
    return failed;
}

int secrets_renew_holder(struct secrets *secrets, const char *holder, const char *addresses,
                         enum secrets_renewal renewal, memories_error **error)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_PAIR struct pair ca = read_pair(secrets, "ca");
    int failed = ca.key && ca.certificate ? obtain_holder(secrets, holder, addresses, &ca, renewal, error)
                                          : no_authority(secrets, holder, error);
    secrets_forget(secrets);
    return failed;
}

size_t secrets_authorities(struct secrets *secrets)
{
    static const char begin[] = "-----BEGIN CERTIFICATE-----";
    const char *text = secrets_get(secrets, "secret:ca/certificate", NULL, NULL);
    size_t count = 0;
    for (const char *at = text; at && (at = strstr(at, begin)); at += strlen(begin))
        count++;
    return count;
}

int secrets_make_shipper(struct secrets *secrets, struct shipper *shipper, memories_error **error)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_PAIR struct pair ca = read_pair(secrets, "ca");
    if (!ca.key || !ca.certificate)
        return no_authority(secrets, "the client that uploads files to the nodes", error);
    return shipper_make(shipper, ca.key, ca.certificate) ? 0
                                                         : openssl_error("create the certificate", "shipper", error);
}

/* ---- Revocation ---- */

int secrets_prepare_revocations(struct secrets *secrets, memories_error **error)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_PAIR struct pair ca = read_pair(secrets, "ca");
    bool is_only = secrets_authorities(secrets) == 1;
    /* Without the authority's key the list stays as it is. */
    int failed = ca.key && ca.certificate ? revocation_prepare(secrets->directory, &ca, is_only, error) : 0;
    secrets_forget(secrets);
    return failed;
}

int secrets_revoke(struct secrets *secrets, const char *node, memories_error **error)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_FREE char *name = text_format("nodes/%s", node);
    if (!name)
        return error_no_memory(error);
    AUTO_X509 X509 *certificate = holder_is_name(node) ? read_certificate(secrets, name) : NULL;
    if (!certificate)
        return 0;
    AUTO_PAIR struct pair ca = read_pair(secrets, "ca");
    int failed = ca.key && ca.certificate ? revocation_add(secrets->directory, name, certificate, &ca, error)
                                          : openssl_error("read the key", "ca", error);
    secrets_forget(secrets);
    return failed;
}

/* ---- Validity ---- */

/* The name of a certificate's file, without ".crt". New string; NULL: the reference is not to a certificate. */
static char *certificate_name(const char *reference)
{
    AUTO_FREE char *file = secrets_file_of(reference);
    char *suffix = file ? strstr(file, ".crt") : NULL;
    if (!suffix || strcmp(suffix, ".crt"))
        return NULL;
    *suffix = '\0';
    return STEAL(file);
}

bool secrets_dates(const struct secrets *secrets, const char *reference, struct dates *dates)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_FREE char *name = certificate_name(reference);
    AUTO_STREAM BIO *file = name ? open_existing(secrets, name, "crt") : NULL;
    return file && dates_read(file, dates);
}

bool secrets_validity(const struct secrets *secrets, const char *reference, struct validity *validity)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_FREE char *name = certificate_name(reference);
    AUTO_X509 X509 *certificate = name ? read_certificate(secrets, name) : NULL;
    if (certificate)
        *validity = (struct validity){ .dates = dates_of(certificate),
                                       .is_client = X509_check_purpose(certificate, X509_PURPOSE_SSL_CLIENT, 0) == 1,
                                       .is_revoked = revocation_has(secrets->directory, certificate) };
    return certificate != NULL;
}
