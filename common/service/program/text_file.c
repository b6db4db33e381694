/* text_file.c - reads the small files that options and settings name, see text_file.h */
#include "common/service/program/text_file.h"

#include <fcntl.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/service/support/failure.h"

#define FILE_BYTES_MAX ((size_t)2 << 20)

int text_file_read(const char *path, char **text, struct problem *problem)
{
    AUTO_BUFFER struct buffer content = { 0 };
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC);
    char piece[4096];
    ssize_t count = -1;
    while (fd >= 0 && content.length <= FILE_BYTES_MAX && !content.failed &&
           (count = read(fd, piece, sizeof piece)) > 0)
        buffer_add_bytes(&content, piece, (size_t)count);
    if (count < 0)
        return FAIL(problem, "%m");
    if (content.length > FILE_BYTES_MAX)
        return FAIL(problem, "it has more than %zu MiB", FILE_BYTES_MAX >> 20);
    size_t length = content.length;
    if (content.failed || !(*text = encoding_read(length ? content.data : "", &length)))
        return problem_no_memory(problem);
    return strlen(*text) == length ? 0 : FAIL(problem, "it is not text");
}

int text_file_read_token(const char *option, const char *path, char **token, struct problem *problem)
{
    if (text_file_read(path, token, problem))
        return FAIL(problem, "%s %s: %s", option, path, problem->message);
    char *end = *token;
    while (*end > ' ' && *end <= '~')
        end++;
    if (end == *token || end[strspn(end, " \t\r\n")])
        return FAIL(problem, "%s %s: expected one word of visible ASCII characters", option, path);
    *end = '\0';
    return 0;
}
