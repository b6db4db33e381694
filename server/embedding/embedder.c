/* embedder.c - the thread that learns the model and drives the filler, and the vectors of queries; see embedder.h */
#include "server/embedding/embedder.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "server/embedding/filler.h"

#define LOOK_INTERVAL_MS 5000 /* for another model */
#define WORKER_PAUSE_MS 100   /* while the worker is away */
#define GATHER_MS 50          /* after a write: those that follow it share its batch */

#define QUERY_BYTES_MAX 500 /* fewer than 512 tokens, whatever they are */
#define QUERY_TIMEOUT_MS 2000
#define QUERY_PAUSE_MS 5000 /* after a failure searches go without the model */

struct embedder {
    struct store *store;
    struct log *log;
    struct relay *relay;
    pthread_t thread;
    atomic_bool is_stopping;

    /* The thread's own */
    struct filler filler;
    int64_t look_ms, step_ms; /* when each is due */
    bool is_list_failing, is_filler_failing;

    pthread_mutex_t mutex; /* for what follows */
    pthread_cond_t stopped;
    struct model model;
    struct problem query_failure; /* its status is 0 if the last query has got through */
    int64_t query_ms;             /* after a failure: when the next one may try */
};

/* ---- The thread ---- */

static void pause_until(struct embedder *embedder, int64_t until_ms)
{
    int64_t left_ms = until_ms - clock_monotonic_ms();
    if (left_ms <= 0)
        return;
    struct timespec deadline = condition_deadline(left_ms);
    LOCK_SCOPE(&embedder->mutex);
    while (!embedder->is_stopping && !pthread_cond_timedwait(&embedder->stopped, &embedder->mutex, &deadline))
        continue;
}

static void change_model(struct embedder *embedder, const struct model *model)
{
    if (*model->name)
        fprintf(stderr,
                "memories-server: embedding notes; the vectors get the identifier \"%s\" and come from the "
                "model %s\n",
                model->mark, model->name);
    else
        fprintf(stderr, "memories-server: notes are no longer embedded: the worker has no model for embeddings\n");
    filler_clear(&embedder->filler);
    embedder->filler = (struct filler){ embedder->store, embedder->log, embedder->relay, .model = *model };
    embedder->step_ms = 0;
    embedder->is_filler_failing = false;
    LOCK_SCOPE(&embedder->mutex);
    embedder->model = *model;
    embedder->query_failure.status = 0;
}

/* While the worker is away, which the relay reports, its last model stands. */
static void look_for_model(struct embedder *embedder)
{
    const struct model *known = &embedder->filler.model;
    struct model model;
    struct problem problem;
    int status = relay_figures(embedder->relay).is_ready ? model_find(embedder->relay, &model, &problem) : 503;
    embedder->look_ms = clock_monotonic_ms() + (status == 503 ? WORKER_PAUSE_MS : LOOK_INTERVAL_MS);
    if (status == 503)
        return;
    if (status && !embedder->is_list_failing)
        fprintf(stderr, "memories-server: can't list the worker's models: %s\n", problem.message);
    embedder->is_list_failing = status;
    if (!status && (strcmp(model.name, known->name) || strcmp(model.mark, known->mark)))
        change_model(embedder, &model);
}

static void report(struct embedder *embedder, const struct problem *problem)
{
    if (embedder->is_stopping)
        return;
    if (problem->status && !embedder->is_filler_failing)
        fprintf(stderr, "memories-server: embedding of notes is delayed: %s\n", problem->message);
    if (!embedder->filler.pause_ms && embedder->is_filler_failing)
        fprintf(stderr, "memories-server: embedding of notes has resumed\n");
    embedder->is_filler_failing = embedder->filler.pause_ms;
}

static void take_step(struct embedder *embedder)
{
    struct problem problem;
    int64_t revision = store_checkpoint(embedder->store).revision, pause_ms = filler_step(&embedder->filler, &problem);
    report(embedder, &problem);
    if (problem.status == 409)
        embedder->look_ms = 0;
    if (pause_ms == FILLER_IS_DONE) {
        store_await(embedder->store, revision + 1, embedder->look_ms - clock_monotonic_ms());
        pause_ms = GATHER_MS;
    }
    embedder->step_ms = clock_monotonic_ms() + pause_ms;
}

