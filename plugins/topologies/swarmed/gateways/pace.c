/*
 * pace.c - updates behind a load balancer: a task is replaced when the gateways say that the one before it works
 *
 * Docker takes a task that runs for one that serves, and would replace all good tasks by bad ones. So such an update
 * gets a delay between its tasks that never passes. Another definition cuts it short: Docker then begins the update
 * again, with the tasks that are left (Supervisor.Update in SwarmKit's manager/orchestrator/update).
 *
 * Docker replaces the first task without asking. So a service with only one gets a spare of the former version before.
 * The gateways' own tasks are paced too, by what each of them says of itself.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/services/services.h"

#define NS_PER_MS 1000000
#define ENDLESS_MS (INT64_C(10) * 365 * 24 * 3600 * 1000)
/* A task that runs has this part of hold_s to work: the rest is for a roll-back while requests wait. */
#define HOLD_DIVISOR 3
#define PATIENCE_MIN_MS 10000
/* After so long no node will take a task, and an update that Docker has not begun has nothing to replace. */
#define SCHEDULING_MS 30000
/* This part of the gateways is replaced at a time. */
#define GATEWAY_DIVISOR 3

/* The tasks of a listed service. */
struct rollout {
    struct swarm *swarm;
    json_object *listed;
    json_object *service; /* of the spec */
    const char *name;
    int64_t fresh;       /* run as the service is now */
    int64_t former;      /* are to be replaced, whether they run or not */
    int64_t oldest_ms;   /* of the fresh ones: for how long it has been running */
    int64_t youngest_ms; /* the same, but at most as long as this converge */
    bool is_moving;      /* a task starts or ends */
    bool is_ending;      /* a task ends */
    bool has_replaced;   /* Docker has created a task since it was last told to go on */
    const char *failure; /* of a task that this converge has started */
    const char *no_room; /* why no node takes a task */
    json_object *eldest; /* the first one that was created of those that run */
};

static json_object *spec_of(const struct rollout *rollout)
{
    return service_listed_spec(rollout->listed);
}

bool pace_is_on(json_object *listed)
{
    json_object *update = json_get_object(service_listed_spec(listed), "UpdateConfig");
    return json_get_int(update, "Delay", 0) == ENDLESS_MS * NS_PER_MS;
}

/* The server has to copy its notes first. */
int64_t pace_patience_ms(const struct swarm *swarm, json_object *service)
{
    int64_t part_ms = json_get_int(json_get(swarm->spec, "load_balancer"), "hold_s", 0) * 1000 / HOLD_DIVISOR;
    if (server_is_planned(swarm->spec) && text_equals(json_get_string(service, "name"), SERVER_API))
        return NOTES_MS;

    int64_t asked_ms = json_get_int(json_get(service, "http"), "start_period_s", 0) * 1000;
    return MAX(MAX(part_ms, asked_ms), PATIENCE_MIN_MS);
}

/* ---- Looking at the tasks ---- */

static const char *began_at(const struct rollout *rollout)
{
    return json_get_string(json_get_object(rollout->listed, "UpdateStatus"), "StartedAt");
}

static int64_t since_ms(const struct rollout *rollout, json_object *object, const char *key)
{
    int64_t then_ms = swarm_time_ms(json_get_string(object, key));
    return then_ms ? plugin_host->now_ms(rollout->swarm->call) - then_ms : INT64_MAX;
}

static int64_t unchanged_for_ms(const struct rollout *rollout)
{
    int64_t unchanged_ms = since_ms(rollout, rollout->listed, "UpdatedAt");
    return unchanged_ms < rollout->swarm->elapsed_ms ? unchanged_ms : rollout->swarm->elapsed_ms;
}

static int64_t created_ms(json_object *task)
{
    return swarm_time_ms(json_get_string(task, "CreatedAt"));
}

