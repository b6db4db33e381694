/* restore_record.c - what all methods of restoring share, see restore_record.h */
#include "operations/backup/restore_record.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/path.h"
#include "common/base/utf8.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/archive/source.h"
#include "operations/blueprint/used.h"
#include "operations/pki/tokens.h"
#include "operations/record/care.h"
#include "operations/session/recording.h"
#include "operations/shared/shared.h"
#include "operations/team/sharing.h"

int restore_refuse_pending(const struct session *session, memories_error **error)
{
    if (!pending_get(session->record, PENDING_RESTORING) || pending_is_restoring(session->record, "read"))
        return 0;
    error_set(error, MEMORIES_CONFLICT, "a backup is being restored into %s", session->id);
    error_hint(error, "finish the restore first: memories resume %s", session->id);
    return MEMORIES_CONFLICT;
}

/* By the name that the user knows, also if a plain copy is read. What comes from a pipe can't be named again. */
static int note_origin(json_object *state, const memories_backup_file *source)
{
    struct stat info;
    AUTO_JSON json_object *description = json_parse(source->description, "the backup's description", NULL);
    bool is_url = path_is_url(source->name);
    AUTO_FREE char *path = is_url ? strdup(source->name) : realpath(source->name, NULL);
    const char *at = json_get_string(description, "created_at");
    if (!at || !path || (!is_url && (stat(path, &info) || !S_ISREG(info.st_mode))) ||
        !utf8_is_valid(path, strlen(path)))
        return 0;
    return json_fill(state, JSON_OBJECT("origin", JSON_TEXT("file", path), JSON_TEXT("at", at)));
}

/* They tell a node which version the data have worked with, and whose archive it may go on with. A file that can't be
 * read is reported when it is used. */
static int note_versions(json_object *state, const memories_backup_file *source)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    json_object *bundles = backup_source_read(source, &file, NULL) ? NULL : json_get_array(file.header, "bundles");
    int failed = json_take_members(state, file.header, (const char *const[]){ "archive_origin", NULL });
    json_each_while(bundles, bundle, !failed)
        failed = json_add(json_ensure_array(state, "bundles"), json_ref(json_get(bundle, "digest")));
    return failed;
}

/* The counts of a backup that was converted (operations/transfer). */
static int note_transfer(json_object *state, const memories_backup_file *source)
{
    AUTO_JSON json_object *description = json_parse(source->description, "the backup's description", NULL);
    return json_set_optional_ref(state, "transfer", json_get(description, "transfer"));
}

/* The files of a restore stay on this machine. */
static int note_machine(json_object *state, const memories_context *context)
{
    AUTO_FREE char *name = sharing_machine_name(context);
    return !name || json_set_string(state, "machine", name);
}

json_object *restore_new_state(const struct session *session, const char *phase, const char *file,
                               const memories_backup_file *source)
{
    char token[16 + 1];
    AUTO_JSON json_object *state = json_object_new_object();
    int failed =
        random_hex(token, sizeof token, NULL) || json_set_string(state, "phase", phase) ||
        json_set_string(state, "token", token) || (file && json_set_string(state, "file", file)) ||
        (shared_is_configured(session->context) && note_machine(state, session->context)) ||
        (source && (note_origin(state, source) || note_versions(state, source) || note_transfer(state, source)));
    return failed ? NULL : STEAL(state);
}

json_object *restore_report(json_object *record)
{
    json_object *state = pending_get(record, PENDING_RESTORING);
    if (!state || pending_is_restoring(record, "undo") || pending_is_restoring(record, "read"))
        return pending_get(record, PENDING_RESTORED);
    return json_get(state, RESTORE_REPORT);
}

/* Adds the spec to `changes`, with this generation of passwords. 0: with none. */
static int change_passwords(struct session *session, int64_t generation, json_object *changes, memories_error **error)
{
    AUTO_JSON json_object *spec = json_copy(record_spec(session->record));
    json_object *uses = json_ensure_object(spec, USES);
    if (!uses || record_set_spec(changes, json_ref(spec)))
        return error_no_memory(error);

    json_object_object_del(uses, "passwords");
    if (!generation)
        return 0;

    if (json_set_int(json_set_new_object(uses, "passwords"), "generation", generation) || uses_add_tokens(spec))
        return error_no_memory(error);
    return FIRST_FAILURE(tokens_make(session->secrets, tokens_of(spec), error),
                         shared_save_secrets(session->store, error));
}

