/*
 * fs.h - files and trees of directories, by their paths
 *
 * Those that return an int return 0 or an errno value, and the caller words the error. `fault` tells it more; it may be
 * NULL, and is set only by a failure.
 */
#ifndef COMMON_BASE_FS_H
#define COMMON_BASE_FS_H

#include <fcntl.h>
#include <limits.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum fs_step { FS_CREATING, FS_WRITING, FS_SYNCING_NAME, FS_OPENING, FS_REMOVING, FS_CROSSING_MOUNT };

struct fs_fault {
    enum fs_step step;
    char name[PATH_MAX]; /* the path, the parent that can't be created, or the entry that can't be removed */
};

enum fs_flags {
    FS_SYNC_CONTENT = 1, /* after a power failure, too, the file is the old one or the whole new one */
    FS_SYNC_NAME = 2,    /* waits until each new name is on disk */
    FS_DURABLE = FS_SYNC_CONTENT | FS_SYNC_NAME,
    FS_SOLE_WRITER = 4,   /* the draft is PATH.new, so that kills leave at most one; otherwise its name is unique */
    FS_INHERIT_OWNER = 8, /* root gives each parent that it creates to the owner of the directory above it */
};

/* The content of a file, as from read_to_end: for the caller to free, or NULL with errno. A relative path begins in
 * `directory`, which may be AT_FDCWD. */
char *fs_read(int directory, const char *path, size_t bytes_max, size_t *count);

/* Writes a draft beside the file and renames it, so that every process sees the old file or the whole new one.
 * mode: set regardless of the umask; or FS_OWNER_ONLY, for 0600 without a chmod, which some file systems refuse. */
#define FS_OWNER_ONLY ((mode_t)-1)
int fs_replace(const char *path, const void *bytes, size_t count, mode_t mode, unsigned flags, struct fs_fault *fault);

/* Waits until the entry of `path` in its directory is on disk. */
int fs_sync_name(const char *path);

/* Creates a directory and its missing parents. Whatever has the name already counts as the directory. */
int fs_make_directory(const char *path, mode_t mode, unsigned flags, struct fs_fault *fault);

/* Removes a file, or a directory with its content; that there is none is no error. It follows no link, and ends at a
 * directory of another file system, with EBUSY and FS_CROSSING_MOUNT. */
int fs_remove_tree(const char *path, struct fs_fault *fault);

#endif
