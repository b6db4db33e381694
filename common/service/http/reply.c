/* reply.c - reads the reply to an HTTP/1.1 request, see reply.h */
#include "common/service/http/reply.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DIGITS "0123456789"
#define BLANKS " \t"
#define LENGTH_DIGITS_MAX 15 /* no number of that many overflows */

/* Returns what follows the number, or NULL if there is none. */
static const char *read_length(const char *text, int base, uint64_t *length)
{
    size_t count = strspn(text, base == 16 ? DIGITS "abcdefABCDEF" : DIGITS);
    char *end;
    *length = strtoull(text, &end, base);
    return count && count <= LENGTH_DIGITS_MAX && end == text + count ? end + strspn(end, BLANKS) : NULL;
}

static const char *take_status(struct reply *reply, const char *line)
{
    bool is_old = !strncmp(line, "HTTP/1.0 ", strlen("HTTP/1.0 "));
    if (!is_old && strncmp(line, "HTTP/1.1 ", strlen("HTTP/1.1 ")))
        return "it is not HTTP/1.1";
    const char *code = line + strlen("HTTP/1.1 ");
    if (strspn(code, DIGITS) != 3 || *code < '1' || *code > '5' || (code[3] && code[3] != ' '))
        return "the response has no status code";
    reply->status = (int)strtol(code, NULL, 10);
    reply->is_last = is_old;
    reply->is_chunked = reply->has_length = reply->is_unsent = reply->is_unanswered = reply->is_challenge =
        reply->is_lasting = reply->is_replaced = false;
    *reply->content_type = *reply->retry_after = '\0';
    reply->part = REPLY_HEADERS;
    return NULL;
}

static const char *value_of(const char *line, const char *name)
{
    size_t length = strlen(name);
    if (strncasecmp(line, name, length) || line[length] != ':')
        return NULL;
    return line + length + 1 + strspn(line + length + 1, BLANKS);
}

static const char *take_header(struct reply *reply, const char *line)
{
    const char *value;
    if ((value = value_of(line, "Content-Length"))) {
        const char *rest = read_length(value, 10, &reply->left_bytes);
        if (!rest || *rest || reply->has_length)
            return "the response's Content-Length is not exactly one number";
        reply->has_length = true;
    } else if ((value = value_of(line, "Transfer-Encoding"))) {
        if (strcasecmp(value, "chunked"))
            return "the response has an unknown Transfer-Encoding";
        reply->is_chunked = true;
    } else if ((value = value_of(line, "Connection"))) {
        reply->is_last |= strcasestr(value, "close") != NULL;
    } else if ((value = value_of(line, "Memories-Unsent"))) {
        reply->is_unsent = !strcmp(value, "1");
    } else if ((value = value_of(line, "Memories-Unanswered"))) {
        reply->is_unanswered = !strcmp(value, "1");
    } else if ((value = value_of(line, "Memories-Replaced"))) {
        reply->is_replaced = !strcmp(value, "1");
    } else if ((value = value_of(line, "Content-Type"))) {
        snprintf(reply->content_type, sizeof reply->content_type, "%s", value);
    } else if ((value = value_of(line, "Retry-After"))) {
        snprintf(reply->retry_after, sizeof reply->retry_after, "%s", value);
    } else if ((value = value_of(line, "X-Should-Retry"))) {
        reply->is_lasting = !strcmp(value, "false");
    } else if (value_of(line, "WWW-Authenticate")) {
        reply->is_challenge = true;
    }
    return NULL;
}

static const char *end_head(struct reply *reply)
{
    if (reply->is_chunked && reply->has_length)
        return "the response has both a Content-Length and chunked encoding";
    if (reply->status < 200)
        reply->part = REPLY_STATUS;
    else if (reply->status == 204 || reply->status == 304)
        reply->part = REPLY_WHOLE;
    else if (reply->is_chunked)
        reply->part = REPLY_CHUNK_SIZE;
    else if (reply->has_length)
        reply->part = reply->left_bytes ? REPLY_BODY : REPLY_WHOLE;
    else
        reply->part = REPLY_BODY_UNTIL_CLOSE;
    return NULL;
}

static const char *take_chunk_size(struct reply *reply, const char *line)
{
    const char *rest = read_length(line, 16, &reply->left_bytes);
    if (!rest || (*rest && *rest != ';'))
        return "a chunk of the response has no size";
    reply->part = reply->left_bytes ? REPLY_CHUNK : REPLY_TRAILERS;
    return NULL;
}

static const char *take_line(struct reply *reply)
{
    char *line = reply->line;
    while (reply->line_bytes && strchr(BLANKS "\r", line[reply->line_bytes - 1]))
        reply->line_bytes--;
    line[reply->line_bytes] = '\0';
    reply->line_bytes = 0;
    switch (reply->part) {
    case REPLY_STATUS:
        return take_status(reply, line);
    case REPLY_HEADERS:
        return *line ? take_header(reply, line) : end_head(reply);
    case REPLY_CHUNK_SIZE:
        return take_chunk_size(reply, line);
    case REPLY_CHUNK_END:
        reply->part = REPLY_CHUNK_SIZE;
        return *line ? "a chunk of the response is longer than its declared size" : NULL;
    default:
        reply->part = *line ? REPLY_TRAILERS : REPLY_WHOLE;
        return NULL;
    }
}

static const char *take_framing(struct reply *reply, char byte)
{
    if (++reply->framing_bytes > REPLY_HEAD_BYTES_MAX)
        return "the response's headers are too long";
    if (byte == '\n')
        return take_line(reply);
    if (!byte)
        return "it is not HTTP/1.1";
    if (reply->line_bytes < sizeof reply->line - 1)
        reply->line[reply->line_bytes++] = byte;
    return NULL;
}

/* Returns how many of the bytes it has taken. */
static size_t take_body(struct reply *reply, const char *bytes, size_t count)
{
    if (reply->part != REPLY_BODY_UNTIL_CLOSE) {
        count = count < reply->left_bytes ? count : (size_t)reply->left_bytes;
        reply->left_bytes -= count;
        if (!reply->left_bytes)
            reply->part = reply->part == REPLY_CHUNK ? REPLY_CHUNK_END : REPLY_WHOLE;
    }
    reply->framing_bytes = 0;
    buffer_add_bytes(&reply->body, bytes, count);
    return count;
}

const char *reply_take(struct reply *reply, const char *bytes, size_t count)
{
    size_t at = 0;
    while (at < count && reply->part != REPLY_WHOLE) {
        if (reply->part == REPLY_BODY || reply->part == REPLY_BODY_UNTIL_CLOSE || reply->part == REPLY_CHUNK) {
            at += take_body(reply, bytes + at, count - at);
            continue;
        }
        const char *flaw = take_framing(reply, bytes[at++]);
        if (flaw)
            return flaw;
    }
    reply->is_last |= at < count;
    return reply->body.failed ? "there is not enough memory for the response" : NULL;
}

const char *reply_take_end(struct reply *reply)
{
    reply->is_last = true;
    if (reply->part == REPLY_BODY_UNTIL_CLOSE)
        reply->part = REPLY_WHOLE;
    return reply->part == REPLY_WHOLE ? NULL : "the connection was closed before the end of the response";
}
