/* json_members.c - takes some members out of a JSON object, see json_value.h */
#include "common/service/json/json_value.h"

#include <string.h>

static void add_member(struct buffer *object, struct json_span name, struct json_span value)
{
    buffer_add(object, "\"");
    buffer_add_bytes(object, name.bytes, name.length);
    buffer_add(object, "\":");
    buffer_add_bytes(object, value.bytes, value.length);
    buffer_add(object, ",");
}

static int take_members(struct json_reader *reader, struct json_member *members, struct buffer *others,
                        struct problem *problem)
{
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return problem_invalid(problem, NULL, "an object is expected, not %s",
                               json_kind_name(json_reader_peek(reader)));
    for (struct json_span name, value; json_reader_member(reader, &name) && json_reader_skip(reader, &value);) {
        struct json_member *member = members;
        while (member->name && !json_span_is(name, member->name))
            member++;
        if (member->name && member->value.bytes)
            return problem_invalid(problem, member->name, "this field appears twice; send it only once");
        if (member->name)
            member->value = (struct json_span){ value.bytes, *value.bytes == 'n' ? 0 : value.length };
        else if (others)
            add_member(others, name, value);
    }
    return 0;
}

int json_members_take(struct json_span object, struct json_member *members, struct buffer *others,
                      struct problem *problem)
{
    struct json_reader reader = json_reader_of(object.length ? object.bytes : "", object.length);
    if (others)
        buffer_add(others, "{");
    return json_reader_finish(&reader, take_members(&reader, members, others, problem), problem);
}

void json_members_add(struct buffer *object, const struct json_member *member)
{
    if (member->value.length)
        add_member(object, (struct json_span){ member->name, strlen(member->name) }, member->value);
}

void json_members_end(struct buffer *object)
{
    if (object->length && object->data[object->length - 1] == ',')
        object->length--;
    buffer_add(object, "}");
}

bool json_member_is(const struct json_member *member, const char *text)
{
    struct json_reader reader = json_member_reader(member);
    struct json_span string;
    return json_reader_string(&reader, &string) && json_span_is(string, text);
}

char *json_member_text(const struct json_member *member, struct arena *arena)
{
    struct json_reader reader = json_member_reader(member);
    return json_reader_text(&reader, arena);
}

int64_t json_member_integer(const struct json_member *member, int64_t otherwise)
{
    struct json_reader reader = json_member_reader(member);
    int64_t value;
    return json_reader_integer(&reader, &value) ? value : otherwise;
}

size_t json_member_items(const struct json_member *member)
{
    return json_value_kind(member->value) == JSON_KIND_ARRAY ? json_value_count(member->value) : 0;
}

void json_members_name(struct json_member *members, char *names)
{
    for (char *name; (name = strtok_r(names, ", ", &names));)
        *members++ = (struct json_member){ .name = name };
    *members = (struct json_member){ 0 };
}

bool json_member_is_boolean(const struct json_member *member, bool expected)
{
    struct json_reader reader = json_member_reader(member);
    bool value;
    return json_reader_boolean(&reader, &value) && value == expected;
}
