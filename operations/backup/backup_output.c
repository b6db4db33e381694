/* backup_output.c - the file of a backup while it is made, see backup_output.h */
#include "operations/backup/backup_output.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/clock.h"
#include "common/base/path.h"
#include "common/base/variadic.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/archive/bundles.h"
#include "operations/backup/backup_secrets.h"
#include "operations/backup/backup_tokens.h"
#include "operations/backup/surroundings.h"
#include "operations/bootstrap/shipment.h"
#include "operations/data/coverage.h"
#include "operations/data/data_check.h"
#include "operations/data/inventory_report.h"
#include "operations/record/defaults.h"
#include "operations/record/software.h"
#include "operations/session/events.h"
#include "operations/session/verdict.h"
#include "operations/shared/shared.h"

int backup_output_put_header(struct session *session, json_object *header, memories_error **error)
{
    const char *host = json_get_string(json_get(record_spec(session->record), "health"), "host");
    if (json_fill(header, JSON_TEXT("deployment_id", session->id), JSON_TEXT("name", record_name(session->record)),
                  JSON_TEXT("topology", session->topology->name), JSON_TEXT("provider", session->provider->name),
                  JSON_TEXT(DEFAULTS_KEY, defaults_text(defaults_of_record(session->record))),
                  JSON_OPTIONAL_TEXT("health_host", host)) ||
        software_put_plugin_versions(header, "plugin_versions", session->record))
        return error_no_memory(error);
    return backup_secrets_put(session, header, error);
}

static json_object *make_header(const struct backup_output *output, bool is_sealed, memories_error **error)
{
    AUTO_JSON json_object *header =
        json_build(JSON_TEXT("memories", PACKAGE_VERSION), JSON_TEXT("created_at", CLOCK_TEXT(clock_now_ms(), false)));
    if (!header || backup_lineage_put(&output->lineage, header))
        return error_null(error);

    struct session *session = output->session;
    bool has_server = record_own_program(session->record);
    if (json_set_bool(header, "has_server", has_server))
        return error_null(error);
    if (backup_output_put_header(session, header, error) ||
        surroundings_put(session, output->lineage.omitted, header, error) ||
        (has_server &&
         backup_tokens_put(session->context, session->id, record_config(session->record), header, error)) ||
        (!is_sealed && backup_secrets_seal(session, header, error)))
        return NULL;
    return STEAL(header);
}

/* Data are worth saving even if the state directory has lost files. */
static int list_bundles(struct backup_output *output, json_object *header, memories_error **error)
{
    AUTO_JSON json_object *digests = json_object_new_object();
    if (!digests || bundle_collect(record_config(output->session->record), digests))
        return error_no_memory(error);
    if (shared_fetch_bundles(output->session->context, record_config(output->session->record), error))
        return MEMORIES_FAILED;
    json_each_member(digests, digest, unused) {
        AUTO_ERROR memories_error *problem = NULL;
        int failed = backup_bundles_list(header, output->session->context->state_dir, digest, &problem);
        if (failed == MEMORIES_NO_MEMORY)
            return error_no_memory(error);
        if (failed)
            backup_output_warn(output,
                               "the backup lacks files that the configuration refers to, so keep those files "
                               "separately: %s",
                               memories_error_message(problem));
    }
    return 0;
}

static const char *name_on_disk(const struct backup_output *output)
{
    return output->spool_name ? output->spool_name : output->target.name;
}

/* They are on disk before anything stops for the data. */
static int write_bundles(struct backup_output *output, json_object *header, memories_error **error)
{
    memories_context *context = output->session->context;
    bool is_damaged;
    if (!json_get(header, "bundles"))
        return 0;
    session_say(output->session, MEMORIES_EVENT_PHASE, "backup", "copying the files that the configuration refers to");
    int failed = backup_bundles_write(output->writer, header, context->state_dir, &context->cancel, &is_damaged, error);
    if (!failed && output->target.path && fdatasync(output->target.fd))
        failed = error_set_errno(error, errno, "can't write %s", name_on_disk(output));
    if (is_damaged)
        backup_output_warn(output,
                           "the state directory %s has a damaged copy of a file that the configuration refers to, so "
                           "keep the original files separately",
                           context->state_dir);
    return failed;
}

