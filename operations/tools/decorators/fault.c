/* fault.c - makes calls of a plugin fail, to test what happens then, see decorators.h */
#include "operations/tools/decorators/decorators.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/loader/call_object.h"
#include "core/loader/decorator.h"
#include "core/loader/name.h"
#include "core/loader/slot.h"

/* ---- What is asked for ------------------------------------------------------------------------------------------- */

/* The error code with this name, or 0. */
static int32_t code_of(const char *name)
{
    for (int32_t code = MEMORIES_FAILED; code >= MEMORIES_INTERNAL; code--)
        if (!strcmp(memories_code_name(code), name))
            return code;
    return 0;
}

/* Splits `parts`, a copy of the text. Returns what is wrong with it, or NULL. */
static const char *take_parts(struct fault_request *request, char *parts)
{
    request->plugin = strsep(&parts, ":");
    request->slot = strsep(&parts, ":");
    char *end, *number = strsep(&parts, ":"), *name = strsep(&parts, ":");
    if (!name)
        return "a fault has four parts, separated by colons";
    const struct slot *slot = slot_find(0, request->slot);
    request->number = strtoul(number, &end, 10);
    request->code = code_of(name);
    request->after = parts;
    if (!slot || slot->shape == INVOCATION_CLOSE)
        return "in the fault specification, the second part is not a slot that can fail; a slot is a plugin "
               "callback, such as create, read or plan (memories/plugin.h)";
    if (*number < '0' || *number > '9' || *end || !request->number)
        return "in the fault specification, the third part is not a positive number";
    if (!request->code)
        return "in the fault specification, the last part is not an error name such as failed, denied or "
               "transient (see memories/plugin.h)";
    if (parts && strcmp(parts, "after"))
        return "only \":after\" may follow the error name in a fault specification";
    return parts && slot->shape != INVOCATION_BATCH
               ? "\":after\" is only valid for slots that receive batches (plugin callbacks that "
                 "handle several operations at once)"
               : NULL;
}

struct fault_request *fault_parse(const char *text, memories_error **error)
{
    size_t bytes = strlen(text) + 1;
    AUTO_FREE struct fault_request *request = calloc(1, sizeof *request + 2 * bytes);
    if (!request)
        return error_null(error);
    memcpy(request->text, text, bytes);
    const char *problem = take_parts(request, memcpy(request->text + bytes, text, bytes));
    if (!problem)
        return STEAL(request);
    error_with_hint(error, MEMORIES_INVALID, "write PLUGIN:SLOT:N:ERROR, as in provider-local:create:2:transient", "%s",
                    problem);
    error_where(error, "%s", text);
    return NULL;
}

/* ---- The decorator ----------------------------------------------------------------------------------------------- */

struct fault {
    struct decorator decorator;
    const struct fault_request *request;
    atomic_ulong calls; /* how often the slot was called */
};

/* Loses the answers of a plugin after it has done its work. */
static void lose_answers(struct memories_call *call)
{
    LOCK_SCOPE(&call->lock);
    for (size_t i = 0; i < call->count; i++)
        operation_answer_clear(&call->answers[i]);
}

static int32_t fail_call(const struct fault_request *request, struct memories_call *call)
{
    AUTO_FREE char *message =
        text_format("the callback %s (call number %lu) of %s %s was made to fail (%s)", request->slot, request->number,
                    plugin_kind_name(call->plugin->kind), call->plugin->name, memories_code_name(request->code));
    AUTO_FREE char *hint =
        text_format("this failure was injected on purpose, because the fault %s was requested", request->text);
    const struct memories_error_detail detail = {
        .size = sizeof detail, .code = request->code, .message = message, .hint = hint
    };
    return call_host()->fail(call, &detail);
}

static int32_t fault_call(struct decorator *decorator, const struct invocation *invocation, struct memories_call *call)
{
    struct fault *fault = (struct fault *)decorator;
    const struct fault_request *request = fault->request;
    bool now =
        !strcmp(invocation->slot_name, request->slot) && atomic_fetch_add(&fault->calls, 1) + 1 == request->number;
    if (!now)
        return decorator_pass(decorator, invocation, call);
    if (request->after) {
        decorator_pass(decorator, invocation, call);
        lose_answers(call);
    }
    return fail_call(request, call);
}

static struct decorator *make_fault(const struct plugin *plugin, void *data, memories_error **error)
{
    struct fault *fault = calloc(1, sizeof *fault);
    if (!fault)
        return error_null(error);
    fault->decorator.call = fault_call;
    fault->request = data;
    return &fault->decorator;
}

int fault_plugin(struct fault_request *request, memories_error **error)
{
    return loader_decorate(request->plugin, make_fault, request, error);
}
