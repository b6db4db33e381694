/* error.c - error objects: creates them, chains them, and shows them */
#include "core/base/error.h"

#include <errno.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/utf8.h"
#include "common/base/variadic.h"
#include "core/base/holder.h"
#include "core/base/json.h"

/* Used when there is no memory for an error object; never freed. */
static memories_error out_of_memory = { .code = MEMORIES_NO_MEMORY };

static memories_error *error_new(int code)
{
    memories_error *error = calloc(1, sizeof *error);
    if (!error)
        return &out_of_memory;
    error->code = code;
    return error;
}

/* The texts of an error are UTF-8, also if they quote a program or name a file. */
PRINTF_LIKE(1, 0)
static char *format_part(const char *format, va_list arguments)
{
    AUTO_FREE char *text = text_vformat(format, arguments);
    return utf8_repair(text);
}

/* Does what error_set does. Returns false if it created no error, or one that can have no cause. */
PRINTF_LIKE(3, 0)
static bool set_message(memories_error **error, int code, const char *format, va_list arguments)
{
    if (!error || *error)
        return false;
    *error = error_new(code);
    if (*error == &out_of_memory)
        return false;
    (*error)->message = format_part(format, arguments);
    return true;
}

int error_set(memories_error **error, int code, const char *format, ...)
{
    VARIADIC_CALL(format, set_message, error, code);
    return code;
}

int error_with_hint(memories_error **error, int code, const char *hint, const char *format, ...)
{
    VARIADIC_CALL(format, set_message, error, code);
    error_hint(error, "%s", hint);
    return code;
}

static int code_of_errno(int number)
{
    switch (number) {
    case ENOENT:
        return MEMORIES_NOT_FOUND;
    case EACCES:
    case EPERM:
        return MEMORIES_DENIED;
    case ENOMEM:
        return MEMORIES_NO_MEMORY;
    default:
        return MEMORIES_FAILED;
    }
}

int error_set_errno(memories_error **error, int number, const char *format, ...)
{
    int code = code_of_errno(number);
    if (VARIADIC_RESULT(format, set_message, error, code))
        error_cause(error, "%s", strerror(number));
    return code;
}

int error_no_memory(memories_error **error)
{
    if (error && !*error)
        *error = &out_of_memory;
    return MEMORIES_NO_MEMORY;
}

bool error_is_open(memories_error **error)
{
    return error && *error && *error != &out_of_memory;
}

void *error_null(memories_error **error)
{
    error_no_memory(error);
    return NULL;
}

PRINTF_LIKE(3, 0)
static void add_part(memories_error **error, size_t offset, const char *format, va_list arguments)
{
    if (!error_is_open(error))
        return;
    char **part = (char **)((char *)*error + offset);
    if (!*part)
        *part = format_part(format, arguments);
}

#define DEFINE_PART(name)                                                              \
    void error_##name(memories_error **error, const char *format, ...)                 \
    {                                                                                  \
        VARIADIC_CALL(format, add_part, error, offsetof(struct memories_error, name)); \
    }
DEFINE_PART(where)
DEFINE_PART(cause)
DEFINE_PART(hint)
DEFINE_PART(output)

void error_deployment_hint(memories_error **error, const char *format, ...)
{
    if (!error_is_open(error) || (*error)->hint)
        return;
    VARIADIC_CALL(format, add_part, error, offsetof(struct memories_error, hint));
    (*error)->hint_needs_deployment = true;
}

void error_deployment(memories_error **error, const char *id)
{
    if (error_is_open(error) && !(*error)->deployment_id)
        (*error)->deployment_id = strdup(id);
}

void error_from_converge(memories_error **error, bool is_unhealthy)
{
    if (error_is_open(error)) {
        (*error)->is_from_converge = true;
        (*error)->is_unhealthy = is_unhealthy;
    }
}

