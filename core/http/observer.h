/* observer.h - lets a trial see what providers do with an HTTP client */
#ifndef CORE_HTTP_OBSERVER_H
#define CORE_HTTP_OBSERVER_H

#include "core/http/http.h"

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

#endif
