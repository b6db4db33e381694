/* problem.c - why something failed, see problem.h */
#include "plugins/providers/local/problem.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "common/base/flock.h"
#include "common/base/variadic.h"

/* Text of other programs may end in line breaks, which no message should have. */
static void trim(char text[PROBLEM_TEXT_BYTES])
{
    size_t length = strlen(text);
    while (length && (text[length - 1] == '\n' || text[length - 1] == ' '))
        text[--length] = '\0';
}

int32_t problem_set(struct problem *problem, int32_t code, const char *format, ...)
{
    if (!problem)
        return code;
    *problem = (struct problem){ .code = code };
    VARIADIC_WRITE(problem->message, PROBLEM_TEXT_BYTES, format);
    return code;
}

static int32_t code_of_errno(int number)
{
    switch (number) {
    case ENOENT:
        return MEMORIES_NOT_FOUND;
    case EACCES:
    case EPERM:
    case EROFS:
        return MEMORIES_DENIED;
    case ENOMEM:
        return MEMORIES_NO_MEMORY;
    case ETIMEDOUT:
        return MEMORIES_TIMEOUT;
    default:
        return MEMORIES_FAILED;
    }
}

int32_t problem_set_errno(struct problem *problem, int number, const char *format, ...)
{
    if (!problem)
        return code_of_errno(number);
    *problem = (struct problem){ .code = code_of_errno(number) };
    VARIADIC_WRITE(problem->message, PROBLEM_TEXT_BYTES, format);
    return problem_cause(problem, "%s", strerrordesc_np(number) ? strerrordesc_np(number) : "unknown error");
}

int32_t problem_set_lock(struct problem *problem, int number, const char *path, int timeout_s)
{
    if (number != EWOULDBLOCK)
        return problem_set_errno(problem, number, "can't lock %s", path);

    problem_set(problem, MEMORIES_BUSY, FLOCK_BUSY_FORMAT, path, timeout_s);
    problem_hint(problem, FLOCK_BUSY_HINT);
    return MEMORIES_BUSY;
}

int32_t problem_no_memory(struct problem *problem)
{
    return problem_set(problem, MEMORIES_NO_MEMORY, "out of memory");
}

#define DEFINE_PART(part)                                                    \
    int32_t problem_##part(struct problem *problem, const char *format, ...) \
    {                                                                        \
        if (!problem)                                                        \
            return MEMORIES_FAILED;                                          \
        VARIADIC_WRITE(problem->part, PROBLEM_TEXT_BYTES, format);           \
        trim(problem->part);                                                 \
        return problem->code;                                                \
    }
DEFINE_PART(where)
DEFINE_PART(cause)
DEFINE_PART(hint)

void problem_print(const struct problem *problem)
{
    fprintf(stderr, "memories: %s%s%s%s%s\n", problem->message, *problem->cause ? ": " : "", problem->cause,
            *problem->hint ? "\n  " : "", problem->hint);
}
