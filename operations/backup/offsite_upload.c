/* offsite_upload.c - takes a new backup to a URL, see operations/backup/offsite.h */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <memories/backups.h>

#include "common/base/path.h"
#include "common/product/own_files.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/backup/offsite.h"
#include "operations/backup/offsite_object.h"
#include "operations/config/care_keys.h"
#include "operations/shared/shared.h"

/* The same each time, so that only one is left where objects may be replaced but not deleted. */
#define WRITE_TEST "memories-write-test"

struct upload {
    struct offsite offsite; /* the first member */
    struct backup_object object;
    bool is_named_by_content;
};

static int refuse_clear(const char *hint, memories_error **error)
{
    return error_with_hint(error, MEMORIES_INVALID, hint,
                           "a backup to a URL must be encrypted, but no passphrase was provided");
}

int offsite_check_config(memories_context *context, const struct plugin *topology, const struct plugin *provider,
                         json_object *config, memories_error **error)
{
    AUTO_JSON json_object *care = care_keys_of(config, topology->description, provider->description);
    if (!care)
        return error_no_memory(error);
    json_object *backup = json_get(care, "backup");
    const char *url = json_get_string(backup, "to");
    if (!url || !path_is_url(url))
        return 0;
    memories_error *problem = NULL;
    place_close(place_open(context, url, &problem));
    if (!problem && !json_get(backup, "passphrase") && !shared_is_configured(context))
        refuse_clear("add `passphrase: secret:backup` under `backup` in the configuration, and provide its value "
                     "with --secret backup=FILE",
                     &problem);
    if (!problem)
        return 0;
    error_where(&problem, "config.backup.to");
    return error_move(error, problem);
}

/* ---- Before anything stops ---- */

static int choose_passphrase(struct upload *upload, const char *given, memories_error **error)
{
    if (given)
        return text_keep(&upload->offsite.passphrase, given) ? 0 : error_no_memory(error);
    if (!shared_is_configured(upload->object.context))
        return refuse_clear("provide a passphrase with --seal, with --passphrase-file FILE, or in MEMORIES_PASSPHRASE",
                            error);
    upload->offsite.passphrase = backup_team_secret(upload->object.context, error);
    return upload->offsite.passphrase ? 0 : MEMORIES_FAILED;
}

static int is_listed(const struct backup_object *object, const char *name, memories_error **error)
{
    return backup_object_find(object, name, backup_limits(object->context), NULL, error);
}

static bool is_refusal(int code)
{
    return code < 0 && code != MEMORIES_TRANSIENT && code != MEMORIES_CANCELLED;
}

/* By an upload, since a place for backups need not know "create if absent". */
static int write_and_remove(const struct upload *upload, const char *name, memories_error **error)
{
    const struct backup_object *object = &upload->object;
    struct place_request write = { .verb = PLACE_UPLOAD, .name = name, .file = upload->offsite.path };
    struct place_request removal = { .verb = PLACE_DELETE, .name = name };
    int failed = place_send(object->folder, &write, 1, backup_limits(object->context), error);
    if (!failed)
        place_send(object->folder, &removal, 1, backup_limits(object->context), NULL);
    place_requests_clear(&write, 1);
    place_requests_clear(&removal, 1);
    return failed;
}

/* Where the last test's object can be neither deleted nor replaced, only a new name shows that the key still works. */
static int try_writing(const struct upload *upload, bool *may_replace, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = file_write(upload->offsite.path, "", 0, 0600, false, error);
    if (failed)
        return failed;
    failed = write_and_remove(upload, WRITE_TEST, &problem);
    *may_replace = !failed;
    if (!is_refusal(failed) || is_listed(&upload->object, WRITE_TEST, NULL) != 1)
        return error_move(error, STEAL(problem));
    char name[sizeof WRITE_TEST + 17];
    snprintf(name, sizeof name, WRITE_TEST "-%08" PRIx32 "%08" PRIx32, arc4random(), arc4random());
    return write_and_remove(upload, name, error);
}

