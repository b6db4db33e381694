/* reply.h - reads the reply to an HTTP/1.1 request (RFC 9112), in pieces of any size */
#ifndef COMMON_SERVICE_HTTP_REPLY_H
#define COMMON_SERVICE_HTTP_REPLY_H

#include <stdint.h>

#include "common/base/buffer.h"

#define REPLY_HEAD_BYTES_MAX ((size_t)32 << 10)
#define REPLY_LINE_BYTES 128

enum reply_part {
    REPLY_STATUS,
    REPLY_HEADERS,
    REPLY_BODY, /* from here on the head is whole */
    REPLY_BODY_UNTIL_CLOSE,
    REPLY_CHUNK_SIZE,
    REPLY_CHUNK,
    REPLY_CHUNK_END,
    REPLY_TRAILERS,
    REPLY_WHOLE,
};

/* All zero is one of which nothing has come. */
struct reply {
    enum reply_part part;
    int status;
    bool is_unsent;     /* the gateway's tunnel says that it has passed nothing on */
    bool is_unanswered; /* a gateway says that it has got no reply itself */
    bool is_last;       /* the connection can't be used again */
    bool is_challenge;  /* it asks for a token */
    bool is_replaced;   /* a primary says that its notes were replaced on purpose */
    bool is_lasting;    /* it says that asking again does not help */
    char content_type[REPLY_LINE_BYTES], retry_after[REPLY_LINE_BYTES]; /* empty if it has none */
    struct buffer body; /* the caller clears it, and may take bytes out of it at any time */

    bool is_chunked, has_length;
    uint64_t left_bytes;  /* of the body, or of the chunk */
    size_t framing_bytes; /* since the last byte of the body */
    size_t line_bytes;
    char line[REPLY_LINE_BYTES]; /* the beginning of a line is all that matters here */
};

/* Each returns NULL, or what is wrong with the reply. The body grows by `count` at most. */
const char *reply_take(struct reply *reply, const char *bytes, size_t count);
/* The other side has closed the connection. */
const char *reply_take_end(struct reply *reply);

#endif
