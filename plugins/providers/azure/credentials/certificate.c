/* certificate.c - an application that proves who it is by a certificate, see sources.h */
#include "plugins/providers/azure/credentials/sources.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/x509.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/base/fs.h"
#include "common/base/hex.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/common/cloud/credentials/token.h"
#include "sdk/kit/plugin.h"

/* How long an assertion is valid: ten minutes, as in Microsoft's libraries. It is used for one request. */
#define LIFETIME_S 600

struct identity {
    EVP_PKEY *key;
    X509 *certificate;
};

/* ---- Files ---- */

/* Of several certificates the one that belongs to the key is taken; the others are its issuers. */
static void read_pem(BIO *file, const char *password, struct identity *identity)
{
    identity->key = PEM_read_bio_PrivateKey(file, NULL, NULL, (void *)(uintptr_t)(password ? password : ""));
    if (!identity->key || BIO_reset(file) <= 0)
        return;
    while ((identity->certificate = PEM_read_bio_X509(file, NULL, NULL, NULL))) {
        if (X509_check_private_key(identity->certificate, identity->key) == 1)
            return;
        X509_free(identity->certificate);
    }
}

static void read_pkcs12(BIO *file, const char *password, struct identity *identity)
{
    PKCS12 *store = d2i_PKCS12_bio(file, NULL);
    if (store && !PKCS12_parse(store, password ? password : "", &identity->key, &identity->certificate, NULL))
        *identity = (struct identity){ 0 };
    PKCS12_free(store);
}

/* PEM is text, which an editor may have saved; PKCS #12 is not. false: no memory. */
static bool read_either(const char *bytes, size_t count, const char *password, struct identity *identity)
{
    size_t length = count;
    AUTO_FREE char *text = encoding_read_lines(bytes, &length);
    BIO *pem = text ? BIO_new_mem_buf(text, (int)length) : NULL, *binary = BIO_new_mem_buf(bytes, (int)count);
    bool has_memory = pem && binary;
    if (has_memory)
        read_pem(pem, password, identity);
    if (has_memory && !identity->key)
        read_pkcs12(binary, password, identity);
    BIO_free(pem);
    BIO_free(binary);
    return has_memory;
}

static int32_t read_identity(struct memories_call *call, struct setting file, const char *password,
                             struct identity *identity)
{
    const char *path = file.text;
    size_t count;
    AUTO_FREE char *bytes = fs_read(AT_FDCWD, path, FILE_BYTES_MAX, &count);
    if (!bytes)
        return setting_fail_file(call, errno, "the certificate in", file);
    if (!read_either(bytes, count, password, identity))
        return plugin_no_memory(call);
    unsigned long number = ERR_peek_last_error();
    const char *reason = number ? ERR_reason_error_string(number) : NULL;
    ERR_clear_error();
    if (identity->key && identity->certificate && EVP_PKEY_base_id(identity->key) == EVP_PKEY_RSA)
        return MEMORIES_OK;
    return plugin_fail(call, MEMORIES_DENIED, path,
                       "the file must contain both the certificate and its key, as PEM or PKCS #12; if the file has "
                       "a password, set AZURE_CLIENT_CERTIFICATE_PASSWORD",
                       "there is no certificate with its RSA key in %s%s%s", path, reason ? ": " : "",
                       reason ? reason : "");
}

/* ---- Assertions ---- */

static const char *fingerprint(struct memories_call *call, const X509 *certificate)
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    unsigned length = 0;
    return X509_digest(certificate, EVP_sha256(), digest, &length) ? plugin_base64(call, digest, length, BASE64_JOSE)
                                                                   : NULL;
}

/* NULL: no memory. */
static const char *sign(struct memories_call *call, const struct identity *identity, const char *client,
                        const char *audience, int64_t now_s)
{
    unsigned char number[16];
    char id[2 * sizeof number + 1];
    arc4random_buf(number, sizeof number);
    hex_write(number, sizeof number, id);
    const char *print = fingerprint(call, identity->certificate);
    AUTO_JSON json_object *claims =
        json_build(JSON_TEXT("aud", audience), JSON_TEXT("iss", client), JSON_TEXT("sub", client), JSON_TEXT("jti", id),
                   JSON_INT("nbf", now_s), JSON_INT("iat", now_s), JSON_INT("exp", now_s + LIFETIME_S));
    return !claims || !print ? NULL : jwt_sign(call, identity->key, JWT_PS256, "x5t#S256", print, claims);
}

/* *clock_offset_ms: what is added to this machine's time. It is changed when Microsoft refuses the assertion because
 * the clock is wrong; then another try is made, with `again`. */
static int32_t exchange(const struct azure_search *search, const struct azure_application *application,
                        const struct identity *identity, int64_t *clock_offset_ms, bool again,
                        struct access_token *found)
{
    const char *url = azure_oauth_url(search, application->tenant, application->where);
    struct azure_application proven = *application;
    if (!url)
        return MEMORIES_INVALID; /* reported */
    proven.assertion = sign(search->call, identity, application->client, url,
                            (plugin_host->now_ms(search->call) + *clock_offset_ms) / 1000);
    return proven.assertion ? azure_oauth_exchange(search, &proven, again ? NULL : clock_offset_ms, found)
                            : plugin_no_memory(search->call);
}

int32_t azure_certificate_exchange(const struct azure_search *search, const struct azure_application *application,
                                   const char *variable, const char *password, struct access_token *found)
{
    struct identity identity = { 0 };
    int64_t offset_ms = 0;
    int32_t code = read_identity(search->call, (struct setting){ application->where, variable }, password, &identity);
    if (!code)
        code = exchange(search, application, &identity, &offset_ms, false, found);
    if (!code && !found->text) {
        plugin_log(search->call, MEMORIES_LOG_WARNING,
                   "this machine's clock is off by %lld s; the token is requested with Microsoft's time instead",
                   (long long)(-offset_ms / 1000));
        code = exchange(search, application, &identity, &offset_ms, true, found);
    }
    EVP_PKEY_free(identity.key);
    X509_free(identity.certificate);
    return code;
}
