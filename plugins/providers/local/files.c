/* files.c - files and directories of the provider */
#include "plugins/providers/local/files.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/flock.h"
#include "common/base/fs.h"
#include "common/base/io.h"
#include "common/base/text.h"

#define TAIL_BYTES (256 << 10)
#define LAST_LINES_BYTES 4095

/* Nothing that the provider reads is larger: node.json carries at most a node's bootstrap. */
#define FILE_BYTES_MAX ((size_t)64 << 20)

bool local_exists(const char *path)
{
    struct stat info;
    return lstat(path, &info) == 0;
}

char *local_file_read(const char *path, size_t *bytes, struct problem *problem)
{
    if (!path) {
        problem_no_memory(problem);
        return NULL;
    }
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY);
    if (fd < 0) {
        problem_set_errno(problem, errno, "can't open %s", path);
        return NULL;
    }
    char *content = read_to_end(fd, FILE_BYTES_MAX, bytes);
    if (!content && errno == ENOMEM)
        problem_no_memory(problem);
    else if (!content && errno == EFBIG)
        problem_set(problem, MEMORIES_INVALID, "%s is larger than %zu bytes", path, FILE_BYTES_MAX);
    else if (!content)
        problem_set_errno(problem, errno, "can't read %s", path);
    return content;
}

/* The file's last TAIL_BYTES, which may have NULs where text has expired. *got: how many there are. */
static char *read_tail(const char *path, ssize_t *got)
{
    char *tail = calloc(1, TAIL_BYTES + 1);
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NOFOLLOW | O_NONBLOCK);
    off_t end = fd < 0 || !tail ? 0 : lseek(fd, 0, SEEK_END);
    *got = end > 0 ? pread(fd, tail, TAIL_BYTES, end > TAIL_BYTES ? end - TAIL_BYTES : 0) : 0;
    return tail;
}

char *local_file_last_lines(const char *path, size_t lines, const char *left_out)
{
    ssize_t got, kept = 0;
    AUTO_FREE char *tail = read_tail(path, &got);
    for (ssize_t at = 0, length; at < got; at += length) {
        length = (ssize_t)strcspn(tail + at, "\n") + 1;
        bool is_cut = !at && got == TAIL_BYTES;
        memmove(tail + kept, tail + at, (size_t)length);
        kept += left_out && (is_cut || text_begins_with(tail + kept, left_out)) ? 0 : length;
    }
    while (kept && strchr("\n\r ", tail[kept - 1]))
        kept--;
    ssize_t start = kept;
    while (start && kept - start < LAST_LINES_BYTES && tail[start - 1] && (tail[start - 1] != '\n' || --lines))
        start--;
    return kept ? strndup(tail + start, (size_t)(kept - start)) : NULL;
}

char *local_file_find_line(const char *path, const char *const *beginnings)
{
    enum { line_bytes = 1000 };
    ssize_t got;
    AUTO_FREE char *tail = read_tail(path, &got);
    for (ssize_t at = got - 1; at >= 0; at--) {
        for (size_t i = 0; (!at || !tail[at - 1] || tail[at - 1] == '\n') && beginnings[i]; i++) {
            size_t length = strcspn(tail + at, "\n");
            if (!strncmp(tail + at, beginnings[i], strlen(beginnings[i])))
                return strndup(tail + at, length < line_bytes ? length : line_bytes);
        }
    }
    return NULL;
}

bool local_file_equals(const char *path, const char *content, size_t bytes)
{
    struct stat info;
    if (lstat(path, &info) || !S_ISREG(info.st_mode) || (size_t)info.st_size != bytes)
        return false;

    struct problem ignored;
    size_t present_bytes;
    AUTO_FREE char *present = local_file_read(path, &present_bytes, &ignored);
    return present && present_bytes == bytes && !memcmp(present, content, bytes);
}

static bool has_mode(const char *path, mode_t mode)
{
    struct stat info;
    return !lstat(path, &info) && (info.st_mode & 07777) == mode;
}

