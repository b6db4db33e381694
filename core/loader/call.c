/* call.c - calls the slots of plugins, and checks what they return */
#include "core/loader/call.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/clock.h"
#include "common/base/json_strict.h"
#include "common/base/variadic.h"
#include "core/base/backoff.h"
#include "core/base/error.h"
#include "core/http/http.h"
#include "core/loader/call_object.h"
#include "core/loader/decorator.h"
#include "core/loader/name.h"
#include "core/loader/slot.h"

/* The only place where the core enters the code of a plugin after its query function. */
static int32_t invoke(const struct invocation *invocation, struct memories_call *call)
{
    switch (invocation->shape) {
    case INVOCATION_INIT:
        return invocation->slot.init(invocation->host, call);
    case INVOCATION_DESCRIBE:
        return invocation->slot.describe(call);
    case INVOCATION_DOCUMENT:
        return invocation->slot.document(call, invocation->request);
    case INVOCATION_INSTANCE_DOCUMENT:
        return invocation->slot.instance_document(invocation->instance, call, invocation->request);
    case INVOCATION_OPEN:
        return invocation->slot.open(call, invocation->request, invocation->opened);
    case INVOCATION_CLOSE:
        invocation->slot.close(invocation->instance);
        return 0;
    case INVOCATION_BATCH:
        return invocation->slot.batch(invocation->instance, call, invocation->operations, invocation->count);
    }
    return MEMORIES_INTERNAL;
}

/* Replaces *text by an escaped copy in the call's memory, if it needs one. False without memory. */
static bool escape_text(struct memories_call *call, const char **text)
{
    if (!json_needs_escaping(*text))
        return true;
    char *escaped = call_allocate(call, JSON_ESCAPED_BYTES(strlen(*text)));
    if (escaped)
        json_escape_non_ascii(*text, escaped);
    *text = escaped;
    return escaped != NULL;
}

/* The same for the documents of a batch. */
static bool escape_operations(struct memories_call *call, struct invocation *invocation)
{
    const struct memories_operation *const *given = invocation->operations;
    bool is_needed = false;
    for (size_t i = 0; !is_needed && i < invocation->count; i++)
        is_needed = json_needs_escaping(given[i]->inputs) || json_needs_escaping(given[i]->outputs);
    if (!is_needed)
        return true;
    struct memories_operation *copies = call_allocate(call, invocation->count * sizeof *copies);
    const struct memories_operation **pointers = call_allocate(call, invocation->count * sizeof *pointers);
    if (!copies || !pointers)
        return false;
    for (size_t i = 0; i < invocation->count; i++) {
        copies[i] = *given[i];
        pointers[i] = &copies[i];
        if (!escape_text(call, &copies[i].inputs) || !escape_text(call, &copies[i].outputs))
            return false;
    }
    invocation->operations = pointers;
    return true;
}

/* Compiled plugins hold their own copy of the kit, and that of 1.0.0 parses with JSON_TOKENER_STRICT (json_strict.h).
 * Escaping is the last step, so the store, digests and decorators see the text as it is. */
static int32_t invoke_escaped(const struct invocation *invocation, struct memories_call *call)
{
    struct invocation escaped = *invocation;
    if (!escape_text(call, &escaped.request) || !escape_operations(call, &escaped))
        return MEMORIES_NO_MEMORY;
    return invoke(&escaped, call);
}

static int32_t invoke_decorated(struct decorator *decorator, const struct invocation *invocation,
                                struct memories_call *call)
{
    return decorator ? decorator->call(decorator, invocation, call) : invoke_escaped(invocation, call);
}

int32_t decorator_pass(const struct decorator *decorator, const struct invocation *invocation,
                       struct memories_call *call)
{
    return invoke_decorated(decorator->inner, invocation, call);
}

static int32_t invoke_locked(const struct invocation *invocation, struct memories_call *call)
{
    pthread_mutex_t *lock = call->plugin->lock;
    if (lock)
        pthread_mutex_lock(lock);
    int32_t code = invoke_decorated(call->plugin->decorator, invocation, call);
    if (lock)
        pthread_mutex_unlock(lock);
    return code;
}

