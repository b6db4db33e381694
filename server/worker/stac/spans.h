/*
 * spans.h - looks into JSON text without building a tree of it, which would take many times its memory
 *
 * A span holds all bytes of one value of a text whose syntax is checked. One without bytes stands for a value that is
 * missing. Each function treats a value of another kind than it expects as missing.
 */
#ifndef SERVER_WORKER_STAC_SPANS_H
#define SERVER_WORKER_STAC_SPANS_H

#include "common/base/buffer.h"
#include "common/service/json/json_reader.h"
#include "server/notes/place.h"

#define WORD_BYTES 100

/* A short string such as a name, with its escapes. One that is missing or too long is empty. */
struct word {
    char text[WORD_BYTES];
};

enum json_kind span_kind(struct json_span value);

/* For json_reader_item or json_reader_member. For a value of another kind, these find nothing. */
struct json_reader span_enter(struct json_span value, enum json_kind kind);
bool span_next_item(struct json_reader *reader, struct json_span *item);
bool span_next_member(struct json_reader *reader, struct json_span *name, struct json_span *value);

/* Finds several members in one pass. */
void span_members(struct json_span object, const char *const *names, size_t count, struct json_span *values);
struct json_span span_member(struct json_span object, const char *name);
struct json_span span_item(struct json_span array, size_t index);
/* The first, unless it is missing or null. */
struct json_span span_either(struct json_span first, struct json_span second);

/* NAN unless it is a finite number. */
double span_number(struct json_span value);
/* Whether it is written like this: "true". */
bool span_is(struct json_span value, const char *json);
struct word span_word(struct json_span value);
/* For the name of a member, which has no quotes. */
struct word span_name(struct json_span name);
/* A string of up to so many bytes; otherwise *text is NULL. False if memory runs out. */
bool span_text(struct json_span value, size_t bytes_max, struct arena *arena, const char **text);

/* ---- Writes lists of numbers as JSON ---- */

/* With commas between them; NAN as null. */
void numbers_add(struct buffer *buffer, const double *numbers, size_t count);
/* After a comma, as the member "bbox". */
void box_add_member(struct buffer *buffer, const struct box *box);

#endif
