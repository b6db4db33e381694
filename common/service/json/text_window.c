/* text_window.c - a window that moves over a long text, see text_window.h */
#include "common/service/json/text_window.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "common/base/encoding.h"
#include "common/base/io.h"

#define CHUNK_BYTES ((size_t)32 << 10)
#define HELD_BYTES (4 * TEXT_WINDOW_BYTES) /* so that only a quarter of the text is moved within the buffer */
#define UNIT_BYTES 2                       /* of UTF-16 */

static int read_source(const struct text_source *source, size_t offset, char *bytes, size_t count,
                       struct problem *problem)
{
    if (source->bytes) {
        memcpy(bytes, source->bytes + offset, count);
        return 0;
    }
    ssize_t got = read_all_at(source->fd, bytes, count, offset);
    if (got != (ssize_t)count)
        return problem_set(problem, 500, "unreadable",
                           "the server can't read its temporary copy of the request body (%s); try again",
                           got < 0 ? strerror(errno) : "the temporary file is shorter than expected");
    return 0;
}

/* `chunk` has room for the mark before its `count` bytes. Returns how many of these are taken. */
static size_t add_utf16(struct text_window *window, char *chunk, size_t count, bool is_last)
{
    char text[CHUNK_BYTES / 2 * 3];
    memcpy(chunk, window->mark, UNIT_BYTES);
    if (!is_last && (encoding_unit(chunk + count, *chunk == '\xFE') & 0xFC00) == 0xD800)
        count -= UNIT_BYTES; /* a surrogate pair stays together */
    buffer_add_bytes(&window->held, text, encoding_put_utf16(text, chunk, UNIT_BYTES + count));
    return count;
}

static int take_chunk(struct text_window *window, struct problem *problem)
{
    char chunk[UNIT_BYTES + CHUNK_BYTES], *bytes = chunk + UNIT_BYTES;
    size_t left = window->source.length - window->taken_bytes, count = left < CHUNK_BYTES ? left : CHUNK_BYTES;
    if (read_source(&window->source, window->taken_bytes, bytes, count, problem))
        return problem->status;
    if (!window->taken_bytes && count >= UNIT_BYTES)
        memcpy(window->mark, bytes, UNIT_BYTES);
    if (encoding_is_utf16(window->mark, UNIT_BYTES))
        count = add_utf16(window, chunk, count, count == left);
    else
        buffer_add_bytes(&window->held, bytes, count);
    window->taken_bytes += count;
    return window->held.failed ? problem_no_memory(problem) : 0;
}

/* Drops what lies before the window, and reads on. */
static int refill(struct text_window *window, size_t ahead, struct problem *problem)
{
    struct buffer *held = &window->held;
    if (ahead)
        memmove(held->data, window->at, ahead);
    held->length = ahead;
    int status = 0;
    while (!status && window->taken_bytes < window->source.length && held->length < HELD_BYTES - 2 * CHUNK_BYTES)
        status = take_chunk(window, problem);
    window->at = held->data;
    return status;
}

static void pass(struct text_window *window, size_t bytes)
{
    const char *end = window->at + bytes;
    for (const char *newline; (newline = memchr(window->at, '\n', (size_t)(end - window->at)));) {
        window->at = newline + 1;
        window->line++;
        window->column = 1;
    }
    window->column += (size_t)(end - window->at);
    window->at = end;
}

static size_t bytes_ahead(const struct text_window *window)
{
    return (size_t)(window->held.data + window->held.length - window->at);
}

int text_window_move(struct text_window *window, size_t bytes, struct problem *problem)
{
    if (!window->at) {
        buffer_add(&window->held, "");
        if (!(window->at = window->held.data))
            return problem_no_memory(problem);
        window->line = window->column = 1;
    }
    pass(window, bytes);
    int status = 0;
    if (bytes_ahead(window) <= TEXT_WINDOW_BYTES && window->taken_bytes < window->source.length)
        status = refill(window, bytes_ahead(window), problem);
    window->is_last = bytes_ahead(window) <= TEXT_WINDOW_BYTES;
    window->end = window->at + (window->is_last ? bytes_ahead(window) : TEXT_WINDOW_BYTES);
    return status;
}

void text_window_clear(struct text_window *window)
{
    buffer_clear(&window->held);
}
