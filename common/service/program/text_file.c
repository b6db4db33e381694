/* text_file.c - reads the small files that options and settings name, see text_file.h */
#include "common/service/program/text_file.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/base/fs.h"

#define FILE_BYTES_MAX ((size_t)2 << 20)

int text_file_read(const char *path, char **text, struct problem *problem)
{
    size_t length;
    AUTO_FREE char *bytes = fs_read(AT_FDCWD, path, FILE_BYTES_MAX, &length);
    if (!bytes && errno == EFBIG)
        return FAIL(problem, "the file is larger than %zu MiB", FILE_BYTES_MAX >> 20);
    if (!bytes && errno != ENOMEM)
        return FAIL(problem, "%m");
    if (!bytes || !(*text = encoding_read(bytes, &length)))
        return problem_no_memory(problem);
    return strlen(*text) == length ? 0 : FAIL(problem, "the file contains NUL bytes, so it is not a text file");
}

int text_file_read_token(const char *option, const char *path, char **token, struct problem *problem)
{
    if (text_file_read(path, token, problem))
        return FAIL(problem, "%s %s: %s", option, path, problem->message);
    char *end = *token;
    while (*end > ' ' && *end <= '~')
        end++;
    if (end == *token || end[strspn(end, " \t\r\n")])
        return FAIL(problem, "%s %s: the file must contain a single word of visible ASCII characters", option, path);
    *end = '\0';
    return 0;
}
