/* context_check.c - whether a context can be used in this process */
#include <unistd.h>

#include "core/base/argument.h"
#include "core/base/error.h"
#include "operations/context/context.h"

int context_check(const memories_context *context, memories_error **error)
{
    int failed = argument_given(context, "context", error);
    if (failed || context->process == getpid())
        return failed;
    return error_with_hint(error, MEMORIES_INVALID, "create a new context in this process with memories_context_new",
                           "this context belongs to process %lld, and can't be used in a child process after fork()",
                           (long long)context->process);
}
