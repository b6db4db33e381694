/* tools.c - the table of tools, and what they share, see tools.h */
#include "server/mcp/tools.h"

#include "server/mcp/protocol.h"
#include "server/notes/members.h"

int tool_take_arguments(struct json_span *arguments, struct json_member *members, struct arena *arena,
                        struct problem *problem)
{
    AUTO_BUFFER struct buffer others = { 0 };
    if (json_members_take(*arguments, members, &others, problem))
        return problem->status;
    json_members_end(&others);
    *arguments =
        (struct json_span){ others.failed ? NULL : arena_copy(arena, others.data, others.length), others.length };
    return arguments->bytes ? 0 : problem_no_memory(problem);
}

int tool_read_id(struct json_span value, struct arena *arena, const char **id, struct problem *problem)
{
    struct json_reader reader = json_value_reader(value);
    *id = NULL;
    return value.length && member_read_id(&reader, arena, id, problem) ? problem_within(problem, "id") : 0;
}

const struct tool tools[] = {
    { "remember", RIGHT_WRITE, remember_description, remember_call, .needs_worker = false },
    { "recall", RIGHT_READ, recall_description, recall_call, .needs_worker = false },
    { "forget", RIGHT_WRITE, forget_description, forget_call, .sees_empty_arguments = true },
    { "look", RIGHT_READ, look_description, look_call, .needs_worker = true },
    { 0 },
};
