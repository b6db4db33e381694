/*
 * http.h - HTTP for the core and, through the table of services, for plugins
 *
 * Each client has one thread with a curl multi handle. All callers share its connections, which are kept open, and each
 * waits for its own answers. Certificates are always checked. The size of replies is limited.
 */
#ifndef CORE_HTTP_HTTP_H
#define CORE_HTTP_HTTP_H

#include <json-c/json.h>
#include <stdatomic.h>
#include <stdint.h>

#include <memories/memories.h>

/* ---- Leads requests to some addresses through a proxy ---- */

enum http_manner {
    HTTP_PLAIN,
    HTTP_EAGER, /* its first bytes change nothing, so the proxy may take them before it has a connection: TLS, a GET */
    HTTP_PROBE, /* tcp:// without bytes. The proxy grants the connection once the program reacts to its end */
};

/* The client calls these in the thread of its caller. */
struct http_router {
    /* Sets *proxy to a new URL for libcurl, unless the address is reached directly. */
    int (*choose)(struct http_router *router, const char *address, enum http_manner manner, char **proxy,
                  memories_error **error);
    /* Waits until the way is set up, which does not count against the time limits of requests. */
    void (*await)(struct http_router *router, const char *address, const atomic_int *cancel);
    /* Why there was no connection, as a new string; NULL if the router knows of nothing. Sets *error_number if the far
     * end has reported an errno value. */
    char *(*explain)(struct http_router *router, const char *address, int port, int *error_number);
};

/* ---- http.c ---- */

/* The time limit of a request that names none. */
#define HTTP_TIMEOUT_MS 30000

struct http_client;

/* The certificates for the identity "deployment": PEM texts, borrowed until http_client_free. */
struct http_identity {
    const char *ca_certificate;
    const char *certificate;
    const char *key;
};

struct http_client *http_client_new(memories_error **error);
void http_client_free(struct http_client *client);
/* How many connections a client keeps open at most. */
size_t http_connections_max(void);

/* The answers. To be freed with http_responses_free. */
struct http_responses {
    struct memories_http_response *items;
    size_t count;
};

/* Sends all requests at the same time. Waits until each is answered or has failed, or until *cancel is not 0
 * (MEMORIES_CANCELLED). router: NULL if all go directly. identity: NULL if no request needs it. */
int http_send(struct http_client *client, struct http_router *router,
              const struct memories_http_request *const *requests, size_t count, const struct http_identity *identity,
              const atomic_int *cancel, struct http_responses *responses, memories_error **error);
/* The same, but it only opens a new TCP connection to each "HOST:PORT" of an array, and closes it. No proxy but the
 * router's is used. Where that has worked, the response's error_code is 0. */
int http_connect(struct http_client *client, struct http_router *router, json_object *endpoints, uint32_t timeout_ms,
                 const atomic_int *cancel, struct http_responses *responses, memories_error **error);
void http_responses_free(struct http_responses *responses);

/* ---- Lets a trial see what providers do with an HTTP client ---- */

/* The loader calls these, from any thread. */
struct http_observer {
    /* A request has been answered or has failed. began_ms: of clock_monotonic_ms. */
    void (*on_exchange)(struct http_observer *observer, const struct memories_call *call,
                        const struct memories_http_request *request, const struct memories_http_response *response,
                        int64_t began_ms);
    /* A slot has returned this code. */
    void (*on_return)(struct http_observer *observer, const struct memories_call *call, int32_t code);
};

/* Not while a slot runs. observer: borrowed; NULL: none. */
void http_set_observer(struct http_client *client, struct http_observer *observer);
/* NULL if it has none, and for NULL. */
struct http_observer *http_observer(const struct http_client *client);

/* ---- The time in the answers of services ---- */

/* The Date of an answer (RFC 9110, 6.6.1) in ms since 1970. 0 if the answer has none, comes from a cache, or comes from
 * a server that has not proved its identity by TLS. Only this machine is believed without TLS. */
int64_t http_date_ms(const struct memories_http_request *request, const struct memories_http_response *response);

#endif
