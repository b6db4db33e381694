/* restore.c - restores a backup's data into a deployment's nodes, see restore.h */
#include "operations/backup/restore.h"
#include "operations/backup/node_data.h"

#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/store/resource.h"
#include "operations/archive/source.h"
#include "operations/backup/restore_record.h"
#include "operations/session/events.h"
#include "operations/session/filter.h"
#include "operations/session/lineages.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/team/sharing.h"

bool restore_is_live(const struct plugin *topology)
{
    return json_get_bool(topology->description, "live_data", false) && topology->ops.topology.backup &&
           topology->ops.topology.restore;
}

const struct restore_method *restore_method_of(const struct session *session)
{
    return restore_is_live(session->topology) ? &restore_live : &restore_files;
}

bool restore_lacks_files(const struct session *session)
{
    json_object *record = session->record, *state = pending_get(record, PENDING_RESTORING);
    bool is_wanted = pending_is_restoring(record, "wanted");
    bool is_staged = restore_is_live(session->topology) &&
                     (pending_is_restoring(record, "save") || pending_is_restoring(record, "fill") ||
                      pending_is_restoring(record, "undo"));
    if (!store_is_shared(session->store) || !(is_wanted || is_staged))
        return false;
    AUTO_FREE char *own = sharing_machine_name(session->context), *staged = restore_path(session, RESTORE_STAGED);
    const char *path = is_wanted ? json_get_string(state, "file") : staged;
    return !path || access(path, F_OK) != 0 || (own && json_get(state, "machine") && !json_says(state, "machine", own));
}

bool restore_can_fill_new_nodes(const struct session *session)
{
    bool has_all_data =
        pending_is_restoring(session->record, "undo") || pending_is_restoring(session->record, "wanted");
    return has_all_data && restore_is_live(session->topology) && !restore_lacks_files(session);
}

static int refuse_without_files(const struct session *session, memories_error **error)
{
    json_object *state = pending_get(session->record, PENDING_RESTORING);
    const char *machine = json_get_string(state, "machine"), *file = json_get_string(json_get(state, "origin"), "file");
    error_set(error, MEMORIES_CONFLICT, "the backup that is being restored into %s is not in this state directory",
              session->id);
    error_hint(error, "run `memories resume` on %s, or provide the backup again: memories restore %s %s",
               machine ? machine : "the machine that started the restore", session->id, file ? file : "BACKUP");
    return MEMORIES_CONFLICT;
}

/* ---- The steps ---- */

int restore_begin(struct session *session, memories_error **error)
{
    if (restore_lacks_files(session))
        return refuse_without_files(session, error);
    int failed = restore_method_of(session)->begin(session, error);
    json_object *state = pending_get(session->record, PENDING_RESTORING);
    /* The topology is told the same when another command goes on with the restore. */
    if (state && !json_get_string(state, "file") && !pending_is_restoring(session->record, "read") &&
        !session_traits(session)->repairs)
        session_set_reason(session, FOR_RESTORE);
    return failed;
}

int restore_fill(struct session *session, memories_error **error)
{
    return restore_method_of(session)->fill(session, error);
}

int restore_end(struct session *session, memories_error **error)
{
    session_step *end = restore_method_of(session)->end;
    if (!pending_get(session->record, PENDING_RESTORING))
        return 0;
    int failed = end ? restore_enter(session, "end", error) : 0; /* from here on the old data can't come back */
    if (!failed && end)
        failed = end(session, error);
    if (!failed && lineages_are_suspended(session))
        failed =
            lineages_forget(session, true, json_get(pending_get(session->record, PENDING_RESTORING), "origin"), error);
    return failed ? failed : restore_finish(session, error);
}

/* Whether the old data are to come back. If the work was stopped or ran out of time, the next command goes on with it.
 * A new deployment has no old data. */
static bool may_undo(const struct session *session, int failed)
{
    bool is_put = pending_is_restoring(session->record, "put") || pending_is_restoring(session->record, "save") ||
                  pending_is_restoring(session->record, "fill") || pending_is_restoring(session->record, "check");
    bool goes_on = failed == MEMORIES_CANCELLED || failed == MEMORIES_BUSY || failed == MEMORIES_NO_MEMORY ||
                   (failed == MEMORIES_TIMEOUT && session->options.timeout_ms);
    return is_put && !goes_on && !restore_lacks_files(session) && !record_has_first_restore(session->record);
}

