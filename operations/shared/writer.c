/*
 * writer.c - turns the transactions of a replica into entries of its log, see replica.h
 *
 * Without the lease, a transaction is one entry, and runs again if another entry has come first.
 *
 * The holder's transactions gather until one of them can't wait. Entries that come first are then notes, such as a
 * remark or a request to stop, and the holder's changes are put on top of them; or they have taken the lease over.
 * Not all work begins with an entry, so the holder also stops by itself, well before anybody may take over.
 *
 * The transactions of a replica that is offline go to its draft instead (draft.c).
 */
#include "common/base/clock.h"
#include "core/base/error.h"
#include "operations/log/log.h"
#include "operations/shared/cache.h"
#include "operations/shared/replica.h"

/* The last part of a lease is not used: it covers the errors of two machines in reading the clock of the place. */
#define MARGIN_PARTS 4
/* So often in the length of a lease, an idle holder sends what is pending, or looks for a request to stop. */
#define LOOKS_PER_LEASE 12
#define CANCELLED_TIMEOUT_MS 5000 /* a cancelled call still records how far it has come */
#define CLOCK_TRIES 3
#define OVERTAKEN_MAX 100
/* A note that is written so soon after a poll is not confirmed. Others would have had to take the lease, write and
 * compact meanwhile; and then only the note is lost. */
#define NOTE_TRUSTED_MS 1000

static int64_t now_ms(const struct replica *replica)
{
    return clock_boot_ms() + replica->clock_offset_ms;
}

static int64_t lease_ms(const struct replica *replica)
{
    return replica->state->lease_ms;
}

static struct place_limits limits_of(const struct replica *replica)
{
    struct place_limits limits = state_limits(replica->state);
    if (atomic_load(limits.cancel))
        limits = (struct place_limits){ .timeout_ms = CANCELLED_TIMEOUT_MS };
    int64_t left_ms = replica->is_holder ? replica->trusted_until_ms - clock_boot_ms() : lease_ms(replica) / 2;
    if (limits.cancel || left_ms < limits.timeout_ms)
        limits.timeout_ms = left_ms > 0 ? left_ms : 1;
    limits.cancel = NULL; /* it would leave unknown whether the entry is there */
    return limits;
}

/* ---- One entry ---- */

static struct log_payload payload_of(const struct buffer *buffer)
{
    return (struct log_payload){ buffer->data, buffer->length };
}

static int make_payload(struct replica *replica, int (*add_rows)(struct store *, struct buffer *, memories_error **),
                        struct buffer *payload, memories_error **error)
{
    buffer_add_bytes(payload, &(char){ REPLICA_FORMAT }, 1);
    return payload->failed ? error_no_memory(error) : add_rows(replica->store, payload, error);
}

static int send_first(struct replica *replica, memories_error **error)
{
    AUTO_BUFFER struct buffer whole = { 0 };
    if (rows_confirm(replica->store, error) || make_payload(replica, rows_save, &whole, error))
        return MEMORIES_FAILED;
    int failed = log_begin(&replica->log, &replica->position, payload_of(&whole), limits_of(replica), error);
    replica->is_new = replica->has_ended = failed;
    replica->has_sound_lock = !failed;
    if (!failed)
        state_save(replica->state, NULL);
    return failed;
}

/* The last entry has all rows that are left. They can only be saved when they are confirmed, so a failure has to bring
 * the former ones back. */
static int send_last(struct replica *replica, const struct buffer *changes, memories_error **error)
{
    struct store *store = replica->store;
    AUTO_BUFFER struct buffer former = { 0 }, whole = { 0 };
    if (rows_discard(store, error) || rows_save(store, &former, error) ||
        rows_apply(store, changes->data + 1, changes->length - 1, error) || rows_confirm(store, error))
        return MEMORIES_FAILED;
    int failed = FIRST_FAILURE(make_payload(replica, rows_save, &whole, error),
                               log_end(&replica->log, &replica->position, replica->ending, payload_of(&whole),
                                       replica->trusted_until_ms, limits_of(replica), error));
    replica->has_ended = !failed;
    if (failed && rows_load(store, former.data, former.length, NULL))
        replica->position = (struct log_position){ 0 };
    return failed;
}

/* Confirms the pending changes, or discards them. *lease: as they have it. MEMORIES_CONFLICT: another entry was first.
 */
