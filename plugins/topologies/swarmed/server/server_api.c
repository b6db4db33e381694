/*
 * server_api.c - whether the tasks of memories-api have the notes and a worker, and when they may be ended
 *
 * A task says so in a header of /healthz. A firewall may keep this machine from its port, and behind a load balancer it
 * has none: then it is asked in its container, which takes longer.
 */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "sdk/kit/http.h"

#define PORT_TIMEOUT_MS 1000
#define PROBE_TIMEOUT_MS 10000

/* ---- Asking ---- */

static int32_t ask_ports(struct swarm *swarm, const struct container *tasks, size_t count,
                         const struct memories_http_response **responses)
{
    static const struct memories_http_response unasked;
    if (!json_get(service_of_spec(swarm, SERVER_API), "ports")) {
        for (size_t i = 0; i < count; i++)
            responses[i] = &unasked;
        return MEMORIES_OK;
    }
    struct memories_http_request *requests = plugin_allocate(swarm->call, count * sizeof *requests);
    if (!requests)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < count; i++) {
        const char *authority = http_authority(swarm->call, tasks[i].node->address, SERVER_PORT);
        requests[i] = http_node_request(authority ? plugin_format(swarm->call, "http://%s/healthz", authority) : NULL,
                                        authority, NULL);
        requests[i].timeout_ms = PORT_TIMEOUT_MS;
    }
    return http_send_all(swarm->call, requests, count, responses);
}

/* The program prints the values of the headers, with tabs between them. */
static struct server_health judge_probe(struct swarm *swarm, const struct container_run *run)
{
    static const char *const names[] = { "memories-notes", "memories-worker", "memories-lineage" };
    if (run->problem)
        return (struct server_health){ .state = SERVER_WAITING, .reason = run->problem };
    const char *headers[ARRAY_COUNT(names) + 1] = { NULL }, *value = run->output;
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        int length = (int)strcspn(value, "\t");
        headers[i] = swarm_format(swarm, "%s: %.*s", names[i], length, value);
        value += length + (value[length] == '\t');
    }
    return server_judge(swarm->call, &(struct memories_http_response){ .status = 200, .headers = headers });
}

static int32_t probe(struct swarm *swarm, const struct container *tasks, size_t count, struct container_run *runs)
{
    static const char port[] = MEMORIES_STRINGIFY(SERVER_PORT);
    static const char *const words[] = { SERVER_PROGRAM, "--port", port, "--lineage", "--probe", NULL };
    static const char *const former_words[] = { SERVER_PROGRAM, "--port", port, "--probe", NULL };
    return containers_run(swarm, tasks, count, copies_are_told(swarm) ? words : former_words, PROBE_TIMEOUT_MS, runs);
}

static int32_t ask_tasks(struct swarm *swarm, const struct container *tasks, size_t count,
                         struct server_health *healths, bool *is_reached)
{
    const struct memories_http_response **responses = plugin_allocate(swarm->call, count * sizeof *responses);
    struct container *silent = plugin_allocate(swarm->call, count * sizeof *silent);
    struct container_run *runs = plugin_allocate(swarm->call, count * sizeof *runs);
    size_t probed = 0;
    if (!responses || !silent || !runs)
        return plugin_no_memory(swarm->call);
    int32_t code = ask_ports(swarm, tasks, count, responses);
    for (size_t i = 0; !code && i < count; i++)
        if (!responses[i]->status)
            silent[probed++] = tasks[i];
    *is_reached = !probed;
    if (!code)
        code = probe(swarm, silent, probed, runs);
    for (size_t i = 0; !code && i < count; i++)
        healths[i] = responses[i]->status ? server_judge(swarm->call, responses[i]) : judge_probe(swarm, runs++);
    return code;
}

static void take_health(struct swarm *swarm, struct api_state *state, const struct swarm_node *node,
                        const struct server_health *health)
{
    if (health->worker && !state->alone) {
        state->alone = node;
        state->why_alone = swarm_keep(swarm, health->worker);
    }
    if (health->state == SERVER_READY) {
        state->ready = state->ready ? state->ready : node;
    } else if (health->state == SERVER_MISSING) {
        state->missing = swarm_keep(swarm, health->reason);
    } else if (!state->late) {
        state->late = node;
        state->why_late = swarm_keep(swarm, health->reason);
    }
}

