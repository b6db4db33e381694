/* survey.c - finds before the pause what the target can't take, see survey.h */
#include "operations/migration/survey.h"

#include <errno.h>
#include <fcntl.h>

#include "common/base/io.h"
#include "common/product/room.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/archive/archive.h"
#include "operations/archive/source.h"
#include "operations/backup/backup_output.h"
#include "operations/backup/hooks.h"
#include "operations/backup/node_data.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/backup/surroundings.h"
#include "operations/converge/admit.h"
#include "operations/data/inventory_report.h"
#include "operations/data/written_files.h"
#include "operations/node/node_command.h"
#include "operations/session/events.h"
#include "operations/transfer/converter.h"
#include "operations/uses/uses.h"

/* Of what is taken, beside the backup: the converted backup, and the converter's or the restore's copy. */
#define COPIES 2
/* Notes take less than so many times their store's size in etcd: JSON has up to 6 bytes for one, and a page of etcd may
 * be half empty. */
#define ETCD_GROWTH_MAX 16

struct survey {
    struct session *source, *target;
    const struct transfer_target *wanted;
    const char *parent, *directory; /* for temporary files; the second is private */
};

/* ---- The files ---- */

struct list {
    int file;
    int number; /* errno of the write that failed */
};

static int on_list(const char *bytes, size_t count, void *user_data)
{
    struct list *list = user_data;
    if (write_all(list->file, bytes, count))
        list->number = errno;
    return list->number;
}

static int list_files(struct session *source, const char *path, memories_error **error)
{
    AUTO_FREE char *directory = node_data_directory(source, error);
    if (!directory)
        return MEMORIES_FAILED;
    AUTO_FD int file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0)
        return error_set_errno(error, errno, "can't write %s", path);

    struct list list = { .file = file };
    const char *cache = json_get_string(record_own_program(source->record), "cache");
    const struct archive_command find = archive_list_command(directory, cache);
    const struct node_command command = { .words = find.words,
                                          .is_here = node_data_are_here(source->provider),
                                          .doing = "list its data",
                                          .on_output = on_list,
                                          .user_data = &list };
    AUTO_ERROR memories_error *problem = NULL;
    int failed = node_command_run(source, &command, &problem);
    if (list.number)
        return error_set_errno(error, list.number, "can't write %s", path);
    return failed ? error_move(error, STEAL(problem)) : 0;
}

static json_object *sort_files(const struct survey *survey, json_object *surroundings, memories_error **error)
{
    struct session *source = survey->source;
    const struct transfer_target *wanted = survey->wanted;
    struct transfer_side from =
        transfer_side_of_spec(source->topology->name, record_config(source->record), record_spec(source->record));
    const struct transfer_side to = transfer_side_of_spec(survey->target->topology->name, wanted->config, wanted->spec);
    from.surroundings = surroundings;

    AUTO_FREE char *path = text_format("%s/files", survey->directory);
    AUTO_JSON json_object *options = converter_options(from, to, wanted->spec);
    if (!path || !options)
        return error_null(error);
    if (list_files(source, path, error))
        return NULL;

    AUTO_JSON json_object *report =
        converter_survey(survey->target, path, from.topology, options, survey->parent, error);
    if (report && json_set_new(report, "losses", transfer_list_losses(from, to, true, report)))
        return error_null(error);
    return STEAL(report);
}

/* ---- Data that no backup has ---- */

/* As a backup's header would have them. Caches, and data of which the node can't tell, get a warning. */
static int find_surroundings(struct session *source, json_object *surroundings, memories_error **error)
{
    struct backup_lineage lineage;
    int failed = FIRST_FAILURE(backup_lineage_find(&lineage, source, error),
                               surroundings_put(source, lineage.omitted, surroundings, error));

    json_each_while(lineage.omitted, item, !failed) {
        bool is_loss = json_get(json_get(surroundings, "omitted"), json_get_string(item, "name"));
        AUTO_FREE char *text = is_loss || json_get(item, "deployment_id") ? NULL : inventory_describe(item);
        if (text)
            session_printf(source, MEMORIES_EVENT_WARNING, "migrate",
                           "the following data is not migrated, and %s behind on the old deployment: %s",
                           json_get(item, "unchecked") ? "may stay" : "stays", text);
    }
    backup_lineage_clear(&lineage);
    return failed;
}

