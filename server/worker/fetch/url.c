/* url.c - URLs as libcurl reads them, see reach.h */
#include "server/worker/fetch/reach.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define ESCAPE_LAYERS_MAX 4

/* Replaces escapes by their bytes, but for those of NUL and of the bytes in `kept`. Returns whether there were any. */
static bool unescape(char *text, const char *kept)
{
    char *to = text, *from = text;
    while (*from) {
        if (*from != '%' || !isxdigit((unsigned char)from[1]) || !isxdigit((unsigned char)from[2])) {
            *to++ = *from++;
            continue;
        }
        char digits[] = { (char)toupper(from[1]), (char)toupper(from[2]), '\0' };
        char byte = (char)strtol(digits, NULL, 16);
        from += 3;
        if (strchr(kept, byte)) {
            *to++ = '%';
            *to++ = digits[0];
            *to++ = digits[1];
        } else {
            *to++ = byte;
        }
    }
    *to = '\0';
    return to != from;
}

/* Servers differ in what they take for "..": some undo escapes first, or twice, or end a segment at \ or ;. */
static bool may_lead_up(const char *path)
{
    char plain[URL_BYTES_MAX + 1];
    if (snprintf(plain, sizeof plain, "%s", path) >= (int)sizeof plain)
        return true;
    for (int layers = 0; unescape(plain, "");)
        if (++layers > ESCAPE_LAYERS_MAX)
            return true;
    for (const char *dots = plain + 1; (dots = strstr(dots, "..")); dots++)
        if (strchr("/\\", dots[-1]) && strchr("/\\;?# \t", dots[2]))
            return true;
    return strstr(plain, "%00");
}

static bool has_part(const struct url *url, CURLUPart part)
{
    char *text = NULL;
    bool has = curl_url_get(url->parsed, part, &text, 0) == CURLUE_OK;
    curl_free(text);
    return has;
}

static const char *check_text(const char *text)
{
    if (!strncasecmp(text, "s3://", strlen("s3://")))
        return "is in an S3 bucket, which requires an AWS account and usually charges for downloads; use a "
               "catalogue or collection whose files have https addresses";
    if (strncasecmp(text, "http://", strlen("http://")) && strncasecmp(text, "https://", strlen("https://")))
        return "does not begin with http:// or https://";
    if (strlen(text) > URL_BYTES_MAX)
        return "is longer than 8192 bytes";
    for (const char *at = text; *at; at++)
        if ((unsigned char)*at <= ' ' || *at == '\\' || *at == '\x7f')
            return "has a space, a backslash or a control character";
    return strstr(text, "://")[3] == '/' ? "has no host" : NULL;
}

const char *url_parse(const char *text, struct url *url)
{
    *url = (struct url){ 0 };
    const char *wrong = check_text(text);
    if (wrong)
        return wrong;
    url->parsed = curl_url();
    if (!url->parsed || curl_url_set(url->parsed, CURLUPART_URL, text, 0) ||
        curl_url_get(url->parsed, CURLUPART_SCHEME, &url->scheme, 0) ||
        curl_url_get(url->parsed, CURLUPART_HOST, &url->host, 0) ||
        curl_url_get(url->parsed, CURLUPART_PORT, &url->port, CURLU_DEFAULT_PORT) ||
        curl_url_get(url->parsed, CURLUPART_PATH, &url->path, 0))
        return "is not a well-formed URL";
    if (has_part(url, CURLUPART_USER) || has_part(url, CURLUPART_PASSWORD))
        return "has a user or a password before its host";
    if (has_part(url, CURLUPART_ZONEID))
        return "names a network interface";
    if (may_lead_up(url->path))
        return "has a path that a server could resolve to another directory";
    unescape(url->path, "/%");
    if (*url->host == '[') {
        size_t length = strlen(url->host) - strlen("[]");
        memmove(url->host, url->host + 1, length);
        url->host[length] = '\0';
    }
    return NULL;
}

void url_clear(struct url *url)
{
    curl_url_cleanup(url->parsed);
    curl_free(url->scheme);
    curl_free(url->host);
    curl_free(url->port);
    curl_free(url->path);
    *url = (struct url){ 0 };
}

bool url_has_origin_of(const struct url *url, const struct url *other)
{
    return !strcasecmp(url->scheme, other->scheme) && !strcasecmp(url->host, other->host) &&
           !strcmp(url->port, other->port);
}

bool url_is_below(const struct url *url, const struct url *prefix)
{
    size_t length = strlen(prefix->path);
    if (length && prefix->path[length - 1] == '/')
        length--;
    return url_has_origin_of(url, prefix) && !strncmp(url->path, prefix->path, length) &&
           (url->path[length] == '/' || !url->path[length]);
}

struct shown_url url_shown(const char *text)
{
    const char *end = text + strcspn(text, "?#"), *slashes = memmem(text, (size_t)(end - text), "//", 2);
    const char *authority = slashes ? slashes + 2 : text;
    const char *at = memrchr(authority, '@', strcspn(authority, "/?#")), *host = at ? at + 1 : authority;
    struct shown_url shown;
    snprintf(shown.text, sizeof shown.text, "%.*s%.*s", (int)(authority - text), text, (int)(end - host), host);
    for (char *byte = shown.text; *byte; byte++)
        if (iscntrl((unsigned char)*byte))
            *byte = '?';
    return shown;
}
