/* origin.c - where restored data come from, see configuration.h */
#include "cli/configuration.h"

#include <string.h>
#include <sys/stat.h>

#include <memories/backups.h>

#include "cli/passphrase.h"
#include "cli/report.h"
#include "cli/terminal/when.h"
#include "common/base/clock.h"
#include "common/base/encoding.h"
#include "common/base/json.h"
#include "common/base/path.h"
#include "common/product/names.h"
#include "common/product/own_files.h"

void origin_clear(struct origin *origin)
{
    free(origin->source);
    text_wipe(&origin->passphrase);
    text_wipe(&origin->keys);
    memories_backup_file_free(origin->file);
    json_object_put(origin->listing);
}

static const char *const *secrets_of(const struct program *program)
{
    return program_values(program, program_has(program, OPTION_SECRET) ? OPTION_SECRET : OPTION_ARCHIVE_SECRET);
}

/* Whether something beside the backup is to be read from standard input. */
static bool is_input_taken(const struct program *program, const char *path)
{
    const struct settings *settings = &program->settings;
    bool is_taken = text_equals(program_value(program, OPTION_PASSPHRASE_FILE), "-");
    for (unsigned i = 0; i < settings->argument_count; i++)
        is_taken = is_taken || (settings->arguments[i] != path && !strcmp(settings->arguments[i], "-"));
    for (const char *const *secret = secrets_of(program); secret && *secret; secret++)
        is_taken = is_taken || !strcmp(strchrnul(*secret, '='), "=-");
    return is_taken;
}

/* The value is the one that a configuration gets of the same file. */
static int read_secret(struct program *program, const char *name, char **value)
{
    const char *path = NULL;
    for (const char *const *secret = secrets_of(program); secret && *secret; secret++)
        if (text_begins_with(text_after(*secret, name), "="))
            path = strchr(*secret, '=') + 1;
    AUTO_FREE char *bytes = NULL;
    size_t count = 0;
    int code = path ? configuration_read_secret(program, name, path, &bytes, &count) : EXIT_OK;
    if (!path || code != EXIT_OK)
        return code;
    if (!(*value = encoding_read_lines(bytes, &count)))
        return report_no_memory(program);
    encoding_drop_line_end(*value, count);
    return EXIT_OK;
}

/* The library knows an address by its slash. */
static int begin(struct program *program, const char *word, bool is_address, struct origin *origin)
{
    origin->source = text_format("%s%s", is_address && !strchr(word, '/') ? "./" : "", word);
    int code = origin->source ? read_secret(program, ARCHIVE_KEYS_SECRET, &origin->keys) : report_no_memory(program);
    return code == EXIT_OK ? read_secret(program, ARCHIVE_PASSPHRASE_SECRET, &origin->passphrase) : code;
}

static bool is_directory(const char *path)
{
    struct stat info;
    return !stat(path, &info) && S_ISDIR(info.st_mode);
}

/* ---- Attempts with a passphrase ---- */

static void unseal(struct program *program, const char *passphrase, void *file, memories_error **error)
{
    memories_backup_file_unseal(program->context, file, passphrase, error);
}

static void open_moment(struct program *program, const char *passphrase, void *user_data, memories_error **error)
{
    struct origin *origin = user_data;
    uint32_t flags = program_has(program, OPTION_PARTIAL) ? MEMORIES_ARCHIVE_PARTIAL : 0;
    const struct memories_archive_options options = { sizeof options, flags, passphrase, origin->keys };
    const struct moment_text at = moment_utc(program->settings.at_us);
    origin->file = memories_backups_open(program->context, origin->source,
                                         program_has(program, OPTION_AT) ? at.text : NULL, &options, error);
}

static void list(struct program *program, const char *passphrase, void *user_data, memories_error **error)
{
    struct origin *origin = user_data;
    const struct memories_archive_options options = { sizeof options, .passphrase = passphrase, .keys = origin->keys };
    json_replace(&origin->listing,
                 document_take(memories_backups_describe(program->context, origin->source, &options, error)));
}

