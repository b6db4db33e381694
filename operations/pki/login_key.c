/* login_key.c - the key with which memories logs in to a deployment's nodes, see login_key.h */
#include "operations/pki/login_key.h"

#include <openssl/core_names.h>
#include <openssl/pem.h>
#include <string.h>
#include <unistd.h>

#include "common/base/base64.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/pki/certificate.h"
#include "operations/pki/secrets.h"

#define KEY_FILE "login.key"
#define FORMER_FILE "former-login.key"
#define KEY_TYPE "ecdsa-sha2-nistp256"
#define POINT_BYTES 65

/* NULL: it is missing, or is not a key. */
static EVP_PKEY *read_key(const struct secrets *secrets)
{
    AUTO_FREE char *path = secrets_path(secrets, KEY_FILE);
    AUTO_STREAM BIO *file = path ? BIO_new_file(path, "r") : NULL;
    return file ? PEM_read_bio_PrivateKey(file, NULL, NULL, (char[]){ "" }) : NULL;
}

static int write_key(const struct secrets *secrets, const char *name, EVP_PKEY *key, memories_error **error)
{
    AUTO_FREE char *path = secrets_path(secrets, name);
    AUTO_STREAM BIO *memory = BIO_new(BIO_s_mem());
    if (!key || !memory || !PEM_write_bio_PrivateKey(memory, key, NULL, NULL, 0, NULL, NULL))
        return error_set(error, MEMORIES_FAILED, "can't generate the login key of %s", secrets->deployment);
    return secrets_write_stream(path, memory, error);
}

/* The type, the curve and the point, each after its length (RFC 5656, section 3.1). */
static char *public_line(EVP_PKEY *key)
{
    static const char head[] = "\0\0\0\x13" KEY_TYPE "\0\0\0\x08nistp256\0\0\0\x41";
    unsigned char blob[sizeof head - 1 + POINT_BYTES];
    size_t count = 0;
    memcpy(blob, head, sizeof head - 1);
    if (!EVP_PKEY_get_octet_string_param(key, OSSL_PKEY_PARAM_PUB_KEY, blob + sizeof head - 1, POINT_BYTES, &count) ||
        count != POINT_BYTES)
        return NULL;
    struct buffer line = { 0 };
    buffer_add(&line, KEY_TYPE " ");
    base64_encode(&line, blob, sizeof blob, 0);
    return buffer_take(&line);
}

/* The public half follows from the key, so this also repairs what a crash between the two files has left. */
static int write_public(struct secrets *secrets, EVP_PKEY *key, memories_error **error)
{
    AUTO_FREE char *line = key ? public_line(key) : NULL, *path = secrets_path(secrets, LOGIN_PUBLIC_FILE);
    if (!line) {
        error_set(error, MEMORIES_FAILED, "%s/" KEY_FILE " is not a key that memories generated", secrets->directory);
        error_hint(error, "remove the file; then `memories update %s` generates a new key", secrets->deployment);
        return MEMORIES_FAILED;
    }
    if (text_equals(secrets_get(secrets, SECRET_LOGIN, NULL, NULL), line))
        return 0;
    secrets_forget(secrets);
    return path ? file_write(path, line, strlen(line), 0600, true, error) : error_no_memory(error);
}

bool login_key_is_lost(const struct secrets *secrets)
{
    return secrets_have_file(secrets, LOGIN_PUBLIC_FILE) && !secrets_have_file(secrets, KEY_FILE);
}

int login_key_replace(struct secrets *secrets, memories_error **error)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_PKEY EVP_PKEY *former = read_key(secrets), *key = EVP_EC_gen("P-256");
    return FIRST_FAILURE(directory_make(secrets->directory, 0700, error),
                         former ? write_key(secrets, FORMER_FILE, former, error) : 0,
                         write_key(secrets, KEY_FILE, key, error), write_public(secrets, key, error));
}

int login_key_prepare(struct secrets *secrets, memories_error **error)
{
    KEEP_OPENSSL_ERRORS;
    if (!secrets_have_file(secrets, KEY_FILE))
        return login_key_is_lost(secrets) ? 0 : login_key_replace(secrets, error);
    AUTO_PKEY EVP_PKEY *key = read_key(secrets);
    return write_public(secrets, key, error);
}

bool login_key_fingerprint(struct secrets *secrets, char fingerprint[LOGIN_FINGERPRINT_BYTES])
{
    const char *line = secrets_get(secrets, SECRET_LOGIN, NULL, NULL);
    return line && sha256_hex(line, strlen(line), fingerprint, LOGIN_FINGERPRINT_BYTES);
}

int login_key_tell_files(const struct secrets *secrets, json_object *login)
{
    AUTO_FREE char *key = secrets_path(secrets, KEY_FILE), *former = secrets_path(secrets, FORMER_FILE);
    AUTO_FREE char *known_hosts = secrets_path(secrets, ".known_hosts");
    json_object *files = json_set_new_array(login, "identity_files");
    return !key || !former || !known_hosts || json_add_string(files, key) ||
           (secrets_have_file(secrets, FORMER_FILE) && json_add_string(files, former)) ||
           json_set_string(login, "known_hosts", known_hosts);
}

int login_key_tell_paths(const struct secrets *secrets, json_object *login)
{
    AUTO_FREE char *key = secrets_path(secrets, KEY_FILE), *previous = secrets_path(secrets, FORMER_FILE);
    json_object *files = json_set_new_array(login, "identity_files");
    return !key || !previous || json_add_string(files, key) || json_add_string(files, previous);
}
