/* sites.c - keys and certificate requests for ACME, see sites.h */
#include "operations/pki/sites.h"

#include <string.h>
#include <unistd.h>

#include <openssl/core_names.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "common/base/base64.h"
#include "common/product/sites.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/pki/secrets.h"

#define COORDINATE_BYTES 32
#define PEER_KEY_BYTES 32

json_object *sites_in(json_object *spec)
{
    return json_get_array(json_get(spec, "load_balancer"), "sites");
}

json_object *sites_orders_in(json_object *spec)
{
    return json_get_array(json_get(json_get(spec, "load_balancer"), "acme"), "certificates");
}

/* ---- What is derived from a key ---- */

/* RFC 7638 */
static bool write_thumbprint(BIO *out, EVP_PKEY *key)
{
    unsigned char point[1 + 2 * COORDINATE_BYTES], digest[SHA256_DIGEST_LENGTH];
    AUTO_BUFFER struct buffer jwk = { 0 }, text = { 0 };
    if (!EVP_PKEY_get_octet_string_param(key, OSSL_PKEY_PARAM_ENCODED_PUBLIC_KEY, point, sizeof point, NULL))
        return false;
    buffer_add(&jwk, "{\"crv\":\"P-256\",\"kty\":\"EC\",\"x\":\"");
    base64_encode(&jwk, point + 1, COORDINATE_BYTES, BASE64_JOSE);
    buffer_add(&jwk, "\",\"y\":\"");
    base64_encode(&jwk, point + 1 + COORDINATE_BYTES, COORDINATE_BYTES, BASE64_JOSE);
    buffer_add(&jwk, "\"}");
    const char *whole = buffer_text(&jwk);
    if (!whole || !SHA256((const unsigned char *)whole, strlen(whole), digest))
        return false;
    base64_encode(&text, digest, sizeof digest, BASE64_JOSE);
    return buffer_text(&text) && BIO_puts(out, buffer_text(&text)) > 0;
}

/* The common name is the first one that is short enough for it. */
static bool add_names(X509_REQ *request, json_object *names)
{
    AUTO_BUFFER struct buffer list = { 0 };
    const char *common = NULL;
    for (size_t i = 0; i < json_count(names); i++) {
        const char *name = json_string_at(names, i);
        buffer_printf(&list, "%sDNS:%s", i ? "," : "", name);
        if (!common && strlen(name) <= ub_common_name)
            common = name;
    }
    STACK_OF(X509_EXTENSION) *extensions = NULL;
    const char *text = buffer_text(&list);
    X509_EXTENSION *alternatives = text ? X509V3_EXT_conf_nid(NULL, NULL, NID_subject_alt_name, text) : NULL;
    bool are_added =
        alternatives && X509v3_add_ext(&extensions, alternatives, -1) && X509_REQ_add_extensions(request, extensions);
    sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
    X509_EXTENSION_free(alternatives);
    return are_added && (!common || X509_NAME_add_entry_by_txt(X509_REQ_get_subject_name(request), "CN", MBSTRING_ASC,
                                                               (const unsigned char *)common, -1, -1, 0));
}

static bool write_request(BIO *out, EVP_PKEY *key, json_object *names)
{
    X509_REQ *request = X509_REQ_new();
    bool is_written = request && X509_REQ_set_pubkey(request, key) && add_names(request, names) &&
                      X509_REQ_sign(request, key, EVP_sha256()) > 0 && PEM_write_bio_X509_REQ(out, request);
    X509_REQ_free(request);
    return is_written;
}

/* ---- The files ---- */

/* Makes a key with its request for `names`; without names, with its thumbprint. The key is written last, so that two
 * files that exist belong together. lego reads no PKCS #8. */
static int prepare_key(const struct secrets *secrets, const char *key_reference, const char *derived_reference,
                       json_object *names, memories_error **error)
{
    AUTO_FREE char *key_path = secrets_path_of(secrets, key_reference),
                   *derived_path = secrets_path_of(secrets, derived_reference);
    if (!key_path || !derived_path)
        return error_no_memory(error);
    if (!access(key_path, F_OK) && !access(derived_path, F_OK))
        return 0;
    unlink(key_path);
    KEEP_OPENSSL_ERRORS;
    EVP_PKEY *key = EVP_EC_gen("P-256");
    AUTO_STREAM BIO *pem = BIO_new(BIO_s_secmem()), *derived = BIO_new(BIO_s_mem());
    bool is_made = key && pem && derived && PEM_write_bio_PrivateKey_traditional(pem, key, NULL, NULL, 0, NULL, NULL) &&
                   (names ? write_request(derived, key, names) : write_thumbprint(derived, key));
    EVP_PKEY_free(key);
    int failed = is_made ? secrets_write_stream(derived_path, derived, error)
                         : error_set(error, MEMORIES_FAILED, "OpenSSL can't create %s", derived_path);
    return failed ? failed : secrets_write_stream(key_path, pem, error);
}

static int prepare_peer_key(struct secrets *secrets, memories_error **error)
{
    char text[2 * PEER_KEY_BYTES + 1];
    /* secrets_put keeps one that exists */
    int failed = FIRST_FAILURE(random_hex(text, sizeof text, error), secrets_put(secrets, SITES_PEER_KEY, text, error));
    OPENSSL_cleanse(text, sizeof text);
    return failed;
}

int sites_prepare_keys(struct secrets *secrets, json_object *spec, memories_error **error)
{
    json_object *orders = sites_orders_in(spec);
    if (!json_count(orders))
        return 0;
    AUTO_FREE char *directory = text_format("%s/" SITES_DIRECTORY, secrets->directory);
    int failed = FIRST_FAILURE(directory ? directory_make(directory, 0700, error) : error_no_memory(error),
                               prepare_key(secrets, SITES_ACCOUNT_KEY, SITES_THUMBPRINT, NULL, error));
    json_each_while(orders, order, !failed) {
        const char *id = json_get_string(order, "id");
        AUTO_FREE char *key = text_format(SITES_KEY_FORMAT, id), *request = text_format(SITES_REQUEST_FORMAT, id);
        failed = prepare_key(secrets, key, request, json_get(order, "names"), error);
    }
    secrets_forget(secrets);
    return failed ? failed : prepare_peer_key(secrets, error);
}

int sites_rotate_keys(struct secrets *secrets, json_object *spec, memories_error **error)
{
    AUTO_FREE char *directory = text_format("%s/" SITES_DIRECTORY, secrets->directory);
    int failed = directory ? directory_remove(directory, error) : error_no_memory(error);
    return failed ? failed : sites_prepare_keys(secrets, spec, error);
}
