/* idle.c - follows shared state with few requests, see replica.h */
#include "operations/shared/replica.h"

#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "operations/context/care_lock.h"
#include "operations/shared/cache.h"

/* For how long an answer of the place is used, in per cent of a lease. bench/idle.sh counts what follows from them. */
#define LOG_AGE 25          /* of a log, for a status and the like */
#define ROUTINE_LOG_AGE 150 /* for a routine call: longer than from one status to the next */
#define CATALOG_AGE 300
#define LISTING_AGE 6000 /* a listing also shows what a GET can miss, such as the leftovers of a killed writer */

#define POLLS_MAX 2 /* one finds a new entry, and the next one no more */
#define POLL_TIMEOUT_MS 5000
#define CATALOG "" /* in place of a log's mark */

/* The times are those of clock_boot_ms. */
struct last_seen {
    int64_t number; /* the last entry, or the catalog's version */
    int64_t seen_ms, listed_ms;
    int64_t clock_offset_ms;
};

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct row {
    struct row *next;
    struct last_seen last;
    char mark[TEAM_MARK_BYTES];
    char directory[];
} * rows;

/* ---- What this process has seen ---- */

static bool is_within(const struct state *state, int64_t then_ms, int age)
{
    return clock_boot_ms() - then_ms < state->lease_ms * age / 100;
}

/* Needs the mutex. Drops the rows on its way that are too old. */
static struct row *find_row(const struct state *state, const char *mark)
{
    for (struct row **link = &rows, *row; (row = *link);) {
        if (!row->last.number || !is_within(state, row->last.listed_ms, LISTING_AGE)) {
            *link = row->next;
            free(row);
        } else if (!strcmp(row->mark, mark) && !strcmp(row->directory, state->directory)) {
            return row;
        } else {
            link = &row->next;
        }
    }
    return NULL;
}

/* Its number is 0 if there is none. */
static struct last_seen recall(const struct state *state, const char *mark)
{
    LOCK_SCOPE(&mutex);
    const struct row *row = find_row(state, mark);
    struct last_seen last = row ? row->last : (struct last_seen){ 0 };
    return last;
}

/* Without memory the next look is an ordinary one. */
static void remember(const struct state *state, const char *mark, struct last_seen last)
{
    if (!care_lock_is_ours())
        return;
    size_t bytes = strlen(state->directory) + 1;
    LOCK_SCOPE(&mutex);
    struct row *row = find_row(state, mark);
    if (!row && (row = calloc(1, sizeof *row + bytes))) {
        memcpy(row->mark, mark, strlen(mark));
        memcpy(row->directory, state->directory, bytes);
        row->next = rows;
        rows = row;
    }
    if (row)
        row->last = last;
}

void idle_saw_catalog(const struct state *state, bool is_read)
{
    int64_t version = is_read ? team_version(state->team) : 0;
    remember(state, CATALOG, (struct last_seen){ version, state->asked_ms, state->asked_ms, 0 });
}

void idle_saw_log(const struct replica *replica, bool is_read)
{
    int64_t number = is_read && !replica->has_ended ? replica->position.number : 0;
    remember(replica->state, replica->log.mark,
             (struct last_seen){ number, replica->asked_ms, replica->asked_ms, replica->clock_offset_ms });
}

static void move_on(const struct replica *replica, int64_t number, int64_t seen_ms)
{
    struct last_seen last = recall(replica->state, replica->log.mark);
    last.number = number;
    last.seen_ms = MAX(last.seen_ms, seen_ms);
    remember(replica->state, replica->log.mark, last);
}

void idle_wrote(const struct replica *replica)
{
    move_on(replica, replica->position.number, 0);
}

/* ---- Whether it still holds ---- */

static struct place_limits poll_limits(const struct state *state)
{
    return (struct place_limits){ &state->context->cancel, POLL_TIMEOUT_MS };
}

static bool has_current_catalog(struct state *state)
{
    struct last_seen last = recall(state, CATALOG);
    if (!last.number || last.number != team_version(state->team) || state_saved_version(state) > last.number)
        return false;
    if (is_within(state, last.seen_ms, CATALOG_AGE))
        return true;
    last.seen_ms = clock_boot_ms();
    if (!team_is_unchanged(state->team, poll_limits(state)))
        last.number = 0;
    remember(state, CATALOG, last);
    return last.number;
}

