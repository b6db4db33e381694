/* models.c - the routes of OpenAI's API, which the worker answers, and the notes for a chat (docs/server/models.md) */
#include "common/service/json/json_value.h"
#include "server/api/api.h"
#include "server/notes/members.h"
#include "server/notes/prompt.h"

#define LIST_TIMEOUT_MS 30000
/* Longer than the worker waits for an endpoint, so that it is the one to say what has happened. */
#define MODEL_TIMEOUT_MS (31 * 60 * 1000)

static int check_worker(struct request *request)
{
    const struct api *api = request->context;
    if (!api->relay)
        return problem_set(&request->problem, 404, "model_not_found",
                           "this server has no models: add one to server.models in the deployment's configuration");
    return 0;
}

/* `body` is NULL for GET. */
static int pass_on(struct request *request, const struct buffer *body)
{
    const struct api *api = request->context;
    AUTO_BUFFER struct buffer path = { 0 };
    relay_add_target(&path, request);
    if (path.failed || (body && body->failed))
        return problem_no_memory(&request->problem);
    struct errand errand = { .path = path.data, .body = body, .timeout_ms = body ? MODEL_TIMEOUT_MS : LIST_TIMEOUT_MS };
    return relay_pass(api->relay, &errand, request);
}

static int get_model(struct request *request)
{
    if (api_check_parameters(request, NULL) || check_worker(request))
        return request->problem.status;
    return pass_on(request, NULL);
}

static int list_models(struct request *request)
{
    const struct api *api = request->context;
    if (api->relay)
        return get_model(request);
    buffer_add(&request->answer, "{\"object\":\"list\",\"data\":[]}");
    return api_check_parameters(request, NULL);
}

static int post_embeddings(struct request *request)
{
    AUTO_BUFFER struct buffer body = { 0 };
    if (api_check_parameters(request, NULL) || check_worker(request))
        return request->problem.status;
    buffer_add_bytes(&body, request->body, request->body_bytes);
    return pass_on(request, &body);
}

/* ---- Chat ---- */

static int read_search(struct request *request, const struct json_member *memories, struct query *query)
{
    struct json_reader reader = json_member_reader(memories);
    struct json_span search = memories->value;
    if (json_reader_boolean(&reader, &(bool){ true }))
        search = (struct json_span){ "{}", 2 };
    else if (json_reader_peek(&reader) != JSON_KIND_OBJECT)
        return member_mismatch(&reader, "true or a search such as {\"limit\": 5}", &request->problem);
    return query_parse(search.bytes, search.length, &request->arena, query, &request->problem);
}

static int add_hit(const struct hit *hit, void *context, struct problem *problem)
{
    struct prompt *prompt = context;
    prompt_add_note(prompt, &hit->note);
    return prompt->notes.failed || prompt->ids.failed ? problem_no_memory(problem) : 0;
}

/* Adds `messages` with the notes, and `memories` with their ids, which the worker moves into a whole answer. */
static int add_messages_with_notes(struct request *request, const struct json_member *messages,
                                   const struct json_member *memories, struct buffer *body)
{
    AUTO_PROMPT struct prompt prompt = { 0 };
    struct query query;
    struct searched searched;
    if (read_search(request, memories, &query))
        return problem_within(&request->problem, "memories");
    if (prompt_read(&prompt, messages->value, &request->problem))
        return problem_within(&request->problem, "messages");
    query.text = text_or_null(query.text ? query.text : prompt.question.data);
    if (api_search(request, query, add_hit, &prompt, &searched))
        return request->problem.status;
    if (searched.warning)
        request_add_header(request, "Memories-Search", "words-alone");
    struct warnings warnings = { 0 };
    api_warn_of_filter(&warnings, &searched.filter, "left out");
    api_add_warning_header(request, &warnings);

    const char *ids = prompt.ids.length ? prompt.ids.data : "";
    request_add_header(request, "Memories-Used", "[%s]", ids);
    buffer_printf(body, "\"memories\":[%s],\"messages\":", ids);
    prompt_write(&prompt, body);
    return 0;
}

static int post_chat(struct request *request)
{
    JSON_MEMBERS(members, messages, memories);
    struct json_span chat = { request->body, request->body_bytes };
    AUTO_BUFFER struct buffer body = { 0 };
    int status;
    if ((status = api_check_parameters(request, (const char *[]){ "revision", NULL })) ||
        (status = check_worker(request)) || (status = json_members_take(chat, members.all, &body, &request->problem)))
        return status;
    if (!members.memories.value.length || json_member_is_boolean(&members.memories, false))
        json_members_add(&body, &members.messages);
    else if ((status = add_messages_with_notes(request, &members.messages, &members.memories, &body)))
        return status;
    json_members_end(&body);
    if (body.length > BODY_BYTES_MAX)
        return problem_set(&request->problem, 413, "too_large",
                           "the chat request exceeds %zu MiB once the notes are added: leave out earlier messages",
                           BODY_BYTES_MAX >> 20);
    return pass_on(request, &body);
}

/* Asking a model needs the right to write, since it costs money. */
const struct route models_routes[] = {
    { .method = "GET", .path = "/v1/models", .right = RIGHT_READ, .answer = list_models },
    { .method = "GET", .path = "/v1/models/*", .right = RIGHT_READ, .answer = get_model },
    { .method = "POST",
      .path = "/v1/chat/completions",
      .right = RIGHT_WRITE,
      .answer = post_chat,
      .is_abortable = true },
    { .method = "POST",
      .path = "/v1/embeddings",
      .right = RIGHT_WRITE,
      .answer = post_embeddings,
      .is_abortable = true },
    { 0 },
};
