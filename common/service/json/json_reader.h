/*
 * json_reader.h - reads JSON (RFC 8259) value by value, strictly and without allocating
 *
 *     struct json_reader reader = json_reader_of(text, length);
 *     if (json_reader_enter(&reader, JSON_KIND_OBJECT))
 *         for (struct json_span name; json_reader_member(&reader, &name);)
 *             ... read or skip exactly one value ...
 *     return json_reader_finish(&reader, status, problem);
 *
 * A function that reads one kind of value returns false for another kind, and leaves that unread. After an error of
 * syntax all return false, so it is checked once. A copy of a reader goes on by itself from the same point.
 */
#ifndef COMMON_SERVICE_JSON_JSON_READER_H
#define COMMON_SERVICE_JSON_JSON_READER_H

#include <stddef.h>
#include <stdint.h>

#include "common/base/arena.h"
#include "common/service/support/problem.h"

#define JSON_READER_DEPTH_MAX 64

enum json_kind {
    JSON_KIND_NONE, /* an error of syntax */
    JSON_KIND_NULL,
    JSON_KIND_BOOLEAN,
    JSON_KIND_NUMBER,
    JSON_KIND_STRING,
    JSON_KIND_ARRAY,
    JSON_KIND_OBJECT,
};

struct json_reader {
    const char *start, *at, *end;
    const char *error; /* NULL, or what is wrong at `at` */
    unsigned depth;
    bool is_first; /* no member or item has been read since the last bracket */
};

/* Bytes of the text that is read. Those of a string are without its quotes, and still have its escapes. */
struct json_span {
    const char *bytes;
    size_t length;
};

/* The text needs no NUL at its end. A byte order mark is skipped. */
struct json_reader json_reader_of(const char *text, size_t length);

/* The kind of the next value. */
enum json_kind json_reader_peek(struct json_reader *reader);
/* For messages: "a string". */
const char *json_kind_name(enum json_kind kind);

/* Goes into an array or an object. */
bool json_reader_enter(struct json_reader *reader, enum json_kind kind);
/* Whether another value follows in the array or object. If not, the reader leaves it. */
bool json_reader_item(struct json_reader *reader);
bool json_reader_member(struct json_reader *reader, struct json_span *name);

bool json_reader_null(struct json_reader *reader);
bool json_reader_boolean(struct json_reader *reader, bool *value);
bool json_reader_string(struct json_reader *reader, struct json_span *string);
/* The nearest value of the type; infinite if it is too large. */
bool json_reader_double(struct json_reader *reader, double *value);
bool json_reader_float(struct json_reader *reader, float *value);
/* In an array, more quickly: the next value and perhaps further ones, up to `room`. Returns how many it has read. */
size_t json_reader_floats(struct json_reader *reader, float *values, size_t room);
/* Only a number without fraction and exponent that fits. */
bool json_reader_integer(struct json_reader *reader, int64_t *value);
/* Checks and passes a value of any kind. `value`, which may be NULL, gets all its bytes, with a string's quotes. */
bool json_reader_skip(struct json_reader *reader, struct json_span *value);

/* Ends the reading of a whole text. Returns 400 for an error of syntax, with its line and column; otherwise `status`,
 * which is the caller's own result so far. If that is 0, nothing but white space may be left. */
int json_reader_finish(struct json_reader *reader, int status, struct problem *problem);
/* The same 400, for a reader with an error whose `start` is at this line and column of a longer text. */
int json_reader_problem(const struct json_reader *reader, size_t line, size_t column, struct problem *problem);

/* Whether a string is this text, which is ASCII. */
bool json_span_is(struct json_span string, const char *text);
/* A string as UTF-8 with a NUL behind it; NULL if memory runs out. \u0000 and halves of surrogate pairs become U+FFFD;
 * `is_mended`, which may be NULL, tells whether there were any. */
char *json_span_text(struct json_span string, struct arena *arena, bool *is_mended);
/* The same for the next value. NULL also if that is not a string. */
char *json_reader_text(struct json_reader *reader, struct arena *arena);

#endif
