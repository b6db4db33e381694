/* shipping.c - writes the ignore file: what git ignores, except for the files that the deployment needs */
#include <string.h>

#include "operations/bundle/ignore.h"
#include "operations/tools/init/declared.h"

#define NESTED_BYTES_MAX (IGNORE_BYTES_MAX / 2)
#define EXCEPTIONS_BYTES_MAX (IGNORE_BYTES_MAX / 8)
#define NAMES_SHOWN 8

/* The lines of each .gitignore below the top, as the top would have them. */
static const char *nested_ignore_lines(struct project *project)
{
    const char *all = "";
    json_object *files = rules_find_all(project, "**/.gitignore");
    for (size_t i = 0; i < json_count(files); i++) {
        const char *file = json_get_string(json_at(files, i), "file"), *text = project_read(project, file);
        for (const char *line; strlen(all) < NESTED_BYTES_MAX && (line = project_next_line(project, &text));) {
            const char *pattern = line + (*line == '!'), *slash = strchr(pattern, '/');
            if (*pattern && *line != '#')
                all = project_format(project, "%s%s/%s%s%s\n", all, *line == '!' ? "!" : "",
                                     json_get_string(json_at(files, i), "folder"), slash && slash[1] ? "" : "**/",
                                     pattern + (*pattern == '/'));
        }
        if (strlen(all) >= NESTED_BYTES_MAX)
            project_say(project, file,
                        "only some of this file's patterns are copied to " IGNORE_FILE
                        ", which would otherwise be too long");
    }
    return all;
}

/* The length of the path, or of the highest directory above it, that the rules leave out; or 0. */
static int measure_ignored(struct project *project, const struct ignore *ignore, const char *path)
{
    for (const char *end = path; ignore && *end;) {
        end += 1 + strcspn(end + 1, "/");
        AUTO_FREE char *part = strndup(path, (size_t)(end - path));
        project->no_memory |= !part;
        if (part &&
            ignore_matches(ignore, part, *end || (!project_has(project, part) && declared_exists(project, part))))
            return (int)(end - path);
    }
    return 0;
}

/* That path or directory; or NULL. */
static const char *find_ignored(struct project *project, const char *lines, const char *path)
{
    struct ignore *ignore = ignore_parse(NULL, lines, strlen(lines), NULL);
    int length = measure_ignored(project, ignore, path);
    ignore_free(ignore);
    return length ? project_format(project, "%.*s", length, path) : NULL;
}

/* ---- What a Dockerfile copies ---- */

/* In a .dockerignore each pattern starts at the top. */
static const char *read_dockerignore(struct project *project, const char *dockerfile)
{
    const char *own = project_format(project, "%s.dockerignore", dockerfile);
    const char *text = project_read_source(project, project_has(project, own) ? own : ".dockerignore");
    json_object *lines = project_new_array(project);
    for (const char *line; (line = project_next_line(project, &text));) {
        if (*line == '!')
            return ""; /* its exceptions can reach into a directory that is left out */
        project->no_memory |= *line && *line != '#' && json_add_format(lines, "/%s", line + (*line == '/'));
    }
    return syntax_join(project, lines, "\n", SIZE_MAX);
}

static const char *add_copied(struct project *project, const char *lines, bool is_theirs)
{
    const struct dockerfile *dockerfile = &project->declared->dockerfile;
    const char *dockerignore = read_dockerignore(project, dockerfile->file);

    json_each_string(dockerfile->sources, source) {
        const char *path = syntax_fixed_part(project, source);
        if (!rules_match(project, path, "^{path}$") || !strcmp(path, "."))
            continue;

        if (rules_match(project, path, "^\\.git(/|$)")) {
            project_ask(project, dockerfile->file, "the image copies .git, which is never shipped; remove that step");
            continue;
        }
        if (rules_match(project, path, "{secret_file}")) {
            project_ask(project, dockerfile->file,
                        "the image copies %s, which is not shipped; remove that step, or add !/%s to " IGNORE_FILE,
                        path, path);
            continue;
        }
        if (find_ignored(project, dockerignore, path))
            project_ask(project, dockerfile->file, "the image copies %s, which .dockerignore excludes", path);

        const char *ignored = find_ignored(project, lines, path);
        if (!ignored)
            continue;
        if (is_theirs) {
            project_ask(project, dockerfile->file,
                        "the image copies %s, which is excluded from the shipped files; add !/%s to " IGNORE_FILE, path,
                        ignored);
            continue;
        }

        lines = project_format(project, "%s!/%s\n", lines, ignored);
        if (strcmp(ignored, path))
            lines = project_format(project, "%s!/%s\n", lines, path);
    }
    return lines;
}

/* ---- What is committed ---- */

