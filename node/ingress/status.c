/* status.c - /healthz, /status, /workload and the route for peers, see status.h */
#include "node/ingress/status.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/tcp.h"
#include "common/base/text.h"
#include "common/service/json/json_value.h"
#include "common/service/program/sockets.h"
#include "node/acme/parallel_get.h"
#include "node/acme/peers.h"

#define REQUEST_TIMEOUT_MS 10000

/* ---- Makes the workload's health check on its node, at the port that serves; the caller judges the
 * result ---- */

#define BODY_READ_MAX (64 << 10)
#define REFUSAL_WAIT_MS 50 /* the node's own kernel refuses at once */

/* Of a body, only the reason that it gives for a failure leaves the node. */
static void write_reason(const struct buffer *body, struct buffer *result)
{
    struct json_member members[] = { { .name = "error" }, { .name = "message" }, { 0 } };
    struct problem ignored;
    if (!body->length || json_members_take(json_value_in(body), members, NULL, &ignored))
        return;
    for (const struct json_member *member = members; member->name; member++)
        json_members_add(result, member);
}

static void write_failure(const char *failure, struct buffer *result)
{
    buffer_add_member(result, "\"failure\":", failure);
    buffer_add(result, ",");
}

static void check_by_http(const struct health_check *check, const char *address, const char *host,
                          struct buffer *result)
{
    static const atomic_int never;
    AUTO_PARALLEL_GET struct parallel_get get = {
        host, check->path, BODY_READ_MAX, &never, GATEWAY_HEALTH_TIMEOUT_MS, .count = 1
    };
    struct get_target *target = get.targets;
    *target = (struct get_target){ .address = address, .port = check->target.port };
    parallel_get_run(&get);
    buffer_printf(result, "\"path\":\"%s\",", check->path);
    /* Browsers and HAProxy take more than the strict reader of replies does. */
    if (!target->is_answered && !(target->is_malformed && target->reply.status >= 200)) {
        write_failure(target->failure, result);
        return;
    }
    buffer_printf(result, "\"status\":%d,", target->reply.status);
    if (target->reply.status >= 400)
        write_reason(&target->reply.body, result);
}

/* Checks once, and writes the JSON object of docs/internals/gateway.md. `host` is for the header of that name. */
static void health_check_run(const struct health_check *check, const char *host, struct buffer *result)
{
    const char *address = check->target.host;
    if (socket_is_own_ipv6(address) && tcp_probe(address, (int)check->target.port, REFUSAL_WAIT_MS) == ECONNREFUSED)
        address = "127.0.0.1"; /* see twin_port in servers.h */
    buffer_printf(result, "{\"port\":%u,", check->target.port);
    if (*check->path)
        check_by_http(check, address, host, result);
    else
        write_failure(tcp_result_text(tcp_probe(address, (int)check->target.port, GATEWAY_HEALTH_TIMEOUT_MS)), result);
    json_members_end(result);
}

/* ---- /healthz, /status, /workload and the route for peers ---- */

static struct report read_report(struct status *status)
{
    LOCK_SCOPE(&status->lock);
    return status->report;
}

void status_publish(struct status *status, const struct report *report)
{
    LOCK_SCOPE(&status->lock);
    status->report = *report;
}

/* One item for all names that have the same pair. */
static void write_own_certificates(const struct sites *sites, struct buffer *text)
{
    bool is_told[GATEWAY_NAMES_MAX] = { false };
    const char *items[GATEWAY_NAMES_MAX];
    for (size_t i = 0; i < sites->name_count; i++) {
        const struct site_name *first = &sites->names[i];
        struct text_list names = { items, 0 };
        if (!first->is_own || is_told[i])
            continue;
        for (size_t k = i; k < sites->name_count; k++) {
            const struct site_name *name = &sites->names[k];
            if (name->is_own && text_is_same(name->pair, first->pair) && text_is_same(name->fault, first->fault)) {
                items[names.count++] = name->name;
                is_told[k] = true;
            }
        }
        acme_write_own_status(&names, first->pair, first->fault, text);
    }
}

bool status_publish_certificates(struct status *status, const struct settings *settings)
{
    AUTO_BUFFER struct buffer text = { 0 };
    acme_write_status(status->acme, &text);
    write_own_certificates(&settings->sites, &text);
    if (text.failed || acme_has_new_pairs(status->acme, &settings->acme))
        return false;
    LOCK_SCOPE(&status->lock);
    const struct buffer former = status->certificates;
    status->certificates = text;
    text = former;
    return true;
}

