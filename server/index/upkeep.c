/*
 * upkeep.c - merges, purges, clusters, saves and verifies a space's segments, one task at a time; see private.h
 *
 * A segment is made without a lock, from the snapshot of the task's beginning. What has changed meanwhile is carried
 * over when it takes the place of its inputs.
 */
#include <errno.h>
#include <malloc.h>
#include <stdio.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "server/index/merge.h"
#include "server/index/private.h"
#include "server/index/segment/columns.h"
#include "server/index/vectors/clusters.h"

/* In multiples of `quiet_ms` */
#define SAVE_INTERVAL 20 /* for a space that is never quiet */
#define PURGE_DELAY 30   /* behind its time, from which a purge is late */
#define SCRUB_INTERVAL 1200
#define REST 10 /* after a failure */

struct upkeep {
    struct index *index;
    struct space *space;
    struct snapshot *snapshot;
    int64_t now_ms, quiet_at_ms, loading_until_ms;
};

struct task {
    enum { TASK_NONE, TASK_WAIT, TASK_PURGE, TASK_MERGE, TASK_CLUSTER, TASK_FLUSH, TASK_SAVE, TASK_SCRUB } kind;
    struct span span;
    int64_t again_ms; /* for the first two kinds */
    bool is_late;     /* of a purge */
};

/* ---- Rewriting ---- */

/* `merged` has the live notes of `then` from `new_slot` on. False if memory runs out. */
static bool carry_over(const struct part *then, const struct part *now, struct part *merged, uint32_t new_slot,
                       struct numbers *outdated)
{
    if (now->live == then->live && now->layer_count == 1)
        return true;
    bool is_sound = true;
    FOR_EACH_SLOT(slot, subset_bits(then->live), part_slots(then)) {
        if (!subset_has(now->live, slot))
            is_sound &= part_remove(merged, new_slot);
        else if (!subset_has(now->layers[0].current, slot) && part_stamp(now, slot) != part_stamp(then, slot))
            is_sound &= numbers_add(outdated, segment_number(part_segment(merged), new_slot));
        new_slot++;
    }
    return is_sound;
}

/* Where the snapshot still has the segments of these parts, side by side; or else its count. */
static size_t find_inputs(const struct snapshot *snapshot, const struct part *inputs, size_t count)
{
    size_t first = 0;
    while (first < snapshot->count && part_segment(&snapshot->parts[first]) != part_segment(inputs))
        first++;
    for (size_t i = 0; i < count; i++)
        if (first + i >= snapshot->count || part_segment(&snapshot->parts[first + i]) != part_segment(&inputs[i]))
            return snapshot->count;
    return first;
}

/* With `drafting`. If an input is gone, the work was in vain, but has not failed. */
static bool install(const struct upkeep *upkeep, struct span span, struct segment *segment, int64_t began_ms)
{
    const struct part *inputs = &upkeep->snapshot->parts[span.first];
    const struct snapshot *present = upkeep->space->snapshot;
    size_t first = find_inputs(present, inputs, span.count);
    if (first == present->count)
        return true;
    AUTO_NUMBERS struct numbers outdated = { 0 };
    AUTO_SNAPSHOT struct snapshot *draft = snapshot_copy(present);
    if (!draft || !snapshot_insert(draft, first, part_of(segment_hold(segment))))
        return false;
    snapshot_drop(draft, first + 1, span.count);
    struct part *merged = &draft->parts[first];
    for (uint32_t i = 0, new_slot = 0; i < span.count; new_slot += part_notes(&inputs[i++]))
        if (!carry_over(&inputs[i], &present->parts[first + i], merged, new_slot, &outdated))
            return false;
    merged->stale_since_ms = merged->live ? began_ms : 0;
    if (!snapshot_is_damaged(present))
        space_replace(upkeep->index, upkeep->space, draft, &outdated);
    return true;
}

static bool has_clusters(const struct part *parts, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (part_segment(&parts[i])->sections[SECTION_CLUSTERS].length)
            return true;
    return false;
}

/* Notes that have had clusters get new ones at once, or their searches would be slow for a while. But forgetting comes
 * first, once it is late. */
