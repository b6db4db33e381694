/*
 * io.h - whole reads and writes on descriptors
 *
 * These stand in for system calls, and fail like them: with -1 or NULL, and errno. A signal does not end them.
 */
#ifndef COMMON_BASE_IO_H
#define COMMON_BASE_IO_H

#include <stdint.h>
#include <sys/types.h>

/* Returns 0 when all is written. */
int write_all(int fd, const void *bytes, size_t count);
/* As pread, but returns less than `count` only at the end of the file. */
ssize_t read_all_at(int fd, void *bytes, size_t count, uint64_t at);

/* Everything up to the end, with a NUL behind it, for the caller to free. No other copy is left on the heap, so a
 * secret can be wiped. count: gets the length; may be NULL. EFBIG: there are more than `bytes_max`. */
char *read_to_end(int fd, size_t bytes_max, size_t *count);

/* A descriptor at the beginning of a file without a name that has this text, for the input or output of another
 * program. Unlike with a pipe nobody has to wait for the other side, and it needs no disk. The caller closes it. */
int memory_file_new(const char *text);

/* Where large files go that are needed for a while: TMPDIR, or else /var/tmp, because /tmp is often in memory. */
const char *spool_directory(void);
/* An empty file there that has no name, so that nothing is left of it however the process ends. The caller closes it.
 */
int spool_file_new(void);

#endif
