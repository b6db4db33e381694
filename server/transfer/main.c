/* main.c - memories-transfer: converts the data of a backup for another topology, see transfer.h */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/json.h"
#include "common/product/transfer.h"
#include "server/transfer/transfer.h"

static const char usage[] =
    "Usage: " TRANSFER_PROGRAM " --file FILE --from TOPOLOGY --scratch DIRECTORY [OPTION]…\nCount the notes in the "
    "data of a backup, and convert them. memories runs this program automatically.\n\n  "
    "--file FILE          the file that contains the data\n  --offset N           the "
    "byte at which the data starts (default: 0)\n  --from TOPOLOGY      the source "
    "topology: standalone, consensus or swarmed\n  --to TOPOLOGY        write the data to "
    "standard output, converted for this topology\n  --list               FILE is only a "
    "file list, from find -printf '%y %s %P\\0%l\\0'; write only a report\n  --scratch "
    "DIRECTORY  an empty working directory, which also receives " TRANSFER_REPORT
    "\n\nConverting a workload's files instead of notes:\n  --files              "
    "convert the workload's files\n  --data-directory     the target has a data "
    "directory (%d)\n  --volume NAME        the target has this volume; may be "
    "repeated\n  --move NAME:PATH     move this directory of a standalone "
    "deployment's %d to volume NAME; may be repeated\n  --keep PATHS         the "
    "paths that the target keeps, as a JSON array\n  --only-kept          the "
    "target's programs see no other files of %d\n  --previous-data PATH the path of "
    "%d in the source\n  --in-container       the workload is an image, and not "
    "built by a recipe\n  --help               print this text\n  "
    "--version            print the version\n";

struct options {
    const char *file, *keep;
    long offset;
};

static enum topology read_topology(const char *option, const char *name)
{
    static const char *const names[] = {
        [STANDALONE] = "standalone", [CONSENSUS] = "consensus", [SWARMED] = "swarmed"
    };
    if (!name)
        return NO_TOPOLOGY;

    for (enum topology topology = STANDALONE; topology < ARRAY_COUNT(names); topology++)
        if (!strcmp(name, names[topology]))
            return topology;
    wrong_usage("%s: expected standalone, consensus or swarmed, found: %s", option, name);
}

static void read_options(int count, char **arguments, struct options *options, struct transfer *transfer)
{
    const char *from = NULL, *to = NULL;
    const struct option_rule rules[] = {
        { "file", .text = &options->file },
        { "offset", .number = &options->offset, .least = 0, .most = LONG_MAX },
        { "from", .text = &from },
        { "to", .text = &to },
        { "list", .flag = &transfer->is_list },
        { "scratch", .text = &transfer->scratch },
        { "files", .flag = &transfer->takes_files },
        { "data-directory", .flag = &transfer->has_data_directory },
        { "volume", .values = &transfer->volumes },
        { "move", .values = &transfer->moves },
        { "keep", .text = &options->keep },
        { "only-kept", .flag = &transfer->sees_only_kept },
        { "previous-data", .text = &transfer->previous_data },
        { "in-container", .flag = &transfer->is_in_container },
    };
    const struct command_line line = { TRANSFER_PROGRAM, usage, rules, ARRAY_COUNT(rules), PACKAGE_VERSION, NULL };
    command_line_read(&line, count, arguments);

    if (!options->file || !from || !transfer->scratch)
        wrong_usage("--file, --from and --scratch are needed");
    transfer->from = read_topology("--from", from);
    transfer->to = read_topology("--to", to);
    if (transfer->takes_files && (transfer->from == CONSENSUS || transfer->to == CONSENSUS))
        wrong_usage("--files can't be used with a consensus cluster, which has no workload");
    if (transfer->is_list && (transfer->from == CONSENSUS || transfer->to))
        wrong_usage("--list can't be combined with --from consensus or --to");
}

static int write_report(const struct transfer *transfer, struct problem *problem)
{
    char path[PATH_MAX];
    if (transfer_path(transfer, TRANSFER_REPORT, path, problem))
        return problem->status;

    AUTO_FREE char *text = json_text(transfer->report);
    errno = text ? fs_replace(path, text, strlen(text), FS_OWNER_ONLY, FS_SOLE_WRITER, NULL) : ENOMEM;
    return errno ? FAIL(problem, "can't write %s: %m", path) : 0;
}

static int run(const struct options *options, struct transfer *transfer, struct problem *problem)
{
    struct stat info;
    AUTO_FD int file = open(options->file, O_RDONLY | O_CLOEXEC);
    if (file < 0 || fstat(file, &info))
        return FAIL(problem, "can't open %s: %m", options->file);
    if (options->offset > info.st_size)
        return FAIL(problem, "--offset is beyond the end of the file %s", options->file);
    transfer->source = (struct source){ file, (uint64_t)options->offset, (uint64_t)(info.st_size - options->offset) };

    AUTO_JSON json_object *keep = transfer->keep = json_tokener_parse(options->keep ? options->keep : "[]");
    if (!json_object_is_type(keep, json_type_array))
        return FAIL(problem, "--keep: expected a JSON array");

    AUTO_JSON json_object *report = transfer->report = json_object_new_object();
    if (!report)
        return problem_no_memory(problem);

    if (transfer->takes_files ? transfer_files(transfer, problem) : transfer_notes(transfer, problem))
        return problem->status;
    if (fflush(transfer->output))
        return FAIL(problem, "can't write the converted data: %m");
    return write_report(transfer, problem);
}

int main(int count, char **arguments)
{
    struct options options = { 0 };
    struct transfer transfer = { .output = stdout };
    struct problem problem;
    read_options(count, arguments, &options, &transfer);

    if (!run(&options, &transfer, &problem))
        return EXIT_SUCCESS;
    fprintf(stderr, "%s\n", problem.message);
    return EXIT_FAILURE;
}
