/*
 * bucket.h - the slot `objects` on a cloud's object storage
 *
 * A provider puts each verb into one HTTP request and reads the response: `struct bucket_ops`, in its cloud_ops. The
 * rest is here: the slot's documents, sending side by side, and files in parts. Its instance has the address in
 * cloud->bucket, from before cloud_ops.init.
 */
#ifndef PLUGINS_COMMON_CLOUD_BUCKET_H
#define PLUGINS_COMMON_CLOUD_BUCKET_H

#include "plugins/common/cloud/objects/objects.h"

enum bucket_verb {
    BUCKET_CREATE, /* `body`, if the key is absent */
    BUCKET_PUT,    /* `body`, in any case */
    BUCKET_GET,    /* the message comes with a header Range if only a part is wanted */
    BUCKET_LIST,   /* `limit` keys that begin with `key`, from `cursor`. Token: the next cursor, if there is more */
    BUCKET_DELETE,

    /* An upload in parts. They have one size, a multiple of 1 MiB, but for the last; there are 10,000 at most. */
    BUCKET_BEGIN,    /* token: the upload's id */
    BUCKET_PUT_PART, /* `body` is number `part`, at `offset`. Token: its receipt */
    BUCKET_FINISH,   /* the parts become the object */
    BUCKET_CONFIRM,  /* after FINISH found the id ABSENT: DONE if the object has the upload's mark, or else ABSENT */
    BUCKET_ABORT,    /* only the upload's id is set */
};

enum bucket_outcome {
    BUCKET_FAILED, /* with `error`. TRANSIENT, THROTTLED and TIMEOUT may pass */
    BUCKET_DONE,
    BUCKET_EXISTS, /* CREATE */
    BUCKET_ABSENT, /* the object or the upload; never the bucket */
};

#define BUCKET_MARK_LENGTH 32

struct bucket_upload {
    const char *id;
    char mark[BUCKET_MARK_LENGTH + 1]; /* random hexadecimal digits */
    int64_t bytes;
    size_t part_count;
    json_object *receipts; /* of the parts so far; "" where the service gives none */
};

#define BUCKET_HEADERS_MAX 12

/* A request as HTTP has it. Texts are static or in the call's memory. */
struct bucket_message {
    const char *method; /* NULL: this service needs no such request, so it is DONE */
    const char *url;
    const char *headers[BUCKET_HEADERS_MAX + 1];
    size_t header_count;
    const char *body; /* the request's, unless the provider gives another */
    size_t body_bytes;
    /* The provider's note of the credentials, for `correct`. It comes as that of the message before, if they are sent
     * together: credentials near their end would otherwise be fetched again for each. */
    const void *signer;
};

struct bucket_request {
    enum bucket_verb verb;
    const char *key; /* with the address's prefix, not quoted */
    const char *body;
    size_t body_bytes;
    int limit;
    const char *cursor; /* NULL: from the first */
    bool lists_all;     /* also keys that the slot has no name for; a name is then what follows `key` */
    const struct bucket_upload *upload;
    size_t part; /* from 1 */
    int64_t offset;
    size_t range_bytes; /* GET: so many from `offset`; 0: all */
    bool is_file;       /* it may take any time, as long as data flow */

    struct bucket_message message;

    /* The answer. Texts are in the call's memory. */
    struct memories_http_response response;
    enum bucket_outcome outcome;
    struct memories_error_detail error;
    const char *reason; /* the service's name for the error, for `correct` */
    const char *token;
    json_object *listed; /* the caller's array, for bucket_add_listed */
};

/* A lack of the call's memory need not be checked in these: nothing is sent after it, and no result is given. What
 * they return is reported, and ends the slot. */
struct bucket_ops {
    const char *scheme;
    const char *const *options; /* see bucket_address_parse */
    bool needs_parts_in_order;  /* one after the other */
    bool may_take_few_parts;    /* the service may be one that allows only 1,000 */
    bool keeps_unfinished;      /* uploads, and bills their parts, until they are aborted */
    /* Fills in request->message, with credentials. */
    int32_t (*compose)(struct cloud *cloud, struct memories_call *call, struct bucket_request *request);
    /* Reads request->response. The request comes as DONE for a status of 2xx, or else as FAILED with the error that
     * the status alone stands for; give that a better code, cause and hint. */
    int32_t (*read)(struct cloud *cloud, struct memories_call *call, struct bucket_request *request);
    /* After a refusal that does not pass by itself: renews a token, or learns the time or the region. With
     * *is_corrected, all refused requests are sent again. */
    int32_t (*correct)(struct cloud *cloud, struct memories_call *call, const struct bucket_request *request,
                       bool *is_corrected);
};

/* For struct memories_provider_ops. */
int32_t bucket_slot(void *instance, struct memories_call *call, const char *request);

/* ---- For bucket_ops ---- */

/* line: "Name: value"; NULL after a lack of memory. */
void bucket_add_header(struct bucket_message *message, const char *line);
/* Percent-encoded, but for the characters in `kept`; "" after a lack of memory. */
const char *bucket_quote(struct memories_call *call, const char *text, const char *kept);

/* Makes the request FAILED. */
void bucket_fail(struct bucket_request *request, int32_t code, const char *cause);
/* The same, for a response that lacks what the verb needs; that may pass. */
void bucket_fail_unreadable(struct bucket_request *request);

/* An entry of a list, as the service has it. */
struct bucket_listed {
    const char *key;
    const char *bytes; /* decimal */
    int64_t modified_ms;
};
/* Leaves out what is somebody else's. An entry that lacks something makes the request fail. */
void bucket_add_listed(const struct cloud *cloud, struct bucket_request *request, struct bucket_listed listed);

#endif
