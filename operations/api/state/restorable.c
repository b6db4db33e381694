/* restorable.c - lists what can be restored, of backups and of an archive, and chooses by a time */
#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include <memories/backups.h>
#include <memories/care.h>

#include "common/base/clock.h"
#include "common/base/entries.h"
#include "common/base/path.h"
#include "common/product/backup_name.h"
#include "common/product/names.h"
#include "common/product/own_files.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/archive/source.h"
#include "operations/record/find.h"
#include "operations/record/record.h"

struct shelf {
    memories_context *context;
    json_object *record, *care, *audit; /* NULL for an address */
    const char *folder;                 /* NULL: the deployment has no scheduled backups */
    json_object *files;
};

static void shelf_clear(struct shelf *shelf)
{
    json_object_put(shelf->record);
    json_object_put(shelf->care);
    json_object_put(shelf->audit);
    json_object_put(shelf->files);
}
#define AUTO_SHELF __attribute__((cleanup(shelf_clear)))

static json_object *take_document(char *text, memories_error **error)
{
    json_object *document = text ? json_parse(text, "the answer", error) : NULL;
    text_wipe(&text);
    return document;
}

static bool shelf_open(struct shelf *shelf, memories_context *context, const char *source, memories_error **error)
{
    *shelf = (struct shelf){ .context = context, .folder = source, .files = json_object_new_array() };
    if (context_check(context, error) || argument_given(source, "source", error) ||
        (!shelf->files && error_no_memory(error)))
        return false;
    if (strchr(source, '/'))
        return true;
    shelf->care = take_document(memories_care(context, source, error), error);
    shelf->folder = json_get_string(json_get(shelf->care, "backup"), "to");
    if (!shelf->care || !(shelf->record = find_record(context, source, error)))
        return false;
    const char *id = record_id(shelf->record);
    shelf->audit = store_audit_list(find_store(context, id), id, STORE_AUDIT_KEPT, NULL);
    return true;
}

/* Agents up to 1.1 wrote only a text: "tested PATH: …". */
static bool older_remark_reports_test(json_object *remark, const char *path)
{
    const char *subject = text_after(json_get_string(remark, "text"), "tested ");
    return text_begins_with(text_after(subject, path), ": ");
}

static bool reports_test(json_object *remark, const char *path)
{
    if (!json_get(remark, "kind"))
        return older_remark_reports_test(remark, path);
    return json_says(remark, "kind", MEMORIES_REMARK_RESTORE_TEST) && json_says(remark, "subject", path);
}

/* The events tell of restore tests on each machine of a team, unlike the agent's state. */
static int put_test(const struct shelf *shelf, json_object *entry, const char *path)
{
    const char *at = NULL;
    json_each(shelf->audit, event)
        if (reports_test(json_get(event, "detail"), path))
            at = json_get_string(event, "at");
    return at ? json_set_string(entry, "tested_at", at) : 0;
}

static int put_time(json_object *entry, int64_t seconds)
{
    return json_set_string(entry, "at", CLOCK_TEXT(seconds * 1000, false));
}

static int put_name(json_object *entry, const char *name, const struct backup_name *told)
{
    const char *dot = memrchr(name, '.', told->prefix_length - 1), *id = dot ? dot + 1 : name;
    return json_set_new(entry, "deployment_id",
                        json_object_new_string_len(id, (int)(name + told->prefix_length - 1 - id))) ||
           put_time(entry, told->time_s) || json_set_int(entry, "number", told->number) ||
           json_set_bool(entry, "empty", told->is_empty) || json_set_int(entry, "losses", told->losses);
}

