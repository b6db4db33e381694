/* memories/kit/text.h - compares strings */
#ifndef MEMORIES_KIT_TEXT_H
#define MEMORIES_KIT_TEXT_H

#include <stdbool.h>
#include <stddef.h>

#include <memories/kit/names.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Has the compiler check the arguments of a function like printf. */
#define MEMORIES_PRINTF(format_at, first_at) __attribute__((format(printf, format_at, first_at)))

/* Never true if one of them is NULL. */
bool memories_kit_text_equals(const char *one, const char *other);
bool memories_kit_text_begins_with(const char *text, const char *beginning);
/* The rest behind this beginning; NULL if it has another one. */
const char *memories_kit_text_after(const char *text, const char *beginning);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(text_equals);
MEMORIES_KIT_SHORT_NAME(text_begins_with);
MEMORIES_KIT_SHORT_NAME(text_after);
#endif

#ifdef __cplusplus
}
#endif

#endif
