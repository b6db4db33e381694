/* backup_open.c - opens a backup's file or an archive, and makes a configuration of it */
#include <string.h>

#include "common/base/path.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/archive/backup_file.h"
#include "operations/archive/source.h"
#include "operations/archiver/archiver.h"
#include "operations/backup/backup_secrets.h"
#include "operations/backup/offsite.h"
#include "operations/backup/restore_record.h"
#include "operations/config/config.h"

memories_backup_file *memories_backup_file_open(memories_context *context, const char *path, memories_error **error)
{
    if (argument_given(path, "path", error) || context_check(context, error))
        return NULL;
    if (path_is_url(path))
        return offsite_open(context, path, error);
    AUTO_FREE char *directory = restore_directory(context, error);
    return directory ? backup_source_open(path, directory, context->patience_ms, error) : NULL;
}

int memories_backup_file_unseal(memories_context *context, memories_backup_file *file, const char *passphrase,
                                memories_error **error)
{
    if (argument_given(file, "file", error) || argument_given(passphrase, "passphrase", error) ||
        context_check(context, error))
        return MEMORIES_INVALID;
    text_wipe(&file->passphrase);
    file->passphrase = strdup(passphrase);
    AUTO_ERROR memories_error *problem = NULL;
    int failed = backup_secrets_unseal(context, file, passphrase, &problem);
    if (failed != MEMORIES_DENIED || !file->stream)
        return failed ? error_move(error, STEAL(problem)) : 0;
    char *secret = offsite_team_secret(passphrase, error);
    failed = secret ? backup_secrets_unseal(context, file, secret, error) : MEMORIES_FAILED;
    text_wipe(&secret);
    return failed;
}

/* ---- Archives ---- */

static int check_arguments(memories_context *context, const char *source,
                           const struct memories_archive_options *options, struct memories_archive_options *known,
                           memories_error **error)
{
    context_begin(context);
    return context_check(context, error) || argument_given(source, "source", error) ||
           ARGUMENT_OPTIONS(memories_archive_options, flags, known, options, error) ||
           argument_flags(known->flags, MEMORIES_ARCHIVE_PARTIAL, error);
}

memories_backup_file *memories_archive_open(memories_context *context, const char *source, const char *at,
                                            const struct memories_archive_options *options, memories_error **error)
{
    struct memories_archive_options known = MEMORIES_ARCHIVE_OPTIONS_INIT;
    return check_arguments(context, source, options, &known, error) ? NULL
                                                                    : archiver_open(context, source, at, &known, error);
}

char *memories_archive_describe(memories_context *context, const char *source,
                                const struct memories_archive_options *options, memories_error **error)
{
    struct memories_archive_options known = MEMORIES_ARCHIVE_OPTIONS_INIT;
    AUTO_JSON json_object *archive = check_arguments(context, source, options, &known, error)
                                         ? NULL
                                         : archiver_describe(context, source, &known, error);
    return json_result(archive, error);
}

/* ---- Its configuration ---- */

static int fill_config(memories_config *config, memories_context *context, const struct backup_file *file,
                       memories_error **error)
{
    const char *name = json_get_string(file->header, "name");
    json_object *tree = backup_secrets_config(context, file, error);
    if (!tree)
        return MEMORIES_DENIED;
    json_replace(&config->config, tree);
    int failed = FIRST_FAILURE(memories_config_set_topology(config, json_get_string(file->header, "topology"), error),
                               memories_config_set_provider(config, json_get_string(file->header, "provider"), error));
    return !failed && name ? memories_config_set_name(config, name, error) : failed;
}

memories_config *memories_config_load_backup_file(memories_context *context, memories_backup_file *file,
                                                  memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file opened = { .fd = -1 };
    if (argument_given(file, "file", error) || backup_source_read(file, &opened, error))
        return NULL;
    AUTO_CONFIG memories_config *config = memories_config_parse(context, "{}", 2, "", error);
    if (!config || fill_config(config, context, &opened, error) || memories_config_set_backup_file(config, file, error))
        return NULL;
    return STEAL(config);
}

memories_config *memories_config_load_backup(memories_context *context, const char *path, memories_error **error)
{
    AUTO_BACKUP_SOURCE memories_backup_file *file = memories_backup_file_open(context, path, error);
    return file ? memories_config_load_backup_file(context, file, error) : NULL;
}
