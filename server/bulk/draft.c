/* draft.c - puts a note together, see draft.h */
#include "server/bulk/draft.h"

#include "server/notes/filter.h"

static struct buffer *add_name(struct buffer *object, const char *name)
{
    buffer_add_member(object, object->length ? "," : "{", name);
    buffer_add(object, ":");
    return object;
}

struct buffer *draft_member(struct draft *draft, const char *name)
{
    return add_name(&draft->members, name);
}

struct buffer *draft_tag(struct draft *draft, const char *name)
{
    return add_name(&draft->tags, name);
}

static bool suits_tag(struct json_reader reader)
{
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY))
        return json_reader_peek(&reader) != JSON_KIND_OBJECT;
    for (; json_reader_item(&reader); json_reader_skip(&reader, NULL)) {
        enum json_kind kind = json_reader_peek(&reader);
        if (kind == JSON_KIND_NULL || kind == JSON_KIND_ARRAY || kind == JSON_KIND_OBJECT)
            return false;
    }
    return true;
}

void draft_add_tag(struct draft *draft, const char *name, struct json_span value)
{
    if (suits_tag(json_reader_of(value.bytes, value.length))) {
        buffer_add_bytes(draft_tag(draft, name), value.bytes, value.length);
        return;
    }
    AUTO_BUFFER struct buffer text = { 0 };
    buffer_add_bytes(&text, value.bytes, value.length);
    draft->tags.failed |= text.failed;
    buffer_add_string(draft_tag(draft, name), text.data);
}

int draft_add_tags(struct draft *draft, struct json_span object, struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct json_reader reader = json_reader_of(object.bytes, object.length);
    json_reader_enter(&reader, JSON_KIND_OBJECT);
    for (struct json_span name, value; json_reader_member(&reader, &name) && json_reader_skip(&reader, &value);) {
        const char *text = json_span_text(name, &arena, NULL);
        if (!text)
            return problem_no_memory(problem);
        draft_add_tag(draft, text, value);
    }
    return json_reader_finish(&reader, 0, problem);
}

/* A time that is right as it is stays as it was written. */
static int read_time(const char *text, struct input *input, struct buffer *time, struct period *period,
                     struct problem *problem)
{
    if (period_is_valid(text, period))
        buffer_add(time, text);
    else if (date_convert(text, input, time, problem))
        return problem->status;
    return time->failed ? problem_no_memory(problem) : period_parse(time->data, period, problem);
}

int draft_add_time(struct draft *draft, const char *text, struct input *input, struct problem *problem)
{
    AUTO_BUFFER struct buffer time = { 0 };
    int status = read_time(text, input, &time, &(struct period){ 0 }, problem);
    if (!status)
        buffer_add_string(draft_member(draft, "time"), time.data);
    return status;
}

int draft_add_instant(struct draft *draft, const char *name, const char *text, struct input *input,
                      struct problem *problem)
{
    AUTO_BUFFER struct buffer time = { 0 };
    struct period period;
    char instant[INSTANT_BYTES];
    int status = read_time(text, input, &time, &period, problem);
    if (!status)
        buffer_add_string(draft_member(draft, name), instant_write(period.begins_us, instant) ? instant : text);
    return status;
}

int draft_finish(struct draft *draft, struct arena *arena, struct note *note, struct problem *problem)
{
    buffer_printf(draft_member(draft, "tags"), "%s}}", draft->tags.length ? draft->tags.data : "{");
    if (draft->members.failed || draft->tags.failed)
        return problem_no_memory(problem);
    return note_parse(draft->members.data, draft->members.length, arena, note, problem);
}

void draft_clear(struct draft *draft)
{
    buffer_clear(&draft->members);
    buffer_clear(&draft->tags);
}
