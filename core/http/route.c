/* route.c - the way of one request, see transfer.h */
#include "core/http/transfer.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/tcp.h"
#include "common/base/text.h"

#define PROBE_ANSWERED 200

/* The parts of "10.0.0.1", "10.0.0.1:2379", "fd00::1", "[fd00::1]" or "[fd00::1]:2379". */
struct endpoint {
    const char *host; /* without brackets, and without a NUL */
    int host_bytes;
    bool is_ipv6;
    const char *port; /* empty: it has none */
};

static struct endpoint split_endpoint(const char *text)
{
    bool is_ipv6 = *text == '[' || strchr(text, ':') != strrchr(text, ':');
    const char *host = text + (*text == '['), *end = host + strcspn(host, is_ipv6 ? "]" : ":");
    const char *colon = strchr(end, ':');
    return (struct endpoint){ host, (int)(end - host), is_ipv6, colon ? colon + 1 : "" };
}

char *route_connect_rule(const char *connect_to)
{
    struct endpoint to = split_endpoint(connect_to);
    return text_format(to.is_ipv6 ? "::[%.*s]:%s" : "::%.*s:%s", to.host_bytes, to.host, to.port);
}

/* Without a port, the route's stays. */
static void take_endpoint(struct route *route, const char *text)
{
    struct endpoint to = split_endpoint(text);
    bool fits = to.host_bytes < (int)sizeof route->address;
    snprintf(route->address, sizeof route->address, "%.*s", fits ? to.host_bytes : 0, to.host);
    if (*to.port)
        route->port = (int)strtol(to.port, NULL, 10);
}

static void take_url(struct route *route, const char *url)
{
    CURLU *parsed = curl.url();
    char *host = NULL, *port = NULL;
    if (parsed && !curl.url_set(parsed, CURLUPART_URL, url, CURLU_NON_SUPPORT_SCHEME) &&
        !curl.url_get(parsed, CURLUPART_HOST, &host, 0) &&
        !curl.url_get(parsed, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT)) {
        take_endpoint(route, host);
        route->port = (int)strtol(port, NULL, 10);
    }
    curl.free(host);
    curl.free(port);
    curl.url_cleanup(parsed);
}

int route_choose(struct route *route, const struct memories_http_request *request, struct http_router *router,
                 memories_error **error)
{
    bool is_tcp = text_begins_with(request->url, "tcp://"), has_tls = text_begins_with(request->url, "https://");
    bool is_exchange =
        is_tcp ? request->body_bytes || tcp_has_end(request->headers) : text_begins_with(request->url, "tls://");
    bool is_get = !is_exchange && text_equals(request->method, "GET");
    *route = (struct route){ .is_plain_get = is_get && !has_tls, .is_exchange = is_exchange };
    route->manner = is_tcp && !is_exchange ? HTTP_PROBE : has_tls || is_get ? HTTP_EAGER : HTTP_PLAIN;
    if (request->unix_socket || (!router && route->manner != HTTP_PROBE))
        return 0;
    take_url(route, request->url);
    if (request->connect_to)
        take_endpoint(route, request->connect_to);
    return router ? router->choose(router, route->address, route->manner, &route->proxy, error) : 0;
}

/* text: taken over. */
static void set_error(struct memories_http_response *response, char *text)
{
    free((void *)(uintptr_t)response->error);
    response->error = text;
}

/* Reports an errno value in the headers of a failed response, which has none yet. */
static void set_failure_headers(struct memories_http_response *response, int error_number)
{
    char **headers = calloc(2, sizeof *headers);
    if (headers && error_number == ECONNREFUSED)
        headers[0] = strdup(TCP_REFUSED_HEADER);
    response->headers = (const char *const *)headers;
}

void route_probe(const struct route *route, uint32_t timeout_ms, struct memories_http_response *response)
{
    int result = tcp_probe(route->address, route->port, (int)timeout_ms);
    if (result == TCP_ANSWERED) {
        response->status = PROBE_ANSWERED;
        return;
    }

    bool is_late = result == TCP_SILENT || result == ETIMEDOUT;
    response->error_code = is_late ? MEMORIES_TIMEOUT : MEMORIES_TRANSIENT;
    set_error(response, strdup(tcp_result_text(result)));
    set_failure_headers(response, result);
}

void route_explain(const struct route *route, struct http_router *router, struct memories_http_response *response)
{
    bool is_probe = route->manner == HTTP_PROBE, is_late = response->error_code == MEMORIES_TIMEOUT;
    if (is_probe && !response->error_code)
        response->status = PROBE_ANSWERED;
    if (!is_late && response->error_code != MEMORIES_TRANSIENT)
        return;

    /* A refusal takes no time, so one that is known then belongs to an earlier request. */
    bool may_be_refused = !is_late && (!response->sent || route->is_plain_get);
    int error_number = 0;
    AUTO_FREE char *reason = router->explain(router, route->address, may_be_refused ? route->port : 0, &error_number);
    response->sent &= !(reason && route->is_plain_get); /* only the proxy has got it */
    set_failure_headers(response, error_number);

    if (reason && (is_probe || response->sent))
        set_error(response, STEAL(reason));
    else if (reason)
        set_error(response, text_format("Failed to connect to %s port %d: %s", route->address, route->port, reason));
    else if (is_probe && is_late)
        set_error(response, strdup(tcp_result_text(TCP_SILENT)));
}
