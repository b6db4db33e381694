/* plugin.c - reports and results of a slot, see memories/kit/call.h */
#include "sdk/kit/plugin.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/json_strict.h"
#include "common/base/variadic.h"

#define REQUEST_DEPTH_MAX 64

const struct memories_host *plugin_host;

/* These variables are in the static TLS block. A block that is allocated at its first use may be freed by an ending
 * thread while LeakSanitizer reads it. */
#define OF_THREAD static thread_local __attribute__((tls_model("initial-exec")))
OF_THREAD bool lacks_memory;

/* A request that is sent together with the next batch; `request` is NULL if there is none. */
OF_THREAD struct {
    const struct memories_http_request *request;
    const struct memories_http_response **response;
} companion;

int32_t plugin_init(const struct memories_host *host, struct memories_call *call)
{
    plugin_host = host;
    return MEMORIES_OK;
}

void plugin_begin(void)
{
    lacks_memory = false;
    companion.request = NULL;
}

void *plugin_allocate(struct memories_call *call, size_t bytes)
{
    void *memory = plugin_host->allocate(call, bytes);
    lacks_memory |= !memory;
    return memory;
}

const void *plugin_round_begin(struct memories_call *call)
{
    return MEMORIES_HAS(plugin_host, memories_host, release) ? plugin_allocate(call, 0) : NULL;
}

void plugin_round_end(struct memories_call *call, const void *round)
{
    if (round)
        plugin_host->release(call, round);
}

bool plugin_lacks_memory(void)
{
    return lacks_memory;
}

static int32_t send_with_companion(struct memories_call *call, const struct memories_http_request *const *requests,
                                   size_t count, const struct memories_http_response **responses)
{
    const struct memories_http_request **all = plugin_allocate(call, (count + 1) * sizeof *all);
    const struct memories_http_response **answers = plugin_allocate(call, (count + 1) * sizeof *answers);
    if (!all || !answers)
        return plugin_no_memory(call);
    for (size_t i = 0; i < count; i++)
        all[i] = requests[i];
    all[count] = companion.request;
    companion.request = NULL;
    int32_t code = plugin_host->http(call, all, count + 1, answers);
    for (size_t i = 0; !code && i < count; i++)
        responses[i] = answers[i];
    if (!code)
        *companion.response = answers[count];
    return code;
}

int32_t plugin_http(struct memories_call *call, const struct memories_http_request *const *requests, size_t count,
                    const struct memories_http_response **responses)
{
    if (lacks_memory)
        return plugin_no_memory(call);
    return companion.request ? send_with_companion(call, requests, count, responses)
                             : plugin_host->http(call, requests, count, responses);
}

void plugin_http_along(const struct memories_http_request *request, const struct memories_http_response **response)
{
    companion.request = request;
    companion.response = response;
}

static char *format_arguments(struct memories_call *call, const char *format, va_list arguments) PRINTF_LIKE(2, 0);
static char *format_arguments(struct memories_call *call, const char *format, va_list arguments)
{
    va_list measured;
    va_copy(measured, arguments);
    int length = vsnprintf(NULL, 0, format, measured);
    va_end(measured);
    char *text = length < 0 ? NULL : plugin_allocate(call, (size_t)length + 1);
    if (text)
        vsnprintf(text, (size_t)length + 1, format, arguments);
    return text;
}

char *plugin_format(struct memories_call *call, const char *format, ...)
{
    return VARIADIC_RESULT(format, format_arguments, call);
}

char *plugin_copy(struct memories_call *call, const char *text)
{
    return text ? plugin_format(call, "%s", text) : NULL;
}

static struct memories_error_detail make_detail(int32_t code, const char *where, const char *hint)
{
    return (struct memories_error_detail){
        .size = sizeof(struct memories_error_detail),
        .code = code,
        .where = where,
        .hint = hint,
    };
}

/* A report whose message can't be made for want of memory is still a report: of that. */
static void set_message(struct memories_call *call, struct memories_error_detail *detail, const char *format,
                        va_list arguments) PRINTF_LIKE(3, 0);
static void set_message(struct memories_call *call, struct memories_error_detail *detail, const char *format,
                        va_list arguments)
{
    detail->message = format_arguments(call, format, arguments);
    if (detail->message && !lacks_memory)
        return;
    *detail = make_detail(MEMORIES_NO_MEMORY, NULL, NULL);
    detail->message = "out of memory";
}