static void *run(void *context)
{
    struct embedder *embedder = context;
    while (!embedder->is_stopping) {
        bool steps_first = *embedder->filler.model.name && embedder->step_ms < embedder->look_ms;
        pause_until(embedder, steps_first ? embedder->step_ms : embedder->look_ms);
        if (embedder->is_stopping)
            break;
        if (steps_first)
            take_step(embedder);
        else
            look_for_model(embedder);
    }
    return NULL;
}

static void release(struct embedder *embedder)
{
    filler_clear(&embedder->filler);
    pthread_cond_destroy(&embedder->stopped);
    pthread_mutex_destroy(&embedder->mutex);
    free(embedder);
}

int embedder_open(struct store *store, struct log *log, struct relay *relay, struct embedder **opened,
                  struct problem *problem)
{
    struct embedder *embedder = malloc(sizeof *embedder);
    if (!embedder)
        return problem_no_memory(problem);
    *embedder = (struct embedder){ store, log, relay, .mutex = PTHREAD_MUTEX_INITIALIZER };
    condition_init(&embedder->stopped);
    int error = pthread_create(&embedder->thread, NULL, run, embedder);
    if (error) {
        release(embedder);
        return problem_set(problem, 503, "unavailable", "can't start to embed notes: %s", strerror(error));
    }
    *opened = embedder;
    return 0;
}

void embedder_interrupt(struct embedder *embedder)
{
    if (!embedder)
        return;
    LOCK_SCOPE(&embedder->mutex);
    embedder->is_stopping = true;
    pthread_cond_signal(&embedder->stopped);
}

void embedder_close(struct embedder *embedder)
{
    if (!embedder)
        return;
    pthread_join(embedder->thread, NULL);
    release(embedder);
}

/* ---- For requests ---- */

static struct model present_model(struct embedder *embedder)
{
    if (!embedder)
        return (struct model){ 0 };
    LOCK_SCOPE(&embedder->mutex);
    return embedder->model;
}

/* After a failure one query in each pause finds out whether it lasts, and the others get that failure. */
static int admit_query(struct embedder *embedder, struct problem *problem)
{
    int64_t now_ms = clock_monotonic_ms();
    LOCK_SCOPE(&embedder->mutex);
    int status = now_ms < embedder->query_ms ? embedder->query_failure.status : 0;
    if (status)
        *problem = embedder->query_failure;
    else if (embedder->query_failure.status)
        embedder->query_ms = now_ms + QUERY_PAUSE_MS;
    return status;
}

/* The refusal of one client's text says nothing about the others'. */
static void record_query(struct embedder *embedder, int status, const struct problem *problem, int64_t retry_after_s)
{
    bool is_failure = status && status != 400 && status != 413 && status != 422;
    int64_t asked_ms = retry_after_s * 1000;
    LOCK_SCOPE(&embedder->mutex);
    embedder->query_failure.status = 0;
    if (is_failure) /* the endpoint's own words may quote the query, which is not for other clients */
        problem_set(&embedder->query_failure, status, "model_failing", "a recent request to the model failed (%s)",
                    problem->code);
    embedder->query_ms = clock_monotonic_ms() + (asked_ms > QUERY_PAUSE_MS ? asked_ms : QUERY_PAUSE_MS);
}

int embedder_complete_query(struct embedder *embedder, struct query *query, struct arena *arena,
                            struct problem *problem)
{
    struct model model = present_model(embedder);
    if (!*model.name || query->vector || !query->text || !*query->text)
        return 0;
    const char *mark = arena_copy(arena, model.mark, strlen(model.mark));
    if (!mark)
        return problem_no_memory(problem);
    if (admit_query(embedder, problem))
        return problem->status;
    struct note note = { .text = query->text };
    struct embedding_call call = { &note, 1, QUERY_BYTES_MAX, .timeout_ms = QUERY_TIMEOUT_MS };
    int status = model_embed(embedder->relay, &model, &call, arena, problem);
    record_query(embedder, status, problem, call.retry_after_s);
    if (status)
        return status;
    query->vector = note.vector;
    query->dimensions = note.dimensions;
    query->model = mark;
    return 0;
}

bool embedder_figures(struct embedder *embedder, struct embedding_figures *figures)
{
    struct model model = present_model(embedder);
    return *model.name && !store_embedding_figures(embedder->store, model.mark, figures, &(struct problem){ 0 });
}
