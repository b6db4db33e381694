/* http.h - requests to a deployment's own nodes */
#ifndef SDK_KIT_HTTP_H
#define SDK_KIT_HTTP_H

#include <stdint.h>

#include <memories/kit/http.h>

#include "sdk/kit/plugin.h"

/* No answer within this time is an answer: `converge` and `status` must not hang on a dead node. */
#define NODE_TIMEOUT_MS 2000
#define NODE_RESPONSE_BYTES_MAX (1u << 20)

/* ---- The headers of a response ---- */

/* The server's clock, in milliseconds since 1970; 0: it tells none. */
int64_t header_date_ms(const struct memories_http_response *response);
/* What this machine's clock lacks to the server's; 0: some minutes at most, or the server tells no time. */
int64_t header_clock_offset_ms(struct memories_call *call, const struct memories_http_response *response);

#endif
