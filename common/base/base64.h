/* base64.h - bytes as base64 and back (RFC 4648) */
#ifndef COMMON_BASE_BASE64_H
#define COMMON_BASE_BASE64_H

#include <stdbool.h>
#include <stddef.h>

#include "common/base/buffer.h"

/* Without flags there is one text for any bytes, and no other is read. */
enum base64_flags {
    BASE64_URL = 1,                             /* - and _ in place of + and /; all four are read */
    BASE64_UNPADDED = 2,                        /* no = at the end; it is read if it is there */
    BASE64_JOSE = BASE64_URL | BASE64_UNPADDED, /* as in tokens (RFC 7515, 2) */
    BASE64_SPACES = 4,                          /* in reading: white space may stand anywhere */
    BASE64_SPARE_BITS = 8, /* in reading: the bits of the last digit that belong to no byte need not be zero */
};

/* The length of the padded text for so many bytes, and the most bytes that a text of this length has. */
#define BASE64_LENGTH(count) (((count) + 2) / 3 * 4)
#define BASE64_COUNT_MAX(length) (((length) + 3) / 4 * 3)

void base64_encode(struct buffer *text, const void *bytes, size_t count, unsigned flags);
/* `bytes` needs room for BASE64_COUNT_MAX(length), and gets no NUL. false: the text is not base64. */
bool base64_decode(void *bytes, size_t *count, const char *text, size_t length, unsigned flags);

#endif
