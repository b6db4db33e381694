/* format.h - the values of JSON Schema's `format` keyword that memories knows; docs/schema.md lists them */
#ifndef CORE_VALIDATOR_FORMAT_H
#define CORE_VALIDATOR_FORMAT_H

#include <stdbool.h>

/* What a text names on this machine, to be packed into a bundle. */
enum named_files { NAMES_NOTHING, NAMES_FILE, NAMES_FILE_OR_DIRECTORY };

struct format {
    const char *name;
    const char *noun;  /* "a CIDR block" */
    const char *usage; /* an example, for hints */
    bool (*fits)(const char *text);
    /* Returns a hint for this text that is better than `usage`, or NULL. The caller frees it. May be NULL. */
    char *(*advise)(const char *text);
    enum named_files names;
};

/* NULL if memories does not know the format. */
const struct format *format_find(const char *name);
/* Names of all formats in one line, for errors. */
const char *format_names(void);

#endif
