/* transfer.h - one request and its answer, in curl's terms; it knows nothing of threads or of other transfers */
#ifndef CORE_HTTP_TRANSFER_H
#define CORE_HTTP_TRANSFER_H

#include "common/base/buffer.h"
#include "core/http/curl.h"
#include "core/http/http.h"

/* ---- route.c: the way of one request: directly, or as a router tells ---- */

struct route {
    enum http_manner manner;
    bool is_plain_get, is_exchange; /* the latter of bytes, by tcp:// or tls:// */
    char address[64];               /* where the request connects to; empty if that can't be an IP address */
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

/* ---- transfer.c ---- */

struct transfer {
    CURL *easy;
    struct memories_http_response *response;
    struct route route;
    bool only_connects; /* it is over when it has a connection of its own */
    struct curl_slist *headers;
    struct curl_slist *connect_to;
    const struct memories_http_request *request; /* borrowed: the caller waits until the transfer is finished */
    size_t sent_bytes;                           /* how much of the request's body was sent */
    struct buffer body;
    struct buffer header_lines; /* the lines, each with a NUL */
    size_t header_count;
    size_t max_bytes;
    bool too_large;
    bool refused;    /* the request's on_body did not accept the answer */
    bool broken_off; /* the request's next_body has failed */
    long timeout_ms;
    char words[CURL_ERROR_SIZE];
    /* These belong to the client (http.c). */
    int64_t deadline_ms; /* of an exchange, from when it has its connection; else 0 */
    struct batch *batch;
    struct transfer *next, *previous; /* previous is only used in `active` */
};

/* Creates `easy` for the request, unless that is a probe without a proxy. The transfer is zeroed but for `response`,
 * `route`, `only_connects` and the client's members. */
int transfer_set_up(struct transfer *transfer, const struct memories_http_request *request,
                    const struct http_identity *identity, memories_error **error);
/* Fills `response` when curl has ended the transfer with `result`, or when it is cancelled. */
void transfer_fill_response(struct transfer *transfer, CURLcode result, bool cancelled);
/* Frees all but the response, also after a set-up that has failed. */
void transfer_clear(struct transfer *transfer);
/* exchange.c: sends and reads as far as that needs no waiting. CURLE_AGAIN: call it again after *wait. */
CURLcode exchange_advance(struct transfer *transfer, struct curl_waitfd *wait);

/* ---- sockets.c: keeps programs that the host program starts from inheriting libcurl's sockets ----
 *
 * The libcurl of Debian 12 creates its sockets without FD_CLOEXEC. A program that is started meanwhile would keep
 * connections to nodes open, and with them the deployment's sessions. */

/* Makes a transfer open its sockets with FD_CLOEXEC. */
void sockets_guard_transfer(CURL *easy);

/* Sets FD_CLOEXEC for the two sockets by which the handle wakes itself. To be called before the handle is used. */
void sockets_guard_multi(CURLM *multi);

#endif
