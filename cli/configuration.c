/* configuration.c - a configuration with the changes of the command line, see configuration.h */
#include "cli/configuration.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <memories/environments.h>

#include "cli/report.h"
#include "common/base/path.h"
#include "common/base/text.h"
#include "common/product/names.h"

static int set_region(memories_config *config, const char *region, memories_error **error)
{
    AUTO_FREE char *assignment = text_format("region=%s", region);
    return assignment ? memories_config_set(config, assignment, error) : MEMORIES_NO_MEMORY;
}

static int apply_options(const struct program *program, memories_config *config, memories_error **error)
{
    static const struct {
        enum option_id option;
        int (*set)(memories_config *config, const char *value, memories_error **error);
    } setters[] = {
        { OPTION_ENV, memories_config_set_environment },
        { OPTION_TOPOLOGY, memories_config_set_topology },
        { OPTION_PROVIDER, memories_config_set_provider },
        { OPTION_NAME, memories_config_set_name },
        { OPTION_REGION, set_region },
    };
    if (program_has(program, OPTION_PROVIDER))
        unsetenv("MEMORIES_PROVIDER"); /* what is typed on the command line overrides the environment */
    int failed = 0;
    for (size_t i = 0; !failed && i < ARRAY_COUNT(setters); i++)
        if (program_has(program, setters[i].option))
            failed = setters[i].set(config, program_value(program, setters[i].option), error);
    for (const char *const *set = program_values(program, OPTION_SET); !failed && set && *set; set++)
        failed = memories_config_set(config, *set, error);
    for (const char *const *file = program_values(program, OPTION_SECRETS_FILE); !failed && file && *file; file++)
        failed = memories_config_load_secrets(config, *file, error);
    return failed;
}

/* Large enough for a certificate with its chain. */
#define SECRET_BYTES_MAX 65536

/* What is no path may be the secret itself, and is not repeated. */
static int fail_secret_file(struct program *program, const char *name, const char *path, const char *problem)
{
    if (!strcmp(path, "-") || path_may_be_shown(path))
        return report_problem(program, EXIT_FAILED, NULL, "can't read the secret %s from %s: %s", name,
                              strcmp(path, "-") ? path : "standard input", problem);
    return report_problem(program, EXIT_FAILED,
                          "write --secret NAME=FILE, or --secret NAME=- and give the value on standard input",
                          "--secret %s= must be followed by the path of a file, but that file does not exist", name);
}

int configuration_read_secret(struct program *program, const char *name, const char *path, char **bytes, size_t *count)
{
    bool is_input = !strcmp(path, "-");
    FILE *file = is_input ? stdin : fopen(path, "re");
    if (!file)
        return fail_secret_file(program, name, path, strerror(errno));
    *bytes = malloc(SECRET_BYTES_MAX + 1);
    *count = *bytes ? fread(*bytes, 1, SECRET_BYTES_MAX + 1, file) : 0;
    int code = EXIT_OK;
    if (!*bytes)
        code = report_no_memory(program);
    else if (ferror(file) || *count > SECRET_BYTES_MAX)
        code =
            fail_secret_file(program, name, path, ferror(file) ? strerror(errno) : "the secret is longer than 64 KiB");
    if (!is_input)
        fclose(file);
    return code;
}

/* Handles NAME=FILE, NAME=- or NAME. The name is set first, so that no message shows what is not one. */
static int apply_secret(struct program *program, memories_config *config, const struct origin *origin,
                        const char *option)
{
    size_t length = strcspn(option, "="), count = 0;
    AUTO_FREE char *name = strndup(option, length), *bytes = NULL;
    memories_error *error = NULL;
    if (!name)
        return report_no_memory(program);
    const char *known = !origin                                    ? NULL
                        : !strcmp(name, ARCHIVE_KEYS_SECRET)       ? origin->keys
                        : !strcmp(name, ARCHIVE_PASSPHRASE_SECRET) ? origin->passphrase
                                                                   : NULL;
    if (memories_config_set_secret(config, name, known, &error))
        return report_error(program, error);
    if (known || !option[length])
        return EXIT_OK;
    int code = configuration_read_secret(program, name, option + length + 1, &bytes, &count);
    if (code == EXIT_OK && memories_config_set_secret_bytes(config, name, bytes, count, &error))
        return report_error(program, error);
    return code;
}

/* Applies the command line to the configuration. Takes it over, or the error if there is none. */
static int finish(struct program *program, memories_config *given, const struct origin *origin, memories_error *error,
                  memories_config **config)
{
    AUTO_CONFIG memories_config *loaded = given;
    if (!loaded || apply_options(program, loaded, &error))
        return error ? report_error(program, error) : report_no_memory(program);
    int code = EXIT_OK;
    for (const char *const *next = program_values(program, OPTION_SECRET); code == EXIT_OK && next && *next; next++)
        code = apply_secret(program, loaded, origin, *next);
    if (code == EXIT_OK)
        *config = STEAL(loaded);
    return code;
}

int configuration_open_from(struct program *program, const char *path, struct origin *origin, memories_config **config)
{
    memories_error *error = NULL;
    memories_context *context = program->context;
    const char *from = program_value(program, OPTION_FROM);
    *config = NULL;
    int code = from ? origin_open(program, from, origin) : EXIT_OK;
    if (code != EXIT_OK)
        return code;
    origin_tell(program, origin);
    memories_config *loaded = path ? memories_config_load(context, path, &error)
                                   : memories_config_load_backup_file(context, origin->file, &error);
    if (loaded && path && from && memories_config_set_backup_file(loaded, origin->file, &error))
        memories_config_free(STEAL(loaded));
    return finish(program, loaded, origin, error, config);
}

int configuration_open(struct program *program, const char *path, memories_config **config)
{
    AUTO_ORIGIN struct origin origin = { 0 };
    return configuration_open_from(program, path, &origin, config);
}

int configuration_recorded(struct program *program, memories_config **config)
{
    memories_error *error = NULL;
    *config = NULL;
    memories_config *recorded = memories_config_recorded(&error);
    return finish(program, recorded, NULL, error, config);
}

int configuration_empty(struct program *program, memories_config **config)
{
    memories_error *error = NULL;
    *config = NULL;
    memories_config *made = memories_config_parse(program->context, "{}", strlen("{}"), "the command line", &error);
    return finish(program, made, NULL, error, config);
}
