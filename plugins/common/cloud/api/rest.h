/*
 * rest.h - requests with JSON to a cloud's REST APIs: sent all at once, and the replies read
 *
 * One round trip, no retries: those are the core's. Where a service is, who asks, and what it says of an error is in
 * `struct rest_api`, which a provider fills in.
 */
#ifndef PLUGINS_COMMON_CLOUD_REST_H
#define PLUGINS_COMMON_CLOUD_REST_H

#include <json-c/json.h>

#include "plugins/common/cloud/api/reason.h"
#include "sdk/kit/plugin.h"

struct rest_request {
    int service;         /* one of the provider's own numbers */
    const char *method;  /* "GET", "HEAD", "PUT", "PATCH", "POST", "DELETE" */
    const char *path;    /* as the provider's services have it, with its query by url_query; NULL: no memory */
    json_object *body;   /* borrowed; NULL: none */
    const char *etag;    /* If-Match, so that no change of somebody else is undone; or NULL */
    uint32_t timeout_ms; /* 0: a minute, or what the provider has for this one */
};

struct rest_reply {
    json_object *document;              /* what stands in it, {} at least; owned; NULL when there was an error */
    int32_t status;                     /* HTTP's; 0: no answer */
    const char *poll;                   /* where to ask for the end of a change that goes on; NULL: it has ended */
    uint32_t poll_after_ms;             /* the cloud's wish, or 0 */
    const char *challenge;              /* the header WWW-Authenticate of a refusal; or NULL */
    unsigned reason;                    /* the kind of its error (reason.h) */
    bool was_sent;                      /* the request, as far as anybody can tell */
    struct memories_error_detail error; /* code 0: none. `effect` is set when it may have changed something */
};

#define REST_HEADERS_MAX 7

/* One request on its way: what http gets, and the texts it points to. */
struct rest_message {
    struct memories_http_request http;
    const char *headers[REST_HEADERS_MAX + 1];
    size_t header_count;
    bool failed; /* for want of memory */
};
/* line: in the call's memory, or static; NULL: no memory. */
void rest_add_header(struct rest_message *message, const char *line);

/* The parts of a REST exchange that differ between clouds. `setting` is the argument of rest_exchange, with the
 * caller's credentials. */
struct rest_api {
    /* The whole URL; NULL: the reply has the error of a request that can't be sent, or the code was reported. */
    int32_t (*locate)(struct memories_call *call, const void *setting, const struct rest_request *request,
                      const char **url, struct rest_reply *reply);
    /* The header with the token, and whatever else this request needs. */
    void (*authorize)(struct rest_message *message, struct memories_call *call, const void *setting,
                      const struct rest_request *request);
    /* An object; NULL: it can't be read. */
    json_object *(*parse)(const struct memories_http_response *response);
    /* The error of a refusal, and its reason. what: "PUT … was refused". */
    struct memories_error_detail (*explain)(struct memories_call *call, const void *setting,
                                            const struct rest_request *request, const char *what, json_object *document,
                                            struct rest_reply *reply);
    /* Whether the change goes on, or has failed after all. NULL: documents tell it. */
    void (*follow)(struct memories_call *call, const void *setting, const struct rest_request *request, const char *url,
                   const struct memories_http_response *response, struct rest_reply *reply);
};

/* The document of a response, {} for an empty one; NULL: it is not a JSON object. */
json_object *rest_parse(const struct memories_http_response *response);

/* Sends all, and returns when each reply has its document or its error. A code is returned, and the reason reported,
 * only when nothing could be sent. Call rest_replies_clear afterwards, also after a failure. */
int32_t rest_exchange(struct memories_call *call, const struct rest_api *api, const void *setting,
                      const struct rest_request *requests, size_t count, struct rest_reply *replies);
/* Reads what came for one request, for providers that send several in one. */
void rest_read(struct memories_call *call, const struct rest_api *api, const void *setting,
               const struct rest_request *request, const char *url, const struct memories_http_response *response,
               struct rest_reply *reply);
/* Sends again those that were refused for their token (HTTP status 401), and so had no effect; `setting` has another.
 */
int32_t rest_repeat_refused(struct memories_call *call, const struct rest_api *api, const void *setting,
                            const struct rest_request *requests, size_t count, struct rest_reply *replies);
bool rest_is_refused(const struct rest_reply *reply);
void rest_replies_clear(struct rest_reply *replies, size_t count);
static inline void rest_reply_clear(struct rest_reply *reply)
{
    rest_replies_clear(reply, 1);
}
#define AUTO_REPLY __attribute__((cleanup(rest_reply_clear)))

/* The name of an object: the last part of its id or link, which may be NULL. Borrowed. */
const char *rest_name(const char *link);

/* An error of a request that this side has. how: "was not sent". */
struct memories_error_detail rest_error(struct memories_call *call, const struct rest_request *request, int32_t code,
                                        const char *how);
struct memories_error_detail rest_out_of_memory(void);

/* Whether the request may have done what it asks for: it has, or nobody knows. */
bool rest_reply_may_have_effect(const struct rest_reply *reply);

#endif
