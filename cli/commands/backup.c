/* backup.c - the commands backup, which writes a deployment's data to a file, and backups, which lists them */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <memories/backups.h>

#include "cli/command.h"
#include "cli/configuration.h"
#include "cli/confirm.h"
#include "cli/passphrase.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/when.h"
#include "cli/work.h"
#include "common/base/json.h"
#include "common/base/text.h"

static int print_backup(const struct program *program, json_object *backup, bool has_own_passphrase)
{
    static const char *const known[] = { "deployment_id", "file",     "bytes",         "sealed",
                                         "keep",          "warnings", "not_backed_up", NULL };
    if (program_has(program, OPTION_JSON))
        return print_json_object(program, backup);
    print_field("Deployment ID", json_get_string(backup, "deployment_id"));
    print_field("Backup", json_get_string(backup, "file"));
    print_field("Bytes", json_object_get_string(json_get(backup, "bytes")));
    if (json_get_bool(backup, "sealed", false))
        print_field("Sealed", has_own_passphrase ? "yes; it can't be restored without its passphrase"
                                                 : "yes, with the passphrase of the shared state");
    print_other_fields(backup, known);
    json_each_string(json_get_array(backup, "not_backed_up"), line)
        print_field("Not Backed Up", line);
    json_each(json_get_array(backup, "keep"), file)
        text_format_line(stdout, "Keep Too: ", "%s (%s)", json_get_string(file, "path"), json_get_string(file, "why"));
    return EXIT_OK;
}

static bool is_standard_output(const char *path)
{
    struct stat named, output;
    return !strcmp(path, "-") || (!stat(path, &named) && !fstat(STDOUT_FILENO, &output) &&
                                  named.st_dev == output.st_dev && named.st_ino == output.st_ino);
}

static int back_up(struct program *program, const char *passphrase)
{
    const char *path = program->settings.arguments[1];
    struct memories_backup_options options = MEMORIES_BACKUP_OPTIONS_INIT;
    memories_error *error = NULL;
    options.flags = program_common_flags(program);
    options.passphrase = passphrase;
    work_begin(program);
    char *text = memories_backup(program->context, program->settings.arguments[0], path, &options, &error);
    progress_end(&program->progress, text != NULL, error);
    if (is_standard_output(path))
        dup2(STDERR_FILENO, STDOUT_FILENO); /* the result must not become a part of the backup */
    AUTO_JSON json_object *backup = NULL;
    int code = answer_read(program, text, error, &backup);
    return code == EXIT_OK ? print_backup(program, backup, passphrase != NULL) : code;
}

static bool confirms_replacing(const struct program *program, const char *path)
{
    struct stat file;
    char written[WHEN_TEXT_BYTES];
    if (!confirm_can_ask(program) || !confirm_was_typed() || is_standard_output(path) || stat(path, &file) ||
        !S_ISREG(file.st_mode) || !file.st_size)
        return true;
    when_format(file.st_mtime, written);
    return confirm_ask("replace %s, which was written at %s?", path, written);
}

int run_backup(struct program *program)
{
    if (!confirms_replacing(program, program->settings.arguments[1]))
        return report_problem(program, EXIT_FAILED, "choose another file name", "no backup was made");
    char *passphrase = NULL;
    int code = passphrase_for_writing(program, &passphrase);
    if (code == EXIT_OK)
        code = back_up(program, passphrase);
    text_wipe(&passphrase);
    return code;
}

/* ---- backups ---- */

enum { SIZE_TEXT_BYTES = 32 };

/* NULL if it is not known. */
static const char *size_of(json_object *entry, const char *key, char text[SIZE_TEXT_BYTES])
{
    const char *unit = "KMGT";
    double size = json_get_double(entry, key) / 1024;
    for (; size >= 1024 && unit[1]; unit++)
        size /= 1024;
    snprintf(text, SIZE_TEXT_BYTES, "%.1f %ciB", size, *unit);
    return json_get(entry, key) ? text : NULL;
}

