/* route.h - the way of one request: directly, or as a router tells */
#ifndef CORE_HTTP_ROUTE_H
#define CORE_HTTP_ROUTE_H

#include <stdbool.h>

#include "core/http/router.h"

struct route {
    enum http_manner manner;
    bool is_plain_get;
    char address[64]; /* where the request connects to; empty if that can't be an IP address */
    int port;
    char *proxy; /* to be freed; NULL: directly */
};

/* router: may be NULL. Needs libcurl to be loaded. */
int route_choose(struct route *route, const struct memories_http_request *request, struct http_router *router,
                 memories_error **error);
/* The text for CURLOPT_CONNECT_TO, "::HOST:PORT", from a request's connect_to. The caller frees it. */
char *route_connect_rule(const char *connect_to);
/* Answers a probe that has no proxy, and blocks meanwhile. */
void route_probe(const struct route *route, uint32_t timeout_ms, struct memories_http_response *response);
/* Corrects the response of a request that has gone through the proxy: libcurl knows only of that one. */
void route_explain(const struct route *route, struct http_router *router, struct memories_http_response *response);

#endif
