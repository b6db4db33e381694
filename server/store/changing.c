/* changing.c - the ways to change the store, as jobs for its writer, see store.h */
#include <inttypes.h>
#include <string.h>

#include "common/base/array.h"
#include "server/store/private.h"
#include "server/store/rows.h"

#define STALE_NOTES_AT_ONCE 500

static int check_role(const struct store *store, enum store_role role, struct problem *problem)
{
    if (store->role == role)
        return 0;
    return problem_set(problem, 500, "store_failed", "this kind of change is allowed only on the store of a %s server",
                       role == STORE_PRIMARY ? "primary" : "replica");
}

static void write_changes(struct transaction *transaction, const struct job *job, int64_t now_us)
{
    struct change_run run = { .now_us = now_us };
    array_each(job->changes, job->count, change) {
        struct effect effect = change->is_embedding
                                   ? embeddings_write(transaction->database, change)
                                   : rows_write_change(transaction->database, &transaction->state, &run, change);
        change->existed = effect.removed || effect.embedded;
        if (effect.space)
            transaction->effects[transaction->effect_count++] = effect;
    }
    rows_end_run(transaction->database, &run);
    transaction->is_changed = true;
}

/* ---- A primary ---- */

int store_check_expectation(const struct change *change, int64_t revision, struct problem *problem)
{
    const char *id = change->note.id;
    if (change->expected == EXPECT_ANYTHING || change->expected == revision ||
        (change->expected == EXPECT_PRESENT && revision))
        return change->is_deletion && !revision
                   ? problem_set(problem, 404, "not_found", "there is no memory \"%s\"", id)
                   : 0;
    if (!revision)
        return problem_set(problem, 412, "precondition_failed",
                           "there is no memory \"%s\", but the request expected it to exist", id);
    if (change->expected == EXPECT_ABSENT)
        return problem_set(problem, 412, "precondition_failed", "there is a memory \"%s\" already; choose another id",
                           id);
    return problem_set(problem, 412, "precondition_failed",
                       "the memory \"%s\" has revision %" PRId64 ", not %" PRId64 "; read it again", id, revision,
                       change->expected);
}

static int check_expectation(struct database *database, const struct change *change, struct problem *problem)
{
    if (change->is_embedding || (change->expected == EXPECT_ANYTHING && !change->is_deletion))
        return 0;
    int64_t revision = database_run(
        database, "SELECT revision FROM note WHERE space = (SELECT number FROM space WHERE name = ?) AND id = ?", "tt",
        change->note.space, change->note.id);
    return store_check_expectation(change, revision, problem);
}

void store_stamp(struct change *change, bool replaces, int64_t created_us, int64_t now_us)
{
    struct note *note = &change->note;
    change->keeps_times &= note->created_us || note->updated_us;
    if (!change->keeps_times) {
        note->created_us = replaces ? created_us : now_us;
        note->updated_us = now_us > note->created_us ? now_us : note->created_us; /* clocks differ, and go back */
    } else if (!note->updated_us) {
        note->updated_us = note->created_us;
    }
}

static int run_change(struct transaction *transaction, const struct job *job)
{
    struct change *changes = job->changes;
    for (size_t i = 0; i < job->count; i++)
        if (check_expectation(transaction->database, &changes[i], job->problem))
            return job->problem->status;
    if (!transaction->has_own_history)
        history_begin(transaction->database, &transaction->state);
    transaction->has_own_history = true;
    int64_t revision = ++transaction->state.checkpoint.revision;
    for (size_t i = 0; i < job->count; i++) {
        changes[i].note.revision = revision;
        changes[i].note.position = (uint32_t)i;
    }
    write_changes(transaction, job, instant_now_us());
    return 0;
}

static int check_ids(const struct change *changes, size_t count, struct problem *problem)
{
    for (size_t i = 0; i < count; i++)
        for (size_t j = 0; j < i; j++)
            if (!strcmp(changes[i].note.id, changes[j].note.id) &&
                !strcmp(changes[i].note.space, changes[j].note.space))
                return problem_invalid(problem, NULL, "the id \"%s\" appears twice in one transaction",
                                       changes[i].note.id);
    return 0;
}

int store_change(struct store *store, struct change *changes, size_t count, int64_t *revision, struct problem *problem)
{
    if (check_role(store, STORE_PRIMARY, problem) || check_ids(changes, count, problem))
        return problem->status;
    struct job job = { .run = run_change, .changes = changes, .count = count, .problem = problem };
    if (count && writer_submit(store, &job))
        return problem->status;
    *revision = count ? changes[0].note.revision : store_checkpoint(store).revision;
    return 0;
}

