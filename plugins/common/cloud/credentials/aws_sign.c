/* aws_sign.c - AWS Signature Version 4, see aws_sign.h */
#include "plugins/common/cloud/credentials/aws_sign.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/base/hex.h"
#include "plugins/common/cloud/api/formats.h"
#include "sdk/kit/plugin.h"

#define ALGORITHM "AWS4-HMAC-SHA256"

void sign_timestamp(int64_t time_ms, char timestamp[SIGN_TIMESTAMP_BYTES])
{
    time_t seconds = (time_t)(time_ms / 1000);
    struct tm parts;
    gmtime_r(&seconds, &parts);
    strftime(timestamp, SIGN_TIMESTAMP_BYTES, "%Y%m%dT%H%M%SZ", &parts);
}

/* ---- Path ---- */

static bool is_segment(const char *segment, size_t length, const char *name)
{
    return length == strlen(name) && !memcmp(segment, name, length);
}

/* Resolves "." and ".." and double slashes (RFC 3986, 5.2.4); what ends in a slash goes on doing so. */
static const char *normal_path(struct memories_call *call, const char *path)
{
    char *normal = plugin_allocate(call, strlen(path) + 2), *end = normal;
    if (!normal)
        return NULL;
    for (const char *at = path; *at;) {
        at += strspn(at, "/");
        size_t length = strcspn(at, "/");
        if (is_segment(at, length, "..")) {
            while (end > normal && *--end != '/')
                ;
        } else if (length && !is_segment(at, length, ".")) {
            *end++ = '/';
            memcpy(end, at, length);
            end += length;
        }
        at += length;
    }
    bool is_directory = *path && (path[strlen(path) - 1] == '/');
    if (end == normal || is_directory)
        *end++ = '/';
    *end = '\0';
    return normal;
}

static const char *canonical_path(struct memories_call *call, const struct sign_request *request)
{
    struct buffer text = plugin_buffer(call);
    const char *path = request->keep_path ? request->path : normal_path(call, request->path);
    if (!path)
        return NULL;
    buffer_add_encoded(&text, path, strlen(path), "/");
    return buffer_text(&text);
}

/* ---- Query ---- */

/* Encodes what is not encoded yet: a query comes as it is sent. */
static void append_query_part(struct buffer *text, const char *part, size_t length)
{
    buffer_add_encoded(text, part, length, "%");
}

/* "name\1value": sorts by name, then by value, for no encoded byte is below \1. */
static const char *query_pair(struct memories_call *call, const char *pair, size_t length)
{
    struct buffer text = plugin_buffer(call);
    const char *equals = memchr(pair, '=', length);
    size_t name_length = equals ? (size_t)(equals - pair) : length;
    append_query_part(&text, pair, name_length);
    buffer_add(&text, "\1");
    if (equals)
        append_query_part(&text, equals + 1, length - name_length - 1);
    return buffer_text(&text);
}

static const char *canonical_query(struct memories_call *call, const char *query)
{
    size_t count = 0;
    const char **pairs = plugin_allocate(call, (strlen(query) + 1) * sizeof *pairs);
    if (!pairs)
        return NULL;
    for (const char *at = query; *at; at += *at == '&') {
        size_t length = strcspn(at, "&");
        if (length && !(pairs[count++] = query_pair(call, at, length)))
            return NULL;
        at += length;
    }
    qsort(pairs, count, sizeof *pairs, text_compare_elements);
    struct buffer text = plugin_buffer(call);
    for (size_t i = 0; i < count; i++) {
        size_t name_length = strcspn(pairs[i], "\1");
        buffer_printf(&text, "%s%.*s=%s", i ? "&" : "", (int)name_length, pairs[i], pairs[i] + name_length + 1);
    }
    return buffer_text(&text);
}

/* ---- Headers ---- */

struct header {
    char *name;  /* lower case */
    char *value; /* trimmed, runs of white space folded into one space */
    size_t position;
};

static bool parse_header(struct memories_call *call, const char *line, size_t position, struct header *header)
{
    size_t length = strcspn(line, ":");
    header->name = plugin_allocate(call, length + 1);
    header->value = plugin_allocate(call, strlen(line) - length + 1);
    header->position = position;
    if (!header->name || !header->value)
        return false;
    for (size_t i = 0; i < length; i++)
        header->name[i] = (char)tolower((unsigned char)line[i]);
    char *end = header->value;
    for (const char *at = line + length + (line[length] == ':'); *at;) {
        size_t spaces = strspn(at, " \t\r\n"), word = strcspn(at + spaces, " \t\r\n");
        if (spaces && word && end != header->value)
            *end++ = ' ';
        memcpy(end, at + spaces, word);
        end += word;
        at += spaces + word;
    }
    return true;
}

