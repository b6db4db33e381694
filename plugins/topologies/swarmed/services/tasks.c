/* tasks.c - what the tasks of the services do, and waiting until they run */
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/services/services.h"

/* Tasks of a new service fail at times, while its network comes up on a node. Who still fails so long after the last
 * node has joined will go on so. */
#define FAILING_MS 30000
/* A service of which some tasks run, and others can't for so long, has no room for them. Nodes that were switched off
 * may need as long to come back, and bring tasks that have failed. */
#define STUCK_MS 120000
/* A program that ends at once is seen running too: what has only just started is looked at again. */
#define STEADY_MS 2000
/* The scheduler may overlook that a node has come back for a task that waits for one. */
#define OVERLOOKED_MS 10000
/* A task that follows one which has failed within SHORT_RUN_MS counts as running only after RECOVERED_MS. The swarm
 * tells when a failed task was created, not when its program began: a busy node takes many seconds between the two. */
#define SHORT_RUN_MS 30000
#define RECOVERED_MS 10000

struct tally {
    json_object *listed;  /* NULL: the swarm lacks it */
    json_object *service; /* of the spec; NULL: somebody else's */
    int64_t wanted;
    int64_t running;
    int64_t unfinished;  /* of a job: the tasks that run or are yet to run */
    int64_t steady_ms;   /* for how long a task has only just started */
    bool troubled;       /* a task has failed, or was lost */
    bool is_pending;     /* a task waits for a node that can take it */
    bool is_fresh;       /* a task has only just started */
    bool is_former;      /* a task runs that an update or a restart is to replace */
    bool has_completed;  /* the program of a task has ended without an error */
    const char *problem; /* what the task said that got into trouble last */
    int64_t problem_ms;  /* when that was */
    const char *at;      /* the node on which it failed; NULL: on none, or on one that is not of the deployment */
    const char *gone;    /* of a global service: a node that is down, and should have a task */
    json_object *addresses;
    json_object *containers; /* [{"node", "container"}] of those that run */
    json_object *short_runs; /* {place: true}: a task has failed there soon after its start, see note_place */
    json_object *young;      /* {place: true}: a task has been running there for less than RECOVERED_MS */
};

static bool is_trouble(const char *state)
{
    static const char *const states[] = { "failed", "rejected", "orphaned" };
    return text_is_among(state, states, ARRAY_COUNT(states));
}

static bool is_gateway(const struct swarm *swarm, const struct tally *tally)
{
    return tally->service && service_is_gateway(tally->service) && gateways_service(swarm);
}

static int add_addresses(struct swarm *swarm, struct tally *tally, const struct swarm_node *node)
{
    json_object *ports = is_gateway(swarm, tally) ? NULL : json_get_array(tally->service, "ports");
    int failed = 0;
    json_each_while(ports, port, node && node->connect) {
        int length = (int)(strrchr(node->connect, ':') - node->connect);
        failed |= json_add_format(tally->addresses, "%.*s:%d", length, node->connect,
                                  (int)json_get_int(port, "published", 0));
    }
    return failed;
}

static int add_container(const struct tally *tally, json_object *task, const struct swarm_node *node)
{
    const char *container = task_container(task);
    json_object *entry = node && container ? json_add_new_object(tally->containers) : NULL;
    return !entry ? 0 : json_set_string(entry, "node", node->name) | json_set_string(entry, "container", container);
}

/* Docker lists tasks in no order, and keeps some that failed long ago: what the latest one said counts. */
static void note_problem(struct tally *tally, json_object *task, const char *at)
{
    const char *said = task_problem(task);
    int64_t since_ms = swarm_time_ms(json_get_string(json_get_object(task, "Status"), "Timestamp"));
    if (!said || (tally->problem && since_ms < tally->problem_ms))
        return;
    tally->problem = said;
    tally->problem_ms = since_ms;
    tally->at = at;
}

/* A place is a task's slot, or its node if the service is global, with its spec: failures from before an update do not
 * count. */
static int note_place(struct swarm *swarm, json_object *places, json_object *task)
{
    json_object *slot = json_get(task, "Slot") ? json_get(task, "Slot") : json_get(task, "NodeID");
    const char *place = plugin_format(swarm->call, "%s %s", json_object_to_json_string(slot),
                                      json_object_to_json_string(json_get(task, "Spec")));
    return place ? json_set_bool(places, place, true) : MEMORIES_NO_MEMORY;
}

