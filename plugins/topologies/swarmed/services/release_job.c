/*
 * release_job.c - the service that runs the release command at most once, and what has become of it
 *
 * It has one replica that is never restarted, and is bound to a node's id, which no successor of that node gets.
 * Docker's mode "replicated-job" would run a failed task again under the next leader, whatever the restart policy
 * (ReconcileService in SwarmKit's manager/orchestrator/jobs/replicated). The service has no LABEL_DEPLOYMENT, so the
 * code for the spec's services leaves it alone.
 *
 * Exit code 0 has to mean that the command has done its work. So it is stopped by SIGKILL, which it can't handle.
 */
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/services/release_command.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/http.h"

#define LABEL_NODE_ID "memories.release.node"
#define LABEL_TIMEOUT "memories.release.timeout-s"

#define STOP_TIMEOUT_MS 5000
#define OUTPUT_LINES 20

#define EXIT_BY_SIGKILL 137
#define EXIT_BY_SIGTERM 143
/* What Docker 26.1 reports for a container that it finds dead when it starts. 20.10 reports 0. */
#define EXIT_OF_LOST 255

/* ---- Its state ---- */

/* When the managers forget a node, they replace its task by one that never gets a node. */
static json_object *find_task(const struct swarm *swarm, json_object *listed)
{
    json_each(swarm->tasks_listed, task)
        if (json_says(task, "ServiceID", json_get_string(listed, "ID")) && json_get(task, "NodeID"))
            return task;
    return NULL;
}

static const struct swarm_node *find_node(const struct swarm *swarm, const char *id)
{
    array_each(swarm->nodes, swarm->count, node)
        if (json_says(node->listed, "ID", id) && !swarm_node_is_gone(node))
            return node;
    return NULL;
}

/* Both times are of the node's clock. */
static int64_t running_ms(const struct release_job *job)
{
    int64_t since_ms = swarm_time_ms(json_get_string(json_get_object(job->task, "Status"), "Timestamp"));
    int64_t now_ms = swarm_time_ms(json_get_string(job->node->info, "SystemTime"));
    return task_runs(job->task) && since_ms ? MAX(now_ms - since_ms, 0) : 0;
}

static void judge_running(struct swarm *swarm, struct release_job *job)
{
    json_object *labels = json_get_object(service_listed_spec(job->listed), "Labels");
    long long timeout_s = json_object_get_int64(json_get(labels, LABEL_TIMEOUT));

    job->running_ms = running_ms(job);
    job->outcome = job->running_ms > timeout_s * 1000 ? RELEASE_OVERDUE : RELEASE_RUNNING;
    if (job->outcome == RELEASE_OVERDUE)
        job->problem = swarm_format(swarm, "timed out after %lld s", timeout_s);
}

static int exit_code_of(const struct release_job *job)
{
    json_object *container = json_get_object(json_get_object(job->task, "Status"), "ContainerStatus");
    return (int)json_get_int(container, "ExitCode", 1);
}

static void judge_failed(struct swarm *swarm, struct release_job *job)
{
    int exit_code = exit_code_of(job);
    if (exit_code == EXIT_BY_SIGKILL || exit_code == EXIT_BY_SIGTERM) {
        job->outcome = RELEASE_UNKNOWN;
        job->problem = swarm_format(swarm, "has an unknown outcome: it was killed (exit code %d)", exit_code);
    } else {
        job->outcome = RELEASE_FAILED;
        job->problem = swarm_format(swarm, "failed with exit code %d", exit_code);
    }
}

static void judge(struct swarm *swarm, struct release_job *job)
{
    const char *state = task_state(job->task), *said = task_problem(job->task);
    bool was_given_up = job->task && (task_has_ended(job->task) || !task_is_wanted(job->task));

    if (!strcmp(state, "complete")) {
        job->outcome = RELEASE_SUCCEEDED;
    } else if (text_begins_with(said, "task: non-zero exit")) {
        judge_failed(swarm, job);
    } else if (!strcmp(state, "rejected") || text_begins_with(said, "starting container failed")) {
        job->outcome = RELEASE_NOT_STARTED;
        job->problem = swarm_format(swarm, "can't start: %s", said ? said : state);
    } else if (!job->node) {
        job->outcome = RELEASE_UNKNOWN;
        job->problem = "has an unknown outcome: its node was lost";
    } else if (was_given_up) {
        job->outcome = RELEASE_UNKNOWN;
        job->problem = swarm_format(swarm, "has an unknown outcome: %s", said ? said : "Docker has stopped it");
    } else {
        judge_running(swarm, job);
    }
}

