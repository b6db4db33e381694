/* index.c - opens and closes the index, notes the store's changes, and lets searches in; see index.h */
#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "server/index/private.h"
#include "server/index/segment/folder.h"
#include "server/store/inside.h"
#include "server/store/rows.h"

#define COUNTED_SHARE 8 /* of a batch: a start spends no memory on a space with fewer notes */

/* docs/server/storage.md tells users of these. */
const struct index_settings index_defaults = {
    .batch_notes = 2048,
    .segment_notes = SEGMENT_NOTES_MAX,
    .light_bytes = (size_t)1 << 20,
    .quiet_ms = 3000,
    .forget_us = 2000,
    .files_max = 8192,
};

/* With the lock. NULL if memory runs out. */
static struct space *space_of(struct index *index, int64_t number)
{
    if (number < 0 || !ARRAY_RESERVE(index->spaces, index->capacity, (size_t)number + 1))
        return NULL;
    while (index->count <= (size_t)number)
        index->spaces[index->count++] = NULL;
    struct space **space = &index->spaces[number];
    if (*space || !(*space = malloc(sizeof **space)))
        return *space;

    **space =
        (struct space){ .number = number, .drafting = PTHREAD_MUTEX_INITIALIZER, .due_ms = { NEVER, NEVER, NEVER } };
    cache_measure(index, *space);
    cache_note_use(index, *space);
    return *space;
}

void space_free(struct space *space)
{
    if (!space)
        return;
    snapshot_unref(&space->snapshot);
    snapshot_unref(&space->saved);
    journal_give_up(&space->journal);
    buffer_clear(&space->manifest);
    pthread_mutex_destroy(&space->drafting);
    free(space);
}

/* ---- Following the store, with the lock ---- */

static void note_effect(struct index *index, const struct effect *effect, int64_t now_ms)
{
    struct space *space = space_of(index, effect->space);
    if (!space) /* it will begin with a comparison */
        return;
    if (effect->removed)
        journal_add(&space->journal, effect->removed, index->generation);
    if (effect->added || effect->embedded)
        journal_add(&space->journal, effect->added ?: effect->embedded, index->generation);
    space->quiet_at_ms = now_ms + index->factory.settings.quiet_ms;
    if (effect->added) {
        if (effect->note->revision < space->last_revision)
            space->disordered_until_ms = space->quiet_at_ms;
        space->last_revision = effect->note->revision;
        space->journal.bytes += rows_note_bytes(effect->note) - effect->note->dimensions * (sizeof(float) - 1);
    }
    bool has_batch = space->journal.count >= index->factory.settings.batch_notes;
    if (has_batch || space->is_tended || space->journal.bytes >= index->factory.settings.light_bytes)
        threads_schedule(index, space, DUTY_CATCH_UP, has_batch ? now_ms : space->quiet_at_ms);
}

static void note_reset(struct index *index, int64_t now_ms)
{
    for (size_t number = 0; number < index->count; number++)
        if (index->spaces[number])
            journal_give_up(&index->spaces[number]->journal);
    for (struct space *space = index->first_tended; space; space = space->next_tended) {
        space->was_reset = true;
        threads_schedule(index, space, DUTY_CATCH_UP, now_ms);
    }
}

static void observe(const struct commit *commit, void *context)
{
    struct index *index = context;
    int64_t now_ms = clock_monotonic_ms();
    LOCK_SCOPE(&index->lock);
    index->generation = commit->generation;
    if (commit->is_reset)
        note_reset(index, now_ms);
    for (size_t i = 0; i < commit->count; i++)
        note_effect(index, &commit->effects[i], now_ms);
    cache_trim(index);
}

/* ---- Opening, before any other thread knows the index ---- */

static struct space *tend(struct index *index, int64_t number)
{
    struct space *space = space_of(index, number);
    if (space)
        threads_schedule(index, space, DUTY_CATCH_UP, 0);
    return space;
}

/* The notes that a space has count towards its first batch. */
static bool take_count(struct index *index, int64_t number, size_t notes)
{
    struct space *space = notes < index->factory.settings.batch_notes ? space_of(index, number) : tend(index, number);
    if (space)
        space->journal.count = notes;
    return space;
}

static bool take_manifest(const struct manifest *manifest, void *context)
{
    struct index *index = context;
    struct space *space = tend(index, manifest->space);
    if (!space)
        return false;
    space->saved_generation = manifest->generation;
    space->journal = (struct journal){ .is_kept = manifest->length && manifest->generation == index->generation };
    buffer_add_bytes(&space->manifest, manifest->bytes, manifest->length);
    return !space->manifest.failed;
}

