/*
 * request.h - requests to AWS: put into words, signed, sent all at once, and the replies read
 *
 * One round trip, no retries: those are the core's. client.h has what the provider's slots use.
 */
#ifndef AWS_REQUEST_H
#define AWS_REQUEST_H

#include <json-c/json.h>
#include <stddef.h>

#include "plugins/providers/aws/api/service.h"

struct aws_request {
    const struct aws_service *service;
    const char *action;
    json_object *parameters; /* as the wire has them: {"Filter": [{"Name": …}]}; borrowed; NULL: none */
};

struct aws_reply {
    json_object *document;              /* what stands in it, {} at least; owned; NULL when there was an error */
    const char *code;                   /* AWS's own code of the error; NULL when it named none */
    int64_t date_ms;                    /* the service's clock; 0: it did not tell */
    bool was_sent;                      /* the request, as far as anybody can tell */
    struct memories_error_detail error; /* code 0: none */
};

/* The credentials with which requests are signed. */
struct aws_identity {
    const char *access_key_id;
    const char *secret_access_key;
    const char *session_token; /* or NULL */
};

struct aws_setting {
    const struct settings *settings;
    const char *region;
    int64_t clock_offset_ms;             /* what our clock lacks */
    const struct aws_identity *identity; /* NULL: nothing is signed */
};

/* Sends all, and returns when each reply has its document or its error. A code is returned, and the reason reported,
 * only when nothing could be sent. Call aws_replies_clear afterwards, also after a failure. */
int32_t aws_exchange(struct memories_call *call, const struct aws_setting *setting, const struct aws_request *requests,
                     size_t count, struct aws_reply *replies);
void aws_replies_clear(struct aws_reply *replies, size_t count);

/* AUTO_AWS_REPLY struct aws_reply reply = { 0 }; */
static inline void aws_reply_clear(struct aws_reply *reply)
{
    aws_replies_clear(reply, 1);
}
#define AUTO_AWS_REPLY __attribute__((cleanup(aws_reply_clear)))

/* Adds a filter with one value to the parameters of one of EC2's lists. 0, or MEMORIES_NO_MEMORY. */
int aws_add_filter(json_object *parameters, const char *name, const char *value);

/* Whether the request may have done what it asks for: it has, or nobody knows. */
bool aws_reply_may_have_effect(const struct aws_reply *reply);

/* ---- query.c: parameters as the form that the query protocols send ---- */

/* {"Filter": [{"Name": "a", "Value": ["b"]}]} -> "Action=…&Version=…&Filter.1.Name=a&Filter.1.Value.1=b" (EC2; the
 * other services number lists as Filter.member.1). In the call's memory; NULL when there is none. */
const char *query_body(struct memories_call *call, const struct aws_service *service, const char *action,
                       json_object *parameters, size_t *bytes);

/* ---- xml.c: the XML of the query protocols' replies, as JSON ---- */

/* Call this once in a process, before other threads use libxml2. */
void xml_init(void);

/*
 * The children of the document's element: an element with text becomes a string, one with elements an object, one with
 * elements named `item` or `member` (how these protocols write lists) an array. Namespaces and attributes are left out.
 * A list without elements is "": json_count gives 0 for it.
 * S3 repeats the element `Contents` among others: that name becomes an array.
 * NULL: it is no XML, or has a document type (no service sends one); *no_memory tells the third reason.
 */
json_object *xml_to_json(const char *text, size_t bytes, bool *no_memory);

#endif
