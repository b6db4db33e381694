/*
 * memories/kit/buffer.h - text or bytes that grow at their end
 *
 * After memory has run out, further calls add nothing. So a caller builds straight on and checks once: `failed`, or the
 * result of memories_kit_buffer_text.
 */
#ifndef MEMORIES_KIT_BUFFER_H
#define MEMORIES_KIT_BUFFER_H

#include <stdbool.h>
#include <stddef.h>

#include <memories/kit/names.h>
#include <memories/kit/text.h>

MEMORIES_BEGIN_DECLS

/* memories_kit_plugin_buffer gives an empty one in the memory of a call. All zero is an empty one on the heap. */
struct memories_kit_buffer {
    char *data; /* with a NUL behind its length; NULL before the first call that adds */
    size_t length;
    bool failed; /* memory ran out */
    /* Private. With `allocate` the memory belongs to `pool`: nobody frees it but the pool's owner. */
    size_t capacity;
    void *(*allocate)(void *pool, size_t bytes);
    void *pool;
};

/* Frees the content, and leaves an empty buffer that has not failed. */
void memories_kit_buffer_clear(struct memories_kit_buffer *buffer);
/* The content, borrowed: "" if nothing was added; NULL if memory ran out. */
char *memories_kit_buffer_text(struct memories_kit_buffer *buffer);

/* Add to the end. */
void memories_kit_buffer_add_bytes(struct memories_kit_buffer *buffer, const void *bytes, size_t count);
void memories_kit_buffer_add(struct memories_kit_buffer *buffer, const char *text);
void memories_kit_buffer_printf(struct memories_kit_buffer *buffer, const char *format, ...) MEMORIES_PRINTF(2, 3);
/* Percent-encodes every byte but A-Z a-z 0-9 - . _ ~ (RFC 3986, 2.3) and the ASCII characters in `kept`. */
void memories_kit_buffer_add_encoded(struct memories_kit_buffer *buffer, const char *bytes, size_t count,
                                     const char *kept);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(buffer_clear);
MEMORIES_KIT_SHORT_NAME(buffer_text);
MEMORIES_KIT_SHORT_NAME(buffer_add_bytes);
MEMORIES_KIT_SHORT_NAME(buffer_add);
MEMORIES_KIT_SHORT_NAME(buffer_printf) MEMORIES_PRINTF(2, 3);
MEMORIES_KIT_SHORT_NAME(buffer_add_encoded);
#endif

MEMORIES_END_DECLS

#endif
