/* needles.c - recognises secrets in a text, see watch.h */
#include "sdk/check/watch/watch.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "common/base/hex.h"
#include "core/base/json.h"

enum { SECRET_BYTES_MIN = 8 };

/* The parts overlap by half, and the last one ends with the text. */
static void add_parts(json_object *needles, const char *name, const char *text, size_t part_bytes)
{
    size_t length = text ? strlen(text) : 0;
    if (part_bytes > length)
        part_bytes = length;
    for (size_t at = 0; part_bytes >= SECRET_BYTES_MIN && at < length; at += part_bytes / 2) {
        AUTO_FREE char *part = strndup(text + (at + part_bytes < length ? at : length - part_bytes), part_bytes);
        if (part)
            json_set_string(needles, part, name);
    }
}

void needles_add(json_object *needles, const char *name, const char *value, size_t part_bytes)
{
    size_t length = strlen(value);
    if (length < SECRET_BYTES_MIN)
        return;
    add_parts(needles, name, value, part_bytes);
    /* Within a longer text, the groups of base64 may begin at any of the secret's first three bytes. */
    for (size_t skipped = 0; skipped < 3; skipped++) {
        AUTO_BUFFER struct buffer base64 = { 0 };
        base64_encode(&base64, value + skipped, (length - skipped) / 3 * 3, 0);
        add_parts(needles, name, buffer_text(&base64), 3 * part_bytes);
    }
    AUTO_FREE char *hex = malloc(2 * length + 1);
    if (hex)
        hex_write((const unsigned char *)value, length, hex);
    add_parts(needles, name, hex, 4 * part_bytes);
}

static const char *find_part(json_object *needles, const char *bytes, size_t count)
{
    json_each_member(needles, part, name) {
        if (memmem(bytes, count, part, strlen(part)))
            return json_object_get_string(name);
    }
    return NULL;
}

/* Certificates are passed over: they are public, and share the public key with the file of their private one. */
const char *needles_find(json_object *needles, const char *bytes, size_t count)
{
    static const char opening[] = "-----BEGIN CERTIFICATE", closing[] = "-----END CERTIFICATE";
    for (const char *end = bytes + count; bytes;) {
        const char *certificate = memmem(bytes, (size_t)(end - bytes), opening, strlen(opening));
        const char *name = find_part(needles, bytes, (size_t)((certificate ? certificate : end) - bytes));
        if (name || !certificate)
            return name;
        bytes = memmem(certificate, (size_t)(end - certificate), closing, strlen(closing));
    }
    return NULL;
}
