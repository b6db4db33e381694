/*
 * route.c - whether the gateways to a used database reach its primary
 *
 * A service connects to any of them. One that reaches no primary holds these connections, and then closes them.
 */
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/services/services.h"

#define PROBE_TIMEOUT_MS 5000
/* A new gateway has checked its targets by then. */
#define SETTLING_MS 10000

/* *fault describes a task that reaches no primary; NULL if there is none. */
static int32_t find_fault(struct swarm *swarm, const char **fault)
{
    static const char *const words[] = { SERVER_PROGRAM, "--targets", NULL };
    *fault = NULL;
    if (!service_is_route(service_of_spec(swarm, GATEWAY_ROUTE_HOST)))
        return MEMORIES_OK;

    struct container *tasks;
    size_t count;
    int32_t code = containers_find(swarm, GATEWAY_ROUTE_HOST, &tasks, &count);
    if (code)
        return code;

    struct container_run *runs = plugin_allocate(swarm->call, (count + 1) * sizeof *runs);
    code = runs ? containers_run(swarm, tasks, count, words, PROBE_TIMEOUT_MS, runs) : plugin_no_memory(swarm->call);
    for (size_t i = 0; !code && !*fault && i < count; i++)
        if (text_equals(runs[i].failure_output, PROBE_NO_TARGET))
            *fault = swarm_format(swarm,
                                  GATEWAY_ROUTE_HOST " on %s reaches no primary of the database; if the database has "
                                                     "one, check the firewalls, which on a host with both have to "
                                                     "admit the interface docker_gwbridge",
                                  tasks[i].node->name);
    return code;
}

int32_t route_await(struct swarm *swarm)
{
    int32_t code = find_fault(swarm, &swarm->fault);
    if (code || !swarm->fault)
        return code;

    swarm_wait(swarm, "waiting until " GATEWAY_ROUTE_HOST " reaches the database");
    if (swarm_waits_for_ms(swarm) < SETTLING_MS)
        return MEMORIES_OK;

    swarm->waiting = NULL;
    plugin_log(swarm->call, MEMORIES_LOG_WARNING, "%s", swarm->fault);
    return MEMORIES_OK;
}

/* No restart helps against a firewall or a database that is down. */
int32_t route_report(struct swarm *swarm, json_object *document)
{
    const char *fault;
    int32_t code = find_fault(swarm, &fault);
    if (code || !fault)
        return code;

    int failed =
        json_add_object(json_ensure_array(document, "health_conditions"), JSON_TEXT("part", "uses"),
                        JSON_TEXT("state", "degraded"), JSON_TEXT("message", fault), JSON_BOOL("needs_operator", true));
    return failed ? plugin_no_memory(swarm->call) : MEMORIES_OK;
}
