/* init.c - writes a first configuration for the application in a directory */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <memories/init.h>

#include "common/base/io.h"
#include "common/product/project.h"
#include "core/base/argument.h"
#include "operations/config/config.h"
#include "operations/config/rules.h"
#include "operations/context/context.h"
#include "operations/tools/compose/compose.h"
#include "operations/tools/init/declared.h"

/* It follows the last key of `config`. */
#define ARCHIVE_PROPOSAL                                                                                 \
    "  # Continuous backups, from which any minute can be restored. Name your bucket, and deploy with\n" \
    "  # --secret archive-keys=FILE --secret archive-passphrase=FILE\n"                                  \
    "  # backup: {archive: {to: \"s3://BUCKET/%s\", keep: 14d}}\n"

struct init {
    memories_context *context;
    const char *path; /* of the directory, absolute */
    struct memories_init_options options;
};

/* ---- Guessing ---- */

/* These two return the configuration, which the project owns, or NULL. */

static json_object *of_workload(struct project *project)
{
    static const char *const order[] = { "directory",    "image",    "packages", "build",   "port",        "database",
                                         "database_url", "cache",    "keep",     "volumes", "environment", "release",
                                         "static",       "services", "ports",    "health",  NULL };
    guess_variables(project);
    guess_gaps(project);
    if (rules_hold(project, "$image"))
        finish_image(project);
    if (!json_get(project->workload, "image") || rules_hold(project, "$mounts_files")) {
        project_set(project, NULL, "directory", ".");
        guess_shipping(project);
    }
    topics_pose(project);

    json_object *file = project_keep(project, json_object_new_object());
    json_object *config = json_set_new_object(file, "config");
    project->no_memory |= json_set_string(config, DEFAULTS_KEY, DEFAULTS_NEWEST) != 0;
    json_object *workload = json_set_new_object(config, "workload");
    project->no_memory |= json_set_string(file, "topology", "standalone") != 0;
    for (const char *const *key = order; *key; key++) {
        json_object *value = json_get(project->workload, *key);
        if (json_get(value, "language") && json_object_object_length(value) == 1)
            value = json_get(value, "language");
        project->no_memory |= value && json_set(workload, *key, json_ref(value));
    }
    return file;
}

static json_object *of_compose(struct project *project, const char *directory, const char *file, memories_error **error)
{
    const char *source = project_read(project, file);
    if (strstr(source, "env_file") ||
        (project_has(project, ".env") && (strchr(source, '$') || strstr(source, "environment")))) {
        project_fail(
            project,
            project_format(project,
                           "check the output of `memories import %s` for secrets, and save it as " PROJECT_FILE, file),
            "%s may take values from .env or an env_file, which init does not copy", file);
        return NULL;
    }
    AUTO_FREE char *text = compose_import(directory, file, error);
    json_object *answer = text ? project_keep(project, json_tokener_parse(text)) : NULL;
    project_say(project, file,
                "the Compose file's images run in a swarm; to deploy the code of this directory instead, "
                "write a Procfile");
    json_each(json_get(answer, "notes"), note)
        project_say(project, file, "%s: %s; %s", json_get_string(note, "key"), json_get_string(note, "text"),
                    json_get_string(note, "hint"));
    return json_get(answer, "configuration");
}

/* The configuration in a text, with the caller's options on top. */
static memories_config *parse_with_options(const struct init *init, const char *text, memories_error **error)
{
    const struct memories_init_options *options = &init->options;
    AUTO_CONFIG memories_config *config = memories_config_parse(init->context, text, strlen(text), "", error);
    int failed = !config || (options->provider && memories_config_set_provider(config, options->provider, error)) ||
                 (options->name && memories_config_set_name(config, options->name, error));
    for (const char *const *set = options->assignments; !failed && set && *set; set++)
        failed = memories_config_set(config, *set, error);
    return failed ? NULL : STEAL(config);
}

/* The end of the lines below the key at `at`, which are indented by more than `depth`. */
static const char *end_of_block(const char *at, size_t depth)
{
    do {
        at += strcspn(at, "\n");
        at += *at == '\n';
    } while (strspn(at, " ") > depth);
    return at;
}

/* With the variables that are not set at the end of the workload's `environment`. */
static const char *with_comments(struct project *project, const char *yaml)
{
    const char *workload = strstr(yaml, "\n  workload:\n");
    if (!workload || !json_count(project->comments))
        return yaml;

    const char *end = end_of_block(workload + 1, 2);
    const char *environment = strstr(workload, "\n    environment:\n");
    bool has_block = environment && environment < end;
    if (has_block)
        end = end_of_block(environment + 1, 4);

    json_object *lines = project_new_array(project);
    json_each_string(project->comments, comment) {
        const char *key = project_format(project, "\n      %.*s:", (int)strcspn(comment, ":"), comment);
        project->no_memory |= !strstr(workload, key) && json_add_format(lines, "      # %s\n", comment);
    }
    return project_format(project, "%.*s%s%s%s", (int)(end - yaml), yaml, has_block ? "" : "    # environment:\n",
                          syntax_join(project, lines, "", SIZE_MAX), end);
}

