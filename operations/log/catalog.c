/* catalog.c - one version of the catalog, in memory and as an object */
#include "operations/log/team_private.h"

#include <errno.h>
#include <openssl/crypto.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/hex.h"
#include "common/base/json.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "operations/log/layout.h"

#define LOCK_NAME "lock"
#define LOCK_PASSES 2
#define LOCK_DIGITS (2 * sizeof(struct catalog_lock))
#define LOCK_LINE_BYTES (sizeof ENVELOPE_BEGIN - 1 + LOCK_DIGITS + 1)

static const char *const states[] = { [LOG_LIVE] = "live", [LOG_DELETED] = "deleted", [LOG_MOVED_OUT] = "moved" };

void catalog_clear(struct catalog *catalog)
{
    OPENSSL_clear_free(catalog->keys, catalog->key_count * sizeof *catalog->keys);
    free(catalog->logs);
    *catalog = (struct catalog){ 0 };
}

bool catalog_copy(const struct catalog *catalog, struct catalog *copy)
{
    *copy = (struct catalog){
        .version = catalog->version, .epoch = catalog->epoch, .lock = catalog->lock, .oldest_key = catalog->oldest_key
    };
    memcpy(copy->dropped, catalog->dropped, sizeof copy->dropped);
    for (uint32_t i = 0; i < catalog->key_count; i++)
        if (!catalog_add_key(copy, &catalog->keys[i]))
            return false;
    for (size_t i = 0; i < catalog->log_count; i++)
        if (!catalog_add_log(copy, &catalog->logs[i]))
            return false;
    return true;
}

bool catalog_add_key(struct catalog *catalog, const struct catalog_key *key)
{
    uint32_t count = catalog->key_count;
    struct catalog_key *keys = OPENSSL_clear_realloc(catalog->keys, count * sizeof *keys, (count + 1) * sizeof *keys);
    if (!keys)
        return false;
    keys[count] = *key;
    keys[count].key.number = ++catalog->key_count;
    catalog->keys = keys;
    return true;
}

bool catalog_add_log(struct catalog *catalog, const struct log *log)
{
    return ARRAY_APPEND(catalog->logs, catalog->log_count, *log);
}

void catalog_remove_log(struct catalog *catalog, struct log *row)
{
    if (row->end != LOG_LIVE) {
        char *marks = catalog->dropped;
        memmove(marks + TEAM_MARK_BYTES, marks, sizeof catalog->dropped - 1 - TEAM_MARK_BYTES);
        memcpy(marks, row->mark, TEAM_MARK_BYTES - 1);
        marks[TEAM_MARK_BYTES - 1] = ' ';
    }
    catalog->log_count--;
    memmove(row, row + 1, (size_t)(catalog->logs + catalog->log_count - row) * sizeof *row);
}

struct log *catalog_find(const struct catalog *catalog, const char *id_or_name)
{
    struct log *named = NULL;
    array_each_while(catalog->logs, catalog->log_count, row, id_or_name[0]) {
        if (text_equals(row->id, id_or_name))
            return row;
        if (row->end == LOG_LIVE && text_equals(row->name, id_or_name))
            named = row;
    }
    return named;
}

struct log *catalog_find_mark(const struct catalog *catalog, const char *mark)
{
    return ARRAY_FIND(catalog->logs, catalog->log_count, mark, mark);
}

/* ---- What follows from the passphrase ---- */

/* The salt is fixed, because nothing but the passphrase may be left. Each backup adds a random one. */
static int key_for_backups(const char *passphrase, struct key *key, memories_error **error)
{
    static const char salt[] = "memories backups";
    return key_of_passphrase(passphrase, salt, sizeof salt - 1, 1, key, error);
}

int team_backup_secret_of(const char *passphrase, char secret[TEAM_SECRET_BYTES], memories_error **error)
{
    AUTO_KEY struct key key;
    int code = key_for_backups(passphrase, &key, error);
    if (!code)
        hex_write(key.bytes, KEY_BYTES, secret);
    return code;
}

static void set_sum(struct catalog_lock *lock)
{
    unsigned char digest[SHA256_DIGEST_LENGTH] = { 0 };
    SHA256((const unsigned char *)lock, offsetof(struct catalog_lock, sum), digest);
    memcpy(lock->sum, digest, sizeof lock->sum);
}

