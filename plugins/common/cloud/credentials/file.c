/* file.c - reads the small files of settings and credentials, see setting.h */
#include "plugins/common/cloud/credentials/setting.h"

#include <errno.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/base/fs.h"

int file_read(const char *path, char **text)
{
    size_t count;
    *text = NULL;
    AUTO_FREE char *bytes = fs_read(AT_FDCWD, path, FILE_BYTES_MAX, &count);
    if (!bytes)
        return errno;
    AUTO_FREE char *read = encoding_read_lines(bytes, &count);
    if (!read || strlen(read) != count)
        return read ? EILSEQ : ENOMEM;
    *text = STEAL(read);
    return 0;
}
