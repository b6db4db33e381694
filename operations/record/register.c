/* register.c - every secret that a deployment has or ever had, see register.h */
#include "operations/record/register.h"

#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>

#include "common/base/json_walk.h"
#include "common/product/specifiers.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/replica.h"
#include "operations/bootstrap/shipment.h"
#include "operations/pki/tokens.h"
#include "operations/record/record.h"

#define ROW_DIGITS 16

/* ---- Reading ---- */

static int append(json_object *entries, const char *kind, const char *name, const char *value)
{
    if (!value)
        return 0;
    return json_add_object(entries, JSON_TEXT("kind", kind), JSON_TEXT("name", name), JSON_TEXT("value", value));
}

static int append_all(json_object *entries, const char *kind, json_object *values, memories_error **error)
{
    json_each_member(values, name, value)
        if (append(entries, kind, name, json_object_get_string(value)))
            return error_no_memory(error);
    return 0;
}

/* A token has no file before it is generated, or if `recover` has not found it. */
static int append_tokens(json_object *entries, const struct secret_register *secrets, memories_error **error)
{
    AUTO_FREE char *directory = context_secrets_directory(secrets->context, record_id(secrets->record));
    json_each_string(tokens_of(record_spec(secrets->record)), name) {
        AUTO_FREE char *path = directory ? text_format("%s/" TOKENS_DIRECTORY "/%s", directory, name) : NULL;
        AUTO_FREE char *token = path ? file_read(path, BUFSIZ, NULL, NULL) : NULL;
        if (!path || append(entries, REGISTER_TOKEN, name, token))
            return error_no_memory(error);
    }
    return 0;
}

/* text: NULL if it can't be decrypted. */
static int append_row(json_object *entries, const char *name, const char *text)
{
    AUTO_JSON json_object *entry = text ? json_tokener_parse(text) : NULL;
    if (json_get_string(entry, "name") && json_get_string(entry, "value"))
        return json_add(entries, STEAL(entry));
    return json_add_object(entries, JSON_TEXT("kind", REGISTER_DAMAGED), JSON_TEXT("name", name));
}

/* One damaged row fails the query for all, so they are then read one by one. */
static int append_rows(json_object *entries, const struct secret_register *secrets, memories_error **error)
{
    const char *id = record_id(secrets->record);
    AUTO_JSON json_object *all = store_file_list(secrets->store, id, STORE_REGISTER, NULL);
    AUTO_JSON json_object *names = all ? json_ref(all) : store_file_names(secrets->store, id, STORE_REGISTER, error);

    json_each_member(names, name, unused) {
        AUTO_JSON json_object *rows = all ? json_ref(all) : store_file_list(secrets->store, id, name, NULL);
        if (append_row(entries, name, json_get_string(rows, name)))
            return error_no_memory(error);
    }
    return names ? 0 : MEMORIES_FAILED;
}

/* A damaged release is skipped: it must not block the logs, or the update that replaces it. */
static int append_releases(json_object *entries, const struct secret_register *secrets, memories_error **error)
{
    const char *id = record_id(secrets->record);
    AUTO_JSON json_object *origins = store_release_origins(secrets->store, id, NULL);
    int failed = 0;
    json_each_while(origins, origin, !failed) {
        AUTO_JSON json_object *release = NULL;
        store_release_find(secrets->store, id, json_get_int(origin, "number", 0), &release, NULL);
        failed = append_all(entries, REGISTER_GIVEN, record_secrets(release), error);
    }
    return failed;
}

json_object *register_list(const struct secret_register *secrets, enum register_extent extent, memories_error **error)
{
    AUTO_JSON json_object *entries = json_object_new_array();
    if (!entries)
        return error_null(error);

    if (extent >= REGISTER_WITH_RELEASES && append_releases(entries, secrets, error))
        return NULL;
    if (extent >= REGISTER_WITH_ROWS && append_rows(entries, secrets, error))
        return NULL;

    int failed = FIRST_FAILURE(append_all(entries, REGISTER_GIVEN, record_secrets(secrets->record), error),
                               append_tokens(entries, secrets, error));
    return failed ? NULL : STEAL(entries);
}

int register_require_intact(const struct secret_register *secrets, json_object *entries, memories_error **error)
{
    const char *row = json_get_string(json_find(entries, "kind", REGISTER_DAMAGED), "name");
    if (!row)
        return 0;

    error_set(error, MEMORIES_FAILED,
              "the stored list of secrets of %s has a damaged row, so memories may fail to recognize a "
              "previous value of a secret",
              record_id(secrets->record));
    if (!store_is_shared(secrets->store))
        error_hint(error,
                   "restore the state directory from a copy, or remove the row: "
                   "sqlite3 %s/memories.db \"DELETE FROM files WHERE name = '%s'\"",
                   secrets->context->state_dir, row);
    return MEMORIES_FAILED;
}

