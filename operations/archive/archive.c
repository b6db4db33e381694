/* archive.c - archives a directory with the system's tar, see archive.h */
#include "operations/archive/archive.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"

/* tar returns this if files have changed while it was reading them. */
#define SOME_DIFFER 1

/* Adds what tar has said about files, such as "tar: ./table.db: file changed as we read it". */
static int note_changes(char *words, json_object *changes)
{
    static const char own[] = "tar: ";
    int failed = 0;
    char *rest = NULL;
    for (char *line = strtok_r(words, "\n", &rest); !failed && line; line = strtok_r(NULL, "\n", &rest)) {
        const char *said = strstr(line, own); /* tar may call itself by its path, and a login has lines of its own */
        if (said && !strstr(said, ": socket ignored"))
            failed = json_add_string(changes, said + strlen(own));
    }
    return failed || json_count(changes) ? failed : json_add_string(changes, "tar did not report which files changed");
}

/* Runs tar. Its first message becomes the cause of the error. */
static int run(const struct child *tar, int lost_code, json_object *changes, const char *what, memories_error **error)
{
    struct child_result result;
    int failed = child_run(tar, &result);
    if (failed || result.end == CHILD_WELL)
        return failed ? error_set_errno(error, failed, "can't run %s", tar->arguments[0]) : 0;
    if (result.end == CHILD_STOPPED)
        return error_set(error, MEMORIES_CANCELLED, "stopped on request");
    if (changes && result.code == SOME_DIFFER)
        return note_changes(result.words, changes) ? error_no_memory(error) : 0;
    if (lost_code && result.code == lost_code)
        error_set(error, MEMORIES_FAILED, "the connection to the node was lost while its data was being read");
    else
        error_set(error, MEMORIES_FAILED, "tar can't %s", what);
    error_cause(error, "%s", child_first_line(&result));
    return MEMORIES_FAILED;
}

int archive_make(const struct child *tar, int lost_code, json_object *changes, memories_error **error)
{
    return run(tar, lost_code, changes, "read the data", error);
}

struct archive_command archive_command(const char *file, const char *directory, const char *exclusion)
{
    static const char marker[] = "--exclude=./" ARCHIVE_MARKER;
    struct archive_command command = { { "tar", "--create", "--file", file, "--sparse", "--numeric-owner",
                                         "--one-file-system", "--acls", "--xattrs", "--xattrs-include=*",
                                         "--exclude=./lost+found", "--exclude=./.memories-restore", marker,
                                         "--directory", directory } };
    const char **end = command.words;
    while (*end)
        end++;
    if (exclusion)
        *end++ = exclusion;
    *end = ".";
    return command;
}

struct archive_command archive_list_command(const char *directory, const char *left_out)
{
    static const char script[] = "cd \"$1\" && exec find . -xdev -ignore_readdir_race "
                                 "'(' -path ./lost+found -o -path ./.memories-restore -o -path \"./$2\" ')' -prune "
                                 "-o -type f -links +1 -printf 'h %s %P\\0%i\\0' "
                                 "-o ! -type d -printf '%y %s %P\\0%l\\0'";
    return (struct archive_command){ { "sh", "-c", script, "sh", directory, left_out ? left_out : ARCHIVE_MARKER } };
}

int archive_write(const char *directory, const char *file, const atomic_int *cancel, memories_error **error)
{
    const struct archive_command command = archive_command(file, directory, NULL);
    const struct child tar = { .arguments = command.words, .cancel = cancel, .has_own_environment = true };
    return run(&tar, 0, NULL, "create an archive of the data", error);
}

/* The fields of a member's header, see "ustar Interchange Format" in POSIX's pax. */
enum { BLOCK_BYTES = 512, NAME_BYTES = 100, SIZE_AT = 124, SIZE_BYTES = 12, TYPE_AT = 156, MAGIC_AT = 257 };

/* The name in an extended header, which has records "LENGTH path=NAME\n". New string; NULL: there is none. */
static char *extended_name(const char *records, size_t count)
{
    static const char key[] = " path=";
    const char *found = memmem(records, count, key, strlen(key));
    const char *name = found ? found + strlen(key) : NULL;
    const char *end = name ? memchr(name, '\n', count - (size_t)(name - records)) : NULL;
    return end ? strndup(name, (size_t)(end - name)) : NULL;
}

/* long_name: what the member before has said about this one; or NULL. */
static bool is_data(const char *header, const char *long_name, json_object *ignored)
{
    /* a directory; what pax and GNU tar say about the next member */
    static const char types[] = { '5', 'x', 'g', 'L' };
    char name[NAME_BYTES + 1] = "";
    memcpy(name, header, NAME_BYTES);
    return !memchr(types, header[TYPE_AT], sizeof types) && !json_get(ignored, long_name ? long_name : name);
}

bool archive_has_no_files(const char *bytes, size_t count, json_object *ignored)
{
    static const char end[BLOCK_BYTES] = { 0 };
    AUTO_FREE char *long_name = NULL;
    for (size_t at = 0; at + BLOCK_BYTES <= count;) {
        const char *header = bytes + at;
        char size[SIZE_BYTES + 1] = "";
        if (!memcmp(header, end, BLOCK_BYTES))
            return true;
        memcpy(size, header + SIZE_AT, SIZE_BYTES);
        unsigned long length = strtoul(size, NULL, 8);
        at += BLOCK_BYTES;
        if (memcmp(header + MAGIC_AT, "ustar", 5) != 0 || length > count - at || is_data(header, long_name, ignored))
            return false;
        free(long_name);
        long_name = header[TYPE_AT] == 'x' ? extended_name(bytes + at, length) : NULL;
        at += (length + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    }
    return false;
}
