/* convert.c - converts a backup for another topology, and compares the counts; see transfer.h */
#include "operations/transfer/transfer.h"

#include "common/product/room.h"
#include "core/base/json.h"
#include "operations/archive/source.h"
#include "operations/backup/backup_secrets.h"
#include "operations/backup/restore.h"
#include "operations/session/events.h"
#include "operations/transfer/converter.h"

#define LOSSES_NAMED_MAX 60

struct conversion {
    struct session *session;
    const struct transfer_target *target;
    memories_backup_file *source;
    const struct backup_file *file;
    struct transfer_side from, to;
    json_object *options; /* of the converter */
};

/* ---- Whether it can be ---- */

static int refuse_unfit(const struct backup_file *file, struct transfer_side to, memories_error **error)
{
    struct transfer_side from = transfer_side_of_backup(file->header);
    bool is_possible = transfer_content_of(from, to) != TRANSFER_NOTHING;
    if (is_possible && !json_get(file->header, "archive"))
        return 0;

    error_set(error, MEMORIES_INVALID, "%s is a backup of topology %s, not %s", file->name, from.topology, to.topology);
    if (is_possible) {
        error_cause(error, "the backup is a point in time in an archive, which only a %s deployment can restore",
                    from.topology);
        error_hint(error, "restore the archive with its original topology, create a backup of the restored "
                          "deployment, and use that backup");
    } else {
        error_cause(error, "only the notes of a Memories Server, or the files of a workload, can be transferred to "
                           "another topology");
        error_hint(error,
                   "configure the same section as in the backed-up deployment (`server` or `workload`), or use "
                   "topology %s",
                   from.topology);
    }
    return MEMORIES_INVALID;
}

int transfer_check(const struct plugin *topology, const struct plugin *provider, json_object *config,
                   const memories_backup_file *source, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    if (backup_source_read(source, &file, NULL) || json_says(file.header, "topology", topology->name))
        return restore_check(topology, provider, source, error);

    /* Only its spec will tell whether it has a server. */
    const struct transfer_side to = { topology->name, config, .has_server = true };
    return FIRST_FAILURE(restore_check_able(topology, provider, error), refuse_unfit(&file, to, error));
}

/* ---- Losses ---- */

static int judge_losses(const struct conversion *conversion, json_object *report, uint32_t flags,
                        memories_error **error)
{
    const struct transfer_target *target = conversion->target;
    AUTO_JSON json_object *kinds = transfer_list_losses(conversion->from, conversion->to, target->is_new, report);
    if (kinds && target->announced)
        return transfer_refuse_unannounced(kinds, target->announced, error);

    AUTO_JSON json_object *losses = transfer_name_losses(kinds);
    AUTO_FREE char *names = losses ? json_join(losses, NULL, "; ", LOSSES_NAMED_MAX) : NULL;
    if (!names)
        return error_no_memory(error);
    if (!json_count(losses))
        return 0;

    if (flags & MEMORIES_ALLOW_DATA_LOSS) {
        json_each_string(losses, loss)
            session_printf(conversion->session, MEMORIES_EVENT_WARNING, "loss", "not transferred: %s", loss);
        return 0;
    }

    error_set(error, MEMORIES_CONFLICT, "this %s deployment can't hold all of the data in %s", conversion->to.topology,
              conversion->file->name);
    error_cause(error, "the deployment would lack %s", names);
    error_hint(error, "add a place to store the untransferable data to the configuration, or add --allow-data-loss "
                      "to continue without that data");
    return MEMORIES_CONFLICT;
}

static int warn_of_changes(const struct conversion *conversion, memories_error **error)
{
    if (conversion->target->announced)
        return 0;

    AUTO_JSON json_object *notes = json_object_new_array();
    if (transfer_note_changes(conversion->from, conversion->to, conversion->target->is_new, notes))
        return error_no_memory(error);
    session_say_notes(conversion->session, notes);
    return 0;
}

/* ---- The converted backup ---- */

/* Without what refers to the former data or nodes: their lineages, and the bundles that they have worked with. */
static json_object *make_header(const struct conversion *conversion, memories_error **error)
{
    static const char *const dropped[] = { "data",    "losses",         "emptied", "gone",
                                           "bundles", "archive_origin", "omitted", "data_directory" };
    AUTO_JSON json_object *header = json_copy(conversion->file->header);
    if (json_set_string(header, "topology", conversion->to.topology))
        return error_null(error);
    for (size_t i = 0; i < ARRAY_COUNT(dropped); i++)
        json_object_object_del(header, dropped[i]);

    bool takes_tokens =
        conversion->target->is_new && transfer_content_of(conversion->from, conversion->to) == TRANSFER_NOTES;
    if (takes_tokens && transfer_gather_tokens(conversion->session, conversion->to.config, header, error))
        return NULL;
    return STEAL(header);
}

/* Returns the report on the source. */
static json_object *write_backup(const struct conversion *conversion, memories_backup_file *converted,
                                 memories_error **error)
{
    AUTO_JSON json_object *header = make_header(conversion, error);
    AUTO_FREE char *path = NULL;
    AUTO_FD int fd = header ? backup_source_begin_copy(converted, &path, error) : -1;
    struct backup_writer *writer = fd < 0 ? NULL : backup_writer_new(fd, path, header, NULL, 0, error);
    if (!writer)
        return NULL;

    AUTO_JSON json_object *report =
        converter_run(conversion->session, conversion->source, conversion->options, writer, error);
    int failed = report ? backup_writer_finish(writer, error) : MEMORIES_FAILED;
    backup_writer_free(writer);
    return failed || backup_source_settle(converted, path, error) ? NULL : STEAL(report);
}