static struct memories_error_detail make_errno_detail(int number, const char *where, const char *hint)
{
    int32_t code = number == ENOMEM                      ? MEMORIES_NO_MEMORY
                   : number == EACCES || number == EPERM ? MEMORIES_DENIED
                                                         : MEMORIES_FAILED;
    struct memories_error_detail detail = make_detail(code, where, hint);
    /* strerror would use a buffer that all threads share. */
    detail.cause = strerrordesc_np(number);
    return detail;
}

int32_t plugin_fail(struct memories_call *call, int32_t code, const char *where, const char *hint, const char *format,
                    ...)
{
    struct memories_error_detail detail = make_detail(code, where, hint);
    VARIADIC_CALL(format, set_message, call, &detail);
    return plugin_host->fail(call, &detail);
}

int32_t plugin_fail_errno(struct memories_call *call, int number, const char *where, const char *hint,
                          const char *format, ...)
{
    struct memories_error_detail detail = make_errno_detail(number, where, hint);
    VARIADIC_CALL(format, set_message, call, &detail);
    return plugin_host->fail(call, &detail);
}

int32_t plugin_no_memory(struct memories_call *call)
{
    return plugin_fail(call, MEMORIES_NO_MEMORY, NULL, NULL, "out of memory");
}

int32_t plugin_operation_fail(struct memories_call *call, size_t index, int32_t code, const char *where,
                              const char *hint, const char *format, ...)
{
    struct memories_error_detail detail = make_detail(code, where, hint);
    VARIADIC_CALL(format, set_message, call, &detail);
    return plugin_host->operation_failed(call, index, &detail);
}

int32_t plugin_operation_fail_errno(struct memories_call *call, size_t index, int number, const char *where,
                                    const char *hint, const char *format, ...)
{
    struct memories_error_detail detail = make_errno_detail(number, where, hint);
    VARIADIC_CALL(format, set_message, call, &detail);
    return plugin_host->operation_failed(call, index, &detail);
}

void plugin_log(struct memories_call *call, int32_t level, const char *format, ...)
{
    const char *text = VARIADIC_RESULT(format, format_arguments, call);
    if (text)
        plugin_host->log(call, level, text);
}

json_object *plugin_parse(struct memories_call *call, const char *text, const char *name)
{
    plugin_begin();
    AUTO_JSON json_object *document = NULL;
    struct json_syntax_error syntax;
    int failed = json_parse_strict(text, REQUEST_DEPTH_MAX, &document, &syntax);
    int64_t version = json_get_int(document, "version", DOCUMENT_VERSION);
    if (failed == ENOMEM)
        plugin_no_memory(call);
    else if (failed)
        plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL, "the %s is not valid JSON: %s", name, syntax.reason);
    else if (!json_object_is_type(document, json_type_object))
        plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL, "the %s is not a JSON object", name);
    else if (version > DOCUMENT_VERSION)
        plugin_fail(call, MEMORIES_UNSUPPORTED, NULL, "use a newer version of this plugin",
                    "the %s has version %lld, but this plugin supports only versions up to %d", name,
                    (long long)version, DOCUMENT_VERSION);
    else
        return STEAL(document);
    return NULL;
}

int32_t plugin_result(struct memories_call *call, json_object *document)
{
    AUTO_JSON json_object *owned = document;
    AUTO_FREE char *text = owned && !lacks_memory ? json_write(owned, JSON_C_TO_STRING_PLAIN) : NULL;
    return text ? plugin_host->result(call, text) : plugin_no_memory(call);
}

int32_t plugin_operation_result(struct memories_call *call, size_t index, uint32_t state, json_object *outputs,
                                uint32_t poll_after_ms)
{
    AUTO_JSON json_object *owned = outputs;
    AUTO_FREE char *text = owned ? json_write(owned, JSON_C_TO_STRING_PLAIN) : NULL;
    if (owned && !text)
        return plugin_operation_fail(call, index, MEMORIES_NO_MEMORY, NULL, NULL, "out of memory");
    return plugin_host->operation_result(call, index, state, text, poll_after_ms);
}
