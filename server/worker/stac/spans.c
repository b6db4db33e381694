/* spans.c - looks into JSON text, see spans.h */
#include "server/worker/stac/spans.h"

#include <math.h>
#include <string.h>

#include "server/worker/vector/fields.h"

static struct json_reader reader_of(struct json_span value)
{
    return value.bytes ? json_reader_of(value.bytes, value.length) : json_reader_of("null", strlen("null"));
}

enum json_kind span_kind(struct json_span value)
{
    struct json_reader reader = reader_of(value);
    return json_reader_peek(&reader);
}

struct json_reader span_enter(struct json_span value, enum json_kind kind)
{
    struct json_reader reader = reader_of(value);
    if (!json_reader_enter(&reader, kind))
        reader.error = "a JSON value of an unexpected type";
    return reader;
}

bool span_next_item(struct json_reader *reader, struct json_span *item)
{
    return json_reader_item(reader) && json_reader_skip(reader, item);
}

bool span_next_member(struct json_reader *reader, struct json_span *name, struct json_span *value)
{
    return json_reader_member(reader, name) && json_reader_skip(reader, value);
}

void span_members(struct json_span object, const char *const *names, size_t count, struct json_span *values)
{
    struct json_reader reader = span_enter(object, JSON_KIND_OBJECT);
    memset(values, 0, count * sizeof *values);
    for (struct json_span name, value; span_next_member(&reader, &name, &value);)
        for (size_t i = 0; i < count; i++)
            if (json_span_is(name, names[i]))
                values[i] = value;
}

struct json_span span_member(struct json_span object, const char *name)
{
    struct json_span value;
    span_members(object, &name, 1, &value);
    return value;
}

struct json_span span_item(struct json_span array, size_t index)
{
    struct json_reader reader = span_enter(array, JSON_KIND_ARRAY);
    for (struct json_span item; span_next_item(&reader, &item); index--)
        if (!index)
            return item;
    return (struct json_span){ 0 };
}

struct json_span span_either(struct json_span first, struct json_span second)
{
    return span_kind(first) == JSON_KIND_NULL ? second : first;
}

double span_number(struct json_span value)
{
    struct json_reader reader = reader_of(value);
    double number;
    return json_reader_double(&reader, &number) && isfinite(number) ? number : NAN;
}

bool span_is(struct json_span value, const char *json)
{
    return value.bytes && value.length == strlen(json) && !memcmp(value.bytes, json, value.length);
}

struct word span_name(struct json_span name)
{
    struct word word = { "" };
    if (name.length < sizeof word.text)
        memcpy(word.text, name.bytes, name.length);
    return word;
}

struct word span_word(struct json_span value)
{
    struct json_reader reader = reader_of(value);
    struct json_span string;
    return json_reader_string(&reader, &string) ? span_name(string) : (struct word){ "" };
}

bool span_text(struct json_span value, size_t bytes_max, struct arena *arena, const char **text)
{
    struct json_reader reader = reader_of(value);
    struct json_span string;
    *text = NULL;
    if (!json_reader_string(&reader, &string) || string.length > bytes_max)
        return true;
    return (*text = json_span_text(string, arena, NULL)) != NULL;
}

void numbers_add(struct buffer *buffer, const double *numbers, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        buffer_add(buffer, i ? "," : "");
        if (isfinite(numbers[i]))
            number_add(buffer, numbers[i]);
        else
            buffer_add(buffer, "null");
    }
}

void box_add_member(struct buffer *buffer, const struct box *box)
{
    buffer_add(buffer, ",\"bbox\":[");
    numbers_add(buffer, (double[]){ box->west, box->south, box->east, box->north }, 4);
    buffer_add(buffer, "]");
}