static int send_entry(struct replica *replica, const struct buffer *changes, struct rows_lease *lease,
                      memories_error **error)
{
    int64_t asked_ms = clock_boot_ms();
    int64_t trusted_until_ms = replica->polled_ms ? replica->polled_ms + NOTE_TRUSTED_MS : replica->trusted_until_ms;
    int failed = replica->has_ended
                     ? error_set(error, MEMORIES_NOT_FOUND, "there is no deployment \"%s\" any more", replica->log.id)
                     : rows_lease(replica->store, lease, error);
    if (!failed && replica->is_new)
        failed = send_first(replica, error);
    else if (!failed && !lease->has_record)
        failed = send_last(replica, changes, error);
    else if (!failed)
        failed = log_append(&replica->log, &replica->position, payload_of(changes), trusted_until_ms,
                            limits_of(replica), error);
    if (failed) {
        rows_discard(replica->store, NULL);
        return failed;
    }
    replica->asked_ms = replica->polled_ms ? 0 : asked_ms;
    return rows_confirm(replica->store, error);
}

/* ---- Snapshots ---- */

static int compact(struct replica *replica, memories_error **error)
{
    AUTO_BUFFER struct buffer whole = { 0 };
    replica->compacted_ms = clock_boot_ms();
    return FIRST_FAILURE(make_payload(replica, rows_save, &whole, error),
                         log_compact(&replica->log, &replica->position, payload_of(&whole), limits_of(replica), error));
}

static bool is_long(const struct replica *replica)
{
    return replica->position.number - replica->position.snapshot >= LOG_COMPACT_AFTER;
}

/* After the last entry for now. What fails here is left to the next writer. */
static void come_to_rest(struct replica *replica)
{
    struct rows_lease lease;
    if (is_long(replica) && !rows_lease(replica->store, &lease, NULL) && lease.expires_ms <= now_ms(replica))
        compact(replica, NULL);
    cache_write(replica->state, &replica->log, replica->store, &replica->position);
}

/* ---- With the lease ---- */

/* problem: why the lease could not be kept; NULL: its time is over. */
static void lose(struct replica *replica, const memories_error *problem)
{
    AUTO_FREE char *reason = problem ? error_reason(problem) : NULL;
    error_set(&replica->loss, MEMORIES_BUSY,
              "the operation on %s has stopped, because this process lost the deployment's lock", replica->log.id);
    error_where(&replica->loss, "%s", place_address(replica->state->place));
    error_cause(&replica->loss, "%s",
                reason ? reason : "the lock was not renewed in time, for example because this machine was suspended");
    error_hint(&replica->loss, "unless another process has taken over the operation, continue with: memories resume %s",
               replica->log.id);
    replica->trusted_until_ms = clock_boot_ms();
    rows_discard(replica->store, NULL);
}

static int check_lease(struct replica *replica, memories_error **error)
{
    if (!replica->loss && !replica->has_ended && clock_boot_ms() >= replica->trusted_until_ms)
        lose(replica, NULL);
    if (!replica->loss)
        return 0;
    error_move(error, error_copy(replica->loss));
    return MEMORIES_BUSY;
}

static void trust(struct replica *replica, const struct rows_lease *lease)
{
    replica->trusted_until_ms = lease->expires_ms - replica->clock_offset_ms - lease_ms(replica) / MARGIN_PARTS;
}

static int read_notes(struct replica *replica, struct place_limits limits, memories_error **error)
{
    struct rows_lease lease;
    int failed = FIRST_FAILURE(replica_catch_up(replica, limits, error), rows_lease(replica->store, &lease, error));
    if (!failed && (!lease.has_record || lease.fence != replica->fence))
        failed = error_set(error, MEMORIES_BUSY, "another process has taken over the operation");
    return failed;
}

/* COMMIT_OVERTAKEN: the changes are pending again. */
static int try_flush(struct replica *replica, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_BUFFER struct buffer changes = { 0 };
    struct rows_lease lease = { 0 };
    int failed = make_payload(replica, rows_pending, &changes, error);
    if (failed || changes.length == 1)
        return failed;
    failed = send_entry(replica, &changes, &lease, &problem);
    if (!failed && lease.expires_ms) {
        trust(replica, &lease);
        /* If the place fails in the middle of the work, the cache has to know how far that has come. */
        cache_write(replica->state, &replica->log, replica->store, &replica->position);
    }
    if (failed != MEMORIES_CONFLICT)
        return error_move(error, STEAL(problem));
    return FIRST_FAILURE(read_notes(replica, limits_of(replica), error),
                         rows_redo(replica->store, changes.data + 1, changes.length - 1, error), COMMIT_OVERTAKEN);
}

/* Every failure ends the lease: changes are gone that their callers count on. So does a late success, because the
 * caller would act on it. */
static int flush(struct replica *replica, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = COMMIT_OVERTAKEN;
    while (failed == COMMIT_OVERTAKEN && !check_lease(replica, NULL))
        failed = try_flush(replica, &problem);
    if (failed < 0)
        lose(replica, problem);
    return check_lease(replica, error);
}