void error_holder(memories_error **error, json_object *holder)
{
    if (error_is_open(error) && !(*error)->holder)
        (*error)->holder = holder;
    else
        json_object_put(holder);
}

static bool says_the_same(const memories_error *one, const memories_error *other)
{
    return text_is_same(one->message, other->message) && text_is_same(one->where, other->where) &&
           text_is_same(one->cause, other->cause);
}

void error_chain(memories_error **error, memories_error *more)
{
    if (!more)
        return;
    if (!error || *error == &out_of_memory || more == &out_of_memory) {
        error_move(error, more);
        return;
    }
    memories_error **last = error;
    for (; *last; last = &(*last)->next)
        if (says_the_same(*last, more)) {
            memories_error_free(more);
            return;
        }
    *last = more;
}

int error_move(memories_error **error, memories_error *from)
{
    int code = memories_error_code(from);
    if (error && !*error)
        *error = from;
    else
        memories_error_free(from);
    return code;
}

static char *copy_or_null(const char *string)
{
    return string && *string ? utf8_repair(string) : NULL;
}

memories_error *error_from_detail(const struct memories_error_detail *detail)
{
    memories_error *error = error_new(detail->code < 0 ? detail->code : MEMORIES_INTERNAL);
    if (error == &out_of_memory)
        return error;
    error->http_status = detail->http_status;
    error->retry_after_ms = detail->retry_after_ms;
    error->effect = MEMORIES_HAS(detail, memories_error_detail, effect) ? detail->effect : MEMORIES_EFFECT_NONE;
    error->message = copy_or_null(detail->message);
    error->where = copy_or_null(detail->where);
    error->cause = copy_or_null(detail->cause);
    error->request_id = copy_or_null(detail->request_id);
    error->hint = copy_or_null(detail->hint);
    return error;
}

char *error_reason(const memories_error *error)
{
    const char *cause = memories_error_cause(error);
    return text_format("%s%s%s", memories_error_message(error), cause ? ": " : "", cause ? cause : "");
}

memories_error *error_copy(const memories_error *error)
{
    if (error == &out_of_memory)
        return &out_of_memory;
    memories_error *copy = error_new(error->code);
    if (copy == &out_of_memory)
        return copy;
    copy->http_status = error->http_status;
    copy->retry_after_ms = error->retry_after_ms;
    copy->effect = error->effect;
    copy->message = copy_or_null(error->message);
    copy->where = copy_or_null(error->where);
    copy->cause = copy_or_null(error->cause);
    copy->request_id = copy_or_null(error->request_id);
    copy->hint = copy_or_null(error->hint);
    copy->hint_needs_deployment = error->hint_needs_deployment;
    copy->needs_heal = error->needs_heal;
    copy->is_from_converge = error->is_from_converge;
    copy->is_from_wait = error->is_from_wait;
    copy->is_unhealthy = error->is_unhealthy;
    copy->is_defect = error->is_defect;
    copy->hint_names_author = error->hint_names_author;
    copy->output = copy_or_null(error->output);
    copy->deployment_id = copy_or_null(error->deployment_id);
    copy->holder = error->holder ? json_copy(error->holder) : NULL;
    return copy;
}

void memories_error_free(memories_error *error)
{
    while (error && error != &out_of_memory) {
        memories_error *next = error->next;
        free(error->message);
        free(error->where);
        free(error->cause);
        free(error->request_id);
        free(error->hint);
        free(error->output);
        free(error->deployment_id);
        json_object_put(error->holder);
        free(error);
        error = next;
    }
}

int memories_error_code(const memories_error *error)
{
    return error ? error->code : 0;
}

const char *memories_error_message(const memories_error *error)
{
    if (!error)
        return "no error";
    return error->message ? error->message : error->code == MEMORIES_NO_MEMORY ? "out of memory" : "failed";
}

const char *memories_error_where(const memories_error *error)
{
    return error ? error->where : NULL;
}

