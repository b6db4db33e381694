/* init.c - the command init, which writes a first configuration for the application in a directory */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/configuration.h"
#include "cli/init/project.h"
#include "cli/report.h"
#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/base/json.h"

#define CONFIGURATION "memories.yaml"
#define IGNORE_FILE ".memoriesignore"
/* Leaves room for the name of an environment. */
#define NAME_BYTES_MAX 40
/* An ignore file may have twice as much. */
#define NESTED_BYTES_MAX (32u << 10)

/* It follows the last key of `config`. */
#define ARCHIVE_PROPOSAL                                                                                 \
    "  # Continuous backups, from which any minute can be restored. Name your bucket, and deploy with\n" \
    "  # --secret archive-keys=FILE --secret archive-passphrase=FILE\n"                                  \
    "  # backup: {archive: {to: \"s3://BUCKET/%s\", keep: 14d}}\n"

/* ---- Guessing ---- */

/* "my-shop" in the directory "2 My_Shop". */
static const char *guess_name(struct project *project)
{
    AUTO_FREE char *directory = getcwd(NULL, 0);
    char name[NAME_BYTES_MAX];
    int length = 0;
    for (const char *at = directory ? strrchr(directory, '/') : ""; *at && length < NAME_BYTES_MAX; at++) {
        if (*at != '_' && strchr(WORD_CHARACTERS, *at) && (length || !isdigit((unsigned char)*at)))
            name[length++] = *at | ('a' - 'A'); /* in lower case whatever the locale; digits have that bit */
        else if (length && name[length - 1] != '-')
            name[length++] = '-';
    }
    return length ? project_format(project, "%.*s", length - (name[length - 1] == '-'), name) : "app";
}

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
            project_say(project, file, "not all of it is in " IGNORE_FILE ", which would be too long");
    }
    return all;
}

/* These two return the configuration, which the project owns, or NULL. */

static json_object *of_workload(struct project *project)
{
    static const char *const order[] = { "directory",   "packages", "build",  "database", "cache", "keep",
                                         "environment", "release",  "static", "services", "ports", NULL };
    project_set(project, NULL, "directory", ".");
    guess_variables(project);
    const char *ignored = project_format(
        project, "# What is not shipped to the node, in the notation of .gitignore\n%s\n%s/" CONFIGURATION "\n%s",
        rules_hold(project, "$copies_gitignore") ? project_read(project, ".gitignore") : "",
        nested_ignore_lines(project), json_get_string(project->variables, "ignored") ?: "");
    if (!project_add_file(project, IGNORE_FILE, ignored))
        project_say(project, IGNORE_FILE, "it is used as it is; see that it names .env and other files with secrets");
    json_object *file = project_keep(project, json_object_new_object());
    json_object *workload = json_set_new_object(json_set_new_object(file, "config"), "workload");
    project->no_memory |= json_set_string(file, "topology", "standalone") != 0;
    for (const char *const *key = order; *key; key++) {
        json_object *value = json_get(project->workload, *key);
        if (json_get(value, "language") && json_object_object_length(value) == 1)
            value = json_get(value, "language");
        project->no_memory |= value && json_set(workload, *key, json_ref(value));
    }
    return file;
}

static json_object *of_compose(struct project *project, memories_context *context, const char *file,
                               memories_error **error)
{
    const char *source = project_read(project, file);
    if (strstr(source, "env_file") || (project_has(".env") && (strchr(source, '$') || strstr(source, "environment")))) {
        project_fail(
            project,
            project_format(project, "look for secrets in the result of: memories import %s >" CONFIGURATION, file),
            "%s may take values from .env or an env_file, which init does not copy", file);
        return NULL;
    }
    char *text = memories_import(context, file, error);
    json_object *answer = text ? project_keep(project, json_tokener_parse(text)) : NULL;
    memories_free(text);
    project_say(project, file,
                "its images run in a swarm; to deploy the code of this directory instead, write a Procfile");
    json_each(json_get(answer, "notes"), note)
        project_say(project, file, "%s: %s; %s", json_get_string(note, "key"), json_get_string(note, "text"),
                    json_get_string(note, "hint"));
    return json_get(answer, "configuration");
}

static int add_configuration(struct program *program, struct project *project, json_object *file)
{
    project->no_memory |= !json_get(file, "name") && json_set_string(file, "name", guess_name(project));
    AUTO_FREE char *json = json_text(file);
    memories_config *config = NULL;
    int code = json ? configuration_parse(program, json, &config) : EXIT_OK;
    char *yaml = config ? memories_config_yaml(config) : NULL;
    bool proposes = yaml && json_says(file, "topology", "standalone") && !strstr(yaml, "\n  backup:");
    const char *name = program_value(program, OPTION_NAME) ?: json_get_string_or(file, "name", "");
    project->no_memory |=
        !yaml || json_set_string(project->files, CONFIGURATION,
                                 proposes ? project_format(project, "%s" ARCHIVE_PROPOSAL, yaml, name) : yaml);
    memories_free(yaml);
    memories_config_free(config);
    return code;
}