/* ---- Whether they fit ---- */

/* Where the data are files, this machine prepares those of each node. */
static int require_disk_space(const struct survey *survey, json_object *found, memories_error **error)
{
    size_t nodes = restore_is_live(survey->target->topology) ? 0 : json_count(json_get(survey->wanted->spec, "nodes"));
    int64_t bytes = json_get_int(found, "bytes", 0) + json_get_int(found, "taken_bytes", 0) * (COPIES + (int64_t)nodes);
    return backup_room_require(survey->source->context, "a temporary copy of the data; nothing was stopped", bytes,
                               "move the state directory to a larger disk", error);
}

memories_backup_file *survey_convert(struct session *source, struct session *target,
                                     const struct transfer_target *wanted, const char *path, memories_error **error)
{
    AUTO_FREE char *parent = restore_directory(source->context, error);
    AUTO_BACKUP_SOURCE memories_backup_file *original =
        parent ? backup_source_open_as(path, uses_name_of(source->record), parent, error) : NULL;
    return original ? transfer_convert(target, wanted, original, 0, error) : NULL;
}

/* The end of a backup releases the lease. */
static int back_up_online(struct session *source, const char *path, memories_error **error)
{
    const struct memories_backup_options options = MEMORIES_BACKUP_OPTIONS_INIT;
    bool was_locked = source->lease;
    AUTO_BACKUP_OUTPUT struct backup_output output;
    int failed = backup_output_open(&output, source, path, &options, error);
    output.is_private = true;
    return FIRST_FAILURE(failed, was_locked ? 0 : session_enter(source, error),
                         backup_data_read_held(source, &output, error), was_locked ? session_enter(source, error) : 0);
}

static int try_quota(const struct survey *survey, json_object *found, memories_error **error)
{
    int64_t quota_bytes = json_get_int(json_get(survey->wanted->spec, "etcd"), "quota_mib", 0) << 20;
    bool must_fit =
        json_get_int(found, "taken_bytes", 0) * ETCD_GROWTH_MAX < room_limit_bytes(quota_bytes, ROOM_NOTES_PERCENT);
    if (!quota_bytes || must_fit || !hooks_are_given(survey->source))
        return 0;

    AUTO_FREE char *path = text_format("%s/trial.backup", survey->directory);
    AUTO_JSON json_object *kinds = json_keys(json_get(found, "losses"));
    if (!path || !kinds)
        return error_no_memory(error);

    session_say(survey->source, MEMORIES_EVENT_PHASE, "migrate",
                "converting a copy of the notes, to check that they fit in the new deployment");
    int failed = back_up_online(survey->source, path, error);
    if (failed)
        return failed;

    struct transfer_target wanted = *survey->wanted;
    wanted.announced = kinds;
    AUTO_BACKUP_SOURCE memories_backup_file *converted =
        survey_convert(survey->source, survey->target, &wanted, path, error);
    return converted ? 0 : MEMORIES_FAILED;
}

/* ---- All of it ---- */

static json_object *take(const struct survey *survey, memories_error **error)
{
    if (written_files_check_volumes(survey->source, survey->wanted->spec, error))
        return NULL;

    AUTO_JSON json_object *surroundings = json_object_new_object();
    if (!surroundings)
        return error_null(error);
    if (find_surroundings(survey->source, surroundings, error))
        return NULL;

    AUTO_JSON json_object *found = sort_files(survey, surroundings, error);
    if (!found)
        return NULL;

    int failed = FIRST_FAILURE(require_disk_space(survey, found, error), try_quota(survey, found, error));
    return failed ? NULL : STEAL(found);
}

json_object *survey_take(struct session *source, struct session *target, const struct transfer_target *wanted,
                         memories_error **error)
{
    AUTO_FD int lock = -1;
    AUTO_FREE char *parent = restore_directory(source->context, error);
    AUTO_FREE char *directory = parent ? backup_private_directory(parent, &lock, error) : NULL;
    if (!directory)
        return NULL;

    json_object *found = take(&(struct survey){ source, target, wanted, parent, directory }, error);
    directory_remove(directory, NULL);
    return found;
}
