/* date.c - the time in the answers of services, see http.h */
#include "core/http/http.h"

#include <stdbool.h>
#include <string.h>
#include <strings.h>

#include "common/base/http_date.h"
#include "common/base/text.h"
#include "core/base/cleanup.h"

static bool is_proved(const char *url)
{
    static const char *const beginnings[] = { "http://127.0.0.1", "http://localhost", "http://[::1]" };
    if (!strncasecmp(url, "https://", strlen("https://")))
        return true;
    for (size_t i = 0; i < ARRAY_COUNT(beginnings); i++) {
        size_t length = strlen(beginnings[i]);
        if (!strncasecmp(url, beginnings[i], length) && strchr(":/", url[length]))
            return true;
    }
    return false;
}

int64_t http_date_ms(const struct memories_http_request *request, const struct memories_http_response *response)
{
    const char *date = response->error_code ? NULL : text_find_header(response->headers, "date");
    return date && !text_find_header(response->headers, "age") && is_proved(request->url) ? http_date_parse(date) : 0;
}
