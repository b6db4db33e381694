/*
 * dotenv.h - splits the text of a dotenv file into entries
 *
 * This is the syntax alone. What a variable within a value stands for, and which entries are refused, is the business
 * of the readers: secrets_file.c, the import of Compose files, and init.
 */
#ifndef OPERATIONS_CONFIG_DOTENV_H
#define OPERATIONS_CONFIG_DOTENV_H

#include "common/base/buffer.h"

enum dotenv_dialect {
    DOTENV_GENERAL,     /* also knows backticks, a PEM block without quotes, and a tab before a comment */
    DOTENV_COMPOSE,     /* `env_file` and .env of Docker Compose */
    DOTENV_COMPOSE_RAW, /* its `format: raw`: a value is the rest of its line */
};

/* The pointers lead into the text, whose lines end with LF. */
struct dotenv_value {
    const char *text; /* without quotes, a comment and the spaces around it */
    int length;
    char quote;       /* or 0 */
    bool is_closed;   /* false: the text ends before the closing quote, or before the end of the PEM block */
    const char *rest; /* what follows on the value's last line */
};

struct dotenv_entry {
    const char *name;
    int name_length; /* 0 if there is no name */
    char separator;  /* '=' or ':'. 0: there is none, and value.rest follows the name */
    struct dotenv_value value;
};

/* at: the first character of "NAME=VALUE" or "export NAME=VALUE". */
struct dotenv_entry dotenv_scan_entry(const char *at, enum dotenv_dialect dialect);
/* at: where a value or the spaces before it begin. */
struct dotenv_value dotenv_scan_value(const char *at, enum dotenv_dialect dialect);

/* Appends the value without its backslash escapes. In double quotes, \$ becomes $$, as notation.h writes it. */
void dotenv_unescape(const struct dotenv_value *value, struct buffer *result);

#endif