static int tend(struct replica *replica, memories_error **error)
{
    int64_t pause_ms = lease_ms(replica) / LOOKS_PER_LEASE, number = replica->position.number;
    if (replica->has_ended || clock_boot_ms() - replica->asked_ms < pause_ms || flush(replica, NULL))
        return check_lease(replica, error);
    /* Only a write has to reach the place, and the next renewal is one. */
    AUTO_ERROR memories_error *problem = NULL;
    const struct place_limits limits = { .timeout_ms = pause_ms };
    int failed = number == replica->position.number ? read_notes(replica, limits, &problem) : 0;
    if (failed == MEMORIES_BUSY || failed == MEMORIES_NOT_FOUND) /* taken over, or forgotten */
        lose(replica, problem);
    if (!failed && is_long(replica) && clock_boot_ms() - replica->compacted_ms > lease_ms(replica))
        compact(replica, NULL);
    replica->asked_ms = clock_boot_ms();
    return check_lease(replica, error);
}

static void end_lease_of_log(struct replica *replica)
{
    rows_discard(replica->store, NULL);
    replica->trusted_until_ms = 0;
    replica->refreshes = replica->state->refreshes; /* its preview may be older than our entries */
    if (replica->loss) {
        replica->asked_ms = 0;
    } else if (replica->has_ended) {
        state_save(replica->state, NULL);
        cache_sweep(replica->state);
    } else {
        come_to_rest(replica);
    }
    memories_error_free(STEAL(replica->loss));
}

static void end_lease(struct replica *replica)
{
    LOCK_SCOPE(rows_lock(replica->store));
    replica->is_holder = false;
    if (!replica->holds_draft)
        end_lease_of_log(replica);
    replica->holds_draft = false;
    state_unlock(&replica->lock);
}

/* ---- Without the lease ---- */

bool replica_is_fresh(const struct replica *replica)
{
    return replica->asked_ms && clock_boot_ms() - replica->asked_ms < STATE_FRESH_MS;
}

/* A slow answer tells the time of the place only roughly. The next one is quick, because little is new by then. */
static int get_ready(struct replica *replica, memories_error **error)
{
    int64_t asked_ms = clock_boot_ms();
    replica->polled_ms = replica->writes_notes && idle_is_at_head(replica) ? asked_ms : 0;
    if (replica->polled_ms)
        return 0;
    AUTO_ERROR memories_error *problem = NULL;
    for (int i = 0; !problem && i < CLOCK_TRIES && !replica_is_fresh(replica) && !replica_is_offline(replica); i++)
        replica_look(replica, true, &problem);
    return replica_is_offline(replica) ? draft_begin(replica, error) : error_move(error, STEAL(problem));
}

static int give_way(struct replica *replica, memories_error **error)
{
    replica->asked_ms = 0;
    replica->writes_notes = false;
    if (++replica->overtaken % OVERTAKEN_MAX)
        return COMMIT_OVERTAKEN;
    return error_with_hint(error, MEMORIES_BUSY, "try again when the other operations have finished",
                           "other processes keep writing to the state of %s", replica->log.id);
}

/* Before the entry, which could otherwise replace that of another writer. As a rule the last read has done it. A holder
 * need not repeat it, because all others stop here; nor need the one agent for its notes. */
static int test_lock(struct replica *replica, memories_error **error)
{
    if (replica->has_sound_lock || replica->is_new || replica->polled_ms)
        return 0;
    int failed = lock_test(replica->state->place, limits_of(replica), error);
    replica->has_sound_lock = !failed;
    return failed;
}

static void become_holder(struct replica *replica, int64_t fence)
{
    replica->is_holder = true;
    if (replica->lock < 0)
        replica->lock = state_lock(replica->state->context, false);
    replica->fence = fence;
}

static int commit_alone(struct replica *replica, enum commit kind, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_BUFFER struct buffer changes = { 0 };
    struct rows_lease lease = { 0 };
    int failed = make_payload(replica, rows_pending, &changes, error);
    if (failed || changes.length == 1 || (failed = test_lock(replica, error))) {
        rows_discard(replica->store, NULL);
        return failed;
    }
    failed = send_entry(replica, &changes, &lease, &problem);
    if (failed == MEMORIES_CONFLICT && !replica->is_new)
        return give_way(replica, error);
    if (failed)
        return error_move(error, STEAL(problem));
    replica->overtaken = 0;
    replica->refreshes = replica->state->refreshes;
    if (kind == COMMIT_LEASE) {
        become_holder(replica, lease.fence);
        replica->compacted_ms = clock_boot_ms();
        trust(replica, &lease);
    }
    if (!replica->has_ended)
        come_to_rest(replica);
    if (replica->polled_ms)
        idle_wrote(replica);
    return 0;
}

int replica_send(struct replica *replica, memories_error **error)
{
    replica->polled_ms = 0;
    return commit_alone(replica, COMMIT_NOW, error);
}

