/*
 * spaces.c - keeps an index for each space in step with the store, see spaces.h
 *
 * Borrowing a reader may wait for the observer, and the observer waits for a space's lock. So a reader is always
 * borrowed before that lock is taken. It may be too old for the index by then, and another one is borrowed.
 *
 * An index is built without that lock, from one reader. The observer meanwhile keeps a backlog, which the new index
 * gets before it takes its place.
 */
#include "server/search/spaces.h"

#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>

#include "server/search/array.h"
#include "server/search/backlog.h"
#include "server/store/embeddings.h"
#include "server/store/rows.h"

#define BUILDERS_MAX 4    /* each holds one of the store's readers */
#define LAST_BACKLOG 256  /* so many effects are applied with the lock, */
#define BACKLOG_ROUNDS 16 /* or all that are left after so many rounds without it */

struct space {
    pthread_mutex_t building; /* is taken without a reader */
    pthread_rwlock_t lock;    /* for what follows */
    struct index index;
    bool is_loaded;
    int64_t oldest_generation; /* readers of an older one can't use the index */
    bool keeps_backlog;        /* it is being built, and the backlog lacks nothing */
    struct backlog backlog;
};

struct spaces {
    struct store *store;
    struct splitter *splitter;
    pthread_t loader;
    bool has_loader;
    atomic_bool is_closing;
    sem_t builders;

    pthread_mutex_t mutex;    /* for what follows */
    struct space **by_number; /* NULL where none was needed yet; a space stays until the end */
    size_t count, capacity;
    int64_t last_unknown; /* spaces up to this number may have notes that the observer was not told of */
    int64_t last_missed;  /* the last generation that may have changed a space without a struct */
};

static struct space *space_new(bool is_loaded, int64_t oldest_generation)
{
    struct space *space = calloc(1, sizeof *space);
    if (!space)
        return NULL;
    /* By default, searches that overlap would keep the writer out for ever. */
    pthread_rwlockattr_t attributes;
    pthread_rwlockattr_init(&attributes);
    pthread_rwlockattr_setkind_np(&attributes, PTHREAD_RWLOCK_PREFER_WRITER_NONRECURSIVE_NP);
    pthread_rwlock_init(&space->lock, &attributes);
    pthread_rwlockattr_destroy(&attributes);
    pthread_mutex_init(&space->building, NULL);
    space->is_loaded = is_loaded;
    space->oldest_generation = oldest_generation;
    return space;
}

/* `generation` is that of the change for which it is needed, or 0. NULL if memory runs out. */
static struct space *space_of(struct spaces *spaces, int64_t number, int64_t generation)
{
    struct space *space = NULL;
    pthread_mutex_lock(&spaces->mutex);
    if (ARRAY_RESERVE(spaces->by_number, spaces->capacity, (size_t)number + 1)) {
        while (spaces->count <= (size_t)number)
            spaces->by_number[spaces->count++] = NULL;
        if (!spaces->by_number[number])
            spaces->by_number[number] = space_new(number > spaces->last_unknown, spaces->last_missed);
        space = spaces->by_number[number];
    }
    if (!space && generation) {
        spaces->last_unknown = INT64_MAX;
        spaces->last_missed = generation;
    }
    pthread_mutex_unlock(&spaces->mutex);
    return space;
}

/* ---- Following the store ---- */

static bool apply(struct spaces *spaces, struct index *index, const struct effect *effect, int64_t generation)
{
    if (effect->had_embedding)
        index_drop_vector(index, effect->embedded);
    if (effect->embedded)
        return !effect->note || !effect->note->vector || index_add_vector(index, effect->embedded, effect->note);
    if (effect->removed)
        index_remove(index, effect->removed, generation);
    return !effect->added ||
           (index_is_before(index, effect->note) && index_add(index, spaces->splitter, effect->added, effect->note));
}

/* Applies effects of one space. If memory runs out, or notes come in another order than they were written in, as when
 * a replica copies etcd's keys, the index is dropped, and the next search loads it. */
static void apply_all(struct spaces *spaces, const struct effect *effects, size_t count, int64_t generation)
{
    struct space *space = space_of(spaces, effects->space, generation);
    if (!space)
        return;
    pthread_rwlock_wrlock(&space->lock);
    for (size_t i = 0; space->keeps_backlog && i < count; i++)
        space->keeps_backlog = backlog_add(&space->backlog, &effects[i], generation);
    for (size_t i = 0; space->is_loaded && i < count; i++) {
        space->is_loaded = apply(spaces, &space->index, &effects[i], generation);
        if (effects[i].embedded)
            space->oldest_generation = generation;
    }
    if (space->is_loaded && index_is_wasteful(&space->index)) {
        space->is_loaded = index_compact(&space->index);
        space->oldest_generation = generation;
    }
    if (!space->is_loaded)
        index_clear(&space->index);
    pthread_rwlock_unlock(&space->lock);
}