static int open_target(struct backup_output *output, memories_error **error)
{
    memories_context *context = output->session->context;
    output->passphrase = output->options->passphrase;
    if (!path_is_url(output->file))
        return backup_target_open(&output->target, output->file, context->state_dir, error);
    output->offsite = offsite_begin(context, output->file, output->options, error);
    if (!output->offsite)
        return MEMORIES_FAILED;
    output->passphrase = output->offsite->passphrase;
    return backup_target_open_as(&output->target, output->offsite->path, output->file, error);
}

/* The files that the configuration puts into the data directory, by their names in an archive of it. A node that has
 * lost its data has them again. NULL without memory. */
static json_object *list_configured(const struct session *session)
{
    static const char directory[] = "%d/";
    AUTO_JSON json_object *names = json_object_new_object();
    if (json_set_bool(names, "./.memories-released", true)) /* of node/updater/release.py */
        return NULL;
    if (json_set_bool(names, "./" MARKER_KEPT_LIST, true))
        return NULL;
    json_each(record_nodes(session->record), node) {
        json_object *shipment = shipment_of(node);
        json_each(json_get_array(shipment ? shipment : json_get_object(node, "bootstrap"), "files"), file) {
            const char *path = json_get_string(file, "path");
            if (!path || strncmp(path, directory, strlen(directory)) != 0)
                continue;
            AUTO_FREE char *name = text_format("./%s", path + strlen(directory));
            if (!name || json_set_bool(names, name, true))
                return NULL;
        }
    }
    return STEAL(names);
}

/* The download of a former backup goes at once, so that the state directory needs room for only one. */
static int glance_at_former(struct backup_output *output, memories_error **error)
{
    if (output->target.former < 0)
        return 0;
    AUTO_JSON json_object *configured = list_configured(output->session);
    if (!configured)
        return error_no_memory(error);
    output->replaces = true;
    glance_take(&output->former, output->target.former, output->passphrase, configured);
    cleanup_fd(&output->target.former);
    if (output->offsite)
        unlink(output->offsite->path);
    return 0;
}

int backup_output_open(struct backup_output *output, struct session *session, const char *file,
                       const struct memories_backup_options *options, memories_error **error)
{
    *output =
        (struct backup_output){ .session = session, .options = options, .file = file, .target = BACKUP_TARGET_INIT };
    int failed = open_target(output, error);
    if (failed || (failed = glance_at_former(output, error)))
        return failed;
    bool is_spooled = output->offsite || !output->target.path;
    if (is_spooled)
        output->spool_name =
            text_format("the backup's temporary copy in the state directory %s", session->context->state_dir);
    output->warnings = json_object_new_array();
    if (!output->warnings || (is_spooled && !output->spool_name))
        return error_no_memory(error);
    failed = backup_lineage_find(&output->lineage, session, error);
    if (failed)
        return failed;
    json_each_string(output->lineage.warnings, warning)
        backup_output_warn(output, "%s", warning);
    AUTO_JSON json_object *header = make_header(output, output->passphrase != NULL, error);
    output->needs_team = json_get(header, "team_sealed");
    output->needs_key = json_get(header, "sealed") && !output->needs_team;
    if (header && !list_bundles(output, header, error))
        output->writer = backup_writer_new(output->target.fd, name_on_disk(output), header, output->passphrase,
                                           output->offsite ? SEALING_COST_OFFSITE : SEALING_COST, error);
    failed = output->writer ? write_bundles(output, header, error) : MEMORIES_FAILED;
    return failed || !is_spooled ? failed : backup_room_for_data(session, error);
}

void backup_output_close(struct backup_output *output)
{
    backup_writer_free(output->writer);
    backup_target_close(&output->target);
    offsite_free(output->offsite);
    glance_close(&output->former);
    free(output->spool_name);
    backup_lineage_clear(&output->lineage);
    json_object_put(output->told);
    json_object_put(output->warnings);
}

void backup_output_warn(struct backup_output *output, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    if (text && !json_add_string(output->warnings, text))
        session_say(output->session, MEMORIES_EVENT_WARNING, "backup", text);
}

/* ---- What it replaces ---- */

/* Whether the former backup may have data that the new, empty one lacks. */
static bool has_more(const struct glance *former, const struct glance *own)
{
    return !former->has_no_files && !(*own->digest && !strcmp(own->digest, former->digest));
}

static int refuse_empty(const struct backup_output *output, memories_error **error)
{
    const char *id = output->session->id;
    error_set(error, MEMORIES_CONFLICT, "%s has no data, so its backup does not overwrite the existing backup %s", id,
              output->file);
    error_hint(error,
               "if the data is lost, restore it with: memories restore %s %s; otherwise choose another file, or add "
               "--allow-data-loss",
               id, output->file);
    return MEMORIES_CONFLICT;
}

