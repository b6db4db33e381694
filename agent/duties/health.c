/* health.c - the duty that tells of a deployment that has not been well, or could not be asked, for some time */
#include <string.h>

#include "agent/duties/duties.h"
#include "common/product/conditions.h"

/* Long enough for healing, with its default, to have come first. */
static const struct condition unwell = { "health/unwell", 5 * MINUTE_MS, MINUTE_MS };
static const struct condition unknown = { "health/unknown", 10 * MINUTE_MS, MINUTE_MS };
static const struct condition lagging = { "health/archive", 2 * MINUTE_MS, MINUTE_MS };
static const struct condition urgent = { "health/warning", 0, MINUTE_MS };

/* Ends the condition's incident, or returns for how long it has lasted if that is to be told; 0 otherwise. */
static int64_t judge(struct visit *visit, const struct condition *condition, bool has_trouble)
{
    enum verdict verdict = condition_judge(condition, visit->state, has_trouble, visit->now_ms);
    if (verdict == VERDICT_FINE)
        incident_end(visit_subject(visit), condition->name);
    return verdict == VERDICT_TROUBLE ? visit->now_ms - condition_since_ms(condition, visit->state) : 0;
}

static const char *find_urgent_warning(json_object *status)
{
    json_each(conditions_of_status(status), condition)
        if (json_says(condition, "state", CONDITION_WARNING) && json_get_bool(condition, "needs_operator", false))
            return json_get_string(condition, "message");
    return NULL;
}

/* A deployment that is not well may be unable to repeat the warning. */
static void judge_warnings(struct visit *visit)
{
    const char *warning = find_urgent_warning(visit->status);
    if (warning || text_equals(visit_status_word(visit->status), "running"))
        judge(visit, &urgent, warning != NULL);
    if (warning)
        incident_begin(visit_subject(visit), urgent.name, "%s", warning);
}

static void judge_status(struct visit *visit)
{
    judge_warnings(visit);

    const char *status = visit_status_word(visit->status), *message = json_get_string(visit->status, "message");
    int64_t lasted_ms = judge(visit, &unwell, status && strcmp(status, "running") != 0);
    if (lasted_ms)
        incident_begin(visit_subject(visit), unwell.name,
                       "the deployment has been unhealthy for %s; its current status is %s%s%s",
                       clock_duration_text(lasted_ms).text, status, message ? ": " : "", message ? message : "");
    /* Of a deployment that is down it is no news. */
    json_object *lag = conditions_find(visit->status, PART_ARCHIVE, CONDITION_DEGRADED);
    if (text_equals(status, "running") && judge(visit, &lagging, lag))
        incident_begin(visit_subject(visit), lagging.name, "%s",
                       json_get_string_or(lag, "message", "the backup archive is behind the live data"));
}

void health_run(struct visit *visit)
{
    if (!visit_has_goal(visit, "running")) {
        incidents_dismiss(visit_subject(visit), "health/", NULL, "the deployment is no longer supposed to be running");
        json_object_object_del(visit->state, unwell.name);
        json_object_object_del(visit->state, unknown.name);
        json_object_object_del(visit->state, lagging.name);
        json_object_object_del(visit->state, urgent.name);
        return;
    }
    if (visit_missing_plugins(visit)) /* that has an incident of its own */
        return;

    /* A provider that can't tell a status is not in trouble. */
    int64_t lasted_ms =
        judge(visit, &unknown, visit->error && memories_error_code(visit->error) != MEMORIES_UNSUPPORTED);
    AUTO_FREE char *why = lasted_ms ? text_of_error(visit->error) : NULL;
    if (why)
        incident_begin(visit_subject(visit), unknown.name,
                       "the deployment's status has been unknown for %s, so the agent does not heal it: %s",
                       clock_duration_text(lasted_ms).text, why);
    if (visit->status)
        judge_status(visit);
}
