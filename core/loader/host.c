/* host.c - the services that plugins get from the core: the functions of struct memories_host */
#include <stdlib.h>
#include <string.h>

#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/true_clock.h"
#include "core/http/http.h"
#include "core/loader/admission.h"
#include "core/loader/call_object.h"
#include "core/loader/name.h"
#include "core/loader/run.h"

/* The largest document that a plugin may return. */
#define DOCUMENT_BYTES_MAX (64u << 20)

/* The sizes of the structs in ABI 1.0: plugins may not hand in smaller ones. */
#define ERROR_DETAIL_BYTES_1_0 END_OF(memories_error_detail, hint)
#define HTTP_REQUEST_BYTES_1_0 END_OF(memories_http_request, unix_socket)

/* Memory that a call has been given. The newest is first. */
struct call_memory {
    struct call_memory *next;
    size_t bytes;
    struct http_responses responses; /* none, but where answers are given */
    max_align_t content[];
};

static void free_memory(struct call_memory *memory)
{
    while (memory) {
        struct call_memory *next = memory->next;
        http_responses_free(&memory->responses);
        explicit_bzero(memory->content, memory->bytes);
        free(memory);
        memory = next;
    }
}

void call_object_clear(struct memories_call *call)
{
    free_memory(call->memory);
    memories_error_free(call->failure);
    memories_error_free(call->defect);
    json_object_put(call->result);
    json_object_put(call->secrets);
    json_object_put(call->nodes);
    json_object_put(call->planned);
    pthread_mutex_destroy(&call->lock);
}

/* ---- Memory, log, clocks ----------------------------------------------------------------------------------------- */

static struct call_memory *memory_new(size_t bytes)
{
    struct call_memory *memory =
        bytes > SIZE_MAX - sizeof(struct call_memory) ? NULL : calloc(1, sizeof *memory + bytes);
    if (memory)
        memory->bytes = bytes;
    return memory;
}

static void keep_memory(struct memories_call *call, struct call_memory *memory)
{
    LOCK_SCOPE(&call->lock);
    memory->next = call->memory;
    call->memory = memory;
}

void *call_allocate(void *call, size_t bytes)
{
    struct call_memory *memory = memory_new(bytes);
    if (!memory)
        return NULL;
    keep_memory(call, memory);
    return memory->content;
}

static void *host_allocate(struct memories_call *call, size_t bytes)
{
    return call_allocate(call, bytes);
}

static void host_release(struct memories_call *call, const void *first)
{
    pthread_mutex_lock(&call->lock);
    struct call_memory *newest = call->memory, *last = newest;
    while (last && last->content != first)
        last = last->next;
    if (last)
        call->memory = STEAL(last->next);
    pthread_mutex_unlock(&call->lock);
    if (last)
        free_memory(newest);
    else
        call_defect(call, "released memory that was not allocated with host->allocate");
}

static void host_log(struct memories_call *call, int32_t level, const char *text)
{
    const struct call_environment *environment = call->environment;
    if (environment->on_log && text)
        environment->on_log(call->plugin->name, level, text, environment->user_data);
}

static int32_t host_cancelled(struct memories_call *call)
{
    if (call_is_cancelled(call))
        return true;
    if (!call->expires_ms || clock_monotonic_ms() < call->expires_ms)
        return false;

    memories_error *error = NULL;
    error_set(&error, MEMORIES_TIMEOUT,
              "the time limit has passed, and %s is still running its callback \"%s\"",
              call->plugin->path, call->slot);
    call_report(call, error);
    return true;
}

static int64_t host_now_ms(struct memories_call *call)
{
    return clock_now_ms();
}

static int64_t host_monotonic_ms(struct memories_call *call)
{
    return clock_monotonic_ms();
}

/* ---- Errors ------------------------------------------------------------------------------------------------------ */

