/*
 * long_work.c - the duty that tells of work that has held a deployment for so long that it may hang
 *
 * The health lane waits meanwhile. So this duty also tells if the agent's own work leaves the deployment unhealthy.
 *
 * State: "unwatched_s", since when the agent has been at work; "asked_ms", when it has last asked for the status; and
 * only if the work seems to begin in the future, "noticed_s", when it has first seen that.
 */
#include <inttypes.h>
#include <sys/param.h>
#include <time.h>

#include "agent/duties/duties.h"

#define KEY "long-work"
/* In real time, as the library keeps it. */
#define LONGEST_USUAL_MS HOUR_MS
#define LONGEST_UNWATCHED_MS (5 * MINUTE_MS)
#define BRIEF_MS (10 * SECOND_MS) /* not worth a write to the store */
#define UNWELL_KEY "health/at-work"

static int64_t find_lasted_ms(struct visit *visit, json_object *holder)
{
    int64_t now_s = time(NULL), since_s = clock_time_parse(json_get_string(holder, "since"));
    int64_t noticed_s = json_get_int(visit->state, "noticed_s", since_s);
    if (noticed_s > now_s)
        json_set_int(visit->state, "noticed_s", now_s);
    return since_s < 0 ? 0 : (now_s - MIN(noticed_s, now_s)) * SECOND_MS;
}

/* Work that is broken off and resumed gets a new lease, but leaves the health lane no time in between. */
static int64_t find_unwatched_ms(struct visit *visit, int64_t lasted_ms)
{
    int64_t now_s = time(NULL);
    int64_t since_s = MIN(json_get_int(visit->state, "unwatched_s", now_s), now_s - lasted_ms / SECOND_MS);
    if (lasted_ms >= BRIEF_MS)
        json_set_int(visit->state, "unwatched_s", since_s);
    return (now_s - since_s) * SECOND_MS;
}

static void judge_own_work(struct visit *visit, json_object *holder, int64_t lasted_ms)
{
    if (!clock_has_passed(json_get_int(visit->state, "asked_ms", 0), visit->now_ms, MINUTE_MS))
        return;
    json_set_int(visit->state, "asked_ms", visit->now_ms);
    AUTO_JSON json_object *status = visit_ask_status(visit, memories_status);
    const char *word = visit_status_word(status);
    if (!text_equals(word, "running"))
        incident_begin(visit_subject(visit), UNWELL_KEY,
                       "the deployment is %s, and the agent has been %s for %s (see memories status %s)",
                       word ? word : "in an unknown state", json_get_string(holder, "reason"),
                       clock_duration_text(lasted_ms).text, visit->id);
}

void long_work_run(struct visit *visit)
{
    json_object *holder = json_get(visit->record, "holder");
    bool is_own = json_says(holder, "program", AGENT_PROGRAM);
    if (!is_own && !json_says(visit->record, "status", "interrupted"))
        json_object_object_del(visit->state, "unwatched_s");
    if (!holder) {
        json_object_object_del(visit->state, "noticed_s");
        json_object_object_del(visit->state, "asked_ms");
        incident_end(visit_subject(visit), KEY);
        incident_end(visit_subject(visit), UNWELL_KEY);
        return;
    }
    int64_t lasted_ms = find_lasted_ms(visit, holder);
    if (is_own && find_unwatched_ms(visit, lasted_ms) >= LONGEST_UNWATCHED_MS)
        judge_own_work(visit, holder, lasted_ms);
    if (lasted_ms >= LONGEST_USUAL_MS)
        incident_begin(visit_subject(visit), KEY,
                       "process %" PRId64
                       " of %s@%s has been working on the deployment for %s, which blocks healing and "
                       "backups; see memories events %s, and stop that process if it hangs",
                       json_get_int(holder, "pid", 0), json_get_string(holder, "user"), json_get_string(holder, "host"),
                       clock_duration_text(lasted_ms).text, visit->id);
}
