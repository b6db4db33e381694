/* text.c - text in the memory of a call, see text.h */
#include "plugins/common/text.h"

static void *allocate(void *call, size_t bytes)
{
    return plugin_allocate(call, bytes);
}

struct buffer plugin_buffer(struct memories_call *call)
{
    return (struct buffer){ .allocate = allocate, .pool = call };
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
