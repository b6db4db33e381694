/* warnings.c - what the program that looks after a deployment wants its status to say, see warnings.h */
#include "operations/record/warnings.h"

#include <errno.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"

#define DIRECTORY "%s/warnings"
#define FILE_BYTES_MAX (16 << 20)

json_object *warnings_read(const char *state_dir, const char *id)
{
    size_t bytes;
    AUTO_FREE char *path = text_format(DIRECTORY "/%s", state_dir, id);
    AUTO_FREE char *text = path ? file_read(path, FILE_BYTES_MAX, &bytes, NULL) : NULL;
    AUTO_JSON json_object *warnings = text ? json_parse(text, path, NULL) : NULL;
    return json_count(warnings) ? STEAL(warnings) : NULL;
}

int warnings_write(const char *state_dir, const char *id, json_object *warnings, memories_error **error)
{
    AUTO_FREE char *directory = text_format(DIRECTORY, state_dir);
    AUTO_FREE char *path = text_format(DIRECTORY "/%s", state_dir, id);
    AUTO_FREE char *text = warnings ? json_text(warnings) : NULL;
    if (!directory || !path || (warnings && !text))
        return error_no_memory(error);
    if (!warnings)
        return unlink(path) == 0 || errno == ENOENT ? 0 : error_set_errno(error, errno, "can't remove %s", path);
    int failed = directory_make(directory, 0700, error);
    return failed ? failed : file_write(path, text, strlen(text), 0600, false, error);
}