int restore_enter(struct session *session, const char *phase, memories_error **error)
{
    AUTO_JSON json_object *state = json_copy(pending_get(session->record, PENDING_RESTORING));
    AUTO_JSON json_object *changes = json_object_new_object();
    if (json_set_string(state, "phase", phase) ||
        pending_put(changes, session->record, PENDING_RESTORING, json_ref(state)))
        return error_no_memory(error);

    int failed = 0;
    int64_t generation = json_get_int(state, RESTORE_PASSWORDS, 0);
    if (generation && text_equals(phase, "check"))
        failed = change_passwords(session, generation, changes, error);
    else if (generation && text_equals(phase, "undo"))
        failed = change_passwords(session, 0, changes, error);
    return failed ? failed : session_update(session, STEAL(changes), error);
}

int restore_put_wanted(struct session *session, json_object *record, const memories_backup_file *source,
                       memories_error **error)
{
    AUTO_FREE char *directory = restore_path(session, RESTORE_KEPT);
    AUTO_FREE char *path = directory ? backup_source_keep(source, directory, error) : NULL;
    if (!path)
        return directory ? MEMORIES_FAILED : error_no_memory(error);
    json_object *state = restore_new_state(session, "wanted", path, source);
    return !state || pending_put(record, record, PENDING_RESTORING, state) ? error_no_memory(error) : 0;
}

void restore_drop_wanted(struct session *session, json_object *record, const memories_backup_file *source)
{
    const char *path = json_get_string(pending_get(record, PENDING_RESTORING), "file");
    AUTO_FREE char *directory = restore_path(session, RESTORE_KEPT);
    if (path && directory && source->directory && !unlink(path))
        rmdir(directory); /* unless the process that has got the id uses it */
}

int restore_open_wanted(const struct session *session, struct backup_file *file, memories_error **error)
{
    const char *path = json_get_string(pending_get(session->record, PENDING_RESTORING), "file");
    return backup_file_open(file, path, path, error);
}

/* ---- The backup's data ---- */

char *restore_path(const struct session *session, const char *ending)
{
    return text_format("%s/restores/%s%s", session->context->state_dir, session->id, ending);
}

char *restore_directory(const memories_context *context, memories_error **error)
{
    AUTO_FREE char *directory = text_format("%s/restores", context->state_dir);
    int failed = directory ? directory_make(directory, 0700, error) : error_no_memory(error);
    return failed ? NULL : STEAL(directory);
}

int restore_stage(struct session *session, const struct backup_file *file, const char *staged, memories_error **error)
{
    AUTO_FREE char *directory = restore_directory(session->context, error);
    return directory ? backup_file_extract(file, staged, error) : MEMORIES_FAILED;
}

void restore_forget(struct session *session)
{
    AUTO_FREE char *staged = restore_path(session, RESTORE_STAGED), *former = restore_path(session, RESTORE_FORMER);
    AUTO_FREE char *nodes = restore_path(session, RESTORE_NODES), *kept = restore_path(session, RESTORE_KEPT);
    bool is_wanted = pending_is_restoring(session->record, "wanted") && !record_has_goal(session->record, "deleted");
    if (kept && !is_wanted)
        directory_remove(kept, NULL);
    if (nodes)
        directory_remove(nodes, NULL);
    if (former)
        unlink(former);
    if (staged)
        unlink(staged);
}

bool restore_changes_release(const struct session *session, json_object *whole)
{
    json_object *then = json_get(whole, "config"), *now = record_config(session->record);
    return json_get(whole, "archive") && !pending_is_restoring(session->record, "wanted") &&
           json_equal(json_get(care_archive_key(then), "to"), json_get(care_archive_key(now), "to")) &&
           !json_equal(json_get(then, "workload"), json_get(now, "workload"));
}

bool restore_has_files(const struct plugin *topology)
{
    return json_get_bool(topology->description, "data_are_files", false);
}

int restore_finish(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if (pending_put(changes, session->record, PENDING_RESTORED, json_ref(restore_report(session->record))) ||
        pending_put(changes, session->record, PENDING_RESTORING, NULL))
        return error_no_memory(error);

    int failed = session_update(session, STEAL(changes), error);
    if (!failed)
        restore_forget(session);
    return failed;
}
