/* file.h - reads and writes files and directories safely: with private modes, and completely or not at all */
#ifndef CORE_BASE_FILE_H
#define CORE_BASE_FILE_H

#include <stddef.h>
#include <sys/types.h>

#include <memories/memories.h>

/* Reads a whole file of at most `max_bytes`. The text ends with a NUL. "-" is standard input. */
char *file_read(const char *path, size_t max_bytes, size_t *bytes, memories_error **error);
/* Writes a temporary file and renames it, so that every process sees the old file or the whole new one. sync: this is
 * true even after a power failure, but waits for the disk twice. */
int file_write(const char *path, const void *content, size_t bytes, mode_t mode, bool sync, memories_error **error);
/* file_write for a private text, whose directory is made as by directory_make. text NULL: the file is removed if it
 * exists. path: NULL without memory. */
int file_put(const char *path, const char *text, bool sync, memories_error **error);

/* Waits until the entry of `path` in its directory is on disk. */
int file_sync_name(const char *path, memories_error **error);
/* Waits until everything that was written to the file system of `path` is on disk. */
int file_sync_disk(const char *path, memories_error **error);
/* Creates the directory and its missing parents, durably. An existing directory must belong to this user, and others
 * must not be able to write to it. */
int directory_make(const char *path, mode_t mode, memories_error **error);
/* The sorted names in a directory, without "." and "..". New reference; NULL with errno. */
struct json_object *directory_names(const char *path);
/* Removes a directory and its content, without following links or entering other file systems. If it does not exist,
 * that is not an error. */
int directory_remove(const char *path, memories_error **error);

#endif
