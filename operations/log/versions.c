/*
 * versions.c - reads the newest version of the catalog, and creates the next one
 *
 * Older versions are deleted, so a slow writer can create one of their names again. A higher one is always there then.
 * So a version is known to count when a listing afterwards shows no higher one.
 */

#include <string.h>

#include "core/base/error.h"
#include "operations/log/objects.h"
#include "operations/log/team_private.h"

/* A try is lost only to another writer's success. */
#define TRIES_MAX 200
#define OVERTAKEN 1

static int too_busy(struct team *team, memories_error **error)
{
    return error_with_hint(error, MEMORIES_BUSY, "try again",
                           "other processes keep changing the catalog of the shared state at %s",
                           place_address(team->place));
}

/* ---- Reading ---- */

/* Lets an outcome stand that follows from this version, if that counts; otherwise OVERTAKEN. Takes `failure` over,
 * which is NULL for a success. */
static int stand_by(struct team *team, int64_t version, memories_error *failure, struct place_limits limits,
                    memories_error **error)
{
    AUTO_BATCH struct object_batch list = { 0 };
    objects_add(&list, PLACE_LIST, LAYOUT_CATALOG);
    int code = objects_send(team->place, &list, limits, error);
    if (!code && layout_newest(list.requests, LAYOUT_CATALOG, "") != version)
        code = OVERTAKEN;
    if (!code && failure)
        return error_move(error, failure);
    memories_error_free(failure);
    return code;
}

/* A version that does not count misleads a reader only until the next read, and no commit can follow it. But a key that
 * only such a version has must never be used, so one that may bring a new key costs a further round trip. */
static int learn(struct team *team, const struct place_request *object, int64_t version, struct place_limits limits,
                 memories_error **error)
{
    AUTO_CATALOG struct catalog catalog = { 0 };
    memories_error *failure = NULL;
    int code = team_open_catalog(team, object, &catalog, &failure);
    if (code || (catalog.key_count > team_key_count(team) && (version == 1 || catalog.oldest_key < catalog.key_count)))
        code = stand_by(team, version, failure, limits, error);
    if (!code)
        team_adopt(team, &catalog, true);
    return code;
}

/* For a place that has shown no catalog: 0 if it has no logs either. */
static int check_vacant(struct team *team, struct place_limits limits, memories_error **error)
{
    AUTO_BATCH struct object_batch logs = { 0 }, versions = { 0 };
    char mark[TEAM_MARK_BYTES];
    objects_add_request(&logs, (struct place_request){ .verb = PLACE_LIST, .name = LAYOUT_LOGS, .limit = 1 });
    objects_add(&versions, PLACE_LIST, LAYOUT_CATALOG);
    int code = FIRST_FAILURE(objects_send(team->place, &logs, limits, error),
                             objects_send(team->place, &versions, limits, error));
    if (code)
        return code;
    if (layout_newest(versions.requests, LAYOUT_CATALOG, ""))
        return OVERTAKEN;
    if (logs.requests->object_count > 0 && layout_mark_of(logs.requests->objects->name, mark))
        return object_missing(team->place, "the object in " LAYOUT_CATALOG, error);
    return 0;
}

static int no_state(struct team *team, struct place_limits limits, memories_error **error)
{
    int code = check_vacant(team, limits, error);
    if (code)
        return code;
    error_set(error, MEMORIES_NOT_FOUND, "there is no shared state at %s", place_address(team->place));
    error_hint(error, "check the address, or create a shared state with `memories state init %s`",
               place_address(team->place));
    return MEMORIES_NOT_FOUND;
}

/* The folder in which the log is likely to be. */
static struct object_name guess_folder(const struct catalog *known, const char *wanted)
{
    const struct log *row = catalog_find(known, wanted);
    for (size_t i = 0; !row && i < known->log_count; i++)
        if (known->logs[i].end == LOG_LIVE && text_begins_with(known->logs[i].id, wanted))
            row = &known->logs[i];
    if (!row)
        return layout_namesakes(layout_is_word(wanted) ? wanted : "-");
    return layout_namesakes(row->name[0] ? row->name : row->id);
}

static int try_refresh(struct team *team, const char *wanted, struct place_request *preview, struct place_limits limits,
                       memories_error **error)
{
    AUTO_CATALOG struct catalog known = { 0 };
    AUTO_BATCH struct object_batch first = { 0 }, second = { 0 };
    int code = team_catalog(team, &known, error);
    if (code)
        return code;
    objects_add(&first, PLACE_LIST, LAYOUT_CATALOG);
    if (known.version)
        objects_add(&first, PLACE_GET, layout_catalog(known.version).text);
    if (preview)
        objects_add(&first, PLACE_LIST, guess_folder(&known, wanted).text);
    code = objects_send(team->place, &first, limits, error);
    if (code)
        return code;
    if (preview) {
        *preview = first.requests[--first.count];
        preview->name = NULL;
    }

    int64_t newest = layout_newest(first.requests, LAYOUT_CATALOG, "");
    if (newest < known.version)
        return object_set_back(team->place, layout_catalog(known.version).text, "is missing", error);
    if (newest == 0)
        return no_state(team, limits, error);
    if (newest > known.version)
        objects_add(&second, PLACE_GET, layout_catalog(newest).text);
    code = objects_send(team->place, &second, limits, error);
    if (code)
        return code;
    const struct place_request *object = second.count ? second.requests : &first.requests[1];
    if (object->outcome == PLACE_ABSENT)
        return OVERTAKEN;
    return learn(team, object, newest, limits, error);
}