struct release_job release_job_find(struct swarm *swarm)
{
    json_object *listed = service_listed(swarm, RELEASE_SERVICE), *spec = service_listed_spec(listed);
    if (!label_in(spec, LABEL_RELEASE))
        return (struct release_job){ .outcome = RELEASE_ABSENT };

    struct release_job job = { .listed = listed,
                               .task = find_task(swarm, listed),
                               .node = find_node(swarm, label_in(spec, LABEL_NODE_ID)),
                               .run = label_in(spec, LABEL_RELEASE) };
    judge(swarm, &job);
    return job;
}

/* An engine that sees a container end releases its endpoints. One that finds it dead at its own start has no networks
 * yet, and leaves them (restore and releaseNetwork in Docker's daemon/). */
static bool was_found_dead(json_object *container)
{
    json_each_member(json_get_object(json_get_object(container, "NetworkSettings"), "Networks"), name, network)
        if (text_or_null(json_get_string(network, "EndpointID")))
            return true;
    return false;
}

static int32_t doubt(struct release_job *job, const char *problem)
{
    job->outcome = RELEASE_UNKNOWN;
    job->problem = problem;
    return MEMORIES_OK;
}

int32_t release_job_confirm(struct swarm *swarm, struct release_job *job)
{
    bool may_be_lost = job->outcome == RELEASE_FAILED && exit_code_of(job) == EXIT_OF_LOST;
    if (job->outcome != RELEASE_SUCCEEDED && !may_be_lost)
        return MEMORIES_OK;
    if (!job->node || !job->node->connect || !task_container(job->task))
        return doubt(job, "has an unknown outcome: its node was lost");

    const char *path = swarm_format(swarm, "/containers/%s/json", task_container(job->task));
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, job->node, "GET", path, NULL), &response);
    if (code)
        return code;
    if (response->status == 404)
        return doubt(job, "has an unknown outcome: its container was removed");

    AUTO_JSON json_object *container = swarm_document(response);
    if (was_found_dead(container))
        return doubt(job, "has an unknown outcome: its node or Docker engine went down while the command was running");
    if (!container) {
        job->outcome = RELEASE_UNCONFIRMED;
        swarm_wait_steadily(swarm, "querying the result of the release command", http_problem(swarm->call, response));
    }
    return MEMORIES_OK;
}

int32_t release_job_report(struct swarm *swarm, json_object *services)
{
    struct release_job job = release_job_find(swarm);
    int32_t code = release_job_confirm(swarm, &job);
    if (code || (job.outcome != RELEASE_UNKNOWN && job.outcome != RELEASE_UNCONFIRMED))
        return code;

    const char *problem =
        job.outcome == RELEASE_UNKNOWN ? job.problem : "has finished, but its Docker engine does not report the result";
    int failed = json_fill(json_find(services, "name", RELEASE_SERVICE), JSON_TEXT("status", "unknown"),
                           JSON_TEXT("message", swarm_format(swarm, "the release command %s", problem)),
                           JSON_INT("replicas", 0), JSON_INT("running", 0));
    return failed ? plugin_no_memory(swarm->call) : MEMORIES_OK;
}

/* ---- Creating it ---- */

const struct swarm_node *release_job_choose_node(struct swarm *swarm, json_object *service)
{
    AUTO_JSON json_object *entries = json_object_new_object();
    array_each(swarm->nodes, swarm->count, node)
        swarm->out_of_memory |= json_set_optional_ref(entries, node->name, node->listed) != 0;
    AUTO_JSON json_object *allowed = placement_nodes(swarm->spec, service, entries);
    swarm->out_of_memory |= !allowed;

    array_each(swarm->nodes, swarm->count, node)
        if (json_get_bool(allowed, node->name, false) && !strcmp(listed_availability(node->listed), "active"))
            return node;
    swarm_wait(swarm, "no active node can run the release command of service %s", json_get_string(service, "name"));
    return NULL;
}

