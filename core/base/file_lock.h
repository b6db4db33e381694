/* file_lock.h - takes a lock that commands hold only briefly */
#ifndef CORE_BASE_FILE_LOCK_H
#define CORE_BASE_FILE_LOCK_H

#include <memories/memories.h>

/* As flock, but MEMORIES_BUSY after a minute. fd may be the -1 of an open that has just failed. */
int file_lock(int fd, int operation, const char *path, memories_error **error);

#endif
