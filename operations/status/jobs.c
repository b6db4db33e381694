/* jobs.c - the last results and next times of a workload's jobs, see report.h */
#include "operations/status/report.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/node/receiver_query.h"
#include "operations/session/verdict.h"

static int set_time(json_object *object, const char *key, int64_t time_ms)
{
    if (time_ms <= 0)
        return 0;
    return json_set_string(object, key, CLOCK_TEXT(time_ms, false));
}

static int add_last(json_object *status, json_object *job, json_object *told)
{
    static const char *const members[] = { "result", "message", "exit_code", "duration_ms", NULL };
    json_object *last = json_set_new_object(job, "last");
    const char *message = json_get_string(told, "message");
    int failed =
        json_take_members(last, told, members) || set_time(last, "started", json_get_int(told, "started_ms", 0));
    if (failed || !message)
        return failed;
    AUTO_FREE char *warning =
        text_format("job %s %.200s; for its output run: memories logs %s --service " RECEIVER_SERVICE,
                    json_get_string(job, "name"), message, json_get_string(status, "deployment_id"));
    return verdict_warn(status, warning) || json_set_string(job, "warning", warning);
}

/* told: may be NULL. */
static int add_job(json_object *status, json_object *planned, json_object *told)
{
    json_object *job = json_add_new_object(json_ensure_array(status, "jobs")), *last = json_get_object(told, "last");
    const char *state = json_get_string(told, "state");
    return json_take_members(job, planned, (const char *const[]){ "name", "at", NULL }) ||
           json_set_string(job, "time_zone", json_get_string(json_get(planned, "schedule"), "time_zone")) ||
           json_set_string(job, "state", state ? state : "unknown") ||
           json_take_members(job, told, (const char *const[]){ "waits_for", NULL }) ||
           set_time(job, "running_since", json_get_int(told, "started_ms", 0)) ||
           set_time(job, "next", json_get_int(told, "next_ms", 0)) || (last && add_last(status, job, last));
}

/* The rest of a swarm goes on without its builder, so the status has to say that the jobs don't. */
static int warn_of_builder(json_object *status, json_object *node, json_object *told)
{
    if (!told) {
        AUTO_FREE char *warning =
            text_format("the jobs run only on %s, and wait while that node is down; a run is skipped if it is "
                        "delayed by more than the job's `catch_up_s` seconds",
                        json_get_string(node, "name"));
        return verdict_warn(status, warning);
    }

    json_object *waiting = json_find_having(json_get_array(status, "jobs"), "waits_for");
    if (!waiting)
        return 0;
    AUTO_FREE char *warning = text_format("jobs are waiting: %.300s", json_get_string(waiting, "waits_for"));
    return verdict_warn(status, warning);
}

int jobs_report(struct session *session, json_object *resources, json_object *status, memories_error **error)
{
    json_object *node = json_at(record_nodes(session->record), 0), *jobs = json_get_array(shipment_of(node), "jobs");
    if (!json_count(jobs))
        return 0;
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *told = receiver_query(session, resources, node, "jobs", NULL, &problem);
    if (problem && memories_error_code(problem) == MEMORIES_CANCELLED)
        return error_move(error, STEAL(problem));
    AUTO_FREE char *warning =
        problem ? text_format("the state of the jobs is unknown: %s", memories_error_message(problem)) : NULL;
    int failed = problem && verdict_warn(status, warning);
    json_each_while(jobs, job, !failed)
        failed = add_job(status, job, json_get(told, json_get_string(job, "name")));
    if (!failed && shipment_has_engine(shipment_of(node)) && !json_says(status, "status", "stopped"))
        failed = warn_of_builder(status, node, told);
    return failed ? error_no_memory(error) : 0;
}
