/*
 * archive.h - archives a directory with the system's tar; node_data.sh extracts such archives
 *
 * Owners, modes, links, holes, access lists and extended attributes are kept.
 */
#ifndef OPERATIONS_ARCHIVE_ARCHIVE_H
#define OPERATIONS_ARCHIVE_ARCHIVE_H

#include <json-c/json.h>
#include <stdatomic.h>
#include <stddef.h>

#include <memories/memories.h>

#include "common/base/child.h"

/* The file that has the lineage of a directory's data (operations/data/marker.c). */
#define ARCHIVE_MARKER ".memories-lineage"

/* The words of a tar command that writes a directory to a file; "-" is its standard output. Left out are other file
 * systems that are mounted there, lost+found, the marker, and what an interrupted restore has left
 * (node_data.sh). `exclusion` is one more option --exclude, or NULL. */
struct archive_command {
    const char *words[20];
};
struct archive_command archive_command(const char *file, const char *directory, const char *exclusion);
/* The words of a command that lists what such an archive would have, with sockets and without directories. Each entry
 * is "TYPE BYTES NAME" and a link's target, both ended by a NUL. A file with several names has the type h, and its
 * inode as the target. left_out: one more path in the directory, or NULL. */
struct archive_command archive_list_command(const char *directory, const char *left_out);
/* Runs a tar command, on this machine or through a login, whose own failure has the exit code lost_code (0: none).
 * changes: NULL if files must not change while they are read; otherwise an array, which gets a text for those that did.
 */
int archive_make(const struct child *tar, int lost_code, json_object *changes, memories_error **error);
/* Writes a directory on this machine to a file. */
int archive_write(const char *directory, const char *file, const atomic_int *cancel, memories_error **error);
/* Whether these bytes are a whole archive with nothing in it but directories and files that are `ignored`: an object
 * whose keys are names such as "./a/b"; or NULL. */
bool archive_has_no_files(const char *bytes, size_t count, json_object *ignored);

#endif
