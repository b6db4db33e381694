/* translation.c - makes the answer for a client of the reply of an endpoint, see call.h */
#include "server/worker/models/call.h"

#include <string.h>

#include "common/service/json/json_value.h"
#include "server/notes/members.h"

#define DATA_FIELD "data:"
#define FLOATS_AT_A_TIME 256

static const char *key_to_hide(const struct translation *translation)
{
    return key_is_placeholder(translation->model->key) ? NULL : translation->model->key;
}

/* Ends the object with our name for the model, if the endpoint has given its own, and adds it without the key. */
static void add_object(const struct translation *translation, struct buffer *object, const struct json_member *model,
                       struct buffer *answer)
{
    if (model->value.length)
        buffer_add_member(object, "\"model\":", translation->model->name);
    json_members_end(object);
    answer->failed |= object->failed;
    if (!object->failed)
        key_hide_in_json(answer, json_value_in(object), key_to_hide(translation));
}

/* ---- Embeddings ---- */

static int add_as_base64(struct buffer *object, struct json_reader *reader, struct problem *problem)
{
    AUTO_BUFFER struct buffer vector = { 0 };
    for (json_reader_enter(reader, JSON_KIND_ARRAY); json_reader_item(reader);) {
        float numbers[FLOATS_AT_A_TIME];
        size_t count = json_reader_floats(reader, numbers, FLOATS_AT_A_TIME);
        if (!count)
            return member_mismatch(reader, "a number", problem);
        buffer_add_bytes(&vector, numbers, count * sizeof *numbers);
    }
    object->failed |= vector.failed;
    vector_write_base64(object, (const void *)vector.data, vector.length / sizeof(float));
    return 0;
}

static int add_as_numbers(struct buffer *object, struct json_reader *reader, struct problem *problem)
{
    AUTO_ARENA struct arena scratch = { 0 };
    const float *vector;
    size_t dimensions;
    int status = vector_read(reader, &scratch, &vector, &dimensions, problem);
    if (!status)
        vector_write_numbers(object, vector, dimensions);
    return status;
}

/* OpenAI's clients ask for base64, and make nonsense of numbers without an error. */
static int add_vector(struct buffer *object, const struct json_member *embedding, bool wants_base64,
                      struct problem *problem)
{
    struct json_reader reader = json_member_reader(embedding);
    enum json_kind kind = json_reader_peek(&reader);
    if (kind != JSON_KIND_STRING && kind != JSON_KIND_ARRAY)
        return problem_invalid(problem, NULL, "a vector is expected");
    if (wants_base64 == (kind == JSON_KIND_STRING)) {
        json_members_add(object, embedding);
        return 0;
    }
    buffer_add(object, "\"embedding\":");
    return wants_base64 ? add_as_base64(object, &reader, problem) : add_as_numbers(object, &reader, problem);
}

static int add_embeddings(struct buffer *object, const struct json_member *data, bool wants_base64,
                          struct problem *problem)
{
    struct json_reader reader = json_member_reader(data);
    struct json_span item;
    json_reader_enter(&reader, JSON_KIND_ARRAY);
    buffer_add(object, "\"data\":[");
    for (size_t i = 0; json_reader_item(&reader) && json_reader_skip(&reader, &item); i++) {
        JSON_MEMBERS(members, index, embedding);
        buffer_add(object, i ? "," : "");
        if (json_members_take(item, members.all, object, problem))
            return problem_within(problem, "data[%zu]", i);
        json_members_add(object, &members.index);
        if (!members.index.value.length) /* Gemini leaves out 0, and clients need it */
            buffer_printf(object, "\"index\":%zu,", i);
        if (add_vector(object, &members.embedding, wants_base64, problem))
            return problem_within(problem, "data[%zu].embedding", i);
        json_members_end(object);
    }
    buffer_add(object, "],");
    return 0;
}

/* ---- Whole answers ---- */

static int add_whole(const struct translation *translation, struct json_span reply, struct buffer *answer,
                     struct problem *problem)
{
    bool is_chat = translation->model->use == MODEL_CHAT;
    JSON_MEMBERS(members, model, results, memories);
    members.results.name = is_chat ? "choices" : "data";
    AUTO_BUFFER struct buffer object = { 0 };
    if (json_members_take(reply, members.all, &object, problem))
        return problem->status;
    if (json_value_kind(members.results.value) != JSON_KIND_ARRAY)
        return problem_invalid(problem, members.results.name, "an array is expected");
    if (is_chat)
        json_members_add(&object, &members.results);
    else if (add_embeddings(&object, &members.results, translation->wants_base64, problem))
        return problem->status;
    members.memories.value = translation->memories;
    json_members_add(&object, &members.memories);
    add_object(translation, &object, &members.model, answer);
    return 0;
}

int translate_whole(const struct translation *translation, struct json_span reply, struct buffer *answer,
                    struct problem *problem)
{
    if (!add_whole(translation, reply, answer, problem))
        return 0;
    return problem_set(problem, 502, "invalid_answer",
                       "the response of the model \"%s\" does not follow OpenAI's API (%s%s%s); check its url",
                       translation->model->name, problem->where, *problem->where ? ": " : "", problem->message);
}

/* ---- Streams ---- */

void translate_line(const struct translation *translation, struct buffer *line, struct buffer *answer)
{
    struct json_member model[] = { { .name = "model" }, { 0 } };
    AUTO_BUFFER struct buffer object = { 0 };
    size_t skipped = strlen(DATA_FIELD);
    bool is_data = line->length > skipped && !memcmp(line->data, DATA_FIELD, skipped);
    if (is_data && !json_members_take((struct json_span){ line->data + skipped, line->length - skipped }, model,
                                      &object, &(struct problem){ 0 })) {
        buffer_add(answer, DATA_FIELD " ");
        add_object(translation, &object, model, answer);
    } else if (line->length) {
        key_hide_in_text(answer, json_value_in(line), key_to_hide(translation));
    }
    answer->failed |= line->failed;
    line->length = 0;
}

int translate_events(const struct translation *translation, struct json_span piece, struct buffer *line,
                     struct buffer *answer, struct problem *problem)
{
    for (size_t begin = 0, end = 0; begin < piece.length; begin = ++end) {
        while (end < piece.length && piece.bytes[end] != '\n' && piece.bytes[end] != '\r')
            end++;
        if (line->length + end - begin > EVENT_LINE_BYTES_MAX)
            return problem_set(problem, 502, "invalid_answer",
                               "the stream of the model \"%s\" has a line of more than %zu MiB; send the request "
                               "without `stream`",
                               translation->model->name, EVENT_LINE_BYTES_MAX >> 20);
        buffer_add_bytes(line, piece.bytes + begin, end - begin);
        if (end < piece.length) {
            translate_line(translation, line, answer);
            buffer_add_bytes(answer, piece.bytes + end, 1);
        }
    }
    return 0;
}
