/* scan.c - lists a file or a directory of the user, see scan.h */
#include "operations/bundle/scan.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>

#include "common/base/path.h"
#include "common/base/utf8.h"
#include "common/product/own_files.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/bundle/ignore.h"

struct scan {
    const struct tree *tree;
    struct manifest *manifest;
    struct ignore *ignore;
    struct stat state_dir; /* zeros if there is none */
    memories_error **error;
};

uint64_t scan_stamp(const struct stat *info)
{
    const uint64_t parts[] = { info->st_ino,
                               (uint64_t)info->st_size,
                               (uint64_t)info->st_mtim.tv_sec,
                               (uint64_t)info->st_mtim.tv_nsec,
                               (uint64_t)info->st_ctim.tv_sec,
                               (uint64_t)info->st_ctim.tv_nsec };
    uint64_t stamp = 0;
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        stamp = (stamp ^ parts[i]) * UINT64_C(0x100000001B3); /* the prime of FNV */
    return stamp;
}

char *scan_path(const struct tree *tree, const char *entry_path)
{
    return strcmp(entry_path, MANIFEST_SINGLE_PATH) ? text_format("%s/%s", tree->path, entry_path) : strdup(tree->path);
}

static void hint_to_ignore(const struct tree *tree, const char *advice, memories_error **error)
{
    error_hint(error, "%s, or exclude it with a line in %s/" IGNORE_FILE, advice, tree->path);
}

int scan_fail(const struct tree *tree, const char *path, int number, memories_error **error)
{
    /* Not error_set_errno: its codes would say that a deployment is missing, or that a cloud refuses. */
    error_set(error, MEMORIES_INVALID, "can't read %s", path);
    error_cause(error, "%s", strerror(number));
    if (number == EACCES && strcmp(path, tree->path))
        hint_to_ignore(tree, "make it readable", error);
    return MEMORIES_INVALID;
}

int scan_check_cancel(const struct tree *tree, memories_error **error)
{
    return tree->cancel && atomic_load(tree->cancel)
               ? error_set(error, MEMORIES_CANCELLED, "cancelled while %s was being packed", tree->path)
               : 0;
}

static const char *kind_of(mode_t mode)
{
    return S_ISDIR(mode) ? "a directory" : S_ISSOCK(mode) ? "a socket" : S_ISFIFO(mode) ? "a pipe" : "a device";
}

static bool is_state_dir(const struct scan *scan, const struct stat *info)
{
    return S_ISDIR(info->st_mode) && info->st_dev == scan->state_dir.st_dev && info->st_ino == scan->state_dir.st_ino;
}

static bool has_child(const char *place, const char *name)
{
    AUTO_FREE char *path = text_format("%s/%s", place, name);
    return path && access(path, F_OK) == 0;
}

/* One of scheduled backups, or another state directory. */
static bool is_own_directory(const char *place)
{
    return has_child(place, BACKUPS_MARKER) || (has_child(place, STATE_KEY_FILE) && has_child(place, "memories.db"));
}

/* A backup may have any name. What can't be read is refused later. */
static bool is_own_file(const char *place, const char *name)
{
    if (!strcmp(name, STATE_KEY_FILE) || !strcmp(name, BACKUPS_MARKER))
        return true;
    char begin[sizeof BACKUP_MAGIC + 1] = "";
    AUTO_FD int fd = open(place, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    const char *format = fd >= 0 && read(fd, begin, sizeof begin - 1) > 0 ? text_after(begin, BACKUP_MAGIC) : NULL;
    return format && *format >= '1' && *format <= '9';
}

static struct entry file_entry(const char *path, const struct stat *info)
{
    return (struct entry){ .kind = info->st_mode & S_IXUSR ? ENTRY_PROGRAM : ENTRY_FILE,
                           .path = (char *)path,
                           .bytes = (uint64_t)info->st_size,
                           .stamp = scan_stamp(info) };
}

static int add_entry(struct scan *scan, const struct entry *entry)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = manifest_add(scan->manifest, entry, &problem);
    if (failed != MEMORIES_INVALID)
        return failed ? error_move(scan->error, STEAL(problem)) : 0;
    error_set(scan->error, failed, "%s is too large to deploy", scan->tree->path);
    error_cause(scan->error, "%s", memories_error_message(problem));
    if (scan->ignore)
        error_hint(scan->error, "list the files that the nodes don't need in %s/" IGNORE_FILE, scan->tree->path);
    return failed;
}

static int refuse_name(struct scan *scan, const char *what, const char *place)
{
    AUTO_FREE char *shown = utf8_repair(place);
    if (!shown)
        return error_no_memory(scan->error);
    error_set(scan->error, MEMORIES_INVALID, "the %s of %s is not UTF-8", what, shown);
    hint_to_ignore(scan->tree, "rename it", scan->error);
    return MEMORIES_INVALID;
}

static int add_link(struct scan *scan, const char *path, const char *place)
{
    char target[MANIFEST_PATH_BYTES_MAX + 1];
    ssize_t length = readlink(place, target, sizeof target - 1);
    if (length < 0)
        return scan_fail(scan->tree, place, errno, scan->error);
    target[length] = '\0';
    if (!utf8_is_valid(target, (size_t)length))
        return refuse_name(scan, "target", place);
    return add_entry(scan, &(struct entry){ .kind = ENTRY_LINK, .path = (char *)path, .target = target });
}

static int add_subdirectory(struct scan *scan, char *path, const char *place, const struct stat *info)
{
    if (is_state_dir(scan, info) || (is_own_directory(place) && !ignore_asks_for(scan->ignore, path, true)))
        return 0;
    return add_entry(scan, &(struct entry){ .kind = ENTRY_DIRECTORY, .path = path });
}

