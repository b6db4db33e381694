/*
 * revocation.c - the certificate revocation list of a deployment (RFC 5280, section 5), see certificate.h
 *
 *     DIRECTORY/revoked.crl         the list
 *     DIRECTORY/nodes/NAME.former   the certificates that a node had before, the latest one first
 */
#include "operations/pki/certificate.h"

#include <errno.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/true_clock.h"
#include "operations/pki/secrets.h"

DEFINE_CLEANUP(free_list, X509_CRL, X509_CRL_free)
#define AUTO_LIST __attribute__((cleanup(free_list)))

DEFINE_CLEANUP(free_time, ASN1_TIME, ASN1_TIME_free)
#define AUTO_TIME __attribute__((cleanup(free_time)))

/* ---- Reading ---- */

static char *list_path(const char *directory)
{
    return text_format("%s/" REVOCATION_FILE, directory);
}

/* *list stays NULL if there is none. A damaged list is an error: an empty one in its place would let old keys in. */
static int read_list(const char *directory, X509_CRL **list, memories_error **error)
{
    AUTO_FREE char *path = list_path(directory);
    if (!path)
        return error_no_memory(error);
    if (access(path, F_OK) && errno == ENOENT)
        return 0;
    AUTO_STREAM BIO *file = BIO_new_file(path, "r");
    *list = file ? PEM_read_bio_X509_CRL(file, NULL, NULL, NULL) : NULL;
    if (*list)
        return 0;
    error_set(error, MEMORIES_FAILED, "the list of revoked certificates can't be read");
    error_where(error, "%s", path);
    error_hint(
        error,
        "restore the list from a backup or a node; or remove it, and invalidate all old keys with: memories rotate "
        "ID --ca");
    return MEMORIES_FAILED;
}

static int64_t number_of(X509_CRL *list)
{
    ASN1_INTEGER *extension = list ? X509_CRL_get_ext_d2i(list, NID_crl_number, NULL, NULL) : NULL;
    int64_t number = 0;
    if (extension)
        ASN1_INTEGER_get_int64(&number, extension);
    ASN1_INTEGER_free(extension);
    return number;
}

static int count_entries(X509_CRL *list)
{
    return X509_CRL_get_REVOKED(list) ? sk_X509_REVOKED_num(X509_CRL_get_REVOKED(list)) : 0;
}

static bool is_listed(X509_CRL *list, X509 *certificate)
{
    return X509_CRL_get0_by_serial(list, NULL, X509_get0_serialNumber(certificate)) != 0;
}

int64_t secrets_revocations_number(const struct secrets *secrets)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_LIST X509_CRL *list = NULL;
    return read_list(secrets->directory, &list, NULL) ? -1 : number_of(list);
}

bool revocation_has(const char *directory, X509 *certificate)
{
    AUTO_LIST X509_CRL *list = NULL;
    return certificate && !read_list(directory, &list, NULL) && list && is_listed(list, certificate);
}

/* ---- Former certificates ---- */

static char *former_path(const char *directory, const char *name)
{
    return text_format("%s/%s.former", directory, name);
}

/* NULL at the end of the file, or if there is no file. */
static X509 *next_certificate(BIO *file)
{
    return file ? PEM_read_bio_X509(file, NULL, NULL, NULL) : NULL;
}

int revocation_remember(const char *directory, const char *name, X509 *certificate, memories_error **error)
{
    AUTO_FREE char *path = former_path(directory, name);
    AUTO_STREAM BIO *file = path ? BIO_new_file(path, "r") : NULL;
    AUTO_STREAM BIO *memory = BIO_new(BIO_s_mem());
    bool is_whole = path && memory && PEM_write_bio_X509(memory, certificate);
    X509 *former;
    for (int count = 1; is_whole && count < REVOCATION_FORMER_MAX && (former = next_certificate(file)); count++) {
        is_whole = PEM_write_bio_X509(memory, former);
        X509_free(former);
    }
    return is_whole ? secrets_write_stream(path, memory, error) : error_no_memory(error);
}

/* ---- Writing ---- */

