/*
 * release_command.c - when the release command runs, and what its outcome means
 *
 * The rules are those of a standalone: docs/operating/application/migrations.md. An outcome is recorded in the history
 * before its job is removed. A job that has failed stays until the next command, so that its output can be read.
 */
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/release_command.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/http.h"

#define JOBS_WAIT_S 240
#define START_PERIOD_S 10
/* A service that is older has had its time to start, even if its image had to be pulled. */
#define NEW_SERVICE_MS 120000
/* A node's first task may fail to start while the services' network comes up there. */
#define NETWORK_RETRIES 5
/* An election of the managers is over by then. */
#define UNLED_MS 60000

/* The builder gives this label to the containers of the workload's jobs. */
#define LABEL_JOB "memories.job"
/* {"label":["memories.job"],"status":["created","running"]} */
#define JOB_CONTAINERS                                                 \
    "/containers/json?all=1&filters=%7B%22label%22%3A%5B%22" LABEL_JOB \
    "%22%5D%2C%22status%22%3A%5B%22created%22%2C%22running%22%5D%7D"

static json_object *release_of(const struct swarm *swarm)
{
    return json_get_object(swarm->spec, "release");
}

static json_object *application_of(const struct swarm *swarm)
{
    return service_of_spec(swarm, json_get_string(release_of(swarm), "service"));
}

/* ---- What the command needs ---- */

bool release_command_may_need(const struct swarm *swarm, json_object *service)
{
    json_object *application = application_of(swarm);
    bool has_same_image = json_says(service, "image", json_get_string(application, "image")) &&
                          json_object_equal(json_get(service, "image_archive"), json_get(application, "image_archive"));
    return service && service != gateways_service(swarm) && !has_same_image;
}

/* A task of a new service of the user's, such as a database. Nothing tells when it begins to answer. */
static bool is_new_helper(struct swarm *swarm, json_object *task)
{
    json_object *listed = json_find(swarm->services_listed, "ID", json_get_string(task, "ServiceID"));
    json_object *service = listed ? service_of_spec(swarm, service_name(listed)) : NULL;
    if (!task_is_wanted(task) || !release_command_may_need(swarm, service) || service_is_route(service))
        return false;
    return service_age_ms(swarm, listed) < NEW_SERVICE_MS;
}

static bool has_starting_helper(struct swarm *swarm)
{
    int64_t period_ms = json_get_int(release_of(swarm), "start_period_s", START_PERIOD_S) * 1000;
    json_each(swarm->tasks_listed, task)
        if (is_new_helper(swarm, task) && (!task_runs(task) || task_age_ms(swarm, task) < period_ms))
            return true;
    return false;
}

static void await_helpers(struct swarm *swarm)
{
    json_each(swarm->tasks_listed, task)
        if (!task_runs(task) && !task_problem(task) && is_new_helper(swarm, task))
            swarm_wait(swarm, "the release command is waiting for new services that it may need");
}

/* A migration that waits for a job's locks in the database holds up all queries behind it. */
static int32_t await_jobs(struct swarm *swarm)
{
    const struct swarm_node *builder = swarm_find(swarm, BUILDER);
    if (!builder)
        return MEMORIES_OK;

    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, builder, "GET", JOB_CONTAINERS, NULL), &response);
    if (code)
        return code;
    AUTO_JSON json_object *containers = swarm_document(response);
    if (!containers)
        swarm_wait_steadily(swarm, "listing the running jobs", http_problem(swarm->call, response));
    const char *job = label_in(json_at(containers, 0), LABEL_JOB);
    if (!job)
        return MEMORIES_OK;

    long long limit_s = MIN(JOBS_WAIT_S, json_get_int(release_of(swarm), "timeout_s", 0));
    swarm_wait(swarm, "the release command is waiting for job %s", job);
    if (swarm_waits_for_ms(swarm) < limit_s * 1000)
        return MEMORIES_OK;
    const char *hint = swarm_format(swarm,
                                    "try again when the job has finished; to stop the job, run: memories exec %s "
                                    "--node %s -- docker kill memories-job-%s",
                                    swarm->deployment, builder->name, job);
    return plugin_fail(swarm->call, MEMORIES_FAILED, "config.workload.release", hint,
                       "the release command has waited %lld s for job %s", limit_s, job);
}

/* The core's time limit begins again with each change of the progress; the command's own timeout ends the wait. */
static void wait_for_job(struct swarm *swarm, const struct release_job *job)
{
    if (task_runs(job->task))
        swarm_wait(swarm, "running the release command");
    else
        swarm_wait_steadily(swarm, "starting the release command", task_problem(job->task));
    swarm_note_progress(swarm, "release", job->running_ms / 1000);
}