int32_t local_file_write(const char *path, const char *content, size_t bytes, mode_t mode, bool durable,
                         struct problem *problem)
{
    struct fs_fault fault;
    int number = !path ? ENOMEM : fs_replace(path, content, bytes, mode, durable ? FS_DURABLE : 0, &fault);
    if (!number || number == ENOMEM)
        return number ? problem_no_memory(problem) : MEMORIES_OK;

    bool is_full = number == ENOSPC || number == EDQUOT;
    if (is_full && has_mode(path, mode) && local_file_equals(path, content, bytes))
        return MEMORIES_OK;
    return problem_set_errno(problem, number, "can't %s %s",
                             fault.step == FS_CREATING ? "create a temporary file next to" : "write", path);
}

int32_t local_file_lock(int fd, const char *path, struct problem *problem)
{
    if (fd >= 0 && !flock_within(fd, LOCK_EX, LOCAL_LOCK_TIMEOUT_S * 1000))
        return 0;
    return problem_set_lock(problem, errno, path, LOCAL_LOCK_TIMEOUT_S);
}

json_object *local_json_read(const char *path, struct problem *problem)
{
    AUTO_FREE char *content = local_file_read(path, NULL, problem);
    if (!content)
        return NULL;
    enum json_tokener_error reason;
    AUTO_JSON json_object *json = json_tokener_parse_verbose(content, &reason);
    if (json_object_is_type(json, json_type_object))
        return STEAL(json);
    problem_set(problem, MEMORIES_FAILED, "%s is damaged: it is not a JSON object", path);
    if (reason != json_tokener_success)
        problem_cause(problem, "%s", json_tokener_error_desc(reason));
    return NULL;
}

int32_t local_json_write(const char *path, json_object *json, struct problem *problem)
{
    const char *text = json_object_to_json_string_ext(json, JSON_C_TO_STRING_PRETTY | JSON_C_TO_STRING_NOSLASHESCAPE);
    return text ? local_file_write(path, text, strlen(text), 0600, true, problem) : problem_no_memory(problem);
}

int32_t local_directory_make(const char *path, struct problem *problem)
{
    /* A parent may disappear in between, because the last deployment removes empty directories when it is deleted. */
    int number = path ? ENOENT : ENOMEM;
    for (int tries = 0; number == ENOENT && tries < 10; tries++)
        number = fs_make_directory(path, 0700, 0, NULL);
    if (number == ENOMEM)
        return problem_no_memory(problem);
    return number ? problem_set_errno(problem, number, "can't create the directory %s", path) : MEMORIES_OK;
}

int32_t local_directory_remove(const char *path, struct problem *problem)
{
    struct fs_fault fault;
    int number = fs_remove_tree(path, &fault);
    if (!number)
        return MEMORIES_OK;
    if (fault.step != FS_CROSSING_MOUNT)
        return problem_set_errno(problem, number, "can't %s %s in %s", fault.step == FS_OPENING ? "open" : "remove",
                                 fault.name, path);
    problem_set(problem, MEMORIES_CONFLICT, "%s in %s is a mount point", fault.name, path);
    return problem_hint(problem, "unmount the file system that is mounted there, and try again");
}

int32_t local_directory_list(const char *path, struct local_names *names, struct problem *problem)
{
    *names = (struct local_names){ 0 };
    if (!path)
        return problem_no_memory(problem);
    AUTO_DIR DIR *entries = opendir(path);
    if (!entries)
        return errno == ENOENT ? 0 : problem_set_errno(problem, errno, "can't list %s", path);
    size_t capacity = 0;
    for (struct dirent *entry; (entry = readdir(entries));) {
        if (entry->d_name[0] == '.')
            continue;
        if (!ARRAY_RESERVE(names->names, capacity, names->count + 1) ||
            !(names->names[names->count++] = strdup(entry->d_name))) {
            local_names_clear(names);
            return problem_no_memory(problem);
        }
    }
    array_sort(names->names, names->count, sizeof *names->names, text_compare_elements);
    return 0;
}

void local_names_clear(struct local_names *names)
{
    for (size_t i = 0; i < names->count; i++)
        free(names->names[i]);
    free(names->names);
    *names = (struct local_names){ 0 };
}
