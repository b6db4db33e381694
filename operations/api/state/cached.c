/* cached.c - holds this machine's cache against a shared state, see verb.h; and memories_state_reset */
#include "operations/api/state/verb.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/record/find.h"
#include "operations/shared/bundles.h"
#include "operations/shared/cache.h"
#include "operations/shared/shared.h"
#include "operations/shared/summary.h"

/* ---- What the place shows of one deployment ---- */

struct finding {
    struct replica *replica;  /* with the rows of the log if that goes on from the cache; otherwise with the cache's */
    bool is_gone;             /* the deployment was deleted or pulled */
    memories_error *fault;    /* NULL: the log is sound, and has all that the cache has */
    struct summary theirs;    /* what a machine without a cache reads; all zero if it can't */
    struct log_position head; /* of that */
};

static void finding_clear(struct finding *finding)
{
    memories_error_free(finding->fault);
    summary_clear(&finding->theirs);
}
#define AUTO_FINDING __attribute__((cleanup(finding_clear)))

static int summarize_read(const struct log_read *read, struct finding *finding, memories_error **error)
{
    AUTO_FREE struct log_payload *payloads = calloc(read->entry_count + 1, sizeof *payloads);
    int failed = payloads ? 0 : error_no_memory(error);
    for (size_t i = 0; !failed && i < read->entry_count; i++)
        failed = replica_rows_of(finding->replica, &read->entries[i], &payloads[i], error);
    finding->head = read->head;
    return failed ? failed
                  : summary_of_payloads(finding->replica, payloads, read->entry_count, &finding->theirs, error);
}

static int read_without_cache(struct state *state, struct finding *finding, memories_error **error)
{
    struct log_read read = { .log = finding->replica->log };
    int failed = log_read(&read, 1, NULL, state_limits(state), error);
    if (!failed && memories_error_code(read.error) == MEMORIES_FAILED)
        error_move(&finding->fault, STEAL(read.error));
    else if (!failed)
        failed = read.error ? error_move(error, STEAL(read.error)) : summarize_read(&read, finding, error);
    log_reads_clear(&read, 1);
    return failed;
}

/* After a state_refresh. A draft that fits is sent on the way. */
static int examine(struct state *state, const struct log *log, struct finding *finding, memories_error **error)
{
    if (!(finding->replica = replica_of(state, log, error)))
        return MEMORIES_FAILED;
    int failed = replicas_read(state, &finding->replica, 1, &finding->fault, error);
    int code = memories_error_code(finding->fault);
    finding->is_gone = code == MEMORIES_NOT_FOUND || finding->replica->has_ended;
    if (failed || finding->is_gone)
        return failed;
    if (finding->fault && code != MEMORIES_FAILED && code != MEMORIES_CONFLICT)
        return error_move(error, STEAL(finding->fault));
    return read_without_cache(state, finding, error);
}

static bool is_own(memories_context *context, const char *id)
{
    AUTO_JSON json_object *record = store_deployment_find(context->store, id, NULL);
    return text_equals(record_id(record), id);
}

/* ---- Before the cache is removed ---- */

static int require_copy(struct state *state, const struct log *log, memories_error **error)
{
    AUTO_FINDING struct finding finding = { 0 };
    size_t lacking = 0;
    int failed = examine(state, log, &finding, error);
    if (failed || finding.is_gone || (failed = error_move(error, STEAL(finding.fault))) ||
        (failed = bundles_count_lacking(finding.replica, &lacking, error)) || !lacking)
        return failed;
    return error_set(error, MEMORIES_FAILED,
                     "the files of %zu of the deployment's releases are missing from the shared state", lacking);
}

static bool is_cached(const struct state *state, const struct log *log)
{
    AUTO_FREE char *rows = cache_path(state, CACHE_ROWS, log), *draft = cache_path(state, CACHE_DRAFTS, log);
    return !rows || !draft || !access(rows, F_OK) || !access(draft, F_OK);
}

static int refuse_last_copy(const char *of, const char *address, const memories_error *problem, memories_error **error)
{
    if (memories_error_code(problem) == MEMORIES_CANCELLED)
        return error_move(error, error_copy(problem));
    AUTO_FREE char *reason = error_reason(problem);
    error_set(error, MEMORIES_CONFLICT, "this machine may have the last copy of %s, so nothing was removed", of);
    error_where(error, "%s", address);
    error_cause(error, "%s", reason ? reason : "out of memory");
    error_hint(error, "upload this machine's cached copy with `memories state push --from-cache`, or keep it on "
                      "this machine with `memories state pull ID --from-cache`; docs/operating/team/cache.md "
                      "explains how to leave the shared state when its bucket is unavailable");
    return MEMORIES_CONFLICT;
}