static int read_domain(struct program *program, struct project *project)
{
    memories_config *config;
    int code = configuration_empty(program, &config);
    if (code != EXIT_OK)
        return code;
    json_object *given = project_keep(project, document_of_config(config));
    project->domain = json_get_string(json_get(json_get(given, "config"), "network"), "domain");
    return given ? EXIT_OK : report_no_memory(program);
}

static int guess(struct program *program, struct project *project)
{
    memories_error *error = NULL;
    json_object *file = NULL;
    guess_procfile(project);
    guess_by_rules(project);
    const char *compose_file = json_get_string(project->variables, "swarm");
    if (!project->problem)
        file = compose_file ? of_compose(project, program->context, compose_file, &error) : of_workload(project);
    if (error)
        return report_error(program, error);
    int code = file && !project->problem ? add_configuration(program, project, file) : EXIT_OK;
    if (code != EXIT_OK)
        return code;
    if (project->no_memory)
        return report_no_memory(program);
    return project->problem ? report_problem(program, EXIT_INVALID_CONFIG, project->hint, "%s", project->problem)
                            : EXIT_OK;
}

/* ---- Writing ---- */

/* Returns 0 or an errno value. */
static int create_file(const char *name, const char *content)
{
    int fd = open(name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
    if (fd < 0)
        return errno;
    int problem = write_all(fd, content, strlen(content)) ? errno : 0;
    if (close(fd) && !problem)
        problem = errno;
    if (problem)
        unlink(name);
    return problem;
}

/* Those before the key `end`; all if that is NULL. */
static void remove_files(json_object *files, const char *end)
{
    json_each_member(files, name, content) {
        if (name == end)
            break;
        unlink(name);
    }
}

/* All or none. */
static int create_files(const struct program *program, json_object *files)
{
    json_each_member(files, name, content) {
        int problem = create_file(name, json_object_get_string(content));
        if (!problem)
            continue;
        remove_files(files, name);
        return report_problem(program, EXIT_FAILED, NULL, "can't write %s: %s", name, strerror(problem));
    }
    return EXIT_OK;
}

/* A wrong option leaves no file, so that the command can be repeated. It shows only now: validation reads the files. */
static int check_options(struct program *program, json_object *files)
{
    if (!program_has(program, OPTION_PROVIDER) && !program_has(program, OPTION_NAME) &&
        !program_has(program, OPTION_SET))
        return EXIT_OK;
    const char *yaml = json_get_string(files, CONFIGURATION);
    memories_error *error = NULL;
    char *answer = NULL;
    memories_config *config = memories_config_parse(program->context, yaml, strlen(yaml), "", &error);
    bool is_valid = config && !memories_validate(program->context, config, &answer, &error);
    memories_free(answer);
    memories_config_free(config);
    if (is_valid)
        return EXIT_OK;
    remove_files(files, NULL);
    return report_error(program, error);
}

static int print_result(const struct program *program, struct project *project)
{
    if (program_has(program, OPTION_JSON)) {
        AUTO_JSON json_object *result = json_object_new_object();
        if (json_set_new(result, "written", json_keys(project->files)) ||
            json_set(result, "guesses", json_ref(project->guesses)))
            return report_no_memory(program);
        return print_json_object(program, result);
    }
    json_each(project->guesses, one)
        print_field(json_get_string(one, "file"), json_get_string(one, "text"));
    json_each_member(project->files, name, content)
        printf("Wrote %s\n", name);
    fflush(stdout);
    report_advice(program, "check these guesses, and try it%s with: memories deploy " CONFIGURATION,
                  program->settings.argument_count ? " in that directory" : "");
    return EXIT_OK;
}

int run_init(struct program *program)
{
    const char *directory = program->settings.argument_count ? program->settings.arguments[0] : ".";
    struct stat info;
    if (chdir(directory))
        return report_problem(program, EXIT_FAILED, NULL, "can't enter %s: %s", directory, strerror(errno));
    if (!lstat(CONFIGURATION, &info))
        return report_problem(program, EXIT_FAILED, "deploy it, or move it away to get a new one",
                              "%s/" CONFIGURATION " is there already", directory);
    struct project project = project_new();
    int code = read_domain(program, &project);
    if (code == EXIT_OK)
        code = guess(program, &project);
    if (code == EXIT_OK)
        code = create_files(program, project.files);
    if (code == EXIT_OK)
        code = check_options(program, project.files);
    if (code == EXIT_OK)
        code = print_result(program, &project);
    project_clear(&project);
    return code;
}
