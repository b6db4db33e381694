/*
 * write.c - the life of a log: its beginning, its entries, their compaction, and its end
 *
 * A compaction frees names, so that "created" alone does not prove that an entry counts. But only numbers below a
 * snapshot are freed, and nobody else writes a snapshot of a time at which we have the lease.
 */
#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>

#include "common/base/clock.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "operations/log/log.h"
#include "operations/log/record.h"
#include "operations/log/team_private.h"

/* ---- Entries ---- */

static int overtaken(const struct log *log, memories_error **error)
{
    return error_set(error, MEMORIES_CONFLICT, "somebody else has written to the change log of %s in the shared state",
                     log->id);
}

/* Moves *position on, also after an error. Nobody else writes an entry 1 of the same name, so the lock can be tested
 * beside it. */
static int create_entry(const struct log *log, struct log_position *position, enum log_end end,
                        struct log_payload payload, struct place_limits limits, memories_error **error)
{
    AUTO_BATCH struct object_batch batch = { 0 };
    int code =
        log_record_prepare(log, ++position->number, LAYOUT_ENTRY, position->hash, end, payload, &batch, limits, error);
    bool is_first = position->number == 1;
    if (is_first)
        lock_add_test(&batch);
    if (!code)
        code = objects_send(log->team->place, &batch, limits, error);
    if (!code && is_first && !lock_has_passed(&batch))
        code = lock_test(log->team->place, limits, error);
    if (code)
        return code;
    if (batch.requests->outcome == PLACE_EXISTS)
        return overtaken(log, error);
    return SHA256(batch.requests->content, batch.requests->content_bytes, position->hash) ? 0 : error_no_memory(error);
}

static int remove_before(const struct log *log, const struct place_request *listing, int64_t snapshot,
                         struct place_limits limits, memories_error **error)
{
    AUTO_BATCH struct object_batch deletions = { 0 };
    objects_delete_before(&deletions, listing, layout_log(log).text, snapshot);
    return objects_send(log->team->place, &deletions, limits, error);
}

/* The entry counts if the entries from the newest snapshot on lead to it. The catalog must have the log even after that
 * listing: one that it has dropped loses its objects in any order. */
static int confirm(const struct log *log, struct log_position *position, struct place_limits limits,
                   memories_error **error)
{
    struct object_name folder = layout_log(log);
    AUTO_BATCH struct object_batch list = { 0 };
    objects_add(&list, PLACE_LIST, folder.text);
    int code = objects_send(log->team->place, &list, limits, error);
    if (code)
        return code;
    int64_t snapshot = position->snapshot = layout_newest(list.requests, folder.text, LAYOUT_SNAPSHOT);
    if (snapshot > position->number) {
        remove_before(log, list.requests, snapshot, limits, NULL);
        return overtaken(log, error);
    }
    int64_t gap = layout_gap(list.requests, folder.text, snapshot ? snapshot : 1, position->number);
    return gap ? overtaken(log, error) : team_require_log(log, limits, error);
}

static int check_position(const struct log *log, const struct log_position *position, memories_error **error)
{
    if (position->number < 1 || memcmp(position->mark, log->mark, sizeof position->mark) != 0)
        return error_set(error, MEMORIES_INTERNAL,
                         "internal error: the log of %s was written before it was read from the shared "
                         "state",
                         log->id);
    return 0;
}

static int append(const struct log *log, struct log_position *position, enum log_end end, struct log_payload payload,
                  int64_t leased_until_ms, struct place_limits limits, memories_error **error)
{
    struct log_position next = *position;
    int code =
        FIRST_FAILURE(check_position(log, position, error), create_entry(log, &next, end, payload, limits, error),
                      clock_boot_ms() >= leased_until_ms ? confirm(log, &next, limits, error) : 0);
    if (!code)
        *position = next;
    return code;
}

int log_append(const struct log *log, struct log_position *position, struct log_payload changes,
               int64_t leased_until_ms, struct place_limits limits, memories_error **error)
{
    return append(log, position, LOG_LIVE, changes, leased_until_ms, limits, error);
}