static int require_copies_at(struct state *state, memories_error **error)
{
    AUTO_FREE struct log *logs = NULL;
    size_t count = 0;
    int failed = team_logs(state->team, &logs, &count, error);
    for (size_t i = 0; !failed && i < count; i++) {
        AUTO_ERROR memories_error *problem = NULL;
        struct log now;
        if (logs[i].end != LOG_LIVE || !is_cached(state, &logs[i]) || is_own(state->context, logs[i].id))
            continue;
        if (!state_refresh(state, logs[i].id, &problem) && team_find(state->team, logs[i].id, &now) &&
            !strcmp(now.mark, logs[i].mark))
            require_copy(state, &now, &problem);
        if (problem)
            failed = refuse_last_copy(logs[i].id, place_address(state->place), problem, error);
    }
    return failed;
}

struct leaving {
    memories_context *context;
    struct team *team; /* NULL: no catalog is at hand */
    memories_error **error;
};

/* For what require_copies_at does not see: a log that the catalog lacks, and all that was set aside. */
static int refuse_unchecked(const struct cache_file *file, void *data)
{
    const struct leaving *leaving = data;
    const char *id = file->log.id;
    struct log log;
    bool is_named = leaving->team && team_find(leaving->team, id, &log);
    if (!*id || is_own(leaving->context, id) || (leaving->team && team_has_ended(leaving->team, file->log.mark)) ||
        (is_named && !file->is_former && !strcmp(log.mark, file->log.mark)))
        return 0;
    error_set(leaving->error, MEMORIES_CONFLICT, "this machine may have the last copy of %s, so nothing was removed",
              id);
    error_cause(leaving->error, "%s has records that the shared state may lack", file->path);
    error_hint(leaving->error,
               "move that file to a safe place, or remove it if nobody needs the deployment records in it");
    return MEMORIES_CONFLICT;
}

static int require_copies_of(memories_context *context, const char *directory, memories_error **error)
{
    if (!cache_each_file(directory, refuse_unchecked, &(struct leaving){ .context = context }))
        return 0;
    AUTO_ERROR memories_error *problem = NULL;
    struct state *state = state_open_directory(context, directory, &problem);
    int failed = state ? require_copies_at(state, error) : refuse_last_copy("deployments", directory, problem, error);
    if (!failed)
        failed = cache_each_file(directory, refuse_unchecked, &(struct leaving){ context, state->team, error });
    state_close(state);
    return failed;
}

int cached_require_copies(memories_context *context, memories_error **error)
{
    AUTO_FREE char *top = text_format("%s/shared", context->state_dir);
    AUTO_JSON json_object *names = top ? directory_names(top) : NULL;
    int failed = top ? 0 : error_no_memory(error);
    json_each_string_while(names, name, !failed) {
        AUTO_FREE char *directory = text_format("%s/%s", top, name);
        if (*name != '.')
            failed = directory ? require_copies_of(context, directory, error) : error_no_memory(error);
    }
    return failed;
}

/* ---- Putting it back ---- */

/* Of a log that can't be read only the length is known. */
static int require_no_later_entry(struct replica *replica, memories_error **error)
{
    int64_t last = 0, seen = replica_number(replica);
    int failed = log_last_number(&replica->log, &last, state_limits(replica->state), error);
    if (failed || last <= seen)
        return failed;
    error_set(error, MEMORIES_CONFLICT, "%s may have changes to %s that this machine's copy lacks",
              place_address(replica->state->place), replica->log.id);
    error_cause(error,
                "the deployment's damaged log in the shared state ends at entry %lld, but this machine's "
                "cache ends at entry %lld",
                (long long)last, (long long)seen);
    error_hint(error, "run the same command on the machine that used the deployment last; to permanently delete "
                      "the log entries that this machine lacks, add --allow-data-loss");
    return MEMORIES_CONFLICT;
}

/* Before the rows of `store` take the place of the log's. */
static int give_up_theirs(const struct finding *finding, struct store *store, bool may_replace, memories_error **error)
{
    const struct state *state = finding->replica->state;
    const struct summary *theirs = &finding->theirs;
    const char *id = finding->replica->log.id, *address = place_address(state->place);
    AUTO_SUMMARY struct summary ours = { 0 };
    int failed = summary_of_store(store, id, &ours, error);
    if (failed)
        return failed;
    if (record_is_leased(theirs->record) || record_is_leased(ours.record))
        return error_with_hint(error, MEMORIES_BUSY, "try again when that operation has finished",
                               "an operation on %s is in progress", id);
    if (!theirs->store)
        return may_replace ? 0 : require_no_later_entry(finding->replica, error);
    if (summary_follows(&ours, theirs))
        return 0;
    if (may_replace)
        return cache_keep_rows(state, &finding->replica->log, theirs->store, &finding->head, error);
    error_set(error, MEMORIES_CONFLICT, "%s has changes to %s that this machine's copy lacks", address, id);
    summary_blame(theirs, error);
    error_hint(error, "find out who made the changes; to overwrite them anyway, add --allow-data-loss (a copy of "
                      "the overwritten records is kept on this machine)");
    return MEMORIES_CONFLICT;
}