PRINTF_LIKE(2, 0)
static memories_error *defect_error(const struct memories_call *call, const char *format, va_list arguments)
{
    memories_error *error = NULL;
    AUTO_FREE char *text = text_vformat(format, arguments);
    error_set(&error, MEMORIES_INTERNAL, "the plugin %s %s is defective: slot %s %s", plugin_kind_name(call->plugin->kind),
              call->plugin->name, call->slot, text ? text : "broke a rule");
    error_where(&error, "%s", call->plugin->path ? call->plugin->path : call->plugin->name);
    error_hint(&error, "report this to the plugin's author%s%s; the configuration is not at fault",
               call->plugin->homepage ? ": " : "", call->plugin->homepage ? call->plugin->homepage : "");
    ERROR_MARK(&error, is_defect);
    ERROR_MARK(&error, hint_names_author);
    return error;
}

memories_error *call_defect_error(const struct memories_call *call, const char *format, ...)
{
    return VARIADIC_RESULT(format, defect_error, call);
}

void call_defect(struct memories_call *call, const char *format, ...)
{
    memories_error *error = VARIADIC_RESULT(format, defect_error, call);
    LOCK_SCOPE(&call->lock);
    error_move(&call->defect, error);
}

static bool is_stopping(const struct call_environment *environment)
{
    return environment->cancel && atomic_load(environment->cancel);
}

bool call_is_cancelled(const struct memories_call *call)
{
    return is_stopping(call->environment);
}

int call_check_lease(const struct call_environment *environment, memories_error **error)
{
    if (!environment->has_lost_lease || !environment->has_lost_lease(environment->session))
        return 0;
    return error_set(error, MEMORIES_CANCELLED,
                     "the operation on %s has stopped, because this process lost the deployment's lock",
                     environment->deployment);
}

/* The host reports this failure itself when it cuts a request short. A slot may well have gone on without the answer.
 */
static bool was_stopped(const struct memories_call *call)
{
    int code = memories_error_code(call->failure);
    if (code == MEMORIES_TIMEOUT)
        return call->expires_ms && clock_monotonic_ms() >= call->expires_ms;
    return code == MEMORIES_CANCELLED && is_stopping(call->environment);
}

/* Checks that the slot's return code fits the errors that it has reported. */
static void check_code(struct memories_call *call, int32_t code)
{
    if (code > 0)
        call_defect(call, "returned %d, expected 0 or a negative code", code);
    else if (code < MEMORIES_INTERNAL)
        call_defect(call, "returned %d, which is not an error code defined in memories/plugin.h", code);
    else if (!code && call->failure && !was_stopped(call))
        call_defect(call, "returned 0 after it reported a failure: %s", memories_error_message(call->failure));
    else if (code && !call->failure && code != MEMORIES_NO_MEMORY &&
             !(code == MEMORIES_CANCELLED && is_stopping(call->environment)))
        call_defect(call, "returned %d (%s) and didn't report why", code, memories_code_name(code));
}

/* The result of a call: 0, or the code of the error, which moves to *error. */
static int verdict(struct memories_call *call, int32_t code, memories_error **error)
{
    check_code(call, code);
    if (call->defect)
        return error_move(error, STEAL(call->defect));
    if (call->failure)
        return error_move(error, STEAL(call->failure));
    if (code == MEMORIES_NO_MEMORY)
        return error_no_memory(error);
    if (code)
        error_set(error, code, "the callback %s of %s %s was stopped on request", call->slot,
                  plugin_kind_name(call->plugin->kind), call->plugin->name);
    return code;
}

static const struct call_environment no_environment;

/* When a call is to end for the caller's time limit; 0: never. A call that begins after the limit, to clean up, gets
 * the same grace period. */
static int64_t expiry_ms(const struct plugin *plugin, const struct call_environment *environment, const char *slot)
{
    enum { GRACE_MS = 10000 };
    static const char *const transfers[] = { "backup", "restore", "objects", "logs", "service_logs", NULL };
    if (!environment || !environment->deadline_ms)
        return 0;

    bool may_finish = text_is_listed(slot, transfers) && !environment->limits_transfers;
    if (!plugin_is_program(plugin->path) && (environment->limits_only_requests || may_finish))
        return 0;

    int64_t now_ms = clock_monotonic_ms();
    return MAX(environment->deadline_ms, now_ms) + GRACE_MS;
}

