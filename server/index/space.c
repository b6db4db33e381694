/*
 * space.c - brings the snapshot of one space up to date, see private.h
 *
 * The journal tells which notes to look at. Where it can't, as at first, after a kill, a reset or damage, or when a
 * release without this index has had the store, a comparison does.
 */
#include <errno.h>
#include <stdio.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "server/budget/allowance.h"
#include "server/index/private.h"
#include "server/index/segment/folder.h"

#define PINNED_NOTES_MAX 256 /* so few are read with one reader, which the result then fits, */
#define LOOSE_ROUNDS_MAX 2   /* and so are all after so many rounds that the writer has outrun */
#define LONG_AGO_MS 1
#define BUSY_MS 50  /* after which a thread tries again for `drafting` */
#define PATIENCE 10 /* in multiples of `quiet_ms`: how long upkeep waits for it */

struct snapshot *space_snapshot_for(struct index *index, struct space *space, const struct reader *reader)
{
    int64_t generation = reader->state.generation;
    pthread_mutex_lock(&index->lock);
    bool fits = space->generation <= generation && journal_is_clean(&space->journal, generation);
    AUTO_SNAPSHOT struct snapshot *snapshot = fits ? snapshot_hold(space->snapshot) : NULL;
    pthread_mutex_unlock(&index->lock);
    return snapshot && !snapshot_is_damaged(snapshot) ? STEAL(snapshot) : NULL;
}

void space_replace(struct index *index, struct space *space, struct snapshot *draft, const struct numbers *outdated)
{
    snapshot_seal(draft);
    bool needs_upkeep = saving_is_worthwhile(index, draft);
    int64_t soon_ms = clock_monotonic_ms() + index->factory.settings.quiet_ms;
    AUTO_SNAPSHOT struct snapshot *former = space->snapshot;
    LOCK_SCOPE(&index->lock);
    space->snapshot = snapshot_hold(draft);
    cache_measure(index, space);
    if (!space->is_listed)
        cache_note_use(index, space);
    for (size_t i = 0; outdated && i < outdated->count; i++)
        journal_add(&space->journal, outdated->items[i], 0);
    if (needs_upkeep || space->is_tended) {
        space->is_unsettled = true;
        threads_schedule(index, space, DUTY_UPKEEP, soon_ms);
        if (!journal_is_clean(&space->journal, NEVER))
            threads_schedule(index, space, DUTY_CATCH_UP, soon_ms);
    }
}

static void give_up_journal(struct index *index, struct space *space)
{
    LOCK_SCOPE(&index->lock);
    journal_give_up(&space->journal);
}

static void report_loss(const char *how)
{
    fprintf(stderr, "memories-server: a part of the search index is %s; rebuilding it from the notes\n", how);
}

static void open_manifest(struct index *index, struct space *space, struct snapshot *draft)
{
    space->is_saved_whole = manifest_open(&space->manifest, index->factory.directory, draft);
    space->saved = snapshot_hold(draft);
    buffer_clear(&space->manifest);
    if (space->is_saved_whole)
        return;
    if (!faccessat(index->factory.directory, INDEX_FOLDER, F_OK, 0)) /* a restored store comes without it */
        report_loss("missing or can't be used");
    give_up_journal(index, space);
}

/* Damage seldom comes alone, and a search should not have to find it part by part. */
static void drop_damaged(struct index *index, struct space *space, struct snapshot *draft)
{
    report_loss("damaged (check the disk)");
    give_up_journal(index, space);
    for (size_t i = draft->count; i--;)
        if (!part_scrub(&draft->parts[i]))
            snapshot_drop(draft, i, 1);
}

/* Sees to it that there is a snapshot, without known damage. */
static int prepare(struct index *index, struct space *space, struct problem *problem)
{
    if (space->snapshot && !snapshot_is_damaged(space->snapshot))
        return 0;
    AUTO_SNAPSHOT struct snapshot *draft = snapshot_copy(space->snapshot);
    if (!draft)
        return problem_no_memory(problem);
    if (space->snapshot)
        drop_damaged(index, space, draft);
    else if (space->manifest.length)
        open_manifest(index, space, draft);
    space_replace(index, space, draft, NULL);
    return 0;
}

/* A comparison would do the same, but a replica lends no reader until it has loaded its new notes. */
static int follow_reset(struct index *index, struct space *space, struct problem *problem)
{
    if (!atomic_exchange(&space->was_reset, false))
        return 0;
    AUTO_SNAPSHOT struct snapshot *empty = snapshot_copy(NULL);
    if (!empty)
        return problem_no_memory(problem);
    give_up_journal(index, space);
    space_replace(index, space, empty, NULL);
    return 0;
}

/* Returns whether it was not kept so far. From now on it has all that a reader which is borrowed later doesn't see. */
static bool begin_journal(struct index *index, struct space *space)
{
    LOCK_SCOPE(&index->lock);
    bool is_new = !space->journal.is_kept;
    if (is_new) {
        space->journal = (struct journal){ .is_kept = true };
        space->is_building = true;
        space->generation = NEVER;
    }
    return is_new;
}

