/*
 * payload.c - reads what requests and replies carry, see recorder.h
 *
 * The library does not link libxml2, and the clouds' XML has only elements and text.
 */
#include "operations/tools/trial/recorder.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

#define SPACE " \t\r\n"
/* The report around the deepest document must still be readable with json-c's default limit of 32. */
#define DEPTH_MAX 24

/* Takes the value over. A name that comes again makes an array. */
static int add_member(json_object *object, const char *name, json_object *value, bool is_list)
{
    AUTO_JSON json_object *added = value, *former = json_ref(json_get(object, name));
    if (!added)
        return MEMORIES_NO_MEMORY;
    if (!former && !is_list)
        return json_set(object, name, STEAL(added));
    json_object *list = json_ensure_array(object, name);
    return (former && former != list && json_add(list, STEAL(former))) || json_add(list, STEAL(added));
}

/* ---- Forms ---- */

char *payload_decode(const char *text, size_t length)
{
    struct buffer decoded = { 0 };
    for (size_t i = 0; i < length; i++) {
        char letter = text[i];
        if (letter == '%' && i + 2 < length && isxdigit((unsigned char)text[i + 1]) &&
            isxdigit((unsigned char)text[i + 2])) {
            const char digits[] = { text[i + 1], text[i + 2], '\0' };
            letter = (char)strtol(digits, NULL, 16);
            i += 2;
        }
        buffer_add_bytes(&decoded, &letter, 1);
    }
    return buffer_take(&decoded);
}

json_object *payload_form(const char *text)
{
    AUTO_JSON json_object *form = json_object_new_object();
    while (*text) {
        size_t length = strcspn(text, "&"), equals = strcspn(text, "=&"), start = equals + (equals < length);
        AUTO_FREE char *name = payload_decode(text, equals), *value = payload_decode(text + start, length - start);
        if (!name || !value || add_member(form, name, json_object_new_string(value), false))
            return NULL;
        text += length + (text[length] == '&');
    }
    return STEAL(form);
}

/* ---- XML ---- */

static json_object *read_characters(const char *text, const char *end)
{
    static const char *const entities[] = { "&lt;", "&gt;", "&amp;", "&quot;", "&#34;", "&apos;", "&#39;" };
    static const char meanings[] = "<>&\"\"''";
    AUTO_BUFFER struct buffer read = { 0 };
    while (text < end) {
        size_t i = *text == '&' ? 0 : ARRAY_COUNT(entities);
        while (i < ARRAY_COUNT(entities) && !text_begins_with(text, entities[i]))
            i++;
        bool is_entity = i < ARRAY_COUNT(entities);
        buffer_add_bytes(&read, is_entity ? &meanings[i] : text, 1);
        text += is_entity ? strlen(entities[i]) : 1;
    }
    return buffer_text(&read) ? json_object_new_string(buffer_text(&read)) : NULL;
}

/* Adds the element that begins at `tag` to its parent. Returns what follows it; NULL if it can't be read. */
static const char *read_element(const char *tag, json_object *parent, int depth)
{
    AUTO_FREE char *name = strndup(tag + 1, strcspn(tag + 1, SPACE "/>"));
    const char *end = strchr(tag, '>');
    if (!name || !isalpha((unsigned char)*name) || !end || depth > DEPTH_MAX / 2)
        return NULL;
    bool is_list = !strcmp(name, "item") || !strcmp(name, "member");
    if (end[-1] == '/')
        return add_member(parent, name, json_object_new_string(""), is_list) ? NULL : end + 1;
    const char *next = strchr(end, '<');
    AUTO_JSON json_object *value = next && next[1] == '/' ? read_characters(end + 1, next) : json_object_new_object();
    while (next && next[1] != '/') {
        next = read_element(next, value, depth + 1);
        next = next ? strchr(next, '<') : NULL;
    }
    end = next ? text_after(next + 2, name) : NULL;
    return end && *end == '>' && !add_member(parent, name, STEAL(value), is_list) ? end + 1 : NULL;
}

static json_object *read_xml(const char *text)
{
    AUTO_JSON json_object *document = json_object_new_object();
    const char *root = text[1] == '?' ? strchr(text + 1, '<') : text;
    return root && read_element(root, document, 1) ? STEAL(document) : NULL;
}

/* ---- JSON, and batches of it ---- */

static json_object *read_json(const char *text)
{
    json_tokener *tokener = *text == '{' || *text == '[' ? json_tokener_new_ex(DEPTH_MAX) : NULL;
    if (!tokener)
        return NULL;
    json_object *document = json_tokener_parse_ex(tokener, text, -1);
    json_tokener_free(tokener);
    return document;
}

static int read_part(const char *text, json_object *part)
{
    const char *number = strstr(text, "part-"), *line = strstr(text, "\r\n\r\n"), *body = strchr(text, '{');
    const char *space = line ? strchr(line, ' ') : NULL;
    if (!space || json_set_int(part, "part", number ? strtol(number + strlen("part-"), NULL, 10) : -1) ||
        (body && json_set_new(part, "body", read_json(body))))
        return MEMORIES_FAILED;
    line += strlen("\r\n\r\n");
    if (text_begins_with(line, "HTTP/"))
        return json_set_int(part, "status", strtol(space, NULL, 10));
    AUTO_FREE char *path = payload_decode(space + 1, strcspn(space + 1, SPACE));
    return !path || json_set_new(part, "method", json_object_new_string_len(line, (int)(space - line))) ||
           json_set_string(part, "path", path);
}

static json_object *read_multipart(const char *text)
{
    AUTO_JSON json_object *parts = json_object_new_array();
    for (const char *end; (end = strstr(text, "\n--")); text = end + 1) {
        AUTO_FREE char *part = strndup(text, (size_t)(end - text));
        if (!part || read_part(part, json_add_new_object(parts)))
            return NULL;
    }
    return json_count(parts) ? STEAL(parts) : NULL;
}

json_object *payload_read(const char *text, const char **format)
{
    text += strspn(text, SPACE);
    if (*text == '<') {
        *format = "xml";
        return read_xml(text);
    }
    bool is_batch = text_begins_with(text, "--");
    *format = is_batch ? "multipart" : "json";
    return is_batch ? read_multipart(text) : read_json(text);
}