static bool is_withheld(const struct scan *scan, const char *path, const char *place, const struct stat *info)
{
    const struct tree *tree = scan->tree;
    return !ignore_asks_for(scan->ignore, path, S_ISDIR(info->st_mode)) &&
           ((S_ISREG(info->st_mode) && is_own_file(place, strrchr(place, '/') + 1)) ||
            (tree->is_private && tree->is_private(place, info, tree->user_data)));
}

static int add_child(struct scan *scan, const char *directory, const struct dirent *child)
{
    AUTO_FREE char *path = directory ? text_format("%s/%s", directory, child->d_name) : strdup(child->d_name);
    AUTO_FREE char *place = path ? scan_path(scan->tree, path) : NULL;
    if (!place)
        return error_no_memory(scan->error);
    struct stat info;
    int number = lstat(place, &info) ? errno : 0;
    if (ignore_matches(scan->ignore, path, number ? child->d_type == DT_DIR : S_ISDIR(info.st_mode)))
        return 0;
    if (!utf8_is_valid(path, strlen(path)))
        return refuse_name(scan, "name", place);
    if (number)
        return scan_fail(scan->tree, place, number, scan->error);
    if (is_withheld(scan, path, place, &info))
        return scan->tree->withheld && json_add_string(scan->tree->withheld, path) ? error_no_memory(scan->error) : 0;
    if (S_ISLNK(info.st_mode))
        return add_link(scan, path, place);
    if (S_ISDIR(info.st_mode))
        return add_subdirectory(scan, path, place, &info);
    const struct entry entry = file_entry(path, &info);
    if (S_ISREG(info.st_mode))
        return add_entry(scan, &entry);
    error_set(scan->error, MEMORIES_INVALID, "%s is %s, which can't be shipped to a node", place,
              kind_of(info.st_mode));
    hint_to_ignore(scan->tree, "remove it", scan->error);
    return MEMORIES_INVALID;
}

/* directory: the path of its entry; NULL for the top. */
static int add_children(struct scan *scan, const char *directory)
{
    AUTO_FREE char *place = scan_path(scan->tree, directory ? directory : MANIFEST_SINGLE_PATH);
    DIR *children = place ? opendir(place) : NULL;
    if (!children)
        return place ? scan_fail(scan->tree, place, errno, scan->error) : error_no_memory(scan->error);
    int failed = 0;
    while (!failed && !(failed = scan_check_cancel(scan->tree, scan->error))) {
        errno = 0;
        const struct dirent *child = readdir(children);
        if (!child) {
            failed = errno ? scan_fail(scan->tree, place, errno, scan->error) : 0;
            break;
        }
        if (strcmp(child->d_name, ".") && strcmp(child->d_name, ".."))
            failed = add_child(scan, directory, child);
    }
    closedir(children);
    return failed;
}

/* A file that is there and can't be read is an error: it may name what must not leave this machine. */
static struct ignore *read_rules(const struct tree *tree, memories_error **error)
{
    AUTO_FREE char *path = scan_path(tree, IGNORE_FILE);
    struct stat info;
    if (!path)
        return error_null(error);
    if (lstat(path, &info) && errno == ENOENT)
        return ignore_parse(tree->left_out, "", 0, error);
    if (!stat(path, &info) && !S_ISREG(info.st_mode)) {
        error_set(error, MEMORIES_INVALID, "%s is %s, not a file", path, kind_of(info.st_mode));
        return NULL;
    }
    size_t bytes;
    AUTO_FREE char *content = file_read(path, IGNORE_BYTES_MAX, &bytes, error);
    if (!content && error && *error && (*error)->code != MEMORIES_NO_MEMORY)
        (*error)->code = MEMORIES_INVALID;
    return content ? ignore_parse(tree->left_out, content, bytes, error) : NULL;
}

/* The manifest is also the queue of the directories to be listed, so depth costs neither stack nor descriptors. */
static int add_directory(struct scan *scan)
{
    scan->ignore = read_rules(scan->tree, scan->error);
    int failed = scan->ignore ? add_children(scan, NULL) : MEMORIES_INVALID;
    for (size_t i = 0; !failed && i < scan->manifest->count; i++)
        if (scan->manifest->entries[i].kind == ENTRY_DIRECTORY)
            failed = add_children(scan, scan->manifest->entries[i].path);
    ignore_free(scan->ignore);
    manifest_sort(scan->manifest);
    return failed;
}

int scan_tree(const struct tree *tree, struct manifest *manifest, memories_error **error)
{
    struct scan scan = { .tree = tree, .manifest = manifest, .error = error };
    struct stat info;
    if (stat(tree->state_dir, &info) == 0)
        scan.state_dir = info;
    if (stat(tree->path, &info)) {
        int number = errno;
        return path_is_content(tree->path)
                   ? error_set(error, MEMORIES_INVALID,
                               "expected a path, but this value looks like the content of a file")
                   : scan_fail(tree, tree->path, number, error);
    }
    if (S_ISREG(info.st_mode)) {
        const struct entry entry = file_entry(MANIFEST_SINGLE_PATH, &info);
        return add_entry(&scan, &entry);
    }
    if (!S_ISDIR(info.st_mode) || !tree->may_be_directory)
        return error_set(error, MEMORIES_INVALID, "%s is %s, not a file%s", tree->path, kind_of(info.st_mode),
                         tree->may_be_directory ? " or a directory" : "");
    if (is_state_dir(&scan, &info))
        return error_with_hint(error, MEMORIES_INVALID,
                               "keep the application's files and memories' state in different directories",
                               "%s is the state directory, which contains the keys of all deployments", tree->path);
    return add_directory(&scan);
}