int32_t release_command_start(struct swarm *swarm)
{
    await_helpers(swarm);
    int32_t code = swarm->waiting ? MEMORIES_OK : await_jobs(swarm);
    if (code || swarm->waiting)
        return code;

    const struct swarm_node *node = release_job_choose_node(swarm, application_of(swarm));
    if (!node)
        return MEMORIES_OK;
    code = release_job_create(swarm, application_of(swarm), node, release_run_of(swarm));
    if (!code && !swarm->waiting)
        wait_for_job(swarm, &(struct release_job){ .outcome = RELEASE_RUNNING });
    return code;
}

/* ---- Outcomes ---- */

static int32_t accept_job(struct swarm *swarm, json_object *history, const struct release_job *job)
{
    bool is_written = false;
    if (release_history_add(history, job->run))
        return plugin_no_memory(swarm->call);

    int32_t code = release_history_write(swarm, history, &is_written);
    if (!is_written)
        return code;

    int32_t level = job->problem ? MEMORIES_LOG_WARNING : MEMORIES_LOG_INFO;
    if (job->problem)
        plugin_log(swarm->call, level,
                   "the release command %s; continuing, because the release command of this version or a later "
                   "one has already succeeded on the same data",
                   job->problem);
    return FIRST_FAILURE(release_job_log_output(swarm, job, level), release_job_remove(swarm, job));
}

static int32_t report_failure(struct swarm *swarm, const struct release_job *job)
{
    const char *hint = "fix the release command or the migration that it runs, and try again";
    const char *blockage = job->outcome == RELEASE_FAILED ? route_blockage(swarm) : NULL;
    if (blockage)
        hint = blockage;
    if (job->outcome == RELEASE_OVERDUE)
        hint = "check what the command has changed in the database; if the command needs more time, raise "
               "config.workload.release_timeout_s";
    if (job->outcome == RELEASE_UNKNOWN)
        hint = swarm_format(swarm,
                            "check in the database how far the release command got; replace a lost node with `memories "
                            "heal %s`; the next `update` to this version runs the command again",
                            swarm->deployment);
    return plugin_fail(swarm->call, MEMORIES_FAILED, RELEASE_SERVICE, hint, "the release command %s", job->problem);
}

static int32_t reject_job(struct swarm *swarm, json_object *history, const struct release_job *job)
{
    bool is_written = false;
    if (json_set_string(history, "reported", json_get_string(job->listed, "ID")))
        return plugin_no_memory(swarm->call);

    int32_t code = release_history_write(swarm, history, &is_written);
    return is_written ? report_failure(swarm, job) : code;
}

static bool has_files_of_backup(const struct swarm *swarm)
{
    json_object *digests = json_get_array(swarm->request, "restored_bundles");
    const char *digest = text_after(json_get_string(swarm_builder_shipment(swarm->spec), "directory"), "bundle:");
    return digest && json_has_string(digests, digest);
}

/* Whether the data have worked with this version or a later one. Tools like Alembic fail at a later schema. */
static bool may_be_ahead(const struct swarm *swarm, json_object *history, const char *run)
{
    if (json_get_bool(swarm->request, "restored", false))
        return has_files_of_backup(swarm) || release_history_is_ahead_of(history, run);
    return json_has_string(json_get(history, "runs"), run) &&
           release_runs_share_database(run, json_get_string(history, "current"));
}

static bool failed_too_early(struct swarm *swarm, const struct release_job *job)
{
    if (job->outcome != RELEASE_NOT_STARTED)
        return job->outcome == RELEASE_FAILED && has_starting_helper(swarm);

    int64_t retries = json_get_int(json_get(swarm->request, "progress"), "release_retries", 0);
    swarm_note_progress(swarm, "release_retries", retries + 1);
    return strstr(job->problem, "network") && retries < NETWORK_RETRIES;
}

/* Only a person's request repeats a command that may have had its effect. */
static bool may_repeat(const struct swarm *swarm, const struct release_job *job)
{
    static const char *const requests[] = { "deploy", "update", "resume", NULL };
    bool is_cut_off = job->outcome == RELEASE_UNKNOWN || job->outcome == RELEASE_OVERDUE;
    return !is_cut_off || text_is_listed(swarm->reason, requests);
}

/* is_needed: the spec's version waits for this job. */
static int32_t settle_job(struct swarm *swarm, json_object *history, struct release_job *job, bool is_needed)
{
    int32_t code = release_job_confirm(swarm, job);
    if (code || job->outcome == RELEASE_UNCONFIRMED)
        return code;

    if (job->outcome == RELEASE_RUNNING) {
        wait_for_job(swarm, job);
        return MEMORIES_OK;
    }
    if (job->outcome == RELEASE_SUCCEEDED)
        return accept_job(swarm, history, job);

    code = release_job_stop(swarm, job);
    if (code)
        return code;

    bool is_reported = json_says(history, "reported", json_get_string(job->listed, "ID"));
    if (!is_needed && !is_reported)
        plugin_log(swarm->call, MEMORIES_LOG_WARNING, "the release command of an interrupted update %s", job->problem);
    if (!is_needed || (is_reported && may_repeat(swarm, job)) || failed_too_early(swarm, job))
        return release_job_remove(swarm, job);
    if (job->outcome == RELEASE_FAILED && may_be_ahead(swarm, history, job->run))
        return accept_job(swarm, history, job);
    return reject_job(swarm, history, job);
}

