/*
 * memory_file.h - a file without a name, for the input or output of another program
 *
 * Unlike a pipe it is whole before the program starts, and nobody has to wait for the other; and it needs no disk.
 */
#ifndef COMMON_BASE_MEMORY_FILE_H
#define COMMON_BASE_MEMORY_FILE_H

#include <string.h>
#include <sys/mman.h>

#include "common/base/write.h"

/* A descriptor at the beginning of this text, or -1 with errno. */
static inline int memory_file_new(const char *text)
{
    int fd = memfd_create("memories", MFD_CLOEXEC);
    if (fd < 0 || (write_all(fd, text, strlen(text)) == 0 && lseek(fd, 0, SEEK_SET) == 0))
        return fd;
    int reason = errno;
    close(fd);
    errno = reason;
    return -1;
}

#endif
