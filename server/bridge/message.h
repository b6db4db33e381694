/* message.h - the little that the bridge reads and writes of JSON-RPC. Judging a message is left to the server. */
#ifndef SERVER_BRIDGE_MESSAGE_H
#define SERVER_BRIDGE_MESSAGE_H

#include "common/base/buffer.h"
#include "common/service/json/json_value.h"

/* The value of a member; NULL unless it is a string. */
const char *message_text(struct json_span object, const char *name, struct arena *arena);

/* Whether it is a response or a batch of them, and not the refusal of a gateway or a proxy. */
bool message_is_response(struct json_span message);

/* Adds an error as the response to a request, or to each of a batch. A notification gets none. */
void message_add_failure(struct buffer *response, struct json_span request, const char *reason);

/* Whether it is visible ASCII, and not NULL. */
bool suits_header(const char *value);

#endif