static int add_configuration(const struct init *init, struct project *project, json_object *file,
                             memories_error **error)
{
    project->no_memory |= !json_get(file, "name") && json_set_string(file, "name", project->name);
    AUTO_FREE char *json = json_text(file);
    AUTO_CONFIG memories_config *config = json ? parse_with_options(init, json, error) : error_null(error);
    if (!config)
        return MEMORIES_FAILED;
    AUTO_FREE char *bare = memories_config_yaml(config);
    const char *yaml = bare ? with_comments(project, bare) : NULL;
    bool proposes = yaml && json_says(file, "topology", "standalone") && !strstr(yaml, "\n  backup:");
    const char *text = proposes ? project_format(project, "%s" ARCHIVE_PROPOSAL, yaml, config->name) : yaml;
    return !text || json_set_string(project->files, PROJECT_FILE, text) || project->no_memory ? error_no_memory(error)
                                                                                              : 0;
}

static int guess(const struct init *init, struct project *project, memories_error **error)
{
    AUTO_CONFIG memories_config *given = parse_with_options(init, "{}", error);
    if (!given)
        return MEMORIES_INVALID;
    project->domain = json_get_string(json_get(project_keep(project, json_ref(given->config)), "network"), "domain");
    project->name = project_format(project, "%s", project_default_name(init->path).text);
    project->path = init->path;
    project->use = init->options.use;
    project_state(project, "domain", project->domain);

    guess_procfile(project);
    guess_by_rules(project);
    const char *compose_file = json_get_string(project->variables, "swarm");
    json_object *file = NULL;
    if (!project->problem)
        file = compose_file ? of_compose(project, init->path, compose_file, error) : of_workload(project);
    if (project->no_memory)
        return error_no_memory(error);
    if (project->problem)
        return project->hint ? error_with_hint(error, MEMORIES_INVALID, project->hint, "%s", project->problem)
                             : error_set(error, MEMORIES_INVALID, "%s", project->problem);
    return file ? add_configuration(init, project, file, error) : MEMORIES_FAILED;
}

/* ---- Writing ---- */

/* Returns 0 or an errno value. */
static int create_file(int directory, const char *name, const char *content)
{
    int fd = openat(directory, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
    if (fd < 0)
        return errno;
    int problem = write_all(fd, content, strlen(content)) ? errno : 0;
    if (close(fd) && !problem)
        problem = errno;
    if (problem)
        unlinkat(directory, name, 0);
    return problem;
}

/* Those before the key `end`; all if that is NULL. */
static void remove_files(const struct project *project, const char *end)
{
    json_each_member(project->files, name, content) {
        if (name == end)
            break;
        unlinkat(project->directory, name, 0);
    }
}

/* All or none. */
static int create_files(const struct project *project, memories_error **error)
{
    json_each_member(project->files, name, content) {
        int problem = create_file(project->directory, name, json_object_get_string(content));
        if (!problem)
            continue;
        remove_files(project, name);
        return error_set(error, MEMORIES_FAILED, "can't write %s: %s", name, strerrordesc_np(problem));
    }
    return 0;
}

/* A wrong option leaves no file, so that the call can be repeated. It shows only now: validation reads the files. */
static int check_options(const struct init *init, const struct project *project, memories_error **error)
{
    const struct memories_init_options *options = &init->options;
    if (!options->provider && !options->name && !(options->assignments && *options->assignments))
        return 0;
    const char *yaml = json_get_string(project->files, PROJECT_FILE);
    AUTO_CONFIG memories_config *config = memories_config_parse(init->context, yaml, strlen(yaml), "", error);
    int failed = config && text_keep(&config->directory, init->path)
                     ? memories_validate(init->context, config, NULL, error)
                     : error_no_memory(error);
    if (failed)
        remove_files(project, NULL);
    return failed;
}

static int check_directory(int fd, const char *name, memories_error **error)
{
    if (fd < 0)
        return error_set(error, MEMORIES_FAILED, "can't enter %s: %s", name, strerrordesc_np(errno));
    if (!fstatat(fd, PROJECT_FILE, &(struct stat){ 0 }, AT_SYMLINK_NOFOLLOW))
        return error_with_hint(error, MEMORIES_FAILED,
                               "deploy the existing file, or move it away to generate a new one",
                               "%s/" PROJECT_FILE " already exists", name);
    return 0;
}

char *memories_init(memories_context *context, const char *directory, const struct memories_init_options *given,
                    memories_error **error)
{
    struct memories_init_options options = MEMORIES_INIT_OPTIONS_INIT;
    if (context_check(context, error) || argument_given(directory, "directory", error) ||
        argument_options(&options, sizeof options, END_OF(memories_init_options, assignments), given,
                         "struct memories_init_options", error) ||
        argument_flags(options.flags, 0, error))
        return NULL;
    __attribute__((cleanup(project_clear))) struct project project = project_new();
    struct declared declared = { 0 };
    project.declared = &declared;
    AUTO_FREE char *path = realpath(directory, NULL);
    project.directory = path ? open(path, O_PATH | O_DIRECTORY | O_CLOEXEC) : -1;
    const struct init init = { context, path, options };
    if (check_directory(project.directory, directory, error) || guess(&init, &project, error) ||
        create_files(&project, error) || check_options(&init, &project, error))
        return NULL;
    AUTO_JSON json_object *result =
        json_build(JSON_NEW("written", json_keys(project.files)), JSON_REF("guesses", project.guesses),
                   JSON_REF("decisions", project.decisions));
    return result ? json_result(result, error) : error_null(error);
}
