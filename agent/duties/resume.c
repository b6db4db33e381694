/*
 * resume.c - the duty that finishes work which was interrupted or has failed
 *
 * Its state, which is empty while no work is unfinished:
 *
 *     "since_ms"      when it has noticed the work
 *     "waited_ms"     for a deletion, the machine's uptime since then; "uptime_ms" is its last reading
 *     "revision"      of the record, when it has looked last
 *     "is_foreign"    a person has begun the work; that stays so when the agent goes on with it
 *     "failure"       why the work has failed, and "is_retryable"
 */
#include "agent/duties/duties.h"
#include "agent/duties/resume_rules.h"
#include "agent/visit/act.h"
#include "common/base/json.h"

/* So many of the last events are searched for the failure: remarks and backups may have followed it. */
#define EVENTS_SEARCHED 200

/* false: the last work is finished. */
static bool find_end(json_object *record, enum work_end *end)
{
    static const char *const statuses[] = {
        [WORK_INTERRUPTED] = "interrupted",
        [WORK_UNWATCHED] = "starting",
        [WORK_FAILED] = "failed",
    };
    for (*end = 0; *end < ARRAY_COUNT(statuses); (*end)++)
        if (json_says(record, "status", statuses[*end]))
            return true;
    return false;
}

static const char *name_of_work(const struct visit *visit)
{
    return visit_has_goal(visit, "deleted") ? "deletion" : visit_has_goal(visit, "stopped") ? "stop" : "change";
}

/* ---- The state ---- */

static void forget(struct visit *visit)
{
    static const char *const keys[] = { "since_ms",   "waited_ms", "uptime_ms",   "revision",
                                        "is_foreign", "failure",   "is_retryable" };
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        json_object_object_del(visit->state, keys[i]);
    act_forget(visit);
}

/* false: the events can't be read now. */
static bool note_failure(struct visit *visit)
{
    AUTO_JSON json_object *events =
        document_take(memories_audit_last(visit->context, visit->id, EVENTS_SEARCHED, NULL));
    json_object *error = NULL;
    json_each(events, event)
        if (json_says(event, "event", "failed"))
            error = json_get(event, "detail");
    const char *message = json_get_string(error, "message"), *cause = json_get_string(error, "cause");
    AUTO_FREE char *text = text_format("%s%s%s", message ? message : "`memories events` shows the cause",
                                       cause ? ": " : "", cause ? cause : "");
    return events && text && !json_set_string(visit->state, "failure", text) &&
           !json_set_bool(visit->state, "is_retryable", json_get_bool(error, "retryable", false));
}

/* Brings the state up to date with a record that has changed. Returns whether a grace has begun. The agent never stops
 * or deletes a deployment of its own accord. */
static bool note_work(struct visit *visit)
{
    bool is_new = !visit_follows_own_work(visit) || !json_get(visit->state, "since_ms");
    json_set_int(visit->state, "revision", json_get_int(visit->record, "revision", 0));
    if (!is_new)
        return false;
    json_set_int(visit->state, "since_ms", visit->now_ms);
    json_object_object_del(visit->state, "waited_ms");
    json_object_object_del(visit->state, "uptime_ms");
    json_set_bool(visit->state, "is_foreign", !visit_follows_own_work(visit) || !visit_has_goal(visit, "running"));
    act_start_over(visit);
    return true;
}

/* The uptime can't be set. Across a reboot this counts less than the time that has passed, but never more. */
static void count_uptime(struct visit *visit)
{
    int64_t uptime_ms = clock_boot_ms();
    int64_t previous_ms = json_get_int(visit->state, "uptime_ms", uptime_ms);
    int64_t passed_ms = uptime_ms >= previous_ms ? uptime_ms - previous_ms : uptime_ms;

    json_set_int(visit->state, "waited_ms", json_get_int(visit->state, "waited_ms", 0) + passed_ms);
    json_set_int(visit->state, "uptime_ms", uptime_ms);
}

/* Nodes that are not well are left to the duties with the rules for that, and resuming would only wait for them. */
static bool has_other_duty(const struct visit *visit)
{
    return !visit->status || (json_get(visit->care, "healing") && resume_finds_unwell_node(visit->status));
}

