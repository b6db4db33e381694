/* procfile.c - the lines "NAME: COMMAND" of a Procfile become services, and `release` */
#include <ctype.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "common/product/gunicorn.h"
#include "common/product/specifiers.h"
#include "operations/tools/init/project.h"

#define PROCFILE "Procfile"

/* false: the name has been there before. */
static bool add_process(struct project *project, const char *name, const char *command)
{
    static const char *const for_people[] = { "console", "shell", "rake", NULL };
    if (text_is_listed(name, for_people)) {
        project_say(project, PROCFILE, "the process %s is left out; to run such one-off commands, use `memories run`",
                    name);
        return true;
    }
    AUTO_FREE char *escaped = specifiers_escape(command);
    project->no_memory |= !escaped;
    bool is_release = !strcmp(name, "release");
    project_say(project, PROCFILE, "%s %s", name,
                is_release            ? "runs before each new version starts"
                : strcmp(name, "web") ? "is a service"
                                      : "is a service that listens on $PORT");
    if (gunicorn_is_synchronous(command) && !project_has(project, "gunicorn.conf.py") &&
        project_set(project, "environment", "GUNICORN_CMD_ARGS", GUNICORN_THREADS))
        project_say(project, PROCFILE,
                    "gunicorn is given threads, because otherwise one slow visitor would block all "
                    "others");
    return project_set(project, is_release ? NULL : "services", name, escaped);
}

/* Only the service web gets PORT. */
static void find_web(struct project *project)
{
    json_object *services = json_get(project->workload, "services");
    json_each_member(json_get(services, "web") ? NULL : services, name, command) {
        if (!rules_match(project, json_object_get_string(command), "\\$\\{?PORT\\b"))
            continue;
        project_say(project, PROCFILE, "the process %s is renamed to `web`, since it listens on $PORT", name);
        project->no_memory |= json_set(services, "web", json_ref(command)) != 0;
        json_object_object_del(services, name);
        return;
    }
}

void guess_procfile(struct project *project)
{
    const char *text = project_read(project, PROCFILE), *line;
    for (unsigned number = 1; !project->problem && (line = project_next_line(project, &text)); number++) {
        if (!*line || *line == '#')
            continue;
        int length = (int)strspn(line, WORD_CHARACTERS "-");
        const char *command = text_after(line + length + strspn(line + length, " \t"), ":");
        if (!utf8_is_valid(line, strlen(line)))
            project_fail(project, "save the file as UTF-8", PROCFILE ":%u: the line is not UTF-8", number);
        else if (!isalnum((unsigned char)*line) || !command || !*command)
            project_fail(project, "write each process on one line, as in web: python3 server.py",
                         PROCFILE ":%u: expected NAME: COMMAND", number);
        else if (!add_process(project, project_format(project, "%.*s", length, line), command + strspn(command, " \t")))
            project_fail(project, "remove one of the two lines", PROCFILE ":%u: %.*s is defined twice", number, length,
                         line);
    }

    find_web(project);
}