/* Converts the plugin's error to one of the core. NULL if the plugin has broken a rule, which is noted. */
static memories_error *take_detail(struct memories_call *call, const struct memories_error_detail *detail)
{
    if (!detail || detail->size < ERROR_DETAIL_BYTES_1_0) {
        call_defect(call, "reported an error without a complete struct memories_error_detail");
        return NULL;
    }
    if (detail->code >= 0 || detail->code < MEMORIES_INTERNAL) {
        call_defect(call, "reported an error with code %d, which is not an error code of memories/plugin.h (message: %s)",
                    detail->code, detail->message ? detail->message : "none");
        return NULL;
    }
    memories_error *error = error_from_detail(detail);
    /* The host process of a plugin reports a defect as an internal error in the plugin's file. */
    if (detail->code == MEMORIES_INTERNAL && detail->where && text_equals(call->plugin->path, detail->where))
        ERROR_MARK(&error, is_defect);
    /* For a program, the cause of such an error is its traceback, which must not be recorded. */
    if (error->is_defect && plugin_is_program(call->plugin->path))
        error->output = STEAL(error->cause);
    if (error && call->environment->filter_error)
        call->environment->filter_error(call->environment->session, error);
    const char *hint = memories_error_hint(error), *deployment = call->environment->deployment;
    if (hint && deployment && strstr(hint, deployment))
        error->hint_needs_deployment = true;
    return error;
}

int32_t call_report(struct memories_call *call, memories_error *error)
{
    LOCK_SCOPE(&call->lock);
    return error_move(&call->failure, error);
}

static int32_t host_fail(struct memories_call *call, const struct memories_error_detail *detail)
{
    memories_error *error = take_detail(call, detail);
    return error ? call_report(call, error) : MEMORIES_INTERNAL;
}

/* ---- Secrets and HTTP -------------------------------------------------------------------------------------------- */

static const char *host_secret(struct memories_call *call, const char *reference, size_t *bytes)
{
    struct secrets *secrets = call->environment->secrets;
    memories_error *error = NULL;
    if (!reference) {
        call_defect(call, "requested a secret without specifying its name");
        return NULL;
    }
    if (!secrets) {
        error_set(&error, MEMORIES_NOT_FOUND, "there is no secret %s: this plugin call does not belong to a deployment",
                  reference);
        call_report(call, error);
        return NULL;
    }
    const char *text = call->environment->get_secret(secrets, reference, bytes, &error);
    LOCK_SCOPE(&call->lock);
    if (text)
        run_remember_secret(call, text);
    else
        error_move(&call->failure, error);
    return text;
}

static int deployment_identity(struct memories_call *call, struct http_identity *identity, memories_error **error)
{
    const struct call_environment *environment = call->environment;
    struct secrets *secrets = environment->secrets;
    size_t bytes;
    if (!secrets)
        return error_set(error, MEMORIES_NOT_FOUND,
                         "there is no TLS identity \"deployment\": this plugin call does not belong to a deployment");
    identity->ca_certificate = environment->get_secret(secrets, "secret:ca/certificate", &bytes, error);
    identity->certificate =
        identity->ca_certificate ? environment->get_secret(secrets, "secret:client/certificate", &bytes, error) : NULL;
    identity->key = identity->certificate ? environment->get_secret(secrets, "secret:client/key", &bytes, error) : NULL;
    return identity->key ? 0 : MEMORIES_NOT_FOUND;
}

/* Requests that are under way when the caller's time limit ends, and the last look after it, get this much more
 * together. One that is later still gets the least. */
#define GRACE_MS 5000
#define REQUEST_MS_LEAST 1000

int64_t call_deadline_ms(const struct memories_call *call)
{
    int64_t end_ms = call->environment->deadline_ms + GRACE_MS, least_ms = clock_monotonic_ms() + REQUEST_MS_LEAST;
    return !call->environment->deadline_ms ? 0 : end_ms > least_ms ? end_ms : least_ms;
}

/* The time limit of a transfer in pieces is for its pauses, so it stays. */
static void fit_time_limit(const struct memories_call *call, struct memories_http_request *request)
{
    if (!call->environment->deadline_ms || request->on_body || request->next_body)
        return;
    int64_t now_ms = clock_monotonic_ms(), most_ms = call_deadline_ms(call) - now_ms;
    if (most_ms < (request->timeout_ms ? request->timeout_ms : HTTP_TIMEOUT_MS))
        request->timeout_ms = (uint32_t)most_ms;
}

