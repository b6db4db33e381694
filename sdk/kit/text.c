/* text.c - text in the memory of a call, which the host wipes and frees when the slot returns */
#include "sdk/kit/plugin.h"

#include <inttypes.h>
#include <string.h>

#include "common/base/fnv.h"
#include "common/base/json.h"

#define HASH_DIGITS 12

static void *allocate(void *call, size_t bytes)
{
    return plugin_allocate(call, bytes);
}

struct buffer plugin_buffer(struct memories_call *call)
{
    return (struct buffer){ .allocate = allocate, .pool = call };
}

char *plugin_json_text(struct memories_call *call, json_object *document)
{
    char *text = document ? json_text(document) : NULL;
    char *copy = plugin_copy(call, text);
    text_wipe(&text);
    return copy;
}

/* Objects that exist have these names, so the result must never change. */
char *plugin_short_name(struct memories_call *call, const char *name, size_t length_max)
{
    if (!name || strlen(name) <= length_max)
        return plugin_copy(call, name);
    size_t digits = length_max < HASH_DIGITS ? length_max : HASH_DIGITS;
    size_t kept = length_max > digits ? length_max - digits - 1 : 0;
    while (kept && (name[kept] & 0xc0) == 0x80) /* within a character of UTF-8 */
        kept--;
    /* The hash's last digits depend most on the name's last bytes. */
    const char *hash = plugin_format(call, "%016" PRIx64, fnv1a_64(FNV1A_64_START, name, strlen(name)));
    return hash ? plugin_format(call, "%.*s%s%s", (int)kept, name, kept ? "-" : "", hash + 16 - digits) : NULL;
}

char *plugin_base64(struct memories_call *call, const void *bytes, size_t count, unsigned flags)
{
    struct buffer text = plugin_buffer(call);
    base64_encode(&text, bytes, count, flags);
    return buffer_text(&text);
}

unsigned char *plugin_base64_decode(struct memories_call *call, const char *text, size_t length, unsigned flags,
                                    size_t *count)
{
    unsigned char *bytes = plugin_allocate(call, BASE64_COUNT_MAX(length) + 1);
    if (!bytes || !base64_decode(bytes, count, text, length, flags | BASE64_SPARE_BITS))
        return NULL;
    bytes[*count] = '\0';
    return bytes;
}