static void count_fresh(struct rollout *rollout, json_object *task)
{
    const char *state = task_state(task), *said = task_problem(task);
    rollout->has_replaced |= created_ms(task) >= swarm_time_ms(began_at(rollout));
    if (task_has_ended(task)) {
        bool is_own_end = !strcmp(state, "failed") || !strcmp(state, "rejected") || !strcmp(state, "complete");
        if (is_own_end && since_ms(rollout, task, "CreatedAt") < rollout->swarm->elapsed_ms)
            rollout->failure = said ? said : "the task's program exits instead of staying running (exit 0)";
    } else if (task_runs(task)) {
        int64_t age_ms = since_ms(rollout, json_get_object(task, "Status"), "Timestamp");
        rollout->fresh++;
        rollout->oldest_ms = age_ms > rollout->oldest_ms ? age_ms : rollout->oldest_ms;
        rollout->youngest_ms = age_ms < rollout->youngest_ms ? age_ms : rollout->youngest_ms;
    } else {
        rollout->is_moving = true;
        if (!strcmp(state, "pending") && said)
            rollout->no_room = said;
    }
}

/* While a task is replaced, two share its slot, or its node if the service is global. Two fresh ones in a slot are no
 * replacement: Docker has restarted the former task while it replaced it, and removes one only when it goes on. */
static int32_t rollout_read(struct rollout *rollout, struct swarm *swarm, json_object *listed)
{
    const char *name = service_name(listed);
    *rollout = (struct rollout){ swarm, listed, service_of_spec(swarm, name), name, .youngest_ms = swarm->elapsed_ms };
    AUTO_JSON json_object *places = json_object_new_object(); /* {slot: whether its task is a former one} */
    json_each(swarm->tasks_listed, task) {
        if (!json_object_equal(json_get(task, "ServiceID"), json_get(listed, "ID")) || task_is_lost(swarm, task))
            continue;
        bool is_former = task_is_former(listed, task);
        if (!is_former)
            count_fresh(rollout, task);
        if (task_has_ended(task))
            continue;
        bool runs = task_runs(task);
        if (runs && (!rollout->eldest || created_ms(task) < created_ms(rollout->eldest)))
            rollout->eldest = task;
        const char *place = json_object_get_string(json_get(task, json_get(task, "Slot") ? "Slot" : "NodeID"));
        rollout->is_ending |= task_is_ending(task);
        rollout->is_moving |= task_is_ending(task) ||
                              (place && json_get(places, place) && (is_former || json_get_bool(places, place, false)));
        rollout->former += is_former && !task_is_ending(task);
        if (place && json_set_bool(places, place, is_former))
            return plugin_no_memory(swarm->call);
    }
    return MEMORIES_OK;
}

/* ---- Changing a definition ---- */

static int set_label(json_object *spec, const char *label, const char *text)
{
    return !text || json_set_string(json_get_object(spec, "Labels"), label, text);
}

static int set_delay(json_object *spec, int64_t delay_ms)
{
    return json_set_int(json_get_object(spec, "UpdateConfig"), "Delay", delay_ms * NS_PER_MS);
}

/* ---- Taking an update back ---- */

static const char *label_of(const struct rollout *rollout, const char *label)
{
    return json_get_string(json_get_object(spec_of(rollout), "Labels"), label);
}

/* An update has stopped before its first new task was found to work. */
static bool is_unproven(const struct rollout *rollout)
{
    json_object *served = json_get(json_get_object(rollout->eldest, "Spec"), "ContainerSpec");
    return pace_is_on(rollout->listed) && !label_of(rollout, LABEL_ROUND) && served &&
           !json_object_equal(served, service_container(spec_of(rollout)));
}

/* Each change of such a service, and each new leader of the managers, would cost another good task, and tasks that move
 * would be of the new version. So the service first returns to the version that has served. */
