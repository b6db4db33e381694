/* excerpt.c - shortens the JSON of a memory, see tools.h */
#include "server/mcp/tools.h"

#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "server/notes/place.h"

#define MEMBER_SHARE 6    /* where not all fits, place, time and tags may each take this fraction */
#define REMARKS_BYTES 110 /* for the members that tell of the cut */
#define QUERY_WORDS_MAX 16
#define WORD_BYTES_MIN 3
#define WORD_BYTES_MAX 32
#define REPETITIONS_MAX 100
#define SEPARATORS " \t\r\n.,;:!?\"'()"

/* ---- The text ---- */

static size_t count_word(const char *text, const char *word)
{
    size_t count = 0;
    for (; count < REPETITIONS_MAX && (text = strcasestr(text, word)); text++)
        count++;
    return count;
}

/* Where the text first has that word of the query which it has least often; 0 if it has none. */
static size_t find_rarest_word(const char *text, const char *query)
{
    size_t fewest = SIZE_MAX, longest = 0, found = 0;
    for (size_t i = 0, length; i < QUERY_WORDS_MAX && *query; i++, query += length) {
        char word[WORD_BYTES_MAX];
        query += strspn(query, SEPARATORS);
        length = strcspn(query, SEPARATORS);
        snprintf(word, sizeof word, "%.*s", (int)length, query);
        size_t count = length < WORD_BYTES_MIN ? 0 : count_word(text, word);
        if (count && (count < fewest || (count == fewest && length > longest))) {
            fewest = count;
            longest = length;
            found = (size_t)(strcasestr(text, word) - text);
        }
    }
    return found;
}

/* How much of the text fits into a JSON string of so many bytes. */
static size_t fitting_bytes(const char *text, size_t room)
{
    size_t count = 0;
    for (size_t used = strlen("\"\""); text[count]; count++) {
        used += strchr("\"\\\n\r\t", text[count]) ? 2 : (unsigned char)text[count] < ' ' ? strlen("\\u0000") : 1;
        if (used > room)
            break;
    }
    return utf8_uncut_bytes(text, count);
}

void excerpt_write_text(struct buffer *result, const char *text, struct excerpt *excerpt)
{
    if (excerpt->query && text[fitting_bytes(text, excerpt->bytes)]) {
        size_t word = find_rarest_word(text, excerpt->query);
        excerpt->offset = word > excerpt->bytes / 2 ? word - excerpt->bytes / 4 : 0;
    }
    excerpt->offset = utf8_uncut_bytes(text, strnlen(text, excerpt->offset));
    size_t count = fitting_bytes(text + excerpt->offset, excerpt->bytes), end = excerpt->offset + count;
    AUTO_FREE char *piece = strndup(text + excerpt->offset, count);
    result->failed |= !piece;
    buffer_add_string(result, piece);
    excerpt->next_offset = text[end] ? end : 0;
    excerpt->is_cut = excerpt->offset || excerpt->next_offset;
}

/* ---- The other members: each is added with a comma behind it ---- */

static void add_box(struct buffer *result, struct json_span place)
{
    AUTO_FREE char *text = strndup(place.bytes, place.length);
    struct box box;
    result->failed |= !text;
    if (text && place_box(text, &box))
        buffer_printf(result, "\"bbox\":[%.10g,%.10g,%.10g,%.10g],", box.west, box.south, box.east, box.north);
}

static void add_fitting_tags(struct buffer *result, struct json_span tags, size_t room)
{
    struct json_reader reader = json_value_reader(tags);
    size_t end = result->length + room;
    buffer_add(result, "\"tags\":{");
    json_reader_enter(&reader, JSON_KIND_OBJECT);
    for (struct json_span name, value; json_reader_member(&reader, &name) && json_reader_skip(&reader, &value);)
        if (result->length + name.length + value.length < end)
            buffer_printf(result, "\"%.*s\":%.*s,", SPAN_WHOLE(name), SPAN_WHOLE(value));
    json_members_end(result);
    buffer_add(result, ",");
}

/* The names of those that are too large go to `cut`, each with a comma before it. */
static void add_all_but_text(struct buffer *result, struct json_span memory, size_t room, struct buffer *cut)
{
    struct json_reader reader = json_value_reader(memory);
    json_reader_enter(&reader, JSON_KIND_OBJECT);
    for (struct json_span name, value; json_reader_member(&reader, &name) && json_reader_skip(&reader, &value);) {
        if (json_span_is(name, "text"))
            continue;
        if (value.length <= room || json_span_is(name, "id")) {
            buffer_printf(result, "\"%.*s\":%.*s,", SPAN_WHOLE(name), SPAN_WHOLE(value));
            continue;
        }
        buffer_printf(cut, ",\"%.*s\"", SPAN_WHOLE(name));
        if (json_span_is(name, "place"))
            add_box(result, value);
        else if (json_span_is(name, "tags"))
            add_fitting_tags(result, value, room);
    }
}

void excerpt_write(struct buffer *result, struct json_span memory, struct excerpt *excerpt)
{
    if (memory.length <= excerpt->bytes && !excerpt->offset) {
        buffer_add_bytes(result, memory.bytes, memory.length);
        return;
    }
    AUTO_ARENA struct arena arena = { 0 };
    AUTO_BUFFER struct buffer cut = { 0 };
    const char *text = json_value_member_text(memory, "text", &arena);
    size_t end = result->length + excerpt->bytes - REMARKS_BYTES;
    buffer_add(result, "{");
    add_all_but_text(result, memory, excerpt->bytes / MEMBER_SHARE, &cut);
    buffer_add(result, "\"text\":");
    struct excerpt piece = { end > result->length ? end - result->length : 0, excerpt->query,
                             .offset = excerpt->offset };
    if (text)
        excerpt_write_text(result, text, &piece);
    if (text && piece.is_cut) {
        buffer_printf(result, ",\"text_offset\":%zu,\"text_bytes\":%zu", piece.offset, strlen(text));
        buffer_add(&cut, ",\"text\"");
    }
    if (cut.length)
        buffer_printf(result, ",\"cut\":[%s]", cut.data + 1);
    buffer_add(result, "}");
    result->failed |= !text || cut.failed;
    excerpt->next_offset = piece.next_offset;
    excerpt->is_cut = cut.length;
}
