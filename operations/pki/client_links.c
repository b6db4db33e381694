/* client_links.c - a deployment's client files under the names that Docker's clients look for, see client_links.h */
#include "operations/pki/client_links.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"

/* Makes the link under another name and renames it, so that other processes and threads never miss it. */
static int link_make(const char *path, const char *target, memories_error **error)
{
    char present[PATH_MAX];
    ssize_t length = readlink(path, present, sizeof present);
    if (length == (ssize_t)strlen(target) && !memcmp(present, target, (size_t)length))
        return 0;
    AUTO_FREE char *temporary = text_format("%s.%ld-%p", path, (long)getpid(), (void *)present);
    if (!temporary)
        return error_no_memory(error);
    unlink(temporary); /* left by a process that was killed */
    if (!symlink(target, temporary) && !rename(temporary, path))
        return 0;
    error_set_errno(error, errno, "can't create the link %s", path);
    unlink(temporary);
    return MEMORIES_FAILED;
}

char *client_links_make(json_object *files, memories_error **error)
{
    static const struct {
        const char *key, *name;
    } links[] = { { "ca_certificate", "ca.pem" }, { "client_certificate", "cert.pem" }, { "client_key", "key.pem" } };
    const char *first = json_get_string(files, links[0].key), *slash = first ? strrchr(first, '/') : NULL;
    AUTO_FREE char *directory = slash ? text_format("%.*s/docker", (int)(slash - first), first) : NULL;
    if (!directory)
        return error_null(error);
    int failed = directory_make(directory, 0700, error);
    for (size_t i = 0; !failed && i < ARRAY_COUNT(links); i++) {
        const char *file = json_get_string(files, links[i].key);
        const char *base = file ? strrchr(file, '/') : NULL;
        AUTO_FREE char *path = text_format("%s/%s", directory, links[i].name);
        AUTO_FREE char *target = base ? text_format("..%s", base) : NULL;
        failed = path && target ? link_make(path, target, error) : error_no_memory(error);
    }
    return failed ? NULL : STEAL(directory);
}