static int32_t take_back(const struct rollout *rollout)
{
    struct swarm *swarm = rollout->swarm;
    AUTO_JSON json_object *spec = json_copy(spec_of(rollout));
    if (definition_take_from_task(spec, rollout->eldest) ||
        set_delay(spec, definition_delay_ms(swarm, rollout->service)) || set_label(spec, LABEL_TAKEN_BACK, "true"))
        return plugin_no_memory(swarm->call);
    swarm_wait(swarm, "rolling back the unfinished update of service %s", rollout->name);
    return service_update(swarm, rollout->listed, spec);
}

/* The label goes when all tasks work again, or have had their time for that. */
static int32_t await_taken_back(const struct rollout *rollout)
{
    struct swarm *swarm = rollout->swarm;
    if (!label_of(rollout, LABEL_TAKEN_BACK))
        return MEMORIES_OK;
    swarm_wait(swarm, "rolling back the unfinished update of service %s", rollout->name);
    struct verdict verdict;
    int32_t code = gateway_reports_judge(swarm, rollout->service, &verdict);
    bool is_unsettled = rollout->former || (rollout->is_moving && !rollout->no_room) ||
                        (verdict.node && verdict.working < rollout->fresh);
    if (code || (is_unsettled && unchanged_for_ms(rollout) < SCHEDULING_MS + pace_patience_ms(swarm, rollout->service)))
        return code;
    AUTO_JSON json_object *spec = json_copy(spec_of(rollout));
    if (!spec)
        return plugin_no_memory(swarm->call);
    json_object_object_del(json_get_object(spec, "Labels"), LABEL_TAKEN_BACK);
    return service_update(swarm, rollout->listed, spec);
}

int32_t pace_take_back(struct swarm *swarm)
{
    int32_t code = MEMORIES_OK;
    json_each_while(swarm->services_listed, listed, !code) {
        json_object *labels = json_get_object(service_listed_spec(listed), "Labels");
        if (!pace_is_on(listed) && !json_get(labels, LABEL_TAKEN_BACK))
            continue;
        struct rollout rollout;
        code = rollout_read(&rollout, swarm, listed);
        if (!code && rollout.service && !service_is_gateway(rollout.service))
            code = is_unproven(&rollout) ? take_back(&rollout) : await_taken_back(&rollout);
    }
    return code;
}

/* ---- The beginning ---- */

/* Those that stay have to be known to the balancer. */
static int32_t begin_gateways(const struct rollout *rollout, json_object *spec)
{
    struct swarm *swarm = rollout->swarm;
    int32_t code = gateway_reports_read(swarm);
    if (code || !swarm->gateway_count)
        return code;
    for (size_t i = 0; i < swarm->gateway_count; i++)
        if (swarm->gateways[i].is_serving && swarm->gateways[i].since_ms < gateways_drain_ms(swarm))
            swarm_wait(swarm, "waiting for the load balancer to use the new gateways");
    if (swarm_waits_for_ms(swarm) > gateways_drain_ms(swarm))
        swarm->waiting = NULL;
    int64_t at_once = (int64_t)swarm->gateway_count / GATEWAY_DIVISOR;
    int failed = set_delay(spec, ENDLESS_MS) |
                 json_set_int(json_get_object(spec, "UpdateConfig"), "Parallelism", at_once ? at_once : 1);
    return failed ? plugin_no_memory(swarm->call) : MEMORIES_OK;
}

/* An update can do without, if no node has room or the spare does not work. The time is the service's own, since
 * other waits may come between. */
static int32_t await_spare(const struct rollout *rollout, const struct verdict *verdict)
{
    struct swarm *swarm = rollout->swarm;
    bool is_missing = service_replicas(spec_of(rollout)) == 1;
    if (!is_missing && (rollout->no_room || (!rollout->is_moving && rollout->fresh > 1 && verdict->working > 1)))
        return MEMORIES_OK;
    if (!is_missing && unchanged_for_ms(rollout) > SCHEDULING_MS + pace_patience_ms(swarm, rollout->service))
        return MEMORIES_OK;
    swarm_wait(swarm, "adding a spare task to service %s for the duration of its update", rollout->name);
    if (!is_missing)
        return MEMORIES_OK;
    AUTO_JSON json_object *spec = json_copy(spec_of(rollout));
    if (service_set_replicas(spec, 2))
        return plugin_no_memory(swarm->call);
    return service_update(swarm, rollout->listed, spec);
}