static int find_large_spaces(struct index *index, struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(index->factory.store, &reader, problem))
        return problem->status;
    index->generation = reader->state.generation;
    struct database *database = &reader->database;
    sqlite3_stmt *rows = database_query(database, "SELECT number, notes FROM space WHERE notes >= ?", "i",
                                        (int64_t)index->factory.settings.batch_notes / COUNTED_SHARE);
    while (database_step(database, rows))
        if (!take_count(index, sqlite3_column_int64(rows, 0), (size_t)sqlite3_column_int64(rows, 1)))
            return problem_no_memory(problem);
    return reader_manifests(reader, take_manifest, index, problem);
}

static int remove_unnamed_files(const struct index *index, struct problem *problem)
{
    AUTO_BUFFER struct buffer names = { 0 };
    for (const struct space *space = index->first_tended; space; space = space->next_tended)
        manifest_list(&space->manifest, &names);
    if (names.failed)
        return problem_no_memory(problem);
    folder_sweep(index->factory.directory, (void *)names.data, names.length / sizeof(uint64_t));
    return 0;
}

static int start(struct index *index, struct problem *problem)
{
    if (find_large_spaces(index, problem) || remove_unnamed_files(index, problem))
        return problem->status;
    store_observe(index->factory.store, observe, index);
    int error = threads_start(index);
    return error ? problem_set(problem, 500, "store_failed", "cannot start a thread for the index: %s", strerror(error))
                 : 0;
}

static void index_free(struct index *index)
{
    store_observe(index->factory.store, NULL, NULL);
    for (size_t number = 0; number < index->count; number++)
        space_free(index->spaces[number]);
    for (size_t duty = 0; duty < DUTIES; duty++)
        pthread_cond_destroy(&index->threads[duty].called);
    pthread_mutex_destroy(&index->lock);
    free(index->spaces);
    free(index);
}

int index_open(struct store *store, struct splitter *splitter, const struct index_settings *settings,
               struct index **opened, struct problem *problem)
{
    struct index *index = malloc(sizeof *index);
    if (!index)
        return problem_no_memory(problem);
    *index = (struct index){
        .factory = { .settings = *settings, .store = store, .splitter = splitter, .directory = store_directory(store) },
        .lock = PTHREAD_MUTEX_INITIALIZER,
    };
    TAILQ_INIT(&index->by_use);
    for (enum duty duty = 0; duty < DUTIES; duty++) {
        index->threads[duty] = (struct index_thread){ .index = index, .duty = duty };
        condition_init(&index->threads[duty].called);
    }
    if (start(index, problem)) {
        threads_stop(index);
        index_free(index);
        return problem->status;
    }
    *opened = index;
    return 0;
}

void index_close(struct index *index)
{
    if (!index)
        return;
    threads_stop(index);
    saving_save_all(index);
    index_free(index);
}

/* ---- Visiting ---- */

/* NULL if memory runs out. */
static struct space *enter_space(struct index *index, int64_t number)
{
    LOCK_SCOPE(&index->lock);
    struct space *space = space_of(index, number);
    if (space) {
        space->visitors++;
        cache_note_use(index, space);
    }
    return space;
}

static void leave_space(struct index *index, struct space *space)
{
    LOCK_SCOPE(&index->lock);
    cache_trim(index);
    space->visitors--;
}

int visit_begin(struct index *index, const char *name, struct visit *visit, struct problem *problem)
{
    if (reader_borrow(index->factory.store, &visit->reader, problem))
        return problem->status;
    int64_t number = rows_find_space(&visit->reader->database, name);
    if (database_problem(&visit->reader->database, problem))
        return problem->status;
    if (!number)
        return (visit->snapshot = snapshot_copy(NULL)) ? 0 : problem_no_memory(problem);

    struct space *space = enter_space(index, number);
    if (!space)
        return problem_no_memory(problem);

    int status = 0;
    if (!(visit->snapshot = space_snapshot_for(index, space, visit->reader))) {
        reader_return(&visit->reader);
        status = space_catch_up(index, space, visit, problem);
    }
    leave_space(index, space);
    return status;
}

void visit_end(struct visit *visit)
{
    reader_return(&visit->reader);
    snapshot_unref(&visit->snapshot);
}

/* With the lock. */
static bool is_behind(const struct index *index, const struct space *space)
{
    return space->is_building || !space->journal.is_kept || space->journal.count >= index->factory.settings.batch_notes;
}

/* Mostly none is, which spares a search the transaction that looks up its space. */
static bool is_any_behind(struct index *index)
{
    LOCK_SCOPE(&index->lock);
    const struct space *space = index->first_tended;
    while (space && !is_behind(index, space))
        space = space->next_tended;
    return space;
}

bool index_is_behind(struct index *index, const char *name)
{
    AUTO_READER struct reader *reader = NULL;
    if (!is_any_behind(index) || reader_borrow(index->factory.store, &reader, &(struct problem){ 0 }))
        return false;
    size_t number = (size_t)rows_find_space(&reader->database, name);
    LOCK_SCOPE(&index->lock);
    const struct space *space = number < index->count ? index->spaces[number] : NULL;
    return space && space->is_tended && is_behind(index, space);
}