/* Whether the task's own program has ended with an error, soon after its start. */
static bool was_short_run(json_object *task)
{
    json_object *status = json_get_object(task, "Status");
    int64_t life_ms =
        swarm_time_ms(json_get_string(status, "Timestamp")) - swarm_time_ms(json_get_string(task, "CreatedAt"));
    return text_begins_with(task_problem(task), "task: non-zero exit") && life_ms < SHORT_RUN_MS;
}

/* The running tasks, without those that may keep ending. */
static int64_t count_steady(const struct tally *tally)
{
    int64_t steady = tally->running;
    json_each_member(tally->young, place, unused) {
        steady -= json_get(tally->short_runs, place) != NULL;
    }
    return steady;
}

/* A job lacks no task. Those of its earlier executions don't count. */
static int count_job_task(struct tally *tally, json_object *task, const struct swarm_node *node)
{
    json_object *execution = json_get(json_get(tally->listed, "JobStatus"), "JobIteration");
    if (execution && !json_object_equal(execution, json_get(task, "JobIteration")))
        return 0;

    const char *state = task_state(task);
    bool is_dropped = json_says(task, "DesiredState", "shutdown") || json_says(task, "DesiredState", "remove");
    if (!strcmp(state, "complete")) {
        tally->has_completed = true;
        return 0;
    }
    if (task_has_ended(task) || is_dropped) {
        tally->troubled = true;
        note_problem(tally, task, NULL);
        return 0;
    }

    tally->unfinished++;
    if (strcmp(state, "running") != 0)
        return 0;
    tally->wanted = ++tally->running;
    return add_container(tally, task, node);
}

static int count_task(struct swarm *swarm, struct tally *tally, json_object *task, const struct swarm_node *node)
{
    if (service_is_job(tally->listed))
        return count_job_task(tally, task, node);

    const char *state = task_state(task);
    if (is_trouble(state)) {
        tally->troubled = true;
        note_problem(tally, task, node ? node->name : NULL);
        return was_short_run(task) ? note_place(swarm, tally->short_runs, task) : 0;
    }
    if (task_is_wanted(task) && !strcmp(state, "pending")) {
        tally->is_pending |= task_problem(task) != NULL; /* "no suitable node (…)" */
        note_problem(tally, task, NULL);
    }
    tally->has_completed |= !strcmp(state, "complete") && !task_is_former(tally->listed, task);
    if (!task_runs(task))
        return 0;
    tally->running++;
    tally->is_former |= task_is_former(tally->listed, task);
    tally->is_fresh |= task_age_ms(swarm, task) < tally->steady_ms;
    int failed = task_age_ms(swarm, task) < RECOVERED_MS ? note_place(swarm, tally->young, task) : 0;
    return failed | add_addresses(swarm, tally, node) | add_container(tally, task, node);
}

/* How many tasks a global service should have; Docker's own number lags behind nodes that have just come. */
static int64_t eligible_nodes(const struct swarm *swarm, struct tally *tally, json_object *status)
{
    json_object *placement = json_get_object(tally->service, "placement");
    const char *role = json_get_string(placement, "role"), *name = json_get_string(placement, "node");
    int64_t count = 0;
    bool needs_label = tally->service == gateways_service(swarm);
    if (json_count(json_get_array(placement, "constraints")))
        return json_get_int(status, "DesiredTasks", 1);
    array_each(swarm->nodes, swarm->count, node) {
        bool is_eligible = node->listed && !strcmp(listed_availability(node->listed), "active") &&
                           (!needs_label || listed_has_gateway(node->listed)) &&
                           (!role || !strcmp(role, listed_role(node->listed))) && (!name || !strcmp(name, node->name));
        count += is_eligible;
        if (is_eligible && swarm_node_is_gone(node))
            tally->gone = node->name;
    }
    return count;
}

static int64_t wanted_tasks(const struct swarm *swarm, struct tally *tally)
{
    json_object *status = json_get_object(tally->listed, "ServiceStatus");
    if (service_is_job(tally->listed))
        return 0;
    if (tally->service && service_is_global(tally->service))
        return eligible_nodes(swarm, tally, status);
    if (!tally->listed)
        return json_get_int(tally->service, "replicas", 1);
    int64_t replicas = service_replicas(service_listed_spec(tally->listed));
    return replicas >= 0 ? replicas : json_get_int(status, "DesiredTasks", 0);
}

