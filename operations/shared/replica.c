/* replica.c - opens the replicas of logs, and reads what others have written, see replica.h */
#include "operations/shared/replica.h"

#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "operations/log/objects.h"
#include "operations/shared/cache.h"
#include "operations/shared/summary.h"

#define CLOCK_STEP_MS 1000 /* a place may tell its time in whole seconds */

/* The place has told its time, and the head of the log, at some moment since `asked_ms`. This machine's clock is finer,
 * and is used as far as it agrees with that. A holder keeps the clock by which it has taken the lease. */
static void note_head(struct replica *replica, int64_t place_ms, int64_t asked_ms)
{
    int64_t boot_ms = clock_boot_ms(), own_ms = clock_now_ms();
    int64_t latest_ms = place_ms + CLOCK_STEP_MS + (boot_ms - asked_ms);
    replica->asked_ms = asked_ms;
    if (replica->is_holder)
        return;
    replica->clock_offset_ms = (own_ms >= place_ms && own_ms <= latest_ms ? own_ms : place_ms) - boot_ms;
    replica->refreshes = replica->state->refreshes;
}

/* ---- Opening and closing ---- */

static void replica_free(struct replica *replica)
{
    store_close(replica->store);
    state_unlock(&replica->lock);
    pthread_cond_destroy(&replica->arrived);
    memories_error_free(replica->loss);
    memories_error_free(replica->trouble);
    buffer_clear(&replica->draft);
    buffer_clear(&replica->draft_base);
    free(replica);
}

static struct replica *add(struct state *state, const struct log *log, memories_error **error)
{
    AUTO_FREE char *name = text_format("%s in %s", log->id, place_address(state->place));
    struct replica *replica = name ? calloc(1, sizeof *replica) : NULL;
    if (!replica)
        return error_null(error);
    replica->state = state;
    replica->log = *log;
    replica->lock = -1;
    replica->ending = LOG_DELETED;
    replica->clock_offset_ms = clock_now_ms() - clock_boot_ms();
    pthread_cond_init(&replica->arrived, NULL);
    replica->store = store_open_replica(name, &writer_ops, replica, error);
    if (!replica->store) {
        replica_free(replica);
        return NULL;
    }
    replica->next = state->replicas;
    return state->replicas = replica;
}

struct replica *replica_of(struct state *state, const struct log *log, memories_error **error)
{
    for (struct replica *replica = state->replicas; replica; replica = replica->next)
        if (!replica->is_new && !strcmp(replica->log.mark, log->mark))
            return replica;
    struct replica *replica = add(state, log, error);
    if (replica)
        cache_read(state, log, replica->store, &replica->position);
    return replica;
}

struct replica *replica_new(struct state *state, const char *id, const char *name, memories_error **error)
{
    struct log log;
    struct replica *replica =
        state_refresh(state, id, error) || log_new(state->team, id, name, &log, error) ? NULL : add(state, &log, error);
    if (!replica)
        return NULL;
    replica->is_new = true;
    bool has_key = !rows_make_key(replica->store, error) && !rows_confirm(replica->store, error);
    note_head(replica, state->preview.now_ms, state->asked_ms);
    return has_key ? replica : NULL;
}

void replicas_prune(struct state *state)
{
    for (struct replica **link = &state->replicas, *replica; (replica = *link);) {
        struct log log;
        if (replica->is_holder ||
            (team_find(state->team, replica->log.id, &log) && !strcmp(log.mark, replica->log.mark))) {
            link = &replica->next;
        } else {
            *link = replica->next;
            replica_free(replica);
        }
    }
}

void replicas_close(struct state *state)
{
    for (struct replica *next; state->replicas; state->replicas = next) {
        next = state->replicas->next;
        replica_free(state->replicas);
    }
}

int64_t replica_number(struct replica *replica)
{
    LOCK_SCOPE(rows_lock(replica->store));
    return replica->position.number;
}

/* ---- Reading ---- */