/* The job's count is that of the changes in all lists. */
static int run_change_all(struct transaction *transaction, const struct job *job)
{
    const struct change_list *const *lists = job->context;
    int status = 0;
    for (size_t i = 0, done = 0; !status && done < job->count; done += (*lists)[i++].count) {
        const struct change_list *list = &(*lists)[i];
        status = run_change(transaction,
                            &(struct job){ .changes = list->changes, .count = list->count, .problem = job->problem });
    }
    return status;
}

int store_change_all(struct store *store, const struct change_list *lists, size_t count, int64_t *revision,
                     struct problem *problem)
{
    struct job job = { .run = run_change_all, .context = &lists, .stands_alone = true, .problem = problem };
    for (size_t i = 0; i < count; i++) {
        if (check_ids(lists[i].changes, lists[i].count, problem))
            return problem->status;
        job.count += lists[i].count;
    }
    if (check_role(store, STORE_PRIMARY, problem) || writer_submit(store, &job))
        return problem->status;
    *revision = count ? lists[count - 1].changes[0].note.revision : store_checkpoint(store).revision;
    return 0;
}

/* ---- A replica ---- */

static int run_apply(struct transaction *transaction, const struct job *job)
{
    const struct checkpoint *reached = job->context, *present = &transaction->state.checkpoint;
    if (!job->count && reached->revision == present->revision && !strcmp(reached->history, present->history))
        return 0;
    write_changes(transaction, job, 0);
    history_follow(transaction->database, &transaction->state, reached);
    return 0;
}

int store_apply(struct store *store, struct change *changes, size_t count, const struct checkpoint *reached,
                struct problem *problem)
{
    struct checkpoint copy = *reached;
    struct job job = { .run = run_apply, .context = &copy, .changes = changes, .count = count, .problem = problem };
    return check_role(store, STORE_REPLICA, problem) ? problem->status : writer_submit(store, &job);
}

static int run_reset(struct transaction *transaction, const struct job *job)
{
    struct state *state = &transaction->state;
    schema_empty(transaction->database);
    *state = (struct state){ .generation = state->generation, .last_number = state->last_number };
    transaction->is_changed = transaction->is_reset = true;
    return 0;
}

int store_reset(struct store *store, struct problem *problem)
{
    struct job job = { .run = run_reset, .stands_alone = true, .problem = problem };
    if (check_role(store, STORE_REPLICA, problem) || writer_submit(store, &job))
        return problem->status;
    store_set_forked(store, false);
    store->lacks_supplements = false;
    return 0;
}

static int run_adopt_lineage(struct transaction *transaction, const struct job *job)
{
    history_adopt_lineage(transaction->database, &transaction->state, *(const char **)job->context);
    transaction->is_changed = true;
    return 0;
}

int store_adopt_lineage(struct store *store, const char *lineage, struct problem *problem)
{
    char own[HISTORY_BYTES];
    struct job job = { .run = run_adopt_lineage, .context = &lineage, .problem = problem };
    if (check_role(store, STORE_REPLICA, problem))
        return problem->status;
    return strcmp(store_lineage(store, own), lineage) ? writer_submit(store, &job) : 0;
}

/* ---- A replica that has loaded all notes over those that it had ---- */

struct reload {
    int64_t mark;
    const struct checkpoint *reached;
    bool is_over;
};

/* A note that was written again has a higher number than the mark. */
static bool delete_stale_note(struct transaction *transaction, const struct reload *reload)
{
    struct database *database = transaction->database;
    AUTO_ARENA struct arena arena = { 0 };
    struct change change = { .is_deletion = true };
    int64_t number = database_run(database, "SELECT min(number) FROM note", "");
    if (!number || number > reload->mark || !rows_read_note(database, number, false, &arena, &change.note))
        return false;
    change.note.revision = reload->reached->revision;
    write_changes(transaction, &(struct job){ .changes = &change, .count = 1 }, 0);
    return true;
}

static int run_end_reload(struct transaction *transaction, const struct job *job)
{
    struct reload *reload = job->context;
    reload->is_over = false;
    for (size_t i = 0; i < job->count && !reload->is_over; i++)
        reload->is_over = !delete_stale_note(transaction, reload);
    if (!reload->is_over)
        return 0;
    history_follow(transaction->database, &transaction->state, reload->reached);
    transaction->state.forgotten = reload->reached->revision; /* it has not seen what came and went meanwhile */
    transaction->is_changed = true;
    return 0;
}

int store_end_reload(struct store *store, int64_t mark, const struct checkpoint *reached, struct problem *problem)
{
    struct reload reload = { mark, reached, false };
    int status = check_role(store, STORE_REPLICA, problem);
    while (!status && !reload.is_over)
        status = writer_submit(store, &(struct job){ .run = run_end_reload,
                                                     .context = &reload,
                                                     .count = STALE_NOTES_AT_ONCE,
                                                     .stands_alone = true,
                                                     .problem = problem });
    if (!status)
        store->lacks_supplements = false;
    return status;
}
