/* problem.c - why a request fails, see problem.h */
#include "common/service/support/problem.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "common/base/utf8.h"
#include "common/base/variadic.h"

/* A client's bytes, or a cut, may have left sequences that are not UTF-8. */
static void mend(char *text)
{
    for (size_t at = 0, length = strlen(text); (at += utf8_valid_bytes(text + at, length - at)) < length;)
        text[at] = '?';
}

__attribute__((format(printf, 4, 0))) static int fill(struct problem *problem, int status, const char *code,
                                                      const char *format, va_list arguments)
{
    struct problem filled = { .status = status, .code = code }; /* the arguments may point into the former one */
    vsnprintf(filled.message, sizeof filled.message, format, arguments);
    mend(filled.message);
    *problem = filled;
    return status;
}

int problem_set(struct problem *problem, int status, const char *code, const char *format, ...)
{
    VARIADIC_CALL(format, fill, problem, status, code);
    return status;
}

int problem_invalid(struct problem *problem, const char *where, const char *format, ...)
{
    VARIADIC_CALL(format, fill, problem, 400, "invalid_value");
    return where ? problem_within(problem, "%s", where) : problem->status;
}

int problem_within(struct problem *problem, const char *format, ...)
{
    char where[2 * sizeof problem->where];
    VARIADIC_WRITE(where, sizeof problem->where, format);
    if (*problem->where && *problem->where != '[')
        strcat(where, ".");
    strcat(where, problem->where);
    memcpy(problem->where, where, sizeof problem->where);
    problem->where[sizeof problem->where - 1] = '\0';
    mend(problem->where);
    return problem->status;
}

int problem_no_memory(struct problem *problem)
{
    return problem_set(problem, 503, "no_memory", "the server is out of memory; try again later");
}
