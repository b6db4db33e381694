/* setting.c - settings that a cloud's own tools use, see setting.h */
#include "plugins/common/cloud/credentials/setting.h"

#include <errno.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/base/fs.h"
#include "common/base/json.h"
#include "common/base/path.h"
#include "sdk/kit/plugin.h"

#define SPACE " \t\r\n"

struct setting setting_find(const char *const *variables)
{
    for (; *variables; variables++)
        if (text_of_variable(*variables))
            return (struct setting){ text_of_variable(*variables), *variables };
    return (struct setting){ 0 };
}

char *setting_directory(const char *variable, const char *name)
{
    const char *given = text_of_variable(variable), *home = text_of_variable("HOME");
    return given ? strdup(given) : text_format("%s/%s", home ? home : "", name);
}

/* The value is not repeated. */
static int32_t refuse_path(struct memories_call *call, int32_t code, const char *source)
{
    return plugin_fail(call, code, source,
                       plugin_format(call,
                                     "correct %s; if it contains the secret itself, write the secret to a file and "
                                     "give the file's path",
                                     source),
                       "%s must be a path, but no file exists at the given path", source);
}

int32_t setting_check_path(struct memories_call *call, const char *variable)
{
    const char *path = text_of_variable(variable);
    return path && path_is_content(path) ? refuse_path(call, MEMORIES_INVALID, variable) : MEMORIES_OK;
}

int32_t setting_fail_file(struct memories_call *call, int number, const char *what, struct setting path)
{
    if (number == EILSEQ)
        return plugin_fail(call, MEMORIES_INVALID, path.text,
                           "if the file is UTF-16 without a byte order mark, save it as UTF-8",
                           "can't read %s %s: the file contains NUL characters", what, path.text);
    if (path.source && !path_may_be_shown(path.text))
        return refuse_path(call, MEMORIES_FAILED, path.source);
    return plugin_fail_errno(call, number, path.text,
                             path.source ? plugin_format(call, "correct %s", path.source) : NULL, "can't read %s %s",
                             what, path.text);
}

int32_t setting_read_token(struct memories_call *call, const char *what, struct setting path, char **token)
{
    int number = file_read(path.text, token);
    if (number)
        return setting_fail_file(call, number, what, path);
    const char *begin = *token + strspn(*token, SPACE);
    size_t length = strlen(begin);
    while (length && strchr(SPACE, begin[length - 1]))
        length--;
    memmove(*token, begin, length);
    (*token)[length] = '\0';
    return MEMORIES_OK;
}

int32_t setting_read(struct memories_call *call, const char *tool, const char *path, char **text)
{
    int number = path ? file_read(path, text) : ENOMEM;
    if (!number || number == ENOENT || number == ENOTDIR)
        return MEMORIES_OK;
    const char *what = path ? plugin_format(call, "%s's configuration", tool) : NULL;
    return what ? setting_fail_file(call, number, what, (struct setting){ path, NULL }) : plugin_no_memory(call);
}

int32_t setting_read_ini(struct memories_call *call, const char *tool, const char *path, const char *set,
                         json_object **document)
{
    AUTO_FREE char *text = NULL;
    size_t line;
    int32_t code = setting_read(call, tool, path, &text);
    if (code || !text)
        return code;
    *document = ini_parse(text, &line);
    if (*document)
        return MEMORIES_OK;
    if (!line)
        return plugin_no_memory(call);
    return plugin_fail(call, MEMORIES_INVALID, path, plugin_format(call, "set values with: %s", set),
                       "line %zu of %s is neither a section header nor of the form name = value", line, path);
}

const char *doctor_add_region(struct doctor *doctor, json_object *config, struct setting otherwise, const char *hint)
{
    const char *given = json_get_string(config, "region");
    struct setting region = given ? (struct setting){ given, "the configuration" } : otherwise;
    if (region.text)
        doctor_add(doctor, "region", "ok", plugin_format(doctor->call, "%s, of %s", region.text, region.source), NULL);
    else
        doctor_add(doctor, "region", "warning", "no default region is set, so each configuration must specify a region",
                   hint);
    return region.text;
}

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
