/* lend.c - copies for a plugin that expire when its slot returns, see guard.h */
#include "sdk/check/watch/guard.h"

#include <string.h>

#include "common/base/cleanup.h"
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

void *lend_struct(const struct memories_call *call, const struct wire_type *type, const void *value, const char *what)
{
    void *copy = lend_bytes(call, value, type->size, what);
    if (!copy)
        return NULL;
    for (const size_t *at = type->texts; *at; at++)
        WIRE_FIELD(const char *, copy, *at) = lend_text(call, WIRE_FIELD(const char *, value, *at), what);
    const char **body = &WIRE_FIELD(const char *, copy, type->body.bytes);
    if (type->body.bytes && *body)
        *body = lend_bytes(call, *body, (size_t)WIRE_FIELD(uint32_t, value, type->body.count) + 1, what);
    return copy;
}

static const struct memories_operation *const *lend_operations(const struct memories_call *call,
                                                               const struct invocation *invocation)
{
    const struct memories_operation **copies =
        lend(call, guard_new((invocation->count + 1) * sizeof *copies, sizeof(void *), "the array of operations"));
    for (size_t i = 0; copies && i < invocation->count; i++) {
        copies[i] = lend_struct(call, &wire_operation, invocation->operations[i], "an operation of a batch");
        if (!copies[i])
            return NULL;
    }
    return copies;
}

/* The call object is lent to the plugin too. What the plugin leaves in it is moved back. */
int32_t lend_and_pass(const struct decorator *decorator, const struct invocation *invocation,
                      struct memories_call *call)
{
    struct memories_call *lent = guard_new(sizeof *lent, alignof(struct memories_call), "its struct memories_call");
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
