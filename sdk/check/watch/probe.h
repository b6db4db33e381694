/*
 * probe.h - stands between the core and the plugin during a check: a decorator, and a table of services of its own
 *
 * There is one for the process, and only for the plugin that is checked. Its settings are changed between calls.
 */
#ifndef SDK_CHECK_PROBE_H
#define SDK_CHECK_PROBE_H

#include <json-c/json.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/memories.h>
#include <memories/plugin.h>

/* What happens with the plugin's HTTP requests and commands. Those of a topology go to nodes that do not exist, and are
 * never sent.
 */
enum probe_http {
    PROBE_HTTP_REAL, /* a provider's requests are sent; those of a topology end as unreachable, unless it is live */
    PROBE_HTTP_UNREACHABLE,
    PROBE_HTTP_EMPTY,        /* 200, without a body */
    PROBE_HTTP_RUBBISH,      /* 200, with a body that ends in the middle */
    PROBE_HTTP_ERROR,        /* 500; commands end with 1, as for the next five */
    PROBE_HTTP_UNAVAILABLE,  /* 503 */
    PROBE_HTTP_DENIED,       /* 403 */
    PROBE_HTTP_NOT_FOUND,    /* 404 */
    PROBE_HTTP_UNAUTHORIZED, /* 401 */
    PROBE_HTTP_THROTTLED,    /* 429 */
    PROBE_HTTP_TIMEOUT,
    PROBE_HTTP_LOST, /* a timeout after the request was sent */
    PROBE_HTTP_OK,   /* 200, with an empty object */
};
/* The body, or the output, with PROBE_HTTP_ERROR. */
#define PROBE_ERROR_BODY "oops"
/* For findings: "requests time out". */
const char *probe_http_text(enum probe_http way);

struct probe {
    bool lend;       /* everything that a call gets disappears when it has returned */
    bool old_core;   /* set before loading: the table is that of the oldest core that the plugin accepts */
    bool new_thread; /* each call comes from a new thread */
    unsigned meet;   /* how many threads wait for each other, for a moment, in each function of the host; 0: none */
    size_t fail_allocation; /* the number of the allocation in a call that fails, from 1; 0: none */
    size_t cancel_at;       /* *cancel is set at this question of the plugin whether it has to stop, from 1; 0: never */
    atomic_int *cancel;
    enum probe_http http;
    json_object *only_node; /* as in a request: `http` is for this node, and PROBE_HTTP_OK for others; or NULL */
    bool spares_node;       /* the other way round: `http` is for all but only_node */
    bool is_live;           /* the topology has real nodes: requests that would succeed are sent */
    size_t good_rounds;     /* so many batches of requests succeed before `http` applies */
    bool sends_nonsense;    /* the requests are not the core's, so the answers are not held to their schemas */
    bool no_files;          /* the plugin can open none */
    bool no_secrets;        /* host->secret finds none */
    /* Sees each request with its response. False: the plugin gets PROBE_HTTP_LOST instead. May be NULL. */
    bool (*on_exchange)(const struct memories_http_request *request, const struct memories_http_response *response);
    /* Sees each command beforehand. False: it is not run, and ends as with PROBE_HTTP_UNREACHABLE. May be NULL. */
    bool (*on_command)(const struct memories_command *command);
};
extern struct probe probe;

/* What the plugin has done since probe_reset_counts. */
struct probe_counts {
    size_t allocations; /* in the last call */
    size_t questions;   /* how often it has asked whether it has to stop */
    size_t clock_reads;
    size_t requests, failed_requests; /* commands count too */
    size_t rounds;                    /* batches of them */
    size_t secrets;
    size_t logins; /* commands on nodes */
    size_t streamed_bytes;
};
struct probe_counts probe_counts(void);
void probe_reset_counts(void);

/* To be called once, before the plugin is loaded. */
int probe_install(const char *file, memories_error **error);

#endif