static int32_t read_state(struct swarm *swarm, const struct container *tasks, size_t count, struct api_state *state)
{
    *state = (struct api_state){ .first = count ? tasks[0].node : NULL };
    if (!count)
        return MEMORIES_OK;
    struct server_health *healths = plugin_allocate(swarm->call, count * sizeof *healths);
    if (!healths)
        return plugin_no_memory(swarm->call);
    *state = (struct api_state){ .first = state->first, .tasks = tasks, .healths = healths, .count = count };
    int32_t code = ask_tasks(swarm, tasks, count, healths, &state->is_reached);
    for (size_t i = 0; !code && i < count; i++)
        take_health(swarm, state, tasks[i].node, &healths[i]);
    return code;
}

int32_t api_state_read(struct swarm *swarm, struct api_state *state)
{
    struct container *tasks = NULL;
    size_t count = 0;
    int32_t code = server_is_planned(swarm->spec) ? containers_find(swarm, SERVER_API, &tasks, &count) : MEMORIES_OK;
    return code ? code : read_state(swarm, tasks, count, state);
}

int32_t api_state_ask_database(struct swarm *swarm, struct api_state *state)
{
    struct container_run run;
    int32_t code = notes_find_database(swarm, &state->database);
    if (code || !state->database.node || (code = probe(swarm, &state->database, 1, &run)))
        return code;
    state->database_health = judge_probe(swarm, &run);
    if (server_needs_person(&state->database_health))
        state->late = state->database.node;
    return MEMORIES_OK;
}

/* ---- What follows from it ---- */

const char *api_state_warning(struct swarm *swarm, const struct api_state *state)
{
    if (state->missing) /* behind a colon it has advice that is no use in a container */
        return swarm_format(swarm,
                            "the server stores no notes, and serves only /healthz and /v1/info: %.*s; build its "
                            "image on a machine where HAProxy is installed, and run: memories update %s",
                            (int)strcspn(state->missing, ":"), state->missing, swarm->deployment);
    if (state->database_health.copy.is_displaced)
        return swarm_format(swarm,
                            "the files of " SERVER_DATABASE
                            " were removed or replaced while it was running, so it accepts no writes; create "
                            "a backup, and then run: memories restart %s --service " SERVER_DATABASE,
                            swarm->deployment);
    if (state->database_health.copy.is_absent)
        return swarm_format(swarm, SERVER_DATABASE ": %s", swarm_keep(swarm, state->database_health.reason));
    if (state->late)
        return swarm_format(swarm, SERVER_API " on %s is not ready: %s; see: memories logs %s", state->late->name,
                            state->why_late, swarm->deployment);
    if (!state->alone)
        return NULL;
    return swarm_format(swarm,
                        SERVER_API
                        " on %s serves the notes, but can't provide the configured sources and models: %s; see: "
                        "memories logs %s --service " SERVER_WORKER,
                        state->alone->name, state->why_alone, swarm->deployment);
}

/* Engines that start together race: a worker may call a manager before that listens for gossip. */
static int32_t wait_for_notes(struct swarm *swarm, const struct api_state *state)
{
    bool is_alone;
    int32_t code = swarm_ask_gossip(swarm, state->late, &is_alone);
    const char *why = is_alone ? "the node's Docker engine has not found the other nodes yet, and retries once a minute"
                               : state->why_late;
    const char *what = swarm_format(swarm, "waiting for the notes at " SERVER_API " on %s", state->late->name);
    swarm_wait_steadily(swarm, what, why);
    return code;
}

/* The work does not fail for it: the services run, and a task may only be copying very many notes. */
int32_t api_await(struct swarm *swarm)
{
    struct api_state state;
    bool are_stuck = false;
    int32_t code = FIRST_FAILURE(api_state_read(swarm, &state), copies_settle(swarm, &state, &are_stuck));
    if (code || swarm->waiting)
        return code;
    if (state.late && !are_stuck)
        code = wait_for_notes(swarm, &state);
    else if (state.alone && !are_stuck)
        swarm_wait_steadily(swarm, "waiting for the servers to reach " SERVER_WORKER, state.why_alone);
    if (code || (swarm->waiting && swarm_waits_for_ms(swarm) < NOTES_MS))
        return code;
    swarm->waiting = NULL;
    const char *warning = api_state_warning(swarm, &state);
    if (warning)
        plugin_log(swarm->call, MEMORIES_LOG_WARNING, "%s", warning);
    return MEMORIES_OK;
}

