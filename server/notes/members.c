/* members.c - reads the members that notes, features and searches have in common, see members.h */
#include "server/notes/members.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "server/notes/filter.h"

int member_mismatch(struct json_reader *reader, const char *expected, struct problem *problem)
{
    return problem_invalid(problem, NULL, "%s is expected, not %s", expected, json_kind_name(json_reader_peek(reader)));
}

int member_find(struct json_span name, const char *const *names, size_t count, uint32_t *seen, size_t *index,
                struct problem *problem)
{
    for (*index = 0; *index < count && !json_span_is(name, names[*index]);)
        ++*index;
    if (*index == count)
        return 0;
    if (*seen & 1u << *index)
        return problem_invalid(problem, NULL, "this field appears twice; give it once");
    *seen |= 1u << *index;
    return 0;
}

static int keep_string(struct json_span string, struct arena *arena, const char **text, struct problem *problem)
{
    bool is_mended;
    if (!(*text = json_span_text(string, arena, &is_mended)))
        return problem_no_memory(problem);
    if (is_mended)
        return problem_invalid(problem, NULL,
                               "the string has \\u0000 or half of a surrogate pair, which can't be stored; remove it");
    return 0;
}

int member_read_text(struct json_reader *reader, struct arena *arena, const char **text, struct problem *problem)
{
    struct json_span string;
    if (!json_reader_string(reader, &string))
        return member_mismatch(reader, "a string", problem);
    return keep_string(string, arena, text, problem);
}

int member_read_scalar(struct json_reader *reader, struct arena *arena, const char **text, struct problem *problem)
{
    enum json_kind kind = json_reader_peek(reader);
    struct json_span value;
    if (kind == JSON_KIND_STRING)
        return member_read_text(reader, arena, text, problem);
    if ((kind != JSON_KIND_NUMBER && kind != JSON_KIND_BOOLEAN) || !json_reader_skip(reader, &value))
        return member_mismatch(reader, "a string, a number or a boolean", problem);
    return (*text = arena_copy(arena, value.bytes, value.length)) ? 0 : problem_no_memory(problem);
}

/* C0, DEL and C1, in valid UTF-8. */
static bool has_control_character(const char *text)
{
    for (const unsigned char *at = (const unsigned char *)text; *at; at++)
        if (*at < ' ' || *at == 0x7F || (*at == 0xC2 && at[1] < 0xA0))
            return true;
    return false;
}

int name_check(const char *name, const char *what, size_t bytes_max, struct problem *problem)
{
    size_t bytes = strlen(name);
    if (!bytes || bytes > bytes_max)
        return problem_invalid(problem, NULL, "%s must have 1 to %zu bytes; this one has %zu", what, bytes_max, bytes);
    if (!utf8_is_valid(name, bytes) || has_control_character(name))
        return problem_invalid(problem, NULL, "%s must be UTF-8 without control characters", what);
    return 0;
}

/* Tables with a column of real numbers write 17 as 17.0. */
static int read_numeric_id(struct json_reader *reader, struct arena *arena, const char **id, struct problem *problem)
{
    if (member_read_scalar(reader, arena, id, problem))
        return problem->status;
    size_t whole = strspn(*id, "-0123456789");
    if ((*id)[whole] && strcmp(*id + whole, ".0"))
        return problem_invalid(problem, NULL, "%.60s is not a whole number; give the id as a string", *id);
    return (*id = arena_copy(arena, *id, whole)) ? 0 : problem_no_memory(problem);
}

int member_read_id(struct json_reader *reader, struct arena *arena, const char **id, struct problem *problem)
{
    int status = json_reader_peek(reader) == JSON_KIND_NUMBER ? read_numeric_id(reader, arena, id, problem)
                                                              : member_read_text(reader, arena, id, problem);
    return status ? status : name_check(*id, "an id", NOTE_ID_BYTES_MAX, problem);
}

int member_read_model(struct json_reader *reader, struct arena *arena, const char **model, struct problem *problem)
{
    int status = member_read_text(reader, arena, model, problem);
    return status || !**model ? status : name_check(*model, "a model's name", NOTE_NAME_BYTES_MAX, problem);
}

int member_read_time(struct json_reader *reader, struct arena *arena, const char **time, struct period *period,
                     struct problem *problem)
{
    if (json_reader_peek(reader) != JSON_KIND_STRING)
        return member_mismatch(reader, "a string such as \"2026-05-03T14:00:00Z\"", problem);
    int status = member_read_text(reader, arena, time, problem);
    return status ? status : time_parse(*time, arena, time, period, problem);
}

int member_read_writing_time(struct json_reader *reader, struct arena *arena, int64_t *instant_us,
                             struct problem *problem)
{
    const char *text = NULL;
    int status = member_read_text(reader, arena, &text, problem);
    return status ? status : writing_time_parse(text, instant_us, problem);
}