static bool clusters_at_once(const struct upkeep *upkeep, const struct task *task)
{
    return task->kind == TASK_CLUSTER ||
           (!task->is_late && has_clusters(&upkeep->snapshot->parts[task->span.first], task->span.count));
}

static struct segment *make_segment(const struct upkeep *upkeep, const struct task *task)
{
    const struct segment_factory *factory = &upkeep->index->factory;
    const struct part *inputs = &upkeep->snapshot->parts[task->span.first];
    if (task->kind == TASK_CLUSTER && !inputs->live && inputs->layer_count == 1)
        return merge_clusters(factory, part_segment(inputs));
    /* A full disk must not keep a note from being forgotten. */
    enum medium medium = task->kind == TASK_PURGE ? MEDIUM_ANY : MEDIUM_FILE;
    struct segment *merged = merge_parts(factory, inputs, task->span.count, medium), *clustered = NULL;
    if (merged && clusters_at_once(upkeep, task) && clusters_are_wanted(merged))
        clustered = merge_clusters(factory, merged);
    if (!clustered)
        return merged;
    segment_release(merged);
    return clustered;
}

static bool rewrite(const struct upkeep *upkeep, const struct task *task)
{
    int64_t began_ms = clock_now_ms();
    struct segment *segment = make_segment(upkeep, task);
    if (!segment)
        return false;
    int error = EBUSY;
    if (space_lock_drafting(upkeep->index, upkeep->space)) {
        error = install(upkeep, task->span, segment, began_ms) ? 0 : ENOMEM;
        pthread_mutex_unlock(&upkeep->space->drafting);
    }
    segment_release(segment);
    errno = error;
    return !error;
}

/* A full disk has left them on the heap. A flush would write them with `drafting`, for which searches wait. */
static bool file_heavy_parts(const struct upkeep *upkeep)
{
    for (size_t i = 0; i < upkeep->snapshot->count; i++) {
        const struct segment *segment = part_segment(&upkeep->snapshot->parts[i]);
        if (!segment->mapping && segment->checks.length >= upkeep->index->factory.settings.light_bytes &&
            !rewrite(upkeep, &(struct task){ .kind = TASK_MERGE, .span = { i, 1 } }))
            return false;
    }
    return true;
}

/* ---- Choosing ---- */

/* Of what only makes searches or the next start faster. */
static struct task choose_tidying(const struct upkeep *upkeep, bool is_unsaved)
{
    const struct snapshot *snapshot = upkeep->snapshot;
    bool is_quiet = upkeep->now_ms >= upkeep->quiet_at_ms, is_loading = upkeep->now_ms < upkeep->loading_until_ms;
    struct span span;
    if (is_unsaved && is_quiet && !snapshot_is_in_files(snapshot))
        return (struct task){ .kind = TASK_FLUSH };
    if ((span = policy_merge(&upkeep->index->factory.settings, snapshot, is_loading)).count)
        return (struct task){ .kind = TASK_MERGE, .span = span };
    if (is_loading)
        return (struct task){ .kind = TASK_WAIT, .again_ms = upkeep->loading_until_ms };
    if (is_unsaved && is_quiet)
        return (struct task){ .kind = TASK_SAVE };
    if ((span = policy_clusters(snapshot)).count)
        return (struct task){ .kind = TASK_CLUSTER, .span = span };
    if (is_unsaved)
        return (struct task){ .kind = TASK_WAIT, .again_ms = upkeep->quiet_at_ms };
    return (struct task){ .kind = TASK_NONE, .again_ms = upkeep->space->scrub_at_ms };
}

