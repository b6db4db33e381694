/* recall.c - the tool `recall`: a page of hits, or a piece of one memory, within a budget */
#include <string.h>
#include <sys/param.h>

#include "common/service/json/json_value.h"
#include "server/mcp/tools.h"
#include "server/search/paging.h"

#define RECALL_LIMIT_MAX 100 /* as in tools/recall.json */
/* Of the memories in one answer. Clients refuse more than 25,000 tokens, and some count both forms of a result. */
#define MEMORIES_BYTES 30000

struct recall {
    struct query query;
    const char *id, *part; /* or NULL */
    struct arena *arena;
    struct buffer *result;

    struct json_span hits[RECALL_LIMIT_MAX]; /* those of the page */
    size_t hit_count, limit;
    size_t found;                       /* also one behind the page */
    size_t ranks[RECALL_LIMIT_MAX + 1]; /* of these */
};

/* ---- Arguments ---- */

static int read_part(const struct json_member *member, struct recall *recall, struct problem *problem)
{
    if (!member->value.length || json_member_is(member, "text"))
        return 0;
    recall->part = json_member_text(member, recall->arena);
    if (!recall->id || !recall->part ||
        !text_is_listed(recall->part, (const char *[]){ "place", "time", "tags", NULL }))
        return problem_invalid(
            problem, member->name,
            "the argument `part` must be `place`, `time`, `tags` or `text`, and requires the argument "
            "`id`");
    return 0;
}

static int read_arguments(struct json_span arguments, struct recall *recall, struct problem *problem)
{
    JSON_MEMBERS(members, id, part);
    struct query *query = &recall->query;
    const struct empty_value *empties = NULL;
    if (tool_take_arguments(&arguments, members.all, recall->arena, problem) ||
        tool_read_id(members.id.value, recall->arena, &recall->id, problem) ||
        read_part(&members.part, recall, problem) ||
        tool_take_empty_filters(&arguments, true, recall->arena, &empties, problem) ||
        paging_parse_query(arguments, recall->arena, query, problem) ||
        empties_join(&query->filter, empties, recall->arena, problem))
        return problem->status;
    if (recall->id && filter_conditions(&query->filter))
        return problem_invalid(problem, "id", "give either the id of a memory or filters, but not both");
    if (query->text && !query->text[strspn(query->text, "* \t\r\n")])
        query->text = NULL;
    return 0;
}

/* `hint` has the escapes of JSON, and a space behind each sentence. */
static void end_result(struct buffer *result, size_t next_offset, struct buffer *hint)
{
    if (next_offset) {
        buffer_printf(result, ",\"next_offset\":%zu", next_offset);
        buffer_printf(hint, "There is more: repeat the call with \\\"offset\\\": %zu. ", next_offset);
    }
    if (hint->length)
        buffer_printf(result, ",\"hint\":\"%.*s\"", (int)hint->length - 1, hint->data);
    result->failed |= hint->failed;
    buffer_add(result, "}");
}

static int write_memory(const struct note *note, double score, struct arena *arena, struct json_span *memory,
                        struct problem *problem)
{
    AUTO_BUFFER struct buffer json = { 0 };
    buffer_add(&json, "{");
    note_write_members(&json, note, VECTOR_LEFT_OUT);
    buffer_printf(&json, ",\"score\":%.4g}", score);
    *memory = (struct json_span){ json.failed ? NULL : arena_copy(arena, json.data, json.length), json.length };
    return memory->bytes ? 0 : problem_no_memory(problem);
}

/* ---- One memory ---- */

static int answer_with_note(const struct note *note, void *context, struct problem *problem)
{
    struct recall *recall = context;
    struct excerpt excerpt = { MEMORIES_BYTES, .offset = recall->query.offset };
    AUTO_BUFFER struct buffer hint = { 0 };
    struct json_span memory;
    if (write_memory(note, 0, recall->arena, &memory, problem))
        return problem->status;
    if (recall->part) {
        struct json_span part = json_value_member(memory, recall->part);
        const char *json = part.length ? arena_copy(recall->arena, part.bytes, part.length) : "null";
        if (!json)
            return problem_no_memory(problem);
        buffer_add(recall->result, "{\"memories\":[],\"json\":");
        excerpt_write_text(recall->result, json, &excerpt);
    } else {
        buffer_add(recall->result, "{\"memories\":[");
        excerpt_write(recall->result, memory, &excerpt);
        buffer_add(recall->result, "]");
        buffer_add(&hint,
                   excerpt.is_cut
                       ? "This is only a part of the memory. If its place or its tags are truncated, repeat the call "
                         "with the argument \\\"part\\\" set to `place` or `tags`. "
                       : "");
    }
    end_result(recall->result, excerpt.next_offset, &hint);
    return 0;
}

/* ---- A page of hits ---- */

