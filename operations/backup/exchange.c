/* exchange.c - replaces a directory by another one, and takes that back, see exchange.h */
#include "operations/backup/exchange.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"

struct names {
    char *prepared;
    char *kept;
};

static void names_free(struct names *names)
{
    free(names->prepared);
    free(names->kept);
}
#define AUTO_NAMES __attribute__((cleanup(names_free)))

char *exchange_prepared(const char *path)
{
    return text_format("%s.restored", path);
}

static int names_make(struct names *names, const char *path, memories_error **error)
{
    *names = (struct names){ exchange_prepared(path), text_format("%s.kept", path) };
    return names->prepared && names->kept ? 0 : error_no_memory(error);
}

static bool is_there(const char *path)
{
    struct stat info;
    return !lstat(path, &info);
}

/* Renames, and waits until the change is on disk. */
static int move(const char *from, const char *to, memories_error **error)
{
    if (rename(from, to))
        return error_set_errno(error, errno, "can't move %s to %s", from, to);
    return file_sync_name(to, error);
}

int exchange_put(const char *path, memories_error **error)
{
    AUTO_NAMES struct names names;
    int failed = names_make(&names, path, error);
    if (failed || !is_there(names.prepared))
        return failed; /* this was done before */
    if (is_there(path))
        failed = is_there(names.kept)
                     ? error_set(error, MEMORIES_CONFLICT, "%s and %s are both there", path, names.kept)
                     : move(path, names.kept, error);
    return failed ? failed : move(names.prepared, path, error);
}

int exchange_mend(const char *path, bool is_back, memories_error **error)
{
    AUTO_NAMES struct names names;
    int failed = names_make(&names, path, error);
    const char *next = is_back ? names.kept : names.prepared;
    return failed || is_there(path) || !is_there(next) ? failed : move(next, path, error);
}

int exchange_undo(const char *path, memories_error **error)
{
    AUTO_NAMES struct names names;
    int failed = names_make(&names, path, error);
    if (!failed && is_there(names.kept)) {
        /* The new directory is renamed at once, so that never half of a directory has its name. */
        if (is_there(path) && !is_there(names.prepared))
            failed = move(path, names.prepared, error);
        if (!failed)
            failed = move(names.kept, path, error);
    }
    return failed ? failed : directory_remove(names.prepared, error);
}

int exchange_set_aside(const char *path, char **aside, memories_error **error)
{
    AUTO_NAMES struct names names;
    int failed = names_make(&names, path, error);
    *aside = NULL;
    if (failed || !is_there(names.kept) || !rmdir(names.kept))
        return failed;
    *aside = text_format("%s.former", path);
    failed = *aside ? directory_remove(*aside, error) : error_no_memory(error);
    return failed ? failed : move(names.kept, *aside, error);
}

int exchange_end(const char *path, memories_error **error)
{
    AUTO_NAMES struct names names;
    int failed = names_make(&names, path, error);
    if (!failed)
        failed = directory_remove(names.kept, error);
    return failed ? failed : directory_remove(names.prepared, error);
}
