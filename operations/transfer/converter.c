/* converter.c - runs memories-transfer, see converter.h */
#include "operations/transfer/converter.h"

#include <errno.h>

#include "common/base/child.h"
#include "common/product/installation.h"
#include "common/product/transfer.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/archive/source.h"

#define REPORT_BYTES_MAX (1u << 20)

/* ---- Options ---- */

/* A standalone has no services in its spec, and always has %d. */
static bool has_data_directory(json_object *spec)
{
    json_each(json_get_array(spec, "services"), service)
        if (json_find(json_get_array(service, "volumes"), "name", TRANSFER_DATA_VOLUME))
            return true;
    return !json_get(spec, "services");
}

static bool runs_image(json_object *workload)
{
    return json_get(workload, "image") || json_get(workload, "image_archive") ||
           json_says(workload, "build", "dockerfile") || json_get(json_get_object(workload, "build"), "dockerfile");
}

json_object *converter_options(enum transfer_content content, const struct transfer_target *target)
{
    AUTO_JSON json_object *options = json_object_new_array();
    if (content == TRANSFER_NOTES)
        return STEAL(options);

    AUTO_JSON json_object *volumes = transfer_workload_volumes(target->config);
    int failed = !volumes || json_add_string(options, "--files");
    if (has_data_directory(target->spec))
        failed |= json_add_string(options, "--data-directory");
    if (runs_image(json_get(target->config, "workload")))
        failed |= json_add_string(options, "--in-container");
    json_each_string(volumes, name)
        failed |= json_add_format(options, "--volume=%s", name);
    return failed ? NULL : STEAL(options);
}

/* ---- A run ---- */

struct run {
    const memories_backup_file *source;
    json_object *options;
    struct backup_writer *writer;
    const char *scratch;
};

static json_object *make_words(const struct session *session, const struct run *run, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    if (backup_source_read(run->source, &file, error))
        return NULL;

    AUTO_JSON json_object *words = json_object_new_array();
    int failed = json_add_format(words, "%s/" TRANSFER_PROGRAM, installed_helpers().path) ||
                 json_add_format(words, "--file=%s", run->source->path) ||
                 json_add_format(words, "--offset=%" PRIu64, file.data_at) ||
                 json_add_format(words, "--from=%s", json_get_string_or(file.header, "topology", "")) ||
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
                               "%s is missing, which converts backups for other topologies", arguments[0]);
    if (number)
        return error_set_errno(error, number, "can't run %s", arguments[0]);

    int failed = run->writer ? backup_writer_check(run->writer, error) : 0;
    if (failed || result.end == CHILD_WELL)
        return failed;
    if (result.end == CHILD_STOPPED)
        return error_set(error, MEMORIES_CANCELLED, "stopped on request; nothing was changed");

    error_set(error, MEMORIES_FAILED, "can't convert %s for topology %s", run->source->name, session->topology->name);
    error_cause(error, "%s", *result.words ? child_first_line(&result) : result.how);
    error_hint(error, "nothing was changed. Use a sound backup; %s needs free space for three times its size",
               run->source->parent);
    return MEMORIES_FAILED;
}

static json_object *read_report(const char *scratch, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/" TRANSFER_REPORT, scratch);
    AUTO_FREE char *text = path ? file_read(path, REPORT_BYTES_MAX, NULL, error) : error_null(error);
    return text ? json_parse(text, "the report of " TRANSFER_PROGRAM, error) : NULL;
}

json_object *converter_run(struct session *session, const memories_backup_file *source, json_object *options,
                           struct backup_writer *writer, memories_error **error)
{
    AUTO_FD int lock = -1;
    AUTO_FREE char *scratch = backup_private_directory(source->parent, &lock, error);
    if (!scratch)
        return NULL;

    const struct run run = { source, options, writer, scratch };
    json_object *report = run_program(session, &run, error) ? NULL : read_report(scratch, error);
    directory_remove(scratch, NULL);
    return report;
}
