/* notation.h - variables and words as Compose files write them. Dockerfiles and files of variables do likewise. */
#ifndef OPERATIONS_CONFIG_NOTATION_H
#define OPERATIONS_CONFIG_NOTATION_H

#include "common/base/buffer.h"

#define NOTATION_NESTING_MAX 32

enum notation_flaw {
    NOTATION_UNKNOWN_FORM, /* such as ${NAME%.*} */
    NOTATION_UNCLOSED,
    NOTATION_TOO_DEEP,
};

/* Where the values of variables come from. Each function gets `context`. */
struct notation_source {
    void *context;
    /* NULL: the variable is not set. */
    const char *(*look_up)(void *context, const char *name);
    /* For a variable with neither a value nor a default. It may append a substitute to `result`. */
    void (*note_missing)(void *context, const char *name, bool is_required, struct buffer *result);
    /* Optional: for a variable that has resulted in `text`, by its value, default or substitute. */
    void (*note_result)(void *context, const char *name, const char *text);
    /* For what can't be replaced. It may append a substitute to `result`. name: "" if there is none. */
    void (*note_flaw)(void *context, const char *name, enum notation_flaw flaw, struct buffer *result);
};

/* Appends the text with the values of $NAME, ${NAME}, ${NAME:-DEFAULT}, ${NAME:+OTHER} and ${NAME:?ERROR}. */
void notation_interpolate(const struct notation_source *source, const char *text, struct buffer *result);

/* Appends the next word without its quotes and backslashes, and moves *at past the spaces that follow it. Returns false
 * if a quote is not closed. */
bool notation_scan_word(const char **at, struct buffer *word);
const char *notation_skip_spaces(const char *text);

#endif
