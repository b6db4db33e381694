/* lookout.c - asks the worker each second whether it is there, see lookout.h */
#include "server/relay/lookout.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/service/http/relayed.h"

#define PAUSE_MS 1000
#define PATIENCE_MS 3000
#define GLANCE_MS 200
#define ANSWER_BYTES_MAX 4096

struct lookout {
    struct client *client;
    pthread_t thread;
    pthread_mutex_t mutex;
    struct problem latest; /* its status is 0 while the worker answers */
};

static int ask(struct client *client, int64_t patience_ms, struct problem *problem)
{
    AUTO_CALL struct call call = {
        .path = WORKER_READY_PATH,
        .deadline_ms = clock_monotonic_ms() + patience_ms,
        .reply_bytes_max = ANSWER_BYTES_MAX,
        .is_repeatable = true,
    };
    if (client_call(client, &call, problem) || refusal_of_token(&call.reply, problem))
        return problem->status;
    return call.reply.status == 200 ? 0 : refusal_read(&call.reply, problem);
}

/* The log gets a line for each change, and none for a worker that is there from the beginning. */
static void *watch(void *context)
{
    struct lookout *lookout = context;
    bool was_away = false;
    do {
        struct problem problem;
        problem.status = ask(lookout->client, PATIENCE_MS, &problem);
        if (!client_pause(lookout->client, 0))
            break;
        if (problem.status && !was_away)
            fprintf(stderr, "memories-server: sources and models are unavailable: %s\n", problem.message);
        if (!problem.status && was_away)
            fputs("memories-server: the worker is responding\n", stderr);
        was_away = problem.status;
        pthread_mutex_lock(&lookout->mutex);
        lookout->latest = problem;
        pthread_mutex_unlock(&lookout->mutex);
    } while (client_pause(lookout->client, PAUSE_MS));
    return NULL;
}

int lookout_start(struct client *client, struct lookout **started, struct problem *problem)
{
    AUTO_FREE struct lookout *lookout = malloc(sizeof *lookout);
    if (!lookout)
        return problem_no_memory(problem);
    *lookout = (struct lookout){ .client = client, .mutex = PTHREAD_MUTEX_INITIALIZER };
    problem_set(&lookout->latest, 503, "worker_away", "the worker has not responded yet");
    int error = pthread_create(&lookout->thread, NULL, watch, lookout);
    if (error)
        return FAIL(problem, "can't start a thread: %s", strerror(error));
    *started = STEAL(lookout);
    return 0;
}

void lookout_stop(struct lookout *lookout)
{
    if (!lookout)
        return;
    pthread_join(lookout->thread, NULL);
    pthread_mutex_destroy(&lookout->mutex);
    free(lookout);
}

int lookout_report(struct lookout *lookout, struct problem *problem)
{
    LOCK_SCOPE(&lookout->mutex);
    *problem = lookout->latest;
    return problem->status;
}

/* An update that has just ended the worker must not take it for ready. One that is only slow is the thread's to judge.
 */
int lookout_glance(struct lookout *lookout, struct problem *problem)
{
    struct problem now;
    int64_t until_ms = clock_monotonic_ms() + GLANCE_MS;
    if (!lookout_report(lookout, problem) && ask(lookout->client, GLANCE_MS, &now) && clock_monotonic_ms() < until_ms)
        *problem = now;
    return problem->status;
}
