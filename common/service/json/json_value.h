/* json_value.h - looks into whole values whose syntax has been checked. An empty span is a value that is not there. */
#ifndef COMMON_SERVICE_JSON_JSON_VALUE_H
#define COMMON_SERVICE_JSON_JSON_VALUE_H

#include "common/base/buffer.h"
#include "common/service/json/json_reader.h"

/* The arguments for "%.*s". */
#define SPAN_WHOLE(span) (int)(span).length, (span).bytes

static inline struct json_span json_value_in(const struct buffer *buffer)
{
    return (struct json_span){ buffer->data, buffer->length };
}

static inline struct json_reader json_value_reader(struct json_span value)
{
    return json_reader_of(value.length ? value.bytes : "", value.length);
}

static inline enum json_kind json_value_kind(struct json_span value)
{
    struct json_reader reader = json_value_reader(value);
    return json_reader_peek(&reader);
}

/* The first member of this name, which is ASCII. */
static inline struct json_span json_value_member(struct json_span object, const char *wanted)
{
    struct json_reader reader = json_value_reader(object);
    if (json_reader_enter(&reader, JSON_KIND_OBJECT))
        for (struct json_span name, value; json_reader_member(&reader, &name) && json_reader_skip(&reader, &value);)
            if (json_span_is(name, wanted))
                return value;
    return (struct json_span){ 0 };
}

/* The value of a member. NULL if it is not a string, or memory runs out. */
static inline char *json_value_member_text(struct json_span object, const char *name, struct arena *arena)
{
    struct json_reader reader = json_value_reader(json_value_member(object, name));
    return json_reader_text(&reader, arena);
}

/* How many items an array has, or members an object; otherwise 0. */
static inline size_t json_value_count(struct json_span value)
{
    struct json_reader reader = json_value_reader(value);
    struct json_span name;
    size_t count = 0;
    bool is_array = json_reader_enter(&reader, JSON_KIND_ARRAY);
    if (is_array || json_reader_enter(&reader, JSON_KIND_OBJECT))
        while (is_array ? json_reader_item(&reader) : json_reader_member(&reader, &name))
            count += json_reader_skip(&reader, NULL);
    return count;
}

/* ---- json_members.c: takes some members out of a JSON object, and passes the others on as they are written ---- */

/* A list of them ends with one whose name is NULL. */
struct json_member {
    const char *name;
    struct json_span value; /* all its bytes, as json_reader_skip gives them; none if it is absent or null */
};

/* Declares such a list as `variable.all`, with each member also as the field of its name: `variable.port`. The names
 * last to the end of the block. */
#define JSON_MEMBERS(variable, ...)                                       \
    union {                                                               \
        struct {                                                          \
            struct json_member __VA_ARGS__;                               \
        };                                                                \
        struct json_member all[sizeof(struct { char __VA_ARGS__; }) + 1]; \
    } variable;                                                           \
    json_members_name(variable.all, (char[]){ #__VA_ARGS__ })
void json_members_name(struct json_member *members, char *names);

/*
 * Checks that the text is one object in which none of these members comes twice, and finds their values. Unless
 * `others` is NULL, it gets the opening brace and all other members, each with a comma behind it. The caller may add
 * members in the same form, and calls json_members_end.
 */
int json_members_take(struct json_span object, struct json_member *members, struct buffer *others,
                      struct problem *problem);
/* Adds one that has a value. */
void json_members_add(struct buffer *object, const struct json_member *member);
void json_members_end(struct buffer *object);

static inline struct json_reader json_member_reader(const struct json_member *member)
{
    return json_reader_of(member->value.length ? member->value.bytes : "", member->value.length);
}

/* Whether the value is this string, which is ASCII. */
bool json_member_is(const struct json_member *member, const char *text);
bool json_member_is_boolean(const struct json_member *member, bool expected);
/* NULL if the value is not a string, or memory runs out. */
char *json_member_text(const struct json_member *member, struct arena *arena);
int64_t json_member_integer(const struct json_member *member, int64_t otherwise);
/* How many the value has if it is an array; otherwise 0. */
size_t json_member_items(const struct json_member *member);

#endif
