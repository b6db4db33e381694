/*
 * jobs.c - the duty that tells of a workload's jobs that have failed, until they succeed again
 *
 * State: the condition that a node which works tells nothing of its jobs.
 */
#include "agent/duties/duties.h"

#define PREFIX "jobs/"

static const struct condition silent = { "jobs", 10 * MINUTE_MS, 0 };

/* Of a node that is unwell, the duty `health` tells. */
static void judge_silence(struct visit *visit, json_object *jobs)
{
    bool is_silent = json_find(jobs, "state", "unknown");
    if (is_silent && !text_equals(visit_status_word(visit->status), "running"))
        return;
    enum verdict verdict = condition_judge(&silent, visit->state, is_silent, visit->now_ms);
    if (verdict == VERDICT_TROUBLE)
        incident_begin(visit_subject(visit), silent.name,
                       "the agent can't determine whether the scheduled jobs run; `memories status %s` shows why",
                       visit->id);
    if (verdict == VERDICT_FINE)
        incident_end(visit_subject(visit), silent.name);
}

void jobs_run(struct visit *visit)
{
    bool runs = visit_has_goal(visit, "running");
    AUTO_JSON json_object *kept = json_object_new_object();
    if ((runs && !visit->status) || !kept)
        return;
    json_object *jobs = runs ? json_get_array(visit->status, "jobs") : NULL;
    json_each(jobs, job) {
        AUTO_FREE char *key = text_format(PREFIX "%s", json_get_string(job, "name"));
        if (!key || json_set_bool(kept, key, true))
            return;
        if (json_get_string(job, "warning"))
            incident_begin(visit_subject(visit), key, "%s", json_get_string(job, "warning"));
        else if (json_says(json_get(job, "last"), "result", "succeeded"))
            incident_end(visit_subject(visit), key);
    }
    incidents_dismiss(visit_subject(visit), PREFIX, kept,
                      runs ? "the job was removed" : "the deployment is no longer supposed to be running");
    judge_silence(visit, jobs);
}
