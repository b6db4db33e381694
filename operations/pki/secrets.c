/*
 * secrets.c - the files of a deployment's secrets, and the references that name them
 *
 *     DIRECTORY/ca.crt ca.key client.crt client.key nodes/NAME.crt nodes/NAME.key groups/NAME.crt groups/NAME.key
 *
 * and those of login_key.c, rotation.c, revocation.c, sites.c and tokens.c.
 */
#include "operations/pki/secrets.h"

#include <ctype.h>
#include <openssl/crypto.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/product/sites.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/pki/certificate.h"
#include "operations/pki/login_key.h"
#include "operations/pki/sites.h"
#include "operations/pki/tokens.h"

#define PEM_MAX_BYTES 65536

struct secret {
    char *reference;
    char *text;
    size_t bytes;
    struct secret *next;
};

/* ---- Opening, closing ---- */

struct secrets *secrets_open(const char *directory, const char *deployment, memories_error **error)
{
    struct secrets *secrets = calloc(1, sizeof *secrets);
    if (secrets) {
        pthread_mutex_init(&secrets->lock, NULL);
        secrets->directory = strdup(directory);
        secrets->deployment = strdup(deployment);
        if (secrets->directory && secrets->deployment)
            return secrets;
    }
    secrets_free(secrets);
    return error_null(error);
}

void secrets_forget(struct secrets *secrets)
{
    LOCK_SCOPE(&secrets->lock);
    while (secrets->known) {
        struct secret *secret = secrets->known;
        secrets->known = secret->next;
        OPENSSL_cleanse(secret->text, secret->bytes);
        free(secret->text);
        free(secret->reference);
        free(secret);
    }
}

void secrets_free(struct secrets *secrets)
{
    if (!secrets)
        return;
    secrets_forget(secrets);
    pthread_mutex_destroy(&secrets->lock);
    free(secrets->deployment);
    free(secrets->directory);
    free(secrets);
}

const char *secrets_directory(const struct secrets *secrets)
{
    return secrets->directory;
}

char *secrets_path(const struct secrets *secrets, const char *name)
{
    return text_format("%s/%s", secrets->directory, name);
}

bool secrets_have_file(const struct secrets *secrets, const char *name)
{
    AUTO_FREE char *path = secrets_path(secrets, name);
    return path && !access(path, F_OK);
}

int secrets_remove(struct secrets *secrets, memories_error **error)
{
    secrets_forget(secrets);
    return directory_remove(secrets->directory, error);
}

/* ---- Holders ---- */

bool holder_is_name(const char *name)
{
    size_t length = strlen(name);
    for (const char *at = name; *at; at++)
        if (!isalnum((unsigned char)*at) && *at != '-' && *at != '_' && *at != '.')
            return false;
    return length > 0 && length < 64 && *name != '.' && *name != '-';
}

/* The kinds of holders beside CA and client, and their directories: "node/node1" is in nodes/. References call the pair
 * of a "server/" holder "node/" as well. */
static const struct holder_kind kinds[] = { { "node/", "nodes", "serverAuth,clientAuth" },
                                            { "server/", "nodes", "serverAuth" },
                                            { "group/", "groups", "serverAuth" } };

const struct holder_kind *holder_kind_of(const char *holder)
{
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++)
        if (!strncmp(holder, kinds[i].prefix, strlen(kinds[i].prefix)))
            return &kinds[i];
    return NULL;
}

int secrets_make_directories(const struct secrets *secrets, memories_error **error)
{
    int failed = directory_make(secrets->directory, 0700, error);
    for (size_t i = 0; !failed && i < ARRAY_COUNT(kinds); i++) {
        AUTO_FREE char *path = secrets_path(secrets, kinds[i].directory);
        failed = path ? directory_make(path, 0700, error) : error_no_memory(error);
    }
    return failed;
}

/* ---- References ---- */

char *secrets_file_of(const char *reference)
{
    static const struct {
        const char *reference, *file;
    } fixed[] = { { "secret:ca/certificate", "ca.crt" },
                  { SECRET_REVOCATIONS, REVOCATION_FILE },
                  { SECRET_DIGESTS, DIGESTS_FILE },
                  { SECRET_LOGIN, LOGIN_PUBLIC_FILE },
                  { "secret:client/certificate", "client.crt" },
                  { "secret:client/key", "client.key" } };
    for (size_t i = 0; i < ARRAY_COUNT(fixed); i++)
        if (!strcmp(reference, fixed[i].reference))
            return strdup(fixed[i].file);
    const char *token = text_after(reference, SECRET_TOKEN), *of_sites = text_after(reference, SITES_SECRET);
    if (token)
        return holder_is_name(token) ? text_format(TOKENS_DIRECTORY "/%s", token) : NULL;
    if (of_sites)
        return holder_is_name(of_sites) ? text_format(SITES_DIRECTORY "/%s", of_sites) : NULL;

    const char *holder = text_after(reference, "secret:");
    const struct holder_kind *kind = holder ? holder_kind_of(holder) : NULL;
    if (!kind)
        return NULL;
    const char *begin = holder + strlen(kind->prefix), *slash = strrchr(begin, '/');
    if (!slash)
        return NULL;
    const char *suffix = !strcmp(slash, "/certificate") ? "crt" : !strcmp(slash, "/key") ? "key" : NULL;
    AUTO_FREE char *name = strndup(begin, (size_t)(slash - begin));
    return suffix && name && holder_is_name(name) ? text_format("%s/%s.%s", kind->directory, name, suffix) : NULL;
}

