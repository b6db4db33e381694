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
    error_set(error, MEMORIES_INVALID, "this context belongs to process %lld, from which fork() made this one",
              (long long)context->process);
    error_hint(error, "make another one here with memories_context_new");
    return MEMORIES_INVALID;
}
