/* gateway_reports.c - what the gateways tell of themselves and of their targets (GET /status in
 * docs/internals/gateway.md) */
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

static const char *name_route(struct memories_call *call, json_object *route)
{
    const char *site = json_get_string(route, "site");
    return site ? plugin_format(call, SITE_ROUTE "%s", site)
                : plugin_format(call, PORT_ROUTE "%d", (int)json_get_int(route, "port", 0));
}

static void take_report(struct swarm *swarm, struct gateway_report *report,
                        const struct memories_http_response *response)
{
    AUTO_JSON json_object *body = swarm_document(response);
    const char *state = json_get_string(body, "state"), *message = json_get_string(body, "message");
    if (!state) {
        report->silence = swarm_keep(swarm, http_problem(swarm->call, response));
        report->hangs = response->error_code == MEMORIES_TIMEOUT && response->sent;
        return;
    }
    report->is_serving = !strcmp(state, "serving");
    report->since_ms = json_get_int(body, "since_ms", 0);
    report->message = message ? swarm_keep(swarm, plugin_copy(swarm->call, message)) : NULL;
    json_object *routes = json_get_array(body, "routes");
    for (size_t i = 0; i < json_count(routes) && i < ROUTES_MAX; i++)
        report->routes[report->route_count++] = (struct gateway_route){
            .name = swarm_keep(swarm, name_route(swarm->call, json_at(routes, i))),
            .working = json_get_int(json_at(routes, i), "working", 0),
        };
}

static struct memories_http_request status_request(struct swarm *swarm, const struct swarm_node *node)
{
    const char *authority = http_authority(swarm->call, node->address, GATEWAY_CHECK_PORT);
    const char *url = authority ? plugin_format(swarm->call, "http://%s" GATEWAY_STATUS_PATH, authority) : NULL;
    return http_node_request(url, authority, NULL);
}

int32_t gateway_reports_read(struct swarm *swarm)
{
    if (swarm->gateways)
        return MEMORIES_OK;
    struct container *tasks;
    size_t count;
    int32_t code = containers_find(swarm, GATEWAY_SERVICE, &tasks, &count);
    if (code)
        return code;
    struct batch batch = { .swarm = swarm };
    for (size_t i = 0; i < count; i++)
        batch_add(&batch, tasks[i].node, status_request(swarm, tasks[i].node));
    struct gateway_report *reports = plugin_allocate(swarm->call, (count + 1) * sizeof *reports);
    code = reports ? batch_send(&batch) : plugin_no_memory(swarm->call);
    if (code)
        return code;
    for (size_t i = 0; i < count; i++) {
        reports[i] = (struct gateway_report){ .node = tasks[i].node, .is_former = tasks[i].is_former };
        take_report(swarm, &reports[i], batch.responses[i]);
    }
    swarm->gateways = reports;
    swarm->gateway_count = count;
    return MEMORIES_OK;
}

int64_t gateway_report_working(const struct gateway_report *report, const char *route)
{
    const struct gateway_route *found = ARRAY_FIND(report->routes, report->route_count, name, route);
    return found ? found->working : -1;
}

/* A gateway that has just started has not checked all tasks yet. */
static int64_t count_reached(const struct swarm *swarm, const char *const *routes, size_t route_count)
{
    int64_t least = -1;
    for (size_t k = 0; k < route_count; k++) {
        int64_t most = -1;
        for (size_t i = 0; i < swarm->gateway_count; i++) {
            int64_t working = gateway_report_working(&swarm->gateways[i], routes[k]);
            most = working > most ? working : most;
        }
        least = most >= 0 && (least < 0 || most < least) ? most : least;
    }
    return least < 0 ? 0 : least;
}

int32_t gateway_reports_judge(struct swarm *swarm, json_object *service, struct verdict *verdict)
{
    const char *routes[ROUTES_MAX];
    size_t route_count = gateways_checked_routes(swarm, service, routes);
    *verdict = (struct verdict){ 0 };
    int32_t code = route_count ? gateway_reports_read(swarm) : MEMORIES_OK;
    array_each_while(swarm->gateways, swarm->gateway_count, report, !code && route_count) {
        verdict->silent = report->silence ? report : verdict->silent;
        for (size_t k = 0; report->is_serving && k < route_count; k++) {
            int64_t working = gateway_report_working(report, routes[k]);
            verdict->is_served |= working > 0;
            if (working < 0 || (verdict->node && working >= verdict->working))
                continue;
            verdict->node = report->node;
            verdict->route = routes[k];
            verdict->working = working;
        }
    }
    verdict->reached = count_reached(swarm, routes, route_count);
    return code;
}
