/* backup.c - the command backup: writes a deployment's data to a file */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/command.h"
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
    static const char *const known[] = { "deployment_id", "file", "bytes", "sealed", "keep", "warnings", NULL };
    if (program_has(program, OPTION_JSON))
        return print_json_object(program, backup);
    print_field("Deployment ID", json_get_string(backup, "deployment_id"));
    print_field("Backup", json_get_string(backup, "file"));
    print_field("Bytes", json_object_get_string(json_get(backup, "bytes")));
    if (json_get_bool(backup, "sealed", false))
        print_field("Sealed", has_own_passphrase ? "yes; it can't be restored without its passphrase"
                                                 : "yes, with the passphrase of the shared state");
    print_other_fields(backup, known);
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
    options.flags = work_flags(program);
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
        return report_problem(program, EXIT_FAILED, "name another file", "no backup was made");
    char *passphrase = NULL;
    int code = passphrase_for_writing(program, &passphrase);
    if (code == EXIT_OK)
        code = back_up(program, passphrase);
    text_wipe(&passphrase);
    return code;
}