/* Calls one slot. *result and answers may be NULL. */
static int run(const struct plugin *plugin, const struct call_environment *environment,
               const struct invocation *invocation, struct operation_answer *answers, json_object **result,
               memories_error **error)
{
    static atomic_uint_fast64_t calls;
    struct memories_call call = { .plugin = plugin,
                                  .environment = environment ? environment : &no_environment,
                                  .invocation = invocation,
                                  .slot = invocation->slot_name,
                                  .expires_ms = expiry_ms(plugin, environment, invocation->slot_name),
                                  .number = atomic_fetch_add(&calls, 1) + 1,
                                  .operations = invocation->operations,
                                  .answers = answers,
                                  .count = invocation->count,
                                  .lock = PTHREAD_MUTEX_INITIALIZER };
    int failed = call_check_lease(call.environment, error);
    if (failed)
        return failed;
    call.observer = plugin->kind == MEMORIES_PLUGIN_PROVIDER ? http_observer(call.environment->http) : NULL;
    int32_t code = invoke_locked(invocation, &call);
    if (call.observer)
        call.observer->on_return(call.observer, &call, code);
    failed = verdict(&call, code, error);
    if (result && (!failed || invocation->keeps_result))
        *result = STEAL(call.result);
    call_object_clear(&call);
    return failed;
}

static int missing_slot(const struct plugin *plugin, const char *slot_name, memories_error **error)
{
    return error_set(error, MEMORIES_UNSUPPORTED,
                     "%s %s does not support this operation: the plugin does not implement the callback \"%s\"",
                     plugin_kind_name(plugin->kind), plugin->name, slot_name);
}

static int run_with_request(const struct plugin *plugin, const struct call_environment *environment,
                            struct invocation *invocation, json_object *request, json_object **result,
                            memories_error **error)
{
    if (!invocation->slot.any)
        return missing_slot(plugin, invocation->slot_name, error);
    /* Not json_text: the name of a file has to arrive byte for byte, even if it is not UTF-8. */
    const char *written = json_object_to_json_string_ext(request, JSON_C_TO_STRING_NOSLASHESCAPE);
    AUTO_FREE char *text = written ? strdup(written) : NULL;
    if (!text)
        return error_no_memory(error);
    invocation->request = text;
    int failed = run(plugin, environment, invocation, NULL, result, error);
    if (!failed && result && *result && plugin->review)
        plugin->review(plugin, environment, invocation->slot_name, request, *result);
    return failed;
}

int call_document(const struct plugin *plugin, const struct call_environment *environment, const char *slot_name,
                  json_object *request, json_object **result, memories_error **error)
{
    return call_instance_document(plugin, environment, slot_name, NULL, request, result, error);
}

int call_instance_document(const struct plugin *plugin, const struct call_environment *environment,
                           const char *slot_name, void *instance, json_object *request, json_object **result,
                           memories_error **error)
{
    struct invocation invocation = slot_invocation(plugin, slot_name);
    invocation.instance = instance;
    return run_with_request(plugin, environment, &invocation, request, result, error);
}

int call_instance_report(const struct plugin *plugin, const struct call_environment *environment, const char *slot_name,
                         void *instance, json_object *request, json_object **result, memories_error **error)
{
    struct invocation invocation = slot_invocation(plugin, slot_name);
    invocation.instance = instance;
    invocation.keeps_result = true;
    return run_with_request(plugin, environment, &invocation, request, result, error);
}

/* Says that a service asks for fewer requests: the pause may take minutes, and people should know why. */
static void tell_slowed(const struct plugin *plugin, const struct call_environment *environment,
                        const memories_error *problem)
{
    if (memories_error_code(problem) != MEMORIES_THROTTLED || !environment || !environment->on_log)
        return;
    AUTO_FREE char *text = text_format("%s (trying again)", memories_error_message(problem));
    if (text)
        environment->on_log(plugin->name, MEMORIES_LOG_INFO, text, environment->user_data);
}