int team_refresh(struct team *team, const char *wanted, struct place_request *preview, struct place_limits limits,
                 memories_error **error)
{
    if (preview)
        *preview = (struct place_request){ 0 };
    team->needs_passphrase = false;
    int code = try_refresh(team, wanted, wanted ? preview : NULL, limits, error);
    for (int tries = 1; code == OVERTAKEN && tries < TRIES_MAX; tries++)
        code = try_refresh(team, NULL, NULL, limits, error);
    return code == OVERTAKEN ? too_busy(team, error) : code;
}

bool team_is_unchanged(struct team *team, struct place_limits limits)
{
    AUTO_BATCH struct object_batch get = { 0 };
    objects_add(&get, PLACE_GET, layout_catalog(team_version(team)).text);
    return !objects_send(team->place, &get, limits, NULL) && get.requests->outcome == PLACE_DONE;
}

/* ---- Writing ---- */

/* OVERTAKEN: only the newest version tells whether this one has counted. */
static int commit(struct team *team, const struct catalog *catalog, struct place_limits limits, memories_error **error)
{
    struct object_name name = layout_catalog(catalog->version);
    AUTO_BUFFER struct buffer object = { 0 };
    int number = catalog_seal(catalog, name.text, &object);
    if (number)
        return error_set_errno(error, number, "can't encrypt %s", name.text);
    AUTO_BATCH struct object_batch creation = { 0 }, check = { 0 }, deletions = { 0 };
    objects_add_creation(&creation, name.text, &object);
    int code = objects_send(team->place, &creation, limits, error);
    if (code || creation.requests->outcome == PLACE_EXISTS)
        return code ? code : OVERTAKEN;

    objects_add(&check, PLACE_LIST, LAYOUT_CATALOG);
    if (catalog->version > 1)
        objects_add(&check, PLACE_DELETE, layout_catalog(catalog->version - 1).text);
    code = objects_send(team->place, &check, limits, error);
    if (code)
        return code;
    int64_t newest = layout_newest(check.requests, LAYOUT_CATALOG, "");
    bool counts = newest == catalog->version;
    objects_delete_before(&deletions, check.requests, LAYOUT_CATALOG, counts ? newest - 1 : newest);
    objects_send(team->place, &deletions, limits, NULL); /* or the next writer does it */
    return counts ? 0 : OVERTAKEN;
}

int team_create(struct team *team, struct place_limits limits, memories_error **error)
{
    AUTO_CATALOG struct catalog catalog = { 0 };
    int code = FIRST_FAILURE(check_vacant(team, limits, error), catalog_new(team->passphrase, &catalog, error),
                             commit(team, &catalog, limits, error));
    if (!code)
        team_adopt(team, &catalog, false);
    if (code != OVERTAKEN)
        return code;
    error_set(error, MEMORIES_CONFLICT, "a shared state already exists at %s", place_address(team->place));
    error_hint(error, "use it with `memories state join %s`", place_address(team->place));
    return MEMORIES_CONFLICT;
}

static int try_change(struct team *team, catalog_edit_fn *edit, const void *wish, struct place_limits limits,
                      memories_error **error)
{
    AUTO_CATALOG struct catalog before = { 0 }, after = { 0 };
    if (team_catalog(team, &before, error) || !catalog_copy(&before, &after))
        return error_no_memory(error);
    if (before.version == 0)
        return OVERTAKEN;
    memories_error *refusal = NULL;
    if (edit(&after, wish, &refusal))
        return stand_by(team, before.version, refusal, limits, error);
    after.version++;
    int code = commit(team, &after, limits, error);
    if (code)
        return code;
    for (size_t i = 0; i < before.log_count; i++)
        if (before.logs[i].end != LOG_LIVE && !catalog_find_mark(&after, before.logs[i].mark))
            objects_discard_log(team->place, &before.logs[i], limits);
    team_adopt(team, &after, false);
    return 0;
}

int team_change(struct team *team, catalog_edit_fn *edit, const void *wish, struct place_limits limits,
                memories_error **error)
{
    int code = try_change(team, edit, wish, limits, error);
    for (int tries = 1; code == OVERTAKEN && tries < TRIES_MAX; tries++)
        code =
            FIRST_FAILURE(team_refresh(team, NULL, NULL, limits, error), try_change(team, edit, wish, limits, error));
    return code == OVERTAKEN ? too_busy(team, error) : code;
}