static int make_room(const struct finding *finding, bool may_replace, memories_error **error)
{
    struct replica *replica = finding->replica;
    struct state *state = replica->state;
    if (give_up_theirs(finding, state->context->store, may_replace, error) || bundles_salvage(replica, error) ||
        log_forget(&replica->log, state_limits(state), error))
        return MEMORIES_FAILED;
    return state_save(state, error);
}

static int put_back(struct state *state, const struct log *log, bool may_replace, json_object *pulled,
                    memories_error **error)
{
    AUTO_FINDING struct finding finding = { 0 };
    if (examine(state, log, &finding, error))
        return MEMORIES_FAILED;
    if (finding.is_gone)
        return 0;
    struct replica *replica = finding.replica;
    if (is_own(state->context, log->id)) {
        int failed = make_room(&finding, may_replace, error);
        return failed || !json_add_string(pulled, log->id) ? failed : error_no_memory(error);
    }
    if (!finding.fault)
        return bundles_put_back(replica, error);
    if (!replica_number(replica)) {
        error_set(error, MEMORIES_FAILED, "this machine has no copy of %s", log->id);
        error_cause(error, "%s", memories_error_message(finding.fault));
        error_hint(error, "run the same command on a machine that has used the deployment");
        return MEMORIES_FAILED;
    }
    if (give_up_theirs(&finding, replica->store, may_replace, error) || bundles_put_back(replica, error) ||
        replica_replace_log(replica, summary_fence(&finding.theirs), error))
        return MEMORIES_FAILED;
    return store_audit_add(replica->store, log->id, SUMMARY_PUT_BACK, NULL, error);
}

/* The whole id. A deployment of this machine alone is added to `pulled`. */
static char *find_id(struct state *state, const char *word, json_object *pulled, memories_error **error)
{
    struct log log;
    bool is_named = team_find(state->team, word, &log) && log.end == LOG_LIVE;
    AUTO_JSON json_object *record = is_named ? NULL : find_record(state->context, word, error);
    if (!is_named && !record)
        return NULL;
    const char *id = is_named ? log.id : record_id(record);
    bool is_there = is_named || (team_find(state->team, id, &log) && log.end == LOG_LIVE);
    char *copy = is_there || !json_add_string(pulled, id) ? strdup(id) : NULL;
    return copy ? copy : error_null(error);
}

int cached_put_back(struct state *state, const char *word, bool may_replace, json_object *pulled,
                    memories_error **error)
{
    AUTO_FREE struct log *logs = NULL;
    AUTO_FREE char *id = NULL;
    size_t count = 0;
    if (team_put_back(state->team, may_replace, state_limits(state), error) || state_refresh(state, NULL, error) ||
        (word && !(id = find_id(state, word, pulled, error))) || team_logs(state->team, &logs, &count, error))
        return MEMORIES_FAILED;
    int failed = 0;
    for (size_t i = 0; i < count && failed != MEMORIES_CANCELLED && failed != MEMORIES_TRANSIENT; i++) {
        memories_error *problem = NULL;
        if (logs[i].end == LOG_LIVE && (!id || !strcmp(id, logs[i].id)) &&
            put_back(state, &logs[i], may_replace, pulled, &problem))
            failed = memories_error_code(problem);
        error_chain(error, problem);
    }
    return failed;
}

/* ---- Giving it up ---- */

static int reset(struct state *state, memories_error **error)
{
    AUTO_STATE_LOCK int lock = -1;
    int failed = verb_lock_keys(state->context, &lock, error);
    if (failed)
        return failed;
    AUTO_JSON json_object *records = json_object_new_array();
    if (!state_refresh(state, NULL, NULL))
        shared_list(state->context, records, NULL); /* sends the drafts that fit */
    team_rewind(state->team);
    AUTO_ERROR memories_error *problem = NULL;
    if (team_refresh(state->team, NULL, NULL, state_limits(state), &problem) == MEMORIES_NOT_FOUND)
        return error_with_hint(
            error, MEMORIES_NOT_FOUND,
            "restore the shared state from this machine's cache with `memories state push "
            "--from-cache`",
            "there is no shared state at %s, so this machine's cached copy can't be replaced with it",
            place_address(state->place));
    if (problem)
        return error_move(error, STEAL(problem));
    return cache_set_aside(state, NULL, error) ? MEMORIES_FAILED : state_save(state, error);
}

int memories_state_reset(memories_context *context, uint32_t flags, memories_error **error)
{
    memories_error *problem = NULL;
    struct state *state = verb_begin_shared(context, flags, &problem);
    if (state) {
        reset(state, &problem);
        shared_close(context);
    }
    return error_move(error, problem);
}
