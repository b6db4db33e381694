/*
 * spaces.c - keeps an index for each space in step with the store, see spaces.h
 *
 * Borrowing a reader may wait for the observer, and the observer waits for a space's lock. So a reader is always
 * borrowed before a lock is taken. It may be too old for the index by then, and another one is borrowed.
 */
#include "server/search/spaces.h"

#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>

#include "server/search/array.h"
#include "server/store/rows.h"

struct space {
    pthread_rwlock_t lock; /* for all of it */
    struct index index;
    bool is_loaded;
    /* Readers of an older generation can neither use the index nor load it. */
    int64_t oldest_generation;
};

struct spaces {
    struct store *store;
    struct splitter *splitter;
    pthread_t loader;
    bool has_loader;
    atomic_bool is_closing;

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
    for (size_t i = 0; space->is_loaded && i < count; i++)
        space->is_loaded = apply(spaces, &space->index, &effects[i], generation);
    if (space->is_loaded && index_is_wasteful(&space->index)) {
        space->is_loaded = index_compact(&space->index);
        space->oldest_generation = generation;
    }
    if (!space->is_loaded) {
        index_clear(&space->index);
        space->oldest_generation = generation;
    }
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
    int status = reader_note(reader, number, true, &arena, &note, problem);
    if (status)
        return status;
    return index_add(index, spaces->splitter, number, &note) ? 0 : problem_no_memory(problem);
}

static int load_index(struct spaces *spaces, struct reader *reader, int64_t space, struct index *index,
                      struct problem *problem)
{
    struct database *database = &reader->database;
    /* With IN the rows are read in the order in which they lie in the file, and not in that of their ids. */
    sqlite3_stmt *numbers =
        database_query(database,
                       "SELECT number FROM note WHERE number IN (SELECT number FROM note WHERE space = ?)"
                       " ORDER BY +revision, position",
                       "i", space);
    int status = 0;
    while (!status && database_step(database, numbers))
        status = load_note(spaces, reader, sqlite3_column_int64(numbers, 0), index, problem);
    index_sort_numbers(index);
    return status ? status : database_problem(database, problem);
}

/* Does nothing if it is loaded, or if the reader is too old. */
static int load(struct spaces *spaces, struct reader *reader, int64_t number, struct space *space,
                struct problem *problem)
{
    int status = 0;
    pthread_rwlock_wrlock(&space->lock);
    if (!space->is_loaded && reader->state.generation >= space->oldest_generation) {
        status = load_index(spaces, reader, number, &space->index, problem);
        space->is_loaded = !status;
        if (status)
            index_clear(&space->index);
    }
    pthread_rwlock_unlock(&space->lock);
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
        AUTO_READER struct reader *reader = NULL;
        struct space *space = space_of(spaces, number, 0);
        if (!space || reader_borrow(spaces->store, &reader, &problem) || load(spaces, reader, number, space, &problem))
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
        free(space);
    }
    free(spaces->by_number);
    pthread_mutex_destroy(&spaces->mutex);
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
    if (space->is_loaded && visit->reader->state.generation >= space->oldest_generation) {
        visit->locked = space;
        visit->index = &space->index;
        return 0;
    }
    pthread_rwlock_unlock(&space->lock);
    return load(spaces, visit->reader, number, space, problem);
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