const char *memories_error_cause(const memories_error *error)
{
    return error ? error->cause : NULL;
}

const char *memories_error_request_id(const memories_error *error)
{
    return error ? error->request_id : NULL;
}

const char *memories_error_hint(const memories_error *error)
{
    return error ? error->hint : NULL;
}

const char *memories_error_output(const memories_error *error)
{
    return error ? error->output : NULL;
}

int memories_error_http_status(const memories_error *error)
{
    return error ? error->http_status : 0;
}

int memories_error_retryable(const memories_error *error)
{
    int code = memories_error_code(error);
    return code == MEMORIES_THROTTLED || code == MEMORIES_TRANSIENT || code == MEMORIES_TIMEOUT ||
           code == MEMORIES_BUSY || code == MEMORIES_CAPACITY;
}

const char *memories_error_deployment_id(const memories_error *error)
{
    return error ? error->deployment_id : NULL;
}

int memories_error_holder(const memories_error *error, struct memories_holder *holder)
{
    return holder_read(error ? error->holder : NULL, holder);
}

const memories_error *memories_error_next(const memories_error *error)
{
    return error ? error->next : NULL;
}

const char *memories_code_name(int code)
{
    static const char *const names[] = { "ok",       "failed",      "invalid",   "not-found", "busy",      "cancelled",
                                         "conflict", "denied",      "quota",     "capacity",  "throttled", "transient",
                                         "timeout",  "unsupported", "no-memory", "internal" };
    return code <= 0 && -code < (int)ARRAY_COUNT(names) ? names[-code] : "unknown";
}

char *memories_error_text(const memories_error *error)
{
    struct buffer text = { 0 };
    for (const memories_error *one = error; one; one = one->next) {
        if (one != error)
            buffer_add(&text, "\n");
        if (one->where)
            buffer_printf(&text, "%s: ", one->where);
        buffer_add(&text, memories_error_message(one));
        if (one->cause)
            buffer_printf(&text, ": %s", one->cause);
        if (one->http_status)
            buffer_printf(&text, " (HTTP %d)", one->http_status);
        if (one->request_id)
            buffer_printf(&text, " (request id %s)", one->request_id);
        if (one->output)
            buffer_printf(&text, "\n%s", one->output);
        if (one->hint)
            buffer_printf(&text, "\n  %s", one->hint);
    }
    return buffer_take(&text);
}

json_object *error_to_json(const memories_error *error)
{
    AUTO_JSON json_object *json =
        json_build(JSON_TEXT("code", memories_code_name(error->code)),
                   JSON_TEXT("message", memories_error_message(error)), JSON_OPTIONAL_TEXT("where", error->where),
                   JSON_OPTIONAL_TEXT("cause", error->cause), JSON_OPTIONAL_TEXT("request_id", error->request_id),
                   JSON_OPTIONAL_TEXT("hint", error->hint), JSON_OPTIONAL_TEXT("deployment_id", error->deployment_id));
    if ((error->holder && json_set(json, "holder", json_copy(error->holder))) ||
        (error->http_status && json_set_int(json, "http_status", error->http_status)) ||
        json_set_bool(json, "retryable", memories_error_retryable(error)))
        return NULL;
    return STEAL(json);
}

/* For the caller of the library, who may see everything. */
static json_object *whole_json(const memories_error *error)
{
    AUTO_JSON json_object *json = error_to_json(error);
    return json && (!error->output || !json_set_string(json, "output", error->output)) ? STEAL(json) : NULL;
}

char *memories_error_json(const memories_error *error)
{
    AUTO_JSON json_object *json = error ? whole_json(error) : json_object_new_object();
    if (!json)
        return NULL;
    for (const memories_error *one = error ? error->next : NULL; one; one = one->next)
        json_add(json_ensure_array(json, "others"), whole_json(one));
    return json_text(json);
}

void memories_free(void *pointer)
{
    free(pointer);
}
