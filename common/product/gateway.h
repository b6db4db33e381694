/* gateway.h - what core, plugins and the program agree on about the gateway of a node (docs/operating/load-balancer.md)
 */
#ifndef COMMON_PRODUCT_GATEWAY_H
#define COMMON_PRODUCT_GATEWAY_H

#include <string.h>

#include "common/base/buffer.h"

/* The name of the program and of its package. */
#define GATEWAY_PROGRAM "memories-gateway"
#define GATEWAY_SERVICE "memories-gateway"
/* The host by which containers reach a used deployment. Its nodes' certificates have this name. */
#define GATEWAY_ROUTE_HOST "memories-route"

/* Its lines of log that begin so are about one request each. Errors and statuses quote only the others. */
#define GATEWAY_REQUEST_LINE "request "

/* A balancer checks this port; memories reads the gateway's state there. */
#define GATEWAY_CHECK_PORT 8436
#define GATEWAY_CHECK_PATH "/healthz"
#define GATEWAY_STATUS_PATH "/status"
#define GATEWAY_RENEW_PATH "/renew/" /* and then HMAC/ID/TIME (docs/internals/gateway-certificates.md) */
/* There the gateway also makes the workload's health check, which may take so long. */
#define GATEWAY_HEALTH_PATH "/workload"
#define GATEWAY_HEALTH_TIMEOUT_MS 2000

/* The Memories Server takes the gateways' connections here. They begin with the client's address (PROXY protocol). */
#define SERVER_PROXY_PORT 8435
/* Where gateways have the real ports, it leaves its own to them, and listens here. */
#define SERVER_ASIDE_PORT 8434
/* It answers 200 if it can serve notes now. */
#define SERVER_READY_PATH "/readyz"
/* What it says that it lacks if it was started without options, as it is to stand in for the one that is shipped. */
#define SERVER_WITHOUT_TOKEN "the server has no token"

/* The codes that --probe of the server and the worker prints on standard output when it fails. */
#define PROBE_REFUSED "refused"     /* nothing listens at the port */
#define PROBE_NO_ANSWER "no_answer" /* the program hangs */
#define PROBE_UNHEALTHY "unhealthy" /* it answers with an error */
#define PROBE_NO_TARGET "no_target" /* from --targets of a node's gateway: no target of some route works */

/* In a node gateway's answer to its health check: the port of such a route. */
#define GATEWAY_NO_TARGET_HEADER "Memories-No-Target"

/* The key of a configuration for the maintenance page (operations/record/maintenance.h), the limit of a user's page,
 * and the end of the header Proxy-Status with which gateways send the page. */
#define MAINTENANCE_KEY "maintenance_page"
#define MAINTENANCE_PAGE_BYTES_MAX 65536
#define MAINTENANCE_DETAILS "details=\"maintenance\""

/* For a provider that does not say how long its balancer needs to follow a check. */
#define GATEWAY_DRAIN_S 30

/* Beside a program that has the port itself, a gateway takes BASE + port % SPAN if that is free. These lie below the
 * ports that Linux gives to outgoing connections. */
#define GATEWAY_PORT_BASE 20000
#define GATEWAY_PORT_SPAN 10000

/* The firewall's rule for a balanced port has this name, and the port behind it. */
#define GATEWAY_RULE_PREFIX "memories-port-"

#define GATEWAY_ROUTES_MAX 16 /* of ports */
#define GATEWAY_SITES_MAX 32
#define GATEWAY_NAMES_MAX 100 /* different ones, of all sites */
#define GATEWAY_NAME_BYTES_MAX 253
#define GATEWAY_PATH_BYTES_MAX 255

#define GATEWAY_ALPHANUMERICS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

/* Whether a gateway can ask its targets for this path. It goes into HAProxy's file as it is. */
static inline bool gateway_can_check(const char *path)
{
    size_t bytes = strspn(path, GATEWAY_ALPHANUMERICS "/._~?=&-");
    return *path == '/' && !path[bytes] && bytes <= GATEWAY_PATH_BYTES_MAX;
}

/* Likewise, for the header Host of a check. */
static inline bool gateway_can_send_host(const char *host)
{
    size_t bytes = strspn(host, GATEWAY_ALPHANUMERICS "._:[]-");
    return bytes && !host[bytes] && bytes < GATEWAY_NAME_BYTES_MAX + sizeof ":65535";
}

/* Likewise, for the path of a site. */
static inline bool gateway_can_route(const char *path)
{
    size_t bytes = strspn(path, GATEWAY_ALPHANUMERICS "/._~%@:+=-");
    return *path == '/' && !path[bytes] && bytes <= GATEWAY_PATH_BYTES_MAX;
}

#define GATEWAY_STEP_BYTES_MAX 1024

/* Begins a check of steps in a backend of HAProxy. The default of its servers is TLS: GATEWAY_PRIMARY_CHECKS. */
static inline void gateway_begin_steps(struct buffer *rules, unsigned port, bool has_tls)
{
    buffer_printf(rules, "    option tcp-check\n    tcp-check connect%s port %u linger\n", has_tls ? " default" : "",
                  port);
}

/* Adds the step {verb: value}, as digits, which HAProxy can't take for anything else. False: it is not a step. */
static inline bool gateway_add_step(struct buffer *rules, const char *verb, const char *value)
{
    bool sends = !strcmp(verb, "send") || !strcmp(verb, "send_hex"), is_hex = strstr(verb, "_hex");
    size_t length = value ? strlen(value) : 0;
    if ((!sends && strcmp(verb, "expect") && strcmp(verb, "expect_hex")) || !length ||
        length > GATEWAY_STEP_BYTES_MAX || (is_hex && (length % 2 || value[strspn(value, "0123456789abcdefABCDEF")])))
        return false;
    buffer_add(rules, sends ? "    tcp-check send-binary " : "    tcp-check expect binary ");
    for (; *value; value++)
        buffer_printf(rules, is_hex ? "%c" : "%02x", (unsigned char)*value);
    buffer_add(rules, "\n");
    return true;
}

/* HAProxy's options for a server whose failure, and whose return, is to be seen at once. */
#define GATEWAY_CHECKS "check fastinter 250ms rise 1 observe layer4 error-limit 1"

/* Further options for a server that is used while it is the primary. It loses all its connections when it is taken
 * out, so only its checks decide that. `inter` also limits a check's TLS handshake, for which a busy primary may need
 * more than a second. */
#define GATEWAY_PRIMARY_CHECKS \
    "inter 3s downinter 500ms fall 3 on-error fastinter on-marked-down shutdown-sessions check-ssl verify none"

#endif
