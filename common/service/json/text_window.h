/*
 * text_window.h - a text of any length, in memory or in a file, seen as UTF-8 through a window that moves over it
 *
 * The text may be UTF-16 with a byte order mark. What is invalid in that becomes invalid UTF-8.
 */
#ifndef COMMON_SERVICE_JSON_TEXT_WINDOW_H
#define COMMON_SERVICE_JSON_TEXT_WINDOW_H

#include <stddef.h>

#include "common/base/buffer.h"
#include "common/service/support/problem.h"

#define TEXT_WINDOW_BYTES ((size_t)1 << 20)

struct text_source {
    const char *bytes; /* NULL: they lie in the file, from its beginning */
    int fd;
    size_t length;
};

/* At first all zero, but for the source. */
struct text_window {
    struct text_source source;
    const char *at, *end; /* what can be seen: TEXT_WINDOW_BYTES, or all that is left */
    bool is_last;         /* nothing follows `end` */
    size_t line, column;  /* of `at`, from 1 */

    struct buffer held; /* the UTF-8 around the window */
    size_t taken_bytes; /* of the source */
    char mark[2];       /* the first bytes of the source */
};

/* Moves the window on by so many of its bytes. The first call, with 0, opens it. */
int text_window_move(struct text_window *window, size_t bytes, struct problem *problem);
void text_window_clear(struct text_window *window);

#endif
