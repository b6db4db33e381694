/* url.c - URLs that somebody else gives, and such that are put together, see url.h */
#include "plugins/common/cloud/api/url.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "sdk/kit/plugin.h"

#define PORT_DIGITS "0123456789"
#define PORT_MAX 65535
/* No name has more characters (RFC 1035, 2.3.4). */
#define HOST_MAX 253

struct url_place url_read(const char *url)
{
    static const char characters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.";
    bool is_https = !strncasecmp(url, "https://", 8);
    if (!is_https && strncasecmp(url, "http://", 7) != 0)
        return (struct url_place){ 0 };
    const char *host = url + (is_https ? 8 : 7);
    size_t length = *host == '[' ? strcspn(host, "]") + 1 : strspn(host, characters);
    size_t authority = strcspn(host, "/?#");
    size_t port = length < authority && host[length] == ':' ? 1 + strspn(host + length + 1, PORT_DIGITS) : 0;
    unsigned long number = port > 1 ? strtoul(host + length + 1, NULL, 10) : is_https ? 443 : 80;
    if (length + port != authority || length > HOST_MAX || number > PORT_MAX || strpbrk(url, " \t\r\n\\"))
        return (struct url_place){ 0 };
    return (struct url_place){ .is_https = is_https, .host = host, .length = length, .port = (uint32_t)number };
}

bool url_host_is(const struct url_place *place, const char *host)
{
    return place->length == strlen(host) && !strncasecmp(place->host, host, place->length);
}

bool url_is_loopback(const char *url)
{
    struct in_addr address;
    struct url_place place = url_read(url);
    if (url_host_is(&place, "localhost") || url_host_is(&place, "[::1]"))
        return true;
    if (!place.length || place.length >= INET_ADDRSTRLEN)
        return false;
    const char *text = SHORT_TEXT(INET_ADDRSTRLEN, "%.*s", (int)place.length, place.host);
    return inet_pton(AF_INET, text, &address) == 1 && ntohl(address.s_addr) >> 24 == IN_LOOPBACKNET;
}

const char *url_query(struct memories_call *call, const char *path, ...)
{
    va_list pairs;
    struct buffer text = plugin_buffer(call);
    if (!path)
        return NULL; /* there was no memory for it */
    const char *separator = strchr(path, '?') ? "&" : "?";
    va_start(pairs, path);
    buffer_add(&text, path);
    for (const char *name; (name = va_arg(pairs, const char *)); separator = "&") {
        const char *value = va_arg(pairs, const char *);
        text.failed |= !value;
        if (text.failed)
            break;
        buffer_add(&text, separator);
        buffer_add_encoded(&text, name, strlen(name), "");
        buffer_add(&text, "=");
        buffer_add_encoded(&text, value, strlen(value), "");
    }
    va_end(pairs);
    return buffer_text(&text);
}

int32_t url_fetch(struct memories_call *call, const char *method, const char *url, const char *const *headers,
                  const char *body, uint32_t timeout_ms, const struct memories_http_response **response)
{
    const struct memories_http_request request = { .size = sizeof request,
                                                   .timeout_ms = timeout_ms,
                                                   .method = method,
                                                   .url = url,
                                                   .headers = headers,
                                                   .body = body,
                                                   .body_bytes = body ? (uint32_t)strlen(body) : 0 };
    const struct memories_http_request *list[] = { &request };
    return url ? plugin_http(call, list, 1, response) : plugin_no_memory(call);
}

struct memories_error_detail url_refusal(struct memories_call *call, const struct memories_http_response *response,
                                         const char *where, const char *message)
{
    int32_t code = response->status >= 500 ? MEMORIES_TRANSIENT : MEMORIES_DENIED;
    return (struct memories_error_detail){
        .size = sizeof(struct memories_error_detail),
        .code = response->status ? code : response->error_code,
        .http_status = response->status,
        .where = where,
        .message = message,
        .cause = response->status ? plugin_format(call, "HTTP status %d", response->status) : response->error,
    };
}