static int take_journal(struct index *index, struct space *space, struct refresh *refresh, struct numbers *changed)
{
    pthread_mutex_lock(&index->lock);
    if (!refresh->changed_ms)
        refresh->changed_ms = space->journal.since_ms;
    bool is_taken = journal_take(&space->journal, refresh->reader->state.generation, changed);
    space->is_building = changed->count >= index->factory.settings.batch_notes;
    if (changed->count)
        space->generation = NEVER;
    pthread_mutex_unlock(&index->lock);
    return is_taken ? 0 : problem_no_memory(refresh->problem);
}

static int refresh_space(struct index *index, struct space *space, struct refresh *refresh)
{
    struct problem *problem = refresh->problem;
    AUTO_NUMBERS struct numbers changed = { 0 };
    bool must_compare = begin_journal(index, space);
    refresh->changed_ms = must_compare ? LONG_AGO_MS : 0;
    if (!(refresh->draft = snapshot_copy(space->snapshot)))
        return problem_no_memory(problem);
    if (reader_borrow(index->factory.store, &refresh->reader, problem) ||
        (must_compare && refresh_compare(refresh, &changed)) || take_journal(index, space, refresh, &changed))
        return problem->status;
    size_t count = changed.count;
    refresh->is_pinned |= count <= PINNED_NOTES_MAX;
    int status = count ? refresh_notes(refresh, &changed) : 0;
    /* The draft may rest on what was misread, also in a part that it has dropped. */
    if (snapshot_is_damaged(space->snapshot)) {
        give_up_journal(index, space);
        return 0;
    }
    if (status)
        return status;
    if (count)
        space_replace(index, space, refresh->draft, NULL);

    LOCK_SCOPE(&index->lock);
    if (space->generation == NEVER)
        space->generation = refresh->reader->state.generation;
    if (count >= index->factory.settings.batch_notes / 2) { /* as in each commit of an import */
        space->loading_until_ms = clock_monotonic_ms() + index->factory.settings.quiet_ms;
        threads_schedule(index, space, DUTY_UPKEEP, clock_monotonic_ms());
    }
    return 0;
}

/* Begins the visit if the result fits the last reader. */
static int run_round(struct index *index, struct space *space, bool is_pinned, struct visit *visit,
                     struct problem *problem)
{
    struct refresh refresh = {
        .factory = &index->factory, .space = space->number, .is_pinned = is_pinned, .problem = problem
    };
    int status = prepare(index, space, problem) ?: follow_reset(index, space, problem) ?: refresh_space(index, space, &refresh);
    if (status)
        give_up_journal(index, space);
    else if (visit && refresh.reader && (visit->snapshot = space_snapshot_for(index, space, refresh.reader)))
        visit->reader = STEAL(refresh.reader);
    space->is_building = false;
    allowance_release();
    reader_return(&refresh.reader);
    snapshot_unref(&refresh.draft);
    return status;
}

int space_catch_up(struct index *index, struct space *space, struct visit *visit, struct problem *problem)
{
    int status, rounds = 0;
    LOCK_SCOPE(&space->drafting);
    do
        status = run_round(index, space, rounds++ >= LOOSE_ROUNDS_MAX, visit, problem);
    while (!status && (visit ? !visit->snapshot : snapshot_is_damaged(space->snapshot)));
    return status;
}

static bool has_brief_journal(struct index *index, const struct space *space)
{
    LOCK_SCOPE(&index->lock);
    return space->journal.is_kept && space->journal.count <= BRIEF_BATCHES_MAX * index->factory.settings.batch_notes;
}

int64_t space_catch_up_briefly(struct index *index, struct space *space)
{
    if (pthread_mutex_trylock(&space->drafting))
        return clock_monotonic_ms() + BUSY_MS;
    struct problem problem;
    bool is_done = !prepare(index, space, &problem) && !follow_reset(index, space, &problem) &&
                   has_brief_journal(index, space) && !run_round(index, space, false, NULL, &problem) &&
                   !snapshot_is_damaged(space->snapshot);
    pthread_mutex_unlock(&space->drafting);
    if (!is_done) {
        pthread_mutex_lock(&index->lock);
        threads_schedule(index, space, DUTY_BUILD, clock_monotonic_ms());
        pthread_mutex_unlock(&index->lock);
    }
    return NEVER;
}

bool space_lock_drafting(const struct index *index, struct space *space)
{
    int64_t until_ms = clock_now_ms() + PATIENCE * index->factory.settings.quiet_ms;
    struct timespec deadline = { .tv_sec = until_ms / 1000, .tv_nsec = until_ms % 1000 * 1000000 };
    if (!pthread_mutex_timedlock(&space->drafting, &deadline))
        return true;
    errno = EBUSY;
    return false;
}