json_object *service_of_spec(const struct swarm *swarm, const char *name)
{
    return json_find(json_get(swarm->spec, "services"), "name", name);
}

static void tallies_free(struct tally *tallies, size_t count)
{
    for (size_t i = 0; tallies && i < count; i++) {
        json_object_put(tallies[i].addresses);
        json_object_put(tallies[i].containers);
        json_object_put(tallies[i].short_runs);
        json_object_put(tallies[i].young);
    }
}

static const char *name_of(const struct tally *tally)
{
    return tally->listed ? service_name(tally->listed) : json_get_string(tally->service, "name");
}

const char *service_update_state(json_object *listed)
{
    return json_get_string_or(json_get_object(listed, "UpdateStatus"), "State", "");
}

static int64_t unchanged_for_ms(struct swarm *swarm, const struct tally *tally)
{
    return plugin_host->now_ms(swarm->call) - swarm_time_ms(json_get_string(tally->listed, "UpdatedAt"));
}

/* Whether the service was updated since this converge began. */
static bool was_updated_now(struct swarm *swarm, const struct tally *tally)
{
    return unchanged_for_ms(swarm, tally) < swarm->elapsed_ms;
}

int64_t services_watch_ms(const struct swarm *swarm)
{
    return MAX(json_get_int(swarm->request, "watch_ms", 0), STEADY_MS);
}

/* Docker watches the tasks with which it replaces others. It does not watch those of a service that an update adds, or
 * changes while it has no tasks. */
static bool needs_watching(struct swarm *swarm, const struct tally *tally)
{
    return !*service_update_state(tally->listed) && was_updated_now(swarm, tally);
}

static int open_tally(struct swarm *swarm, struct tally *tally, json_object *listed, json_object *service)
{
    *tally = (struct tally){ .listed = listed,
                             .service = service,
                             .steady_ms = STEADY_MS,
                             .problem = listed ? NULL : "the service does not exist in the swarm",
                             .addresses = json_object_new_array(),
                             .containers = json_object_new_array(),
                             .short_runs = json_object_new_object(),
                             .young = json_object_new_object() };
    tally->wanted = wanted_tasks(swarm, tally);
    if (needs_watching(swarm, tally))
        tally->steady_ms = services_watch_ms(swarm);
    return tally->young ? gateways_add_addresses(swarm, service, tally->addresses) : MEMORIES_NO_MEMORY;
}

/* One tally for each listed service, in the order of the list, and then for each that only the spec has; in the call's
 * memory, but for its JSON objects. NULL: no memory. */
static struct tally *count_tasks(struct swarm *swarm, size_t *count)
{
    AUTO_JSON json_object *services = json_object_new_object();
    json_object *wanted = json_get_array(swarm->spec, "services");
    size_t most = json_count(swarm->services_listed) + json_count(wanted);
    struct tally *tallies = plugin_host->allocate(swarm->call, (most + 1) * sizeof *tallies);
    int failed = tallies ? 0 : MEMORIES_NO_MEMORY;
    *count = 0;
    for (size_t i = 0; tallies && i < json_count(swarm->services_listed); i++) {
        json_object *listed = json_at(swarm->services_listed, i);
        failed |= open_tally(swarm, &tallies[(*count)++], listed, service_of_spec(swarm, service_name(listed)));
        failed |= json_set_int(services, json_get_string(listed, "ID"), (int64_t)i);
    }
    for (size_t i = 0; tallies && i < json_count(wanted); i++)
        if (!service_listed(swarm, json_get_string(json_at(wanted, i), "name")))
            failed |= open_tally(swarm, &tallies[(*count)++], NULL, json_at(wanted, i));
    json_each_while(swarm->tasks_listed, task, !failed) {
        const char *id = json_get_string(task, "ServiceID");
        int64_t at = id ? json_get_int(services, id, -1) : -1;
        if (at >= 0)
            failed |= count_task(swarm, &tallies[at], task, swarm_node_of(swarm, task));
    }
    if (!failed)
        return tallies;
    tallies_free(tallies, *count);
    swarm->out_of_memory = true;
    return NULL;
}

/* The words of SwarmKit's ReadyFilter, for a node that is drained, or only late with its heartbeat. */
static bool lacks_node(const struct tally *tally)
{
    return tally->problem && strstr(tally->problem, "not available for new tasks");
}

