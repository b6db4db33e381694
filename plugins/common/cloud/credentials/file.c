/* file.c - reading and writing small files, see file.h */
#include "plugins/common/cloud/credentials/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/encoding.h"
#include "plugins/common/cleanup.h"

int file_read_bytes(const char *path, char **content, size_t *count)
{
    *content = NULL;
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return errno;
    size_t length = 0;
    AUTO_FREE char *bytes = malloc(FILE_BYTES_MAX + 1);
    if (!bytes)
        return ENOMEM;
    for (ssize_t got; (got = read(fd, bytes + length, FILE_BYTES_MAX + 1 - length)) != 0;) {
        if (got < 0 && errno != EINTR)
            return errno;
        length += got > 0 ? (size_t)got : 0;
        if (length > FILE_BYTES_MAX)
            return EFBIG;
    }
    bytes[length] = '\0';
    *content = STEAL(bytes);
    *count = length;
    return 0;
}

int file_read(const char *path, char **text)
{
    AUTO_FREE char *bytes = NULL;
    size_t count = 0;
    *text = NULL;
    int number = file_read_bytes(path, &bytes, &count);
    if (number)
        return number;
    AUTO_FREE char *read = encoding_read_lines(bytes, &count);
    if (!read || strlen(read) != count)
        return read ? EILSEQ : ENOMEM;
    *text = STEAL(read);
    return 0;
}

int file_replace(const char *path, const char *text)
{
    AUTO_FREE char *draft = NULL;
    if (asprintf(&draft, "%s.%d", path, (int)getpid()) < 0) {
        draft = NULL;
        return ENOMEM;
    }
    AUTO_FD int fd = open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0)
        return errno;
    size_t length = strlen(text), done = 0;
    int failed = 0;
    while (!failed && done < length) {
        ssize_t written = write(fd, text + done, length - done);
        failed = written < 0 && errno != EINTR ? errno : 0;
        done += written > 0 ? (size_t)written : 0;
    }
    if (!failed && (fsync(fd) || rename(draft, path)))
        failed = errno;
    if (failed)
        unlink(draft);
    return failed;
}