/* Of files, base backups or releases; columns that stay empty are left out. key: of the last column. */
static int print_entries(const struct program *program, json_object *entries, const char *heading, const char *key)
{
    if (!json_count(entries))
        return EXIT_OK;
    struct table *table = TABLE_NEW({ "TIME", "SIZE", "MARK", "RESTORE TEST PASSED", heading }, .may_fold = true);
    json_each(entries, entry) {
        const char *tested = json_get_string(entry, "tested_at");
        table_add(table, moment_local(json_get_string(entry, "at")).text);
        table_add(table, size_of(entry, "bytes", (char[SIZE_TEXT_BYTES]){ 0 }));
        table_add(table, json_get_bool(entry, "empty", false) ? "empty"
                         : json_get_int(entry, "losses", 0)   ? "after loss"
                                                              : NULL);
        table_add(table, tested ? moment_local(tested).text : NULL);
        table_add(table, json_object_get_string(json_get(entry, key)));
    }
    putchar('\n');
    return print_table(program, table);
}

static int print_archive(const struct program *program, json_object *archive)
{
    print_field("Archive", json_get_string(archive, "address"));
    print_field("Deployment ID", json_get_string(archive, "deployment_id"));
    print_field("Restorable", json_count(json_get(archive, "spans")) ? NULL : "nothing yet");
    json_each(json_get_array(archive, "spans"), span)
        text_format_line(stdout, "Restorable: ", "%s to %s", moment_local(json_get_string(span, "from")).text,
                         moment_local(json_get_string(span, "until")).text);
    json_each_string(json_get_array(archive, "damage"), sentence)
        print_field("Damage", sentence);
    print_field("Data", size_of(archive, "data_bytes", (char[SIZE_TEXT_BYTES]){ 0 }));
    const char *tested = json_get_string(archive, "tested_at");
    print_field("Restore Test Passed", tested ? moment_local(tested).text : "none is known");
    int code = print_entries(program, json_get(archive, "base_backups"), "BASE BACKUP", "type");
    return code == EXIT_OK ? print_entries(program, json_get(archive, "releases"), "RELEASE", "number") : code;
}

/* file: NULL to remove it. */
static int download_or_remove(struct program *program, const char *url, const char *file)
{
    memories_error *error = NULL;
    if (file && !lstat(file, &(struct stat){ 0 }))
        return report_problem(program, EXIT_FAILED, "choose another file name", "%s already exists", file);
    if (!file && confirm_can_ask(program) && confirm_was_typed() && !confirm_ask("delete %s?", url))
        return report_problem(program, EXIT_FAILED, NULL, "nothing was deleted");
    if (file ? memories_backups_download(program->context, url, file, &error)
             : memories_backups_remove(program->context, url, &error))
        return report_error(program, error);
    return program_has(program, OPTION_JSON) ? print_document(program, "{}", NULL) : EXIT_OK;
}

int run_backups(struct program *program)
{
    if (program_has(program, OPTION_DOWNLOAD) || program_has(program, OPTION_REMOVE))
        return download_or_remove(program, program->settings.arguments[0], program_value(program, OPTION_DOWNLOAD));
    AUTO_ORIGIN struct origin origin = { 0 };
    int code = origin_list(program, program->settings.arguments[0], &origin);
    if (code != EXIT_OK || program_has(program, OPTION_JSON))
        return code == EXIT_OK ? print_json_object(program, origin.listing) : code;
    json_object *archive = json_get(origin.listing, "archive"), *files = json_get(origin.listing, "backups");
    const char *folder = json_get_string(origin.listing, "folder");
    json_each_string(json_get_array(origin.listing, "warnings"), warning)
        text_put_line(stderr, "memories: warning: ", warning);
    code = archive ? print_archive(program, archive) : EXIT_OK;
    if (json_count(files))
        text_put_line(stdout, archive ? "\nBackups: " : "Backups: ", folder);
    else if (!archive)
        text_put_line(stdout, folder ? "No backups in " : "No backups: ",
                      folder ? folder : "the deployment's configuration lacks the key `backup`");
    return code == EXIT_OK ? print_entries(program, files, "FILE", "name") : code;
}
