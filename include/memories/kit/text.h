/* memories/kit/text.h - compares strings, and builds files into the program as strings */
#ifndef MEMORIES_KIT_TEXT_H
#define MEMORIES_KIT_TEXT_H

#include <stdbool.h>
#include <stddef.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* Has the compiler check the arguments of a function like printf. */
#define MEMORIES_PRINTF(format_at, first_at) __attribute__((format(printf, format_at, first_at)))

/* Never true if one of them is NULL. */
bool memories_kit_text_equals(const char *one, const char *other);
bool memories_kit_text_begins_with(const char *text, const char *beginning);
/* The rest behind this beginning; NULL if it has another one. */
const char *memories_kit_text_after(const char *text, const char *beginning);

/* At file scope: defines the string `name` with the content of a file, such as a script. The assembler looks for `path`
 * in the working directory and along -I. Tell make that the object depends on it, and compile without link-time
 * optimization. */
#define MEMORIES_KIT_EMBED(name, path) MEMORIES_KIT_EMBED_IN(".rodata", "", name, path)
/* The same in place of MEMORIES_PLUGIN_DESCRIPTION, for a description that is a file. */
#define MEMORIES_KIT_EMBED_DESCRIPTION(name, path) \
    MEMORIES_KIT_EMBED_IN(".memories.plugin", MEMORIES_DESCRIPTION_MARKER, name, path)
/* For these two. `name`_end is the NUL behind the content. */
#define MEMORIES_KIT_EMBED_IN(section, prefix, name, path)                                              \
    __asm__(".globl " #name ", " #name "_end\n.hidden " #name ", " #name "_end\n"                       \
            ".pushsection " section ", \"a\"\n"                                                         \
            ".ascii " MEMORIES_STRINGIFY(prefix) "\n" #name ":\n.incbin \"" path "\"\n" #name "_end:\n" \
                                                 ".byte 0\n.popsection");                               \
    extern __attribute__((visibility("hidden"))) const char name[], name##_end[]

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(text_equals);
MEMORIES_KIT_SHORT_NAME(text_begins_with);
MEMORIES_KIT_SHORT_NAME(text_after);
#endif

MEMORIES_END_DECLS

#endif