/* ---- One task after the other ----
 *
 * Docker takes a task that runs for one that serves. A health check could tell it better, but would start a program in
 * each container every few seconds for ever. So the service has a long delay between its tasks, which another
 * definition cuts short: Docker then begins the update again, with the tasks that are left (Supervisor.Update in
 * SwarmKit's manager/orchestrator/update). A label with their number makes it another one.
 */

bool api_is_paced(const struct swarm *swarm, json_object *service)
{
    return server_is_planned(swarm->spec) && !strcmp(json_get_string(service, "name"), SERVER_API) &&
           json_get_int(service, "replicas", 1) > 1;
}

/* Docker would wait after the last task, too. */
static int32_t let_go_on(struct swarm *swarm, json_object *listed, size_t former)
{
    AUTO_JSON json_object *spec = json_copy(service_listed_spec(listed));
    if (json_set_string(json_get_object(spec, "Labels"), LABEL_FORMER, swarm_format(swarm, "%zu", former)) ||
        (!former && json_set_int(json_get_object(spec, "UpdateConfig"), "Delay", UPDATE_DELAY_MS * 1000000)))
        return plugin_no_memory(swarm->call);
    int32_t code = service_update(swarm, listed, spec);
    if (!swarm->waiting)
        swarm_wait(swarm, "service " SERVER_API " is being updated: %zu old task%s", former, former == 1 ? "" : "s");
    return code;
}

/* Former tasks that found no node, as while one was replaced. Docker may leave them so until the update reaches them.
 */
static size_t count_unplaced(const struct swarm *swarm, json_object *listed)
{
    size_t count = 0;
    json_each(swarm->tasks_listed, task)
        count += json_says(task, "ServiceID", json_get_string(listed, "ID")) && task_is_wanted(task) &&
                 !strcmp(task_state(task), "pending") && task_is_former(listed, task);
    return count;
}

int32_t api_pace(struct swarm *swarm)
{
    json_object *listed = service_listed(swarm, SERVER_API), *spec = service_listed_spec(listed);
    int64_t delay_ms = json_get_int(json_get_object(spec, "UpdateConfig"), "Delay", 0) / 1000000;
    if (delay_ms != NOTES_MS || strcmp(service_update_state(listed), "updating") != 0)
        return MEMORIES_OK;
    struct container *tasks;
    size_t count, fresh = 0;
    int32_t code = containers_find(swarm, SERVER_API, &tasks, &count);
    size_t unplaced = count_unplaced(swarm, listed);
    if (code || (int64_t)(count + unplaced) != service_replicas(spec))
        return code;
    for (size_t i = 0; i < count; i++)
        if (!tasks[i].is_former)
            tasks[fresh++] = tasks[i];
    size_t former = count + unplaced - fresh;
    const char *label = label_in(spec, LABEL_FORMER);
    if (former >= (label ? strtoul(label, NULL, 10) : count + unplaced))
        return MEMORIES_OK;
    struct api_state state = { 0 };
    code = former ? read_state(swarm, tasks, fresh, &state) : MEMORIES_OK;
    if (!code && state.late)
        code = wait_for_notes(swarm, &state);
    return code || state.late ? code : let_go_on(swarm, listed, former);
}

/* ---- A node that is emptied ---- */

/* Docker ends all tasks of such a node at once. A task of memories-api could not finish its writes if memories-db is
 * among them. It needs no word of Docker's DNS: when it is stopped it closes its ports, and gateways go elsewhere. */
int32_t api_stop_before_database(struct swarm *swarm, const bool *leaving)
{
    struct container *databases, *tasks;
    size_t database_count = 0, count = 0, stopped = 0;
    if (!server_is_planned(swarm->spec) || !json_get(service_of_spec(swarm, SERVER_API), "balanced_ports"))
        return MEMORIES_OK;
    int32_t code = containers_find(swarm, SERVER_DATABASE, &databases, &database_count);
    if (code || !database_count || !leaving[databases->node - swarm->nodes] ||
        (code = containers_find(swarm, SERVER_API, &tasks, &count)))
        return code;
    for (size_t i = 0; i < count; i++)
        if (leaving[tasks[i].node - swarm->nodes])
            tasks[stopped++] = tasks[i];
    return containers_stop(swarm, tasks, stopped, SERVER_STOP_TIMEOUT_MS);
}