/* Servers take no more notes beyond this part of etcd's quota. */
static int refuse_over_quota(const struct conversion *conversion, const memories_backup_file *converted,
                             memories_error **error)
{
    int64_t quota_mib = json_get_int(json_get(conversion->target->spec, "etcd"), "quota_mib", 0);
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    int failed = quota_mib ? backup_source_read(converted, &file, error) : 0;
    if (failed || !quota_mib || file.data_bytes < (uint64_t)room_limit_bytes(quota_mib << 20, ROOM_NOTES_PERCENT))
        return failed;

    uint64_t mib = (file.data_bytes >> 20) + 1;
    error_set(error, MEMORIES_QUOTA, "the notes in %s take %" PRIu64 " MiB in etcd, whose quota is %" PRId64 " MiB",
              conversion->file->name, mib, quota_mib);
    error_hint(error, "raise consensus.quota_mib above %" PRIu64 ", or use topology swarmed",
               mib * 100 / ROOM_NOTES_PERCENT);
    return MEMORIES_QUOTA;
}

/* ---- Counts ---- */

/* New string. */
static char *describe_counts(json_object *report)
{
    if (json_get(report, "files"))
        return text_format("%" PRId64 " files with %" PRId64 " bytes", json_get_int(report, "files", 0),
                           json_get_int(report, "bytes", 0));

    struct buffer text = { 0 };
    int64_t spaces = json_get_int(report, "spaces", 0), named = 0;
    buffer_printf(&text, "%" PRId64 " notes in %" PRId64 " spaces", json_get_int(report, "notes", 0), spaces);
    json_each_member(json_get_object(report, "first_spaces"), name, count)
        buffer_printf(&text, "%s%s %" PRId64, named++ ? ", " : ": ", name, json_object_get_int64(count));
    if (named < spaces)
        buffer_add(&text, ", …");
    return buffer_take(&text);
}

static int compare_counts(const struct conversion *conversion, json_object *before, json_object *after,
                          memories_error **error)
{
    AUTO_FREE char *had = describe_counts(before), *has = describe_counts(after);
    if (!had || !has)
        return error_no_memory(error);

    if (json_says(after, "digest", json_get_string_or(before, "digest", ""))) {
        session_printf(conversion->session, MEMORIES_EVENT_PHASE, "restore",
                       "the backup was converted, and verified by counting its contents: %s", has);
        return 0;
    }

    error_set(error, MEMORIES_INTERNAL, "the conversion of %s altered its data; nothing was restored",
              conversion->file->name);
    error_cause(error, "the backup has %s; the converted backup has %s", had, has);
    error_hint(error, "report this as a bug, and keep the backup");
    return MEMORIES_INTERNAL;
}

static int keep_counts(memories_backup_file *converted, json_object *report, memories_error **error)
{
    static const char *const counts[] = { "notes", "spaces", "revision", "files", "bytes", "digest", NULL };
    AUTO_JSON json_object *description = json_parse(converted->description, "the backup's description", error);
    if (json_take_members(json_set_new_object(description, "transfer"), report, counts))
        return error_no_memory(error);

    free(converted->description);
    converted->description = json_text(description);
    return converted->description ? 0 : error_no_memory(error);
}

/* ---- All of it ---- */

static int convert(const struct conversion *conversion, uint32_t flags, memories_backup_file *converted,
                   memories_error **error)
{
    session_printf(conversion->session, MEMORIES_EVENT_PHASE, "restore", "converting the backup from %s to %s",
                   conversion->from.topology, conversion->to.topology);
    int failed = backup_file_extract(conversion->file, NULL, error);
    AUTO_JSON json_object *before = failed ? NULL : write_backup(conversion, converted, error);
    if (!before)
        return failed ? failed : MEMORIES_FAILED;

    failed =
        FIRST_FAILURE(judge_losses(conversion, before, flags, error), refuse_over_quota(conversion, converted, error));
    AUTO_JSON json_object *after =
        failed ? NULL : converter_run(conversion->session, converted, conversion->options, NULL, error);
    if (!after)
        return failed ? failed : MEMORIES_FAILED;

    return FIRST_FAILURE(compare_counts(conversion, before, after, error), warn_of_changes(conversion, error),
                         keep_counts(converted, after, error));
}

memories_backup_file *transfer_convert(struct session *session, const struct transfer_target *target,
                                       memories_backup_file *source, uint32_t flags, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    const struct transfer_side to = transfer_side_of_spec(session->topology->name, target->config, target->spec);
    if (backup_source_read(source, &file, error))
        return NULL;
    if (json_says(file.header, "topology", to.topology))
        return backup_source_ref(source);
    if (restore_check_able(session->topology, session->provider, error) || refuse_unfit(&file, to, error))
        return NULL;

    struct transfer_side from = transfer_side_of_backup(file.header);
    AUTO_JSON json_object *whole = backup_secrets_read(session->context, &file);
    if (json_get(whole, "config"))
        from.config = json_get(whole, "config");

    AUTO_JSON json_object *options = converter_options(from, to, target->spec);
    AUTO_BACKUP_SOURCE memories_backup_file *converted =
        options ? backup_source_new(source->name, source->parent, error) : error_null(error);
    const struct conversion conversion = { session, target, source, &file, from, to, options };
    return converted && !convert(&conversion, flags, converted, error) ? STEAL(converted) : NULL;
}
