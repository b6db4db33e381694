/*
 * wrap.h - breaks help and messages between words, to the width of a terminal
 *
 * Files and pipes get the text as it is. A command within the text is never broken, so that it can be copied: if it is
 * longer than a line, the terminal continues it in the next row, and joins the rows again when they are selected.
 */
#ifndef COMMON_PRODUCT_WRAP_H
#define COMMON_PRODUCT_WRAP_H

#include <stdio.h>

#include "common/base/text.h"

/* How far the further rows of a line are indented at least. A hint below a message has 2. */
enum { WRAP_HELP = 0, WRAP_MESSAGE = 4 };
enum { WRAP_COLUMNS_MIN = 20 };

/* Writes the lines of a text in rows of so many columns; 0: as they are. least: WRAP_HELP, WRAP_MESSAGE, or another
 * indentation. */
void wrap_text(FILE *stream, const char *text, size_t columns, size_t least);

/* The width for a stream; 0 if it is not a terminal, or one whose width is unknown or of no use. */
size_t wrap_columns(FILE *stream);

/* Text that is written in pieces. */
struct wrap {
    FILE *target, *draft;
    size_t columns, least;
    char *text;
    size_t length;
};

/* Returns the stream for the pieces, until wrap_end. It is `target` itself if that is not a terminal, or without
 * memory. */
FILE *wrap_begin(struct wrap *wrap, FILE *target, size_t least);

void wrap_end(struct wrap *wrap);

/* fprintf for a message. */
void wrap_printf(FILE *stream, const char *format, ...) PRINTF_LIKE(2, 3);

#endif
