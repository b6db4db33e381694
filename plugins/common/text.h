/*
 * text.h - text in the memory of a call
 *
 * Nothing is to be freed: the host does that when the slot returns, and wipes it.
 */
#ifndef PLUGINS_COMMON_TEXT_H
#define PLUGINS_COMMON_TEXT_H

#include "common/base/base64.h"
#include "common/base/buffer.h"
#include "plugins/common/plugin.h"

/* An empty buffer whose `pool` is the call. */
struct buffer plugin_buffer(struct memories_call *call);

/* flags: enum base64_flags. NULL: no memory. */
char *plugin_base64(struct memories_call *call, const void *bytes, size_t count, unsigned flags);
/* Back again, with a NUL behind the bytes, whatever the spare bits are. NULL: it is not base64, or no memory. */
unsigned char *plugin_base64_decode(struct memories_call *call, const char *text, size_t length, unsigned flags,
                                    size_t *count);

#endif