/* Copies a request into the core's own struct. The plugin's struct may be larger or smaller. */
static int32_t take_request(struct memories_call *call, size_t index, const struct memories_http_request *request,
                            struct memories_http_request *copy)
{
    const char *rule = NULL;
    if (!request || request->size < HTTP_REQUEST_BYTES_1_0)
        rule = "a complete struct memories_http_request";
    else if (!request->method || !request->url)
        rule = "method and URL";
    else if (request->identity && strcmp(request->identity, "deployment"))
        rule = "a TLS identity that is defined in plugin.h";
    if (rule) {
        call_defect(call, "sent HTTP request %zu without %s", index, rule);
        return MEMORIES_INTERNAL;
    }
    memcpy(copy, request, request->size < sizeof *copy ? request->size : sizeof *copy);
    copy->size = sizeof *copy;
    fit_time_limit(call, copy);
    return 0;
}

static int32_t send_requests(struct memories_call *call, const struct memories_http_request *const *requests,
                             size_t count, bool identified, struct http_responses *responses, memories_error **error)
{
    const struct call_environment *environment = call->environment;
    struct http_identity identity = { 0 };
    int failed = identified ? deployment_identity(call, &identity, error) : 0;
    if (failed || (failed = call_check_lease(environment, error)))
        return failed;
    if (!environment->http)
        return error_set(error, MEMORIES_UNSUPPORTED, "the plugin callback %s may not use HTTP", call->slot);
    /* The router asks the provider, which may allow only one call at a time. */
    struct http_router *router = call->plugin->kind == MEMORIES_PLUGIN_PROVIDER ? NULL : environment->router;
    return http_send(environment->http, router, requests, count, identified ? &identity : NULL, environment->cancel,
                     responses, error);
}

/* Learns the time from answers to providers, because these come from the cloud itself. Topologies speak with nodes,
 * whose clocks may be wrong. */
static void learn_time(struct memories_call *call, const struct memories_http_request *request,
                       const struct memories_http_response *response)
{
    int64_t date_ms = call->plugin->kind == MEMORIES_PLUGIN_PROVIDER && !request->identity ? http_date_ms(request, response) : 0;
    enum clock_lesson lesson = date_ms ? clock_learn(date_ms) : CLOCK_AGREES;
    if (lesson == CLOCK_AGREES)
        return;
    AUTO_FREE char *text = text_format(
        "the clocks differ: the time is %s on this machine and %s at provider %s%s", CLOCK_TEXT(clock_now_ms(), false),
        CLOCK_TEXT(date_ms, false), call->plugin->name,
        lesson == CLOCK_LEARNT ? "; certificates are dated by the provider's clock, so correct this machine's "
                                 "clock"
                               : "; the difference is too large to trust the provider's clock, so check which "
                                 "clock is wrong");
    host_log(call, MEMORIES_LOG_WARNING, text);
}

int32_t call_report_no_memory(struct memories_call *call)
{
    memories_error *error = NULL;
    error_no_memory(&error);
    return call_report(call, error);
}

static int32_t host_http(struct memories_call *call, const struct memories_http_request *const *requests, size_t count,
                         const struct memories_http_response **responses)
{
    AUTO_FREE struct memories_http_request *copies = calloc(count + 1, sizeof *copies);
    AUTO_FREE const struct memories_http_request **taken = calloc(count + 1, sizeof *taken);
    if (!copies || !taken)
        return call_report_no_memory(call);
    bool identified = false;
    for (size_t i = 0; i < count; i++) {
        int32_t code = take_request(call, i, requests[i], &copies[i]);
        if (code)
            return code;
        taken[i] = &copies[i];
        identified = identified || copies[i].identity;
    }
    memories_error *error = NULL;
    struct call_memory *kept = memory_new(0);
    if (!kept)
        return call_report_no_memory(call);
    int64_t began_ms = clock_monotonic_ms();
    if (send_requests(call, taken, count, identified, &kept->responses, &error)) {
        free(kept);
        return call_report(call, error);
    }
    keep_memory(call, kept);
    admission_explain(call->environment->admission, taken, kept->responses.items, count);
    for (size_t i = 0; i < count; i++) {
        responses[i] = &kept->responses.items[i];
        learn_time(call, taken[i], responses[i]);
        if (call->observer)
            call->observer->on_exchange(call->observer, call, taken[i], responses[i], began_ms);
    }
    return 0;
}

/* ---- Results ----------------------------------------------------------------------------------------------------- */

