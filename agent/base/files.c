/* files.c - the agent's own files, see files.h */
#include "agent/base/files.h"

#include <errno.h>
#include <libgen.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"

int file_replace(const char *path, const char *text)
{
    AUTO_FREE char *copy = strdup(path);
    int failed = copy ? fs_make_directory(dirname(copy), 0700, FS_SYNC_NAME, NULL) : ENOMEM;
    return failed ? failed : fs_replace(path, text, strlen(text), FS_OWNER_ONLY, FS_DURABLE | FS_SOLE_WRITER, NULL);
}