static bool set_number(X509_CRL *list, int64_t number)
{
    ASN1_INTEGER *extension = ASN1_INTEGER_new();
    bool is_set = extension && ASN1_INTEGER_set_int64(extension, number) &&
                  X509_CRL_add1_ext_i2d(list, NID_crl_number, extension, 0, X509V3_ADD_REPLACE) == 1;
    ASN1_INTEGER_free(extension);
    return is_set;
}

/* While one authority replaces another both have the same name. The identifier of the key tells them apart. */
static bool set_issuer(X509_CRL *list, X509 *authority)
{
    AUTHORITY_KEYID identifier = { .keyid = (ASN1_OCTET_STRING *)X509_get0_subject_key_id(authority) };
    return X509_CRL_set_issuer_name(list, X509_get_subject_name(authority)) &&
           X509_CRL_add1_ext_i2d(list, NID_authority_key_identifier, &identifier, 0, X509V3_ADD_REPLACE) == 1;
}

/* Nothing renews the list by time, so it is valid for as long as the authority is. */
static int write_list(const char *directory, X509_CRL *list, int64_t number, const struct pair *authority,
                      memories_error **error)
{
    AUTO_FREE char *path = list_path(directory);
    AUTO_STREAM BIO *memory = BIO_new(BIO_s_mem());
    bool is_made = path && memory && list && X509_CRL_set_version(list, X509_CRL_VERSION_2) &&
                   set_issuer(list, authority->certificate) && set_number(list, number) &&
                   X509_CRL_set1_lastUpdate(list, X509_get0_notBefore(authority->certificate)) &&
                   X509_CRL_set1_nextUpdate(list, X509_get0_notAfter(authority->certificate)) &&
                   X509_CRL_sign(list, authority->key, EVP_sha256()) && PEM_write_bio_X509_CRL(memory, list);
    return is_made ? secrets_write_stream(path, memory, error) : error_no_memory(error);
}

int revocation_prepare(const char *directory, const struct pair *authority, bool is_only_authority,
                       memories_error **error)
{
    AUTO_LIST X509_CRL *present = NULL;
    int failed = read_list(directory, &present, error);
    if (failed || (present && (!is_only_authority || X509_CRL_verify(present, authority->key) == 1)))
        return failed;
    AUTO_LIST X509_CRL *empty = X509_CRL_new();
    return write_list(directory, empty, number_of(present) + 1, authority, error);
}

/* Certificates that have ended need no entry. */
static bool add_entry(X509_CRL *list, X509 *certificate)
{
    int64_t now_ms = clock_true_ms();
    if (dates_of(certificate).until_ms <= now_ms || is_listed(list, certificate))
        return true;
    AUTO_TIME ASN1_TIME *now = ASN1_TIME_set(NULL, (time_t)(now_ms / 1000));
    X509_REVOKED *entry = X509_REVOKED_new();
    if (now && entry && X509_REVOKED_set_serialNumber(entry, X509_get_serialNumber(certificate)) &&
        X509_REVOKED_set_revocationDate(entry, now) && X509_CRL_add0_revoked(list, entry))
        return true;
    X509_REVOKED_free(entry);
    return false;
}

int revocation_add(const char *directory, const char *name, X509 *certificate, const struct pair *authority,
                   memories_error **error)
{
    AUTO_LIST X509_CRL *list = NULL;
    int failed = read_list(directory, &list, error);
    if (failed)
        return failed;
    AUTO_FREE char *path = former_path(directory, name);
    if (!path || (!list && !(list = X509_CRL_new())))
        return error_no_memory(error);
    AUTO_STREAM BIO *file = BIO_new_file(path, "r");
    int before = count_entries(list);
    bool is_whole = add_entry(list, certificate);
    for (X509 *former; is_whole && (former = next_certificate(file)); X509_free(former))
        is_whole = add_entry(list, former);
    if (!is_whole)
        return error_no_memory(error);
    if (count_entries(list) > REVOCATION_ENTRIES_MAX)
        return error_set(error, MEMORIES_QUOTA, "at most %d certificates can be revoked", REVOCATION_ENTRIES_MAX);
    return count_entries(list) == before ? 0 : write_list(directory, list, number_of(list) + 1, authority, error);
}
