/* offsite_download.c - opens a backup at a URL, see operations/backup/offsite.h */
#include "core/base/error.h"
#include "operations/archive/source.h"
#include "operations/backup/backup_output.h"
#include "operations/backup/offsite.h"
#include "operations/backup/offsite_object.h"
#include "operations/backup/restore_record.h"

/* If the place does not tell the size by then, the download does. */
#define SIZE_TIMEOUT_MS 3000

/* Whoever can write to the bucket could have put it there, with programs of their own. */
static void *refuse_plain(const char *url, memories_error **error)
{
    error_set(error, MEMORIES_INVALID,
              "%s is not encrypted, so it was not uploaded by memories, which encrypts every backup that "
              "it uploads",
              url);
    error_hint(error, "if you trust this file, download it, and specify its local path");
    return NULL;
}

memories_backup_file *offsite_open(memories_context *context, const char *url, memories_error **error)
{
    context_begin(context);
    AUTO_BACKUP_OBJECT struct backup_object object;
    if (backup_object_open(&object, context, url, error))
        return NULL;
    int64_t bytes = 0;
    backup_object_find(&object, object.name, (struct place_limits){ &context->cancel, SIZE_TIMEOUT_MS }, &bytes, NULL);
    AUTO_FREE char *parent = restore_directory(context, error);
    AUTO_FREE char *path = parent ? backup_object_spool(&object, error) : NULL;
    if (!path || backup_room_for_download(context, bytes, url, error) || backup_object_download(&object, path, error) ||
        backup_room_for_copy(context, path, url, error))
        return NULL;
    /* It keeps an encrypted file open, and needs no name for it. */
    AUTO_BACKUP_SOURCE memories_backup_file *source = backup_source_open_as(path, url, parent, error);
    if (memories_backup_file_json(source))
        return refuse_plain(url, error);
    return source && !backup_team_unseal(context, source, error) ? STEAL(source) : NULL;
}