/* An engine that was ended at the wrong moment may keep a network of its containers half made, and then no task can be
 * in it again (github.com/moby/libnetwork/issues/1765). */
static const char *advice(struct swarm *swarm, const struct tally *tally, const char *otherwise)
{
    if (lacks_node(tally))
        return plugin_format(swarm->call,
                             "a node that the service may need is down, overloaded or drained; see: memories status %s",
                             swarm->deployment);
    bool has_ended = tally->problem ? text_begins_with(tally->problem, "task: non-zero exit") : tally->has_completed;
    if (has_ended && json_get_bool(tally->service, "of_workload", false))
        return plugin_format(swarm->call,
                             "the service's program keeps exiting; look for the cause in its output. If the deployment "
                             "still exists, show the full output with: memories logs %s --service %s",
                             swarm->deployment, name_of(tally));
    if (!tally->at || !text_begins_with(tally->problem, "network sandbox join failed"))
        return image_is_built(tally->service) ? "check config.server.sources and config.server.models" : otherwise;
    return plugin_format(swarm->call, "Docker's network on %s is stuck; replace the node: memories heal %s --node %s",
                         tally->at, swarm->deployment, tally->at);
}

static const char *failure_of(const struct tally *tally)
{
    return !tally->problem && tally->has_completed ? "the task's program exits instead of staying running (exit 0)"
                                                   : tally->problem;
}

/* A paused update continues only if the user asks for that, or if all tasks run: each attempt may cost one more
 * task. */
static bool may_go_on(const struct swarm *swarm, const struct tally *tally)
{
    const char *reason = swarm->reason ? swarm->reason : "";
    return tally->running >= tally->wanted || !strcmp(reason, "update") || !strcmp(reason, "resume");
}

/* An update that fails is paused by Docker after its first task: the others still run what they ran. What made it fail
 * before this converge may have passed since: the same spec again makes it go on. */
static int32_t check_update(struct swarm *swarm, const struct tally *tally)
{
    const char *state = service_update_state(tally->listed), *name = json_get_string(tally->service, "name");
    bool restarts = service_restart_at(swarm, name);
    /* Docker has not begun yet where no state is told. */
    if (!strcmp(state, "updating") || (tally->is_former && !*state && (restarts || was_updated_now(swarm, tally))))
        swarm_wait(swarm, "service %s is being %s: %lld of %lld tasks are running", name,
                   restarts ? "restarted" : "updated", (long long)tally->running, (long long)tally->wanted);
    if (strcmp(state, "paused"))
        return MEMORIES_OK;
    if (!was_updated_now(swarm, tally)) {
        if (!may_go_on(swarm, tally))
            return MEMORIES_OK;
        swarm_wait(swarm, "the update of service %s is in progress", name);
        return service_update(swarm, tally->listed, service_listed_spec(tally->listed));
    }
    /* Docker forgets the task that has failed if the one that it replaced has not ended yet. The next one tells why. */
    if (!failure_of(tally) && unchanged_for_ms(swarm, tally) < services_watch_ms(swarm) + RECOVERED_MS) {
        swarm_wait(swarm, "a task of service %s has exited", name);
        return MEMORIES_OK;
    }
    const char *said = json_get_string(json_get_object(tally->listed, "UpdateStatus"), "Message");
    const char *hint =
        restarts ? plugin_format(swarm->call, "fix the cause of the failure, and continue with: memories resume %s",
                                 swarm->deployment)
                 : "check the service's image, command and variables";
    return plugin_fail(swarm->call, MEMORIES_FAILED, name, advice(swarm, tally, hint),
                       "the %s of service %s stopped at its first failure: %s", restarts ? "restart" : "update", name,
                       failure_of(tally) ? failure_of(tally)
                       : said            ? said
                                         : state);
}

/* Makes Docker schedule the service's tasks again, one after the other. Where some of them run, that is done once in a
 * converge; where none runs, nothing is disturbed by another try. */
static int32_t nudge(struct swarm *swarm, const struct tally *tally)
{
    bool was_just_updated = unchanged_for_ms(swarm, tally) < OVERLOOKED_MS;
    if (swarm->elapsed_ms < OVERLOOKED_MS || (tally->running ? was_updated_now(swarm, tally) : was_just_updated))
        return MEMORIES_OK;
    AUTO_JSON json_object *spec = json_copy(service_listed_spec(tally->listed));
    json_object *task = json_get_object(spec, "TaskTemplate");
    if (json_set_int(task, "ForceUpdate", json_get_int(task, "ForceUpdate", 0) + 1))
        return plugin_no_memory(swarm->call);
    return service_update(swarm, tally->listed, spec);
}

