/*
 * hung_tasks.c - finds the tasks of the gateways and of the Memories Server that run and do not answer, and ends them
 *
 * Docker replaces a task that ends, or fails its health check. These have none, since that would start a program in
 * each container every few seconds for ever. They are asked in their containers, so that no firewall makes one seem to
 * hang.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/server/server.h"

#define PROBE_TIMEOUT_MS 10000
/* Of a service with more tasks, a status asks the rest only if memories-api complains. */
#define ROUTINE_TASKS_MAX 20
/* A task that is not so much older than the work may still be starting. */
#define STARTING_MS 10000
#define STOP_TIMEOUT_MS 2000

/* memories-db comes before its copies, which wait for it. */
static const char *const services[] = { GATEWAY_SERVICE, SERVER_DATABASE, SERVER_WORKER, SERVER_API };

struct tasks {
    struct container *items;
    size_t count;
};

/* ---- Finding them ---- */

/* *runs: one for each task. */
static int32_t probe(struct swarm *swarm, const char *service, const struct tasks *tasks, struct container_run **runs)
{
    const char *program = json_string_at(json_get_array(service_of_spec(swarm, service), "command"), 0);
    const char *const words[] = { program, "--port", MEMORIES_STRINGIFY(SERVER_PORT), "--probe", NULL };
    *runs = plugin_allocate(swarm->call, (tasks->count + 1) * sizeof **runs);
    if (!*runs)
        return plugin_no_memory(swarm->call);
    return containers_run(swarm, tasks->items, tasks->count, words, PROBE_TIMEOUT_MS, *runs);
}

static bool gateway_hangs(const struct swarm *swarm, const struct container *task)
{
    for (size_t i = 0; i < swarm->gateway_count; i++)
        if (swarm->gateways[i].node == task->node && swarm->gateways[i].hangs)
            return true;
    return false;
}

/* Asks the tasks, and leaves those that hang. */
static int32_t keep_hung(struct swarm *swarm, const char *service, struct tasks *tasks)
{
    struct container_run *runs = NULL;
    size_t kept = 0;
    if (!tasks->count)
        return MEMORIES_OK;
    bool are_gateways = !strcmp(service, GATEWAY_SERVICE);
    if (are_gateways)
        swarm->gateways = NULL; /* what they have said before does not count */
    int32_t code = are_gateways ? gateway_reports_read(swarm) : probe(swarm, service, tasks, &runs);
    for (size_t i = 0; !code && i < tasks->count; i++)
        if (are_gateways ? gateway_hangs(swarm, &tasks->items[i]) : container_probe_shows_hang(&runs[i]))
            tasks->items[kept++] = tasks->items[i];
    tasks->count = kept;
    return code;
}

/* A user's service may have one of the names, where the spec has no gateways or no server. */
static int32_t find_tasks(struct swarm *swarm, const char *service, struct tasks *tasks)
{
    bool is_own = strcmp(service, GATEWAY_SERVICE) ? server_is_planned(swarm->spec) && service_of_spec(swarm, service)
                                                   : gateways_service(swarm) != NULL;
    *tasks = (struct tasks){ 0 };
    return is_own ? containers_find(swarm, service, &tasks->items, &tasks->count) : MEMORIES_OK;
}

int32_t hung_tasks_name(struct swarm *swarm, const struct api_state *state, json_object *names)
{
    int32_t code = MEMORIES_OK;
    for (const char *const *service = services; !code && service < services + ARRAY_COUNT(services); service++) {
        struct tasks tasks;
        if (!strcmp(*service, SERVER_API) && !state->late) /* they have just answered */
            continue;
        code = find_tasks(swarm, *service, &tasks);
        if (!strcmp(*service, SERVER_WORKER) && !state->alone && tasks.count > ROUTINE_TASKS_MAX)
            tasks.count = ROUTINE_TASKS_MAX;
        if (!code)
            code = keep_hung(swarm, *service, &tasks);
        for (size_t i = 0; !code && i < tasks.count; i++) {
            const char *name = plugin_format(swarm->call, "%s on %s", *service, tasks.items[i].node->name);
            code = name && !json_add_string(names, name) ? MEMORIES_OK : plugin_no_memory(swarm->call);
        }
    }
    return code;
}

/* ---- Ending them ---- */

static void keep_old(const struct swarm *swarm, struct tasks *tasks)
{
    size_t kept = 0;
    for (size_t i = 0; i < tasks->count; i++)
        if (tasks->items[i].age_ms > swarm->elapsed_ms + STARTING_MS)
            tasks->items[kept++] = tasks->items[i];
    tasks->count = kept;
}

static int32_t end_those_of(struct swarm *swarm, const char *service)
{
    struct tasks tasks;
    int32_t code = find_tasks(swarm, service, &tasks);
    keep_old(swarm, &tasks);
    for (int round = 0; !code && round < 2; round++) /* one late answer is no reason */
        code = keep_hung(swarm, service, &tasks);
    bool is_spare = true; /* the copy of the notes that a task of memories-api has ends with it */
    if (!code && tasks.count && !strcmp(service, SERVER_API))
        code = copies_are_spare(swarm, &is_spare);
    if (!is_spare)
        return code;
    for (size_t i = 0; !code && i < tasks.count; i++) {
        plugin_log(swarm->call, MEMORIES_LOG_WARNING,
                   "stopping the task of %s on %s, because the task does not respond", service,
                   tasks.items[i].node->name);
        swarm_wait(swarm, "waiting for a new task of %s", service);
    }
    return code ? code : containers_stop(swarm, tasks.items, tasks.count, STOP_TIMEOUT_MS);
}

/* Only in the first call: asking takes too long for each. */
int32_t hung_tasks_end(struct swarm *swarm)
{
    if (json_get_string(swarm->request, "waiting_for") ||
        !(swarm_comes_back(swarm) || text_equals(swarm->reason, "heal")))
        return MEMORIES_OK;
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < ARRAY_COUNT(services); i++)
        code = end_those_of(swarm, services[i]);
    return code;
}
