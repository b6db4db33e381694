/*
 * cache.c - keeps the spaces within their share of the memory, see private.h
 *
 * A small space is forgotten, and built again by its next search. One that is saved keeps its journal and gets a
 * manifest, as after a start. Any other has to be saved first, which upkeep does within seconds.
 */
#include "common/base/cleanup.h"
#include "server/budget/budget.h"
#include "server/index/private.h"

#define SKIPS_MAX 32 /* of spaces that can't go, in one call */

static void unlist(struct index *index, struct space *space)
{
    if (space->is_listed)
        TAILQ_REMOVE(&index->by_use, space, by_use);
    space->is_listed = false;
}

void cache_note_use(struct index *index, struct space *space)
{
    unlist(index, space);
    TAILQ_INSERT_TAIL(&index->by_use, space, by_use);
    space->is_listed = true;
}

static void set_footprint(struct index *index, struct space *space, struct footprint footprint)
{
    index->footprint.bytes += footprint.bytes - space->footprint.bytes;
    index->footprint.files += footprint.files - space->footprint.files;
    space->footprint = footprint;
}

void cache_measure(struct index *index, struct space *space)
{
    struct footprint footprint = snapshot_footprint(space->snapshot);
    footprint.bytes += sizeof *space + space->manifest.capacity;
    set_footprint(index, space, footprint);
}

static bool is_in_use(const struct index *index, const struct space *space)
{
    for (size_t duty = 0; duty < DUTIES; duty++)
        if (index->threads[duty].present == space || (duty != DUTY_UPKEEP && space->due_ms[duty] != NEVER))
            return true;
    return space->visitors || index->is_stopping;
}

static bool has_deleted_notes(const struct snapshot *snapshot)
{
    for (size_t i = 0; i < snapshot->count; i++)
        if (snapshot->parts[i].stale_since_ms)
            return true;
    return false;
}

static bool close_files(struct space *space)
{
    if (space->saved != space->snapshot || !space->is_saved_whole || has_deleted_notes(space->snapshot) ||
        snapshot_is_damaged(space->snapshot))
        return false;

    manifest_write(space->snapshot, &space->manifest);
    if (space->manifest.failed) {
        buffer_clear(&space->manifest);
        return false;
    }
    snapshot_unref(&space->saved);
    return true;
}

/* A large one is on the heap only while the disk is full, and building it for each search would be worse. */
static bool forget_notes(struct space *space)
{
    if (space->footprint.files || space->footprint.bytes > budget_of(SHARE_INDEXES) / 2)
        return false;

    journal_give_up(&space->journal);
    space->journal.count += snapshot_notes(space->snapshot); /* as at a start */
    return true;
}

/* No thread uses the space, and none can begin to without the lock. Returns whether it has no snapshot any more. */
static bool drop_snapshot(struct space *space)
{
    if (!space->snapshot)
        return true;
    if (!(space->saved ? close_files(space) : forget_notes(space)))
        return false;

    snapshot_unref(&space->snapshot);
    space->due_ms[DUTY_UPKEEP] = NEVER;
    space->is_unsettled = false;
    return true;
}

static bool evict(struct index *index, struct space *space)
{
    bool has_snapshot = space->snapshot;
    if (is_in_use(index, space) || !drop_snapshot(space))
        return false;

    budget_note_freed(space->footprint.bytes);
    index->evictions += has_snapshot;
    unlist(index, space);
    if (space->is_tended) {
        cache_measure(index, space);
        return true;
    }
    set_footprint(index, space, (struct footprint){ 0 });
    index->spaces[space->number] = NULL;
    space_free(space);
    return true;
}

static size_t used_bytes(const struct index *index)
{
    return index->footprint.bytes + index->capacity * sizeof *index->spaces;
}

static bool is_over_budget(const struct index *index)
{
    const struct index_settings *settings = &index->factory.settings;
    return used_bytes(index) > budget_of(SHARE_INDEXES) || index->footprint.files > settings->files_max;
}

void cache_trim(struct index *index)
{
    struct space *space;
    for (size_t skips = 0; skips < SKIPS_MAX && is_over_budget(index) && (space = TAILQ_FIRST(&index->by_use));) {
        if (evict(index, space))
            continue;
        cache_note_use(index, space);
        skips++;
    }
}

struct index_figures index_figures(struct index *index)
{
    LOCK_SCOPE(&index->lock);
    return (struct index_figures){ used_bytes(index), index->evictions };
}