/* Passes over what is not a backup, or is another deployment's. At a URL only the name tells that. */
static int add_file(struct shelf *shelf, const char *name, int64_t bytes, int64_t modified_s)
{
    struct backup_name told;
    AUTO_FREE char *path = path_below(shelf->folder, name);
    AUTO_JSON json_object *entry = json_object_new_object();
    int failed = !path || json_set_string(entry, "name", name) || json_set_string(entry, "path", path) ||
                 json_set_int(entry, "bytes", bytes) || put_test(shelf, entry, path);
    if (failed || backup_name_parse(name, &told)) {
        failed = failed || put_name(entry, name, &told);
    } else if (!path_is_url(path)) {
        AUTO_BACKUP_SOURCE memories_backup_file *file = memories_backup_file_open(shelf->context, path, NULL);
        if (!file)
            return 0;
        AUTO_JSON json_object *header = file->description ? json_parse(file->description, path, NULL) : NULL;
        failed = json_take_members(entry, header, (const char *const[]){ "deployment_id", "losses", NULL }) ||
                 (header ? json_set_string(entry, "at", json_get_string(header, "created_at"))
                         : put_time(entry, modified_s));
    } else if (!text_equals(strrchr(name, '.'), BACKUP_ENDING)) {
        return 0;
    }
    const char *id = json_get_string(entry, "deployment_id");
    return failed || (id && shelf->record && strcmp(id, record_id(shelf->record)) != 0)
               ? failed
               : json_add(shelf->files, STEAL(entry));
}

static int compare_files(const void *first, const void *second)
{
    json_object *a = *(json_object *const *)first, *b = *(json_object *const *)second;
    int order = strcmp(json_get_string_or(a, "at", ""), json_get_string_or(b, "at", ""));
    return order ? order : strcmp(json_get_string(a, "name"), json_get_string(b, "name"));
}

static int list_folder(struct shelf *shelf, memories_error **error)
{
    int failed = 0;
    if (shelf->folder && path_is_url(shelf->folder)) {
        AUTO_JSON json_object *objects =
            take_document(memories_backups_list(shelf->context, shelf->folder, error), error);
        if (!objects)
            return MEMORIES_FAILED;
        json_each_while(objects, object, !failed)
            failed = add_file(shelf, json_get_string(object, "name"), json_get_int(object, "bytes", 0), 0);
    } else if (shelf->folder) {
        AUTO_DIR DIR *entries = opendir(shelf->folder);
        struct stat info;
        if (!entries)
            return error_set_errno(error, errno, "can't read %s", shelf->folder);
        for (struct dirent *entry; !failed && (entry = readdir(entries));)
            if (*entry->d_name != '.' && !fstatat(dirfd(entries), entry->d_name, &info, 0) && S_ISREG(info.st_mode))
                failed = add_file(shelf, entry->d_name, info.st_size, info.st_mtime);
    }
    json_object_array_sort(shelf->files, compare_files);
    return failed ? error_no_memory(error) : 0;
}

/* MEMORIES_DENIED would make the caller ask for a passphrase. */
static int read_files(struct shelf *shelf, memories_error **error)
{
    memories_error *problem = NULL;
    if (list_folder(shelf, &problem) && problem->code == MEMORIES_DENIED)
        problem->code = MEMORIES_FAILED;
    return problem ? error_move(error, problem) : 0;
}

/* Then only the archive's programs can log in. */
static bool has_own_keys(const char *source, const struct memories_archive_options *options)
{
    return path_is_url(source) && options && options->size >= END_OF(memories_archive_options, keys) && options->keys;
}

/* Who has only backups need not have the archive's programs, nor a place that these can reach. */
static bool may_have_archive(const struct shelf *shelf, const struct memories_archive_options *options)
{
    if (shelf->care)
        return json_get(shelf->care, "archive");
    AUTO_FREE char *catalog = has_own_keys(shelf->folder, options) ? NULL : path_below(shelf->folder, "catalog");
    if (!catalog || !path_is_url(catalog))
        return !catalog || !access(catalog, F_OK);
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *objects = take_document(memories_backups_list(shelf->context, catalog, &problem), NULL);
    return problem ? problem->code != MEMORIES_NOT_FOUND : json_count(objects) > 0;
}

