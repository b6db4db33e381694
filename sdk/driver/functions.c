/* functions.c - calls the author's functions, and holds back what they report, see driver.h */
#include "sdk/driver/driver.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct memories_host *real_host;
static struct memories_host own_host; /* the table that the kit and the author use */

/* What a function has reported. It is on the heap, because the function may end a round of the call's memory. */
struct report {
    struct memories_error_detail error; /* without its texts */
    json_object *texts;
};

/* Set while this thread is in one of the author's functions. */
static thread_local __attribute__((tls_model("initial-exec"))) struct report *current;

static int32_t hold_error(struct memories_call *call, const struct memories_error_detail *detail)
{
    if (!current)
        return real_host->fail(call, detail);

    current->error = (struct memories_error_detail){
        .size = sizeof current->error,
        .code = detail->code,
        .http_status = detail->http_status,
        .retry_after_ms = detail->retry_after_ms,
        .effect = MEMORIES_HAS(detail, memories_error_detail, effect) ? detail->effect : MEMORIES_EFFECT_NONE,
    };

    json_object *texts = current->texts;
    int failed = json_set_string(texts, "message", detail->message) || json_set_string(texts, "where", detail->where) ||
                 json_set_string(texts, "cause", detail->cause) || json_set_string(texts, "hint", detail->hint) ||
                 json_set_string(texts, "request_id", detail->request_id);
    return failed ? MEMORIES_NO_MEMORY : detail->code;
}

static int32_t hold_result(struct memories_call *call, const char *json)
{
    return current ? json_set_string(current->texts, "result", json) : real_host->result(call, json);
}

static struct memories_error_detail take_error(struct memories_call *call, const struct report *report)
{
    struct memories_error_detail error = report->error;
    error.message = plugin_copy(call, json_get_string(report->texts, "message"));
    error.where = plugin_copy(call, json_get_string(report->texts, "where"));
    error.cause = plugin_copy(call, json_get_string(report->texts, "cause"));
    error.hint = plugin_copy(call, json_get_string(report->texts, "hint"));
    error.request_id = plugin_copy(call, json_get_string(report->texts, "request_id"));
    return error;
}

int32_t functions_init(const struct memories_host *host, struct memories_call *call)
{
    real_host = host;
    size_t bytes = host->size < sizeof own_host ? host->size : sizeof own_host;
    memcpy(&own_host, host, bytes);
    own_host.size = (uint32_t)bytes;
    own_host.fail = hold_error;
    own_host.result = hold_result;
    plugin_init(&own_host, call);

    const struct memories_kit_driver *own = memories_kit_own_driver;
    if (own->description && own->create && own->list && own->destroy)
        return MEMORIES_OK;
    return plugin_fail(call, MEMORIES_INTERNAL, NULL, "see docs/sdk/drivers.md",
                       "a machine driver needs a description, and functions that create, list and delete machines");
}

int32_t functions_fail(struct memories_call *call, struct memories_error_detail *error, int32_t code, const char *hint,
                       const char *format, ...)
{
    char text[1024];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    *error = (struct memories_error_detail){
        .size = sizeof *error, .code = code, .message = plugin_copy(call, text), .hint = hint
    };
    if (!error->message) {
        error->code = MEMORIES_NO_MEMORY;
        error->message = "out of memory";
    }
    return error->code;
}

struct attempt functions_call(struct memories_call *call, struct driver *driver, const char *name,
                              memories_kit_driver_function *function, json_object *request)
{
    struct attempt attempt = { 0 };
    json_object *config = json_get(driver->ssh->request, "config");
    AUTO_JSON json_object *texts = json_object_new_object();
    if (!texts || json_set_new(request, "config", config ? json_copy(config) : json_object_new_object())) {
        functions_fail(call, &attempt.error, MEMORIES_NO_MEMORY, NULL, "out of memory");
        return attempt;
    }

    struct report report = { .texts = texts };
    current = &report;
    int32_t code = function(call, request);
    current = NULL;

    if (!code) {
        const char *result = json_get_string(texts, "result");
        attempt.result = plugin_copy(call, result);
        if (result && !attempt.result)
            functions_fail(call, &attempt.error, MEMORIES_NO_MEMORY, NULL, "out of memory");
        return attempt;
    }

    attempt.error = take_error(call, &report);
    if (code == MEMORIES_CANCELLED)
        functions_fail(call, &attempt.error, code, NULL, "stopped on request");
    else if (!attempt.error.message || !attempt.error.code)
        functions_fail(call, &attempt.error, code, "report this to the driver's author",
                       "the driver's function %s failed without reporting a reason", name);
    return attempt;
}

struct attempt functions_change(struct memories_call *call, struct driver *driver, const char *name,
                                memories_kit_driver_function *function, json_object *request)
{
    pthread_mutex_lock(&driver->lock);
    struct attempt attempt = functions_call(call, driver, name, function, request);
    free(driver->list);
    driver->list = NULL;
    pthread_mutex_unlock(&driver->lock);
    return attempt;
}

bool functions_is_refusal(const struct memories_error_detail *error)
{
    if (error->effect != MEMORIES_EFFECT_NONE)
        return error->effect == MEMORIES_EFFECT_REFUSED;

    switch (error->code) {
    case MEMORIES_INVALID:
    case MEMORIES_NOT_FOUND:
    case MEMORIES_CONFLICT:
    case MEMORIES_DENIED:
    case MEMORIES_QUOTA:
    case MEMORIES_CAPACITY:
    case MEMORIES_THROTTLED:
    case MEMORIES_UNSUPPORTED:
        return true;
    default:
        return false;
    }
}