static void empty_all(struct spaces *spaces, int64_t generation)
{
    pthread_mutex_lock(&spaces->mutex);
    for (size_t number = 0; number < spaces->count; number++) {
        struct space *space = spaces->by_number[number];
        if (!space)
            continue;
        pthread_rwlock_wrlock(&space->lock);
        index_clear(&space->index);
        space->is_loaded = true;
        space->keeps_backlog = false;
        space->oldest_generation = generation;
        pthread_rwlock_unlock(&space->lock);
    }
    spaces->last_missed = generation;
    pthread_mutex_unlock(&spaces->mutex);
}

static void observe(const struct commit *commit, void *context)
{
    if (commit->is_reset)
        empty_all(context, commit->generation);
    for (size_t begin = 0, end = 0; begin < commit->count; begin = end) {
        while (end < commit->count && commit->effects[end].space == commit->effects[begin].space)
            end++;
        apply_all(context, &commit->effects[begin], end - begin, commit->generation);
    }
}

/* ---- Loading ---- */

static int load_note(struct spaces *spaces, struct reader *reader, int64_t number, struct index *index,
                     struct problem *problem)
{
    if (spaces->is_closing)
        return problem_set(problem, 503, "unavailable", "the server is stopping; ask again later");
    AUTO_ARENA struct arena arena = { 0 };
    struct note note;
    struct change embedding;
    bool is_embedded = embeddings_read(&reader->database, number, &arena, &embedding);
    int status = reader_note(reader, number, !is_embedded, &arena, &note, problem);
    if (status)
        return status;
    if (is_embedded) {
        note.vector = embedding.note.vector;
        note.dimensions = embedding.note.dimensions;
        note.model = embedding.note.model;
    }
    return index_add(index, spaces->splitter, number, &note) ? 0 : problem_no_memory(problem);
}

/* An index that no search knows yet. */
struct draft {
    struct index index;
    int64_t read_generation; /* of the reader that it was built from */
    int64_t generation;      /* of the last effect that it has */
};

static int read_draft(struct spaces *spaces, int64_t space, struct draft *draft, struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(spaces->store, &reader, problem))
        return problem->status;
    draft->generation = draft->read_generation = reader->state.generation;
    struct database *database = &reader->database;
    /* With IN the rows are read in the order in which they lie in the file, and not in that of their ids. */
    sqlite3_stmt *numbers =
        database_query(database,
                       "SELECT number FROM note WHERE number IN (SELECT number FROM note WHERE space = ?)"
                       " ORDER BY +revision, position",
                       "i", space);
    int status = 0;
    while (!status && database_step(database, numbers))
        status = load_note(spaces, reader, sqlite3_column_int64(numbers, 0), &draft->index, problem);
    index_sort_numbers(&draft->index);
    return status ? status : database_problem(database, problem);
}

/* Fails as `apply`. */
static bool catch_up(struct spaces *spaces, struct draft *draft, const struct backlog *backlog)
{
    for (size_t i = 0; i < backlog->count; i++) {
        const struct deferred *item = &backlog->items[i];
        if (item->generation <= draft->read_generation)
            continue;
        if (!apply(spaces, &draft->index, &item->effect, item->generation))
            return false;
        draft->generation = item->generation;
    }
    return true;
}

/* Ends the backlog. The space gets the index of a sound draft, unless that turns out to be of no use. */
static void finish_draft(struct spaces *spaces, struct space *space, struct draft *draft, bool is_sound)
{
    pthread_rwlock_wrlock(&space->lock);
    for (int round = 0; is_sound && space->backlog.count > LAST_BACKLOG && round < BACKLOG_ROUNDS; round++) {
        AUTO_BACKLOG struct backlog taken = space->backlog;
        space->backlog = (struct backlog){ 0 };
        pthread_rwlock_unlock(&space->lock);
        is_sound = catch_up(spaces, draft, &taken);
        pthread_rwlock_wrlock(&space->lock);
    }
    if (is_sound && space->keeps_backlog && catch_up(spaces, draft, &space->backlog)) {
        space->index = draft->index;
        space->is_loaded = true;
        space->oldest_generation = draft->generation;
        draft->index = (struct index){ 0 };
    }
    space->keeps_backlog = false;
    backlog_clear(&space->backlog);
    pthread_rwlock_unlock(&space->lock);
    index_clear(&draft->index);
}

/* Returns false if the space is loaded. */
static bool begin_backlog(struct space *space)
{
    pthread_rwlock_wrlock(&space->lock);
    bool is_needed = space->keeps_backlog = !space->is_loaded;
    pthread_rwlock_unlock(&space->lock);
    return is_needed;
}

