/*
 * git.c - asks git for the files that it tracks
 *
 * A repository's own settings can make `git ls-files` start programs in two ways, and both are switched off: the file
 * system's monitor, and the transport by which a partial clone fetches what a sparse index lacks.
 */
#include <string.h>

#include "common/base/child.h"
#include "operations/tools/init/project.h"

#define LIST_BYTES_MAX (32u << 20)
#define TIMEOUT_MS 20000

json_object *git_list_files(struct project *project)
{
    const char *const arguments[] = { "git", "-C", project->path, "-c", "core.fsmonitor=", "ls-files", "-z", NULL };
    AUTO_BUFFER struct buffer list = { 0 };
    const struct child child = {
        .arguments = arguments,
        .environment = (char *const[]){ (char[]){ "GIT_ALLOW_PROTOCOL=" }, NULL },
        .output = &list,
        .output_bytes_max = LIST_BYTES_MAX,
        .timeout_ms = TIMEOUT_MS,
    };

    struct child_result result;
    if (child_run(&child, &result) || result.end != CHILD_WELL || !list.length)
        return NULL;

    json_object *files = project_new_array(project);
    const char *text = buffer_text(&list);
    project->no_memory |= !text;
    for (size_t at = 0; text && at < list.length; at += strlen(text + at) + 1)
        project->no_memory |= json_add_string(files, text + at) != 0;
    return files;
}