char *memories_backups_describe(memories_context *context, const char *source,
                                const struct memories_archive_options *options, memories_error **error)
{
    AUTO_SHELF struct shelf shelf;
    if (!shelf_open(&shelf, context, source, error))
        return NULL;
    AUTO_ERROR memories_error *problem = NULL, *unlisted = NULL;
    const char *own = json_get_string(json_get(shelf.care, "archive"), "to");
    AUTO_JSON json_object *archive =
        may_have_archive(&shelf, options)
            ? take_document(memories_archive_describe(context, source, options, &problem), &problem)
            : NULL;
    if (problem && problem->code == MEMORIES_NOT_FOUND && !own)
        memories_error_free(STEAL(problem));
    bool is_locked = problem && problem->code == MEMORIES_DENIED;
    if (!has_own_keys(source, options) && read_files(&shelf, &unlisted))
        error_chain(&problem, STEAL(unlisted));
    if (problem && !archive && !json_count(shelf.files)) {
        error_move(error, STEAL(problem));
        return NULL;
    }
    AUTO_FREE char *warning = problem ? error_reason(problem) : NULL;
    AUTO_JSON json_object *result = json_object_new_object();
    int failed =
        (shelf.folder && json_set_string(result, "folder", shelf.folder)) ||
        json_set(result, "backups", json_ref(shelf.files)) ||
        (archive && ((own && put_test(&shelf, archive, own)) || json_set(result, "archive", json_ref(archive)))) ||
        (problem && json_add_string(json_set_new_array(result, "warnings"), warning)) ||
        (is_locked && json_set_bool(result, "needs_passphrase", true));
    return failed ? error_null(error) : json_result(result, error);
}

/* first: the oldest of the agent's backups. */
static int choose(const struct shelf *shelf, json_object *first, const char *at, json_object **chosen,
                  memories_error **error)
{
    int64_t wanted_ms = INT64_MAX, ms;
    if (at && clock_parse(at, &wanted_ms))
        return error_set(error, MEMORIES_INVALID, "\"%s\" is not a time in RFC 3339 format", at);
    json_each(shelf->files, file) {
        if (json_get(file, "number") && !json_says(file, "deployment_id", json_get_string(first, "deployment_id")))
            return error_with_hint(error, MEMORIES_CONFLICT,
                                   "specify one backup file; list the files with: memories backups ADDRESS",
                                   "%s has backups of several deployments", shelf->folder);
        if (json_get(file, "number") && !clock_parse(json_get_string(file, "at"), &ms) && ms <= wanted_ms)
            *chosen = file;
    }
    return *chosen ? 0
                   : error_set(error, MEMORIES_INVALID,
                               "no backup in %s was created at or before %s: the oldest is from %s", shelf->folder, at,
                               json_get_string(first, "at"));
}

static memories_backup_file *open_chosen(const struct shelf *shelf, json_object *chosen, memories_error **error)
{
    const char *path = json_get_string(chosen, "path");
    const char *passphrase = json_get_string(json_get(shelf->care, "backup"), "passphrase");
    AUTO_FREE char *note =
        text_format("there is no archive for a point-in-time restore, so the backup %s is used", path);
    context_say(shelf->context, MEMORIES_EVENT_WARNING, NULL, "restore", note);
    AUTO_BACKUP_SOURCE memories_backup_file *file = memories_backup_file_open(shelf->context, path, error);
    AUTO_ERROR memories_error *problem = NULL;
    int failed = file && passphrase ? memories_backup_file_unseal(shelf->context, file, passphrase, &problem) : 0;
    /* It may have an earlier passphrase, which the caller can still give. */
    return failed && failed != MEMORIES_DENIED && error_move(error, STEAL(problem)) ? NULL : STEAL(file);
}

memories_backup_file *memories_backups_open(memories_context *context, const char *source, const char *at,
                                            const struct memories_archive_options *options, memories_error **error)
{
    AUTO_SHELF struct shelf shelf;
    if (!shelf_open(&shelf, context, source, error))
        return NULL;
    AUTO_ERROR memories_error *problem = NULL;
    memories_backup_file *file = NULL;
    if (may_have_archive(&shelf, options))
        file = memories_archive_open(context, source, at, options, &problem);
    else
        error_set(&problem, MEMORIES_NOT_FOUND, "there is no archive %s %s, and no backup created by the agent",
                  shelf.care ? "of" : "at", source);
    if (file || (problem->code == MEMORIES_NOT_FOUND && !has_own_keys(source, options) && read_files(&shelf, error)))
        return file;
    json_object *first = json_find_having(shelf.files, "number"), *chosen = NULL;
    int failed = first ? choose(&shelf, first, at, &chosen, error) : error_move(error, STEAL(problem));
    return failed ? NULL : open_chosen(&shelf, chosen, error);
}
