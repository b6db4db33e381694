/* service.h - serves tables of routes on a socket, with a thread for each connection */
#ifndef COMMON_SERVICE_HTTP_SERVICE_H
#define COMMON_SERVICE_HTTP_SERVICE_H

#include "common/service/http/request.h"
#include "common/service/http/tokens.h"

/* Requests at one time. A gateway has to queue further ones. */
#define SERVICE_REQUESTS_MAX 256u

/* The most that all requests together hold in memory. */
struct service_memory {
    size_t body_bytes, answer_bytes;
};

/* What it points to has to last as long as the service. */
struct service_settings {
    /* Routes for monitors. They answer whatever the Host, Origin, query and body are. */
    const struct route *probes;
    const struct route *const *tables; /* all others; the last one is NULL */
    void *context;
    const struct tokens *tokens;
    bool is_behind_gateway;  /* nobody else can connect, so X-Forwarded-Proto is true */
    bool takes_plain_tokens; /* from other addresses than loopback too */
    bool is_relayed;         /* its clients are servers, so BASE_URL_HEADER is true */
    bool is_private;         /* it listens on loopback, for this machine's programs and its own page alone */
    const char *spool;       /* the directory for bulk bodies */
    int64_t timeout_ms;      /* for a request to arrive; for a large body, for each step of progress */
    struct service_memory (*memory)(void); /* lowers the service's own bounds; or NULL */
};

struct service;

/* Takes the socket, which listens. */
int service_start(const struct service_settings *settings, int listener, struct service **service,
                  struct problem *problem);

/* Ends the connections of clients that are too slow. Returns in how many milliseconds it has to be called again. */
int64_t service_enforce_deadlines(struct service *service);

/* Whether a request has begun to arrive, and is not answered yet. */
bool service_has_requests(struct service *service);

/* Gives the requests that have arrived a moment to be answered, closes all connections, and waits for the routes. */
void service_stop(struct service *service);

#endif