static int compare_headers(const void *a, const void *b)
{
    const struct header *one = a, *other = b;
    int order = strcmp(one->name, other->name);
    return order ? order : one->position < other->position ? -1 : 1;
}

/* Equal names become one line, their values joined in the order given. */
static const char *canonical_headers(struct memories_call *call, const struct sign_request *request,
                                     const char **signed_headers)
{
    size_t count = 0;
    while (request->headers[count])
        count++;
    struct header *headers = plugin_allocate(call, (count + 1) * sizeof *headers);
    if (!headers)
        return NULL;
    for (size_t i = 0; i < count; i++)
        if (!parse_header(call, request->headers[i], i, &headers[i]))
            return NULL;
    qsort(headers, count, sizeof *headers, compare_headers);
    struct buffer lines = plugin_buffer(call), names = plugin_buffer(call);
    for (size_t i = 0; i < count; i++) {
        bool repeated = i && !strcmp(headers[i].name, headers[i - 1].name);
        bool continued = i + 1 < count && !strcmp(headers[i].name, headers[i + 1].name);
        if (!repeated) {
            buffer_printf(&names, "%s%s", i ? ";" : "", headers[i].name);
            buffer_printf(&lines, "%s:", headers[i].name);
        }
        buffer_printf(&lines, "%s%s", headers[i].value, continued ? "," : "\n");
    }
    *signed_headers = buffer_text(&names);
    return buffer_text(&lines);
}

/* ---- All of it ---- */

const char *sign_canonical_request(struct memories_call *call, const struct sign_request *request,
                                   const char **signed_headers)
{
    char body_hash[SHA256_HEX];
    const char *path = canonical_path(call, request);
    const char *query = canonical_query(call, request->query);
    const char *headers = canonical_headers(call, request, signed_headers);
    if (!path || !query || !headers || !*signed_headers ||
        (!request->body_hash && !digest_sha256_hex(request->body, request->body_bytes, body_hash)))
        return NULL;
    return plugin_format(call, "%s\n%s\n%s\n%s\n%s\n%s", request->method, path, query, headers, *signed_headers,
                         request->body_hash ? request->body_hash : body_hash);
}

/* "20150830/us-east-1/ec2/aws4_request" */
static const char *scope_text(struct memories_call *call, const struct sign_scope *scope)
{
    return plugin_format(call, "%.8s/%s/%s/aws4_request", scope->timestamp, scope->region, scope->service);
}

const char *sign_string_to_sign(struct memories_call *call, const struct sign_scope *scope,
                                const char *canonical_request)
{
    char hash[SHA256_HEX];
    const char *scope_line = scope_text(call, scope);
    if (!scope_line || !digest_sha256_hex(canonical_request, strlen(canonical_request), hash))
        return NULL;
    return plugin_format(call, ALGORITHM "\n%s\n%s\n%s", scope->timestamp, scope_line, hash);
}

const char *sign_signature(struct memories_call *call, const struct sign_scope *scope, const char *secret_access_key,
                           const char *string_to_sign)
{
    const char *date = plugin_format(call, "%.8s", scope->timestamp);
    const char *secret = plugin_format(call, "AWS4%s", secret_access_key);
    unsigned char *key = plugin_allocate(call, 2 * SHA256_BYTES), *next = key ? key + SHA256_BYTES : NULL;
    char *hex = plugin_allocate(call, SHA256_HEX);
    if (!date || !secret || !key || !hex)
        return NULL;
    bool done = digest_hmac(secret, strlen(secret), date, key) && digest_hmac(key, SHA256_BYTES, scope->region, next) &&
                digest_hmac(next, SHA256_BYTES, scope->service, key) &&
                digest_hmac(key, SHA256_BYTES, "aws4_request", next) &&
                digest_hmac(next, SHA256_BYTES, string_to_sign, key);
    if (!done)
        return NULL;
    hex_write(key, SHA256_BYTES, hex);
    return hex;
}

const char *sign_credential(struct memories_call *call, const struct sign_scope *scope, const char *access_key_id)
{
    const char *scope_line = scope_text(call, scope);
    return scope_line ? plugin_format(call, "%s/%s", access_key_id, scope_line) : NULL;
}

const char *sign_authorization(struct memories_call *call, const struct sign_scope *scope, const char *access_key_id,
                               const char *secret_access_key, const struct sign_request *request)
{
    const char *signed_headers = NULL;
    const char *canonical = sign_canonical_request(call, request, &signed_headers);
    const char *string = canonical ? sign_string_to_sign(call, scope, canonical) : NULL;
    const char *signature = string ? sign_signature(call, scope, secret_access_key, string) : NULL;
    const char *credential = signature ? sign_credential(call, scope, access_key_id) : NULL;
    if (!credential)
        return NULL;
    return plugin_format(call, ALGORITHM " Credential=%s, SignedHeaders=%s, Signature=%s", credential, signed_headers,
                         signature);
}