static void add_certificates(struct status *status, struct buffer *text)
{
    LOCK_SCOPE(&status->lock);
    if (status->certificates.length)
        buffer_printf(text, ",\"certificates\":[%s]", status->certificates.data);
}

static int answer_peer(struct request *request)
{
    const struct status *status = request->context;
    if (!acme_write_peer_report(status->acme, request->argument, &request->answer))
        return problem_set(&request->problem, 404, "not_found",
                           "this gateway does not manage the requested certificate");
    request->content_type = "text/plain";
    return 0;
}

static int answer_advice(struct request *request)
{
    const struct status *status = request->context;
    if (!acme_take_advice(status->acme, request->argument))
        return problem_set(&request->problem, 403, "forbidden",
                           "the request is not signed with the key that the gateways share");
    buffer_add(&request->answer, "{}");
    return 0;
}

static const struct route_traffic *find_route_without_target(const struct traffic *traffic)
{
    for (size_t i = 0; i < traffic->route_count; i++)
        if (traffic->routes[i].targets && !traffic->routes[i].working)
            return &traffic->routes[i];
    return NULL;
}

static int answer_health(struct request *request)
{
    struct report report = read_report(request->context);
    const struct route_traffic *route = find_route_without_target(&report.traffic);
    if (route)
        request_add_header(request, GATEWAY_NO_TARGET_HEADER, "%u", route->port);

    request->status = report.phase.state == STATE_SERVING ? 200 : 503;
    buffer_printf(&request->answer, "{\"state\":\"%s\"}", state_name(report.phase.state));
    return 0;
}

static int answer_status(struct request *request)
{
    struct report report = read_report(request->context);
    struct buffer *text = &request->answer;
    buffer_printf(text, "{\"state\":\"%s\",\"since_ms\":%" PRId64 ",\"message\":", state_name(report.phase.state),
                  clock_monotonic_ms() - report.phase.since_ms);
    buffer_add_string(text, *report.message ? report.message : NULL);
    if (report.lacks_http2)
        buffer_add(text, ",\"lacks_http2\":true");
    if (*report.maintenance_id)
        buffer_add_member(text, ",\"maintenance\":", report.maintenance_id);
    else
        buffer_add(text, ",\"maintenance\":false");
    buffer_add(text, ",\"routes\":[");
    for (size_t i = 0; i < report.traffic.route_count; i++) {
        const struct route_traffic *route = &report.traffic.routes[i];
        buffer_printf(text, "%s{\"port\":%u,", i ? "," : "", route->port);
        if (*route->site)
            buffer_printf(text, "\"site\":\"%s\",", route->site);
        buffer_printf(text, "\"targets\":%u,\"working\":%u,\"held\":%u}", route->targets, route->working, route->held);
    }
    buffer_add(text, "]");
    add_certificates(request->context, text);
    buffer_add(text, "}");
    return 0;
}

/* The path and the target are the file's: a caller must not reach other pages of the workload by way of this port. A
 * version that has handed over meanwhile may have ended during the check, so its successor is checked too. */
static int answer_workload(struct request *request)
{
    const char *host = request_header(request, "Host");
    struct health_check check;
    if (!host || !gateway_can_send_host(host))
        return problem_invalid(&request->problem, "Host", "expected NAME or NAME:PORT");
    do {
        check = read_report(request->context).health;
        if (!check.target.port)
            return problem_set(&request->problem, 404, "not_found",
                               "no workload health check is configured on this gateway");
        buffer_clear(&request->answer);
        health_check_run(&check, host, &request->answer);
    } while (read_report(request->context).health.target.port != check.target.port);
    return 0;
}

int status_serve(struct status *status, struct daemon *daemon, struct problem *problem)
{
    static const struct route probes[] = {
        { .method = "GET", .path = GATEWAY_CHECK_PATH, .answer = answer_health },
        { .method = "GET", .path = GATEWAY_STATUS_PATH, .answer = answer_status },
        { .method = "GET", .path = GATEWAY_HEALTH_PATH, .answer = answer_workload },
        { .method = "GET", .path = PEER_REPORT_PATH "*", .answer = answer_peer },
        { .method = "POST", .path = GATEWAY_RENEW_PATH "*", .answer = answer_advice },
        { 0 },
    };
    static const struct route *const none[] = { NULL };
    struct service_settings settings = {
        .probes = probes, .tables = none, .context = status, .spool = "", .timeout_ms = REQUEST_TIMEOUT_MS
    };
    return daemon_start_service(daemon, &settings, problem);
}
