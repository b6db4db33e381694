/* key.c - keeps a model's key out of what its endpoint says, see call.h */
#include "server/worker/models/call.h"

#include <string.h>

#define KEY_BYTES_MIN 8
#define WORD_LETTERS_MAX 15
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

bool key_is_placeholder(const char *key)
{
    size_t length = key ? strlen(key) : 0;
    return length < KEY_BYTES_MIN || (length <= WORD_LETTERS_MAX && strspn(key, LETTERS) == length);
}

void key_hide_in_text(struct buffer *buffer, struct json_span text, const char *key)
{
    const char *at = text.bytes, *end = at + text.length;
    size_t length = key ? strlen(key) : 0;
    for (const char *found; length && (found = memmem(at, (size_t)(end - at), key, length)); at = found + length) {
        buffer_add_bytes(buffer, at, (size_t)(found - at));
        buffer_add(buffer, "[key]");
    }
    buffer_add_bytes(buffer, at, (size_t)(end - at));
}

static void hide_in_string(struct buffer *buffer, struct json_span string, const char *key)
{
    AUTO_ARENA struct arena scratch = { 0 };
    AUTO_BUFFER struct buffer hidden = { 0 };
    bool may_have_key =
        memchr(string.bytes, '\\', string.length) || memmem(string.bytes, string.length, key, strlen(key));
    const char *text = may_have_key ? json_span_text(string, &scratch, NULL) : "";
    if (text && strstr(text, key)) {
        key_hide_in_text(&hidden, (struct json_span){ text, strlen(text) }, key);
        buffer_add_string(buffer, hidden.data);
    } else {
        buffer_add_bytes(buffer, string.bytes - 1, string.length + 2);
    }
    buffer->failed |= !text || hidden.failed;
}

void key_hide_in_json(struct buffer *buffer, struct json_span json, const char *key)
{
    const char *at = json.bytes, *end = at + json.length;
    for (const char *quote; key && (quote = memchr(at, '"', (size_t)(end - at)));) {
        struct json_reader reader = json_reader_of(quote, (size_t)(end - quote));
        struct json_span string;
        if (!json_reader_string(&reader, &string))
            break;
        buffer_add_bytes(buffer, at, (size_t)(quote - at));
        hide_in_string(buffer, string, key);
        at = string.bytes + string.length + 1;
    }
    buffer_add_bytes(buffer, at, (size_t)(end - at));
}