/* Brings the replica to what another context has seen. false: only an ordinary read can. */
static bool catch_up(struct replica *replica, struct last_seen *last)
{
    *last = recall(replica->state, replica->log.mark);
    if (!last->number || replica->is_holder || replica->trouble || draft_exists(replica) ||
        cache_number(replica->state, &replica->log) > last->number)
        return false;
    if (replica->position.number < last->number)
        cache_read(replica->state, &replica->log, replica->store, &replica->position);
    replica->clock_offset_ms = last->clock_offset_ms;
    return replica->position.number == last->number;
}

/* Also for a while after the lease's time: rows that are old would show a renewed lease as ended. */
static bool is_worked_on(struct replica *replica)
{
    struct rows_lease lease;
    return rows_lease(replica->store, &lease, NULL) ||
           lease.expires_ms + replica->state->lease_ms > clock_boot_ms() + replica->clock_offset_ms;
}

/* Asks for the next entry of each. Leaves those in the array that had one. */
static bool poll_once(struct state *state, struct replica **replicas, size_t *count)
{
    size_t asked = *count;
    int64_t asked_ms = clock_boot_ms();
    AUTO_FREE struct log_read *reads = calloc(asked, sizeof *reads);
    if (!reads)
        return false;
    for (size_t i = 0; i < asked; i++)
        reads[i] = (struct log_read){ .log = replicas[i]->log, .from = replicas[i]->position };
    bool is_answered = !log_poll(reads, asked, poll_limits(state), NULL), are_sound = is_answered;
    *count = 0;
    for (size_t i = 0; i < asked; i++) {
        struct replica *replica = replicas[i];
        bool is_sound =
            is_answered && !reads[i].error && reads[i].end == LOG_LIVE && !replica_apply(replica, &reads[i], NULL);
        move_on(replica, is_sound ? replica->position.number : 0, reads[i].entry_count ? 0 : asked_ms);
        if (reads[i].entry_count)
            replicas[(*count)++] = replica;
        are_sound &= is_sound;
    }
    log_reads_clear(reads, asked);
    return are_sound;
}

static bool poll_to_head(struct state *state, struct replica **replicas, size_t count)
{
    for (int polls = 0; count && polls < POLLS_MAX; polls++)
        if (!poll_once(state, replicas, &count))
            return false;
    return !count;
}

static bool is_recent(struct replica *replica, int64_t seen_ms)
{
    const struct state *state = replica->state;
    if (is_worked_on(replica))
        return clock_boot_ms() - seen_ms < STATE_FRESH_MS;
    return is_within(state, seen_ms, state->context->is_routine ? ROUTINE_LOG_AGE : LOG_AGE);
}

static bool has_current_logs(struct state *state, const struct log *logs, size_t count)
{
    AUTO_FREE struct replica **due = calloc(count + 1, sizeof(struct replica *));
    size_t due_count = 0;
    for (size_t i = 0; due && i < count; i++) {
        if (logs[i].end != LOG_LIVE)
            continue;
        struct last_seen last;
        struct replica *replica = replica_of(state, &logs[i], NULL);
        if (!replica || !catch_up(replica, &last))
            return false;
        replica->refreshes = state->refreshes; /* after a "false" the caller's refresh undoes this */
        if (!is_recent(replica, last.seen_ms))
            due[due_count++] = replica;
    }
    return due && poll_to_head(state, due, due_count);
}

static bool may_be_idle(const struct state *state)
{
    const memories_context *context = state->context;
    return care_lock_is_ours() && !context->will_write && !context->purpose.remark && !state->away;
}

bool idle_is_current(struct state *state, const char *wanted)
{
    if (!may_be_idle(state) || !has_current_catalog(state))
        return false;
    struct log log;
    if (wanted)
        return team_find(state->team, wanted, &log) && log.end == LOG_LIVE && has_current_logs(state, &log, 1);
    AUTO_FREE struct log *logs = NULL;
    size_t count = 0;
    return !team_logs(state->team, &logs, &count, NULL) && has_current_logs(state, logs, count);
}

bool idle_is_at_head(struct replica *replica)
{
    struct last_seen last;
    struct replica *due = replica;
    return may_be_idle(replica->state) && has_current_catalog(replica->state) && catch_up(replica, &last) &&
           poll_to_head(replica->state, &due, 1) && !is_worked_on(replica);
}
