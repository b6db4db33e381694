/* model.c - asks the worker for its embedding model, and for that model's vectors; see filler.h */
#include "server/embedding/filler.h"

#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "common/service/json/json_value.h"
#include "server/notes/members.h"

#define LIST_TIMEOUT_MS 5000
#define RETRY_AFTER_MAX_S 3600

/* ---- Reading ---- */

static int unreadable(const char *expected, struct problem *problem)
{
    return problem_set(problem, 502, "invalid_answer", "the response of the model or its worker lacks %s", expected);
}

/* Puts the reader into the array `data`, which both answers have. */
static bool enter_data(const char *json, size_t length, struct json_reader *reader)
{
    struct json_member members[] = { { .name = "data" }, { 0 } };
    if (!length || json_members_take((struct json_span){ json, length }, members, NULL, &(struct problem){ 0 }))
        return false;
    *reader = json_member_reader(members);
    return json_reader_enter(reader, JSON_KIND_ARRAY);
}

static bool take_item(struct json_reader *reader, struct json_member *members)
{
    struct json_span item;
    return json_reader_skip(reader, &item) && !json_members_take(item, members, NULL, &(struct problem){ 0 });
}

static bool copy_name(const struct json_member *member, char name[NOTE_NAME_BYTES_MAX + 1])
{
    AUTO_ARENA struct arena arena = { 0 };
    struct json_reader reader = json_member_reader(member);
    const char *text;
    return !member_read_model(&reader, &arena, &text, &(struct problem){ 0 }) &&
           snprintf(name, NOTE_NAME_BYTES_MAX + 1, "%s", text) > 0;
}

int model_read_list(const char *json, size_t length, struct model *model, struct problem *problem)
{
    struct json_reader reader;
    *model = (struct model){ 0 };
    if (!enter_data(json, length, &reader))
        return unreadable("the list of models", problem);
    while (json_reader_item(&reader)) {
        JSON_MEMBERS(members, id, use, vectors);
        if (!take_item(&reader, members.all) || !json_member_is(&members.use, "embeddings"))
            continue;
        if (copy_name(&members.id, model->name) && copy_name(&members.vectors, model->mark))
            return 0;
        return unreadable("a valid model name (1 to 256 bytes) in the field \"id\" or \"vectors\"", problem);
    }
    return 0;
}

/* An item without an index is for the text in its own place. */
static int read_vector(struct json_reader *reader, int64_t index, struct note *notes, size_t count, struct arena *arena,
                       struct problem *problem)
{
    JSON_MEMBERS(members, index, embedding);
    if (!take_item(reader, members.all) || !members.embedding.value.length)
        return unreadable("an \"embedding\"", problem);
    struct json_reader number = json_member_reader(&members.index), vector = json_member_reader(&members.embedding);
    if ((members.index.value.length && !json_reader_integer(&number, &index)) || index < 0 ||
        (uint64_t)index >= count || notes[index].vector)
        return unreadable("a unique field \"index\" in each item, giving the position of the item's input text",
                          problem);
    int status = vector_read(&vector, arena, &notes[index].vector, &notes[index].dimensions, problem);
    if (status && status < 500)
        return problem_set(problem, 422, "invalid_vector", "the model's vector can't be used: %s", problem->message);
    return status;
}

int model_read_vectors(const char *json, size_t length, struct note *notes, size_t count, struct arena *arena,
                       struct problem *problem)
{
    struct json_reader reader;
    if (!enter_data(json, length, &reader))
        return unreadable("the list of vectors", problem);
    for (size_t i = 0; i < count; i++)
        notes[i].vector = NULL;
    size_t found = 0;
    for (; json_reader_item(&reader); found++)
        if (read_vector(&reader, (int64_t)found, notes, count, arena, problem))
            return problem->status;
    return found == count ? 0 : unreadable("the vector of a text that was sent for embedding", problem);
}

/* ---- Asking ---- */

int model_find(struct relay *relay, struct model *model, struct problem *problem)
{
    AUTO_BUFFER struct buffer answer = { 0 };
    const struct errand errand = { "/v1/models", .timeout_ms = LIST_TIMEOUT_MS, .is_background = true };
    return FIRST_FAILURE(relay_ask(relay, &errand, &answer, problem),
                         model_read_list(answer.data, answer.length, model, problem));
}

/* It names no `encoding_format`, since some endpoints refuse "base64". */
static void write_request(struct buffer *body, const struct model *model, const struct embedding_call *call)
{
    AUTO_ARENA struct arena arena = { 0 };
    buffer_add_member(body, "{\"vectors\":", model->mark);
    buffer_add(body, ",\"input\":[");
    for (size_t i = 0; i < call->count; i++) {
        const char *text = call->notes[i].text;
        const char *beginning = arena_copy(&arena, text, utf8_uncut_bytes(text, strnlen(text, call->text_bytes_max)));
        body->failed |= !beginning;
        buffer_add_member(body, i ? "," : "", beginning);
    }
    buffer_add(body, "]}");
}

int model_embed(struct relay *relay, const struct model *model, struct embedding_call *call, struct arena *arena,
                struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 }, answer = { 0 };
    write_request(&body, model, call);
    if (body.failed)
        return problem_no_memory(problem);
    int64_t asked_s = 0;
    struct errand errand = { "/v1/embeddings", &body, call->timeout_ms, .retry_after_s = &asked_s,
                             .is_background = call->is_background };
    if (relay_ask(relay, &errand, &answer, problem)) {
        call->retry_after_s = asked_s < 0 ? 0 : asked_s < RETRY_AFTER_MAX_S ? asked_s : RETRY_AFTER_MAX_S;
        return problem->status;
    }
    return model_read_vectors(answer.data, answer.length, call->notes, call->count, arena, problem);
}