static bool needs_spare(const struct rollout *rollout, const struct verdict *verdict, json_object *spec)
{
    AUTO_JSON json_object *defined = definition_essence(spec_of(rollout));
    return verdict->reached && service_replicas(defined) == 1 && !pace_is_on(rollout->listed) &&
           !service_has_volumes(spec) && !service_has_volumes(spec_of(rollout));
}

/* A service of which no task works has nothing to lose, and is left to Docker.
 *
 * With fewer replicas Docker would choose which tasks go, maybe the good ones: so these stay until the end. The label
 * tells how many tasks were broken before, for which the new version is not to blame. */
static int32_t begin_service(const struct rollout *rollout, json_object *spec)
{
    struct swarm *swarm = rollout->swarm;
    struct verdict verdict;
    int32_t code = gateway_reports_judge(swarm, rollout->service, &verdict);
    if (!code && !verdict.node && verdict.silent) {
        /* All services wait with the same message, and so for the same time. */
        swarm_wait(swarm, "waiting for the gateways to report the state of the services");
        if (swarm_waits_for_ms(swarm) > SCHEDULING_MS)
            swarm->waiting = NULL;
    }
    if (code || !verdict.is_served)
        return code;
    if (needs_spare(rollout, &verdict, spec) && ((code = await_spare(rollout, &verdict)) || swarm->waiting))
        return code;
    int64_t tasks = rollout->fresh + rollout->former, broken = tasks > verdict.reached ? tasks - verdict.reached : 0;
    int failed = set_delay(spec, ENDLESS_MS) |
                 set_label(spec, LABEL_BROKEN, plugin_format(swarm->call, "%lld", (long long)broken));
    int64_t present = rollout->no_room ? tasks : service_replicas(spec_of(rollout));
    if (present > service_replicas(spec))
        failed |= service_set_replicas(spec, present);
    return failed ? plugin_no_memory(swarm->call) : MEMORIES_OK;
}

int32_t pace_begin(struct swarm *swarm, json_object *listed, json_object *spec)
{
    bool is_replaced = pace_is_on(listed) || definition_replaces_tasks(service_listed_spec(listed), spec);
    if (!gateways_service(swarm) || !is_replaced || !service_replicas(spec) ||
        !service_replicas(service_listed_spec(listed)))
        return MEMORIES_OK;
    struct rollout rollout;
    int32_t code = rollout_read(&rollout, swarm, listed);
    if (code)
        return code;
    if (service_is_gateway(rollout.service))
        return begin_gateways(&rollout, spec);
    if (is_unproven(&rollout) && definition_has_same_tasks(spec_of(&rollout), spec))
        return take_back(&rollout);
    code = await_taken_back(&rollout);
    return code || swarm->waiting ? code : begin_service(&rollout, spec);
}

/* ---- Whether the fresh tasks work ---- */

static int32_t fail(const struct rollout *rollout, const char *hint, const char *why)
{
    struct swarm *swarm = rollout->swarm;
    const char *work = service_restart_at(swarm, rollout->name) ? "restart" : "update";
    return plugin_fail(swarm->call, MEMORIES_FAILED, rollout->name, hint,
                       "the %s of service %s stopped at its first failure: %s", work, rollout->name,
                       swarm_keep(swarm, why));
}

/* Waits for what may still pass, and then fails. */
static int32_t doubt(const struct rollout *rollout, const char *hint, const char *why)
{
    swarm_wait(rollout->swarm, "waiting for the new task of service %s to become healthy", rollout->name);
    if (rollout->youngest_ms < pace_patience_ms(rollout->swarm, rollout->service))
        return MEMORIES_OK;
    return fail(rollout, hint, why);
}