/* ---- Whether it is due ---- */

/* A rollback returns to a version whose command the data have been through. An update to that version runs it again. */
static int32_t decide(struct swarm *swarm, json_object *history, const char *run, bool *is_due)
{
    bool is_restored = json_get_bool(history, "restored", false);
    if (!is_restored && json_says(history, "current", run))
        return MEMORIES_OK;

    *is_due = is_restored || !json_get_bool(swarm->request, "is_rollback", false) ||
              !json_has_string(json_get(history, "runs"), run);
    if (*is_due)
        return MEMORIES_OK;

    bool is_written;
    return release_history_add(history, run) ? plugin_no_memory(swarm->call)
                                             : release_history_write(swarm, history, &is_written);
}

int32_t release_command_settle(struct swarm *swarm, bool *is_due)
{
    struct release_job job = release_job_find(swarm);
    *is_due = false;
    if (job.outcome == RELEASE_ABSENT && !release_of(swarm))
        return MEMORIES_OK;

    const char *run = release_run_of(swarm);
    AUTO_JSON json_object *history = NULL;
    int32_t code = swarm->out_of_memory ? plugin_no_memory(swarm->call) : release_history_read(swarm, &history);
    if (code || !history)
        return code;

    if (job.outcome == RELEASE_ABSENT)
        return decide(swarm, history, run, is_due);
    return settle_job(swarm, history, &job, !strcmp(job.run, run));
}

/* ---- Steps of converge ---- */

int32_t release_command_follow(struct swarm *swarm)
{
    int64_t progress = json_get_int(json_get(swarm->request, "progress"), "release", -1);
    if (progress < 0)
        return MEMORIES_OK;
    int32_t code = swarm->manager ? swarm_read(swarm) : MEMORIES_OK;
    if (code)
        return code;

    if (!swarm->manager || swarm->problem) {
        swarm_wait(swarm, "waiting for a swarm manager to report the state of the release command");
        if (swarm_waits_for_ms(swarm) < UNLED_MS)
            return MEMORIES_OK;
        return report_failure(swarm, &(struct release_job){ .outcome = RELEASE_UNKNOWN,
                                                            .problem = "has an unknown outcome: no manager responds" });
    }

    bool is_due;
    if (release_job_find(swarm).outcome != RELEASE_ABSENT)
        return release_command_settle(swarm, &is_due);
    swarm_wait(swarm, "the release command has finished");
    swarm_note_progress(swarm, "release", -1);
    return MEMORIES_OK;
}

/* ---- Backups and restores ---- */

static bool workload_has_volumes(const struct swarm *swarm)
{
    json_each(json_get_array(swarm->spec, "services"), service)
        if (json_get_bool(service, "of_workload", false) && json_get(service, "volumes"))
            return true;
    return false;
}

bool release_command_bars_backup(struct swarm *swarm)
{
    if (!release_of(swarm) || !workload_has_volumes(swarm))
        return false;

    const char *text = label_in(json_get_object(swarm_cluster(swarm), "Spec"), LABEL_RELEASED);
    AUTO_JSON json_object *history = text ? json_tokener_parse(text) : NULL;
    return !json_says(history, "current", release_run_of(swarm));
}

int32_t release_command_check_backup(struct swarm *swarm)
{
    if (!release_command_bars_backup(swarm))
        return MEMORIES_OK;

    const char *hint = swarm_format(swarm, "finish the update with `memories resume %s`, or run `memories rollback %s`",
                                    swarm->deployment, swarm->deployment);
    return plugin_fail(swarm->call, MEMORIES_CONFLICT, NULL, hint,
                       "a backup would start the new version, whose release command (workload.release) is not known "
                       "to have succeeded");
}

int32_t release_command_free_volumes(struct swarm *swarm)
{
    struct release_job job = release_job_find(swarm);
    bool holds_volumes = service_has_volumes(service_listed_spec(job.listed));
    bool restores = !json_get_bool(swarm->request, "for_backup", false) && json_get(application_of(swarm), "volumes");
    if (!holds_volumes && !restores)
        return MEMORIES_OK;

    AUTO_JSON json_object *history = NULL;
    int32_t code = release_history_read(swarm, &history);
    if (code || !history)
        return code;
    if (holds_volumes)
        return settle_job(swarm, history, &job, false);
    if (json_get_bool(history, "restored", false))
        return MEMORIES_OK;

    bool is_written;
    return json_set_bool(history, "restored", true) ? plugin_no_memory(swarm->call)
                                                    : release_history_write(swarm, history, &is_written);
}
