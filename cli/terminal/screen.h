/*
 * screen.h - text for terminals
 *
 * All text is UTF-8. Text from elsewhere, such as a service's error or a node's name, is cleaned before it is printed,
 * so that control characters never reach the terminal.
 */
#ifndef CLI_TERMINAL_SCREEN_H
#define CLI_TERMINAL_SCREEN_H

#include <stddef.h>
#include <stdio.h>

#include "common/base/text.h"

enum colour {
    COLOUR_NONE,
    COLOUR_RED,
    COLOUR_GREEN,
    COLOUR_YELLOW,
    COLOUR_BLUE,
    COLOUR_MAGENTA,
    COLOUR_CYAN,
    COLOUR_BOLD,
    COLOUR_DIM
};

/* To be called first, once: reads locale and environment. */
void screen_setup(void);

/* Whether characters outside of ASCII can be shown. */
bool screen_unicode(void);
/* Whether `stream` is a terminal that can move its cursor (TERM is set and not "dumb"). */
bool screen_is_terminal(FILE *stream);
/* The present width of the terminal behind `stream`; 80 if it is unknown. */
unsigned screen_columns(FILE *stream);
unsigned screen_rows(FILE *stream);

/* The sequence that begins a colour on `stream`. COLOUR_NONE ends a colour. "" if there are to be no colours (no
 * terminal, or NO_COLOR). */
const char *screen_colour(FILE *stream, enum colour colour);
/* The colour for a status: green for running, red for failed, and so on. */
enum colour screen_status_colour(const char *status);

/* How many columns a text takes. */
unsigned text_columns(const char *text);
/* Writes `text` in at most this many columns. A longer text is cut, with "…" at its end. Returns the columns that were
 * written. */
unsigned text_fit(FILE *stream, const char *text, unsigned columns);
/* Writes a whole text, without control characters. */
void text_put(FILE *stream, const char *text);
/* The same behind `lead`, which is written as it is; nothing at all if the text is NULL. */
void text_put_after(FILE *stream, const char *lead, const char *text);
/* Writes a line of a message: `lead` as it is, then the text without control characters. On a terminal it is broken
 * between words. */
void text_put_line(FILE *stream, const char *lead, const char *text);
/* The same for a text that is formatted. */
void text_format_line(FILE *stream, const char *lead, const char *format, ...) PRINTF_LIKE(3, 4);
/* Removes the sequences that set colours, in place. */
void text_strip_colours(char *text);
/* Writes the output of a program. Tabs and colours stay, all other control characters are removed. */
void text_put_output(FILE *stream, const char *bytes, size_t count);
/* Copies a text that may be too long for `bytes`, without cutting a character. NULL counts as "". */
void text_copy_uncut(char *to, size_t bytes, const char *from);
/* Writes `count` spaces. */
void text_pad(FILE *stream, unsigned count);

#endif