/* error: of the first attempt, or NULL; taken over. Nobody is asked for what --secret or the deployment has told. */
static int finish(struct program *program, struct origin *origin, passphrase_fn *attempt, memories_error *error)
{
    bool has_another = passphrase_is_given(program) || (error && !origin->passphrase && strchr(origin->source, '/'));
    if (!has_another ||
        !(memories_error_code(error) == MEMORIES_DENIED || json_get(origin->listing, "needs_passphrase")))
        return error ? report_error(program, error) : EXIT_OK;
    memories_error_free(error);
    return passphrase_try(program, origin->source, true, attempt, origin);
}

/* ---- What the commands call ---- */

/* A URL may name either. As a folder it is tried if it is no object; if that finds nothing, the first error counts. */
static int open_source(struct program *program, struct origin *origin)
{
    memories_error *as_file = NULL, *error = NULL;
    if (path_is_url(origin->source) && !origin->keys && !program_has(program, OPTION_AT)) {
        origin->file = memories_backup_file_open(program->context, origin->source, &as_file);
        if (memories_error_code(as_file) != MEMORIES_NOT_FOUND && memories_error_code(as_file) != MEMORIES_INVALID)
            return as_file ? report_error(program, as_file) : EXIT_OK;
    }
    open_moment(program, origin->passphrase, origin, &error);
    bool is_neither = as_file && memories_error_code(error) == MEMORIES_NOT_FOUND;
    memories_error_free(is_neither ? error : as_file);
    return finish(program, origin, open_moment, is_neither ? as_file : error);
}

static bool names_file(const char *path)
{
    const char *end = strchrnul(path, '?'), *ending = memrchr(path, '.', (size_t)(end - path));
    if (path_is_url(path))
        return text_after(ending, BACKUP_ENDING) == end;
    return !strcmp(path, "-") || !is_directory(path);
}

int origin_open(struct program *program, const char *path, struct origin *origin)
{
    memories_error *error = NULL;
    int code = EXIT_OK;
    if (text_equals(path, "-") && is_input_taken(program, path))
        return report_usage(
            program, "the backup is read from standard input, so no other argument can be \"-\" (standard input)");
    if (!path || !names_file(path)) {
        code = begin(program, path ? path : program->settings.arguments[0], path != NULL, origin);
        code = code == EXIT_OK ? open_source(program, origin) : code;
    } else if (program_has(program, OPTION_AT)) {
        return report_usage(program, "--at needs an archive or a folder of backups, but the source is a single backup "
                                     "file");
    } else if (program_has(program, OPTION_PARTIAL)) {
        return report_usage(program, "--partial needs an archive, but the source is a backup file");
    } else {
        memories_context_set_timeout(program->context, program->settings.timeout_seconds);
        origin->file = memories_backup_file_open(program->context, path, &error);
        if (!origin->file)
            return report_error(program, error);
    }
    if (code != EXIT_OK || memories_backup_file_json(origin->file))
        return code;
    return passphrase_try(program, path ? path : "the backup", false, unseal, origin->file);
}

int origin_list(struct program *program, const char *word, struct origin *origin)
{
    memories_error *error = NULL;
    /* An application's directory often has the name of its deployment. */
    AUTO_JSON json_object *deployment =
        is_directory(word) && !strchr(word, '/') ? document_of_deployment(program->context, word) : NULL;
    int code = begin(program, word, is_directory(word) && !deployment, origin);
    if (code != EXIT_OK)
        return code;
    list(program, origin->passphrase, origin, &error);
    return finish(program, origin, list, error);
}

void origin_tell(const struct program *program, const struct origin *origin)
{
    if (!origin->source)
        return;
    AUTO_JSON json_object *backup = json_tokener_parse(memories_backup_file_json(origin->file));
    const char *at = json_get_string(backup, "created_at");
    AUTO_FREE char *text = text_format("restoring the data as of %s", moment_in_full(at, clock_now_ms() * 1000).text);
    if (text)
        report_warning(program, "restore", "memories: ", text);
}
