/* io.c - whole reads and writes on descriptors, see io.h */
#include "common/base/io.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define ROOM_MIN 4096

int write_all(int fd, const void *bytes, size_t count)
{
    for (const char *from = bytes; count;) {
        ssize_t written = TEMP_FAILURE_RETRY(write(fd, from, count));
        if (written < 0)
            return -1;
        from += written;
        count -= (size_t)written;
    }
    return 0;
}

static void wipe_and_free(char *bytes, size_t count)
{
    explicit_bzero(bytes, count);
    free(bytes);
}

/* One byte more than the file says it has, to see its end. Pipes and the files in /proc say nothing. */
static size_t first_room(int fd, size_t bytes_max)
{
    struct stat info;
    if (fstat(fd, &info) || info.st_size < ROOM_MIN)
        return ROOM_MIN;
    return ((uintmax_t)info.st_size < bytes_max ? (size_t)info.st_size : bytes_max) + 1;
}

char *read_to_end(int fd, size_t bytes_max, size_t *count)
{
    if (bytes_max > SIZE_MAX / 4)
        bytes_max = SIZE_MAX / 4;
    size_t length = 0, room = first_room(fd, bytes_max);
    char *bytes = malloc(room);
    while (bytes) {
        ssize_t got = TEMP_FAILURE_RETRY(read(fd, bytes + length, room - length));
        if (!got) {
            bytes[length] = '\0';
            if (count)
                *count = length;
            return bytes;
        }
        if (got < 0 || (length += (size_t)got) > bytes_max) {
            int number = got < 0 ? errno : EFBIG;
            wipe_and_free(bytes, length);
            errno = number;
            return NULL;
        }
        if (length == room) {
            char *larger = malloc(room *= 2);
            if (larger)
                memcpy(larger, bytes, length);
            wipe_and_free(bytes, length);
            bytes = larger;
        }
    }
    errno = ENOMEM;
    return NULL;
}

int memory_file_new(const char *text)
{
    int fd = memfd_create("memories", MFD_CLOEXEC);
    if (fd < 0 || (!write_all(fd, text, strlen(text)) && !lseek(fd, 0, SEEK_SET)))
        return fd;
    int number = errno;
    close(fd);
    errno = number;
    return -1;
}

ssize_t read_all_at(int fd, void *bytes, size_t count, uint64_t at)
{
    size_t got = 0;
    while (got < count) {
        ssize_t more = TEMP_FAILURE_RETRY(pread(fd, (char *)bytes + got, count - got, (off_t)(at + got)));
        if (more <= 0)
            return more < 0 ? -1 : (ssize_t)got;
        got += (size_t)more;
    }
    return (ssize_t)got;
}

const char *spool_directory(void)
{
    const char *directory = secure_getenv("TMPDIR");
    return directory && *directory ? directory : "/var/tmp";
}

/* Some file systems have no O_TMPFILE. */
int spool_file_new(void)
{
    char path[PATH_MAX];
    if (snprintf(path, sizeof path, "%s/memories-XXXXXX", spool_directory()) >= (int)sizeof path) {
        errno = ENAMETOOLONG;
        return -1;
    }

    int fd = mkostemp(path, O_CLOEXEC);
    if (fd >= 0)
        unlink(path);
    return fd;
}
