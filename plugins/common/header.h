/* header.h - the headers of a response */
#ifndef PLUGINS_COMMON_HEADER_H
#define PLUGINS_COMMON_HEADER_H

#include <stdint.h>

#include <memories/plugin.h>

/* The value of a header, borrowed; its name in lower case, as the host has them. NULL: there is none. */
const char *header_find(const struct memories_http_response *response, const char *name);
/* The server's clock, in milliseconds since 1970; 0: it tells none. */
int64_t header_date_ms(const struct memories_http_response *response);
/* What this machine's clock lacks to the server's; 0: some minutes at most, or the server tells no time. */
int64_t header_clock_offset_ms(struct memories_call *call, const struct memories_http_response *response);
/* How long the server wants to be left alone, which it says in seconds or as a date; some of Microsoft's services say
 * it in milliseconds, in a header of their own. 0: it does not say. */
uint32_t header_retry_after_ms(const struct memories_http_response *response);

#endif
