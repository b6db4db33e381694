/*
 * saving.c - makes a space's snapshot outlast the process, see private.h
 *
 * The files reach the disk, then the store names them, and then those of the former manifest go. A kill in between
 * leaves files without a name, which the next start removes.
 */
#include <errno.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "server/index/merge.h"
#include "server/index/private.h"
#include "server/index/segment/folder.h"
#include "server/store/inside.h"

bool saving_is_worthwhile(const struct index *index, const struct snapshot *snapshot)
{
    FOR_EACH_LAYER(layer, snapshot)
        if (layer->segment->mapping)
            return true;
    return snapshot_notes(snapshot) >= index->factory.settings.batch_notes;
}

bool saving_is_needed(const struct index *index, const struct space *space, const struct snapshot *snapshot)
{
    return space->saved ? space->saved != snapshot || !space->is_saved_whole : saving_is_worthwhile(index, snapshot);
}

static bool flush_draft(const struct segment_factory *factory, struct snapshot *draft)
{
    for (size_t i = 0; i < draft->count; i++) {
        struct part *part = &draft->parts[i];
        size_t first = 0;
        while (first < part->layer_count && part->layers[first].segment->mapping)
            first++;
        if (first < part->layer_count && !(first ? merge_patches(factory, part, first, MEDIUM_FILE)
                                                 : merge_in_draft(factory, draft, i, 1, MEDIUM_FILE)))
            return false;
    }
    return true;
}

/* With `drafting`. Returns 0, or an errno. */
static int flush(struct index *index, struct space *space)
{
    if (snapshot_is_in_files(space->snapshot))
        return 0;
    AUTO_SNAPSHOT struct snapshot *draft = snapshot_copy(space->snapshot);
    if (!draft || !flush_draft(&index->factory, draft))
        return errno;
    space_replace(index, space, draft, NULL);
    return 0;
}

bool saving_flush(struct index *index, struct space *space)
{
    if (!space_lock_drafting(index, space))
        return false;
    int error = flush(index, space);
    pthread_mutex_unlock(&space->drafting);
    errno = error;
    return !error;
}

/* With `drafting`, or alone: the generation at which the space has just the notes of its snapshot. */
static int64_t exact_generation(struct index *index, const struct space *space)
{
    LOCK_SCOPE(&index->lock);
    return journal_is_clean(&space->journal, NEVER) ? index->generation : NO_GENERATION;
}

static bool sync_new_files(int directory, const struct snapshot *snapshot, bool are_kept_synced)
{
    bool has_new = false;
    FOR_EACH_LAYER(layer, snapshot) {
        struct segment *segment = layer->segment;
        if (!segment->mapping || (segment->is_kept && are_kept_synced))
            continue;
        has_new = true;
        if (!folder_sync_file(directory, segment->name)) {
            segment->checks.is_damaged = true; /* it is gone, or the kernel may drop its pages */
            return false;
        }
    }
    return !has_new || folder_sync(directory);
}

/* Returns 0, or an errno. */
static int name_in_store(struct index *index, struct space *space, const struct snapshot *snapshot, int64_t generation)
{
    AUTO_BUFFER struct buffer bytes = { 0 };
    space->saved_generation = manifest_write(snapshot, &bytes) ? generation : NO_GENERATION;
    if (bytes.failed)
        return ENOMEM;
    if (!sync_new_files(index->factory.directory, snapshot, space->is_saved_whole))
        return errno;
    struct manifest manifest = { space->number, space->saved_generation, bytes.data, bytes.length };
    struct problem problem;
    int status = store_save_manifests(index->factory.store, &manifest, 1, &problem);
    return !status ? 0 : status == 507 ? ENOSPC : EIO;
}

static void keep_files(const struct snapshot *snapshot, bool are_kept)
{
    FOR_EACH_LAYER(layer, snapshot)
        layer->segment->is_kept = are_kept;
}

bool saving_save(struct index *index, struct space *space)
{
    if (!space_lock_drafting(index, space))
        return false;
    int error = flush(index, space);
    struct snapshot *snapshot = snapshot_hold(space->snapshot);
    int64_t generation = exact_generation(index, space);
    pthread_mutex_unlock(&space->drafting);
    error = name_in_store(index, space, snapshot, generation) ?: error;

    /* Also after a failure: the former files have deleted notes, and the worst that their loss costs is time. */
    if (space->saved)
        keep_files(space->saved, false);
    keep_files(snapshot, true);
    snapshot_unref(&space->saved);
    space->saved = snapshot;
    space->is_saved_whole = !error;
    errno = error;
    return !error;
}

static bool is_nearly_indexed(struct index *index, const struct space *space)
{
    LOCK_SCOPE(&index->lock);
    return space->journal.is_kept && space->journal.count <= BRIEF_BATCHES_MAX * index->factory.settings.batch_notes &&
           clock_monotonic_ms() >= space->disordered_until_ms;
}

/* A manifest that is still true gets the last generation, which spares the next start a comparison. A failure costs
 * only that. */
void saving_save_all(struct index *index)
{
    AUTO_FREE struct manifest *confirmed = NULL;
    size_t count = 0, capacity = 0;
    struct problem problem;
    pthread_mutex_lock(&index->lock);
    struct space *space = index->first_tended;
    pthread_mutex_unlock(&index->lock);
    for (; space; space = space->next_tended) {
        if (is_nearly_indexed(index, space))
            space_catch_up(index, space, NULL, &problem);
        if (space->snapshot && saving_is_needed(index, space, space->snapshot))
            saving_save(index, space);
        int64_t generation = exact_generation(index, space);
        if (space->is_saved_whole && generation > space->saved_generation &&
            ARRAY_RESERVE(confirmed, capacity, count + 1))
            confirmed[count++] = (struct manifest){ .space = space->number, .generation = generation };
    }
    store_save_manifests(index->factory.store, confirmed, count, &problem);
}
