/* base64.h - bytes as base64 and back (RFC 4648) */
#ifndef COMMON_BASE_BASE64_H
#define COMMON_BASE_BASE64_H

#include <stddef.h>

#include <memories/kit/base64.h>

#include "common/base/buffer.h"

/* The length of the padded text for so many bytes, and the most bytes that a text of this length has. */
#define BASE64_LENGTH(count) (((count) + 2) / 3 * 4)
#define BASE64_COUNT_MAX(length) (((length) + 3) / 4 * 3)

void base64_encode(struct buffer *text, const void *bytes, size_t count, unsigned flags);
/* `bytes` needs room for BASE64_COUNT_MAX(length), and gets no NUL. false: the text is not base64. */
bool base64_decode(void *bytes, size_t *count, const char *text, size_t length, unsigned flags);

#endif