static struct task choose(const struct upkeep *upkeep)
{
    const struct index_settings *settings = &upkeep->index->factory.settings;
    struct space *space = upkeep->space;
    if (upkeep->now_ms >= space->scrub_at_ms)
        return (struct task){ .kind = TASK_SCRUB };
    if (upkeep->now_ms < space->rest_until_ms)
        return (struct task){ .kind = TASK_WAIT, .again_ms = space->rest_until_ms };
    int64_t purge_in_ms = 0;
    struct span stale = policy_purge(settings, upkeep->snapshot, clock_now_ms(), &purge_in_ms);
    bool is_unsaved = saving_is_needed(upkeep->index, space, upkeep->snapshot);
    if (is_unsaved && !space->save_by_ms)
        space->save_by_ms = upkeep->now_ms + SAVE_INTERVAL * settings->quiet_ms;
    if (is_unsaved && upkeep->now_ms >= space->save_by_ms)
        return (struct task){ .kind = TASK_SAVE };
    if (stale.count && purge_in_ms <= 0)
        return (struct task){ .kind = TASK_PURGE,
                              .span = stale,
                              .is_late = -purge_in_ms > PURGE_DELAY * settings->quiet_ms };
    struct task task = choose_tidying(upkeep, is_unsaved);
    if (stale.count)
        task.again_ms = MIN(task.again_ms, upkeep->now_ms + purge_in_ms);
    return task;
}

/* ---- Doing ---- */

static bool perform(const struct upkeep *upkeep, const struct task *task)
{
    switch (task->kind) {
    case TASK_FLUSH:
        return file_heavy_parts(upkeep) && saving_flush(upkeep->index, upkeep->space);
    case TASK_SAVE:
        upkeep->space->save_by_ms = 0;
        file_heavy_parts(upkeep); /* the old files have to go even if that fails */
        return saving_save(upkeep->index, upkeep->space);
    case TASK_SCRUB:
        for (size_t i = 0; i < upkeep->snapshot->count && !upkeep->index->factory.is_cancelled; i++)
            part_scrub(&upkeep->snapshot->parts[i]);
        upkeep->space->scrub_at_ms = clock_monotonic_ms() + SCRUB_INTERVAL * upkeep->index->factory.settings.quiet_ms;
        return true;
    case TASK_PURGE:
        upkeep->space->save_by_ms = upkeep->now_ms; /* only that removes the old file, whose room the next may need */
        return rewrite(upkeep, task);
    default:
        return rewrite(upkeep, task);
    }
}

/* It is told once, until the space has settled again. */
static void rest(const struct upkeep *upkeep)
{
    if (errno == ECANCELED || errno == EBADMSG)
        return;
    if (!upkeep->space->rest_until_ms)
        fprintf(stderr, "memories-server: can't save the search index in notes/index: %m; searches still work, but "
                        "need more memory and time until this is fixed\n");
    upkeep->space->rest_until_ms = clock_monotonic_ms() + REST * upkeep->index->factory.settings.quiet_ms;
}

static void settle(const struct upkeep *upkeep)
{
    upkeep->space->rest_until_ms = 0;
    if (upkeep->loading_until_ms)
        malloc_trim(0); /* a load has needed many times the heap of an index at rest */
    LOCK_SCOPE(&upkeep->index->lock);
    if (upkeep->space->snapshot == upkeep->snapshot) {
        upkeep->space->is_unsettled = false;
        upkeep->space->loading_until_ms = 0;
    }
}

int64_t upkeep_step(struct index *index, struct space *space)
{
    pthread_mutex_lock(&index->lock);
    AUTO_SNAPSHOT struct snapshot *snapshot = snapshot_hold(space->snapshot);
    const struct upkeep upkeep = {
        index, space, snapshot, clock_monotonic_ms(), space->quiet_at_ms, space->loading_until_ms
    };
    bool is_damaged = snapshot_is_damaged(snapshot);
    if (is_damaged)
        threads_schedule(index, space, DUTY_CATCH_UP, upkeep.now_ms);
    pthread_mutex_unlock(&index->lock);
    if (is_damaged)
        return NEVER;

    struct task task = choose(&upkeep);
    if (task.kind == TASK_NONE)
        settle(&upkeep);
    if (task.kind == TASK_NONE || task.kind == TASK_WAIT)
        return task.again_ms;
    if (perform(&upkeep, &task))
        return clock_monotonic_ms();
    if (errno == EBUSY) /* it is being built, and other spaces get their turn */
        return clock_monotonic_ms() + REST * index->factory.settings.quiet_ms;
    rest(&upkeep);
    return clock_monotonic_ms();
}