/* Whether the former backup may have data that were lost since, unlike another one that was made after that loss. */
static bool precedes_loss(const struct backup_output *output, const struct glance *former)
{
    return output->lineage.loss && !former->has_no_files &&
           json_get_int(former->header, "losses", 0) < output->lineage.losses;
}

static int refuse_after_loss(const struct backup_output *output, memories_error **error)
{
    error_set(error, MEMORIES_CONFLICT, "%s has lost data, so its backup does not overwrite the existing backup %s",
              output->session->id, output->file);
    error_cause(error, "%s", output->lineage.loss);
    error_hint(error, "choose another file, or add --allow-data-loss");
    return MEMORIES_CONFLICT;
}

/* Whether files are gone that were not yet when the former backup was made. */
static bool has_lost_since(const struct backup_output *output, const struct glance *former)
{
    json_each_string(output->lineage.gone, name)
        if (!json_has_string(json_get_array(former->header, "gone"), name))
            return true;
    return false;
}

/* The application may have deleted its last file itself, so earlier defaults only warn. */
static int judge_emptied(struct backup_output *output, memories_error **error)
{
    const struct glance *former = &output->former;
    if (!has_lost_since(output, former) || former->has_no_files || output->options->flags & MEMORIES_ALLOW_DATA_LOSS)
        return 0;

    if (verdict_is_strict(output->session->record))
        return error_with_hint(error, MEMORIES_CONFLICT, "choose another file, or add --allow-data-loss",
                               "the data directory of %s, or a path in workload.keep, was emptied, so its backup "
                               "does not overwrite the existing backup %s",
                               output->session->id, output->file);
    backup_output_warn(output,
                       "the overwritten file %s was an older backup, created before the data directory or a path in "
                       "workload.keep was emptied",
                       output->file);
    return 0;
}

static int judge_former(struct backup_output *output, const struct glance *own, memories_error **error)
{
    const struct glance *former = &output->former;
    if (!(output->options->flags & MEMORIES_ALLOW_DATA_LOSS) && output->is_empty && has_more(former, own))
        return refuse_empty(output, error);
    if (!(output->options->flags & MEMORIES_ALLOW_DATA_LOSS) && precedes_loss(output, former))
        return refuse_after_loss(output, error);
    const char *id = json_get_string(former->header, "deployment_id");
    if (id && strcmp(id, output->session->id) != 0)
        backup_output_warn(output, "the overwritten file %s was a backup of another deployment: %s", output->file, id);
    if (former->is_locked)
        backup_output_warn(output, "%s was encrypted %s", output->file,
                           output->passphrase ? "with another passphrase" : "before, and is now unencrypted");
    return judge_emptied(output, error);
}

static int judge(struct backup_output *output, memories_error **error)
{
    AUTO_JSON json_object *configured = list_configured(output->session);
    if (!configured)
        return error_no_memory(error);
    AUTO_GLANCE struct glance own = { 0 };
    const struct buffer *data = backup_writer_short_data(output->writer);
    if (data)
        glance_at_data(&own, data->data, data->length, configured);
    output->is_empty = own.has_no_files || json_get_bool(output->told, "empty", false);
    return output->replaces ? judge_former(output, &own, error) : 0;
}

static const char *key_of(const struct backup_output *output, bool is_scheduled)
{
    if (output->options->passphrase)
        return is_scheduled ? BACKUP_KEY_SCHEDULED : BACKUP_KEY_PASSPHRASE;
    if (output->passphrase || output->needs_team)
        return BACKUP_KEY_TEAM;
    return output->needs_key ? BACKUP_KEY_STATE : BACKUP_KEY_NONE;
}

/* To be called when the backup has reached its destination. location: NULL for a pipe. */
static void record(const struct backup_output *output, const char *location)
{
    bool is_scheduled = output->session->context->purpose.remark;
    const struct made_backup made = { .location = location,
                                      .key = key_of(output, is_scheduled),
                                      .is_scheduled = is_scheduled,
                                      .follows_loss = output->lineage.loss,
                                      .sets = output->lineage.data };
    if (!output->is_empty && !output->lineage.gone)
        coverage_record(output->session, &made);
}

