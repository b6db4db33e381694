/* jobs.c - runs visits, each in a thread of its own, see jobs.h */
#include "agent/schedule/jobs.h"

#include <errno.h>
#include <malloc.h>
#include <poll.h>
#include <string.h>
#include <sys/eventfd.h>

#include "agent/schedule/board.h"
#include "common/base/clock.h"

/* A visit that has taken this long is waiting for something, and the next may begin. */
#define SLOW_MS 200
/* In one lane. Each has a context, with some files and a megabyte or two. */
#define RUNNING_MAX (POOL_SLOTS / LANE_COUNT)
/* Contexts keep connections open, so one that has served lately is worth its memory. */
#define CONTEXT_IDLE_MS (2 * MINUTE_MS)
/* A cancellation counts only for the call that is under way, so it is repeated. */
#define CANCEL_AGAIN_MS 50
/* Longer than a backup gets to end, and shorter than systemd waits. */
#define ENDING_MS 75000

struct jobs {
    const struct settings *settings;
    int wake_fd;
    struct job *running; /* the youngest first */
    size_t running_counts[LANE_COUNT];
    struct pool pool;
};

struct jobs *jobs_new(const struct settings *settings, int wake_fd)
{
    struct jobs *jobs = calloc(1, sizeof *jobs);
    if (jobs)
        *jobs = (struct jobs){ .settings = settings, .wake_fd = wake_fd };
    return jobs;
}

bool jobs_have_room(const struct jobs *jobs, enum lane lane)
{
    return jobs->running_counts[lane] < RUNNING_MAX;
}

int64_t jobs_busy_ms(const struct jobs *jobs)
{
    int64_t left_ms = jobs->running ? jobs->running->began_ms + SLOW_MS - clock_monotonic_ms() : 0;
    return left_ms > 0 ? left_ms : 0;
}

static void *run(void *argument)
{
    struct job *job = argument;
    struct visit visit = { .settings = job->jobs->settings,
                           .context = job->context,
                           .is_ending = &job->is_ending,
                           .why_ending = &job->why_ending,
                           .stuck_ms = &job->stuck_ms,
                           .id = job->id,
                           .record = job->record };
    job->pause_ms = lane_visit(job->lane, &visit, &job->memory, job->deployment_count);
    if (visit.has_acted)
        malloc_trim(0); /* a change needs many times the memory of the agent at rest */
    job->has_ended = true;
    eventfd_write(job->jobs->wake_fd, 1);
    return NULL;
}

static void take_back(struct jobs *jobs, struct job *job)
{
    pool_give_back(&jobs->pool, job->slot, clock_monotonic_ms());
    job->context = NULL;
    json_object_put(STEAL(job->record));
    job->is_running = false;
}

bool jobs_begin(struct jobs *jobs, struct job *job, json_object *record)
{
    job->began_ms = clock_monotonic_ms();
    AUTO_ERROR memories_error *error = NULL;
    job->context = pool_take(&jobs->pool, jobs->settings, &job->slot, &error);
    if (!job->context) {
        log_error(job->id, error);
        return false;
    }
    job->jobs = jobs;
    job->is_ending = false;
    job->has_ended = false;
    job->stuck_ms = job->began_ms + VISIT_STUCK_MS;
    int failed =
        json_object_deep_copy(record, &job->record, NULL) ? ENOMEM : pthread_create(&job->thread, NULL, run, job);
    if (failed) {
        log_line(LOG_ERR, job->id, "can't start a thread: %s", strerror(failed));
        take_back(jobs, job);
        return false;
    }
    job->is_running = true;
    job->next = jobs->running;
    jobs->running = job;
    jobs->running_counts[job->lane]++;
    return true;
}

void job_call_off(struct job *job, const char *why)
{
    if (job->is_ending) /* its thread may be reading the reason */
        return;
    job->why_ending = why;
    job->is_ending = true;
}

void jobs_collect(struct jobs *jobs)
{
    for (struct job **link = &jobs->running; *link;) {
        struct job *job = *link;
        if (!job->has_ended) {
            link = &job->next;
            continue;
        }
        pthread_join(job->thread, NULL);
        *link = job->next;
        jobs->running_counts[job->lane]--;
        take_back(jobs, job);
        board_put_visit(job->id, job->lane, &job->memory);
    }
    if (pool_trim(&jobs->pool, clock_monotonic_ms() - CONTEXT_IDLE_MS))
        malloc_trim(0);
}

bool jobs_end(struct jobs *jobs)
{
    int64_t until_ms = clock_monotonic_ms() + ENDING_MS;
    for (jobs_collect(jobs); jobs->running; jobs_collect(jobs)) {
        if (!jobs->running_counts[LANE_HEALTH] && clock_monotonic_ms() >= until_ms)
            return false;
        for (struct job *job = jobs->running; job; job = job->next) {
            job_call_off(job, "the agent is shutting down");
            memories_cancel(job->context);
        }
        poll(NULL, 0, CANCEL_AGAIN_MS);
    }
    return true;
}

void jobs_free(struct jobs *jobs)
{
    pool_trim(&jobs->pool, INT64_MAX);
    free(jobs);
}