int replica_rows_of(const struct replica *replica, const struct log_entry *entry, struct log_payload *rows,
                    memories_error **error)
{
    int format = entry->payload.count ? *(const unsigned char *)entry->payload.bytes : 0;
    if (format == REPLICA_FORMAT) {
        *rows = (struct log_payload){ (const char *)entry->payload.bytes + 1, entry->payload.count - 1 };
        return 0;
    }
    error_set(error, MEMORIES_UNSUPPORTED,
              "entry %lld in the change log of %s has format %d; this version of memories supports formats "
              "up to %d",
              (long long)entry->position.number, replica->log.id, format, REPLICA_FORMAT);
    error_where(error, "%s", place_address(replica->state->place));
    error_hint(error, "a newer version of memories wrote this entry: use that version");
    return MEMORIES_UNSUPPORTED;
}

/* The hashes of a log go back only to its snapshot. If it was set back, and has since grown beyond what this machine
 * has seen, only the rows tell. */
static int check_snapshot(struct replica *replica, struct log_payload rows, int64_t number, memories_error **error)
{
    AUTO_SUMMARY struct summary seen = { 0 }, found = { 0 };
    if (summary_of_replica(replica, &seen, error) || summary_of_payloads(replica, &rows, 1, &found, error))
        return MEMORIES_FAILED;
    if (!found.record || summary_follows(&found, &seen))
        return 0;
    return object_set_back(replica->state->place, layout_record(&replica->log, number, LAYOUT_SNAPSHOT).text,
                           "lacks changes that this machine has already read from the shared state", error);
}

static int apply_entry(struct replica *replica, const struct log_entry *entry, memories_error **error)
{
    struct log_payload rows;
    int failed = replica_rows_of(replica, entry, &rows, error);
    if (failed)
        return failed;
    if (entry->is_whole && replica->position.number)
        failed = check_snapshot(replica, rows, entry->position.number, error);
    if (!failed)
        failed =
            FIRST_FAILURE((entry->is_whole ? rows_load : rows_apply)(replica->store, rows.bytes, rows.count, error),
                          rows_confirm(replica->store, error));
    if (failed)
        rows_discard(replica->store, NULL);
    else
        replica->position = entry->position;
    return failed;
}

int replica_apply(struct replica *replica, const struct log_read *read, memories_error **error)
{
    int failed = 0;
    for (size_t i = 0; !failed && i < read->entry_count; i++)
        failed = apply_entry(replica, &read->entries[i], error);
    if (failed)
        return failed;
    replica->position = read->head;
    replica->has_ended = read->end != LOG_LIVE;
    if (read->entry_count && !replica->has_ended)
        cache_write(replica->state, &replica->log, replica->store, &replica->position);
    else
        cache_touch(replica->state, &replica->log);
    return 0;
}

static int apply_read(struct replica *replica, struct log_read *read, int64_t asked_ms, memories_error **error)
{
    int failed = read->error ? error_move(error, STEAL(read->error)) : replica_apply(replica, read, error);
    if (!failed && !replica->is_holder)
        replica->has_sound_lock = read->has_sound_lock;
    if (!failed)
        note_head(replica, read->now_ms, asked_ms);
    idle_saw_log(replica, !failed);
    return failed;
}

static int read_one(struct replica *replica, const struct place_request *preview, int64_t asked_ms, bool will_write,
                    struct place_limits limits, memories_error **error)
{
    struct log_read read = { .log = replica->log, .from = replica->position, .tests_lock = will_write };
    int failed = FIRST_FAILURE(log_read(&read, 1, preview, limits, error), apply_read(replica, &read, asked_ms, error));
    log_reads_clear(&read, 1);
    return failed;
}

int replica_catch_up(struct replica *replica, struct place_limits limits, memories_error **error)
{
    return read_one(replica, NULL, clock_boot_ms(), false, limits, error);
}

/* ---- When the log can't be used ---- */

void replica_outdate(struct replica *replica)
{
    replica->asked_ms = 0;
    replica->refreshes = 0;
}

void replica_note_trouble(struct replica *replica, const memories_error *problem)
{
    memories_error *copy = problem ? error_copy(problem) : NULL;
    memories_error_free(replica->trouble);
    replica->trouble = copy;
    if (!problem) {
        replica->told_call = 0;
        return;
    }
    replica_outdate(replica);
    draft_show(replica);
    /* With these two codes the log is sound, and its lease counts. */
    int code = memories_error_code(problem);
    const memories_context *context = replica->state->context;
    if (context->from_cache && replica->position.number && state_falls_back(replica->state, problem) &&
        code != MEMORIES_BUSY && code != MEMORIES_CONFLICT)
        replica->offline_call = context->calls;
}

