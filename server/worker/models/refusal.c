/* refusal.c - makes a problem for the client of an endpoint's error, see call.h */
#include "server/worker/models/call.h"

#include <string.h>

#include "common/service/json/json_value.h"

#define WORDS "%.240s" /* leaves room in a problem for what to do */
#define CODE_BYTES_MAX 64

/* Each is empty if the endpoint has not said it. */
struct words {
    const char *message, *code, *type, *parameter;
};

static const char *read_word(const struct json_member *member, const char *key, struct arena *arena)
{
    AUTO_BUFFER struct buffer hidden = { 0 };
    const char *text = json_member_text(member, arena);
    if (!text)
        return "";
    key_hide_in_text(&hidden, (struct json_span){ text, strlen(text) }, key);
    text = hidden.failed ? NULL : arena_copy(arena, hidden.data, hidden.length);
    return text ? text : "";
}

/* Gemini puts its error into an array. */
static struct json_span unwrap(struct json_span reply)
{
    struct json_reader reader = json_reader_of(reply.bytes, reply.length);
    struct json_span first;
    bool is_wrapped =
        json_reader_enter(&reader, JSON_KIND_ARRAY) && json_reader_item(&reader) && json_reader_skip(&reader, &first);
    return is_wrapped ? first : reply;
}

/* OpenAI has these members below "error". Others have them at the top, or only a string as "error" or "detail". */
static struct words read_words(struct json_span reply, const char *key, struct arena *arena)
{
    JSON_MEMBERS(top, error, detail);
    JSON_MEMBERS(members, message, code, type, param);
    struct problem ignored;
    json_members_take(reply, top.all, NULL, &ignored);
    const struct json_member *error = top.error.value.length ? &top.error : &top.detail;
    if (json_members_take(error->value.length ? error->value : reply, members.all, NULL, &ignored))
        members.message = *error;
    return (struct words){
        .message = read_word(&members.message, key, arena),
        .code = read_word(&members.code, key, arena),
        .type = read_word(&members.type, key, arena),
        .parameter = read_word(&members.param, key, arena),
    };
}

bool refusal_is_in(struct json_span reply)
{
    struct json_member error[] = { { .name = "error" }, { 0 } };
    return !json_members_take(reply, error, NULL, &(struct problem){ 0 }) && error->value.length;
}

/* Only some have a code for it, and the status may be 500. */
static bool is_too_long(const struct words *words)
{
    return !strcmp(words->type, "exceed_context_size_error") ||  /* llama-server */
           strstr(words->message, "too large to process") ||     /* the same, of its batch */
           strstr(words->message, "maximum context length") ||   /* OpenAI's embeddings, vLLM */
           strstr(words->message, "exceeds the context length"); /* Ollama */
}

/* What the client can mend, or wait for, keeps its status and code. */
static int pass_on(const char *name, int status, const struct words *words, struct problem *problem)
{
    const char *code = status == 429 ? "model_busy" : "model_refused";
    if (*words->code && strlen(words->code) <= CODE_BYTES_MAX)
        code = words->code;
    problem_set(problem, status, code, "the model \"%s\" refuses the request: " WORDS, name, words->message);
    return problem_within(problem, "%s", words->parameter);
}

int refusal_explain(const struct model_settings *model, int status, struct json_span reply, struct arena *arena,
                    struct problem *problem)
{
    const char *name = model->name;
    struct words words = read_words(unwrap(reply), model->key, arena);
    /* With 401, endpoints show parts of the key. */
    if (!*words.message || status == 401)
        words.message = status == 401 ? "unauthorized" : "no reason given";
    if (is_too_long(&words)) {
        problem_set(problem, 400, "context_length_exceeded",
                    "the input is too long for the model \"%s\" (" WORDS "); shorten it", name, words.message);
        return problem_within(problem, "%s", words.parameter);
    }
    if (status == 400 || status == 413 || status == 422 || status == 429)
        return pass_on(name, status, &words, problem);
    if (status >= 401 && status <= 403)
        return problem_set(problem, 502, "model_key_refused",
                           "the endpoint of the model \"%s\" denied access (%d: " WORDS
                           "); check its `key` in server.models, and set the key again with memories update --secret",
                           name, status, words.message);
    if (status == 503 && strstr(words.message, "Loading model"))
        return problem_set(problem, 503, "model_loading", "the model \"%s\" is loading; try again shortly", name);
    if (status == 501 || (status >= 300 && status < 500 && status != 408 && status != 409))
        return problem_set(problem, 502, "model_misconfigured",
                           "the endpoint of the model \"%s\" returned status %d (" WORDS
                           "); check its `url`, `model` and `use` in server.models",
                           name, status, words.message);
    return problem_set(problem, 502, "model_failed", "the model \"%s\" has failed (%d: " WORDS "); try again", name,
                       status, words.message);
}