/* Parses a plugin's document. NULL: *defect says what the plugin did wrong, or is NULL if memory ran out. */
static json_object *take_document(const char *text, memories_error **defect)
{
    if (!text) {
        error_set(defect, MEMORIES_INVALID, "no text");
        return NULL;
    }
    if (strnlen(text, DOCUMENT_BYTES_MAX + 1) > DOCUMENT_BYTES_MAX) {
        error_set(defect, MEMORIES_INVALID, "the document is larger than %u bytes", DOCUMENT_BYTES_MAX);
        return NULL;
    }
    AUTO_JSON json_object *document = json_parse(text, "it", defect);
    if (document && json_object_is_type(document, json_type_object))
        return STEAL(document);
    error_set(defect, MEMORIES_INVALID, "the document is not a JSON object");
    return NULL;
}

static int32_t host_result(struct memories_call *call, const char *json)
{
    AUTO_ERROR memories_error *reason = NULL;
    json_object *document = take_document(json, &reason);
    if (!document) {
        call_defect(call, "returned an invalid result: %s", memories_error_message(reason));
        return MEMORIES_INVALID;
    }
    LOCK_SCOPE(&call->lock);
    json_replace(&call->result, document);
    return 0;
}

static int32_t host_stream(struct memories_call *call, const char *node, const char *bytes, size_t count)
{
    const struct call_environment *environment = call->environment;
    if (!environment->on_stream || call_is_cancelled(call))
        return 1;
    return environment->on_stream(node, bytes, count, environment->user_data);
}

/* Keeps an answer. It replaces an earlier one for the same operation. */
static int32_t answer(struct memories_call *call, size_t index, const struct operation_answer *answer)
{
    LOCK_SCOPE(&call->lock);
    operation_answer_clear(&call->answers[index]);
    call->answers[index] = *answer;
    call->answers[index].answered = true;
    return 0;
}

static bool in_batch(struct memories_call *call, size_t index)
{
    if (index < call->count)
        return true;
    call_defect(call, "returned a result for operation %zu, but the batch has only %zu operations", index, call->count);
    return false;
}

static int32_t answer_with_defect(struct memories_call *call, size_t index, memories_error *defect)
{
    answer(call, index, &(struct operation_answer){ .error = defect });
    return MEMORIES_INVALID;
}

static int32_t host_operation_result(struct memories_call *call, size_t index, uint32_t state, const char *outputs,
                                     uint32_t poll_after_ms)
{
    if (!in_batch(call, index))
        return MEMORIES_INVALID;
    const char *key = call->operations[index]->key;
    if (state > MEMORIES_STATE_UNKNOWN)
        return answer_with_defect(
            call, index, call_defect_error(call, "returned a result for %s with the unknown state %u", key, state));
    AUTO_ERROR memories_error *reason = NULL;
    json_object *document = outputs ? take_document(outputs, &reason) : NULL;
    if (outputs && !document)
        return answer_with_defect(
            call, index,
            call_defect_error(call, "returned invalid outputs for %s: %s", key, memories_error_message(reason)));
    return answer(call, index, &(struct operation_answer){
                                   .state = state, .poll_after_ms = poll_after_ms, .outputs = document });
}

static int32_t host_operation_failed(struct memories_call *call, size_t index,
                                     const struct memories_error_detail *detail)
{
    if (!in_batch(call, index))
        return MEMORIES_INVALID;
    memories_error *error = take_detail(call, detail);
    return error ? answer(call, index, &(struct operation_answer){ .error = error }) : MEMORIES_INVALID;
}

static void host_progress(struct memories_call *call, size_t index, const char *text)
{
    const struct call_environment *environment = call->environment;
    if (environment->on_progress && text && index < call->count)
        environment->on_progress(index, text, environment->user_data);
}

const struct memories_host *call_host(void)
{
    static const struct memories_host host = {
        .size = sizeof host,
        .abi_minor = MEMORIES_ABI_MINOR,
        .allocate = host_allocate,
        .log = host_log,
        .fail = host_fail,
        .cancelled = host_cancelled,
        .now_ms = host_now_ms,
        .monotonic_ms = host_monotonic_ms,
        .secret = host_secret,
        .http = host_http,
        .result = host_result,
        .stream = host_stream,
        .operation_result = host_operation_result,
        .operation_failed = host_operation_failed,
        .progress = host_progress,
        .release = host_release,
        .run = host_run,
    };
    return &host;
}