int log_compact(const struct log *log, struct log_position *position, struct log_payload whole,
                struct place_limits limits, memories_error **error)
{
    AUTO_BATCH struct object_batch batch = { 0 };
    objects_add(&batch, PLACE_LIST, layout_log(log).text);
    int code = FIRST_FAILURE(check_position(log, position, error),
                             log_record_prepare(log, position->number, LAYOUT_SNAPSHOT, position->hash, LOG_LIVE, whole,
                                                &batch, limits, error),
                             objects_send(log->team->place, &batch, limits, error));
    if (code)
        return code;
    position->snapshot = position->number; /* one that was there has the same state */
    return remove_before(log, batch.requests, position->number, limits, error);
}

/* The entry follows no other, so no reader takes it without its snapshot. */
int log_replace(const struct log *log, struct log_position *position, struct log_payload whole,
                struct place_limits limits, memories_error **error)
{
    struct object_name folder = layout_log(log);
    AUTO_BATCH struct object_batch list = { 0 };
    objects_add(&list, PLACE_LIST, folder.text);
    int code = lock_test(log->team->place, limits, error);
    if (code || (code = objects_send(log->team->place, &list, limits, error)))
        return code;
    int64_t newest = layout_newest(list.requests, folder.text, NULL);
    if (newest > position->number)
        position->number = newest;
    memset(position->hash, 0, sizeof position->hash);
    code = create_entry(log, position, LOG_LIVE, (struct log_payload){ 0 }, limits, error);
    return code ? code : log_compact(log, position, whole, limits, error);
}

/* ---- The end ---- */

static int mark_ended(struct catalog *catalog, const void *wish, memories_error **error)
{
    const struct log *log = wish;
    struct log *row = catalog_find_mark(catalog, log->mark);
    if (!row || row->end != LOG_LIVE)
        return EDIT_NEEDLESS;
    catalog_remove_log(catalog, row);
    if (!catalog_add_log(catalog, log))
        return error_no_memory(error);
    for (size_t i = catalog->log_count, ended = 0; i-- > 0;)
        if (catalog->logs[i].end != LOG_LIVE && ++ended > TEAM_ENDED_KEPT)
            catalog_remove_log(catalog, &catalog->logs[i]);
    return 0;
}

/* The catalog comes last: while it calls the log live, somebody will do this again. */
static int tidy(const struct log *log, struct log_position *position, enum log_end end, struct log_payload whole,
                struct place_limits limits, memories_error **error)
{
    struct log ended = *log;
    ended.end = end;
    return FIRST_FAILURE(log_compact(log, position, whole, limits, error),
                         objects_remove_folder(log->team->place, layout_files(log).text, limits, error),
                         team_change(log->team, mark_ended, &ended, limits, error));
}

int log_end(const struct log *log, struct log_position *position, enum log_end end, struct log_payload whole,
            int64_t leased_until_ms, struct place_limits limits, memories_error **error)
{
    int code = append(log, position, end, whole, leased_until_ms, limits, error);
    if (!code && tidy(log, position, end, whole, limits, NULL) == 0)
        team_sweep(log->team, false, limits, NULL);
    return code;
}

int log_tidy(const struct log *log, struct place_limits limits, memories_error **error)
{
    struct log_read read = { .log = *log };
    int code = log_read(&read, 1, NULL, limits, error);
    if (!code && read.error && read.error->code != MEMORIES_NOT_FOUND)
        code = error_move(error, STEAL(read.error));
    if (!code && read.end != LOG_LIVE) {
        /* What was read may be a slow writer's entry in a freed name. That must not cost a live log its files. */
        AUTO_ERROR memories_error *doubt = NULL;
        code = confirm(log, &read.head, limits, &doubt);
        if (!code)
            code = tidy(log, &read.head, read.end, read.entries->payload, limits, error);
        else
            code = code == MEMORIES_CONFLICT || code == MEMORIES_NOT_FOUND ? 0 : error_move(error, STEAL(doubt));
    }
    log_reads_clear(&read, 1);
    return code;
}

