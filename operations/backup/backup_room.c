/* backup_room.c - whether the state directory can hold a backup that passes through it, see backup_output.h */
#include "operations/backup/backup_output.h"

#include <inttypes.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "common/base/text.h"
#include "operations/backup/hooks.h"
#include "operations/backup/node_data.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/node/node_command.h"

#define MIB ((int64_t)1 << 20)
#define MEASURE_TIMEOUT_MS 60000

static int64_t free_bytes(const memories_context *context)
{
    struct statvfs disk;
    if (statvfs(context->state_dir, &disk) || !disk.f_blocks) /* some file systems in user space tell no size */
        return INT64_MAX;
    return (int64_t)((geteuid() ? disk.f_bavail : disk.f_bfree) * disk.f_frsize);
}

int backup_room_require(const memories_context *context, const char *what, int64_t bytes, const char *other_way,
                        memories_error **error)
{
    if (bytes <= free_bytes(context))
        return 0;

    error_set(error, MEMORIES_FAILED, "the state directory %s does not have enough disk space for %s",
              context->state_dir, what);
    error_cause(error, "its disk has %" PRId64 " MiB free, and about %" PRId64 " MiB are needed",
                free_bytes(context) / MIB, howmany(bytes, MIB));
    error_hint(error, "free some space on that disk, or %s", other_way);
    return MEMORIES_FAILED;
}

/* What du says of the files that an archive of the data will have; 0: it is not known. */
static int64_t measure_files(struct session *session, const char *option)
{
    AUTO_FREE char *directory = node_data_directory(session, NULL);
    const char *cache = json_get_string(record_own_program(session->record), "cache");
    AUTO_FREE char *exclusion = cache ? text_format("--exclude=%s", cache) : NULL;
    const char *const words[] = { "du", "-sxk", option, "--exclude=.memories-restore", directory, exclusion, NULL };
    AUTO_BUFFER struct buffer output = { 0 };
    const struct node_command du = { .words = words,
                                     .is_here = node_data_are_here(session->provider),
                                     .doing = "measure its data",
                                     .output = &output,
                                     .timeout_ms = MEASURE_TIMEOUT_MS };
    if (directory)
        node_command_run(session, &du, NULL);
    /* du fails if a file goes while it counts, and prints the sum all the same. */
    int64_t kib = output.data ? strtoll(output.data, NULL, 10) : 0;
    return kib > 0 && kib < INT64_MAX / 1024 ? kib * 1024 : 0;
}

/* Blocks overstate small files, and lengths overstate sparse ones. Neither must cost a backup that would fit. */
static int64_t bytes_of_files(struct session *session)
{
    int64_t blocks = measure_files(session, "--block-size=1K");
    if (blocks <= free_bytes(session->context))
        return blocks;
    int64_t lengths = measure_files(session, "--apparent-size");
    return MIN(blocks, lengths);
}

static int64_t bytes_of_last_backup(struct session *session)
{
    AUTO_JSON json_object *events = store_audit_last_backup(session->store, session->id, NULL);
    return json_get_int(json_get(json_at(events, 0), "detail"), "bytes", 0);
}

int backup_room_for_data(struct session *session, memories_error **error)
{
    if (!record_has_goal(session->record, "running"))
        return 0;
    int64_t bytes = 0;
    if (restore_is_live(session->topology))
        bytes = bytes_of_last_backup(session);
    else if (restore_has_files(session->topology) && !hooks_are_given(session))
        bytes = bytes_of_files(session);
    return backup_room_require(session->context, "a temporary copy of the backup; nothing was stopped", bytes,
                               "write the backup to a file on another disk", error);
}

static int require_for_restore(const memories_context *context, int64_t bytes, const char *url, memories_error **error)
{
    AUTO_FREE char *what = text_format("both the download and a decrypted copy of %s", url);
    if (!what)
        return error_no_memory(error);
    return backup_room_require(context, what, bytes, "download the backup to another disk, and specify its path",
                               error);
}

int backup_room_for_download(const memories_context *context, int64_t bytes, const char *url, memories_error **error)
{
    return require_for_restore(context, 2 * MIN(bytes, INT64_MAX / 2), url, error);
}

int backup_room_for_copy(const memories_context *context, const char *file, const char *url, memories_error **error)
{
    struct stat info;
    return stat(file, &info) ? 0 : require_for_restore(context, info.st_size, url, error);
}