static int make_lock(const char *passphrase, const struct key *key, struct catalog_lock *lock, memories_error **error)
{
    AUTO_KEY struct key outer;
    int code = FIRST_FAILURE(random_fill(lock->salt, sizeof lock->salt, error),
                             key_of_passphrase(passphrase, lock->salt, sizeof lock->salt, LOCK_PASSES, &outer, error));
    if (code)
        return code;
    AUTO_BUFFER struct buffer wrapped = { 0 };
    int number = envelope_seal(&outer, LOCK_NAME, key->bytes, KEY_BYTES, &wrapped);
    if (number)
        return error_set_errno(error, number, "can't encrypt the key of the shared state");
    memcpy(lock->wrapped, wrapped.data, sizeof lock->wrapped);
    set_sum(lock);
    return 0;
}

int catalog_new(const char *passphrase, struct catalog *catalog, memories_error **error)
{
    if (!passphrase || !passphrase[0])
        return error_set(error, MEMORIES_INVALID, "shared state needs a passphrase");
    *catalog = (struct catalog){ .version = 1, .oldest_key = 1 };
    if (!catalog_add_key(catalog, &(struct catalog_key){ 0 }))
        return error_no_memory(error);
    AUTO_KEY struct key for_backups;
    int code = FIRST_FAILURE(key_for_backups(passphrase, &for_backups, error),
                             random_fill(catalog->keys->key.bytes, KEY_BYTES, error));
    if (code)
        return code;
    memcpy(catalog->keys->for_backups, for_backups.bytes, KEY_BYTES);
    return make_lock(passphrase, &catalog->keys->key, &catalog->lock, error);
}

bool catalog_same_lock(const struct catalog_lock *one, const struct catalog_lock *other)
{
    return memcmp(one, other, sizeof *one) == 0;
}

int catalog_unlock(const struct catalog_lock *lock, const char *passphrase, struct key *key, memories_error **error)
{
    AUTO_KEY struct key outer;
    int code = key_of_passphrase(passphrase, lock->salt, sizeof lock->salt, LOCK_PASSES, &outer, error);
    if (code)
        return code;
    AUTO_PLAIN struct buffer plain = { 0 };
    int number = envelope_open(&outer, LOCK_NAME, lock->wrapped, sizeof lock->wrapped, &plain);
    if (number)
        return number == EBADMSG ? MEMORIES_DENIED : error_no_memory(error);
    memcpy(key->bytes, plain.data, KEY_BYTES);
    return 0;
}

/* ---- As JSON ---- */

/* count: at most the size of a lock. */
static int set_hex(json_object *json, const char *member, const void *bytes, size_t count)
{
    char digits[LOCK_DIGITS + 1];
    hex_write(bytes, count, digits);
    int failed = json_set_string(json, member, digits);
    OPENSSL_cleanse(digits, sizeof digits);
    return failed;
}

static bool read_hex(const char *digits, void *bytes, size_t count)
{
    if (!digits || strspn(digits, "0123456789abcdef") != 2 * count)
        return false;
    const unsigned char *from = (const unsigned char *)digits;
    for (unsigned char *to = bytes; count > 0; count--, from += 2)
        *to++ = (unsigned char)(16 * OPENSSL_hexchar2int(from[0]) + OPENSSL_hexchar2int(from[1]));
    return true;
}

json_object *catalog_to_json(const struct catalog *catalog)
{
    AUTO_JSON json_object *json = json_build(JSON_INT("version", catalog->version), JSON_INT("epoch", catalog->epoch));
    int failed = !json;
    failed |= set_hex(json, "lock", &catalog->lock, sizeof catalog->lock);
    failed |= json_fill(json, JSON_INT("oldest_key", catalog->oldest_key), JSON_TEXT("dropped", catalog->dropped));
    json_object *keys = json_set_new_array(json, "keys"), *logs = json_set_new_array(json, "logs");
    for (uint32_t i = 0; i < catalog->key_count; i++) {
        json_object *key = json_add_new_object(keys);
        failed |= set_hex(key, "key", catalog->keys[i].key.bytes, KEY_BYTES);
        failed |= set_hex(key, "for_backups", catalog->keys[i].for_backups, KEY_BYTES);
    }
    array_each(catalog->logs, catalog->log_count, row) {
        json_object *log = json_add_new_object(logs);
        failed |= json_set_string(log, "id", row->id);
        if (row->name[0])
            failed |= json_set_string(log, "name", row->name);
        failed |= json_fill(log, JSON_TEXT("mark", row->mark), JSON_TEXT("state", states[row->end]));
    }
    return failed ? NULL : STEAL(json);
}