int call_instance_question(const struct plugin *plugin, const struct call_environment *environment,
                           const char *slot_name, void *instance, json_object *request, json_object **result,
                           memories_error **error)
{
    for (uint32_t attempt = 1;; attempt++) {
        AUTO_ERROR memories_error *problem = NULL;
        int failed = call_instance_document(plugin, environment, slot_name, instance, request, result, &problem);
        int code = memories_error_code(problem);
        if (!failed || attempt >= backoff_tries(code) || !backoff_may_help(code) || is_stopping(environment))
            return failed ? error_move(error, STEAL(problem)) : 0;
        uint32_t pause_ms = backoff_ms(attempt, code, problem->retry_after_ms, arc4random());
        if (environment->deadline_ms && clock_monotonic_ms() + pause_ms > environment->deadline_ms)
            return error_move(error, STEAL(problem));
        tell_slowed(plugin, environment, problem);
        clock_wait(pause_ms, environment->cancel);
    }
}

int call_open(const struct plugin *plugin, const struct call_environment *environment, json_object *request,
              void **instance, memories_error **error)
{
    struct invocation invocation = slot_invocation(plugin, "open");
    invocation.opened = instance;
    *instance = NULL;
    return run_with_request(plugin, environment, &invocation, request, NULL, error);
}

void call_close(const struct plugin *plugin, void *instance)
{
    struct invocation invocation = slot_invocation(plugin, "close");
    invocation.instance = instance;
    run(plugin, NULL, &invocation, NULL, NULL, NULL);
}

int call_init(const struct plugin *plugin, memories_error **error)
{
    struct invocation invocation = slot_invocation(plugin, "init");
    invocation.host = call_host();
    return invocation.slot.init ? run(plugin, NULL, &invocation, NULL, NULL, error) : 0;
}

int call_describe(const struct plugin *plugin, json_object **description, memories_error **error)
{
    struct invocation invocation = slot_invocation(plugin, "describe");
    return run(plugin, NULL, &invocation, NULL, description, error);
}

void operation_answer_clear(struct operation_answer *answer)
{
    json_object_put(answer->outputs);
    memories_error_free(answer->error);
    *answer = (struct operation_answer){ 0 };
}

/* Gives an error to each operation without an answer: the error of the whole batch, or that the plugin has forgotten
 * it. Returns their number. */
static size_t answer_the_rest(const struct plugin *plugin, const struct invocation *invocation,
                            struct operation_answer *answers, const memories_error *failure)
{
    const struct memories_call call = { .plugin = plugin, .slot = invocation->slot_name };
    size_t forgotten = 0;
    for (size_t i = 0; i < invocation->count; i++) {
        if (answers[i].answered)
            continue;
        forgotten++;
        answers[i].answered = true;
        answers[i].is_of_call = failure != NULL;
        answers[i].error = failure ? error_copy(failure)
                                   : call_defect_error(&call, "returned no result for operation %zu (%s)", i,
                                                       invocation->operations[i]->key);
    }
    return forgotten;
}

/* If the slot failed after it had answered all operations, the answers are used, and the error is only logged. */
static void log_failure(const struct plugin *plugin, const struct call_environment *environment,
                        const memories_error *failure)
{
    if (environment && environment->on_late_failure)
        environment->on_late_failure(failure, environment->user_data);
    if (!environment || !environment->on_log)
        return;
    AUTO_FREE char *text = memories_error_text(failure);
    if (text)
        environment->on_log(plugin->name, MEMORIES_LOG_ERROR, text, environment->user_data);
}

int call_batch(const struct plugin *plugin, const struct call_environment *environment, const char *slot_name,
               void *instance, const struct memories_operation *const *operations, size_t count,
               struct operation_answer *answers, memories_error **error)
{
    struct invocation invocation = slot_invocation(plugin, slot_name);
    if (!invocation.slot.any)
        return missing_slot(plugin, slot_name, error);
    if (!count)
        return 0;
    memset(answers, 0, count * sizeof *answers);
    invocation.instance = instance;
    invocation.operations = operations;
    invocation.count = count;
    AUTO_ERROR memories_error *failure = NULL;
    run(plugin, environment, &invocation, answers, NULL, &failure);
    if (!answer_the_rest(plugin, &invocation, answers, failure) && failure)
        log_failure(plugin, environment, failure);
    return 0;
}
