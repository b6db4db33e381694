/* links.c - URLs, see item.h */
#include "server/worker/stac/item.h"

#include <string.h>
#include <strings.h>

bool link_is_http(const char *url)
{
    return !strncasecmp(url, "http://", strlen("http://")) || !strncasecmp(url, "https://", strlen("https://"));
}

const char *link_resolve(const char *base, const char *reference, struct arena *arena)
{
    if (reference[strcspn(reference, ":/?#")] == ':')
        return reference;
    CURLU *url = curl_url();
    char *text = NULL;
    CURLUcode code = url ? curl_url_set(url, CURLUPART_URL, base, 0) : CURLUE_OUT_OF_MEMORY;
    if (!code && !(code = curl_url_set(url, CURLUPART_URL, reference, 0)))
        code = curl_url_get(url, CURLUPART_URL, &text, 0);
    const char *resolved = code == CURLUE_OUT_OF_MEMORY ? NULL : reference;
    if (!code)
        resolved = arena_copy(arena, text, strlen(text));
    curl_free(text);
    curl_url_cleanup(url);
    return resolved;
}

void link_add_escaped(struct buffer *url, const char *text)
{
    buffer_add_encoded(url, text, strlen(text), "");
}

void link_add_shown(struct buffer *json, const char *url)
{
    AUTO_BUFFER struct buffer shown = { 0 };
    const char *end = url + strcspn(url, "?#"), *slashes = memmem(url, (size_t)(end - url), "//", 2);
    const char *authority = slashes ? slashes + 2 : url, *at = memrchr(authority, '@', strcspn(authority, "/?#"));
    const char *host = at ? at + 1 : authority;
    buffer_printf(&shown, "%.*s%.*s", (int)(authority - url), url, (int)(end - host), host);
    buffer_add_string(json, shown.data);
    json->failed |= shown.failed;
}

struct json_span links_find(struct json_span links, const char *relation)
{
    struct json_reader reader = span_enter(links, JSON_KIND_ARRAY);
    for (struct json_span link; span_next_item(&reader, &link);)
        if (!strcmp(span_word(span_member(link, "rel")).text, relation))
            return link;
    return (struct json_span){ 0 };
}
