/*
 * files.h - files and directories of the provider: private modes, complete files, and deletion that follows no links
 */
#ifndef LOCAL_FILES_H
#define LOCAL_FILES_H

#include <json-c/json.h>
#include <stddef.h>
#include <sys/types.h>

#include "plugins/providers/local/problem.h"

/* The functions that read, write, make or list take a path that is NULL as a failed allocation. */

bool local_exists(const char *path);

/* The content of a file, NUL-terminated, the caller's (free). MEMORIES_NOT_FOUND when there is no file. */
char *local_file_read(const char *path, size_t *bytes, struct problem *problem);
/* The last lines, up to `lines` and 4 KiB, without those that begin with `left_out` (or NULL); the caller's (free).
 * NULL: there is no such line or file. */
char *local_file_last_lines(const char *path, size_t lines, const char *left_out);
/* The last line in the file's last 256 KiB that has one of these beginnings (ended by NULL); the caller's (free). NULL:
 * there is none. */
char *local_file_find_line(const char *path, const char *const *beginnings);
/* Whether this is a regular file with exactly this content. */
bool local_file_equals(const char *path, const char *content, size_t bytes);
/* Writes a temporary file and renames it, so that every reader finds either the old or the new content. `durable`: this
 * also holds after a crash of the machine. A full disk is no error if the file already has this content and mode, so
 * that a stopped node can start again. */
int32_t local_file_write(const char *path, const char *content, size_t bytes, mode_t mode, bool durable,
                         struct problem *problem);

/* An exclusive flock. MEMORIES_BUSY after five minutes. fd: -1 after a failed open. */
int32_t local_file_lock(int fd, const char *path, struct problem *problem);

/* The JSON object in a file. MEMORIES_NOT_FOUND when there is none. */
json_object *local_json_read(const char *path, struct problem *problem);
int32_t local_json_write(const char *path, json_object *json, struct problem *problem);

/* Creates the directory and its missing parents, 0700. */
int32_t local_directory_make(const char *path, struct problem *problem);
/* Deletes a whole tree. A missing tree is success; a mount point in it is an error. */
int32_t local_directory_remove(const char *path, struct problem *problem);

/* The names in a directory, sorted, without those that begin with a dot. A missing directory has none. */
struct local_names {
    char **names;
    size_t count;
};
int32_t local_directory_list(const char *path, struct local_names *names, struct problem *problem);
void local_names_clear(struct local_names *names);
#define AUTO_LOCAL_NAMES __attribute__((cleanup(local_names_clear)))

#endif