static bool read_word(json_object *json, const char *member, char *word, size_t bytes)
{
    const char *text = json_get_string(json, member);
    if (!text || !layout_is_word(text) || strlen(text) >= bytes)
        return false;
    memcpy(word, text, strlen(text) + 1);
    return true;
}

static bool read_log(json_object *json, struct catalog *catalog)
{
    size_t state = 0;
    while (state < ARRAY_COUNT(states) && !json_says(json, "state", states[state]))
        state++;
    struct log row = { .end = (enum log_end)state };
    return state < ARRAY_COUNT(states) && read_word(json, "id", row.id, sizeof row.id) &&
           (!json_get(json, "name") || read_word(json, "name", row.name, sizeof row.name)) &&
           read_word(json, "mark", row.mark, sizeof row.mark) && catalog_add_log(catalog, &row);
}

static bool read_key(json_object *json, struct catalog *catalog)
{
    if (!catalog_add_key(catalog, &(struct catalog_key){ 0 }))
        return false;
    struct catalog_key *key = &catalog->keys[catalog->key_count - 1];
    return read_hex(json_get_string(json, "key"), key->key.bytes, KEY_BYTES) &&
           read_hex(json_get_string(json, "for_backups"), key->for_backups, KEY_BYTES);
}

bool catalog_from_json(json_object *json, struct catalog *catalog)
{
    json_object *keys = json_get_array(json, "keys"), *logs = json_get_array(json, "logs");
    json_each(keys, key)
        if (!read_key(key, catalog))
            return false;
    json_each(logs, log)
        if (!read_log(log, catalog))
            return false;
    snprintf(catalog->dropped, sizeof catalog->dropped, "%s", json_get_string_or(json, "dropped", ""));
    int64_t oldest_key = json_get_int(json, "oldest_key", 0);
    catalog->oldest_key = (uint32_t)oldest_key;
    catalog->version = json_get_int(json, "version", 0);
    catalog->epoch = json_get_int(json, "epoch", 0);
    return catalog->version > 0 && catalog->epoch >= 0 && catalog->epoch < catalog->version && oldest_key > 0 &&
           oldest_key <= catalog->key_count &&
           read_hex(json_get_string(json, "lock"), &catalog->lock, sizeof catalog->lock);
}

/* ---- As an object ---- */

int catalog_seal(const struct catalog *catalog, const char *name, struct buffer *object)
{
    AUTO_JSON json_object *json = catalog_to_json(catalog);
    char *text = json ? json_text(json) : NULL;
    if (!text)
        return ENOMEM;
    buffer_printf(object, ENVELOPE_BEGIN "%s\n", json_get_string(json, "lock"));
    int number = envelope_seal(&catalog->keys[catalog->key_count - 1].key, name, text, strlen(text), object);
    text_wipe(&text);
    return number;
}

int catalog_read_lock(const struct place_request *object, struct catalog_lock *lock)
{
    const char *digits = text_after((const char *)object->found, ENVELOPE_BEGIN);
    if (!read_hex(digits, lock, sizeof *lock) || digits[LOCK_DIGITS] != '\n')
        return EBADMSG;
    struct catalog_lock sound = *lock;
    set_sum(&sound);
    return catalog_same_lock(lock, &sound) ? 0 : EBADMSG;
}

int catalog_open(const struct place_request *object, const struct key *key, struct catalog *catalog)
{
    AUTO_PLAIN struct buffer plain = { 0 };
    struct catalog_lock lock;
    int number = FIRST_FAILURE(catalog_read_lock(object, &lock),
                               envelope_open(key, object->name, object->found + LOCK_LINE_BYTES,
                                             object->found_bytes - LOCK_LINE_BYTES, &plain));
    if (number)
        return number;
    AUTO_JSON json_object *json = plain.data ? json_tokener_parse(plain.data) : NULL;
    bool is_sound = catalog_from_json(json, catalog) && catalog_same_lock(&lock, &catalog->lock) &&
                    catalog->version == layout_number(object->name, LAYOUT_CATALOG, "");
    return is_sound ? 0 : EBADMSG;
}
