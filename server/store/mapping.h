/*
 * mapping.h - files that are mapped for reading, and can't end the process
 *
 * A page that was cut off the file, or that the disk can't read, raises SIGBUS. Here it reads as zeros instead, and a
 * flag is set. Threads that read must not block that signal.
 */
#ifndef SERVER_STORE_MAPPING_H
#define SERVER_STORE_MAPPING_H

#include <stdatomic.h>
#include <stddef.h>

/* The file may be closed afterwards. NULL with errno. */
struct mapping *mapping_open(int file, size_t length, atomic_bool *has_failed);
void mapping_close(struct mapping *mapping);

void *mapping_bytes(const struct mapping *mapping);

#endif
