/* worker_sources.c - asks the worker about its sources, see worker_sources.h */
#include "server/api/worker_sources.h"

#include "common/service/json/json_value.h"

#define LIST_TIMEOUT_MS 20000

int worker_sources_misread(struct problem *problem)
{
    return problem_set(problem, 502, "bad_answer",
                       "the worker's response can't be read; the server and the worker must be of the same release");
}

static int read_source(struct json_span entry, struct arena *arena, struct worker_source *source,
                       struct problem *problem)
{
    JSON_MEMBERS(members, name, title, description, kind, fields, bbox, measures);
    if (json_members_take(entry, members.all, NULL, problem))
        return worker_sources_misread(problem);
    *source = (struct worker_source){
        .name = json_member_text(&members.name, arena),
        .title = json_member_text(&members.title, arena),
        .description = json_member_text(&members.description, arena),
        .is_vector = json_member_is(&members.kind, "vector"),
        .fields = members.fields.value,
        .box = members.bbox.value,
        .measures = members.measures.value,
    };
    return source->name ? 0 : worker_sources_misread(problem);
}

static int read_sources(struct json_span list, struct arena *arena, struct worker_source **sources, size_t *count,
                        struct problem *problem)
{
    struct json_member members[] = { { .name = "sources" }, { 0 } };
    if (json_members_take(list, members, NULL, problem))
        return worker_sources_misread(problem);
    struct json_reader reader = json_member_reader(&members[0]);
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY))
        return worker_sources_misread(problem);
    if (!(*sources = arena_take(arena, json_member_items(&members[0]) + 1, sizeof **sources)))
        return problem_no_memory(problem);
    for (struct json_span entry; json_reader_item(&reader) && json_reader_skip(&reader, &entry); ++*count)
        if (read_source(entry, arena, &(*sources)[*count], problem))
            return problem->status;
    return 0;
}

int worker_sources_list(struct request *request, struct worker_source **sources, size_t *count)
{
    const struct api *api = request->context;
    const struct errand errand = { .path = "/v1/sources", .timeout_ms = LIST_TIMEOUT_MS, .request = request };
    AUTO_BUFFER struct buffer answer = { 0 };
    *sources = NULL;
    *count = 0;
    if (!api->relay)
        return 0;
    if (relay_ask(api->relay, &errand, &answer, &request->problem))
        return request->problem.status;
    struct json_span list = { arena_copy(&request->arena, answer.length ? answer.data : "", answer.length),
                              answer.length };
    if (!list.bytes)
        return problem_no_memory(&request->problem);
    return read_sources(list, &request->arena, sources, count, &request->problem);
}

int worker_sources_ask(const struct request *request, const struct source_question *question, struct buffer *answer,
                       struct problem *problem)
{
    const struct api *api = request->context;
    AUTO_BUFFER struct buffer path = { 0 };
    AUTO_BUFFER struct buffer target = { 0 };
    buffer_printf(&path, "/v1/sources/%s/%s%s", question->source, question->route, question->id ? question->id : "");
    if (path.failed)
        return problem_no_memory(problem);
    const struct request asked = {
        .path = path.data,
        .argument = question->id,
        .parameters = question->parameters,
        .parameter_count = question->parameter_count,
    };
    relay_add_target(&target, &asked);
    if (target.failed)
        return problem_no_memory(problem);
    const struct errand errand = {
        .path = target.data,
        .body = question->place,
        .timeout_ms = question->timeout_ms,
        .request = request,
        .changes_nothing = true,
    };
    return relay_ask(api->relay, &errand, answer, problem);
}

static int take_place(const struct note *note, void *context, struct problem *problem)
{
    struct buffer *place = context;
    if (!note->place)
        return problem_set(problem, 400, "no_place",
                           "this note has no place (geographic location); add a place to the note, or give a bbox "
                           "instead");
    buffer_add(place, note->place);
    return place->failed ? problem_no_memory(problem) : 0;
}

int worker_sources_find_place(struct request *request, const char *id, struct buffer *place)
{
    const struct api *api = request->context;
    struct problem *problem = &request->problem;
    if (api_catch_up(request))
        return problem->status;
    if (note_check_id(id, problem) || store_get(api->store, request->space, id, take_place, place, problem))
        return problem_within(problem, "memory");
    return 0;
}