char *secrets_path_of(const struct secrets *secrets, const char *reference)
{
    AUTO_FREE char *file = reference ? secrets_file_of(reference) : NULL;
    return file ? secrets_path(secrets, file) : NULL;
}

int secrets_write_stream(const char *path, BIO *memory, memories_error **error)
{
    char *bytes = NULL;
    long count = BIO_get_mem_data(memory, &bytes);
    if (!path || count <= 0)
        return error_no_memory(error);
    int failed = file_write(path, bytes, (size_t)count, 0600, true, error);
    OPENSSL_cleanse(bytes, (size_t)count);
    return failed;
}

json_object *secrets_client_files(const struct secrets *secrets)
{
    static const struct {
        const char *key, *reference;
    } files[] = { { "ca_certificate", "secret:ca/certificate" },
                  { "client_certificate", "secret:client/certificate" },
                  { "client_key", "secret:client/key" } };
    AUTO_JSON json_object *found = json_object_new_object();
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        AUTO_FREE char *path = secrets_path_of(secrets, files[i].reference);
        if (!path || access(path, R_OK) || json_set_string(found, files[i].key, path))
            return NULL;
    }
    return STEAL(found);
}

static struct secret *load(const struct secrets *secrets, const char *reference, memories_error **error)
{
    const char *token = text_after(reference, SECRET_TOKEN), *label = token ? strchr(token, '/') : NULL;
    AUTO_FREE char *stored = strndup(reference, label ? (size_t)(label - reference) : strlen(reference));
    AUTO_FREE char *file = stored ? secrets_file_of(stored) : NULL;
    AUTO_FREE char *path = file ? secrets_path(secrets, file) : NULL;
    struct secret *secret = path ? calloc(1, sizeof *secret) : NULL;
    if (!file) {
        error_set(error, MEMORIES_NOT_FOUND, "there is no secret \"%s\"", reference);
        return NULL;
    }
    if (secret) {
        secret->reference = strdup(reference);
        secret->text = secret->reference ? file_read(path, PEM_MAX_BYTES, &secret->bytes, error) : NULL;
        if (secret->text && !(label && tokens_derive(secret->text, label + 1)))
            return secret;
        if (secret->text)
            error_set(error, MEMORIES_FAILED, "%s does not contain a token", path);
        free(secret->text);
        free(secret->reference);
        free(secret);
    }
    error_no_memory(error); /* does nothing when there is an error already */
    error_deployment_hint(error, "`memories resume %s` recreates missing certificates", secrets->deployment);
    return NULL;
}

const char *secrets_get(struct secrets *secrets, const char *reference, size_t *bytes, memories_error **error)
{
    pthread_mutex_lock(&secrets->lock);
    struct secret *secret = secrets->known;
    while (secret && strcmp(secret->reference, reference) != 0)
        secret = secret->next;
    if (!secret) {
        secret = load(secrets, reference, error);
        if (secret) {
            secret->next = secrets->known;
            secrets->known = secret;
        }
    }
    pthread_mutex_unlock(&secrets->lock);
    if (secret && bytes)
        *bytes = secret->bytes;
    return secret ? secret->text : NULL;
}

int secrets_put(struct secrets *secrets, const char *reference, const char *text, memories_error **error)
{
    AUTO_FREE char *file = secrets_file_of(reference);
    AUTO_FREE char *path = file ? secrets_path(secrets, file) : NULL;
    if (!file)
        return error_set(error, MEMORIES_INVALID, "\"%s\" is not a reference to a secret", reference);
    AUTO_FREE char *directory = path ? strndup(path, (size_t)(strrchr(path, '/') - path)) : NULL;
    if (!directory)
        return error_no_memory(error);
    int failed = FIRST_FAILURE(secrets_make_directories(secrets, error), directory_make(directory, 0700, error));
    if (failed || access(path, F_OK) == 0)
        return failed;
    return file_write(path, text, strlen(text), 0600, true, error);
}
