/*
 * schedule.c - follows the records, and begins the visits that are due
 *
 * The work comes in rounds. Each reads the records, and makes the visits that were due before it did: so a visit never
 * decides by a record from before the last one's act, and the agent wakes up once for many deployments.
 */
#include "agent/schedule/schedule.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/eventfd.h>

#include "agent/schedule/board.h"
#include "agent/schedule/jobs.h"
#include "common/base/clock.h"
#include "common/base/json.h"

/* Between two rounds, unless a visit is wanted sooner. */
#define ROUND_MS (5 * SECOND_MS)
/* The same at least, in real time, however quick the clock is. */
#define ROUND_LEAST_MS 20

struct deployment {
    char *id;
    json_object *record; /* NULL: it has been deleted, and waits for its visits to end */
    struct job jobs[LANE_COUNT];
    int64_t visited_revision[LANE_COUNT];
    bool is_due[LANE_COUNT];
    struct deployment *next;
};

struct schedule {
    const struct settings *settings;
    memories_context *context;
    struct jobs *jobs;
    char *records; /* as they were read last */
    struct deployment *deployments;
    size_t count;
    /* Where the search for a due visit goes on. It goes round, so that each has its turn while rounds overlap. */
    struct deployment *cursor;
    size_t due_count;
    int64_t next_round_ms;
};

/* ---- Following the records ---- */

static bool is_visited(const struct deployment *deployment)
{
    for (size_t lane = 0; lane < LANE_COUNT; lane++)
        if (deployment->jobs[lane].is_running)
            return true;
    return false;
}

static void deployment_free(struct deployment *deployment)
{
    for (size_t lane = 0; lane < LANE_COUNT; lane++)
        lane_memory_clear(&deployment->jobs[lane].memory);
    json_object_put(deployment->record);
    free(deployment->id);
    free(deployment);
}

static struct deployment *deployment_new(json_object *record)
{
    AUTO_FREE struct deployment *deployment = calloc(1, sizeof *deployment);
    if (!deployment || !(deployment->id = strdup(json_get_string(record, "id"))))
        return NULL;
    deployment->record = json_ref(record);
    for (size_t lane = 0; lane < LANE_COUNT; lane++) {
        deployment->jobs[lane].lane = (enum lane)lane;
        deployment->jobs[lane].id = deployment->id;
    }
    return STEAL(deployment);
}

/* {id: record}. New reference; NULL: no memory. */
static json_object *index_records(const char *text)
{
    AUTO_JSON json_object *records = json_tokener_parse(text);
    AUTO_JSON json_object *by_id = records ? json_object_new_object() : NULL;
    for (size_t i = 0; i < json_count(records); i++) {
        json_object *record = json_object_array_get_idx(records, i);
        if (json_set(by_id, json_get_string(record, "id"), json_ref(record)))
            return NULL;
    }
    return STEAL(by_id);
}

/* `stop` and `delete` interrupt only what holds the lease, which copies and proofs don't. record: the new one. */
static void call_off_outdated(struct deployment *deployment, json_object *record)
{
    const char *goal = record ? json_get_string(record, "goal") : "deleted";
    if (!goal || strcmp(goal, "running") == 0 || json_says(deployment->record, "goal", goal))
        return;
    for (size_t lane = 0; lane < LANE_COUNT; lane++)
        job_call_off(&deployment->jobs[lane],
                     strcmp(goal, "stopped") == 0 ? "the deployment was stopped" : "the deployment was deleted");
}

/* Gives each deployment its record, and adds those that are new. Takes them out of `by_id`. false: no memory. */
static bool use_records(struct schedule *schedule, json_object *by_id)
{
    schedule->count = (size_t)json_object_object_length(by_id);
    struct deployment **link = &schedule->deployments;
    for (; *link; link = &(*link)->next) {
        call_off_outdated(*link, json_get(by_id, (*link)->id));
        json_object_put((*link)->record);
        (*link)->record = json_ref(json_get(by_id, (*link)->id));
        json_object_object_del(by_id, (*link)->id);
    }
    json_object_object_foreach(by_id, id, record) {
        (void)id;
        if (!(*link = deployment_new(record)))
            return false;
        link = &(*link)->next;
    }
    return true;
}

/* Removes what is saved of deployments that were deleted while no agent ran. */
static void remove_orphans(const struct settings *settings, json_object *by_id)
{
    AUTO_JSON json_object *ids = saved_ids(settings);
    for (size_t i = 0; i < json_count(ids); i++) {
        const char *id = json_string_at(ids, i);
        if (!json_get(by_id, id))
            saved_remove(settings, id);
    }
}

/* Returns whether there were any. */
static bool drop_deleted(struct schedule *schedule)
{
    bool has_dropped = false;
    for (struct deployment **link = &schedule->deployments; *link;) {
        struct deployment *deployment = *link;
        if (deployment->record || is_visited(deployment)) {
            link = &deployment->next;
            continue;
        }
        *link = deployment->next;
        if (schedule->cursor == deployment)
            schedule->cursor = deployment->next;
        saved_remove(schedule->settings, deployment->id);
        deployment_free(deployment);
        has_dropped = true;
    }
    return has_dropped;
}

