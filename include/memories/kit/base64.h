/* memories/kit/base64.h - bytes as base64 and back (RFC 4648), in the memory of a call */
#ifndef MEMORIES_KIT_BASE64_H
#define MEMORIES_KIT_BASE64_H

#include <stddef.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* Without flags there is one text for any bytes, and no other is read. */
enum memories_kit_base64_flags {
    MEMORIES_KIT_BASE64_URL = 1,      /* - and _ in place of + and /; all four are read */
    MEMORIES_KIT_BASE64_UNPADDED = 2, /* no = at the end; it is read if it is there */
    MEMORIES_KIT_BASE64_JOSE = MEMORIES_KIT_BASE64_URL | MEMORIES_KIT_BASE64_UNPADDED, /* as in tokens (RFC 7515, 2) */
    MEMORIES_KIT_BASE64_SPACES = 4, /* in reading: white space may stand anywhere */
    MEMORIES_KIT_BASE64_SPARE_BITS =
        8, /* in reading: the bits of the last digit that belong to no byte need not be zero */
};

/* flags: enum memories_kit_base64_flags. NULL: no memory. */
char *memories_kit_plugin_base64(struct memories_call *call, const void *bytes, size_t count, unsigned flags);
/* Back again, with a NUL behind the bytes, whatever the spare bits are. NULL: it is not base64, or no memory. */
unsigned char *memories_kit_plugin_base64_decode(struct memories_call *call, const char *text, size_t length,
                                                 unsigned flags, size_t *count);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(plugin_base64);
MEMORIES_KIT_SHORT_NAME(plugin_base64_decode);
#endif

MEMORIES_END_DECLS

#endif