int member_read_tags(struct json_reader *reader, struct arena *arena, const struct tag **tags, size_t *count,
                     struct problem *problem)
{
    struct tag_list list;
    list.count = 0;
    int status = tag_list_read(&list, reader, arena, problem);
    return status ? status : tag_list_keep(&list, arena, tags, count, problem);
}

/* ---- Tags ---- */

/* Whether the name is there. *end is where its next value belongs. */
static bool find_name(const struct tag_list *list, const char *name, size_t *end)
{
    for (*end = list->count; *end; --*end) {
        int order = strcmp(list->tags[*end - 1].name, name);
        if (order <= 0)
            return !order;
    }
    return false;
}

static size_t count_names(const struct tag_list *list)
{
    size_t names = 0;
    for (size_t i = 0; i < list->count; i += tags_run(list->tags + i, list->count - i))
        names++;
    return names;
}

static int insert_tag(struct tag_list *list, size_t at, struct tag tag, struct problem *problem)
{
    if (list->count == NOTE_TAGS_MAX)
        return problem_invalid(problem, NULL, "the tags have more than %d values in total; leave some out",
                               NOTE_TAGS_MAX);
    memmove(&list->tags[at + 1], &list->tags[at], (list->count++ - at) * sizeof *list->tags);
    list->tags[at] = tag;
    return 0;
}

static int add_name(struct tag_list *list, struct tag tag, struct problem *problem)
{
    size_t end;
    if (name_check(tag.name, "a tag's name", NOTE_NAME_BYTES_MAX, problem))
        return problem->status;
    if (list->count >= NOTE_TAG_NAMES_MAX && count_names(list) >= NOTE_TAG_NAMES_MAX)
        return problem_invalid(problem, NULL, "there are more than %d tags; leave some out", NOTE_TAG_NAMES_MAX);
    if (find_name(list, tag.name, &end))
        return problem_invalid(problem, NULL, "this tag appears twice; give it once, with an array of its values");
    return insert_tag(list, end, tag, problem);
}

int tag_list_add(struct tag_list *list, const char *name, const char *value, struct problem *problem)
{
    return add_name(list, (struct tag){ .name = name, .value = value }, problem);
}

static int add_item(struct tag_list *list, struct tag tag, struct problem *problem)
{
    size_t end;
    if (!find_name(list, tag.name, &end))
        return add_name(list, tag, problem);
    list->tags[end - 1].is_listed = true;
    for (size_t at = end; at-- && !strcmp(list->tags[at].name, tag.name);)
        if (!strcmp(list->tags[at].value, tag.value))
            return 0;
    return insert_tag(list, end, tag, problem);
}

int tag_list_add_item(struct tag_list *list, const char *name, const char *value, struct problem *problem)
{
    return add_item(list, (struct tag){ name, value, .is_listed = true }, problem);
}

int member_read_tag_value(struct json_reader *reader, struct arena *arena, struct tag *tag, struct problem *problem)
{
    tag->is_number = json_reader_peek(reader) == JSON_KIND_NUMBER;
    return member_read_scalar(reader, arena, &tag->value, problem);
}

static int read_items(struct tag_list *list, const char *name, struct json_reader *reader, struct arena *arena,
                      struct problem *problem)
{
    struct tag tag = { .name = name, .is_listed = true };
    for (size_t i = 0; json_reader_item(reader); i++) {
        if (member_read_tag_value(reader, arena, &tag, problem))
            return problem_within(problem, "[%zu]", i);
        if (i ? add_item(list, tag, problem) : add_name(list, tag, problem))
            return problem->status;
    }
    return 0;
}

int tag_list_read_one(struct tag_list *list, struct json_span name, struct json_reader *reader, struct arena *arena,
                      struct problem *problem)
{
    if (json_reader_null(reader))
        return 0;
    struct tag tag = { 0 };
    if (keep_string(name, arena, &tag.name, problem))
        return problem->status;
    if (json_reader_enter(reader, JSON_KIND_ARRAY))
        return read_items(list, tag.name, reader, arena, problem);
    return FIRST_FAILURE(member_read_tag_value(reader, arena, &tag, problem), add_name(list, tag, problem));
}

int tag_list_read(struct tag_list *list, struct json_reader *reader, struct arena *arena, struct problem *problem)
{
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return member_mismatch(reader, "an object such as {\"parcel\": \"17\"}", problem);
    for (struct json_span name; json_reader_member(reader, &name);)
        if (tag_list_read_one(list, name, reader, arena, problem))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    return 0;
}

int tag_list_keep(const struct tag_list *list, struct arena *arena, const struct tag **tags, size_t *count,
                  struct problem *problem)
{
    *count = list->count;
    *tags = NULL;
    if (!list->count)
        return 0;
    struct tag *copy = arena_take(arena, list->count, sizeof *copy);
    if (!copy)
        return problem_no_memory(problem);
    *tags = memcpy(copy, list->tags, list->count * sizeof *copy);
    return 0;
}