static int refuse_former(const struct upload *upload, const char *why, memories_error **error)
{
    return error_with_hint(error, MEMORIES_CONFLICT, "give each backup a new name", "%s already exists, and %s",
                           upload->offsite.url, why);
}

/* Copies what is at the URL to offsite.path, where the rules for replacing a file apply to it. */
static int fetch_former(const struct upload *upload, bool may_replace, memories_error **error)
{
    const struct backup_object *object = &upload->object;
    if (!may_replace) {
        int found = is_listed(object, object->name, error);
        return found == 1 ? refuse_former(upload, "this storage backend does not allow overwriting objects", error)
                          : found;
    }
    AUTO_ERROR memories_error *problem = NULL;
    int outcome = backup_object_send(object, PLACE_DOWNLOAD, upload->offsite.path, &problem);
    int found = outcome == MEMORIES_DENIED ? is_listed(object, object->name, NULL) : outcome;
    if (found < 0)
        return error_move(error, STEAL(problem));
    if (outcome == MEMORIES_DENIED && found)
        return refuse_former(upload,
                             "these credentials can't read the existing object at the backup's URL to check whether it "
                             "may be overwritten",
                             error);
    return 0;
}

static int prepare(struct upload *upload, const char *url, const char *passphrase, memories_error **error)
{
    struct offsite *offsite = &upload->offsite;
    bool may_replace;
    if (!text_keep(&offsite->url, url))
        return error_no_memory(error);
    if (choose_passphrase(upload, passphrase, error) ||
        !(offsite->path = backup_object_spool(&upload->object, error)) || try_writing(upload, &may_replace, error))
        return MEMORIES_FAILED;
    return fetch_former(upload, may_replace, error);
}

struct offsite *offsite_begin(memories_context *context, const char *url, const struct memories_backup_options *options,
                              memories_error **error)
{
    struct upload *upload = calloc(1, sizeof *upload);
    if (!upload)
        return error_null(error);
    upload->is_named_by_content = options->flags & MEMORIES_BACKUP_NAME_BY_CONTENT;
    if (!backup_object_open(&upload->object, context, url, error) && !prepare(upload, url, options->passphrase, error))
        return &upload->offsite;
    offsite_free(&upload->offsite);
    return NULL;
}

/* ---- When the file is whole ---- */

/* Puts a mark before the ending of a name or a URL. false: no memory. */
static bool insert_mark(char **text, const char *mark)
{
    int length = (int)(strcspn(*text, "?") - strlen(BACKUP_ENDING));
    AUTO_FREE char *marked = text_format("%.*s%s%s", length, *text, mark, *text + length);
    return marked && text_keep(text, marked);
}

static bool name_by_content(struct upload *upload, bool is_empty, int64_t losses)
{
    if ((!is_empty && !losses) || !text_equals(strrchr(upload->object.name, '.'), BACKUP_ENDING))
        return true;
    AUTO_FREE char *mark = is_empty ? strdup(BACKUP_MARK_EMPTY) : text_format(BACKUP_MARK_LOSS "%" PRId64, losses);
    return mark && insert_mark(&upload->object.name, mark) && insert_mark(&upload->offsite.url, mark);
}

int offsite_upload(struct offsite *offsite, bool is_empty, int64_t losses, memories_error **error)
{
    struct upload *upload = (struct upload *)offsite;
    if (upload->is_named_by_content && !name_by_content(upload, is_empty, losses))
        return error_no_memory(error);
    int outcome = backup_object_send(&upload->object, PLACE_UPLOAD, offsite->path, error);
    return outcome < 0 ? outcome : 0;
}

void offsite_free(struct offsite *offsite)
{
    if (!offsite)
        return;
    backup_object_close(&((struct upload *)offsite)->object);
    text_wipe(&offsite->passphrase);
    free(offsite->path);
    free(offsite->url);
    free(offsite);
}
