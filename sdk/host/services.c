/* services.c - the services of the host table as JSON, for a plugin that is a program, see executable.h */
#include "sdk/host/executable.h"

#include <string.h>

#include <memories/kit.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "common/product/state.h"
#include "core/base/json.h"

/* ---- Values. A failed allocation is remembered by the kit, which then sends and runs nothing. -------------------- */

static uint32_t number_of(json_object *object, const char *key)
{
    return (uint32_t)json_get_int(object, key, 0);
}

/* The index of a name that the schema has let pass. */
static uint32_t index_of(const char *name, const char *const *names)
{
    uint32_t index = 0;
    while (name && strcmp(name, names[index]))
        index++;
    return index;
}

const char *const *executable_words(struct memories_call *call, json_object *array)
{
    const char **words = plugin_allocate(call, (json_count(array) + 1) * sizeof *words);
    for (size_t i = 0; words && i < json_count(array); i++)
        words[i] = json_string_at(array, i);
    return words;
}

/* Bytes are a string if they are UTF-8, and else {"base64"}. *bytes is NULL for null. */
static int32_t take_bytes(struct memories_call *call, json_object *value, const char **bytes, uint32_t *count)
{
    const char *encoded = json_get_string(value, "base64");
    size_t length = (size_t)json_object_get_string_len(value);
    *bytes = encoded ? (const char *)plugin_base64_decode(call, encoded, strlen(encoded), BASE64_SPACES, &length)
                     : json_object_get_string(value);
    *count = (uint32_t)length;
    if (encoded && !*bytes)
        return plugin_fail(call, MEMORIES_INTERNAL, executable_path(), NULL,
                           "the plugin is defective: the field `base64` in a message that it sent is not valid base64");
    return MEMORIES_OK;
}

static int set_bytes(struct memories_call *call, json_object *object, const char *key, const char *bytes, size_t count)
{
    if (utf8_is_valid(bytes, count))
        return json_set_new(object, key, json_object_new_string_len(count ? bytes : "", (int)count));
    const char *encoded = plugin_base64(call, bytes, count, 0);
    return !encoded || json_set_string(json_set_new_object(object, key), "base64", encoded);
}

static int set_error(json_object *object, int32_t code, const char *text)
{
    return json_set_string(object, "error_code", code ? memories_code_name(code) : NULL) ||
           json_set_string(object, "error", text);
}

/* ---- What gets no answer ----------------------------------------------------------------------------------------- */

static int32_t serve_result(struct memories_call *call, json_object *result, json_object **answer)
{
    return plugin_result(call, json_ref(result));
}

static int32_t serve_failure(struct memories_call *call, json_object *failure, json_object **answer)
{
    static const char *const effects[] = { "none", "unknown", "hidden", "refused" };
    struct memories_error_detail detail = { .size = sizeof detail,
                                            .code = MEMORIES_INTERNAL,
                                            .http_status = (int32_t)number_of(failure, "http_status"),
                                            .retry_after_ms = number_of(failure, "retry_after_ms"),
                                            .message = json_get_string(failure, "message"),
                                            .where = json_get_string(failure, "where"),
                                            .cause = json_get_string(failure, "cause"),
                                            .request_id = json_get_string(failure, "request_id"),
                                            .hint = json_get_string(failure, "hint"),
                                            .effect = index_of(json_get_string(failure, "effect"), effects) };
    while (detail.code < MEMORIES_FAILED && !json_says(failure, "code", memories_code_name(detail.code)))
        detail.code++;
    return json_get(failure, "index") ? plugin_host->operation_failed(call, number_of(failure, "index"), &detail)
                                      : plugin_host->fail(call, &detail);
}

static int32_t serve_operation_result(struct memories_call *call, json_object *result, json_object **answer)
{
    uint32_t state = MEMORIES_STATE_ABSENT;
    while (state < MEMORIES_STATE_UNKNOWN && !json_says(result, "state", state_name(state)))
        state++;
    return plugin_operation_result(call, number_of(result, "index"), state, json_ref(json_get(result, "outputs")),
                                   number_of(result, "poll_after_ms"));
}

static int32_t serve_log(struct memories_call *call, json_object *line, json_object **answer)
{
    static const char *const names[] = { "info", "debug", "warning", "error" };
    static const int32_t levels[] = { MEMORIES_LOG_INFO, MEMORIES_LOG_DEBUG, MEMORIES_LOG_WARNING, MEMORIES_LOG_ERROR };
    plugin_host->log(call, levels[index_of(json_get_string(line, "level"), names)], json_get_string(line, "text"));
    return MEMORIES_OK;
}

static int32_t serve_progress(struct memories_call *call, json_object *line, json_object **answer)
{
    plugin_host->progress(call, number_of(line, "index"), json_get_string(line, "text"));
    return MEMORIES_OK;
}

/* ---- What is answered -------------------------------------------------------------------------------------------- */

static int32_t serve_cancelled(struct memories_call *call, json_object *unused, json_object **answer)
{
    *answer = json_object_new_boolean(plugin_host->cancelled(call));
    return *answer ? MEMORIES_OK : plugin_no_memory(call);
}

static int32_t serve_secret(struct memories_call *call, json_object *reference, json_object **answer)
{
    const char *value = plugin_host->secret(call, json_object_get_string(reference), NULL);
    if (!value)
        return MEMORIES_NOT_FOUND;
    *answer = json_object_new_string(value);
    return *answer ? MEMORIES_OK : plugin_no_memory(call);
}

