/* tools.c - the table of tools, and what they share, see tools.h */
#include "server/mcp/tools.h"

#include "server/mcp/protocol.h"
#include "server/notes/members.h"

static int keep_others(struct buffer *others, struct json_span *arguments, struct arena *arena, struct problem *problem)
{
    json_members_end(others);
    *arguments =
        (struct json_span){ others->failed ? NULL : arena_copy(arena, others->data, others->length), others->length };
    return arguments->bytes ? 0 : problem_no_memory(problem);
}

int tool_take_arguments(struct json_span *arguments, struct json_member *members, struct arena *arena,
                        struct problem *problem)
{
    AUTO_BUFFER struct buffer others = { 0 };
    if (json_members_take(*arguments, members, &others, problem))
        return problem->status;
    return keep_others(&others, arguments, arena, problem);
}

int tool_take_empty_filters(struct json_span *arguments, bool takes_empty, struct arena *arena,
                            const struct empty_value **empties, struct problem *problem)
{
    AUTO_BUFFER struct buffer others = { 0 };
    struct json_reader reader = json_value_reader(*arguments);
    if (!json_reader_enter(&reader, JSON_KIND_OBJECT))
        return 0;

    buffer_add(&others, "{");
    for (struct json_span key, value; json_reader_member(&reader, &key) && json_reader_skip(&reader, &value);) {
        const char *name = json_span_text(key, arena, NULL);
        bool is_null = json_value_kind(value) == JSON_KIND_NULL;
        bool is_taken = is_null || (takes_empty && json_member_is(&(struct json_member){ .value = value }, ""));
        if (!name || !filter_has_member(name) || !is_taken)
            buffer_printf(&others, "\"%.*s\":%.*s,", SPAN_WHOLE(key), SPAN_WHOLE(value));
        else if (empties_add(empties, is_null ? EMPTY_ARGUMENT : EMPTY_IGNORED, "", name, arena, problem))
            return problem->status;
    }
    return keep_others(&others, arguments, arena, problem);
}

int tool_read_id(struct json_span value, struct arena *arena, const char **id, struct problem *problem)
{
    struct json_reader reader = json_value_reader(value);
    *id = NULL;
    return value.length && member_read_id(&reader, arena, id, problem) ? problem_within(problem, "id") : 0;
}

const struct tool tools[] = {
    { "remember", RIGHT_WRITE, remember_description, remember_call, .needs_worker = false },
    { "recall", RIGHT_READ, recall_description, recall_call, .has_filter = true },
    { "forget", RIGHT_WRITE, forget_description, forget_call, .sees_empty_arguments = true, .has_filter = true },
    { "look", RIGHT_READ, look_description, look_call, .needs_worker = true },
    { 0 },
};
