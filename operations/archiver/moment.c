/* moment.c - reads an archive: what it can restore, and one moment of it as a backup; see archiver.h */
#include "operations/archiver/archiver.h"

#include <string.h>

#include "common/base/clock.h"
#include "common/base/path.h"
#include "core/base/error.h"
#include "operations/archive/source.h"
#include "operations/archive/writer.h"
#include "operations/archiver/step.h"
#include "operations/backup/backup_secrets.h"
#include "operations/backup/restore_record.h"
#include "operations/converge/admit.h"
#include "operations/place/place.h"
#include "operations/record/care.h"

static int put_address(json_object *request, const char *source, const struct memories_archive_options *options,
                       memories_error **error)
{
    AUTO_FREE char *address = path_is_url(source) ? place_normal_address(source, error) : strdup(source);
    json_object *access = json_set_new_object(request, "access");
    if (!address)
        return path_is_url(source) ? MEMORIES_INVALID : error_no_memory(error);
    int failed = json_set_string(access, "to", address) || json_set_string(access, "passphrase", options->passphrase) ||
                 (options->keys && json_set_string(access, "keys", options->keys));
    return failed ? error_no_memory(error) : 0;
}

/* A node has the programs, and may be alone in reaching the archive. If none answers, this machine tries. */
static int ask_deployment(struct archiver_step *step, const char *id, memories_error **error)
{
    AUTO_SESSION struct session *session = session_find(step->context, id, error);
    if (!session)
        return MEMORIES_FAILED;
    if (!json_get(record_spec(session->record), "archive"))
        return error_with_hint(error, MEMORIES_NOT_FOUND, "configure an archive with the key backup.archive",
                               "%s has no archive", session->id);
    if (care_put_archive(step->request, session->record))
        return error_no_memory(error);
    session_admit_reader(session);
    AUTO_ERROR memories_error *problem = NULL;
    step->session = session;
    int failed = archiver_step_run(step, &problem);
    step->session = NULL;
    if ((failed == MEMORIES_TRANSIENT || failed == MEMORIES_CONFLICT) && !step->answer)
        return archiver_step_run(step, error);
    return error_move(error, STEAL(problem));
}

static int ask(struct archiver_step *step, const char *source, const struct memories_archive_options *options,
               memories_error **error)
{
    int failed = strchr(source, '/')
                     ? put_address(step->request, source, options, error) || archiver_step_run(step, error)
                     : ask_deployment(step, source, error);
    return failed || step->answer ? failed : error_set(error, MEMORIES_FAILED, "the archive did not respond");
}

json_object *archiver_describe(memories_context *context, const char *source,
                               const struct memories_archive_options *options, memories_error **error)
{
    AUTO_JSON json_object *request = json_object_new_object();
    struct archiver_step step = { .name = "describe", .request = request, .context = context };
    if (ask(&step, source, options, error))
        json_object_put(STEAL(step.answer));
    return step.answer;
}

/* ---- A moment ---- */

static int put_time(json_object *request, const char *at, memories_error **error)
{
    int64_t time_us = clock_parse_us(at);
    if (time_us <= 0)
        return error_with_hint(error, MEMORIES_INVALID, "write the time like 2026-02-25T12:34:56Z",
                               "\"%s\" is not a time", at);
    return json_set_int(request, "at_us", time_us) ? error_no_memory(error) : 0;
}

struct copy {
    char *path;
    int file;
    struct backup_writer *writer;
};

static int write_copy(struct archiver_step *step, const char *bytes, size_t count, memories_error **error)
{
    struct copy *copy = step->user_data;
    if (!copy->writer && !backup_secrets_seal_here(step->context, step->answer, error))
        copy->writer = backup_writer_new(copy->file, copy->path, step->answer, NULL, 0, error);
    if (!copy->writer)
        return MEMORIES_FAILED;
    return backup_writer_add(copy->writer, bytes, count) ? backup_writer_check(copy->writer, error) : 0;
}

memories_backup_file *archiver_open(memories_context *context, const char *source, const char *at,
                                    const struct memories_archive_options *options, memories_error **error)
{
    AUTO_JSON json_object *request = json_object_new_object();
    if ((options->flags & MEMORIES_ARCHIVE_PARTIAL) && json_set_bool(request, "is_partial", true))
        return error_null(error);

    AUTO_FREE char *parent = at && put_time(request, at, error) ? NULL : restore_directory(context, error);
    AUTO_BACKUP_SOURCE memories_backup_file *moment = parent ? backup_source_new("the archive", parent, error) : NULL;
    AUTO_FREE char *path = NULL;
    AUTO_FD int file = moment ? backup_source_begin_copy(moment, &path, error) : -1;
    struct copy copy = { .path = path, .file = file };
    struct archiver_step step = { "open", request, context, .on_rest = write_copy, .user_data = &copy };
    bool failed = file < 0 || ask(&step, source, options, error) || backup_writer_finish(copy.writer, error) ||
                  backup_source_settle(moment, path, error);
    backup_writer_free(copy.writer);
    json_object_put(step.answer);
    if (!failed && options->passphrase)
        moment->passphrase = strdup(options->passphrase);
    return failed ? NULL : STEAL(moment);
}