memories_error *restore_blame(const struct session *session, bool was_tried, memories_error *problem)
{
    memories_error *error = NULL;
    const char *cause = memories_error_cause(problem), *output = memories_error_output(problem);
    error_set(&error, memories_error_code(problem), "the %s; %s is running with its previous data",
              was_tried ? "restored data does not work" : "backup can't be restored", session->id);
    error_cause(&error, "%s%s%s", memories_error_message(problem), cause ? ": " : "", cause ? cause : "");
    if (output)
        error_output(&error, "%s", output);
    if (was_tried)
        error_hint(&error, "check whether the backup was created with the same version of the programs that the "
                           "deployment runs now");
    else
        error_hint(&error, "%s", memories_error_hint(problem) ? memories_error_hint(problem) : "run the command again");
    memories_error_free(problem);
    return error;
}

/* The previous data come back even if this can't be stored. */
static void note_undone(struct session *session, const memories_error *cause)
{
    AUTO_FREE char *message = strdup(memories_error_message(cause));
    if (message)
        session_set_pending(session, PENDING_UNDONE, json_object_new_string(filter_text(session, message)), NULL);
}

json_object *restore_find_undone(const struct session *session)
{
    bool is_automated = session->context->purpose.remark;
    return is_automated ? NULL : pending_get(session->record, PENDING_UNDONE);
}

int restore_report_undone(struct session *session, memories_error **error)
{
    json_object *undone = restore_find_undone(session);
    if (!undone)
        return 0;

    const char *cause = json_object_is_type(undone, json_type_string) ? json_object_get_string(undone) : NULL;
    bool has_own_error = session->command.has_undone_restore || session->options.reason == FOR_RESUME;
    if (cause && !has_own_error && session->options.reason != FOR_RESTORE)
        session_printf(session, MEMORIES_EVENT_WARNING, "restore", "the last restore was rolled back: %s", cause);
    return session_set_pending(session, PENDING_UNDONE, NULL, error);
}

int restore_fail_undone(const struct session *session, json_object *cause, memories_error **error)
{
    error_set(error, MEMORIES_FAILED, "the interrupted restore was rolled back; %s runs with its previous data",
              session->id);
    error_cause(error, "%s", json_object_get_string(cause));
    error_hint(error, "fix the cause of the failure, and run again: memories restore %s FILE", session->id);
    return MEMORIES_FAILED;
}

bool restore_undo(struct session *session, int failed, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (!may_undo(session, failed))
        return false;

    /* A rollback would discard what the node acknowledges after its boot. */
    if (!restore_is_live(session->topology) && node_data_may_go_on_alone(session)) {
        session_printf(session, MEMORIES_EVENT_WARNING, "restore",
                       "the restore is not rolled back, because the node may have accepted new writes that a "
                       "rollback would discard");
        error_deployment_hint(error, "fix the cause of the failure, and finish the restore: memories resume %s",
                              session->id);
        return false;
    }

    bool was_tried = pending_is_restoring(session->record, "check");
    session_printf(session, MEMORIES_EVENT_PHASE, "undo", "%s: putting the previous data back",
                   was_tried ? "the restored data does not work" : "the restore failed");
    session->command.has_undone_restore = true;
    note_undone(session, *error);
    if (!restore_method_of(session)->undo(session, &problem))
        return true;
    error_chain(error, STEAL(problem));
    return false;
}

/* ---- Whether it can be ---- */

int restore_check_provider(const struct plugin *provider, memories_error **error)
{
    if (node_data_can(provider))
        return 0;
    return error_with_hint(error, MEMORIES_UNSUPPORTED,
                           "use the backup tools of the programs on the nodes; see docs/operating/backup.md for the "
                           "requirements",
                           "this machine can't access the data on nodes of provider %s", provider->name);
}

int restore_check_able(const struct plugin *topology, const struct plugin *provider, memories_error **error)
{
    if (restore_is_live(topology))
        return 0;
    if (topology->ops.topology.restore || restore_has_files(topology))
        return restore_check_provider(provider, error);
    return error_with_hint(error, MEMORIES_UNSUPPORTED,
                           "restore the programs' data with their own tools, such as a database's restore "
                           "command",
                           "topology %s can't restore backups", topology->name);
}

int restore_open(const struct plugin *topology, const struct plugin *provider, const memories_backup_file *source,
                 struct backup_file *file, memories_error **error)
{
    int failed = FIRST_FAILURE(restore_check_able(topology, provider, error), backup_source_read(source, file, error));
    const char *made_of = json_get_string(file->header, "topology");
    if (failed || (made_of && !strcmp(made_of, topology->name)))
        return failed;
    return error_set(error, MEMORIES_INVALID, "%s is a backup of topology %s, not %s", file->name,
                     made_of ? made_of : "unknown", topology->name);
}

int restore_check(const struct plugin *topology, const struct plugin *provider, const memories_backup_file *source,
                  memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    int failed = restore_open(topology, provider, source, &file, error);
    return failed ? failed : backup_file_extract(&file, NULL, error);
}
