/* excerpt.h - shortens the JSON of a memory to a number of bytes, and says what is missing */
#ifndef SERVER_MCP_EXCERPT_H
#define SERVER_MCP_EXCERPT_H

#include "common/service/json/json_value.h"

#define EXCERPT_BYTES_MIN 2000

struct excerpt {
    size_t bytes;      /* of JSON at most; for a memory, no less than EXCERPT_BYTES_MIN */
    const char *query; /* the text is shown from near the rarest of its words on; or NULL */
    size_t offset;     /* otherwise from this byte on */
    /* The results */
    size_t next_offset; /* where the text goes on; 0 at its end */
    bool is_cut;
};

/* Adds the memory, an object, with the members `cut`, `text_offset`, `text_bytes` and `bbox` of tools/recall.json. */
void excerpt_write(struct buffer *result, struct json_span memory, struct excerpt *excerpt);

/* Adds a piece of any text as a JSON string. */
void excerpt_write_text(struct buffer *result, const char *text, struct excerpt *excerpt);

#endif
