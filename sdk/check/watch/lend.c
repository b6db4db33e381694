/* lend.c - copies for a plugin that expire when its slot returns, see guard.h */
#include "sdk/check/watch/guard.h"

#include <string.h>

#include "core/base/cleanup.h"
#include "core/loader/call_object.h"

struct loan {
    struct loan *next;
    const struct memories_call *call;
    void *memory;
};
static pthread_mutex_t loans_lock = PTHREAD_MUTEX_INITIALIZER;
static struct loan *loans;

void *lend(const struct memories_call *call, void *memory)
{
    struct loan *loan = memory ? malloc(sizeof *loan) : NULL;
    if (!loan)
        return NULL;
    LOCK_SCOPE(&loans_lock);
    *loan = (struct loan){ loans, call, memory };
    loans = loan;
    return memory;
}

static void *lend_bytes(const struct memories_call *call, const void *bytes, size_t count, const char *what)
{
    void *memory = lend(call, guard_new(count, sizeof(void *), what));
    return memory ? memcpy(memory, bytes, count) : NULL;
}

char *lend_text(const struct memories_call *call, const char *text, const char *what)
{
    return text ? lend(call, guard_copy(text, what)) : NULL;
}

static void take_back(const struct memories_call *call)
{
    LOCK_SCOPE(&loans_lock);
    for (struct loan **link = &loans; *link;) {
        struct loan *loan = *link;
        if (loan->call != call) {
            link = &loan->next;
            continue;
        }
        guard_expire(loan->memory);
        *link = loan->next;
        free(loan);
    }
}

const struct memories_http_response *lend_response(struct memories_call *call,
                                                   const struct memories_http_response *response)
{
    static const char what[] = "an HTTP response that host->http had given";
    struct memories_http_response copy = *response;
    copy.body = lend_text(call, response->body, what);
    copy.error = lend_text(call, response->error, what);
    copy.request_id = lend_text(call, response->request_id, what);
    return lend_bytes(call, &copy, sizeof copy, what);
}

const struct memories_command_result *lend_result(struct memories_call *call,
                                                  const struct memories_command_result *result)
{
    static const char what[] = "a result that host->run had given";
    struct memories_command_result copy = *result;
    copy.output = lend_bytes(call, result->output, (size_t)result->output_bytes + 1, what);
    copy.messages = lend_text(call, result->messages, what);
    copy.error = lend_text(call, result->error, what);
    return lend_bytes(call, &copy, sizeof copy, what);
}

static const struct memories_operation *lend_operation(const struct memories_call *call,
                                                       const struct memories_operation *operation)
{
    static const char what[] = "an operation of a batch";
    struct memories_operation copy = *operation;
    copy.key = lend_text(call, operation->key, what);
    copy.type = lend_text(call, operation->type, what);
    copy.token = lend_text(call, operation->token, what);
    copy.inputs = lend_text(call, operation->inputs, what);
    copy.outputs = lend_text(call, operation->outputs, what);
    return lend_bytes(call, &copy, sizeof copy, what);
}

static const struct memories_operation *const *lend_operations(const struct memories_call *call,
                                                               const struct invocation *invocation)
{
    const struct memories_operation **copies =
        lend(call, guard_new((invocation->count + 1) * sizeof *copies, sizeof(void *), "the array of operations"));
    for (size_t i = 0; copies && i < invocation->count; i++) {
        copies[i] = lend_operation(call, invocation->operations[i]);
        if (!copies[i])
            return NULL;
    }
    return copies;
}

/* The call object is lent to the plugin too. What the plugin leaves in it is moved back. */
int32_t lend_and_pass(const struct decorator *decorator, const struct invocation *invocation,
                      struct memories_call *call)
{
    struct memories_call *lent = guard_new(sizeof *lent, _Alignof(struct memories_call), "its struct memories_call");
    struct invocation copy = *invocation;
    if (!lent)
        return MEMORIES_NO_MEMORY;
    *lent = *call;
    pthread_mutex_init(&lent->lock, NULL);
    copy.request = lend_text(lent, invocation->request, "the request");
    copy.operations = invocation->operations ? lend_operations(lent, invocation) : NULL;
    bool complete = !invocation->request == !copy.request && !invocation->operations == !copy.operations;
    int32_t code = complete ? decorator_pass(decorator, &copy, lent) : MEMORIES_NO_MEMORY;
    pthread_mutex_destroy(&lent->lock);
    call->memory = lent->memory;
    call->failure = lent->failure;
    call->defect = lent->defect;
    call->result = lent->result;
    take_back(lent);
    guard_expire(lent);
    return code;
}
