/* memories/kit/http.h - requests to a service's API, and to a deployment's own nodes */
#ifndef MEMORIES_KIT_HTTP_H
#define MEMORIES_KIT_HTTP_H

#include <stddef.h>
#include <stdint.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* host->http, unless memory has run out in this slot. */
int32_t memories_kit_plugin_http(struct memories_call *call, const struct memories_http_request *const *requests,
                                 size_t count, const struct memories_http_response **responses);

/* "address:port", with brackets round an IPv6 address; NULL for no address or no memory. */
const char *memories_kit_http_authority(struct memories_call *call, const char *address, int port);

/* A request to the node at `connect`, from memories_kit_http_authority: GET without a body, POST of JSON with one. It
 * has a short time limit, since no slot may hang on a dead node. Over https the deployment's own identity is used. */
struct memories_http_request memories_kit_http_node_request(const char *url, const char *connect, const char *body);
/* The same for a protocol that is not HTTP: sends `count` bytes. The answer is complete when it has the text `until`,
 * or for NULL when the node closes the connection. For TLS, set the request's url to tls://NODE and its identity. */
struct memories_http_request memories_kit_tcp_node_request(struct memories_call *call, const char *connect,
                                                           const char *bytes, size_t count, const char *until);
/* Sends such requests all at once. A `url` or `connect` that is NULL is reported as a failed allocation. */
int32_t memories_kit_http_send_all(struct memories_call *call, const struct memories_http_request *requests,
                                   size_t count, const struct memories_http_response **responses);

/* Why there is no usable answer: the transport's reason, or the status with what the body says. */
const char *memories_kit_http_problem(struct memories_call *call, const struct memories_http_response *response);

/* The value of a header, borrowed; its name in lower case, as the host has them. NULL: there is none. */
const char *memories_kit_header_find(const struct memories_http_response *response, const char *name);
/* How long the server wants to be left alone, which it says in seconds or as a date; some of Microsoft's services say
 * it in milliseconds, in a header of their own. 0: it does not say. */
uint32_t memories_kit_header_retry_after_ms(const struct memories_http_response *response);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(plugin_http);
MEMORIES_KIT_SHORT_NAME(http_authority);
MEMORIES_KIT_SHORT_NAME(http_node_request);
MEMORIES_KIT_SHORT_NAME(tcp_node_request);
MEMORIES_KIT_SHORT_NAME(http_send_all);
MEMORIES_KIT_SHORT_NAME(http_problem);
MEMORIES_KIT_SHORT_NAME(header_find);
MEMORIES_KIT_SHORT_NAME(header_retry_after_ms);
#endif

MEMORIES_END_DECLS

#endif
