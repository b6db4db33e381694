/* health.c - the workload's health check, see status.h */
#include "node/ingress/status.h"

#include <errno.h>
#include <string.h>

#include "common/base/tcp.h"
#include "common/base/text.h"
#include "common/service/json/json_value.h"
#include "common/service/program/sockets.h"
#include "node/acme/parallel_get.h"

#define BODY_READ_MAX (64 << 10)
#define REFUSAL_WAIT_MS 50 /* the node's own kernel refuses at once */

/* Of a body, only the reason that it gives for a failure leaves the node. */
static void write_reason(const struct buffer *body, struct buffer *result)
{
    struct json_member members[] = { { .name = "error" }, { .name = "message" }, { 0 } };
    struct problem ignored;
    if (!body->length || json_members_take((struct json_span){ body->data, body->length }, members, NULL, &ignored))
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

void health_check_run(const struct health_check *check, const char *host, struct buffer *result)
{
    const char *address = check->target.host;
    if (socket_is_own_ipv6(address) &&
        text_equals(tcp_problem(address, (int)check->target.port, REFUSAL_WAIT_MS), strerrordesc_np(ECONNREFUSED)))
        address = "127.0.0.1"; /* see twin_port in servers.h */
    buffer_printf(result, "{\"port\":%u,", check->target.port);
    if (*check->path)
        check_by_http(check, address, host, result);
    else
        write_failure(tcp_problem(address, (int)check->target.port, GATEWAY_HEALTH_TIMEOUT_MS), result);
    json_members_end(result);
}