bool replica_is_offline(const struct replica *replica)
{
    const memories_context *context = replica->state->context;
    return replica->is_holder ? replica->holds_draft : context->from_cache && replica->offline_call == context->calls;
}

void replica_tell_trouble(struct replica *replica)
{
    const struct state *state = replica->state;
    const char *id = replica->log.id, *hint = memories_error_hint(replica->trouble);
    if (!replica->trouble || replica->told_call == state->context->calls + 1)
        return;
    replica->told_call = state->context->calls + 1;
    int64_t seen_ms = cache_time_ms(state, &replica->log);
    char seen[CLOCK_TEXT_BYTES] = "the last read";
    if (seen_ms)
        clock_format(seen_ms, false, seen);
    bool is_silent = memories_error_code(replica->trouble) == MEMORIES_TRANSIENT;
    AUTO_FREE char *reason = is_silent ? NULL : error_reason(replica->trouble);
    if (reason)
        state_warn(state, id, "%s%s%s", reason, hint ? "; " : "", hint ? hint : "");
    state_warn(state, id, "%s can't be %s, so this command uses the state of %s as of %s, from this machine's cache%s",
               place_address(state->place), is_silent ? "reached" : "used", id, seen,
               replica->draft.length ? ", with changes that are not uploaded yet" : "");
}

int replica_fall_back(struct replica *replica, const memories_error *problem, memories_error **error)
{
    pthread_mutex_lock(rows_lock(replica->store));
    if (!replica->is_holder)
        replica_note_trouble(replica, problem);
    bool serves = replica->position.number && state_falls_back(replica->state, problem);
    pthread_mutex_unlock(rows_lock(replica->store));
    if (!serves)
        return error_move(error, error_copy(problem));
    replica_tell_trouble(replica);
    return 0;
}

/* ---- Looking for news ---- */

/* problem: of the read, or NULL; it is taken over. */
static int end_look(struct replica *replica, memories_error *problem, memories_error **error)
{
    if (!problem && !replica->has_ended)
        draft_send(replica, &problem);
    replica_note_trouble(replica, problem);
    return error_move(error, problem);
}

int replica_look(struct replica *replica, bool will_write, memories_error **error)
{
    struct state *state = replica->state;
    memories_error *problem = NULL;
    if (state->away && state_is_fresh(state))
        return end_look(replica, error_copy(state->away), error);
    if (state_refresh(state, replica->log.id, &problem))
        return end_look(replica, problem, error);
    draft_hide(replica);
    if (replica->is_new)
        note_head(replica, state->preview.now_ms, state->asked_ms);
    else
        read_one(replica, &state->preview, state->asked_ms, will_write, state_limits(state), &problem);
    return end_look(replica, problem, error);
}

/* Finishes a deletion that was cut off after its last entry. */
static void tidy(struct replica *replica)
{
    struct log log;
    if (replica->has_ended && team_find(replica->state->team, replica->log.id, &log) && log.end == LOG_LIVE)
        log_tidy(&replica->log, state_limits(replica->state), NULL);
}

/* A holder is up to date. Only a holder has other threads, so the others need no lock. */
static bool is_behind(const struct replica *replica)
{
    return !replica->is_holder && !replica_is_offline(replica) && replica->refreshes != replica->state->refreshes;
}

int replicas_read(struct state *state, struct replica *const *replicas, size_t count, memories_error **problems,
                  memories_error **error)
{
    AUTO_FREE struct log_read *reads = calloc(count + 1, sizeof *reads);
    if (!reads)
        return error_no_memory(error);
    size_t read_count = 0;
    for (size_t i = 0; i < count; i++)
        if (is_behind(replicas[i])) {
            draft_hide(replicas[i]);
            reads[read_count++] = (struct log_read){ .log = replicas[i]->log, .from = replicas[i]->position };
        }
    reads->tests_lock = count == 1 && state->context->will_write;
    int failed = read_count ? log_read(reads, read_count, &state->preview, state_limits(state), error) : 0;
    for (size_t i = 0, at = 0; !failed && i < count; i++) {
        memories_error *problem = NULL;
        if (!is_behind(replicas[i]))
            continue;
        apply_read(replicas[i], &reads[at++], state->asked_ms, &problem);
        if (!end_look(replicas[i], problem, &problems[i]))
            tidy(replicas[i]);
    }
    log_reads_clear(reads, read_count);
    return failed;
}
