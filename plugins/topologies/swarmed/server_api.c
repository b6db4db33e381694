/*
 * server_api.c - whether the tasks of memories-api have the notes, for `converge` and `status`
 *
 * A task says so in a header of /healthz. A firewall may keep this machine from its port: then it is asked in its
 * container, which takes longer.
 */
#include <string.h>

#include "plugins/common/http.h"
#include "plugins/common/json.h"
#include "plugins/topologies/swarmed/swarmed.h"

#define PORT_TIMEOUT_MS 1000
#define PROBE_TIMEOUT_MS 10000
/* For how long a task without the notes is waited for. */
#define NOTES_MS 120000

/* ---- Asking ---- */

static struct memories_http_request health_request(struct swarm *swarm, const struct swarm_node *node)
{
    const char *authority = http_authority(swarm->call, node->address, SERVER_PORT);
    struct memories_http_request request = http_node_request(
        authority ? plugin_format(swarm->call, "http://%s/healthz", authority) : NULL, authority, NULL);
    request.timeout_ms = PORT_TIMEOUT_MS;
    return request;
}

static int32_t ask_ports(struct swarm *swarm, const struct container *tasks, size_t count,
                         const struct memories_http_response **responses)
{
    struct memories_http_request *requests = plugin_allocate(swarm->call, count * sizeof *requests);
    if (!requests)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < count; i++)
        requests[i] = health_request(swarm, tasks[i].node);
    return http_send_all(swarm->call, requests, count, responses);
}

/* The program prints the header's value. */
static struct server_health judge_probe(struct swarm *swarm, const struct container_run *run)
{
    if (run->problem)
        return (struct server_health){ .state = SERVER_WAITING, .reason = run->problem };
    const char *const headers[] = { swarm_keep(swarm, plugin_format(swarm->call, "memories-notes: %s", run->output)),
                                    NULL };
    return server_judge(swarm->call, &(struct memories_http_response){ .status = 200, .headers = headers });
}

static int32_t ask_tasks(struct swarm *swarm, const struct container *tasks, size_t count,
                         struct server_health *healths)
{
    static const char *const words[] = { SERVER_PROGRAM, "--port", MEMORIES_STRINGIFY(SERVER_PORT), "--probe", NULL };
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
    if (!code)
        code = containers_run(swarm, silent, probed, words, PROBE_TIMEOUT_MS, runs);
    for (size_t i = 0; !code && i < count; i++)
        healths[i] = responses[i]->status ? server_judge(swarm->call, responses[i]) : judge_probe(swarm, runs++);
    return code;
}

static void take_health(struct swarm *swarm, struct api_state *state, const struct swarm_node *node,
                        const struct server_health *health)
{
    if (health->state == SERVER_READY) {
        state->ready = state->ready ? state->ready : node;
    } else if (health->state == SERVER_MISSING) {
        state->missing = swarm_keep(swarm, health->reason);
    } else if (!state->late) {
        state->late = node;
        state->why_late = swarm_keep(swarm, health->reason);
    }
}

int32_t api_state_read(struct swarm *swarm, struct api_state *state)
{
    struct container *tasks = NULL;
    size_t count = 0;
    *state = (struct api_state){ 0 };
    int32_t code = server_is_planned(swarm->spec) ? containers_find(swarm, SERVER_API, &tasks, &count) : MEMORIES_OK;
    if (code || !count)
        return code;
    struct server_health *healths = plugin_allocate(swarm->call, count * sizeof *healths);
    if (!healths)
        return plugin_no_memory(swarm->call);
    code = ask_tasks(swarm, tasks, count, healths);
    for (size_t i = 0; !code && i < count; i++)
        take_health(swarm, state, tasks[i].node, &healths[i]);
    state->first = tasks[0].node;
    return code;
}

/* ---- What follows from it ---- */

const char *api_state_warning(struct swarm *swarm, const struct api_state *state)
{
    if (state->missing) /* behind a colon it has advice that is no use in a container */
        return swarm_keep(swarm,
                          plugin_format(swarm->call,
                                        "the server keeps no notes, and answers only /healthz and /v1/info: %.*s; "
                                        "build its image where HAProxy is installed, and run: memories update %s",
                                        (int)strcspn(state->missing, ":"), state->missing, swarm->deployment));
    if (!state->late)
        return NULL;
    return swarm_keep(swarm, plugin_format(swarm->call, SERVER_API " on %s is not ready: %s; see: memories logs %s",
                                           state->late->name, state->why_late, swarm->deployment));
}

/* The work does not fail for it: the services run, and a task may only be copying very many notes. */
int32_t api_await(struct swarm *swarm)
{
    struct api_state state;
    int32_t code = api_state_read(swarm, &state);
    if (code)
        return code;
    if (state.late) {
        const char *what =
            plugin_format(swarm->call, "waiting for the notes at " SERVER_API " on %s", state.late->name);
        swarm_wait_steadily(swarm, swarm_keep(swarm, what), state.why_late);
        if (swarm_waits_for_ms(swarm) < NOTES_MS)
            return MEMORIES_OK;
        swarm->waiting = NULL;
    }
    const char *warning = api_state_warning(swarm, &state);
    if (warning)
        plugin_log(swarm->call, MEMORIES_LOG_WARNING, "%s", warning);
    return MEMORIES_OK;
}
