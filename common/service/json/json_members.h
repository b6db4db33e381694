/* json_members.h - takes some members out of a JSON object, and passes the others on as they are written */
#ifndef COMMON_SERVICE_JSON_JSON_MEMBERS_H
#define COMMON_SERVICE_JSON_JSON_MEMBERS_H

#include "common/base/buffer.h"
#include "common/service/json/json_reader.h"

/* A list of them ends with one whose name is NULL. */
struct json_member {
    const char *name;
    struct json_span value; /* all its bytes, as json_reader_skip gives them; none if it is absent or null */
};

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

#endif