/* How long all nodes have been there: a cloud's machines may have taken minutes to come. (When a node was last heard of
 * is no help: Docker notes each of its tasks as a change of the node.) */
static int64_t complete_for_ms(struct swarm *swarm)
{
    int64_t now_ms = plugin_host->now_ms(swarm->call), since_ms = now_ms - swarm->elapsed_ms;
    json_each(swarm->nodes_listed, listed) {
        int64_t joined_ms = swarm_time_ms(json_get_string(listed, "CreatedAt"));
        since_ms = joined_ms && joined_ms > since_ms ? joined_ms : since_ms;
    }
    return now_ms - since_ms;
}

/* A workload's service may be created long after that, behind its build and its release command. */
static int64_t trying_for_ms(struct swarm *swarm, const struct tally *tally)
{
    int64_t complete_ms = complete_for_ms(swarm), age_ms = service_age_ms(swarm, tally->listed);
    return json_get_bool(tally->service, "of_workload", false) ? MIN(complete_ms, age_ms) : complete_ms;
}

/* An engine that is restarted loses containers and networks of its tasks. That is not the service's fault. */
static bool lost_its_engine(const struct tally *tally)
{
    return text_begins_with(tally->problem, "No such container") ||
           text_begins_with(tally->problem, "error while removing network");
}

static int64_t patience_ms(const struct swarm *swarm, const struct tally *tally)
{
    bool may_pass = swarm_comes_back(swarm) || lost_its_engine(tally) || lacks_node(tally);
    return tally->running || may_pass ? STUCK_MS : FAILING_MS;
}

/* A task is missing for a moment while an update replaces it. What an older task has said is no reason for that. One
 * that had no node keeps saying so until the update reaches it. */
static bool is_problem_outdated(struct swarm *swarm, const struct tally *tally)
{
    if (!tally->problem_ms || !was_updated_now(swarm, tally) ||
        tally->problem_ms >= swarm_time_ms(json_get_string(tally->listed, "UpdatedAt")))
        return false;
    return tally->is_pending ? !strcmp(service_update_state(tally->listed), "updating")
                             : unchanged_for_ms(swarm, tally) <= FAILING_MS;
}

/* An update that starts a task before it stops the former one would wait for ever if no node can take the new one. */
static int32_t check_room(struct swarm *swarm, const struct tally *tally)
{
    int64_t limit_ms = lacks_node(tally) ? STUCK_MS : FAILING_MS;
    bool is_stuck = tally->is_pending && !strcmp(service_update_state(tally->listed), "updating") &&
                    tally->problem_ms && plugin_host->now_ms(swarm->call) - tally->problem_ms > limit_ms;
    if (!is_stuck || complete_for_ms(swarm) <= limit_ms || swarm_comes_back(swarm))
        return MEMORIES_OK;
    return plugin_fail(swarm->call, MEMORIES_FAILED, name_of(tally),
                       "check the service's placement and reservations: a new task starts while the old task is "
                       "still running",
                       "no node can run the new task of service %s: %s", name_of(tally), tally->problem);
}

static int32_t await_service(struct swarm *swarm, const struct tally *tally)
{
    const char *name = json_get_string(tally->service, "name");
    int32_t code = check_update(swarm, tally);
    if (!code && tally->running >= tally->wanted && (tally->is_fresh || count_steady(tally) < tally->wanted))
        swarm_wait(swarm, "service %s has just started", name);
    if (code || tally->running >= tally->wanted)
        return code ? code : check_room(swarm, tally);
    if (tally->is_pending && !is_gateway(swarm, tally))
        code = nudge(swarm, tally);
    if (code)
        return code;
    const char *problem = is_problem_outdated(swarm, tally) ? NULL : failure_of(tally);
    if (problem && trying_for_ms(swarm, tally) > patience_ms(swarm, tally))
        return plugin_fail(swarm->call, MEMORIES_FAILED, name,
                           advice(swarm, tally, "check the service's image, command and placement"),
                           "%lld of %lld tasks of service %s are running: %s", (long long)tally->running,
                           (long long)tally->wanted, name, problem);
    swarm_wait(swarm, "%lld of %lld tasks of service %s are running%s%s", (long long)tally->running,
               (long long)tally->wanted, name, problem ? ": " : "", problem ? problem : "");
    return MEMORIES_OK;
}