static int strike_out(struct catalog *catalog, const void *wish, memories_error **error)
{
    const struct log *log = wish;
    struct log *row = catalog_find_mark(catalog, log->mark);
    if (!row)
        return EDIT_NEEDLESS;
    catalog_remove_log(catalog, row);
    catalog->epoch = catalog->version; /* so that no machine takes the catalog for one that was set back */
    return 0;
}

int log_forget(const struct log *log, struct place_limits limits, memories_error **error)
{
    int code = FIRST_FAILURE(lock_test(log->team->place, limits, error),
                             team_change(log->team, strike_out, log, limits, error));
    if (!code)
        objects_discard_log(log->team->place, log, limits);
    return code;
}

/* ---- The beginning ---- */

int log_new(struct team *team, const char *id, const char *name, struct log *log, memories_error **error)
{
    const char *checked = name && layout_is_word(id) ? name : id;
    if (!layout_is_word(checked))
        return error_set(error, MEMORIES_INVALID, "\"%s\" is not a valid name for a deployment in shared state",
                         checked);
    AUTO_CATALOG struct catalog catalog = { 0 };
    int code = team_catalog(team, &catalog, error);
    *log = (struct log){ .team = team, .epoch = catalog.epoch };
    snprintf(log->id, sizeof log->id, "%s", id);
    snprintf(log->name, sizeof log->name, "%s", name ? name : "");
    return code ? code : random_hex(log->mark, sizeof log->mark, error);
}

static int enter(struct catalog *catalog, const void *wish, memories_error **error)
{
    const struct log *log = wish;
    const char *address = place_address(log->team->place);
    if (catalog_find_mark(catalog, log->mark))
        return EDIT_NEEDLESS;
    struct log *same_id = catalog_find(catalog, log->id), *same_name = catalog_find(catalog, log->name);
    bool is_name_taken = same_name && same_name->end == LOG_LIVE;
    if (is_name_taken || (same_id && same_id->end == LOG_LIVE)) {
        error_set(error, MEMORIES_CONFLICT, "the shared state at %s already has a deployment \"%s\"", address,
                  is_name_taken ? log->name : log->id);
        if (is_name_taken)
            error_hint(error,
                       "update the existing deployment, or choose another --name; only if `memories status %s` "
                       "shows that its machines are permanently gone, remove it with `memories delete --forget`",
                       log->name);
        return MEMORIES_CONFLICT;
    }
    if (catalog->epoch != log->epoch)
        return error_with_hint(
            error, MEMORIES_BUSY, "nothing was changed: run the command again",
            "the shared state at %s was cleaned up, or got a new encryption key, while this command was "
            "running",
            address);
    if (same_id)
        catalog_remove_log(catalog, same_id);
    return catalog_add_log(catalog, log) ? 0 : error_no_memory(error);
}

/* The owner of the id or the name may have ended without freeing it. */
static int claim(const struct log *log, struct place_limits limits, memories_error **error)
{
    AUTO_ERROR memories_error *refusal = NULL;
    int code = team_change(log->team, enter, log, limits, &refusal);
    if (code != MEMORIES_CONFLICT)
        return code ? error_move(error, STEAL(refusal)) : 0;
    const char *const words[] = { log->name, log->id };
    for (size_t i = 0; i < ARRAY_COUNT(words); i++) {
        struct log owner;
        if (team_find(log->team, words[i], &owner) && owner.end == LOG_LIVE)
            log_tidy(&owner, limits, NULL);
    }
    return team_change(log->team, enter, log, limits, error);
}

int log_begin(const struct log *log, struct log_position *position, struct log_payload whole,
              struct place_limits limits, memories_error **error)
{
    struct log_position first = { 0 };
    memcpy(first.mark, log->mark, sizeof first.mark);
    int code = create_entry(log, &first, LOG_LIVE, whole, limits, error);
    if (code == MEMORIES_UNSUPPORTED)
        objects_discard_log(log->team->place, log, limits);
    if (code)
        return code;
    code = claim(log, limits, error);
    if (code == MEMORIES_CONFLICT)
        objects_discard_log(log->team->place, log, limits);
    if (!code)
        *position = first;
    return code;
}