static int take_hit(const struct hit *hit, void *context, struct problem *problem)
{
    struct recall *recall = context;
    recall->ranks[recall->found] = hit->rank;
    if (recall->found++ == recall->limit)
        return 0;
    return write_memory(&hit->note, hit->score, recall->arena, &recall->hits[recall->hit_count++], problem);
}

static bool hits_fit(const struct recall *recall, size_t share)
{
    size_t bytes = 0;
    for (size_t i = 0; i < recall->hit_count; i++)
        bytes += MIN(recall->hits[i].length, share);
    return bytes <= MEMORIES_BYTES;
}

/* Short hits stay whole, and long ones get equal shares of the rest. The last ones are dropped if these would be too
 * small to be of use. */
static size_t divide_budget(struct recall *recall)
{
    while (!hits_fit(recall, EXCERPT_BYTES_MIN))
        recall->hit_count--;
    size_t share = EXCERPT_BYTES_MIN;
    for (size_t most = MEMORIES_BYTES; share < most;) {
        size_t middle = (share + most + 1) / 2;
        if (hits_fit(recall, middle))
            share = middle;
        else
            most = middle - 1;
    }
    return share;
}

static const char *why_nothing(const struct recall *recall)
{
    if (recall->query.offset || paging_goes_on(&recall->query))
        return "There are no further memories. ";
    if (filter_conditions(&recall->query.filter))
        return "No memory matches. Try fewer filters: `datetime` and `bbox` match only memories that have a "
               "time or a place, and tags must be spelt exactly. A list of tag values matches only memories "
               "that have all of them; to match any one, or to compare values, filter the tag with an "
               "object that has the operator `in`, `ne`, `gte` or `lt`. ";
    return recall->query.text ? "No memory matches. Try other words, or omit the query to get the most recently "
                                "written memories. "
                              : "Nothing has been remembered yet. ";
}

/* Of the first hit that the answer does not show; 0 if there is none. */
static size_t next_rank(const struct recall *recall, const struct search_outcome *outcome)
{
    if (recall->hit_count < recall->found)
        return recall->ranks[recall->hit_count];
    return outcome->is_page_cut ? outcome->next_offset : 0;
}

static void answer_with_hits(struct recall *recall, struct searched *searched)
{
    AUTO_BUFFER struct buffer hint = { 0 };
    size_t share = divide_budget(recall), cut_count = 0, end = recall->query.offset + recall->hit_count;
    size_t next = next_rank(recall, &searched->outcome);
    bool is_at_limit = end >= LIMIT_MAX || (searched->outcome.is_at_limit && !next);
    searched->outcome.is_at_limit = searched->outcome.is_page_cut = false; /* the hint tells these */

    buffer_add(recall->result, "{\"memories\":[");
    for (size_t i = 0; i < recall->hit_count; i++) {
        struct excerpt excerpt = { share, .query = recall->query.text };
        buffer_add(recall->result, i ? "," : "");
        excerpt_write(recall->result, recall->hits[i], &excerpt);
        cut_count += excerpt.is_cut;
    }
    buffer_add(recall->result, "]");
    api_add_caveats(recall->result, searched);
    if (cut_count)
        buffer_printf(&hint,
                      "Truncated to fit the response: %zu of these memories. To read one in full, call `recall` "
                      "with only its id. ",
                      cut_count);
    if (recall->query.limit > recall->limit)
        buffer_printf(&hint, "The limit was reduced to %d. ", RECALL_LIMIT_MAX);
    if (is_at_limit)
        buffer_printf(&hint, "A search returns at most %d memories: use filters, such as `updated`, to find others. ",
                      LIMIT_MAX);
    else if (!recall->hit_count)
        buffer_add(&hint, why_nothing(recall));
    if (recall->query.cursor && next) {
        paging_add_next(recall->result, &searched->outcome, next);
        buffer_add(&hint, "There is more: repeat the call with `cursor` set to the value of next_cursor. ");
    }
    end_result(recall->result, recall->query.cursor ? 0 : next, &hint);
}

int recall_call(struct request *request, struct json_span arguments, struct buffer *result, struct buffer *png)
{
    const struct api *api = request->context;
    AUTO_ARENA struct arena arena = { 0 };
    struct recall recall = { .arena = &arena, .result = result };
    struct searched searched;
    if (read_arguments(arguments, &recall, &request->problem) || (recall.id && api_catch_up(request)))
        return request->problem.status;
    if (recall.id)
        return store_get(api->store, request->space, recall.id, answer_with_note, &recall, &request->problem);
    recall.limit = MIN(recall.query.limit, RECALL_LIMIT_MAX);
    struct query query = recall.query;
    query.limit = recall.limit + 1;
    query.is_limit_cut = false; /* the hint tells that */
    if (api_search(request, query, take_hit, &recall, &searched))
        return request->problem.status;
    answer_with_hits(&recall, &searched);
    return 0;
}
