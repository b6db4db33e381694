/* seal.c - encrypts the parts of records that may have secrets, see seal.h */
#include "core/store/seal.h"

#include <errno.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/hex.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/file.h"

/* An encrypted text is the version of this layout, the nonce, the text and the tag. */
#define LAYOUT 1
#define HEAD_BYTES (1 + GCM_NONCE_BYTES)
#define FRAME_BYTES (HEAD_BYTES + GCM_TAG_BYTES)
#define TEXT_BYTES_MAX (1 << 30)

struct seal {
    char *path;
    bool has_key;
    unsigned char key[SEAL_KEY_BYTES];
};

/* ---- In SQL ---- */

static void fail(sqlite3_context *context, const struct seal *seal, const char *what)
{
    AUTO_FREE char *text = text_format("the key %s %s", seal->path, what);
    if (!text) {
        sqlite3_result_error_nomem(context);
        return;
    }
    sqlite3_result_error(context, text, -1);
    sqlite3_result_error_code(context, SQLITE_AUTH);
}

/* seal(text) in SQL: a blob; NULL stays NULL. */
static void seal_text(sqlite3_context *context, int count, sqlite3_value **values)
{
    const struct seal *seal = sqlite3_user_data(context);
    if (sqlite3_value_type(values[0]) == SQLITE_NULL)
        return;
    const unsigned char *text = sqlite3_value_text(values[0]);
    int bytes = sqlite3_value_bytes(values[0]);
    unsigned char *sealed = text && bytes < TEXT_BYTES_MAX ? sqlite3_malloc(bytes + FRAME_BYTES) : NULL;
    if (!seal->has_key) {
        sqlite3_free(sealed);
        fail(context, seal, "is missing");
        return;
    }
    if (!sealed) {
        sqlite3_result_error_nomem(context);
        return;
    }
    *sealed = LAYOUT;
    if (!random_fill(sealed + 1, GCM_NONCE_BYTES, NULL) &&
        gcm_apply(GCM_ENCRYPT, seal->key, sealed + 1, sealed + HEAD_BYTES, text, (size_t)bytes,
                  sealed + HEAD_BYTES + bytes)) {
        sqlite3_result_blob(context, sealed, bytes + FRAME_BYTES, sqlite3_free);
        return;
    }
    sqlite3_free(sealed);
    fail(context, seal, "can't be used");
}

/* unseal(blob) in SQL: the text. */
static void unseal_text(sqlite3_context *context, int count, sqlite3_value **values)
{
    const struct seal *seal = sqlite3_user_data(context);
    if (sqlite3_value_type(values[0]) == SQLITE_NULL)
        return;
    const unsigned char *sealed = sqlite3_value_blob(values[0]);
    int bytes = sqlite3_value_bytes(values[0]) - FRAME_BYTES;
    if (!seal->has_key) {
        fail(context, seal, "is missing");
        return;
    }
    unsigned char tag[GCM_TAG_BYTES];
    char *text = bytes >= 0 ? sqlite3_malloc(bytes + 1) : NULL;
    if (bytes >= 0 && !text) {
        sqlite3_result_error_nomem(context);
        return;
    }
    if (text)
        memcpy(tag, sealed + HEAD_BYTES + bytes, GCM_TAG_BYTES);
    if (text && *sealed == LAYOUT &&
        gcm_apply(GCM_DECRYPT, seal->key, sealed + 1, (unsigned char *)text, sealed + HEAD_BYTES, (size_t)bytes, tag)) {
        sqlite3_result_text(context, text, bytes, sqlite3_free);
        return;
    }
    sqlite3_free(text);
    fail(context, seal, "is not the key that this store was written with");
}

/* ---- Fingerprints ---- */

int store_fingerprint(struct store *store, const char *deployment, const char *text,
                      char fingerprint[STORE_FINGERPRINT_BYTES], memories_error **error)
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    const struct seal *seal = store->seal;
    AUTO_FREE char *message = text_format("%s\n%s", deployment, text);
    if (!message)
        return error_no_memory(error);
    if (!seal->has_key)
        return error_set(error, MEMORIES_FAILED, "the key %s is missing", seal->path);
    if (!HMAC(EVP_sha256(), seal->key, sizeof seal->key, (const unsigned char *)message, strlen(message), digest, NULL))
        return error_set(error, MEMORIES_FAILED, "the key %s can't be used", seal->path);
    hex_write(digest, STORE_FINGERPRINT_BYTES / 2, fingerprint);
    return 0;
}

static int digit(char letter)
{
    static const char digits[] = "0123456789ABCDEF";
    const char *found = letter ? strchr(digits, letter) : NULL;
    return found ? (int)(found - digits) : -1;
}

