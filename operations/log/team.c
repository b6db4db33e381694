/* team.c - what this process knows of a shared state, and whether it has the key for a new catalog */
#include "operations/log/team.h"

#include <errno.h>
#include <openssl/crypto.h>
#include <stdio.h>
#include <string.h>

#include "common/base/hex.h"
#include "common/base/json.h"
#include "core/base/error.h"
#include "operations/log/objects.h"
#include "operations/log/team_private.h"

DEFINE_CLEANUP(unlock, pthread_mutex_t, pthread_mutex_unlock)

/* Until the end of the scope. */
#define HOLD(team)                                                           \
    __attribute__((cleanup(unlock))) pthread_mutex_t *held = &(team)->mutex; \
    pthread_mutex_lock(held)

static int load(struct team *team, const char *saved, memories_error **error)
{
    AUTO_JSON json_object *json = json_tokener_parse(saved);
    const char *accepted = json_get_string(json, "accepted"), *address = place_address(team->place);
    if (accepted && (json_get_int(json, "version", -1) == 0 || catalog_from_json(json, &team->catalog))) {
        snprintf(team->accepted, sizeof team->accepted, "%s", accepted);
        return 0;
    }
    error_set(error, MEMORIES_FAILED, "this machine's keys for the shared state at %s are damaged", address);
    error_hint(error, "get the keys again with `memories state join %s`", address);
    return MEMORIES_FAILED;
}

struct team *team_open(struct place *place, const char *saved, const char *passphrase, memories_error **error)
{
    struct team *team = calloc(1, sizeof *team);
    if (!team)
        return error_null(error);
    team->place = place;
    pthread_mutex_init(&team->mutex, NULL);
    int code = text_keep(&team->passphrase, passphrase) ? 0 : error_no_memory(error);
    if (!code && saved)
        code = load(team, saved, error);
    if (!code)
        return team;
    team_close(team);
    return NULL;
}

void team_close(struct team *team)
{
    if (!team)
        return;
    catalog_clear(&team->catalog);
    text_wipe(&team->passphrase);
    text_wipe(&team->next_passphrase);
    pthread_mutex_destroy(&team->mutex);
    free(team);
}

char *team_save(struct team *team)
{
    HOLD(team);
    AUTO_JSON json_object *json = catalog_to_json(&team->catalog);
    int failed = json_set_string(json, "accepted", team->accepted);
    return failed || json_set_string(json, "address", place_address(team->place)) ? NULL : json_text(json);
}

bool team_needs_passphrase(struct team *team)
{
    return team->needs_passphrase;
}

/* With a passphrase, other keys will do too. */
void team_rewind(struct team *team)
{
    HOLD(team);
    if (team->passphrase)
        catalog_clear(&team->catalog);
    team->catalog.version = 0;
    team->catalog.log_count = 0;
}

int64_t team_version(struct team *team)
{
    HOLD(team);
    return team->catalog.version;
}

int team_catalog(struct team *team, struct catalog *copy, memories_error **error)
{
    HOLD(team);
    return catalog_copy(&team->catalog, copy) ? 0 : error_no_memory(error);
}

int team_logs(struct team *team, struct log **logs, size_t *count, memories_error **error)
{
    AUTO_CATALOG struct catalog copy = { 0 };
    int code = team_catalog(team, &copy, error);
    if (code)
        return code;
    for (size_t i = 0; i < copy.log_count; i++)
        copy.logs[i].team = team;
    *count = copy.log_count;
    *logs = STEAL(copy.logs);
    return 0;
}

bool team_find(struct team *team, const char *id_or_name, struct log *log)
{
    HOLD(team);
    const struct log *row = catalog_find(&team->catalog, id_or_name);
    if (!row)
        return false;
    *log = *row;
    log->team = team;
    return true;
}

bool team_has_ended(struct team *team, const char *mark)
{
    HOLD(team);
    const struct log *row = catalog_find_mark(&team->catalog, mark);
    return row ? row->end != LOG_LIVE : strstr(team->catalog.dropped, mark) != NULL;
}

/* ---- Keys ---- */

uint32_t team_key_count(struct team *team)
{
    HOLD(team);
    return team->catalog.key_count;
}

bool team_key(struct team *team, uint32_t number, struct key *key)
{
    HOLD(team);
    if (number == 0 || number < team->catalog.oldest_key || number > team->catalog.key_count)
        return false;
    *key = team->catalog.keys[number - 1].key;
    return true;
}

int team_newest_key(struct team *team, struct key *key, memories_error **error)
{
    HOLD(team);
    if (team->catalog.key_count == 0)
        return error_set(error, MEMORIES_INTERNAL,
                         "internal error: the shared state is used before its catalog (the list of keys "
                         "and deployments) was read");
    *key = team->catalog.keys[team->catalog.key_count - 1].key;
    return 0;
}

bool team_backup_secret(struct team *team, uint32_t key, char secret[TEAM_SECRET_BYTES])
{
    HOLD(team);
    if (key == 0 || key > team->catalog.key_count)
        return false;
    hex_write(team->catalog.keys[key - 1].for_backups, KEY_BYTES, secret);
    return true;
}