static void warn_of_omissions(struct backup_output *output)
{
    json_each(output->lineage.omitted, item) {
        AUTO_FREE char *text = inventory_describe(item);
        if (text && json_get(item, "excluded"))
            backup_output_warn(output, "the backup omits %s", text);
        else if (text && json_get(item, "unchecked"))
            backup_output_warn(output, "the backup may omit %s", text);
    }
}

static void warn_of_lost_paths(struct backup_output *output)
{
    json_each_string(output->lineage.gone, name)
        if (text_begins_with(name, MARKER_KEPT "/"))
            backup_output_warn(output,
                               "%%d/%s was lost, so this backup may be incomplete; restore an earlier backup, or "
                               "accept the loss with `memories exec %s -- rm " MARKER_KEPT_LIST "`",
                               name, output->session->id);
}

int backup_output_complete(struct backup_output *output, memories_error **error)
{
    int failed = FIRST_FAILURE(backup_writer_finish(output->writer, error), judge(output, error),
                               output->target.path ? backup_target_commit(&output->target, error) : 0);
    output->is_complete = !failed;
    if (failed)
        return failed;

    warn_of_omissions(output);
    warn_of_lost_paths(output);
    if (output->lineage.loss)
        backup_output_warn(output, "this backup may lack data that %s previously had: %s", output->session->id,
                           output->lineage.loss);
    if (output->target.path && !output->offsite && !output->is_private)
        record(output, output->target.path);
    return 0;
}

/* ---- The result ---- */

/* The files that a restore needs beside the backup. */
static json_object *list_kept(const struct backup_output *output)
{
    json_object *told = json_get_array(output->told, "keep");
    AUTO_JSON json_object *kept = told ? json_copy(told) : json_object_new_array();
    if (!output->needs_key)
        return STEAL(kept);
    json_object *key = json_object_new_object();
    int failed =
        json_add(kept, key) || json_set_format(key, "path", "%s/memories.key", output->session->context->state_dir) ||
        json_set_string(key, "why",
                        "this key file is needed to decrypt the backup's secrets; a backup that is created with a "
                        "passphrase does not need the key file");
    return failed ? NULL : STEAL(kept);
}

/* What the core knows, and then what the topology says about the data. */
static json_object *describe(const struct backup_output *output, int64_t bytes)
{
    AUTO_JSON json_object *result =
        json_build(JSON_TEXT("deployment_id", output->session->id), JSON_TEXT("file", output->file),
                   JSON_INT("bytes", bytes), JSON_BOOL("sealed", output->passphrase != NULL),
                   JSON_NEW("keep", list_kept(output)), JSON_REF("warnings", output->warnings));
    int failed = !result || (output->is_empty && json_set_bool(result, "empty", true)) ||
                 (output->lineage.is_unconfirmed && json_set_bool(result, "unconfirmed", true)) ||
                 (output->lineage.loss && json_set_bool(result, "lost", true)) ||
                 backup_lineage_put(&output->lineage, result);
    if (!failed)
        failed = inventory_put_uncovered(output->lineage.omitted, result);
    if (!failed && json_find_having(output->lineage.omitted, "excluded"))
        failed = json_set_bool(result, "incomplete", true);
    if (!failed && json_find_having(output->lineage.omitted, "unchecked"))
        failed = json_set_bool(result, "unchecked", true);
    json_each_member(output->told, name, value)
        failed = failed || (!json_object_object_get_ex(result, name, NULL) && json_set(result, name, json_ref(value)));
    return failed ? NULL : STEAL(result);
}

static int upload(struct backup_output *output, memories_error **error)
{
    session_printf(output->session, MEMORIES_EVENT_PHASE, "backup", "uploading %s", output->file);
    int failed = offsite_upload(output->offsite, output->is_empty, output->lineage.losses, error);
    output->file = output->target.name = output->offsite->url;
    if (!failed)
        record(output, output->file);
    return failed;
}

char *backup_output_deliver(struct backup_output *output, memories_error **error)
{
    struct stat info;
    if (fstat(output->target.fd, &info)) {
        error_set_errno(error, errno, "can't write %s", output->target.name);
        return NULL;
    }
    if (!output->target.path && backup_target_send(&output->target, &output->session->context->cancel, error))
        return NULL;
    if (!output->target.path)
        record(output, NULL);
    if (output->offsite && upload(output, error))
        return NULL;
    json_object *result = describe(output, info.st_size);
    char *text = result ? json_text(result) : NULL;
    if (!text)
        error_no_memory(error);
    session_audit(output->session, "backup", result);
    return text;
}
