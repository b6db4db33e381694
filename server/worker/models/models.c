/* models.c - lists the models, and makes the request for an endpoint of that of a client, see models.h */
#include "server/worker/models/models.h"

#include <inttypes.h>
#include <string.h>

#include "common/service/json/json_value.h"
#include "server/worker/models/call.h"

static const char *const use_names[] = { [MODEL_CHAT] = "chat", [MODEL_EMBEDDINGS] = "embeddings" };

static const struct model_settings *find_model(struct request *request, const char *name)
{
    const struct settings *settings = request->context;
    AUTO_BUFFER struct buffer names = { 0 };
    for (size_t i = 0; i < settings->model_count; i++) {
        if (!strcmp(settings->models[i].name, name))
            return &settings->models[i];
        buffer_printf(&names, "%s%s", i ? ", " : "", settings->models[i].name);
    }
    problem_set(&request->problem, 404, "model_not_found",
                "there is no model \"%.64s\"; the models configured in server.models are: %s", name,
                names.length ? names.data : "none");
    problem_within(&request->problem, "model");
    return NULL;
}

/* ---- The list ---- */

/* The name under which the model's vectors are stored. */
static void write_mark(struct buffer *mark, const struct model_settings *model)
{
    buffer_printf(mark, "%s%s", model->digest ? "file:" : "", model->digest ? model->digest : model->upstream);
    if (model->dimensions)
        buffer_printf(mark, "@%" PRId64, model->dimensions);
}

static void add_vectors_mark(struct buffer *answer, const struct model_settings *model)
{
    AUTO_BUFFER struct buffer mark = { 0 };
    write_mark(&mark, model);
    answer->failed |= mark.failed;
    buffer_add_member(answer, ",\"vectors\":", mark.data);
}

static void add_model(struct buffer *answer, const struct model_settings *model)
{
    buffer_add_member(answer, "{\"id\":", model->name);
    buffer_printf(answer, ",\"object\":\"model\",\"created\":0,\"owned_by\":\"memories\",\"use\":\"%s\"",
                  use_names[model->use]);
    if (model->use == MODEL_EMBEDDINGS)
        add_vectors_mark(answer, model);
    buffer_add(answer, "}");
}

static int list_models(struct request *request)
{
    const struct settings *settings = request->context;
    buffer_add(&request->answer, "{\"object\":\"list\",\"data\":[");
    for (size_t i = 0; i < settings->model_count; i++) {
        buffer_add(&request->answer, i ? "," : "");
        add_model(&request->answer, &settings->models[i]);
    }
    buffer_add(&request->answer, "]}");
    return 0;
}

static int get_model(struct request *request)
{
    const struct model_settings *model = find_model(request, request->argument);
    if (!model)
        return request->problem.status;
    add_model(&request->answer, model);
    return 0;
}

/* ---- Requests ---- */

static int choose_first(struct request *request, enum model_use use, const struct model_settings **model)
{
    const struct settings *settings = request->context;
    for (size_t i = 0; i < settings->model_count; i++) {
        *model = &settings->models[i];
        if ((*model)->use == use)
            return 0;
    }
    return problem_set(&request->problem, 404, "model_not_found",
                       "there is no model for %s: add one with `use: %s` to server.models", use_names[use],
                       use_names[use]);
}

static int choose_model(struct request *request, const struct json_member *member, enum model_use use,
                        const struct model_settings **model)
{
    if (!member->value.length)
        return choose_first(request, use, model);
    const char *name = json_member_text(member, &request->arena);
    if (!name)
        return problem_invalid(&request->problem, "model",
                               "a string is expected: the name of a model that /v1/models lists");
    if (!(*model = find_model(request, name)))
        return request->problem.status;
    if ((*model)->use != use)
        return problem_invalid(&request->problem, "model",
                               "the model \"%s\" is for %s; /v1/models lists the models for %s", name,
                               use_names[(*model)->use], use_names[use]);
    return 0;
}

/* The name comes last: some endpoints take "Model" for "model" too, and keep the last one. */
static void end_body(struct buffer *body, const struct model_settings *model)
{
    buffer_add_member(body, "\"model\":", model->upstream);
    json_members_end(body);
}

/* `memories` is the server's list of the notes that it has put into the messages. */
static int post_chat(struct request *request)
{
    JSON_MEMBERS(members, model, stream, memories);
    struct json_span chat = { request->body, request->body_bytes };
    AUTO_BUFFER struct buffer body = { 0 };
    struct translation translation = { 0 };
    if (json_members_take(chat, members.all, &body, &request->problem) ||
        choose_model(request, &members.model, MODEL_CHAT, &translation.model))
        return request->problem.status;
    bool is_stream = json_member_is_boolean(&members.stream, true);
    if (!is_stream && members.stream.value.length && !json_member_is_boolean(&members.stream, false))
        return problem_invalid(&request->problem, "stream", "true or false is expected");
    json_members_add(&body, &members.stream);
    end_body(&body, translation.model);
    translation.memories = members.memories.value;
    return call_model(request, &translation, &body, is_stream);
}

/* Who stores the vectors can make sure that the model has not been exchanged meanwhile. */
static int check_mark(struct request *request, const struct json_member *member, const struct model_settings *model)
{
    if (!member->value.length)
        return 0;
    AUTO_BUFFER struct buffer mark = { 0 };
    write_mark(&mark, model);
    if (mark.failed)
        return problem_no_memory(&request->problem);
    const char *expected = json_member_text(member, &request->arena);
    if (expected && !strcmp(expected, mark.data))
        return 0;
    problem_set(&request->problem, 409, "model_changed",
                "the model \"%s\" now produces vectors with the identifier \"%s\", which differs from the "
                "one in the request; read /v1/models again to get the current identifier",
                model->name, mark.data);
    return problem_within(&request->problem, "vectors");
}

static int post_embeddings(struct request *request)
{
    JSON_MEMBERS(members, model, encoding_format, dimensions, vectors);
    struct json_span texts = { request->body, request->body_bytes };
    AUTO_BUFFER struct buffer body = { 0 };
    struct translation translation = { 0 };
    if (json_members_take(texts, members.all, &body, &request->problem) ||
        choose_model(request, &members.model, MODEL_EMBEDDINGS, &translation.model) ||
        check_mark(request, &members.vectors, translation.model))
        return request->problem.status;
    translation.wants_base64 = json_member_is(&members.encoding_format, "base64");
    if (!translation.wants_base64 && members.encoding_format.value.length &&
        !json_member_is(&members.encoding_format, "float"))
        return problem_invalid(&request->problem, "encoding_format", "\"float\" or \"base64\" is expected");
    json_members_add(&body, &members.encoding_format);
    json_members_add(&body, &members.dimensions);
    if (!members.dimensions.value.length && translation.model->dimensions)
        buffer_printf(&body, "\"dimensions\":%" PRId64 ",", translation.model->dimensions);
    end_body(&body, translation.model);
    return call_model(request, &translation, &body, false);
}

const struct route model_routes[] = {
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