/* ---- A new catalog. The static functions need the mutex. ---- */

int team_expect_lock(struct team *team, const struct catalog_lock *lock, const char *passphrase, memories_error **error)
{
    HOLD(team);
    team->next_lock = *lock;
    text_wipe(&team->next_passphrase);
    return text_keep(&team->next_passphrase, passphrase) ? 0 : error_no_memory(error);
}

static bool is_expected(const struct team *team, const struct catalog_lock *lock)
{
    return team->next_passphrase && catalog_same_lock(lock, &team->next_lock);
}

static bool passphrase_mac(const struct team *team, char mac[KEY_MAC_BYTES])
{
    return key_mac(&team->catalog.keys[team->catalog.key_count - 1].key, "passphrase", team->passphrase, mac);
}

void team_adopt(struct team *team, struct catalog *catalog, bool was_read)
{
    HOLD(team);
    if (catalog->version < team->catalog.version)
        return;
    if (is_expected(team, &catalog->lock)) {
        text_wipe(&team->passphrase);
        team->passphrase = STEAL(team->next_passphrase);
    }
    bool is_accepted = was_read || !catalog_same_lock(&catalog->lock, &team->catalog.lock);
    catalog_clear(&team->catalog);
    team->catalog = *catalog;
    *catalog = (struct catalog){ 0 };
    if (is_accepted && team->passphrase)
        passphrase_mac(team, team->accepted);
}

static int refuse_passphrase(struct team *team, bool has_new_lock, memories_error **error)
{
    team->needs_passphrase = true;
    const char *address = place_address(team->place);
    if (team->passphrase)
        error_set(error, MEMORIES_DENIED, "the passphrase for the shared state at %s is wrong", address);
    else
        error_set(error, MEMORIES_DENIED, "the shared state at %s needs its passphrase", address);
    if (has_new_lock)
        error_cause(error, "the shared state has a new key since this machine last read it");
    error_hint(error, "provide the current passphrase to `memories state join %s`, or in MEMORIES_STATE_PASSPHRASE",
               address);
    return MEMORIES_DENIED;
}

/* A wrong passphrase is refused even if the key is known, so that it does not fail only on the next machine. */
static int key_behind(struct team *team, const struct catalog_lock *lock, struct key *key, memories_error **error)
{
    const struct catalog *known = &team->catalog;
    bool is_known = known->key_count > 0 && catalog_same_lock(lock, &known->lock);
    char mac[KEY_MAC_BYTES];
    if (is_known && (!team->passphrase || (passphrase_mac(team, mac) && text_equals(mac, team->accepted)))) {
        *key = known->keys[known->key_count - 1].key;
        return 0;
    }
    const char *passphrase = is_expected(team, lock) ? team->next_passphrase : team->passphrase;
    int code = passphrase ? catalog_unlock(lock, passphrase, key, error) : MEMORIES_DENIED;
    return code == MEMORIES_DENIED ? refuse_passphrase(team, known->key_count > 0 && !is_known, error) : code;
}

static bool can_follow(const struct catalog *known, const struct catalog *catalog)
{
    if (catalog->key_count < known->key_count)
        return false;
    for (uint32_t i = 0; i < known->key_count; i++)
        if (CRYPTO_memcmp(known->keys[i].key.bytes, catalog->keys[i].key.bytes, KEY_BYTES) != 0)
            return false;
    return true;
}

/* A catalog that was set back may have reached the known version again. Returns a log that shows it, or NULL. A live
 * log leaves the catalog only with a new epoch, or after it has ended and many others have too. */
static const struct log *find_undone(const struct catalog *known, const struct catalog *catalog)
{
    size_t ended = 0;
    for (size_t i = 0; i < catalog->log_count; i++)
        ended += catalog->logs[i].end != LOG_LIVE;
    if (catalog->version < known->version || catalog->epoch >= known->version || ended >= TEAM_ENDED_KEPT)
        return NULL;
    for (size_t i = 0; i < known->log_count; i++)
        if (known->logs[i].end == LOG_LIVE && !catalog_find(catalog, known->logs[i].id))
            return &known->logs[i];
    return NULL;
}

int team_open_catalog(struct team *team, const struct place_request *object, struct catalog *catalog,
                      memories_error **error)
{
    HOLD(team);
    struct catalog_lock lock;
    if (catalog_read_lock(object, &lock))
        return object_unreadable(team->place, object->name, object->found, object->found_bytes, error);
    AUTO_KEY struct key key = { 0 };
    int code = key_behind(team, &lock, &key, error);
    if (code)
        return code;
    int number = catalog_open(object, &key, catalog);
    if (number)
        return number == EBADMSG ? object_unreadable(team->place, object->name, NULL, 0, error)
                                 : error_no_memory(error);
    if (!can_follow(&team->catalog, catalog))
        return object_foreign(team->place, object->name, error);
    const struct log *undone = find_undone(&team->catalog, catalog);
    AUTO_FREE char *fault = undone ? text_format("lacks %s", undone->id) : NULL;
    return undone ? object_set_back(team->place, object->name, fault ? fault : "lacks a deployment", error) : 0;
}