static int32_t doubt_silent(const struct rollout *rollout, const struct gateway_report *report)
{
    struct swarm *swarm = rollout->swarm;
    return doubt(
        rollout,
        plugin_format(swarm->call,
                      "allow this machine to reach port %d, and see: memories logs %s --service " GATEWAY_SERVICE,
                      GATEWAY_CHECK_PORT, swarm->deployment),
        plugin_format(swarm->call, "the gateway on %s does not respond: %s", report->node->name, report->silence));
}

static int32_t judge_service(const struct rollout *rollout)
{
    struct swarm *swarm = rollout->swarm;
    struct verdict verdict;
    int32_t code = gateway_reports_judge(swarm, rollout->service, &verdict);
    if (code || !verdict.node)
        return code || !verdict.silent ? code : doubt_silent(rollout, verdict.silent);
    const char *label = label_of(rollout, LABEL_BROKEN);
    int64_t broken = label ? strtoll(label, NULL, 10) : 0;
    if (verdict.working >= rollout->fresh + (rollout->former > broken ? rollout->former - broken : 0))
        return MEMORIES_OK;
    return doubt(
        rollout,
        "check the service's command, target port and health check; if the service needs longer to start, give it a "
        "`health` check or raise config.network.load_balancer.hold_s",
        plugin_format(swarm->call, "after %lld s, the new task still fails the health check of %s at the gateway on %s",
                      (long long)pace_patience_ms(swarm, rollout->service) / 1000, verdict.route, verdict.node->name));
}

/* A route on which the gateway has no working target, though a former one has; NULL: there is none. */
static const char *find_lost_route(const struct swarm *swarm, const struct gateway_report *report)
{
    for (const struct gateway_route *route = report->routes; route < report->routes + report->route_count; route++)
        for (size_t i = 0; !route->working && i < swarm->gateway_count; i++)
            if (swarm->gateways[i].is_former && gateway_report_working(&swarm->gateways[i], route->name) > 0)
                return route->name;
    return NULL;
}

static int32_t judge_gateway(const struct rollout *rollout, const struct gateway_report *report)
{
    struct swarm *swarm = rollout->swarm;
    const char *hint = json_get(json_get(swarm->spec, "load_balancer"), "sites")
                           ? "check the sites and ports in config.network"
                           : "check config.network.load_balancer.ports";
    const char *node = report->node->name;
    const char *route = find_lost_route(swarm, report);
    if (report->silence)
        return doubt_silent(rollout, report);
    if (report->message || !report->is_serving)
        return doubt(rollout, hint,
                     plugin_format(swarm->call, "the gateway on %s is not serving requests: %s", node,
                                   report->message ? report->message : "no reason is reported"));
    if (route)
        return doubt(
            rollout, hint,
            plugin_format(swarm->call, "no task passes the health check of %s at the gateway on %s", route, node));
    if (rollout->former && report->since_ms < gateways_drain_ms(swarm))
        swarm_wait(swarm, "waiting for the load balancer to use the new gateway on %s", node);
    return MEMORIES_OK;
}

static int32_t judge_gateways(const struct rollout *rollout)
{
    struct swarm *swarm = rollout->swarm;
    int32_t code = gateway_reports_read(swarm);
    for (size_t i = 0; !code && i < swarm->gateway_count; i++)
        if (!swarm->gateways[i].is_former)
            code = judge_gateway(rollout, &swarm->gateways[i]);
    return code;
}

/* A program may end some seconds after its start. The first new task is watched for that before more of the good ones
 * go, and the last one before the spare does. */
static int32_t judge(const struct rollout *rollout)
{
    if (service_is_gateway(rollout->service))
        return judge_gateways(rollout);
    struct swarm *swarm = rollout->swarm;
    int32_t code = judge_service(rollout);
    int64_t watched_ms = rollout->former ? rollout->oldest_ms : rollout->youngest_ms;
    if (!code && !swarm->waiting && rollout->fresh && watched_ms < services_watch_ms(swarm))
        swarm_wait(swarm, "monitoring the new task of service %s for early failures", rollout->name);
    return code;
}

