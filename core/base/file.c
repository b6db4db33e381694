/* file.c - files and directories, with errors of the core, see file.h */
#include "core/base/file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/fs.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "common/base/path.h"
#include "core/base/error.h"
#include "core/base/user.h"

static char *read_all(int fd, const char *path, size_t max_bytes, size_t *bytes, memories_error **error)
{
    char *content = read_to_end(fd, max_bytes, bytes);
    if (!content && errno == ENOMEM)
        error_no_memory(error);
    else if (!content && errno == EFBIG)
        error_set(error, MEMORIES_INVALID, "%s is larger than %zu bytes", path, max_bytes);
    else if (!content)
        error_set_errno(error, errno, "can't read %s", path);
    return content;
}

char *file_read(const char *path, size_t max_bytes, size_t *bytes, memories_error **error)
{
    if (!strcmp(path, "-"))
        return read_all(STDIN_FILENO, "standard input", max_bytes, bytes, error);
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY);
    if (fd < 0) {
        int number = errno;
        if (path_is_content(path))
            error_set(error, MEMORIES_INVALID,
                      "expected the path of a file, but this value looks like the file's content");
        else
            error_set_errno(error, number, "can't open %s", path);
        return NULL;
    }
    return read_all(fd, path, max_bytes, bytes, error);
}

int file_put(const char *path, const char *text, bool sync, memories_error **error)
{
    AUTO_FREE char *copy = path ? strdup(path) : NULL;
    if (!copy)
        return error_no_memory(error);
    if (!text && unlink(path))
        return errno == ENOENT ? 0 : error_set_errno(error, errno, "can't remove %s", path);
    if (!text)
        return sync ? file_sync_name(path, error) : 0;
    return FIRST_FAILURE(directory_make(dirname(copy), 0700, error),
                         file_write(path, text, strlen(text), 0600, sync, error));
}

int file_sync_name(const char *path, memories_error **error)
{
    int number = fs_sync_name(path);
    return number ? error_set_errno(error, number, "can't sync the directory of %s", path) : 0;
}

int file_sync_disk(const char *path, memories_error **error)
{
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC);
    return fd < 0 || syncfs(fd) ? error_set_errno(error, errno, "can't sync the file system of %s", path) : 0;
}

int file_write(const char *path, const void *content, size_t bytes, mode_t mode, bool sync, memories_error **error)
{
    struct fs_fault fault;
    int number = fs_replace(path, content, bytes, mode, sync ? FS_DURABLE : 0, &fault);
    if (!number || number == ENOMEM)
        return number ? error_no_memory(error) : 0;
    const char *what = fault.step == FS_CREATING  ? "create a temporary file next to"
                       : fault.step == FS_WRITING ? "write"
                                                  : "sync the directory of";
    return error_set_errno(error, number, "can't %s %s", what, path);
}

static int check_directory(const char *path, memories_error **error)
{
    struct stat info;
    if (stat(path, &info))
        return error_set_errno(error, errno, "can't use %s", path);
    if (!S_ISDIR(info.st_mode))
        return error_set(error, MEMORIES_CONFLICT, "%s is not a directory", path);
    if (info.st_uid != geteuid()) {
        AUTO_FREE char *owner = user_name(info.st_uid);
        error_set(error, MEMORIES_DENIED, "%s belongs to %s", path, owner ? owner : "another user");
        error_hint(error, "run the command as the directory's owner, or use a directory that you own (--state-dir, "
                          "MEMORIES_STATE_DIR); docs/operating/team.md explains how to share deployments");
        return MEMORIES_DENIED;
    }
    if (info.st_mode & (S_IWGRP | S_IWOTH)) {
        error_set(error, MEMORIES_DENIED, "%s is writable by other users", path);
        error_hint(error, "only the owner may have write access to the directory; run: chmod go-w %s", path);
        return MEMORIES_DENIED;
    }
    return 0;
}

int directory_make(const char *path, mode_t mode, memories_error **error)
{
    struct fs_fault fault;
    /* Without the flag ~/.local would belong to root after `sudo -E`. */
    int number = fs_make_directory(path, mode, FS_INHERIT_OWNER | FS_SYNC_NAME, &fault);
    if (number == ENOMEM)
        return error_no_memory(error);
    return number ? error_set_errno(error, number, "can't create the directory %s", fault.name)
                  : check_directory(path, error);
}

json_object *directory_names(const char *path)
{
    struct dirent **entries;
    int count = scandir(path, &entries, NULL, alphasort);
    if (count < 0)
        return NULL;
    json_object *names = json_object_new_array();
    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name;
        if (strcmp(name, ".") && strcmp(name, "..") && json_add_string(names, name))
            json_replace(&names, NULL);
        free(entries[i]);
    }
    free(entries);
    return names;
}

int directory_remove(const char *path, memories_error **error)
{
    struct fs_fault fault;
    int number = fs_remove_tree(path, &fault);
    if (!number)
        return 0;
    if (fault.step != FS_CROSSING_MOUNT)
        return error_set_errno(error, number, "can't %s %s in %s", fault.step == FS_OPENING ? "open" : "remove",
                               fault.name, path);
    return error_with_hint(error, MEMORIES_CONFLICT, "unmount the file system that is mounted there, and try again",
                           "%s in %s is a mount point", fault.name, path);
}