/* ---- Putting a catalog back ---- */

/* *found stays all zero unless a known key opens the newest version. *is_foreign: it has a sound lock all the same. */
static int read_with_any_key(struct team *team, const struct catalog *known, int64_t *newest, struct catalog *found,
                             bool *is_foreign, struct place_limits limits, memories_error **error)
{
    AUTO_BATCH struct object_batch list = { 0 }, get = { 0 };
    struct catalog_lock lock;
    objects_add(&list, PLACE_LIST, LAYOUT_CATALOG);
    int code = objects_send(team->place, &list, limits, error);
    if (code || !(*newest = layout_newest(list.requests, LAYOUT_CATALOG, "")))
        return code;
    objects_add(&get, PLACE_GET, layout_catalog(*newest).text);
    code = objects_send(team->place, &get, limits, error);
    if (code || get.requests->outcome == PLACE_ABSENT)
        return code ? code : OVERTAKEN;
    for (uint32_t i = 0; !found->version && i < known->key_count; i++)
        if (catalog_open(get.requests, &known->keys[i].key, found))
            catalog_clear(found);
    *is_foreign = !found->version && !catalog_read_lock(get.requests, &lock) && !catalog_same_lock(&lock, &known->lock);
    return 0;
}

/* team_sweep would delete a log that the catalog lacks. */
static int require_all_logs(struct team *team, const struct catalog *catalog, struct place_limits limits,
                            memories_error **error)
{
    AUTO_BATCH struct object_batch list = { 0 };
    objects_add(&list, PLACE_LIST, LAYOUT_LOGS);
    int code = objects_send(team->place, &list, limits, error);
    for (size_t i = 0; !code && i < list.requests->object_count; i++) {
        const char *name = list.requests->objects[i].name;
        char mark[TEAM_MARK_BYTES];
        if (!layout_mark_of(name, mark) || catalog_find_mark(catalog, mark) || strstr(catalog->dropped, mark))
            continue;
        code = error_set(error, MEMORIES_CONFLICT,
                         "the shared state at %s has a deployment that is unknown to this computer: %.*s",
                         place_address(team->place), (int)(strrchr(name, '/') - name), name);
        error_hint(error, "run the same command on the machine that last used the shared state; to abandon all "
                          "deployments that this computer does not know, and delete their records, add "
                          "--allow-data-loss");
    }
    return code;
}

static int try_put_back(struct team *team, bool may_lose, struct place_limits limits, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_CATALOG struct catalog known = { 0 }, found = { 0 };
    int64_t newest = 0;
    bool is_foreign = false;
    int code = team_refresh(team, NULL, NULL, limits, &problem);
    bool is_locked = team_needs_passphrase(team);
    if ((code != MEMORIES_FAILED && !is_locked) || !team_version(team))
        return error_move(error, STEAL(problem));
    if ((code = team_catalog(team, &known, error)) ||
        (code = read_with_any_key(team, &known, &newest, &found, &is_foreign, limits, error)))
        return code;
    if (is_locked && (!found.version || found.key_count == known.key_count))
        return error_move(error, STEAL(problem));
    if (is_foreign)
        return object_foreign(team->place, layout_catalog(newest).text, error);
    for (size_t i = 0; i < found.log_count; i++)
        if (!catalog_find(&known, found.logs[i].id) && !catalog_add_log(&known, &found.logs[i]))
            return error_no_memory(error);
    if (!may_lose && (code = require_all_logs(team, &known, limits, error)))
        return code;
    known.version = (newest > known.version ? newest : known.version) + 1;
    if ((code = place_probe(team->place, limits, error)) || (code = commit(team, &known, limits, error)))
        return code;
    team_adopt(team, &known, false);
    return 0;
}

int team_put_back(struct team *team, bool may_lose, struct place_limits limits, memories_error **error)
{
    int code = OVERTAKEN;
    for (int tries = 0; code == OVERTAKEN && tries < TRIES_MAX; tries++)
        code = try_put_back(team, may_lose, limits, error);
    return code == OVERTAKEN ? too_busy(team, error) : code;
}

/* ---- Whether a log is there ---- */

static int require_log(struct catalog *catalog, const void *wish, memories_error **error)
{
    const struct log *log = wish;
    if (catalog_find_mark(catalog, log->mark))
        return EDIT_NEEDLESS;
    return error_set(error, MEMORIES_NOT_FOUND, "%s is no longer in the shared state at %s", log->id,
                     place_address(log->team->place));
}

int team_require_log(const struct log *log, struct place_limits limits, memories_error **error)
{
    return team_change(log->team, require_log, log, limits, error);
}
