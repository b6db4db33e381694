/* forget.c - the tool `forget`: deletes one memory, or all that pass a filter */
#include <inttypes.h>

#include "common/base/cleanup.h"
#include "server/api/api.h"
#include "server/mcp/tools.h"
#include "server/notes/members.h"

static int forget_one(struct request *request, const char *id, struct buffer *result)
{
    const struct api *api = request->context;
    struct change change = { { .space = request->space, .id = id }, .is_deletion = true, .expected = EXPECT_ANYTHING };
    int64_t revision;
    int status = log_change(api->log, &change, 1, &revision, &request->problem);
    if (status == 404)
        return problem_set(&request->problem, status, "not_found",
                           "there is no memory \"%s\": it is forgotten already, or recall finds its right id", id);
    if (status)
        return status;
    buffer_add_member(result, "{\"id\":", id);
    buffer_printf(result, ",\"revision\":%" PRId64 ",\"deleted\":true}", revision);
    return 0;
}

/* A search ignores a tag without a value. Here that would delete more than is meant. */
static int check_tags(struct json_span tags, const struct filter *filter, struct problem *problem)
{
    size_t names = 0;
    for (size_t i = 0; i < filter->tag_count; i += tags_run(filter->tags + i, filter->tag_count - i))
        names++;
    return names == json_value_count(tags) ? 0 : problem_invalid(problem, "tags", "each tag needs a value");
}

static int forget_all(struct request *request, struct json_span arguments, struct buffer *result)
{
    struct problem *problem = &request->problem;
    struct query query;
    int64_t count, revision;
    if (query_parse(arguments.bytes, arguments.length, &request->arena, &query, problem) ||
        check_tags(json_value_member(arguments, "tags"), &query.filter, problem))
        return problem->status;
    if (!filter_conditions(&query.filter))
        return problem_invalid(problem, "id", "the id of a memory is required, which recall finds; or a filter");
    if (api_delete_notes(request, &query.filter, &count, &revision))
        return problem->status;
    buffer_printf(result, "{\"count\":%" PRId64 ",\"revision\":%" PRId64 ",\"deleted\":%s}", count, revision,
                  count ? "true" : "false");
    return 0;
}

/* A query or a limit would not narrow what is deleted. */
static int check_names(struct json_span arguments, bool has_id, struct problem *problem)
{
    static const char *const names[] = { "id", "tags", "datetime", "created", "updated", "bbox" };
    struct json_reader reader = json_value_reader(arguments);
    size_t count = has_id ? 1 : ARRAY_COUNT(names), index;
    uint32_t seen = 0;
    json_reader_enter(&reader, JSON_KIND_OBJECT);
    for (struct json_span name; json_reader_member(&reader, &name) && json_reader_skip(&reader, NULL);)
        if (member_find(name, names, count, &seen, &index, problem) ||
            (index == count &&
             problem_invalid(problem, NULL,
                             "forget takes either an id, or any of tags, datetime, created, updated and bbox")))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    return 0;
}

int forget_call(struct request *request, struct json_span arguments, struct buffer *result, struct buffer *png)
{
    const char *id;
    if (tool_read_id(json_value_member(arguments, "id"), &request->arena, &id, &request->problem) ||
        check_names(arguments, id, &request->problem))
        return request->problem.status;
    return id ? forget_one(request, id, result) : forget_all(request, arguments, result);
}
