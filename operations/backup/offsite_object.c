/* offsite_object.c - the object that a URL names, see offsite_object.h */
#include "operations/backup/offsite_object.h"

#include <string.h>

#include "common/base/path.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/archive/source.h"
#include "operations/backup/restore_record.h"

#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"
#define REQUEST_TIMEOUT_MS 15000
/* Without progress. A backup that is given up has to be made again, which may stop services. */
#define TRANSFER_TIMEOUT_MS 300000

struct place_limits backup_limits(const memories_context *context)
{
    return (struct place_limits){ .cancel = &context->cancel, .timeout_ms = REQUEST_TIMEOUT_MS };
}

/* It does not repeat the URL, which may have a password in it. */
static int refuse_name(memories_error **error)
{
    return error_with_hint(error, MEMORIES_INVALID,
                           "write the URL like s3://bucket/folder/one.backup; a name may contain letters, digits, "
                           "dots, - and _",
                           "the URL does not end in the name of a backup");
}

int backup_object_open(struct backup_object *object, memories_context *context, const char *url, memories_error **error)
{
    *object = (struct backup_object){ .context = context, .lock = -1 };
    if (!path_is_url(url))
        return refuse_name(error);
    const char *host = strchr(url, ':') + strlen("://"), *query = strchrnul(host, '?');
    const char *slash = memrchr(host, '/', (size_t)(query - host)), *name = slash ? slash + 1 : query;
    if (name == query || *name == '.' || name + strspn(name, NAME_CHARACTERS) != query)
        return refuse_name(error);
    AUTO_FREE char *folder = text_format("%.*s%s", (int)(name - url), url, query);
    object->name = strndup(name, (size_t)(query - name));
    if (!folder || !object->name)
        return error_no_memory(error);
    memories_error *problem = NULL;
    object->folder = place_open(context, folder, &problem);
    return object->folder ? 0 : error_move(error, problem);
}

void backup_object_close(struct backup_object *object)
{
    if (object->spool)
        directory_remove(object->spool, NULL);
    cleanup_fd(&object->lock);
    place_close(object->folder);
    free(object->name);
    free(object->spool);
}

char *backup_object_spool(struct backup_object *object, memories_error **error)
{
    AUTO_FREE char *parent = restore_directory(object->context, error);
    object->spool = parent ? backup_private_directory(parent, &object->lock, error) : NULL;
    if (!object->spool)
        return NULL;
    char *path = text_format("%s/backup", object->spool);
    return path ? path : error_null(error);
}

int backup_object_send(const struct backup_object *object, enum place_verb verb, const char *file,
                       memories_error **error)
{
    struct place_request request = { .verb = verb, .name = object->name, .file = file };
    struct place_limits limits = backup_limits(object->context);
    if (file)
        limits.timeout_ms = TRANSFER_TIMEOUT_MS;
    int failed = place_send(object->folder, &request, 1, limits, error);
    int outcome = (int)request.outcome;
    place_requests_clear(&request, 1);
    return failed ? failed : outcome;
}

int backup_object_find(const struct backup_object *object, const char *name, struct place_limits limits, int64_t *bytes,
                       memories_error **error)
{
    struct place_request list = { .verb = PLACE_LIST, .name = "", .only = name };
    int failed = place_send(object->folder, &list, 1, limits, error), found = list.object_count > 0;
    if (found && bytes)
        *bytes = list.objects[0].bytes;
    place_requests_clear(&list, 1);
    return failed ? failed : found;
}

/* So that nobody waits for the long timeout of a transfer if the place is away from the beginning. It asks for
 * an object that is not there: a list would walk through all else that lies below a directory. */
static int check_reachable(const struct backup_object *object, memories_error **error)
{
    struct place_request request = { .verb = PLACE_GET, .name = "memories-read-test" };
    int failed = place_send(object->folder, &request, 1, backup_limits(object->context), error);
    place_requests_clear(&request, 1);
    return failed;
}

int backup_object_download(const struct backup_object *object, const char *file, memories_error **error)
{
    int failed = check_reachable(object, error);
    int outcome = failed ? failed : backup_object_send(object, PLACE_DOWNLOAD, file, error);
    if (outcome != PLACE_ABSENT)
        return outcome < 0 ? outcome : 0;
    return error_with_hint(error, MEMORIES_NOT_FOUND,
                           "specify the full URL of one backup; list the URLs with: memories events ID",
                           "there is no backup \"%s\" in %s", object->name, place_address(object->folder));
}