/* The service as the spec would have it with the command, once, on that node. New reference; NULL: no memory. */
static json_object *derive_service(struct swarm *swarm, json_object *service, const char *node_id)
{
    static const char *const omitted[] = { "mode",      "replicas", "ports",           "balanced_ports",
                                           "resources", "health",   "stop_timeout_ms", "stop_timeout_s" };
    AUTO_JSON json_object *copy = json_copy(service);
    if (!copy)
        return NULL;
    for (size_t i = 0; i < ARRAY_COUNT(omitted); i++)
        json_object_object_del(copy, omitted[i]);

    json_object *constraints = json_set_new_array(json_set_new_object(copy, "placement"), "constraints");
    int failed = json_add_format(constraints, "node.id==%s", node_id) ||
                 json_set_string(copy, "stop_signal", "SIGKILL") ||
                 json_set(copy, "arguments", json_ref(json_get(json_get(swarm->spec, "release"), "command")));
    return failed ? NULL : STEAL(copy);
}

/* The image's own health check would end a command that serves nothing. */
static int make_job(struct swarm *swarm, json_object *definition, const char *node_id, const char *run)
{
    long long timeout_s = json_get_int(json_get(swarm->spec, "release"), "timeout_s", 0);
    json_object *check = json_set_new_object(service_container(definition), "Healthcheck");
    json_object *restart = json_set_new_object(json_get(definition, "TaskTemplate"), "RestartPolicy");

    return json_add_string(json_set_new_array(check, "Test"), "NONE") ||
           json_set_string(restart, "Condition", "none") ||
           json_fill(definition, JSON_TEXT("Name", RELEASE_SERVICE),
                     JSON_OBJECT("Labels", JSON_TEXT(LABEL_RELEASE, run), JSON_TEXT(LABEL_NODE_ID, node_id),
                                 JSON_TEXT(LABEL_TIMEOUT, swarm_format(swarm, "%lld", timeout_s))));
}

/* If the answer is lost, the next list has the job. Its name keeps a second one from being created. */
static int32_t send_job(struct swarm *swarm, json_object *service, json_object *definition)
{
    struct memories_http_request request = swarm_post(swarm, swarm->manager, "/services/create", definition);
    if (json_get(service, "registry"))
        registry_add_login(swarm, service, &request);

    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, request, &response);
    if (code || swarm_accepted(response))
        return code;
    if (response->status == 400 || response->status == 501)
        return plugin_fail(swarm->call, MEMORIES_INVALID, "config.workload.release", "correct the configuration",
                           "Docker refuses the release command: %s", http_problem(swarm->call, response));
    swarm_wait(swarm, "starting the release command: %s", http_problem(swarm->call, response));
    return MEMORIES_OK;
}

int32_t release_job_create(struct swarm *swarm, json_object *service, const struct swarm_node *node, const char *run)
{
    if (service_listed(swarm, RELEASE_SERVICE))
        return plugin_fail(swarm->call, MEMORIES_CONFLICT, NULL, "remove that service",
                           "the swarm has a service " RELEASE_SERVICE ", and the release command needs that name");

    const char *node_id = json_get_string(node->listed, "ID");
    AUTO_JSON json_object *derived = derive_service(swarm, service, node_id);
    AUTO_JSON json_object *definition = NULL;
    if (!derived)
        return plugin_no_memory(swarm->call);
    int32_t code = FIRST_FAILURE(definition_make(swarm, derived, &definition), service_prepare(swarm, definition));
    if (code || swarm->waiting)
        return code;

    if (make_job(swarm, definition, node_id, run))
        return plugin_no_memory(swarm->call);
    return send_job(swarm, service, definition);
}

/* ---- Ending it ---- */

static bool find_container(const struct release_job *job, struct container *container)
{
    *container = (struct container){ .node = job->node, .id = task_container(job->task) };
    return job->node && job->node->info && container->id;
}

int32_t release_job_stop(struct swarm *swarm, const struct release_job *job)
{
    struct container container;
    return find_container(job, &container) ? containers_stop(swarm, &container, 1, STOP_TIMEOUT_MS) : MEMORIES_OK;
}

int32_t release_job_log_output(struct swarm *swarm, const struct release_job *job, int32_t level)
{
    struct container container;
    const char *output = "";
    int32_t code = find_container(job, &container) ? container_read_tail(swarm, &container, OUTPUT_LINES, &output) : 0;

    if (!code && *output)
        plugin_log(swarm->call, level, "the release command's last lines:\n%s", output);
    return code;
}

int32_t release_job_remove(struct swarm *swarm, const struct release_job *job)
{
    const char *path = swarm_format(swarm, "/services/%s", json_get_string(job->listed, "ID"));
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, swarm->manager, "DELETE", path, NULL), &response);

    if (!code)
        swarm_wait_steadily(swarm, "the release command has finished",
                            swarm_removed(response) ? NULL : http_problem(swarm->call, response));
    return code;
}
