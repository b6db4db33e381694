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
    return error_with_hint(error, MEMORIES_INVALID, "make another one here with memories_context_new",
                           "this context belongs to process %lld, from which fork() made this one",
                           (long long)context->process);
}