static int has_placeholder(json_object *text, void *unused)
{
    return strstr(json_object_get_string(text), NODE_PASSWORD) != NULL;
}

/* Each revoked entry is a copy of a reported one. */
bool register_lacks_node_passwords(const struct secret_register *secrets, json_object *entries)
{
    int valid_count = 0;
    json_each(entries, entry)
        valid_count += json_says(entry, "kind", REGISTER_NODE) - json_says(entry, "kind", REGISTER_REVOKED);

    json_each_while(record_nodes(secrets->record), node, valid_count <= 0)
        if (json_each_text(shipment_of(node), NULL, has_placeholder, NULL))
            return true;
    return false;
}

int64_t register_complete_since_ms(json_object *record)
{
    return json_first_entry(record_secrets(record)) ? json_get_int(record_recovered(record), "at_ms", 0) : 0;
}

/* ---- Writing ---- */

/* A row's name is not encrypted, so it is random and not a digest. */
static int put_row(json_object *rows, json_object *entry, memories_error **error)
{
    char name[sizeof STORE_REGISTER + ROW_DIGITS] = STORE_REGISTER;
    int failed = random_hex(name + strlen(STORE_REGISTER), ROW_DIGITS + 1, error);
    if (failed)
        return failed;

    AUTO_FREE char *text = json_text(entry);
    return !text || json_set_string(rows, name, text) ? error_no_memory(error) : 0;
}

static int store_missing(const struct secret_register *secrets, int64_t fence, json_object *entries,
                         memories_error **error)
{
    AUTO_JSON json_object *stored = json_object_new_array(), *rows = json_object_new_object();
    int failed = append_rows(stored, secrets, error);
    json_each_while(entries, entry, !failed)
        if (!json_has(stored, entry))
            failed = json_add(stored, json_ref(entry)) ? error_no_memory(error) : put_row(rows, entry, error);

    if (failed || !json_first_entry(rows))
        return failed;
    return store_file_change(secrets->store, record_id(secrets->record), fence, rows, error);
}

int register_add(const struct secret_register *secrets, int64_t fence, const char *kind, json_object *values,
                 memories_error **error)
{
    AUTO_JSON json_object *entries = json_object_new_array();
    return FIRST_FAILURE(append_all(entries, kind, values, error), store_missing(secrets, fence, entries, error));
}

static bool replaces_given(json_object *record, json_object *changes)
{
    if (!json_object_object_get_ex(changes, "secrets", NULL))
        return false;

    json_each_member(record_secrets(record), name, value)
        if (!json_equal(value, json_get(record_secrets(changes), name)))
            return true;
    return false;
}

/* The token files follow the recorded spec. A rotation begins by adding a token to it. */
static bool replaces_tokens(json_object *record, json_object *changes)
{
    return record_spec(changes) && !json_equal(tokens_of(record_spec(record)), tokens_of(record_spec(changes)));
}

int register_preserve(const struct secret_register *secrets, int64_t fence, json_object *changes,
                      memories_error **error)
{
    if (!replaces_given(secrets->record, changes) && !replaces_tokens(secrets->record, changes))
        return 0;

    AUTO_JSON json_object *entries = register_list(secrets, REGISTER_WITH_RELEASES, error);
    return entries ? store_missing(secrets, fence, entries, error) : MEMORIES_FAILED;
}

/* ---- Revoking ---- */

int register_revoke_node_passwords(const struct secret_register *secrets, int64_t fence, memories_error **error)
{
    AUTO_JSON json_object *entries = json_object_new_array();
    int failed = FIRST_FAILURE(append_rows(entries, secrets, error), register_require_intact(secrets, entries, error));
    json_each_while(entries, entry, !failed)
        if (json_says(entry, "kind", REGISTER_NODE) && json_set_string(entry, "kind", REGISTER_REVOKED))
            failed = error_no_memory(error);

    return failed ? failed : store_missing(secrets, fence, entries, error);
}

json_object *register_revoked_digests(const struct secret_register *secrets, memories_error **error)
{
    AUTO_JSON json_object *entries = json_object_new_array(), *digests = json_object_new_array();
    if (!digests)
        return error_null(error);
    if (append_rows(entries, secrets, error))
        return NULL;
    if (text_equals(record_status(secrets->record), "rotating") && register_require_intact(secrets, entries, error))
        return NULL;

    json_each(entries, entry) {
        const char *value = json_get_string(entry, "value");
        char digest[2 * SHA256_DIGEST_LENGTH + 1];
        if (!json_says(entry, "kind", REGISTER_REVOKED))
            continue;
        if (!sha256_hex(value, strlen(value), digest, sizeof digest) || json_add_string(digests, digest))
            return error_null(error);
    }
    return STEAL(digests);
}
