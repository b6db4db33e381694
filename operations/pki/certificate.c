/*
 * certificate.c - makes X.509 certificates, and judges whether an existing one can stay
 *
 * Their dates follow the time that services on the network tell, once one has told it (true_clock.h): nodes have
 * that time, and this machine's own clock may be wrong.
 */
#include "operations/pki/certificate.h"

#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <time.h>

#include "core/base/true_clock.h"
#include "operations/pki/dates.h"

/* A certificate is valid from this long before its making on, since the clocks of nodes and of this machine may be
 * wrong by that much. */
#define BACKDATE_S (24 * 3600)
/* Certificates whose ends are closer than this were made right after each other. */
#define CLOSE_ENDS_S 60

static bool add_extension(X509 *certificate, X509 *issuer, int kind, const char *value)
{
    X509V3_CTX context;
    X509V3_set_ctx_nodb(&context);
    X509V3_set_ctx(&context, issuer, certificate, NULL, NULL, 0);
    X509_EXTENSION *extension = value ? X509V3_EXT_conf_nid(NULL, &context, kind, value) : NULL;
    bool added = !value || (extension && X509_add_ext(certificate, extension, -1));
    X509_EXTENSION_free(extension);
    return added;
}

/* 128 random bits, positive. */
static bool set_serial(X509 *certificate)
{
    unsigned char bytes[16];
    BIGNUM *number = RAND_bytes(bytes, sizeof bytes) == 1 ? BN_bin2bn(bytes, sizeof bytes, NULL) : NULL;
    bool set = number && BN_to_ASN1_INTEGER(number, X509_get_serialNumber(certificate));
    BN_free(number);
    return set;
}

static bool set_name(X509 *certificate, const char *organisation, const char *common_name)
{
    X509_NAME *name = X509_get_subject_name(certificate);
    return X509_NAME_add_entry_by_txt(name, "O", MBSTRING_UTF8, (const unsigned char *)organisation, -1, -1, 0) &&
           X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_UTF8, (const unsigned char *)common_name, -1, -1, 0);
}

/* The certificate has to be valid for this machine too, even when its clock is behind. */
static bool set_dates(X509 *certificate, int days)
{
    time_t own = (time_t)(clock_now_ms() / 1000), true_time = (time_t)(clock_true_ms() / 1000);
    time_t earlier = own < true_time ? own : true_time;
    return X509_time_adj_ex(X509_getm_notBefore(certificate), 0, -BACKDATE_S, &earlier) &&
           X509_time_adj_ex(X509_getm_notAfter(certificate), days, 0, &true_time);
}

/* Notes when the first certificate ended, because nodes that were created with it may still use it. */
static bool note_first(X509 *certificate, int64_t first_until_ms)
{
    char comment[sizeof DATES_FIRST_UNTIL + CLOCK_TEXT_BYTES] = DATES_FIRST_UNTIL;
    clock_format(first_until_ms, 0, comment + strlen(DATES_FIRST_UNTIL));
    return add_extension(certificate, certificate, NID_netscape_comment, comment);
}

/* The engine sees by a certificate's end that a node needs a new one. So two that are made within the same second must
 * not end together. */
static bool outlast(X509 *certificate, X509 *replaced)
{
    int64_t replaced_s = dates_of(replaced).until_ms / 1000;
    int64_t ahead_s = replaced_s - dates_of(certificate).until_ms / 1000;
    return ahead_s < 0 || ahead_s >= CLOSE_ENDS_S ||
           ASN1_TIME_set(X509_getm_notAfter(certificate), (time_t)(replaced_s + 1));
}

X509 *certificate_make(EVP_PKEY *key, const struct profile *profile, const struct pair *issuer, X509 *replaced,
                       int64_t first_until_ms)
{
    AUTO_X509 X509 *certificate = X509_new();
    X509 *signer = issuer ? issuer->certificate : certificate;
    bool made = certificate && X509_set_version(certificate, X509_VERSION_3) && set_serial(certificate) &&
                set_name(certificate, "memories", profile->common_name) &&
                X509_set_issuer_name(certificate, X509_get_subject_name(signer)) &&
                set_dates(certificate, profile->days) && (!replaced || outlast(certificate, replaced)) &&
                X509_set_pubkey(certificate, key) &&
                add_extension(certificate, signer, NID_basic_constraints, profile->constraints) &&
                add_extension(certificate, signer, NID_key_usage, profile->key_usage) &&
                add_extension(certificate, signer, NID_ext_key_usage, profile->extended_usage) &&
                add_extension(certificate, signer, NID_subject_alt_name, profile->alternative_names) &&
                add_extension(certificate, signer, NID_subject_key_identifier, "hash") &&
                add_extension(certificate, signer, NID_authority_key_identifier, "keyid:always") &&
                (!first_until_ms || note_first(certificate, first_until_ms)) &&
                X509_sign(certificate, issuer ? issuer->key : key, EVP_sha256());
    return made ? STEAL(certificate) : NULL;
}

static bool has_names(X509 *certificate, const char *alternative_names)
{
    X509_EXTENSION *wanted = X509V3_EXT_conf_nid(NULL, NULL, NID_subject_alt_name, alternative_names);
    int at = X509_get_ext_by_NID(certificate, NID_subject_alt_name, -1);
    bool same =
        wanted && at >= 0 &&
        !ASN1_OCTET_STRING_cmp(X509_EXTENSION_get_data(wanted), X509_EXTENSION_get_data(X509_get_ext(certificate, at)));
    X509_EXTENSION_free(wanted);
    return same;
}

enum fitness certificate_fitness(X509 *certificate, EVP_PKEY *key, const struct profile *profile,
                                 const struct pair *issuer)
{
    int64_t now_ms = clock_true_ms();
    if (!certificate || X509_check_private_key(certificate, key) != 1 || dates_of(certificate).until_ms <= now_ms ||
        dates_of(certificate).from_ms > now_ms)
        return CERTIFICATE_UNFIT;
    if (issuer && X509_verify(certificate, X509_get0_pubkey(issuer->certificate)) != 1)
        return CERTIFICATE_UNFIT;
    if (profile->alternative_names && !has_names(certificate, profile->alternative_names))
        return CERTIFICATE_UNFIT;
    int64_t left_ms = dates_of(certificate).until_ms - now_ms;
    return left_ms < profile->renewal_days * INT64_C(86400000) ? CERTIFICATE_DUE : CERTIFICATE_FIT;
}

bool certificate_is_wide(X509 *certificate, const struct profile *profile)
{
    bool serves_only = profile->extended_usage && !strstr(profile->extended_usage, "clientAuth");
    return serves_only && certificate && X509_get_extended_key_usage(certificate) & XKU_SSL_CLIENT;
}
