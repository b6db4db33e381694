/*
 * route.c - whether the gateways to a used database reach its primary
 *
 * A service connects to any of them. One that reaches no primary holds these connections, and then closes them.
 */
#include <string.h>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/conditions.h"
#include "common/product/rules.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/services/services.h"

#define PROBE_TIMEOUT_MS 5000
/* A new gateway has checked its targets by then. */
#define SETTLING_MS 10000

struct fault {
    const char *message; /* NULL: there is none */
    bool is_certain;     /* otherwise the probe has given no result */
    bool needs_operator; /* no restart helps against a firewall or a database that is down */
};

/* The gateways of releases up to 1.1 don't know the option. They have only Docker's health check. */
static bool refuses_probe(const struct container_run *run)
{
    return strstr(run->problem, "unrecognized option");
}

static struct fault judge(struct swarm *swarm, const char *node, const struct container_run *run)
{
    struct fault fault = { 0 };
    if (!run->problem || refuses_probe(run))
        return fault;

    if (text_equals(run->failure_output, PROBE_NO_TARGET)) {
        fault.message = swarm_format(swarm,
                                     GATEWAY_ROUTE_HOST
                                     " on %s can't reach the database's primary; if the database has a primary, check "
                                     "the firewalls: on a host that runs both the swarm and the database, they must "
                                     "allow the interface docker_gwbridge",
                                     node);
        fault.is_certain = true;
        fault.needs_operator = true;
    } else if (container_probe_shows_hang(run)) {
        fault.message = swarm_format(swarm, GATEWAY_ROUTE_HOST " on %s does not respond: %s", node, run->problem);
        fault.is_certain = true;
    } else {
        fault.message = swarm_format(swarm, GATEWAY_ROUTE_HOST " on %s could not be checked: %s", node, run->problem);
    }
    return fault;
}

/* A certain fault goes before one of another task that is not. */
static int32_t find_fault(struct swarm *swarm, struct fault *fault)
{
    static const char *const words[] = { SERVER_PROGRAM, "--targets", NULL };
    *fault = (struct fault){ 0 };
    if (!service_is_route(service_of_spec(swarm, GATEWAY_ROUTE_HOST)))
        return MEMORIES_OK;

    struct container *tasks;
    size_t count;
    int32_t code = containers_find(swarm, GATEWAY_ROUTE_HOST, &tasks, &count);
    if (code)
        return code;

    struct container_run *runs = plugin_allocate(swarm->call, (count + 1) * sizeof *runs);
    code = runs ? containers_run(swarm, tasks, count, words, PROBE_TIMEOUT_MS, runs) : plugin_no_memory(swarm->call);
    for (size_t i = 0; !code && !fault->is_certain && i < count; i++) {
        struct fault found = judge(swarm, tasks[i].node->name, &runs[i]);
        if (found.message)
            *fault = found;
    }
    return code;
}

int32_t route_await(struct swarm *swarm)
{
    struct fault fault;
    int32_t code = find_fault(swarm, &fault);
    swarm->fault = fault.message;
    if (code || !fault.message)
        return code;

    swarm_wait(swarm, "waiting until " GATEWAY_ROUTE_HOST " reaches the database");
    if (swarm_waits_for_ms(swarm) < SETTLING_MS)
        return MEMORIES_OK;

    swarm->waiting = NULL;
    plugin_log(swarm->call, MEMORIES_LOG_WARNING, "%s", fault.message);
    return MEMORIES_OK;
}

const char *route_blockage(struct swarm *swarm)
{
    struct fault fault;
    int32_t code = find_fault(swarm, &fault);
    return !code && fault.is_certain ? fault.message : NULL;
}

static const char *state_of(const struct swarm *swarm, const struct fault *fault)
{
    if (fault->is_certain)
        return CONDITION_DEGRADED;
    return later_rule_applies(swarm->spec, RULE_STRICT_STATUS) ? CONDITION_UNKNOWN : CONDITION_WARNING;
}

int32_t route_report(struct swarm *swarm, json_object *document)
{
    struct fault fault;
    int32_t code = find_fault(swarm, &fault);
    if (code || !fault.message)
        return code;

    int failed = json_add_object(json_ensure_array(document, "health_conditions"), JSON_TEXT("part", PART_USES),
                                 JSON_TEXT("state", state_of(swarm, &fault)), JSON_TEXT("message", fault.message),
                                 JSON_BOOL("needs_operator", fault.needs_operator));
    return failed ? plugin_no_memory(swarm->call) : MEMORIES_OK;
}
