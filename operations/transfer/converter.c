/* converter.c - runs memories-transfer, see converter.h */
#include "operations/transfer/converter.h"

#include <errno.h>
#include <string.h>

#include "common/base/child.h"
#include "common/base/json_walk.h"
#include "common/product/installation.h"
#include "common/product/transfer.h"
#include "common/product/workload.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/archive/source.h"
#include "operations/transfer/places.h"

#define REPORT_BYTES_MAX (1u << 20)

/* ---- Options ---- */

/* A standalone has no services in its spec, and always has %d. */
static bool has_data_directory(json_object *spec)
{
    json_each(json_get_array(spec, "services"), service)
        if (json_find(json_get_array(service, "volumes"), "name", WORKLOAD_VOLUME))
            return true;
    return !json_get(spec, "services");
}

static int names_data(json_object *text, void *unused)
{
    for (const char *at = json_object_get_string(text); (at = strchr(at, '%')) && at[1]; at += 2)
        if (at[1] == 'd')
            return true;
    return false;
}

bool converter_names_data(json_object *config)
{
    return json_each_text(json_get(config, "workload"), NULL, names_data, NULL);
}

/* A standalone's programs also have %d as their home. A swarm may have it only for its kept paths. */
static bool sees_only_kept(json_object *config, json_object *spec)
{
    return json_get(spec, "services") && !converter_names_data(config);
}

json_object *converter_options(struct transfer_side from, struct transfer_side to, json_object *spec)
{
    AUTO_JSON json_object *options = json_object_new_array();
    if (transfer_content_of(from, to) == TRANSFER_NOTES)
        return STEAL(options);

    const char *directory = json_get_string_or(from.surroundings, "data_directory", WORKLOAD_DATA);
    int failed = json_add_string(options, "--files") || json_add_format(options, "--previous-data=%s", directory) ||
                 places_add_options(from, to, options);
    if (has_data_directory(spec))
        failed |= json_add_string(options, "--data-directory");
    if (sees_only_kept(to.config, spec))
        failed |= json_add_string(options, "--only-kept");
    if (images_has_own(json_get(to.config, "workload")))
        failed |= json_add_string(options, "--in-container");
    return failed ? NULL : STEAL(options);
}

/* ---- A run ---- */

struct run {
    const char *path, *name; /* of the source */
    uint64_t offset;
    bool is_list;
    const char *topology;
    json_object *options;
    struct backup_writer *writer;
    const char *parent, *scratch;
};

static json_object *make_words(const struct session *session, const struct run *run, memories_error **error)
{
    AUTO_JSON json_object *words = json_object_new_array();
    int failed =
        json_add_format(words, "%s/" TRANSFER_PROGRAM, installed_helpers().path) ||
        json_add_format(words, "--file=%s", run->path) || json_add_format(words, "--offset=%" PRIu64, run->offset) ||
        (run->is_list && json_add_string(words, "--list")) || json_add_format(words, "--from=%s", run->topology) ||
        (run->writer && json_add_format(words, "--to=%s", session->topology->name)) ||
        json_add_format(words, "--scratch=%s", run->scratch) || json_add_all(words, run->options);
    return failed ? error_null(error) : STEAL(words);
}

static int on_data(const char *bytes, size_t count, void *writer)
{
    return backup_writer_add(writer, bytes, count);
}

static int run_program(struct session *session, const struct run *run, memories_error **error)
{
    AUTO_JSON json_object *words = make_words(session, run, error);
    AUTO_FREE const char **arguments = words ? child_arguments(words) : NULL;
    if (!arguments)
        return words ? error_no_memory(error) : MEMORIES_FAILED;

    const struct child child = {
        .arguments = arguments,
        .on_output = run->writer ? on_data : NULL,
        .user_data = run->writer,
        .cancel = &session->context->cancel,
        .has_own_environment = true,
        .is_unattended = true,
    };
    struct child_result result;
    int number = child_run(&child, &result);
    if (number == ENOENT)
        return error_with_hint(error, MEMORIES_UNSUPPORTED, MISSING_HELPER_HINT("memories-server"),
                               "the program %s, which converts backups for other topologies, is missing", arguments[0]);
    if (number)
        return error_set_errno(error, number, "can't run %s", arguments[0]);

    int failed = run->writer ? backup_writer_check(run->writer, error) : 0;
    if (failed || result.end == CHILD_WELL)
        return failed;
    if (result.end == CHILD_STOPPED)
        return error_set(error, MEMORIES_CANCELLED, "stopped on request; nothing was changed");

    error_set(error, MEMORIES_FAILED, "can't convert %s for topology %s", run->name, session->topology->name);
    error_cause(error, "%s", *result.words ? child_first_line(&result) : result.how);
    error_hint(error,
               "nothing was changed. Use an undamaged backup; %s needs free space for three times the "
               "backup's size",
               run->parent);
    return MEMORIES_FAILED;
}

static json_object *read_report(const char *scratch, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/" TRANSFER_REPORT, scratch);
    AUTO_FREE char *text = path ? file_read(path, REPORT_BYTES_MAX, NULL, error) : error_null(error);
    return text ? json_parse(text, "the report of " TRANSFER_PROGRAM, error) : NULL;
}

static json_object *run_in_scratch(struct session *session, struct run run, memories_error **error)
{
    AUTO_FD int lock = -1;
    AUTO_FREE char *scratch = backup_private_directory(run.parent, &lock, error);
    if (!scratch)
        return NULL;

    run.scratch = scratch;
    json_object *report = run_program(session, &run, error) ? NULL : read_report(scratch, error);
    directory_remove(scratch, NULL);
    return report;
}

json_object *converter_run(struct session *session, const memories_backup_file *source, json_object *options,
                           struct backup_writer *writer, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    if (backup_source_read(source, &file, error))
        return NULL;

    const struct run run = { .path = source->path,
                             .name = source->name,
                             .offset = file.data_at,
                             .topology = json_get_string_or(file.header, "topology", ""),
                             .options = options,
                             .writer = writer,
                             .parent = source->parent };
    return run_in_scratch(session, run, error);
}

json_object *converter_survey(struct session *session, const char *list, const char *topology, json_object *options,
                              const char *parent, memories_error **error)
{
    const struct run run = { .path = list,
                             .name = "the list of files",
                             .is_list = true,
                             .topology = topology,
                             .options = options,
                             .parent = parent };
    return run_in_scratch(session, run, error);
}
