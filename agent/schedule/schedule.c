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
#include <sys/param.h>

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
    struct queue {
        /* Where the search for a due visit goes on. It goes round, so that each has its turn while rounds overlap. */
        struct deployment *cursor;
        size_t due_count;
    } queues[LANE_COUNT];
    size_t last_lane; /* of the visit that began last: the lanes take turns too */
    int64_t next_round_ms;
    enum progress progress; /* as the last round has found it */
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
        deployment->jobs[lane].memory.backups = &deployment->jobs[LANE_BACKUPS].memory.saved;
    }
    return STEAL(deployment);
}

/* {id: record}. New reference; NULL: no memory. */
static json_object *index_records(const char *text)
{
    AUTO_JSON json_object *records = json_tokener_parse(text);
    return records ? json_index(records, "id") : NULL;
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
        json_replace(&(*link)->record, json_ref(json_get(by_id, (*link)->id)));
        json_object_object_del(by_id, (*link)->id);
    }
    json_each_member(by_id, id, record) {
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
    json_each_string(ids, id)
        if (!json_get(by_id, id))
            saved_remove(settings, id);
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
        for (size_t lane = 0; lane < LANE_COUNT; lane++)
            if (schedule->queues[lane].cursor == deployment)
                schedule->queues[lane].cursor = deployment->next;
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
        incident_begin(agent, "store", "the agent can't manage any deployment: %s", why ? why : "out of memory");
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

/* While somebody holds the lease, the watch lane tells of that. */
static void note_stuck(struct schedule *schedule, const struct deployment *deployment, const struct job *job)
{
    schedule->progress = MIN(schedule->progress, job->lane == LANE_WATCH ? PROGRESS_NONE : PROGRESS_WATCHING);
    AUTO_FREE char *key = text_format(LANE_STUCK_KEY "%s", lane_name(job->lane));
    if (key && deployment->record && !json_get(deployment->record, "holder"))
        incident_begin((struct subject){ .record = deployment->record }, key,
                       "the agent's periodic \"%s\" task has been running for %s, so its next run can't start (look "
                       "for a disk or a program that hangs, or restart the agent)",
                       lane_name(job->lane), clock_duration_text(clock_monotonic_ms() - job->began_ms).text);
}

static void begin_round(struct schedule *schedule)
{
    int64_t now_ms = clock_monotonic_ms(), round_ms = ROUND_MS;
    bool knows_records = read_records(schedule);
    incidents_limit_times();
    schedule->progress = knows_records ? PROGRESS_ALL : PROGRESS_WATCHING;
    for (size_t lane = 0; lane < LANE_COUNT; lane++)
        schedule->queues[lane].due_count = 0;
    for (struct deployment *deployment = schedule->deployments; deployment; deployment = deployment->next) {
        for (size_t lane = 0; lane < LANE_COUNT; lane++) {
            const struct job *job = &deployment->jobs[lane];
            deployment->is_due[lane] = knows_records && is_due(deployment, lane, now_ms);
            schedule->queues[lane].due_count += deployment->is_due[lane];
            if (job->is_running && now_ms >= job->stuck_ms)
                note_stuck(schedule, deployment, job);
            if (!job->is_running && job->pause_ms && job->pause_ms < round_ms)
                round_ms = job->pause_ms;
        }
    }
    round_ms = clock_real_ms(round_ms);
    schedule->next_round_ms = now_ms + (round_ms > ROUND_LEAST_MS ? round_ms : ROUND_LEAST_MS);
}

/* One with a visit that is due, and room for it; LANE_COUNT: there is none. */
static size_t next_lane(const struct schedule *schedule)
{
    for (size_t step = 1; step <= LANE_COUNT; step++) {
        size_t lane = (schedule->last_lane + step) % LANE_COUNT;
        if (schedule->queues[lane].due_count && jobs_have_room(schedule->jobs, (enum lane)lane))
            return lane;
    }
    return LANE_COUNT;
}

static void begin_next_visit(struct schedule *schedule, size_t lane)
{
    struct queue *queue = &schedule->queues[lane];
    struct deployment *deployment = queue->cursor;
    while (!deployment || !deployment->is_due[lane])
        deployment = deployment ? deployment->next : schedule->deployments;
    queue->cursor = deployment->next;
    queue->due_count--;
    schedule->last_lane = lane;
    deployment->is_due[lane] = false;
    deployment->visited_revision[lane] = json_get_int(deployment->record, "revision", 0);
    deployment->jobs[lane].deployment_count = schedule->count;
    jobs_begin(schedule->jobs, &deployment->jobs[lane], deployment->record);
}

/* Does what is due. Returns in how many milliseconds there is more, unless a visit ends. */
static int64_t advance(struct schedule *schedule)
{
    jobs_collect(schedule->jobs);
    if (clock_monotonic_ms() >= schedule->next_round_ms)
        begin_round(schedule);
    size_t lane;
    while ((lane = next_lane(schedule)) != LANE_COUNT && !jobs_busy_ms(schedule->jobs))
        begin_next_visit(schedule, lane);
    return lane != LANE_COUNT ? jobs_busy_ms(schedule->jobs) : schedule->next_round_ms - clock_monotonic_ms();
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

enum schedule_end schedule_run(const struct settings *settings, memories_context *context, int end_fd,
                               progress_fn *on_progress, void *user_data)
{
    AUTO_FD int wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    struct schedule schedule = { .settings = settings, .context = context };
    if (wake_fd < 0 || !(schedule.jobs = jobs_new(settings, wake_fd))) {
        log_line(LOG_ERR, NULL, "can't start the agent: %s", strerror(errno));
        return SCHEDULE_FAILED;
    }
    struct pollfd waits[] = { { .fd = end_fd, .events = POLLIN }, { .fd = wake_fd, .events = POLLIN } };
    while (!waits[0].revents) {
        int64_t work_ms = advance(&schedule), report_ms = on_progress(schedule.progress, user_data);
        poll(waits, ARRAY_COUNT(waits), (int)MAX(0, MIN(work_ms, report_ms)));
        eventfd_t ended;
        if (waits[1].revents)
            eventfd_read(wake_fd, &ended);
    }
    if (!jobs_end(schedule.jobs)) {
        wake_fd = -1; /* they may yet write to it */
        return SCHEDULE_ABANDONED;
    }
    schedule_clear(&schedule);
    return SCHEDULE_ENDED;
}
