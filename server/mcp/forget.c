/* forget.c - the tool `forget`: deletes one memory, or all that pass a filter */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/api/api.h"
#include "server/mcp/tools.h"
#include "server/notes/members.h"

#define MAX_COUNT_DEFAULT 20 /* under the rule forget_needs_count */
#define EXAMPLES_MAX 10
#define IS_EMPTY "this argument is empty, so nothing is deleted; give it a value, or leave it out"

static int add_example(const struct note *note, void *context, struct problem *problem)
{
    struct buffer *examples = context;
    api_add_example(examples, note);
    return examples->failed ? problem_no_memory(problem) : 0;
}

/* Of the memory with this id, or else of the deletion that has been counted. */
static int preview(struct request *request, const char *id, const struct deletion *deletion, struct buffer *result)
{
    const struct api *api = request->context;
    AUTO_BUFFER struct buffer examples = { 0 };
    struct listing listing = { .filter = deletion->filter, .limit = EXAMPLES_MAX };
    listing.filter.unknowns = NULL; /* the deletion has counted them all */
    if (log_catch_up(api->log, REVISION_LATEST, &request->problem) ||
        (id ? store_get(api->store, request->space, id, add_example, &examples, &request->problem)
            : store_list(api->store, &listing, add_example, &examples, &request->problem)))
        return request->problem.status;
    buffer_printf(
        result, "{\"count\":%" PRId64 ",\"revision\":%" PRId64 ",\"deleted\":false,\"dry_run\":true,\"examples\":[%s]",
        id ? 1 : deletion->count, store_checkpoint(api->store).revision, examples.length ? examples.data : "");
    api_add_deletion_caveats(result, deletion);
    buffer_add(result, "}");
    return 0;
}

static int forget_one(struct request *request, const char *id, struct buffer *result)
{
    const struct api *api = request->context;
    struct change change = { { .space = request->space, .id = id }, .is_deletion = true, .expected = EXPECT_ANYTHING };
    int64_t revision;
    int status = log_change(api->log, &change, 1, &revision, &request->problem);
    if (status == 404)
        return problem_set(
            &request->problem, status, "not_found",
            "there is no memory \"%s\": it is already deleted, or the id is wrong; use the tool `recall` "
            "to find the id",
            id);
    if (status)
        return status;
    buffer_add_member(result, "{\"id\":", id);
    buffer_printf(result, ",\"revision\":%" PRId64 ",\"deleted\":true}", revision);
    return 0;
}

static int forget_all(struct request *request, struct json_span filter, const struct empty_value *empties,
                      struct deletion *deletion, struct buffer *result)
{
    if (filter_parse(filter, NULL, &request->arena, &deletion->filter, &request->problem) ||
        empties_join(&deletion->filter, empties, &request->arena, &request->problem) ||
        api_delete_notes(request, deletion))
        return request->problem.status;
    if (deletion->is_dry_run)
        return preview(request, NULL, deletion, result);
    buffer_printf(result, "{\"count\":%" PRId64 ",\"revision\":%" PRId64 ",\"deleted\":%s", deletion->count,
                  deletion->revision, deletion->count ? "true" : "false");
    api_add_deletion_caveats(result, deletion);
    buffer_add(result, "}");
    return 0;
}

static bool is_given(const struct json_member *argument)
{
    return argument->value.length && !json_member_is(argument, "");
}

/* Beside an id, an empty argument means nothing. Without one it may be an id or a condition that got lost, and
 * ignoring it would delete more than is meant. */
static int check_filter(struct json_span filter, bool has_id, struct problem *problem)
{
    struct json_reader reader = json_value_reader(filter);
    json_reader_enter(&reader, JSON_KIND_OBJECT);
    for (struct json_span name, value; json_reader_member(&reader, &name) && json_reader_skip(&reader, &value);) {
        if (is_given(&(struct json_member){ .value = value }) != has_id)
            continue;
        problem_invalid(problem, NULL, has_id ? "`forget` accepts either an id, or any of " FILTER_MEMBERS : IS_EMPTY);
        return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    }
    if (!has_id && !json_value_count(filter))
        return problem_invalid(problem, "id",
                               "give either a filter or the id of a memory; use the tool `recall` to find the id");
    return 0;
}

/* Returns a negative number if the argument is invalid. */
static int64_t read_max_count(const struct api *api, const struct json_member *argument)
{
    if (is_given(argument))
        return json_member_integer(argument, -1);
    return api->forget_needs_count ? MAX_COUNT_DEFAULT : INT64_MAX;
}

static void explain_default_limit(struct problem *problem)
{
    size_t length = strlen(problem->message);
    snprintf(problem->message + length, sizeof problem->message - length,
             " (with the setting `defaults: \"1.1\"`, a call without max_count has no limit)");
}

int forget_call(struct request *request, struct json_span arguments, struct buffer *result, struct buffer *png)
{
    JSON_MEMBERS(members, id, dry_run, max_count);
    struct problem *problem = &request->problem;
    const struct empty_value *empties = NULL;
    const char *id;
    if (tool_take_arguments(&arguments, members.all, &request->arena, problem) ||
        tool_take_empty_filters(&arguments, false, &request->arena, &empties, problem))
        return problem->status;
    if (json_member_is(&members.id, ""))
        return problem_invalid(problem, "id", IS_EMPTY);
    if (tool_read_id(members.id.value, &request->arena, &id, problem) || check_filter(arguments, id, problem))
        return problem->status;
    struct deletion deletion = { .is_dry_run = json_member_is_boolean(&members.dry_run, true),
                                 .max_count = read_max_count(request->context, &members.max_count) };
    if (is_given(&members.dry_run) && json_value_kind(members.dry_run.value) != JSON_KIND_BOOLEAN)
        return problem_invalid(problem, "dry_run", "true or false is expected");
    if (deletion.max_count < 0)
        return problem_invalid(problem, "max_count",
                               "a whole number is expected, such as the count returned by a call with `dry_run`");

    if (!id) {
        int status = forget_all(request, arguments, empties, &deletion, result);
        if (status && text_equals(problem->code, "too_many") && !is_given(&members.max_count))
            explain_default_limit(problem);
        return status;
    }

    if (!deletion.max_count && !deletion.is_dry_run)
        return problem_invalid(problem, "max_count",
                               "a max_count of 0 allows no deletion; set max_count to 1 to delete this memory");
    return deletion.is_dry_run ? preview(request, id, &deletion, result) : forget_one(request, id, result);
}
