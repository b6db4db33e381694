/* warnings.c - what the program that looks after a deployment wants its status to say, see warnings.h */
#include "operations/record/warnings.h"

#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"

#define DIRECTORY "%s/warnings"
#define FILE_BYTES_MAX (16 << 20)

json_object *warnings_read(const char *state_dir, const char *id)
{
    AUTO_FREE char *path = text_format(DIRECTORY "/%s", state_dir, id);
    AUTO_FREE char *text = path ? file_read(path, FILE_BYTES_MAX, NULL, NULL) : NULL;
    AUTO_JSON json_object *warnings = text ? json_parse(text, path, NULL) : NULL;
    return json_count(warnings) ? STEAL(warnings) : NULL;
}

int warnings_write(const char *state_dir, const char *id, json_object *warnings, memories_error **error)
{
    AUTO_FREE char *path = text_format(DIRECTORY "/%s", state_dir, id);
    AUTO_FREE char *text = warnings ? json_text(warnings) : NULL;
    return warnings && !text ? error_no_memory(error) : file_put(path, text, false, error);
}
