/* fuzz_models.c - any bytes as the reply of an endpoint, and as the messages of a chat: what is made of them is JSON */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "server/notes/prompt.h"
#include "server/worker/models/call.h"

#define KEY "sk-1/2+34567"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool is_json(const char *text, size_t length)
{
    struct json_reader reader = json_reader_of(text, length);
    json_reader_skip(&reader, NULL);
    return !json_reader_finish(&reader, 0, &(struct problem){ 0 });
}

static void take_as_reply(struct json_span bytes, enum model_use use, bool wants_base64)
{
    struct model_settings model = { .name = "ours", .use = use, .key = KEY };
    struct translation translation = { .model = &model, .wants_base64 = wants_base64 };
    AUTO_BUFFER struct buffer answer = { 0 }, line = { 0 };
    AUTO_ARENA struct arena arena = { 0 };
    struct problem problem;
    if (!translate_whole(&translation, bytes, &answer, &problem) && !is_json(answer.data, answer.length))
        abort();
    translate_events(&translation, bytes, &line, &answer, &problem);
    translate_line(&translation, &line, &answer);
    if (answer.length && memmem(answer.data, answer.length, KEY, strlen(KEY)))
        abort();
    if (!refusal_explain(&model, 400, bytes, &arena, &problem) || strstr(problem.message, KEY))
        abort();
}

static void take_as_messages(struct json_span bytes)
{
    AUTO_PROMPT struct prompt prompt = { 0 };
    AUTO_BUFFER struct buffer messages = { 0 };
    if (!is_json(bytes.bytes, bytes.length) || prompt_read(&prompt, bytes, &(struct problem){ 0 }))
        return;
    const char *text = prompt.question.length ? prompt.question.data : "-";
    prompt_add_note(&prompt, &(struct note){ .id = text, .text = text });
    prompt_write(&prompt, &messages);
    if (!is_json(messages.data, messages.length) || (prompt.notes.length && strchr(prompt.notes.data, '<')))
        abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct json_span bytes = { size ? (const char *)data : "", size };
    take_as_reply(bytes, MODEL_CHAT, false);
    take_as_reply(bytes, MODEL_EMBEDDINGS, false);
    take_as_reply(bytes, MODEL_EMBEDDINGS, true);
    take_as_messages(bytes);
    return 0;
}