static int32_t serve_stream(struct memories_call *call, json_object *piece, json_object **answer)
{
    const char *bytes;
    uint32_t count;
    int32_t code = take_bytes(call, json_get(piece, "bytes"), &bytes, &count);
    if (code)
        return code;
    *answer = json_object_new_boolean(!plugin_host->stream(call, json_get_string(piece, "node"), bytes, count));
    return *answer ? MEMORIES_OK : plugin_no_memory(call);
}

static int add_response(struct memories_call *call, json_object *list, const struct memories_http_response *response)
{
    json_object *entry = json_add_new_object(list), *headers = json_set_new_array(entry, "headers");
    int failed = !headers;
    for (const char *const *header = response->headers; header && *header; header++)
        failed |= json_add_string(headers, *header);
    return failed || json_set_int(entry, "status", response->status) || json_set_bool(entry, "sent", response->sent) ||
           set_bytes(call, entry, "body", response->body, response->body_bytes) ||
           json_set_string(entry, "request_id", response->request_id) ||
           set_error(entry, response->error_code, response->error);
}

static int32_t serve_http(struct memories_call *call, json_object *list, json_object **answer)
{
    size_t count = json_count(list);
    struct memories_http_request *requests = plugin_allocate(call, count * sizeof *requests);
    const struct memories_http_request **pointers = plugin_allocate(call, count * sizeof *pointers);
    const struct memories_http_response **responses = plugin_allocate(call, count * sizeof *responses);
    *answer = json_object_new_array();
    int32_t code = requests && pointers && responses && *answer ? MEMORIES_OK : plugin_no_memory(call);
    for (size_t i = 0; !code && i < count; i++) {
        json_object *asked = json_at(list, i), *body = json_get(asked, "body");
        requests[i] =
            (struct memories_http_request){ .size = sizeof *requests,
                                            .timeout_ms = number_of(asked, "timeout_ms"),
                                            .max_response_bytes = number_of(asked, "max_response_bytes"),
                                            .method = json_get_string_or(asked, "method", body ? "POST" : "GET"),
                                            .url = json_get_string(asked, "url"),
                                            .headers = executable_words(call, json_get(asked, "headers")),
                                            .connect_to = json_get_string(asked, "connect_to"),
                                            .identity = json_get_string(asked, "identity"),
                                            .unix_socket = json_get_string(asked, "unix_socket") };
        pointers[i] = &requests[i];
        code = take_bytes(call, body, &requests[i].body, &requests[i].body_bytes);
    }
    if (!code && count)
        code = plugin_http(call, pointers, count, responses);
    for (size_t i = 0; !code && i < count; i++)
        code = add_response(call, *answer, responses[i]) ? plugin_no_memory(call) : MEMORIES_OK;
    return code;
}

static int add_result(struct memories_call *call, json_object *list, const struct memories_command_result *result)
{
    json_object *entry = json_add_new_object(list);
    return json_set_int(entry, "exit_code", result->exit_code) || json_set_bool(entry, "reached", result->reached) ||
           set_bytes(call, entry, "output", result->output, result->output_bytes) ||
           json_set_string(entry, "messages", result->messages) || set_error(entry, result->error_code, result->error);
}

static int32_t serve_run(struct memories_call *call, json_object *list, json_object **answer)
{
    size_t count = json_count(list);
    struct memories_command *commands = plugin_allocate(call, count * sizeof *commands);
    const struct memories_command_result **results = plugin_allocate(call, count * sizeof *results);
    *answer = json_object_new_array();
    int32_t code = commands && results && *answer ? MEMORIES_OK : plugin_no_memory(call);
    for (size_t i = 0; !code && i < count; i++) {
        json_object *asked = json_at(list, i);
        commands[i] =
            plugin_command(json_get_string(asked, "node"), executable_words(call, json_get(asked, "words")), NULL);
        commands[i].timeout_ms = number_of(asked, "timeout_ms");
        commands[i].max_output_bytes = number_of(asked, "max_output_bytes");
        commands[i].service = json_get_string(asked, "service");
        code = take_bytes(call, json_get(asked, "input"), &commands[i].input, &commands[i].input_bytes);
    }
    if (!code)
        code = plugin_run(call, commands, count, results);
    for (size_t i = 0; !code && i < count; i++)
        code = add_result(call, *answer, results[i]) ? plugin_no_memory(call) : MEMORIES_OK;
    return code;
}

int32_t executable_serve(struct memories_call *call, const char *service, json_object *argument, json_object **answer)
{
    static const struct service {
        const char *name;
        int32_t (*serve)(struct memories_call *call, json_object *argument, json_object **answer);
    } services[] = {
        { "result", serve_result }, { "fail", serve_failure },      { "operation_result", serve_operation_result },
        { "log", serve_log },       { "progress", serve_progress }, { "cancelled", serve_cancelled },
        { "secret", serve_secret }, { "stream", serve_stream },     { "http", serve_http },
        { "run", serve_run },
    };
    const struct service *found = ARRAY_FIND(services, ARRAY_COUNT(services), name, service);
    return found ? found->serve(call, argument, answer)
                 : plugin_fail(
                       call, MEMORIES_INTERNAL, executable_path(), NULL,
                       "the plugin is defective: it sent the message `%s`, which is not allowed in the slot (plugin "
                       "function) that is running",
                       service);
}
