/* trace.c - writes each call between the core and a plugin as lines of JSON, see decorators.h */
#include "common/base/clock.h"
#include "common/base/io.h"
#include "common/base/mask.h"
#include "common/product/state.h"
#include "operations/tools/decorators/decorators.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/json_walk.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/call_object.h"
#include "core/loader/decorator.h"
#include "core/loader/name.h"

#define REDACTED "[redacted]"

struct trace {
    struct decorator decorator;
    char *plugin; /* "provider-local" */
    int fd;
    const struct memories_host *host; /* the next table of services, which answers the plugin */
    struct memories_host table;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* protects the list of secrets, and keeps lines whole */
static json_object *known_secrets; /* a mask of what traced plugins have got; it lives as long as the process */

/* ---- Secrets ----------------------------------------------------------------------------------------------------- */

static bool is_named_like_a_secret(const char *name)
{
    static const char *const words[] = { "password", "passwd", "passphrase", "secret", "credential", "private_key",
                                         "api_key", "access_key", "apikey", "authorization", "auth_token", "cookie",
                                         "session_token", "access_token", "signature", "webhook",
                                         /* the output of a program may contain any secret */
                                         "last_lines" };
    for (size_t i = 0; i < ARRAY_COUNT(words); i++)
        if (strcasestr(name, words[i]))
            return true;
    return false;
}

static bool holds_a_secret(const char *text)
{
    LOCK_SCOPE(&lock);
    return strstr(text, "PRIVATE KEY-----") || mask_finds(known_secrets, text);
}

/* Shorter texts are left out, because they would be found in many other texts. */
static void remember_secret(const char *text, size_t bytes_min)
{
    LOCK_SCOPE(&lock);
    mask_add(known_secrets = known_secrets ? known_secrets : json_object_new_array(), text, bytes_min);
}

/* A reference ("secret:node/node1/key") is not a secret. */
static json_object *redact_string(const char *name, json_object *string)
{
    const char *text = json_object_get_string(string);
    bool hidden = (name && is_named_like_a_secret(name) && strncmp(text, "secret:", 7)) || holds_a_secret(text);
    return hidden ? json_object_new_string(REDACTED) : json_ref(string);
}

/* Members that contain what the programs on a node get (docs/sdk/documents.md, "Bootstrap"). There may be secrets in
 * them, even if their names do not say so. */
enum given { GIVEN_NOTHING, GIVEN_VARIABLES, GIVEN_WORDS, GIVEN_CONTENT };

static enum given what_is_given(const char *name, json_object *value)
{
    static const struct {
        const char *name;
        json_type type;
        enum given given;
    } known[] = {
        { "environment", json_type_object, GIVEN_VARIABLES },
        { "env", json_type_object, GIVEN_VARIABLES },
        { "arguments", json_type_object, GIVEN_VARIABLES },
        { "command", json_type_array, GIVEN_WORDS },
        { "arguments", json_type_array, GIVEN_WORDS },
        { "args", json_type_array, GIVEN_WORDS },
        { "copy", json_type_array, GIVEN_WORDS },
        { "content", json_type_string, GIVEN_CONTENT },
        { "send", json_type_string, GIVEN_CONTENT }, /* of a check */
    };
    for (size_t i = 0; name && i < ARRAY_COUNT(known); i++)
        if (!strcmp(name, known[i].name) && json_object_is_type(value, known[i].type))
            return known[i].given;
    return GIVEN_NOTHING;
}

static json_object *redact(const char *name, json_object *value);

static json_object *redact_variable(json_object *value, const char *name, size_t index, const void *unused)
{
    return json_object_new_string(REDACTED);
}

/* Keeps the program's name, and hides its arguments. */
static json_object *redact_words(json_object *words)
{
    AUTO_JSON json_object *copy = json_object_new_array();
    for (size_t i = 0; i < json_count(words); i++)
        if (json_add(copy, i ? json_object_new_string(REDACTED) : redact(NULL, json_object_array_get_idx(words, i))))
            return NULL;
    return STEAL(copy);
}

static json_object *redact_member(json_object *value, const char *name, size_t index, const void *unused)
{
    switch (what_is_given(name, value)) {
    case GIVEN_VARIABLES:
        return json_map(value, redact_variable, NULL);
    case GIVEN_WORDS:
        return redact_words(value);
    case GIVEN_CONTENT:
        return json_object_new_string(REDACTED);
    default:
        return redact(name, value);
    }
}

static json_object *redact_element(json_object *value, const char *unnamed, size_t index, const void *name)
{
    bool is_command = text_equals(name, "commands") && json_object_is_type(value, json_type_array);
    return is_command ? redact_words(value) : redact(name, value);
}

static json_object *redact(const char *name, json_object *value)
{
    switch (json_object_get_type(value)) {
    case json_type_object:
        return json_map(value, redact_member, NULL);
    case json_type_array:
        return json_map(value, redact_element, name);
    case json_type_string:
        return redact_string(name, value);
    default:
        return name && is_named_like_a_secret(name) ? json_object_new_string(REDACTED) : json_ref(value);
    }
}

json_object *trace_redact(json_object *document)
{
    return document ? redact(NULL, document) : NULL;
}

/* The URL without user, password and query. */
static char *redact_url(const char *url)
{
    const char *scheme = strstr(url, "://"), *rest = scheme ? scheme + 3 : url;
    size_t authority = strcspn(rest, "/?#"), query = strcspn(rest, "?#");
    const char *at = memrchr(rest, '@', authority);
    return text_format("%.*s%s%.*s%s", (int)(rest - url), url, at ? REDACTED "@" : "",
                       (int)(query - (at ? (size_t)(at + 1 - rest) : 0)), at ? at + 1 : rest,
                       rest[query] ? "?" REDACTED : "");
}

/* ---- Lines ------------------------------------------------------------------------------------------------------- */

/* The environment offers the filter for errors, so the string passes it as a message. */
static int filter_string(json_object *string, void *user_data)
{
    const struct call_environment *environment = user_data;
    AUTO_FREE char *text = strdup(json_object_get_string(string));
    environment->filter_error(environment->session, &(memories_error){ .message = text });
    return !json_object_set_string(string, text ? text : REDACTED);
}

/* Any string may quote a node, so all pass the deployment's filter. The line shares its strings with the call. */
static void write_line(const struct trace *trace, const struct memories_call *call, json_object *line)
{
    AUTO_JSON json_object *copy = json_copy(line);
    if (call->environment->filter_error && json_each_text(copy, NULL, filter_string, (void *)call->environment))
        return;

    AUTO_FREE char *text = copy ? json_text(copy) : NULL;
    AUTO_FREE char *whole = text ? text_format("%s\n", text) : NULL;
    LOCK_SCOPE(&lock);
    if (whole)
        write_all(trace->fd, whole, strlen(whole)); /* if the trace can't be written, the work goes on without it */
}

/* The members that every line begins with. */
static json_object *line_new(const struct trace *trace, const struct memories_call *call, const char *event)
{
    return json_build(JSON_TEXT("at", CLOCK_TEXT(clock_now_ms(), true)), JSON_TEXT("plugin", trace->plugin),
                      JSON_INT("call", (int64_t)call->number), JSON_TEXT("slot", call->slot),
                      JSON_TEXT("event", event));
}

static int set_redacted(json_object *line, const char *name, json_object *document)
{
    json_object *redacted = trace_redact(document);
    return document && !redacted ? MEMORIES_NO_MEMORY : json_set(line, name, redacted);
}

/* Adds a JSON text as an object. If it is not JSON, it is added as text. */
static int set_text(json_object *line, const char *name, const char *text)
{
    if (!text)
        return json_set(line, name, NULL);
    AUTO_JSON json_object *document = json_parse(text, name, NULL);
    AUTO_JSON json_object *string = document ? NULL : json_object_new_string(text);
    return set_redacted(line, name, document ? document : string);
}

/* ---- Services of the host ---------------------------------------------------------------------------------------- */

static int32_t trace_call(struct decorator *decorator, const struct invocation *invocation, struct memories_call *call);

static const struct trace *trace_of(const struct plugin *plugin)
{
    const struct decorator *decorator = plugin->decorator;
    while (decorator && decorator->call != trace_call)
        decorator = decorator->inner;
    return (const struct trace *)decorator;
}

/* Takes `members` over; NULL writes nothing. */
static void write_service(const struct memories_call *call, const char *service, json_object *members)
{
    const struct trace *trace = trace_of(call->plugin);
    AUTO_JSON json_object *owned = members, *line = members ? line_new(trace, call, "host") : NULL;
    if (!json_set_string(line, "service", service) && !json_set_all(line, members))
        write_line(trace, call, line);
}

static const char *trace_secret(struct memories_call *call, const char *reference, size_t *bytes)
{
    const char *text = trace_of(call->plugin)->host->secret(call, reference, bytes);
    if (text)
        remember_secret(text, 8);
    write_service(call, "secret", json_build(JSON_TEXT("reference", reference), JSON_BOOL("found", text)));
    return text;
}

static int add_request(json_object *list, const struct memories_http_request *request)
{
    AUTO_FREE char *url = request->url ? redact_url(request->url) : NULL;
    return json_add_object(list, JSON_TEXT("method", request->method),
                           JSON_TEXT("url", url && holds_a_secret(url) ? REDACTED : url),
                           JSON_TEXT("identity", request->identity), JSON_INT("body_bytes", request->body_bytes));
}

static int add_response(json_object *list, const struct memories_http_response *response)
{
    return json_add_object(list, JSON_INT("status", response->status), JSON_INT("body_bytes", response->body_bytes),
                           JSON_TEXT("error", response->error), JSON_TEXT("request_id", response->request_id));
}

static int fill_http(json_object *line, const struct memories_http_request *const *requests, size_t count,
                     const struct memories_http_response **responses)
{
    json_object *asked = json_set_new_array(line, "requests"), *answered = json_set_new_array(line, "responses");
    int failed = !asked || !answered;
    for (size_t i = 0; !failed && i < count; i++)
        failed = add_request(asked, requests[i]) || (responses && add_response(answered, responses[i]));
    return failed;
}

static int32_t trace_http(struct memories_call *call, const struct memories_http_request *const *requests, size_t count,
                          const struct memories_http_response **responses)
{
    int64_t began_us = clock_monotonic_us();
    int32_t code = trace_of(call->plugin)->host->http(call, requests, count, responses);
    AUTO_JSON json_object *line = json_build(JSON_INT("duration_us", clock_monotonic_us() - began_us),
                                             JSON_TEXT("code", memories_code_name(code)));
    if (code == MEMORIES_INTERNAL || !fill_http(line, requests, count, code ? NULL : responses))
        write_service(call, "http", STEAL(line));
    return code;
}

static int add_command(json_object *list, const struct memories_command *command,
                       const struct memories_command_result *result)
{
    const char *program = command->words[0];
    json_object *entry = json_object_new_object();
    if (json_add(list, entry) || json_set_string(entry, "node", command->node) ||
        json_set_string(entry, "program", holds_a_secret(program) ? REDACTED : program) ||
        json_set_int(entry, "input_bytes", command->input ? command->input_bytes : 0))
        return MEMORIES_NO_MEMORY;
    return result && (json_set_int(entry, "output_bytes", result->output_bytes) ||
                      json_set_int(entry, "messages_bytes", (int64_t)strlen(result->messages)) ||
                      json_set_int(entry, "exit_code", result->exit_code) ||
                      json_set_string(entry, "code", memories_code_name(result->error_code)));
}

static int32_t trace_run(struct memories_call *call, const struct memories_command *const *commands, size_t count,
                         const struct memories_command_result **results)
{
    int64_t began_us = clock_monotonic_us();
    int32_t code = trace_of(call->plugin)->host->run(call, commands, count, results);
    AUTO_JSON json_object *line = json_build(JSON_INT("duration_us", clock_monotonic_us() - began_us),
                                             JSON_TEXT("code", memories_code_name(code)));
    json_object *list = json_set_new_array(line, "commands");
    /* Commands that break a rule may be incomplete. */
    for (size_t i = 0; code != MEMORIES_INTERNAL && i < count; i++)
        if (add_command(list, commands[i], code ? NULL : results[i]))
            return code;
    write_service(call, "run", STEAL(line));
    return code;
}

static void trace_log(struct memories_call *call, int32_t level, const char *text)
{
    AUTO_JSON json_object *line = json_build(JSON_INT("level", level));
    if (!set_text(line, "text", text))
        write_service(call, "log", STEAL(line));
    trace_of(call->plugin)->host->log(call, level, text);
}

static void trace_progress(struct memories_call *call, size_t index, const char *text)
{
    AUTO_JSON json_object *line = json_build(JSON_INT("index", (int64_t)index));
    if (!set_text(line, "text", text))
        write_service(call, "progress", STEAL(line));
    trace_of(call->plugin)->host->progress(call, index, text);
}

static int32_t trace_stream(struct memories_call *call, const char *node, const char *bytes, size_t count)
{
    int32_t stop = trace_of(call->plugin)->host->stream(call, node, bytes, count);
    write_service(call, "stream",
                  json_build(JSON_TEXT("node", node), JSON_INT("bytes", (int64_t)count), JSON_BOOL("stop", stop)));
    return stop;
}

static const struct memories_host *traced_host(struct trace *trace, const struct memories_host *host)
{
    trace->host = host;
    trace->table = *host;
    trace->table.secret = trace_secret;
    trace->table.http = trace_http;
    trace->table.run = trace_run;
    trace->table.log = trace_log;
    trace->table.progress = trace_progress;
    trace->table.stream = trace_stream;
    return &trace->table;
}

/* ---- Slots ------------------------------------------------------------------------------------------------------- */

static int add_operation(json_object *list, const struct memories_operation *operation)
{
    json_object *entry = json_add_new_object(list);
    return json_fill(entry, JSON_TEXT("key", operation->key), JSON_TEXT("type", operation->type),
                     JSON_TEXT("token", operation->token), JSON_INT("generation", operation->generation),
                     JSON_INT("attempt", operation->attempt), JSON_INT("power_on", operation->power_on)) ||
           set_text(entry, "inputs", operation->inputs) || set_text(entry, "outputs", operation->outputs);
}

static void write_enter(const struct trace *trace, const struct invocation *invocation,
                        const struct memories_call *call)
{
    AUTO_JSON json_object *line = line_new(trace, call, "enter");
    int failed = json_set_string(line, "deployment", call->environment->deployment) ||
                 (invocation->request && set_text(line, "request", invocation->request));
    if (!failed && invocation->operations) {
        json_object *operations = json_object_new_array();
        failed = json_set(line, "operations", operations);
        for (size_t i = 0; !failed && i < invocation->count; i++)
            failed = add_operation(operations, invocation->operations[i]);
    }
    if (!failed)
        write_line(trace, call, line);
}

static int set_error(json_object *line, const memories_error *error)
{
    AUTO_JSON json_object *json = error ? error_to_json(error) : NULL;
    return error && !json ? MEMORIES_NO_MEMORY : set_redacted(line, "error", json);
}

static int add_answer(json_object *list, const char *key, const struct operation_answer *answer)
{
    json_object *entry = json_add_new_object(list);
    bool has_state = answer->answered && !answer->error;
    return json_fill(entry, JSON_TEXT("key", key), JSON_TEXT("state", has_state ? state_name(answer->state) : NULL),
                     JSON_INT("poll_after_ms", answer->poll_after_ms)) ||
           set_redacted(entry, "outputs", answer->outputs) || set_error(entry, answer->error);
}

static void write_leave(const struct trace *trace, const struct invocation *invocation, struct memories_call *call,
                        int32_t code, int64_t duration_us)
{
    AUTO_JSON json_object *line = line_new(trace, call, "leave");
    int failed = !line || json_set_int(line, "duration_us", duration_us) ||
                 json_set_string(line, "code", memories_code_name(code));
    pthread_mutex_lock(&call->lock);
    if (!failed && invocation->operations) {
        json_object *answers = json_object_new_array();
        failed = json_set(line, "answers", answers);
        for (size_t i = 0; !failed && i < invocation->count; i++)
            failed = add_answer(answers, invocation->operations[i]->key, &call->answers[i]);
    } else if (!failed) {
        failed = set_redacted(line, "result", call->result);
    }
    failed = failed || set_error(line, call->defect ? call->defect : call->failure);
    pthread_mutex_unlock(&call->lock);
    if (!failed)
        write_line(trace, call, line);
}

static int32_t trace_call(struct decorator *decorator, const struct invocation *invocation, struct memories_call *call)
{
    struct trace *trace = (struct trace *)decorator;
    struct invocation inner = *invocation;
    if (invocation->shape == INVOCATION_INIT)
        inner.host = traced_host(trace, invocation->host);
    json_each_string(call->environment->hidden, secret)
        remember_secret(secret, 1);
    write_enter(trace, invocation, call);
    int64_t began_us = clock_monotonic_us();
    int32_t code = decorator_pass(decorator, &inner, call);
    write_leave(trace, invocation, call, code, clock_monotonic_us() - began_us);
    return code;
}

static struct decorator *make_trace(const struct plugin *plugin, void *data, memories_error **error)
{
    if (trace_of(plugin)) {
        error_set(error, MEMORIES_CONFLICT, "%s %s is already traced", plugin_kind_name(plugin->kind), plugin->name);
        return NULL;
    }
    struct trace *trace = calloc(1, sizeof *trace);
    if (!trace || !(trace->plugin = text_format("%s-%s", plugin_kind_name(plugin->kind), plugin->name))) {
        free(trace);
        return error_null(error);
    }
    trace->decorator.call = trace_call;
    trace->fd = (int)(intptr_t)data;
    return &trace->decorator;
}

int trace_plugin(const char *name, int fd, memories_error **error)
{
    return loader_decorate(name, make_trace, (void *)(intptr_t)fd, error);
}
