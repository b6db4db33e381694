/* remember.c - the tool `remember`: a new memory, unless it is known; or a change to the one that has this id */
#include <inttypes.h>

#include "common/base/cleanup.h"
#include "server/api/api.h"
#include "server/mcp/tools.h"

/* For a model, null is an argument that it leaves out. So what is to go is named, and becomes a patch of its own. */
static int write_removals(struct json_span names, struct buffer *patch, struct problem *problem)
{
    struct json_reader reader = json_value_reader(names);
    bool is_given = json_reader_enter(&reader, JSON_KIND_ARRAY);
    buffer_add(patch, "{");
    for (struct json_span name; is_given && json_reader_item(&reader);) {
        if (!json_reader_string(&reader, &name) ||
            !(json_span_is(name, "place") || json_span_is(name, "time") || json_span_is(name, "tags")))
            return problem_invalid(problem, "remove",
                                   "only place, time and tags can be removed; to remove one tag, give \"tags\": "
                                   "{\"NAME\": []}");
        buffer_printf(patch, "\"%.*s\":null,", SPAN_WHOLE(name));
    }
    json_members_end(patch);
    return patch->failed ? problem_no_memory(problem) : 0;
}

static int change(struct request *request, const char *id, struct json_span members, struct json_span removed,
                  struct receipt *receipt)
{
    AUTO_BUFFER struct buffer removals = { 0 };
    if (write_removals(removed, &removals, &request->problem))
        return request->problem.status;
    const struct json_span patches[] = { json_value_in(&removals), members };
    const struct edit edit = { id, patches, ARRAY_COUNT(patches), EXPECT_ANYTHING,
                               .may_create = json_value_member(members, "text").length };
    int status = api_edit_note(request, &edit, receipt);
    if (status != 404)
        return status;
    return problem_set(&request->problem, status, "not_found",
                       "there is no memory \"%s\": use the tool `recall` to find the id, or give a text to create a "
                       "new memory",
                       id);
}

static int add(struct request *request, struct json_span members, struct receipt *receipt)
{
    struct note note;
    int status = note_parse(members.bytes, members.length, &request->arena, &note, &request->problem);
    if (status || (status = api_add_note_once(request, &note, receipt)))
        return status;
    /* A duplicate may lack this vector. */
    return receipt->existed && note.vector ? change(request, receipt->id, members, (struct json_span){ 0 }, receipt)
                                           : 0;
}

int remember_call(struct request *request, struct json_span arguments, struct buffer *result, struct buffer *png)
{
    JSON_MEMBERS(members, id, remove);
    struct problem *problem = &request->problem;
    struct receipt receipt = { 0 };
    const char *id;
    if (tool_take_arguments(&arguments, members.all, &request->arena, problem) ||
        tool_read_id(members.id.value, &request->arena, &id, problem))
        return problem->status;
    if (!id && members.remove.value.length)
        return problem_invalid(problem, "remove",
                               "this argument requires the id of a memory; use the tool `recall` to find the id");
    if (id ? change(request, id, arguments, members.remove.value, &receipt) : add(request, arguments, &receipt))
        return problem->status;

    buffer_add_member(result, "{\"id\":", receipt.id);
    buffer_printf(result, ",\"revision\":%" PRId64 ",\"replaced\":%s%s}", receipt.revision,
                  receipt.existed && !receipt.is_unchanged ? "true" : "false",
                  receipt.is_unchanged ? ",\"already_known\":true" : "");
    return 0;
}
