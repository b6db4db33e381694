/* memories/kit/quote.h - text as a value in another language, so that its reader gets back every byte */
#ifndef MEMORIES_KIT_QUOTE_H
#define MEMORIES_KIT_QUOTE_H

#include <memories/kit/buffer.h>
#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* Adds one word of a POSIX shell's command: 'it'\''s' */
void memories_kit_quote_shell(struct memories_kit_buffer *text, const char *string);

/* A string of JSON that YAML 1.1, too, reads as this text: cloud-init takes a #cloud-config for that. */
void memories_kit_quote_json(struct memories_kit_buffer *text, const char *string);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(quote_shell);
MEMORIES_KIT_SHORT_NAME(quote_json);
#endif

MEMORIES_END_DECLS

#endif