/* For a thread without a reader. The space may be without an index all the same afterwards, as after apply_all. */
static int load(struct spaces *spaces, int64_t number, struct space *space, struct problem *problem)
{
    int status = 0;
    pthread_mutex_lock(&space->building);
    while (sem_wait(&spaces->builders))
        continue;
    if (begin_backlog(space)) {
        struct draft draft = { 0 };
        status = read_draft(spaces, number, &draft, problem);
        finish_draft(spaces, space, &draft, !status);
    }
    sem_post(&spaces->builders);
    pthread_mutex_unlock(&space->building);
    return status;
}

/* A failure is left to the searches, which try again and have a client to tell. */
static void *load_all(void *context)
{
    struct spaces *spaces = context;
    pthread_mutex_lock(&spaces->mutex);
    int64_t last = spaces->last_unknown;
    pthread_mutex_unlock(&spaces->mutex);

    struct problem problem;
    for (int64_t number = 1; number <= last && !spaces->is_closing; number++) {
        struct space *space = space_of(spaces, number, 0);
        if (!space || load(spaces, number, space, &problem))
            break;
    }
    return NULL;
}

static int begin_loading(struct spaces *spaces, struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    int status = reader_borrow(spaces->store, &reader, problem);
    if (status)
        return status;
    int64_t last = database_run(&reader->database, "SELECT max(number) FROM space", "");
    if ((status = database_problem(&reader->database, problem)))
        return status;
    pthread_mutex_lock(&spaces->mutex);
    if (!spaces->last_missed)
        spaces->last_unknown = last;
    pthread_mutex_unlock(&spaces->mutex);

    sigset_t all, before; /* signals are for other threads */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    spaces->has_loader = last && pthread_create(&spaces->loader, NULL, load_all, spaces) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return 0;
}

int spaces_open(struct store *store, struct splitter *splitter, struct spaces **result, struct problem *problem)
{
    struct spaces *spaces = malloc(sizeof *spaces);
    if (!spaces)
        return problem_no_memory(problem);
    *spaces = (struct spaces){
        .store = store, .splitter = splitter, .mutex = PTHREAD_MUTEX_INITIALIZER, .last_unknown = INT64_MAX
    };
    sem_init(&spaces->builders, 0, BUILDERS_MAX);
    store_observe(store, observe, spaces);
    int status = begin_loading(spaces, problem);
    if (status) {
        spaces_close(spaces);
        return status;
    }
    *result = spaces;
    return 0;
}

void spaces_close(struct spaces *spaces)
{
    if (!spaces)
        return;
    spaces->is_closing = true;
    if (spaces->has_loader)
        pthread_join(spaces->loader, NULL);
    store_observe(spaces->store, NULL, NULL);
    for (size_t number = 0; number < spaces->count; number++) {
        struct space *space = spaces->by_number[number];
        if (!space)
            continue;
        index_clear(&space->index);
        pthread_rwlock_destroy(&space->lock);
        pthread_mutex_destroy(&space->building);
        free(space);
    }
    free(spaces->by_number);
    pthread_mutex_destroy(&spaces->mutex);
    sem_destroy(&spaces->builders);
    free(spaces);
}

/* ---- Visiting ---- */

/* Leaves the visit without an index if it has to begin again. */
static int try_visit(struct spaces *spaces, const char *name, struct visit *visit, struct problem *problem)
{
    static const struct index empty;
    int status = reader_borrow(spaces->store, &visit->reader, problem);
    if (status)
        return status;
    int64_t number = rows_find_space(&visit->reader->database, name);
    if ((status = database_problem(&visit->reader->database, problem)))
        return status;
    if (!number) {
        visit->index = &empty;
        return 0;
    }
    struct space *space = space_of(spaces, number, 0);
    if (!space)
        return problem_no_memory(problem);

    pthread_rwlock_rdlock(&space->lock);
    bool is_loaded = space->is_loaded;
    if (is_loaded && visit->reader->state.generation >= space->oldest_generation) {
        visit->locked = space;
        visit->index = &space->index;
        return 0;
    }
    pthread_rwlock_unlock(&space->lock);
    reader_return(&visit->reader);
    return is_loaded ? 0 : load(spaces, number, space, problem);
}

int visit_begin(struct spaces *spaces, const char *name, struct visit *visit, struct problem *problem)
{
    for (;;) {
        int status = try_visit(spaces, name, visit, problem);
        if (status || visit->index)
            return status;
        visit_end(visit);
    }
}

void visit_end(struct visit *visit)
{
    if (visit->locked)
        pthread_rwlock_unlock(&visit->locked->lock);
    reader_return(&visit->reader);
    *visit = (struct visit){ 0 };
}