/* A place may answer reads and refuse writes. The transaction then runs again, for the draft. */
static int commit_or_go_offline(struct replica *replica, enum commit kind, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = commit_alone(replica, kind, &problem);
    if (failed >= 0)
        return failed;
    replica_note_trouble(replica, problem);
    return replica_is_offline(replica) ? COMMIT_OVERTAKEN : error_move(error, STEAL(problem));
}

static int commit_offline(struct replica *replica, enum commit kind, memories_error **error)
{
    struct rows_lease lease;
    int failed = draft_commit(replica, error);
    if (failed || kind != COMMIT_LEASE || (failed = rows_lease(replica->store, &lease, error)))
        return failed;
    become_holder(replica, lease.fence);
    replica->holds_draft = true;
    return 0;
}

/* ---- For the store ---- */

static int begin(struct replica *replica, memories_error **error)
{
    replica->arriving++;
    pthread_mutex_lock(rows_lock(replica->store));
    if (!--replica->arriving)
        pthread_cond_broadcast(&replica->arrived);
    if (replica->holds_draft)
        return draft_begin(replica, error);
    return replica->is_holder ? check_lease(replica, error) : get_ready(replica, error);
}

static int commit(struct replica *replica, enum commit kind, memories_error **error)
{
    if (replica_is_offline(replica))
        return commit_offline(replica, kind, error);
    if (!replica->is_holder)
        return commit_or_go_offline(replica, kind, error);
    if (kind == COMMIT_SOON)
        return 0;
    /* Group commit: the threads that have queued up during the last entry share the next one. */
    if (replica->arriving)
        pthread_cond_wait(&replica->arrived, rows_lock(replica->store));
    return flush(replica, error);
}

static int refresh(struct replica *replica, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    pthread_mutex_lock(rows_lock(replica->store));
    int failed = 0;
    if (replica_is_offline(replica))
        draft_show(replica);
    else if (replica->is_holder)
        failed = tend(replica, &problem);
    else if (!replica_is_fresh(replica))
        failed = replica_look(replica, false, &problem);
    bool falls_back = !replica->is_holder && state_falls_back(replica->state, problem);
    pthread_mutex_unlock(rows_lock(replica->store));
    if (falls_back)
        replica_tell_trouble(replica);
    /* A reader gets the news when the place is back, and sees a cancellation by itself. */
    return falls_back || failed == MEMORIES_CANCELLED ? 0 : error_move(error, STEAL(problem));
}

/* The lock is held during requests, so the usual answer does without it. */
static bool has_lost_lease(struct replica *replica)
{
    int64_t until_ms = replica->trusted_until_ms;
    if (!until_ms || clock_boot_ms() < until_ms)
        return false;
    LOCK_SCOPE(rows_lock(replica->store));
    return replica->is_holder && check_lease(replica, NULL);
}

const struct replica_ops writer_ops = {
    .begin = begin,
    .commit = commit,
    .end_lease = end_lease,
    .refresh = refresh,
    .has_lost_lease = has_lost_lease,
    .now_ms = now_ms,
    .lease_ms = lease_ms,
};

int replica_compact(struct replica *replica, memories_error **error)
{
    LOCK_SCOPE(rows_lock(replica->store));
    return FIRST_FAILURE(replica->is_holder ? flush(replica, error) : 0, compact(replica, error));
}

static int replace_log(struct replica *replica, int64_t fence, memories_error **error)
{
    AUTO_BUFFER struct buffer whole = { 0 };
    AUTO_FREE char *draft = cache_path(replica->state, CACHE_DRAFTS, &replica->log);
    struct log_position position = replica->position;
    if (!draft)
        return error_no_memory(error);
    if (rows_raise_fence(replica->store, fence, error) || rows_confirm(replica->store, error) ||
        make_payload(replica, rows_save, &whole, error) ||
        log_replace(&replica->log, &position, payload_of(&whole), state_limits(replica->state), error))
        return MEMORIES_FAILED;
    replica->position = position;
    cache_write(replica->state, &replica->log, replica->store, &position);
    buffer_clear(&replica->draft);
    unlink(draft); /* if it stays, the next read finds that the log has its events */
    return 0;
}

int replica_replace_log(struct replica *replica, int64_t fence, memories_error **error)
{
    LOCK_SCOPE(rows_lock(replica->store));
    int failed = replace_log(replica, fence, error);
    if (failed) { /* the rows have changes that no entry has */
        buffer_clear(&replica->draft);
        replica->position = (struct log_position){ 0 };
        cache_read(replica->state, &replica->log, replica->store, &replica->position);
    }
    replica_outdate(replica);
    return failed;
}

int replica_move_out(struct replica *replica, int64_t fence, memories_error **error)
{
    replica->ending = LOG_MOVED_OUT;
    int failed = store_deployment_delete(replica->store, replica->log.id, fence, error);
    replica->ending = LOG_DELETED;
    return failed;
}