/* false: what is on record is not known. */
static bool read_records(struct schedule *schedule)
{
    const struct subject agent = { 0 };
    bool has_dropped = drop_deleted(schedule); /* their last visits may have left incidents, and lines on the board */
    AUTO_ERROR memories_error *error = NULL;
    char *text = memories_records(schedule->context, &error);
    if (!text) {
        AUTO_FREE char *why = text_of_error(error);
        incident_begin(agent, "store", "no deployment is looked after: %s", why ? why : "out of memory");
        return false;
    }
    incident_end(agent, "store");
    bool is_first = !schedule->records, is_same = !is_first && strcmp(text, schedule->records) == 0;
    memories_free(schedule->records);
    schedule->records = text;
    if (is_same && !has_dropped)
        return true;
    AUTO_JSON json_object *by_id = index_records(text);
    if (by_id) {
        if (is_first)
            remove_orphans(schedule->settings, by_id);
        incidents_end_deleted(by_id);
        board_put_records(text, by_id);
    }
    if (by_id && use_records(schedule, by_id))
        return true;
    memories_free(STEAL(schedule->records));
    return false;
}

/* ---- Visits ---- */

static bool is_due(const struct deployment *deployment, size_t lane, int64_t now_ms)
{
    const struct job *job = &deployment->jobs[lane];
    if (!deployment->record || job->is_running)
        return false;
    bool has_changed = deployment->visited_revision[lane] != json_get_int(deployment->record, "revision", 0);
    return (has_changed && !job->memory.is_costly) || now_ms - job->began_ms >= clock_real_ms(job->pause_ms);
}

static void begin_round(struct schedule *schedule)
{
    int64_t now_ms = clock_monotonic_ms(), round_ms = ROUND_MS;
    bool knows_records = read_records(schedule);
    schedule->due_count = 0;
    for (struct deployment *deployment = schedule->deployments; deployment; deployment = deployment->next) {
        for (size_t lane = 0; lane < LANE_COUNT; lane++) {
            const struct job *job = &deployment->jobs[lane];
            deployment->is_due[lane] = knows_records && is_due(deployment, lane, now_ms);
            schedule->due_count += deployment->is_due[lane];
            if (!job->is_running && job->pause_ms && job->pause_ms < round_ms)
                round_ms = job->pause_ms;
        }
    }
    round_ms = clock_real_ms(round_ms);
    schedule->next_round_ms = now_ms + (round_ms > ROUND_LEAST_MS ? round_ms : ROUND_LEAST_MS);
}

/* There has to be a visit that is due. */
static void begin_next_visit(struct schedule *schedule)
{
    for (;; schedule->cursor = schedule->cursor->next) {
        if (!schedule->cursor)
            schedule->cursor = schedule->deployments;
        struct deployment *deployment = schedule->cursor;
        for (size_t lane = 0; lane < LANE_COUNT; lane++) {
            if (!deployment->is_due[lane])
                continue;
            deployment->is_due[lane] = false;
            schedule->due_count--;
            deployment->visited_revision[lane] = json_get_int(deployment->record, "revision", 0);
            deployment->jobs[lane].deployment_count = schedule->count;
            jobs_begin(schedule->jobs, &deployment->jobs[lane], deployment->record);
            if (lane == LANE_COUNT - 1 || !deployment->is_due[lane + 1])
                schedule->cursor = deployment->next;
            return;
        }
    }
}

/* Does what is due. Returns in how many milliseconds there is more, unless a visit ends. */
static int64_t advance(struct schedule *schedule)
{
    jobs_collect(schedule->jobs);
    if (clock_monotonic_ms() >= schedule->next_round_ms)
        begin_round(schedule);
    while (schedule->due_count && !jobs_busy_ms(schedule->jobs))
        begin_next_visit(schedule);
    int64_t ms = schedule->due_count ? jobs_busy_ms(schedule->jobs) : schedule->next_round_ms - clock_monotonic_ms();
    return ms > 0 ? ms : 0;
}

static void schedule_clear(struct schedule *schedule)
{
    jobs_free(schedule->jobs);
    while (schedule->deployments) {
        struct deployment *deployment = schedule->deployments;
        schedule->deployments = deployment->next;
        deployment_free(deployment);
    }
    memories_free(schedule->records);
}

bool schedule_run(const struct settings *settings, memories_context *context, int end_fd)
{
    AUTO_FD int wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    struct schedule schedule = { .settings = settings, .context = context };
    if (wake_fd < 0 || !(schedule.jobs = jobs_new(settings, wake_fd))) {
        log_line(LOG_ERR, NULL, "can't begin: %s", strerror(errno));
        return false;
    }
    struct pollfd waits[] = { { .fd = end_fd, .events = POLLIN }, { .fd = wake_fd, .events = POLLIN } };
    while (!waits[0].revents) {
        poll(waits, ARRAY_COUNT(waits), (int)advance(&schedule));
        eventfd_t ended;
        eventfd_read(wake_fd, &ended);
    }
    schedule_clear(&schedule);
    return true;
}