/* unhex_text(text) in SQL: the text that hex() was given; NULL for anything else. (SQLite has unhex() since 3.41.) */
static void unhex_text(sqlite3_context *context, int count, sqlite3_value **values)
{
    const char *text = (const char *)sqlite3_value_text(values[0]);
    int bytes = sqlite3_value_bytes(values[0]) / 2;
    unsigned char *blob = text ? sqlite3_malloc(bytes + 1) : NULL;
    for (int i = 0; blob && i < bytes; i++) {
        int high = digit(text[(size_t)2 * i]), low = digit(text[(size_t)2 * i + 1]);
        if (high < 0 || low < 0) {
            sqlite3_free(blob);
            return;
        }
        blob[i] = (unsigned char)(high << 4 | low);
    }
    if (blob)
        sqlite3_result_blob(context, blob, bytes, sqlite3_free);
}

/* ---- For what is kept outside the store ---- */

/* The value of an SQL expression with one parameter. */
static char *evaluate(struct store *store, const char *sql, const char *text, memories_error **error)
{
    LOCK_SCOPE(&store->lock);
    AUTO_STATEMENT sqlite3_stmt *row = NULL;
    if (DATABASE_FIND(store, &row, "use the store's key", error, sql, SQL_TEXT(text)))
        return NULL;
    char *result = strdup(column_text(row, 0) ? column_text(row, 0) : "");
    return result ? result : error_null(error);
}

char *store_seal(struct store *store, const char *text, memories_error **error)
{
    return evaluate(store, "SELECT hex(seal(?1))", text, error);
}

char *store_unseal(struct store *store, const char *sealed, memories_error **error)
{
    return evaluate(store, "SELECT unseal(unhex_text(?1))", sealed, error);
}

/* ---- The key ---- */

static int make_key(struct seal *seal, memories_error **error)
{
    int failed = FIRST_FAILURE(random_fill(seal->key, sizeof seal->key, error),
                               file_write(seal->path, seal->key, sizeof seal->key, 0600, true, error));
    seal->has_key = !failed;
    return failed;
}

static int read_key(struct seal *seal, memories_error **error)
{
    size_t bytes = 0;
    char *content = file_read(seal->path, sizeof seal->key, &bytes, error);
    if (!content)
        return MEMORIES_FAILED;
    if (bytes == sizeof seal->key)
        memcpy(seal->key, content, bytes);
    OPENSSL_cleanse(content, bytes);
    free(content);
    seal->has_key = bytes == sizeof seal->key;
    return seal->has_key
               ? 0
               : error_set(error, MEMORIES_FAILED,
                           "%s is not a valid store key (the key that encrypts the state directory's secrets)",
                           seal->path);
}

static int add_functions(struct store *store, memories_error **error)
{
    static const struct {
        const char *name;
        void (*call)(sqlite3_context *context, int count, sqlite3_value **values);
    } functions[] = { { "seal", seal_text }, { "unseal", unseal_text }, { "unhex_text", unhex_text } };
    for (size_t i = 0; i < ARRAY_COUNT(functions); i++)
        if (sqlite3_create_function_v2(store->database, functions[i].name, 1, SQLITE_UTF8 | SQLITE_DIRECTONLY,
                                       store->seal, functions[i].call, NULL, NULL, NULL) != SQLITE_OK)
            return database_error(store, "open the store", error);
    return 0;
}

int seal_open(struct store *store, const char *directory, bool may_make, memories_error **error)
{
    struct seal *seal = store->seal = calloc(1, sizeof *seal);
    if (seal)
        seal->path = directory ? text_format("%s/memories.key", directory) : text_format("of %s", store->path);
    if (!seal || !seal->path)
        return error_no_memory(error);
    if (!directory)
        return add_functions(store, error);
    int failed = 0;
    if (!access(seal->path, F_OK))
        failed = read_key(seal, error);
    else if (errno != ENOENT)
        failed = error_set_errno(error, errno, "can't use the store's key %s", seal->path);
    else if (may_make)
        failed = make_key(seal, error);
    return failed ? failed : add_functions(store, error);
}

void seal_use_key(struct store *store, const unsigned char key[SEAL_KEY_BYTES])
{
    /* store_fingerprint reads the key without the lock, so the same key is not written again. */
    if (store->seal->has_key && !CRYPTO_memcmp(store->seal->key, key, SEAL_KEY_BYTES))
        return;
    memcpy(store->seal->key, key, SEAL_KEY_BYTES);
    store->seal->has_key = true;
}

void seal_close(struct store *store)
{
    if (!store->seal)
        return;
    OPENSSL_cleanse(store->seal->key, sizeof store->seal->key);
    free(store->seal->path);
    free(store->seal);
}
