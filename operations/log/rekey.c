/* rekey.c - the first and the last step of a change of keys */
#include "core/base/error.h"
#include "operations/log/log.h"
#include "operations/log/team_private.h"

/* wish: a new catalog, for its key and lock. */
static int add_key(struct catalog *catalog, const void *wish, memories_error **error)
{
    const struct catalog *fresh = wish;
    if (catalog_same_lock(&catalog->lock, &fresh->lock))
        return EDIT_NEEDLESS;
    catalog->lock = fresh->lock;
    catalog->epoch = catalog->version;
    return catalog_add_key(catalog, fresh->keys) ? 0 : error_no_memory(error);
}

int team_rekey_begin(struct team *team, const char *passphrase, struct place_limits limits, memories_error **error)
{
    AUTO_CATALOG struct catalog fresh = { 0 };
    return FIRST_FAILURE(lock_test(team->place, limits, error), catalog_new(passphrase, &fresh, error),
                         team_expect_lock(team, &fresh.lock, passphrase, error),
                         team_change(team, add_key, &fresh, limits, error));
}

/* Who lacks the key can't read the head of such a log, and so adds nothing with a former one. */
static int require_key(const struct log *log, uint32_t key, struct place_limits limits, memories_error **error)
{
    struct log_read read = { .log = *log };
    uint32_t of_files = 0;
    int code = log_read(&read, 1, NULL, limits, error);
    if (!code && read.error)
        code = error_move(error, STEAL(read.error));
    if (!code && read.end != LOG_LIVE)
        code = log_tidy(log, limits, error);
    else if (!code)
        code = log_files_oldest_key(log, &of_files, limits, error);
    struct log row;
    bool is_live = team_find(log->team, log->id, &row) && text_equals(row.mark, log->mark) && row.end == LOG_LIVE;
    if (!code && is_live && (read.oldest_key < key || of_files < key)) {
        code = error_set(error, MEMORIES_BUSY, "%s is still encrypted with a previous key", log->id);
        error_hint(error, "run `memories state rekey` again to finish changing the key");
    }
    log_reads_clear(&read, 1);
    return code;
}

static int retire_keys(struct catalog *catalog, const void *wish, memories_error **error)
{
    const uint32_t *key = wish;
    if (catalog->oldest_key >= *key)
        return EDIT_NEEDLESS;
    catalog->oldest_key = *key;
    catalog->epoch = catalog->version; /* or a slow writer could enter a log again that is dropped here */
    for (size_t i = catalog->log_count; i-- > 0;)
        if (catalog->logs[i].end != LOG_LIVE)
            catalog_remove_log(catalog, &catalog->logs[i]);
    return 0;
}

int team_rekey_end(struct team *team, struct place_limits limits, memories_error **error)
{
    AUTO_FREE struct log *logs = NULL;
    size_t count = 0;
    uint32_t key = team_key_count(team);
    int code = FIRST_FAILURE(team_refresh(team, NULL, NULL, limits, error), team_logs(team, &logs, &count, error));
    for (size_t i = 0; !code && i < count; i++)
        if (logs[i].end == LOG_LIVE)
            code = require_key(&logs[i], key, limits, error);
    if (!code)
        code =
            FIRST_FAILURE(team_change(team, retire_keys, &key, limits, error), team_sweep(team, true, limits, error));
    /* No object is from before a rekey, so that anybody can check that by their times. */
    AUTO_BATCH struct object_batch deletion = { 0 };
    objects_add(&deletion, PLACE_DELETE, LAYOUT_LOCK_TEST);
    return code ? code : objects_send(team->place, &deletion, limits, error);
}