/* ---- Going on ---- */

static void wait_for_docker(const struct rollout *rollout)
{
    swarm_wait(rollout->swarm, "service %s is being %s: %lld old task%s", rollout->name,
               service_restart_at(rollout->swarm, rollout->name) ? "restarted" : "updated", (long long)rollout->former,
               rollout->former == 1 ? "" : "s");
}

/* A label that differs each time makes it another definition. With `is_last` the service becomes as the spec has it. */
static int32_t go_on(const struct rollout *rollout, bool is_last)
{
    struct swarm *swarm = rollout->swarm;
    AUTO_JSON json_object *spec = json_copy(spec_of(rollout));
    json_object *version = json_get_object(rollout->listed, "Version");
    int failed = is_last ? set_delay(spec, definition_delay_ms(swarm, rollout->service))
                         : set_label(spec, LABEL_ROUND, json_object_get_string(json_get(version, "Index")));
    if (is_last && !service_is_global(rollout->service))
        failed |= service_set_replicas(spec, json_get_int(rollout->service, "replicas", 1));
    wait_for_docker(rollout);
    return failed ? plugin_no_memory(swarm->call) : service_update(swarm, rollout->listed, spec);
}

/* A gateway's ports are free only when the former one has drained. */
static int32_t await_move(const struct rollout *rollout)
{
    int64_t limit_ms = SCHEDULING_MS + MAX(service_stop_timeout_ms(rollout->service), 0);
    if (rollout->no_room && !rollout->is_ending && unchanged_for_ms(rollout) > limit_ms)
        return fail(rollout,
                    "check the service's placement and reservations: a new task starts while the old task is still "
                    "running",
                    rollout->no_room);
    wait_for_docker(rollout);
    return MEMORIES_OK;
}

/* An update that Docker pauses in this converge is left to services_await. After an earlier pause the same definition
 * would not make Docker go on, since its updater still waits for the delay; nor does it end a slot's former task. */
static int32_t advance_paused(const struct rollout *rollout)
{
    if (unchanged_for_ms(rollout) < rollout->swarm->elapsed_ms)
        return MEMORIES_OK;
    if (rollout->is_moving && !rollout->fresh)
        return await_move(rollout);
    int32_t code = judge(rollout);
    return code || rollout->swarm->waiting ? code : go_on(rollout, !rollout->former);
}

static int32_t advance(const struct rollout *rollout)
{
    const char *state = service_update_state(rollout->listed);
    if (rollout->failure)
        return fail(rollout, "check the service's image, command and variables", rollout->failure);
    if (!strcmp(state, "paused"))
        return advance_paused(rollout);
    bool has_begun = !strcmp(state, "updating") && rollout->has_replaced;
    bool is_due = rollout->former && !has_begun && unchanged_for_ms(rollout) < SCHEDULING_MS;
    if (rollout->is_moving || is_due)
        return await_move(rollout);
    int32_t code = judge(rollout);
    if (code || rollout->swarm->waiting)
        return code;
    return go_on(rollout, !rollout->former || strcmp(state, "updating") != 0);
}

int32_t pace_advance(struct swarm *swarm)
{
    const char *waiting = NULL;
    json_each(swarm->services_listed, listed) {
        const char *name = service_name(listed);
        if (!pace_is_on(listed) || !service_of_spec(swarm, name) || service_is_put_off(swarm, name))
            continue;
        struct rollout rollout;
        int32_t code = rollout_read(&rollout, swarm, listed);
        if (code || (code = advance(&rollout)))
            return code;
        swarm->former_tasks += rollout.former;
        waiting = waiting ? waiting : swarm->waiting;
        swarm->waiting = NULL;
    }
    swarm->waiting = waiting;
    return MEMORIES_OK;
}