static struct unfinished_work describe(const struct visit *visit, enum work_end end)
{
    return (struct unfinished_work){
        .end = end,
        .is_own = !json_get_bool(visit->state, "is_foreign", true),
        .is_deletion = visit_has_goal(visit, "deleted"),
        .is_after_reboot = visit_has_goal(visit, "running") && visit_follows_reboot(visit),
        .is_retryable = json_get_bool(visit->state, "is_retryable", false),
        .has_other_duty = has_other_duty(visit),
        .attempts = act_attempts(visit),
        .waited_ms = json_get_int(visit->state, "waited_ms", 0),
    };
}

/* ---- Telling and acting ---- */

static void tell_failure(const struct visit *visit, struct resume_decision decision)
{
    incident_begin(visit_subject(visit), visit->duty, "the last %s failed: %s; %s: memories resume %s",
                   name_of_work(visit), json_get_string(visit->state, "failure"),
                   decision.step == RESUME_AFTER_GRACE
                       ? "the agent may retry during the next few hours, or you can retry now with"
                       : "fix the cause, and continue with",
                   visit->id);
}

static void announce(const struct visit *visit, const struct unfinished_work *work, int64_t grace_ms)
{
    if (work->is_deletion)
        incident_begin(visit_subject(visit), visit->duty,
                       "the deletion of the deployment was interrupted, and the agent will finish it at %s; save any "
                       "data that you need before then, or finish the deletion now with: memories delete %s",
                       clock_time_text(visit->now_ms + grace_ms).text, visit->id);
    else
        visit_remark(visit,
                     "the last %s is not finished; the agent will resume it in %s, unless another command "
                     "runs first",
                     name_of_work(visit), clock_duration_text(grace_ms).text);
}

static void resume(struct visit *visit, const struct unfinished_work *work)
{
    static const char *const ends[] = {
        [WORK_INTERRUPTED] = "was interrupted",
        [WORK_UNWATCHED] = "ended without waiting until the nodes were healthy",
        [WORK_FAILED] = "failed",
    };
    /* The agent always waits for its own work, unless it is killed. */
    enum work_end end = work->is_own && work->end == WORK_UNWATCHED ? WORK_INTERRUPTED : work->end;
    if (!act_begin(visit, "resuming %s %s, which %s", work->is_own ? "the agent's" : "the last", name_of_work(visit),
                   ends[end]))
        return;
    memories_error *error = NULL;
    memories_deployment *deployment = memories_resume(visit->context, visit->id, 0, &error);
    /* The end of an interrupted backup leaves an earlier failure, which must not become the agent's own. */
    bool is_still_failed = deployment && text_equals(memories_deployment_status(deployment), "failed");
    memories_deployment_free(deployment);

    if (act_end(visit, error) == ACT_DONE && !is_still_failed)
        forget(visit);
}

void resume_run(struct visit *visit)
{
    enum work_end end;
    if (!find_end(visit->record, &end)) {
        forget(visit);
        return;
    }
    /* Any other act would finish the work too. */
    visit->is_claimed = end != WORK_FAILED;
    bool has_changed = json_get_int(visit->state, "revision", 0) != json_get_int(visit->record, "revision", 0);
    if (end == WORK_FAILED && (has_changed || !json_get(visit->state, "failure")) && !note_failure(visit))
        return;
    bool is_new = has_changed && note_work(visit);
    if (visit_has_goal(visit, "deleted") && end != WORK_FAILED)
        count_uptime(visit);

    const struct unfinished_work work = describe(visit, end);
    struct resume_decision decision = resume_decide(&work);
    if (end == WORK_FAILED && !work.is_own)
        tell_failure(visit, decision);
    else if (end != WORK_FAILED && is_new && decision.grace_ms)
        announce(visit, &work, decision.grace_ms);
    if (decision.step == RESUME_AFTER_GRACE &&
        resume_grace_is_over(&work, decision.grace_ms, json_get_int(visit->state, "since_ms", 0), visit->now_ms))
        resume(visit, &work);
}