/* The gateways may need ports that the former tasks of other services still have. */
static bool is_due(const struct swarm *swarm, const struct tally *tally)
{
    return tally->service && !service_is_put_off(swarm, name_of(tally)) && !is_gateway(swarm, tally);
}

/* name NULL: all that are due. */
int32_t service_await(struct swarm *swarm, const char *name)
{
    size_t count;
    struct tally *tallies = count_tasks(swarm, &count);
    if (!tallies)
        return plugin_no_memory(swarm->call);
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++)
        if (name ? tallies[i].service && !strcmp(name, name_of(&tallies[i])) : is_due(swarm, &tallies[i]))
            code = await_service(swarm, &tallies[i]);
    tallies_free(tallies, count);
    return code;
}

/* Nothing fails here: the version that runs may be the broken one that this update replaces. */
void services_await_present(struct swarm *swarm)
{
    json_each(swarm->tasks_listed, task) {
        json_object *listed = json_find(swarm->services_listed, "ID", json_get_string_or(task, "ServiceID", ""));
        bool is_starting = task_is_wanted(task) && !task_runs(task) && !task_is_lost(swarm, task);
        if (is_starting && service_is_ours(swarm, listed))
            swarm_wait(swarm, "waiting for the tasks of the current version");
    }

    if (swarm_waits_for_ms(swarm) > FAILING_MS)
        swarm->waiting = NULL;
}

int32_t services_await(struct swarm *swarm)
{
    return service_await(swarm, NULL);
}

/* Why not all of its tasks run; NULL: nothing is known to hinder them. */
static const char *problem_of(struct swarm *swarm, const struct tally *tally)
{
    if (!tally->problem && tally->gone)
        return swarm_format(swarm, "%s is down", tally->gone);

    bool is_paused = !strcmp(service_update_state(tally->listed), "paused");
    return !tally->problem && is_paused ? "the service's update stopped at its first failure" : tally->problem;
}

static const char *judge_job(const struct tally *tally)
{
    if (tally->running)
        return "running";
    if (tally->unfinished)
        return "starting";
    if (tally->has_completed)
        return "completed";
    return tally->troubled ? "failed" : "stopped";
}

/* running, starting, "degraded (k of n)", stopped; for a job also completed and failed */
static const char *judge(struct swarm *swarm, const struct tally *tally)
{
    if (service_is_job(tally->listed))
        return judge_job(tally);
    if (!tally->wanted)
        return "stopped";
    if (count_steady(tally) >= tally->wanted)
        return "running";
    if (!tally->troubled && !problem_of(swarm, tally))
        return "starting";
    return swarm_format(swarm, "degraded (%lld of %lld)", (long long)count_steady(tally), (long long)tally->wanted);
}

static int by_name(const void *a, const void *b)
{
    return strcmp(json_get_string(*(json_object *const *)a, "name"), json_get_string(*(json_object *const *)b, "name"));
}

json_object *services_report(struct swarm *swarm)
{
    size_t count;
    struct tally *tallies = count_tasks(swarm, &count);
    AUTO_JSON json_object *list = json_object_new_array();
    int failed = tallies ? 0 : MEMORIES_NO_MEMORY;
    for (size_t i = 0; tallies && i < count; i++) {
        json_object *entry = json_add_new_object(list);
        int64_t steady = count_steady(&tallies[i]);
        const char *status = judge(swarm, &tallies[i]);
        bool is_well = steady >= tallies[i].wanted && strcmp(status, "failed") != 0;
        failed |= json_fill(entry, JSON_TEXT("name", name_of(&tallies[i])), JSON_INT("replicas", tallies[i].wanted),
                            JSON_INT("running", steady), JSON_TEXT("status", status),
                            JSON_TEXT("message", is_well ? NULL : problem_of(swarm, &tallies[i])));
        if (!is_well && tallies[i].at && tallies[i].problem_ms)
            failed |= json_set_int(entry, "failed_ms", tallies[i].problem_ms);
        failed |=
            json_fill(entry, JSON_REF("addresses", tallies[i].addresses), JSON_REF("tasks", tallies[i].containers));
    }
    tallies_free(tallies, count);
    if (failed)
        return NULL;
    json_object_array_sort(list, by_name);
    return STEAL(list);
}
