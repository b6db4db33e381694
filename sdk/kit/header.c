/* header.c - the headers of a response, see http.h */
#include "sdk/kit/http.h"

#include <stdlib.h>

#include "common/base/http_date.h"
#include "common/base/text.h"
#include "sdk/kit/plugin.h"

/* Services accept what is dated some minutes off. */
#define SKEW_MS (4 * 60 * 1000)
/* A Retry-After of more than a day is taken for a mistake. */
#define RETRY_AFTER_MAX_MS (24 * 60 * 60 * 1000)

const char *header_find(const struct memories_http_response *response, const char *name)
{
    return text_find_header(response->headers, name);
}

int64_t header_date_ms(const struct memories_http_response *response)
{
    return http_date_parse(header_find(response, "date"));
}

int64_t header_clock_offset_ms(struct memories_call *call, const struct memories_http_response *response)
{
    int64_t date_ms = header_date_ms(response), offset_ms = date_ms - plugin_host->now_ms(call);
    return date_ms && (offset_ms > SKEW_MS || offset_ms < -SKEW_MS) ? offset_ms : 0;
}

/* 0: it is not a number, or NULL. */
static int64_t parse_number(const char *text)
{
    return text && *text >= '0' && *text <= '9' ? (int64_t)strtoul(text, NULL, 10) : 0;
}

uint32_t header_retry_after_ms(const struct memories_http_response *response)
{
    const char *text = header_find(response, "retry-after"), *short_text = header_find(response, "retry-after-ms");
    int64_t until_ms = http_date_parse(text), now_ms = header_date_ms(response);
    int64_t wait_ms = until_ms && now_ms ? until_ms - now_ms : 0;
    if (!until_ms)
        wait_ms = parse_number(text) * 1000;
    if (!text)
        wait_ms = parse_number(short_text ? short_text : header_find(response, "x-ms-retry-after-ms"));
    return wait_ms <= 0 ? 0 : wait_ms < RETRY_AFTER_MAX_MS ? (uint32_t)wait_ms : RETRY_AFTER_MAX_MS;
}