/* Those of the files that only git's patterns leave out, and that are not known to hold secrets. */
static json_object *list_dropped(struct project *project, const char *lines, const char *own_lines, json_object *files)
{
    struct ignore *all = ignore_parse(NULL, lines, strlen(lines), NULL);
    struct ignore *own = ignore_parse(NULL, own_lines, strlen(own_lines), NULL);
    json_object *dropped = project_new_array(project);
    json_each_string(files, file) {
        if (project_has(project, file) && measure_ignored(project, all, file) && !measure_ignored(project, own, file) &&
            !rules_match(project, file, "{withheld_file}"))
            project->no_memory |= json_add_string(dropped, file) != 0;
    }

    ignore_free(all);
    ignore_free(own);
    return dropped;
}

/* With a wildcard for each byte that might have a meaning in a pattern or on a terminal. */
static const char *as_pattern(struct project *project, const char *path)
{
    AUTO_FREE char *pattern = strdup(path);
    project->no_memory |= !pattern;
    for (char *at = pattern; at && *(at += strspn(at, WORD_CHARACTERS "./@+-")); at++)
        *at = '?';
    return project_format(project, "%s", pattern ?: "");
}

/* git keeps a file that it tracks although its patterns name it. */
static const char *add_committed(struct project *project, const char *lines, const char *own_lines)
{
    json_object *committed = git_list_files(project);
    json_object *dropped = list_dropped(project, lines, own_lines, committed ?: project->paths);
    if (!committed && json_count(dropped))
        project_say(project, ".gitignore",
                    "init can't determine whether these files are committed, and " IGNORE_FILE
                    " excludes them; add a line !/FILE for each file that is needed: %s",
                    syntax_join(project, dropped, ", ", NAMES_SHOWN));

    size_t bytes_max = strlen(lines) + EXCEPTIONS_BYTES_MAX;
    json_each_string(committed ? dropped : NULL, file) {
        /* An exception can't reach into a directory that is left out. */
        for (const char *ignored; (ignored = find_ignored(project, lines, file));) {
            const char *pattern = as_pattern(project, ignored);
            if (strlen(lines) > bytes_max || project->no_memory) {
                project_ask(
                    project, IGNORE_FILE,
                    "this file excludes %s and other committed files; remove the lines that exclude those files",
                    as_pattern(project, file));
                return lines;
            }

            lines = project_format(project, "%s!/%s\n", lines, pattern);
            if (strcmp(ignored, file))
                lines = project_format(project, "%s/%s/*\n", lines, pattern);
        }
    }
    return lines;
}

/* ---- What the user has to write ---- */

/* Only the user knows whether such a file has secrets, or a developer's settings. */
static void ask_if_ignored(struct project *project, const char *lines, const char *file, const char *path)
{
    if (path && find_ignored(project, lines, path))
        topics_add(project, TOPIC_IGNORED, file, path, NULL);
}

static void ask_for_settings(struct project *project, const char *lines)
{
    bool is_built = rules_hold(project, "$image_is_built");
    json_each(is_built ? rules_find_all(project, "$started ~ (?<name>{path}/{path}\\.[a-z]+)") : NULL, match)
        ask_if_ignored(project, lines, project->declared->dockerfile.file,
                       declared_find_by_ending(project, json_get_string(match, "name")));

    json_each_string(json_get(project->workload, "volumes"), volume) {
        const char *source = text_after(volume, "%p/");
        if (source)
            ask_if_ignored(project, lines, project->declared->compose.file,
                           project_format(project, "%.*s", (int)strcspn(source, ":"), source));
    }

    json_each(rules_find_all(project, "$settings_to_write ~ ^(?<source>{path}) (?<name>{path})$"), match)
        ask_if_ignored(project, lines, json_get_string(match, "source"), json_get_string(match, "name"));
}

void guess_shipping(struct project *project)
{
    bool is_theirs = project_has(project, IGNORE_FILE);
    const char *own_lines =
        project_format(project, "/memories.yaml\n%s", json_get_string_or(project->variables, "ignored", ""));
    const char *lines = project_read(project, IGNORE_FILE);
    if (!is_theirs)
        lines = project_format(project, "# What is not shipped to the node, in the notation of .gitignore\n%s\n%s%s",
                               rules_hold(project, "$copies_gitignore") ? project_read(project, ".gitignore") : "",
                               nested_ignore_lines(project), own_lines);

    if (rules_hold(project, "$image_is_built"))
        lines = add_copied(project, lines, is_theirs);
    if (!is_theirs)
        lines = add_committed(project, lines, own_lines);
    ask_for_settings(project, lines);

    if (!project_add_file(project, IGNORE_FILE, lines))
        project_say(project, IGNORE_FILE,
                    "the existing file is used unchanged; make sure that it lists .env and other "
                    "files with secrets");
}
