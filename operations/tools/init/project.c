/* project.c - reads a project's files, and collects what is guessed from them, see project.h */
#include "operations/tools/init/project.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/base/fs.h"
#include "common/base/utf8.h"
#include "common/base/variadic.h"
#include "common/product/specifiers.h"

struct project project_new(void)
{
    struct project project = { .directory = -1, .kept = json_object_new_array() };
    project.paths = project_keep(&project, json_object_new_array());
    project.facts = project_new_object(&project);
    project.patterns = project_new_object(&project);
    project_forget(&project);
    return project;
}

void project_forget(struct project *project)
{
    project->workload = project_keep(project, json_object_new_object());
    project->files = project_keep(project, json_object_new_object());
    project->guesses = project_keep(project, json_object_new_array());
    project->variables = project_keep(project, json_object_new_object());
    project->decisions = project_new_array(project);
    project->names = project_new_object(project);
    project->literal_keys = project_new_array(project);
    project->unsettled = project_new_object(project);
    project->comments = project_new_array(project);
    project->no_memory |= json_set_all(project->variables, project->facts) != 0;
    project->build_loads_settings = false;
}

void project_clear(struct project *project)
{
    cleanup_fd(&project->directory);
    json_object_put(project->kept);
}

json_object *project_keep(struct project *project, json_object *value)
{
    if (value && !json_add(project->kept, value))
        return value;
    project->no_memory = true;
    return NULL;
}

static PRINTF_LIKE(2, 0) const char *keep_text(struct project *project, const char *format, va_list arguments)
{
    AUTO_FREE char *text = text_vformat(format, arguments);
    json_object *kept = project_keep(project, text ? json_object_new_string(text) : NULL);
    return kept ? json_object_get_string(kept) : "";
}

const char *project_format(struct project *project, const char *format, ...)
{
    return VARIADIC_RESULT(format, keep_text, project);
}

json_object *project_new_object(struct project *project)
{
    return project_keep(project, json_object_new_object());
}

json_object *project_new_array(struct project *project)
{
    return project_keep(project, json_object_new_array());
}

const char *project_escape(struct project *project, const char *text)
{
    AUTO_FREE char *escaped = specifiers_escape(text);
    project->no_memory |= !escaped;
    return project_format(project, "%s", escaped ? escaped : "");
}

void project_state(struct project *project, const char *name, const char *value)
{
    project->no_memory |=
        json_set_string(project->facts, name, value ?: "") || json_set_string(project->variables, name, value ?: "");
}

static void add_remark(struct project *project, json_object *remarks, const char *file, const char *text)
{
    AUTO_JSON json_object *remark = json_build(JSON_TEXT("file", file), JSON_TEXT("text", text));
    project->no_memory |= !remark || (!json_has(remarks, remark) && json_add(remarks, json_ref(remark)));
}

void project_say(struct project *project, const char *file, const char *format, ...)
{
    add_remark(project, project->guesses, file, VARIADIC_RESULT(format, keep_text, project));
}

void project_ask(struct project *project, const char *file, const char *format, ...)
{
    add_remark(project, project->decisions, file, VARIADIC_RESULT(format, keep_text, project));
}

void project_fail(struct project *project, const char *hint, const char *format, ...)
{
    if (project->problem)
        return;
    va_list arguments;
    va_start(arguments, format);
    project->problem = keep_text(project, format, arguments);
    project->hint = hint;
    va_end(arguments);
}

bool project_has(const struct project *project, const char *file)
{
    struct stat info;
    return !fstatat(project->directory, file, &info, 0) && S_ISREG(info.st_mode);
}

const char *project_read(struct project *project, const char *file)
{
    if (!project_has(project, file))
        return "";
    size_t count;
    AUTO_FREE char *bytes = fs_read(project->directory, file, FILE_BYTES_MAX, &count);
    AUTO_FREE char *text = bytes ? encoding_read_lines(bytes, &count) : NULL;
    if (!text) {
        project_fail(project, NULL, "can't read %s: %s", file, strerror(errno));
        return "";
    }
    if (strlen(text) != count)
        project_fail(project, "save the file as UTF-8", "%s contains NUL characters", file);
    for (char *at = text; (at = strchr(at, '\r'));)
        *at = '\n';
    return project_format(project, "%s", text);
}

const char *project_read_source(struct project *project, const char *file)
{
    return project_read_up_to(project, file, SOURCE_BYTES_MAX);
}

const char *project_read_up_to(struct project *project, const char *file, size_t bytes_max)
{
    size_t count = 0;
    AUTO_FREE char *bytes = project_has(project, file) ? fs_read(project->directory, file, bytes_max, &count) : NULL;
    AUTO_FREE char *text = bytes ? encoding_read_lines(bytes, &count) : NULL;
    return text && strlen(text) == count && utf8_is_valid(text, count) ? project_format(project, "%s", text) : "";
}

const char *project_next_line(struct project *project, const char **text)
{
    if (!**text)
        return NULL;
    const char *line = *text + strspn(*text, " \t");
    size_t length = strcspn(line, "\n");
    *text = line + length + (line[length] == '\n');
    while (length && strchr(" \t", line[length - 1]))
        length--;
    return length ? project_format(project, "%.*s", (int)length, line) : "";
}

bool project_set(struct project *project, const char *group, const char *key, const char *value)
{
    json_object *holder = group ? json_ensure_object(project->workload, group) : project->workload;
    if (json_get(holder, key))
        return false;
    project->no_memory |= json_set_string(holder, key, value) != 0;
    return true;
}

void project_set_variable(struct project *project, const char *name, const char *value, const char *in_build)
{
    if (value)
        project_set(project, "environment", name, value);
    if (!project->build_loads_settings)
        return;
    json_object *variables = json_ensure_object(json_get(project->workload, "build"), "environment");
    project->no_memory |= json_set_string(variables, name, in_build) != 0;
}

void project_add_step(struct project *project, const char *command, const char *output)
{
    json_object *build = json_ensure_object(project->workload, "build");
    const char *before = json_get_string(build, "command");
    project->no_memory |=
        json_set_string(build, "command", before ? project_format(project, "%s && %s", before, command) : command) ||
        (output && json_add_string(json_ensure_array(build, "output"), output));
}

bool project_add_file(struct project *project, const char *name, const char *content)
{
    struct stat info;
    if (!fstatat(project->directory, name, &info, AT_SYMLINK_NOFOLLOW))
        return false;
    project->no_memory |= json_set_string(project->files, name, content) != 0;
    return true;
}
