/* base.c - shared by the supervisor and its client, see base.h */
#include "plugins/providers/local/node/base.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "common/base/io.h"

static int32_t code_of_errno(int number)
{
    switch (number) {
    case EACCES:
    case EPERM:
    case EROFS:
        return MEMORIES_DENIED;
    case ENOENT:
        return MEMORIES_NOT_FOUND;
    case ENOMEM:
        return MEMORIES_NO_MEMORY;
    case ETIMEDOUT:
        return MEMORIES_TIMEOUT;
    default:
        return MEMORIES_FAILED;
    }
}

__attribute__((format(printf, 3, 0))) static void start_error(struct node_error *error, int32_t code,
                                                              const char *format, va_list arguments)
{
    error->code = code;
    error->cause[0] = error->hint[0] = '\0';
    vsnprintf(error->message, sizeof error->message, format, arguments);
}

int32_t node_fail(struct node_error *error, int32_t code, const char *format, ...)
{
    if (!error)
        return code;
    va_list arguments;
    va_start(arguments, format);
    start_error(error, code, format, arguments);
    va_end(arguments);
    return code;
}

int32_t node_fail_errno(struct node_error *error, int number, const char *format, ...)
{
    int32_t code = code_of_errno(number);
    if (!error)
        return code;
    va_list arguments;
    va_start(arguments, format);
    start_error(error, code, format, arguments);
    va_end(arguments);
    node_cause(error, "%s", strerrordesc_np(number) ? strerrordesc_np(number) : "unknown error");
    return code;
}

void node_cause(struct node_error *error, const char *format, ...)
{
    if (!error)
        return;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(error->cause, sizeof error->cause, format, arguments);
    va_end(arguments);
}

void node_hint(struct node_error *error, const char *format, ...)
{
    if (!error)
        return;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(error->hint, sizeof error->hint, format, arguments);
    va_end(arguments);
}

int node_write_file(int directory, const char *path, const char *content)
{
    AUTO_FD int fd = openat(directory, path, O_WRONLY | O_CLOEXEC | O_NOCTTY);
    return fd < 0 ? -1 : write_all(fd, content, strlen(content));
}

size_t node_jobs_failed(const struct node_job *nodes, size_t count)
{
    size_t failed = 0;
    for (size_t i = 0; i < count; i++)
        failed += nodes[i].result != MEMORIES_OK;
    return failed;
}
